// Package pinned lets tests pin what novatui has promised, in lists that may only grow.
package pinned

import (
	"cmp"
	"encoding"
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("golden-update", false, "add new lines to the pinned lists")

// Require fails if a line of the file at path is not among the current ones. It returns the file's lines.
func Require(t *testing.T, path string, current []string) []string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	promised := strings.FieldsFunc(string(content), func(r rune) bool { return r == '\n' })
	for _, line := range subtract(promised, current) {
		t.Errorf("promised in %s, and gone: %s", path, line)
	}
	return promised
}

// Check is Require, and also fails if the file lacks a current line.
// With -golden-update it adds new lines to the file. It never removes one.
func Check(t *testing.T, path string, current []string) {
	t.Helper()
	promised := Require(t, path, current)
	added := subtract(current, promised)
	switch {
	case len(added) == 0:
	case *update:
		all := slices.Compact(slices.Sorted(slices.Values(append(promised, added...))))
		if err := os.WriteFile(path, []byte(strings.Join(all, "\n")+"\n"), 0o600); err != nil { //nolint:gosec // a test names the file
			t.Fatal(err)
		}
	default:
		t.Errorf("not in %s; make golden adds them, and then they are promised:\n%s", path, strings.Join(added, "\n"))
	}
}

func subtract(from, lines []string) []string {
	set := map[string]bool{}
	for _, line := range lines {
		set[line] = true
	}
	return slices.DeleteFunc(slices.Clone(from), func(line string) bool { return set[line] })
}

// ListJSONFields returns a line "PATH KIND" for each value in the JSON of a type. A type that marshals itself is one value.
func ListJSONFields(path string, typ reflect.Type) (lines []string) {
	for _, f := range listFields(path, typ, nil) {
		lines = append(lines, f.path+" "+f.kind)
	}
	return lines
}

// jsonField is a value in JSON that has no fields or elements.
type jsonField struct {
	path, kind string
	typ        reflect.Type
}

func listFields(path string, typ reflect.Type, parents []reflect.Type) (fields []jsonField) {
	switch kind := typ.Kind(); {
	case kind == reflect.Pointer:
		return listFields(path, typ.Elem(), parents)
	case typ.Implements(reflect.TypeFor[json.Marshaler]()), typ.Implements(reflect.TypeFor[encoding.TextMarshaler]()), slices.Contains(parents, typ):
		return []jsonField{{path, "value", typ}}
	case kind == reflect.Slice, kind == reflect.Array:
		return listFields(path+"[]", typ.Elem(), parents)
	case kind == reflect.Map:
		return listFields(path+".*", typ.Elem(), parents)
	case kind >= reflect.Int && kind <= reflect.Float64:
		return []jsonField{{path, "number", typ}}
	case kind != reflect.Struct:
		return []jsonField{{path, kind.String(), typ}}
	}
	for field := range typ.Fields() {
		switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case field.Anonymous && name == "":
			fields = append(fields, listFields(path, field.Type, append(parents, typ))...)
		case field.IsExported() && name != "-":
			fields = append(fields, listFields(path+"."+cmp.Or(name, field.Name), field.Type, append(parents, typ))...)
		}
	}
	return fields
}
