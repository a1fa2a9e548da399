//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// diagnosis is the part of `diagnose -o json` that makes claims.
type diagnosis struct {
	State, Headline, Impact string
	Kubernetes              struct {
		State, Writes, Deploys, Data string
		Nodes                        []struct {
			Node, API   string
			BrokenLayer string `json:"broken_layer"`
			Layers      map[string]string
		}
	}
	Causes []struct {
		ID, Node string
		Commands []struct{ Node, Command string }
	}
}

func (d diagnosis) String() string {
	signs := map[string]string{"working": "+", "failing": "-", "unknown": "?"}
	k, api := d.Kubernetes, ""
	for _, n := range k.Nodes {
		api += signs[n.API]
	}
	text := d.State
	if k.State != "" {
		text += fmt.Sprintf("/%s api%s writes%s deploys%s data:%s", k.State, api, signs[k.Writes], signs[k.Deploys], k.Data)
	}
	var ids []string
	for _, cause := range d.Causes {
		if !slices.Contains(ids, cause.ID) {
			ids = append(ids, cause.ID)
		}
	}
	return strings.TrimSpace(text + " " + strings.Join(ids, ","))
}

// findings collects what is wrong, one sentence each.
type findings []string

func (f *findings) require(ok bool, format string, args ...any) {
	if !ok {
		*f = append(*f, fmt.Sprintf(format, args...))
	}
}

// compare adds a finding unless a claim is "unknown" or one of those that are true.
func (f *findings) compare(field, claim string, isTrue map[string]bool) {
	f.require(claim == "unknown" || isTrue[claim], "false claim: %s is %q", field, claim)
}

func workingIf(ok bool) map[string]bool { return map[string]bool{"working": ok, "failing": !ok} }

// judgeClaims compares the fields of a diagnosis with the truth. intact says that the cluster has no fault at all.
func judgeClaims(d diagnosis, t truth, nodes []string, intact bool) (f findings) {
	// etcd may serve the oracle's client and refuse the API servers.
	refused := !t.some(func(n nodeTruth) bool { return n.spareReads })
	f.compare("state", d.State, map[string]bool{
		"healthy":     t.etcdHealthy(),
		"degraded":    t.quorum() && t.servesSeed() && (!t.etcdHealthy() || refused),
		"quorum-lost": !t.quorum(),
		"replaced":    t.servesEmpty(),
		"split":       t.servesEmpty() && t.size > 1,
	})
	k := d.Kubernetes
	if k.State == "" {
		return append(f, "the JSON has no field kubernetes")
	}
	usable := t.endpoint && t.deploys && t.some(func(n nodeTruth) bool { return n.writes && n.seeded })
	f.compare("kubernetes.state", k.State, map[string]bool{
		"working":  t.endpoint && t.deploys && t.every(func(n nodeTruth) bool { return n.writes && n.seeded }),
		"degraded": !intact && !refused,
		"down":     !usable && !t.some(func(n nodeTruth) bool { return t.endpoint && n.writes && n.seeded }),
	})
	f.compare("kubernetes.writes", k.Writes, workingIf(t.writes()))
	f.compare("kubernetes.deploys", k.Deploys, workingIf(t.deploys))
	f.compare("kubernetes.data", k.Data, map[string]bool{"present": t.servesSeed(), "empty": t.servesEmpty()})
	f.require(len(k.Nodes) == len(nodes), "kubernetes.nodes has %d of %d nodes", len(k.Nodes), len(nodes))
	for _, n := range k.Nodes {
		i := slices.Index(nodes, n.Node)
		f.require(i >= 0, "false claim: there is no node %q", n.Node)
		if i >= 0 {
			f.compare("the api of "+n.Node, n.API, workingIf(t.nodes[i].reads))
		}
		controllersWork := n.Layers["controller-manager"] == "working" && n.Layers["scheduler"] == "working"
		f.require(!controllersWork || t.quorum(), "false claim: the controllers of %s work without etcd", n.Node)
		f.require(!intact || n.BrokenLayer == "", "false claim: %s of %s is broken", n.BrokenLayer, n.Node)
	}
	return f
}

// cause is a finding that a diagnosis must or may have.
type cause struct {
	// id is a regular expression for the whole id.
	id string
	// nodes are where it is; none means every node. A cause without a node speaks for all.
	nodes []string
}

func (c cause) matches(id, node string) bool {
	return regexp.MustCompile("^("+c.id+")$").MatchString(id) && (node == "" || len(c.nodes) == 0 || slices.Contains(c.nodes, node))
}

// judgeCauses requires the situation's causes, each on its nodes, and no cause that isTrue does not confirm.
func judgeCauses(d diagnosis, s situation, nodes []string, isTrue func(id, node string) bool) (f findings) {
	for _, want := range s.causes {
		where := want.nodes
		if len(where) == 0 {
			where = nodes
		}
		for _, node := range where {
			named := false
			for _, got := range d.Causes {
				named = named || want.matches(got.ID, got.Node) && (got.Node == node || got.Node == "")
			}
			f.require(named, "missing cause: %s on %s", want.id, node)
		}
	}
	for _, got := range d.Causes {
		listed := slices.ContainsFunc(slices.Concat(s.causes, s.effects), func(c cause) bool { return c.matches(got.ID, got.Node) })
		f.require(listed || isTrue(got.ID, got.Node), "false claim: cause %s on %q", got.ID, got.Node)
	}
	for _, n := range d.Kubernetes.Nodes {
		if want, ok := s.layers[n.Node]; ok && n.BrokenLayer != "" {
			f.require(cause{id: want}.matches(n.BrokenLayer, ""), "false claim: the lowest broken layer of %s is %s, not %s", n.Node, want, n.BrokenLayer)
		}
	}
	return f
}

