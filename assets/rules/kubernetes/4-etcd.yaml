# Faults of etcd that show only in several lines together, or in what its clients say.
# In a pattern for etcd, `line` has the rarest phrases: long logs are searched for them.

- id: auth-denied/token
  confidence: likely
  match:
    - {program: any, line: [invalid auth token, revision of auth store is old]}
  unless: # These lines explain no outage.
    - {program: any, line: [connection refused, no route to host, no leader, request timed out, slow fdatasync]}
  from: etcd server/auth/simple_token.go, store.go
- id: auth-denied/password
  confidence: certain
  match:
    - {line: "etcdserver: authentication failed"}
  overrules: [permission]
  from: etcd api/v3rpc/rpctypes ErrGRPCAuthFailed
- id: auth-denied
  confidence: certain
  match:
    - {line: ["etcdserver: permission denied", "etcdserver: user name is empty", "etcdserver: user name not found"]}
  overrules: [permission]
  on: healthy
  commands: &auth-status
    any: ["{etcdctl} --user root user list"]
  from: etcd api/v3rpc/rpctypes; etcd issue 8458, k3s issue 10303
- id: auth-denied
  confidence: likely
  match:
    - program: etcd
      line: ["auth: permission denied", "auth: user name is empty", "etcdserver: permission denied", "etcdserver: user name is empty"]
  on: healthy
  commands: *auth-status
  from: etcd server/auth/store.go
- id: known-bug/zombies
  confidence: likely
  match:
    - {program: etcd, line: [prober detected unhealthy status, failed to reach the peer URL]}
  with:
    - {program: etcd, line: Detected member only in v3store but missing in v2store}
  values: ['\{ID:(?P<ids>[0-9a-f]{12,16}) ', '"remote-(?:peer|member)-id":"(?P<ids>[0-9a-f]{12,16})"']
  same: ids
  needs: [ids]
  overrules: [network-partition, peer-down, quorum-lost, no-quorum-safe-guard]
  on: healthy
  commands:
    any: ["{etcdctl} member list -w table"]
  from: k3s issue 13485, etcd issue 20967
- id: wal-behind-db/unproved
  confidence: likely
  remedy: unsafe-to-act
  alone: true
  match:
    - {program: etcd, line: [failed to publish local member, "publish error:"], and: [[request timed out]]}
  with:
    - {program: etcd, line: became leader at term}
  unless:
    - program: etcd
      line: [slow fdatasync, sync duration of, no space left on device, '"remote-peer-id"', lost leader, stepped down to follower, database space exceeded]
  over:
    - {program: etcd, line: [published local member, ready to serve client requests]}
  overrules: [quorum-lost, slow-disk]
  from: >-
    etcd issue 18534. Entries at or below the database's consistent index are skipped as applied, and so is the member's
    own request to publish itself. A hung disk leaves the same lines, so only the files can tell
- id: data-dir-not-mounted
  confidence: likely
  match:
    - {program: etcd, line: '"member-initialized":false'}
    - {program: etcd, line: starting local member, not: restarting}
  with:
    - {program: [shell, etcdctl, etcd, unknown], line: [restored snapshot, snapshot restore], not: [/rancher/, "restored snapshot [index"]}
    # A member that joins starts without data too, and creates no cluster.
    - {program: etcd, line: ['"initial-cluster-state":"new"', "--initial-cluster-state=new", as single-node]}
  unless:
    - {program: [etcdctl, unknown], line: "Error: "}
  over:
    - {program: etcd, line: restarting local member}
  values: ['restored snapshot.*"data-dir": ?"(?P<dir>/[^"]+)"', 'snapshot restore.* --data-dir[= ]"?(?P<dir>/[^\s"]+)']
  overrules: [data-empty]
  commands: &mount-restored
    kubeadm:
      - cp -b /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml.before
      - "test -d {dir}/member && sed -E 's#(--data-dir=|mountPath: |path: )/var/lib/etcd.*#\\1{dir}#' /root/etcd.yaml.before > /etc/kubernetes/manifests/etcd.yaml"
      - crictl ps -q --name '^(kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs -r crictl stop
      - systemctl restart kubelet
  from: etcd-io/website issue 788, kubernetes/website issue 28989
