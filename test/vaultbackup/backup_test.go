//go:build unix

package vaultbackup_test

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

const snapshotPath = "sys/storage/raft/snapshot"

func download(t *testing.T, v *vaulttest.Cluster) string {
	t.Helper()
	status, body := v.AwaitLeader().Call(v.RootToken, http.MethodGet, snapshotPath, "")
	if status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	return string(body)
}

func TestVerifyAgreesWithVaultsRestore(t *testing.T) {
	labtest.OnlyMore(t)
	vaulttest.Program(t)
	t.Parallel()
	s, ours, other := newShell(t), vaulttest.Start(t, t.TempDir()), vaulttest.Start(t, t.TempDir())
	good := download(t, ours)
	s.write("good.db", good)
	s.write("cut.db", good[:len(good)/2])
	s.write("flipped.db", good[:len(good)/2]+string([]byte{^good[len(good)/2]})+good[len(good)/2+1:])
	s.expect(0, `mkdir x && cd x && tar -xzf ../good.db && tar -czf ../unsealed.db meta.json state.bin SHA256SUMS &&
		printf '\0\0\0\0' | dd of=state.bin bs=1 seek=300 conv=notrunc && tar -czf ../changed.db meta.json state.bin SHA256SUMS*`)
	old := ours.Shares
	agree := func(v *vaulttest.Cluster, file string, exit int, phrases ...string) {
		t.Helper()
		s.write("shares.secret", strings.Join(v.Shares[1:], "\n"))
		s.expect(exit, "novatui --debug snapshot verify --shares-file shares.secret "+file, phrases...)
		status, body := v.AwaitLeader().Call(v.RootToken, http.MethodPost, snapshotPath, s.read(file))
		t.Logf("Vault's restore of %s: %d %s", file, status, body)
		if (status == http.StatusNoContent) != (exit == 0) {
			t.Errorf("%s: Vault's restore disagrees", file)
		}
	}
	agree(ours, "cut.db", 1, "StarVault snapshot is truncated")
	agree(ours, "flipped.db", 1, "the StarVault snapshot is", "!intact")
	agree(ours, "changed.db", 1, "corrupt (state.bin does not match SHA256SUMS)")
	agree(other, "good.db", 1, "intact", "Could not open it with the given shares", "!corrupt")
	agree(other, "unsealed.db", 1, "is incomplete", "!corrupt") // Vault 1.19 panics on this one.

	s.expect(0, "novatui snapshot verify - < good.db", "needed: 2 of 3", "shares were not checked")
	s.write("shares.secret", old[0]+"\n"+old[0])
	s.expect(1, "novatui snapshot verify good.db --shares-file shares.secret", "too few shares (1 of 2)", "!corrupt")
	ours.Rekey()
	agree(ours, "good.db", 1, "intact", "Could not open it with the given shares", "rekey", "!corrupt")
	s.write("shares.secret", "\ufeff"+strings.Join([]string{ours.Shares[0], old[2], old[0]}, "\r\n"))
	s.expect(0, "novatui snapshot verify good.db --shares-file shares.secret", "shares open it", "without repeats: 1.")
	s.expect(0, "novatui snapshot verify good.db --shares-file shares.secret -o json", `"outcome": "opened"`, `"threshold": 2`)
	s.write("rekeyed.db", download(t, ours))
	agree(ours, "rekeyed.db", 0, "The given shares open it")
	s.checkNoLeak(append(old, ours.Shares...)...)
}

