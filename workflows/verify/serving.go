package verify

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// NoteServing is the ID of the note by which the verification says that the outage of a restore is over.
const NoteServing = "verify.serving"

// askAPIs reports whether any of the API servers that the run has brought back is ready, and whether any still starts.
func (vr Verifier) askAPIs(ctx context.Context) (ready, starting bool) {
	for _, node := range vr.In.APIsToStop() {
		now := vr.Live.Source.Readyz(ctx, node)
		ready = ready || now.OK
		starting = starting || now.Asked && !now.OK || now.Mute && !vr.In.Node(node).Readyz.Mute
	}
	return ready, starting
}

// noteServing says once that a restored cluster serves, because hashing a large database takes minutes longer. Where
// the run has stopped the API servers, etcd alone is of no use to anybody.
func (vr Verifier) noteServing(ctx context.Context, x *engine.Exec, e *progress, isAPIReady bool) {
	if !e.Restored || e.isServing {
		return
	}
	hasAPI := len(vr.In.APIsToStop()) > 0
	if e.isServing = isAPIReady || !hasAPI && vr.areMembersHealthy(ctx, e.expected); e.isServing {
		x.Note(msg.M(NoteServing, "api", hasAPI))
	}
}

func (vr Verifier) areMembersHealthy(ctx context.Context, nodes []string) bool {
	f, err := vr.Live.Status(ctx)
	return err == nil && !slices.ContainsFunc(nodes, func(node string) bool { return !query.Node(f, node).Endpoint.Healthy })
}
