package invariant_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/test/testkit"
)

func listCorrections(t *testing.T, own files) (all []invariant.Correction) {
	t.Helper()
	for _, f := range invariant.Check(newFacts([]controlplane.Node{probe(t, 0, own)}), true).Culprits {
		if f.Correction.New != "" {
			all = append(all, f.Correction)
		}
	}
	return all
}

// A node without peers gets back the very file that it had before the edit.
func TestCorrectionUndoesTheEdit(t *testing.T) {
	t.Parallel()
	intact := newCluster(t, testkit.SEC1)[0]
	for _, m := range append([]mutation{
		edit("manifests/etcd.yaml", "--advertise-client-urls", `--advertise-client-urls=\S+`, "--advertise-client-urls=https://10.78.0.99:2379"),
		edit("manifests/etcd.yaml", "--listen-client-urls", `(--listen-client-urls=\S+):2379`, "${2}:12379"),
	}, edits...) {
		if !strings.Contains(m.blamed, " --") || strings.Contains(m.name, "ROOT/opt") || strings.HasSuffix(m.blamed, "--advertise-address") {
			continue
		}
		own := maps.Clone(intact)
		m.apply(own)
		corrections := listCorrections(t, own)
		for _, c := range corrections {
			text := strings.ReplaceAll(own[c.File], "ROOT/", "/")
			own[c.File] = strings.ReplaceAll(strings.Replace(text, c.Setting+"="+c.Old, c.Setting+"="+c.New, 1), kube, "ROOT"+kube)
		}
		if !maps.Equal(own, intact) {
			t.Errorf("%s is not undone by %+v", m.name, corrections)
		}
	}
}

func TestWhatMayBeIntendedIsNotCorrected(t *testing.T) {
	t.Parallel()
	intact := newCluster(t, testkit.SEC1)[0]
	for _, m := range []mutation{
		{name: "remove sa.key", apply: func(f files) { delete(f, kube+"pki/sa.key") }},
		{name: "remove scheduler.conf", apply: func(f files) { delete(f, kube+"scheduler.conf") }},
		edit("manifests/kube-apiserver.yaml", "--client-ca-file", `(--client-ca-file=\S+)ca.crt`, "${2}corporate.crt"),
		edit("manifests/kube-apiserver.yaml", "--service-account-key-file", "sa.pub", "sa2.pub"),
		edit("manifests/kube-apiserver.yaml", "--advertise-address", `--advertise-address=\S+`, "--advertise-address=10.78.0.99"),
		edit("manifests/kube-apiserver.yaml", "livenessProbe", "port: (6443|probe-port)", "port: 6444"),
	} {
		own := maps.Clone(intact)
		m.apply(own)
		if corrections := listCorrections(t, own); len(corrections) > 0 {
			t.Errorf("%s: %+v", m.name, corrections)
		}
	}
}
