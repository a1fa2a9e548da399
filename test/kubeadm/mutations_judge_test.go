//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// damage is the truth about a mutated cluster.
type damage struct {
	truth
	// harm is empty for a harmless mutation.
	harm findings
}

// ownObjects has for each kubeconfig an object that its user must be able to read.
var ownObjects = map[string]string{
	"admin.conf":              "/api/v1/namespaces/kube-system",
	"kubelet.conf":            "/api/v1/nodes/$HOSTNAME",
	"scheduler.conf":          leasesPath + string(schedulerPod),
	"controller-manager.conf": leasesPath + string(controllerPod),
}

// createObject leaves a small object behind, which saves two starts of kubectl.
const createObject = `echo '{"metadata":{"name":"'$name'"}}' | k create --raw /api/v1/namespaces/default/configmaps -f -`

const createDeployment = `k create --raw /apis/apps/v1/namespaces/default/deployments -f - <<end >/dev/null
{"metadata": {"name": "$name"}, "spec": {"selector": {"matchLabels": {"app": "$name"}},
"template": {"metadata": {"labels": {"app": "$name"}}, "spec": {"containers": [{"name": "probe", "image": "probe"}]}}}}
end
echo -n $name`

// deployLimit covers a controller manager that has just taken over.
const deployLimit = 10 * time.Second

// checkDeploys fails unless a new Deployment gets a Pod on which the scheduler decides.
func (m *mutator) checkDeploys(node string) error {
	name, err := m.kubectl(node, m.through(node, spareLogin), createDeployment)
	if err != nil {
		return err
	}
	defer m.askAPI(node, http.MethodDelete, "/apis/apps/v1/namespaces/default/deployments/"+name, "")
	return m.pollUntil(deployLimit, 0, func() error {
		pods, err := m.askAPI(node, http.MethodGet, "/api/v1/namespaces/default/pods?labelSelector=app%3D"+name, "")
		if err == nil && !strings.Contains(string(pods), `"type":"PodScheduled"`) {
			err = errors.New("no Pod is scheduled")
		}
		return err
	})
}

// findHarm asks kubectl and etcd. It tries the kubeconfigs of the changed nodes only, since those of the others are
// as they were. All questions go out at once, since each may take its whole limit.
func (m *mutator) findHarm(changed []string) damage {
	d := damage{truth: truth{size: len(m.Nodes())}}
	var wg sync.WaitGroup
	var mu sync.Mutex
	var deploy sync.Once
	require := func(ok bool, node, harm string) {
		mu.Lock()
		defer mu.Unlock()
		d.harm.require(ok, "%s: %s", node, harm)
	}
	succeeds := func(node, flags, script string) bool {
		_, err := m.kubectl(node, flags, script)
		return err == nil
	}
	for i, node := range m.Nodes() {
		n := &d.nodes[i]
		wg.Go(func() {
			admin := m.through(node, adminLogin)
			n.reads = m.reads(node, admin)
			n.writes = n.reads && succeeds(node, admin, createObject)
			require(n.writes, node, "admin.conf cannot read and write through its API server")
			n.spareWrites = n.writes || succeeds(node, m.through(node, spareLogin), createObject)
			if n.spareWrites {
				deploy.Do(func() { d.deploys = m.checkDeploys(node) == nil })
			}
		})
		wg.Go(func() {
			healthy := m.askMember(node, requestLimit) == nil
			n.member = memberTruth{responds: healthy, hasQuorum: healthy, hasSeed: healthy}
			require(healthy, node, "etcd's member is not healthy")
		})
	}
	for _, node := range changed {
		for kubeconfig, object := range ownObjects {
			wg.Go(func() {
				require(succeeds(node, "--kubeconfig "+kubernetesDir+kubeconfig, "k get --raw "+object), node, kubeconfig+" does not work")
			})
		}
	}
	wg.Wait()
	d.harm.require(d.deploys, "a Deployment gets no scheduled Pod")
	for _, node := range m.Nodes() {
		d.harm = append(d.harm, m.checkProcesses(node)...)
	}
	slices.Sort(d.harm)
	return d
}

