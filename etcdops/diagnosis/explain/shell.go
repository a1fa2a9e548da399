package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/internal/text/substring"
)

var (
	userLooks = lazyregexp.MustParse(`^[^$]{0,80}\$ +(ls|cat|cd|du|find|stat|tail|head|grep)\b`)
	lookFails = regexp.MustCompile(`^\s*(?:-?bash: )?(ls|cat|cd|du|find|stat|tail|head|grep): .*Permission denied`)
	fullPath  = regexp.MustCompile(`(/[\w./@:+-]+)\W{0,2}: [Nn]o space left`)
	dataPath  = regexp.MustCompile(`/member\b|wal\b|/snap/|\.touch$|/\d\.tmp$|^/var/lib/etcd(?:/|$)|/db/etcd`)
)

// isUserDenied reports whether the operator, without root, is denied a look at a file. etcd's files are meant to be private.
func (l line) isUserDenied() bool {
	if !strings.Contains(l.Text, "Permission denied") || !lookFails.MatchString(l.Text) {
		return false
	}
	for _, e := range slices.Backward(l.of.Entries[:l.Place-1]) {
		if substring.ContainsAny(e.Text, "$ ", "# ") {
			return userLooks().MatchString(e.Text)
		}
	}
	return false
}

// fillsOtherDisk reports whether a tool lacks space for a file that is not etcd's data.
func fillsOtherDisk(l logsource.Line) bool {
	if l.Speaker != logsource.Unknown && l.Speaker != logsource.Etcdctl || !strings.Contains(l.Message, "o space left") {
		return false
	}
	m := fullPath.FindStringSubmatch(l.Message)
	return m != nil && !dataPath.MatchString(m[1])
}

// deletions are the commands that destroy data, by the names of their texts.
var deletions = []struct {
	name    string
	command *regexp.Regexp
}{
	{"deleted-keys", regexp.MustCompile(`etcdctl\b.* del +(?:` + allKeys + ` [^|;&]*--(?:prefix|from-key)|--(?:prefix|from-key) +` + allKeys + `(?:\s|$))`)},
	{"deleted-data", regexp.MustCompile(`(?:^|[^\w-])rm +(?:-\S+ +)+["']?(\S*/member(?:/wal|/snap|/snap/db)?|/var/lib/etcd|\S*/db/etcd)/?\*?(?:["'\s;]|$)`)},
}

const allKeys = `(?:""|''|["']?/(?:registry/?)?["']?)`

// deletes reports whether a line has the command, and the path in its group is not that of a backup.
func (l line) deletes(command *regexp.Regexp) bool {
	if !substring.ContainsAny(l.Text, "rm ", " del ") {
		return false
	}
	m := l.match(command)
	return m != nil && !slices.ContainsFunc(m[1:], isBackupPath)
}

// isBackupPath goes by the name. The directory of a restore is often named after its source, and is in use.
func isBackupPath(path string) bool {
	return substring.ContainsAny(path, "backup", "bak", "snapshot", "archive", "-old", ".old") && !substring.ContainsAny(path, "from-", "restore")
}

// addDeletion names a pasted command that destroys data. The input does not show that it ran, so no remedy rests on it.
func (x *writer) addDeletion(a *Answer) {
	c := &a.Causes[0]
	for _, d := range deletions {
		at := slices.IndexFunc(x.recent, func(l line) bool { return l.deletes(d.command) })
		if at < 0 {
			continue
		}
		// The line is named, not quoted: a command may carry a password in any form.
		l, id := x.recent[at], "explain.clue."+d.name
		title := msg.M(id+".title", "line", l.Number)
		if a.Verdict.ID == "explain.verdict.unknown" { // It says to wait, and the snapshot cannot.
			a.Verdict, a.Why = msg.M("explain.verdict.clue-alone", "clue", title), msg.M("explain.why.deleted")
		} else {
			a.Verdict = msg.M("explain.verdict.clue", "verdict", a.Verdict, "clue", title)
		}
		c.Do = slices.Insert(c.Do, 0, msg.M(id+".do"))
		c.DoNot = slices.DeleteFunc(c.DoNot, isAcquittal)
		if isAcquittal(a.Why) {
			a.Why = msg.M("explain.why.deleted")
		}
	}
}
