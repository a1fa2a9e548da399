package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/trust"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

// clusterFinder finds the cluster that the command line, a run or the working directory means. It connects to nothing.
type clusterFinder struct {
	term *terminal
	// origin starts as the command line has it, and follows what is found or chosen later.
	origin *engine.Origin
	// whole is set if a run has kept this --nodes, so that no node is missing in it.
	whole bool
	// kept is the digest that the cluster file had when the run began which leads to it; empty
	// where the command line names the file.
	kept string
}

// isNamed reports whether --cluster or --nodes is set.
func (f *clusterFinder) isNamed() bool { return f.origin.ClusterFile != "" || f.origin.Nodes != "" }

// inventory reads what --nodes or the cluster file says. Warnings are said,
// errors are usage errors with their lines. It asks whether a stranger's file may have commands
// run on this machine.
func (f *clusterFinder) inventory(ctx context.Context) (inventory.Cluster, error) {
	c, err := f.named()
	if err == nil {
		err = f.agreeToHere(ctx, c)
	}
	if err != nil {
		return inventory.Cluster{}, err
	}
	inventory.MarkLocal(c.Nodes, session.IsHere)
	return ofUnit(c, f.origin.Unit), nil
}

// named is the cluster that was named or found. Nothing is asked.
func (f *clusterFinder) named() (inventory.Cluster, error) {
	if f.origin.Nodes != "" {
		c, err := inventory.FromNodes(f.origin.Nodes)
		return c, badFile(err, msg.M("usage.hint.nodes"))
	}
	c, warnings, err := f.load()
	if hostname, _ := os.Hostname(); errors.Is(err, inventory.ErrNotFound) && session.ThisMachine("/", hostname) != "" {
		f.origin.Nodes = session.ThisMachine("/", hostname)
		f.term.printWrapped("others.here", "node", f.origin.Nodes)
		return inventory.FromNodes(f.origin.Nodes)
	}
	if _, ok := errors.AsType[*inventory.FindError](err); ok {
		hint := msg.M("cmd.hint.no-cluster")
		if known := f.knownRuns(); known != "" {
			hint = msg.Raw(f.term.msgs().S(hint) + "\n" + known)
		}
		return inventory.Cluster{}, badFile(err, hint)
	}
	if c.Language != "" && c.Language != "auto" {
		f.term.setFileLanguage(c.Language)
	}
	for _, w := range warnings {
		f.term.printf("%s", f.term.msgs().S(w.Message()))
	}
	var theirs *inventory.StrangerError
	switch {
	case errors.As(err, &theirs):
		return c, f.strangersFile(theirs)
	case err != nil:
		return c, badFile(fileProblems(f.term, err), msg.M("usage.hint.cluster-file"))
	}
	if c.Path == "" { // the file leads to a node, as --nodes does, and is of no more use
		f.origin.ClusterFile, f.origin.Nodes = "", inventory.List(c.Nodes)
	}
	return c, nil
}

// load reads the cluster file that was named, that a run has kept, or that is found.
func (f *clusterFinder) load() (inventory.Cluster, []inventory.Problem, error) {
	if f.kept != "" {
		return inventory.LoadOwn(f.origin.ClusterFile, f.kept)
	}
	return inventory.Open(inventory.FindOptions{Cluster: f.origin.ClusterFile, ConfigHome: f.term.env.get("XDG_CONFIG_HOME")})
}

// fileProblems puts the problems of a cluster file into the chosen language.
func fileProblems(term *terminal, err error) error {
	var all inventory.Problems
	var one inventory.Problem
	switch {
	case errors.As(err, &all):
		lines := make([]string, len(all))
		for i, problem := range all {
			lines[i] = term.msgs().S(problem.Message())
		}
		return errors.New(strings.Join(lines, "\n"))
	case errors.As(err, &one):
		return errors.New(term.msgs().S(one.Message()))
	}
	return err
}

// leadTo makes the cluster of a run the one that is worked on, unless the command line
// names another one. A run that this machine does not know changes nothing: the nodes of
// the usual cluster file may know it.
func (f *clusterFinder) leadTo(run string) error {
	if info, err := engine.Info(f.term.env.runsDir(), run); err == nil && drill.IsOver(info) {
		return wrongUsage(msg.M("runs.drill-over"), drillAgain(info))
	}
	if f.isNamed() {
		return nil
	}
	origin := engine.OriginOf(filepath.Join(f.term.env.runsDir(), run))
	file := origin.ClusterFile
	if _, err := os.Stat(file); file != "" && errors.Is(err, fs.ErrNotExist) {
		return wrongUsage(msg.M("runs.cluster-file-gone", "run", run, "path", file), msg.M("runs.hint.cluster-file-gone"))
	}
	f.origin.ClusterFile, f.origin.Nodes, f.whole = file, origin.Nodes, origin.Nodes != ""
	f.origin.Unit = cmp.Or(f.origin.Unit, origin.Unit)
	f.kept = origin.ClusterSHA256
	return nil
}

