//go:build e2e && linux

package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// inPods are machines where etcd runs in static pods, with the version that comes with their
// Kubernetes.
var inPods = hosts.Options{Kubeadm: true, KubeadmTool: true, Versions: []string{etcd36}}

// TestGoneInPods: the power of a master fails for good. Its member is removed as diagnose says,
// while the other API servers stay ready and whoever writes waits 5 s at most. Then the machine
// comes back with its old data: it must not serve them, and takes its place as a new member.
func TestGoneInPods(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, inPods)
	c := suite.Case{Name: "dead-node", Fault: "dead-node", Nodes: []int{1}}
	before := c.Break(t, h)
	dead, left := h.Nodes()[1], []string{h.Nodes()[0], h.Nodes()[2]}
	getReady(t, h, []int{0, 2}) // the power cut costs them some seconds, and the removal must cost none
	written := beside(t, h, left, func() {
		staysReady(t, h, []int{0, 2}, func() {
			said := []string{"--override", "gone:" + dead + "=" + dead + " is gone"}
			file := filepath.Join(t.TempDir(), "plan.json")
			does(t, h, slices.Concat(onScreen(t, h, "plan remove"), []string{"--out", file}, said)...)
			applied(t, h, file, said...)
		})
	})
	if d := suite.Diagnose(t, h); d.State != "healthy" || len(d.Members) != 2 {
		t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
	}
	maps.Copy(before, written)
	if err := h.Workstation.ListMachines(); err != nil {
		t.Fatal(err)
	}
	if err := h.Network.CableIn(t.Context(), dead); err != nil {
		t.Fatal(err)
	}
	if err := h.Boot(t.Context(), dead); err != nil {
		t.Fatal(err)
	}
	hearsThatItWasRemoved(t, h, dead)
	d := recommended(t, h, "rejoin") // TestKubeadm writes beside one
	if !slices.Equal(d.Recommended.Nodes, []string{dead}) {
		t.Errorf("recommended %+v", d.Recommended)
	}
	applied(t, h, planned(t, h, d))
	c.Proved(t, h, before)
	if err := h.Healthy(t.Context()); err != nil { // the API servers too
		t.Error(err)
	}
}

// planned is suite.Plan where the machines are so busy that a look may be cut off: what nobody
// has looked at forbids a plan, and the next look finds it.
func planned(t *testing.T, h *hosts.Hosts, d suite.Diagnosis) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "plan.json")
	args := []string{"plan", d.Recommended.Procedure, "--out", file}
	if d.Recommended.Procedure != "salvage" { // that is for all nodes
		args = append(args, "--node", strings.Join(d.Recommended.Nodes, ","))
	}
	for tries := 1; ; tries++ {
		ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
		a := h.Novatui(ctx, nil, args...)
		cancel()
		if a.Exit == 0 {
			return file
		}
		if t.Logf("plan %s: exit %d\n%s", d.Recommended.Procedure, a.Exit, a.Stderr); tries == 5 {
			t.FailNow()
		}
	}
}

// hearsThatItWasRemoved waits until diagnose calls a member removed, and has it serve nothing
// until then.
func hearsThatItWasRemoved(t *testing.T, h *hosts.Hosts, node string) {
	t.Helper()
	c, err := h.Client(node)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithCancel(t.Context())
	var reader sync.WaitGroup
	defer reader.Wait()
	defer cancel()
	reader.Go(func() {
		for ctx.Err() == nil {
			one, end := context.WithTimeout(ctx, 300*time.Millisecond)
			_, err := c.Get(one, h.Prefix(), clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithSerializable())
			end()
			if err == nil {
				t.Errorf("%s was given up, came back, and serves", node)
				return
			}
		}
	})
	for end := time.Now().Add(2 * time.Minute); !bothRemoved(t, h, []string{node}); {
		if time.Now().After(end) {
			t.Fatalf("%s did not hear that it was removed: %+v", node, suite.Diagnose(t, h).Members)
		}
	}
}

