# What a paste shows when it does not show the cause, lowest layer first. The commands decide.

- id: probe-failed/etcd
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - line: [$probe-failed, liveness probe for, Probe failed]
      and: [[container etcd, kube-system/etcd-, ":2381", ":2379", '"etcd"']]
  commands:
    any: ["{etcd_log} 2>&1 | novatui explain"]
  from: kubernetes pkg/kubelet/prober, pkg/kubelet/kuberuntime
- id: removed-member/peer
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [etcd, unknown], line: [remote peer because it was removed, since it was removed]}
  on: healthy
  commands:
    any: ["{etcdctl} member list -w table"]
  from: etcd server/etcdserver/api/rafthttp/http.go; bitnami/charts issue 27444
- id: member-unstarted
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [etcdctl, unknown], line: unstarted, and: [["://"]]}
    - {line: no available published client urls}
  commands:
    any: ["{etcd_log} 2>&1 | novatui explain"]
  from: etcd etcdctl/ctlv3/command/printer.go. A member has no name until it has joined
- id: etcd-down/join
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [trying to join etcd cluster, etcd cluster join failed, ETCD join failed, Failed to get member list from etcd cluster]}
    - {line: [stalled at RaftAppliedIndex, error syncing endpoints with etc, could not retrieve the list of etcd endpoints]}
  over:
    - {program: etcd, line: ready to serve client requests}
    - {line: is up and running}
  on: healthy
  commands:
    any: ["{etcdctl} member list -w table", "{etcd_log} 2>&1 | novatui explain"]
  from: the joins of k0s, Talos, K3s and kubeadm
- id: etcd-down/preparing
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: failed to build initial etcd cluster}
  over:
    - {program: etcd, line: ready to serve client requests}
  commands:
    talos: [talosctl dmesg | grep etcd, talosctl etcd members]
  from: Talos's etcd service joins the cluster in its pre state
- id: etcd-down/chart
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: "==>", and: [[Cluster not responding, Cluster not healthy, Disaster recovery is disabled, enough active endpoints, no active endpoints]]}
  over:
    - {program: etcd, line: ready to serve client requests}
  overrules: [quorum-lost]
  commands:
    bitnami: ["kubectl get statefulset,pods,pvc -l app.kubernetes.io/name=etcd", "{etcd_log} 2>&1 | novatui explain"]
  from: bitnami/containers libetcd.sh
- id: etcd-down/time
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: Waiting for time sync, and: [[etcd, "[Waiting]"]]}
  unless:
    - {line: ["service[etcd](Running)", "service[etcd](Preparing)", "[Running]", "[Preparing]"]}
  commands:
    talos: [talosctl dmesg | grep -iE 'ntp|time']
  from: the conditions of Talos's etcd service
- id: pod-crash-loop/etcd
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: $crash-loop, and: [[container=etcd, container etcd, kube-system/etcd-]]}
    - {program: [kubectl, crictl, unknown], line: etcd-, and: [[CrashLoopBackOff, Exited]], not: [".service", code=exited]}
    - {program: [crictl, unknown], line: etcd, and: [[ago], [Exited, "Restarting ("]], not: [".service", code=exited, "Exited (0)"]}
  commands: &read-etcd-log
    any: ["{etcd_log} 2>&1 | novatui explain"]
  from: kubernetes pkg/kubelet/kuberuntime
- id: etcd-down/some
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: ["is unhealthy: failed to", exceeded header timeout, failed to check the health of member, Failed to get the status of endpoint]}
  with:
    - {line: ["is healthy: successfully committed proposal", got healthy result from]}
  overrules: [quorum-lost]
  commands: *read-etcd-log
  from: etcd issue 10353. The health check is a linearizable read, which needs quorum
- id: etcd-down
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [":2379:", ":2379/", port=2379], and: [[connection refused]]}
    - {line: [error creating storage factory, Unable to create storage backend, "[-]etcd failed"]}
  over: &etcd-answers
    - {program: etcd, line: ready to serve client requests}
    - {line: [$datastore-ok, Serving securely on]}
  commands: *read-etcd-log
  from: kubernetes issues 89368, 96263
- id: etcd-down/unreachable
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: ":2379:", and: [[no route to host, i/o timeout, network is unreachable]]}
  over: *etcd-answers
  values: ['dial tcp (?P<endpoint>[\w.-]+:2379)']
  overrules: [quorum-lost]
  commands:
    any: ["ss -ltnp | grep -E ':(2379|2380) '", "{etcd_log} 2>&1 | novatui explain"]
  from: EHOSTUNREACH, which firewalld's reject rule causes too; kubespray issue 6875
