package snapshotbrowser

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

func TestVersionStore(t *testing.T) {
	dir := t.TempDir()
	store, err := newVersionStore(dir, &keyring.Keyring{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	namespace, secret := kubeobject.Object{Kind: "Namespace", Name: "shop"}, kubeobject.Object{Kind: "Secret", Namespace: "shop", Name: "db"}
	store.add(replay.Version{Object: namespace, Event: replay.Original, Revision: 2})
	store.add(replay.Version{Object: namespace, Event: replay.Deleted, Revision: 500})
	for revision := range int64(300) {
		value := fmt.Appendf(nil, `{"kind":"Secret","data":{"password":"hunter%d"}}`, revision)
		store.add(replay.Version{Object: secret, Event: replay.Modified, Revision: 11 + revision, Value: value})
	}
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		t.Errorf("the versions are in a file with a name: %v", files)
	}
	if got := fmt.Sprint(store.compareEnds()); got != "{[Namespace shop] [] [Secret shop/db]}" {
		t.Errorf("the changes are %s", got)
	}
	if v := store.listVersions(namespace, 10, 600)[1]; v.Event != snapshotview.EventOriginal || v.Until != 499 {
		t.Errorf("the namespace is not read with its last contents: %+v", v)
	}
	versions := store.listVersions(secret, 10, 600)
	if len(versions) != snapshotview.MaxVersions {
		t.Errorf("%d versions are kept", len(versions))
	}
	for _, reveal := range []bool{false, true} {
		m, err := store.ReadVersion(t.Context(), secret, versions[1], reveal)
		if err != nil || !m.Secret || strings.Contains(m.YAML, "hunter298") != reveal {
			t.Errorf("reveal %t: %+v, %v", reveal, m, err)
		}
	}
}
