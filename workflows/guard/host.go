package guard

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/workflows/query"
)

// RequireReachable blocks on a node that cannot be probed. Everything that a procedure counts on must answer.
func RequireReachable(nodes []string) Rule { return requireReachable("block", nodes) }

// RequireClusterReachable is RequireReachable for what replaces the whole cluster: a host that is gone for good
// would block it for ever, so it says how to leave that one out. Its member is then a stranger, of whom
// old-majority-dead wants to know that it is off.
func RequireClusterReachable(all []string) Rule { return requireReachable("gone", all) }

func requireReachable(say string, nodes []string) Rule {
	return Rule{ID: "hosts-reachable", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			switch {
			case n.Silent():
				return Block(msg.M("guard.hosts-reachable."+say, "node", n.Node)).WithFact("%s", n.Error)
			case !n.Reachable:
				return Block(msg.M("guard.hosts-reachable.access", "node", n.Node, "why", n.WhyNot())).WithFact("%s", n.Error)
			}
		}
		return Pass(msg.M("guard.hosts-reachable.pass", "n", len(nodes)))
	}}
}

// CheckClocks warns of a wrong clock. More than a second of skew makes logs and certificates hard to judge.
func CheckClocks() Rule {
	return Rule{ID: "clock", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range f.Nodes {
			skew := time.Duration(n.Host.SkewMillis) * time.Millisecond
			if margin := time.Duration(n.Host.SkewErrorMillis) * time.Millisecond; n.Reachable && skew.Abs() > time.Second+margin {
				return Warn(msg.M("guard.clock.warn", "node", n.Node, "skew", skew.Round(100*time.Millisecond).String()))
			}
		}
		return Pass(msg.M("guard.clock.pass"))
	}}
}

// RequireCompatibleVersions blocks on releases that cannot form a cluster. etcd versions within one minor, and one
// major.
func RequireCompatibleVersions() Rule {
	return Rule{ID: "versions", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		low, high := "", ""
		for _, n := range f.Nodes {
			v := n.Versions.Etcd
			if _, readable := nodeops.ParseVersion(v); !readable {
				continue
			}
			if isOlder(v, low) || low == "" {
				low = v
			}
			if isOlder(high, v) || high == "" {
				high = v
			}
		}
		l, okLow := nodeops.ParseVersion(low)
		h, okHigh := nodeops.ParseVersion(high)
		if okLow && okHigh && (l.Major != h.Major || h.Minor-l.Minor > 1) {
			return Block(msg.M("guard.versions.block", "low", low, "high", high))
		}
		return Pass(msg.M("guard.versions.pass", "version", high))
	}}
}

// RequireCompatibleVersionsExcept is RequireCompatibleVersions without the machine that gets the programs of another
// one.
func RequireCompatibleVersionsExcept(node string) Rule {
	fit := RequireCompatibleVersions()
	return Rule{ID: fit.ID, Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		f.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return n.Node == node })
		return fit.Evaluate(f, v)
	}}
}

// isOlder reports whether release a comes before release b; false where either cannot be read.
func isOlder(a, b string) bool {
	v, ok := nodeops.ParseVersion(a)
	w, ok2 := nodeops.ParseVersion(b)
	return ok && ok2 && v != w && w.AtLeast(v.Major, v.Minor, v.Patch)
}

// RequireChangeable blocks on a missing program or a locked path. Each node must let the run do there what it has
// to, also in its last step.
func RequireChangeable(nodes []string) Rule {
	return Rule{ID: "changeable", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			if n.Needs.Lacks != "" {
				return Block(msg.M("guard.changeable.lacks", "node", n.Node, "program", n.Needs.Lacks))
			}
			if place := n.Needs.Locked; place != "" {
				return Block(msg.M("guard.changeable.locked", "node", n.Node, "path", place, "quoted", untrusted.Quote(place)))
			}
		}
		return Pass(msg.M("guard.changeable.pass"))
	}}
}

