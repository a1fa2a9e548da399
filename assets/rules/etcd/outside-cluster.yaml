# Network, quorum, membership and learners, as their symptoms show in logs and
# in the outputs of tools. Most are only consequences: their confidence is low.

- id: network-partition/words
  confidence: likely
  pasted: true
  in: [log, peers]
  match:
    - {text: ["i/o timeout", "connection timed out", "no route to host", "network is unreachable", "host is down"], msg: [$peer-request, "peer became inactive", "read tcp"]}
    - {error: ["i/o timeout", "no route to host", "network is unreachable", "connection timed out"], msg: [$peer-record, "health check for peer", "failed to dial"]}
    - {text: ["cannot fetch cluster info from peer urls", "failed to get cluster response"], is: timed-out}
  unless:
    - {text: "lookup "}
  from: etcd server/etcdserver/api/rafthttp; opsnull issue 342, k3s issue 11331
- id: network-partition/one-endpoint
  confidence: likely
  pasted: true
  in: [etcdctl]
  match:
    - {text: ["i/o timeout", "no route to host", "network is unreachable", "host is down"], msg: ["failed to check the health of member", "is unhealthy"]}
  with:
    - {text: ["got healthy result from", "is healthy: successfully committed"]}
  from: etcdctl cluster-health, endpoint health; etcd issue 9492. Others answer, and no etcd that is down makes a dial time out
- id: peer-down/refused
  confidence: possible
  pasted: true
  passes: true
  in: [log, peers]
  match:
    - {text: ["connection refused", "actively refused"], msg: $peer-request}
    - {error: ["connection refused", "actively refused"], msg: $peer-record}
  from: etcd server/etcdserver/api/rafthttp/probing_status.go. A host that refuses is reached
- id: network-partition/signs
  confidence: possible
  variant: drops
  symptom: true
  pasted: true
  passes: true
  in: [log, peers]
  match:
    - {text: ["connection reset by peer"], msg: $peer-request}
    - {error: ["connection reset by peer"], msg: $peer-record}
    - {is: not-farewell, msg: ["failed to dial ", "failed to read "], text: ["on stream msgapp", "on stream message"]}
    - {is: not-farewell, text: ["lost the tcp streaming connection with peer", "lost tcp streaming connection with remote peer", "dropped raft message since sending buffer is full", "dropped raft message since receiving buffer is full", "overloaded network", "slow network", "sending buffer is full"]}
  unless:
    - {text: ["connection refused", "actively refused"]}
  from: etcd server/etcdserver/api/rafthttp/peer.go, stream.go
- id: quorum-lost/signs
  confidence: possible
  variant: no-leader
  symptom: true
  pasted: true
  passes: true
  in: [log, peers, etcdctl]
  match:
    - {text: ["etcdserver: no leader", "has no leader", "raft no leader", "lost leader", "no leader found", "false; no leader", "since quorum is not active", "no leader at term", "raft: not leader"]}
    - {text: ["failed to publish local member to cluster through raft", "publish error: "], error: ["request timed out", "deadline exceeded"]}
    - {msg: ["is starting a new election at term", "became pre-candidate at term", "became candidate at term"]}
  from: etcd server/etcdserver/errors ErrNoLeader; api/etcdhttp/health.go
- id: quorum-lost/client
  confidence: possible
  variant: client
  symptom: true
  pasted: true
  passes: true
  in: [log, peers, etcdctl]
  match:
    - {text: ["cluster is unavailable", "cluster is unavailable or misconfigured", "cluster is unhealthy", "cluster may be unhealthy"]}
  from: etcd client/v2 ErrClusterUnavailable, which every failure to connect ends in
- id: no-quorum-safe-guard/words
  confidence: likely
  pasted: true
  match:
    - {text: ["not enough started members", "etcdserver: unhealthy cluster", "rejecting member add request", "not healthy for reconfigure", "reconfigure breaks active quorum", "rejecting member remove request", "rejecting member promote request", "not enough healthy members", "re-configuration failed due to not enough started members"]}
  from: etcd server/etcdserver/server.go mayAddMember, mayRemoveMember; k3s issue 7428
- id: initial-cluster-mismatch/entry-exists
  confidence: likely
  pasted: true
  match:
    - {text: ["peer urls already exists", "member id already exist", "peerurl exists", "duplicate id"]}
  from: etcd server/etcdserver/api/membership ErrPeerURLexists, ErrIDExists; k3s issue 2328. A join that stopped half-way left its entry
- id: initial-cluster-mismatch/not-a-member
  confidence: likely
  pasted: true
  match:
    - {text: ["this server is a not a member of the etcd cluster", "this server is not a member of the etcd cluster", "member not found in the cluster", "couldn't find local name", "--initial-cluster must include", "has already been added to the cluster with different…", "unmatched member while checking peerurls"]}
  from: k3s pkg/etcd; etcd server/config/config.go; etcd-operator issue 115
