// Package scripttest runs our scripts on this machine, under every shell that is here, in
// folders whose names break careless ones.
package scripttest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// Odd is a folder whose name holds what breaks careless scripts.
const Odd = `it's a "node" $x *`

// Tree makes files below a fresh folder of an Odd name.
func Tree(t testing.TB, files map[string]string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), Odd)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		p := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o700); err != nil {
			t.Fatal(err)
		}
		Write(t, p, text)
	}
	return dir
}

// Listing is every path below a folder with its content.
func Listing(t testing.TB, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, _ := filepath.Rel(dir, p)
		switch {
		case d.IsDir():
			all[rel+"/"] = ""
		case d.Type()&fs.ModeSymlink != 0:
			all[rel] = "link"
		default:
			all[rel] = Read(t, p)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Shells are the shells of this machine that the scripts must run under: all that there
// are of dash, bash and busybox where the tests are thorough (labtest.More), otherwise
// the first.
func Shells(t testing.TB) [][]string {
	t.Helper()
	var found [][]string
	for _, s := range [][]string{{"dash"}, {"bash", "--posix"}, {"busybox", "sh"}} {
		if _, err := exec.LookPath(s[0]); err == nil {
			found = append(found, s)
		}
	}
	if len(found) > 1 && !labtest.More() {
		return found[:1] // The higher tiers take them all.
	}
	if len(found) == 0 {
		return [][]string{{"sh"}} // every POSIX system has that
	}
	return found
}

// Run runs one of our scripts under a shell; the status is -1 when it
// did not run.
func Run(shell []string, stdin, name string, args ...string) (out, errOut string, status int) {
	argv := append(append([]string{}, shell[1:]...), "-c", script.Text(name), "novatui")
	cmd := exec.Command(shell[0], append(argv, args...)...)
	var o, e strings.Builder
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &o, &e
	if err := cmd.Run(); err != nil && cmd.ProcessState == nil {
		return "", err.Error(), -1
	}
	return o.String(), e.String(), cmd.ProcessState.ExitCode()
}

// Write writes a file, and ends the test when that fails.
func Write(t testing.TB, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Read is the content of a file; the test ends when it cannot be read.
func Read(t testing.TB, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Result returns the word that a changing script ends with: moved, already, nothing,
// made, set, stored, unpacked, restored, placed, copied, saved, masked, held, released.
func Result(out string) string { return script.Answer([]byte(out))["result"] }

// MountTmpfs mounts a small file system; without the right to, the test is skipped.
func MountTmpfs(t testing.TB, dir, size string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size="+size, "tmpfs", dir).CombinedOutput(); err != nil {
		t.Skipf("no right to mount: %v %s", err, out)
	}
	t.Cleanup(func() {
		if out, err := exec.Command("umount", dir).CombinedOutput(); err != nil {
			t.Errorf("umount: %v %s", err, out)
		}
	})
}