- id: etcd-down/reported
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [Failed to bring up Etcd Plane, failed to check etcd health, waiting for etcd to be healthy], not: OK}
    - {line: etcd, and: [[Waiting for probes, insufficient members, members are down, etcdMembersDown, etcdInsufficientMembers, etcdNoLeader]]}
    - {line: EtcdMembersDegraded, and: [[is unhealthy, are unhealthy, not started]]}
    - {line: [StaticPodsDegraded, EtcdMembersControllerDegraded, EtcdEndpointsDegraded], and: [[etcd-, etcd client]]}
    - line: ["service[etcd]", "etcd "]
      and: [[Error running Containerd, Health check failed, Waiting for etcd spec, Failed to run pre stage, Running pre state]]
    - {line: LAST HEALTH MESSAGE, and: [[deadline exceeded, etcd]]}
    - {program: [kubectl, unknown], line: [etcd-0, etcd-1, etcd-2], and: [[Unhealthy], [probe failed, "Get "]]}
    - {line: FAILED - RETRYING, and: [[etcd cluster]]}
  over: *etcd-answers
  overrules: [quorum-lost]
  commands: *read-etcd-log
  from: rke services/etcd.go, cluster-etcd-operator, Talos machined, kubespray roles/etcd; rancher issue 36415, okd issue 76, talos issue 6205
- id: etcd-down/preparing
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: EVENTS, and: [[Running pre state]]}
  unless:
    - {line: "ID  ", and: [[kubelet, apid, trustd, " cri"]]}
  commands:
    talos: [talosctl dmesg | grep etcd, talosctl etcd members]
  from: Talos's etcd service joins the cluster in its pre state
- id: etcd-down/waiting
  confidence: likely
  rancher: true
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [Failed to test data store connection, Failed to test etcd connection, Waiting for etcd server to become available, Failed to check local etcd status, Container for etcd not found, Pod for etcd not synced]}
    - {line: failed to reconcile with, and: [[deadline exceeded]]}
  over: *etcd-answers
  commands: *read-etcd-log
  from: rke2 issues 4121, 5683
- id: etcd-timeout
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - program: [kubectl, kube-apiserver, kubelet, kubernetes, kube-controller-manager, kube-scheduler, kubeadm, etcd-client]
      line: ["etcdserver: request timed out", "etcdserver: leader changed", "etcdserver: too many requests"]
    - program: [etcdctl, etcd-client, kube-apiserver]
      line: [code = DeadlineExceeded, "Error: context deadline exceeded", "handshake failed: context deadline exceeded"]
    - {program: kubectl, line: Error from server, and: [[code = DeadlineExceeded]]}
    - {program: kube-apiserver, line: '"command failed" err="context deadline exceeded"'}
  overrules: [slow-disk]
  on: control-plane
  commands:
    any: ["{etcdctl} endpoint status --cluster -w table", "{etcd_log} 2>&1 | novatui explain"]
  from: etcd issue 13169, kubernetes issue 110932
- id: etcd-timeout/elections
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: any, line: ["etcdserver: leader changed", "etcdserver: too many requests"]}
    - {line: [etcdHighNumberOfLeaderChanges, etcdHighFsyncDurations, etcdHighCommitDurations, etcdGRPCRequestsSlow, etcdMemberCommunicationSlow]}
    - {program: unknown, line: changed leader from}
    - {line: "Trace[", and: [[etcd3], [total time]]}
    - {line: task etcd, and: [[blocked for more than]]}
  on: each
  commands:
    any: [iostat -x 1 5, "{etcd_log} 2>&1 | novatui explain"]
  from: etcd server/etcdserver/errors, contrib/mixin; Linux kernel/hung_task.c
- id: no-embedded-etcd/slow
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  rancher: true
  match:
    - {line: Slow SQL}
    - {line: database is locked, and: [[/registry/, compact]]}
  commands:
    rancher: ["ls -lh {server}/db", iostat -x 1 5]
  from: kine pkg/metrics
- id: join-server-down/agent
  confidence: likely
  rancher: true
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: failed to get CA certs, and: [["127.0.0.1:6444"]]}
  on: control-plane
  commands:
    rancher: ["journalctl -u {unit} -n 500 --no-pager | novatui explain"]
  from: k3s pkg/agent/loadbalancer; k3s issue 10036
- id: lease-lost
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [leaderelection lost, leader election lost, failed to renew lease]}
  commands: *read-etcd-log
  from: client-go tools/leaderelection; kubernetes issues 74340, 88111
- id: apiserver-down/crash-loop
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - line: [$crash-loop, Exited]
      and: [[kube-apiserver]]
      not: [".service", code=exited, process exited]
  commands:
    any: ['{crictl} logs --tail 30 "$({crictl} ps -a -q --name kube-apiserver | head -n 1)" 2>&1 | novatui explain']
  from: kubernetes pkg/kubelet/kuberuntime
