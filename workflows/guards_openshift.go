package workflows

import (
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// notHere is the rule that refuses a procedure on a platform; refused is false where there is none.
func notHere(p procedure, f etcdops.Facts) (r rule, refused bool) {
	row := f.Platform().Traits()
	why, refused := row.Theirs[p.name]
	if how, theirs := row.Theirs[etcdops.ProcedureReaddress]; theirs && p.replaces && len(movedNodes(f, etcdops.Verdict{})) > 0 {
		why, refused = how, true
	}
	if p.operated && !row.Operated {
		why, refused = msg.M("guard.platform.only-openshift", "backup", p.name == etcdops.ProcedureBackup), true
	}
	return rule{"platform", func(etcdops.Facts, etcdops.Verdict) ruling { return block(why) }}, refused
}

// operatorRules are those of a run beside operators that are at work; none on other platforms.
func (w *world) operatorRules(more ...rule) []rule {
	if !w.operated() {
		return nil
	}
	return append(more, quorumGuardOn(), operatorsCalm())
}

// operatorsListen: what is asked of them has to reach them, before anything is done that only they can complete.
func operatorsListen() rule {
	return rule{"operators-listen", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		switch {
		case !f.Kubernetes.Operators.Seen:
			return block(msg.M("openshift.unseen"))
		case len(f.OutOfSpace()) > 0:
			return block(msg.M("guard.operators-listen.quota"))
		case !slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Endpoint.Healthy && n.Readyz.OK && n.OpenShift.HasOC }):
			return block(msg.M("guard.operators-listen.block"))
		}
		return pass(msg.M("guard.operators-listen.pass"))
	}}
}

// quorumGuardOn: without it the operator may restart a member while another one is down. Typed, because a colleague
// may have switched it off for the very repair that this run completes.
func quorumGuardOn() rule {
	return rule{"quorum-guard", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		switch o := f.Kubernetes.Operators; {
		case !o.Seen:
			return warn(msg.M("openshift.unseen"))
		case o.GuardOff:
			return typed(o.GuardLeftOff())
		}
		return pass(msg.M("guard.quorum-guard.pass"))
	}}
}

// operatorsCalm: a rollout brings back a manifest that a run has moved away. Typed, because one may wait for ever for the
// member that is to be repaired. Without quorum no operator can do anything.
func operatorsCalm() rule {
	return rule{"operators-calm", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		if busy := f.Kubernetes.Operators.Progressing; len(busy) > 0 && v.Quorum.Holds {
			return typed(msg.M("guard.operators-calm.block", "operators", busy))
		}
		return pass(msg.M("guard.operators-calm.pass"))
	}}
}

// encryptionSettled: meanwhile some objects are encrypted and others are not. Typed: such a backup is better than none.
func encryptionSettled() rule {
	return rule{"encryption-settled", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		e := f.Kubernetes.Operators.Encryption
		if len(e.Pending) > 0 {
			return typed(msg.M("threat.encrypting", "servers", e.Pending))
		}
		return pass(e.Message())
	}}
}

// foundingRules are those of a restore and a salvage under OpenShift.
func (w restoring) foundingRules(all []string) []rule {
	rules := []rule{w.wayWorks(all), operatorsCalm()}
	if len(w.base.Snapshots) == 0 {
		return rules
	}
	rules = append(rules, w.onePair())
	if pair := w.base.Snapshots[0].Pair; pair.Whole {
		rules = append(rules, sameRelease(pair), w.keyKept(pair))
	} else {
		rules = append(rules, encryptionKeys(w.chosen))
	}
	if script, node := w.founder(); script == etcdops.RestoreScript {
		rules = append(rules, nothingElseThere(node), firstRun(node))
	}
	return rules
}

// withRestorePod names a master whose manifest of etcd is that of a script.
func withRestorePod(f etcdops.Facts) string {
	if i := slices.IndexFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.OpenShift.RestorePod }); i >= 0 {
		return f.Nodes[i].Node
	}
	return ""
}

// ownManifests: a script's pod does not start on data that are there, or drops all other members when it does.
func ownManifests(nodes []string) rule {
	return rule{"own-manifest", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		if node := withRestorePod(etcdops.Facts{Nodes: factsOn(f, nodes)}); node != "" {
			return block(msg.M("guard.own-manifest.block", "node", node, "how", msg.M("openshift.do.manifest")))
		}
		return pass(msg.M("guard.own-manifest.pass"))
	}}
}

