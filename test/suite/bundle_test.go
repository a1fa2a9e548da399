package suite_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
)

// TestBundleGivesTheLiveDiagnosis saves a bundle of each fault of the lab. The ci tier has three of them.
func TestBundleGivesTheLiveDiagnosis(t *testing.T) {
	labtest.OnlyMore(t)
	t.Setenv("PATH", strings.TrimPrefix(os.Getenv("NOVATUI_TEST_KUBERNETES")+":"+os.Getenv("PATH"), ":"))
	for _, fault := range lab.Faults() {
		t.Run(fault.Name, func(t *testing.T) {
			if !slices.Contains([]string{"corrupt-db", "cert-expired", "lose-all"}, fault.Name) {
				labtest.OnlyFull(t)
			}
			platform, flags := "systemd", []string(nil)
			for _, program := range fault.Programs {
				if _, err := exec.LookPath(program); err != nil {
					t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
				}
				platform, flags = "kubeadm", []string{"--nodes", "1"}
			}
			w := quickOf(t, platform, flags...)
			_, _, err := w.Snapshot(t.Context())
			testkit.Must(t, err)
			w.mustBreak(t, fault.Name)
			path := filepath.Join(t.TempDir(), "bundle.json")
			live := w.Novatui(t.Context(), nil, "diagnose", "-o", "json", "--save", path)
			offline := diagnoseOffline(t, live.Exit, path, "--save", path+".gz", "--anonymize")
			if diff := udiff.Unified("live", "bundle", string(live.Stdout), bundleInfo.ReplaceAllString(offline, "")); diff != "" {
				t.Error(diff)
			}
			checkAnonymized(t, readBundle(t, path), readBundle(t, path+".gz"))
			checkOfflinePlan(t, readBundle(t, path))
		})
	}
}

var bundleInfo = regexp.MustCompile(`\s*"bundle": ?\{[^}]*\},`)

// diagnoseOffline runs on a machine that knows nothing of the cluster.
func diagnoseOffline(t *testing.T, exit int, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), programs.lab, append([]string{"diagnose", "-o", "json", "--from"}, args...)...) //nolint:gosec // the test's own words
	var stderr bytes.Buffer
	cmd.Env, cmd.Stderr = []string{"HOME=" + t.TempDir()}, &stderr
	if zone, set := os.LookupEnv("TZ"); set {
		cmd.Env = append(cmd.Env, "TZ="+zone)
	}
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != exit {
		t.Fatalf("diagnose --from: %v, want exit %d\n%s", err, exit, &stderr)
	}
	return string(out)
}

func readBundle(t *testing.T, path string) *bundle.Bundle {
	t.Helper()
	b, err := bundle.Read(t.Context(), path)
	testkit.Must(t, err)
	return b
}

func checkAnonymized(t *testing.T, plain, anonymized *bundle.Bundle) {
	t.Helper()
	summarize := func(b *bundle.Bundle) string {
		verdict, assessed := b.Diagnose()
		summary := fmt.Sprintln(bundle.Summarize(verdict), verdict.Recommended.Nodes)
		for _, a := range assessed {
			summary += fmt.Sprintln(a.Procedure, a.Verdict, a.Why.ID)
		}
		return summary
	}
	if diff := udiff.Unified("plain", "anonymized", strings.ReplaceAll(summarize(plain), "master-", "node"), summarize(anonymized)); diff != "" {
		t.Error(diff)
	}
	encoded, err := json.Marshal(anonymized)
	testkit.Must(t, err)
	if left := regexp.MustCompile(`.{30}(master-\d|nova-lab).{30}`).Find(encoded); left != nil {
		t.Errorf("a name is left: %s", left)
	}
}

// checkOfflinePlan plans the recommended fix from the bundle, and expects nothing to run.
func checkOfflinePlan(t *testing.T, b *bundle.Bundle) {
	t.Helper()
	verdict, _ := b.Diagnose()
	r := verdict.Recommended
	if slices.Contains([]nodeops.Procedure{nodeops.ProcedureNone, nodeops.ProcedureFixCause, nodeops.ProcedureRebuild}, r.Procedure) {
		return
	}
	request := backend.PlanRequest{Procedure: r.Procedure, Nodes: r.Nodes}
	if r.Procedure == nodeops.ProcedureRestore {
		source := loss.FindRecommendedSnapshot(b.Facts, verdict)
		request.SnapshotNode, request.Snapshot = source.Node, source.Path
	}
	desk := session.NewOfflineDesk(b)
	plan, err := desk.Plan(t.Context(), request)
	if err != nil || len(plan.Stages) == 0 {
		t.Fatalf("no plan for %+v: %v\n%+v", request, err, plan.Guards)
	}
	if _, err := desk.Start(t.Context(), plan, engine.Approval{Confirm: plan.Cluster}); err == nil {
		t.Error("the plan was started")
	}
}

// TestBundleHasNoPlantedSecret puts secrets into etcd, its config, its unit and its log.
func TestBundleHasNoPlantedSecret(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	client, err := w.client("master-1")
	testkit.Must(t, err)
	_, err = client.Put(t.Context(), "/registry/secrets/default/db", "hunter2-value")
	testkit.Must(t, err, client.Close())
	w.mustBreak(t, "stop", "master-2")

	root := filepath.Join(w.dir, "master-2")
	key, unit, wrapper := root+"/etc/ssl/etcd/ssl/member-master-2-key.pem", root+"/usr/lib/systemd/system/etcd.service", root+"/opt/etcd/start"
	script := "#!/bin/sh\ncat " + key + "\necho careless wrapper \"$@\"\nenv | grep hunter2\nexit 1\n"
	testkit.Must(t, os.WriteFile(wrapper, []byte(script), 0o700)) //nolint:gosec // it is a program
	overwrite(t, unit, regexp.MustCompile(`ExecStart=.*`).ReplaceAllString(contentOf(t, unit),
		"Environment=ETCD_ROOT_PASSWORD=hunter2-unit\nExecStart="+wrapper+" --password hunter2-flag --token=hunter2-token"))
	overwrite(t, root+"/etc/etcd.env", contentOf(t, root+"/etc/etcd.env")+"\nETCD_DISCOVERY_TOKEN=hunter2-env\n")
	w.ssh(t, "master-2", "systemctl daemon-reload; systemctl start etcd; true")
	testkit.WaitUntil(t, suite.Limit, "the secrets are in the log", func() bool {
		return strings.Contains(w.ssh(t, "master-2", "journalctl -u etcd -n 50 -o cat"), "hunter2-env")
	})

	path := filepath.Join(t.TempDir(), "bundle.json")
	said := w.does(t, 0, "diagnose", "--save", path, "--debug").Stderr
	keyLines := strings.Split(strings.TrimSpace(contentOf(t, key)), "\n")
	for _, file := range []string{path, string(regexp.MustCompile(`\S+\.jsonl`).Find(said))} {
		content := contentOf(t, file)
		testkit.Must(t, testkit.Expect(strings.Contains(content, "careless wrapper"), "%s lacks the log", file))
		for _, secret := range append([]string{"hunter2"}, keyLines[1:len(keyLines)-1]...) {
			if before, _, found := strings.Cut(content, secret); found {
				t.Errorf("%s has a secret: %s%s", file, before[max(0, len(before)-100):], secret)
			}
		}
		diagnoseOffline(t, 0, file)
	}
}
