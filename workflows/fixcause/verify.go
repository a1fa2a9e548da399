package fixcause

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// diagnoser is a site that probes the control plane too, which the facts of a run otherwise leave out.
type diagnoser interface {
	Diagnose(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error)
}

const (
	// startLimit is how long a node may take to start what the fix has repaired or restarted.
	startLimit = 2 * time.Minute
	// podEndTime is how long a restarted kubelet may take to end a pod whose manifest is gone.
	podEndTime = 20 * time.Second
	// pollInterval is long because each diagnosis takes processor time from the components that are starting.
	pollInterval = 2 * time.Second
)

// servingLayers are the layers that clients depend on, with the names of their programs.
var servingLayers = map[etcdops.Layer]string{etcdops.LayerEtcd: controlplane.Etcd, etcdops.LayerAPIServer: controlplane.APIServer}

func findClaims(v etcdops.Verdict, node string) etcdops.KubernetesNode {
	if at := slices.IndexFunc(v.Kubernetes.Nodes, func(n etcdops.KubernetesNode) bool { return n.Node == node }); at >= 0 {
		return v.Kubernetes.Nodes[at]
	}
	return etcdops.KubernetesNode{}
}

// listWorking returns the programs that were seen to serve on a node.
func listWorking(v etcdops.Verdict, node string) []string {
	var names []string
	for _, layer := range etcdops.Layers() {
		if name, serves := servingLayers[layer]; serves && findClaims(v, node).Layers[layer] == etcdops.ClaimWorking {
			names = append(names, name)
		}
	}
	return names
}

// outcome compares the cluster after a fix on some nodes with the cluster before it.
type outcome struct {
	// worse names what worked before and fails now, and left the cause that is still there.
	worse, left msg.Msg
	// unseen is a node that could not be probed, so that nothing is known of the fix.
	unseen string
	// isUrgent means that waiting does harm.
	isUrgent bool
	// isStarting means that a layer still fails without a cause.
	isStarting bool
}

func (o outcome) isFixed() bool { return o.worse.Zero() && o.left.Zero() && o.unseen == "" }

func hasTwoClusters(v etcdops.Verdict) bool {
	return v.State == etcdops.ClusterSplit || v.State == etcdops.ClusterReplaced
}

// programLayers are the layers that a fix must not break.
var programLayers = []etcdops.Layer{etcdops.LayerEtcd, etcdops.LayerAPIServer, etcdops.LayerControllerManager, etcdops.LayerScheduler}

func compareStates(in *planning.Input, f etcdops.Facts, now etcdops.Verdict, nodes []string) outcome {
	var o outcome
	before := in.Verdict
	if hasTwoClusters(now) && before.Quorum.Holds && !hasTwoClusters(before) {
		return outcome{worse: now.Headline, isUrgent: true}
	}
	for _, node := range nodes {
		was, is := findClaims(before, node), findClaims(now, node)
		for _, layer := range programLayers {
			if hasWorked(was, layer) && is.Layers[layer] == etcdops.ClaimFailing {
				o.worse = msg.M("fix.worse", "layer", string(layer), "node", node)
			}
		}
		if _, probed := f.ControlPlane.Node(node); !probed {
			o.unseen = node
		}
		if name := findStale(in, f, node); name != "" {
			o.left = msg.M("fix.stale", "node", node, "name", name)
		}
		for _, c := range ListCauses(before, node) {
			if slices.ContainsFunc(now.CausesOn(node), func(other etcdops.Cause) bool { return isSameCause(c, other) }) {
				o.left = msg.M("fix.left", "node", node, "cause", c.Title)
			}
		}
		isAway := len(lists.Without(listWorking(before, node), listWorking(now, node))) > 0
		o.isStarting = o.isStarting || isAway || mayRecover(now, is)
	}
	return o
}

