package restore

import (
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/stepkit"
)

// SlotCorruptSource is journalled when etcd or one of its tools rejects the data that a run restores from.
const SlotCorruptSource = "source-corrupt"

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

// BlamesSource reports whether a command failed on the data that it was given.
func BlamesSource(err error) bool {
	var exit *remote.ExitError
	return errors.As(err, &exit) && corruptData.Match(exit.Result.Stderr) && !nodeFault.Match(exit.Result.Stderr)
}

// noteCorruptSource makes a step that reads the source journal that the source was at fault.
func noteCorruptSource(s engine.Step) engine.Step {
	note := func(x *engine.Exec, err error) error {
		if BlamesSource(err) {
			return errors.Join(err, x.Set(SlotCorruptSource, s.Node))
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
				return errors.Join(err, x.Set(SlotCorruptSource, node))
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