func TestFullBackupIncludesStarVault(t *testing.T) {
	labtest.OnlyMore(t)
	vaulttest.Program(t)
	t.Parallel()
	s := newShell(t)
	l := s.startLab(2)
	const novatui = `novatui --debug --cluster "$CLUSTER" snapshot `
	s.expect(0, "mkdir none old b && "+novatui+"save --full none", "!incomplete")

	nodes := l.NodeNames()
	v := vaulttest.Start(t, l.NodeRoot(nodes[1]), l.NodeRoot(nodes[0])) // The first node is a standby.
	v.Call(http.MethodPut, "sys/policies/acl/save", `{"policy":"path \"`+snapshotPath+`\" { capabilities = [\"read\"] }"}`, nil)
	var created struct {
		Auth struct {
			Token string `json:"client_token"`
		}
	}
	v.Call(http.MethodPost, "auth/token/create", `{"policies":["save"]}`, &created)
	s.write("token.secret", created.Auth.Token+"\n")
	s.write("wrong.secret", "hvs.a-token-that-was-revoked\n")
	s.write("shares.secret", strings.Join(v.Shares, "\n"))

	s.expect(0, novatui+"save --full old", "the backup is incomplete", "StarVault runs on "+nodes[0])
	const save = novatui + "save --full --keep 7 b --token-file "
	ours := download(t, v)
	v.Rekey()
	const expired, withEtcd, foreign, cut = "2020-01-01_040000", "2020-01-02_040000", "2020-01-03_040000", "2020-01-04_040000"
	for at, content := range map[string]string{expired: ours, withEtcd: ours, cut: ours[:len(ours)/2], foreign: download(t, vaulttest.Start(t, t.TempDir()))} {
		s.write("b/starvault_snapshot_nova-lab_"+at+".db", content)
	}
	s.expect(0, "cp old/etcd_snapshot_* b/etcd_snapshot_nova-lab_"+expired+".db && head -c 9000 old/etcd_snapshot_* > b/etcd_snapshot_nova-lab_"+withEtcd+".db")
	s.expect(0, "cp old/etcd_snapshot_* b/etcd_snapshot_nova-lab_2020-01-05_040000.db") // The seven days begin with it.
	var result struct {
		Files, StarVault []struct{ Path string }
		Deleted          []string
		StarVaultMissing bool `json:"starvault_missing"`
	}
	must(t, json.Unmarshal([]byte(s.expect(0, save+"token.secret -o json", "active node, "+nodes[1], "!incomplete")), &result))
	if len(result.StarVault) != 1 || result.StarVaultMissing || len(result.Deleted) != 2 {
		t.Fatalf("%+v", result)
	}
	s.expect(0, "ls -A b", "!"+expired, "!.novatui", "starvault_snapshot_nova-lab_"+withEtcd, foreign, cut)
	saved := result.StarVault[0].Path
	s.write("shares.secret", strings.Join(v.Shares, "\n"))
	s.expect(0, novatui+"verify --shares-file shares.secret "+saved+" "+result.Files[0].Path, "shares open it")
	s.expect(2, novatui+"verify --shares-file shares.secret "+result.Files[0].Path, "none of the files is one")
	s.expect(0, "ls -l "+saved+" && novatui snapshot list b -o wide", "-rw-------", "files of 2 nodes, StarVault")
	s.expect(0, novatui+"verify --shares-file shares.secret "+nodes[0]+":"+filepath.Join(s.dir, saved), "shares open it")
	s.expect(0, novatui+"install-timer --into b --full --token-file token.secret --print", "--token-file", filepath.Join(s.dir, "token.secret"))

	// Without a new snapshot of StarVault, no old one goes.
	s.expect(0, "mkdir denied sealed && cp "+saved+" denied/starvault_snapshot_nova-lab_"+expired+".db")
	s.expect(1, novatui+"save --full --keep 7 denied --token-file wrong.secret", "backup is incomplete", "rejected the token")
	s.expect(0, "ls denied | grep -c starvault; ls -A denied", "1 etcd_snapshot", expired, "!.novatui")
	for _, n := range v.Nodes {
		n.Kill()
		n.Start()
	}
	s.expect(1, novatui+"save --full sealed --token-file token.secret", "backup is incomplete", "sealed")
	s.checkNoLeak(append(v.Shares, created.Auth.Token, "a-token-that-was-revoked")...)
}
