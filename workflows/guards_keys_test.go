package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
)

// TestEncryptionKeys: data that the API servers could not read are restored only when a phrase is typed.
func TestEncryptionKeys(t *testing.T) {
	const id = "guard.encryption-keys."
	sealed := []etcddb.Sealed{{Provider: "aescbc", Key: "march", Objects: 41}}
	for name, c := range map[string]struct {
		sealed []etcddb.Sealed
		file   string
		keys   []string
		result engine.GuardResult
		reason string
	}{
		"nothing is encrypted": {nil, "/enc.yaml", []string{"june"}, engine.Pass, id + "open"},
		"the name is there":    {sealed, "/enc.yaml", []string{"june", "march"}, engine.Warn, id + "names-only"},
		"another one is":       {sealed, "/enc.yaml", []string{"june"}, engine.Block, id + "missing"},
		"no configuration":     {sealed, "", nil, engine.Block, id + "unset"},
		"unreadable":           {sealed, "/enc.yaml", nil, engine.Warn, id + "unread"},
	} {
		t.Run(name, func(t *testing.T) {
			f, _ := factsOf(3)
			for i := range f.Nodes {
				f.Nodes[i].APIEtcd, f.Nodes[i].KeyFile, f.Nodes[i].KeyNames = []string{"https://127.0.0.1:2379"}, c.file, c.keys
			}
			data := func(etcdops.Facts) (etcdops.Copy, bool) {
				return etcdops.Copy{Copy: etcddb.Copy{Kind: etcddb.Snapshot, Condition: etcddb.Whole, Sealed: c.sealed}}, true
			}
			if said := guard.RequireEncryptionKeys(data).Evaluate(f, etcdops.Verdict{}); said.Status != c.result || said.Reason.ID != c.reason {
				t.Errorf("it says %+v", said)
			}
		})
	}
}
