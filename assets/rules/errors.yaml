# The kinds of error that any program may print. The first rule that matches an error line is its kind, so the operating
# system's errors come before the words that programs wrap them in. A rule without a cause shows only what fails.
# The texts of rule ID are explain.failure.ID.title and .do in locales/*/explain-failure.yaml. The value "object" is the
# file or address that they name.

- id: no-tool # A command that the operator typed, and that the shell does not find.
  match:
    - {regexp: ['^(?:-?(?:ba|z)?sh|sudo): (?:(?:etcd[cu]tl|kubectl|crictl|kubeadm|oc|docker|helm): command not found|command not found: )']}
- id: ssh
  precise: true
  match:
    - {line: ["denied (publickey", connect to the following etcd host]}
    - regexp:
        - 'ssh: (?:handshake failed|unable to auth|rejected|connect to host)'
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? (?:set up SSH tunnel|dial ssh|connect to the host via ssh)'
  overrules: [permission]
  commands: {any: [journalctl -u ssh -u sshd -n 50 --no-pager]}
- id: no-shell
  match:
    - {regexp: ['exec: "(?:/usr)?(?:/bin/)?(?:ba)?sh": (?:executable file not found|stat )']}
  overrules: [bad-config]
- id: exec-denied
  cause: permission
  precise: true
  match:
    - {regexp: ['fork/exec \S+ permission denied']}
  values: &binary ['(?:ExecStart(?:Pre)?=|spawning |exec(?:ute|utable)?:? "?|^)(?P<object>/[\w./@+-]*\w)']
  overrules: [permission]
  commands: {any: ["findmnt -T {object}; ls -lLZ {object}"]}
- id: dial-denied
  cause: permission
  precise: true
  match:
    - {regexp: ['dial tcp \S+ connect: (?:permission denied|operation not permitted)']}
  values: &address ['(?:dial tcp\d? |https?://)(?P<object>[\w.-]+:\d+)']
  overrules: [permission]
  commands: {any: ["ausearch -m avc -ts recent; iptables -S OUTPUT"]}
- id: source-port
  precise: true
  match:
    - {line: "connect: cannot assign requested address"}
  values: *address
  overrules: [listen-addr-absent]
  commands: {any: ["ss -s; ip -brief address"]}
- id: handshake
  of_cluster: true
  match:
    - {line: [SSL_ERROR_SYSCALL, "SSL_connect: connection reset"]}
    - {regexp: ['authentication handshake failed: (?:EOF|read tcp)']}
  overrules: [cert-bad]
- id: learner
  of_cluster: true
  precise: true
  match:
    - {regexp: ['not (?:yet )?(?:been )?promoted', 'is (?:still )?a learner']}
- id: mount-point
  cause: bad-config
  precise: true
  match:
    - {line: invalid cross-device link}
    - {regexp: ['(?:unlinkat|remove|rename|cannot move) .*(?:etcd|wal).*device or resource busy']}
  values: &file ['.*(?:^|[\s"''‘=(])(?P<object>/[\w.@+-][\w./@+-]*\w)']
  commands: {any: ["findmnt -T {object}"]}
- id: binary-busy
  cause: exec-failed
  precise: true
  match:
    - {line: text file busy}
  values: *file
  commands: {any: ["fuser -v {object}"]}
- id: tasks
  cause: node-unsuitable
  precise: true
  match:
    - {line: failed to create new OS thread}
    - {regexp: ['(?:fork|pthread_create).*resource temporarily unavailable']}
  commands: {any: ["ps -eo nlwp,pid,comm --sort -nlwp | head"]}
- id: ip-family
  cause: bad-config
  precise: true
  match:
    - {regexp: ['tcp.*address family not supported']}
  commands: {any: [ip -brief address]}
- id: conntrack
  cause: node-unsuitable
  match:
    - {line: "conntrack: table full"}
  commands: {any: [sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max]}
- id: cpu
  cause: exec-failed
  exits: true
  match:
    - {line: [CPU does not support x86, status=4/ILL, microarchitecture support, unaligned 64-bit atomic]}
  commands: {any: [lscpu]}
