package explain

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logrules"
)

func TestEverySubjectHasItsWords(t *testing.T) {
	t.Parallel()
	a := explainPaste(t, "etcdserver: no leader")
	for _, s := range logrules.For(logrules.Subjects).List {
		a.Causes[0].Do = append(a.Causes[0].Do, adviseOn(s))
	}
	hasWords(t, a)
}

func TestOpenAnswersUseTheWholeInput(t *testing.T) {
	t.Parallel()
	const (
		noLeader  = "\nError: etcdserver: no leader"
		notListed = "this server is not a member of the etcd cluster. Found "
		wrongName = "etcd: authentication handshake failed: x509: certificate is valid for oak-2, not oak-1"
	)
	for _, c := range []struct{ text, want, not string }{
		{`level=info msg="Failed to test etcd connection: the oak alarm is still raised"`, `error inside is: "the oak alarm`, "do not say why"},
		{"Failed to test etcd connection: oak has not been promoted from learner", "still a learner", ""},
		{"Error from server: etcdserver: request timed out, possibly due to oak", "Symptom", "error inside"},
		{"$ etcdutl defrag\n**panic: oak fell**\ngo.etcd.io/etcd/etcdutl/v3/etcdutl.oak(0x1)", "newest patch release", "No error is recognized"},
		{"`panic: oak fell`", `exits with: "panic: oak fell"`, ""},
		{"$ etcdutl defrag\n2024-01-01T00:00:00Z\tpanic\tmvcc/a.go:1\toak fell", "exits with", ""},
		{"oak tunnel did not come up\netcdserver: no leader", "overlay", ""},
		{"oak: SSL_ERROR_SYSCALL\noak: unable to get local issuer certificate", "SNI", ""},
		{"oak: remote error: tls: certificate required", "no reason to wipe", "is not the cause"},
		{"etcdserver: mvcc: database space exceeded", "is not the cause", ""},
		{"$ etcdctl member add oak" + noLeader, "one member at a time", ""},
		{"$ etcdctl member remove 1a" + noLeader, "removal", ""},
		{"$ etcdutl snapshot restore oak.db" + noLeader, "same snapshot", ""},
		{"$ rm -rf /backup/etcd-old/member" + noLeader, "leader", "deletes"},
		{"$ docker run --rm -v /var/lib/etcd oak" + noLeader, "leader", "deletes"},
		{"$ rm -rf /var/lib/etcd-from-backup/member" + noLeader, "no restore followed", ""},
		{"[upgrade/etcd] oak" + noLeader, "an upgrade", ""},
		{"[download-certs] oak" + noLeader, "in parallel", ""},
		{"[etcd] Announced new etcd member\nFailed to get etcd status for https://oak:2379: connection refused", "kubelet's log", "Usually a node was deleted"},
		{"E | rafthttp: failed to find member <a> in cluster <b>", "initial-cluster-state", ""},
		{"error: cannot read external etcd version: oak", "/version", "control plane on this node"},
		{`{"level":"error","caller":"wal/wal.go:1","msg":"oak fell"}`, "inodes", "what this error names"},
		{`{"level":"warn","caller":"rafthttp/peer.go:1","msg":"oak was ignored"}`, "peer URL", ""},
		{`{"level":"warn","caller":"embed/config.go:1","msg":"oak is deprecated"}`, "unknown", "Symptom"},
		{"2024-02-12 09:14:02.118230 I | etcdmain: etcd Version: 3.3.9\n2024-02-12 09:14:02.118231 W | embed: oak is ignored", "ends before any error", ""},
		{"W | rafthttp: the clock difference against peer xxxx is too high [9s > 1s]", "clock skew", "peer URL"},
		{"ERRO[0001] oak requires ETCD_UNSUPPORTED_ARCH=arm", "uname -m", "No error is recognized"},
		{"oak: dial tcp 10.5.0.11:2379: socket: too many open files", "program that dials", "restart"},
		{"oak: accept tcp 10.5.0.11:2379: accept4: too many open files", "LimitNOFILE", "program that dials"},
		{"balancerWrapper: got update addr from Notify: [{oak-1:2379} {oak-2:2379}]\n" + wrongName, "first endpoint", "needs no change"},
		{"balancerWrapper: got update addr from Notify: [{oak-1:2379}]\n" + wrongName, "certificate", "first endpoint"},
		{notListed + "[oak-1a=https://10.5.0.11:2380], expect: oak-1a=https://[fd00::2]:2380", "fd00::2", "now https"},
		{notListed + "[oak-1a=https://[fd00::1]:2380 elm-2b=https://[fd00::3]:2380], expect: oak-1a=https://[fd00::2]:2380", "back to fd00::1", ""},
		{`Trace[1]: "List etcd3" (total time: 8000ms):`, "slow", "Possibly because"},
	} {
		a := explainPaste(t, c.text)
		hasWords(t, a)
		if got := render(a, "en"); !strings.Contains(got, c.want) || c.not != "" && strings.Contains(got, c.not) {
			t.Errorf("%s: want %q without %q in\n%s", c.text, c.want, c.not, got)
		}
	}
}

func TestRussianDeclinesThisNode(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"W | rafthttp: the clock difference against peer 1a is too high [9s > 1s]",
		"etcd[7]: open /var/lib/etcd/member/wal/0.tmp: no space left on device",
	} {
		if got := render(explainPaste(t, text), "ru"); !strings.Contains(got, "на этом узле") || strings.Contains(got, "на этого") {
			t.Error(got)
		}
	}
}
