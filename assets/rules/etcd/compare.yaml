# Rules that compare values from several lines. etcdops/logs/logrules/compare.go has the comparisons. They stand before the
# rules that know the same lines by their wording, so that these give the words.

- id: version-mismatch/minor-skipped
  confidence: likely
  variant: skipped
  compare: minor-skipped
  last: true
  match:
    - {msg: ["set cluster version from store", "set the cluster version to…", "starting etcd server", "starting server... ["]}
  with:
    - {msg: ["panic: ", "fatal error: ", "discovery failed", "bootstrap failed"]}
  from: etcd's upgrade guides, one minor version at a time; k0smotron issue 1578
- id: version-mismatch/downgraded
  confidence: certain
  variant: downgraded
  compare: downgraded
  last: true
  match:
    - {text: "is lower than determined cluster version"}
  from: etcd server/etcdserver/version/downgrade.go MustDetectDowngrade
- id: cert-bad/copied
  confidence: certain
  variant: copied
  compare: certificate-copied
  healthy: true
  blames: remote
  match:
    - {text: $wrong-name}
  from: etcd client/pkg/transport/listener_tls.go checkCertSAN, Go crypto/x509 HostnameError; update-kube-cert issue 7
- id: cert-bad/lacks-address
  confidence: certain
  variant: names
  compare: certificate-lacks-address
  blames: remote
  match:
    - {text: $wrong-name}
  from: etcd client/pkg/transport/listener_tls.go checkCertSAN, Go crypto/x509 HostnameError; etcd issue 10929
- id: bad-config/moved
  confidence: likely
  variant: moved
  compare: peer-url-differs
  pasted: true # diagnose asks for the member list.
  last: true
  match:
    - {text: ["failed to publish local member to cluster through raft", "publish error: "]}
  unless:
    - {msg: ["updated member", "cannot assign requested address"]}
  from: etcd's runtime reconfiguration guide. The initial-advertise-peer-urls of a member that has data changes nothing
- id: quorum-lost/one-of-two
  confidence: likely
  variant: two
  compare: one-of-two
  pasted: true # diagnose counts the members.
  last: true
  match:
    - {msg: ["sent msgvote request to…", "sent msgprevote request to…", "sent vote request to…"]}
  from: etcd's runtime reconfiguration guide, adding a member to a cluster of one; etcd issue 7820

- id: initial-cluster-mismatch/loopback
  confidence: likely
  variant: loopback
  compare: peer-on-loopback
  pasted: true # diagnose asks for the member list.
  last: true
  match:
    - {msg: ["could not get cluster response from…", "failed to get cluster response"]}
  from: kubeadm issue 1950; etcd server/etcdserver/cluster_util.go, which asks only the other members of the initial cluster
