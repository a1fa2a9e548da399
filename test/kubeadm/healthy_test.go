//go:build e2e && linux

package kubeadm_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// variant is a way in which a healthy cluster differs from kubeadm's defaults.
type variant struct {
	name string
	// needs is a program of this machine, without which the variant is skipped.
	needs string
	// steps end with a proof that the difference is in effect.
	steps []step
	// refusal is in the quoted refusal where the variant denies a dry run. undo ends that, or it would hide later variants.
	refusal string
	undo    []step
	// matures: the diagnosis is repeated until it claims deploys, since a control plane that has just started is excused some faults.
	matures bool
	// isSplit: the first node runs only the control plane, and the others only etcd. With listsOnlyEtcd, the cluster file lacks it.
	isSplit, listsOnlyEtcd bool
}

func (v variant) works(t truth) bool {
	if !v.isSplit {
		return t.works()
	}
	members := t.count(func(n nodeTruth) bool { return n.member.hasQuorum && n.member.hasSeed && !n.member.alarm })
	return members == t.size-1 && t.endpoint && t.deploys && t.nodes[0].writes && t.nodes[0].seeded
}

// The variants of one cluster add up, and each also works without those before it.
var healthyClusters = []struct {
	name     string
	nodes    int
	variants []variant
}{
	{"one-node", 1, []variant{
		{name: "alone"},
		{
			name: "policy", refusal: "ask the platform team",
			steps: []step{on(applyObjects(housePolicy, "", "")), untilDenied(createConfigMap), untilDenied(createForeignPod), on(createOwnedConfigMap)},
			undo:  []step{on(`kubectl delete validatingadmissionpolicybinding house`), until(createConfigMap + "\n" + createForeignPod)},
		},
		{
			name: "quota", refusal: "exceeded quota",
			steps: []step{on(applyObjects(tightQuota, "", "")), until(createConfigMap + ` 2>&1 | grep 'exceeded quota'`)},
			undo:  []step{on(`kubectl delete quota/tight limitrange/small`), until(createConfigMap)},
		},
		{name: "extra-args", steps: []step{on(stopControlPlane + useExtraArgs), waitUntilSettled, on(proveExtraArgs)}},
		{name: "encryption", matures: true, steps: []step{
			on(stopControlPlane + writeProviders(provider("aescbc", "key1", oldKey)) + enableEncryption + "\nsystemctl start kubelet"),
			waitUntilSettled, on(rewriteSecrets), on(defineEtcdctl + `etcdctl get /registry/secrets/shop/db | grep -a k8s:enc:aescbc:v1:key1`),
		}},
	}},
	{"three-nodes", 3, []variant{
		{name: "haproxy", needs: "haproxy", steps: []step{startHAProxy, waitUntilSettled}},
		{name: "replaced-node", matures: true, steps: []step{replaceSecondNode, waitUntilSettled, on(proveStaleMembers, node3)}},
	}},
	{"external-etcd", 3, []variant{
		{name: "units", matures: true, steps: []step{moveEtcdToUnits}},
		{name: "own-machines", isSplit: true, steps: []step{moveEtcdToUnits, splitMachines}},
		{name: "only-etcd-listed", isSplit: true, listsOnlyEtcd: true, steps: []step{operatorRuns(`sed -i '/name: ` + node1 + `,/d' novatui.yaml`)}},
	}},
}

// TestHealthyClustersRaiseNoAlarm diagnoses clusters that work, as kubectl sees it, and that are set up in unusual ways.
func TestHealthyClustersRaiseNoAlarm(t *testing.T) {
	labtest.OnlyFull(t)
	for _, h := range healthyClusters {
		t.Run(h.name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			shared := startCluster(t, kit.Places()[0], h.nodes)
			shared.must(errors.Join(shared.startKubelets(), waitUntilSettled(shared)))
			for _, v := range h.variants {
				t.Run(v.name, func(t *testing.T) {
					c := *shared
					c.t = t
					c.judgeVariant(v)
				})
			}
		})
	}
}

