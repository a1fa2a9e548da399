// Package errorline reads an error line of any program by its grammar: who fails, on which object, and in which way.
// It serves the lines that no rule knows.
package errorline

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Level says how grave a line is.
type Level int

// The levels, in rising order.
const (
	Warning Level = iota + 1
	Error
	// Plain is an error without a log format, which is how most programs print their last words.
	Plain
	Exit
)

// The IDs of the kinds that code tells apart.
const (
	// UnitFailed is systemd's report of an exit, without the reason.
	UnitFailed = "unit"
	Refused    = "refused"
	// Panic is a crash, also one that the program has recovered from.
	Panic = "panic"
	// Other is the kind of an error that has none of the others.
	Other  = "other"
	noTool = "no-tool"
)

// Failure is what one line says.
type Failure struct {
	// Kind is a rule of the scope logrules.Errors.
	Kind  *logrules.Rule
	Level Level
	// Program is empty if the line does not name it.
	Program string
	// Unit is the systemd unit that the line reports as failed.
	Unit string
	// Object is the file, address or flag. It is empty, or safe to put on a command line.
	Object string
	// Clause is the innermost part of a wrapped error, safe to show.
	Clause string
	// Subject is a rule of the scope logrules.Subjects, or nil.
	Subject *logrules.Rule
}

// Bounds of the line that is read, and of the clause that is quoted.
const (
	maxLine   = 4096
	maxClause = 170
)

var (
	header      = lazyregexp.MustParse(`^.{0,60}?(?:[IWEF]\d{4} [\d:.]+ +\d+ \S+\] |\.go:\d+\] |\b[DINWEC] \| (?:[\w/]+: )?|\[talos\] (?:[\d/]+ [\d:]+ )?|(?:FATA|ERRO|WARN)\[[^\]]*\] |(?:ERROR|WARN) +==> )`)
	stackTrace  = regexp.MustCompile(`(?:\\n)+goroutine \d+ \[.*`)
	talosFields = regexp.MustCompile(` \{"component": .*`)
	msgKey      = regexp.MustCompile(`(?:"msg": ?|\bmsg=)"((?:[^"\\]|\\.)*)`)
	errKey      = regexp.MustCompile(`(?:"err(?:or)?": ?|\berr(?:or)?=)"((?:[^"\\]|\\.)*)`)
	isInfo      = lazyregexp.MustParse(`^.{0,60}?(?:I\d{4} \d\d:|\b[DIN] \| |level=(?:info|debug)|"level":"(?:info|debug)"|\b(?:INFO|DEBU|DEBUG)\b|\tinfo\t)`)
	isWarn      = lazyregexp.MustParse(`^.{0,60}?(?:W\d{4} \d\d:|\bW \| |level=warn|"level":"warn|\bWARN|\twarn\t)|^[Ww]arning: `)
	isError     = lazyregexp.MustParse(`^.{0,80}?(?:E\d{4} \d\d:|\bE \| |level=error|"level":"error"|\bERRO|\terror\t|\[talos\])|^Warning +[A-Z]`)
	isFatal     = lazyregexp.MustParse(`^.{0,60}?(?:F\d{4} \d\d:|\bFATAL?\b|\t(?:fatal|panic)\t)|^\[ERROR[ \]]`)
	// etcdWords give etcd away in a line that has lost its header.
	etcdWords = regexp.MustCompile(`etcdmain|rafthttp|embed: |rejected connection|\bETCD_[A-Z]|--initial-|-(?:client|peer)-urls|wal error|cannot access data directory`)
	// journalTag matches a prefix of the journal in any language.
	journalTag = regexp.MustCompile(`^\S+ +\d+ \d\d:\d\d:\d\d \S+ ([\w.-]+)(?:\[\d+\])?: +`)
	// isRetry matches the errors that K3s and others log as information while they wait.
	isRetry   = regexp.MustCompile(`(?i)(?:waiting|unable to|failed to)[^:]*: .*(?:error|refused|denied|x509|no such|timeout|deadline)|failed to [^:]*(?:etcd|data store)[^:]*: `)
	unitName  = regexp.MustCompile(`([\w@.-]*(?:kube|etcd|k3s|rke2|k0s|containerd|docker|crio)[\w@-]*)\.service`)
	execStart = regexp.MustCompile(`ExecStart=(/\S+)`)
	script    = regexp.MustCompile(`^(\S+): (?:line )?\d+: `)
	unescape  = strings.NewReplacer(`\\\"`, `"`, `\"`, `"`, `\x5c"`, `"`, `\n`, " ", `\t`, " ", "`", "'")
)

// Read returns what a line says. text is the line with its prefix.
func Read(l logsource.Line, text string) (Failure, bool) {
	message := strings.TrimSpace(l.Message[:min(len(l.Message), maxLine)])
	tag := ""
	if m := journalTag.FindStringSubmatch(message); m != nil {
		tag, message = m[1], message[len(m[0]):]
	}
	level := findLevel(message)
	if level == 0 || l.Speaker == logsource.Shell || isHarmless(message, level) {
		return Failure{}, false
	}
	said := cutError(message)
	kind := findKind(said)
	f := Failure{Level: level, Kind: kind, Object: kind.Value("object", said), Program: findProgram(l, text, tag), Clause: cutRoot(said)}
	f.Subject = findSubject(said, message, strings.HasPrefix(f.Program, "etcd"))
	if f.Clause == "" || f.Kind.ID == Other && !f.isComplaint(said) && !errKey.MatchString(message) {
		return Failure{}, false
	}
	return f.complete(l, said)
}

