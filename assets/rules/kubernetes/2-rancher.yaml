# K3s and RKE2. The messages are from K3s's pkg/etcd, pkg/cluster and pkg/cli/server.

- id: initial-cluster-mismatch/address-alone
  confidence: certain
  rancher: true
  match: &not-a-member
    - {line: a member of the etcd cluster. Found}
  over: &datastore-ok
    - {line: $datastore-ok}
  needs: [old, only]
  overrules: &misread-address [listen-addr-absent, network-partition, cert-bad]
  commands:
    rancher: [ip -brief address, "{etcdctl} member list -w table"]
  from: rke2 issue 3176
- id: initial-cluster-mismatch/address
  confidence: certain
  rancher: true
  match: *not-a-member
  over: *datastore-ok
  needs: [old]
  overrules: *misread-address
  commands:
    rancher: [ip -brief address, "grep -rs node-ip /etc/rancher/{program}"]
  from: k3d issue 262
- id: initial-cluster-mismatch/not-listed
  confidence: likely
  rancher: true
  match: *not-a-member
  over: *datastore-ok
  commands:
    rancher: ["cat {data}/name", "{etcdctl} member list -w table"]
  from: k3s pkg/etcd/etcd.go Test
- id: bad-config/token
  confidence: certain
  rancher: true
  match:
    - {line: [encrypted with different token, encrypted with a different token]}
    - {line: "token does not exist, please pass --token"}
  over: *datastore-ok
  overrules: &misread-start [stopped-by-supervisor, cert-bad]
  commands:
    rancher: ["ls -l {server}/token", "grep -rsl token /etc/rancher/{program} /etc/systemd/system/{unit}.service*"]
  from: rke2 issue 2410, k3s issue 4640
- id: bad-config/join-token
  confidence: certain
  rancher: true
  match:
    - {line: [token CA hash does not match, failed to normalize token, failed to normalize server token]}
    - program: [k3s, rke2]
      line: [server-bootstrap, failed to validate token, failed to retrieve configuration from server]
      and: [["401 Unauthorized", not authorized]]
  over: *datastore-ok
  overrules: *misread-start
  commands:
    rancher: ["grep -rsl token /etc/rancher/{program} /etc/systemd/system/{unit}.service*"]
  from: k3s pkg/clientaccess/token.go
- id: bad-config/newer-files
  confidence: certain
  rancher: true
  match:
    - {line: newer than datastore and could cause}
  over: *datastore-ok
  values: ['(?P<file>/\S+?),? (?:/.* )?newer than datastore']
  overrules: *misread-start
  commands:
    rancher: ['mv {file} "$(mktemp -d /root/{program}-old.XXXX)"', "systemctl restart {unit}"]
  from: rke2 issue 4034, k3s issue 11014
- id: bad-config/reset-with-server
  confidence: certain
  rancher: true
  match:
    - {line: cannot perform cluster-reset while server URL is set}
  over:
    - {line: cluster membership has been reset}
  overrules: *misread-start
  commands:
    rancher: ["grep -rsnE '^\"?server\"?:' /etc/rancher/{program}"]
  from: k3s issue 8488
- id: bad-config/reset-done
  confidence: certain
  rancher: true
  match:
    - {line: [cluster-reset was successfully performed, cluster membership has been reset, cluster membership was previously reset]}
  over:
    - {line: [Starting etcd for existing cluster member, is up and running]}
  overrules: *misread-start
  commands:
    rancher: ["grep -rsn cluster-reset /etc/rancher/{program} /etc/systemd/system/{unit}.service*", "systemctl start {unit}"]
  from: rke2 issue 4964
- id: bad-config/differs
  confidence: certain
  rancher: true
  match:
    - {line: [critical configuration value mismatch, critical configuration mismatched]}
  over: *datastore-ok
  overrules: *misread-start
  from: k3s pkg/cluster/bootstrap.go
- id: bad-config/duplicate-name
  confidence: certain
  rancher: true
  match:
    - {line: [duplicate node name found, due to duplicate node names]}
  over: *datastore-ok
  overrules: *misread-start
  on: healthy
  commands:
    rancher: ["{kubectl} get nodes -o wide", "{etcdctl} member list -w table"]
  from: k3s issues 4210, 10408
- id: bad-config/node-password
  confidence: certain
  rancher: true
  match:
    - {line: Node password rejected}
  over: *datastore-ok
  overrules: *misread-start
  on: healthy
  commands:
    rancher: ["{kubectl} -n kube-system get secrets | grep node-password"]
  from: k3s pkg/agent/config/config.go
- id: snapshot-file-bad/path
  confidence: certain
  rancher: true
  match:
    - {line: [snapshot path does not exist, snapshot path must be a file]}
  over:
    - {line: cluster membership has been reset}
  overrules: *misread-start
  commands:
    rancher: ["ls -lt {server}/db/snapshots/*"]
  from: k3s issue 10459
