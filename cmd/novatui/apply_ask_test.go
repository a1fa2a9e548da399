package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestApplyAsksForTheName: at a terminal, apply asks for the name that no flag gave, and the nodes prepare the restore
// meanwhile. Without the name nothing of that is left, and with it the restore is proved. Where newer data have turned up
// since the plan was made, the name does not help.
func TestApplyAsksForTheName(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	f := newFaultLab(t)
	data := filepath.Join(f.Dir(), "master-2", "var", "lib", "etcd")
	copied := filepath.Join(f.home, "copied")
	status, err := f.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err = lab.Frozen(t.Context(), status.Nodes[1].Unit.PID, func() error { return os.CopyFS(copied, os.DirFS(data)) }); err != nil {
		t.Fatal(err)
	}
	f.mustBreak("lose-all")
	snapshots, _ := filepath.Glob(filepath.Join(f.Dir(), "master-1", "tmp", "*.db.tar.gz"))
	plan := filepath.Join(f.home, "plan.json")
	planned := func() {
		_ = os.Remove(plan) // the first time there is none
		if _, errs, status := run(t, f.home, "plan", "restore", "--snapshot", "master-1:"+snapshots[0], "--cluster", f.file, "--out", plan); status != 0 {
			t.Fatalf("plan: exit status %d\n%s", status, errs)
		}
	}
	planned()
	prepared := func() []string {
		found, _ := filepath.Glob(filepath.Join(f.Dir(), "master-*", "var/lib/etcd.novatui-*"))
		return found
	}
	for _, c := range []struct {
		typed  string
		newer  bool // turns up while the plan is read
		status int
	}{
		{"nova\n", false, 3},
		{"\x03", false, 130},
		{"nova-lab\n", true, 3},
		{"nova-lab\n", false, 0},
	} {
		cmd := command(t, f.home, "apply", plan, "--cluster", f.file)
		tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
		if err != nil {
			t.Fatal(err)
		}
		shown := readUntil(t, tty, regexp.MustCompile("Type the cluster name"))
		testkit.WaitUntil(f.t, 3*time.Minute, "master-1 prepares the restore", func() bool { return len(prepared()) > 0 })
		if c.newer {
			if err := errors.Join(os.Rename(data, data+".ruined"), os.Rename(copied, data)); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := io.WriteString(tty, c.typed); err != nil {
			t.Fatal(err)
		}
		// A restore can outlast the deadline that readUntil set, and then blocks on a terminal that is no longer read.
		_ = tty.SetReadDeadline(time.Time{})
		rest, _ := io.ReadAll(tty) // ends with an error when the program does
		_ = cmd.Wait()             // its status is looked at
		_ = tty.Close()            // everything was read
		if status := cmd.ProcessState.ExitCode(); status != c.status {
			t.Fatalf("%q: exit status %d, want %d\n%s%s", c.typed, status, c.status, shown, rest)
		}
		if left := prepared(); c.status != 0 && (len(left) > 0 || f.runDir() != "") {
			t.Errorf("%q left %v and the run %q", c.typed, left, f.runDir())
		}
		if c.newer {
			f.mustBreak("lose-all")
			planned()
		}
	}
}
