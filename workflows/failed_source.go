package workflows

import (
	"context"
	"errors"
	"path"
	"regexp"
	"slices"
	"strconv"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// slotCorruptSource is journalled when etcd or one of its tools rejects the data that a run restores from.
const slotCorruptSource = "source-corrupt"

var (
	// corruptData matches how etcd, etcdutl and bbolt end on data that they cannot read.
	corruptData = regexp.MustCompile(`(?i)panic|unexpected fault address|invalid database|integrity check failed|checksum error|crc mismatch|` +
		`cannot unmarshal|failed to unmarshal|wire-format|failed to recover v3 backend|slice bounds out of range|` +
		`failed to get all reachable pages|page expected to be|unexpected type/flags|invalid (page type|freelist page)|lease ID must be`)
	// lastWords matches the log line with which etcd dies.
	lastWords = regexp.MustCompile(`"level":"(panic|fatal)"|^panic: |^unexpected fault address`)
	// nodeFault matches causes on the node, which end them in the same ways.
	nodeFault = regexp.MustCompile(`(?i)no space left|disk quota exceeded|file too large|input/output error|read-only file system|` +
		`permission denied|operation not permitted|out of memory|cannot allocate memory|too many open files|resource temporarily unavailable`)
)

// blamesSource reports whether a command failed on the data that it was given.
func blamesSource(err error) bool {
	var exit *remote.ExitError
	return errors.As(err, &exit) && corruptData.Match(exit.Result.Stderr) && !nodeFault.Match(exit.Result.Stderr)
}

// noteCorruptSource makes a step that reads the source journal that the source was at fault.
func noteCorruptSource(s engine.Step) engine.Step {
	note := func(x *engine.Exec, err error) error {
		if blamesSource(err) {
			return errors.Join(err, x.Set(slotCorruptSource, s.Node))
		}
		return err
	}
	commands, do, verify, probe := s.Commands, s.Do, s.Verify, s.Probe
	if do == nil {
		do = func(ctx context.Context, x *engine.Exec) error { return x.RunAll(ctx, commands) }
	}
	if len(commands) > 0 {
		s.Do = func(ctx context.Context, x *engine.Exec) error { return note(x, do(ctx, x)) }
	}
	if verify != nil {
		s.Verify = func(ctx context.Context, x *engine.Exec) error { return note(x, verify(ctx, x)) }
	}
	if probe != nil {
		s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			probed, err := probe(ctx, x)
			return probed, note(x, err)
		}
	}
	return s
}

// waitRestored waits for a restored member, and journals it if the member crashes on the restored data.
func (sb restoreSteps) waitRestored(node string) engine.Step {
	s := stepkit.Service(sb).WaitHealthy(node)
	wait := s.Do
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		err := wait(ctx, x)
		if errors.Is(err, stepkit.ErrCrashed) && x.Refresh(ctx) == nil {
			if f, v := sb.Live.Latest(); crashedOnSource(f, v, node) {
				return errors.Join(err, x.Set(slotCorruptSource, node))
			}
		}
		return err
	}
	return s
}

// crashedOnSource reports whether a restored member last died of its data, and of nothing on its node.
// All members have the same data, so one that is healthy clears the source.
func crashedOnSource(f etcdops.Facts, v etcdops.Verdict, node string) bool {
	if v.Quorum.Healthy > 0 || slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.Node == node && c.Outside && c.Confidence.Weight() > 1 }) {
		return false
	}
	n, _ := f.NodeByName(node)
	for _, line := range slices.Backward(n.Journal) {
		if lastWords.MatchString(line.Text) {
			return corruptData.MatchString(line.Text) && !nodeFault.MatchString(line.Text)
		}
	}
	return false
}

// FailedSources returns the source of a restore or a salvage if the run found it corrupt, and what the run made of it.
func (o Opened) FailedSources(state engine.State) []etcdops.FailedSource {
	if state.Values[slotCorruptSource] == "" {
		return nil
	}
	in, f := o.input(), o.Before.Facts
	var failed []etcdops.FailedSource
	saved := nodeops.Snapshot{ContentSHA256: state.Values[planning.SlotSum], SHA256: state.Values[planning.SlotSum]}
	saved.Revision, _ = strconv.ParseInt(state.Values[planning.SlotRevision], 10, 64) // 0 where the run did not get so far
	saved.SizeBytes, _ = strconv.ParseInt(state.Values[planning.SlotSize], 10, 64)
	saved.ContentBytes = saved.SizeBytes
	if len(o.Before.Snapshots) > 0 {
		s := o.Before.Snapshots[0]
		c, _ := fromFile(s.Node, s.Path)(f)
		if saved.Node = s.Node; s.Node == etcdops.LocalNode {
			saved.Node = in.Targets()[0] // every node has got it
		}
		failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: s.Node, Path: s.Path, File: s, Copy: c.Copy})
	} else {
		n, _ := in.SalvageSource()
		c, _ := f.Copies.Of(n.Node)
		saved.Node = n.Node
		failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: n.Node, Copy: c.Copy, Log: n.Log})
		if saved.Revision > 0 { // the member gave a snapshot, so the fault is in its database and not in its log
			db := nodeops.Snapshot{Node: n.Node, Path: path.Join(n.Data.Actual(), "member/snap/db"), Own: true, Revision: c.Revision}
			failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: n.Node, Path: db.Path, File: db, Copy: c.Copy})
		}
	}
	if saved.Revision == 0 {
		return failed
	}
	made := etcdops.FailedSource{Run: state.Run, Node: saved.Node, Path: in.SnapshotPath(saved.Node), File: saved}
	if bump := in.RevisionBump(in.Node(saved.Node)); bump > 0 {
		made.RestoredRevision = saved.Revision + bump
	}
	return append(failed, made)
}
