package workflows

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/nodeops"
	et "github.com/novatui/novatui/test/testkit/encryptiontest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// keySite has the nodes' encryption configs, a snapshot and a node's backups in one directory.
type keySite struct {
	noSite
	dir string
}

func (s keySite) CheckEncryption(ctx context.Context, f etcdops.Facts, _ encryption.Location) (check encryption.Check) {
	samples, err := encryption.ReadSamples(ctx, s.dir, s.dir+"/etcd.db")
	if err != nil {
		return encryption.Check{Error: err.Error()}
	}
	for i, n := range f.Nodes {
		check.Nodes = append(check.Nodes, encryption.CheckFile(n.KeyFile, samples))
		check.Nodes[i].Node = n.Node
	}
	check.Keys, check.Backups = encryption.ListKeys(samples), encryption.FindBackups(ctx, encryption.Places{Dirs: []string{s.dir}}, samples)
	check.Backups[0].Node = f.Nodes[0].Node
	return check
}

// runHere runs a planned command on this machine, and returns its output and whether it succeeded.
func runHere(t *testing.T, c engine.NodeCommand, input string) (string, bool) {
	t.Helper()
	command := exec.Command(c.Command.Argv[0], c.Command.Argv[1:]...)
	command.Stdin = strings.NewReader(input)
	out, err := command.CombinedOutput()
	if err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	return string(out), err == nil
}

func TestEncryptionConfigIsReplacedAndReverted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "it's $HOME")
	wrong := et.Config(et.Rule("secrets", et.Provider("aescbc", "key1", "wrong")))
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	down(&f, &v, 2, brokenDB)
	for i, n := range f.Nodes {
		f.Nodes[i].KeyFile, f.Nodes[i].APIEtcd = filepath.Join(dir, n.Node+".yaml"), []string{"https://127.0.0.1:2379"}
	}
	plain, link, absent := f.Nodes[0].KeyFile, f.Nodes[1].KeyFile, f.Nodes[2].KeyFile
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(plain, []byte(wrong), 0o640), os.WriteFile(dir+"/target", []byte(wrong), 0o400),
		os.Chmod(plain, 0o640), os.Symlink("target", link)); err != nil {
		t.Fatal(err)
	}
	et.WriteSnapshot(t, dir+"/etcd.db", et.Load(t).Values)
	et.WriteArchive(t, dir+"/node.tar.gz", map[string]string{"./etc/enc.yaml": et.Original})
	p := mustBuild(t, keySite{dir: dir}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
	if final, typed := blocks(p); len(final) > 0 || !slices.Equal(typed, []string{"encryption-keys"}) {
		t.Fatalf("blocked by %v, %v", final, typed)
	}
	stored, err := json.Marshal(p)
	if err != nil || bytes.Contains(stored, []byte(et.Secret("cbc"))) || bytes.Contains(stored, []byte(et.Secret("wrong"))) {
		t.Errorf("the plan has a key (%v)", err)
	}
	place := func(id string) int {
		return slices.IndexFunc(p.Stages, func(s engine.Stage) bool { return s.ID == id })
	}
	if order := []int{0, place("encryption-stage"), place("stop"), place("encryption-config"), place("start")}; !slices.IsSorted(order) {
		t.Fatalf("the stages are at %v", order)
	}

	expectFile := func(path, want string, mode os.FileMode) {
		t.Helper()
		got, _ := os.ReadFile(path)
		if info, err := os.Stat(path); err != nil || string(got) != want || info.Mode() != mode {
			t.Errorf("%s has %q: %v, %v", path, got, info, err)
		}
	}
	// perform runs a step twice, as a resumed run may.
	perform := func(s *engine.Step, input string) {
		t.Helper()
		for _, wasDone := range []bool{false, true} {
			_, before := runHere(t, s.Checks[0], "")
			out, ok := runHere(t, s.Commands[0], input)
			if _, after := runHere(t, s.Checks[0], ""); before != wasDone || !ok || !after || strings.Contains(out, "secret") {
				t.Fatalf("%s: done before %t, after %t: %s", s.ID, before, after, out)
			}
		}
	}
	var begun []string
	for _, n := range f.Nodes {
		_, stage := p.Step("encryption-stage/" + n.Node)
		_, install := p.Step("encryption-config/" + n.Node)
		text, _ := runHere(t, stage.Commands[1], "")
		_, stagesPart := runHere(t, stage.Commands[0], text[:len(text)/2])
		if _, installsPart := runHere(t, install.Commands[0], ""); stagesPart || installsPart {
			t.Fatalf("%s accepts half a config", n.Node)
		}
		perform(stage, text)
		perform(install, "")
		begun = append(begun, install.ID)
	}
	expectFile(plain, et.Original, 0o640)
	expectFile(dir+"/target", et.Original, 0o400)
	expectFile(absent, et.Original, 0o600)

	et.WriteArchive(t, dir+"/node.tar.gz", map[string]string{"./etc/enc.yaml": et.Rotated})
	_, stage := p.Step("encryption-stage/master-1")
	if out, ok := runHere(t, stage.Commands[1], ""); ok || strings.Contains(out, "secret") {
		t.Errorf("a config that was not checked is read: %s", out)
	}

	undone := &planning.Undone{Facts: f, Verdict: v, Request: planning.Request{Procedure: nodeops.ProcedureSalvage, Tag: p.Tag}, Begun: begun[:2]}
	back := newPlanner(nil, planning.Stored{Facts: f, Verdict: v, Undone: undone}, planning.Request{Tag: "20261103-150000"})
	for _, s := range (stepkit.Encryption{Builder: back.Builder}).Revert() {
		perform(&s, "")
	}
	expectFile(plain, wrong, 0o640)
	expectFile(link, wrong, 0o400)
}
