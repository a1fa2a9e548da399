package msg

import (
	"regexp"
	"slices"
	"strings"
)

// Block is a paragraph of prose, or a command that stands alone on its line.
type Block struct {
	// Text of a paragraph keeps the marks of the names and values in it; see Each.
	Text    string
	Command bool
}

// programs are those whose command lines are recognised in the middle of a sentence. After a colon any program is.
var programs = []string{
	"novatui", "etcdctl", "etcdutl", "kubectl", "kubeadm", "oc", "crictl", "systemctl", "journalctl", "openssl", "kopia",
	"k3s", "rke2", "k0s", "talosctl", "sudo", "findmnt", "lsattr", "ausearch", "chronyc", "timedatectl", "dnf", "zcat",
}

// commandName matches a command without flags or values, which a sentence may use as a noun.
var commandName = regexp.MustCompile(`^[a-z0-9]+( [a-z]+){0,2}$`)

// Split divides the text of a Marked printer into paragraphs and commands, so that every printer can put a command
// alone on its line. The brackets and punctuation that the sentence had around a command are dropped.
func Split(text string) []Block {
	var blocks []Block
	for line := range strings.SplitSeq(text, "\n") {
		found := splitLine(line)
		if len(found) == 0 {
			found = []Block{{}}
		}
		blocks = append(blocks, found...)
	}
	return blocks
}

func splitLine(line string) []Block {
	var blocks []Block
	prose, open := "", 0 // open counts the dropped opening brackets.
	addProse := func(text string) {
		for ; open > 0 && strings.Count(text, ")") > strings.Count(text, "("); open-- {
			text = strings.Replace(text, ")", "", 1)
		}
		if len(blocks) > 0 {
			// A nested message that ends in a command leaves the closing mark of its template.
			text = strings.TrimLeft(text, " .,;:"+commandEnds)
		}
		if strings.TrimSpace(Unmarked(text)) != "" {
			blocks = append(blocks, Block{Text: strings.TrimSpace(text)})
		}
	}
	for {
		before, after, found := strings.Cut(line, commandEnds)
		if !found {
			addProse(prose + line)
			return blocks
		}
		line = after
		begins := strings.LastIndex(before, commandBegins)
		lead, command := prose+before[:max(begins, 0)], strings.TrimSpace(Unmarked(before[max(begins, 0):]))
		if begins < 0 || !standsAlone(lead, command, after) {
			prose += before + commandEnds
			continue
		}
		at := strings.LastIndex(lead, "(")
		bracketed := at > strings.LastIndex(lead, ")")
		if bracketed {
			lead = lead[:at] + lead[at+1:]
		}
		if lead = strings.TrimRight(lead, " "); bracketed && lead != "" && !strings.HasSuffix(lead, ":") {
			lead += ":"
		}
		addProse(lead)
		if bracketed {
			open++
		}
		blocks, prose = append(blocks, Block{Text: command, Command: true}), ""
	}
}

// standsAlone reports whether marked text is a command to run, and not a flag, a value or the name of a command.
func standsAlone(before, marked, after string) bool {
	program, _, hasArguments := strings.Cut(marked, " ")
	if !hasArguments || strings.HasPrefix(program, "-") {
		return false
	}
	before = strings.TrimSpace(before)
	if commandName.MatchString(marked) && strings.HasPrefix(after, " ") && !strings.HasSuffix(before, "(") {
		return false
	}
	return strings.HasSuffix(before, ":") || before == "" && after == "" || slices.Contains(programs, program)
}

// Completing returns a Printer that passes every command that stands alone through complete. A command in a nested
// message passes once for each level.
func (p *Printer) Completing(complete func(command string) string) *Printer {
	return &Printer{lang: p.lang, catalog: p.catalog, marked: p.marked, complete: &complete}
}

func editCommands(text string, edit func(string) string) string {
	done := ""
	for {
		before, after, found := strings.Cut(text, commandEnds)
		if !found {
			return done + text
		}
		if lead, marked, ok := strings.Cut(before, commandBegins); ok && standsAlone(done+lead, marked, after) {
			before = lead + commandBegins + edit(marked)
		}
		done, text = done+before+commandEnds, after
	}
}
