// Package logtest has what really broken members of etcd wrote, for the tests of everything
// that reads logs. The texts are in etcdops/diagnosis/testdata, whose README.md says how they
// were made.
package logtest

import (
	"bufio"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

// locate returns the path of a file in testdata.
func locate(tb testing.TB, name ...string) string {
	tb.Helper()
	return filepath.Join(testkit.FindRoot(tb), "etcdops/diagnosis/testdata", filepath.Join(name...))
}

// Case is what is known of one failure, and the right answer to it: a line of
// testdata/cases/*.jsonl (failures that users reported) or of testdata/samples/*.jsonl (made
// by breaking etcd).
type Case struct {
	ID           string   `json:"id"`
	Source       string   `json:"source"`
	Title        string   `json:"title"`
	Version      string   `json:"etcd_version"`
	Platform     string   `json:"platform"`
	UnitState    string   `json:"unit_state"`
	Log          []string `json:"log"`
	PeersLog     []string `json:"peers_log"`
	Etcdctl      []string `json:"etcdctl"`
	MembersDown  *int     `json:"members_down"`
	MembersTotal *int     `json:"members_total"`
	Cause        string   `json:"cause"`
	Also         []string `json:"also"`
	Remedy       string   `json:"remedy"`
	Why          string   `json:"why"`
	Awkward      string   `json:"awkward"`
}

// IsRight reports whether a cause is a right answer.
func (c Case) IsRight(cause string) bool { return cause == c.Cause || slices.Contains(c.Also, cause) }

// ReadCases reads one file of cases.
func ReadCases(tb testing.TB, path string) []Case {
	tb.Helper()
	f, err := os.Open(path)
	if err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	var list []Case
	s := bufio.NewScanner(f)
	s.Buffer(nil, 8<<20)
	for n := 1; s.Scan(); n++ {
		if len(strings.TrimSpace(s.Text())) == 0 {
			continue
		}
		var c Case
		if err := json.Unmarshal(s.Bytes(), &c); err != nil {
			tb.Fatalf("%s:%d: %v", path, n, err)
		}
		list = append(list, c)
	}
	if err := s.Err(); err != nil {
		tb.Fatal(err)
	}
	return list
}

// CaseFiles lists the files of all cases, both reported and made.
func CaseFiles(tb testing.TB) []string {
	tb.Helper()
	return append(glob(tb, "cases/*.jsonl"), MadeFiles(tb)...)
}

// MadeFiles lists the files of the cases that were made by breaking etcd.
func MadeFiles(tb testing.TB) []string {
	tb.Helper()
	return glob(tb, "samples/*.jsonl")
}

func glob(tb testing.TB, pattern string) []string {
	tb.Helper()
	files, err := filepath.Glob(locate(tb, pattern))
	if err != nil || len(files) == 0 {
		tb.Fatalf("no files %s: %v", pattern, err)
	}
	return files
}

// Seeds are the cases with which fuzzing begins: those of one file that users reported, and of
// every file of the others the first few.
func Seeds(tb testing.TB) []Case {
	tb.Helper()
	list := ReadCases(tb, locate(tb, "cases", "dev.jsonl"))
	for _, file := range MadeFiles(tb) {
		cases := ReadCases(tb, file)
		list = append(list, cases[:min(3, len(cases))]...)
	}
	return list
}

// Sample is the whole log of a really broken member: testdata/NAME.log, whose first lines say
// how it was broken.
type Sample struct {
	Name  string
	How   string   // how the member was broken
	Want  string   // the id of the cause to find; empty where one log cannot tell any
	Exit  string   // how the process ended: "running", "exit status 1", "signal: killed"
	WAL   bool     // whether a WAL was there afterwards
	Lines []string // of the member
	Peer  []string // of a healthy peer meanwhile
}

func readSample(t testing.TB, path string) Sample {
	t.Helper()
	s := Sample{Name: strings.TrimSuffix(filepath.Base(path), ".log")}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	scan := bufio.NewScanner(f)
	scan.Buffer(nil, 1<<20)
	for scan.Scan() {
		text := scan.Text()
		key, value, _ := strings.Cut(strings.TrimPrefix(text, "# "), ": ")
		switch {
		case !strings.HasPrefix(text, "# "):
			s.Lines = append(s.Lines, text)
		case key == "how":
			s.How = value
		case key == "want" || key == "want:": // an empty value has no blank after it
			s.Want = value
		case key == "exit":
			s.Exit = value
		case key == "wal":
			s.WAL = value == "true"
		}
	}
	if err := scan.Err(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Samples reads all samples.
func Samples(t testing.TB) []Sample {
	t.Helper()
	paths := glob(t, "*.log")
	if len(paths) < 40 {
		t.Fatalf("only %d samples", len(paths))
	}
	var list []Sample
	for _, path := range paths {
		if strings.HasSuffix(path, ".peer.log") {
			continue
		}
		s := readSample(t, path)
		if peer := strings.TrimSuffix(path, ".log") + ".peer.log"; fileExists(peer) {
			s.Peer = readSample(t, peer).Lines
		}
		list = append(list, s)
	}
	return list
}

// ReadSample reads one sample, by its name.
func ReadSample(t testing.TB, name string) Sample {
	t.Helper()
	return readSample(t, locate(t, name+".log"))
}

func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
