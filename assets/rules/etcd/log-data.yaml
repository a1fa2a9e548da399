# Log lines of etcd that speak of a member's own data. `last: true` everywhere:
# such a line counts only where the process ended over it. `stays: true`: that a
# later start reads its data proves nothing against it (a member without its
# log panics only when a leader speaks to it). "measured" means
# produced with etcd 3.7.3 (etcdops/diagnosis/testdata says how).

# -- the database file ------------------------------------------------------
- id: db-corrupt/open
  confidence: certain
  last: true
  match:
    - {msg: failed to open database, error: [invalid database, checksum error, version mismatch, file size too small, "unexpected eof"]}
    - {text: "both meta pages are invalid"}
    - {msg: "invalid database", level: [panic, fatal]}
  from: bbolt errors.ErrInvalid, ErrChecksum, ErrVersionMismatch; measured
- id: db-corrupt/open-unread
  confidence: possible
  variant: unread
  last: true
  match:
    - {msg: failed to open database}
  unless:
    - {msg: failed to open database, is: gives-reason}
  from: >-
    etcd server/storage/backend newBackend says the same words for a broken file, for "permission denied" and for a
    lock that another process holds; the panic repeats them without the reason, and pagers cut the record before it
- id: db-corrupt/page
  confidence: certain
  last: true
  match:
    - {msg: ["panic: freepages:", "freepages: failed to get all reachable pages"]}
    - {msg: "page expected to be:"}
    - {msg: ["panic: page ", "panic: assertion failed: page expected to be:"]}
    - {msg: "panic: invalid page type"}
    - {msg: "panic: invalid freelist page"}
    - {msg: ["panic: pgid (", "panic: cannot free page", "panic: invalid page allocation"]}
  from: bbolt page checks (freelist.go, node.go, tx.go); etcd issues 10722, 11949, 10466, 10520; measured
- id: db-corrupt/fault
  confidence: certain
  last: true
  match:
    - {msg: ["unexpected fault address", "sigbus: bus error"]}
  with:
    - {msg: ["bbolt", "boltdb/bolt"]}
  from: a file shorter than its meta page says is read through mmap; measured
- id: bus-error/says
  confidence: certain
  symptom: true
  pasted: true
  last: true
  match:
    - {msg: "sigbus: bus error"}
  from: mmap(2). A mapped page lies beyond the end of its file, or cannot be read; etcd issue 13406
- id: db-corrupt/missing
  confidence: certain
  last: true
  match:
    - {text: "of the backend is missing"}
  unless:
    - {text: $file-refused}
  from: etcd server/etcdserver/bootstrap.go databaseFileMissing
- id: db-corrupt/content
  confidence: likely
  last: true
  match:
    - {msg: ["failed to unmarshal mvccpb.keyvalue", "range failed to find revision pair", "couldn't read members from backend", "range cannot find rev"]}
  from: etcd server/storage/mvcc; 3.1 to 3.3 mvcc/kvstore.go (cannot find rev), etcd issue 10010

# -- raft's snapshot ---------------------------------------------------------
- id: snap-missing/db-file
  confidence: certain
  last: true
  match:
    - {text: "failed to find database snapshot file"}
    - {msg: "failed to recover v3 backend from snapshot", error: "snapshot file doesn't exist"}
    - {text: "database snapshot file path error: snap: snapshot file doesn't exist"}
    - {msg: "snap: snapshot file doesn't exist"}
  unless:
    - {text: $file-refused}
  from: etcd server/etcdserver/api/snap/db.go ErrNoDBSnapshot; etcd issue 11949, 12237; measured
- id: snap-missing/behind
  confidence: certain
  last: true
  match:
    - {text: "does not match with snapshot"}
  from: >-
    etcd server/etcdserver/bootstrap.go recoverSnapshot; etcd issue 5857. The database was opened and read, and its index
    is behind that of raft's snapshot
- id: snap-missing/broken
  confidence: likely
  last: true
  match:
    - {msg: "failed to load snapshot", level: [panic, fatal]}
    - {text: ["snap: crc mismatch", "snap: empty snapshot"], level: [panic, fatal]}
  from: etcd server/etcdserver/api/snap/snapshotter.go

