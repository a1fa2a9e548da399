# Defects of releases of etcd. They stand before the rules of the other files, so that of two that
# are as sure these give the words. Which releases have one, and which repairs it, stands in
# etcdops/nodeops/defects.go; what is to be done about it, and whether the data are whole, in the
# variants of known-bug in causes.yaml.

- id: known-bug/wal-crc-after-purge
  confidence: likely
  pasted: true
  last: true
  match:
    - {text: "walpb: crc mismatch", is: of-etcdmain}
  defect: purged-log
  unversioned: likely
  from: >-
    etcd issue 11918, changelog 3.3.22 and 3.4.9. Only wal.ValidSnapshotEntries, new in 3.3.21 and 3.4.8, hands this
    error up to etcdmain; a WAL that is broken is reported by etcdserver
- id: wal-corrupt/by-etcdmain
  confidence: certain
  pasted: true
  last: true
  match:
    - {text: "walpb: crc mismatch", is: of-etcdmain}
  versions: ["3.3.22-3.3.99", "3.4.9-3.4.99", "3.0.0-3.3.20", "3.4.0-3.4.7"]
  unversioned: possible
  from: etcd issue 11918, the releases without that defect
- id: known-bug/torn-log
  confidence: certain
  variant: torn-log
  last: true
  match:
    - {text: "wal: max entry size limit exceeded, recbytes"}
  defect: torn-log
  later: true
  from: >-
    etcd issue 15090, server/wal/decoder.go of 3.5.5 and 3.5.6: no other release words it so. From 3.5.7 on the same
    place is an unexpected EOF, which etcd repairs at its start; 3.7.3 was seen to do it
- id: wal-corrupt/record-size
  confidence: possible
  variant: record-size
  last: true
  remedy: unsafe-to-act
  match:
    - {text: "wal: max entry size limit exceeded"}
  unless:
    - {text: "max entry size limit exceeded, recbytes"}
  defect: record-size
  unversioned: possible
  from: >-
    etcd issues 14025 and 14114, wal/decoder.go up to 3.5.4: a record of 10 MB or more is refused, whether somebody wrote
    so much at once or the length is rubbish
- id: snap-missing/index-behind
  confidence: certain
  variant: index-behind
  last: true
  match:
    - {text: "failed to find database snapshot file"}
    - {msg: "failed to recover v3 backend from snapshot", error: "snapshot file doesn't exist"}
  unless:
    - {text: $file-refused}
  defect: index-behind
  from: >-
    etcd issue 14382, changelog 3.5.5 (pull request 14429): the database of a quiet member is whole, and only the index in
    it is behind
- id: known-bug/promotion-not-kept
  confidence: certain
  variant: membership
  last: true
  match:
    - {text: "membership: too many learner members in cluster", is: deadly}
    - {error: "too many learner members in cluster", msg: ["discovery failed", "bootstrap failed", "failed to start etcd", "failed to start etcd server", "failed to bootstrap"]}
  unless:
    - {msg: "validation on configuration change failed"}
  defect: membership
  later: true
  from: >-
    etcd issues 19557, 20793 and 20967: 3.5.1 to 3.5.19 did not write promotions to the database, from which 3.6 reads the
    members; only 3.5.26 and later mend all of it
- id: known-bug/removed-members-kept
  confidence: likely
  variant: removed-members
  healthy: true
  match:
    - {error: "detected member only in v3store but missing in v2store"}
  defect: membership
  unversioned: likely
  from: >-
    etcd issue 20967, server/etcdserver/api/membership/cluster.go of 3.5.24 and 3.5.25. As a mere message, and not as an
    error, the same words are normal in 3.6: a change of the membership that is not in raft's snapshot yet
- id: known-bug/node-to-member
  confidence: certain
  pasted: true
  last: true
  match:
    - {text: "failed to nodetomember"}
  defect: node-to-member
  unversioned: certain
  from: etcd issue 20340, pull request 20387, changelog 3.6.4
- id: known-bug/removed-all-voters
  confidence: likely
  pasted: true
  last: true
  match:
    - {text: "removed all voters"}
  defect: force-new
  unversioned: likely
  from: etcd issue 12285, changelogs 3.5.22 and 3.6.1, force-new-cluster with learners or several members
- id: known-bug/no-preallocation
  confidence: likely
  pasted: true
  last: true
  match:
    - {text: "failed to allocate space when creating new wal file", msg: ["operation not supported"]}
    - {text: "failed to allocate space when creating new wal file", error: ["operation not supported"]}
  defect: preallocation
  later: true
  from: etcd issue 3335. Since 2.2 etcd goes on where a file system cannot reserve space (EOPNOTSUPP)
- id: known-bug/go-panic
  confidence: likely
  variant: crash
  pasted: true
  last: true
  match:
    - {msg: ["invalid memory address or nil pointer dereference", "concurrent map writes", "concurrent map read and map write", "concurrent map iteration", "close of closed channel", "send on closed channel", "assignment to entry in nil map", "index out of range [", "interface conversion: ", "negative waitgroup counter", "all goroutines are asleep"]}
  unless:
    - {msg: ["bbolt.", "boltdb/bolt", "wal.(*", "walpb", "freelist", "mvccpb"]}
  from: the Go runtime; etcd issues 14256, 11405. A runtime error is a defect of the program, unless the code that reads the files met something broken in them
- id: known-bug/data-part
  confidence: possible
  variant: data-part
  pasted: true
  peers: 2
  match:
    - {msg: "failed hash kv request", error: "required revision is a future revision"}
  defect: data-part
  unversioned: possible
  from: etcd issue 13766, changelog 3.5.3
- id: known-bug/data-part-found
  confidence: possible
  variant: data-part
  healthy: true
  match:
    - {text: ["found data inconsistency with peers", "found different hash values from remote peer", "found hash mismatch"]}
  defect: data-part
  from: etcd issue 13766, changelog 3.5.3; server/etcdserver/corrupt.go
- id: known-bug/auth-cache
  confidence: likely
  variant: auth-cache
  healthy: true
  match:
    - {msg: "user doesn't exist", caller: range_perm_cache}
  defect: auth-cache
  unversioned: possible
  from: >-
    etcd issue 14571 and pull request 14574, server/auth/range_perm_cache.go: what users write is not applied on such a
    member. A user who was deleted is refused in the same words
- id: known-bug/promoted
  confidence: likely
  variant: promoted
  pasted: true
  remedy: none
  match:
    - {text: "can only promote a learner member"}
  from: >-
    kubeadm issues 3152 and 3317, kubernetes pull requests 130782 (1.31.11, 1.32.7, 1.33.3) and 139842: kubeadm asks again for a promotion
    that has been done, and takes the refusal for a failure
- id: known-bug/watch-leak
  confidence: possible
  variant: watch-leak
  match:
    - {origin: systemd, msg: [oom-kill, out-of-memory, oom killer]}
    - {msg: ["killed process", "out of memory: kill process", "out of memory: killed process"], text: ["etcd"]}
    - {text: ["memory cgroup out of memory", "oomkilled"]}
  defect: watch-leak
  from: etcd pull request 18784, changelogs 3.4.35 and 3.5.17; one of the things that fill the memory
- id: known-bug/leases
  confidence: possible
  variant: leases
  healthy: true
  match:
    - {msg: "failed to send out heartbeat on time"}
  with:
    - {msg: ["lost leader", "became follower at term", "stepped down to follower since quorum is not active"]}
  defect: leases
  from: etcd issue 15247, changelogs 3.4.31 and 3.5.13; a leader that hangs on its disk while another one is elected
