# What a single line shows. A sign claims no cause. Code asks for one by its ID (logrules.Sign), and the other rules take
# its phrases and values by writing $ID in a list of phrases.

# -- shared by rules ------------------------------------------------------------------
- id: unknown-flag # A program rejects a flag, in the words of spf13/pflag or of Go.
  match:
    - {line: [unknown flag, flag provided but not defined]}
  values: ['(?:unknown flag|but not defined): -+(?P<flag>[\w.-]*\w)']
- id: file-refused # The system has refused a file, which therefore need not be corrupt.
  match:
    - {line: [permission denied, no space left]}
- id: file-system-error # The same for the rarer errors.
  match:
    - line:
        - structure needs cleaning
        - input/output error
        - stale file handle
        - failed to allocate space
        - read-only file system
        - not a directory
        - no such device
        - no locks available
        - operation not supported
        - cannot allocate memory
        - bad file descriptor
- id: peer-request # Messages of etcd that have the error of a request to a peer in their text.
  match:
    - line:
        - prober detected unhealthy status
        - health check for peer
        - failed to reach the peerurl
        - failed to reach the peer url
        - cannot get the version of member
        - failed to dial
        - failed to get version
        - lost the tcp streaming connection with peer
        - dial tcp
        - failed to get cluster response
- id: peer-record # Those that have it in a field.
  match:
    - line:
        - prober detected unhealthy status
        - failed to reach the peerurl
        - failed to reach the peer url
        - failed to get version
        - lost tcp streaming connection with remote peer
        - failed to get cluster response
        - peer deactivated
        - peer deactivated again
- id: wrong-name # A certificate lacks the address at which it is presented.
  match:
    - {line: ["certificate is valid for…", does not match any of dnsnames, "doesn't contain any ip sans"]}
- id: probe-failed # The kubelet is going to restart a container for its probe.
  match:
    - {line: [failed liveness probe, liveness probe failed, failed startup probe, startup probe failed]}
- id: crash-loop # The kubelet waits before it starts a container again.
  match:
    - {line: [CrashLoopBackOff, Back-off restarting failed container]}
- id: datastore-ok # K3s or RKE2 has reached its datastore.
  match:
    - {line: [data store connection OK, Connection to etcd is ready, is up and running]}

# -- the grammar of an error line -----------------------------------------------------
- id: complaint # Words that make a line an error although it is of no known kind.
  match:
    - regexp:
        - '\b(?:error|failed|failure|fatal|cannot|can''t|could not|couldn''t|unable to|invalid|not found|denied|illegal|unexpected)\b'
        - '\b(?:unsupported|not supported|conflicting|mismatch|insufficient|refusing|rejecting|did not|malformed|corrupt|corrupted)\b'
- id: hint # Hints, help texts and complaints that healthy nodes print too.
  match:
    - {line: [has been deprecated, is likely caused by, to troubleshoot, stack trace of this error, ignore-preflight-errors, failing container, may have crashed]}
    - {line: [nm-cloud-setup, ethtool, unable to find data in memory cache, invalid capacity 0, notify systemd, "#failure=", status=0/, retries left]}
    - regexp:
        - '^\s*(?:-- |- [^C]|░|\+ |--[\w-]+ +(?:string|int|duration|map|float|ip |  )|Docs:|Loaded:|#)'
        - 'failed=\d'
        - 'failed to get (?:system container|cgroup) stats'
        - 'failure-?threshold'
        - 'ExecStartPre=\S*modprobe'
- id: routine # Warnings of etcd that explain no failure.
  match:
    - {line: [deprecat, recommended, request stats, using default, not cryptographically signed, should not be used]}

# -- what the live diagnosis holds against its facts ----------------------------------
- id: farewell # etcd stops because it was told to.
  match:
    - {line: ["signal; shutting down", "signal, shutting down", closed etcd server]}
- id: not-published # A member cannot announce itself through raft.
  match:
    - {line: [failed to publish local member, publish error]}
- id: no-bootstrap-data # K3s or RKE2 finds no /bootstrap key at all. It blames the token, but a wrong one has another message (k3s pkg/cluster).
  match:
    - {line: no bootstrap data found in datastore}
- id: bolt-corrupt # bbolt's errors for a file whose first pages, or whose tree, are corrupt.
  match:
    - {line: [invalid database, checksum error, version mismatch, invalid freelist page, failed to get all reachable pages, invalid page type]}
- id: kubelet-gives-up # The kubelet exits of its own accord.
  match:
    - {line: [command failed, "panic: "]}
- id: kubelet-cert-invalid # The kubelet cannot use its client certificate.
  match:
    - {line: [expired, bootstrap kubeconfig]}
- id: sandbox-failed # The runtime cannot create a pod.
  match:
    - {line: CreatePodSandbox for pod failed}
- id: image-not-pulled # The kubelet cannot get an image.
  match:
    - {line: [ErrImage, ImagePull, InvalidImageName, PullImage]}
- id: container-blocked # The kubelet cannot create or start a container.
  match:
    - {line: [ImagePull, ErrImage, CreatePodSandbox, RunContainerError, CreateContainer, MountVolume]}
- id: forbidden # The API server knows the client, and denies its request.
  match:
    - {line: forbidden}
- id: api-rejects # A client cannot find the API server, or one of them does not trust the other.
  match:
    - {line: [Unauthorized, "x509: ", no such host]}
- id: dependency-away # A component exits because etcd or the API server is away.
  match:
    - line:
        - error creating storage factory
        - error creating leases
        - leaderelection lost
        - context deadline exceeded
        - connection refused
        - failed to wait for apiserver being healthy
        - "etcdserver: "
