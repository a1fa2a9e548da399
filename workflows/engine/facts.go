package engine

import (
	"context"
	"slices"
	"sync"
	"time"
)

// facts keeps a run's facts fresh, and asks guards about them. The two never happen at once.
type facts struct {
	plan *Plan // the run's
	now  func() time.Time

	mu        sync.Mutex
	approval  Approval  // what was typed
	whole     time.Time // when the last collecting of everything began
	collected time.Time // when the last collecting began
	nodes     []string  // whose machines that one looked at; nil: all
	looked    time.Time // when the last look at nodes without a part in the plan began
}

// shareFor is how old facts may be that the steps of a stage share. The nodes of
// a stage come to their steps within moments of each other; a step whose probe
// took longer looks for itself.
const shareFor = 5 * time.Second

// refresh is refreshSince this moment.
func (f *facts) refresh(ctx context.Context, maxAge time.Duration, nodes []string) error {
	return f.refreshSince(ctx, maxAge, f.now(), nodes)
}

// refreshSince collects fresh facts unless they are at most maxAge old; 0 asks
// for facts whose collecting began after since and within shareFor, of the given
// nodes' machines (nil: of all). Callers that wait for each other share one
// collecting where that fulfils what each asked for.
func (f *facts) refreshSince(ctx context.Context, maxAge time.Duration, since time.Time, nodes []string) error {
	if f.plan.Refresh == nil {
		return nil
	}
	asked := f.now()
	if young := asked.Add(-shareFor); since.Before(young) {
		since = young
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	covered := f.nodes == nil || nodes != nil && slices.Equal(f.nodes, nodes)
	switch {
	case maxAge > 0 && !f.whole.Before(asked.Add(-maxAge)), maxAge == 0 && covered && f.collected.After(since):
		return nil
	}
	began := f.now()
	if maxAge > 0 || f.whole.Before(began.Add(-FreshFor)) {
		nodes = nil // what is known of the others is too old as well
	}
	_, err := protect("refresh", func() (struct{}, error) { return struct{}{}, f.plan.Refresh(ctx, nodes) })
	if err != nil {
		return err
	}
	f.collected, f.nodes = began, nodes
	if nodes == nil {
		f.whole = began
	}
	return nil
}

// lookAt takes a look at a step's further nodes, and at those of its stage, that began after since.
// The steps of a stage share one: who does not answer is waited for. enough says that nothing has to
// be collected beside it, for which the silent ones would be waited for once more.
func (f *facts) lookAt(ctx context.Context, further, nodes []string, since time.Time) (enough bool, err error) {
	if len(further) == 0 || f.plan.Refresh == nil {
		return false, nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.looked.After(since) {
		began := f.now()
		if _, err := protect("refresh", func() (struct{}, error) {
			return struct{}{}, f.plan.Refresh(ctx, slices.Concat(nodes, further))
		}); err != nil {
			return false, err
		}
		f.looked = began
	}
	return !f.whole.Before(f.looked.Add(-FreshFor)), nil // otherwise what is known of the others is too old
}

// ask evaluates guards on the facts as they are, and takes in what was typed.
func (f *facts) ask(guards []Guard) ([]Finding, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	findings, err := evaluate(guards)
	for i := range findings {
		found := &findings[i]
		if found.Result == Block && found.Override != "" && f.approval.Overrides[found.ID] == found.Override {
			found.Overridden = true
		}
	}
	return findings, err
}

// approve takes in what was typed, and gives what held before.
func (f *facts) approve(a Approval) (before Approval) {
	f.mu.Lock()
	defer f.mu.Unlock()
	before, f.approval = f.approval, a
	return before
}

// compare compares a run from another machine with some nodes, and returns those that show nothing.
func (f *facts) compare(nodes []string) (unseen []string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	found, err := protect("comparing the run with its nodes", func() (Finding, error) {
		finding, silent := f.plan.Taken(nodes)
		unseen = silent
		return finding, nil
	})
	if err != nil {
		return nodes, err
	}
	return unseen, refusal("", []Finding{found})
}

// refusal is a *RefusedError when a finding forbids to go on.
func refusal(step string, findings []Finding) error {
	var stops []Finding
	for _, f := range findings {
		if f.Stops() {
			stops = append(stops, f)
		}
	}
	if len(stops) == 0 {
		return nil
	}
	return &RefusedError{Findings: stops, Step: step}
}
