# The API server, the controller manager, the scheduler, kubectl and kubeadm.

- id: clock-skew/certificate
  confidence: likely
  match:
    - program: [kubectl, kubelet, kube-apiserver, kubernetes, kube-controller-manager, kube-scheduler, k3s, rke2]
      line: is not yet valid
      and: [[is before]]
  overrules: &misread-expiry [cert-expired, cert-bad, apiserver-etcd-endpoint]
  on: each
  commands:
    any: [timedatectl, timedatectl set-ntp true]
  from: Go crypto/x509
- id: kube-cert-expired/embedded
  confidence: certain
  rancher: true
  match:
    - {line: "[INFO] Waiting for server to become available", and: [["127.0.0.1:6443"], [certificate has expired]], not: is before}
  overrules: *misread-expiry
  from: rancher/rancher pkg/k8scheck, and issues 26984, 29607 and 32210; k3s issue 3144
- id: cert-expired/etcd-client
  confidence: certain
  match:
    - program: [kube-apiserver, kubeadm, k3s, rke2]
      line: [certificate has expired, expired certificate]
      and: [[":2379", etcd-client, "etcd-endpoints://", addrConn.createTransport]]
      not: is before
  overrules: [kube-cert-expired, cert-bad, apiserver-etcd-endpoint]
  on: each
  commands: &renew
    kubeadm:
      - kubeadm certs check-expiration
      - cp -a /etc/kubernetes "/root/kubernetes-$(date +%s)"
      - kubeadm certs renew all
      - crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs -r crictl stop
      - install -b -D -m 600 /etc/kubernetes/admin.conf ~/.kube/config
    openshift: [oc get csr]
    k0s: ["systemctl restart {unit}"]
    rancher:
      - systemctl restart {unit}
      - install -b -D -m 600 {kubeconfig} ~/.kube/config
  from: kubeadm issue 1651
- id: kube-cert-expired
  confidence: certain
  match:
    - program: [kubectl, kubelet, kube-apiserver, kubernetes, kube-controller-manager, kube-scheduler, kubeadm, k3s, rke2]
      line: [certificate has expired, "tls: expired certificate"]
      not: [is before, webhook, pull, ":2379", etcd-client, "etcd-endpoints://", currently active client, metrics.k8s.io, oidc, "Error from server: Get"]
    - {line: certificate has expired, and: [[":6443", Unable to authenticate the request]], not: [is before, "Error from server: Get"]}
    - {program: kubeadm, line: "<invalid>", and: [[".conf", apiserver]]}
  overrules: *misread-expiry
  on: each
  commands: *renew
  from: Go crypto/x509; kubesphere issue 2958
- id: kube-cert-expired/loopback
  confidence: likely
  match:
    - {line: "Error from server: Get", and: [[certificate has expired], [":6443"]], not: is before}
  overrules: *misread-expiry
  on: each
  commands:
    kubeadm: [kubeadm certs check-expiration]
    rancher: ["{program} certificate check"]
  from: k8s.io/apiserver pkg/server/options/serving_with_loopback.go
- id: kube-cert-expired
  confidence: likely
  match:
    - {line: "Error from server: Get", and: [[certificate has expired], [":10250"]], not: is before}
  overrules: *misread-expiry
  on: each
  commands: *renew
  from: Go crypto/x509. The API server has called a kubelet
- id: encryption-key-missing/kms
  confidence: certain
  match:
    - {line: [unable to transform key, failed to decrypt, kms-provider], and: [[dial unix, kms-providers failed]]}
  on: each
  overrules: &misread-key [object-corrupt, db-corrupt]
  commands:
    kubeadm: [grep encryption-provider-config /etc/kubernetes/manifests/kube-apiserver.yaml]
  from: k8s.io/apiserver pkg/storage/value/encrypt/envelope
- id: encryption-key-missing
  confidence: certain
  match:
    - {line: [unable to transform key, data from the storage is not transformable, identity transformer tried to read encrypted data, no matching key was found for the provided, no matching prefix found, invalid padding on input]}
    - {line: illegal base64 data at input byte 3, and: [[core.Secret]]}
  values: ['"(?P<key>/registry/[^"]+)"']
  overrules: *misread-key
  on: each
  commands:
    kubeadm:
      - grep encryption-provider-config /etc/kubernetes/manifests/kube-apiserver.yaml
      - grep -rls 'kind:.*EncryptionConfig' /etc/kubernetes /root | xargs -r sha256sum
    rancher: ["{program} secrets-encrypt status", "sha256sum {server}/cred/encryption-config.json"]
  from: k8s.io/apiserver pkg/storage/value; kubernetes issue 66844, k3s issue 5763