# -- the WAL -------------------------------------------------------------------
- id: wal-corrupt/crc
  confidence: certain
  last: true
  match:
    - {text: ["walpb: crc mismatch", "wal: crc mismatch"]}
    - {text: "can only repair unexpected eof"}
  from: etcd server/storage/wal/walpb/record.go ErrCRCMismatch; etcd issue 11488; measured
- id: wal-corrupt/files
  confidence: certain
  last: true
  match:
    - {text: ["wal: file not found", "wal: file not found which matches the snapshot index", "do not increase continuously", "wal: conflicting metadata found", "wal: slice bounds out of range", "wal: snapshot mismatch", "wal: snapshot not found"]}
    - {text: "[wal] max entry size limit exceeded when reading", level: [panic, fatal]}
  unless:
    - {text: $file-refused}
  from: etcd server/storage/wal/wal.go; etcd issue 14252, 19601
- id: wal-corrupt/record
  confidence: likely
  last: true
  match:
    - {error: ["cannot parse invalid wire-format data", "illegal wiretype", "wrong wiretype"], level: [error, fatal, panic]}
  unless:
    - {msg: applyentrynormal} # An entry that is applied has passed the WAL's checksum.
  from: rubbish where the length of a record stood, so that no checksum is reached; measured with 3.7.3, whose protobuf words it so
- id: wal-corrupt/no-head
  confidence: certain
  last: true
  match:
    - {msg: restarting local member, fields: {cluster-id: "0", local-member-id: "0"}}
    - {msg: "cannot use none as id"}
  from: a WAL without its first record (emptied, or cut by etcd's own repair) gives no ids; measured with 3.7.3, 3.5 and 3.6 say "cannot use none as id"
- id: wal-corrupt/open
  confidence: likely
  last: true
  match:
    - {msg: ["failed to open wal", "failed to read wal, cannot be repaired"], level: [panic, fatal]}
  unless:
    - {text: "wal: max entry size limit exceeded"}
    - {text: [$file-refused, too many open files, $file-system-error]}
  from: etcd server/etcdserver/storage.go

# -- the log that raft remembers -------------------------------------------------
- id: raft-lost-log/tocommit
  confidence: certain
  last: true
  stays: true
  match:
    - {msg: "tocommit(", text: "is out of range"}
  from: raft log.go commitTo; etcd issue 10254, 15699, website issue 671; measured
- id: already-bootstrapped/says
  confidence: certain
  last: true
  not: [has-wal]
  match:
    - {text: has already been bootstrapped}
  from: etcd server/etcdserver/bootstrap.go bootstrapNewClusterNoWAL; measured

# -- a member that is not one any more ----------------------------------------------
- id: removed-member/says
  confidence: certain
  stays: true
  not: [is-member, is-former]
  match:
    - {text: "the member has been permanently removed from the cluster"}
    - {text: "the data-dir used by this member must be removed"}
    - {msg: "data-dir used by this member must be removed"}
  from: etcd server/etcdserver/server.go ErrMemberRemoved; etcd issue 2676; measured
# A member that has started since then lost its data: etcd made new ones under the id of
# the former one, which comes from its URL and the token, or an old copy was put back.
- id: raft-lost-log/former
  confidence: likely
  variant: former
  stays: true
  when: [is-former]
  match:
    - {text: "the member has been permanently removed from the cluster"}
    - {text: "the data-dir used by this member must be removed"}
    - {msg: "data-dir used by this member must be removed"}
  from: etcd server/etcdserver/api/membership/member.go computeMemberID; measured
- id: cluster-id-mismatch/says
  confidence: possible
  match:
    - {text: ["cluster id mismatch", "cluster id mismatch got"]}
  from: etcd server/etcdserver/api/rafthttp; etcd issue 3710, 8169; which side is the foreign one only the ids of all nodes tell

# -- data that differ --------------------------------------------------------------
- id: data-inconsistent/at-start
  confidence: likely
  last: true
  match:
    - {text: "found data inconsistency with peers"}
    - {msg: ["found different hash values from remote peer", "found data inconsistency with peers"]}
  from: etcd server/etcdserver/corrupt.go InitialCheck; measured
