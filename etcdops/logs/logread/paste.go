package logread

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// What is copied out of a document, a chat or a terminal is damaged: quotes are
// typographic, lines are broken at a width, also in the middle of words, and
// several records stand in one line. This file puts such a text in order before
// it is read. Only short texts are looked at: nobody pastes a whole journal.
const (
	maxPaste  = 256 << 10 // bytes of a text that may be a damaged paste
	maxBroken = 40        // lines that one record may have been broken into
	aroundCut = 100       // bytes looked at on either side of a line's end
)

var (
	// oddQuotes finds the quotes of a record that are none of JSON's, by the
	// key that a record begins with, or by a key of logrus.
	oddQuotes = regexp.MustCompile("\\\\?\\{\\s*(``|''|\\\\\"|[“”„‟″«»‘’`'])\\s*(?:level|ts|msg|time|severity|log)\\b|\\b(?:msg|error|level)=(``|''|[“”„‟″«»‘’])")
	// journalHead is what journalctl puts before a message: "Jun 13 19:03:14
	// host etcd[12]:", in any language, or its time in one word.
	journalHead = regexp.MustCompile(`(?:^|\s)(?:\pL{3,4}\.?\s+\d{1,2}\s+\d\d:\d\d:\d\d|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[+-]\d\d:?\d\d)\s+[\w.-]+\s+[\w@.-]+\[\d+\]:`)
	// behindJSON is a record behind one that is complete, with whatever stands before it.
	behindJSON = lazyregexp.MustParse(`\}[ \t]+(?:[^{}"\\]{0,80}\{"|panic: |fatal error: |unexpected fault )`)
	// dump begins the stacks that Go prints behind a panic.
	dump = regexp.MustCompile(`[ \t]goroutine \d+ \[`)
	// plainHead begins a record that is no JSON: etcd's own up to 3.4, a runtime's, logrus'.
	plainHead = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} [DINWEC] \| |\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d) std(?:err|out) [FP] |\btime="[^"]{10,40}" level=`)
	// lineHead begins a record of its own whatever stands before it.
	lineHead = regexp.MustCompile(`^(?:\{"|panic: |fatal error: |goroutine \d|\d{4}[-/]\d\d[-/]\d\d[ T]\d\d:|time="|(?:Warning|Normal) {2,}[A-Z])`)
	// endsInMidSentence matches an error that its author has wrapped, if the next line is indented.
	endsInMidSentence = regexp.MustCompile(`(?i)(?:failed|cannot|unable to) .*(?:[^d]:| to| for| with| =)$`)
	// lookalikes are letters that look like others, or like nothing.
	lookalikes = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "\u2007", " ", "\u200b", "", "\u00ad", "", "\u2060", "",
		"\ufb01", "fi", "\ufb02", "fl", "\ufb00", "ff")
)

// keysOfRecords are the parts of a record without which it cannot be read.
var keysOfRecords = []string{`"level":"`, `"msg":"`, `"error":"`, `"caller":"`, `"ts":"`}

// mend gives lines back as they were before they were damaged. Those that are in order stay.
func mend(lines []etcdlog.Record) []etcdlog.Record {
	var text strings.Builder
	for _, l := range lines {
		text.WriteString(l.Text + "\n")
	}
	var all []etcdlog.Record
	var cur etcdlog.Record
	pieces := 0
	flush := func() {
		if cur.N > 0 {
			all = append(all, cur)
		}
	}
	i := 0 // neither replacement adds or removes a line
	for line := range strings.Lines(straightQuotes(lookalikes.Replace(text.String()))) {
		n := lines[i].N
		i++
		line = withoutEmphasis(withoutQuoting(strings.TrimRight(line, "\n")))
		glue, joined := "", false
		if pieces < maxBroken {
			glue, joined = belongs(cur.Text, line)
		}
		if !joined {
			flush()
			cur, pieces = etcdlog.Record{N: n, Text: line}, 1
		} else {
			before := strings.TrimRight(cur.Text, " \t\r\n")
			cur.Text = before + glue + strings.TrimLeft(line, " \t")
			pieces++
		}
		// What was begun in this text is complete where the next one begins.
		begin := 0
		for _, at := range heads(cur.Text) {
			all = append(all, etcdlog.Record{N: cur.N, Text: strings.TrimSpace(cur.Text[begin:at])})
			cur.N, pieces, begin = n, 1, at
		}
		if begin > 0 {
			cur.Text = strings.TrimLeft(cur.Text[begin:], " \t")
		}
	}
	flush()
	return all
}