- id: data-dir-not-mounted
  confidence: possible
  match:
    - {program: kubectl, line: [No resources found, "(Forbidden)", "(NotFound)"]}
  with:
    - {program: [shell, etcdctl, etcd, unknown], line: [restored snapshot, snapshot restore], not: [/rancher/, "restored snapshot [index"]}
  unless:
    - {program: [etcdctl, unknown], line: "Error: "}
  values: ['restored snapshot.*"data-dir": ?"(?P<dir>/[^"]+)"', 'snapshot restore.* --data-dir[= ]"?(?P<dir>/[^\s"]+)']
  overrules: [data-empty]
  commands:
    kubeadm: ["grep -n -e data-dir -e 'ath: /var' /etc/kubernetes/manifests/etcd.yaml"]
  from: kubernetes/website issue 28989
- id: data-dir-not-mounted/default
  confidence: likely
  match:
    - {program: [etcdctl, unknown], line: [restoring snapshot, restored snapshot], and: [[default.etcd/member]]}
  unless:
    - {program: [etcdctl, unknown], line: ["Error:", "panic:", "fatal error:"]}
  overrules: [data-empty]
  commands:
    kubeadm: ["grep -n -e data-dir -e 'ath: /var' /etc/kubernetes/manifests/etcd.yaml"]
  from: etcd issue 13763
- id: data-empty
  confidence: possible
  remedy: unsafe-to-act
  match:
    - {line: kubernetes-admin, and: [[is forbidden], [cannot list, cannot get]]}
    - {line: namespaces, and: [[kube-system], [not found], [Error from server]]}
  # An API server that cannot read its roles from etcd refuses the same requests.
  unless:
    - {program: any, line: ["etcdserver: leader changed", "etcdserver: request timed out", DeadlineExceeded]}
  on: control-plane
  commands:
    kubeadm: ["{etcdctl} get /registry/ --prefix --keys-only | grep -c .", "ls -ld /var/lib/etcd*/member/snap/db"]
  from: since kubeadm 1.29 the rights of admin.conf are a ClusterRoleBinding, which an empty etcd lacks
- id: version-mismatch/etcdctl-v2
  mistake: true
  confidence: certain
  match:
    - {line: ["No help topic for 'snapshot'", "No help topic for 'endpoint'", "No help topic for 'alarm'", "No help topic for 'defrag'"]}
    - {program: etcdctl, line: flag provided but not defined, and: [["-cacert", "-cert", "-key", "-write-out"]]}
  overrules: [bad-config]
  on: client
  commands:
    any: [export ETCDCTL_API=3]
  from: etcdctl up to 3.3 speaks API v2 by default
- id: version-mismatch/v2-client
  mistake: true
  confidence: likely
  match:
    - {line: [etcd cluster is unavailable or misconfigured, "error #0", "error #1"], and: [["127.0.0.1:4001", malformed HTTP response]]}
  unless:
    - {line: [":2379: connect: connection refused", ":2379: getsockopt: connection refused"]}
  overrules: [quorum-lost, cert-bad]
  commands:
    any: ["ETCDCTL_API=3 etcdctl {tls} endpoint health"]
  from: etcd client/v2; its default endpoints are plain HTTP on ports 2379 and 4001
- id: version-mismatch/etcdutl
  mistake: true
  confidence: certain
  match:
    - {program: [etcdctl, unknown], line: ["unknown flag: --data-dir", unknown command], and: [["--data-dir", restore, status]]}
  with:
    - {program: [shell, unknown, etcdctl], line: [snapshot restore, snapshot status, etcdctl snapshot, Restoring etcd], not: [etcdutl, snapshot save]}
  overrules: [bad-config]
  from: etcd pull request 13809; etcdctl 3.6 has no snapshot restore or status
- id: bad-config/etcdctl
  mistake: true
  confidence: certain
  match:
    - program: etcdctl
      line: ["unknown flag:", unknown shorthand flag, conflicting environment variable, snapshot must be requested to one selected node, requires exactly one argument, expects one argument]
  from: etcd etcdctl/ctlv3
- id: bad-config/chart-member
  confidence: likely
  remedy: unsafe-to-act
  match:
    - {line: [bad member ID arg, "Error: etcdserver: member not found"]}
  with:
    - {line: ["==> Detected data from previous deployments", "==> Updating member in existing cluster"]}
  commands:
    any: ["{etcdctl} member list -w table"]
  from: bitnami/containers libetcd.sh; milvus issue 17007
- id: bad-config/member-id
  confidence: certain
  match:
    - {program: [etcdctl, unknown], line: [bad member ID arg, "Error: etcdserver: member not found"]}
  unless:
    - {line: ["==> Detected data from previous deployments", "==> Updating member in existing cluster"]}
  on: healthy
  commands:
    any: ["{etcdctl} member list -w table"]
  from: etcd etcdctl/ctlv3/command/member_command.go
