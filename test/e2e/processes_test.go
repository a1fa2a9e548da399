//go:build e2e && linux

package e2e_test

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRealComponentsAreRecognised by the cgroups that a real systemd, kubelet and containerd make. Processes with
// the same names that another user starts are not.
func TestRealComponentsAreRecognised(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	said, err := h.Exec(t.Context(), h.Nodes()[0], "sh", "-c", script.Text("lib.sh")+script.Text("processes.sh")+`
root=''
for name in kubelet kube-apiserver etcd; do
	setpriv --reuid=65534 --regid=65534 --clear-groups bash -c "exec -a $name sleep 60" >/dev/null 2>&1 &
	until ps -o args= -p $! | grep -q "^$name " || ! kill -0 $!; do sleep 0.1; done
	echo "$name:" $(find_processes "$name" "$name.service" | cut -d ' ' -f 1 | sort -u)
	kill $!
done`)
	for _, want := range []string{"kubelet: other unit", "kube-apiserver: other pod", "etcd: other pod"} {
		if err != nil || !strings.Contains(said, want) {
			t.Errorf("want %q: %v\n%s", want, err, said)
		}
	}
}

// Stopping etcd can restart the kubelet, a moment before its kubeconfig gets the new address.
func TestFreshKubeletIsRestartedForANewAddress(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	said, err := h.Exec(t.Context(), h.Nodes()[0], "sh", "-c", `
script=$1 config=/etc/kubernetes/kubelet.conf
run() {
	before=$(systemctl show --property=MainPID --value kubelet)
	sh -c "$script" novatui "$1" '' tag 192.0.2.1=192.0.2.2 >/dev/null
	printf '%s=%s ' "$1" "$?"
	[ "$before" = "$(systemctl show --property=MainPID --value kubelet)" ] || printf 'restarted '
}
echo '# 192.0.2.1' >>$config
systemctl restart kubelet
run set; run check; run set
# A run that was killed after it had changed the file.
touch $config
run check; run set; run check`, "sh", script.Text("kube-address.sh"))
	if want := "set=0 restarted check=0 set=0 check=4 set=0 restarted check=0"; err != nil || strings.TrimSpace(said) != want {
		t.Errorf("got %q, %v; want %q", said, err, want)
	}
}

// Just after a boot, the kubelet has read etcd's manifest, but the runtime has no pod yet. A volume that cannot be mounted
// makes that moment last. Without an API server the kubelet never drops that pod, so its successor would never start.
func TestUnstartedPodIsReplaced(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	said, err := h.Exec(t.Context(), h.Nodes()[0], "sh", "-ec", `
script=$1 held=/etc/kubernetes/novatui/etcd.yaml
run() { sh -c "$script" novatui "$1" '' 2 "$2"; }
await() {
	for _ in $(seq 40); do if "$1"; then return; else sleep 1; fi; done
	echo "timed out waiting for $1" >&2
	exit 1
}
mount_fails() { journalctl -o cat "_PID=$(systemctl show --property=MainPID --value kubelet)" | grep -q 'is not a socket'; }
etcd_runs() { crictl ps -q --name '^etcd$' | grep -q .; }
run hold kube-apiserver
run hold etcd
sed -i 's/type: DirectoryOrCreate/type: Socket/' $held
run release etcd
systemctl restart kubelet
await mount_fails
run hold etcd
sed -i 's/type: Socket/type: DirectoryOrCreate/' $held
run release etcd
await etcd_runs`, "sh", script.Text("hold-pod.sh"))
	if err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}
