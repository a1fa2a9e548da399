package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestWhoRejectsWrongUsage(t *testing.T) {
	for args, want := range map[string]string{
		"cm shop/": "is not KIND", "cm a/b/c": "is not KIND", "--since soon": "2 hours ago", "--since 2999-01-01": "not in the past",
		"shop/prices": "needs a kind", "prices": "novatui who deployment prices", "cm": "needs an object name", "node/m1": "novatui who node m1",
		"--reads --refused": "cannot be combined",
	} {
		out, errs, status := run(t, t.TempDir(), append([]string{"who"}, strings.Fields(args)...)...)
		if status != 2 || out != "" || !strings.Contains(errs, want) {
			t.Errorf("who %s: exit status %d\n%s%s", args, status, out, errs)
		}
	}
}

// TestSnapshotsTabShowsWhoDeleted deletes keys in a lab, and puts the recorded deletion of a namespace into a node's log.
func TestSnapshotsTabShowsWhoDeleted(t *testing.T) {
	labtest.OnlyMore(t)
	log := strings.NewReplacer("doomed", "orders", "configmaps", "secrets").Replace(read(t, "../../app/audit/auditlog/testdata/audit.log"))
	f := newFaultLab(t)
	t.Chdir(t.TempDir())
	s, _, _ := wizardOn(t, f)
	s.sees(0, time.Minute, "HEALTHY")
	s.sees(0, time.Minute, "Snapshots")
	s.types("2", "master-1, master-2, master-3")

	root := f.NodeRoot(f.NodeNames()[0])
	const script = `set -ea; . "$1/etc/etcd.env"; set +a; "$1/opt/etcd/etcdctl" del --prefix /registry/secrets/orders/; mkdir -p "$1/etc/kubernetes/manifests"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", root).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var lines strings.Builder
	at, stamp := time.Now(), regexp.MustCompile(`Timestamp":"[^"]*`)
	for line := range strings.Lines(log) {
		if strings.Contains(line, `"verb":"delete`) && strings.Contains(line, "ResponseComplete") {
			at = at.Add(time.Millisecond)
			lines.WriteString(stamp.ReplaceAllString(line, `Timestamp":"`+at.Format(time.RFC3339Nano)))
		}
	}
	manifest := fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: kube-apiserver}, spec: {volumes: [{name: root, hostPath: {path: %q}}], containers: [
{command: [kube-apiserver, --audit-policy-file=/node/policy.yaml, --audit-log-path=/node/audit.log], volumeMounts: [{name: root, mountPath: /node}]}]}}`, root)
	for file, content := range map[string]string{"audit.log": lines.String(), "etc/kubernetes/manifests/kube-apiserver.yaml": manifest} {
		if err := os.WriteFile(filepath.Join(root, file), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.types("\r", "Changed since")
	s.types("/orders secret -\rjj", "(hidden)")
	s.types("u", "User alice deleted its Namespace orders", "novatui who secret orders/")
}
