package output

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
)

// The longest values that a real cluster is likely to have.
const (
	longNode   = "ip-10-128-201-117.eu-central-1.compute.internal"
	longPath   = "/opt/backup/etcd/etcd_snapshot_nova-v7.1.0_k8s-v1.31.14_2026-06-11_040000.db.tar.gz"
	longObject = "prometheus-kube-prometheus-stack-prometheus-rulefiles-0-with-a-generated-suffix-7d9f8c6b5d"
	longSpace  = "openshift-kube-storage-version-migrator-operator"
)

var taken = time.Date(2026, 6, 11, 4, 0, 0, 0, time.UTC)

func newLongSnapshots(reference etcddb.Kind) []ListedSnapshot {
	list := []ListedSnapshot{{Copy: etcdops.Copy{Reference: true, Copy: etcddb.Copy{Node: longNode, Kind: reference, Condition: etcddb.Whole, Modified: taken}}}}
	for _, condition := range []etcddb.Condition{etcddb.Whole, etcddb.Torn, etcddb.Damaged, etcddb.Growing, etcddb.Unreadable, etcddb.Unread} {
		list = append(list, ListedSnapshot{Copy: etcdops.Copy{Copy: etcddb.Copy{
			Node: longNode, Kind: etcddb.Snapshot, Path: longPath, Condition: condition, Modified: taken, SizeBytes: 1_200_000_000,
			Revision: 48_211_904, Keys: 310_000, Sealed: []etcddb.Sealed{{Key: "key-2026-06"}}, Beside: etcddb.Beside{Masters: 3},
		}}})
	}
	list[1].To.Line, list[1].Instead = etcddb.Same, objects.Counts{Added: 610, Changed: 1900, Removed: 204}
	return list
}

func addTokens(list []ListedSnapshot) []ListedSnapshot {
	list[1].Token, list[2].Token = distro.TokenMismatch, distro.TokenUnknown
	return list
}

func newLongDiagnosis() Diagnosis {
	member := memberJSON{
		Node: longNode, Name: longNode, ID: "d5f42476a1b2c3d4", State: "healthy", Healthy: true, Leader: true, Version: "3.5.21", RaftTerm: 14,
		RaftApplied: 948_211_904, Revision: 848_211_904, DBSizeBytes: 1_200_000_000, DBInUseBytes: 900_000_000, Hash: "3123456789",
	}
	diverged := member
	diverged.State = string(nodeops.StateInconsistent)
	node := etcdops.KubernetesNode{Node: longNode, Layers: map[etcdops.Layer]etcdops.Claim{}}
	for _, layer := range etcdops.Layers() {
		node.Layers[layer] = etcdops.ClaimFailing
	}
	node.Layers[etcdops.Layers()[0]], node.Layers[etcdops.Layers()[1]] = etcdops.ClaimWorking, etcdops.ClaimWorking
	return Diagnosis{
		Members: []memberJSON{member, diverged, {ID: "8e9e05c52164694d", State: "unstarted"}}, Recommended: recommendedJSON{Procedure: "none"},
		Kubernetes: etcdops.KubernetesVerdict{Nodes: []etcdops.KubernetesNode{node}},
		Snapshots:  []snapshotOnNode{{Node: longNode, Path: longPath, Taken: taken, SizeBytes: 120_000_000}},
	}
}

func writeLongObjects(c Console, namespace string) error {
	x := etcddb.Index{Changes: []etcddb.Change{{Revision: 2, Key: "/registry/monitoring.coreos.com/prometheusrules/" + longSpace + "/" + longObject}}}
	for i := range 6 {
		x.Changes = append(x.Changes, etcddb.Change{Revision: int64(3 + i), Key: fmt.Sprintf("/registry/pods/%s-%d/a", longSpace, i)})
	}
	return c.WriteObjects("a.db", namespace, x.KeyList(), objects.All(x.KeyList(), namespace))
}

