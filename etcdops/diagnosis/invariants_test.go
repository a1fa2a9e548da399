package diagnosis

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

var (
	rawText = regexp.MustCompile(`^$|map\[|<no value>|\b(diagnosis|distro|explain|threat|plane|relieve)\.[a-z-]+\.?[a-z-]*\b`)
	// The advice is read as an operator reads it, so that a new text cannot get past under another name.
	tellsToRestart = regexp.MustCompile(`(^|[Tt]hen |\. )[Rr]estart (etcd|master|k3s|rke2|k0s)|systemctl (re)?start (etcd|k3s|rke2|k0s)`)
	tellsToRemove  = regexp.MustCompile(`member remove|remove the member|removed, re-added`)
	tellsToReplace = regexp.MustCompile(`removed, re-added|Rejoin the member`)
	tellsKubeadm   = regexp.MustCompile(`kubeadm (init|join|token|certs|reset)`)
)

func checkPrintable(t *testing.T, messages ...msg.Msg) {
	t.Helper()
	for _, lang := range msg.Languages {
		p := msg.New(lang)
		for _, m := range messages {
			if s := p.S(m); rawText.MatchString(s) {
				t.Errorf("%s: %s comes out as %q", lang, m.ID, s)
			}
		}
	}
}

// checkInvariants checks what holds of every verdict: its chains end, and no advice is one that a guard would refuse.
func checkInvariants(t *testing.T, name string, f etcdops.Facts) {
	t.Helper()
	v, p := Diagnose(f), msg.New("en")
	fail := func(format string, args ...any) {
		t.Helper()
		t.Fatalf("%s: %s\n%s", name, fmt.Sprintf(format, args...), describe(v))
	}
	r := v.Recommended
	checkPrintable(t, append([]msg.Msg{v.Headline, r.Why}, v.Risks.ListWarnings()...)...)
	advice := map[string]string{"": p.S(r.Why)}
	for _, node := range r.Nodes {
		advice[node] = p.S(r.Why)
	}
	for _, c := range v.Causes {
		checkPrintable(t, slices.Concat([]msg.Msg{c.Title, c.Why}, c.Do, c.DoNot)...)
		if !causeList(v.Causes).findRoot(c).IsRoot() {
			fail("the chain of %v has no root", c.Ref())
		}
		for _, do := range c.Do {
			advice[c.Node] += ". " + p.S(do)
		}
	}
	for node, said := range advice {
		if broken := findBrokenGuard(f, v, node, said); broken != "" {
			fail("%s on %q: %s", broken, node, said)
		}
	}
}

func findBrokenGuard(f etcdops.Facts, v etcdops.Verdict, node, said string) string {
	m, isMember := v.MemberOn(node)
	hasUpstream := slices.ContainsFunc(DataCauses(v, node), func(c etcdops.Cause) bool { return causeList(v.Causes).findRoot(c).Outside })
	switch {
	case tellsToRestart.MatchString(said) && (m.State == nodeops.StateNoQuorum || m.State == nodeops.StateInconsistent || m.LogGone):
		return "a forbidden restart"
	case tellsToRemove.MatchString(said) && !v.Quorum.Holds:
		return "a removal without quorum"
	case tellsKubeadm.MatchString(said) && f.Platform() != nodeops.PlatformKubeadm:
		return "kubeadm on " + string(f.Platform())
	case isMember && tellsToReplace.MatchString(said) && (len(DataCauses(v, node)) == 0 || hasUpstream):
		return "a replacement without evidence"
	}
	return ""
}

func TestInvariantsOfStoredCases(t *testing.T) {
	t.Parallel()
	looked := 0
	for _, file := range logtest.CaseFiles(t) {
		for _, c := range logtest.ReadCases(t, file) {
			if f, ok := caseFacts(c); ok {
				looked++
				checkInvariants(t, c.ID, f)
			}
		}
	}
	for _, s := range logtest.Samples(t) {
		checkInvariants(t, s.Name, sampleFacts(s))
	}
	if looked < 200 {
		t.Errorf("only %d cases", looked)
	}
}

var platforms = []nodeops.Platform{"", nodeops.PlatformKubeadm, nodeops.PlatformOpenShift, nodeops.PlatformK3s, nodeops.PlatformRKE2, nodeops.PlatformK0s}

func newPlatformCluster(p nodeops.Platform, n int) etcdops.Facts {
	if p.Traits().Distro != nil {
		return servers(p, n, func(*etcdops.Facts) {})()
	}
	f := cluster(n)
	for i := range f.Nodes {
		f.Nodes[i].Platform = p
	}
	return f
}

func TestInvariantsOfCombinedFaults(t *testing.T) {
	t.Parallel()
	for i, f := range combineFaults(1500) {
		checkInvariants(t, fmt.Sprint("round ", i), f)
	}
}

