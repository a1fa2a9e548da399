package suite_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestWrongAdvertisedClientURLs gives every member another kind of wrong URL. etcd keeps its quorum, so nothing may
// replace the cluster, and repairs must still reach each member.
func TestWrongAdvertisedClientURLs(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	before, err := w.Keys(t.Context(), "master-1")
	if err != nil {
		t.Fatal(err)
	}
	right := map[string]string{}
	for _, node := range w.Nodes() {
		env, err := suite.Settings(w.settings(node))
		if err != nil {
			t.Fatal(err)
		}
		right[node] = env["ETCD_ADVERTISE_CLIENT_URLS"]
	}
	w.advertise(t, map[string]string{
		"master-1": "https://127.0.0.1:0",
		"master-2": right["master-1"],
		"master-3": strings.Replace(right["master-3"], "https:", "http:", 1),
	})

	d := suite.Diagnose(t, w)
	if d.State != "healthy" || d.Recommended.Procedure != "fix-cause" || !slices.Equal(listMisconfigured(d), w.Nodes()) {
		t.Fatalf("want three healthy members with a wrong config, got %+v", d)
	}
	for _, m := range d.Members {
		if m.Hash == "" {
			t.Errorf("the data of %s was not compared", m.Node)
		}
	}
	refuses(t, w, "plan", "salvage")
	plan := filepath.Join(t.TempDir(), "plan.json")
	w.mustRun(t, "plan", "defrag", "--out", plan)
	suite.Apply(t, w, nil, plan)

	// The wrong URLs neither block the recommended rejoin and salvage, nor hide the members that these start.
	for _, fault := range []string{"wipe-data", "lose-quorum"} {
		if err := w.Break(t.Context(), fault); err != nil {
			t.Fatal(err)
		}
		suite.Apply(t, w, nil, suite.Plan(t, w, suite.Diagnose(t, w)))
	}

	w.advertise(t, right)
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(listMisconfigured(d)) > 0 {
		t.Errorf("after the correction: %+v", d)
	}
	suite.Kept(t, w, w.Nodes(), before)
}

// TestEditedURLs edits the URLs of a running cluster, so that no config tells where it listens.
func TestEditedURLs(t *testing.T) {
	t.Parallel()
	w := quick(t)
	for _, edit := range []string{
		`/_CLIENT_URLS=/s|127.0.0.1|[::1]|g`,
		`/_CLIENT_URLS=/s|=.*|=https://127.0.0.1:0|`,
		`/_URLS=/s|127.0.0.1|[::1]|g`,
	} {
		for _, node := range w.Nodes() {
			w.ssh(t, node, `sed -i.bak '`+edit+`' `+w.settings(node))
		}
		d := suite.Diagnose(t, w)
		if d.State != "healthy" || d.Recommended.Procedure != "fix-cause" || !slices.Equal(listMisconfigured(d), w.Nodes()) {
			t.Errorf("%s: want three healthy members with a wrong config, got %+v", edit, d)
		}
		if out := string(w.Novatui(t.Context(), nil, "diagnose").Stdout); strings.Contains(out, "member update") || !strings.Contains(out, "without a restart") {
			t.Errorf("%s:\n%s", edit, out)
		}
		refuses(t, w, "plan", "salvage")
		for _, node := range w.Nodes() {
			w.ssh(t, node, "mv "+w.settings(node)+".bak "+w.settings(node))
		}
	}
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Causes) > 0 {
		t.Errorf("after the edits were undone: %+v", d)
	}
}

// TestUnqueriedClusterIsNotReplaced leaves a running cluster with configs by which no query succeeds.
func TestUnqueriedClusterIsNotReplaced(t *testing.T) {
	t.Parallel()
	w := quick(t)
	archive, _, err := w.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, edit := range []string{
		`/_CLIENT_URLS=/s|https:|http:|g`,
		`/^ETCD.*\(CACERT\|CA_FILE\)=/d`,
	} {
		for _, node := range w.Nodes() {
			w.ssh(t, node, `sed -i.bak '`+edit+`' `+w.settings(node))
		}
		d := suite.Diagnose(t, w)
		if out := string(w.Novatui(t.Context(), nil, "diagnose").Stdout); d.State != "unknown" || strings.Contains(out, "uorum lost") || strings.Contains(out, "Writes fail") ||
			!slices.Contains([]string{"none", "fix-cause"}, d.Recommended.Procedure) {
			t.Errorf("%s: %s, recommended %s:\n%s", edit, d.State, d.Recommended.Procedure, out)
		}
		for _, args := range [][]string{{"plan", "salvage"}, {"plan", "restore", "--snapshot", archive}} {
			if a := refuses(t, w, args...); !strings.Contains(string(a.Stderr), "the cluster may have quorum") {
				t.Errorf("%s: %q is refused for another reason: %s", edit, args, a.Stderr)
			}
		}
		for _, node := range w.Nodes() {
			w.ssh(t, node, "mv "+w.settings(node)+".bak "+w.settings(node))
		}
	}
}

// advertise restarts the members one at a time with other advertised client URLs.
func (w *labWorld) advertise(t *testing.T, urls map[string]string) {
	t.Helper()
	for _, node := range slices.Sorted(maps.Keys(urls)) {
		w.ssh(t, node, `sed -i.bak 's|^\(ETCD_ADVERTISE_CLIENT_URLS=\).*|\1`+urls[node]+"|' "+w.settings(node)+" && systemctl restart etcd")
	}
}

func listMisconfigured(d suite.Diagnosis) (nodes []string) {
	for _, c := range d.Causes {
		if c.ID == "bad-config" {
			nodes = append(nodes, c.Node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
