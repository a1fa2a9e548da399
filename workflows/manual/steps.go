package manual

import (
	"path"
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// stopStep stops a server whose data is then replaced. Once that has happened it does nothing, so that it cannot stop
// the new member.
func (p Planner) stopStep(s server) runbook.Step {
	done := skipIfExists(path.Join(path.Dir(s.etcdDir()), s.backup()))
	step := s.newStep("stop", msg.M("runbook.stop", "unit", s.unit()), append(chain{done}, s.stop()...)...)
	step.Verify = msg.M("runbook.stop.verify")
	if p.layout.Hosting == distro.HostingPod {
		step.Note = msg.M("runbook.stop.pods")
	}
	if !runbook.IsStopped(s.NodeFacts) { // Otherwise nothing would show that it was done.
		step.Effect = runbook.Effect{Kind: runbook.Stopped, Node: s.Node}
	}
	return step
}

// renameStep renames a server's data. The backup appears last, and so marks the whole step as done.
func (p Planner) renameStep(s server, before chain) runbook.Step {
	c := slices.Concat(beginBackup(s, before), chain{command("mkdir -p", s.data()), command("mv -T", s.data(), s.backup())})
	return describeBackup(s, s.newStep("rename", msg.M("runbook.rename"), c...))
}

// copyStep copies the data of the server that is reset in place.
func (p Planner) copyStep(s server) runbook.Step {
	partial := "partial" + s.suffix
	c := append(beginBackup(s, p.vendor.backUp(s)), command("cp -a", s.data()+"/.", partial), command("mv -T", partial, s.backup()))
	return describeBackup(s, s.newStep("copy", msg.M("runbook.copy"), c...))
}

func beginBackup(s server, before chain) chain {
	c := append(chain{s.enter(), skipIfExists(s.backup()), s.requireStopped()}, before...)
	if !s.Data.Exists {
		c = slices.Insert(c, 0, command("mkdir -p", path.Dir(s.etcdDir())))
	}
	return c
}

func describeBackup(s server, step runbook.Step) runbook.Step {
	backup := s.etcdDir() + s.suffix
	step.Verify = msg.M("runbook.rename.verify", "path", backup)
	step.Effect = runbook.Effect{Kind: runbook.Renamed, Node: s.Node, Path: backup}
	return step
}

// resetStep runs the vendor's reset or restore. It ignores a hangup, so that a lost connection does not interrupt it.
func (p Planner) resetStep(s server, snapshot string) runbook.Step {
	c := slices.Concat(chain{s.enter(), skipIfExists(s.resetMarker()), s.requireBackup(), s.requireStopped()}, requirePeersStopped(p.listPeers(s)))
	title := msg.M("runbook.reset")
	if snapshot != "" {
		title = msg.M("runbook.restore")
		c = append(c, require(test("-s", snapshot), notStaged))
	}
	c = slices.Concat(c, chain{"trap '' HUP"}, p.vendor.reset(s, snapshot), chain{command("touch", s.resetMarker())})
	step := s.newStep("reset", title, c...)
	step.Verify = msg.M("runbook.reset.verify")
	if p.isRancher() {
		step.Note = msg.M("runbook.reset.note", "product", p.layout.Title)
	}
	step.Effect = runbook.Effect{Kind: runbook.Reset, Node: s.Node, Path: s.etcdDir() + s.suffix}
	return step
}

// listPeers returns the peer addresses of all other servers and members, those that are gone included.
func (p Planner) listPeers(s server) []string {
	var peers []string
	for _, other := range p.newServers(p.ListServers()) {
		peers = append(peers, other.peerAddress())
	}
	for _, m := range p.in.Facts.Members {
		if host := etcdops.FirstHost(m.PeerURLs...); host != "" && m.ID != s.member.ID {
			peers = append(peers, formatPeer(host))
		}
	}
	slices.Sort(peers)
	return slices.DeleteFunc(slices.Compact(peers), func(peer string) bool { return peer == s.peerAddress() })
}

// serveStep starts the seed, but never without the new data: it would bootstrap an empty cluster.
func (p Planner) serveStep(s server, revision int64) runbook.Step {
	isReset := require(test("-e", s.resetMarker())+" &&\n"+test("-d", s.data()+"/member/wal"), "no restored data")
	step := s.newStep("start", msg.M("runbook.start", "unit", s.unit()), slices.Concat(chain{s.enter(), isReset}, s.control(startAndWait), p.vendor.waitHealthy(s))...)
	step.Verify = msg.M("runbook.start.verify", "revision", revision)
	step.Effect = runbook.Effect{Kind: runbook.Serving, Node: s.Node, Path: s.etcdDir() + s.suffix}
	return step
}

// joinSteps make a stopped server a new member of the seed's cluster. Its data is renamed only once it is set to join:
// without data and without that setting, it would bootstrap a second cluster.
func (p Planner) joinSteps(s, seed server) []runbook.Step {
	steps, prepared := p.vendor.prepareJoin(s, seed, p.access)
	c := slices.Concat(chain{s.enter(), s.requireBackup()}, s.control(startAndWait), p.vendor.waitHealthy(s))
	join := s.newStep("join", msg.M("runbook.join", "seed", seed.Node), c...)
	join.Verify = msg.M("runbook.join.verify", "node", s.Node)
	join.Effect = runbook.Effect{Kind: runbook.Joined, Node: s.Node, MemberID: s.member.ID}
	rename := p.renameStep(s, append(prepared, p.vendor.clearCredentials(s, p.in.Replaces())...))
	if p.isRancher() {
		rename.Note = msg.M("runbook.credentials.note")
	}
	// The token comes first: revertJoin puts back the unit as prepareJoin found it.
	return slices.Concat(p.pinSteps(s, seed), steps, []runbook.Step{rename, join})
}

// removeStep removes a member only while its ID is listed. The vendors' commands name the node, and run again later
// they would remove its new member.
func (p Planner) removeStep(helper, s server) []runbook.Step {
	id, err := strconv.ParseUint(s.member.ID, 16, 64)
	if err != nil {
		return nil // It has no member.
	}
	url := remote.Quote("https://" + helper.peerAddress() + "/members")
	// The peer port offers HTTP/2, but does not serve it.
	list := fold(slices.Concat([]string{curl + " -fS -m 5"}, formatTLS(p.layout.PeerCA, p.layout.Peer), []string{"--http1.1", url})...)
	listed := command(`echo "$m" | grep -q`, `"id":`+strconv.FormatUint(id, 10)+",")
	step := helper.newStep("remove", msg.M("runbook.remove", "member", s.member.Name),
		command("cd", helper.Distro.DataDir), "members() { "+list+"; }", "m=$(members)", either(listed, "exit 0"),
		p.vendor.removeMember(helper, s), waitUntil("m=$(members) &&\n! "+listed))
	step.ID, step.Note, step.Verify = "remove/"+s.Node, msg.M("runbook.remove.note"), msg.M("runbook.remove.verify", "id", s.member.ID)
	step.Effect = runbook.Effect{Kind: runbook.Removed, Node: s.Node, MemberID: s.member.ID}
	return []runbook.Step{step}
}

// restartStep restarts a server. Without quorum it cannot wait, because the server needs the others to become ready.
func (p Planner) restartStep(s server) runbook.Step {
	c, kind, verify := s.control("systemctl restart --no-block"), runbook.Starting, msg.M("runbook.restart.starting")
	if p.in.Verdict.Quorum.Holds {
		c, kind = append(s.control(restartAndWait), p.vendor.waitHealthy(s)...), runbook.Restarted
		verify = msg.M("runbook.join.verify", "node", s.Node)
	}
	if s.HasLog() {
		c = slices.Insert(c, 0, require(test("-d", s.etcdDir()+"/member/wal"), "no etcd data"))
	}
	step := s.newStep("restart", msg.M("runbook.restart", "unit", s.unit()), c...)
	step.Verify, step.Effect = verify, runbook.Effect{Kind: kind, Node: s.Node, PID: s.Service.MainPID}
	return step
}

func (p Planner) waitStep(s server) runbook.Step {
	step := s.newStep("wait", msg.M("runbook.wait"), p.vendor.waitHealthy(s)...)
	step.Verify = msg.M("runbook.join.verify", "node", s.Node)
	return step
}

func (p Planner) verifyStep(nodes []string) runbook.Step {
	return runbook.Step{
		ID: "verify", Title: msg.M("runbook.verify"), Commands: []string{p.runOwn("novatui diagnose")},
		Verify: msg.M("runbook.verify.verify", "nodes", nodes), Effect: runbook.Effect{Kind: runbook.Healthy},
	}
}

// rollbackSteps put the old data back on all servers. A server that had none stays stopped.
func (p Planner) rollbackSteps(seed server, joiners []server) []runbook.Step {
	var stop, swap, start []runbook.Step
	for _, s := range append([]server{seed}, joiners...) {
		stop = append(stop, s.newStep("rollback-stop", msg.M("runbook.stop", "unit", s.unit()), s.stop()...))
		swap = append(swap, p.swapBackStep(s))
		if s.HasLog() {
			start = append(start, p.startOldStep(s))
		}
	}
	for _, s := range joiners {
		swap = append(swap, p.unpinSteps(s, seed)...)
	}
	for _, n := range p.in.Facts.Nodes {
		if s := p.newServer(n.Node); p.takesRestoredKeys(s) {
			c := append(chain{command("systemctl stop", s.unit()), swapBack(s, p.vendor.listReplaced(s))}, s.control(restartAndWait)...)
			start = append(start, p.unpinSteps(s, seed)...)
			start = append(start, s.newStep("rollback-keys", msg.M("runbook.rollback.keys", "unit", s.unit()), c...))
		}
	}
	return slices.Concat(stop, swap, start)
}

// startOldStep starts a server on its old data. It does not wait, because quorum may need the other servers.
func (p Planner) startOldStep(s server) runbook.Step {
	hasOldData := require(test("! -e", s.backup())+" &&\n"+test("-d", s.data()+"/member/wal"), "the old data is not in place")
	c := append(chain{s.enter(), hasOldData}, s.control("systemctl enable --now --no-block")...)
	return s.newStep("rollback-start", msg.M("runbook.start", "unit", s.unit()), c...)
}

func (p Planner) swapBackStep(s server) runbook.Step {
	wasChanged := test("-e", s.backup()) + " ||\n" + test("-e", s.Distro.Path(p.layout.CertDir)+s.suffix)
	c := slices.Concat(chain{s.enter(), either(wasChanged, "exit 0"), s.requireStopped()}, requirePeersStopped(p.listPeers(s)))
	markers := []string{s.resetMarker()}
	if p.layout.ResetFlag != "" {
		markers = append(markers, path.Base(p.layout.ResetFlag))
	}
	for _, marker := range markers {
		c = append(c, renameIfExists(marker, marker+".undone"))
	}
	c = append(c, swapBack(s, append(p.vendor.listReplaced(s), s.data())))
	return s.newStep("rollback-data", msg.M("runbook.rollback.data"), c...)
}

// swapBack returns the command that puts back each directory that has a backup.
func swapBack(s server, dirs []string) string {
	return command("for d in", dirs...) + "; do\n" +
		`  [ -e "$d` + s.suffix + `" ] || continue` + "\n" +
		`  [ ! -e "$d" ] || mv -T --backup=numbered "$d" \` + "\n" + `    "$d.undone` + s.suffix + `" || exit 1` + "\n" +
		`  mv -T "$d` + s.suffix + `" "$d" || exit 1; done`
}

// takesRestoredKeys reports whether s is a server without etcd whose keys and CAs the follow-up replaces.
func (p Planner) takesRestoredKeys(s server) bool {
	return s.Reachable && s.Distro.EtcdDisabled && p.in.Request.Procedure == nodeops.ProcedureRestore
}

// reconnectStep restarts a node that runs no member. A server among those has the cluster's keys and CAs too.
func (p Planner) reconnectStep(s server) runbook.Step {
	c, note := s.control(restartAndWait), msg.Msg{}
	if p.takesRestoredKeys(s) {
		c, note = slices.Concat(chain{command("systemctl stop", s.unit())}, rancher{}.renameCredentials(s), c), msg.M("runbook.credentials.note")
	}
	step := s.newStep("restart", msg.M("runbook.restart", "unit", s.unit()), c...)
	step.Note = note
	return step
}

// followUpSteps restart what still watches the old cluster. No vendor raises the revision in a restore.
func (p Planner) followUpSteps(seed server) []runbook.Step {
	var steps []runbook.Step
	for _, n := range p.in.Facts.Nodes {
		if s := p.newServer(n.Node); n.Reachable && n.Distro.NeedsNoMember() {
			if p.takesRestoredKeys(s) {
				steps = append(steps, p.pinSteps(s, seed)...)
			}
			steps = append(steps, p.reconnectStep(s))
		}
	}
	nodes := seed.newStep("nodes", msg.M("runbook.nodes"), run(append(p.layout.Kubectl(seed.Distro), "get", "nodes")...))
	nodes.Note = msg.M("runbook.nodes.note", "unit", p.layout.AgentUnit, "gone", p.in.Gone())
	steps = append(steps, nodes)
	if p.in.Request.Procedure == nodeops.ProcedureRestore {
		steps = append(steps, runbook.Step{
			ID: "watchers", Title: msg.M("runbook.watchers"), Note: msg.M("runbook.watchers.note", "product", p.layout.Title, "unit", p.layout.AgentUnit),
		})
	}
	return steps
}
