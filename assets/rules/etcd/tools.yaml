# Restores and alarms, as tools tell them.

- id: nospace-alarm/words
  confidence: certain
  pasted: true
  in: [log, peers, etcdctl, unit]
  match:
    - {text: ["database space exceeded…", "alarm:nospace", "alarm: nospace", "nospace", "etcdserver: no space"]}
  unless:
    - {text: "etcdserver: no space left"}
  from: etcd api/v3rpc ErrGRPCNoSpace; k3s issues 4787, 6690, kops issue 4005
- id: snapshot-file-bad/words
  confidence: certain
  match:
    - {text: ["snapshot missing hash but --skip-hash-check=false", "expected sha256", "snapshot file integrity check failed", "snapshots are not consistent", "gzip: invalid header", "zip: not a valid zip file", "not in gzip format", "failed to decompress snapshot", "invalid snapshot file"]}
    - {text: ["invalid database", "file size too small", "unexpected eof"], is: of-tool}
  from: etcd etcdutl/snapshot/v3_snapshot.go; rke issues 1501, 2408, 2968, etcd issue 16809
- id: snapshot-file-bad/buckets
  confidence: possible
  pasted: true
  match:
    - {text: ["nil bucket: ", "cannot parse revision key"]}
  from: etcd etcdutl/snapshot/v3_snapshot.go Status. The file may be a true copy of a corrupt database
- id: data-dir-exists/words
  confidence: certain
  pasted: true
  match:
    - {text: ["not empty or could not be read", "[error diravailable--var-lib-etcd]", "data-dir exists", "/var/lib/etcd is not empty"]}
    - {msg: "data-dir", text: "\" exists"}
  from: etcd etcdutl/snapshot/v3_snapshot.go, kubeadm preflight
