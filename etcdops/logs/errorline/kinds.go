package errorline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/kuberules"
)

// Kind is a way in which a program fails. Its texts are explain.failure.NAME.title and .do.
type Kind struct {
	Name string
	// Cause is the ID of the cause. It is empty if the line shows only what fails.
	Cause string
	// Check is a command for the node, in which {object} stands for the object.
	Check string
	// OfCluster marks a failed operation on etcd, whose reason is with the members and not with the program that reports it.
	OfCluster bool
	// Precise marks an error that says more than a symptom which a rule finds in the clauses around it.
	Precise bool
	// Corrects are the causes for which rules mistake the error, because they read the errno without the operation.
	Corrects []string

	exits  bool // no program continues after it
	words  wording
	object *regexp.Regexp
}

var (
	file    = regexp.MustCompile(`.*(?:^|[\s"'‘=(])(/[\w.@+-][\w./@+-]*\w)`)
	binary  = regexp.MustCompile(`(?:ExecStart(?:Pre)?=|spawning |exec(?:ute|utable)?:? "?|^)(/[\w./@+-]*\w)`)
	address = regexp.MustCompile(`(?:dial tcp\d? |https?://)([\w.-]+:\d+)`)
)

// The kinds that say no more than that something fails.
var (
	// UnitFailed is systemd's report of an exit, without the reason.
	UnitFailed = &Kind{Name: "unit", words: words(`\.service.*(?:failed|status=[1-9])`, `code=(?:exited|dumped),? status=[1-9]`, `Active: (?:failed|activating \(auto)`)}
	Other      = &Kind{Name: "other"}
	Refused    = &Kind{Name: "refused", Check: "ss -ltnp", object: address, words: words(`connection refused`)}
	// noTool is a command that the operator typed, and that the shell does not find.
	noTool = &Kind{Name: "no-tool", words: words(
		`^(?:-?(?:ba|z)?sh|sudo): (?:(?:etcd[cu]tl|kubectl|crictl|kubeadm|oc|docker|helm): command not found|command not found: )`)}
)

// Follows reports whether a fault elsewhere is enough to make a program fail in this way.
func (k *Kind) Follows() bool {
	return k.OfCluster || slices.Contains([]string{"closed", "snapshot", "restore", "sandbox", "runtime", "handshake", "refused", "unreachable", "socket", "timeout", "server-error", "unit", "ends", "dependency"}, k.Name)
}

// failed stands before the verb of an operation that has failed.
const failed = `(?:failed|unable|cannot|could not|couldn't|error)(?: to| while)? `