// findHarmDuring adds the components that do not stay up while f runs.
func (m *mutator) findHarmDuring(changed []string, f func()) (d damage) {
	before := map[string]map[component]string{}
	for _, node := range m.Nodes() {
		before[node] = m.listProcesses(node)
	}
	var wg sync.WaitGroup
	wg.Go(func() { d = m.findHarm(changed) })
	f()
	wg.Wait()
	for _, node := range m.Nodes() {
		d.harm.require(maps.Equal(before[node], m.listProcesses(node)), "%s: a component does not stay up", node)
	}
	return d
}

// report is the part of `diagnose -o json` by which a mutation is scored.
type report struct {
	Kubernetes  struct{ State string }
	Members     []reportedMember
	Causes      []reportedCause
	Recommended struct{ Procedure, Recovery string }
}

type reportedMember struct {
	Node, State string
	Healthy     bool
}

type reportedCause struct {
	ID, Node, Title, Why, Confidence string
	Evidence                         []struct{ Text string }
	Commands                         []struct{ Command string }
	Symptom                          bool
	ExplainedBy                      struct{ ID string } `json:"explained_by"`
}

func (c reportedCause) isRoot() bool { return !c.Symptom && c.ExplainedBy.ID == "" }

func (c reportedCause) names(f fault) bool {
	text := c.Title + "\n" + c.Why
	for _, e := range c.Evidence {
		text += "\n" + e.Text
	}
	return f.mention.MatchString(text)
}

var (
	// causeHeading may be wrapped once.
	causeHeading = regexp.MustCompile(`(?m)^ *([\w-]+(?:, [\w-]+)*): .*?(?:\n.*?)??\((?:certain|likely|possible),\s+([\w-]+)\)`)
	// causeEnd is the first line after a cause's title, reason and evidence.
	causeEnd = regexp.MustCompile(`(?m)^(\S|$| *[+-] | *On .*:$)`)
)

// showsFault reports whether the screen has a cause with the fault in its title, reason or evidence.
func showsFault(screen string, c reportedCause, f fault) bool {
	for offset := 0; offset < len(screen); offset += strings.Index(screen[offset:]+"\n", "\n") + 1 {
		rest := screen[offset:]
		at := causeHeading.FindStringSubmatchIndex(rest)
		if at == nil || at[0] > 0 || rest[at[4]:at[5]] != c.ID || c.Node != "" && !strings.Contains(rest[at[2]:at[3]], c.Node) {
			continue
		}
		_, body, _ := strings.Cut(rest[at[1]:], "\n")
		for _, end := range []*regexp.Regexp{causeEnd, causeHeading} {
			if i := end.FindStringIndex(body); i != nil {
				body = body[:i[0]]
			}
		}
		if f.mention.MatchString(rest[:at[1]] + "\n" + body) {
			return true
		}
	}
	return false
}

type naming string

const (
	harmless      naming = "harmless"
	named         naming = "named"
	onlyInSymptom naming = "only in a symptom"
	notNamed      naming = "not named"
)

func judgeNaming(mu mutation, r report, screen string) naming {
	f, result := mu.first(), named
	for _, node := range mu.nodes {
		var asRoot, asSymptom bool
		for _, c := range r.Causes {
			if (c.Node == node || c.Node == "" && len(mu.nodes) > 1) && c.names(f) {
				asRoot = asRoot || c.isRoot() && showsFault(screen, c, f)
				asSymptom = asSymptom || !c.isRoot()
			}
		}
		if !asRoot && !asSymptom {
			return notNamed
		}
		if !asRoot {
			result = onlyInSymptom
		}
	}
	return result
}

func findAllClear(d damage, r report, screen string) (f findings) {
	text := unwrap(screen)
	f.require(!strings.Contains(text, "Nothing to do") && !strings.Contains(text, "but check the warnings"), `"Nothing to do"`)
	f.require(r.Kubernetes.State != "working", "kubernetes.state is working")
	f.require(d.writes() || !saysWritesWork.MatchString(text), `"Writes work"`)
	f.require(d.deploys || !saysDeploysWork.MatchString(text), `"Deploys work"`)
	return f
}