- id: hardening
  cause: node-unsuitable
  exits: true
  match:
    - {line: invalid kernel parameter value}
    - {regexp: ['missing required:? (?:user|group): ']}
  commands: {any: ["id etcd; sysctl vm.overcommit_memory vm.panic_on_oom kernel.panic kernel.panic_on_oops"]}
- id: gateway
  cause: auth-denied
  precise: true
  match:
    - {line: request against gateway will be ignored}
- id: auth-setup
  cause: auth-denied
  match:
    - {regexp: ['root user does not (?:exist|have root role)', 'etcdserver: (?:authentication is not enabled|role name not found)']}
- id: not-leader
  of_cluster: true
  match:
    - {line: ["etcdserver: not leader", no leader endpoint given]}
- id: v2-command
  cause: bad-config
  match:
    - {regexp: ['unknown command "(?:ls|set|mk|mkdir|rm|cluster-health|backup)" for "etcdctl']}
  overrules: [bad-config]
- id: pod-policy
  cause: bad-config
  match:
    - {line: [violates PodSecurity, unable to validate against any, has runAsNonRoot and]}
- id: immutable
  cause: bad-config
  match:
    - {line: [updates to statefulset spec for fields, field is immutable]}
- id: binary
  cause: exec-failed
  exits: true
  match:
    - {line: ["203/EXEC", at step EXEC, exec format error, executable file not found, command not found, cannot execute, loading shared libraries, illegal instruction]}
    - {regexp: ['GLIBC_[\d.]+. not found', 'status=12[67]\b', 'failed to (?:locate executable|execute command)']}
  values: *binary
  commands: {any: ["ls -lL {object} && file -L {object}"]}
- id: directory
  cause: file-missing
  exits: true
  match:
    - {line: ["200/CHDIR", at step CHDIR, "failed to load environment files: no such"]}
- id: user
  cause: bad-config
  exits: true
  match:
    - {line: ["217/USER", "216/GROUP"]}
    - {regexp: ['at step (?:USER|GROUP)']}
- id: unit-file
  cause: bad-config
  exits: true
  match:
    - {line: [bad unit file setting, service has no ExecStart, unbalanced quoting]}
    - {regexp: ['lacks (?:both )?ExecStart', 'unit \S+ (?:not found|could not be found)']}
- id: dependency
  secondary: true
  match:
    - {line: [dependency failed for, "result 'dependency'", dependency job for]}
  commands: {any: [systemctl --failed --no-pager]}
- id: volume
  cause: volume-unavailable
  match:
    - {line: [FailedMount, FailedAttachVolume, volume node affinity conflict, no persistent volumes available]}
    - {regexp: ['unbound (?:immediate )?PersistentVolumeClaims']}
- id: unscheduled
  match:
    - {line: FailedScheduling}
    - {regexp: ['etcd\S* +0/\d +Pending', '0/\d+ nodes are available']}
- id: image
  cause: image-missing
  match:
    - {line: [ErrImagePull, ImagePullBackOff, manifest unknown, invalid reference format, no such image, pull access denied, no matching manifest]}
    - {regexp: ['(?:failed to|error|back-off) pull(?:ing)? (?:and unpack )?image', 'manifest for \S+ not found']}
- id: disk-full
  cause: disk-full
  match:
    - {line: no space left on device}
  values: *file
  commands: {any: ["df -h; df -i"]}
- id: io
  cause: disk-error
  match:
    - {line: [input/output error, structure needs cleaning]}
  values: *file
  commands: {any: ["dmesg -T | tail -n 50"]}
- id: memory
  precise: true
  match:
    - {line: [out of memory, cannot allocate memory]}
  commands: {any: ["free -m; dmesg -T | grep -i oom"]}
- id: arch
  cause: bad-config
  exits: true
  match:
    - {regexp: ['(?:without|requires) ETCD_UNSUPPORTED_ARCH', 'ETCD_UNSUPPORTED_ARCH.* not set']}
  commands: {any: [uname -m]}
- id: selinux
  cause: permission
  match:
    - {line: SELinux is preventing}
    - {regexp: ['avc: +denied', '/proc/\S+/attr/', 'relabel.* failed']}
  commands: {any: ["getenforce; ausearch -m avc -ts recent; rpm -qa '*selinux*'"]}
