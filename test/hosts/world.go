//go:build e2e && linux

package hosts

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/test/suite"
)

// Command is novatui as the operator runs it; ctx's end kills it.
func (h *Hosts) Command(ctx context.Context, env []string, args ...string) *exec.Cmd {
	home := h.options.place().operatorDir()
	argv := append([]string{h.program, "--cluster", filepath.Join(home, "novatui.yaml")}, args...)
	c := inSpace(ctx, h.options.place().operator(), argv...)
	state := filepath.Join(home, "state")
	c.Env = append(os.Environ(), append([]string{
		"HOME=" + home, "XDG_STATE_HOME=" + state, "XDG_CONFIG_HOME=" + state, "XDG_CACHE_HOME=" + state,
		"LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=",
	}, env...)...)
	c.WaitDelay = 5 * time.Second
	return c
}

// RunFiles lists the files with a name that novatui keeps of its runs.
func (h *Hosts) RunFiles(name string) []string {
	files, _ := filepath.Glob(filepath.Join(h.options.place().operatorDir(), "state/novatui/runs/*", name))
	return files
}

// Novatui implements suite.World.
func (h *Hosts) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	c := h.Command(ctx, env, args...)
	var stdout, stderr bytes.Buffer
	c.Stdout, c.Stderr = &stdout, &stderr
	err := c.Run()
	a := suite.Answer{Stdout: stdout.Bytes(), Stderr: stderr.Bytes(), Exit: -1}
	if c.ProcessState != nil {
		a.Exit = c.ProcessState.ExitCode()
	}
	if err != nil && a.Exit == 0 {
		a.Exit = -1
	}
	return a
}

// Cluster implements suite.World.
func (h *Hosts) Cluster() string { return ClusterName }

// Nodes implements suite.World.
func (h *Hosts) Nodes() []string { return h.nodes.names() }

// About names the world and etcd's version for a result.
func (h *Hosts) About() (world, version string) { return "hosts", h.options.versions() }

// Keys implements suite.World: a client of etcd's own reads them.
func (h *Hosts) Keys(ctx context.Context, name string) (map[string]string, error) {
	n, err := h.machines.named(name)
	if err != nil {
		return nil, err
	}
	c, err := h.members.client(n)
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.Close() }()
	keys, err := suite.ReadKeys(ctx, c)
	return h.ours(keys), err
}

// ours are those of keys that the tests have written: an API server writes all the time.
func (h *Hosts) ours(keys map[string]string) map[string]string {
	maps.DeleteFunc(keys, func(key, _ string) bool { return !strings.HasPrefix(key, h.Prefix()) })
	return keys
}

// Snapshot implements suite.World.
func (h *Hosts) Snapshot(context.Context) (string, map[string]string, error) {
	if h.archived == nil {
		return "", nil, errors.New("no archive was made")
	}
	return h.nodes[0].name + ":" + h.archive, h.archived, nil
}

var _ suite.World = (*Hosts)(nil)