// drillAgain is the command that plays the drill of a run once more.
func drillAgain(r engine.RunInfo) msg.Msg {
	return msg.M("runs.drill-again", "drill", r.Origin.Drill)
}

// maxKnown is how many unfinished runs are named where no cluster was found.
const maxKnown = 3

// knownRuns says which runs of this machine are under way or not finished, each with the
// command that leads to it; empty when there is none. It is for whoever did not say
// which cluster is meant: after an interrupted repair, that is most likely its cluster.
func (f *clusterFinder) knownRuns() string {
	runs, _ := engine.Runs(f.term.env.runsDir())
	var said []string
	more := 0
	for _, r := range session.Underway(runs) {
		id := "runs.known"
		switch {
		case drill.IsOver(r):
			continue
		case len(said) == maxKnown:
			more++
			continue
		case r.Active:
			id = "runs.known.live"
		}
		said = append(said, f.term.text(id, "what", r.Title, "cluster", r.Cluster, "run", r.ID))
	}
	if more > 0 {
		said = append(said, f.term.console().FormatLine(msg.M("runs.more", "n", more)))
	}
	return strings.Join(said, "\n")
}

// A file in which somebody else than the user and root has a say must not have commands run on
// the machine that novatui was started on, unless the user has said so.

// strangersFile explains why a file does not count that nobody has named on this command line,
// with the way on.
func (f *clusterFinder) strangersFile(e *inventory.StrangerError) error {
	file, id := "."+string(filepath.Separator)+inventory.FileName, "trust.found"
	if f.kept != "" {
		file, id = f.origin.ClusterFile, "trust.changed"
	}
	return wrongUsage(msg.M(id, "theirs", e.Message()),
		msg.M("trust.hint.found", "file", remote.Quote(file), "command", trust.FormatFix(e.Stranger)))
}

// errNotTrusted: the user does not want a file's commands on this machine.
var errNotTrusted = errors.New("the file is not trusted")

// agreeToHere asks before a stranger's file makes this machine a node.
func (f *clusterFinder) agreeToHere(ctx context.Context, c inventory.Cluster) error {
	n, here := trust.FindLocalNode(ctx, c)
	if !here {
		return nil
	}
	why := msg.M("trust.here", "theirs", c.Stranger.Message(), "cluster", c.Name, "node", n.Name, "address", n.Address,
		"dir", c.Etcd.BinDir, "root", n.Sudo != "never" || os.Geteuid() == 0)
	hint := msg.M("trust.hint.here", "command", trust.FormatFix(*c.Stranger))
	if !f.term.interactive() {
		return wrongUsage(msg.M("trust.unasked", "here", why, "batch", f.term.batch), hint)
	}
	f.term.printMsg(why)
	err := f.term.agreed(ctx, msg.M("trust.ask"), hint)
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w: %w", errNotTrusted, err)
	}
	return err
}

// Machines may run a second etcd: kubespray gives Kubernetes' events one of their own. It is a cluster
// of its own, which --unit chooses by the name of its unit.

var unitName = lazyregexp.MustParse(`^[A-Za-z0-9][A-Za-z0-9:_.@-]{0,60}$`)

// checkUnit refuses what is no name of a unit.
func checkUnit(unit string) error {
	if unit != "" && !unitName().MatchString(unit) {
		return wrongUsage(msg.M("usage.unit", "given", unit), msg.M("usage.hint.unit"))
	}
	return nil
}

// ofUnit is the cluster that a unit's etcd belongs to, on the machines of another one. Its name tells the
// two apart, wherever one has to be typed, and so do the runs and the lease that are kept under it.
func ofUnit(c inventory.Cluster, unit string) inventory.Cluster {
	if unit != "" && !strings.HasSuffix(unit, ".service") {
		unit += ".service"
	}
	if unit == "" || unit == c.Etcd.Unit {
		return c
	}
	own := strings.TrimLeft(strings.TrimPrefix(strings.TrimSuffix(unit, ".service"), "etcd"), "-@")
	c.Name += "-" + strings.NewReplacer("@", "-", ":", "-").Replace(own)
	c.Etcd.Unit, c.Etcd.EnvFile, c.Members = unit, "", nil
	return c
}
