package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Timeout is how long a run waits for its result to be verified.
const Timeout = 2 * time.Minute

// AllowForCluster returns Timeout plus the time in which the members may hash the largest database that a plan knows.
func AllowForCluster(in *planning.Input) time.Duration {
	size := in.SnapshotBytes()
	for _, n := range in.Facts.Nodes {
		size = max(size, n.Endpoint.DBSize, n.Data.DBBytes)
	}
	return Timeout + collect.AllowForColdRead(size)
}

// Verifier builds the last step of a procedure. It cannot build a command, so it changes nothing on the nodes.
type Verifier struct {
	In   *planning.Input
	Live *live.View
}

// Options says what has to be proved beyond a healthy cluster.
type Options struct {
	// Restored: keys and revision must be the snapshot's.
	Restored bool
	// Also is what only the run itself can show, by what its steps have seen, once the cluster is
	// healthy; nil for most. What facts alone show is in Cluster.
	Also func(*engine.Exec, etcdops.Facts) []Proof
}

// StepID is the ID of the last step of every procedure, which proves that the
// cluster is as it should be.
const StepID = "prove"

// Repeat is the Recheck of a step that only observes. A resumed run must not rely on what it saw before the interruption.
func Repeat(context.Context, *engine.Exec) (engine.Probed, error) { return engine.NotDone, nil }

// FinalStep ends every procedure: it waits until everything that makes a cluster
// healthy is seen to hold at one moment, and keeps each proof in the journal.
// What cannot be proved is an error, never a warning.
func (vr Verifier) FinalStep(repaired []string, p Options) []engine.Step {
	expected := vr.In.ExpectedHealthy(repaired)
	if len(expected) == 0 {
		return nil
	}
	return []engine.Step{{
		ID: StepID, Node: expected[0], Effect: remote.Read,
		Title: msg.M("step.prove.title"), Why: msg.M("step.prove.why"), IfItFails: msg.M("step.prove.fail"),
		Recheck: Repeat,
		Do: func(ctx context.Context, x *engine.Exec) error {
			e := progress{expected: expected, Options: p, began: time.Now()}
			err := live.Poll(ctx, x, AllowForCluster(vr.In), live.PollInterval, msg.M("wait.verified"), func(ctx context.Context) (bool, error) { return vr.poll(ctx, x, &e) })
			missing := Missing(e.seen)
			for _, m := range missing {
				x.Note(m.Detail)
			}
			f, _ := vr.Live.Latest()
			if full := query.CheckDiskSpace(f, expected...); err != nil && full != nil {
				return fmt.Errorf("not verified: %w: %w", full, err)
			}
			if err != nil && len(missing) > 0 {
				return fmt.Errorf("not verified: %w: %w", msg.Error{Msg: missing[0].Detail}, err)
			}
			if err != nil {
				return err
			}
			return Record(x, append(e.seen, OptionalAPIs(vr.In, f)...))
		},
	}}
}

// progress is the state of the final step between two polls.
type progress struct {
	Options
	expected []string
	seen     []Proof
	began    time.Time
	// patient is since when etcd is proved, and only Kubernetes is waited for.
	patient time.Time
	// isServing means that the operator was told of the end of the outage.
	isServing bool
	// brokenSince is since when a member has been seen to exit because of its data.
	brokenSince time.Time
}

var errBrokenData = errors.New("a member keeps exiting because of its data")

// isHopeless reports whether a member has been exiting because of its data for a while. To wait for the time limit would
// only delay the next fix.
func (e *progress) isHopeless(v etcdops.Verdict) bool {
	isBroken := func(c etcdops.Cause) bool {
		m, _ := v.MemberOn(c.Node)
		return c.Data && c.Confidence == etcdops.Certain && m.State == nodeops.StateFailed && slices.Contains(e.expected, c.Node)
	}
	if !slices.ContainsFunc(v.Causes, isBroken) {
		e.brokenSince = time.Time{}
		return false
	}
	e.brokenSince = cmp.Or(e.brokenSince, time.Now())
	return time.Since(e.brokenSince) > brokenLimit
}

const (
	// apiStartLimit is how long API servers that the run has brought back are left to start. Probing every
	// node takes processor time from them, and proves nothing before they are ready.
	apiStartLimit = 15 * time.Second
	// muteLimit is how long an API server may turn away whoever asks whether it is ready.
	// One that has just started does so for some seconds; one that responds only to known
	// clients does it for ever, and then that proof stays open.
	muteLimit = 30 * time.Second
	// reportLimit is how long nodes may take to report again: they do it every ten seconds.
	reportLimit = 15 * time.Second
	// brokenLimit outlasts one more start of a member that has just been given new data.
	brokenLimit = 12 * time.Second
)

