# Log lines whose cause lies outside the data: the data are not to be touched.

# -- the operating system -----------------------------------------------------
- id: disk-error/says
  confidence: certain
  match:
    - {text: ["input/output error", "structure needs cleaning", "stale file handle", "stale nfs file handle"]}
  from: EIO, EUCLEAN, ESTALE
- id: disk-error/kernel
  confidence: possible
  match: &kernel-error
    - {text: ["i/o error, dev…", "buffer i/o error on…", "critical medium error", "ext4-fs error", "metadata i/o error…", "remounting filesystem read-only"], is: of-disk}
  from: Linux block/blk-mq.c, fs/buffer.c, fs/ext4/super.c, fs/xfs. The line does not say that etcd uses this device
- id: disk-error/mapped
  confidence: likely
  match: *kernel-error
  with:
    - {msg: "sigbus: bus error"}
  from: mmap(2). A page that cannot be read from the disk ends the process with SIGBUS
- id: disk-full/says
  confidence: certain
  match:
    - {text: no space left on device}
    - {text: disk quota exceeded}
  past: [has-room]
  from: ENOSPC, EDQUOT; measured
- id: permission/says
  confidence: certain
  last: true
  match:
    - {text: permission denied, level: [error, panic, fatal], is: not-auth}
    - {msg: "permission denied", caller: etcdmain}
    - {msg: "error listing data dir"}
    - {text: "exist without desired file permission"}
    - {text: operation not permitted, level: [panic, fatal]}
    - {text: read-only file system}
  from: EACCES, EPERM, EROFS; etcdmain identifyDataDirOrDie (up to 3.4 without the reason); etcd issue 12144, kubespray issue 980; measured
- id: fd-limit/says
  confidence: certain
  healthy: true
  match:
    - {text: too many open files}
    - {msg: "file descriptor limit of etcd process is too low"}
  from: EMFILE; etcd embed/etcd.go; etcd issue 12603
- id: fd-limit/near
  confidence: likely
  match:
    - {msg: "of the file descriptor limit is used"}
  from: etcd server/etcdserver/metrics.go; etcd issue 12603
- id: lock-held/says
  confidence: certain
  match:
    - {msg: ["holds the file lock", "is flocked by another process"]}
    - {text: "cannot be locked"}
    - {text: "wal: file already locked"}
    - {text: "fileutil: file already locked"}
  from: etcd server/storage/backend.go, client/pkg/fileutil ErrLocked; gardener issue 469; measured
- id: oom-killed/systemd
  confidence: certain
  match:
    - {origin: systemd, msg: [oom-kill, out-of-memory, oom killer]}
  from: systemd unit result oom-kill
- id: oom-killed/kernel
  confidence: certain
  match:
    - {origin: kernel, msg: ["killed process"], text: ["etcd"]}
    - {msg: "fatal error: runtime: out of memory"}
    - {msg: "runtime: cannot allocate memory"}
  from: Linux mm/oom_kill.c; Go runtime; etcd issue 2471
- id: port-in-use/says
  confidence: certain
  last: true
  match:
    - {text: address already in use}
  from: EADDRINUSE; measured
- id: listen-addr-absent/says
  confidence: certain
  last: true
  match:
    - {text: cannot assign requested address, msg: ["listen", "discovery failed", "creating peer listener failed", "creating client listener failed"]}
    - {error: ["bind: cannot assign requested address"]}
  from: EADDRNOTAVAIL; kubernetes issue 89368; measured
- id: dns/says
  confidence: likely
  match:
    - {text: no such host}
    - {text: server misbehaving}
    - {text: temporary failure in name resolution}
    - {msg: ["failed to resolve url host", "failed resolving host…"]}
  unless:
    - {text: "does not match any of dnsnames"} # etcd looks up every name in a certificate before it rejects it.
  from: Go net.DNSError; etcd issue 11654; measured
- id: network-partition/no-route
  confidence: likely
  match:
    - {text: [no route to host, network is unreachable]}
  from: EHOSTUNREACH, ENETUNREACH