- id: cluster-id-mismatch/restarted-alone
  confidence: likely
  rancher: true
  remedy: unsafe-to-act
  match:
    - {line: tombstone file has been detected}
  with:
    - {line: Starting etcd for new cluster}
  overrules: [removed-member]
  commands:
    rancher: ["{kubectl} get nodes", "grep -rsnE '^\"?server\"?:' /etc/rancher/{program}"]
  from: k3s issue 13623
- id: join-server-down
  confidence: likely
  rancher: true
  match:
    - program: [k3s, rke2]
      line: [failed to get CA certs, failed to validate token]
      and: [[connection refused, no route to host, i/o timeout, timed out, deadline exceeded, Service Unavailable, Bad Gateway, ": EOF", connection reset]]
      not: "127.0.0.1"
  over: *datastore-ok
  values: ['(?P<url>https://[\w.-]+:\d+)/']
  overrules: [network-partition]
  commands:
    rancher: ["curl -ksS -m 5 {url}/ping"]
  from: k3s pkg/clientaccess/token.go; k3s issue 2316
- id: no-embedded-etcd
  confidence: likely
  rancher: true
  match:
    - {line: [etcd database not found in, etcd datastore disabled, etcd datastore is not started]}
  overrules: [snapshot-failed]
  commands:
    rancher: ["ls -l {server}/db {data}", "grep -rsl -e datastore-endpoint -e DATASTORE_ENDPOINT -e data-dir /etc/rancher/{program} /etc/systemd/system/{unit}.service*"]
  from: k3s pkg/cli/etcdsnapshot
- id: no-embedded-etcd/join
  confidence: likely
  rancher: true
  match:
    - {line: ["server-bootstrap: 400 Bad Request", "preparing server: etcd disabled"]}
  over: *datastore-ok
  on: healthy
  commands:
    rancher: ["ls -l {server}/db {data}"]
  from: k3s pkg/server, whose bootstrap handler needs embedded etcd
- id: no-embedded-etcd/sql
  confidence: likely
  rancher: true
  match:
    - {line: [building kine, creating storage endpoint, database disk image is malformed]}
  over: *datastore-ok
  overrules: [network-partition, dns, db-corrupt]
  commands:
    rancher: ["grep -rsl -e datastore-endpoint -e DATASTORE_ENDPOINT /etc/rancher/{program} /etc/systemd/system/{unit}.service*", "ls -l {server}/db"]
  from: k3s pkg/cluster/cluster.go; kine pkg/endpoint
- id: snapshot-failed/s3
  confidence: likely
  rancher: true
  match:
    - line: [initialize S3 client, test for existence of bucket, snapshot upload to S3, upload snapshot to S3, download snapshot from S3]
      and: [[failed, unable, error]]
  over:
    - {line: [S3 upload complete, S3 download complete]}
  overrules: [dns, cert-bad, permission]
  commands:
    rancher: ["grep -rshE 'etcd-s3-(endpoint|bucket|region|folder)' /etc/rancher/{program}", "ls -lt {server}/db/snapshots"]
  from: k3s pkg/etcd/s3
- id: snapshot-failed/concurrent
  confidence: likely
  rancher: true
  match:
    - {line: could not rename, and: [[/db/snapshots/], [no such file]]}
    - {line: snapshot save already in progress}
  commands:
    rancher: ["{program} etcd-snapshot save"]
  from: k3s issue 10371
- id: cert-bad/empty
  confidence: likely
  rancher: true
  match:
    - {program: [k3s, rke2], line: [does not contain any valid RSA or ECDSA, does not contain a valid RSA or ECDSA, failed to find any PEM data]}
  over: *datastore-ok
  overrules: *misread-start
  commands:
    rancher: ["find {server}/tls {server}/cred /var/lib/rancher/{program}/agent -maxdepth 2 -type f -empty"]
  from: dynamiclistener cert/io.go; k3s issue 10101
- id: known-bug/server
  confidence: likely
  rancher: true
  match:
    - {program: [unknown, k3s, rke2], line: "panic: "}
  with:
    - {program: [unknown, k3s, rke2], line: [/k3s/pkg/, /rke2/pkg/]}
  unless:
    - {line: [go.etcd.io/, k3s-io/etcd/, coreos/etcd/]}
  commands:
    rancher: ["{program} --version"]
  from: rke2 issue 2287
- id: unauthorized/agent
  confidence: likely
  rancher: true
  match:
    - {line: watch for tunnel endpoints, and: [[Unauthorized, provide credentials]]}
  from: k3s pkg/agent/tunnel; k3s issue 5163
