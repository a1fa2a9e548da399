package main

import (
	"context"
	"net"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
)

type initOptions struct {
	term     *terminal
	finder   *clusterFinder
	sessions *connector

	out, name string
	global    bool
}

func newInit(term *terminal, finder *clusterFinder, sessions *connector) *cobra.Command {
	o := &initOptions{term: term, finder: finder, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "init",
		GroupID: groupCommon,
		Example: `  novatui init --nodes ops@m1
  novatui init --cluster inventory/prod/hosts.yaml
  novatui init --nodes ops@m1 --name nova-prod --global`,
		Args:    exactly(),
		PreRunE: term.offerFormats(""),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.writeClusterFile(cmd.Context()) },
	}
	cmd.Flags().StringVar(&o.out, "out", "", "help.flag.out-cluster")
	cmd.Flags().BoolVar(&o.global, "global", false, "help.flag.global")
	cmd.Flags().StringVar(&o.name, "name", "", "help.flag.cluster-name")
	_ = cmd.MarkFlagFilename("out", "yaml", "yml")
	return cmd
}

// writeClusterFile makes a cluster file of what was named and of what that tells.
func (o *initOptions) writeClusterFile(ctx context.Context) error {
	if err := o.checkInit(); err != nil {
		return err
	}
	c, err := o.finder.inventory(ctx)
	if err != nil {
		return err
	}
	c, notes, err := o.described(ctx, c)
	if err != nil {
		return err
	}
	if o.name != "" {
		c.Name = o.name
	}
	path := o.fileOf(c.Name)
	if o.global {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return badFile(err, msg.M("usage.hint.writable"))
		}
	}
	if err := output.CreateFile(path, inventory.File(c, o.term.msgs(), notes)); err != nil {
		return err
	}
	command := "novatui"
	if o.out != "" {
		command += " --cluster " + remote.Quote(path)
	}
	o.term.printWrapped("init.written", "cluster", c.Name, "n", len(c.Nodes), "path", path, "command", command)
	return nil
}

// checkInit refuses what cannot work before anything is connected to. Where no node is
// named, it names this machine, if that runs etcd.
func (o *initOptions) checkInit() error {
	if hostname, _ := os.Hostname(); !o.finder.isNamed() {
		o.finder.origin.Nodes = session.ThisMachine("/", hostname)
	}
	switch {
	case o.out != "" && o.global:
		return wrongUsage(msg.M("init.two-places"), msg.M("usage.hint.one-of-them"))
	case !o.finder.isNamed():
		return wrongUsage(msg.M("init.no-source"), msg.M("init.hint.source"))
	case o.name != "" && !inventory.IsName(o.name):
		return wrongUsage(msg.M("init.bad-name", "given", o.name), msg.M("init.hint.bad-name"))
	}
	return output.CheckAbsent(o.fileOf(o.name))
}

// fileOf is where the file goes; empty while that depends on a name that is not known yet.
func (o *initOptions) fileOf(name string) string {
	switch {
	case o.out != "":
		return o.out
	case !o.global:
		return inventory.FileName
	case name == "":
		return ""
	}
	return filepath.Join(o.term.env.clustersDir(), name+".yaml")
}

// described is the cluster with the members that its nodes name, and where each is known
// from.
func (o *initOptions) described(ctx context.Context, c inventory.Cluster) (inventory.Cluster, map[string]string, error) {
	s := o.sessions.newSession(c, nil)
	defer s.Close()
	r, err := s.Search(ctx)
	if err != nil {
		return c, nil, err
	}
	others := session.OthersOf(c, r)
	if err := showFound(o.term, others); err != nil {
		return c, nil, err
	}
	for _, n := range r.Facts.Nodes {
		if !n.Reachable {
			o.term.printParagraph(n.Node + ": " + n.Error)
		}
	}
	if err := runner.RequireReachable(r.Facts); err != nil {
		if len(c.Nodes) == 1 { // it would be a cluster of one, of which nobody knows anything
			return c, nil, msg.WithHint(err, msg.M("init.hint.not-looked"))
		}
		o.term.printWrapped("init.not-looked")
	}
	ip := net.ParseIP(c.Name) != nil // of the first node
	if !r.Wanders {                  // else the only node is left out
		c.Nodes = inventory.Rename(c.Nodes, hostNames(r.Facts, c.Path != ""))
	}
	c.Nodes = r.Grown(c.Nodes)
	if ip {
		c.Name = c.Nodes[0].Name
	}
	return c, o.notes(c, others), nil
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
func (o *initOptions) notes(c inventory.Cluster, others backend.Others) map[string]string {
	notes := map[string]string{}
	if others.Alone {
		notes[c.Nodes[0].Name] = o.term.text("init.alone")
	}
	for _, m := range others.Found {
		for _, n := range c.Nodes {
			if n.Address == m.Address {
				notes[n.Name] = o.term.text("init.note", "from", m.From)
			}
		}
	}
	return notes
}
