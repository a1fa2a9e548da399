package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/distro"
	"github.com/novatui/novatui/internal/kube/kuberules"
	"github.com/novatui/novatui/internal/kube/speaker"
)

// provenByFacts maps the rules of assets/rules/kubernetes/2-rancher.yaml to the causes that facts prove. A log line may
// be older than the repair, so it is only more evidence for those.
var provenByFacts = map[string]string{
	"initial-cluster-mismatch/address-alone": causeAddressChanged,
	"initial-cluster-mismatch/address":       causeAddressChanged,
	"bad-config/duplicate-name":              causeDuplicateName,
	"bad-config/reset-done":                  causeResetFlag,
	"cluster-id-mismatch/restarted-alone":    causeSecondCluster,
	"bad-config/token":                       causeTokenMismatch,
}

// startFailures are the rules for a server that cannot start, which only its log shows.
var startFailures = []string{
	"bad-config/token", "bad-config/join-token", "bad-config/newer-files", "bad-config/differs", "bad-config/node-password",
	"join-server-down", "cert-bad/empty",
}

// readServerLog adds what a K3s or RKE2 server logged about itself.
func (j *judge) readServerLog(c *nodeCase) {
	n := c.facts
	layout := n.Platform.Traits().Distro
	if layout.Family != distro.FamilyRancher {
		return
	}
	lines := listCurrentLines(n)
	j.checkEmptyDatastore(c, lines)
	for _, f := range kuberules.Recognize(speaker.Speaker(layout.Program), lines) {
		evidence := etcdops.Evidence{Source: "log", Node: n.Node, Text: f.Evidence[0].Text}
		switch proven := provenByFacts[f.ID]; {
		case j.has(n.Node, proven):
			j.add(found{cause: proven, node: n.Node, confidence: etcdops.Possible, evidence: evidence})
		case slices.Contains(startFailures, f.ID) && !n.Service.Running() && n.Service.State != etcdops.ServiceStopped:
			j.causes = slices.DeleteFunc(j.causes, func(o etcdops.Cause) bool {
				return o.Node == n.Node && (o.ID == f.Cause || slices.Contains(f.Explains, o.ID))
			})
			j.causes = append(j.causes, describeStartFailure(n, f, evidence))
		}
	}
}

// noBootstrapData is what a server exits with if its database has no /bootstrap key at all. It goes on to blame the
// token, but a wrong one has another message (k3s-io/k3s, pkg/cluster/bootstrap.go and storage.go).
const noBootstrapData = "no bootstrap data found in datastore"

// checkEmptyDatastore reports a server that bootstrapped an empty member beside the cluster, and was crashed by the
// leader before it had written anything. Its later starts end before etcd's, so etcd's log no longer shows that.
func (j *judge) checkEmptyDatastore(c *nodeCase, lines []string) {
	at := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, noBootstrapData) })
	if full, _ := servingNode(j.f); at >= 0 && j.quorum.Holds && !c.facts.Endpoint.Answers && !c.facts.Service.Running() {
		j.fact(c, "raft-lost-log", "emptied", etcdops.Likely, "log", full.Node, lines[at])
	}
}

// listCurrentLines returns the lines of the server's last two processes: in a crash loop the last one may not have failed yet.
func listCurrentLines(n etcdops.NodeFacts) []string {
	var lines []string
	var pids []int
	for _, l := range slices.Backward(n.ServerLog) {
		if !slices.Contains(pids, l.PID) {
			pids = append(pids, l.PID)
		}
		if len(pids) > 2 || n.ServerLog[len(n.ServerLog)-1].Time.Sub(l.Time) > pause {
			break
		}
		lines = append(lines, l.Text)
	}
	slices.Reverse(lines)
	return lines
}

// describeStartFailure returns a rule's cause in the words of `novatui explain`, with the node's real paths.
func describeStartFailure(n etcdops.NodeFacts, f kuberules.Finding, evidence etcdops.Evidence) etcdops.Cause {
	d, id := n.Distro, "explain.kube."+strings.ReplaceAll(f.ID, "/", ".")
	config := d.ConfigFile
	if option, set := d.Find("server"); set && f.ID == "join-server-down" {
		config = option.File
	}
	args := []any{"program", n.Platform.Traits().Distro.Program, "unit", d.Unit, "config", config, "server", d.Path("server"), "url", f.Values["url"]}
	c := etcdops.Cause{
		ID: f.Cause, Node: n.Node, Confidence: f.Confidence, Outside: true, Evidence: []etcdops.Evidence{evidence},
		Title: msg.M(id+".title", args...), Why: msg.M(id+".why", args...), Do: []msg.Msg{msg.M(id+".do", args...)},
	}
	if msg.Known(id + ".dont") {
		c.DoNot = []msg.Msg{msg.M(id+".dont", args...)}
	}
	return c
}
