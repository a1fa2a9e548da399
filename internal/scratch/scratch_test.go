package scratch

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"
)

const parentVariable = "NOVATUI_TEST_SCRATCH_PARENT"

func TestMain(m *testing.M) {
	parent := os.Getenv(parentVariable)
	if parent == "" {
		os.Exit(m.Run())
	}
	d, err := New(parent)
	if err == nil {
		err = os.WriteFile(d.Join("keys"), []byte("secret"), 0o600)
	}
	if err != nil {
		panic(err)
	}
	fmt.Printf("%q %d\n", d.Path, d.cleaner.Process.Pid)
	runtime.GC() // Nothing refers to d any more.
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// startOwner starts another process, in its own group, that holds a directory until it is killed.
func startOwner(t *testing.T, parent string) (owner *exec.Cmd, dir string, cleaner int) {
	t.Helper()
	owner = exec.CommandContext(t.Context(), os.Args[0])
	owner.Env, owner.SysProcAttr = append(os.Environ(), parentVariable+"="+parent), &syscall.SysProcAttr{Setpgid: true}
	_, _ = owner.StdinPipe()
	out, _ := owner.StdoutPipe()
	if err := owner.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := fmt.Fscanf(bufio.NewReader(out), "%q %d\n", &dir, &cleaner); err != nil {
		t.Fatal(err)
	}
	return owner, dir, cleaner
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func TestKilledProcessLeavesNothing(t *testing.T) {
	parent := filepath.Join(t.TempDir(), `it's "$(odd)" *`)
	os.Mkdir(parent, 0o700)
	owner, dir, _ := startOwner(t, parent)
	syscall.Kill(-owner.Process.Pid, syscall.SIGKILL)
	owner.Wait()
	for deadline := time.Now().Add(time.Minute); exists(dir); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the directory is still there")
		}
	}
	if !exists(parent) {
		t.Error("the parent is gone")
	}
}

func TestSweepAfterPowerCutSparesTheLiving(t *testing.T) {
	parent := t.TempDir()
	owner, dir, cleaner := startOwner(t, parent)
	old := time.Now().AddDate(0, -1, 0)
	os.Chtimes(dir, old, old)
	if Sweep(parent); !exists(filepath.Join(dir, "keys")) {
		t.Fatal("the directory of a running process was deleted")
	}
	os.Chtimes(dir, time.Now(), time.Now())
	syscall.Kill(cleaner, syscall.SIGKILL)
	owner.Process.Kill()
	owner.Wait()
	if !exists(dir) {
		t.Fatal("the cleaner has survived")
	}
	next, err := New(parent)
	if err != nil {
		t.Fatal(err)
	}
	if Sweep(parent); exists(dir) || !exists(next.Path) {
		t.Errorf("the dead one exists: %t, the living one: %t", exists(dir), exists(next.Path))
	}
	next.Remove()
	if left, _ := os.ReadDir(parent); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestSweepDeletesOnlyWhatIsSurelyAbandoned(t *testing.T) {
	for _, c := range []struct {
		name, host string
		isFile     bool
		age        time.Duration
		deleted    bool
	}{
		{name: ".novatui-1", host: "another-host", age: time.Hour},
		{name: ".novatui-1", host: "another-host", age: 7 * time.Hour, deleted: true},
		{name: ".novatui-1"}, // Its owner is about to lock it.
		{name: ".novatui-1", isFile: true},
		{name: ".novatui-1", isFile: true, age: 7 * time.Hour, deleted: true},
		{name: ".novatui-notes", host: hostname(), age: 7 * time.Hour},
		{name: ".novatui-", age: 7 * time.Hour},
		{name: "novatui-1", age: 7 * time.Hour},
	} {
		path := filepath.Join(t.TempDir(), c.name)
		if c.isFile {
			os.WriteFile(path, nil, 0o600)
		} else if os.Mkdir(path, 0o700); c.host != "" {
			os.WriteFile(filepath.Join(path, ownerFile), []byte(c.host), 0o600)
		}
		os.Chtimes(path, time.Time{}, time.Now().Add(-c.age))
		if Sweep(filepath.Dir(path)); exists(path) == c.deleted {
			t.Errorf("%+v: it exists: %t", c, exists(path))
		}
	}
}
