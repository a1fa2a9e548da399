// Package staging plays drills on machines that somebody runs. Their etcd works with a copy of its data by then, and
// what it had lies aside (workflows, practice.go): nothing else is broken here.
package staging

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// What novatui can do to etcd on a machine.
const (
	Stop       = "stop"        // its unit is stopped
	Hang       = "hang"        // its process stands still
	CorruptDB  = "corrupt-db"  // a part of its database is overwritten
	CorruptWAL = "corrupt-wal" // a part of its log is overwritten
	Ruin       = "ruin"        // nothing of both can be saved
	Empty      = "empty"       // its data are gone
)

// damages are the faults of a lab that machines can have as well, and what is done for them. The others need the
// power switch, the clock or the disks of a machine, which are not the drill's.
var damages = map[string]string{
	"stop": Stop, "hang": Hang, "corrupt-db": CorruptDB, "corrupt-wal": CorruptWAL, "wipe-data": Empty,
	"lose-quorum": Empty, "lose-all": Ruin,
}

// Possible reports whether a scenario can be played on machines.
func Possible(s drills.Scenario) bool {
	return s.Task == "" && s.Begun.Procedure == "" && s.Platform == "" && !slices.ContainsFunc(s.Faults, func(f drills.Fault) bool { return damages[f.Name] == "" || f.After != "" })
}

// Machines are the nodes of a cluster.
type Machines interface {
	Conn(ctx context.Context, node string) (remote.Conn, error)
	// OnNode sends a request to the agent on a node. No fault needs it.
	OnNode(ctx context.Context, h nodeops.Host, do nodeops.OnNode) ([]byte, error)
}

// lab is how many members a scenario is made for.
const lab = 3

// HasOwnControlPlane reports whether every node runs Kubernetes as static pods, from files that are the operator's.
func HasOwnControlPlane(f etcdops.Facts) bool {
	traits := f.Platform().Traits()
	return traits.Pods && !traits.Operated && !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		plane, _ := f.ControlPlane.Node(n.Node)
		_, found := plane.Manifest(controlplane.APIServer)
		return !found
	})
}

func checkScripted(s drills.Scenario, f etcdops.Facts) error {
	isLab := func(n nodeops.NodeFacts) bool { return findRoot(nodeops.Host{Config: f.Config, Facts: n}) != "" }
	switch {
	case s.Script.NeedsMachines && slices.ContainsFunc(f.Nodes, isLab): // It would break this machine.
		return msg.Error{Msg: msg.M("drill.needs-machines", "names", []string{s.Name})}
	case !HasOwnControlPlane(f):
		return msg.Error{Msg: msg.M("drill.needs-kubeadm", "name", s.Name)}
	}
	return nil
}

// Hit is a fault with the machines that it strikes.
type Hit struct {
	damage string
	hosts  []nodeops.Host
}

// Aim finds the machines of a cluster that the faults of a scenario strike. Those of the lab that it is made for are
// called master-1 to master-3. usual are the nodes of a fault that names none.
func Aim(s drills.Scenario, f etcdops.Facts, usual func(fault string) []string) ([]Hit, error) {
	if s.IsScripted() {
		return nil, checkScripted(s, f)
	}
	if len(f.Nodes) != lab || len(f.Members) != lab {
		return nil, msg.Error{Msg: msg.M("practice.three", "n", len(f.Members))}
	}
	var hits []Hit
	for _, fault := range s.Faults {
		hit := Hit{damage: damages[fault.Name]}
		nodes := fault.Nodes
		if len(nodes) == 0 {
			nodes = usual(fault.Name)
		}
		for _, name := range nodes {
			i, err := strconv.Atoi(strings.TrimPrefix(name, "master-"))
			if err != nil || i < 1 || i > lab {
				return nil, fmt.Errorf("drill %s targets %q, but a lab has only master-1 to master-%d", s.Name, name, lab)
			}
			hit.hosts = append(hit.hosts, nodeops.Host{Config: f.Config, Facts: f.Nodes[i-1]})
		}
		pods := f.Platform().Traits().Pods
		switch {
		case hit.damage == "" || pods && hit.damage == Stop: // the kubelet starts it again
			return nil, msg.Error{Msg: msg.M("practice.impossible", "name", s.Name)}
		case pods && hit.damage == Empty: // without data a member of kubeadm starts anew under its old id
			hit.damage = Ruin
		}
		hits = append(hits, hit)
	}
	return hits, nil
}

// Strike breaks the machines. tag is that of the run that has laid their data aside.
func Strike(ctx context.Context, on Machines, hits []Hit, tag string) error {
	for _, hit := range hits {
		if err := hit.strike(ctx, on, tag); err != nil {
			return err
		}
	}
	return nil
}

func (hit Hit) strike(ctx context.Context, on Machines, tag string) error {
	files := hit.damage != Stop && hit.damage != Hang // which etcd must not have open
	each := func(build func(nodeops.Host) []remote.Command) error {
		_, err := Site{on, hit.hosts}.runOnEach(ctx, func(_ bool, h nodeops.Host) []remote.Command { return build(h) })
		return err
	}
	if files {
		if err := each(func(h nodeops.Host) []remote.Command { return h.Service().HoldDown() }); err != nil {
			return err
		}
	}
	err := each(func(h nodeops.Host) []remote.Command { return []remote.Command{hit.buildCommand(h, tag)} })
	if files { // also where it could not be broken
		err = errors.Join(err, each(func(h nodeops.Host) []remote.Command { return h.Service().LetGoAndStart() }))
	}
	return err
}

// buildCommand returns a script, so that the agent, which also runs on production nodes, has no code that corrupts data.
func (hit Hit) buildCommand(h nodeops.Host, tag string) remote.Command {
	args := []string{
		hit.damage, h.Path(etcdops.DrillMark), tag, h.Unit(), strconv.Itoa(h.Facts.Service.MainPID),
		h.Facts.Data.Actual() + "/member/snap/db", h.WALFolder(),
	}
	for _, d := range h.StateDirs() {
		args = append(args, d.Actual(), nodeops.AsidePath(d, tag))
	}
	return script.Command("inject-fault.sh", remote.Change, time.Minute, msg.M("command.inject-fault"), args...)
}

// run returns what the commands have printed.
func run(ctx context.Context, on Machines, h nodeops.Host, commands []remote.Command) (printed string, _ error) {
	conn, err := on.Conn(ctx, h.Facts.Node)
	if err != nil {
		return "", fmt.Errorf("connecting to %s: %w", h.Facts.Node, err)
	}
	for _, c := range commands {
		ctx, cancel := context.WithTimeout(ctx, c.Timeout)
		res, err := conn.Run(ctx, c, remote.Streams{})
		cancel()
		if err == nil {
			err = res.Check(h.Facts.Node, c)
		}
		if err != nil {
			return "", fmt.Errorf("on %s: %w", h.Facts.Node, err)
		}
		printed += string(res.Stdout)
	}
	return printed, nil
}
