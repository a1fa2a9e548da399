package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// clue is a value that is no error, but may explain one: a command's output, or an address.
type clue struct {
	name string // of the texts explain.clue.NAME.title and .do
	// find returns the line that shows the value, and the value, which is empty if there is none.
	find func(*input) (line, string)
	// beside matches an error that the value can explain. Without it, the value is a fault in itself.
	beside *regexp.Regexp
	// refines are the causes that it makes more precise. It applies to every symptom.
	refines []string
	// repeats are the symptoms that already say the same, or of which the value is a result.
	repeats []string
	// cause is its ID where the input shows nothing else.
	cause string
	// check replaces the command where the input shows nothing else.
	check string
}

var (
	noConnection = regexp.MustCompile(`refused|no route|time[d ]*out|deadline exceeded|unstarted|unhealthy|already exists|mismatch|unmatched|is valid for|not a member`)
	ofAddresses  = []string{"peer-down", "network-partition", "quorum-lost", "stale-member", "initial-cluster-mismatch"}
)

// clues are tried in order, and the first one that applies is shown.
var clues = []clue{
	{name: "revisions", find: (*input).compareRevisions, cause: "data-inconsistent"},
	{name: "clusters", find: compareClusterIDs, cause: "cluster-id-mismatch"},
	{name: "leaders", find: compareLeaderIndexes, cause: "cluster-id-mismatch", check: "{etcdctl} endpoint status -w json"},
	{name: "own-members", find: (*input).compareMemberLists, cause: "cluster-id-mismatch", refines: ofAddresses},
	{name: "own-nodes", find: (*input).compareNodeLists, cause: "cluster-id-mismatch"},
	{name: "futile", find: (*input).findFutileDefrag, refines: []string{"nospace-alarm"}, beside: regexp.MustCompile(`NOSPACE|space exceeded`)},
	{name: "noexec", find: (*input).findNoexecMount, refines: []string{"permission", "exec-failed"}},
	{name: "full", cause: "disk-full", refines: []string{"disk-full"}, find: findFullMount(false)},
	{name: "inodes", cause: "disk-full", refines: []string{"disk-full"}, find: findFullMount(true)},
	{
		name: "empty", refines: []string{"cert-bad", "bad-config", "exec-failed", "snapshot-file-bad"},
		find: findValue(" 0 ", `^\s*-[rwx-]{9}\S? +\d+ \S+ +\S+ +0 .* ([\w/.-]+\.(?:crt|key|pem|db)|[\w/.-]*(?:admin|kubelet)\.conf)\s*$`),
	},
	{
		name: "owner", beside: regexp.MustCompile(`(?:etcd|member).*ermission denied`), refines: []string{"permission"},
		find: findValue(" root ", `^\s*[d-]rw[x-]-{6}\S? +\d+ root .* ([\w/.-]*(?:member|etcd|\.key|key\.pem))/?\s*$`),
	},
	{name: "memory", find: (*input).findLowMemory, beside: noConnection, refines: []string{"runtime-down", "slow-disk"}},
	{name: "listener", find: (*input).findOtherListener, refines: ofAddresses},
	{name: "unlisted", find: (*input).findUnlistedEndpoint, refines: []string{"apiserver-etcd-endpoint"}},
	{name: "no-kubeconfig", find: findValue(":8080", `"?http://((?:localhost|127\.0\.0\.1):8080)/apis?\b.*connection refused`)},
	{name: "service", find: findValue(".0.1:443", `dial tcp ((?:10\.(?:43|96|233)|172\.30)\.0\.1:443): (?:i/o timeout|connect: no route)`)},
	{name: "skew", find: (*input).findSkew, check: "kubectl version"},
	{name: "nat", beside: noConnection, refines: ofAddresses, find: findValue("10.0.2.15", `(?:tcp |//)(10\.0\.2\.15):(?:2379|2380|6443)\b`)},
	{name: "bridge", beside: noConnection, refines: ofAddresses, find: findValue(".1:23", `(?:tcp |//)(172\.1[78]\.0\.1|192\.168\.122\.1|10\.88\.0\.1):23(?:79|80)\b`)},
	{name: "local-peer", beside: noConnection, refines: ofAddresses, find: (*input).findLocalPeer},
	// etcd dials its own listen address too, so only a peer's or an advertised address counts.
	{name: "wildcard", beside: noConnection, refines: ofAddresses, find: findValue("0.0.0.0:23", `(?i)(?:peer.*dial tcp |started, .*//|advertise[\w-]+urls\W+https?://)(0\.0\.0\.0:23(?:79|80))\b`)},
	{name: "peer-port", beside: noConnection, refines: []string{"cert-bad"}, find: findValue(":2380", `(?:--endpoints|--etcd-servers|ETCDCTL_ENDPOINTS)[= ]"?(?:https?://)?([\w.-]+:2380)\b`)},
	{name: "big-read", refines: []string{"slow-disk", "oom-killed"}, find: findValue("range_response_count", `range_response_count:\d+ size:([2-9]\d{7}|\d{9,12})\b`)},
	{name: "metrics", find: findValue("/metrics", `dial tcp ((?:10|1[3-9]\d)\.[\d.]+:2381): connect: connection refused`)},
	{name: "quota", find: (*input).findFullDatabase},
	{name: "sizes", find: compareSizes, check: "{etcdctl} endpoint status --cluster -w json 2>&1 | novatui explain"},
	// Patroni parses the start of "404 page not found" as a JSON number.
	{name: "gateway", find: findValue("/v3", `(?::2379|POST )(/v3(?:alpha|beta)?)\b.*(?: 404\b|404 page|'int' object has no)`)},
	{name: "exit-missing", find: findExit("127"), check: readNodeJournal},
	{name: "exit-denied", find: findExit("126"), check: readNodeJournal},
	{name: "exit-killed", find: findExit("137"), check: "dmesg -T | grep -iE 'oom|killed process'"},
	{name: "exit-crashed", find: findExit("132", "135", "139"), check: "dmesg -T | tail -n 50"},
	{name: "slow", find: (*input).findLongRequest, repeats: []string{"slow-disk", "etcd-timeout", "quorum-lost"}, check: "iostat -x 1 5"},
}