// straightQuotes gives records JSON's own quotes, where they have others.
func straightQuotes(text string) string {
	m := oddQuotes.FindStringSubmatch(text)
	if m == nil && !strings.Contains(text, `"`) {
		return strings.NewReplacer("“", `"`, "”", `"`, "’", "'").Replace(text)
	}
	if m == nil {
		return text
	}
	odd := m[1] + m[2]
	pairs := []string{"\\\n{", "\n{", `\{`, "{", `\}`, "}", `\[`, "[", `\]`, "]", `\_`, "_"}
	if odd == `\"` { // the whole record was a string
		if strings.Contains(text, `{"`) || strings.Contains(text, `="{\"`) {
			return text // and is one still: docker's log and k0s have records in records
		}
		return strings.NewReplacer(append(pairs, `\\"`, `'`, `\\\"`, `'`, odd, `"`)...).Replace(text)
	}
	for _, q := range []string{"``", "''", "“", "”", "„", "‟", "″", "«", "»", "‘‘", "’’"} {
		pairs = append(pairs, q, `"`)
	}
	if strings.Contains("‘’`'", odd) {
		pairs = append(pairs, "‘", `"`, "’", `"`, odd, `"`)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// withoutQuoting removes what a chat or a mail puts before a quoted line.
func withoutQuoting(line string) string {
	for {
		rest, ok := strings.CutPrefix(line, "> ")
		if !ok {
			return line
		}
		line = rest
	}
}

// withoutEmphasis removes Markdown from around a line. People highlight the very line that matters.
func withoutEmphasis(line string) string {
	for _, mark := range []string{"**", "`"} {
		rest, opens := strings.CutPrefix(strings.TrimSpace(line), mark)
		if rest = strings.TrimSuffix(rest, mark); opens && rest != "" && !strings.Contains(rest, mark) {
			line = rest
		}
	}
	return line
}

// heads are the places within a text at which other records begin.
func heads(text string) (all []int) {
	var cuts []int
	if strings.Contains(text, "]:") {
		for _, m := range journalHead.FindAllStringIndex(text, -1) {
			cuts = append(cuts, m[0])
		}
	}
	for _, m := range behindJSON().FindAllStringIndex(text, -1) {
		cuts = append(cuts, m[0]+1)
	}
	for _, m := range dump.FindAllStringIndex(text, -1) {
		cuts = append(cuts, m[0])
	}
	slices.Sort(cuts)
	begin := 0
	for _, at := range append(cuts, len(text)) {
		if strings.TrimSpace(text[begin:at]) == "" {
			continue
		}
		// What stands before the first of these belongs to it.
		for i, m := range plainHead.FindAllStringIndex(text[begin:at], -1) {
			if i > 0 {
				all = append(all, begin+m[0])
			}
		}
		if at < len(text) {
			all = append(all, at)
		}
		begin = at
	}
	return all
}

// belongs reports whether a line goes on with the record before it, and what
// stood between them.
func belongs(record, line string) (glue string, joined bool) {
	record = strings.TrimRight(record, " \t\r\n")
	next := strings.TrimLeft(line, " \t")
	if record == "" || record == "{" || strings.TrimSpace(next) == "" || namesOthers(next) && !etcdlog.IsUnfinished(record) {
		return "", false
	}
	if at := journalHead.FindStringIndex(next[:min(len(next), aroundCut)]); at != nil && at[0] == 0 || isCutByTalos(record) {
		return "", false
	}
	if etcdlog.HasPrefix(next) || lineHead.MatchString(next) {
		return " ", endsInHead(record)
	}
	if glue, ok := crossing(record, strings.TrimRight(next, "\r\n")); ok {
		return glue, true
	}
	if endsInHead(record) || next != line && endsInMidSentence.MatchString(record[max(0, len(record)-aroundCut):]) && !etcdlog.IsUnfinished(record) {
		return " ", true
	}
	return "", etcdlog.IsUnfinished(record)
}

// endsInHead reports whether nothing follows what journalctl puts before a message.
func endsInHead(record string) bool {
	record = strings.TrimRight(record, ` \`)
	if !strings.HasSuffix(record, "]:") {
		return false
	}
	all := journalHead.FindAllStringIndex(record, -1)
	return len(all) > 0 && all[len(all)-1][1] == len(record)
}

// crossing looks for something that is known and whole only when two lines are
// put together: words of a rule, a key of a record, or the head of a line.
func crossing(before, after string) (glue string, ok bool) {
	before, after = before[max(0, len(before)-aroundCut):], after[:min(len(after), aroundCut)]
	apart := longWords(before)
	for i, set := 0, longWords(after); i < len(apart); i++ {
		apart[i] |= set[i]
	}
	for _, glue := range []string{"", " "} {
		both := before + glue + after
		for i, set := 0, longWords(both); i < len(set); i++ {
			if set[i]&^apart[i] != 0 {
				return glue, true
			}
		}
		for _, key := range keysOfRecords {
			if at := strings.Index(both[max(0, len(before)-len(key)):], key); at >= 0 && spans(at+max(0, len(before)-len(key)), len(key), len(before)) {
				return glue, true
			}
		}
		for _, m := range journalHead.FindAllStringIndex(both, -1) {
			if spans(m[0]+1, m[1]-m[0]-1, len(before)) {
				return glue, true
			}
		}
	}
	return "", false
}

// spans reports whether something at a place lies on both sides of a cut.
func spans(at, length, cut int) bool { return at < cut && at+length > cut }

// longLiterals are the literals of the rules that no two lines make by chance.
var longLiterals = sync.OnceValue(func() (scanners []*logrules.Scanner) {
	for _, literals := range [][]string{logrules.For(logrules.Etcd).Literals(), logrules.For(logrules.Kubernetes).Phrases()} {
		scanners = append(scanners, logrules.NewScanner(slices.DeleteFunc(literals, func(s string) bool {
			return len(s) < 12 || strings.IndexByte(s, ' ') <= 0 || strings.HasSuffix(s, " ")
		})))
	}
	return scanners
})

// longWords returns the bits of the long literals in a text.
func longWords(text string) (bits []uint64) {
	for _, scanner := range longLiterals() {
		var set logrules.Literals
		scanner.Scan([]byte(text), &set)
		bits = append(bits, set[:]...)
	}
	return bits
}

// isCutByTalos matches a record that Talos has shortened for the kernel's log, and that nothing continues.
func isCutByTalos(record string) bool {
	return strings.HasSuffix(record, "...") && strings.Contains(record, "[talos] ")
}