// onScreen gives the words of a command that diagnose names.
func onScreen(t *testing.T, h *hosts.Hosts, command string) []string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	a := h.Novatui(ctx, nil, "diagnose")
	for line := range strings.Lines(string(a.Stdout)) {
		if words, ok := strings.CutPrefix(strings.TrimSpace(line), "novatui "); ok && strings.HasPrefix(words, command) {
			return strings.Fields(words)
		}
	}
	t.Fatalf("diagnose does not name novatui %s:\n%s", command, a.Stdout)
	return nil
}

// staysReady asks the API servers of some nodes, counted from 0, as long as something is done.
// None of them may be without a ready answer for longer than a writer may wait: a single one can
// be late on a busy machine.
func staysReady(t *testing.T, h *hosts.Hosts, nodes []int, do func()) {
	t.Helper()
	api := h.API()
	defer api.Close()
	ctx, cancel := context.WithCancel(t.Context())
	var asking sync.WaitGroup
	for _, node := range nodes {
		asking.Go(func() {
			last, longest, said := time.Now(), time.Duration(0), ""
			for ctx.Err() == nil {
				why := notReady(ctx, api, node)
				if why == "" || ctx.Err() != nil {
					longest, last = max(longest, time.Since(last)), time.Now()
				} else {
					said = why
				}
				pause(ctx)
			}
			t.Logf("the API server of %s was ready after %.1f s at the latest", h.Nodes()[node], longest.Seconds())
			if longest > suite.PauseLimit {
				t.Errorf("the API server of %s was not ready for %s: %s", h.Nodes()[node], longest, said)
			}
		})
	}
	do()
	cancel()
	asking.Wait()
}

// getReady waits until the API servers of some nodes are ready, as many times in a row as the
// kubelet asks before it believes the contrary.
func getReady(t *testing.T, h *hosts.Hosts, nodes []int) {
	t.Helper()
	api := h.API()
	defer api.Close()
	end := time.Now().Add(2 * time.Minute)
	for _, node := range nodes {
		for row, why := 0, ""; row < 3; pause(t.Context()) {
			if why = notReady(t.Context(), api, node); why == "" {
				row++
				continue
			}
			if row = 0; time.Now().After(end) {
				t.Fatalf("the API server of %s does not get ready: %s", h.Nodes()[node], why)
			}
		}
	}
}

// notReady is why an API server is not ready, in its own words; empty: it is.
func notReady(ctx context.Context, api *hosts.API, node int) string {
	ctx, cancel := context.WithTimeout(ctx, suite.AskLimit)
	defer cancel()
	answer, err := api.Ask(ctx, node, http.MethodGet, "/readyz", nil)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = answer.Body.Close() }()
	body, _ := io.ReadAll(io.LimitReader(answer.Body, 4096))
	if answer.StatusCode == http.StatusOK {
		return ""
	}
	return answer.Status + " " + string(body)
}

// applied applies a plan and goes on with it as long as the screen says so: on a busy machine a
// login may take too long, and the run stops at a known place.
func applied(t *testing.T, h *hosts.Hosts, file string, flags ...string) {
	t.Helper()
	const stopped, refused = 4, 3
	args := append([]string{"apply", file, "--confirm", h.Cluster()}, flags...)
	for tries := 1; ; tries++ {
		ctx, cancel := context.WithTimeout(t.Context(), 5*suite.Limit)
		a := h.Novatui(ctx, nil, args...)
		cancel()
		if a.Exit == 0 {
			return
		}
		t.Logf("%s: exit %d\n%s", args[0], a.Exit, a.Stderr)
		if a.Exit != stopped && (a.Exit != refused || args[0] == "apply") || tries == 8 {
			t.FailNow()
		}
		args = []string{"resume"}
	}
}

