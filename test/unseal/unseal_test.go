package unseal

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// TestThreeNodeVault takes one cluster through every state, since starting three voters takes most of the time.
func TestThreeNodeVault(t *testing.T) {
	f := startLab(t)
	if got := f.readStarVault("diagnose"); len(got.Servers) != 0 {
		t.Fatalf("found %+v in a lab without StarVault", got)
	}
	f.unseal(1, nil, "StarVault was not found")

	f.startVault()
	got := f.readStarVault("diagnose")
	if len(got.NodesIn(starvault.Active)) != 1 || len(got.NodesIn(starvault.Standby)) != 2 || got.Logins != starvault.LoginsWorking {
		t.Fatalf("healthy: %+v", got)
	}
	f.unseal(0, nil, "No sealed node")

	old := f.vault.Rekey()
	f.awaitReplication()
	f.checkPowerCut(old)
	f.checkNoLeader()
	f.checkElection()
	f.checkAuditLog()
	f.expectNoLeak(slices.Concat(old, f.vault.Shares))
}

func TestNodeThatMissedTheRekeyNeedsTheOldShares(t *testing.T) {
	labtest.OnlyFull(t)
	f := startLab(t)
	f.startVault()
	late := f.vault.Nodes[2]
	late.Kill()
	old := f.vault.Rekey()
	late.Start()
	f.diagnose("StarVault is sealed on master-3. Unseal it")
	f.unseal(1, f.vault.Shares, "master-3 rejected the shares", "still needs the old shares")
	f.unseal(0, old, "master-3 standby")
}

func TestTLSAndTheClusterFile(t *testing.T) {
	f := startLab(t)
	root := f.lab.NodeRoot("master-1")
	f.vault = vaulttest.Start(t, root)
	node := f.vault.Nodes[0]
	f.checkPortTakenDuringPrompt(node)
	ca := filepath.Join(node.Dir, "server.crt")
	spec := testkit.CertSpec{Hosts: []string{"starvault.test"}}
	testkit.SelfSign(t, spec).WriteFiles(t, ca, filepath.Join(node.Dir, "server.key"))
	testkit.SelfSign(t, spec).WriteFiles(t, filepath.Join(node.Dir, "other.crt"), filepath.Join(node.Dir, "other.key"))
	config, _ := os.ReadFile(filepath.Join(node.Dir, "config.hcl"))
	withTLS := fmt.Sprintf("tls_cert_file = %q\ntls_key_file = %q", ca, filepath.Join(node.Dir, "server.key"))
	os.WriteFile(filepath.Join(node.Dir, "config.hcl"), []byte(strings.Replace(string(config), "tls_disable = true", withTLS, 1)), 0o600)
	node.Start()
	f.diagnose("StarVault is sealed on 1 of 1 node.")

	clusterFile, _ := os.ReadFile(f.lab.ClusterFile())
	useCA := func(name string) {
		os.WriteFile(f.lab.ClusterFile(), fmt.Appendf(slices.Clone(clusterFile), "\nstarvault: {ca_file: /opt/starvault/%s}\n", name), 0o600)
	}
	useCA("other.crt")
	f.unseal(1, f.vault.Shares, "no token or share was sent", "sealed (0/2 shares)")
	useCA("server.crt")
	f.checkRemainingShares()
	f.expectNoLeak(f.vault.Shares)
}

func (f *fixture) awaitReplication() {
	var leader struct {
		Index int `json:"raft_applied_index"`
	}
	f.vault.Call(http.MethodGet, "sys/leader", "", &leader)
	for _, n := range f.vault.Nodes {
		vaulttest.Await(f.T, "the rekey is replicated", func() bool {
			own := leader
			n.MustCall("", http.MethodGet, "sys/leader", "", &own)
			return own.Index >= leader.Index
		})
	}
}

func (f *fixture) checkPowerCut(old []string) {
	shares := f.vault.Shares
	f.restart(f.vault.Nodes...)
	f.diagnose("etcd is healthy, but logins through StarVault fail: StarVault is sealed on 3 of 3 nodes. If kubectl logs in through it, use the administrator's certificate",
		"novatui starvault unseal --cluster", "etcd needs no repair")

	if err := f.lab.Break(f.Context(), "stop", "master-3"); err != nil {
		f.Fatal(err)
	}
	plan := filepath.Join(f.home, "plan.json")
	f.expect(0, []string{"plan", "restart", "--node", "master-3", "--out", plan})
	f.expect(0, []string{"apply", plan}, "logins through StarVault fail: StarVault is sealed on 3 of 3 nodes", "novatui starvault unseal")

	f.expect(2, []string{"starvault", "unseal"}, "--shares-file")
	f.expect(2, []string{"starvault", "unseal", shares[0]}, "takes no arguments")
	f.expect(2, []string{"starvault", "unseal", "--shares-file", shares[0]}, "cannot read the file")
	f.unseal(1, old, "rejected the shares", "before a rekey", "sealed (0/2 shares)")
	f.unseal(4, old[:1], "sealed (1/2 shares)")
	f.diagnose("master-2 sealed (1/2 shares)")
	f.unseal(0, shares, "active", "standby") // in spite of the wrong share that the servers still have
	var outcomes []string
	for line := range bytes.Lines(f.expect(0, []string{"events"})) {
		var d struct {
			Event struct{ Action, Outcome string }
		}
		if json.Unmarshal(line, &d) == nil && d.Event.Action == "unseal" {
			outcomes = append(outcomes, d.Event.Outcome)
		}
	}
	if want := []string{"failure", "failure", "success"}; !slices.Equal(outcomes, want) {
		f.Errorf("a rejected, a partial and a complete unseal are exported as %q", outcomes)
	}
}