- id: apiserver-down/waiting
  confidence: likely
  rancher: true
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [k3s, rke2], line: [kube-apiserver pod not found, Pod for kube-apiserver not synced, Waiting for API server to become available]}
    - {program: [k3s, rke2], line: server is not ready, and: [["/readyz: 500"]]}
  over:
    - {line: [is up and running, Kube API server is now running]}
  commands:
    k3s: ["journalctl -u {unit} -n 500 --no-pager | novatui explain"]
    rke2:
      - "{crictl} ps -a"
      - tail -n 100 /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log /var/lib/rancher/rke2/agent/logs/kubelet.log | novatui explain
  from: k3s pkg/agent/config/config.go; harvester pull request 2866
- id: probe-failed
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: $probe-failed}
  with:
    - {program: [shell, kubelet, kubectl, unknown], line: kube-apiserver}
  on: control-plane
  commands:
    any: ["{kubectl} get --raw '/livez?verbose'"]
  from: kubernetes pkg/kubelet/prober; kubeadm issue 413
- id: controller-manager-down
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: $crash-loop, and: [[kube-controller-manager]]}
  commands:
    any: ['{crictl} logs --tail 30 "$({crictl} ps -a -q --name kube-controller-manager | head -n 1)" 2>&1 | novatui explain']
  from: kubernetes pkg/kubelet/kuberuntime
- id: scheduler-down
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: $crash-loop, and: [[kube-scheduler]]}
  commands:
    any: ['{crictl} logs --tail 30 "$({crictl} ps -a -q --name kube-scheduler | head -n 1)" 2>&1 | novatui explain']
  from: kubernetes pkg/kubelet/kuberuntime
- id: kubelet-down/unhealthy
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: ["kubelet isn't running or healthy", The kubelet is not healthy after]}
    - {program: kubelet, line: [Main process exited, "Active: activating", "Active: failed"], not: status=0/SUCCESS}
  commands:
    any: ["journalctl -u {unit} -n 100 --no-pager | novatui explain"]
  from: kubeadm util/apiclient/wait.go
- id: kubelet-down/rke2
  confidence: certain
  rancher: true
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [rke2, unknown], line: ["Kubelet exited:", temporary kubelet process exited]}
  commands:
    rancher: [tail -n 100 /var/lib/rancher/rke2/agent/logs/kubelet.log | novatui explain]
  from: rke2 pkg/podexecutor; rke2 issue 1572
- id: control-plane-not-up/upgrade
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: ["couldn't upgrade control plane", trying to upgrade the etcd cluster, static Pod hash for component]}
  commands: &read-node
    kubeadm: ["{ crictl ps -a; journalctl -u kubelet -n 200 --no-pager; {etcd_log}; } 2>&1 | novatui explain"]
    rancher: ["journalctl -u {unit} -n 500 --no-pager | novatui explain"]
  from: kubeadm issues 2718, 2957
- id: control-plane-not-up/etcd-join
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [timeout waiting for etcd cluster to be available, error creating local etcd static pod manifest file]}
  commands: *read-node
  from: kubeadm issues 1712, 2036
- id: control-plane-not-up/etcd-join
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: Initial timeout of 40s passed}
  with:
    - {line: [Announced new etcd member joining, Waiting for the new etcd member]}
  commands: *read-node
  from: kubeadm phases/etcd/local.go
- id: control-plane-not-up
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [error execution phase wait-control-plane, "couldn't initialize a Kubernetes cluster", Initial timeout of 40s passed, is not healthy after, an error has occurred, error is likely caused by]}
  commands: *read-node
  from: kubeadm's phase wait-control-plane
- id: unauthorized
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [You must be logged in to the server, asked for the client to provide credentials]}
  on: control-plane
  commands:
    kubeadm: ["{kubectl} get nodes || kubeadm certs check-expiration"]
    rancher: ["{kubectl} get nodes || {program} certificate check"]
  from: k8s.io/kubectl pkg/cmd/util/helpers.go
- id: apiserver-down
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: connection to the server, and: [[was refused]]}
    - {line: [":6443", ":8443", ":6444", ":8080"], and: [[connection refused]]}
  on: control-plane
  commands: *read-node
  from: kubeadm issues 1026, 2527
- id: apiserver-down/loopback
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: Unable to perform initial, and: [[timeout, timed out, deadline exceeded]]}
  commands: *read-node
  from: kubernetes pkg/controlplane/controller.go
