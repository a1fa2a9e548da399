package pinned

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

const modulePrefix = "github.com/novatui/novatui/"

// Source finds string constants in the module's source, because reflection cannot list them.
type Source struct {
	t        *testing.T
	root     string
	packages map[string][]constant
}

type constant struct{ typeName, value string }

// OpenSource returns the source of the module in the directory root.
func OpenSource(t *testing.T, root string) Source { return Source{t, root, map[string][]constant{}} }

// ListJSONValues returns a line `PATH "VALUE"` for each constant of each named string type in the JSON of a type.
func (s Source) ListJSONValues(path string, typ reflect.Type) (lines []string) {
	for _, f := range listFields(path, typ, nil) {
		dir, ours := strings.CutPrefix(f.typ.PkgPath(), modulePrefix)
		if !ours || f.typ.Kind() != reflect.String {
			continue
		}
		for _, c := range s.readConstants(dir) {
			if c.typeName == f.typ.Name() {
				lines = append(lines, f.path+" "+c.value)
			}
		}
	}
	return lines
}

func (s Source) readConstants(dir string) []constant {
	if known, ok := s.packages[dir]; ok {
		return known
	}
	paths, _ := filepath.Glob(filepath.Join(s.root, dir, "*.go")) // Without files, the pinned values are reported as gone.
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			if block, ok := declaration.(*ast.GenDecl); ok && block.Tok == token.CONST {
				s.packages[dir] = append(s.packages[dir], listStrings(block)...)
			}
		}
	}
	return s.packages[dir]
}

func listStrings(block *ast.GenDecl) (all []constant) {
	for _, spec := range block.Specs {
		spec, _ := spec.(*ast.ValueSpec) // A const block has no others.
		var typeName string
		if name, ok := spec.Type.(*ast.Ident); ok {
			typeName = name.Name
		}
		for _, value := range spec.Values {
			if literal, ok := value.(*ast.BasicLit); ok && literal.Kind == token.STRING && literal.Value != `""` {
				all = append(all, constant{typeName, literal.Value})
			}
		}
	}
	return all
}