// RequireSaneDataDir blocks on a data or WAL directory that is unsafe to move. Absolute, no system folder, holds
// member/ or is empty, and nothing else's.
func RequireSaneDataDir(nodes []string) Rule {
	return Rule{ID: "data-dir-sane", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			dir := n.Env.DataDir()
			if err := nodeops.ValidateDataDir(dir); err != nil {
				return Block(msg.M("guard.data-dir-sane.path", "node", n.Node, "why", innermostLine(err))).WithFact("ETCD_DATA_DIR=%q", dir)
			}
			if wal := n.Env.WALDir(); wal != "" {
				if err := nodeops.ValidateDataDir(wal); err != nil {
					return Block(msg.M("guard.data-dir-sane.path", "node", n.Node, "why", innermostLine(err))).WithFact("ETCD_WAL_DIR=%q", wal)
				}
			}
			switch {
			case n.Env.Volume.Unmounted:
				return Block(msg.M("guard.data-dir-sane.unmounted", "node", n.Node, "dir", dir))
			case n.Data.Error != "":
				return Block(msg.M("guard.data-dir-sane.unread", "node", n.Node, "path", dir)).WithFact("%s", n.Data.Error)
			case n.ForeignDataDir():
				return Block(msg.M("guard.data-dir-sane.foreign", "node", n.Node, "path", dir))
			}
		}
		return Pass(msg.M("guard.data-dir-sane.pass"))
	}}
}

// RequireSpace blocks on too few bytes or inodes. Room on the file system of the data directory for what the
// procedure will put there, in bytes, beside a tenth of head room.
func RequireSpace(nodes []string, need func(f etcdops.Facts, n nodeops.NodeFacts) int64) Rule {
	return Rule{ID: "space", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			want := need(f, n) + need(f, n)/10
			if n.Data.FreeBytes < want {
				return Block(msg.M("guard.space.block", "node", n.Node, "need", nodeops.SizeText(want), "free", nodeops.SizeText(n.Data.FreeBytes))).
					WithFact("%s: free=%d needed=%d", n.Data.Path, n.Data.FreeBytes, want)
			}
			if n.Data.FreeInodes >= 0 && n.Data.FreeInodes < 64 {
				return Block(msg.M("guard.space.inodes", "node", n.Node, "n", n.Data.FreeInodes))
			}
		}
		return Pass(msg.M("guard.space.pass"))
	}}
}

// RequireStopped blocks while etcd could use a node's data. Nothing is moved before the unit is down and masked, no
// process holds the directory and etcd's ports are closed. The step before has proved it; this looks again right
// before the move.
func RequireStopped(node string) Rule {
	return Rule{ID: "stopped-first", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		n, _ := f.NodeByName(node)
		switch {
		case !n.Reachable:
			return Block(msg.M("guard.identity.unseen", "node", node, "why", n.WhyNot()))
		case !n.Service.Down():
			return Block(msg.M("guard.stopped-first.unit", "node", node, "state", n.Service.Words()))
		case !n.Service.Held:
			return Block(msg.M("guard.stopped-first.mask", "node", node))
		case len(n.Data.Holders) > 0:
			return Block(msg.M("guard.stopped-first.held", "node", node, "path", n.Data.Path)).WithFact("held by process %s", cmp.Or(n.Data.HolderNames, fmt.Sprint(n.Data.Holders)))
		}
		for _, p := range n.Ports {
			if p.Listening && p.Use != "metrics" {
				return Block(msg.M("guard.stopped-first.port", "node", node, "port", p.Port, "process", p.Process))
			}
		}
		return Pass(msg.M("guard.stopped-first.pass", "node", node))
	}}
}

// RequireStartable blocks where etcd's service cannot be controlled. The platform must be able to stop etcd and to
// start it again. A procedure that founds a new cluster leaves machines out that have no etcd. Overridable, because
// what was not found there may lie on a disk that is not mounted, and be newer than what the cluster is founded on.
func RequireStartable(nodes []string, founds bool) Rule {
	return Rule{ID: "startable", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		var anew []string
		for _, node := range nodes {
			switch n, _ := f.NodeByName(node); {
			case f.SetUpAgain(n):
				anew = append(anew, node)
			case n.Service.Copies != "":
				return Block(msg.M("guard.startable.copies", "node", node, "paths", n.Service.Copies))
			case n.Service.Unsupervised:
				return Block(msg.M("guard.startable.kubelet", "node", node))
			}
		}
		switch {
		case len(anew) == 0:
			return Pass(msg.M("guard.startable.pass"))
		case founds && len(anew) < len(nodes):
			return BlockOverridable(msg.M("guard.startable.left-out", "nodes", anew))
		}
		return Block(msg.M("guard.startable.new-machine", "nodes", anew))
	}}
}

