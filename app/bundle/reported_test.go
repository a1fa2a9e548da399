package bundle

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

var (
	addedBundle = flag.String("add", "", "a bundle to add to testdata; see make regression")
	addedName   = flag.String("name", "", "its name there")
)

const reportedSuffix = ".json.gz"

func listReported(t testing.TB) []string {
	t.Helper()
	paths, err := filepath.Glob("testdata/*" + reportedSuffix)
	testkit.Must(t, err, testkit.Expect(len(paths) > 0, "no bundles in testdata"))
	return paths
}

// TestReportedBundles compares the diagnosis of each bundle in testdata with the line in its .want file. The bundles
// are never written again, so they also show that those of earlier versions can be read.
func TestReportedBundles(t *testing.T) {
	if *addedBundle != "" {
		addBundle(t, *addedBundle, filepath.Join("testdata", *addedName))
	}
	for _, path := range listReported(t) {
		name := strings.TrimSuffix(path, reportedSuffix)
		t.Run(filepath.Base(name), func(t *testing.T) {
			b, err := Read(t.Context(), path)
			want, wantErr := os.ReadFile(name + ".want")
			testkit.Must(t, err, wantErr)
			verdict, _ := b.Diagnose()
			if got := Summarize(verdict).String(); got != strings.TrimSpace(string(want)) {
				t.Errorf("\ngot:  %s\nwant: %s", got, want)
			}
		})
	}
}

func addBundle(t *testing.T, path, name string) {
	t.Helper()
	b, err := Read(t.Context(), path)
	_, taken := os.Stat(name + reportedSuffix)
	testkit.Must(t, err, testkit.Expect(taken != nil, "%s exists: choose another name", name+reportedSuffix))
	if !b.Anonymized {
		b = anonymize(t, b)
	}
	verdict, _ := b.Diagnose()
	testkit.Must(t, redact(t, b).Write(name+reportedSuffix), os.WriteFile(name+".want", fmt.Appendln(nil, Summarize(verdict)), 0o600))
	t.Logf("app/bundle/%s.want has the current diagnosis; change it to the right one:\n%s", name, Summarize(verdict))
}