- id: cgroup
  cause: node-unsuitable
  match:
    - regexp:
        - 'cgroup.*(?:\(fail\)|not (?:found|mounted|supported|enabled)|missing|no such file|does not exist|nonexistent)'
        - '(?:failed to (?:find|get|write)|missing|unable to find|could not find|cannot enter|no) [^:]{0,40}cgroup'
        - 'mountpoint for \w+ not found'
  commands: {any: ["stat -fc %T /sys/fs/cgroup; cat /proc/cmdline /proc/cgroups"]}
- id: kernel
  cause: node-unsuitable
  match:
    - {line: [invalid kernel flag, table does not exist, function not implemented, protocol not supported]}
    - regexp:
        - 'CONFIG_\w+: missing \(fail'
        - 'modprobe.*(?:not found|fatal)'
        - '(?:/proc/sys/|/dev/kmsg)\S*:? (?:no such|permission|read-only|operation not|does not)'
        - 'overlay.*(?:cannot be enabled|not supported)'
  commands: {any: ["uname -r; lsmod | grep -E 'overlay|br_netfilter|nf_conntrack|_tables'"]}
- id: read-only
  cause: permission
  match:
    - {line: read-only file system}
  values: *file
  commands: {any: ["findmnt -O ro; dmesg -T | tail -n 50"]}
- id: file-system
  cause: node-unsuitable
  match:
    - regexp:
        - '(?:\bwal\b|member/|snap/db|mmap|fdatasync|flock).*(?:invalid argument|not supported|no locks available|no such device)'
        - 'rename \S+wal\.tmp .*(?:denied|not permitted|busy)'
  commands: {any: [df -T]}
- id: data-gone
  cause: file-missing
  match:
    - {regexp: ['/member/(?:wal|snap)/?: no such file']}
  values: *file
  commands: {any: ["namei -l {object}"]}
- id: runtime
  precise: true
  secondary: true
  match:
    - {line: [container runtime is down, runtime sanity check failed]}
    - {regexp: ['(?:docker|containerd|crio)\.sock.*(?:EOF|deadline exceeded|reset by peer)', 'from runtime service failed.*deadline']}
  commands: {any: ["free -m; df -h; journalctl -u containerd -u docker -u crio -n 50 --no-pager"]}
- id: socket
  secondary: true
  match:
    - {line: dial unix}
  values: ['dial unix:? (?P<object>/[\w./-]*\w)']
  commands: {any: ["ls -l {object}"]}
- id: missing
  cause: file-missing
  match:
    - {line: no such file or directory}
    - regexp:
        - 'cannot find the (?:file|path)'
        - 'file \S+ (?:does not exist|not found)'
        - '(?:cannot|could not|unable to) find (?:or access|[\w ]*file) \W?/'
  values: *file
  commands: {any: ["namei -l {object}"]}
- id: file-type
  cause: file-missing
  match:
    - {line: [is a directory, not a directory]}
  values: *file
  commands: {any: ["namei -l {object}"]}
- id: unauthorized
  match:
    - {line: [provide credentials, invalid bearer token]}
    - {regexp: ['\bunauthorized\b', '(?:status|code)\W{1,3}401\b']}
- id: forbidden
  match:
    - {line: [is forbidden, "(forbidden)", "403 forbidden", authorization error, "etcdserver: permission denied"]}
    - {regexp: ['(?:status|code)\W{1,3}403\b']}
- id: denied
  cause: permission
  match:
    - {regexp: ['(?:/.*|mkdir.*|bind: )(?:permission denied|operation not permitted)']}
  values: *file
  commands: {any: ["namei -l {object}"]}
- id: port
  cause: port-in-use
  match:
    - {line: address already in use}
  values: ['tcp\d? (?P<object>[\w.-]+:\d+)']
  commands: {any: [ss -ltnp]}
- id: address
  cause: listen-addr-absent
  match:
    - {line: cannot assign requested address}
    - {regexp: ['no default routes? found', 'unable to (?:select an IP|find suitable network address)']}
  commands: {any: ["ip -brief address; ip route"]}
