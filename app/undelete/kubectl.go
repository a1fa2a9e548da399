package undelete

import (
	"cmp"
	"context"
	"slices"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// kubectl is the one that K3s, RKE2 or k0s bring, which is not in a server's PATH or needs flags there. It is zero on
// other platforms.
type kubectl struct {
	// here is its command where novatui runs on a server.
	here string
	// there is its command on node, where novatui runs elsewhere. The YAML is on this machine then, and so is usually
	// the user's own kubectl.
	there, node string
}

// findKubectl returns the kubectl of a session's cluster. The session may be nil.
func findKubectl(ctx context.Context, s *session.Session) (kubectl, error) {
	if s == nil {
		return kubectl{}, nil
	}
	f, err := s.LastFacts(ctx)
	if err != nil {
		return kubectl{}, err
	}
	server, found := session.FindDistroServer(f)
	if !found {
		return kubectl{}, nil
	}
	nodes := s.Inventory().Nodes
	if i := slices.IndexFunc(nodes, func(n remote.Node) bool { return n.Local }); i >= 0 {
		if n, _ := f.NodeByName(nodes[i].Name); n.Distro.DataDir != "" && !n.Distro.Agent {
			return kubectl{here: shellLine(server.Platform.Traits().Distro.Kubectl(n.Distro)...)}, nil
		}
	}
	return kubectl{there: shellLine(server.Platform.Traits().Distro.Kubectl(server.Distro)...), node: server.Node}, nil
}

// format returns a command line that runs kubectl on this machine.
func (k kubectl) format(args ...string) string {
	return cmp.Or(k.here, "kubectl") + " " + shellLine(args...)
}

// listSetup returns the step that makes the other steps work on a server, if they do not as they are.
func (k kubectl) listSetup() []Note {
	if k.there == "" {
		return nil
	}
	return []Note{{Text: msg.M("distro-backup.kubectl", "node", k.node), Command: "alias kubectl=" + remote.Quote(k.there)}}
}
