package unseal

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// fixture is a lab with a Vault on each node, and an operator.
type fixture struct {
	*testing.T
	lab     *lab.Lab
	vault   *vaulttest.Cluster
	program string
	home    string
	// printed is everything that novatui has printed.
	printed bytes.Buffer
}

var (
	removeProgram = func() error { return nil }
	buildOnce     = sync.OnceValues(func() (string, error) {
		program, remove, err := labtest.Program()
		if err == nil {
			removeProgram = remove
		}
		return program, err
	})
)

func TestMain(m *testing.M) {
	m.Run()
	removeProgram()
}

func startLab(t *testing.T) *fixture {
	labtest.OnlyMore(t)
	vaulttest.Program(t)
	t.Parallel()
	program, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{T: t, program: program, home: t.TempDir()}
	if f.lab, err = lab.Up(t.Context(), lab.Options{Program: program, Keys: 10, OwnedByCaller: true}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.lab.Down(context.Background()) })
	return f
}

func (f *fixture) startVault() {
	var roots []string
	for _, node := range f.lab.NodeNames() {
		roots = append(roots, f.lab.NodeRoot(node))
	}
	f.vault = vaulttest.Start(f.T, roots...)
}

func (f *fixture) command(args ...string) *exec.Cmd {
	cmd := exec.Command(f.program, append(args, "--cluster", f.lab.ClusterFile(), "--debug")...)
	cmd.Env = append(os.Environ(), "HOME="+f.home, "TMPDIR="+f.home, "XDG_STATE_HOME="+f.home, "XDG_CONFIG_HOME="+f.home, "LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=")
	return cmd
}

// expect runs novatui, checks its exit status and output, and returns its stdout. Line breaks do not count.
func (f *fixture) expect(status int, args []string, texts ...string) []byte {
	f.Helper()
	var stdout, stderr bytes.Buffer
	cmd := f.command(append(args, "--batch")...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.Run()
	all := stderr.String() + stdout.String()
	f.printed.WriteString(all)
	f.Logf("$ novatui %s\n%s", strings.Join(args, " "), all)
	if got := cmd.ProcessState.ExitCode(); got != status {
		f.Fatalf("exit status %d, want %d", got, status)
	}
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(all), " "), text) {
			f.Errorf("no %q in the output", text)
		}
	}
	return stdout.Bytes()
}

func (f *fixture) diagnose(texts ...string) {
	f.Helper()
	f.expect(0, []string{"diagnose"}, texts...)
}

func (f *fixture) unseal(status int, shares []string, texts ...string) {
	f.Helper()
	file := filepath.Join(f.TempDir(), "shares")
	os.WriteFile(file, []byte("\ufeff"+strings.Join(shares, "\r\n")), 0o600)
	f.expect(status, []string{"starvault", "unseal", "--shares-file", file}, texts...)
}

func (f *fixture) readStarVault(args ...string) starvault.Cluster {
	f.Helper()
	var got struct{ StarVault starvault.Cluster }
	if err := json.Unmarshal(f.expect(0, append(args, "-o", "json")), &got); err != nil {
		f.Fatal(err)
	}
	return got.StarVault
}

func (f *fixture) restart(nodes ...*vaulttest.Node) {
	for _, n := range nodes {
		n.Kill()
	}
	for _, n := range nodes {
		n.Start()
	}
}

// findFile returns the first file with the text among those that novatui has written, here or on a node.
func (f *fixture) findFile(text string) (found string) {
	dirs := []string{f.home}
	for _, node := range f.lab.NodeNames() {
		dirs = append(dirs, filepath.Join(f.lab.NodeRoot(node), "var/lib/novatui"))
	}
	for _, dir := range dirs {
		filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() {
				if data, _ := os.ReadFile(path); bytes.Contains(data, []byte(text)) {
					found = path
				}
			}
			return nil
		})
	}
	return found
}

func (f *fixture) expectNoLeak(shares []string) {
	for _, share := range shares {
		data, _ := starvault.Secret(share).Decode()
		for _, form := range []string{share, hex.EncodeToString(data)} {
			if file := f.findFile(form); file != "" || strings.Contains(f.printed.String(), form) {
				f.Errorf("a share is in the output or in %q", file)
			}
		}
	}
	if f.findFile("starvault.sh") == "" {
		f.Error("the debug log was not among the files that were searched")
	}
}