- id: node-ip
  cause: bad-config
  match:
    - {line: [no suitable node IP, "not found in the host's network interfaces", not subset of control plane node ips]}
    - regexp:
        - 'expected (?:node IP|etcd url host) to be'
        - 'must (?:match public address family|share the same IP version)'
        - '(?:subnet|CIDR)s?\b.* overlap'
        - 'overlap.* (?:subnet|CIDR)'
        - 'failed to (?:find|get) (?:the )?interface'
  commands: {any: ["ip -brief address; ip route"]}
- id: pem
  cause: cert-bad
  match:
    - {line: [private key does not match, "asn1: ", "x509: malformed"]}
    - {regexp: ['PEM[ -](?:data|block|encoded)', 'does not contain (?:any|a) valid']}
  values: *file
  commands: {any: ["ls -l {object}"]}
- id: validity
  match:
    - {line: expired or is not yet valid}
  commands: {any: ["date -u; timedatectl"]}
- id: tls-name
  cause: cert-bad
  match:
    - {line: [certificate is valid for, contain any IP SANs, not valid for any names, legacy Common Name]}
  values: *address
- id: tls-source
  cause: cert-bad
  match:
    - {regexp: ['does not match any of (?:DNSNames|IP)']}
- id: tls-usage
  cause: cert-bad
  match:
    - {line: incompatible key usage}
- id: tls-none
  cause: cert-bad
  match:
    - {line: ["didn't provide a certificate", "tls: certificate required"]}
- id: tls-unset
  cause: bad-config
  exits: true
  match:
    - {line: KeyFile and CertFile}
    - {regexp: ['TLS key/cert .*must be provided']}
- id: tls-cipher
  cause: cert-bad
  match:
    - {line: [cipher suites cannot, protocol version not supported, only unsupported versions]}
    - {regexp: ['(?:unexpected TLS|no|unsupported) cipher suite']}
- id: tls-trust
  cause: cert-bad
  match:
    - {line: [signed by unknown authority, got the wrong CA cert, unable to get local issuer, PKIX path building failed]}
    - {regexp: ['not signed by (?:corresponding )?CA']}
  values: *address
- id: tls-own
  cause: cert-bad
  match:
    - {line: "remote error: tls: "}
    - {regexp: ['alert[ _](?:bad[ _]certificate|unknown[ _]ca)']}
  values: *address
- id: tls-scheme
  cause: cert-bad
  match:
    - {line: [look like a TLS handshake, HTTP response to HTTPS, HTTP request to an HTTPS, malformed HTTP response, not an SSL/TLS record]}
    - {regexp: ['wrong[ _]version[ _]number']}
  values: *address
- id: lookup
  cause: dns
  match:
    - {line: [no such host, failure in name resolution]}
    - {regexp: ['lookup \S+ on \S+:53']}
  values: ['lookup (?P<object>[\w.-]*\w)']
  commands: {any: ["getent hosts {object}; cat /etc/resolv.conf"]}
- id: refused
  secondary: true
  match:
    - {line: connection refused}
  values: *address
  commands: {any: [ss -ltnp]}
- id: unreachable
  secondary: true
  match:
    - {line: [no route to host, network is unreachable]}
    - {regexp: ['dial tcp.*i/o timeout']}
  values: *address
  commands: {any: ["ip -brief address; ip route"]}
- id: script
  cause: exec-failed
  exits: true
  match:
    - {regexp: ['^\S*(?:sh|entrypoint\S*): (?:line )?\d+: ']}
- id: panic
  match:
    - {line: SIGSEGV}
    - {regexp: ['^panic: runtime error', '^fatal error: ']}
    # The API server aborts a request that has timed out by a panic.
    - {line: [Observed a panic, " panicked: ", panic serving], not: [killing connection/stream, abort Handler]}
- id: flag
  cause: unknown-flag
  exits: true
  match:
    - {line: [$unknown-flag, unknown shorthand flag, unrecognized feature gate]}
- id: own-url
  cause: initial-cluster-mismatch
  exits: true
  match:
    - {line: ["--initial-cluster must include", but missing from --initial-, "couldn't find local name"]}
- id: set-twice
  cause: bad-config
  exits: true
  match:
    - {line: shadowed by corresponding command-line flag}
