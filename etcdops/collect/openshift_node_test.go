package collect

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/script"
)

// TestManifestBehindALinkedHome: on RHCOS /root is a link to /var/roothome.
func TestManifestBehindALinkedHome(t *testing.T) {
	for file, files := range map[string]map[string]string{
		"etcd.yaml":     {"var/roothome/etcd.yaml": etcdManifest},
		"etcd-pod.yaml": {"var/roothome/etcd-pod.yaml": operatedManifest, "etc/kubernetes/static-pod-resources/etcd-certs/x": ""},
	} {
		n := newToolNode(t, files)
		if err := os.Symlink("var/roothome", n.dir+"/root"); err != nil {
			t.Fatal(err)
		}
		for _, shell := range shells(t) {
			if out, errOut, _ := runScript(shell, "", "show-pod.sh", n.dir, "etcd"); !strings.Contains(out, "away="+n.dir+"/root/"+file+"\n") {
				t.Errorf("%v: %s is not found: %s%s", shell, file, out, errOut)
			}
		}
	}
}

func TestCheckPodman(t *testing.T) {
	const settings = "etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd.env"
	for podman, refusal := range map[string]string{
		`[ "$*" = "image exists quay.io/etcd@sha256:1" ]`: "",
		"exit 1": "podman pull --authfile=/var/lib/kubelet/config.json quay.io/etcd@sha256:1\n",
		"echo 'Error: database is locked' >&2; exit 125": "status 125: Error: database is locked",
	} {
		n := newToolNode(t, map[string]string{settings: "export ETCD_IMAGE=\"quay.io/etcd@sha256:1\"\nexport ETCD_NAME=\"a\"\n"})
		n.play(t, map[string]string{"podman": podman})
		for _, shell := range shells(t) {
			_, errOut, status := runScript(shell, "", "check-podman.sh", n.dir)
			if (status == script.Refused) != (refusal != "") || (status == 0) != (refusal == "") || !strings.Contains(errOut, refusal) {
				t.Errorf("%v: %s: status %d, %s", shell, podman, status, errOut)
			}
		}
	}
}

// TestOperatorUnwellSince: it is the time of the newest bad condition, and unknown if one of them has none.
func TestOperatorUnwellSince(t *testing.T) {
	const degraded = `{"type":"Degraded","status":"True","lastTransitionTime":"2026-11-01T00:00:00Z"}`
	for available, want := range map[string]string{
		`"status":"True","lastTransitionTime":"2026-11-03T00:00:00Z"`:  "2026-11-01",
		`"status":"False","lastTransitionTime":"2026-11-03T00:00:00Z"`: "2026-11-03",
		`"status":"False","lastTransitionTime":null`:                   "0001-01-01",
	} {
		o := operatorFacts([]pair{
			{name: operatorKey(nodeops.PartEtcd), value: []byte(etcdObject)},
			{name: healthPrefix + "etcd", value: []byte(`{"status":{"conditions":[` + degraded + `,{"type":"Available",` + available + `}]}}`)},
		})
		if got := o.UnwellSince["etcd"].Format(time.DateOnly); got != want {
			t.Errorf("%s: got %s, want %s", available, got, want)
		}
	}
}
