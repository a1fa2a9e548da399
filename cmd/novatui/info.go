package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/etcdops/agent/agentfile"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
)

// infoJSON is the JSON of `novatui info -o json`.
type infoJSON struct {
	Schema  string     `json:"schema"`
	Version string     `json:"version"`
	Paths   []infoPath `json:"paths"`
	// SSH is the version of the ssh that logs in to nodes; empty where novatui does it
	// by itself.
	SSH string `json:"ssh"`
}

// infoPath is one place that novatui reads or writes.
type infoPath struct {
	ID     string `json:"id"`
	Path   string `json:"path"`
	Exists bool   `json:"exists"`
}

func newInfo(term *terminal) *cobra.Command {
	return &cobra.Command{
		Use:     "info",
		GroupID: groupProgram,
		Example: `  novatui info
  novatui info -o json`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE: func(*cobra.Command, []string) error {
			info := collectInfo(term.env, term.origin.ClusterFile)
			if term.wantsJSON() {
				return output.WriteJSON(term.stdout, info)
			}
			return writeInfo(term.console(), info)
		},
	}
}

// writeInfo prints the paths, and which program logs in to the nodes.
func writeInfo(c output.Console, info infoJSON) error {
	const pathWidth = 40
	t := output.Table{Columns: []output.Column{
		{Title: c.T("cmd.info.col.what")},
		{Title: c.T("cmd.info.col.path"), CutTo: pathWidth, KeepEnd: true},
		{Title: c.T("cmd.info.col.exists")},
	}}
	for _, path := range info.Paths {
		exists := c.T("common.no")
		if path.Exists {
			exists = c.T("common.yes")
		}
		t.Add(c.T("cmd.info."+path.ID), path.Path, exists)
	}
	if err := c.WriteTable(t); err != nil {
		return err
	}
	return output.WriteText(c.Stdout, "the SSH client", fmt.Sprintf("\n%s\n", c.T("cmd.info.login", "version", info.SSH)))
}

func collectInfo(env environment, clusterFile string) infoJSON {
	info := infoJSON{Schema: "novatui/info/v1", Version: currentVersion().Version}
	add := func(id, path string) {
		if path == "" {
			return
		}
		_, err := os.Stat(path)
		info.Paths = append(info.Paths, infoPath{ID: id, Path: path, Exists: err == nil})
	}
	if program, err := os.Executable(); err == nil {
		add("program", program)
		agents := agentfile.NewFinder()
		for _, arch := range []string{"amd64", "arm64"} {
			add("agent-"+arch, cmp.Or(agents.FindInstalled(arch), filepath.Join(filepath.Dir(program), agentfile.Name(arch))))
		}
	}
	if file, err := inventory.Find(inventory.FindOptions{Cluster: clusterFile}); err == nil {
		if abs, err := filepath.Abs(file); err == nil {
			file = abs
		}
		add("cluster-file", file)
	}
	add("clusters", env.clustersDir())
	add("state", string(env.stateDir()))
	add("runs", env.runsDir())
	add("saved", env.stateDir().Saved())
	if home := env.get("HOME"); home != "" {
		add("known-hosts", filepath.Join(home, ".ssh", "known_hosts"))
		add("ssh-config", filepath.Join(home, ".ssh", "config"))
	}
	add("agent", env.get("SSH_AUTH_SOCK"))
	t := ssh.New(ssh.Options{SSHBinary: env.get("NOVATUI_SSH")})
	defer t.Close() //nolint:errcheck // it was only asked which ssh it takes
	if program, version := t.LoginProgram(remote.Node{}); program != "" {
		add("ssh", program)
		info.SSH = version
	}
	return info
}