const readNodeJournal = "journalctl -n 500 --no-pager | novatui explain"

// findExit finds an exit status that means the same for every program.
func findExit(statuses ...string) func(*input) (line, string) {
	return findValue("1", `(?i)(?:(?:\bexit(?:ed with)?[ _]?(?:code|status)|"rc")\W{1,16}|exited \()(`+strings.Join(statuses, "|")+`)(?:$|[\s,;:)"'\\}]|\.(?:\s|$))`)
}

// addClue names a value in the input that may explain the first cause. It never raises the confidence: the output may
// be from another node or another time.
func (x *writer) addClue(a *Answer) {
	c := &a.Causes[0]
	isBlank := c.ID == "healthy" || c.Title.ID == "diagnosis.unknown.title"
	for _, k := range clues {
		if !k.fits(*c, isBlank) {
			continue
		}
		l, value := k.find(x.input)
		if value == "" || k.beside != nil && !hasLine(x.recent, k.beside) {
			continue
		}
		k.describe(a, value, isBlank)
		x.addClueCheck(c, k, isBlank)
		c.Quote(l.quote())
		return
	}
}

func (k clue) fits(c etcdops.Cause, isBlank bool) bool {
	if c.ID == "healthy" {
		return k.cause != ""
	}
	return !slices.Contains(k.repeats, c.ID) && (isBlank || c.Symptom || slices.Contains(k.refines, c.ID))
}

func (x *writer) addClueCheck(c *etcdops.Cause, k clue, isBlank bool) {
	if !isBlank || k.check == "" || !x.platform.HasNodeTools() {
		return
	}
	place := logrules.AffectedNode
	if k.cause == "cluster-id-mismatch" {
		place = logrules.EachNode // A member lists only its own cluster.
	}
	x.setCommands(c, place, "", x.expandEach([]string{k.check}))
	x.addPlatformNotes(c)
}

// describe puts a clue into the first line and the first step of an answer.
func (k clue) describe(a *Answer, value string, isBlank bool) {
	c, title := &a.Causes[0], msg.M("explain.clue."+k.name+".title", "value", value)
	switch {
	case isBlank:
		if k.cause != "" {
			c.ID = k.cause
		}
		c.Title, c.Why = title, msg.M("explain.clue.why")
		c.Do, c.DoNot = nil, []msg.Msg{msg.M("diagnosis.dont.destroy-on-suspicion")}
		c.Confidence, a.Remedy = etcdops.Possible, logrules.UnsafeToAct
		a.Verdict, a.Why = msg.M("explain.verdict.clue-alone", "clue", title), msg.M("explain.why.check")
	case a.Verdict.ID == "explain.verdict.symptom":
		a.Verdict = msg.M("explain.verdict.beside", "cause", c.Title, "error", title)
	default:
		a.Verdict = msg.M("explain.verdict.clue", "verdict", a.Verdict, "clue", title)
	}
	c.Do = slices.Insert(c.Do, 0, msg.M("explain.clue."+k.name+".do"))
}