func (c *cluster) judgeVariant(v variant) {
	if _, err := exec.LookPath(v.needs); v.needs != "" && err != nil {
		c.t.Skipf("skipped because %s is not installed", v.needs)
	}
	defer func() {
		if c.t.Failed() {
			c.noteNodes()
		}
	}()
	c.must(c.runSteps(v.steps...))
	c.must(v.waitUntilSettled(c))
	var f findings
	var summary string
	immature := c.waitFor(settleLimit, func() error {
		out, err := c.operate("novatui diagnose -o json 2>stderr.txt")
		var d diagnosis
		d, summary, f = c.judgeCalm([]byte(out), v)
		f.require(err == nil, "false alarm: diagnose ends with %v", err)
		// An alarm gets no second try: one that passes by itself is a false one too.
		if len(f) == 0 && v.matures && d.Kubernetes.Deploys != "working" {
			return errors.New(summary)
		}
		c.note("$ novatui diagnose -o json\n%s", out)
		return nil
	})
	f.require(immature == nil, "deploys are never seen to work: %v", immature)
	c.t.Log(summary)
	screen, after := c.readScreen(), c.observe()
	if !v.works(after) {
		c.t.Fatalf("not built: the cluster has stopped working: %s", after)
	}
	for _, finding := range slices.Concat(f, judgeWords(screen, after, false)) {
		c.t.Error(finding)
	}
	c.must(c.runSteps(v.undo...))
}

func (c *cluster) runSteps(steps ...step) error {
	for _, step := range steps {
		if err := step(c); err != nil {
			return err
		}
	}
	return nil
}

// judgeCalm requires a diagnosis that finds no fault, recommends no fix, and says why if it cannot tell.
func (c *cluster) judgeCalm(out []byte, v variant) (d diagnosis, summary string, f findings) {
	var advice struct {
		Threats    []string
		Kubernetes struct {
			Refusal      string
			RenewsLeases bool `json:"renews_leases"`
		}
		Recommended struct{ Procedure, Why string }
	}
	if err := errors.Join(json.Unmarshal(out, &d), json.Unmarshal(out, &advice)); err != nil {
		c.t.Fatalf("diagnose -o json: %v\n%s", err, out)
	}
	k, quoted := d.Kubernetes, advice.Kubernetes.Refusal
	summary = fmt.Sprintf("%s | recommended: %s | refusal: %q | warnings: %q", d, advice.Recommended.Procedure, quoted, advice.Threats)
	f.require(d.State == "healthy", "false alarm: etcd is %s", d.State)
	listed, api, isCalm := len(c.Nodes()), "working", k.State == "working" || k.State == "unknown" && quoted != ""
	if v.listsOnlyEtcd {
		listed, api, isCalm = listed-1, "unknown", k.State == "absent" && advice.Kubernetes.RenewsLeases
	}
	f.require(isCalm, "false alarm, or no reason: Kubernetes is %q", k.State)
	f.require(k.Writes != "failing" && k.Deploys != "failing" && k.Data == "present", "false alarm: %s", d)
	f.require(advice.Recommended.Procedure == "none", "false alarm: %+v is recommended", advice.Recommended)
	f.require(strings.Contains(quoted, v.refusal) && (quoted == "") == (v.refusal == ""), "the refusal is %q, want %q", quoted, v.refusal)
	f.require(len(k.Nodes) == listed, "kubernetes.nodes has %d of %d nodes", len(k.Nodes), listed)
	for _, n := range k.Nodes {
		if v.isSplit && n.Node != node1 {
			api = "unknown"
		}
		f.require(n.API == api && n.BrokenLayer == "", "false alarm: %+v", n)
	}
	for _, cause := range d.Causes {
		isTrue := cause.ID == "slow-disk" && c.confirmCause(truth{}, time.Now(), cause.ID, "")
		f.require(isTrue, "false alarm: cause %s on %q", cause.ID, cause.Node)
	}
	return d, summary, f
}

// podsAreReady covers the standby controllers, which kubectl's requests do not need. It asks the node and not the mirror
// pods, whose status outlives a restart.
const podsAreReady = `[ "$(containers 'etcd|kube-.*' | wc -l)" = "$(ls $manifests | wc -l)" ]
for port in 6443 10257 10259; do
	kubectl --server https://127.0.0.1:$port --insecure-skip-tls-verify --request-timeout=5s get --raw /healthz
done
kubectl --request-timeout=5s get --raw /readyz`

// waitUntilSettled is waitUntilWorking for any number of static pods.
func waitUntilSettled(c *cluster) error { return variant{}.waitUntilSettled(c) }

func (v variant) waitUntilSettled(c *cluster) error {
	planes := c.Nodes()
	if v.isSplit {
		planes = planes[:1]
	}
	return c.waitFor(settleLimit, func() error {
		if err := c.onNodes(planes, podsAreReady); err != nil {
			return err
		}
		if t := c.observe(); !v.works(t) {
			return errors.New(t.String())
		}
		return nil
	})
}
