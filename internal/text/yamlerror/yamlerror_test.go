package yamlerror

import (
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v4"
)

func locate(text string) (Problem, bool) {
	var into struct{ A struct{ B, C int } }
	err := yaml.Unmarshal([]byte(text), &into)
	if err == nil {
		return Problem{}, false
	}
	return Locate(err, []byte(text)), true
}

func TestProblemsHaveTheirLine(t *testing.T) {
	for text, want := range map[string]Problem{
		"{":                         {Line: 1},
		"a: {\n":                    {Line: 1},
		"a:\n  b: 1\n  c: x\n":      {Line: 3},
		"a:\r\n  b: 1\r\n c: 2\r\n": {Line: 3},
		"a:\n\tb: 1\n":              {Line: 2, IsTab: true},
		"a:\n  b: 1\n\tc: 2\n":      {Line: 3, IsTab: true},
		"a:\n  b: 1\n \tc: 2\n":     {Line: 3, IsTab: true},
	} {
		if got, _ := locate(text); got.Line != want.Line || got.IsTab != want.IsTab || got.Message == "" {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	}
}

func FuzzLocate(f *testing.F) {
	for _, seed := range []string{"\xff", "a: *x", "a:\r\r\r{", "a: \"\n\n", "\n\n\x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, failed := locate(text); failed && (got.Line < 1 || got.Line > strings.Count(text, "\n")+1) {
			t.Errorf("%q has no line %d", text, got.Line)
		}
	})
}
