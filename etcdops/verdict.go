package etcdops

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/lists"
)

// ClusterState is the state of the whole (the JSON contract's "state").
type ClusterState string

// The states of a cluster.
const (
	ClusterHealthy    ClusterState = "healthy"
	ClusterDegraded   ClusterState = "degraded"
	ClusterQuorumLost ClusterState = "quorum-lost"
	ClusterSplit      ClusterState = "split"
	// ClusterReplaced: a new Kubernetes serves in the place of theirs.
	ClusterReplaced  ClusterState = "replaced"
	ClusterNotFormed ClusterState = "not-formed"
	ClusterUnknown   ClusterState = "unknown" // too few members were seen, or the data was not inspected
)

// Quorum counts voters: Needed is ⌊Voters/2⌋+1.
type Quorum struct {
	Voters  int  `json:"voters"`
	Healthy int  `json:"healthy"`
	Needed  int  `json:"needed"`
	Holds   bool `json:"holds"`
}

// Spare is how many more voters may fail until nothing can be written any more.
func (q Quorum) Spare() int { return max(0, q.Healthy-q.Needed) }

// MemberVerdict is one member, judged.
type MemberVerdict struct {
	Member  nodeops.Member      `json:"member"`
	Node    string              `json:"node"`
	State   nodeops.MemberState `json:"state"`
	Healthy bool                `json:"healthy"`
	Leader  bool                `json:"leader"`
	Why     msg.Msg             `json:"why"`
	// Sound says that its data are believed to be whole: never on silence
	// alone. SoundKnown is false where nothing is known.
	Sound      bool `json:"sound"`
	SoundKnown bool `json:"sound_known"`
	// LogGone: it had started before, and its raft log is not there any more. Started like
	// this it would have forgotten what it acknowledged (docs/dev/etcd.md, "A member whose log
	// is gone").
	LogGone bool `json:"log_gone,omitempty"`
	// Lag is how many raft entries it is behind the most advanced member; -1
	// where unknown.
	Lag int64 `json:"lag"`
}

// Recommendation is what to do now.
type Recommendation struct {
	Procedure nodeops.Procedure `json:"procedure"`
	Nodes     []string          `json:"nodes"`
	Why       msg.Msg           `json:"why"`
	// Snapshot is what to restore from, as NODE:PATH.
	Snapshot string `json:"snapshot,omitempty"`
	// Recovery is how the restore gets back what no snapshot has.
	Recovery Recovery `json:"recovery,omitempty"`
	// Unsafe says that the evidence does not carry any choice: Procedure is then none.
	Unsafe bool `json:"unsafe"`
	// LacksSnapshot says that a restore would help, and no snapshot was found for it.
	LacksSnapshot bool `json:"lacks_snapshot,omitempty"`
}

// Verdict is the judgement over Facts. diagnosis makes it; it is pure data.
type Verdict struct {
	State       ClusterState    `json:"state"`
	Quorum      Quorum          `json:"quorum"`
	Members     []MemberVerdict `json:"members"`
	Causes      []Cause         `json:"causes"` // best first
	Recommended Recommendation  `json:"recommended"`
	// Headline is the one sentence for the top of the screen; Second may add
	// the cause.
	Headline msg.Msg `json:"headline"`
	Second   msg.Msg `json:"second"`
	// NoWritesSince is since when nothing can be written, by the operator's
	// clock; zero where it can, and where nothing shows since when it cannot.
	NoWritesSince time.Time `json:"no_writes_since,omitzero"`
	// Risks are the worst first. Those of the backups are added when the verdict is advised on.
	Risks risk.List `json:"risks,omitempty"`
	// Uninspected says which database files were not read.
	Uninspected Uninspected `json:"uninspected,omitzero"`
	// Kubernetes is zero in what earlier versions have stored.
	Kubernetes KubernetesVerdict `json:"kubernetes,omitzero"`
	// StarVault is zero where none was found.
	StarVault StarVaultVerdict `json:"starvault,omitzero"`
	// PotentialLoss is zero without a quorum, and before the verdict is advised on.
	PotentialLoss PotentialLoss `json:"potential_loss,omitzero"`
}

// StarVaultVerdict is what to say of StarVault, through which users log in to Kubernetes.
type StarVaultVerdict struct {
	// States names each node with its state.
	States msg.Msg `json:"states"`
	// Outage says that logins fail, and why; zero unless that was seen.
	Outage msg.Msg `json:"outage,omitzero"`
	// Advice is what is wrong on which nodes, with the fix.
	Advice []msg.Msg `json:"advice,omitempty"`
}

// Warnings returns the outage, if there is one, and the advice.
func (v StarVaultVerdict) Warnings() []msg.Msg {
	if v.Outage.Zero() {
		return v.Advice
	}
	return append([]msg.Msg{v.Outage}, v.Advice...)
}

// MemberOn finds the verdict on the member of a node.
func (v Verdict) MemberOn(node string) (MemberVerdict, bool) {
	return lists.Find(v.Members, func(m MemberVerdict) bool { return m.Node == node && node != "" })
}

// CausesOn lists the causes on a node, best first.
func (v Verdict) CausesOn(node string) []Cause {
	var causes []Cause
	for _, c := range v.Causes {
		if c.Node == node {
			causes = append(causes, c)
		}
	}
	return causes
}
