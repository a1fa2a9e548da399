package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/novatui/novatui/test/testkit"
)

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```[a-z]*\n(.*?)^ *```")
	// inlineCommand leaves out a placeholder for the command itself, as in `novatui COMMAND --help`.
	inlineCommand = regexp.MustCompile("`(novatui [a-z-][^`]*)`")
	callsNovatui  = regexp.MustCompile(`(^|\s)novatui\s`)
)

// manualExample is a command that a page shows after a prompt, with the output that it quotes.
type manualExample struct{ page, command, output string }

// thisManual is the root of the repository.
const thisManual = "../.."

// exportLastManual returns a root with the pages of the last release.
func exportLastManual(t *testing.T) string {
	t.Helper()
	return testkit.ExportCommit(t, testkit.LastRelease, "README.md", "docs")
}

// readManual returns the text of the README and of each page for users, by its path below root.
func readManual(t *testing.T, root string) map[string]string {
	t.Helper()
	pages := map[string]string{"README.md": read(t, root+"/README.md")}
	testkit.Must(t, fs.WalkDir(os.DirFS(root), "docs", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") && !strings.HasPrefix(path, "docs/dev/") {
			pages[path] = read(t, root+"/"+path)
		}
		return err
	}))
	return pages
}

// listExamples returns the examples in a page's code blocks, and the blocks without a prompt that call novatui.
func listExamples(page, text string) (examples []manualExample, scripts []string) {
	for _, block := range fencedBlock.FindAllStringSubmatch(text, -1) {
		parts := strings.Split("\n"+block[1], "\n$ ")
		if len(parts) == 1 && callsNovatui.MatchString(block[1]) {
			scripts = append(scripts, block[1])
		}
		for _, part := range parts[1:] {
			command, output, _ := strings.Cut(part, "\n")
			examples = append(examples, manualExample{page, command, output})
		}
	}
	return examples, scripts
}

// listCalls returns the arguments of each call of novatui in a shell script.
func listCalls(script string) ([][]string, error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return nil, fmt.Errorf("not a shell command: %w", err)
	}
	var calls [][]string
	for node := range syntax.Preorder(file) {
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 0 && call.Args[0].Lit() == "novatui" {
			args, err := expand.Fields(nil, call.Args[1:]...)
			if err != nil {
				return nil, fmt.Errorf("expanding the arguments: %w", err)
			}
			calls = append(calls, args)
		}
	}
	return calls, nil
}

