# Lines that frighten and mean nothing, and what shows that etcd is well. They
# count only where nothing speaks of a fault.

- id: healthy/probes
  confidence: likely
  pasted: true
  in: [log, peers]
  match:
    - {text: ["rejected connection", "rejected connection from", "rejected connection on client endpoint", "rejected connection on peer endpoint"], error: ["eof"]}
    - {msg: ["rejected connection", "rejected connection from", "rejected connection on client endpoint", "rejected connection on peer endpoint"], text: ["error \"eof\"", "\"error\":\"eof\"", "error \\\"eof\\\""]}
    - {msg: "/health ok (status code 200)"}
  from: a TCP probe opens and closes; etcd issues 9285, 12217, cluster-etcd-operator issue 541
- id: healthy/notices
  confidence: likely
  pasted: true
  in: [log]
  match:
    - {text: ["failed to notify systemd for readiness", "forgot to set type=notify in systemd service file", "the recommended permission is", "simple token is not cryptographically signed", "deprecated '--logger=capnslog'", "(ignore this if you are upgrading etcd)", "running http and grpc server on single port", "unable to get the process's…", "ignored file in wal directory", "auth token is not cryptographically signed", "initial corruption checking passed", "removing zombie member from v3store"]}
    - {msg: ["finished scheduled compaction", "finished scheduled compaction at", "compacted raft logs", "failed to update storage version", "failed update storage version", "failed to detect schema version", "saved snapshot", "saved snapshot to disk", "saved snapshot at index", "purged", "store.index: compact", "finished defragmenting directory", "detected member only in v3store but missing in v2store"]}
    - {msg: ["failed to receive watch request from grpc stream", "failed to send watch response to grpc stream", "failed to send watch control response to grpc stream", "failed to send watch cancel request"], error: ["canceled", "context canceled", "stream error"]}
  from: etcd server/embed, pkg/osutil, client/pkg/fileutil; etcd issue 3961, k3s issue 2511
- id: healthy/answers
  confidence: likely
  pasted: true
  in: [etcdctl]
  match:
    - {text: ["is healthy: successfully committed proposal", "got healthy result from", "cluster is healthy"]}
  unless:
    - {text: ["is unhealthy", "unreachable", "is degraded", "alarm:", "failed to"]}
  from: etcdctl endpoint health, cluster-health
