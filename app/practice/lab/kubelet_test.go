package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestKubelet holds the stand-ins for kubelet and crictl to what was measured on real ones
// (docs/dev/etcd.md, "etcd as a static pod of the kubelet").
func TestKubelet(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	l := newLab(t, Options{Keys: 100, Platform: PlatformKubeadm})
	c := dial(t, l, "master-2")
	root := l.NodeRoot("master-2")
	manifests := filepath.Join(root, "etc/kubernetes/manifests")
	const running = "crictl ps -q --label io.kubernetes.container.name=etcd --label io.kubernetes.pod.namespace=kube-system"
	const gone = `until [ -z "$(` + running + `)" ]; do sleep 0.05; done; `

	expect(t, c, "systemctl is-active kubelet", 0, "active")
	expect(t, c, "systemctl is-active etcd", 4, "inactive")
	expect(t, c, "journalctl -u kubelet -o cat", 0, `"SyncLoop ADD" source="file" pods=["kube-system/etcd-master-2"]`)
	expect(t, c, "crictl ps", 0, "CONTAINER", "registry.k8s.io/etcd:", "Running", "etcd-master-2", "kube-system")
	expect(t, c, "crictl pods --name etcd", 0, "Ready")
	expect(t, c, "crictl inspect -o go-template --template '{{.status.state}} {{.status.exitCode}}' $("+running+")", 0, "CONTAINER_RUNNING 0\n")
	expect(t, c, "crictl logs --tail 5 $("+running+")", 0, `"level":"info"`)
	expect(t, c, "crictl inspect nosuch", 1, "not found")
	expect(t, c, "crictl rm $("+running+")", 1, "is running")

	// How its file system, and that of its image, could be mounted.
	const snapshots = "ctr -n k8s.io snapshots --snapshotter overlayfs "
	chain := "$(crictl inspecti -o go-template --template '{{.info.chainID}}' " + etcdnode.EtcdImage(version.Version) + ")"
	layer := filepath.Join(root, imageLayer)
	expect(t, c, snapshots+"mounts /x $("+running+")", 0, "mount -t overlay overlay /x -o ", ",lowerdir="+layer+"\n")
	expect(t, c, snapshots+"mounts /x "+chain, 1, "ctr: ")
	expect(t, c, snapshots+"view -t /x look "+chain, 0, "mount -t bind "+layer+" /x -o ro,rbind\n")
	expect(t, c, snapshots+"view -t /x look "+chain, 1, "already exists")
	expect(t, c, snapshots+"remove look && "+snapshots+"remove look", 1, "not found")

	// Its manifest gone, a pod ends, with its logs, and the runtime still knows it.
	log := filepath.Join(root, "var/log/pods/kube-system_etcd-master-2_*")
	if found, _ := filepath.Glob(log); len(found) != 1 {
		t.Fatalf("folders of logs: %v", found)
	}
	expect(t, c, "mv "+manifests+"/etcd.yaml "+root+"/tmp/e.yaml; "+gone+"until ! ls "+log+" 2>/dev/null; do sleep 0.05; done", 0)
	expect(t, c, "crictl ps -a --name etcd", 0, "Exited")
	expect(t, c, "crictl pods --name etcd", 0, "NotReady")

	// Every file is a manifest whose name does not begin with a dot.
	expect(t, c, "cp "+root+"/tmp/e.yaml "+manifests+"/.hidden.yaml; echo none >"+manifests+"/none", 0)
	expect(t, c, `until journalctl -u kubelet -o cat | grep -q 'Could not process manifest file'; do sleep 0.05; done; rm `+manifests+`/none`, 0)
	if a := run(t, c, running); a.out != "" {
		t.Errorf("a hidden file is run: %s", a.out)
	}
	expect(t, c, "mv "+manifests+"/.hidden.yaml "+manifests+"/etcd.yaml.bak; until [ -n \"$("+running+")\" ]; do sleep 0.05; done", 0)
	expect(t, c, "mv "+manifests+"/etcd.yaml.bak "+root+"/tmp/e.yaml; "+gone, 0)

	// While the kubelet is down, containers go on and manifests mean nothing.
	expect(t, c, "mv "+root+"/tmp/e.yaml "+manifests+"/etcd.yaml; until [ -n \"$("+running+")\" ]; do sleep 0.05; done", 0)
	expect(t, c, "systemctl stop kubelet; mv "+manifests+"/etcd.yaml "+root+"/tmp/e.yaml", 0)
	if a := run(t, c, running); a.out == "" {
		t.Error("etcd ended with the kubelet")
	}
	expect(t, c, "systemctl start kubelet; "+gone, 0)

	// A pod that comes back with the same text waits, as after a crash, unless the runtime
	// has forgotten it.
	expect(t, c, `for p in $(crictl pods -q --label component=etcd); do crictl rmp -f $p; done`, 0, "Removed sandbox")
	expect(t, c, "mv "+root+"/tmp/e.yaml "+manifests+"/etcd.yaml", 0)
	eventually(t, l, "healthy again", healthy("master-2"))

	// A member that is killed is started again, later after each crash.
	if err := l.Break(t.Context(), "kill-loop", "master-2"); err != nil {
		t.Fatal(err)
	}
	expect(t, c, "journalctl -u kubelet -o cat", 0, "CrashLoopBackOff: \\\"back-off 2s restarting failed container=etcd")
	expect(t, c, "crictl rm $(crictl ps -a -q --name etcd)", 0)
	eventually(t, l, "healthy after the crashes", healthy("master-2"))

	text, err := os.ReadFile(filepath.Join(l.NodeRoot("master-1"), "etc/kubernetes/manifests/etcd.yaml"))
	if err != nil || strings.Contains(string(text), "master-2") {
		t.Errorf("the first member's manifest names another one: %v\n%s", err, text)
	}
}