// parseCall returns why the command line rejects the arguments. A mention in a sentence may leave out the operands.
func parseCall(args []string, isMention bool) error {
	root := newRoot(&program{})
	root.InitDefaultHelpCmd()
	cmd, rest, err := root.Find(args)
	if err == nil {
		err = cmd.ParseFlags(rest)
	}
	switch {
	case errors.Is(err, pflag.ErrHelp):
		return nil
	case err != nil:
		return err
	case isMention && cmd.Flags().NArg() == 0:
		return nil
	case takesWord(cmd) && cmd.Flags().NArg() > 0 && !slices.Contains(cmd.ValidArgs, cmd.Flags().Arg(0)):
		return fmt.Errorf("%s does not know %s", cmd.CommandPath(), cmd.Flags().Arg(0))
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

// takesWord reports whether a command's operand is one of a fixed list, which the command checks only when it runs.
func takesWord(cmd *cobra.Command) bool {
	hasPlaceholder := cmd.Use != strings.ToLower(cmd.Use)
	return len(cmd.ValidArgs) > 0 || cmd.HasSubCommands() && !hasPlaceholder
}

// parseScript returns why a call of novatui in a script would be rejected.
func parseScript(script string, isMention bool) error {
	calls, err := listCalls(script)
	for _, args := range calls {
		err = errors.Join(err, parseCall(args, isMention))
	}
	return err
}

func TestManualCommandsAreAccepted(t *testing.T) { requireAccepted(t, thisManual) }

func TestManualOfTheLastReleaseIsAccepted(t *testing.T) { requireAccepted(t, exportLastManual(t)) }

func requireAccepted(t *testing.T, root string) {
	t.Helper()
	count := 0
	for page, text := range readManual(t, root) {
		check := func(script string, isMention bool) {
			count++
			if err := parseScript(script, isMention); err != nil {
				t.Errorf("%s: %s: %v", page, script, err)
			}
		}
		examples, scripts := listExamples(page, text)
		for _, e := range examples {
			check(e.command, false)
		}
		for _, script := range scripts {
			check(script, false)
		}
		for _, mention := range inlineCommand.FindAllStringSubmatch(fencedBlock.ReplaceAllString(text, ""), -1) {
			check(strings.ReplaceAll(mention[1], "\n", " "), true)
		}
	}
	if count < 100 {
		t.Errorf("only %d commands were found", count)
	}
}

func TestManualCommandsCanBeRejected(t *testing.T) {
	for _, script := range []string{
		"novatui restor x", "novatui restore --replai", "novatui snapshot verfy x", "novatui undelete", "novatui defrag now", "novatui plan restor",
		"(cd x && novatui status --brief | head)", "novatui explain 'open",
	} {
		if parseScript(script, false) == nil {
			t.Errorf("%s is accepted", script)
		}
	}
}

// variableParts match what differs between two labs, each with the text that replaces it.
var variableParts = []struct {
	pattern *regexp.Regexp
	with    string
}{
	// The manual leaves out the progress that a terminal shows.
	{regexp.MustCompile(`Reading snapshots and data directories [^.]*\. |\pL+ \[[# ]*\] \d+% ?`), ""},
	{regexp.MustCompile(`\d{8}-\d{6}(-[a-z]+-[0-9a-f]{4})?`), "TAG"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d([ _T][\d:]{6,}(\.\d+)?Z?)?|\b\d\d-\d\d \d\d:\d\d|\b\d\d:\d\d:\d\d`), "TIME"},
	{regexp.MustCompile(`\b(\d+m ?)?[\d.]+m?s\b`), "DURATION"},
	{regexp.MustCompile(`\b[\d.]+ [kMG]B\b`), "SIZE"},
	{regexp.MustCompile(`\b3\.\d+\.\d+\b`), "VERSION"},
	{regexp.MustCompile(`\blog:\d+`), "log:LINE"},
	// Any member may lead, and a snapshot may be taken from any.
	{regexp.MustCompile(`healthy yes`), "healthy -"},
	{regexp.MustCompile(`(Taken from |snapshot \()master-\d`), "${1}NODE"},
}

// normalizeOutput returns a text without its line breaks and its variable parts.
func normalizeOutput(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	for _, part := range variableParts {
		text = part.pattern.ReplaceAllString(text, part.with)
	}
	return text
}

// findMisquote returns the first part of a quotation that the output lacks, or has elsewhere. "…" stands for any text.
func findMisquote(quoted, output string) (part string, found bool) {
	parts, rest := strings.Split(quoted, "…"), normalizeOutput(output)
	for i, part := range parts {
		part = normalizeOutput(part)
		isMisplaced := i == 0 && !strings.HasPrefix(rest, part) || i == len(parts)-1 && !strings.HasSuffix(rest, part)
		_, after, ok := strings.Cut(rest, part)
		if !ok || isMisplaced {
			return part, true
		}
		rest = after
	}
	return "", false
}

func TestManualQuotationsAreCompared(t *testing.T) {
	const output = "Run 20270105-150000-rejoin-ab12\nRevision 449, 5.4 MB,\nin 7.5s.\nDone."
	right := []string{"Run 20261229-062405-rejoin-27a2 Revision 449, 5.3 MB, in 14s. Done.", "…\nRevision 449, …\nDone."}
	wrong := []string{"…Revision 386…", "…Done.…Revision…", "Revision 449…", "…Revision 449,"}
	for _, quoted := range slices.Concat(right, wrong) {
		if _, found := findMisquote(quoted, output); found != slices.Contains(wrong, quoted) {
			t.Errorf("%q: a misquotation was found: %t", quoted, found)
		}
	}
}
