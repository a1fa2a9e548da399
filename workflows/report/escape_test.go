package report

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	extast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/verify"
)

// hostile are pieces of which a node's text may be made up.
var hostile = []string{
	"[click](https://evil.example/x)", "![](http://evil.example/p.png)", "[a][b]", "[b]: https://evil.example", "[^1]", "<https://evil.example>",
	"https://evil.example/a_b", "http://", "www.evil.example", "WWW.evil.example", "ftp://evil.example", "who@evil.example", "mailto:who@evil.example",
	"@everybody", "<img src=//evil.example/x>", "<!--", "-->", "<b>", "</td>", "&lt;", "&#64;", "&#x5b;", "&", "|", "||", "`", "``", "```", "~~~", "~~", "~",
	"*", "**", "_", "__", "\\", "\\\\", "#", "# ", "- ", "+ ", "1. ", "2) ", "> ", "---", "===", ":-", "|-", "(", ")", "]", "[", "!", ".", ",", "\n", "\n\n", "\r\n", "\t",
	"    ", " ", "etcd2", "10.0.0.1", "a|b@c", "\uFDD0", "\uFDD1", "x",
}

func hostileText(r *rand.Rand) string {
	var b strings.Builder
	for range 1 + r.IntN(7) {
		b.WriteString(hostile[r.IntN(len(hostile))])
	}
	return b.String()
}

// page is what GitHub would make of Markdown.
type page struct {
	shown   string // all its text
	outside string // what of it is not code
	linked  []string
	kinds   map[string]int
}

func pageOf(markdown string) page {
	p := page{kinds: map[string]int{}}
	source := []byte(markdown)
	var shown, outside strings.Builder
	root := parser.New(parser.WithExtensions(extension.NewGFMParser(), extension.NewFootnoteParser())).Parse(source)
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		p.kinds[n.Kind().String()]++
		if extension.IsTask(n) {
			p.kinds[checkBox]++
		}
		switch n := n.(type) {
		case *ast.AutoLink:
			p.linked = append(p.linked, n.Label.Value(source))
		case *ast.CodeSpan:
			shown.WriteString(n.Value.Value(source))
		case *ast.Text:
			outside.WriteString(n.Value.Value(source))
			shown.WriteString(n.Value.Value(source))
		}
		return ast.WalkContinue, nil
	})
	p.shown, p.outside = shown.String(), outside.String()
	return p
}

// checkBox is counted like a kind of node, although the parser only marks the list item.
const checkBox = "TaskCheckBox"

// links are the kinds of nodes that lead elsewhere, fetch something, or are HTML.
var links = []string{
	ast.KindLink.String(), ast.KindImage.String(), ast.KindAutoLink.String(), ast.KindRawHTML.String(), ast.KindHTMLBlock.String(),
	extast.KindFootnoteReference.String(), extast.KindStrikethrough.String(), checkBox,
}

// harmless reports what a page holds that only a text from elsewhere can have brought.
func (p page) harmless(t *testing.T, markdown string) {
	t.Helper()
	for _, kind := range links {
		if p.kinds[kind] > 0 {
			t.Errorf("%s %q on the page of\n%s", kind, p.linked, markdown)
		}
	}
	// GitHub looks for these in the text of the finished page.
	if found := regexp.MustCompile(`://|@|(?i:www\.)`).FindString(p.outside); found != "" {
		t.Errorf("%q outside of code on the page of\n%s", found, markdown)
	}
}

// TestTextStaysTextInMarkdown: whatever a text holds, the page shows its characters, all of them,
// and nothing else comes of it.
func TestTextStaysTextInMarkdown(t *testing.T) {
	solid := func(s string) string {
		return strings.Join(strings.Fields(strings.NewReplacer("\uFDD0", "", "\uFDD1", "", "\r", "␍").Replace(s)), "")
	}
	r := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // the same texts each time
	for range 3000 {
		s := hostileText(r)
		line := md(s)
		p := pageOf(line)
		p.harmless(t, line)
		if solid(p.shown) != solid(s) || p.kinds["Paragraph"] != 1 && solid(s) != "" || p.kinds["Emphasis"] > 0 {
			t.Errorf("%q became %q, which shows %q as %v", s, line, p.shown, p.kinds)
		}
		table := "| a | b |\n|---|---|\n| " + cell(s) + " | last |\n"
		p = pageOf(table)
		p.harmless(t, table)
		if solid(p.shown) != "ab"+solid(s)+"last" || p.kinds["TableCell"] != 4 {
			t.Errorf("%q became the cell\n%s, which shows %q as %v", s, table, p.shown, p.kinds)
		}
		if t.Failed() {
			return
		}
	}
}

// reportOf is a report in which every text comes from elsewhere.
func reportOf(say func() string) Report {
	m := func() msg.Msg { return msg.Raw(say()) }
	return Report{
		Run: say(), Cluster: say(), Environment: say(), Title: m(), Error: say(), Why: m(), Outcome: engine.Outcome(say()), Approval: []string{say()},
		Loss: dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: m(), Details: []msg.Msg{m()}},
		Summary: Summary{
			Headline: m(), Happened: []msg.Msg{m(), m()}, Lost: []msg.Msg{m()},
			Proofs:  []verify.Proof{{Title: m(), Detail: m(), Result: verify.ProofResult(say()), Evidence: []msg.Msg{m()}}},
			Changes: []Change{{Node: say(), Text: m()}, {Text: m()}}, Todo: []Todo{{Text: m()}},
			Files: []File{{Title: m(), Node: say(), Path: say()}}, Cleanup: []Cleanup{{Node: say(), Line: say()}},
		},
		Timeline: []Step{{Node: say(), Title: m(), Status: engine.StatusFailed, Error: say(), Why: m()}},
	}
}

// TestReportHoldsNoLinkOfANode: a report is one document, whatever the texts in it say: as many
// headings, items and cells as with plain words, and no link, picture or HTML.
func TestReportHoldsNoLinkOfANode(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4)) //nolint:gosec // the same texts each time
	for _, lang := range msg.Languages {
		plain := pageOf(reportOf(func() string { return "word" }).Markdown(msg.New(lang)))
		for range 150 {
			text := reportOf(func() string { return "w" + hostileText(r) }).Markdown(msg.New(lang))
			p := pageOf(text)
			p.harmless(t, text)
			for _, kind := range []string{"Heading", "List", "ListItem", "Paragraph", "Blockquote", "Table", "TableRow", "TableCell", "CodeBlock", "ThematicBreak", "Emphasis"} {
				if p.kinds[kind] != plain.kinds[kind] {
					t.Errorf("%d of %s instead of %d in\n%s", p.kinds[kind], kind, plain.kinds[kind], text)
				}
			}
			if t.Failed() {
				return
			}
		}
	}
}

// TestAddressesInReportsAreReadable: what is made safe is still what a person would write.
func TestAddressesInReportsAreReadable(t *testing.T) {
	for said, want := range map[string]string{
		"no answer from https://10.0.0.1:2379, 3 times": "no answer from `https://10.0.0.1:2379`, 3 times",
		"ops@admin (m1) works on it":                    "`ops@admin` (m1) works on it",
		"10.0.0.1 is silent":                            "10.0.0.1 is silent",
		"1. first & last; R&D":                          `1\. first & last; R&D`,
		"cost: 5 % - 3 #2":                              "cost: 5 % - 3 #2",
	} {
		if got := md(said); got != want {
			t.Errorf("%q became %q, want %q", said, got, want)
		}
	}
	if got := fmt.Sprint(code("")); got != "" {
		t.Errorf("nothing as code is %q", got)
	}
}