- id: url
  cause: bad-config
  match:
    - {line: [expected IP in URL, first path segment in URL, unexpected empty host]}
    - {regexp: ['URL (?:address does not have|scheme must be|must not contain)', '(?:missing port|too many colons) in address']}
- id: discovery
  cause: bad-config
  match:
    - regexp:
        - 'discovery: (?:cluster is full|size key|bad |found duplicate|too many)'
        - 'member \S+ in SRV records'
        - 'no discovery (?:URL|endpoints) found'
- id: stored-version
  match:
    - {regexp: ['failed to list .*(?:no kind "|invalid group/version|conversion webhook)']}
- id: version
  cause: version-mismatch
  match:
    - {line: "etcdserver: not capable"}
    - regexp:
        - '(?:unknown|unsupported|mismatched|incompatible) (?:etcd |storage )?version'
        - 'version (?:incompatibility|is too (?:low|high|old)|\S+ is not supported)'
- id: v2-api
  cause: version-mismatch
  match:
    - {line: not valid etcd cluster endpoint}
    - {regexp: ['/v2(?:/keys|/members|/machines|: ).*\b404\b']}
- id: too-large
  cause: request-too-large
  match:
    - {line: [message larger than max, too many operations in txn]}
    - {regexp: ['must have at most \d+ bytes', 'may not be more than \d+ bytes']}
- id: syntax
  cause: bad-config
  match:
    - {line: ["yaml: ", "toml: ", error converting YAML, wrong number of fields]}
    - regexp:
        - 'line \d+, column \d+'
        - '(?:failed to|unable to|cannot|could not|couldn''t|error) (?:pars|unmarshal|decod)\w* .*(?:config|file|yaml|json|flag)'
        - 'cannot unmarshal \w+ into'
        - 'must have at least \d+ columns'
  values: *file
- id: value
  cause: bad-config
  match:
    - {line: [is a required flag, unsupported value, is not a valid, 'no kind "', flag needs an argument, bad flag syntax, invalid datadir, does not take any arguments, mutually exclusive, old API spec]}
    - regexp:
        - 'invalid (?:argument "|\w* ?(?:value|config|option|CIDR|IP\b|URL|port|duration|syntax))'
        - 'unknown (?:api |field|key|option|admission|authorization|feature|command)'
        - '\barg.* is not allowed'
        - '--[a-z][\w-]+.* (?:must|required|requires|cannot|can not|is not|should|invalid)'
        - '(?:must|required|invalid|without|specify).* --[a-z]'
        - 'required (?:flag|value)'
        - 'must be (?:set|specified|provided)'
        - '(?:unknown|undefined) (?:auto-compaction|logger)'
        - 'cannot (?:set|bind both) --'
        - 'environment variable .*(?:empty|not set|required)'
  values: ['" for "(?:-\w, )?--(?P<object>[\w-]+)" flag', '" for flag -+(?P<object>[\w-]+)']
- id: variable
  cause: bad-config
  match:
    - {line: [undefined variable, AnsibleUndefinedVariable]}
    - {regexp: ['object. has no attribute']}
- id: module
  cause: exec-failed
  match:
    - {line: [no module named, failed to import patroni, suitable configuration of distributed configuration store]}
- id: not-grpc
  precise: true
  match:
    - {line: "http2: frame too large"}
    - {regexp: ['transport: received (?:the )?unexpected content-type']}
- id: growth
  of_cluster: true
  match:
    - {regexp: ['etcd(?:DatabaseHighFragmentationRatio|(?:Database|Backend)QuotaLowSpace|ExcessiveDatabaseGrowth)']}
- id: assertion
  match:
    - {regexp: ['^assertion failed$']}
- id: usage
  cause: bad-config
  match:
    - {regexp: ['^--vmodule ', '^(?:kube-[a-z-]+|kubelet) \[flags\]', '^usage: etcd ']}
- id: bootstrap
  match:
    - {line: etcd is waiting to join the cluster}
    - {regexp: ['talosctl bootstrap.? against']}
- id: operator
  match:
    - {line: [bootstrap failed to complete, wait for bootstrapping to complete]}
    - {regexp: ['cluster operator \S+ (?:Degraded is True|Available is False)']}
