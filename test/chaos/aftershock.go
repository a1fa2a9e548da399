package chaos

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// Isolator is a World in which members can be started out of sight of their peers.
type Isolator interface {
	// StartIsolated starts the members of some nodes, and returns once they have been without their peers for a time.
	StartIsolated(ctx context.Context, nodes []string, lasts time.Duration) error
}

// addAftershock gives half of the repairs that have a point of no return a second fault behind it, and isolates half of
// the wiped members. It has a stream of its own, so that the other faults of a seed stay what they are.
func (s *Scenario) addAftershock() {
	r := rand.New(rand.NewPCG(s.Seed, 11)) //nolint:gosec // The same seed must give the same run.
	if isWiped := s.Damage.Fault == "wipe-data" || s.Damage.Fault == "lose-quorum"; r.IntN(2) == 0 && isWiped {
		s.Damage.Name, s.Damage.Extra = s.Damage.Name+", "+string(Isolated), Isolated
	}
	if s.Damage.Procedure == "restart" || r.IntN(2) == 0 {
		return
	}
	f := Fault{
		Kind: Aftershock, Place: r.Float64(), Node: r.IntN(3), Nodes: []int{1, 1, 1, 2, 2, 3}[r.IntN(6)],
		Event: []string{"step-intent", "step-done"}[r.IntN(2)], Kills: r.IntN(3) == 0,
		Breaks: []string{"corrupt-db", "corrupt-db", "corrupt-wal", "stop"}[r.IntN(4)],
	}
	s.Faults = append(s.Faults, f)
}

// listPastReturn returns the steps behind a plan's point of no return, at which there are members to break.
func (p Plan) listPastReturn() []step {
	steps := p.steps()
	from := slices.IndexFunc(steps, func(s step) bool {
		kind, _ := kindOf(s.id)
		return p.Procedure == "rejoin" && kind == "aside" || p.Procedure != "rejoin" && kind == "wait"
	})
	if from < 0 {
		return nil
	}
	return steps[from:]
}

// aftershock breaks running members while novatui stands still, so that the moment is exact however long the breaking takes.
func (s *strikes) aftershock(ctx context.Context, f *strike, p *os.Process) {
	_ = p.Signal(syscall.SIGSTOP) // It may have ended.
	s.onNode(ctx, f)
	if f.Kills {
		s.mu.Lock()
		s.killed = true
		s.mu.Unlock()
		_ = p.Kill()
	}
	_ = p.Signal(syscall.SIGCONT)
}

// breakAgain does an aftershock's damage. Each kind leaves a member its database or its WAL, so no write may be lost.
func (x *run) breakAgain(ctx context.Context, f Fault) error {
	defer func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.shaken = time.Now()
	}()
	count := f.Nodes
	f.Nodes = len(x.World.Nodes())
	var errs []error
	for _, node := range f.hit(x.World.Nodes()) {
		if !x.isRunningOnData(ctx, node) || count == 0 {
			continue
		}
		count--
		x.Log("%s on %s", f.Breaks, node)
		errs = append(errs, x.World.Break(ctx, f.Breaks, node))
	}
	return errors.Join(errs...)
}

// isRunningOnData reports whether a member responds. One that has only just been started has nothing to break yet.
func (x *run) isRunningOnData(ctx context.Context, node string) bool {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	c := x.clients[node]
	_, err := c.Status(ctx, c.Endpoints()[0])
	return err == nil
}

// shakenAt returns when the aftershock was over; zero before that.
func (x *run) shakenAt() time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.shaken
}

// isolate lets a wiped member start while it cannot see its peers, so that nobody turns it away. A second one stays down.
func (x *run) isolate(ctx context.Context) error {
	const lasts = 2 * time.Second
	w, can := x.World.(Isolator)
	if !can {
		return fmt.Errorf("isolating members: %w", errors.ErrUnsupported)
	}
	wiped := x.listDamaged()
	for _, node := range wiped[1:] {
		if err := x.World.Break(ctx, "stop", node); err != nil {
			return err
		}
	}
	return w.StartIsolated(ctx, wiped[:1], lasts)
}

// readWALs returns the content of a node's WAL files.
func readWALs(w World, node string) ([]byte, error) {
	files, err := filepath.Glob(filepath.Join(w.Path(node, dataDir), "member/wal/*.wal"))
	var all []byte
	for _, file := range files {
		b, readErr := os.ReadFile(file) //nolint:gosec // A file of the test's own cluster.
		all, err = append(all, bytes.TrimRight(b, "\x00")...), errors.Join(err, readErr)
	}
	return all, err
}

// isIn reports whether a WAL has a write. In a PutRequest the value follows the key as field 2, with its length.
func (w write) isIn(wal []byte) bool {
	return bytes.Contains(wal, fmt.Appendf(nil, "%s\x12%c%s", w.key, len(w.value), w.value))
}
