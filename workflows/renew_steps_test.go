package workflows

import (
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/planning"
)

// TestCertificateIsSignedWhereTheKeyLies: private keys stay on their nodes.
func TestCertificateIsSignedWhereTheKeyLies(t *testing.T) {
	f, v := factsOf(3)
	withCerts(&f, f.CollectedAt.Add(-time.Hour))
	pl := newPlanner(noSite{}, planning.Stored{Facts: f, Verdict: v}, planning.Request{Procedure: nodeops.ProcedureRenew, Tag: "20261103-140314"})
	signer, a, ok := f.AuthorityFor("master-2", "peer")
	if !ok || signer != "master-1" {
		t.Fatalf("the authority is on %q, %t", signer, ok)
	}
	spec, ok := pl.Host("master-2").Certs().Of("peer")
	if !ok {
		t.Fatal("nothing is known of the certificate")
	}
	s := pl.Certs.Issue("master-2", spec, signer, a)
	var on []string
	for _, c := range s.Commands {
		name, _, _ := script.Of(c.Command)
		on = append(on, name+" "+c.Node)
	}
	if want := []string{"cert-request.sh master-2", "cert-sign.sh master-1", "cert-place.sh master-2"}; !slices.Equal(on, want) || pl.Err() != nil {
		t.Errorf("%q %v, want %q", on, pl.Err(), want)
	}
}

func renewOf(nodes ...string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRenew, Nodes: nodes}
}

// withKubeadmCerts gives the nodes certificates, keys and the program of kubeadm.
func withKubeadmCerts(f *etcdops.Facts, until time.Time) {
	withCerts(f, until)
	pki := "/etc/kubernetes/pki/"
	for i := range f.Nodes {
		n := &f.Nodes[i]
		n.Host.Kubeadm = "/usr/bin/kubeadm"
		for j := range n.Certs {
			c := &n.Certs[j]
			if name := map[string]string{"server": "etcd/server", "peer": "etcd/peer", "client": "etcd/healthcheck-client"}[c.Use]; name != "" {
				c.Path, c.Key = pki+name+".crt", pki+name+".key"
			} else {
				c.Path = pki + "etcd/ca.crt"
			}
		}
		api := n.Certs[0]
		api.Use, api.Path, api.Key = "api", pki+"apiserver-etcd-client.crt", pki+"apiserver-etcd-client.key"
		n.Certs = append(n.Certs, api)
		n.Authorities = []nodeops.AuthorityFacts{{Key: pki + "etcd/ca.key", ID: "id", CA: pki + "etcd/ca.crt", N: 1, NotAfter: until.AddDate(9, 0, 0)}}
	}
}

// TestRenewalIsTheSameAMinuteLater: between a plan and its start time passes, and services that
// cannot become ready are started again.
func TestRenewalIsTheSameAMinuteLater(t *testing.T) {
	f, v := factsOf(3)
	withCerts(&f, f.CollectedAt.Add(-time.Hour))
	for i := range f.Nodes {
		down(&f, &v, i, etcdops.Cause{ID: "cert-expired", Confidence: etcdops.Certain, Outside: true})
	}
	p := mustBuild(t, noSite{}, f, v, renewOf("master-1", "master-3"))
	f.CollectedAt = f.CollectedAt.Add(time.Minute)
	f.Nodes[0].Service.State, f.Nodes[2].Service.State = nodeops.ServiceStarting, nodeops.ServiceRetrying
	if _, err := Reapply(t.Context(), noSite{}, f, v, p, nil); err != nil {
		t.Error(err)
	}
}