- id: apiserver-down/silent
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - line: [Unable to connect to the server, ":6443"]
      and: [[i/o timeout, no route to host, TLS handshake timeout, EOF, context deadline exceeded, connection reset, no such host, Client.Timeout]]
    - program: kubectl
      line: [the server is currently unable to handle the request, the server was unable to return a response in the time allotted, apiserver not ready]
      not: metrics
    - {line: ["http: Handler timeout", request did not complete within, server has received too many requests]}
    - {line: ["[-]poststarthook", Failed to wait for apiserver being healthy]}
    - {program: [kube-apiserver, kubernetes], line: poststarthook, and: [[failed]]}
    - {program: kubelet, line: '] node "', and: [['" not found']]}
    - {program: kubelet, line: [Error getting node, Unable to register node with API server], not: [forbidden, Unauthorized]}
  on: control-plane
  commands:
    any: ["{kubectl} --server https://127.0.0.1:6443 --tls-server-name kubernetes get --raw '/readyz?verbose'", "{etcd_log} 2>&1 | novatui explain"]
  from: kubernetes issue 108453
- id: revision-compacted
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: required revision has been compacted, and: [["Error:", Error from server]]}
    - {program: [unknown, kube-apiserver, kubernetes, etcd-client], line: required revision has been compacted}
  on: control-plane
  commands:
    any: ["{etcdctl} endpoint status --cluster -w fields | grep -E 'Endpoint|Revision'"]
  from: etcd api/v3rpc ErrGRPCCompacted; kubernetes issue 58067
- id: node-not-ready/network
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [NetworkPluginNotReady, cni plugin not initialized, cni config uninitialized]}
  commands:
    any: [ls -l /etc/cni/net.d /opt/cni/bin, "{kubectl} get pods -A -o wide | grep -v Running"]
  from: kubernetes pkg/kubelet/kubelet.go updateRuntimeUp. Static pods use the host's network and do not need it
- id: node-not-ready
  confidence: certain
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [kubectl, unknown], line: NotReady, and: [[v1.]]}
  on: control-plane
  commands:
    any: ["{kubectl} describe nodes | grep -E '^Name:|^ +Ready '"]
  from: Kubernetes' documentation, Node Status
- id: pod-crash-loop/sandbox
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: "Pod sandbox changed, it will be killed"}
  commands:
    kubeadm: [grep cgroupDriver /var/lib/kubelet/config.yaml, containerd config dump | grep SystemdCgroup]
  from: kubernetes pkg/kubelet/kuberuntime
- id: probe-failed/pod
  confidence: likely
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: [liveness probe failed, startup probe failed, readiness probe failed]}
  on: client
  commands:
    any: [kubectl get events -A --field-selector reason=Unhealthy]
    bitnami: ["{etcd_log} 2>&1 | novatui explain"]
  from: kubernetes pkg/kubelet/prober
- id: pod-crash-loop/restarts
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: [kubectl, unknown], line: [etcd-, kube-apiserver-, kube-controller-manager-, kube-scheduler-], and: [["1/1", "0/1"]], not: " 0 "}
  values: ['(?:^|\s)(?P<name>etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-\S+ +[01]/1 +\w+ +[1-9]']
  needs: [name]
  on: control-plane
  commands:
    any: ['{crictl} logs --tail 50 "$({crictl} ps -a -q --state exited --name {name} | head -n 1)" 2>&1 | novatui explain']
  from: the column RESTARTS of kubectl get pods

# Errors that no rule knows. Who reports one still says where to look next.

- id: unknown/refused
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {line: dial tcp, and: [[connection refused]], is: fatal}
  values: ['dial tcp (?P<endpoint>[\w.-]+:\d+)']
  needs: [endpoint]
  commands:
    any: [ss -ltnp]
  from: ECONNREFUSED
- id: unknown/server
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  rancher: true
  match:
    - {program: [k3s, rke2], line: [level=fatal, "FATA[", Failed with result, Failed to start]}
  commands:
    rancher: ["journalctl -u {unit} -n 500 --no-pager | novatui explain"]
  from: logrus; systemd
- id: unknown/kubeadm
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: kubeadm, line: [error execution phase, FATAL]}
  commands: *read-node
  from: kubeadm cmd/phases/workflow
- id: unknown/component
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - program: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubernetes]
      line: [command failed, could not, unable to, failed to]
    - program: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubernetes]
      line: error
      not: ["unknown flag:", "panic: "]
      is: fatal
  commands: *read-node
  from: k8s.io/component-base cli/run.go
- id: unknown/etcdctl
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: etcdctl, line: "Error: "}
  on: control-plane
  commands:
    any: ["{etcdctl} endpoint status --cluster -w table"]
  from: etcd pkg/cobrautl
- id: unknown/answered
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: kubectl, line: Error from server}
  on: client
  commands:
    any: ["kubectl get --raw '/readyz?verbose'"]
  from: k8s.io/kubectl pkg/cmd/util/helpers.go
- id: unknown/kubectl
  confidence: possible
  symptom: true
  remedy: unsafe-to-act
  match:
    - {program: kubectl, line: ["error:", Unable to connect to the server]}
  on: client
  commands:
    any: [kubectl config view --minify, "kubectl get --raw '/readyz?verbose'"]
  from: k8s.io/kubectl pkg/cmd/util/helpers.go