// hasWorked reports whether a layer counts as working before the fix. A controller beside a working API server is unknown
// while it runs as a standby or under suspicion, and would otherwise be broken unnoticed.
func hasWorked(n etcdops.KubernetesNode, layer etcdops.Layer) bool {
	isController := layer == etcdops.LayerControllerManager || layer == etcdops.LayerScheduler
	return n.Layers[layer] == etcdops.ClaimWorking ||
		isController && n.Layers[layer] == etcdops.ClaimUnknown && n.Layers[etcdops.LayerAPIServer] == etcdops.ClaimWorking
}

// findStale returns a component that the fix restarts, and whose process is still the one from before. A cause in a file is
// gone as soon as that is written, but only the new process shows whether the file is right.
func findStale(in *planning.Input, f etcdops.Facts, node string) string {
	was, _ := in.Facts.ControlPlane.Node(node)
	is, _ := f.ControlPlane.Node(node)
	const probeTime = 5 * time.Second
	elapsed := f.CollectedAt.Sub(in.Facts.CollectedAt) + probeTime
	for _, name := range controlplane.StaticPods() {
		// The kubelet keeps the pod of an invalid manifest, so the corrected one may change nothing.
		manifest, _ := was.Manifest(name)
		restarts := slices.ContainsFunc(listChanges(in.Verdict, node), func(c change) bool {
			return c.Kind == action.RestartPod && c.Name == name || c.Kind == action.Edit && c.ChangesManifest(name) && manifest.Error == ""
		})
		process, _ := is.Component(name)
		if n := query.Node(f, node); name == controlplane.Etcd {
			process = controlplane.Component{Running: len(n.Running) > 0, AgeSeconds: n.Service.SinceSeconds}
		}
		if restarts && process.Running && time.Duration(process.AgeSeconds)*time.Second > elapsed {
			return name
		}
	}
	return ""
}

// isSameCause compares titles too, since they name the file or the component.
func isSameCause(a, b etcdops.Cause) bool {
	english := msg.New("en")
	return a.ID == b.ID && english.S(a.Title) == english.S(b.Title)
}

// mayRecover reports whether a node is broken in a way that waiting can end. No certificate becomes right by itself.
func mayRecover(v etcdops.Verdict, n etcdops.KubernetesNode) bool {
	return n.BrokenLayer != "" && n.BrokenLayer != etcdops.LayerCertificates && !hasNextCause(v, n.Node)
}

// hasNextCause reports whether a certain cause explains why a node is still broken, so that waiting does not help. It may
// be on another node if it costs the quorum.
func hasNextCause(v etcdops.Verdict, node string) bool {
	return slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool {
		return c.IsRoot() && !c.Symptom && c.Confidence == etcdops.Certain && (c.Data || c.Outside || len(c.Actions) > 0) &&
			(c.Node == node || c.Node != "" && !v.Quorum.Holds)
	})
}

// awaitOutcome diagnoses until the fix on the nodes has taken effect, or the limit has passed.
func (sb Steps) awaitOutcome(ctx context.Context, x *engine.Exec, nodes []string, awaitsStart bool) (outcome, error) {
	site, ok := sb.Live.Source.(diagnoser)
	if !ok {
		return outcome{}, errors.New("the control plane cannot be probed here")
	}
	last, deadline, earliest := outcome{}, time.Now().Add(startLimit), time.Now()
	if awaitsStart && sb.removesManifest(nodes) {
		earliest = earliest.Add(podEndTime)
	}
	err := live.Poll(ctx, x, 2*startLimit, pollInterval, msg.M("fix.wait", "nodes", nodes), func(ctx context.Context) (bool, error) {
		f, now, err := site.Diagnose(ctx)
		if err != nil {
			return false, fmt.Errorf("diagnosing after the fix: %w", err)
		}
		last = compareStates(sb.In, f, now, nodes)
		last.isStarting = last.isStarting || time.Now().Before(earliest)
		return last.isUrgent || last.isFixed() && !(awaitsStart && last.isStarting) || time.Now().After(deadline), nil
	})
	return last, err
}

