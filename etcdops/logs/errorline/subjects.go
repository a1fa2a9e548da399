package errorline

import (
	"regexp"
	"slices"
	"strings"
)

// Subject is what an error of no known kind is about. It chooses the next check, and claims no cause. Its text is
// explain.subject.NAME.do.
type Subject struct {
	Name string
	// Checks are independent, read-only commands.
	Checks []string

	ofEtcd   bool // other programs use its words for other things
	words    wording
	packages []string // of etcd
}

const (
	listMembers = "{etcdctl} member list -w table"
	showStatus  = "{etcdctl} endpoint status --cluster -w table"
)

// Subjects are tried in order, the narrow ones first.
var Subjects = []*Subject{
	{Name: "external", words: words(`external ?etcd`)},
	{Name: "tls", words: words(`\b(?:tls|ssl|x509|certs?|certificates?|cipher|crl|private key)\b`), packages: []string{"transport"}},
	{Name: "encryption", words: words(`\b(?:decrypt|encrypt|kms\b)`)},
	{Name: "bucket", words: words(`\b(?:s3|minio|gcs|object stor\w+)\b`)},
	{Name: "discovery", ofEtcd: true, words: words(`discovery (?:service|token|url|endpoint)`, `\bsrv\b`), packages: []string{"discovery", "v2discovery", "v3discovery"}},
	{Name: "auth", ofEtcd: true, words: words(`\b(?:auth|authpb|authenticat\w+|jwt|password|role)\b`), packages: []string{"auth"}},
	{Name: "version", words: words(`\b(?:versions?|downgrad\w+|migrat\w+)\b`), packages: []string{"version"}},
	{Name: "hash", ofEtcd: true, Checks: []string{"{etcdctl} alarm list", showStatus}, words: words(`hashkv`, `(?:peer|compact).*\bhash`, `hash.*peer`)},
	{Name: "space", ofEtcd: true, Checks: []string{"{etcdctl} alarm list", showStatus}, words: words(`\b(?:alarm|quota|compact)`), packages: []string{"v3compactor", "compactor", "v3alarm"}},
	{
		Name: "storage", ofEtcd: true, Checks: []string{"df -h; df -i; dmesg -T | tail -n 50"},
		words:    words(`\b(?:wal|backend|bucket|database|db|b?bolt|fsync|hard state|snap|data.dir\w*)\b`),
		packages: []string{"wal", "snap", "backend", "mvcc", "schema", "storage", "fileutil", "verify", "txn", "cindex"},
	},
	{Name: "raft", ofEtcd: true, Checks: []string{showStatus}, words: words(`\b(?:leader\w*|index|entry|entries|proposal|quorum|publish)\b`), packages: []string{"raft", "etcdserver", "apply"}},
	{Name: "snapshot", words: words(`\b(?:snapshots?|backups?)\b`), packages: []string{"snapshot", "etcdutl"}},
	{
		Name: "members", ofEtcd: true, Checks: []string{listMembers}, packages: []string{"membership"},
		words: words(`\b(?:members?|membership|learner|initial.cluster|bootstrap|conf\w* ?change)\b`),
	},
	{Name: "peers", ofEtcd: true, Checks: []string{listMembers}, words: words(`\b(?:peers?|raft message)\b`), packages: []string{"rafthttp"}},
	{Name: "clients", ofEtcd: true, Checks: []string{showStatus}, words: words(`\b(?:watch\w*|leases?|endpoints?)\b`), packages: []string{"v3rpc", "etcdhttp", "v2http", "lease"}},
	{Name: "network", Checks: []string{"ip -brief address; ip route"}, words: words(`\b(?:cni|network|route|tunnel|iptables|proxy|ip address)\b`)},
	{Name: "node", words: words(`\b(?:nodes?|hostname)\b.*(?:not found|regist|already exists)`, `regist\w+ node`)},
	{Name: "pod", Checks: []string{"{crictl} ps -a"}, words: words(`\b(?:pods?|containers?|manifests?)\b`)},
	{Name: "config", words: words(`\b(?:config\w*|flags?|options?|arguments?)\b`), packages: []string{"etcdmain", "embed", "config", "flags", "netutil"}},
}

var (
	loggingPackage = regexp.MustCompile(`(?:"caller": ?"|\t)(\w+)[^\s"/]*/\w+\.go:|\b[WEC] \| (?:\w+/)*(\w+): `)
	// routine matches warnings that explain no failure.
	routine = words(`deprecat`, `recommended`, `request stats`, `using default`, `not cryptographically signed`, `should not be used`)
)

// findSubject goes by the innermost clause that has one, and then by the package of etcd that wrote the line.
func findSubject(said, message string, byEtcd bool) *Subject {
	lower := strings.ToLower(said)
	byEtcd = byEtcd || strings.Contains(lower, "etcd")
	for _, clause := range slices.Backward(strings.Split(lower, ": ")) {
		for _, s := range Subjects {
			// An installer's checks of an external etcd all fail alike when it is not reached.
			if (byEtcd || !s.ofEtcd) && s.words(clause) || s.Name == "external" && s.words(lower) {
				return s
			}
		}
	}
	if m := loggingPackage.FindStringSubmatch(message); m != nil && byEtcd {
		for _, s := range Subjects {
			if slices.Contains(s.packages, m[1]+m[2]) {
				return s
			}
		}
	}
	return nil
}

// Inner returns the error that the other clauses wrap, if it is a sentence of no known kind.
func (f Failure) Inner() string {
	at := strings.LastIndex(f.Clause, ": ")
	if at < 0 {
		return ""
	}
	inner := f.Clause[at+2:]
	if strings.Count(inner, " ") < 3 || strings.ContainsAny(inner, "={}") || findKind(inner) != Other {
		return ""
	}
	return inner
}