- id: learner-behind/stuck
  confidence: certain
  variant: stuck
  symptom: true
  pasted: true
  remedy: unsafe-to-act
  match:
    - {text: ["can only promote a learner member which is in sync with leader", "rpc not supported for learner"]}
  with:
    - {text: ["exited without error, going to restart it", "scheduled restart job", "restart counter is at", "back-off restarting failed container…", "crashloopbackoff", "stalled"]}
  from: etcd server/etcdserver/errors ErrLearnerNotReady; talos issue 5350. A learner that ends and starts again does not catch up
- id: learner-behind/too-many
  confidence: certain
  pasted: true
  remedy: fix-cause-then-restart
  in: [log, etcdctl]
  match:
    - {text: "too many learner members in cluster"}
  unless:
    - {text: "can only promote a learner member which is in sync"}
  from: etcd server/etcdserver/errors ErrTooManyLearners; k8s-snap issue 2813, k3s issue 8496. The learner that is there has to be promoted or removed first
- id: learner-behind/long
  confidence: certain
  variant: stuck
  symptom: true
  pasted: true
  remedy: unsafe-to-act
  match:
    - {text: "rpc not supported for learner", is: for-minutes}
  from: talos issue 5794. A learner catches up within minutes
- id: learner-behind/client
  confidence: possible
  pasted: true
  match:
    - {text: ["rpc not supported for learner", "learner member…", "unpromoted", "waiting for learner…"]}
  unless:
    - {text: "can only promote a learner member", is: votes-already}
  from: etcd server/etcdserver/api/v3rpc ErrGRPCNotSupportedForLearner
- id: slow-disk/overloaded
  confidence: likely
  pasted: true
  match:
    - {text: ["server is likely overloaded", "overloaded likely from slow disk", "leader is overloaded likely from slow disk", "slow fdatasync…", "sync duration of", "disk is too slow"]}
  from: etcd server/etcdserver/raft.go, util.go; wal.go; etcd FAQ, failed to send out heartbeat on time
- id: slow-disk/long-requests
  confidence: likely
  variant: requests
  pasted: true
  match:
    - {msg: "took too long", is: [took-long, completed]}
  unless: &no-leader
    - {text: ["connection refused", "no route to host", "lost leader", "no leader", "is starting a new election"]}
    - {error: "i/o timeout"}
    - {text: "i/o timeout", msg: "dial tcp"}
  from: etcd server/etcdserver/util.go, v3_server.go; k3s issue 9204, rke issue 2295. Without a leader every request is slow
- id: slow-disk/all-up
  confidence: likely
  variant: requests
  pasted: true
  not: [down]
  match:
    - {msg: "waiting for readindex response took too long"}
    - {msg: "took too long", is: took-long}
  unless: *no-leader
  from: etcd server/etcdserver/util.go. With every member up, lost quorum is not why requests are given up
- id: slow-disk/given-up
  confidence: likely
  variant: timeouts
  symptom: true
  pasted: true
  match:
    - {msg: "took too long", is: took-long}
  unless: *no-leader
  from: etcd server/etcdserver/util.go. A request that its client gave up is logged as slow too
- id: slow-disk/slow-requests
  confidence: possible
  variant: timeouts
  symptom: true
  pasted: true
  match:
    - {msg: ["took too long", "request timed out", "timed out waiting for read index response", "waiting for readindex response took too long", "slow read index"], is: not-info}
  from: etcd server/etcdserver/util.go
- id: cluster-id-mismatch/words
  confidence: likely
  pasted: true
  in: [log, peers]
  match:
    - {text: ["cluster id mismatch", "cluster id mismatch got", "mismatch cluster id"]}
  from: etcd server/etcdserver/api/rafthttp; bitnami issue 7821
- id: cluster-id-mismatch/own-membership
  confidence: likely
  pasted: true
  match:
    - {text: ["cluster id mismatch", "cluster id mismatch got"]}
  with:
    - {msg: ["updated member", "set the initial cluster version", "set the initial cluster version to", "forcing new cluster", "force-new-cluster"], text: ["in cluster…", "cluster version…", "force-new-cluster", "forcing"]}
  unless:
    - {text: ["logterm: ", "starting local member", "starting member ", "lastindex: 0, lastterm: 0"], is: fresh-log}
  from: etcd issue 8169. Its own membership is written in its own cluster, which its peers are not in
- id: cluster-id-mismatch/bootstrapped-anew
  confidence: likely
  pasted: true
  remedy: fix-cause-then-restart
  match:
    - {text: ["cluster id mismatch", "cluster id mismatch got"]}
  with:
    - {text: ["logterm: ", "starting local member", "starting member ", "lastindex: 0, lastterm: 0", "\"member-initialized\":false", "member-initialized"], is: fresh-log}
  unless:
    - {text: ["became leader at term", "published local member", "published {name"]}
  from: etcd issue 3710. A log of a few entries is the bootstrap's own, it was started with state new where it had to join
