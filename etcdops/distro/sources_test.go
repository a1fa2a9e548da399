package distro_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// sourcesVariable names a directory of the vendors' checkouts: k3s-oldest, k3s-newest, and the same for rke2 and k0s. A
// checkout with another suffix, such as k3s-main, counts as one in between.
const sourcesVariable = "NOVATUI_TEST_VENDOR_SOURCES"

// citation is a line of testdata/sources/*.tsv: a literal that novatui or its stand-in relies on, and where it occurs.
type citation struct {
	place                 string
	vendor, file, literal string
	only                  string // "oldest" or "newest"; empty for every release
}

func readCitations(t *testing.T) (citations []citation) {
	t.Helper()
	lists, _ := filepath.Glob("testdata/sources/*.tsv")
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if line == "" || line[0] == '#' {
				continue
			}
			fields := strings.Split(line, "\t")
			padded := slices.Concat(fields, make([]string, 3))
			c := citation{fmt.Sprintf("%s:%d", list, i+1), padded[0], padded[1], padded[2], padded[3]}
			if len(fields) > 4 || !slices.Contains([]string{"k3s", "rke2", "k0s"}, c.vendor) || !filepath.IsLocal(c.file) ||
				strings.TrimSpace(c.literal) == "" || !slices.Contains([]string{"", "oldest", "newest"}, c.only) {
				t.Errorf("%s: want VENDOR, FILE, LITERAL and optionally oldest or newest, separated by tabs", c.place)
				continue
			}
			citations = append(citations, c)
		}
	}
	return citations
}

func TestCitationsAreWellFormed(t *testing.T) {
	if len(readCitations(t)) == 0 {
		t.Error("there are no citations")
	}
}

func TestCitationsOccurInVendorSources(t *testing.T) {
	root := os.Getenv(sourcesVariable)
	if root == "" {
		t.Skip(sourcesVariable + " names no directory of checkouts")
	}
	checked := map[string]int{}
	for _, c := range readCitations(t) {
		checkouts, _ := filepath.Glob(filepath.Join(root, c.vendor+"-"+c.only+"*"))
		if len(checkouts) == 0 {
			t.Errorf("%s: not checked, because %s has no %s-%s*", c.place, root, c.vendor, c.only)
		}
		for _, checkout := range checkouts {
			source, err := os.ReadFile(filepath.Join(checkout, c.file))
			if err != nil {
				t.Errorf("%s: %v", c.place, err)
			} else if !bytes.Contains(source, []byte(c.literal)) {
				t.Errorf("%s: %s of %s lacks %q", c.place, c.file, filepath.Base(checkout), c.literal)
			}
			checked[filepath.Base(checkout)]++
		}
	}
	t.Logf("citations checked: %v", checked)
}