func (f *fixture) checkNoLeader() {
	// The survivor is a standby, which keeps naming the dead leader.
	leader := slices.Index(f.vault.Nodes, f.vault.AwaitLeader())
	other, survivor := (leader+1)%3, (leader+2)%3
	names, nodes := f.lab.NodeNames(), f.vault.Nodes
	f.restart(nodes[other], nodes[leader])
	f.diagnose("logins through StarVault fail: StarVault is sealed on 2 of 3 nodes", names[survivor]+" no leader")

	nodes[other].Kill()
	wants := filepath.Join(f.lab.NodeRoot(names[other]), "etc/systemd/system/multi-user.target.wants")
	os.MkdirAll(wants, 0o755)
	os.WriteFile(filepath.Join(wants, "starvault.service"), nil, 0o644)
	f.diagnose("sealed on 1 of 3 nodes, not running on 1 of 3 nodes", "systemctl start starvault")
	nodes[other].Start()

	shares := f.vault.Shares
	f.unsealAtPrompt("not-a-share", shares[2], shares[2], shares[0])
	if got := f.readStarVault("diagnose"); got.Logins != starvault.LoginsWorking || len(got.Advise()) > 0 {
		f.Fatalf("after unsealing: %+v", got)
	}
}

// checkElection: a diagnosis during an election must not report an outage.
func (f *fixture) checkElection() {
	leader := f.vault.AwaitLeader()
	leader.Kill()
	if got := f.readStarVault("diagnose"); got.Logins != starvault.LoginsWorking || len(got.NodesIn(starvault.Active)) != 1 {
		f.Errorf("right after the leader was killed: %+v", got)
	}
}

const sharePrompt = "to finish):"

func (f *fixture) unsealAtPrompt(answers ...string) {
	term := vaulttest.StartOnTerminal(f.T, f.command("starvault", "unseal"), &f.printed)
	for _, answer := range answers {
		term.Await(sharePrompt)
		term.Type(answer + "\n")
	}
	term.Expect(0)
}

// checkRemainingShares unseals one server with a share from each of two holders, the first time with a wrong one.
func (f *fixture) checkRemainingShares() {
	shares := f.vault.Shares
	wrong, _ := starvault.Secret(shares[0]).Decode()
	wrong[0] ^= 1
	f.unseal(4, []string{hex.EncodeToString(wrong)}, "sealed (1/2 shares)")
	f.unseal(1, shares[1:2], "or of the earlier ones", "enter all 2 again", "sealed (0/2 shares)")

	f.unseal(4, shares[:1], "sealed (1/2 shares)")
	term := vaulttest.StartOnTerminal(f.T, f.command("starvault", "unseal"), &f.printed)
	term.Await(sharePrompt)
	term.Type(shares[1] + "\n")
	term.Expect(0, "Shares already accepted: 1 of 2", "master-1 active")
}

// checkPortTakenDuringPrompt kills a server: the shares must not go to whatever has its port after the prompt.
func (f *fixture) checkPortTakenDuringPrompt(node *vaulttest.Node) {
	f.restart(node)
	term := vaulttest.StartOnTerminal(f.T, f.command("starvault", "unseal"), &f.printed)
	term.Await(sharePrompt)
	term.Type(" " + f.vault.Shares[0] + " \n")
	term.Await(sharePrompt)
	stop := node.Replace()
	term.Type(f.vault.Shares[1] + "\n")
	term.Expect(1, "StarVault was not found")
	if n := stop(); n > 0 {
		f.Errorf("%d requests went to the process that took the port", n)
	}
}

func (f *fixture) checkAuditLog() {
	leader := f.vault.AwaitLeader()
	log := filepath.Join(leader.Dir, "audit.log")
	f.vault.Call(http.MethodPut, "sys/audit/file", `{"type":"file","options":{"file_path":"`+log+`"}}`, nil)
	os.Remove(log)
	os.Mkdir(log, 0o700)
	leader.Signal(syscall.SIGHUP)
	vaulttest.Await(f.T, "requests fail", func() bool {
		status, _ := leader.Call(f.vault.RootToken, http.MethodGet, "auth/token/lookup-self", "")
		return status == http.StatusInternalServerError
	})
	f.diagnose("etcd is healthy, but logins through StarVault fail", "audit log is unwritable", "failed to audit")
	if data, _ := os.ReadFile(filepath.Join(leader.Dir, "server.log")); !strings.Contains(string(data), "failed to audit") {
		f.Error("Vault's log lacks the words that the advice says to search for")
	}
}
