# More that speaks of a member's own data, where only a text is at hand.

- id: db-corrupt/words
  confidence: certain
  pasted: true
  last: true
  match:
    - {text: ["invalid database", "failed to get all reachable pages", "panic: page ", "not a leaf page type", "invalid freelist page", "invalid page type", "meta0: invalid database", "both meta pages are invalid", "unexpected page type", "page already freed"]}
  unless:
    - {text: [$file-refused, "skip-hash-check", "snapshot restore", "snapshot status"]}
    - {msg: "invalid database", is: of-tool}
  from: bbolt; etcd issues 5857, 8381, 15834, 16596
- id: db-corrupt/freepages
  confidence: likely
  pasted: true
  last: true
  match:
    - {msg: "created by ", text: ["bbolt.(*db).freepages", "bolt.(*db).freepages"]}
  with:
    - {text: ["status=2", "exit code 2", "exit code: 2", "exited (2)", "exited with code 2", "goroutine "]}
  unless:
    - {msg: ["sigquit", "fatal error: ", "unexpected fault address"]}
    - {text: $file-refused}
  from: bbolt db.go freepages. The goroutine that ends a Go program there does nothing but report pages that are wrong; canonical/microk8s issue 976
- id: db-corrupt/revisions
  confidence: likely
  pasted: true
  last: true
  match:
    - {msg: ["range failed to find revision pair", "store.keyindex: put with unexpected smaller revision", "'put' with an unexpected smaller revision", "cannot unmarshal event", "failed to unmarshal mvccpb.keyvalue", "kvstore restore"], is: deadly}
    - {msg: "failed to recover v3 backend from snapshot", is: [deadly, gives-reason]}
  unless:
    - {text: ["snapshot file doesn't exist", "failed to find…", $file-refused, $file-system-error]}
  from: etcd server/storage/mvcc; etcd issue 14211
- id: db-corrupt/crash
  confidence: possible
  pasted: true
  last: true
  match:
    - {msg: "panic: runtime error: ", text: "out of range…"}
  with:
    - {msg: ["bbolt.(*", "bolt.(*"]}
  unless:
    - {text: [containerd/, docker/, moby/]}
  from: bbolt takes counts and offsets from its pages unchecked
- id: snap-missing/panic
  confidence: possible
  pasted: true
  last: true
  match:
    - {msg: "failed to recover v3 backend from snapshot", is: deadly}
  unless:
    - {msg: "failed to recover v3 backend from snapshot", is: gives-reason}
    - {text: [$file-refused, "input/output error", "read-only file system"]}
  from: etcd server/storage/backend.go RecoverSnapshotBackend, which can fail only if the database is behind raft's snapshot
- id: wal-corrupt/words
  confidence: certain
  pasted: true
  last: true
  match:
    - {text: ["walpb: crc mismatch", "wal: crc mismatch", "wal: file not found", "wal: file not found which matches the snapshot index", "wal: snapshot not found", "read wal error", "failed to read wal", "failed to repair wal", "cannot repair wal"]}
    - {msg: ["failed to open wal", "open wal error"], is: deadly}
  unless:
    - {text: "wal: max entry size limit exceeded"}
    - {text: [$file-refused, too many open files, "file already locked", $file-system-error]}
    - {text: "walpb: crc mismatch", is: of-etcdmain}
  from: etcd server/storage/wal; etcd issues 14252, 19601
- id: wal-corrupt/torn
  confidence: possible
  pasted: true
  last: true
  match:
    - {msg: "unexpected eof", is: deadly}
    - {error: "unexpected eof", level: [fatal, panic]}
  unless:
    - {text: [no space left, "stream ", "lost the tcp", "http", "certificate", "json", "yaml"]}
  from: etcd server/storage/wal Repair; etcd issue 3347. etcd mends a torn end itself; that it could not has another cause, such as a full disk
- id: wal-corrupt/committed-lost
  confidence: likely
  pasted: true
  last: true
  match:
    - {msg: ["state.commit ", "applied("], text: "is out of range"}
  from: raft raft.go loadState, log.go appliedTo
- id: snap-missing/words
  confidence: certain
  pasted: true
  last: true
  in: [log, peers]
  match:
    - {text: ["snapshot file doesn't exist", "failed to find database snapshot file", "snap: no available snapshot", "failed to find [snapshot-"]}
  unless:
    - {text: [$file-refused, "etcd-tmp"]}
  from: etcd server/etcdserver/api/snap; etcd issues 11949, 12492
