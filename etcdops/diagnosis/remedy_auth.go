package diagnosis

import (
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

const causeAuthDenied = "auth-denied"

// adviseAuth adds the cause for users that etcd refuses, and returns the recommendation with it in mind. The cause is
// neither in the data nor outside it in the guards' sense: it keeps no member from starting.
func adviseAuth(f etcdops.Facts, causes causeList, r etcdops.Recommendation) (etcdops.Recommendation, causeList) {
	a := f.Auth
	var refused []nodeops.AuthUser
	for _, u := range a.API {
		if u.Access.Refused() {
			refused = append(refused, u)
		}
	}
	if len(refused) == 0 && !a.LacksRoot() {
		return r, causes
	}
	c := etcdops.Cause{ID: causeAuthDenied, Confidence: etcdops.Certain, DoNot: []msg.Msg{msg.M("diagnosis.dont.auth-rebuild")}}
	c.Title, c.Why = msg.M("diagnosis.auth-denied.novatui.title"), msg.M("diagnosis.auth-denied.novatui.why", "why", a.ExplainLack())
	why, node := msg.M("diagnosis.rec.auth-login"), a.Client.Node
	if len(refused) > 0 {
		c.Title, c.Why = msg.M("diagnosis.auth-denied.api.title"), msg.M("diagnosis.auth-denied.api.why", "why", refused[0].Refusal())
		why, node = msg.M("diagnosis.rec.auth-grant"), refused[0].Node
		adviseGrants(f, &c, refused)
	}
	if a.LacksRoot() {
		c.Do = append(c.Do, msg.M("auth.how"))
		c.Evidence = append(c.Evidence, describeRefusal("novatui", a.Client))
		if a.Login.Access.Refused() {
			c.Evidence = append(c.Evidence, describeRefusal("login", a.Login))
		}
		if len(a.API) == 0 {
			c.Do = append(c.Do, msg.M("diagnosis.do.auth-check-api"))
		}
	}
	onlyStatusDenied := r.Why.ID == "diagnosis.rec.access-first" && lists.All(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable })
	if isAllWell(r) || onlyStatusDenied {
		r = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: []string{node}, Why: why}
	}
	return r, append(causes, c)
}

// adviseGrants adds the commands that give the API servers the access that they had without authentication.
func adviseGrants(f etcdops.Facts, c *etcdops.Cause, refused []nodeops.AuthUser) {
	asRoot := f.Auth.Client.Access == nodeops.AccessRoot
	var names []string
	for _, u := range refused {
		c.Evidence = append(c.Evidence, describeRefusal("kube-apiserver", u))
		h, err := f.Host(u.Node)
		if err != nil {
			continue
		}
		var commands []remote.Command
		if u.Access == nodeops.AccessAnonymous || u.Name == "" {
			c.Do = []msg.Msg{msg.M("diagnosis.do.auth-disable")}
			commands, err = h.Etcdctl().DisableAuth(asRoot)
		} else {
			names = append(names, u.Name)
			c.Do = []msg.Msg{msg.M("diagnosis.do.auth-grant", "users", names, "prompts", !asRoot)}
			commands, err = h.Etcdctl().GrantRoot(u.Name, u.Access == nodeops.AccessNoUser, asRoot)
		}
		if err != nil {
			continue
		}
		for _, command := range commands {
			c.Commands = append(c.Commands, etcdops.FixCommand{Node: u.Node, Line: command.Line()})
		}
	}
}

func describeRefusal(who string, u nodeops.AuthUser) etcdops.Evidence {
	answer := map[nodeops.Access]string{
		nodeops.AccessNoUser: "user name not found", nodeops.AccessAnonymous: "user name is empty",
		nodeops.AccessDenied: "permission denied", nodeops.AccessBadPassword: "authentication failed, invalid user ID or password",
	}[u.Access]
	return etcdops.Evidence{Source: "status", Node: u.Node, Text: etcdlog.Sanitize(fmt.Sprintf("%s as %q: etcdserver: %s", who, u.Name, answer))}
}
