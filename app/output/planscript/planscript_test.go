package planscript

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// savedScript writes the script of a restart into a folder, beside an ssh that reaches nobody and
// notes that it was called.
func savedScript(t *testing.T, dir string) (script, called string) {
	t.Helper()
	plan := engine.Plan{Procedure: "restart", Cluster: "prod", Tag: "20261103-140314", Title: msg.Raw("Restart etcd"), Stages: []engine.Stage{{
		ID: "restart", Steps: []engine.Step{{ID: "restart/m1", Node: "m1", Title: msg.Raw("Restart etcd on m1"), Effect: remote.Change}},
	}}}
	facts := etcdops.Facts{Nodes: []nodeops.NodeFacts{{
		Node: "m1", Address: "127.0.0.1", Reachable: true,
		Env: etcdconf.EnvFacts{Exists: true, Values: map[string]string{"ETCD_ADVERTISE_CLIENT_URLS": "http://127.0.0.1:1"}},
	}}}
	write := func() ([]byte, error) {
		var b bytes.Buffer
		err := Write(&b, plan, facts, []remote.Node{{Name: "m1", Address: "127.0.0.1"}}, msg.New("en"))
		return b.Bytes(), err
	}
	// Half-way through a repair it would find out that it can ask nobody.
	if text, err := write(); !errors.Is(err, engine.ErrRefused) || !strings.Contains(err.Error(), "m1") || len(text) > 0 {
		t.Fatalf("a script without etcdctl: %v, %s", err, text)
	}
	facts.Nodes[0].Versions.EtcdctlPath = "/opt/etcd/etcdctl"
	text, err := write()
	if err != nil {
		t.Fatal(err)
	}
	script, called = filepath.Join(dir, "restart.sh"), filepath.Join(dir, "called")
	if err := errors.Join(
		os.WriteFile(script, text, 0o600), os.Mkdir(filepath.Join(dir, "bin"), 0o700),
		os.WriteFile(filepath.Join(dir, "bin", "ssh"), []byte("#!/bin/sh\necho x >>'"+called+"'\necho nobody answers >&2\nexit 255\n"), 0o700), //nolint:gosec // a program
	); err != nil {
		t.Fatal(err)
	}
	return script, called
}

// TestScriptBelievesOnlyItsOwnProgress: the file beside a saved script says which steps are left
// out, safety checks among them, and in /tmp anybody can have put it there.
func TestScriptBelievesOnlyItsOwnProgress(t *testing.T) {
	own := func(path string) error { return os.WriteFile(path, []byte("restart_m1\n"), 0o600) }
	for name, c := range map[string]struct {
		put      func(path string) error
		believed bool
	}{
		"none":   {func(string) error { return nil }, true},
		"my own": {own, true},
		"my own, which others can read": {func(path string) error {
			return errors.Join(own(path), os.Chmod(path, 0o644)) //nolint:gosec // that is the point
		}, true},
		"the group can write it":   {func(path string) error { return errors.Join(own(path), os.Chmod(path, 0o660)) }, false}, //nolint:gosec // as above
		"everybody can write it":   {func(path string) error { return errors.Join(own(path), os.Chmod(path, 0o602)) }, false}, //nolint:gosec // as above
		"a link to a file of mine": {func(path string) error { return errors.Join(own(path+".x"), os.Symlink(path+".x", path)) }, false},
		"a link to nothing":        {func(path string) error { return os.Symlink(path+".x", path) }, false},
		"a second name of a file":  {func(path string) error { return errors.Join(own(path+".x"), os.Link(path+".x", path)) }, false},
		"a folder":                 {func(path string) error { return os.Mkdir(path, 0o700) }, false},
		"somebody else's": {func(path string) error {
			if os.Getuid() != 0 {
				return errors.ErrUnsupported // only root can give a file away
			}
			return errors.Join(own(path), os.Chown(path, 4242, 4242))
		}, false},
	} {
		for _, shell := range []string{"sh", "dash", "bash --posix", "busybox sh", "zsh --emulate sh"} {
			t.Run(name+"/"+shell, func(t *testing.T) {
				words := strings.Fields(shell)
				if _, err := exec.LookPath(words[0]); err != nil {
					t.Skip(err)
				}
				dir := t.TempDir()
				script, called := savedScript(t, dir)
				progress := filepath.Join(dir, "novatui-20261103-140314.done")
				if err := c.put(progress); errors.Is(err, errors.ErrUnsupported) {
					t.Skip("needs root")
				} else if err != nil {
					t.Fatal(err)
				}
				cmd := exec.CommandContext(t.Context(), words[0], append(words[1:], script)...) //nolint:gosec // a shell from above
				cmd.Env = append(os.Environ(), "PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"), "TMPDIR="+dir)
				out, err := cmd.CombinedOutput()
				var exit *exec.ExitError
				if !errors.As(err, &exit) || exit.ExitCode() != 3 {
					t.Fatalf("%v\n%s", err, out)
				}
				_, err = os.Stat(called)
				if tried := err == nil; tried != c.believed || strings.Contains(string(out), progress) == c.believed {
					t.Errorf("a node was called: %t, want %t\n%s", tried, c.believed, out)
				}
			})
		}
	}
}

// TestScriptMakesItsProgressItsOwn: what the script notes it believes the next time, whatever the
// user's umask is.
func TestScriptMakesItsProgressItsOwn(t *testing.T) {
	dir := t.TempDir()
	script, called := savedScript(t, dir)
	// Every node says yes to everything, and gives the lease to whoever asks.
	answers := "#!/bin/sh\necho x >>'" + called + "'\nprintf 'held=%s\\n' \"$(printf '%s' \"$*\" | grep -o '[0-9a-f]\\{32\\}' | head -n 1)\"\n"
	if err := os.WriteFile(filepath.Join(dir, "bin", "ssh"), []byte(answers), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	for _, want := range []string{"== Restart etcd on m1", ""} { // the second time it is done
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `umask 000; exec sh "$1"`, "sh", script) //nolint:gosec // our own script
		cmd.Env = append(os.Environ(), "PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if err != nil || strings.TrimSpace(string(out)) != want {
			t.Fatalf("%v\n%s\nwant %q", err, out, want)
		}
		st, err := os.Stat(filepath.Join(dir, "novatui-20261103-140314.done"))
		if err != nil || st.Mode().Perm() != 0o600 {
			t.Errorf("the file with the steps that are done: %v, %v", st, err)
		}
	}
}