// removesManifest reports whether the fix takes away a second manifest. No fact says which of the two a pod runs from, so
// there is no restart to wait for.
func (sb Steps) removesManifest(nodes []string) bool {
	return slices.ContainsFunc(nodes, func(node string) bool {
		return slices.ContainsFunc(listChanges(sb.In.Verdict, node), func(c change) bool { return c.Kind == action.MoveAside })
	})
}

// explain returns why a fix is not verified; nil if it is.
func (o outcome) explain() error {
	switch {
	case o.unseen != "":
		return msg.Error{Msg: msg.M("fix.unseen", "node", o.unseen)}
	case !o.worse.Zero():
		return msg.Error{Msg: o.worse}
	case !o.left.Zero():
		return msg.Error{Msg: o.left}
	}
	return nil
}

// The decisions of keepOrUndo, as the journal has them.
const kept, undone = "kept", "fix-undone"

// WasUndone reports whether a run has taken its own fix back.
func WasUndone(s engine.State) bool {
	return slices.Contains(slices.Collect(maps.Values(s.Values)), undone)
}

// keepOrUndo returns the step that waits for the effect of the fix on some nodes, and takes it back if something that
// worked before fails now. That decision is journalled first, so a resumed run finishes the undoing.
func (sb Steps) keepOrUndo(nodes []string) engine.Step {
	s := stepkit.New("fix-check", nodes[0], remote.Change, "nodes", nodes)
	for _, node := range nodes {
		for _, back := range sb.undo(listChanges(sb.In.Verdict, node), sb.In.Request.Tag) {
			s.Commands = append(s.Commands, back.Commands...)
		}
	}
	slot := fmt.Sprint("fix-", sb.findIndex(nodes[0]))
	s.Probe = func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
		decision, _ := x.Value(slot)
		return stepkit.DoneIf(decision == kept, nil)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if decision, _ := x.Value(slot); decision != undone {
			o, err := sb.awaitOutcome(ctx, x, nodes, true)
			switch {
			case err != nil:
				return err
			case o.isFixed():
				return x.Set(slot, kept)
			case o.worse.Zero() || o.unseen != "" || len(s.Commands) == 0:
				return o.explain()
			}
			x.Warn(o.worse)
			if err := x.Set(slot, undone); err != nil {
				return err
			}
		}
		if err := x.RunAll(ctx, s.Commands); err != nil {
			return fmt.Errorf("putting the earlier files back: %w", err)
		}
		return msg.Error{Msg: msg.M("fix.undone", "nodes", nodes)}
	}
	return s
}

// prove returns the last step. It records that the causes are gone, which does not say that the cluster is healthy.
func (sb Steps) prove() engine.Step {
	nodes := sb.In.Request.Nodes
	return engine.Step{
		ID: verify.StepID, Node: nodes[0], Effect: remote.Read, Recheck: verify.Repeat,
		Title: msg.M("fix.stage.prove"), Why: msg.M("fix.prove.why"), IfItFails: msg.M("step.fix-check.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			o, err := sb.awaitOutcome(ctx, x, nodes, false)
			if err = errors.Join(err, o.explain()); err != nil {
				return err
			}
			var proofs []verify.Proof
			for _, node := range nodes {
				for _, c := range ListCauses(sb.In.Verdict, node) {
					proofs = append(proofs, verify.Proof{Title: msg.M("fix.proof.gone", "node", node, "cause", c.Title), Result: verify.Proved})
				}
			}
			return verify.Record(x, proofs)
		},
	}
}

// proveBack returns the last step of a rollback, which compares each file with its checksum from before the run.
func (sb Steps) proveBack(checks []engine.NodeCommand) engine.Step {
	return engine.Step{
		ID: verify.StepID, Node: sb.In.Undone.Request.Nodes[0], Effect: remote.Read, Recheck: verify.Repeat, Checks: checks,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.fix-back.why"), IfItFails: msg.M("step.fix-back.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.RunAll(ctx, checks); err != nil {
				return fmt.Errorf("comparing the files with the earlier ones: %w", err)
			}
			return verify.Record(x, []verify.Proof{{Title: msg.M("fix.proof.back"), Result: verify.Proved}})
		},
	}
}