- id: object-corrupt
  confidence: likely
  match:
    - program: [kubectl, kube-apiserver, kubernetes]
      line: ["proto: wrong wireType", "proto: illegal wireType", illegal base64 data at input, object not decodable, illegal tag 0]
      and: [[Error from server, failed to list, cacher, metav1.Status]]
  on: healthy
  commands:
    any: ["{etcdctl} endpoint hashkv --cluster -w table"]
  from: k8s.io/apiserver pkg/storage/etcd3; kubernetes issue 69579
- id: unknown-flag
  confidence: certain
  match:
    - {program: [kube-apiserver, kube-controller-manager, kube-scheduler, kubernetes, k3s, rke2], line: [$unknown-flag, unrecognized feature gate]}
    - {program: unknown, line: "Error: unknown flag: --"}
  unless:
    - {program: [shell, unknown], line: [etcdctl, etcdutl]}
  values: ['feature gate: (?P<flag>\w+)']
  overrules: &misread-flags [bad-config]
  commands:
    kubeadm: ["grep -n -e {flag} /etc/kubernetes/manifests/*"]
    rancher: ["grep -rsn -e {flag} /etc/rancher/{program} /etc/systemd/system/{unit}.service"]
  from: spf13/pflag, k8s.io/component-base featuregate
- id: apiserver-down/credentials
  confidence: certain
  match:
    - {line: [unable to load server certificate, unable to load client CA, failed to load key pair while getting backends]}
    - program: [kube-apiserver, kubernetes]
      line: [command failed, "Error:"]
      and: [[".crt:", ".key:", ".pem:", ".pub:"], [no such file or directory, permission denied]]
    - {program: [kube-apiserver, kubernetes], line: [private key does not match public key, failed to find any PEM data]}
  values: ['open (?P<file>/[\w./-]+):']
  overrules: [permission, cert-bad, bad-config]
  commands:
    any: ["ls -l {file}"]
  from: k8s.io/apiserver pkg/server/options; kubernetes cmd/kube-apiserver/app
- id: apiserver-down/unrendered
  general: true
  confidence: likely
  match:
    - {line: [RenderConfigsStaticPodController, RenderSecretsStaticPodController, ControlPlaneStaticPodController], and: [[controller failed]]}
  overrules: [bad-config]
  commands:
    talos: [talosctl version, talosctl get staticpods]
  from: Talos's controllers that write the control plane's static pods and their files; talos issues 9091, 13445
- id: apiserver-down/config
  general: true
  confidence: likely
  match:
    - program: [kube-apiserver, kubernetes, unknown]
      line: [encryption provider config, loading audit policy file, invalid authentication config, "--etcd-servers must be specified", enable-admission-plugins plugin, is not a valid mode]
      and: [[error, failed]]
    - program: [kube-apiserver, kubernetes]
      line: [command failed, "Error:"]
      and: [[no such file or directory, invalid argument, permission denied, address already in use]]
      not: ["etcdserver:", dial unix]
  overrules: *misread-flags
  commands:
    kubeadm: [cat -n /etc/kubernetes/manifests/kube-apiserver.yaml]
    rancher: ["grep -rsn -A10 kube-apiserver-arg /etc/rancher/{program}"]
  from: kubernetes cmd/kube-apiserver/app
- id: apiserver-etcd-endpoint/tls
  confidence: likely
  match:
    - program: kube-apiserver
      line: [addrConn.createTransport, retrying of unary invoker]
      and: [["x509:", "remote error: tls:", first record does not look like a TLS handshake]]
  overrules: [cert-bad]
  commands:
    kubeadm:
      - kubeadm certs check-expiration
      - openssl verify -CAfile /etc/kubernetes/pki/etcd/ca.crt /etc/kubernetes/pki/apiserver-etcd-client.crt /etc/kubernetes/pki/etcd/server.crt
      - grep -e --etcd- /etc/kubernetes/manifests/kube-apiserver.yaml
    rancher: ["{program} certificate check"]
  from: grpc-go clientconn.go