// poll collects facts once more, and reports whether everything is proved that can be.
func (vr Verifier) poll(ctx context.Context, x *engine.Exec, e *progress) (bool, error) {
	if isEarly := time.Since(e.began) < apiStartLimit; isEarly || e.Restored && !e.isServing {
		isReady, isStarting := vr.askAPIs(ctx)
		vr.noteServing(ctx, x, e, isReady)
		if isEarly && isStarting {
			return false, nil
		}
	}
	if err := x.Refresh(ctx); err != nil {
		return false, err
	}
	f, v := vr.Live.Latest()
	e.seen = Cluster(vr.In, f, v, e.expected)
	if e.isHopeless(v) {
		return false, errBrokenData
	}
	silent := false
	if OnlyUnverifiable(Missing(e.seen)) {
		since := query.LastRevision(vr.In.Facts)
		if e.Restored {
			began, err := RestoredRevision(vr.In, x, f, e.expected[0])
			if err != nil {
				return false, err
			}
			data, err := vr.verifySnapshot(ctx, x, f, e.expected[0], began)
			if err != nil {
				return false, err
			}
			e.seen, since = append(e.seen, data), began
		}
		var writes []Proof
		writes, silent = vr.verifyKubernetes(ctx, f, e, since)
		e.seen = append(e.seen, writes...)
		if e.Also != nil {
			e.seen = append(e.seen, e.Also(x, f)...)
		}
	}
	left := Missing(e.seen)
	if !OnlyUnverifiable(left) {
		e.patient = time.Time{}
		return false, nil
	}
	if e.patient.IsZero() {
		e.patient = time.Now()
	}
	left = slices.DeleteFunc(left, Proof.needsAnotherFix)
	switch {
	case len(left) > 0:
		return time.Since(e.patient) > muteLimit, nil
	case silent:
		return time.Since(e.patient) > reportLimit, nil
	}
	return true, nil
}

// verifySnapshot verifies that a restored cluster began with exactly the snapshot's keys, and
// its revision is not below the snapshot's. They are counted at the revision that
// the restore made, because API servers write as soon as etcd answers; it is the
// compacted one, which can still be read (etcd server/storage/mvcc/kvstore_txn.go:
// only what is below it is gone). The tools count users' keys since 3.6 only;
// before, only the revision is compared.
func (vr Verifier) verifySnapshot(ctx context.Context, x *engine.Exec, f etcdops.Facts, node string, began int64) (Proof, error) {
	wantKeys, wantRevision, err := readSnapshotNumbers(x)
	if err != nil {
		return Proof{}, err
	}
	n, _ := f.NodeByName(node)
	revision := n.Endpoint.Revision
	if revision < wantRevision {
		return New("snapshot", msg.Msg{}, msg.M("proof.revision-low", "have", revision, "want", wantRevision), nil), nil
	}
	keys, err := vr.Live.Source.CountKeys(ctx, node, began)
	if collect.IsDenied(err) {
		return Skip(New("snapshot", msg.Msg{}, msg.Msg{}, nil), explainDenied(f)), nil
	}
	if errors.Is(err, collect.ErrCompacted) {
		// The API server's own compaction, every five minutes: a late resume.
		return New("snapshot-revision", msg.M("proof.keys-compacted", "revision", revision), msg.Msg{}, nil), nil
	}
	if err != nil {
		return Proof{}, fmt.Errorf("counting keys through %s: %w", node, err)
	}
	if !n.Versions.CanHashKV() {
		return New("snapshot-revision", msg.M("proof.keys-not-compared", "n", keys, "revision", revision), msg.Msg{}, nil), nil
	}
	// A restore with a bumped revision leaves one empty key behind, which the
	// tools count in the next snapshot and no range over user keys returns.
	bumpedBefore := wantRevision > etcdops.DefaultBump && keys == wantKeys-1
	lack := msg.Msg{}
	if keys != wantKeys && !bumpedBefore {
		lack = msg.M("proof.keys-differ", "have", keys, "want", wantKeys)
	}
	return New("snapshot", msg.M("proof.snapshot.detail", "n", keys, "revision", revision), lack, nil), nil
}

// RestoredRevision returns the revision with which a restored cluster began.
func RestoredRevision(in *planning.Input, x *engine.Exec, f etcdops.Facts, node string) (int64, error) {
	_, revision, err := readSnapshotNumbers(x)
	n, _ := f.NodeByName(node)
	return revision + in.RevisionBump(n), err
}

