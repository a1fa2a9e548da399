# The container runtime, the kubelet and static pod manifests.
# The texts of rule CAUSE/VARIANT are explain.kube.CAUSE.VARIANT.* in locales/*/explain-kube.yaml.

- id: runtime-down/plugin
  confidence: certain
  match:
    - {line: failed to load plugin, and: [[io.containerd.grpc.v1.cri, io.containerd.cri.v1]]}
  overrules: [kubelet-down, stopped-by-supervisor, version-mismatch, bad-config, preflight-failed]
  from: containerd services/server/server.go, which logs the error and serves without the plugin

- id: runtime-down/cri
  confidence: certain
  match:
    - {line: [unknown service runtime.v1.RuntimeService, unknown service runtime.v1alpha2.RuntimeService, CRI v1 runtime API is not implemented]}
  overrules: &misread-kubelet [kubelet-down, stopped-by-supervisor, version-mismatch, bad-config, preflight-failed]
  commands:
    kubeadm:
      - grep -n disabled_plugins /etc/containerd/config.toml
      - containerd --version
  from: k8s.io/cri-client remote_runtime.go. The containerd.io package ships with the CRI plugin disabled
- id: runtime-down
  confidence: certain
  match:
    - line: [containerd.sock, crio.sock, cri-dockerd.sock]
      and: [[no such file or directory, connection refused]]
      not: [dockershim, container factory, /run/k3s/, level=warn, "WARN[", "ERRO["]
    - {line: [container runtime is not running, Cannot connect to the Docker daemon]}
    - {program: containerd, line: ["Active: inactive", "Active: failed", Failed to start containerd, failed to load TOML]}
  overrules: *misread-kubelet
  commands:
    kubeadm:
      - systemctl enable --now containerd || journalctl -u containerd -n 30 --no-pager
      - systemctl restart kubelet
  from: k8s.io/cri-client remote_runtime.go; kubeadm's preflight check CRI
- id: runtime-down/database
  confidence: certain
  match:
    - {line: ["panic:", "fatal error:", invalid database], and: [[page, fault, freelist, database]]}
  with:
    - {line: [containerd/metadata, containerd/v2/core/metadata, io.containerd.metadata.v1.bolt]}
  unless:
    - {line: [go.etcd.io/etcd/, github.com/k3s-io/etcd/]}
  overrules: [db-corrupt, kubelet-down]
  commands:
    kubeadm: [ls -l /var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db]
    rancher: ["ls -l /var/lib/rancher/{program}/agent/containerd/io.containerd.metadata.v1.bolt/meta.db"]
  from: containerd uses bbolt too, so its crashes read like etcd's; k3s issue 5669
- id: swap-on
  confidence: certain
  match:
    - {line: running with swap on is not supported, not: WARNING}
  overrules: *misread-kubelet
  commands:
    any:
      - swapoff -a
      - sed -i.bak -E '/^[^#].*\sswap\s/s/^/#/' /etc/fstab
      - systemctl restart {unit}
  from: kubernetes pkg/kubelet/cm/container_manager_linux.go
- id: cgroup-driver-mismatch/refused
  confidence: certain
  match:
    - {line: cgroup driver, and: [[is different from]]}
    - {line: expected cgroupsPath to be of format}
  overrules: *misread-kubelet
  commands:
    kubeadm:
      - grep -n cgroupDriver /var/lib/kubelet/config.yaml
      - containerd config dump | grep SystemdCgroup
  from: kubernetes pkg/kubelet/dockershim; runc libcontainer/specconv
- id: kubelet-cert-expired/csr
  confidence: certain
  match:
    - {program: [kubectl, unknown], line: Pending, and: [[node-bootstrapper]]}
  with:
    - {line: certificate has expired}
  overrules: &misread-csr [kube-cert-expired, cert-expired, cert-bad, kubeconfig-wrong]
  on: client
  commands: &approve
    openshift: [oc get csr]
  from: OpenShift's documentation, Recovering from expired control plane certificates; okd issue 285
- id: kubelet-cert-expired/csr
  confidence: likely
  match:
    - {program: [kubectl, unknown], line: Pending, and: [[node-bootstrapper]]}
  with:
    - {line: [NotReady, "system:anonymous"]}
  overrules: *misread-csr
  on: client
  commands: *approve
  from: OpenShift's documentation, Restarting the cluster gracefully
