package stepkit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Member builds the steps that change the membership.
type Member struct{ *Builder }

// Remove takes the broken member out of the membership, asked through a
// healthy one.
func (sb Member) Remove(helper nodeops.NodeFacts, node string, m nodeops.Member) engine.Step {
	via, h := helper.Node, sb.Host(helper.Node)
	remove, err := h.Etcdctl().MemberRemove(m.ID)
	list, listErr := h.Etcdctl().MemberList()
	list.Quiet = true
	gone := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		members, err := sb.listMembers(ctx, x, via, list)
		return DoneIf(!slices.ContainsFunc(members, func(o nodeops.Member) bool { return o.ID == m.ID }), err)
	}
	return engine.Step{
		ID: planning.StepID(planning.StepRemove, node), Node: via, Effect: remote.Destroy,
		Title: msg.M("step.remove.title", "member", query.MemberLabel(m), "id", m.ID), Why: msg.M("step.remove.why"), IfItFails: msg.M("step.remove.fail"),
		Commands: []engine.NodeCommand{sb.On(via, remove, err)},
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Guards: sb.Guards(
			guard.RequireQuorumAfterRemoval(node),
			guard.RequireUnhealthy(node),
			guard.RequireNoPendingMember(node),
			sb.In.RequireIdentity([]string{node}),
		),
		Probe: gone,
	}
}

// Add adds the member again under its old name and peer URLs. etcd
// answers "unhealthy cluster" for some seconds after a removal; that is asked
// again rather than called a failure (docs/dev/etcd.md, "Changing the members").
func (sb Member) Add(helper nodeops.NodeFacts, node string) engine.Step {
	via, n := helper.Node, sb.In.Node(node)
	h := sb.Host(via)
	old, _ := sb.In.Facts.MemberOf(node)
	learner, why := helper.Versions.CanLearner(), msg.M("step.add.why")
	if !learner {
		why = msg.M("step.add.why-voter")
	}
	add, err := h.Etcdctl().MemberAdd(n.Env.Name(), n.Env.PeerURLs(), learner)
	list, listErr := h.Etcdctl().MemberList()
	list.Quiet = true
	added := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		members, err := sb.listMembers(ctx, x, via, list)
		if err != nil {
			return engine.Unknown, err
		}
		for _, m := range members {
			if m.ID != old.ID && query.SharesPeerURL(m, n) {
				return engine.Done, errors.Join(x.Set(planning.SlotMember, m.ID), x.Set(planning.SlotCluster, initialCluster(members, n)))
			}
		}
		return engine.NotDone, nil
	}
	return engine.Step{
		ID: planning.StepID(planning.StepAdd, node), Node: via, Effect: remote.Change,
		Title: msg.M("step.add.title", "member", n.Env.Name()), Why: why, IfItFails: msg.M("step.add.fail"),
		Commands: []engine.NodeCommand{sb.On(via, add, err)},
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Guards: sb.Guards(
			guard.RequireQuorumAfterRemoval(node),
			guard.RequireNoPendingMember(node),
		),
		NeedsCopy: true, // a colleague may add a member too
		Probe:     added,
		// Somebody may have removed the member again before it ever started, for example when its
		// machine died. One that has started is lost with its id, and can be added no more.
		Recheck: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			found, err := added(ctx, x)
			f, _ := sb.Live.Latest()
			if n, _ := f.NodeByName(node); found == engine.NotDone && !n.LacksLog() {
				return engine.Unknown, err
			}
			return found, err
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			return live.Poll(ctx, x, addLimit, live.PollInterval*5, msg.M("wait.add"), func(ctx context.Context) (bool, error) {
				r, err := x.Try(ctx, via, add)
				if err != nil {
					return false, err
				}
				if r.Exit != 0 && isTransient(r) {
					return false, nil
				}
				return true, r.Check(via, add)
			})
		},
	}
}