// printWith returns what write prints to Stdout.
func printWith(t *testing.T, c Console, write func(Console) error) string {
	t.Helper()
	var b strings.Builder
	c.Stdout, c.Stderr = &b, io.Discard
	if err := write(c); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestTablesFit: every table stays a table within 80 and 120 columns. What is cut for that is whole in a pipe and with
// -o wide, and the output says so.
func TestTablesFit(t *testing.T) {
	object := []kubeobject.Object{{Kind: "ValidatingAdmissionPolicyBinding", Namespace: longSpace, Name: longObject}}
	run := Run{ID: "20261103-140314-readdress-00aa", Cluster: longNode, Started: taken, Overtaken: true, Done: 12, Left: 10}
	for name, c := range map[string]struct {
		write func(Console) error
		whole string
	}{
		"diagnose":        {func(c Console) error { return c.WriteDiagnosis(newLongDiagnosis()) }, longNode + ":" + longPath},
		"list, live":      {func(c Console) error { return c.WriteSnapshots(newLongSnapshots(etcddb.Member)) }, longPath},
		"list, no member": {func(c Console) error { return c.WriteSnapshots(newLongSnapshots(etcddb.Data)) }, longPath},
		"list, K3s":       {func(c Console) error { return c.WriteSnapshots(addTokens(newLongSnapshots(etcddb.Member))) }, longPath},
		"show":            {func(c Console) error { return writeLongObjects(c, "") }, longSpace + "-3"},
		"show -n":         {func(c Console) error { return writeLongObjects(c, longSpace) }, longObject},
		"diff":            {func(c Console) error { return c.WriteChanges(objects.Difference{Removed: object, Added: object}) }, longObject},
		"runs":            {func(c Console) error { return c.WriteRuns([]Run{run}, RunNames{}) }, longNode},
	} {
		for _, lang := range msg.Languages {
			t.Run(name+"/"+lang, func(t *testing.T) {
				pr := msg.New(lang)
				piped, wide := printWith(t, Console{Printer: pr}, c.write), printWith(t, Console{Printer: pr, Columns: 80, Wide: true}, c.write)
				if !strings.Contains(piped, c.whole) || !strings.Contains(wide, c.whole) || strings.Contains(piped+wide, "-o wide") || strings.Contains(wide, "…") {
					t.Errorf("something is cut in a pipe or with -o wide:\n%s\n%s", piped, wide)
				}
				for _, width := range []int{80, 120} {
					got := printWith(t, Console{Printer: pr, Columns: width}, c.write)
					t.Logf("%d columns:\n%s", width, got)
					for line := range strings.SplitSeq(got, "\n") {
						if text.Width(line) > width || strings.HasSuffix(line, " ") {
							t.Errorf("a line has %d of %d columns, or ends with a space: %q", text.Width(line), width, line)
						}
					}
					if !strings.Contains(got, c.whole) && !strings.Contains(got, "-o wide") {
						t.Errorf("%d columns: a value is cut without a hint", width)
					}
					const hintLines = 5
					if strings.Count(got, "\n") > strings.Count(piped, "\n")+hintLines {
						t.Errorf("%d columns: it is no table any more", width)
					}
				}
			})
		}
	}
}

// TestSnapshotsSayWhatTheyAreComparedWith: the header says LIVE only if a member serves.
func TestSnapshotsSayWhatTheyAreComparedWith(t *testing.T) {
	local := []ListedSnapshot{{Copy: etcdops.Copy{Copy: etcddb.Copy{Path: "a.db", Condition: etcddb.Whole, Modified: taken}}}}
	for want, list := range map[string][]ListedSnapshot{
		"STATUS VS LIVE NEEDS KEY NOVA KUBERNETES": newLongSnapshots(etcddb.Member),
		"STATUS VS NEWEST":                         newLongSnapshots(etcddb.Data),
		"intact +204 ~1900 -610":                   newLongSnapshots(etcddb.Member),
		"AS OF SNAPSHOT SIZE STATUS 2026":          local,
	} {
		got := printWith(t, Console{Printer: msg.New("en")}, func(c Console) error { return c.WriteSnapshots(list) })
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

// TestChangesAreBoundedOnlyInATerminal also checks the marks, and that deletions come first.
func TestChangesAreBoundedOnlyInATerminal(t *testing.T) {
	one := []kubeobject.Object{{Kind: "Pod", Namespace: "shop", Name: "web"}}
	d := objects.Difference{Removed: one, Added: one}
	for range maxRows {
		d.Changed = append(d.Changed, one...)
	}
	pr := msg.New("en")
	for _, c := range []struct {
		console Console
		rows    int
	}{{Console{Printer: pr}, maxRows + 2}, {Console{Printer: pr, Columns: 80}, maxRows}, {Console{Printer: pr, Columns: 80, Wide: true}, maxRows + 2}} {
		got := printWith(t, c.console, func(c Console) error { return c.WriteChanges(d) })
		const top = "CHANGE      KIND   NAMESPACE   NAME\n- deleted   Pod    shop        web\n+ added     Pod    shop        web\n~ changed "
		if !strings.HasPrefix(got, top) || strings.Count(got, "\n") != 1+c.rows {
			t.Errorf("want %d rows, got\n%s", c.rows, got)
		}
	}
}
