package engine

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/novatui/novatui/assets/msg"
)

// A run can be gone on with on another machine than the one that began it, from the copies that
// the nodes have (Adopt). Whoever is root on one node can write such a copy, with a hash that is
// right, and its commands would run as root on the others. So nothing is believed that decides
// what they do: it is compared with what each node shows itself (Plan.Taken), before any command
// is sent to it; and what somebody is said to have typed there is typed again here.

// takenFile is in the folder of a run that came from the nodes, with the number of the last event
// that this machine did not write.
const takenFile = "taken"

// markTaken notes in a run's folder that its journal is another machine's up to an event.
func markTaken(folder string, last uint64) error {
	return WriteFile(filepath.Join(folder, takenFile), []byte(strconv.FormatUint(last, 10)+"\n"))
}

// takenUntil is the last event of a run that another machine wrote; 0 for a run of this one's own.
func takenUntil(folder string) (uint64, error) {
	b, err := os.ReadFile(filepath.Join(folder, takenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	last, errNumber := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	if err = errors.Join(err, errNumber); err != nil {
		return 0, fmt.Errorf("%w: reading the handover position: %w", ErrJournal, err)
	}
	return last, nil
}

// strangers are the nodes of a run from another machine that could not be looked at yet.
type strangers struct {
	mu    sync.Mutex
	nodes []string
}

// compareTaken compares a run from another machine with what its nodes show now. Those that show
// nothing are compared when a step comes to them.
func (r *Run) compareTaken(ctx context.Context) error {
	if !r.state.Taken || r.plan.Taken == nil {
		return nil
	}
	if err := r.facts.refresh(ctx, FreshFor, nil); err != nil {
		return fmt.Errorf("refreshing the cluster state: %w", err)
	}
	unseen, err := r.facts.compare(r.plan.nodes())
	r.strangers.nodes = unseen
	return err
}

// introduce compares what a step does on nodes that could not be looked at before.
func (s *strangers) introduce(ctx context.Context, f *facts, step *Step) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var nodes []string
	for _, c := range slices.Concat(step.Commands, step.Checks) {
		if slices.Contains(s.nodes, c.Node) && !slices.Contains(nodes, c.Node) {
			nodes = append(nodes, c.Node)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	if err := f.refresh(ctx, 0, nodes); err != nil {
		return fmt.Errorf("inspecting %v: %w", nodes, err)
	}
	unseen, err := f.compare(nodes)
	switch {
	case err != nil:
		return err
	case len(unseen) > 0:
		return msg.Error{Msg: msg.M("engine.taken-unseen", "nodes", unseen)}
	}
	s.nodes = slices.DeleteFunc(s.nodes, func(node string) bool { return slices.Contains(nodes, node) })
	return nil
}
