package login

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// row is one habit of operators.
type row struct {
	number string
	habit  string
	// kept says whether novatui keeps the habit: yes, or partly with what is missing.
	kept string
	// test is nil where the proof is elsewhere.
	test func(t *testing.T)
	// proof names tests outside of TestHabits, as folder.Test.
	proof []string
}

// rows are all habits, in the order of habits.md.
var rows = slices.Concat(configRows, wayRows, keyRows, hostKeyRows, loginRows, rootRows, lineRows, terminalRows, safetyRows)

// TestHabits runs each row against real servers, with ssh beside novatui.
func TestHabits(t *testing.T) {
	t.Parallel() // beside the outage, which takes longest
	dependOnProgram(t)
	for _, r := range rows {
		t.Run(r.number, func(t *testing.T) {
			for _, name := range r.proof {
				isThere(t, name)
			}
			if r.test == nil {
				return
			}
			inWorld(t)
			r.test(t)
		})
	}
}

// dependOnProgram looks at the sources of the program that the tests run. Otherwise go test
// would show a kept result when only they have changed.
func dependOnProgram(t *testing.T) {
	t.Helper()
	for _, folder := range []string{"app", "assets", "cmd", "etcdops", "internal", "remote", "ui", "workflows"} {
		if err := filepath.WalkDir(filepath.Join("..", "..", folder), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			t.Error(err)
		}
	}
}

// isThere checks that a test exists which a row refers to.
func isThere(t *testing.T, name string) {
	t.Helper()
	folder, test, _ := strings.Cut(name, ".")
	files, err := filepath.Glob(filepath.Join("..", "..", folder, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(b), "\nfunc "+test+"(t *testing.T)") {
			return
		}
	}
	t.Errorf("there is no %s in %s", test, folder)
}

// TestTheDocumentIsTrue compares habits.md with the rows.
func TestTheDocumentIsTrue(t *testing.T) {
	want := "| | habit | novatui | proved by |\n|---|---|---|---|\n"
	for _, r := range rows {
		var proof []string
		if r.test != nil {
			proof = append(proof, "`TestHabits/"+r.number+"`")
		}
		for _, name := range r.proof {
			_, test, _ := strings.Cut(name, ".")
			proof = append(proof, "`"+test+"`")
		}
		want += fmt.Sprintf("| %s | %s | %s | %s |\n", r.number, r.habit, r.kept, strings.Join(proof, ", "))
	}
	b, err := os.ReadFile("habits.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(b), "\n\n"+want) {
		t.Errorf("habits.md does not have this table:\n%s", want)
	}
	if len(rows) != 48 {
		t.Errorf("%d rows, not 48", len(rows))
	}
}
