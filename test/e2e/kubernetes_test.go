//go:build e2e && linux

package e2e_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// etcd in static pods is repaired beside this Kubernetes too.
const olderKubernetes = "1.33.13"

// TestKubeadm: the faults of etcd in static pods, beside real API servers, with the minor
// version of etcd that comes with this Kubernetes. Unless everything is asked for, a restore.
// A sample has every procedure, and one repair on the older Kubernetes.
func TestKubeadm(t *testing.T) {
	besideOthers(t)
	var cases []labtest.Case
	add := func(name, trait string, o hosts.Options, c suite.Case) {
		cases = append(cases, labtest.Case{Name: name, Traits: []string{trait}, Run: func(t *testing.T) { besideClients(t, o, c) }})
	}
	for _, c := range suite.Cases {
		if full || c.Name == "lose-all" {
			add(c.Name, c.Procedure, hosts.Options{Kubeadm: true, Versions: []string{etcd36}}, c)
		}
	}
	if full {
		for _, name := range []string{"corrupt-db", "lose-all"} {
			add(olderKubernetes+"/"+name, olderKubernetes, hosts.Options{Kubeadm: true, Kubernetes: olderKubernetes}, named(t, name))
		}
	}
	labtest.RunCases(t, cases)
}

// Without its data, kubeadm's first node founds a cluster of its own. Its API server acknowledges writes, which a rejoin discards.
func TestRejoinOfServingMemberStatesLoss(t *testing.T) {
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	api := h.API()
	defer api.Close()
	named(t, "wipe-data").Break(t, h)
	file := suite.Plan(t, h, suite.Diagnose(t, h))
	testkit.WaitFor(t, time.Minute, "a write through the first API server", func() error { return createConfigMap(t.Context(), api, 0, "stray") })
	if _, err := list(t.Context(), api, 1, configMaps+"/stray"); !strings.Contains(fmt.Sprint(err), "404") {
		t.Fatalf("the majority should lack the write: %v", err)
	}
	text, err := os.ReadFile(filepath.Clean(file))
	testkit.Must(t, err)
	var plan struct{ Loss struct{ Kind string } }
	testkit.Must(t, json.Unmarshal(text, &plan))
	if plan.Loss.Kind != "unknown" {
		t.Errorf("the loss is stated as %q", plan.Loss.Kind)
	}
}

// afterOutage are hosts whose power fails where something breaks, which is how data break as a
// rule. Since then their kubelets have reached no API server, and end no pod by themselves.
type afterOutage struct{ *hosts.Hosts }

// Break implements suite.World.
func (h afterOutage) Break(ctx context.Context, fault string, names ...string) error {
	if err := h.Hosts.Break(ctx, fault, names...); err != nil {
		return err
	}
	if len(names) == 0 {
		names = h.Nodes()
	}
	if err := h.Outage(ctx, names...); err != nil {
		return err
	}
	return h.told(ctx)
}

// told waits until the cause is known on every node. On a busy machine one of them has sometimes not told it yet, right
// after the boot, and novatui recommends nothing then: a person looks again.
func (h afterOutage) told(ctx context.Context) error {
	for {
		var d suite.Diagnosis
		a := h.Novatui(ctx, nil, "diagnose", "-o", "json")
		if err := json.Unmarshal(a.Stdout, &d); err != nil {
			return fmt.Errorf("diagnose: exit %d: %w: %s", a.Exit, err, a.Stderr)
		}
		unknown := false
		for _, cause := range d.Causes {
			unknown = unknown || cause.ID == "unknown"
		}
		if !unknown {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("no node says why etcd ends: %w", ctx.Err())
		case <-time.After(time.Second):
		}
	}
}

// besideClients is suite.Run while somebody writes through the API servers, or watches where
// the data are replaced.
func besideClients(t *testing.T, o hosts.Options, c suite.Case) {
	h := start(t, o)
	api := h.API()
	defer api.Close()
	var world suite.World = h
	if slices.Contains([]string{"corrupt-db", "corrupt-wal", "lose-all"}, c.Name) { // a member that lacks its data may serve
		world = afterOutage{h}
	}
	switch c.Procedure {
	case "rejoin":
		servers := []int{0, 1, 2}
		if c.Fault == "wipe-data" { // See TestRejoinOfServingMemberStatesLoss.
			servers = servers[1:]
		}
		besideWriter(t, api, servers, func() { suite.Run(t, world, c) })
	case "restore":
		w := &watcher{api: api, again: make(chan struct{})}
		ctx, cancel := context.WithCancel(t.Context())
		var beside sync.WaitGroup
		defer beside.Wait()
		defer cancel()
		beside.Go(func() { w.run(ctx) })
		suite.Run(t, world, c)
		select {
		case <-w.again:
		case <-time.After(time.Minute):
		}
		cancel()
		beside.Wait()
		w.judge(t)
	default:
		suite.Run(t, h, c)
	}
}

