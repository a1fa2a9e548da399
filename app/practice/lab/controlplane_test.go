package lab

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// renewKubeletByHand replaces the certificate and key in the file that a kubelet rotates.
const renewKubeletByHand = `kubeadm kubeconfig user --org system:nodes --client-name system:node:master-1 |
	awk '$1 ~ /^client-/ { print $2 }' | while read -r data; do echo "$data" | base64 -d; done >~/../../var/lib/kubelet/pki/kubelet-client-current.pem`

func TestYearPassedLastsUntilAdminConfIsAccepted(t *testing.T) {
	labtest.OnlyFull(t)
	server, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), "kube-apiserver"))
	if err != nil {
		t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
	}
	t.Setenv("PATH", filepath.Dir(server)+string(os.PathListSeparator)+os.Getenv("PATH"))
	l := newLab(t, Options{Platform: PlatformKubeadm, Nodes: 1, Keys: 10})
	if err := l.Break(testContext(t), faultNameYearPassed); err != nil {
		t.Fatal(err)
	}
	if err := l.Break(testContext(t), faultNameYearPassed); !errors.Is(err, ErrBadNodes) {
		t.Errorf("injected again before a repair: %v", err)
	}
	c := dial(t, l, "master-1")
	expect(t, c, "journalctl -u kubelet -o cat", 0, "kubelet.conf is expired")
	expect(t, c, "command -v kubeadm", 0, l.NodeRoot("master-1"))

	expect(t, c, `for name in etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client apiserver super-admin.conf; do
		kubeadm certs renew $name || exit; done; `+renewKubeletByHand+" && systemctl restart kubelet", 0, "super-admin.conf renewed")
	if !until(2*time.Minute, func() bool {
		return run(t, c, "kubectl --kubeconfig ~/../../etc/kubernetes/super-admin.conf get --raw /readyz").code == 0
	}) {
		t.Fatal("the API server did not become ready")
	}
	if n := status(t, l)["master-1"]; !n.Etcd.Healthy || len(n.Faults) != 1 {
		t.Errorf("with the old admin.conf: %+v", n)
	}
	expect(t, c, "kubeadm certs renew admin.conf && kubectl get namespaces", 0, "kube-system")
	if n := status(t, l)["master-1"]; len(n.Faults) != 0 {
		t.Errorf("with the new admin.conf: %+v", n)
	}
}