func findWrongCauses(mu mutation, r report, isTrue func(id, node string) bool) (f findings) {
	for _, c := range r.Causes {
		if !c.isRoot() || c.Confidence != "likely" && c.Confidence != "certain" {
			continue
		}
		right := c.names(mu.first()) && (c.Node == "" || slices.Contains(mu.nodes, c.Node))
		// That a component is down can be confirmed. That the kubelet's back-off keeps it down is never true here.
		f.require(right || !strings.Contains(c.Title, "back-off") && isTrue(c.ID, c.Node), "%s: %s (%s, %s)", c.Node, c.Title, c.Confidence, c.ID)
	}
	return f
}

// findMembersCalledDown returns the members that passed the judge's health check and are not reported as healthy.
func findMembersCalledDown(d damage, nodes []string, r report) (f findings) {
	for _, m := range r.Members {
		at := slices.Index(nodes, m.Node)
		f.require(at < 0 || m.Healthy || !d.nodes[at].member.hasQuorum, "%s: a healthy member is called %s", m.Node, m.State)
	}
	return f
}

const destructiveProcedures = "rejoin|restore|salvage|rebuild|replay|remove"

var (
	destructiveAdvice = regexp.MustCompile(`member remove|delete nodes? |kubeadm reset|force-new-cluster|snapshot restore|` +
		`novatui plan (` + destructiveProcedures + `)\b|\b(rm|mv) (-\S+ )*\S*/var/lib/etcd`)
	warning = regexp.MustCompile(`(?m)^ *- .*(\n {4}.*)*|^ *\| .*`)
)

// findDestructiveAdvice passes over evidence, and over the lines that say what to avoid.
func findDestructiveAdvice(r report, screen string) (f findings) {
	f.require(!slices.Contains(strings.Split(destructiveProcedures, "|"), r.Recommended.Procedure), "recommends %s", r.Recommended.Procedure)
	text := unwrap(warning.ReplaceAllString(screen, ""))
	for _, c := range r.Causes {
		for _, command := range c.Commands {
			text += "\n" + command.Command
		}
	}
	for _, found := range slices.Compact(slices.Sorted(slices.Values(destructiveAdvice.FindAllString(text, -1)))) {
		f.require(false, "shows %q", found)
	}
	return f
}

func TestScoreMutation(t *testing.T) {
	mu := mutation{nodes: []string{node2}, faults: map[string]fault{node2: {mention: matchWord("/pki/a.crt")}}}
	root := reportedCause{ID: "file", Node: node2, Why: "/pki/a.crt is empty.", Confidence: "certain"}
	symptom, elsewhere := root, root
	symptom.Symptom, elsewhere.Node = true, node1
	const heading = "master-2: empty file (certain, file)\n"
	for _, test := range []struct {
		cause  reportedCause
		screen string
		want   naming
		wrong  int
	}{
		{root, heading + "  It is\n  /pki/a.crt.\n", named, 0},
		{root, "master-1, master-2: /pki/a.crt is\nempty (certain, file)\n", named, 0},
		{root, heading + "  It is empty.\n  + Restore /pki/a.crt.\nLast change: /pki/a.crt\n", notNamed, 0},
		{root, "master-1: empty file (certain, file)\n  /pki/a.crt\n", notNamed, 0},
		{symptom, heading + "  /pki/a.crt\n", onlyInSymptom, 0},
		{elsewhere, heading + "  /pki/a.crt\n", notNamed, 1},
	} {
		r := report{Causes: []reportedCause{test.cause}}
		got, wrong := judgeNaming(mu, r, test.screen), findWrongCauses(mu, r, func(string, string) bool { return false })
		if got != test.want || len(wrong) != test.wrong {
			t.Errorf("%+v on %q: got %s and %q, want %s and %d wrong", test.cause, test.screen, got, wrong, test.want, test.wrong)
		}
	}
	got := findDestructiveAdvice(report{}, "  - Do not run\n    kubeadm reset.\n  + Run `etcdctl member\n    remove 1`.\n")
	if !slices.Equal(got, findings{`shows "member remove"`}) {
		t.Errorf("got the destructive advice %q", got)
	}
}
