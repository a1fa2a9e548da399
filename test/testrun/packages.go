package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// testPackage is a directory with tests.
type testPackage struct {
	dir   string
	files []string
	// tests include the fuzz tests and examples.
	tests []test
	// readsTree means that its tests run go or git, whose inputs go test's cache does not notice.
	readsTree bool
	// isConcurrent means that its code starts goroutines, or guards against those of its callers.
	isConcurrent bool
	// hasTiers means that it may run more than make test does.
	hasTiers bool
}

type test struct {
	name       string
	needsHosts bool
	// isSlow means that it asks for a tier in its own body.
	isSlow bool
}

var (
	testName    = regexp.MustCompile(`^(Test|Fuzz|Example)($|\P{Ll})`)
	treeReader  = regexp.MustCompile(`labtest\.(Build|Program)|testkit\.(Build|Export)Commit|Command\w*\(.*"(go|git)"`)
	tierReader  = regexp.MustCompile(`/(labtest|scripttest)"|^//go:build e2e`)
	concurrency = regexp.MustCompile(`\tgo \w|\.Go\(|remote\.Each\(|sync\.(RW)?Mutex`)
)

// listPackages reads the sources, because go test -list would link every package and run its TestMain.
func (t tree) listPackages(ctx context.Context, flags ...string) (packages []testPackage, err error) {
	args := slices.Concat([]string{"list", "-json=ImportPath,Dir,Module,GoFiles,TestGoFiles,XTestGoFiles"}, flags, []string{"./..."})
	out, err := t.readOutput(ctx, "go", args...)
	if err != nil {
		return nil, err
	}
	for list := json.NewDecoder(strings.NewReader(out)); list.More(); {
		var listed struct {
			ImportPath, Dir                    string
			Module                             struct{ Path string }
			GoFiles, TestGoFiles, XTestGoFiles []string
		}
		if err := list.Decode(&listed); err != nil {
			return nil, fmt.Errorf("reading the list of packages: %w", err)
		}
		p := testPackage{dir: strings.TrimPrefix(listed.ImportPath, listed.Module.Path+"/"), files: slices.Concat(listed.TestGoFiles, listed.XTestGoFiles)}
		for _, file := range slices.Concat(listed.GoFiles, p.files) {
			if err := p.addFile(filepath.Join(listed.Dir, file)); err != nil {
				return nil, fmt.Errorf("listing the tests of %s: %w", p.dir, err)
			}
		}
		if len(p.tests) > 0 {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

func (p *testPackage) addFile(path string) error {
	source, err := os.ReadFile(path) //nolint:gosec // go list names it.
	if err != nil {
		return err
	}
	p.readsTree = p.readsTree || treeReader.Match(source)
	p.hasTiers = p.hasTiers || tierReader.Match(source)
	if !strings.HasSuffix(path, "_test.go") {
		p.isConcurrent = p.isConcurrent || concurrency.Match(source)
		return nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		return fmt.Errorf("parsing: %w", err)
	}
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if ok && f.Recv == nil && testName.MatchString(f.Name.Name) && f.Name.Name != "TestMain" {
			p.tests = append(p.tests, test{
				name: f.Name.Name, needsHosts: bytes.HasPrefix(source, []byte("//go:build e2e")),
				isSlow: bytes.Contains(source[f.Pos()-file.FileStart:f.End()-file.FileStart], []byte("labtest.Only")),
			})
		}
	}
	return nil
}

func findTest(packages []testPackage, dir, name string) (found test, exists bool) {
	for _, p := range packages {
		if i := slices.IndexFunc(p.tests, func(t test) bool { return t.name == name }); p.dir == dir && i >= 0 {
			return p.tests[i], true
		}
	}
	return found, false
}
