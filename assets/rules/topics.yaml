# What a line is about, and so which success ends it. The first rule that matches counts, and a line without a topic is
# about its own program. successes.yaml lists the names in `about`.

# -- etcd and its host ----------------------------------------------------------------
- id: alarm
  about: [alarm]
  match:
    - {program: etcd, line: [alarm raised, alarm corrupt, corrupt cluster]}
- id: quota
  about: [quota, alarm]
  match:
    - {program: etcd, line: [nospace, database space exceeded, "etcdserver: no space\n", due to an alarm]}
    - {line: [nospace, database space exceeded]}
- id: slow
  about: [speed]
  match:
    - {program: etcd, line: [slow fdatasync, sync duration of, heartbeat on time, likely overloaded]}
- id: node
  about: [node]
  match:
    - {program: etcd, line: [clock drift, clock difference, file descriptor, too many open files, i/o error, data inconsistency, hash mismatch]}
- id: start
  about: [etcd]
  match:
    - {program: etcd, line: [failed to publish, publish error, repair]}
- id: membership
  about: [membership]
  match:
    - {program: etcd, line: [rejecting member, for reconfigure, not enough started members, unhealthy cluster, promote a learner, promote learner]}
- id: leader
  about: [leader]
  match:
    - {program: etcd, line: [no leader, lost leader, new election, candidate at term, vote request to, quorum is not active, leader changed]}
    - {program: etcd, line: [leadership transfer, request timed out, readindex, read index, /health, failed to revoke lease]}
- id: other-cluster # A member that has bootstrapped alone serves too.
  about: [peer]
  match:
    - {program: etcd, line: cluster id mismatch}
- id: rejected
  about: [peer, etcd]
  match:
    - {program: etcd, line: rejected connection}

# -- what another program fails to use ------------------------------------------------
- id: request-timeout
  about: [speed, leader]
  match:
    - {line: [code = DeadlineExceeded, Handler timeout, "etcdserver: request timed out", "etcdserver: leader changed"]}
- id: network-plugin
  about: [network-plugin]
  match:
    - {line: [NetworkPluginNotReady, cni plugin not initialized, cni config uninitialized]}
- id: api
  about: [api]
  match:
    - {line: [":6443", ":8443", ":6444", kube-apiserver, request did not complete, getting node, getting the current node]}
- id: etcd
  about: [etcd]
  match:
    - {line: [":2379", "etcdserver: ", /etcd-, container=etcd]}
- id: controller-manager
  about: [kube-controller-manager]
  match:
    - {program: kubelet, line: kube-controller-manager}
- id: scheduler
  about: [kube-scheduler]
  match:
    - {program: kubelet, line: kube-scheduler}