- id: sandbox
  precise: true
  secondary: true
  match:
    - {line: [already in use by container, CreateContainerError, PLEG is not healthy]}
    - regexp:
        - 'OCI runtime \w+ failed'
        - 'failed to (?:create (?:pod )?sandbox|create (?:shim|containerd) task|reserve (?:container|sandbox) name)'
        - 'container on host .*error response from daemon'
  commands: {any: ["{crictl} ps -a"]}

# If the error is of no known kind, the operation that has failed still says where to look.
- id: leave
  of_cluster: true
  match:
    - {line: "etcdserver: member not found"}
    - regexp:
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? (?:remov|delet)\w* .{0,20}member'
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? leav\w+ (?:etcd|cluster)'
- id: join
  of_cluster: true
  match:
    - {line: not adding self to cluster}
    - regexp:
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? (?:add|promot)\w* .{0,20}(?:member|learner)'
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? join\w* .{0,12}etcd'
        - 'etcd.* join failed'
- id: members-differ
  of_cluster: true
  match:
    - {line: [member unknown, not found in member list]}
    - {regexp: ['failed to find (?:member \S+|remote peer) in cluster', 'unknown (?:remote )?peer']}
- id: transfer
  of_cluster: true
  match:
    - {regexp: ['snapshot.* failed to be sent', 'failed to (?:send|save incoming) (?:merged|database) snapshot']}
- id: defrag
  of_cluster: true
  match:
    - {regexp: ['(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? defrag']}
- id: restore
  secondary: true
  match:
    - {regexp: ['(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? restor', '(?:restore|cluster.reset) failed']}
- id: snapshot
  secondary: true
  match:
    - regexp:
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? (?:tak|sav|creat|upload|fetch|receiv)\w* .{0,20}(?:snapshot|backup)'
        - '(?:snapshot|backup) failed'
- id: lease
  of_cluster: true
  match:
    - {line: lease not found}
    - {regexp: ['failed to (?:revoke|grant|keep ?alive) lease']}
- id: peer
  of_cluster: true
  match:
    - {line: [prober detected unhealthy, failed to reach the peer]}
    - {regexp: ['peer \w+ could not connect', 'peer (?:\w+ )?became inactive']}
  values: *address
- id: etcd
  of_cluster: true
  match:
    - {line: ["etcdserver: server stopped", etcd is not responding, no more machines in the cluster, communicating with DCS, no healthy etcd, "UNAVAILABLE: io exception", failed to get list of machines]}
    - regexp:
        - '(?:etcd|:2379)[ :/"\]].*(?:timed out|deadline exceeded|unhealthy|not healthy|unavailable|not ready|handshake timeout)'
        - '(?:failed|unable|cannot|could not|couldn''t|error)(?: to| while)? (?:connect\w*|reach|dial|sync\w*|get|check|list|wait\w*) .{0,30}\betcd\b'
        - 'time.{0,30}waiting for etcd'
        - '"health": ?"false"'
        - 'member \w+ is (?:unreachable|unhealthy)'
        - '^Error: +unhealthy cluster'
  values: *address
- id: server-error
  secondary: true
  match:
    - {line: [internal server error, service unavailable, bad gateway, an error on the server]}
    - {regexp: ['(?:status|code)\W{1,3}50\d\b']}
  values: *address
- id: closed
  secondary: true
  match:
    - {line: [transport is closing, "reading from server: EOF", connection reset by peer, too_many_pings, broken pipe, reading server preface, empty reply from server]}
  values: *address
- id: ends
  secondary: true
  match:
    - {line: respawning too fast}
    - {regexp: ['main process .*terminated with status', 'exited with (?:code|status) [1-9]', '^Exit Code: +[1-9]']}
- id: unit # systemd's report of an exit, without the reason.
  secondary: true
  match:
    - {regexp: ['\.service.*(?:failed|status=[1-9])', 'code=(?:exited|dumped),? status=[1-9]', 'Active: (?:failed|activating \(auto)']}
- id: timeout
  secondary: true
  match:
    - {line: [timed out, deadline exceeded, timeout exceeded, handshake timeout]}
  values: *address
- id: other
  match:
    - {regexp: ['^']}