- id: network-partition/timeout
  confidence: possible
  match:
    - {msg: "prober detected unhealthy status", error: "i/o timeout"}
    - {msg: "health check for peer", error: "i/o timeout"}
    - {msg: ["failed to read ", "lost tcp streaming connection with remote peer"], text: ["on stream…", "remote peer…"], error: "i/o timeout"}
  from: etcd server/etcdserver/api/rafthttp/probing_status.go; etcd issue 15076
- id: network-partition/cannot-join
  confidence: possible
  variant: join
  symptom: true
  last: true
  match:
    - {text: "cannot fetch cluster info from peer urls"}
    - {text: "could not retrieve cluster information from the given urls"}
  from: etcd server/etcdserver/cluster_util.go; measured

# -- certificates ------------------------------------------------------------------
- id: cert-expired/own
  confidence: certain
  match:
    - {error: "remote error: tls: expired certificate"}
  from: TLS alert 45 is sent by the peer about our certificate; measured
- id: cert-expired/of-peer
  confidence: certain
  healthy: true
  blames: remote
  match:
    - {text: "certificate has expired or is not yet valid"}
    - {text: "certificate is not valid yet"}
  from: Go crypto/x509 Expired, said by the side that checks; measured
- id: cert-bad/own
  confidence: likely
  match:
    - {error: ["remote error: tls: bad certificate", "remote error: tls: unknown certificate authority", "remote error: tls: certificate required", "remote error: tls: unknown certificate", "remote error: tls: handshake failure"]}
  from: TLS alerts 40, 42, 46, 48, 116 are sent by the peer about our certificate; measured
- id: cert-bad/of-peer
  confidence: likely
  healthy: true
  blames: remote
  match:
    - {text: ["certificate signed by unknown authority", "certificate is valid for…", "cannot validate certificate for…", "certificate specifies an incompatible key usage", "doesn't contain any ip sans", "first record does not look like a tls handshake", "client didn't provide a certificate"]}
  from: Go crypto/x509 and crypto/tls, said by the side that checks; measured
- id: cert-bad/serial
  confidence: certain
  variant: serial
  last: true
  match:
    - {text: "x509: negative serial number"}
  from: Go crypto/x509 since 1.23, with which etcd is built from 3.4.36, 3.5.19 and 3.6.0 on (changelogs)
- id: cert-bad/files
  confidence: certain
  last: true
  match:
    - {text: ["private key does not match public key", "failed to find any pem data in certificate input", "failed to find any pem data in key input", "failed to parse certificate", "failed to parse private key"]}
    - {msg: [creating peer listener failed, discovery failed, "creating client listener failed"], error: [".pem: no such file or directory", ".crt: no such file or directory", ".key: no such file or directory"]}
    - {msg: [".pem: no such file or directory", ".crt: no such file or directory", ".key: no such file or directory"], caller: etcdmain}
  from: Go crypto/tls X509KeyPair; measured
- id: clock-skew/says
  confidence: likely
  healthy: true
  match:
    - {text: ["clock difference against peer", "prober found high clock drift"], is: drift-exceeds-rtt}
  from: etcd server/etcdserver/api/rafthttp/probing_status.go; opsnull issue 290

# -- configuration and versions ------------------------------------------------------
- id: bad-config/flags
  confidence: certain
  last: true
  match:
    - {msg: "failed to verify flags"}
    - {msg: ["flag provided but not defined", "error verifying flags", "conflicting environment variable is shadowed by corresponding command-line flag"]}
    - {msg: "invalid value…", text: [" for flag -", " for etcd_"]}
    - {text: ["is not a valid url", "must be formatted…", "expected ip in url for binding", "unexpected clusterstate", "unexpected empty host"], level: [error, fatal, panic]}
    - {text: ["and missing --initial-advertise-peer-urls", "tls key/cert (--cert-file, --key-file) must be provided"]}
  from: etcd server/embed/config.go, pkg/flags; etcd issue 11210, flatcar issue 547; measured