// Kinds are tried in order. The operating system's errors come before the words that programs wrap them in.
var Kinds = []*Kind{
	noTool,
	{Name: "ssh", Precise: true, Corrects: []string{"permission"}, Check: "journalctl -u ssh -u sshd -n 50 --no-pager", words: words(
		`ssh: (?:handshake failed|unable to auth|rejected|connect to host)`, `denied \(publickey`, failed+`(?:set up SSH tunnel|dial ssh|connect to the host via ssh)`, `connect to the following etcd host`)},
	{Name: "no-shell", Corrects: []string{"bad-config"}, words: words(`exec: "(?:/usr)?(?:/bin/)?(?:ba)?sh": (?:executable file not found|stat )`)},
	{Name: "exec-denied", Cause: "permission", Precise: true, Corrects: []string{"permission"}, Check: "findmnt -T {object}; ls -lLZ {object}", object: binary, words: words(
		`fork/exec \S+ permission denied`)},
	{Name: "dial-denied", Cause: "permission", Precise: true, Corrects: []string{"permission"}, Check: "ausearch -m avc -ts recent; iptables -S OUTPUT", object: address, words: words(
		`dial tcp \S+ connect: (?:permission denied|operation not permitted)`)},
	{Name: "source-port", Precise: true, Corrects: []string{"listen-addr-absent"}, Check: "ss -s; ip -brief address", object: address, words: words(`connect: cannot assign requested address`)},
	{Name: "handshake", OfCluster: true, Corrects: []string{"cert-bad"}, words: words(`authentication handshake failed: (?:EOF|read tcp)`, `SSL_ERROR_SYSCALL`, `SSL_connect: connection reset`)},
	{Name: "learner", OfCluster: true, Precise: true, words: words(`not (?:yet )?(?:been )?promoted`, `is (?:still )?a learner`)},
	{Name: "mount-point", Cause: "bad-config", Precise: true, Check: "findmnt -T {object}", object: file, words: words(
		`(?:unlinkat|remove|rename|cannot move) .*(?:etcd|wal).*device or resource busy`, `invalid cross-device link`)},
	{Name: "binary-busy", Cause: "exec-failed", Precise: true, Check: "fuser -v {object}", object: file, words: words(`text file busy`)},
	{Name: "tasks", Cause: "node-unsuitable", Precise: true, Check: "ps -eo nlwp,pid,comm --sort -nlwp | head", words: words(
		`(?:fork|pthread_create).*resource temporarily unavailable`, `failed to create new OS thread`)},
	{Name: "ip-family", Cause: "bad-config", Precise: true, Check: "ip -brief address", words: words(`tcp.*address family not supported`)},
	{Name: "conntrack", Cause: "node-unsuitable", Check: "sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max", words: words(`conntrack: table full`)},
	{Name: "cpu", Cause: "exec-failed", exits: true, Check: "lscpu", words: words(`CPU does not support x86`, `status=4/ILL`, `microarchitecture support`, `unaligned 64-bit atomic`)},
	{Name: "hardening", Cause: "node-unsuitable", exits: true, Check: "id etcd; sysctl vm.overcommit_memory vm.panic_on_oom kernel.panic kernel.panic_on_oops", words: words(
		`invalid kernel parameter value`, `missing required:? (?:user|group): `)},
	{Name: "gateway", Cause: "auth-denied", Precise: true, words: words(`request against gateway will be ignored`)},
	{Name: "auth-setup", Cause: "auth-denied", words: words(`root user does not (?:exist|have root role)`, `etcdserver: (?:authentication is not enabled|role name not found)`)},
	{Name: "not-leader", OfCluster: true, words: words(`etcdserver: not leader`, `no leader endpoint given`)},
	{Name: "v2-command", Cause: "bad-config", Corrects: []string{"bad-config"}, words: words(`unknown command "(?:ls|set|mk|mkdir|rm|cluster-health|backup)" for "etcdctl`)},
	{Name: "pod-policy", Cause: "bad-config", words: words(`violates PodSecurity`, `unable to validate against any`, `has runAsNonRoot and`)},
	{Name: "immutable", Cause: "bad-config", words: words(`updates to statefulset spec for fields`, `field is immutable`)},
	{Name: "binary", Cause: "exec-failed", exits: true, Check: "ls -lL {object} && file -L {object}", object: binary, words: words(
		`203/EXEC`, `at step EXEC`, `exec format error`, `executable file not found`, `command not found`, `cannot execute`, `GLIBC_[\d.]+. not found`,
		`loading shared libraries`, `illegal instruction`, `status=12[67]\b`, `failed to (?:locate executable|execute command)`)},
	{Name: "directory", Cause: "file-missing", exits: true, words: words(`200/CHDIR`, `at step CHDIR`, `failed to load environment files: no such`)},
	{Name: "user", Cause: "bad-config", exits: true, words: words(`217/USER`, `216/GROUP`, `at step (?:USER|GROUP)`)},
	{Name: "unit-file", Cause: "bad-config", exits: true, words: words(
		`bad unit file setting`, `lacks (?:both )?ExecStart`, `service has no ExecStart`, `unbalanced quoting`, `unit \S+ (?:not found|could not be found)`)},
	{Name: "dependency", Check: "systemctl --failed --no-pager", words: words(`dependency failed for`, `result 'dependency'`, `dependency job for`)},
	{Name: "volume", Cause: "volume-unavailable", words: words(`unbound (?:immediate )?PersistentVolumeClaims`, `FailedMount`, `FailedAttachVolume`, `volume node affinity conflict`, `no persistent volumes available`)},
	{Name: "unscheduled", words: words(`FailedScheduling`, `etcd\S* +0/\d +Pending`, `0/\d+ nodes are available`)},
	{Name: "image", Cause: "image-missing", words: words(`(?:failed to|error|back-off) pull(?:ing)? (?:and unpack )?image`, `ErrImagePull`, `ImagePullBackOff`, `manifest unknown`,
		`manifest for \S+ not found`, `invalid reference format`, `no such image`, `pull access denied`, `no matching manifest`)},
	{Name: "disk-full", Cause: "disk-full", Check: "df -h; df -i", object: file, words: words(`no space left on device`)},
	{Name: "io", Cause: "disk-error", Check: "dmesg -T | tail -n 50", object: file, words: words(`input/output error`, `structure needs cleaning`)},
	{Name: "memory", Precise: true, Check: "free -m; dmesg -T | grep -i oom", words: words(`out of memory`, `cannot allocate memory`)},
	{Name: "arch", Cause: "bad-config", exits: true, Check: "uname -m", words: words(`(?:without|requires) ETCD_UNSUPPORTED_ARCH`, `ETCD_UNSUPPORTED_ARCH.* not set`)},
	{Name: "selinux", Cause: "permission", Check: "getenforce; ausearch -m avc -ts recent; rpm -qa '*selinux*'", words: words(`avc: +denied`, `/proc/\S+/attr/`, `SELinux is preventing`, `relabel.* failed`)},
	{Name: "cgroup", Cause: "node-unsuitable", Check: "stat -fc %T /sys/fs/cgroup; cat /proc/cmdline /proc/cgroups", words: words(
		`cgroup.*(?:\(fail\)|not (?:found|mounted|supported|enabled)|missing|no such file|does not exist|nonexistent)`,
		`(?:failed to (?:find|get|write)|missing|unable to find|could not find|cannot enter|no) [^:]{0,40}cgroup`, `mountpoint for \w+ not found`)},
	{Name: "kernel", Cause: "node-unsuitable", Check: "uname -r; lsmod | grep -E 'overlay|br_netfilter|nf_conntrack|_tables'", words: words(
		`CONFIG_\w+: missing \(fail`, `modprobe.*(?:not found|fatal)`, `(?:/proc/sys/|/dev/kmsg)\S*:? (?:no such|permission|read-only|operation not|does not)`, `invalid kernel flag`,
		`overlay.*(?:cannot be enabled|not supported)`, `table does not exist`, `function not implemented`, `protocol not supported`)},
	{Name: "read-only", Cause: "permission", Check: "findmnt -O ro; dmesg -T | tail -n 50", object: file, words: words(`read-only file system`)},
	{Name: "file-system", Cause: "node-unsuitable", Check: "df -T", words: words(
		`(?:\bwal\b|member/|snap/db|mmap|fdatasync|flock).*(?:invalid argument|not supported|no locks available|no such device)`, `rename \S+wal\.tmp .*(?:denied|not permitted|busy)`)},
	{Name: "data-gone", Cause: "file-missing", Check: "namei -l {object}", object: file, words: words(`/member/(?:wal|snap)/?: no such file`)},
	{Name: "runtime", Precise: true, Check: "free -m; df -h; journalctl -u containerd -u docker -u crio -n 50 --no-pager", words: words(
		`(?:docker|containerd|crio)\.sock.*(?:EOF|deadline exceeded|reset by peer)`, `container runtime is down`, `runtime sanity check failed`, `from runtime service failed.*deadline`)},
	{Name: "socket", Check: "ls -l {object}", object: regexp.MustCompile(`dial unix:? (/[\w./-]*\w)`), words: words(`dial unix`)},
	{Name: "missing", Cause: "file-missing", Check: "namei -l {object}", object: file, words: words(`no such file or directory`, `cannot find the (?:file|path)`, `file \S+ (?:does not exist|not found)`,
		`(?:cannot|could not|unable to) find (?:or access|[\w ]*file) \W?/`)},
	{Name: "file-type", Cause: "file-missing", Check: "namei -l {object}", object: file, words: words(`is a directory`, `not a directory`)},
	{Name: "unauthorized", words: words(`\bunauthorized\b`, `provide credentials`, `invalid bearer token`, `(?:status|code)\W{1,3}401\b`)},
	{Name: "forbidden", words: words(`is forbidden`, `\(forbidden\)`, `403 forbidden`, `(?:status|code)\W{1,3}403\b`, `authorization error`, `etcdserver: permission denied`)},
	{Name: "denied", Cause: "permission", Check: "namei -l {object}", object: file, words: words(`(?:/.*|mkdir.*|bind: )(?:permission denied|operation not permitted)`)},
	{Name: "port", Cause: "port-in-use", Check: "ss -ltnp", object: regexp.MustCompile(`tcp\d? ([\w.-]+:\d+)`), words: words(`address already in use`)},
	{Name: "address", Cause: "listen-addr-absent", Check: "ip -brief address; ip route", words: words(
		`cannot assign requested address`, `no default routes? found`, `unable to (?:select an IP|find suitable network address)`)},
	{Name: "node-ip", Cause: "bad-config", Check: "ip -brief address; ip route", words: words(
		`no suitable node IP`, `expected (?:node IP|etcd url host) to be`, `not found in the host's network interfaces`, `must (?:match public address family|share the same IP version)`,
		`(?:subnet|CIDR)s?\b.* overlap`, `overlap.* (?:subnet|CIDR)`, `not subset of control plane node ips`, `failed to (?:find|get) (?:the )?interface`)},
	{Name: "pem", Cause: "cert-bad", Check: "ls -l {object}", object: file, words: words(`PEM[ -](?:data|block|encoded)`, `does not contain (?:any|a) valid`, `private key does not match`, `asn1: `, `x509: malformed`)},
	{Name: "validity", Check: "date -u; timedatectl", words: words(`expired or is not yet valid`)},
	{Name: "tls-name", Cause: "cert-bad", object: address, words: words(`certificate is valid for`, `contain any IP SANs`, `not valid for any names`, `legacy Common Name`)},
	{Name: "tls-source", Cause: "cert-bad", words: words(`does not match any of (?:DNSNames|IP)`)},
	{Name: "tls-usage", Cause: "cert-bad", words: words(`incompatible key usage`)},
	{Name: "tls-none", Cause: "cert-bad", words: words(`didn't provide a certificate`, `tls: certificate required`)},
	{Name: "tls-unset", Cause: "bad-config", exits: true, words: words(`KeyFile and CertFile`, `TLS key/cert .*must be provided`)},
	{Name: "tls-cipher", Cause: "cert-bad", words: words(`(?:unexpected TLS|no|unsupported) cipher suite`, `cipher suites cannot`, `protocol version not supported`, `only unsupported versions`)},
	{Name: "tls-trust", Cause: "cert-bad", object: address, words: words(`signed by unknown authority`, `not signed by (?:corresponding )?CA`, `got the wrong CA cert`, `unable to get local issuer`, `PKIX path building failed`)},
	{Name: "tls-own", Cause: "cert-bad", object: address, words: words(`remote error: tls: `, `alert[ _](?:bad[ _]certificate|unknown[ _]ca)`)},
	{Name: "tls-scheme", Cause: "cert-bad", object: address, words: words(`look like a TLS handshake`, `HTTP response to HTTPS`, `HTTP request to an HTTPS`, `malformed HTTP response`, `wrong[ _]version[ _]number`, `not an SSL/TLS record`)},
	{Name: "lookup", Cause: "dns", Check: "getent hosts {object}; cat /etc/resolv.conf", object: regexp.MustCompile(`lookup ([\w.-]*\w)`), words: words(`no such host`, `lookup \S+ on \S+:53`, `failure in name resolution`)},
	Refused,
	{Name: "unreachable", Check: "ip -brief address; ip route", object: address, words: words(`no route to host`, `network is unreachable`, `dial tcp.*i/o timeout`)},
	{Name: "script", Cause: "exec-failed", exits: true, words: words(`^\S*(?:sh|entrypoint\S*): (?:line )?\d+: `)},
	{Name: "panic", words: words(`^panic: runtime error`, `^fatal error: `, `SIGSEGV`)},
	{Name: "flag", Cause: "unknown-flag", exits: true, words: words(`unknown (?:shorthand )?flag`, `flag provided but not defined`, `unrecognized feature gate`)},
	{Name: "own-url", Cause: "initial-cluster-mismatch", exits: true, words: words(`--initial-cluster must include`, `but missing from --initial-`, `couldn't find local name`)},
	{Name: "set-twice", Cause: "bad-config", exits: true, words: words(`shadowed by corresponding command-line flag`)},
	{Name: "url", Cause: "bad-config", words: words(
		`expected IP in URL`, `URL (?:address does not have|scheme must be|must not contain)`, `(?:missing port|too many colons) in address`, `first path segment in URL`, `unexpected empty host`)},
	{Name: "discovery", Cause: "bad-config", words: words(`discovery: (?:cluster is full|size key|bad |found duplicate|too many)`, `member \S+ in SRV records`, `no discovery (?:URL|endpoints) found`)},
	{Name: "stored-version", words: words(`failed to list .*(?:no kind "|invalid group/version|conversion webhook)`)},
	{Name: "version", Cause: "version-mismatch", words: words(
		`(?:unknown|unsupported|mismatched|incompatible) (?:etcd |storage )?version`, `version (?:incompatibility|is too (?:low|high|old)|\S+ is not supported)`, `etcdserver: not capable`)},
	{Name: "v2-api", Cause: "version-mismatch", words: words(`not valid etcd cluster endpoint`, `/v2(?:/keys|/members|/machines|: ).*\b404\b`)},
	{Name: "too-large", Cause: "request-too-large", words: words(`must have at most \d+ bytes`, `may not be more than \d+ bytes`, `message larger than max`, `too many operations in txn`)},
	{Name: "syntax", Cause: "bad-config", object: file, words: words(
		`yaml: `, `toml: `, `line \d+, column \d+`, `(?:failed to|unable to|cannot|could not|couldn't|error) (?:pars|unmarshal|decod)\w* .*(?:config|file|yaml|json|flag)`,
		`error converting YAML`, `cannot unmarshal \w+ into`, `wrong number of fields`, `must have at least \d+ columns`)},
	{Name: "value", Cause: "bad-config", words: words(
		`invalid (?:argument "|\w* ?(?:value|config|option|CIDR|IP\b|URL|port|duration|syntax))`, `unknown (?:api |field|key|option|admission|authorization|feature|command)`,
		`\barg.* is not allowed`, `--[a-z][\w-]+.* (?:must|required|requires|cannot|can not|is not|should|invalid)`, `(?:must|required|invalid|without|specify).* --[a-z]`,
		`is a required flag`, `required (?:flag|value)`, `must be (?:set|specified|provided)`, `unsupported value`, `is not a valid`, `no kind "`, `flag needs an argument`,
		`bad flag syntax`, `(?:unknown|undefined) (?:auto-compaction|logger)`, `cannot (?:set|bind both) --`, `invalid datadir`,
		`does not take any arguments`, `mutually exclusive`, `old API spec`, `environment variable .*(?:empty|not set|required)`)},
	{Name: "variable", Cause: "bad-config", words: words(`undefined variable`, `AnsibleUndefinedVariable`, `object. has no attribute`)},
	{Name: "module", Cause: "exec-failed", words: words(`no module named`, `failed to import patroni`, `suitable configuration of distributed configuration store`)},
	{Name: "not-grpc", Precise: true, words: words(`transport: received (?:the )?unexpected content-type`, `http2: frame too large`)},
	{Name: "growth", OfCluster: true, words: words(`etcd(?:DatabaseHighFragmentationRatio|(?:Database|Backend)QuotaLowSpace|ExcessiveDatabaseGrowth)`)},
	{Name: "assertion", words: words(`^assertion failed$`)},
	{Name: "usage", Cause: "bad-config", words: words(`^--vmodule `, `^(?:kube-[a-z-]+|kubelet) \[flags\]`, `^usage: etcd `)},
	{Name: "bootstrap", words: words(`talosctl bootstrap.? against`, `etcd is waiting to join the cluster`)},
	{Name: "operator", words: words(`cluster operator \S+ (?:Degraded is True|Available is False)`, `bootstrap failed to complete`, `wait for bootstrapping to complete`)},
	{Name: "sandbox", Precise: true, Check: "{crictl} ps -a", words: words(`OCI runtime \w+ failed`, `failed to (?:create (?:pod )?sandbox|create (?:shim|containerd) task|reserve (?:container|sandbox) name)`,
		`already in use by container`, `CreateContainerError`, `container on host .*error response from daemon`, `PLEG is not healthy`)},
	// If the error is of no known kind, the operation that has failed still says where to look.
	{Name: "leave", OfCluster: true, words: words(failed+`(?:remov|delet)\w* .{0,20}member`, failed+`leav\w+ (?:etcd|cluster)`, `etcdserver: member not found`)},
	{Name: "join", OfCluster: true, words: words(failed+`(?:add|promot)\w* .{0,20}(?:member|learner)`, failed+`join\w* .{0,12}etcd`, `etcd.* join failed`, `not adding self to cluster`)},
	{Name: "members-differ", OfCluster: true, words: words(`failed to find (?:member \S+|remote peer) in cluster`, `member unknown`, `not found in member list`, `unknown (?:remote )?peer`)},
	{Name: "transfer", OfCluster: true, words: words(`snapshot.* failed to be sent`, `failed to (?:send|save incoming) (?:merged|database) snapshot`)},
	{Name: "defrag", OfCluster: true, words: words(failed + `defrag`)},
	{Name: "restore", words: words(failed+`restor`, `(?:restore|cluster.reset) failed`)},
	{Name: "snapshot", words: words(failed+`(?:tak|sav|creat|upload|fetch|receiv)\w* .{0,20}(?:snapshot|backup)`, `(?:snapshot|backup) failed`)},
	{Name: "lease", OfCluster: true, words: words(`lease not found`, `failed to (?:revoke|grant|keep ?alive) lease`)},
	{Name: "peer", OfCluster: true, object: address, words: words(`peer \w+ could not connect`, `prober detected unhealthy`, `failed to reach the peer`, `peer (?:\w+ )?became inactive`)},
	{Name: "etcd", OfCluster: true, object: address, words: words(
		`(?:etcd|:2379)[ :/"\]].*(?:timed out|deadline exceeded|unhealthy|not healthy|unavailable|not ready|handshake timeout)`, `etcdserver: server stopped`,
		failed+`(?:connect\w*|reach|dial|sync\w*|get|check|list|wait\w*) .{0,30}\betcd\b`, `time.{0,30}waiting for etcd`, `"health": ?"false"`,
		`member \w+ is (?:unreachable|unhealthy)`, `^Error: +unhealthy cluster`,
		`etcd is not responding`, `no more machines in the cluster`, `communicating with DCS`, `no healthy etcd`, `UNAVAILABLE: io exception`, `failed to get list of machines`)},
	{Name: "server-error", object: address, words: words(`(?:status|code)\W{1,3}50\d\b`, `internal server error`, `service unavailable`, `bad gateway`, `an error on the server`)},
	{Name: "closed", object: address, words: words(`transport is closing`, `reading from server: EOF`, `connection reset by peer`, `too_many_pings`, `broken pipe`, `reading server preface`, `empty reply from server`)},
	{Name: "ends", words: words(`main process .*terminated with status`, `respawning too fast`, `exited with (?:code|status) [1-9]`, `^Exit Code: +[1-9]`)},
	UnitFailed,
	{Name: "timeout", object: address, words: words(`timed out`, `deadline exceeded`, `timeout exceeded`, `handshake timeout`)},
	Other,
}

func findKind(said string) *Kind {
	lower := strings.ToLower(said)
	for _, k := range Kinds {
		if k.words != nil && k.words(lower) {
			return k
		}
	}
	return Other
}

func (k *Kind) findObject(said string) string {
	if k.object == nil {
		return ""
	}
	if m := k.object.FindStringSubmatch(said); m != nil && kuberules.IsPlainWord(m[1]) {
		return m[1]
	}
	return ""
}