// findKind never returns nil, because the last rule matches every text.
func findKind(said string) *logrules.Rule {
	return logrules.For(logrules.Errors).First(logrules.NewText(logsource.Unknown, said))
}

// isComplaint reports whether a line of no known kind says that something is wrong. etcd's own level is enough for that.
func (f Failure) isComplaint(said string) bool {
	return f.Level == Exit || logrules.Complaint.In(said) || f.Program == string(logsource.Etcd) && f.Level != Plain && f.Subject != nil && !logrules.Routine.In(said)
}

// IsMereWarning reports whether only the level of a warning, and none of its words, says that something is wrong.
func (f Failure) IsMereWarning() bool {
	return f.Level == Warning && f.Kind.ID == Other && !logrules.Complaint.In(f.Clause)
}

// complete adds what follows from the kind.
func (f Failure) complete(l logsource.Line, said string) (Failure, bool) {
	if f.Kind.Exits && f.Level == Plain {
		f.Level = Exit
	}
	// Neither the operator's shell nor modprobe, which calls every error fatal, ends a server.
	if f.Kind.ID == noTool {
		f.Level = Warning
	} else if strings.HasPrefix(said, "modprobe: ") {
		f.Level, f.Program = Warning, "modprobe"
	}
	if m := script.FindStringSubmatch(said); m != nil && logrules.IsPlainWord(m[1]) {
		f.Program = m[1]
	}
	if l.Speaker == logsource.Systemd || f.Kind.ID == UnitFailed {
		return f.readUnit(l, said)
	}
	return f, true
}

func isHarmless(message string, level Level) bool {
	// kubeadm lists the errors on the lines below this one.
	return strings.HasSuffix(message, "Some fatal errors occurred:") || level != Exit && logrules.Hint.In(message)
}

// readUnit completes a line of systemd. It is false for the units of other software.
func (f Failure) readUnit(l logsource.Line, said string) (Failure, bool) {
	switch name, command := unitName.FindStringSubmatch(said), execStart.FindStringSubmatch(said); {
	case name != nil:
		f.Unit = name[1]
	case l.Subject == logsource.RKE2:
		f.Unit = "rke2-server"
	case l.Subject != logsource.Systemd && l.Subject != logsource.Unknown:
		f.Unit = string(l.Subject)
	case command != nil && unitName.MatchString(path.Base(command[1])+".service"):
		f.Unit = path.Base(command[1])
	}
	if !logrules.IsPlainWord(f.Unit) {
		f.Unit = ""
	}
	if f.Kind.ID == Other && f.Level == Plain {
		f.Kind = logrules.For(logrules.Errors).Rule(UnitFailed)
	}
	f.Program = f.Unit
	return f, f.Unit != "" || f.Kind.Exits
}

// findLevel returns 0 for a line that only informs.
func findLevel(message string) Level {
	switch {
	case logsource.IsFatal(message), isFatal().MatchString(message):
		return Exit
	case isInfo().MatchString(message):
		if isRetry.MatchString(message) {
			return Warning
		}
		return 0
	case isError().MatchString(message):
		return Error
	case isWarn().MatchString(message):
		return Warning
	}
	return Plain
}

// FindLevel returns the level of a line, with or without its prefix, and whether the line states one.
func FindLevel(text string) (level Level, isStated bool) {
	_, _, message := etcdlog.SplitPrefix(text)
	level = findLevel(message)
	return level, level != Plain
}

func findProgram(l logsource.Line, text, tag string) string {
	switch l.Speaker {
	case logsource.Unknown, logsource.Kubernetes, logsource.EtcdClient, logsource.Systemd, logsource.Kernel:
	default:
		return string(l.Speaker)
	}
	if strings.Contains(text, "[talos]") {
		return "Talos"
	}
	// The other tags are those of shells and tools that a unit runs.
	_, prefixed, _ := etcdlog.SplitPrefix(text)
	if tag = cmp.Or(prefixed, tag); unitName.MatchString(tag+".service") && logrules.IsPlainWord(tag) {
		return tag
	}
	if l.Speaker == logsource.Unknown && etcdWords.MatchString(text) {
		return string(logsource.Etcd)
	}
	return ""
}

// cutError returns the message and the error of a line, without its header and other fields.
func cutError(message string) string {
	var parts []string
	message = stackTrace.ReplaceAllString(message, "")
	for _, key := range []*regexp.Regexp{msgKey, errKey} {
		if m := key.FindStringSubmatch(message); m != nil && m[1] != "" {
			parts = append(parts, m[1])
		}
	}
	said := cmp.Or(strings.Join(parts, ": "), talosFields.ReplaceAllString(header().ReplaceAllString(message, ""), ""))
	return strings.Join(strings.Fields(unescape.Replace(said)), " ")
}

// cutRoot drops the outer clauses of "doing X: doing Y: root" until the rest fits a headline.
func cutRoot(said string) string {
	said = strings.TrimPrefix(strings.TrimPrefix(said, "Error: "), "error: ")
	said = etcdlog.Redact(said)
	for len(said) > maxClause {
		_, rest, ok := strings.Cut(said, ": ")
		if !ok || len(rest) < 12 {
			said = said[:maxClause] + "…"
			break
		}
		said = rest
	}
	return strings.TrimRight(etcdlog.Sanitize(strings.ToValidUTF8(said, "")), ".: ")
}
