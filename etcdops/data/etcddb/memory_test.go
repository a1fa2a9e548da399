package etcddb

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

func TestMemoryGivesWhatAReadingWould(t *testing.T) {
	t.Parallel()
	whole := saved(sample(t))
	for name, content := range map[string][]byte{
		"snapshot.db": whole, "copied.db": sample(t), "a.db.gz": gzipped(t, whole), "a.tar.gz": tarred(t, entry{"opt/a.db", whole}),
		"twice.zip": zipped(t, entry{"a", whole}, entry{"b", whole}), "torn.db": whole[:len(whole)/2],
	} {
		dir, root := t.TempDir(), t.TempDir()
		file := filepath.Join(dir, name)
		lay(t, file, content)
		plain, remembering := Local{Root: root}, Local{Root: root, Memory: new(Memory)}
		want, err := plain.Inspect(t.Context(), file)
		testkit.Must(t, err)
		listed := plain.Search(t.Context(), []string{dir}, nil)
		for range 2 {
			if got := remembering.Search(t.Context(), []string{dir}, nil); len(got.Copies) != 1 || got.Copies[0].Condition != listed.Copies[0].Condition || got.Copies[0].Path != listed.Copies[0].Path {
				t.Errorf("%s: found %+v, want %+v", name, got, listed)
			}
			if got, err := remembering.Inspect(t.Context(), file); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %+v, %v, want %+v", name, got, err, want)
			}
		}
	}
}

func TestMemoryLastsUntilAFileChanges(t *testing.T) {
	t.Parallel()
	content, file := saved(sample(t)), filepath.Join(t.TempDir(), "snapshot.db")
	local, then := Local{Root: t.TempDir(), Memory: new(Memory)}, time.Now().Add(-time.Hour)
	inspectAt := func(content []byte, modified time.Time) Problem {
		t.Helper()
		testkit.Must(t, os.WriteFile(file, content, 0o600), os.Chtimes(file, modified, modified))
		x, err := local.Inspect(t.Context(), file)
		testkit.Must(t, err)
		return x.Problem
	}
	corrupt := slices.Clone(content)
	corrupt[len(corrupt)-1]++
	got := []Problem{inspectAt(content, then), inspectAt(corrupt, then), inspectAt(corrupt, then.Add(time.Second))}
	if want := []Problem{"", "", ProblemHash}; !slices.Equal(got, want) {
		t.Errorf("the problems are %q, want %q: only a file with another time is read again", got, want)
	}
}