- id: bad-config/peer-port
  confidence: likely
  match:
    - {program: etcdctl, line: ":2380 is unhealthy"}
  overrules: [quorum-lost]
  commands:
    any: ["{etcdctl} endpoint health"]
  from: etcd server/embed/etcd.go. Clients belong on the listen-client-urls
- id: permission/etcdctl
  mistake: true
  confidence: certain
  match:
    - {program: [etcdctl, unknown], line: "Error: open", and: [[".crt:", ".key:", ".pem:"], [permission denied]]}
  from: etcd issue 8793
- id: cert-bad/etcdctl-files
  mistake: true
  confidence: certain
  match:
    - {program: etcdctl, line: [private key does not match public key, failed to find any PEM data, KeyFile and CertFile must both be present]}
    - {program: [etcdctl, unknown], line: "Error: open", and: [[".crt:", ".key:", ".pem:"], [no such file or directory]]}
  overrules: [bad-config]
  commands:
    any: ["{etcdctl} endpoint health"]
  from: Go crypto/tls; etcd client/pkg/transport
- id: cert-bad/etcdctl
  confidence: likely
  match:
    - program: [etcdctl, etcd-client]
      line: [error reading server preface, "connection error: connection closed", transport is closing]
      not: expired
  unless: &etcd-objects
    - {program: etcd, line: rejected connection, and: [[expired, "x509:"]]}
    - {program: shell, line: ["--cert=", "--cert /"], not: "http://"}
  overrules: &misread-etcdctl [quorum-lost]
  commands: &etcdctl-with-tls
    any: ["{etcdctl} endpoint health"]
  from: etcd issues 10642, 12234
- id: cert-bad/etcdctl
  confidence: possible
  match:
    - {program: etcdctl, line: [context deadline exceeded, created temporary db file]}
  with:
    - {program: shell, line: etcdctl, not: ["--cacert", "--cert", '\', "http://", etcdctl.sh]}
  unless:
    - {program: shell, line: [ETCDCTL_CACERT, ETCDCTL_CERT, etcd.env]}
    - {line: [connection refused, no route to host, i/o timeout, "x509:", "TASK [etcd", is healthy, "etcdserver:", fetching snapshot, snapshot saved]}
  overrules: *misread-etcdctl
  commands: *etcdctl-with-tls
  from: etcd issue 8793
- id: snapshot-file-bad/crash
  confidence: certain
  match:
    - {program: [etcdctl, unknown], line: [unexpected fault address, "panic: freepages", "panic: invalid page type", "panic: assertion failed"]}
  with:
    - {program: [shell, etcdctl], line: [restoring snapshot, snapshot restore, snapshot status]}
  # A crash before the command, or after a restore that ended well, is the server's.
  over:
    - {program: [shell, etcdctl], line: [restoring snapshot, snapshot restore, snapshot status]}
  unless:
    - {program: [etcdctl, etcd, unknown], line: restored snapshot}
    - {program: shell, line: [logs, journalctl]}
  overrules: [db-corrupt]
  from: etcd issue 13189
- id: snapshot-file-bad/copied
  confidence: likely
  match:
    - {line: snapshot missing hash}
  with:
    - {program: [shell, etcdctl, etcd, unknown], line: member/snap/db, and: [[snapshot restore, restoring snapshot]]}
  from: etcd's disaster recovery guide. Only snapshot save appends a hash
- id: initial-cluster-mismatch/localhost
  confidence: likely
  match:
    - {program: [etcdctl, unknown], line: "http://localhost:2380", and: [[started], ["https://"]]}
  values: ['(?P<id>[0-9a-f]{12,16})\W+started\W+\S+\W+http://localhost:2380\W+https://(?P<address>[\w.-]+):2379']
  needs: [id]
  overrules: [peer-down]
  commands:
    kubeadm: ["{etcdctl} member update {id} --peer-urls https://{address}:2380"]
  from: kubeadm issues 2071, 2641. snapshot restore without --initial-cluster writes this peer URL
- id: peer-down/join
  confidence: possible
  remedy: unsafe-to-act
  match:
    - {program: etcd, line: failed to get cluster response, and: [[": EOF", connection reset]]}
  over:
    - {program: etcd, line: ready to serve client requests}
  on: healthy
  commands:
    any: ["{etcdctl} member list -w table", "{etcd_log} 2>&1 | novatui explain"]
  from: etcd server/etcdserver/cluster_util.go; k3s issue 8446
