package logsource

import (
	"slices"
	"strings"
	"testing"
)

// mixed is one paste, line by line.
var mixed = []struct {
	want Speaker
	line string
}{
	{Unknown, "# what I tried"},
	{Shell, "ops@oak-1:~$ kubectl get nodes"},
	{Kubectl, `E0212 09:14:02.118230    4410 memcache.go:265] couldn't get current server API group list`},
	{Shell, "[root@oak-1 ~]# crictl logs 77ab01c2d3e4f"},
	{APIServer, `F0212 09:00:21.100200       1 instance.go:226] Error creating leases`},
	{APIServer, `{"level":"warn","ts":"2026-02-12T09:00:01.100Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:62","msg":"retrying"}`},
	{Etcd, `2026-02-12T09:00:01.1Z stderr F {"level":"info","ts":"2026-02-12T09:00:01.100Z","caller":"embed/serve.go:103","msg":"ready"}`},
	{Etcd, `2026-02-12 09:00:01.000001 C | etcdmain: walpb: crc mismatch`},
	{Unknown, "panic: invalid page type"},
	{Shell, "$ kubectl -n kube-system logs kube-scheduler-oak-1 | grep etcd"},
	{Scheduler, `E0212 09:00:21.100200       1 reflector.go:150] failed to list`},
	{Kubectl, "Error from server (NotFound): pods not found"},
	{Shell, `$ kubectl -n kube-system exec etcd-oak-1 -- etcdctl \`},
	{Shell, "  --cacert ca.crt member list"},
	{Etcdctl, "Error: context deadline exceeded"},
	{Kubelet, "Feb 12 09:15:00 oak-1 kubelet[880]: panic: nil map"},
	{Kubelet, "kubelet[880]: no prefix but the tag"},
	{Containerd, `Feb 12 09:15:00 oak-1 containerd[510]: time="2026-02-12T09:15:00Z" level=info msg="StopPodSandbox"`},
	{Systemd, "Feb 12 09:15:00 oak-1 systemd[1]: Stopped etcd."},
	{ControllerManager, "[pod/kube-controller-manager-oak-1/kube-controller-manager] exiting"},
	{Kubeadm, "[upgrade/etcd] Waiting for previous etcd to become available"},
	{K3s, `Feb 12 09:00:01 elm-1 k3s[700]: time="2026-02-12T09:00:01Z" level=info msg="Starting"`},
	{Kubelet, `Feb 12 09:00:01 elm-1 k3s[700]: E0212 09:00:01.100200     700 pod_workers.go:1301] "Error syncing pod"`},
	{Etcd, `Feb 12 09:00:01 elm-1 k3s[700]: {"level":"warn","ts":"2026-02-12T09:00:01.100Z","caller":"wal/wal.go:805","msg":"slow fdatasync"}`},
	{Shell, "sudo rke2 server --cluster-reset"},
	{RKE2, "FATA[0000] failed"},
}

func TestMixedPaste(t *testing.T) {
	var tracker Tracker
	for _, c := range mixed {
		if got := tracker.Next(c.line).Speaker; got != c.want {
			t.Errorf("%s, want %s: %s", got, c.want, c.line)
		}
		if skipped := new(Tracker).SkipEtcd([]byte(c.line)); skipped && c.want != Etcd {
			t.Errorf("taken for etcd's: %s", c.line)
		}
	}
}

// FuzzTracker checks that every line gets a known speaker, and that the journal's tag decides
// whatever the line says and whatever came before.
func FuzzTracker(f *testing.F) {
	for i, c := range mixed {
		f.Add(mixed[max(i-1, 0)].line + "\n" + c.line)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var tracker Tracker
		for line := range strings.Lines(text) {
			tracker.SkipEtcd([]byte(line))
			l := tracker.Next(line)
			if !slices.Contains(All, l.Speaker) || !slices.Contains(All, l.Subject) || len(l.Message) > len(line) {
				t.Fatalf("%+v of %q", l, line)
			}
		}
		if l := tracker.Next("Feb 12 09:15:00 oak-1 kubelet[880]: $ etcdctl"); l.Speaker != Kubelet || l.Host != "oak-1" {
			t.Fatalf("%+v after %q", l, text)
		}
	})
}
