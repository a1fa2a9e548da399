package etcdops

import "github.com/novatui/novatui/assets/msg"

// Cause is one thing that is wrong, whether it was found on a cluster, in collected files or in a pasted text. Plans
// store it.
type Cause struct {
	// ID is the kind of cause, such as db-corrupt, cert-expired or unknown.
	ID string `json:"id"`
	// Node is empty for the cluster as a whole, and for a cause that was read from a text.
	Node       string     `json:"node"`
	Confidence Confidence `json:"confidence"`
	Evidence   []Evidence `json:"evidence"`
	Why        msg.Msg    `json:"why"`
	Fix
	// Title is the cause in two or three words ("broken database file").
	Title msg.Msg `json:"title"`
	// Data says that the cause is broken, lost or foreign data of this member:
	// what alone justifies destroying it.
	Data bool `json:"data"`
	// Outside says that the cause lies outside the data (certificates, disk,
	// permission, port, …): rejoin and restore would not help.
	Outside bool `json:"outside"`
	// Symptom says that this is what fails, and not why.
	Symptom bool `json:"symptom,omitempty"`
	// ExplainedBy is the cause from which this one follows; zero for a root.
	ExplainedBy CauseRef `json:"explained_by,omitzero"`
	// Blockage orders the causes while a verdict is made, and is not stored.
	Blockage `json:"-"`
}

// Blockage says what a cause in the control plane keeps from working. It is zero for etcd's own causes.
type Blockage struct {
	Layer Layer
	// Stops lists the programs on the node that cannot work, or will not after a restart.
	Stops []string
	// BlocksEtcd says that etcd cannot be started, stopped or repaired on the node until this is fixed.
	BlocksEtcd bool
	// HidesData says that etcd does not open the member's data, so that the data seems lost.
	HidesData bool
}

// CauseRef names a cause of the same list. Where several have that ID and node, it means the first.
type CauseRef struct {
	ID   string `json:"id"`
	Node string `json:"node"`
}

// Ref returns the name by which other causes refer to c.
func (c Cause) Ref() CauseRef { return CauseRef{ID: c.ID, Node: c.Node} }

// IsRoot reports whether no other cause explains c.
func (c Cause) IsRoot() bool { return c.ExplainedBy == CauseRef{} }

// Confidence is how sure a cause is.
type Confidence string

// The three degrees of confidence.
const (
	Certain  Confidence = "certain"
	Likely   Confidence = "likely"
	Possible Confidence = "possible"
)

// Weight orders the degrees: 3 is certain, 2 likely, 1 possible and no more than a
// suspicion, 0 none of them.
func (c Confidence) Weight() int {
	switch c {
	case Certain:
		return 3
	case Likely:
		return 2
	case Possible:
		return 1
	}
	return 0
}