const configMaps = "/api/v1/namespaces/default/configmaps"

// createConfigMap also succeeds if an earlier try has created it.
func createConfigMap(ctx context.Context, api *hosts.API, server int, name string) error {
	body := `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"` + name + `"}}`
	answer, err := api.Ask(ctx, server, http.MethodPost, configMaps, strings.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	_, _ = io.Copy(io.Discard, answer.Body)
	if answer.StatusCode != http.StatusCreated && answer.StatusCode != http.StatusConflict {
		return fmt.Errorf("creating %s: %s", name, answer.Status)
	}
	return nil
}

// besideWriter has somebody make objects through some API servers while something is done: a server
// that does not answer is left for the next. Nothing that was acknowledged may be lost.
func besideWriter(t *testing.T, api *hosts.API, servers []int, do func()) {
	t.Helper()
	name := func(n int) string { return fmt.Sprintf("written-%d", n) }
	failures := 0
	written := suite.Writer{Write: func(ctx context.Context, n int) bool {
		err := createConfigMap(ctx, api, servers[failures%len(servers)], name(n))
		if err != nil {
			failures++
		}
		return err == nil
	}}.Beside(t, do)
	objects, err := list(t.Context(), api, 1, configMaps)
	if err != nil {
		t.Fatal(err)
	}
	there := map[string]bool{}
	for _, o := range objects.Items {
		there[o.Metadata.Name] = true
	}
	for n := range written {
		if !there[name(n)] {
			t.Fatalf("of %d objects %s is lost", written, name(n))
		}
	}
}

// apiObject is what every answer of Kubernetes has.
type apiObject struct {
	Code     int // of an error
	Metadata struct{ Name, ResourceVersion string }
	Items    []apiObject
}

func (o apiObject) revision() int64 {
	n, _ := strconv.ParseInt(o.Metadata.ResourceVersion, 10, 64) // not every object has one
	return n
}

func list(ctx context.Context, api *hosts.API, server int, path string) (apiObject, error) {
	var o apiObject
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	answer, err := api.Ask(ctx, server, http.MethodGet, path, nil)
	if err != nil {
		return o, err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		return o, fmt.Errorf("%s: %s", path, answer.Status)
	}
	return o, json.NewDecoder(answer.Body).Decode(&o)
}

// watcher follows the leases of the nodes, as every controller follows something: it lists,
// watches from there, and lists again when it is told that its revision is too old.
type watcher struct {
	api      *hosts.API
	revision int64
	back     []string // where a revision was below one of before
	tooOld   int
	again    chan struct{} // closed when it has listed after that
}

const leases = "/apis/coordination.k8s.io/v1/leases"

func (w *watcher) run(ctx context.Context) {
	for server := 0; ctx.Err() == nil; server++ {
		if w.revision == 0 || w.tooOld > 0 && !w.listed() {
			l, err := list(ctx, w.api, server, leases)
			if err != nil {
				pause(ctx)
				continue
			}
			w.see(l)
			if w.tooOld > 0 {
				close(w.again)
			}
		}
		w.watch(ctx, server)
		pause(ctx)
	}
}

func (w *watcher) listed() bool {
	select {
	case <-w.again:
		return true
	default:
		return false
	}
}

// pause is what a client waits before it asks the next server.
func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(200 * time.Millisecond):
	}
}

func (w *watcher) see(o apiObject) {
	now := o.revision()
	if now > 0 && now < w.revision {
		w.back = append(w.back, fmt.Sprintf("%d after %d", now, w.revision))
	}
	w.revision = max(w.revision, now)
}

// watch returns when the server ends it, which an API server does that goes off.
func (w *watcher) watch(ctx context.Context, server int) {
	answer, err := w.api.Ask(ctx, server, http.MethodGet, fmt.Sprintf("%s?watch=1&timeoutSeconds=20&resourceVersion=%d", leases, w.revision), nil)
	if err != nil {
		return
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode == http.StatusGone {
		w.tooOld++
		return
	}
	lines := bufio.NewScanner(answer.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var event struct{ Object apiObject }
		if json.Unmarshal(lines.Bytes(), &event) != nil {
			return
		}
		if event.Object.Code == http.StatusGone {
			w.tooOld++
			return
		}
		w.see(event.Object)
	}
}

func (w *watcher) judge(t *testing.T) {
	t.Helper()
	t.Logf("too old %d times, listed again: %t, last revision %d", w.tooOld, w.listed(), w.revision)
	if !w.listed() || len(w.back) > 0 {
		t.Errorf("listed again: %t; revisions that went back: %v", w.listed(), w.back)
	}
}
