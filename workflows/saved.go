package workflows

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// OtherVersionError refuses a plan that another version of novatui saved, because this version would make other
// changes. It matches engine.ErrPlanStale.
type OtherVersionError struct{ Reason msg.Msg }

// Error is the reason in English.
func (e *OtherVersionError) Error() string { return msg.Error{Msg: e.Reason}.Error() }

// Unwrap returns the reason for translation, and the sentinel that decides the exit status.
func (e *OtherVersionError) Unwrap() []error {
	return []error{msg.Error{Msg: e.Reason}, engine.ErrPlanStale}
}

// checkSavedPlan returns nil if fresh may run in place of saved, whose hash differs. The hash covers script texts and
// checks, which change with nearly every version, so across versions the cluster and the changes are compared apart.
func checkSavedPlan(site draft.Site, saved Opened, fresh engine.Plan) error {
	// What this version plans from the saved facts tells a change of novatui from a change of the cluster.
	rebuilt, rebuildErr := Rebuild(site, saved.Plan)
	sameVersion := rebuildErr == nil && rebuilt.Hash == saved.Hash && saved.MadeBy == fresh.MadeBy
	// Versions compute the identity differently, and collect different facts for it.
	sameCluster := fresh.Identity == saved.Identity || fresh.Identity == draft.Identity(saved.Before)
	if sameVersion || !sameCluster {
		return explainStale(saved, fresh)
	}
	if len(fresh.Stages) == 0 {
		return nil // A guard blocks it, and gives the reason.
	}
	steps, err := engine.CompareChanges(saved.Plan, fresh)
	if err != nil || len(steps) == 0 {
		return err
	}
	if onSavedFacts, err := engine.CompareChanges(saved.Plan, rebuilt); rebuildErr == nil && err == nil && len(onSavedFacts) == 0 {
		return &OtherVersionError{Reason: msg.M("saved-plan.other-facts", "steps", steps)}
	}
	return &OtherVersionError{Reason: msg.M("saved-plan.other-version", "steps", steps)}
}

// explainStale returns engine.ErrPlanStale with what differs between the cluster of a saved plan and of a fresh one.
func explainStale(saved Opened, fresh engine.Plan) error {
	now, err := Open(fresh)
	if err != nil {
		return engine.ErrPlanStale
	}
	changes := listChanges(saved.Before, now.Before)
	if len(changes) == 0 && len(fresh.Stages) > 0 {
		if steps, err := engine.CompareChanges(saved.Plan, fresh); err == nil && len(steps) > 0 {
			changes = []msg.Msg{msg.M("advice.changed.steps", "steps", steps)}
		}
	}
	if len(changes) == 0 {
		return engine.ErrPlanStale
	}
	return fmt.Errorf("%w: %w", engine.ErrPlanStale, msg.Error{Msg: msg.M("advice.changed", "what", changes)})
}

// listChanges names the differences in what identity digests.
func listChanges(before, now planning.Stored) []msg.Msg {
	changes := listMemberChanges(before.Facts.Members, now.Facts.Members)
	for _, n := range now.Facts.Nodes {
		was, known := before.Facts.NodeByName(n.Node)
		wasMember, _ := before.Verdict.MemberOn(n.Node)
		member, _ := now.Verdict.MemberOn(n.Node)
		add := func(changed bool, id string, pairs ...any) {
			if changed {
				changes = append(changes, msg.M("advice.changed."+id, append(pairs, "node", n.Node)...))
			}
		}
		if !known || was.Reachable != n.Reachable {
			add(!known, "node-added")
			add(known, "reachable", "now", n.Reachable)
			continue
		}
		add(was.Host.MachineID != n.Host.MachineID, "machine")
		add(wasMember.Healthy != member.Healthy, "health", "now", member.Healthy)
		add(was.Env.SHA256 != n.Env.SHA256, "config", "path", n.Env.Path)
		add(was.Data.Path != n.Data.Path || was.Data.HasDB != n.Data.HasDB || was.Data.HasWAL != n.Data.HasWAL, "data", "path", n.Data.Path)
	}
	for i, s := range now.Snapshots {
		if i < len(before.Snapshots) && !s.Own && s.SHA256 != before.Snapshots[i].SHA256 {
			id := "advice.changed.snapshot"
			if s.SHA256 == "" {
				id = "advice.changed.snapshot-unreadable"
			}
			changes = append(changes, msg.M(id, "node", s.Node, "path", s.Path))
		}
	}
	return changes
}

func listMemberChanges(before, now []nodeops.Member) []msg.Msg {
	// Without IDs no member has listed them. The members' health explains that, and configuration files are compared apart.
	isListed := func(members []nodeops.Member) bool {
		return len(members) > 0 && !slices.ContainsFunc(members, func(m nodeops.Member) bool { return m.ID == "" })
	}
	if !isListed(before) || !isListed(now) {
		return nil
	}
	var changes []msg.Msg
	for _, was := range before {
		if !slices.ContainsFunc(now, func(m nodeops.Member) bool { return m.ID == was.ID }) {
			changes = append(changes, msg.M("advice.changed.member-removed", "member", query.MemberLabel(was), "id", was.ID))
		}
	}
	for _, m := range now {
		at := slices.IndexFunc(before, func(was nodeops.Member) bool { return was.ID == m.ID })
		switch {
		case at < 0:
			changes = append(changes, msg.M("advice.changed.member-added", "member", query.MemberLabel(m), "id", m.ID))
		case before[at].Name != m.Name || before[at].Learner != m.Learner || !slices.Equal(before[at].PeerURLs, m.PeerURLs):
			changes = append(changes, msg.M("advice.changed.member", "member", query.MemberLabel(m), "learner", m.Learner, "urls", m.PeerURLs))
		}
	}
	return changes
}