- id: apiserver-etcd-endpoint
  confidence: likely
  match:
    - program: kube-apiserver
      line: addrConn.createTransport
      and: [[connection refused]]
      not: [":2379:", ":2399", ":2382", ":4001", ":4002", dial unix]
    - program: kube-apiserver
      line: [addrConn.createTransport, ":2379"]
      and: [[no such host, no route to host, i/o timeout]]
      not: ["127.0.0.1", dial unix]
  values: ['Addr: "(?P<endpoint>[^"]+)"', 'dial tcp (?P<endpoint>[\w.-]+:\d+)']
  overrules: [network-partition]
  commands:
    kubeadm: [grep -e --etcd-servers -e --listen-client-urls /etc/kubernetes/manifests/*]
  from: grpc-go clientconn.go; kubernetes issue 71287
- id: cert-bad/apiserver-name
  confidence: certain
  match:
    - program: [kubectl, kubelet, kubeadm, kubernetes]
      line: certificate is valid for
      and: [[Unable to connect to the server, ":6443"]]
      not: webhook
  values: [', not (?P<name>[\w.-]*\w)']
  on: control-plane
  commands:
    kubeadm: [openssl x509 -noout -ext subjectAltName -in /etc/kubernetes/pki/apiserver.crt]
    rancher: ["grep -rsn -A5 tls-san /etc/rancher/{program}"]
  from: Go crypto/x509; kubeadm issue 338
- id: kubeconfig-wrong/ca
  confidence: likely
  match:
    - {program: kubectl, line: certificate signed by unknown authority, and: [[Unable to connect to the server, ":6443"]], not: webhook}
  on: control-plane
  commands: &copy-kubeconfig
    any: ["{kubectl} get nodes && install -b -D -m 600 {kubeconfig} ~/.kube/config"]
  from: kubeadm's troubleshooting guide, TLS certificate errors
- id: stale-member
  confidence: likely
  match:
    - line: [etcd cluster is not healthy, failed to get etcd status for]
      and: [[failed to dial endpoint, context deadline exceeded, connection refused, no route to host]]
  unless: &awaits-member
    - {line: [attempting to see if all cluster endpoints, Announced new etcd member]}
  values: ['(?:endpoint|status for) (?P<endpoint>https?://[\w.-]+:\d+)']
  overrules: [quorum-lost, network-partition]
  on: healthy
  commands:
    kubeadm: ["{etcdctl} member list -w table", "{etcdctl} endpoint health --cluster"]
  from: kubeadm's phase check-etcd; etcd issue 12368
- id: etcd-down/awaited
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - line: [etcd cluster is not healthy, failed to get etcd status for]
      and: [[failed to dial endpoint, context deadline exceeded, connection refused, no route to host]]
  with: *awaits-member
  overrules: [quorum-lost, network-partition]
  commands:
    kubeadm: ["{crictl} ps -a --name etcd", "journalctl -u kubelet -n 200 --no-pager | novatui explain"]
  from: kubeadm's WaitForClusterAvailable, which follows a join or an upgrade
- id: join-token-expired
  confidence: certain
  match:
    - {line: [could not find a JWS signature in the cluster-info, is invalid for this cluster or it has expired]}
    - {line: kubeadm-certs, and: [[was not found, might have expired]]}
  on: healthy
  commands:
    kubeadm: ['kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"']
  from: kubeadm discovery/token, phases/copycerts
- id: revision-went-back
  confidence: likely
  match:
    - {line: [Too large resource version, required revision is a future revision], not: hash}
  with:
    - program: [shell, etcdctl, etcd, k3s, rke2, unknown]
      line: [snapshot restore, restored snapshot, cluster-reset]
      not: "restored snapshot [index"
  overrules: [data-inconsistent]
  on: each
  commands: &restart-watchers
    kubeadm:
      - crictl ps -q --name '^(kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs -r crictl stop
      - systemctl restart kubelet
    rancher: ["systemctl restart {unit}"]
  from: kubernetes issues 118501, 131115
- id: revision-went-back
  confidence: possible
  match:
    - {line: Too large resource version}
  on: each
  commands: *restart-watchers
  from: k8s.io/apiserver pkg/storage/errors.go; kubernetes issue 91073
- id: request-too-large
  confidence: certain
  match:
    - {line: ["etcdserver: request is too large", trying to send message larger than max, "Request entity too large: limit is"]}
  from: etcd api/v3rpc ErrGRPCRequestTooLarge; kubernetes issue 105863
- id: webhook-down
  confidence: likely
  match:
    - {program: kubectl, line: failed calling webhook}
    - {line: failed calling webhook, and: [[deadline exceeded, Client.Timeout, i/o timeout]]} # One that fails open harms only by its delay.
  values: ['calling webhook "(?P<name>[^"]+)"']
  on: control-plane
  commands:
    any: ["{kubectl} get validatingwebhookconfigurations,mutatingwebhookconfigurations"]
  from: k8s.io/apiserver pkg/admission/plugin/webhook
- id: kubeconfig-wrong
  mistake: true
  confidence: likely
  match:
    - {program: kubectl, line: ["localhost:8080", "127.0.0.1:8080", "[::1]:8080"], and: [[refused]]}
    - {line: error loading config file, and: [[permission denied]]}
  overrules: [permission]
  on: control-plane
  commands: *copy-kubeconfig
  from: client-go tools/clientcmd, its default server; kubernetes issue 88205
- id: load-balancer-down
  confidence: likely
  match:
    - {program: [systemd, unknown], line: ["haproxy.service:", "keepalived.service:"], and: [[failed with result]]}
    - {line: CrashLoopBackOff, and: [[kube-vip]]}
  on: control-plane
  commands:
    any: ["{kubectl} --server https://127.0.0.1:6443 --tls-server-name kubernetes get --raw /readyz"]
  from: systemd; kube-vip issue 1176
- id: kubeconfig-wrong/invalid
  mistake: true
  confidence: certain
  match:
    - {line: [unable to read client-cert, unable to read client-key, unable to read certificate-authority, context was not found for specified context]}
    - program: kubectl
      line: [error loading config file, no configuration has been provided, current-context is not set, no server found for cluster, no context exists with the name, Missing or incomplete configuration]
      not: permission denied
    - {program: kubectl, line: 'error: context "', and: [[does not exist]]}
    - {program: kubectl, line: ["getting credentials: exec", server gave HTTP response to HTTPS client], not: webhook}
  overrules: [permission, cert-bad]
  on: client
  commands: &show-kubeconfig
    any: [printenv KUBECONFIG, kubectl config view --minify]
  from: client-go tools/clientcmd/validation.go
- id: kubeconfig-wrong/anonymous
  confidence: likely
  match:
    - {program: kubectl, line: "system:anonymous", and: [[forbidden]], not: subresource=proxy}
  on: control-plane
  commands: *copy-kubeconfig
  from: Kubernetes' documentation, Authenticating, anonymous requests
- id: proxy-in-the-way
  confidence: likely
  match:
    - {program: [kubectl, kubelet, kubeadm, kube-apiserver, etcdctl, etcd-client], line: proxyconnect tcp, not: pull}
    - {line: ["Unable to connect to the server: Forbidden", "Unable to connect to the server: Service Unavailable", "Unable to connect to the server: Bad Gateway"]}
  overrules: [dns]
  on: client
  commands:
    any: ["env | grep -i _proxy"]
  from: Go net/http; kubeadm's preflight check HTTPProxy
- id: dns/apiserver
  confidence: likely
  match:
    - program: [kubectl, kubelet, kubeadm]
      line: "dial tcp: lookup"
      and: [[Unable to connect to the server, ":6443"]]
      not: [proxyconnect, webhook]
  values: ['lookup (?P<name>[\w.-]+)']
  on: client
  commands:
    any: ["getent hosts {name}"]
  from: Go net
- id: ca-mismatch
  confidence: likely
  match:
    - {program: [kubelet, kube-controller-manager, kube-scheduler, kubeadm], line: certificate signed by unknown authority, and: [[":6443"]]}
    - {program: kube-apiserver, line: Unable to authenticate the request, and: [[certificate signed by unknown authority]]}
  overrules: [cert-bad]
  on: each
  commands:
    kubeadm: [openssl x509 -noout -fingerprint -startdate -in /etc/kubernetes/pki/ca.crt]
    rancher: ["openssl x509 -noout -fingerprint -startdate -in {server}/tls/server-ca.crt"]
  from: Go crypto/x509
- id: service-account-key-changed
  confidence: likely
  match:
    - {line: invalid bearer token, and: [[verification error, error in cryptographic primitive]]}
  on: each
  commands:
    kubeadm: [sha256sum /etc/kubernetes/pki/sa.key /etc/kubernetes/pki/sa.pub]
    rancher: ["sha256sum {server}/tls/service.key"]
  from: kubernetes pkg/serviceaccount/jwt.go; kubernetes issue 54740
- id: learner-behind/join
  confidence: certain
  remedy: unsafe-to-act
  match:
    - {program: kubeadm, line: error execution phase, and: [[in sync with leader, too many learner members]]}
  on: healthy
  commands:
    kubeadm: ["{etcdctl} member list -w table"]
  from: kubeadm issue 2997
- id: apiserver-etcd-endpoint/external
  confidence: certain
  match:
    - {line: "[ERROR ExternalEtcd"}
  overrules: [cert-bad, network-partition, preflight-failed]
  from: kubeadm's preflight checks ExternalEtcdVersion and ExternalEtcdClientCertificates
- id: node-in-use
  confidence: certain
  remedy: unsafe-to-act
  match:
    - {line: ["[ERROR FileAvailable-", "[ERROR Port-6443", "[ERROR Port-1025"]}
  overrules: [data-dir-exists, port-in-use, preflight-failed]
  commands:
    kubeadm: ["ss -ltnp | grep -E ':(6443|2379|2380|10250) '", ls -l /etc/kubernetes/manifests /var/lib/etcd]
  from: kubeadm's preflight checks
- id: version-mismatch/kubeadm
  confidence: certain
  match:
    - {line: Specified version to upgrade to, and: [[too high, higher than, too low]]}
    - {line: [this version of kubeadm only supports deploying clusters, "[ERROR KubeletVersion]"]}
  overrules: [preflight-failed]
  commands:
    kubeadm: [kubeadm version -o short, kubelet --version, "{kubectl} version"]
  from: kubeadm phases/upgrade/policy.go
- id: version-mismatch/kubelet
  confidence: likely
  compare: kubelet-newer
  match:
    - line: &unknown-to-server [is not a known field selector, field label not supported, the server could not find the requested resource]
      and: [[failed to list, failed to watch]]
      not: [PartialObjectMetadata, Unstructured] # These are the informers of custom resources.
  on: control-plane
  commands: &show-versions
    any: ["{kubectl} get nodes", "{kubectl} --server https://127.0.0.1:6443 --tls-server-name kubernetes version"]
  from: Kubernetes' version skew policy; k8s.io/apimachinery pkg/runtime/conversion.go; kubernetes issue 127316
- id: version-mismatch/kubelet
  confidence: possible
  match:
    - {program: kubelet, line: *unknown-to-server, and: [[failed to list, failed to watch]]}
  on: control-plane
  commands: *show-versions
  from: Kubernetes' version skew policy. A kubelet lists only built-in resources
- id: bad-config/control-plane-join
  confidence: certain
  match:
    - {line: [have a stable controlPlaneEndpoint address, failure loading certificate for CA, failure loading key for service account]}
  on: healthy
  commands:
    kubeadm: ["{kubectl} -n kube-system get configmap kubeadm-config -o yaml | grep controlPlaneEndpoint"]
  from: kubeadm phases/join/preflight.go
- id: control-plane-not-up/health
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: ["[ERROR ControlPlaneNodesReady]", "[ERROR CreateJob]", "[ERROR APIServerHealth]", "[ERROR MasterNodesReady]"]}
  on: control-plane
  commands:
    kubeadm: ["{kubectl} get nodes", "{kubectl} -n kube-system get pods -o wide"]
  from: kubeadm phases/upgrade/health.go
- id: preflight-failed
  general: true
  confidence: likely
  match:
    - {program: kubeadm, line: "[ERROR", not: [etcd, Port-23, "NodesReady]", "CreateJob]", "APIServerHealth]"]}
  from: kubeadm's preflight checks
