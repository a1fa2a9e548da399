//go:build unix

package vaultbackup_test

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

var removeProgram = func() error { return nil }

var buildProgram = sync.OnceValues(func() (string, error) {
	path, remove, err := labtest.Program()
	if err == nil {
		removeProgram = remove
	}
	return path, err
})

func TestMain(m *testing.M) {
	m.Run()
	removeProgram()
}

// shell is a user with novatui in PATH and a home directory, which is also the working directory.
type shell struct {
	t            *testing.T
	dir, program string
	env          []string
	// printed is everything that was printed so far.
	printed strings.Builder
}

var must = testkit.Must

func newShell(t *testing.T) *shell {
	program, err := buildProgram()
	must(t, err)
	dir := t.TempDir()
	return &shell{t: t, dir: dir, program: program, env: []string{
		"PATH=" + filepath.Dir(program) + ":" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=C.UTF-8",
	}}
}

// startLab starts a lab, whose cluster file becomes $CLUSTER.
func (s *shell) startLab(nodes int) *lab.Lab {
	l, err := lab.Up(s.t.Context(), lab.Options{Nodes: nodes, Keys: 10, OwnedByCaller: true, Program: s.program})
	must(s.t, err)
	s.t.Cleanup(func() { must(s.t, l.Down(context.Background())) })
	s.env = append(s.env, "CLUSTER="+l.ClusterFile())
	return l
}

// try returns the exit status, stdout, and both streams with their words on one line.
func (s *shell) try(script, stdin string) (status int, stdout, words string) {
	var out, errs bytes.Buffer
	c := exec.CommandContext(s.t.Context(), "bash", "-c", script)
	c.Dir, c.Env, c.Stdin, c.Stdout, c.Stderr = s.dir, s.env, strings.NewReader(stdin), &out, &errs
	if err := c.Run(); c.ProcessState == nil {
		s.t.Fatal(err)
	}
	s.printed.WriteString(out.String() + errs.String())
	s.t.Logf("$ %s\n%s%s", script, &errs, &out)
	return c.ProcessState.ExitCode(), out.String(), strings.Join(strings.Fields(out.String()+errs.String()), " ")
}

// expect runs a script that must exit with a status and print all phrases, except those that begin with "!".
func (s *shell) expect(status int, script string, phrases ...string) (stdout string) {
	s.t.Helper()
	got, stdout, words := s.try(script, "")
	if got != status {
		s.t.Fatalf("%s: exit status %d, want %d", script, got, status)
	}
	for _, phrase := range phrases {
		if phrase, unwanted := strings.CutPrefix(phrase, "!"); strings.Contains(words, phrase) == unwanted {
			s.t.Errorf("%s: printed %q is %v", script, phrase, unwanted)
		}
	}
	return stdout
}

func (s *shell) write(name, content string) {
	s.t.Helper()
	must(s.t, os.WriteFile(filepath.Join(s.dir, name), []byte(content), 0o600))
}

func (s *shell) read(name string) string {
	s.t.Helper()
	content, err := os.ReadFile(filepath.Join(s.dir, name))
	must(s.t, err)
	return string(content)
}

// checkNoLeak searches the output and every file for secrets, except the user's own *.secret.
func (s *shell) checkNoLeak(secrets ...string) {
	s.t.Helper()
	texts := map[string]string{"the output": s.printed.String()}
	must(s.t, fs.WalkDir(os.DirFS(s.dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && filepath.Ext(name) != ".secret" {
			texts[name] = s.read(name)
		}
		return err
	}))
	for name, text := range texts {
		for i, secret := range secrets {
			if strings.Contains(text, secret) {
				s.t.Errorf("secret %d is in %s", i, name)
			}
		}
	}
}
