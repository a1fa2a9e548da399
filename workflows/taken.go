package workflows

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/renew"
)

// A run that another machine began comes from the nodes, and whoever is root on one of them can
// have written the facts that it holds. Its commands are made of these: which program is etcdctl,
// where the data lie, whose they are. So the steps are made once more, of what each node shows of
// that now, and must come out the same.

// CompareTaken compares what the run would do on some nodes with what these show now; see
// engine.Plan.Taken.
func (fr frame) CompareTaken(pl *draft.Planner, nodes []string) (found engine.Finding, unseen []string) {
	compare := planComparison{in: pl.In, resurvey: fr.resurvey}
	f, _ := pl.Live.Latest()
	for _, node := range nodes {
		if n, ok := f.NodeByName(node); ok && !n.Reachable || slices.Contains(fr.resurvey.listMissing(pl.In), node) {
			unseen = append(unseen, node)
		}
	}
	r := guard.Rule{ID: "run-known", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		if odd := compare.unlike(f, unseen); !odd.Zero() {
			return guard.Block(odd)
		}
		return guard.Pass(msg.M("guard.run-known.pass"))
	}}
	return pl.Guard(r).Check(), unseen
}

// planComparison compares a run that comes from the nodes with what these show now.
type planComparison struct {
	in       *planning.Input
	resurvey *resurvey
}

// unlike says where the run would do anything else than one that is planned for what the nodes
// show now; zero where it would not.
func (pc planComparison) unlike(f etcdops.Facts, unseen []string) msg.Msg {
	if pc.in.Rebuild != nil && pc.resurvey == nil { // It was not made by PlanResume.
		return msg.M("guard.run-known.rebuild")
	}
	if why := findUntakeable(pc.in); !why.Zero() {
		return why
	}
	would, err := stepsOf(pc.in.Stored, pc.in.Request)
	if err != nil {
		return msg.M("guard.run-known.other", "why", engine.Explain(err))
	}
	// Only the stored facts say what was wrong and what the CA is to sign, and the run has removed the evidence itself.
	if slices.ContainsFunc(would, renew.IsReissue) {
		return msg.M("guard.run-known.reissue")
	}
	should, err := stepsOf(pc.retold(f), pc.in.Request)
	if err != nil {
		return msg.M("guard.run-known.other", "why", engine.Explain(err))
	}
	for i, was := range would {
		if slices.Contains(unseen, was.Node) {
			continue
		}
		if i >= len(should) || should[i].Node != was.Node {
			return msg.M("guard.run-known.steps", "node", was.Node)
		}
		if said, shown := firstOther(was.Command, should[i].Command); said != shown {
			return msg.M("guard.run-known.block", "node", was.Node, "run", remote.Clean(said), "shown", remote.Clean(shown))
		}
	}
	if len(should) > len(would) {
		return msg.M("guard.run-known.steps", "node", should[len(would)].Node)
	}
	return msg.Msg{}
}

// findUntakeable returns why a run can go on only on the machine that began it, or zero.
func findUntakeable(in *planning.Input) msg.Msg {
	// Its commands come from the stored causes, which the run has removed.
	if u := in.Undone; in.Request.Procedure == nodeops.ProcedureFixCause || u != nil && u.Request.Procedure == nodeops.ProcedureFixCause {
		return msg.M("fix.guard.taken")
	}
	if in.JoinsKubeadmNode() { // The stored facts say which of the peer's files are sent.
		return msg.M("kubejoin.taken")
	}
	return msg.Msg{}
}

// stepsOf are the commands of all steps that a plan made of some facts would have.
func stepsOf(s planning.Stored, r planning.Request) ([]engine.NodeCommand, error) {
	pl := newPlanner(nil, s, r)
	var all []engine.NodeCommand
	pl.Outline = func(d *draft.Plan) {
		for _, stage := range d.Stages {
			for _, step := range stage.Steps {
				all = append(append(all, step.Commands...), step.Checks...)
			}
		}
	}
	_, err := build(pl)
	return all, cmp.Or(err, pl.Err())
}