// combineFaults returns clusters of every platform and size with random faults, the same ones at each call.
func combineFaults(rounds int) (list []etcdops.Facts) {
	leave := func(f *etcdops.Facts, i int) *nodeops.NodeFacts { return &f.Nodes[i-1] }
	states := []func(f *etcdops.Facts, i int) *nodeops.NodeFacts{
		leave, leave, leave, leave, stopped, silent, killLooped, badDB, badWAL, wiped, staleData, weird,
		func(f *etcdops.Facts, i int) *nodeops.NodeFacts { setUpAgain(f, i); return leave(f, i) },
		func(f *etcdops.Facts, i int) *nodeops.NodeFacts { unreachable(f, i); return leave(f, i) },
	}
	extras := []func(n *nodeops.NodeFacts){
		func(n *nodeops.NodeFacts) { n.Data.FreeBytes = 0 },
		func(n *nodeops.NodeFacts) { n.Data.Owner = "root" },
		func(n *nodeops.NodeFacts) { n.Host.SkewMillis = 7_200_000 },
		func(n *nodeops.NodeFacts) { n.Endpoint.Hash = "bad" },
		func(n *nodeops.NodeFacts) { certify(n, 9, time.Hour) },
		func(n *nodeops.NodeFacts) { certify(n, 9, -time.Hour) },
		func(n *nodeops.NodeFacts) { journal(n, 1, saysOfPeer(1, "failed to get version", "no route to host")) },
		func(n *nodeops.NodeFacts) { journal(n, 1, saysOfPeer(1, "failed to get version", "no such host")) },
		func(n *nodeops.NodeFacts) {
			if !n.Endpoint.Answers {
				empty(n)
			}
		},
		func(n *nodeops.NodeFacts) { n.Service.Missing = !n.Service.Up() },
	}
	rng := rand.New(rand.NewPCG(66, 5))
	for round := range rounds {
		f := newPlatformCluster(platforms[round%len(platforms)], 1+rng.IntN(5))
		up := 0
		for i := range f.Nodes {
			n := states[rng.IntN(len(states))](&f, i+1)
			for k := rng.IntN(3); k > 0 && n.Reachable; k-- {
				extras[rng.IntN(len(extras))](n)
			}
			if n.Endpoint.Answers {
				up++
			}
		}
		if up <= len(f.Nodes)/2 || rng.IntN(8) == 0 {
			noLeader(&f)
		}
		list = append(list, f)
	}
	return list
}

// listVariants returns the variants of each cause that the rules name, or that the catalogue has a title for.
func listVariants(t *testing.T) map[string][]string {
	t.Helper()
	variants := map[string][]string{causeUnstarted: {""}}
	for id, c := range logrules.Known().Causes {
		if c.Remedy == "" { // Only explain names the causes of Kubernetes, in texts of its own.
			continue
		}
		variants[id] = []string{""}
		for variant := range c.Variants {
			variants[id] = append(variants[id], variant)
		}
	}
	for _, r := range logrules.For(logrules.Etcd).List {
		variants[r.Cause] = append(variants[r.Cause], r.Variant)
	}
	files, err := fs.Glob(assets.Locales, "locales/en/*.yaml")
	must(t, err)
	title := regexp.MustCompile(`(?m)^diagnosis\.([a-z-]+)\.([a-z-]+)\.title:`)
	for _, file := range files {
		text, err := fs.ReadFile(assets.Locales, file)
		must(t, err)
		for _, m := range title.FindAllStringSubmatch(string(text), -1) {
			// checkMounts gives that one arguments of its own.
			if variants[m[1]] != nil && m[1]+"."+m[2] != notMounted+".restored" {
				variants[m[1]] = append(variants[m[1]], m[2])
			}
		}
	}
	return variants
}

func TestEveryVariantHasWords(t *testing.T) {
	t.Parallel()
	variants := listVariants(t)
	for _, p := range platforms {
		view := newClusterView(newPlatformCluster(p, 3))
		for id, list := range variants {
			if strings.HasPrefix(id, "distro-") && p.Traits().Distro == nil {
				continue
			}
			for _, variant := range append(list, "without-texts") {
				b := newCauseBuilder(view)
				for _, node := range []string{"master-1", "master-2"} {
					b.add(finding{cause: id, node: node, variant: variant, confidence: etcdops.Likely})
				}
				for _, v := range rewordEachWay(view, b.list) {
					c := v.Causes[0]
					checkPrintable(t, slices.Concat([]msg.Msg{c.Title, c.Why}, c.Do, c.DoNot)...)
				}
				if id != causeQuorumLost {
					checkPrintable(t, describeRoot(view.nodes, b.list), describeRoot(view.nodes, b.list[:1]))
				}
			}
		}
	}
}

// rewordEachWay returns verdicts with some causes in the words of their platform, for several members and for one.
func rewordEachWay(view clusterView, causes causeList) []etcdops.Verdict {
	var list []etcdops.Verdict
	for _, isOnly := range []bool{false, true} {
		v := etcdops.Verdict{Causes: slices.Clone(causes), Recommended: allWell(nil)}
		v.Causes[0].Do, v.Causes[0].DoNot = slices.Clone(causes[0].Do), slices.Clone(causes[0].DoNot)
		leaveToOperator(view.facts, &v)
		if isOnly {
			rewordForOnlyMember(&v)
		}
		if layout := view.facts.Platform().Traits().Distro; layout != nil {
			rewordForDistro(view.facts, view.nodes, &v, layout)
		}
		if len(v.Causes) > 0 {
			list = append(list, v)
		}
	}
	return list
}

func TestEveryStartFailureHasWords(t *testing.T) {
	n := newPlatformCluster(nodeops.PlatformK3s, 1).Nodes[0]
	for _, id := range startFailures {
		c := describeStartFailure(n, logrules.Finding{Rule: &logrules.Rule{ID: id}}, etcdops.Evidence{})
		checkPrintable(t, slices.Concat([]msg.Msg{c.Title, c.Why}, c.Do, c.DoNot)...)
	}
}