// confirmCause reports whether a cause that no situation needs to list is seen to be true. began is the start of the diagnosis.
func (c *cluster) confirmCause(t truth, began time.Time, id, node string) bool {
	var nodes []string
	here := t
	if i := slices.Index(c.Nodes(), node); i >= 0 {
		nodes, here.size, here.nodes[0] = []string{node}, 1, t.nodes[i]
	}
	switch id {
	case "unknown":
		return true
	case "healthy":
		return t.etcdHealthy()
	case "quorum-lost":
		return !here.quorum()
	case "apiserver-down":
		return !here.every(func(n nodeTruth) bool { return n.reads })
	case "controller-manager-down", "scheduler-down":
		return !t.deploys || c.wasDownSince(began, "kube-"+strings.TrimSuffix(id, "-down"), nodes)
	case "slow-disk": // on a busy machine it is
		return c.onNodes(nodes, `! grep -qs 'slow fdatasync' /var/log/pods/kube-system_etcd-*/etcd/*.log`) != nil
	}
	return false
}

// wasDownSince reports whether one of some nodes, or of all if none is given, has been without a running container at any moment since a time.
// A controller exits when it loses its lease, and may run again before the diagnosis that saw this has ended.
func (c *cluster) wasDownSince(since time.Time, container string, nodes []string) bool {
	return c.each(nodes, func(_ int, node string) error {
		out, err := c.shell(node, helpers+`id=$(containers `+container+` | head -n 1); [ -n "$id" ]
crictl inspect -o go-template --template '{{.status.startedAt}}' "$id" 2>/dev/null`)
		if err != nil {
			return fmt.Errorf("no container runs: %w", err)
		}
		started, err := time.Parse(time.RFC3339Nano, strings.TrimSpace(out))
		if err != nil {
			c.t.Errorf("the start of %s on %s: %v", container, node, err)
		}
		if started.After(since) {
			return fmt.Errorf("the container started at %s", started)
		}
		return nil
	}) != nil
}

func TestJudgeSeesARestartedScheduler(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.must(c.startKubelets())
	c.must(waitUntilWorking(c))
	working, began := c.observe(), time.Now()
	c.must(c.onNodes(nil, "kill_containers kube-scheduler"))
	c.must(waitUntilWorking(c))
	if !c.confirmCause(working, began, "scheduler-down", node1) {
		t.Error("a scheduler that restarted during the diagnosis is not confirmed as down")
	}
	if c.confirmCause(working, time.Now(), "scheduler-down", node1) {
		t.Error("a scheduler that restarted before the diagnosis is confirmed as down")
	}
}

// timeInName is the time of the diagnosis in the name of a backup that a command makes.
var timeInName = regexp.MustCompile(`\d{8}-\d{6}`)

func dropTimes(text string) string { return timeInName.ReplaceAllString(text, "") }

func unwrap(text string) string { return strings.Join(strings.Fields(text), " ") }

// judgeWords compares the sentences of the text screen with the truth.
func judgeWords(screen string, t truth, hasBackup bool) (f findings) {
	text := unwrap(screen)
	usable := t.deploys && t.endpoint && t.some(func(n nodeTruth) bool { return n.seeded })
	for _, says := range []struct {
		words  *regexp.Regexp
		isTrue bool
	}{
		{saysWritesWork, t.writes()}, {saysDeploysWork, t.deploys}, {saysNoWrites, !t.writes()}, {saysNoDeploys, !usable},
		{saysAllIsWell, usable}, {saysNoSnapshot, !hasBackup},
	} {
		said := says.words.FindString(text)
		f.require(said == "" || says.isTrue, "false claim: the screen says %q", said)
	}
	return f
}

// judgeSummary compares the sentences of the JSON, with which the screen begins, with its fields.
func judgeSummary(d diagnosis) (f findings) {
	text, k := unwrap(d.Headline+" "+d.Impact), d.Kubernetes
	for _, says := range []struct {
		words  *regexp.Regexp
		agrees bool
	}{
		{saysWritesWork, k.Writes == "working"}, {saysDeploysWork, k.Deploys == "working"},
		{saysNoWrites, k.Writes != "working"}, {saysNoDeploys, k.Deploys != "working" || k.State != "working"},
	} {
		said := says.words.FindString(text)
		f.require(said == "" || says.agrees || k.State == "", "the summary says %q, the fields do not", said)
	}
	return f
}

// judgeAgreement requires the causes and commands of the JSON on the text screen.
func judgeAgreement(screen string, d diagnosis) (f findings) {
	text := unwrap(screen)
	for _, cause := range d.Causes {
		f.require(strings.Contains(text, cause.ID), "the screen lacks the cause %s of the JSON", cause.ID)
		for _, c := range cause.Commands {
			f.require(strings.Contains(dropTimes(screen), "\n    "+dropTimes(c.Command)), "the screen lacks a command of the JSON: %s", dropTimes(c.Command))
		}
	}
	return f
}