// firstOther is the first word in which two commands differ, of each.
func firstOther(a, b remote.Command) (of, other string) {
	words := func(c remote.Command) []string {
		all := slices.Concat(c.Argv, c.Env, []string{c.Stdin})
		if name, _, ok := script.Of(c); ok {
			all[2] = name
		}
		return all
	}
	one, two := words(a), words(b)
	for i := range max(len(one), len(two)) {
		at := func(words []string) string { return slices.Concat(words[min(i, len(words)):], []string{""})[0] }
		if at(one) != at(two) {
			return at(one), at(two)
		}
	}
	return "", ""
}

// retold are the facts that the run holds, with what the nodes show now in the place of all that
// no run changes.
func (pc planComparison) retold(f etcdops.Facts) planning.Stored {
	s, ran := pc.in.Stored, pc
	if u := pc.in.Undone; u != nil { // what a rollback finds is the work of the run that it takes back
		ran = planComparison{in: u.Input()}
		ran.in.Rebuild = u.Rebuild
	}
	s.Facts = ran.retoldFacts(f, s.Facts)
	s.Snapshots = slices.Clone(s.Snapshots)
	for i, found := range s.Snapshots {
		n, _ := f.NodeByName(found.Node)
		listed := func(file nodeops.Snapshot) bool { return file.Path == found.Path }
		if n.Reachable && !slices.ContainsFunc(n.Snapshots, listed) {
			s.Snapshots[i].Path = ""
		}
	}
	if s.Undone != nil {
		u := *s.Undone
		u.Facts = ran.retoldFacts(f, u.Facts)
		s.Undone = &u
	}
	if pc.resurvey != nil {
		s = withRebuild(s, pc.in.Rebuild.Update(pc.resurvey.targets))
	}
	return s
}

func (pc planComparison) retoldFacts(f, was etcdops.Facts) etcdops.Facts {
	was.Config = f.Config
	was.Nodes = slices.Clone(was.Nodes)
	for i, n := range was.Nodes {
		if now, ok := f.NodeByName(n.Node); ok {
			was.Nodes[i].Address, was.Nodes[i].Root = now.Address, now.Root
			switch {
			case !now.Reachable:
			case !n.Reachable: // then nothing of it was known
				was.Nodes[i] = nodeops.NodeFacts{Node: n.Node, Address: now.Address, Root: now.Root, ErrorKind: n.ErrorKind, Endpoint: n.Endpoint}
			case pc.in.Rebuild != nil && slices.Contains(pc.in.Rebuild.Nodes(), n.Node):
				was.Nodes[i] = rewindTarget(pc.retoldNode(f, was.Nodes[i], now), n)
			default:
				was.Nodes[i] = pc.retoldNode(f, was.Nodes[i], now)
			}
		}
	}
	return was
}

// retoldNode is retoldFacts for a node.
func (pc planComparison) retoldNode(f etcdops.Facts, n, now nodeops.NodeFacts) nodeops.NodeFacts {
	api := draft.EndpointList{In: pc.in}
	n.Host.Kubeadm, n.Host.Hostname, n.Host.Addresses = now.Host.Kubeadm, now.Host.Hostname, now.Host.Addresses
	// These are looked at only while a disk is full, or a clock is wrong.
	n.Room.JournalDir, n.Time.Service = cmp.Or(now.Room.JournalDir, n.Room.JournalDir), cmp.Or(now.Time.Service, n.Time.Service)
	n.Authorities, n.KeyFile = now.Authorities, now.KeyFile
	n.Certs = pc.retoldCerts(n, now.Certs)
	if written := api.Edit(n.APIEtcd); !slices.Equal(now.APIEtcd, written) {
		n.APIEtcd = now.APIEtcd
	}
	if pc.joins(n.Node) {
		// It had nothing yet. All that it gets is made of what another member shows.
		n.Env, n.Versions = etcdconf.EnvFacts{}, nodeops.ToolVersions{}
		return n
	}
	own := n.Versions.Own
	n.Platform, n.Versions = now.Platform, now.Versions
	if (nodeops.Host{Facts: now}).IsOwnTool(own.Path) { // that is asked for only when a plan is made
		n.Versions.Own = own
	}
	n.Service.User = cmp.Or(now.Service.User, n.Service.User) // systemd does not tell it of a masked unit
	n.Env = pc.retoldEnv(n, now.Env)
	n.Data, n.WAL = pc.retoldDir(f, n.Data, now, now.Data), pc.retoldDir(f, n.WAL, now, now.WAL)
	return n
}

