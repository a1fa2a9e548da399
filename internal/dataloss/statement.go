// Package dataloss is the one statement of what a fix loses. workflows computes it when it drafts a plan; every
// screen, report and JSON document only renders it.
package dataloss

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// Kind says how well the loss is bounded.
type Kind string

const (
	// None means that the cluster has every acknowledged write afterwards.
	None Kind = "none"
	// Known means that the writes in (AfterRevision, UntilRevision] are lost, and no others.
	Known Kind = "known"
	// AtMost means that no write up to AfterRevision is lost. Later ones may be, up to UntilRevision if that is set.
	// Where revisions do not compare, only After is set.
	AtMost Kind = "at-most"
	// Unknown means that there is no bound.
	Unknown Kind = "unknown"
)

// Bounds is the part of a statement that programs read. What was not observed is zero.
type Bounds struct {
	Kind          Kind      `json:"kind"`
	AfterRevision int64     `json:"after_revision,omitempty"`
	UntilRevision int64     `json:"until_revision,omitempty"`
	After         time.Time `json:"after,omitzero"`
	Until         time.Time `json:"until,omitzero"`
	// Objects counts the Kubernetes objects that are known to lose a change.
	Objects int `json:"objects,omitempty"`
}

// Statement is what a fix loses. The zero value states nothing.
type Statement struct {
	Bounds
	// Summary is the loss in one sentence. With None, Reason is that sentence.
	Summary msg.Msg `json:"summary,omitzero"`
	// Reason says why nothing is lost, or why the bound is not tighter.
	Reason msg.Msg `json:"reason,omitzero"`
	// Complete says up to when a replay or a rescue has every write. It matters because a saved plan is applied later.
	Complete msg.Msg `json:"complete,omitzero"`
	// Details name the objects and the nodes.
	Details []msg.Msg `json:"details,omitempty"`
	// Settle says what would settle an unknown loss.
	Settle msg.Msg `json:"settle,omitzero"`
	// Seen tells apart fixes whose bounds are alike.
	Seen Seen `json:"seen,omitzero"`
}

// Seen is what the members' data shows of an at-most loss. It is no bound: data that cannot be read may have more.
type Seen struct {
	// Writes is how many are certainly lost.
	Writes int64 `json:"-"`
	// Revision is that of the data which stays, where that was read.
	Revision int64 `json:"-"`
	// ByHeartbeat means that the data which stays is dated by a Kubernetes heartbeat from well before its file was written.
	ByHeartbeat bool `json:"-"`
	// None means that the data which stays is the newest that was found, and was current when the writes stopped.
	None bool `json:"none"`
	// OnlyAbandoned is None, except for a renamed data directory whose history an earlier repair or rollback has abandoned.
	OnlyAbandoned bool `json:"only_abandoned,omitempty"`
}

// IsZero reports whether nothing of it is stored.
func (s Seen) IsZero() bool { return !s.None && !s.OnlyAbandoned }

// ListSentences returns the whole statement, the most important sentence first.
func (s Statement) ListSentences() []msg.Msg {
	return slices.DeleteFunc(slices.Concat([]msg.Msg{s.Summary, s.Reason}, s.Details, []msg.Msg{s.Settle}), msg.Msg.Zero)
}

// Describe returns the label and then the sentences, for a text that has no heading for them.
func (s Statement) Describe() []msg.Msg {
	return append([]msg.Msg{s.DescribeWithBound()}, s.ListSentences()...)
}

// DescribeBriefly returns the label as a line of its own.
func (s Statement) DescribeBriefly() msg.Msg {
	if s.Seen.OnlyAbandoned {
		return msg.M("loss.line.only-abandoned")
	}
	return msg.M("loss.line", "loss", s.Label(), "bound", s.IsLabelABound())
}

// DescribeWithBound is DescribeBriefly with the worst case: "none seen" alone would read as "none".
func (s Statement) DescribeWithBound() msg.Msg {
	switch {
	case s.Seen.IsZero():
	case !s.After.IsZero():
		return msg.M("loss.line.none-seen.time", "time", msg.Stamp(s.After), "abandoned", s.Seen.OnlyAbandoned)
	case s.AfterRevision > 0:
		return msg.M("loss.line.none-seen.revision", "revision", s.AfterRevision, "abandoned", s.Seen.OnlyAbandoned)
	}
	return s.DescribeBriefly()
}

// IsLabelABound reports whether the label names the most that may be lost.
func (s Statement) IsLabelABound() bool { return s.Kind == AtMost && s.Seen.IsZero() }

// Label returns the loss in a few words, for a table's cell or a tile.
func (s Statement) Label() msg.Msg {
	switch {
	case s.Kind == None:
		return msg.M("loss.label.none")
	case s.Seen.None:
		return msg.M("loss.label.none-seen")
	case s.Seen.OnlyAbandoned:
		return msg.M("loss.label.only-abandoned")
	case s.Objects > 0 && (s.Kind == Known || s.Kind == AtMost && s.UntilRevision > 0 && s.After.IsZero()):
		return msg.M("loss.label.objects", "n", s.Objects)
	case s.Kind == Known && s.UntilRevision > 0:
		return msg.M("loss.label.writes", "n", s.UntilRevision-s.AfterRevision)
	case s.Kind != AtMost:
	case !s.After.IsZero():
		return msg.M("loss.label.after-time", "time", s.After.UTC().Format("2006-01-02 15:04:05 MST"))
	case s.AfterRevision > 0 && s.Settle.Zero():
		return msg.M("loss.label.latest")
	case s.AfterRevision > 0: // The bound is not where the data ends.
		return msg.M("loss.label.after-revision", "revision", s.AfterRevision)
	}
	return msg.M("loss.label.unknown")
}

// Done returns the statement in the past tense, as a report has it.
func (s Statement) Done() Statement {
	s.Details = slices.Clone(s.Details)
	sentences := []*msg.Msg{&s.Summary, &s.Reason, &s.Complete, &s.Settle}
	for i := range s.Details {
		sentences = append(sentences, &s.Details[i])
	}
	for _, m := range sentences {
		if !m.Zero() {
			*m = m.Done()
		}
	}
	return s
}
