package guard_test

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
)

func TestEncryptionKeysSayWhatIsWrongAndWhatToDo(t *testing.T) {
	key1, vault := encryption.KeyID{Provider: encryption.AESCBC, Name: "key1"}, encryption.KeyID{Provider: encryption.KMS, Name: "vault"}
	key2 := encryption.KeyID{Provider: encryption.AESGCM, Name: "key2"}
	lacks := func(key encryption.KeyID, cause encryption.Cause) encryption.Result {
		return encryption.Result{
			Location: encryption.Location{Path: "/enc.yaml"},
			Problems: []encryption.Problem{{Group: encryption.Group{Key: key, Resource: "secrets", Objects: 41}, Cause: cause}},
		}
	}
	good := encryption.Result{Location: encryption.Location{Path: "/enc.yaml"}}
	backup := encryption.Result{Location: encryption.Location{Path: "/b/node.tar.gz", Member: "etc/enc.yaml"}}
	differs, inKMS := lacks(key1, encryption.KeyDiffers), lacks(vault, encryption.NotChecked)
	type results = []encryption.Result
	for name, c := range map[string]struct {
		check  encryption.Check
		status engine.GuardResult
		want   string
	}{
		"every node decrypts": {encryption.Check{Nodes: results{good, good}}, engine.Pass, "decrypts samples of the data: key1 (aescbc)"},
		"only the backup decrypts": {
			encryption.Check{Nodes: results{differs, differs}, Backups: results{backup}}, engine.Block,
			"your consent to replace the encryption config. With the current one, secrets (41) would be unreadable on a, b: " +
				"/enc.yaml has a different key under the name key1 (aescbc).\nThe right config is /b/node.tar.gz#etc/enc.yaml. Override this check to agree",
		},
		"and a node is unknown": {encryption.Check{Nodes: results{differs, {Error: "noexec"}}, Backups: results{backup}}, engine.Block, "on b could not be checked and stays"},
		"another node decrypts": {encryption.Check{Nodes: results{good, lacks(key1, encryption.KeyShadowed)}}, engine.Block, "on b: /enc.yaml has two keys named key1"},
		"no backup has the key": {encryption.Check{Nodes: results{differs, differs}}, engine.Block, "Key key1 (aescbc) was not found"},
		"no file has every key": {
			encryption.Check{Keys: []encryption.KeyID{key2}, Nodes: results{differs, lacks(key2, encryption.KeyMissing)}}, engine.Block,
			"Key key1 (aescbc) is in b:/enc.yaml. Add it to the config on those nodes, before any key of the same name, then plan again.\nKey key2 (aesgcm) is in a:/enc.yaml",
		},
		"no flag": {
			encryption.Check{Nodes: results{good, {Problems: differs.Problems}}}, engine.Block, "has no --encryption-provider-config.\nThe right config is a:/enc.yaml",
		},
		"no identity":  {encryption.Check{Nodes: results{lacks(encryption.KeyID{Provider: encryption.Identity}, encryption.KeyMissing)}}, engine.Block, `Add "- identity: {}"`},
		"no file":      {encryption.Check{Nodes: results{{Location: good.Location, Error: "gone", Absent: true}}}, engine.Block, "would not start on a: /enc.yaml is unusable (gone)"},
		"KMS":          {encryption.Check{Nodes: results{inKMS, inKMS}}, engine.Warn, "key vault (kms) was not checked: only the KMS"},
		"no agent":     {encryption.Check{Nodes: results{good, {Error: "noexec"}}}, engine.Warn, "could not check whether the encryption config on b"},
		"no flags":     {encryption.Check{Nodes: results{good}}, engine.Warn, "could not check whether the encryption config on b"},
		"no node does": {encryption.Check{Nodes: results{}, Backups: results{backup}}, engine.Warn, "This config decrypts it: /b/node.tar.gz#etc/enc.yaml"},
	} {
		f := etcdops.Facts{Encryption: c.check, Nodes: []nodeops.NodeFacts{{Node: "a", APIServer: nodeops.APIServerPod}, {Node: "b", APIServer: nodeops.APIServerPod}}}
		f.Encryption.Keys = append(f.Encryption.Keys, key1)
		for i := range f.Encryption.Nodes {
			f.Encryption.Nodes[i].Node = f.Nodes[i].Node
		}
		got := guard.RequireEncryptionKeys(findReference).Evaluate(f, etcdops.Verdict{})
		if text := msg.New("en").S(got.Reason); got.Status != c.status || got.Overridable != (c.status == engine.Block) || !strings.Contains(text, c.want) {
			t.Errorf("%s: got %s: %s", name, got.Status, text)
		}
		if _, installs := f.Encryption.PlanInstallation(); installs != (got.Phrase != "") {
			t.Errorf("%s: the phrase is %q", name, got.Phrase)
		}
		if text := msg.New("ru").S(got.Reason); strings.Contains(text, "<no value>") || strings.Contains(text, "guard.") {
			t.Errorf("%s: in Russian: %s", name, text)
		}
	}
}