// joins reports whether the run makes a member of a machine without etcd.
func (pc planComparison) joins(node string) bool {
	return pc.in.Request.Procedure == nodeops.ProcedureJoin && slices.Contains(pc.in.Request.Nodes, node)
}

// retoldEnv are the settings as they are now, but for those that the run itself has written.
func (pc planComparison) retoldEnv(n nodeops.NodeFacts, now etcdconf.EnvFacts) etcdconf.EnvFacts {
	written := n.Env.Readdressed(pc.in.Moves())
	was := n.Env.Values
	n.Env.Path, n.Env.Values = now.Path, map[string]string{}
	for name, value := range now.Values {
		n.Env.Values[name] = value
		if moved, ok := written[name]; ok && value == moved {
			n.Env.Values[name] = was[name]
		}
	}
	// What a member is told when it founds or joins a cluster.
	for _, name := range []string{"ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE", "ETCD_INITIAL_CLUSTER_TOKEN"} {
		n.Env.Values[name] = was[name]
	}
	return n.Env
}

// retoldDir is a directory of data as the node shows it. In the middle of a run it may be set
// aside: then its place is known by what lies beside it, and its owner by the other members.
func (pc planComparison) retoldDir(f etcdops.Facts, was nodeops.DirFacts, n nodeops.NodeFacts, now nodeops.DirFacts) nodeops.DirFacts {
	if now.Exists || !slices.Contains(n.Asides, nodeops.AsidePath(was, pc.in.Request.Tag)) {
		was.Path, was.Real, was.MountPoint = now.Path, now.Real, now.MountPoint
	}
	if now.Exists {
		was.Owner, was.Group, was.Mode, was.SELinux = now.Owner, now.Group, now.Mode, now.SELinux
		return was
	}
	same := func(o nodeops.NodeFacts) bool {
		d := o.Data
		return o.Reachable && d.Exists && d.Owner == was.Owner && d.Group == was.Group && d.Mode == was.Mode
	}
	if was.Owner != "" && !slices.ContainsFunc(f.Nodes, same) {
		user := cmp.Or(n.Service.User, "root")
		was.Owner, was.Group, was.Mode = user, user, "0700"
	}
	return was
}

// retoldCerts are the certificates that the node has now, each as valid as it was, and with the old
// address where the run has put the new one: that is what a run changes.
func (pc planComparison) retoldCerts(n nodeops.NodeFacts, now []nodeops.CertFacts) []nodeops.CertFacts {
	was := n.Certs
	now = slices.Clone(now)
	for i := range now {
		c := &now[i]
		c.DER, c.Defect = nil, "" // Without them no reissue is planned, as the run has none.
		at := slices.IndexFunc(was, func(o nodeops.CertFacts) bool { return o.Use == c.Use && o.Path == c.Path })
		if at < 0 {
			continue
		}
		then := was[at]
		made := pc.in.RenameCert(n.Node, nodeops.CertSpec{Subject: then.Name, SANs: then.SANs})
		if slices.Equal(made.Subject, c.Name) && slices.Equal(slices.Sorted(slices.Values(made.SANs)), slices.Sorted(slices.Values(c.SANs))) {
			c.Name, c.SANs = then.Name, then.SANs
		}
		c.NotBefore, c.NotAfter, c.Usages, c.KeyMatches, c.ChainOK, c.Error = then.NotBefore, then.NotAfter, then.Usages, then.KeyMatches, then.ChainOK, then.Error
	}
	return now
}
