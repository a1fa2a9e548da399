package session

import (
	"slices"

	"github.com/novatui/novatui/internal/distro/runbook"
	"github.com/novatui/novatui/remote/ssh"
)

// DescribeAccess returns how a command on the operator's machine reaches the cluster as this session does.
func (s site) DescribeAccess() runbook.Access {
	access := runbook.Access{Flags: s.origin().Flags(), Routes: map[string]runbook.Route{}}
	users := s.pool.ListUsers()
	for _, n := range s.cluster.Nodes {
		route := runbook.Route{Sudo: n.Sudo != "never" && users[n.Name] != "root"}
		if !n.Local {
			route.SSH = slices.Concat([]string{"ssh"}, ssh.Arguments(n), []string{"--", n.Address})
		}
		access.Routes[n.Name] = route
	}
	return access
}
