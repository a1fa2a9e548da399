# Members that block a change of the membership, as etcd and the programs that manage it report them.

- id: initial-cluster-mismatch/listed
  confidence: likely
  match:
    - {program: any, line: [Peer URLs already exists, peerURL exists, member ID already exist]}
  over:
    - {program: any, line: [ready to serve client requests, is up and running]}
  on: healthy
  commands: &members
    any: ["{etcdctl} member list -w table", "{etcdctl} endpoint status --cluster -w table"]
  from: etcd server/etcdserver/api/membership ValidateConfigurationChange
- id: stale-member/count
  confidence: likely
  match:
    - {line: etcd member, and: [[does not have a corresponding, without a corresponding, do not match machines, "doesn't match any"]]}
    - {line: there are, and: [["etcd pods, but", "control plane nodes, but", "control plane machines, but"], [etcd members]]}
  on: healthy
  commands: *members
  from: the health checks of Cluster API's control-plane controllers
- id: no-quorum-safe-guard/manager
  confidence: likely
  match:
    - {line: [insufficient to maintain quorum, which is not fault tolerant, result in etcd loosing quorum, result in etcd losing quorum]}
  on: healthy
  commands: *members
  from: the checks before an upgrade in Talos, cluster-etcd-operator and Cluster API
- id: version-mismatch/mixed
  confidence: possible
  match:
    - {program: any, line: [has a higher version, found higher-versioned member, is not up-to-date], and: [[member, etcd version]]}
  over:
    - {program: any, line: [updated the cluster version, updated cluster version]}
  unless: # These lines explain no outage.
    - {program: any, line: [connection refused, no route to host, no leader, request timed out]}
  on: healthy
  commands: *members
  from: etcd server/etcdserver/version/monitor.go
- id: removed-member/server
  confidence: likely
  rancher: true
  remedy: unsafe-to-act
  match:
    - {line: [this node has been removed from the cluster, tombstone file has been detected but]}
  on: healthy
  commands: *members
  from: k3s pkg/daemons/executor/etcd.go, pkg/etcd/etcd.go
- id: data-dir-exists/bootstrap
  confidence: certain
  match:
    - {line: "[ERROR DirAvailable-", and: [[etcd]]}
    - {line: AlreadyExists, and: [[etcd data directory is not empty]]}
  unless:
    - {line: ["[ERROR FileAvailable-", "[ERROR Port-6443", "[ERROR Port-1025", "[ERROR Port-23"]}
  commands:
    kubeadm: ["ls -lA {data}"]
    talos: [talosctl service etcd]
  from: kubeadm's preflight check DirAvailable; Talos's Bootstrap call
- id: network-partition/ports
  confidence: likely
  match:
    - {line: is not able to connect to the following ports}
  from: rke cluster/network.go
