//go:build e2e && linux

package e2e_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

const (
	targetScript  = 1.0
	targetOutage  = 0.8
	benchSnapshot = "/root/snapshot.db"
)

//go:embed testdata/repair-kubeadm.sh
var repairKubeadm string

// contender prepares a repair of the hosts. The repair returns when all API servers are ready.
type contender func(*testing.B, *hosts.Hosts) (repair func())

// BenchmarkKubeadm repairs etcd in static pods, in turn by novatui's apply and by a shell script without any guard or
// proof. ratio compares the times until all API servers are ready. outage-ratio compares the times in which none of
// them accepts a write, and verifying-s is how long the cluster has served when apply ends.
func BenchmarkKubeadm(b *testing.B) {
	b.Run("restore", func(b *testing.B) {
		save := func(h *hosts.Hosts) error { return h.SaveSnapshot(b.Context(), "master-1", benchSnapshot) }
		ours, theirs := compareInPods(b, save, applyInPods("restore", "--snapshot", "master-1:"+benchSnapshot), restoreByScript)
		testkit.ReportAgainst(b, "outage-ratio", ours.outage.Report(b, "outage")/theirs.outage.Report(b, "script-outage"), targetOutage)
		ours.serving.Report(b, "verifying")
	})
	b.Run("rejoin", func(b *testing.B) {
		corrupt := func(h *hosts.Hosts) error { return h.Break(b.Context(), "corrupt-db", "master-2") }
		ours, theirs := compareInPods(b, corrupt, applyInPods("rejoin", "--node", "master-2"), rejoinByScript)
		ours.outage.Report(b, "outage")
		theirs.outage.Report(b, "script-outage")
	})
}

// repairTimes has the rounds of one contender: each repair, its outage, and the time from there to its end.
type repairTimes struct{ total, outage, serving testkit.Rounds }

// compareInPods gives each contender fresh hosts in every round, and checks what it leaves.
func compareInPods(b *testing.B, prepare func(*hosts.Hosts) error, novatui, script contender) (ours, theirs repairTimes) {
	b.Helper()
	measure := func(c contender, times *repairTimes) {
		h := start(b, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
		before, err := h.Keys(b.Context(), "master-1")
		testkit.Must(b, err, prepare(h))
		repair, api := c(b, h), h.API()
		defer api.Close()
		touchMemory(b)
		var began, ended time.Time
		outage := suite.MeasureOutage(b, len(h.Nodes()), writeConfigMap(api), func() {
			began = time.Now()
			repair()
			ended = time.Now()
		})
		detail("outage from %.1f to %.1f s", outage.From.Sub(began).Seconds(), outage.To.Sub(began).Seconds())
		times.total = append(times.total, ended.Sub(began))
		times.outage = append(times.outage, outage.Duration())
		times.serving = append(times.serving, ended.Sub(outage.To))
		suite.Case{}.Proved(b, h, before)
	}
	for b.Loop() {
		measure(novatui, &ours)
		measure(script, &theirs)
	}
	testkit.ReportAgainst(b, "ratio", ours.total.Report(b, "apply")/theirs.total.Report(b, "script"), targetScript)
	return ours, theirs
}

// writeConfigMap returns a write that reaches etcd each time, as kubectl apply of a changed object does.
func writeConfigMap(api *hosts.API) func(context.Context, int) bool {
	return func(ctx context.Context, node int) bool {
		name := fmt.Sprintf("outage-%d", node)
		object := fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":%q},"data":{"at":"%d"}}`, name, time.Now().UnixNano())
		path := "/api/v1/namespaces/default/configmaps/" + name + "?fieldManager=outage"
		response, err := api.Ask(ctx, node, http.MethodPatch, path, strings.NewReader(object))
		if err != nil {
			return false
		}
		_, err = io.Copy(io.Discard, response.Body)
		return errors.Join(err, response.Body.Close()) == nil && response.StatusCode < http.StatusMultipleChoices
	}
}

func applyInPods(planArgs ...string) contender {
	return func(b *testing.B, h *hosts.Hosts) func() {
		b.Helper()
		run := func(args ...string) suite.Answer { return h.Novatui(b.Context(), nil, args...) }
		plan := filepath.Join(b.TempDir(), "plan.json")
		a, typed := suite.Typing(append([]string{"plan", "--out", plan}, planArgs...), run)
		if a.Exit != done {
			b.Fatalf("plan: exit %d\n%s", a.Exit, a.Stderr)
		}
		return func() {
			began := time.Now()
			a = run(append([]string{"apply", plan, "--confirm", h.Cluster(), "-o", "json"}, typed...)...)
			if a.Exit != done {
				b.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
			}
			detail("where the time of apply went: from, to and how long in seconds\n%s", timeline(b, began, a.Stdout))
			testkit.Must(b, h.Healthy(b.Context()))
		}
	}
}

func rejoinByScript(b *testing.B, h *hosts.Hosts) func() {
	b.Helper()
	return func() {
		ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
		defer cancel()
		began, peerURL := time.Now(), "https://"+h.Address("master-2")+":2380"
		run := func(node string, words ...string) string {
			out, err := overSSH(ctx, h, node, repairKubeadm+strings.Join(words, " "))
			testkit.Must(b, err)
			detail("script: %s after %.1f s", words[0], time.Since(began).Seconds())
			return strings.TrimSpace(string(out))
		}
		run("master-2", "etcd_off")
		id, initialCluster, _ := strings.Cut(run("master-1", "add_again", "master-2", peerURL), " ")
		run("master-2", "join", initialCluster)
		run("master-1", "promote", id)
		testkit.Must(b, h.Healthy(ctx))
	}
}

func restoreByScript(b *testing.B, h *hosts.Hosts) func() {
	b.Helper()
	snapshot, err := os.ReadFile(h.Path("master-1", benchSnapshot))
	testkit.Must(b, err)
	var members []string
	for _, node := range h.Nodes() {
		members = append(members, node+"=https://"+h.Address(node)+":2380")
	}
	return func() {
		ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
		defer cancel()
		began := time.Now()
		stages := func(names ...string) {
			for _, name := range names {
				onAll(b, h, func(i int, node string) error {
					_, err := overSSH(ctx, h, node, repairKubeadm+strings.Join([]string{name, benchSnapshot, members[i], strings.Join(members, ",")}, " "))
					return err
				})
				detail("script: %s after %.1f s", name, time.Since(began).Seconds())
			}
		}
		onAll(b, h, func(_ int, node string) error { return os.WriteFile(h.Path(node, benchSnapshot), snapshot, 0o600) })
		stages("take_tool", "api_off", "etcd_off", "restore", "etcd_on")
		testkit.Must(b, h.Answers(ctx))
		stages("api_on")
		testkit.Must(b, h.Healthy(ctx))
	}
}

// onAll does something on all nodes at once.
func onAll(b *testing.B, h *hosts.Hosts, do func(i int, node string) error) {
	b.Helper()
	if err := errors.Join(remote.Each(h.Nodes(), do)...); err != nil {
		b.Fatal(err)
	}
}

// overSSH runs a command as an operator does without novatui.
func overSSH(ctx context.Context, h *hosts.Hosts, node, command string) ([]byte, error) {
	out, err := h.Workstation.Operate(ctx, "ssh", "-q", "-F", "none", "-i", "id_ed25519", "-o", "UserKnownHostsFile=known_hosts",
		"-o", "IdentitiesOnly=yes", "root@"+h.Address(node), command).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", node, err, out)
	}
	return out, err
}
