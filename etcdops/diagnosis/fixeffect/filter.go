package fixeffect

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// Course is what is to become of a member. Each cause knows only its own remedy: of a member that was stopped and then
// lost its log, one would say "restart, do not rejoin" and the other "rejoin, do not restart".
type Course int

// The courses.
const (
	Undecided Course = iota // the evidence does not decide
	Started                 // it is started, once nothing outside its data hinders it
	Rejoined                // it gets its data from the others
	Rebuilt                 // all members are rebuilt
	KeptDown                // it must not be started
	Renewed                 // it comes back by itself with new certificates
	Untouched               // it is left as it is until more is known
)

// contradictions has the advice and the warnings that contradict each course.
var contradictions = map[Course]Effect{
	Started:   ReplacesMember | WarnsOfStart,
	Rejoined:  RestartsEtcd | ReplacesData | WarnsOfRejoin,
	Rebuilt:   RestartsEtcd | ReplacesMember | RegainsQuorum | WarnsOfRejoin | WarnsOfForce,
	KeptDown:  RestartsEtcd | ClearsData,
	Renewed:   RestartsEtcd | ReplacesMember | InstallsCerts | WarnsOfStart,
	Untouched: RestartsEtcd | ReplacesMember,
}

// Situation is what is known of a member and its cluster. Its zero value forbids nothing.
type Situation struct {
	Course Course
	// Advised is what all of the member's causes say together. It decides where the course does not.
	Advised Effect

	NoQuorum   bool // the membership cannot change
	OnlyMember bool // the cluster has no other member

	BadData        bool // the member's data is lost, foreign or corrupt
	Needed         bool // a restart would cost the quorum, or a member that still responds without one
	Unexplained    bool // only a symptom is known
	RestartPlanned bool // a procedure restarts the member, under guards of its own
	Restarted      bool // the fault has come back right after a start
	KeepsMember    bool // no evidence justifies replacing the member
	KeepsData      bool // no evidence justifies replacing its data with an older copy

	UnitRunsEtcd bool // the platform's unit runs etcd, as on K3s, RKE2 and k0s
	NoKubeadm    bool // kubeadm has not set etcd up
	ForeignFiles bool // the control plane's files are not where kubeadm puts them
	NoKubeconfig bool // the nodes have no administrator's kubeconfig
}

// Reason says why advice is withheld. Of several reasons, the lowest is given.
type Reason int

// The reasons.
const (
	Allowed Reason = iota
	Contradicts
	LacksEvidence
	LacksQuorum
	HasBadData
	IsNeeded
	LacksPeers
	LacksKubeconfig
	LacksKubeadm
	HasFailed
)

// Check returns the reason to withhold advice with the effects e, or Allowed.
func (s Situation) Check(e Effect) Reason {
	if s.UnitRunsEtcd && e.Has(RestartsUnit) {
		e |= RestartsEtcd
	}
	restart := RestartsEtcd
	if s.RestartPlanned {
		restart = None
	}
	for _, rule := range []struct {
		holds   bool
		forbids Effect
		reason  Reason
	}{
		{true, s.findContradictions(), Contradicts},
		{s.KeepsMember, ReplacesMember, LacksEvidence},
		{s.KeepsData, ReplacesData, LacksEvidence},
		{s.NoQuorum, RemovesMember, LacksQuorum},
		{s.BadData, restart | LetsEtcdStart, HasBadData},
		{s.Needed, restart | StopsEtcd, IsNeeded},
		{s.Unexplained, restart, LacksEvidence},
		{s.Restarted, ReliesOnRestart, HasFailed},
		{s.OnlyMember, NeedsPeers, LacksPeers},
		{s.NoKubeconfig, NeedsKubeconfig, LacksKubeconfig},
		{s.NoKubeadm, NeedsKubeadm, LacksKubeadm},
		{s.ForeignFiles, NeedsKubeadmFiles, LacksKubeadm},
	} {
		if rule.holds && e.Has(rule.forbids) {
			return rule.reason
		}
	}
	return Allowed
}

// Filter returns the texts that may be shown, in a new slice.
func (s Situation) Filter(texts []msg.Msg) []msg.Msg {
	return slices.DeleteFunc(slices.Clone(texts), func(m msg.Msg) bool { return s.Check(OfTexts(m)) != Allowed })
}

// findContradictions returns what contradicts the course. Where there is none and the causes disagree, the advice to wait stays.
func (s Situation) findContradictions() (e Effect) {
	if s.Course != Undecided {
		return contradictions[s.Course]
	}
	both := s.Advised.Has(RestartsEtcd) && s.Advised.Has(ReplacesMember)
	if both || s.Advised.Has(WarnsOfStart) {
		e |= RestartsEtcd
	}
	if both || s.Advised.Has(WarnsOfRejoin) {
		e |= ReplacesMember
	}
	return e
}