- id: initial-cluster-mismatch/peers
  confidence: certain
  last: true
  match:
    - {text: ["error validating peerurls", "member count is unequal", "no match found for existing member"]}
  from: etcd server/etcdserver/api/membership/cluster.go ValidateClusterAndAssignIDs; kubeadm issue 2005, etcd issue 10002; measured
- id: initial-cluster-mismatch/self
  confidence: certain
  last: true
  match:
    - {text: ["in the initial cluster configuration", "but missing from --initial-advertise-peer-urls", "but missing from --initial-cluster", "has different advertised urls in the cluster and advertised peer urls list"]}
  from: etcd server/config/config.go VerifyBootstrap, VerifyJoinExisting; measured
- id: version-mismatch/data-newer
  confidence: certain
  last: true
  match:
    - {msg: ["failed to validate schema", "invalid downgrade; server version is lower than determined cluster version"], level: [error, panic, fatal]}
    - {error: ["is not supported"], msg: ["discovery failed", "bootstrap failed"]}
    - {text: "incompatible with current running cluster"}
    - {msg: "cluster cannot be downgraded"}
  from: etcd server/storage/schema, server/etcdserver/version; facts of 3.7 data under 3.6
- id: nospace-alarm/says
  confidence: certain
  healthy: true
  match:
    - {text: ["etcdserver: mvcc: database space exceeded", "alarm:nospace", "nospace alarm"]}
    - {msg: ["alarm raised", "raised alarm…", "alarming"], text: nospace}
  from: etcd server/etcdserver/apply; etcd maintenance documentation, space quota
- id: slow-disk/fsync
  confidence: likely
  healthy: true
  match:
    - {msg: ["slow fdatasync", "sync duration of"]}
  from: etcd server/storage/wal/wal.go; k3s issue 2853, etcd issue 13587
- id: slow-disk/heartbeat
  confidence: possible
  pasted: true # A busy CPU delays heartbeats too. On a live node, slow-disk/fsync observes the disk.
  match:
    - {msg: ["leader failed to send out heartbeat on time", "failed to send out heartbeat on time"]}
  from: etcd server/etcdserver/raft.go; etcd tuning documentation, disk

# -- membership -----------------------------------------------------------------------
- id: learner-behind/says
  confidence: likely
  match:
    - {text: ["can only promote a learner member which is in sync with leader", "too many learner members in cluster"]}
  from: etcd server/etcdserver/errors ErrLearnerNotReady, membership ErrTooManyLearners
- id: no-quorum-safe-guard/says
  confidence: possible
  match:
    - {text: ["not enough started members"]}
    - {error: ["etcdserver: unhealthy cluster"], msg: ["member", "retrying of unary invoker failed", "joining etcd cluster"]}
  from: etcd server/etcdserver/server.go strict-reconfig-check

# -- restores -------------------------------------------------------------------------
- id: data-dir-exists/says
  confidence: certain
  match:
    - {text: ["data-dir", "wal-dir"], msg: ["exists", "not empty or could not be read"], level: [error, fatal]}
    - {msg: "error:  data-dir"}
  from: etcd etcdutl/snapshot/v3_snapshot.go; etcd issue 11618

# -- who ended it ---------------------------------------------------------------------
- id: stopped-by-supervisor/signal
  confidence: likely
  symptom: true
  when: [down]
  match:
    - {msg: ["received signal; shutting down", "received terminated signal, shutting down", "received interrupt signal, shutting down"]}
  from: etcd pkg/osutil/interrupt_unix.go; etcd issue 13670, 17467; measured
- id: unknown/killed
  confidence: likely
  variant: killed
  match:
    - {origin: systemd, msg: "code=killed, status=9/kill"}
  from: systemd.exec, process exit; who sent SIGKILL it does not say
- id: unknown/exits
  confidence: possible
  variant: exits
  symptom: true
  pasted: true
  last: true
  match:
    - {msg: ["status=1/failure", "status=2/invalidargument", "start request repeated too quickly", "result 'exit-code'", "control process exited with error code"], text: etcd}
  from: systemd; etcd issues 4308, 9546