// TestCertificatesByKubeadm: all certificates beside etcd and the API servers have expired. The
// real kubeadm renews them. The others of Kubernetes are valid, so the report does not ask for
// their renewal, and kubeadm can still renew them later.
func TestCertificatesByKubeadm(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h, c := start(t, inPods), named(t, "cert-expired-all")
	if err := h.InitPhases(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := c.Break(t, h)
	applied(t, h, planned(t, h, recommended(t, h, c.Procedure)))
	c.Proved(t, h, before)
	if err := h.Healthy(t.Context()); err != nil { // the API servers show certificates that are valid
		t.Error(err)
	}
	for _, node := range h.Nodes() {
		for _, name := range []string{"etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client", "apiserver"} {
			key := h.Path(node, "/etc/kubernetes/pki/"+name+".key")
			kept, err := filepath.Glob(key + ".novatui-*")
			if err != nil || len(kept) != 1 || same(t, key, kept[0]) {
				t.Errorf("kubeadm did not renew %s on %s: kept %v, %v", name, node, kept, err)
			}
		}
	}
	report := string(h.Novatui(t.Context(), nil, "report", lastRun(t, h)).Stdout)
	if strings.Contains(report, "kubeadm certs renew all") {
		t.Errorf("the report asks to renew certificates that are valid:\n%s", report)
	}
	said, err := h.Exec(t.Context(), h.Nodes()[0], "kubeadm", "certs", "renew", "all")
	if err != nil || !strings.Contains(said, "Done renewing certificates") {
		t.Errorf("%v\n%s", err, said)
	}
	if err := h.Healthy(t.Context()); err != nil {
		t.Error(err)
	}
}

func same(t *testing.T, a, b string) bool {
	t.Helper()
	one, err := os.ReadFile(a)
	other, otherErr := os.ReadFile(b)
	if err != nil || otherErr != nil {
		t.Fatal(err, otherErr)
	}
	return string(one) == string(other)
}

var swappedAddresses = suite.Case{Name: "swapped", Fault: "swap-address", Nodes: []int{1, 2}, Procedure: "salvage"}

// TestNewAddressInPods: a master comes back with another address, after which neither its etcd nor
// its kubelet finds anything. Then all of them do, and then two come back with each other's.
func TestNewAddressInPods(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	t.Run("one", func(t *testing.T) {
		h, c := start(t, inPods), suite.NewAddress
		before := c.Break(t, h)
		written := beside(t, h, []string{h.Nodes()[0], h.Nodes()[2]}, func() {
			staysReady(t, h, []int{0, 2}, func() { applied(t, h, planned(t, h, recommended(t, h, c.Procedure))) })
		})
		maps.Copy(before, written)
		c.Proved(t, h, before)
		servesKubernetes(t, h)
	})
	for _, c := range []suite.Case{
		{Name: "all", Fault: "new-address", Nodes: []int{0, 1, 2}, Procedure: "salvage"},
		swappedAddresses,
	} {
		t.Run(c.Name, func(t *testing.T) {
			h := start(t, inPods)
			before := c.Break(t, h)
			applied(t, h, planned(t, h, recommended(t, h, c.Procedure)))
			c.Proved(t, h, before)
			servesKubernetes(t, h)
		})
	}
}

// servesKubernetes: every API server is ready at its address, with a certificate that holds for it,
// and every kubelet has found one: nobody else writes that its node is ready.
func servesKubernetes(t *testing.T, h *hosts.Hosts) {
	t.Helper()
	if err := h.Healthy(t.Context()); err != nil {
		t.Error(err)
	}
	api := h.API()
	defer api.Close()
	began := time.Now()
	for node := range h.Nodes() {
		for {
			at, err := renewed(t.Context(), api, node, h.Nodes()[node])
			if err == nil && at.After(began) {
				break
			}
			if time.Since(began) > 2*time.Minute {
				t.Errorf("the kubelet of %s was last heard of at %s: %v", h.Nodes()[node], at, err)
				break
			}
			pause(t.Context())
		}
	}
}

// renewed is when a kubelet last told an API server that its node lives.
func renewed(ctx context.Context, api *hosts.API, server int, node string) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var lease struct{ Spec struct{ RenewTime time.Time } }
	answer, err := api.Ask(ctx, server, http.MethodGet, "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/"+node, nil)
	if err != nil {
		return time.Time{}, err
	}
	defer func() { _ = answer.Body.Close() }()
	err = errors.Join(json.NewDecoder(answer.Body).Decode(&lease), ctx.Err())
	return lease.Spec.RenewTime, err
}