// readSnapshotNumbers returns the snapshot's key count and revision from the journal.
func readSnapshotNumbers(x *engine.Exec) (keys, revision int64, err error) {
	k, _ := x.Value(planning.SlotKeys)
	r, _ := x.Value(planning.SlotRevision)
	if keys, err = strconv.ParseInt(k, 10, 64); err != nil {
		return 0, 0, fmt.Errorf("the snapshot's key count is unknown: %w", err)
	}
	if revision, err = strconv.ParseInt(r, 10, 64); err != nil {
		return 0, 0, fmt.Errorf("the snapshot's revision is unknown: %w", err)
	}
	return keys, revision, nil
}

// verifyAPI verifies that the Kubernetes API is ready on the nodes.
func verifyAPI(f etcdops.Facts, nodes []string) Proof {
	ready, untold, lack, evidence := 0, "", msg.Msg{}, []msg.Msg{}
	for _, node := range nodes {
		n, _ := f.NodeByName(node)
		switch {
		case n.Readyz.OK:
			ready++
		case !n.Readyz.Asked:
			untold = node
		case lack.Zero():
			lack = msg.M("proof.api-not-ready", "node", node)
		}
		evidence = append(evidence, quoteOutput(node, n.Readyz.Answer))
	}
	p := New("api", msg.M("proof.api.detail", "ready", ready, "all", len(nodes)), lack, evidence)
	if p.Result == Proved && untold != "" {
		return Skip(p, msg.M("proof.api-untold", "node", untold))
	}
	return p
}

// verifyWrites verifies that each of the Kubernetes API servers has written into etcd since a revision.
func verifyWrites(f etcdops.Facts, k etcdops.KubernetesFacts, nodes []string, since int64) Proof {
	facts := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return !slices.Contains(nodes, n.Node) })
	silent, evidence := k.NotWriting(since, facts), []msg.Msg{}
	for _, s := range k.Servers {
		evidence = append(evidence, Evidence(s.Name, msg.M("proof.line.writes", "revision", s.Revision)))
	}
	p := New("api-writes", msg.M("proof.api-writes.detail", "n", len(nodes), "revision", since), msg.Msg{}, evidence)
	if len(silent) > 0 {
		return Skip(p, msg.M("proof.api-writes-not", "nodes", silent))
	}
	return p
}

// requiredAPIs returns the nodes whose Kubernetes API must be ready at the end: where it was ready at planning time,
// and where the run has stopped and started it. Elsewhere the run is not responsible for it.
func requiredAPIs(in *planning.Input) []string {
	own := in.APIsToStop()
	var nodes []string
	for _, n := range in.Facts.Nodes {
		if n.Readyz.OK || slices.Contains(own, n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// OptionalAPIs verifies the Kubernetes API where it was not ready before the run. The report shows it, but no run
// waits for it: its servers come back minutes after etcd.
func OptionalAPIs(in *planning.Input, f etcdops.Facts) []Proof {
	var nodes []string
	for _, n := range f.Nodes {
		if (n.Readyz.Asked || n.Readyz.Mute) && !slices.Contains(requiredAPIs(in), n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	return []Proof{verifyAPI(f, nodes)}
}

// verifyKubernetes asks etcd whether Kubernetes works with it again. Each API server that has
// to be ready must have written since a revision. After a restore it also reports whether
// nodes are silent that were not when the snapshot was taken: nothing is proved by that,
// because a machine may be gone since, but they are worth a moment.
func (vr Verifier) verifyKubernetes(ctx context.Context, f etcdops.Facts, e *progress, since int64) (writes []Proof, silent bool) {
	servers := requiredAPIs(vr.In)
	if len(servers) == 0 {
		return nil, false
	}
	now, err := vr.Live.Source.Kubernetes(ctx, e.expected[0], 0)
	if err != nil || len(now.Nodes) == 0 {
		return nil, false // Kubernetes may keep its objects under another prefix, so nothing is claimed.
	}
	writes = []Proof{verifyWrites(f, now, servers, since)}
	if !e.Restored {
		return writes, false
	}
	then, err := vr.Live.Source.Kubernetes(ctx, e.expected[0], since)
	if err != nil {
		return writes, false // compacted
	}
	lost := then.SilentNodes()
	return writes, slices.ContainsFunc(now.Nodes, func(n etcdops.Heartbeat) bool {
		return n.Revision <= since && !slices.Contains(lost, n.Name)
	})
}
