package snapshotbrowser

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

func TestSecretValuesAreMasked(t *testing.T) {
	for _, fields := range []string{
		`"data":{"password":"hunter2"}`, `"stringData":{"password":"hunter2"}`, `"data":"hunter2"`,
		`"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"hunter2"}}`,
	} {
		for _, reveal := range []bool{false, true} {
			m, err := formatObject(kubeobject.Object{Kind: "Secret"}, []byte(`{"kind":"Secret",`+fields+`}`), reveal)
			if err != nil || !m.Secret || strings.Contains(m.YAML, "hunter2") != reveal {
				t.Errorf("reveal %t: %+v, %v", reveal, m, err)
			}
		}
	}
}

func TestOnlyIntactCopiesOnDifferentNodesAreMerged(t *testing.T) {
	file := func(node, path string, revision int64, condition etcddb.Condition) etcdops.Copy {
		return etcdops.Copy{Copy: etcddb.Copy{Node: node, Kind: etcddb.Snapshot, Path: path, Revision: revision, Condition: condition}}
	}
	live, compared, untrusted := file("m1", "", 9, etcddb.Whole), file("m2", "/a", 7, etcddb.Whole), file("m3", "/u", 7, etcddb.Whole)
	live.Kind, live.Reference = etcddb.Member, true
	compared.To.Line, compared.Instead = etcddb.Older, objects.Counts{Added: 3, Removed: 1}
	untrusted.Doubt.Reason = "owner"
	var facts etcdops.Facts
	facts.Copies.List = []etcdops.Copy{
		live, file("m1", "/a", 7, etcddb.Whole), compared, untrusted, file("m3", "/b", 5, etcddb.Whole),
		file("m1", "/c", 0, etcddb.Unread), file("m2", "/c", 0, etcddb.Unread),
	}
	var rows []string
	for _, s := range groupCopies(facts, []etcdops.Copy{file("", "/local", 7, etcddb.Whole)}) {
		var names []string
		for _, f := range s.Files {
			names = append(names, f.Name())
		}
		rows = append(rows, strings.Join(names, "+"))
		if merged := len(names) > 1; (s.Since != nil) != merged || merged && *s.Since != (objects.Counts{Removed: 3, Added: 1}) {
			t.Errorf("%v: changes since it are %+v", names, s.Since)
		}
	}
	if got, want := strings.Join(rows, " "), "/local m1:/a+m2:/a m3:/b m3:/u m1:/c m2:/c"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestChangesAreBoundedAndKeepDeletions(t *testing.T) {
	c := listChanges(objects.Difference{Changed: make([]kubeobject.Object, snapshotview.MaxChanges), Added: make([]kubeobject.Object, 2), Removed: make([]kubeobject.Object, 3)})
	if len(c.List) != snapshotview.MaxChanges || c.Omitted != 5 || c.List[2].Type != snapshotview.Deleted || c.Counts.Added != 2 {
		t.Errorf("%d listed, %d omitted, %+v", len(c.List), c.Omitted, c.Counts)
	}
}

func TestFileNameIsSafe(t *testing.T) {
	got := nameFile(kubeobject.Object{Kind: ".x", Namespace: "../..", Name: "a b\n$(c)" + strings.Repeat("n", 300)})
	if !strings.HasPrefix(got, "x-..-..-a-b-c-n") || len(got) > 110 {
		t.Errorf("got %q", got)
	}
}

func TestNewestBackupComesFirst(t *testing.T) {
	var facts etcdops.Facts
	add := func(path string, kind etcddb.Kind, minute int, descent etcddb.Descent) *etcdops.Copy {
		at := time.Date(2026, 12, 1, 11, minute, 0, 0, time.UTC)
		c := etcdops.Copy{Copy: etcddb.Copy{Node: "m1", Kind: kind, Path: path, Condition: etcddb.Whole, Revision: int64(minute), Modified: at}}
		c.Descent = descent
		facts.Copies.List = append(facts.Copies.List, c)
		return &facts.Copies.List[len(facts.Copies.List)-1]
	}
	add("empty", etcddb.Aside, 59, "").Empty = true
	add("renamed", etcddb.Aside, 58, "")
	add("51", etcddb.Snapshot, 51, etcddb.OfAncestor)
	add("52", etcddb.Snapshot, 52, etcddb.OfOther)
	add("53", etcddb.Snapshot, 53, "")
	var got []string
	for _, s := range groupCopies(facts, nil) {
		got = append(got, s.Copy.Path)
	}
	if strings.Join(got, " ") != "53 52 51 renamed empty" {
		t.Error(got)
	}
}
