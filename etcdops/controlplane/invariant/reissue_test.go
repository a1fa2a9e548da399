package invariant_test

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
)

// serve gives the facts a healthy etcd, and API servers that still run with the files that they have loaded.
func serve(f *etcdops.Facts) {
	f.MembersFrom = etcdops.FromLinearizable
	for i := range f.Nodes {
		n, id := &f.Nodes[i], fmt.Sprint("a", i)
		f.Members[i].ID, f.Members[i].Name = id, n.Node
		n.Service.State, n.Host.Kubeadm = nodeops.ServiceRunning, "/usr/bin/kubeadm"
		n.Endpoint = nodeops.EndpointFacts{Asked: true, Answers: true, Healthy: true, ClusterID: "c1", MemberID: id, LeaderID: "a0", Revision: 9000}
		plane := &f.ControlPlane.Nodes[i]
		plane.Ready, plane.Read = controlplane.Reply{Status: 200}, controlplane.Reply{Status: 200}
		// The fixture's certificates are valid for ten days, which would make all of them due.
		for j := range plane.Certs {
			if c := &plane.Certs[j]; !c.NotAfter.IsZero() {
				c.NotAfter = c.NotAfter.AddDate(1, 0, 0)
			}
		}
	}
}

// addServingName signs a node's apiserver.crt again, with one more name.
func addServingName(t *testing.T, own files, host string) {
	t.Helper()
	const pki = kube + "pki/"
	ca, err := tls.X509KeyPair([]byte(own[pki+"ca.crt"]), []byte(own[pki+"ca.key"]))
	testkit.Must(t, err)
	old, err := tls.X509KeyPair([]byte(own[pki+"apiserver.crt"]), []byte(own[pki+"apiserver.key"]))
	testkit.Must(t, err)
	if ip := net.ParseIP(host); ip != nil {
		old.Leaf.IPAddresses = append(old.Leaf.IPAddresses, ip)
	} else {
		old.Leaf.DNSNames = append(old.Leaf.DNSNames, host)
	}
	der, err := x509.CreateCertificate(rand.Reader, old.Leaf, ca.Leaf, old.Leaf.PublicKey, ca.PrivateKey)
	testkit.Must(t, err)
	own[pki+"apiserver.crt"] = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

// TestRenewFollowsTheBlame: renew is recommended for a blamed certificate only where a new one ends the fault.
func TestRenewFollowsTheBlame(t *testing.T) {
	const pki, manifest = kube + "pki/", kube + "manifests/kube-apiserver.yaml"
	for title, c := range map[string]struct {
		spoil func(own, peer files)
		want  string
	}{
		"another node's pair": {
			func(own, peer files) {
				own[pki+"apiserver.crt"], own[pki+"apiserver.key"] = peer[pki+"apiserver.crt"], peer[pki+"apiserver.key"]
			},
			"apiserver by kube2 for [CN=kube-apiserver] [10.78.0.1 10.78.0.12 10.80.0.1 127.0.0.1 kube2 kubernetes kubernetes.default " +
				"kubernetes.default.svc kubernetes.default.svc.cluster.local]",
		},
		"a lost key keeps the certSANs": {
			func(own, _ files) {
				addServingName(t, own, "api.example")
				delete(own, pki+"apiserver.key")
			},
			"apiserver by kube2 for [CN=kube-apiserver] [10.78.0.1 10.78.0.12 10.80.0.1 127.0.0.1 api.example kube2 kubernetes kubernetes.default " +
				"kubernetes.default.svc kubernetes.default.svc.cluster.local]",
		},
		"an empty key": {
			func(own, _ files) { own[pki+"apiserver-etcd-client.key"] = "" }, "apiserver-etcd-client by kube2 for [CN=kube-apiserver-etcd-client] []",
		},
		"a sibling's certificate": {
			func(own, _ files) { own[pki+"apiserver-kubelet-client.crt"] = own[pki+"front-proxy-client.crt"] },
			"apiserver-kubelet-client by kube2 for [CN=kube-apiserver-kubelet-client] []",
		},
		"missing with its CA's key": {
			func(own, _ files) {
				delete(own, pki+"front-proxy-client.crt")
				delete(own, pki+"front-proxy-ca.key")
			},
			"front-proxy-client by kube1 for [CN=front-proxy-client] []",
		},
		"a flag with a wrong path": {func(own, _ files) {
			own[manifest] = strings.Replace(own[manifest], "apiserver.crt", "apiserver.pem", 1)
		}, ""},
		"a flag with a sibling's key": {
			func(own, _ files) {
				own[manifest] = strings.Replace(own[manifest], "pki/apiserver.key", "pki/front-proxy-client.key", 1)
			}, "",
		},
		"a wrong CA": {func(own, _ files) { own[pki+"ca.crt"] = own[pki+"etcd/ca.crt"] }, ""},
	} {
		t.Run(title, func(t *testing.T) {
			nodes := newCluster(t, testkit.PKCS8)
			c.spoil(nodes[1], nodes[0])
			f := newFacts([]controlplane.Node{probe(t, 0, nodes[0]), probe(t, 1, nodes[1]), probe(t, 2, nodes[2])})
			serve(&f)
			v := diagnosis.Diagnose(f)
			var got []string
			for _, n := range planecheck.PlanRenewal(f, v, []string{name(0), name(1), name(2)}).Nodes {
				for _, r := range n.Reissues {
					got = append(got, fmt.Sprintf("%s by %s for %v %v", r.Spec.Use, r.Signer, r.Spec.Subject, r.Spec.SANs))
				}
			}
			if strings.Join(got, "; ") != c.want {
				t.Errorf("reissued %q, want %q", got, c.want)
			}
			renews := v.Recommended.Procedure == nodeops.ProcedureRenew && slices.Equal(v.Recommended.Nodes, []string{name(1)})
			if renews != (c.want != "") {
				t.Errorf("recommended %+v, because of %+v", v.Recommended, v.Causes)
			}
		})
	}
}
