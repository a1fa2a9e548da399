// Package labtest gives tests a quick lab. Under the race detector a test binary
// that plays etcd and every systemctl of a lab takes several times as long as the
// tests that want one; they care for the program that works on the lab.
package labtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/etcdops/agent/agentfile"
)

// RaceVariable asks test/suite for a novatui under the race detector, which makes a repair take twice as long. The
// rotation and the campaigns set it.
const RaceVariable = "NOVATUI_TEST_RACE"

// Program gives a program that plays the parts of a lab without the race detector
// (lab.Options.Program, and the links to etcd and its tools): a build of novatui. remove
// takes the build away.
func Program() (path string, remove func() error, err error) {
	dir, err := os.MkdirTemp("", "novatui-labtest-")
	if err != nil {
		return "", nil, err
	}
	remove = func() error { return os.RemoveAll(dir) } // a temporary folder of ours
	path = filepath.Join(dir, "novatui")
	if err := Build(path, false); err != nil {
		_ = remove()
		return "", nil, err
	}
	return path, remove, nil
}

// Build writes novatui to a file, with the points at which a test can kill it.
// Beside it lies the small program that plays systemctl and journalctl of its labs.
// Without the race detector it is static, as make build has it, and runs on any machine.
// $NOVATUI names a binary to copy instead, such as a release, which has no such points.
func Build(path string, race bool) error {
	if given := os.Getenv("NOVATUI"); given != "" {
		if out, err := exec.CommandContext(context.Background(), "cp", "--", given, path).CombinedOutput(); err != nil { //nolint:gosec // the tester's own file
			return fmt.Errorf("copying $NOVATUI: %w\n%s", err, out)
		}
		return BuildSystemctl(path)
	}
	args := []string{"-tags", "faultpoints"}
	if race {
		args = append(args, "-race")
	}
	return errors.Join(
		build(path, append(args, "github.com/novatui/novatui/cmd/novatui")...),
		BuildSystemctl(path))
}

// BuildSystemctl writes the small program that plays systemctl and journalctl beside one that plays a lab.
func BuildSystemctl(program string) error {
	return build(program+control.BesideProgram, "github.com/novatui/novatui/test/testkit/systemctl")
}

// BuildAgent writes the agent for this machine beside a novatui, as make build does. Nodes of a lab do not need it.
func BuildAgent(novatui string) error {
	return build(filepath.Join(filepath.Dir(novatui), agentfile.Name(runtime.GOARCH)), "-ldflags=-s -w", "github.com/novatui/novatui/cmd/novatui-agent")
}

// build writes a program to a file. The tests of several packages want the same one: go
// run keeps what it linked in Go's build cache, which go build does not, and hands it to cp.
func build(path string, args ...string) error {
	args = append(append([]string{"run", "-exec", "cp"}, args...), path)
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	if slices.Contains(args, "-race") { // that needs C
		c.Env = append(c.Env, "CGO_ENABLED=1")
	}
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s: %w\n%s", filepath.Base(path), err, out)
	}
	return nil
}