- id: kubelet-cert-expired
  confidence: certain
  match:
    - {line: existing bootstrap client certificate, and: [[is expired]]}
    - {line: currently active client certificate has expired}
  overrules: [kubelet-down, stopped-by-supervisor, cert-expired, cert-bad]
  commands:
    kubeadm: &new-kubelet-conf
      - test -f /etc/kubernetes/pki/ca.key && mv /etc/kubernetes/kubelet.conf /var/lib/kubelet/pki "$(mktemp -d /root/kubelet-old.XXXX)"
      - kubeadm init phase kubeconfig kubelet
      - systemctl restart kubelet
      - kubeadm certs check-expiration
  from: kubernetes pkg/kubelet/certificate/bootstrap; kubernetes issue 98150, website issue 42944
- id: kubelet-down/kubeconfig
  confidence: likely
  match:
    - {line: unable to load bootstrap kubeconfig}
  overrules: *misread-kubelet
  commands:
    kubeadm:
      - openssl x509 -noout -enddate -in /var/lib/kubelet/pki/kubelet-client-current.pem
      - ls -l /etc/kubernetes/kubelet.conf
  from: kubernetes pkg/kubelet/certificate/bootstrap; kubeadm issue 2054
- id: kubelet-down/config
  confidence: certain
  match:
    - {line: [failed to load kubelet config file, failed to validate kubelet configuration], not: using cgroup v1}
  overrules: *misread-kubelet
  commands:
    kubeadm: [ls -l /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet.conf]
  from: kubernetes cmd/kubelet/app/server.go
- id: unknown-flag/kubelet
  confidence: certain
  match:
    - {program: kubelet, line: [$unknown-flag, unrecognized feature gate]}
    - {line: failed to parse kubelet flag}
  values: ['feature gate: (?P<flag>\w+)']
  overrules: *misread-kubelet
  commands:
    kubeadm: ["grep -rsn -e {flag} /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/config.yaml /etc/default/kubelet /etc/sysconfig/kubelet /etc/systemd/system/kubelet.service.d"]
    rancher: ["grep -rn -e {flag} /etc/rancher/{program}"]
  from: kubernetes cmd/kubelet/app/server.go
- id: kubelet-down/failed
  general: true
  confidence: likely
  match:
    - {line: [failed to run Kubelet, Failed to start ContainerManager]}
  overrules: [stopped-by-supervisor]
  commands:
    any: ["journalctl -u {unit} -n 50 --no-pager"]
  from: kubernetes cmd/kubelet/app/server.go
- id: kubelet-down
  confidence: likely
  match:
    - {program: kubelet, line: "Active: inactive"}
  over:
    - {program: kubelet, line: "Active: active"}
  overrules: [stopped-by-supervisor]
  commands:
    kubeadm: [systemctl enable --now kubelet]
  from: systemctl status
- id: manifest-invalid
  confidence: certain
  match:
    - {line: ["couldn't parse as pod", not process manifest file, "can't process manifest file"], not: [".swp", no such file]}
  values: ['(?P<file>/[\w./-]*manifests/[\w.-]*\w)']
  overrules: [bad-config, stopped-by-supervisor]
  commands:
    any: ["cat -n {file}"]
  from: kubernetes pkg/kubelet/config/file.go
- id: manifest-invalid/command
  confidence: likely
  match:
    - {line: executable file not found in, and: [["exec:"], [kube-api, kube-con, kube-sch, etcd]], not: [kubectl, etcdctl, etcdutl, exec failed]}
  values: ['exec: \\*"(?P<name>[^"\\]+)']
  overrules: [bad-config]
  commands:
    kubeadm: ["grep -n -e {name} /etc/kubernetes/manifests/*"]
  from: runc libcontainer, Go os/exec ErrNotFound
