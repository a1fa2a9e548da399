package starvault

import "github.com/novatui/novatui/assets/msg"

// Describe returns every node with its state, on one line.
func (c Cluster) Describe() msg.Msg {
	var items []msg.Msg
	for _, server := range c.Servers {
		items = append(items, msg.M("starvault.node-state", "node", server.Node, "state", server.Describe()))
	}
	return msg.M("starvault.list", "items", items)
}

// Describe returns the state in words.
func (h Health) Describe() msg.Msg {
	if h.State == Sealed {
		return msg.M("starvault.state.sealed", "progress", h.Progress, "threshold", h.Threshold)
	}
	return msg.M("starvault.state." + string(h.State))
}

// ExplainOutage returns why logins fail, as a clause; zero unless they were seen to.
func (c Cluster) ExplainOutage() msg.Msg {
	if c.Logins != LoginsFailing {
		return msg.Msg{}
	}
	if nodes := c.NodesIn(AuditFailing); len(nodes) > 0 {
		return msg.M("starvault.cause.audit-failing", "nodes", nodes)
	}
	var causes []msg.Msg
	for _, state := range []State{Sealed, NotRunning, NotInitialized} {
		if count := len(c.NodesIn(state)); count > 0 && !c.CanElect() {
			causes = append(causes, msg.M("starvault.cause."+string(state), "count", count, "n", len(c.Servers)))
		}
	}
	if len(causes) == 0 {
		return msg.M("starvault.cause.no-leader")
	}
	return msg.M("starvault.cause.unavailable", "causes", causes)
}

// Advise returns what is wrong on which nodes, with the fix; nothing if every server is active or a standby.
func (c Cluster) Advise() []msg.Msg {
	var advice []msg.Msg
	for _, state := range []State{AuditFailing, NotRunning, Sealed, NotInitialized} {
		if nodes := c.NodesIn(state); len(nodes) > 0 {
			advice = append(advice, msg.M("starvault.advice."+string(state), "nodes", nodes))
		}
	}
	// Without a majority of unsealed servers, the advice above is also the fix for the missing leader.
	if nodes := c.NodesIn(NoLeader); len(nodes) > 0 && (c.CanElect() || len(advice) == 0) {
		advice = append(advice, msg.M("starvault.advice.no-leader", "nodes", nodes))
	}
	for _, server := range c.Servers {
		if server.State == Unknown {
			advice = append(advice, msg.M("starvault.advice.unknown", "node", server.Node, "error", server.Error))
		}
	}
	if c.Logins == LoginsUnknown && len(c.NodesIn(Active, Standby)) > 0 {
		advice = append(advice, msg.M("starvault.advice.unconfirmed"))
	}
	return advice
}
