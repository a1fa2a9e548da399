package explain

import (
	"strings"
	"testing"
)

// TestCluesDependOnTheirValues explains each paste twice: as it is, and with a harmless value.
func TestCluesDependOnTheirValues(t *testing.T) {
	t.Parallel()
	const leaders = "oak-1:2379, 1a2b3c4d5e6f7a8b, 3.5.9, 9 MB, true, false, 7, 50040, 50040,\noak-2:2379, 2a2b3c4d5e6f7a8b, 3.5.9, 1 MB, true, false, 3, 40, 40,"
	for _, c := range []struct{ name, text, value, harmless string }{
		{"revisions", `[{"Endpoint":"oak-1:2379","Status":{"header":{"cluster_id":7,"member_id":1,"revision":80,"raft_term":2},"raftIndex":90,"raftTerm":2,"raftAppliedIndex":90}}]
[{"Endpoint":"oak-2:2379","Status":{"header":{"cluster_id":7,"member_id":2,"revision":60,"raft_term":2},"raftIndex":90,"raftTerm":2,"raftAppliedIndex":90}}]`, "90}}]", "89}}]"},
		{"clusters", `[{"Endpoint":"oak-1:2379","Status":{"header":{"cluster_id":7,"member_id":1,"revision":80,"raft_term":2},"raftIndex":90,"raftTerm":2,"raftAppliedIndex":90}}]
[{"Endpoint":"oak-2:2379","Status":{"header":{"cluster_id":8,"member_id":2,"revision":80,"raft_term":2},"raftIndex":90,"raftTerm":2,"raftAppliedIndex":90}}]`, ":8,", ":7,"},
		{"noexec", "fork/exec /opt/oak/etcd: permission denied\n/dev/vdb on /opt type xfs (rw,noexec)\n", "on /opt", "on /op"},
		{"full", "dial tcp 10.5.0.11:2379: connect: connection refused\n/dev/vdb 20G 20G 0 100% /var", "/var", "/snap/core/1"},
		{"empty", "dial tcp 10.5.0.11:2379: connect: connection refused\n-rw------- 1 root root 0 Feb 12 09:14 peer.key", " 0 ", " 1675 "},
		{"owner", "open /srv/etcd/member/snap/db: permission denied\ndrwx------ 4 root root 29 Feb 12 09:14 member", "root root", "etcd etcd"},
		{"memory", "dial tcp 10.5.0.11:2379: connect: connection refused\ntotal used free shared buff/cache available\nMem: 3.8Gi 3.5Gi 90Mi 1Mi 200Mi 120Mi", "120Mi", "1,2Gi"},
		{"listener", "dial tcp 10.5.0.11:2379: connect: connection refused\nLISTEN 0 128 127.0.0.1:2379 *:*", "127.0.0.1", "*"},
		{"listener", `{"level":"info","caller":"embed/etcd.go:135","msg":"configuring client listeners","listen-client-urls":["https://10.5.0.11:2379"]}
Error: dial tcp 127.0.0.1:2379: connect: connection refused`, "10.5.0.11", "0.0.0.0"},
		{"unlisted", "1a2b3c4d5e6f7a8b, started, oak, https://10.5.0.11:2380, https://10.5.0.11:2379\nError: dial tcp 10.5.0.19:2379: i/o timeout", ".19", ".11"},
		{"no-kubeconfig", `Failed to watch *v1.Pod: Get "http://localhost:8080/api/v1/pods": dial tcp 127.0.0.1:8080: connect: connection refused`, "localhost", "oak-1"},
		{"service", "Failed to watch *v1.Pod: dial tcp 10.96.0.1:443: i/o timeout", "10.96.0.1", "10.5.0.1"},
		{"skew", "Server Version: v1.29.4\noak-4 NotReady <none> 90d v1.30.0", "1.30", "1.26"},
		{"skew", "Server Version: v1.34.4\noak-4 NotReady <none> 90d v1.30.0", "1.34", "1.33"},
		{"nat", "dial tcp 10.0.2.15:2379: connect: connection refused\n", ".15", ".151"},
		{"bridge", "dial tcp 172.17.0.1:2379: connect: connection refused\n", "0.1:", "0.2:"},
		{"local-peer", "1a2b3c4d5e6f7a8b, started, oak, http://localhost:2380,\n2a2b3c4d5e6f7a8b, unstarted, , http://10.5.0.12:2380,", "10.5.0.12", "127.0.0.2"},
		{"wildcard", "--advertise-client-urls=http://0.0.0.0:2379\ndial tcp 0.0.0.0:2379: connect: connection refused\n", "0.0.0.0", "10.0.0.0"},
		{"peer-port", "$ etcdctl --endpoints oak-1:2380 get a\nError: context deadline exceeded", "2380", "2379"},
		{"big-read", `etcdserver: read-only range request "key:oak" with result "range_response_count:900 size:70000000" took too long (4s) to execute`, "70000000", "700"},
		{"metrics", "Get http://10.5.0.11:2381/metrics: dial tcp 10.5.0.11:2381: connect: connection refused", "tcp 10.5.0.11", "tcp 127.0.0.1"},
		{"leaders", leaders, "50040", "45"},
		{"leaders", leaders, "\n", "\n$ etcdctl endpoint status\n"},
		{"full", "/dev/vdb 20G 20G 0 100% /srv/etcd", "etcd", "etcd-backups"},
		{"inodes", "Filesystem Inodes IUsed IFree IUse% Mounted on\n/dev/vdb 900 900 0 100% /var", "IUse%", "Use%"},
		{"gateway", "ERROR: no reply from http://oak-1:2379/v3: 404 page not found", "404 page not found", "timed out"},
		{"exit-missing", `level=info msg="job oak ended, exit code: 127"`, "127", "0"},
		{"exit-denied", "oak: exit status 126", "126", "1260"},
		{"exit-killed", "oak ended with exit status 137", "137", "1"},
		{"exit-crashed", "oak Exited (139) a minute ago", "(139)", "139"},
		{"own-members", "1a2b3c4d5e6f7a8b, started, a, http://a:2380,\n2a2b3c4d5e6f7a8b, unstarted, , http://b:2380,\n$ etcdctl member list\n3a2b3c4d5e6f7a8b, started, b, http://b:2380,", "3a2b", "2a2b"},
		{"own-nodes", "a Ready master 90d v1.30.1\nb NotReady master 90d v1.30.1\n$ kubectl get nodes\nb Ready master 5m v1.30.1", "5m", "91d"},
		{"slow", `Trace[1]: "Get" url:/api/oak (total time: 8000ms):`, "8000", "600"},
		{"quota", "oak-1:2379, 1a2b3c4d5e6f7a8b, 3.5.9, 2.1 GB, true, false, 2, 50, 50,", "GB", "MB"},
	} {
		for text, want := range map[string]bool{c.text: true, strings.Replace(c.text, c.value, c.harmless, 1): false} {
			a := explainPaste(t, text)
			hasWords(t, a)
			if got := a.Causes[0].Do[0].ID == "explain.clue."+c.name+".do"; got != want {
				t.Errorf("%s is %t for %s:\n%s", c.name, got, text, render(a, "en"))
			}
		}
	}
}