- id: manifest-duplicate
  confidence: likely
  match:
    - {line: due to duplicate pod name}
    - program: unknown
      line: [etcd.yaml, kube-apiserver.yaml, kube-controller-manager.yaml, kube-scheduler.yaml]
      and: [[".yaml.bak", ".yaml.back", ".yaml.bk", ".yaml.orig", ".yaml.old", ".yaml.save", ".yaml.copy", ".yaml.1", ".yaml.2", ".yaml-", ".yaml_", ".yaml~"]]
      not: [/root/, /tmp/, /home/]
    - program: unknown
      line: [etcd-backup.yaml, etcd-bak.yaml, etcd-old.yaml, etcd.bak, etcd_backup.yaml, etcd-copy.yaml, kube-apiserver-backup.yaml, kube-apiserver.bak]
      not: [/root/, /tmp/, /home/, /var/]
  with:
    - {program: [shell, unknown, kubelet], line: [manifests, duplicate pod name]}
  values: ['(?:^|[\s/])(?P<file>(?:etcd|kube-[a-z-]+)(?:\.yaml[\w.-]*\w|[-_](?:backup|bak|old|copy)\.yaml|\.bak))(?:[\s:]|$)']
  overrules: [stopped-by-supervisor, data-dir-not-mounted, data-empty]
  commands:
    kubeadm:
      - mv -n /etc/kubernetes/manifests/{file} /root/
      - systemctl restart kubelet
  from: kubernetes pkg/kubelet/config/config.go; kubernetes issue 129364, website issue 45758
- id: cgroup-driver-mismatch
  confidence: likely
  match:
    - {line: "Pod sandbox changed, it will be killed", and: [["(x"]]}
  with:
    - line: [back-off restarting, crashloopbackoff, stopping container]
      and: [[etcd, kube-apiserver, kube-scheduler, kube-controller-manager, kube-proxy]]
  unless: &other-killers
    - {line: [failed liveness probe, failed startup probe, oomkilled, failed to setup network for sandbox]}
  overrules: &misread-sandbox [stopped-by-supervisor, peer-down]
  commands: &systemd-cgroup
    kubeadm:
      - grep cgroupDriver /var/lib/kubelet/config.yaml
      - containerd config dump | grep SystemdCgroup
      - "grep -q 'cgroupDriver: systemd' /var/lib/kubelet/config.yaml && containerd config dump | sed 's/SystemdCgroup = false/SystemdCgroup = true/' > /root/containerd.toml && install -b -D -m 644 /root/containerd.toml /etc/containerd/config.toml"
      - systemctl restart containerd kubelet
  from: kubernetes issue 117293, etcd issue 13670
- id: cgroup-driver-mismatch
  confidence: likely
  match:
    - {line: ["Pod sandbox changed, it will be killed", Sandbox for pod has no IP, No ready sandbox for pod can be found, SystemdCgroup = false]}
  with:
    - {program: etcd, line: [received signal, terminated signal]}
  unless: *other-killers
  overrules: *misread-sandbox
  commands: *systemd-cgroup
  from: kubernetes pkg/kubelet/kuberuntime; kubernetes issue 117293
- id: runtime-down/cgroups
  confidence: certain
  match:
    - line: [failed to find memory cgroup, failed to find cpuset cgroup, not run on a host using cgroup v1, Following Cgroup subsystem not mounted]
      not: [level=warn, "WARN["]
  overrules: *misread-kubelet
  commands:
    any: [stat -fc %T /sys/fs/cgroup, cat /proc/cmdline /proc/cgroups]
  from: k3s pkg/cgroups/cgroups_linux.go; kubernetes pkg/kubelet/cm/container_manager_linux.go, the option failCgroupV1
- id: disk-full/node
  confidence: likely
  match:
    - {program: [kubelet, containerd, kube-apiserver, kubeadm], line: no space left on device, not: [inotify, cgroup]}
  commands:
    any: ["df -h {data} /var/lib/kubelet /var/log", "du -xh --max-depth=2 /var | sort -h | tail"]
  from: ENOSPC
- id: fd-limit/inotify
  confidence: likely
  match:
    - {line: [inotify_init, inotify_add_watch, fsnotify watcher], and: [[too many open files, no space left on device]]}
  overrules: [disk-full, kubelet-down]
  commands:
    any: [sysctl fs.inotify.max_user_instances fs.inotify.max_user_watches]
  from: inotify_init(2) EMFILE, inotify_add_watch(2) ENOSPC
- id: image-missing
  confidence: likely
  match:
    - line: [failed to get sandbox image, failed to pull image, ErrImagePull, ImagePullBackOff]
      and: [[/pause, /etcd, /kube-apiserver, hardened-etcd, mirrored-pause]]
  values: ['image "(?P<image>[^"]+)"']
  overrules: [dns, preflight-failed]
  commands:
    any: ["{crictl} pull {image}"]
  from: containerd's CRI plugin; kubernetes pkg/kubelet/images
