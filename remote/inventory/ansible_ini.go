package inventory

import (
	"regexp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// readINI reads an inventory as Ansible's plugin "ini" does: sections are groups, a line is
// a host with its variables.
func (a *ansible) readINI(data []byte) {
	name, kind := "ungrouped", ""
	for i, line := range strings.Split(string(data), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";") {
			continue
		}
		if m := section.FindStringSubmatch(line); m != nil {
			name, kind = m[1], m[2]
			if a.group(name, i+1); kind != "" && kind != ":vars" && kind != ":children" {
				a.p.fail(i+1, msg.M("source.line", "value", shown(line)))
			}
			continue
		}
		a.readLine(a.group(name, i+1), kind, line, i+1)
	}
}

// readLine reads a line of a section.
func (a *ansible) readLine(g *group, kind, line string, n int) {
	words, ok := split(line)
	if kind == ":vars" {
		key, text, set := strings.Cut(line, "=")
		if !set {
			a.p.fail(n, msg.M("source.line", "value", shown(line)))
		}
		a.setOnGroup(g, strings.TrimSpace(key), literal(strings.TrimSpace(text)), n)
		return
	}
	if !ok || len(words) == 0 || kind == ":children" && len(words) != 1 {
		a.p.fail(n, msg.M("source.line", "value", shown(line)))
		return
	}
	if kind == ":children" {
		g.children = append(g.children, words[0])
		return
	}
	own := vars{}
	for _, word := range words[1:] {
		key, text, set := strings.Cut(word, "=")
		if !set {
			a.p.fail(n, msg.M("source.line", "value", shown(line)))
			return
		}
		a.set(own, key, literal(text), n)
	}
	a.add(g, words[0], n, own)
}

var (
	// addressPort is [address]:port, which IPv6 addresses need; others may be written so too.
	addressPort = regexp.MustCompile(`^\[([0-9A-Za-z_.:%-]+)\]:([0-9]+)$`)
	// hostPort is host:port, where the host may hold ranges, and is no IPv6 address.
	hostPort = regexp.MustCompile(`^((?:[^:\[\]]|\[[^\]]*\])+):([0-9]+)$`)
)

// cutPort takes the port from behind a host; it is empty where there is none.
func cutPort(pattern string) (host, port string) {
	if m := addressPort.FindStringSubmatch(pattern); m != nil && !span.MatchString(pattern) {
		return m[1], m[2]
	}
	if m := hostPort.FindStringSubmatch(pattern); m != nil {
		return m[1], m[2]
	}
	return pattern, ""
}

// literal is a value as Ansible takes it. It asks Python first whether the text is a literal:
// a number, None or a quoted text, behind which a comment may stand. Any other text counts as it
// stands, with what looks like a comment.
func literal(s string) string {
	var value string
	rest, ok := strings.CutPrefix(s, "None")
	switch {
	case ok || s == "":
	case s[0] == '"' || s[0] == '\'':
		value, rest, ok = cutQuoted(s)
	default:
		rest = strings.TrimLeft(s, "-0123456789")
		value, ok = s[:len(s)-len(rest)], rest != s
	}
	if rest = strings.TrimLeft(rest, " \t"); !ok || rest != "" && rest[0] != '#' {
		return s
	}
	return value
}

// cutQuoted is the text between the quotes with which s begins, and what stands behind them.
func cutQuoted(s string) (text, rest string, ok bool) {
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == s[0]:
			return b.String(), s[i+1:], true
		case s[i] == '\\' && i+1 < len(s) && strings.IndexByte(`\'"`, s[i+1]) >= 0:
			i++
		}
		b.WriteByte(s[i])
	}
	return "", "", false
}
