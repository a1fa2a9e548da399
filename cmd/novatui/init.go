package main

import (
	"context"
	"net"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/ui/backend"
)

type initFlags struct {
	out, name string
	global    bool
}

func newInit(p *program) *cobra.Command {
	var f initFlags
	cmd := &cobra.Command{
		Use:     "init",
		GroupID: groupProgram,
		Example: `  novatui init --nodes ops@m1
  novatui init --cluster inventory/prod/hosts.yaml
  novatui init --nodes ops@m1 --name nova-prod --global`,
		Args:    exactly(),
		PreRunE: p.offerFormats(""),
		RunE:    func(cmd *cobra.Command, _ []string) error { return p.writeClusterFile(cmd.Context(), f) },
	}
	cmd.Flags().StringVar(&f.out, "out", "", "help.flag.out-cluster")
	cmd.Flags().BoolVar(&f.global, "global", false, "help.flag.global")
	cmd.Flags().StringVar(&f.name, "name", "", "help.flag.cluster-name")
	_ = cmd.MarkFlagFilename("out", "yaml", "yml")
	return cmd
}

// writeClusterFile makes a cluster file of what was named and of what that tells.
func (p *program) writeClusterFile(ctx context.Context, f initFlags) error {
	if err := p.checkInit(f); err != nil {
		return err
	}
	c, err := p.inventory(ctx)
	if err != nil {
		return err
	}
	c, notes, err := p.described(ctx, c)
	if err != nil {
		return err
	}
	if f.name != "" {
		c.Name = f.name
	}
	path := p.fileOf(f, c.Name)
	if f.global {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return badFile(err, msg.M("usage.hint.writable"))
		}
	}
	if err := output.CreateFile(path, inventory.File(c, p.msgs(), notes)); err != nil {
		return err
	}
	command := "novatui"
	if f.out != "" {
		command += " --cluster " + remote.Quote(path)
	}
	p.say("%s", output.WrapSentence(p.t("init.written", "cluster", c.Name, "n", len(c.Nodes), "path", path, "command", command), ""))
	return nil
}

// checkInit refuses what cannot work before anything is connected to. Where no node is
// named, it names this machine, if that runs etcd.
func (p *program) checkInit(f initFlags) error {
	if hostname, _ := os.Hostname(); p.flags.nodes == "" && p.flags.cluster == "" {
		p.flags.nodes = session.ThisMachine("/", hostname)
	}
	switch {
	case f.out != "" && f.global:
		return wrongUsage(msg.M("init.two-places"), msg.M("usage.hint.one-of-them"))
	case p.flags.nodes == "" && p.flags.cluster == "":
		return wrongUsage(msg.M("init.no-source"), msg.M("init.hint.source"))
	case f.name != "" && !inventory.IsName(f.name):
		return wrongUsage(msg.M("init.bad-name", "given", f.name), msg.M("init.hint.bad-name"))
	}
	return output.CheckAbsent(p.fileOf(f, f.name))
}

// fileOf is where the file goes; empty while that depends on a name that is not known yet.
func (p *program) fileOf(f initFlags, name string) string {
	switch {
	case f.out != "":
		return f.out
	case !f.global:
		return inventory.FileName
	case name == "":
		return ""
	}
	return filepath.Join(p.clustersDir(), name+".yaml")
}

// described is the cluster with the members that its nodes name, and where each is known
// from.
func (p *program) described(ctx context.Context, c inventory.Cluster) (inventory.Cluster, map[string]string, error) {
	s := p.newSession(c, &terminalAsker{p: p}, p.warn)
	defer s.Close()
	r, err := s.Search(ctx)
	if err != nil {
		return c, nil, err
	}
	o := session.OthersOf(c, r)
	if err := p.showFound(o); err != nil {
		return c, nil, err
	}
	for _, n := range r.Facts.Nodes {
		if !n.Reachable {
			p.say("%s", output.WrapSentence(n.Node+": "+n.Error, ""))
		}
	}
	if err := runner.RequireReachable(r.Facts); err != nil {
		if len(c.Nodes) == 1 { // it would be a cluster of one, of which nobody knows anything
			return c, nil, msg.WithHint(err, msg.M("init.hint.not-looked"))
		}
		p.say("%s", output.WrapSentence(p.t("init.not-looked"), ""))
	}
	ip := net.ParseIP(c.Name) != nil // of the first node
	if !r.Wanders {                  // else the only node is left out
		c.Nodes = inventory.Rename(c.Nodes, hostNames(r.Facts, c.Path != ""))
	}
	c.Nodes = r.Grown(c.Nodes)
	if ip {
		c.Name = c.Nodes[0].Name
	}
	return c, p.notes(c, o), nil
}

// hostNames are what the nodes that were named by an IP address call themselves. The names
// that a file gives its nodes stay, unless they are such addresses.
func hostNames(f etcdops.Facts, fromFile bool) map[string]string {
	names := map[string]string{}
	for _, n := range f.Nodes {
		given := fromFile && net.ParseIP(n.Node) == nil
		if !given && net.ParseIP(n.Address) != nil && n.Node != n.Host.Hostname {
			names[n.Node] = n.Host.Hostname
		}
	}
	return names
}

// notes say in the file where the nodes are known from that nobody named.
func (p *program) notes(c inventory.Cluster, o backend.Others) map[string]string {
	notes := map[string]string{}
	if o.Alone {
		notes[c.Nodes[0].Name] = p.t("init.alone")
	}
	for _, m := range o.Found {
		for _, n := range c.Nodes {
			if n.Address == m.Address {
				notes[n.Name] = p.t("init.note", "from", m.From)
			}
		}
	}
	return notes
}
