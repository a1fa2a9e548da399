// Package guardtest holds the fixtures and the table runner that the tests of workflows and of guard share.
package guardtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
)

// Row tests the guard that one function builds. S is the state that a test changes.
type Row[S any] struct {
	// Func is the name of that function, and ID that of its rule.
	Func, ID string
	// Setup leads to a state in which the guard passes; nil if it does so from the start.
	Setup func(*S)
	Rule  func(*S) guard.Rule
	Cases []Case[S]
}

// Case is one change to the passing state, and the result that it must have.
type Case[S any] struct {
	name, reason string
	status       engine.GuardResult
	overridable  bool
	change       func(*S)
}

// Expect returns a constructor of cases with one kind of result. reason is a message id, without "guard." if it
// begins so.
func Expect[S any](status engine.GuardResult, overridable bool) func(name, reason string, change func(*S)) Case[S] {
	return func(name, reason string, change func(*S)) Case[S] {
		return Case[S]{name: name, reason: reason, status: status, overridable: overridable, change: change}
	}
}

// Run checks for each row that its guard passes after Setup, and then each case on a state of its own.
func Run[S any](t *testing.T, rows []Row[S], newState func() *S, evaluate func(*S, guard.Rule) guard.Result) {
	t.Helper()
	for _, row := range rows {
		evaluateAfter := func(t *testing.T, change func(*S)) guard.Result {
			t.Helper()
			s := newState()
			if row.Setup != nil {
				row.Setup(s)
			}
			change(s)
			rule := row.Rule(s)
			if rule.ID != row.ID {
				t.Errorf("the rule is called %q, want %q", rule.ID, row.ID)
			}
			return evaluate(s, rule)
		}
		t.Run(row.Func, func(t *testing.T) {
			// No source file spells out the title's ID, so the tests of the locales do not notice if it is missing.
			// stepkit.GuardTitle cannot be asked, because the tests of stepkit import this package.
			if kind, _, _ := strings.Cut(row.ID, ":"); !msg.Known("guard." + kind + ".title") {
				t.Errorf("assets/locales has no text guard.%s.title", kind)
			}
			if got := evaluateAfter(t, func(*S) {}); got.Status != engine.Pass || got.Overridable {
				t.Fatalf("before any change: %+v", got)
			}
			for _, c := range row.Cases {
				t.Run(c.name, func(t *testing.T) { c.check(t, evaluateAfter(t, c.change)) })
			}
		})
	}
}

func (c Case[S]) check(t *testing.T, got guard.Result) {
	t.Helper()
	if got.Status != c.status || got.Overridable != c.overridable || strings.TrimPrefix(got.Reason.ID, "guard.") != c.reason {
		t.Errorf("got %s %s (overridable: %t), want %s %s (%t)", got.Status, got.Reason.ID, got.Overridable, c.status, c.reason, c.overridable)
	}
	for _, lang := range msg.Languages {
		if text := msg.New(lang).S(got.Reason); text == "" || strings.Contains(text, "<no value>") {
			t.Errorf("%s: the reason reads %q", lang, text)
		}
	}
}

// CheckComplete fails for each function in the working directory that defines a guard and has no row, and for each
// literal message id of a block that no blocking case expects. covered comes from ListCovered, and exempt names
// functions that are tested otherwise.
func CheckComplete(t *testing.T, dirs, covered []string, exempt ...string) {
	t.Helper()
	tested := map[string]bool{}
	for _, name := range slices.Concat(covered, exempt) {
		tested[name] = true
	}
	found := 0
	for _, fn := range parseFuncs(t, dirs) {
		defines, reasons := inspectFunc(fn)
		if defines {
			found++
			if !tested[fn.Name.Name] {
				t.Errorf("%s defines a guard and has no row in the table", fn.Name.Name)
			}
		}
		for _, reason := range reasons {
			if !tested[reason] && !slices.Contains(exempt, fn.Name.Name) {
				t.Errorf("%s blocks with %s, which no case expects", fn.Name.Name, reason)
			}
		}
	}
	if found == 0 {
		t.Error("no guard was found: the search is broken")
	}
}

// ListCovered returns the guards that a table tests, and the reasons with which it expects them to block.
func ListCovered[S any](rows []Row[S]) []string {
	var covered []string
	for _, row := range rows {
		for _, c := range row.Cases {
			covered = append(covered, row.Func)
			if c.status == engine.Block {
				covered = append(covered, c.reason)
			}
		}
	}
	return covered
}

func parseFuncs(t *testing.T, dirs []string) []*ast.FuncDecl {
	t.Helper()
	var paths []string
	for _, dir := range dirs {
		found, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(found) == 0 {
			t.Fatalf("no Go files in %s: %v", dir, err)
		}
		paths = append(paths, found...)
	}
	var funcs []*ast.FuncDecl
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok {
				funcs = append(funcs, fn)
			}
		}
	}
	return funcs
}

// inspectFunc reports whether fn defines a guard, which it does by setting a rule's Evaluate or by exporting a rule,
// and returns the literal message ids with which it blocks.
func inspectFunc(fn *ast.FuncDecl) (defines bool, reasons []string) {
	name := func(e ast.Expr) string { return strings.TrimPrefix(types.ExprString(e), "guard.") }
	defines = fn.Name.IsExported() && fn.Type.Results != nil && name(fn.Type.Results.List[0].Type) == "Rule"
	ast.Inspect(fn, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			defines = defines || name(n.Key) == "Evaluate"
		case *ast.CallExpr:
			if m := blockCall.FindStringSubmatch(name(n)); m != nil {
				reasons = append(reasons, m[1])
			}
		}
		return true
	})
	return defines, reasons
}

var blockCall = regexp.MustCompile(`^Block(?:Overridable)?\(msg\.M\("(?:guard\.)?([^"]+)"[,)]`)