// Promote makes the caught-up learner a voter. etcd itself refuses while the
// learner is not in sync with the leader.
func (sb Member) Promote(helper nodeops.NodeFacts, node string) engine.Step {
	via, h := helper.Node, sb.Host(helper.Node)
	promotes := sb.promoteCommands(via, node)
	list, listErr := h.Etcdctl().MemberList()
	list.Quiet = true
	voter := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		members, err := sb.listMembers(ctx, x, via, list)
		id, _ := x.Value(planning.SlotMember)
		return DoneIf(slices.ContainsFunc(members, func(m nodeops.Member) bool { return m.ID == id && !m.Learner && !m.Unstarted() }), err)
	}
	return engine.Step{
		ID: planning.StepID(planning.StepPromote, node), Node: via, Effect: remote.Change,
		Title: msg.M("step.promote.title", "member", sb.In.Label(node)), Why: msg.M("step.promote.why"), IfItFails: msg.M("step.promote.fail"),
		Commands: promotes.all,
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Probe:    voter,
		Do: func(ctx context.Context, x *engine.Exec) error {
			return live.Poll(ctx, x, joinLimit, live.PollInterval*2, msg.M("wait.promote", "member", sb.In.Label(node)), func(ctx context.Context) (bool, error) {
				promote, found, err := sb.choosePromote(ctx, promotes)
				if !found {
					return false, err
				}
				r, err := x.Try(ctx, promote.Node, promote.Command)
				if err != nil {
					return false, err
				}
				if r.Exit != 0 && strings.Contains(string(r.Stderr), "in sync with leader") {
					return false, nil
				}
				return true, r.Check(promote.Node, promote.Command)
			})
		},
	}
}

// promoteChoices are the commands that a promote step declares.
type promoteChoices struct {
	all []engine.NodeCommand
	// byMember has the command that asks each voter, by its ID. It is nil where any member will do.
	byMember map[string]engine.NodeCommand
}

// promoteCommands returns the command for the helper, or with authentication one for each voter. Only the leader can
// promote, and a follower forwards the request over the peer port, where the client's certificate is lost.
func (sb Member) promoteCommands(via, learner string) promoteChoices {
	promoteOn := func(node string, endpoints ...string) engine.NodeCommand {
		c, err := sb.Host(node).Etcdctl(endpoints...).MemberPromote("@{" + planning.SlotMember + "}")
		return sb.On(node, c, err)
	}
	if !sb.In.Facts.Auth.Enabled {
		return promoteChoices{all: []engine.NodeCommand{promoteOn(via)}}
	}
	choices := promoteChoices{byMember: map[string]engine.NodeCommand{}}
	for _, m := range sb.In.Facts.Members {
		n := sb.In.Node(m.Node)
		_, noTool := nodeops.Host{Facts: n}.Tool("etcdctl")
		switch {
		case m.Node == learner || m.Learner || len(m.ClientURLs) == 0 || slices.Contains(sb.In.Gone(), m.Node):
			continue
		case n.Reachable && n.Endpoint.Answers && noTool == nil:
			choices.byMember[m.ID] = promoteOn(m.Node)
		default:
			choices.byMember[m.ID] = promoteOn(via, m.ClientURLs...)
		}
		choices.all = append(choices.all, choices.byMember[m.ID])
	}
	return choices
}

// choosePromote returns the command for the member that leads now. found is false during an election.
func (sb Member) choosePromote(ctx context.Context, choices promoteChoices) (c engine.NodeCommand, found bool, err error) {
	if choices.byMember == nil {
		return choices.all[0], true, nil
	}
	f, err := sb.Live.Status(ctx)
	if err != nil {
		return c, false, err
	}
	for _, n := range f.Nodes {
		if c, found = choices.byMember[n.Endpoint.LeaderID]; found && n.Endpoint.Healthy {
			return c, true, nil
		}
	}
	return c, false, nil
}

// UpdateAddress sets a member's peer URLs to the new address of its machine.
func (sb Member) UpdateAddress(helper nodeops.NodeFacts, node string) engine.Step {
	m, _ := sb.In.Facts.MemberOf(node)
	return sb.SetPeerURLs(planning.StepAddress, helper, node, m, etcdconf.Readdress(m.PeerURLs, sb.In.Moves()))
}