// RequireRestoreTool blocks where a node cannot restore a snapshot. The tool that restores must be on every node;
// etcdctl lost the command in 3.6 and prints help with exit status 0 (docs/dev/etcd.md, "Versions").
func RequireRestoreTool(all []string) Rule {
	return Rule{ID: "tools", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, node := range all {
			n, _ := f.NodeByName(node)
			if _, err := n.Versions.SnapshotTool(); err != nil {
				return Block(msg.M("guard.tools.block", "node", node, "why", nodeops.ExplainError(err)))
			}
		}
		return Pass(msg.M("guard.tools.pass"))
	}}
}

// RequireStaging blocks a drill outside staging. Nothing is broken on purpose where somebody has not said twice that
// it may be, in the cluster file and on each machine.
func RequireStaging(nodes []string) Rule {
	return Rule{ID: "practice", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if f.Config.Environment != "staging" {
			return Block(msg.M("guard.practice.environment", "cluster", f.Config.Cluster, "environment", f.Config.Environment))
		}
		unmarked := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
			n, _ := f.NodeByName(node)
			return n.Host.Staging
		})
		if len(unmarked) > 0 {
			return Block(msg.M("guard.practice.marker", "nodes", unmarked, "path", etcdops.StagingMarker))
		}
		return Pass(msg.M("guard.practice.pass"))
	}}
}

// innermostLine is an error's innermost text, which is the one that tells.
func innermostLine(err error) string {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			line, _, _ := strings.Cut(err.Error(), "\n")
			return line
		}
		err = inner
	}
}

// RequireRelief blocks where cleaning up or setting the clock would not help. novatui cleans up and sets clocks only
// where that is enough. Otherwise it says what would be: a person has to decide about the large things.
func RequireRelief(nodes []string) Rule {
	return Rule{ID: "relief-helps", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		room := int64(0)
		for _, n := range query.Nodes(f, nodes) {
			if !n.Reachable {
				continue // hosts-reachable speaks of it
			}
			can := f.Relief(n.Node)
			if !can.Helps(n) {
				return explainNoRelief(f, n, can)
			}
			room += can.Bytes
		}
		if room == 0 {
			return Pass(msg.M("guard.relief-helps.clock"))
		}
		return Pass(msg.M("guard.relief-helps.pass", "size", nodeops.SizeText(room)))
	}}
}

func explainNoRelief(f etcdops.Facts, n nodeops.NodeFacts, can etcdops.Relief) Result {
	dir, full := n.FullDir()
	by, wrong := f.ClockOff(n.Node)
	switch {
	case full && dir.FreeInodes == 0:
		return Block(msg.M("guard.relief-helps.inodes", "node", n.Node, "path", dir.Path))
	case full && len(n.Room.Uses) > 0:
		most := n.Room.Uses[0]
		return Block(msg.M("guard.relief-helps.little", "node", n.Node, "size", nodeops.SizeText(can.Bytes), "need", nodeops.SizeText(nodeops.RoomBytes),
			"free", nodeops.SizeText(dir.FreeBytes), "path", most.Path, "most", nodeops.SizeText(most.Bytes)))
	case full:
		return Block(msg.M("guard.relief-helps.unseen", "node", n.Node)).WithFact("%s", n.Room.Error)
	case wrong && !n.Time.Looked:
		return Block(msg.M("guard.relief-helps.unasked", "node", n.Node))
	case wrong && n.Time.Service == "":
		return Block(msg.M("guard.relief-helps.no-service", "node", n.Node, "by", by.Round(100*time.Millisecond).String()))
	case wrong:
		return Block(msg.M("guard.relief-helps.synchronised", "node", n.Node, "service", n.Time.Service))
	}
	return Block(msg.M("guard.relief-helps.nothing", "node", n.Node))
}