- id: snap-missing/in-a-reset
  confidence: certain
  pasted: true
  last: true
  remedy: fix-cause-then-restart
  match:
    - {text: ["snapshot file doesn't exist", "failed to find database snapshot file"]}
  with:
    - {text: ["etcd-tmp", "cluster-reset", "cluster-reset-restore-path"]}
  from: rke2 issue 3719. k3s and rke2 start a copy of the old directory first; it is to be moved away, the snapshot is not broken
- id: db-corrupt/of-peers
  confidence: likely
  pasted: true
  in: [peers]
  match:
    - {text: ["failed to get all reachable pages", "invalid database", "walpb: crc mismatch", "wal: file not found", "wal: file not found which matches the snapshot index", "panic: page "]}
  from: as in the member's own log; it counts only where every member is down
- id: raft-lost-log/words
  confidence: certain
  pasted: true
  last: true
  stays: true
  match:
    - {text: "was the raft log corrupted, truncated, or lost"}
    - {msg: ["tocommit("], text: "is out of range"}
  from: raft log.go commitTo
- id: removed-member/words
  confidence: certain
  pasted: true
  stays: true
  match:
    - {text: ["member has been permanently removed from the cluster", "data-dir used by this member must be removed", "member has been removed from cluster", "member has been removed from the cluster", "etcd member has been removed"]}
    - {text: "the member has been removed", is: deadly}
  from: etcd server/etcdserver/server.go; k3s pkg/etcd; k3s issues 2527, 13498
- id: removed-member/by-peers
  confidence: likely
  pasted: true
  stays: true
  in: [peers]
  match:
    - {text: ["since it was removed", "rejected stream from remote peer because it was removed"]}
  from: etcd server/etcdserver/api/rafthttp/http.go
- id: already-bootstrapped/words
  confidence: certain
  pasted: true
  last: true
  match:
    - {text: ["has already been bootstrapped", "member already bootstrapped", "has previously registered with discovery service token", "datadir has been destroyed and must be removed from the cluster"]}
  from: etcd server/etcdserver/bootstrap.go, etcdmain/etcd.go; etcd issue 6292; openshift etcd discover-etcd-initial-cluster
- id: data-parted/ahead
  confidence: likely
  variant: newer
  pasted: true
  last: true
  remedy: unsafe-to-act
  match:
    - {msg: "] ignored snapshot ["}
  with:
    - {text: "failed to publish local member to cluster through raft"}
  from: >-
    raft raft.go handleSnapshot; etcd issue 11112. A snapshot that arrives late is ignored too, but then the member has what
    it needs and joins. One that gets no further has committed what its leader never had
- id: data-inconsistent/hash-check
  confidence: likely
  remedy: data
  pasted: true
  in: [log, peers]
  match:
    - {msg: ["failed compaction hash check", "detected compaction hash mismatch…", "found hash mismatch", "found data inconsistency with peers", "same compact revision then hashes must match", "failed to check hash kv", "same revision then hashes must match"]}
    - {text: "found different hash values from remote peer"}
  from: etcd server/etcdserver/corrupt.go; etcd issue 20059
- id: data-inconsistent/alarm
  confidence: likely
  variant: alarm
  pasted: true
  remedy: unsafe-to-act
  match:
    - {text: ["alarm:corrupt", "etcdserver: corrupt cluster", "alarm=corrupt", "\"corrupt\""]}
  from: etcd api/v3rpc ErrCorrupt; which member is wrong the alarm does not prove
- id: data-inconsistent/future
  confidence: possible
  pasted: true
  remedy: unsafe-to-act
  in: [log, etcdctl]
  match:
    - {text: "required revision is a future revision"}
  unless:
    - {msg: "failed hash kv request"}
  from: etcd issue 13547. A client has seen a revision that the member it asks now has not reached
- id: data-inconsistent/ahead-of-all
  confidence: likely
  pasted: true
  peers: 2
  match:
    - {msg: "failed hash kv request", error: "required revision is a future revision"}
  from: etcd server/etcdserver/corrupt.go InitialCheck; etcd issue 13766. What a majority has not got cannot have been committed, so a member that starts ahead of all others counted differently
