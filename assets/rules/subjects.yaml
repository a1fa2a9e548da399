# What an error of no known kind is about, the narrow subjects first. A subject chooses the next check, and claims no
# cause. Its text is explain.subject.ID.do, and its commands are independent and read-only.
# `program: etcd` marks words that other programs use for other things.

- id: external
  match:
    - {regexp: ['external ?etcd']}
- id: tls
  match:
    - {regexp: ['\b(?:tls|ssl|x509|certs?|certificates?|cipher|crl|private key)\b']}
    - {package: transport}
- id: encryption
  match:
    - {regexp: ['\b(?:decrypt|encrypt|kms\b)']}
- id: bucket
  match:
    - {regexp: ['\b(?:s3|minio|gcs|object stor\w+)\b']}
- id: discovery
  match:
    - {program: etcd, regexp: ['discovery (?:service|token|url|endpoint)', '\bsrv\b']}
    - {package: [discovery, v2discovery, v3discovery]}
- id: auth
  match:
    - {program: etcd, regexp: ['\b(?:auth|authpb|authenticat\w+|jwt|password|role)\b']}
    - {package: auth}
- id: version
  match:
    - {regexp: ['\b(?:versions?|downgrad\w+|migrat\w+)\b']}
    - {package: version}
- id: hash
  match:
    - {program: etcd, line: hashkv}
    - {program: etcd, regexp: ['(?:peer|compact).*\bhash', 'hash.*peer']}
  commands: {any: ["{etcdctl} alarm list", "{etcdctl} endpoint status --cluster -w table"]}
- id: space
  match:
    - {program: etcd, regexp: ['\b(?:alarm|quota|compact)']}
    - {package: [v3compactor, compactor, v3alarm]}
  commands: {any: ["{etcdctl} alarm list", "{etcdctl} endpoint status --cluster -w table"]}
- id: storage
  match:
    - {program: etcd, regexp: ['\b(?:wal|backend|bucket|database|db|b?bolt|fsync|hard state|snap|data.dir\w*)\b']}
    - {package: [wal, snap, backend, mvcc, schema, storage, fileutil, verify, txn, cindex]}
  commands: {any: ["df -h; df -i; dmesg -T | tail -n 50"]}
- id: raft
  match:
    - {program: etcd, regexp: ['\b(?:leader\w*|index|entry|entries|proposal|quorum|publish)\b']}
    - {package: [raft, etcdserver, apply]}
  commands: {any: ["{etcdctl} endpoint status --cluster -w table"]}
- id: snapshot
  match:
    - {regexp: ['\b(?:snapshots?|backups?)\b']}
    - {package: [snapshot, etcdutl]}
- id: members
  match:
    - {program: etcd, regexp: ['\b(?:members?|membership|learner|initial.cluster|bootstrap|conf\w* ?change)\b']}
    - {package: membership}
  commands: {any: ["{etcdctl} member list -w table"]}
- id: peers
  match:
    - {program: etcd, regexp: ['\b(?:peers?|raft message)\b']}
    - {package: rafthttp}
  commands: {any: ["{etcdctl} member list -w table"]}
- id: clients
  match:
    - {program: etcd, regexp: ['\b(?:watch\w*|leases?|endpoints?)\b']}
    - {package: [v3rpc, etcdhttp, v2http, lease]}
  commands: {any: ["{etcdctl} endpoint status --cluster -w table"]}
- id: network
  match:
    - {regexp: ['\b(?:cni|network|route|tunnel|iptables|proxy|ip address)\b']}
  commands: {any: ["ip -brief address; ip route"]}
- id: node
  match:
    - {regexp: ['\b(?:nodes?|hostname)\b.*(?:not found|regist|already exists)', 'regist\w+ node']}
- id: pod
  match:
    - {regexp: ['\b(?:pods?|containers?|manifests?)\b']}
  commands: {any: ["{crictl} ps -a"]}
- id: config
  match:
    - {regexp: ['\b(?:config\w*|flags?|options?|arguments?)\b']}
    - {package: [etcdmain, embed, config, flags, netutil]}
