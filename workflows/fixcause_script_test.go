package workflows

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

// runFileScript runs fix-file.sh, and returns its output and exit status.
func runFileScript(t *testing.T, input string, args ...string) (string, int) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "/bin/sh", append([]string{"-c", script.Text("fix-file.sh"), "novatui"}, args...)...)
	command.Stdin = strings.NewReader(input)
	out, _ := command.CombinedOutput()
	return string(out), command.ProcessState.ExitCode()
}

func TestFileChangesAreRefusedOrUndoneExactly(t *testing.T) {
	dir := t.TempDir()
	file, peers, keep, wal := filepath.Join(dir, "etcd.yaml"), filepath.Join(dir, "peer.yaml"), filepath.Join(dir, "keep"), filepath.Join(dir, "member/wal")
	os.MkdirAll(wal, 0o700)
	for name, content := range map[string]string{file: "old\r\nno newline", peers: "name: peer\n", wal + "/0.wal": "\x00\x08\x01\x10\x02"} {
		if err := os.WriteFile(name, []byte(content), 0o640); err != nil {
			t.Fatal(err)
		}
	}
	sent, _ := runFileScript(t, "", "send", "-", peers)
	for _, step := range []struct {
		what, input string
		args        []string
		status      int
		content     string
	}{
		{"check", "", nil, script.Differs, "old\r\nno newline"},
		{"edit", "", []string{"s/absent/x/"}, script.Refused, "old\r\nno newline"},
		{"receive", sent[:len(sent)-2], []string{"", "", ""}, 1, "old\r\nno newline"},
		{"receive", sent, []string{"", dir, "08031002"}, script.Refused, "old\r\nno newline"},
		{"receive", sent, []string{"s/peer/own/", dir, "08011002"}, 0, "name: own\n"},
		{"receive", sent, []string{"s/peer/own/", dir, "08011002"}, 0, "name: own\n"},
		{"check", "", nil, 0, "name: own\n"},
		{"check-back", "", nil, script.Differs, "name: own\n"},
		{"back", "", nil, 0, "old\r\nno newline"},
		{"check-back", "", nil, 0, "old\r\nno newline"},
	} {
		out, status := runFileScript(t, step.input, append([]string{step.what, keep, file}, step.args...)...)
		if content, _ := os.ReadFile(file); status != step.status || string(content) != step.content {
			t.Fatalf("%s %q: status %d and %q, want %d and %q\n%s", step.what, step.args, status, content, step.status, step.content, out)
		}
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("the earlier file is back as %v, %v", info, err)
	}
	os.WriteFile(file, []byte("a colleague's"), 0o640)
	if out, status := runFileScript(t, "", "back", keep, file); status != script.Refused {
		t.Errorf("a file that was changed since is put back with status %d\n%s", status, out)
	}
}

func TestLinkIsReplacedAndPutBack(t *testing.T) {
	dir := t.TempDir()
	link, keep := filepath.Join(dir, "current.pem"), filepath.Join(dir, "keep")
	if err := os.Symlink("old.pem", link); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		what, target string
		status       int
	}{{"edit", "old.pem", script.Refused}, {"link", "new.pem", 0}, {"check", "new.pem", 0}, {"back", "old.pem", 0}, {"check-back", "old.pem", 0}} {
		out, status := runFileScript(t, "", step.what, keep, link, "new.pem")
		if target, err := os.Readlink(link); status != step.status || target != step.target {
			t.Fatalf("%s: status %d, and it leads to %q (%v)\n%s", step.what, status, target, err, out)
		}
	}
}