- id: bad-config/words
  confidence: likely
  pasted: true
  match:
    - {text: [$unknown-flag, "unknown shorthand flag", "has duplicate url", "keyfile and certfile are not presented", "error verifying flags", "error unmarshaling…", "yaml: unmarshal errors", "yaml: line", "error setting up initial cluster", "unsupported platform without etcd_unsupported_arch", "on unsupported platform", "multiple discovery or bootstrap flags are set", "should be at least as 5 times as", "is too long, and should be set less than", "status=203/exec", "status=200/chdir", "failed at step exec spawning", "exec format error", "executable file not found in", "failed to load environment files: no such file or directory", "bad unit file setting", "has a bad setting", "unknown lvalue", "discovery token ignored", "missing port in address", "unexpected protocol", "first path segment in url cannot contain colon", "config file at", "not a directory", "duplicate node name found", "encrypted with different token", "critical configuration value mismatch", "critical configuration value mismatch between servers", "cluster-reset was successfully performed, please remove…", "token ca hash does not match the cluster ca certificate hash", "failed to normalize token", "conflicting environment variable is shadowed by corresponding command-line flag"]}
    - {text: "invalid value…", msg: ["flag", "etcd_", "configuration"]}
    - {text: ["must be specified…", "must be provided…", "is required when…", "cannot be empty…", "url scheme must be http"], level: [error, fatal, panic]}
  unless:
    - {text: "unknown command"}
  from: etcd server/embed/config.go, server/etcdmain/config.go; systemd.exec
- id: bad-config/proxy
  confidence: certain
  variant: proxy
  pasted: true
  match:
    - {text: ["failed to do connect handshake, response:", "proxyconnect tcp:"]}
  from: >-
    google.golang.org/grpc internal/transport/proxy.go, Go net/http transport.go; k3s issue 9227. Only a program that was
    told of an HTTP proxy asks one for a way to a member
- id: bad-config/proxy-status
  confidence: likely
  variant: proxy
  pasted: true
  match:
    - msg: ["health check for peer", "prober detected unhealthy status", "failed to reach the peer…", "get cluster response…", "get the version of member…"]
      error: [forbidden, "service unavailable", "bad gateway", "gateway timeout", "proxy authentication required"]
  from: Go net/http transport.go returns the bare status text when a proxy refuses CONNECT
- id: version-mismatch/words
  confidence: certain
  match:
    - {text: ["cluster cannot be downgraded", "is lower than determined cluster version", "invalid downgrade", "experimental-v3demo cannot be disabled once it is enabled", "incompatible with current running cluster", "incompatible cluster version", "cannot be downgraded"]}
  from: etcd server/etcdserver/api/membership/downgrade.go; kubernetes issue 54027, etcd issue 6883
- id: version-mismatch/v2-data
  confidence: certain
  variant: v2-data
  match:
    - {text: ["illegal v2store content", "detected disallowed custom content in v2store", "detected disallowed custom content in v2store for stage", "detected custom content in v2store"]}
  from: etcd server/etcdserver/bootstrap.go; etcdutl check v2store
- id: version-mismatch/v2-wal
  confidence: certain
  variant: v2-wal
  match:
    - {text: ["detected disallowed v2 wal…", "detected custom v2 content in…"]}
  from: etcd server/etcdserver/apply_v2.go; etcdutl check v2store; the upgrade guide for 3.6; measured with 3.5.35 and 3.6.16
- id: version-mismatch/older-than-data
  confidence: certain
  variant: downgraded
  last: true
  match:
    - {text: ["cluster cannot be downgraded", "is lower than determined cluster version"]}
    - {msg: ["failed to validate schema", "bootstrap failed", "discovery failed"], text: "version \"3.…", error: "is not supported"}
  from: etcd server/storage/schema/schema.go, server/etcdserver/version/downgrade.go; measured with 3.7 data under 3.6
- id: version-mismatch/tool
  confidence: likely
  pasted: true
  match:
    - {text: ["unknown command \"restore\"", "unknown command \"snapshot\"", "unknown service etcdserverpb", "code = unimplemented", "unknown command \"endpoint\"", "no help topic for 'endpoint'", "no help topic for 'snapshot'", "unsupported storage version", "cannot downgrade storage", "wal contains newer entries"], is: not-info}
  from: etcdctl 3.6 has no snapshot restore (etcd pull 13809); etcdctl with API 2
- id: version-mismatch/entry-of-newer
  confidence: likely
  pasted: true
  last: true
  match:
    - {msg: "panic: not implemented"}
  with:
    - {text: ["applierv3", "applyentrynormal"]}
  from: etcd issue 12987, etcdserver/apply.go. A release panics on an entry that only a later one knows
- id: version-mismatch/wal-of-newer
  confidence: likely
  pasted: true
  last: true
  match:
    - {msg: "makeslice: len out of range"}
  with:
    - {text: ["wal.(*decoder)"]}
  versions: ["2.0.0-2.3.99"]
  from: kubernetes issues 42660, 43470. Release 2 reads the length of a record otherwise than release 3 writes it
