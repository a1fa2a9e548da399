package msg

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

func formatBlocks(text string) string {
	var lines []string
	for _, b := range Split(markCommands(text)) {
		if b.Command {
			b.Text = "$ " + b.Text
		}
		lines = append(lines, Unmarked(b.Text))
	}
	return strings.Join(lines, "\n")
}

func TestSplitSetsCommandsApart(t *testing.T) {
	for text, want := range map[string]string{
		"Remove it: `etcdctl member remove a1`. Then rejoin.":    "Remove it:\n$ etcdctl member remove a1\nThen rejoin.",
		"Roll back (`novatui rollback r1`) and diagnose (again)": "Roll back:\n$ novatui rollback r1\nand diagnose (again)",
		"Install: `apt-get install x` (or: `dnf install x`).":    "Install:\n$ apt-get install x\nor:\n$ dnf install x",
		"Go on with `novatui resume`.":                           "Go on with\n$ novatui resume",
		"`novatui diagnose` says why; add `--name x`.":           "novatui diagnose says why; add --name x.",
		"The node shows `rm -rf /`, which is wrong.":             "The node shows rm -rf /, which is wrong.",
		"Decrypt it:\n`age -d  'a  b'`":                          "Decrypt it:\n$ age -d  'a  b'",
		"one\n\ntwo":                                             "one\n\ntwo",
	} {
		if got := formatBlocks(text); got != want {
			t.Errorf("%s\ngot\n%s\nwant\n%s", text, got, want)
		}
	}
}

func TestSplitLosesNoWord(t *testing.T) {
	parts := []string{"a", "b ", " ", ":", "(", ")", ".", "\n", commandBegins, commandEnds, "novatui plan x1 "}
	letters := func(s string) string { return regexp.MustCompile(`[^a-z0-9]`).ReplaceAllString(s, "") }
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		text, got := "", ""
		for range random.IntN(16) {
			text += parts[random.IntN(len(parts))]
		}
		for _, b := range Split(text) {
			got += b.Text
		}
		if letters(got) != letters(text) {
			t.Fatalf("%q became %q", text, got)
		}
	}
}

// withoutValues are the texts whose commands need a value that novatui cannot know.
var withoutValues = map[string]string{
	"explain.file.cr":             "the text has no argument for it",
	"explain.file.tar":            "the text has no argument for it",
	"explain.file.journal":        "the text has no argument for it",
	"explain.file.large":          "the text has no argument for it",
	"explain.file.reversed-large": "the text has no argument for it",
	"explain.do.restore-own":      "the text has no argument for it",
	"recover.restore.talos":       "the files do not have the nodes' addresses",
	"fetch.hint.kopia":            "the bucket is in no fact",
	"openshift.theirs.renew":      "one text for all nodes",
	"openshift.theirs.join":       "the names of Machine objects are not read",
	"openshift.theirs.readdress":  "one text for all nodes",
	"openshift.todo.ovn":          "a pattern for every worker",
}

var (
	placeholder = regexp.MustCompile(`(^|[\s:=/-])(ID|NODE|NAME|FILE|PATH|DIR|RUN|SOURCE|CLUSTER|NAMESPACE|HOST|BUCKET|URL|IP|\p{Cyrillic}+)($|[\s:/])|…|<[a-zA-Z -]+>`)
	argument    = regexp.MustCompile(`\.([a-z_]+)\b`)
)

// TestCommandsOfTheCatalogueCanBePasted renders every text, and passes its commands to the shell's parser.
func TestCommandsOfTheCatalogueCanBePasted(t *testing.T) {
	commands := map[string]string{}
	for _, lang := range Languages {
		pr := New(lang).Marked()
		for id, template := range messagesOf(t, lang) {
			m := Msg{ID: id, Args: Args{}}
			for _, name := range argument.FindAllStringSubmatch(fmt.Sprint(template), -1) {
				m.Args[name[1]] = "value1"
			}
			m.Args["n"] = 2
			for _, b := range Split(pr.S(m)) {
				if b.Command && withoutValues[id] == "" {
					commands[b.Text] = lang + ": " + id
				}
			}
		}
	}
	if len(commands) < 50 {
		t.Fatalf("only %d commands were found", len(commands))
	}
	for command, where := range commands {
		if found := placeholder.FindString(command); found != "" {
			t.Errorf("%s: placeholder %q in: %s", where, found, command)
		}
		if strings.TrimRight(command, ".,;:") != command {
			t.Errorf("%s: punctuation after: %s", where, command)
		}
		if out, err := exec.CommandContext(t.Context(), "sh", "-n", "-c", command).CombinedOutput(); err != nil {
			t.Errorf("%s: %s: %s", where, command, out)
		}
	}
}
