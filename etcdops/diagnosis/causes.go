package diagnosis

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// findCauses runs every check. A check is a function that takes the builder and what it reads of the view. The order
// matters: a cause keeps the words of its first surest evidence, and a check may read or remove what earlier ones found.
func findCauses(view clusterView) *causeBuilder {
	f, nodes, data := view.facts, view.nodes, view.data
	causes := newCauseBuilder(view)
	fatalLines := map[string]etcdops.Evidence{}
	for _, c := range nodes {
		fatalLines[c.facts.Node] = readLog(causes, view, c)
	}
	for _, c := range nodes {
		checkNode(causes, view, c)
	}
	dropEchoedTLSErrors(causes, nodes)
	checkUnstarted(causes, view)
	checkHashes(causes, f, data.hashes, nodes)
	checkSeparate(causes, f, view.cluster)
	checkStrangers(causes, f, data.strangers, nodes)
	checkYounger(causes, f, data.younger)
	checkReplacement(causes, f, data.replaced)
	checkAhead(causes, data.ahead)
	checkEmptied(causes, f, nodes)
	checkMounts(causes, f, data.replaced, nodes)
	if !data.replaced.is {
		dropBootstrapSymptoms(causes, nodes)
	}
	for _, c := range nodes {
		checkDatabase(causes, f, data.hashes, c)
		checkDiskErrors(causes, c)
	}
	checkExchanged(causes, nodes)
	checkPeerURLs(causes, f, data.hashes, nodes)
	checkUnappliedURLs(causes, view)
	checkClientURLs(causes, view)
	checkDistro(causes, view)
	checkNetwork(causes, f)
	blameNobody(causes, nodes)
	for _, c := range nodes {
		quoteFatalLine(causes, c, fatalLines[c.facts.Node])
	}
	return causes
}

// checkNode adds the causes that facts about a node show, apart from its
// journal. A member that takes part in a healthy quorum proves by that that
// most of them do not matter now.
func checkNode(causes *causeBuilder, view clusterView, c *nodeCase) {
	if !c.facts.Reachable || c.facts.Distro.NeedsNoMember() {
		return
	}
	checkAlarms(causes, c)
	checkCerts(causes, view.facts, c)
	checkDisk(causes, c)
	checkClock(causes, view.facts, c)
	checkCluster(causes, view.facts, view.cluster, c)
	if c.healthy {
		return
	}
	checkMoved(causes, c)
	checkOwner(causes, c)
	checkPorts(causes, c)
	checkEnv(causes, view.facts, c)
	checkMemory(causes, c)
	checkListed(causes, view.facts, c)
	checkLogGone(causes, c)
	checkService(causes, view.facts, view.quorum, c)
}

// blameNobody gives every member that is down or silent, and for which nothing
// is known, the cause "unknown" with etcd's last words.
func blameNobody(causes *causeBuilder, nodes nodeList) {
	for _, c := range nodes {
		if c.healthy || !c.facts.Reachable || len(causes.list.listCredible(c.facts.Node)) > 0 || c.isFaultless() {
			continue
		}
		u := c.facts.Service
		f := finding{cause: "unknown", node: c.facts.Node, confidence: etcdops.Possible}
		words := lastWords(c)
		if e := c.facts.Endpoint; e.PeerOnly {
			f.variant, words = "unqueried", []etcdops.Evidence{{Source: "status", Node: c.facts.Node, Text: e.ClientURL + ": " + e.Error}}
		} else if u.Running() {
			f.variant = "silent"
		}
		if u.Seen() {
			words = append(words, wordEvidence("unit", c.facts.Node, describeService(u)))
		}
		if len(words) == 0 {
			causes.add(f)
		}
		for _, f.evidence = range words {
			causes.add(f)
		}
	}
}

// quoteFatalLine puts a fatal line that no rule has used first in the evidence of the cause "unknown", so that no screen
// cuts it off.
func quoteFatalLine(causes *causeBuilder, c *nodeCase, line etcdops.Evidence) {
	if line.Text == "" || c.healthy || c.facts.Endpoint.Answers {
		return
	}
	causes.add(finding{cause: "unknown", node: c.facts.Node, confidence: etcdops.Possible, variant: "fatal"})
	cause := causes.find(c.facts.Node, "unknown")
	line.Text = etcdlog.Sanitize(line.Text)
	cause.Evidence = slices.Insert(slices.DeleteFunc(cause.Evidence, func(e etcdops.Evidence) bool { return e == line }), 0, line)
}

// isFaultless reports whether no fault of its own is known of a member that is
// not healthy: it answers without quorum, learns, was not started yet, or is
// on its way.
func (c *nodeCase) isFaultless() bool {
	e := c.facts.Endpoint
	return c.notNeeded || c.facts.Unasked() || e.Answers || e.Learner || c.member.Learner || c.member.Unstarted() && c.listed || c.onItsWay && !e.PeerOnly
}

// blameQuorum says that quorum is lost, or may be, once it is known who could be asked.
func blameQuorum(causes *causeBuilder, view clusterView, seats seatList) {
	// Of a cluster that nobody saw nothing is known.
	if !seats.mayHideQuorum(view.quorum) && view.nodes.isAnyReachable() && !view.quorum.Holds && !view.data.servesEmpty() && !view.cluster.separate && view.formed {
		sure := etcdops.Certain
		if seats.countUnseen(view.quorum) > 0 {
			sure = etcdops.Possible
		}
		causes.add(finding{cause: "quorum-lost", confidence: sure, evidence: etcdops.Evidence{
			Source: "status", Text: fmt.Sprintf("voters=%d healthy=%d needed=%d", view.quorum.Voters, view.quorum.Healthy, view.quorum.Needed),
		}})
	}
}

// rankCauses puts the best first: what explains before what is explained, the
// sure before the suspected, roots before what usually follows from them.
func rankCauses(view clusterView, causes causeList) {
	f, linker := view.facts, causeLinker{view: view}
	explainedBy := func(c etcdops.Cause) bool {
		if n, _ := f.NodeByName(c.Node); asideByRun(f, n) != "" && c.ID != "stopped-by-supervisor" {
			return true // it is the half-done work of that run
		}
		return slices.ContainsFunc(causes, func(o etcdops.Cause) bool { return linker.explainsOnNode(o, c) })
	}
	score := func(c etcdops.Cause) [4]int {
		s := [4]int{}
		if explainedBy(c) {
			s[0] = 1
		}
		switch {
		case c.ID == "quorum-lost":
			s[0] = 3
		case c.ID == "unknown" && c.Confidence == etcdops.Possible:
			s[0] = 2
		}
		s[1] = -c.Confidence.Weight()
		s[2] = logrules.Known().Rank(c.ID)
		s[3] = slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == c.Node })
		return s
	}
	slices.SortStableFunc(causes, func(a, b etcdops.Cause) int {
		x, y := score(a), score(b)
		return slices.Compare(x[:], y[:])
	})
}