// wayWorks says which of the vendor's two ways is taken, where it can be.
func (w restoring) wayWorks(all []string) rule {
	script, node := w.founder()
	undecided := w.request.Procedure == etcdops.ProcedureRestore && len(w.base.Snapshots) == 0
	return rule{"vendor-way", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		for _, n := range factsOn(f, all) {
			if n.Reachable && !n.OpenShift.HasOC {
				return block(msg.M("guard.lacks", "node", n.Node, "program", "oc"))
			}
			if n.Reachable && !w.replacesPlane() && !undecided && !w.host(n.Node).Plane().HoldsAPI() {
				return block(msg.M("guard.vendor-way.api", "node", n.Node))
			}
		}
		switch n, _ := f.NodeByName(node); {
		case script == etcdops.RestoreScript && n.OpenShift.NoPodman:
			return block(msg.M("guard.no-podman", "node", node, "script", script))
		case undecided:
			return pass(msg.M("guard.vendor-way.later"))
		case script != "":
			return pass(msg.M("guard.vendor-way.script", "script", script, "node", node))
		case withRestorePod(f) != "":
			return ownManifests(nodesOf(f)).ask(f, v)
		}
		return pass(msg.M("guard.vendor-way.each"))
	}}
}

// onePair: a backup is two files of one time. Without the archive it is typed, because the vendor tells people to keep
// that elsewhere, and every master can restore the snapshot alone.
func (w restoring) onePair() rule {
	return rule{"one-pair", func(etcdops.Facts, etcdops.Verdict) ruling {
		s := w.base.Snapshots[0]
		switch p := s.Pair; {
		case len(p.Snapshots) > 1:
			return block(msg.M("guard.one-pair.several", "folder", path.Dir(s.Path), "node", s.Node, "path", s.Path))
		case p.Archive == "":
			return warn(msg.M("guard.one-pair.none"))
		case !p.Flaw().Zero():
			return typed(p.Flaw())
		case p.Doubt && s.Doubt.Reason == "": // otherwise snapshot-trusted asks
			return typed(msg.M("guard.one-pair.doubt", "path", p.Archive))
		}
		return pass(msg.M("guard.one-pair.pass", "path", s.Pair.Archive))
	}}
}

// sameRelease: the vendor supports a restore only within one z-stream. Typed, because his support goes back to a backup
// after an upgrade that has failed.
func sameRelease(p etcdops.Pair) rule {
	return rule{"same-release", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		seen := false
		for _, n := range f.Nodes {
			seen = seen || len(n.OpenShift.Images) > 0
			if other := without(n.OpenShift.Images, p.Images); len(other) > 0 {
				return typed(msg.M("guard.same-release.block", "node", n.Node)).on("%s", other[0])
			}
		}
		if !seen {
			return warn(msg.M("guard.same-release.unseen"))
		}
		return pass(msg.M("guard.same-release.pass"))
	}}
}

// lacksKey names a master whose API server does not have the key of a backup.
func lacksKey(f etcdops.Facts, p etcdops.Pair) string {
	for _, n := range f.Nodes {
		if n.Reachable && p.Key != "" && !slices.Contains(n.KeyNames, p.Key) {
			return n.Node
		}
	}
	return ""
}

// keyKept: keys change weekly, and API servers keep the last two. No phrase helps: an API server that can read no
// Secret does not become ready, and without one no operator brings the old key back.
func (w restoring) keyKept(p etcdops.Pair) rule {
	return rule{"encryption-keys", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		switch node := lacksKey(f, p); {
		case p.Key == "":
			return pass(msg.M("guard.encryption-keys.open"))
		case w.replacesPlane():
			return pass(msg.M("guard.encryption-keys.archive", "key", p.Key))
		case node != "":
			return block(msg.M("guard.encryption-keys.rotated", "key", p.Key, "node", node, "path", p.Archive))
		}
		return pass(msg.M("guard.encryption-keys.there", "keys", []string{p.Key}))
	}}
}

// nothingElseThere: the script needs the data directory empty, so whatever else lies there leaves its place with the
// data. Typed: only a person knows whether somebody looks for it there.
func nothingElseThere(node string) rule {
	return rule{"only-etcd", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		if n, _ := f.NodeByName(node); len(n.OpenShift.Strays) > 0 {
			return typed(msg.M("guard.only-etcd.block", "node", node, "path", n.Data.Path, "names", n.OpenShift.Strays))
		}
		return pass(msg.M("guard.only-etcd.pass"))
	}}
}

// firstRun: what an earlier run of the script has moved away may be the newest data that there are. Typed, because the
// run renames them, where the script would delete them.
func firstRun(node string) rule {
	return rule{"script-once", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		if n, _ := f.NodeByName(node); n.OpenShift.ScriptRan {
			return typed(msg.M("guard.script-once.block", "node", node))
		}
		return pass(msg.M("guard.script-once.pass"))
	}}
}

// notRolledOut: the old data know nothing of a revision that the operator has installed since, nor of its certificates.
func (w rolling) notRolledOut() rule {
	return rule{"not-rolled-out", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, w.undone.on(StepStop)) {
			if n.Reachable && n.Env.SHA256 != w.node(n.Node).Env.SHA256 && !n.OpenShift.RestorePod {
				return block(msg.M("guard.not-rolled-out.block", "node", n.Node))
			}
		}
		return pass(msg.M("guard.not-rolled-out.pass"))
	}}
}