// SetPeerURLs sets the peer URLs of a member, through a healthy one.
func (sb Member) SetPeerURLs(kind planning.StepKind, helper nodeops.NodeFacts, node string, m nodeops.Member, urls []string) engine.Step {
	via, h := helper.Node, sb.Host(helper.Node)
	update, err := h.Etcdctl().MemberUpdate(m.ID, urls)
	list, listErr := h.Etcdctl().MemberList()
	list.Quiet = true
	same := func(urls []string) []string { return slices.Sorted(slices.Values(urls)) }
	return engine.Step{
		ID: planning.StepID(kind, node), Node: via, Effect: remote.Change,
		Title: msg.M("step."+string(kind)+".title", "member", sb.In.Label(node), "urls", urls), Why: msg.M("step." + string(kind) + ".why"), IfItFails: msg.M("step.address.fail"),
		Commands: []engine.NodeCommand{sb.On(via, update, err)},
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Guards:   sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			members, err := sb.listMembers(ctx, x, via, list)
			return DoneIf(slices.ContainsFunc(members, func(o nodeops.Member) bool {
				return o.ID == m.ID && slices.Equal(same(o.PeerURLs), same(urls))
			}), err)
		},
	}
}

// Disarm clears the alarm of a member that was replaced. etcd keeps it under the old
// id, and refuses requests to the whole cluster because of it (etcd documentation,
// "Data corruption": disarm once the member is replaced).
func (sb Member) Disarm(helper nodeops.NodeFacts) engine.Step {
	via, h := helper.Node, sb.Host(helper.Node)
	disarm, err := h.Etcdctl().AlarmDisarm()
	list, listErr := h.Etcdctl().AlarmList()
	list.Quiet = true
	silent := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		alarms, err := RunAndParse(ctx, x, via, list, nodeops.ParseAlarmList, "reading the alarms from")
		return DoneIf(alarms == 0, err)
	}
	return engine.Step{
		ID: planning.StepID("disarm", via), Node: via, Effect: remote.Change,
		Title: msg.M("step.disarm.title"), Why: msg.M("step.disarm.why"), IfItFails: msg.M("step.disarm.fail"),
		Commands: []engine.NodeCommand{sb.On(via, disarm, err)},
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Probe:    silent,
	}
}

// listMembers asks for the membership, confirmed by quorum.
func (sb Member) listMembers(ctx context.Context, x *engine.Exec, via string, list remote.Command) ([]nodeops.Member, error) {
	r, err := x.Run(ctx, via, list)
	if err != nil {
		return nil, sb.explainNoQuorum(ctx, err)
	}
	members, err := nodeops.ParseMemberList(r.Stdout)
	if err != nil {
		return nil, fmt.Errorf("reading the member list from %s: %w", via, err)
	}
	return members, nil
}

// NoQuorumID is the message about quorum that was lost beside a run.
const NoQuorumID = "wait.no-quorum"

// explainNoQuorum wraps err with the nodes that are down, if that is why the members could not be listed. A member may
// have failed since the run began, and etcd then only reports a timeout.
func (sb Member) explainNoQuorum(ctx context.Context, err error) error {
	f, statusErr := sb.Live.Status(ctx)
	if statusErr != nil {
		return err
	}
	healthy, down := 0, []string(nil)
	for _, n := range f.Nodes {
		was, _ := sb.In.Verdict.MemberOn(n.Node)
		switch {
		case n.Endpoint.Healthy:
			healthy++
		case was.Healthy && !n.Endpoint.Answers:
			down = append(down, n.Node)
		}
	}
	if healthy >= sb.In.Verdict.Quorum.Needed || len(down) == 0 {
		return err
	}
	return fmt.Errorf("%w: %w", msg.Error{Msg: msg.M(NoQuorumID, "nodes", down)}, err)
}

// isTransient reports whether etcd refused a membership change for a reason that
// passes by itself within seconds.
func isTransient(r remote.Result) bool {
	said := string(r.Stderr)
	return strings.Contains(said, "unhealthy cluster") || strings.Contains(said, "not enough started members")
}

// initialCluster returns the ETCD_INITIAL_CLUSTER that member add answers: every
// member by name and peer URLs, the unstarted one under its future name.
func initialCluster(members []nodeops.Member, joining nodeops.NodeFacts) string {
	var parts []string
	for _, m := range members {
		name := m.Name
		if name == "" && query.SharesPeerURL(m, joining) {
			name = joining.Env.Name()
		}
		for _, url := range m.PeerURLs {
			parts = append(parts, name+"="+url)
		}
	}
	return strings.Join(parts, ",")
}
