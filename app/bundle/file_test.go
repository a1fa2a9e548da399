package bundle

import (
	"archive/zip"
	"encoding/binary"
	"encoding/json"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/planning"
)

func readContent(t *testing.T, content string) (*Bundle, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "bundle")
	testkit.Must(t, os.WriteFile(path, []byte(content), 0o600))
	return Read(t.Context(), path)
}

func zipFiles(t *testing.T, contents ...string) string {
	t.Helper()
	var packed strings.Builder
	archive := zip.NewWriter(&packed)
	for i, content := range contents {
		w, err := archive.Create(strconv.Itoa(i))
		testkit.Must(t, err)
		_, err = io.WriteString(w, content)
		testkit.Must(t, err)
	}
	testkit.Must(t, archive.Close())
	return packed.String()
}

func TestFormsOfABundle(t *testing.T) {
	plain := encode(t, newBundle("журнал"))
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+plain+"\r\n")))
	testkit.Must(t, err)
	for name, content := range map[string]string{
		"UTF-16": string(wide), "zip": zipFiles(t, "notes", plain),
		"with a later field": strings.Replace(plain, `"facts"`, `"later":[1],"facts"`, 1),
	} {
		if b, err := readContent(t, content); err != nil || encode(t, b) != plain {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := readContent(t, "```json\n"+plain+"\n```\n"); err == nil || !strings.Contains(err.Error(), "Markdown") {
		t.Errorf("in a code fence: %v", err)
	}
}

func TestRefusalsNameTheirCause(t *testing.T) {
	t.Setenv(backupfile.EnvMaxSize, "1048576")
	plain := encode(t, newBundle())
	addNodes := func(nodes string) string { return strings.Replace(plain, `"nodes":[`, `"nodes":[`+nodes, 1) }
	for i, c := range []struct{ content, want string }{
		{"a log line", "not a bundle"},
		{plain[:len(plain)/2], "truncated"},
		{strings.Replace(plain, "/v1", "/v2", 1), "upgrade novatui"},
		{encode(t, &Bundle{Schema: Schema}), "no diagnosis"},
		{zipFiles(t, plain, plain), "several"},
		{plain + strings.Repeat(" ", 2<<20), "when unpacked"},
		{zipFiles(t, plain+strings.Repeat(" ", 2<<20)), "when unpacked"},
		{addNodes(strings.Repeat("{},", maxMembers)), "exceeds a limit"},
		{addNodes(strings.Repeat("0,", maxElements)), "exceeds a limit"},
		{addNodes(strings.Repeat("[", maxDepth)), "exceeds a limit"},
	} {
		if _, err := readContent(t, c.content); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("case %d: %v, want %q", i, err, c.want)
		}
	}
}

func TestNoFieldControlsTheTerminal(t *testing.T) {
	b, err := readContent(t, encode(t, fillTexts("\x1b]0;title\a")))
	testkit.Must(t, err)
	if left := strings.Count(encode(t, b), `\u001b`); left > 0 {
		t.Errorf("%d escapes are left", left)
	}
}

// FuzzEditedBundle changes fields of real bundles, to values that no probe returns. Each is refused or judged.
func FuzzEditedBundle(f *testing.F) {
	var originals []*Bundle
	for _, path := range listReported(f) {
		b, err := Read(f.Context(), path)
		testkit.Must(f, err)
		visitAll(b, func(lines *[]nodeops.LogLine) { *lines = (*lines)[max(0, len(*lines)-10):] }) // for speed
		originals = append(originals, b)
	}
	for seed := range uint64(20) {
		f.Add(seed)
	}
	f.Add(uint64(109)) // a manifest with a huge indent
	f.Add(uint64(206)) // a node without a name
	f.Fuzz(func(t *testing.T, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // seeded, so that a failure repeats
		b, rarity := &Bundle{}, 5+random.IntN(60)
		testkit.Must(t, json.Unmarshal([]byte(encode(t, originals[random.IntN(len(originals))])), b))
		walk(reflect.ValueOf(b).Elem(), func(v reflect.Value) bool {
			if random.IntN(rarity) == 0 {
				editField(v, random)
			}
			return true
		})
		b, err := Decode([]byte(encode(t, b)))
		if err != nil {
			return
		}
		verdict, assessed := b.Diagnose()
		testkit.Must(t, testkit.Expect(verdict.State != "", "no state"))
		for _, a := range assessed {
			request := planning.Request{Procedure: a.Procedure, Nodes: a.Nodes, Gone: a.Gone}
			if saved := b.Planning.Snapshots; a.Procedure == nodeops.ProcedureRestore && len(saved) > 0 {
				request.Nodes, request.Snapshots = nil, []planning.SnapshotRef{{Node: saved[0].Node, Path: saved[0].Path}}
			}
			_, _ = b.Plan(t.Context(), request) // It may refuse, and must not panic.
		}
	})
}

func editField(v reflect.Value, random *rand.Rand) {
	switch {
	case random.IntN(2) == 0:
		v.SetZero()
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanInt():
		v.SetInt([]int64{-1, 1, math.MaxInt64, math.MinInt64}[random.IntN(4)])
	case v.Kind() == reflect.String:
		v.SetString(v.String()[:v.Len()/2] + "x")
	case v.Kind() == reflect.Slice:
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
	}
}
