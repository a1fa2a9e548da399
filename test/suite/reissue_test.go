package suite_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// openssl runs that program in a directory.
func openssl(t *testing.T, dir, args string) string {
	t.Helper()
	c := exec.CommandContext(t.Context(), "openssl", strings.Fields(args)...)
	c.Dir = dir
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("openssl %s: %v\n%s", args, err, out)
	}
	return string(out)
}

func overwrite(t *testing.T, file, text string) {
	t.Helper()
	testkit.Must(t, os.WriteFile(file, []byte(text), 0o600))
}

// expectRenewal diagnoses, and fails unless renew is recommended for the nodes and the screen has the texts.
func expectRenewal(t *testing.T, w *labWorld, nodes string, texts ...string) suite.Diagnosis {
	t.Helper()
	d := suite.Diagnose(t, w)
	screen := unwrapped(w.call(t, nil, "diagnose").Stdout)
	if d.Recommended.Procedure != "renew" || strings.Join(d.Recommended.Nodes, " ") != nodes {
		t.Fatalf("recommended %+v\n%s", d.Recommended, screen)
	}
	for _, c := range d.Causes {
		if c.ID == "cert-bad" && !strings.Contains(nodes, c.Node) {
			t.Errorf("%s is blamed\n%s", c.Node, screen)
		}
	}
	for _, text := range texts {
		if !strings.Contains(screen, text) {
			t.Errorf("%q is not named\n%s", text, screen)
		}
	}
	return d
}

// TestCopiedCertificatesAreReissued: two members have the certificates of another machine, and the third rejects them.
func TestCopiedCertificatesAreReissued(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w, c := quickOf(t, "kubeadm"), suite.Case{Fault: "stop", Nodes: []int{1, 2}}
	pki := func(node string) string { return filepath.Join(w.dir, node, "etc/kubernetes/pki/etcd") }
	before := c.Break(t, w)
	made := t.TempDir()
	overwrite(t, made+"/ext", "subjectAltName=IP:192.0.2.11\nextendedKeyUsage=serverAuth,clientAuth\n")
	openssl(t, made, "req -new -newkey rsa:2048 -nodes -keyout c.key -subj /CN=master-1 -out c.csr")
	openssl(t, made, "x509 -req -in c.csr -set_serial 77 -days 365 -extfile ext -out c.crt -CA "+pki("master-1")+"/ca.crt -CAkey "+pki("master-1")+"/ca.key")
	for _, node := range []string{"master-2", "master-3"} {
		for _, file := range []string{"peer.crt", "peer.key", "server.crt", "server.key"} {
			overwrite(t, filepath.Join(pki(node), file), contentOf(t, made+"/c"+filepath.Ext(file)))
		}
	}
	suite.Apply(t, w, nil, suite.Plan(t, w, expectRenewal(t, w, "master-2 master-3", "192.0.2.11")))
	c.Proved(t, w, before)
	if text := openssl(t, pki("master-2"), "x509 -in peer.crt -noout -text"); strings.Contains(text, "192.0.2.11") || strings.Contains(text, "master-1") {
		t.Errorf("the new certificate has names of the wrong one:\n%s", text)
	}
	if contentOf(t, pki("master-2")+"/peer.key") == contentOf(t, made+"/c.key") {
		t.Error("the key is still the other machine's")
	}
}

func TestLostPKIDirectoryIsRebuilt(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w, c := quickOf(t, "kubeadm"), suite.Case{Fault: "stop", Nodes: []int{1}}
	pki := filepath.Join(w.dir, "master-2/etc/kubernetes/pki/etcd")
	before, ca := c.Break(t, w), contentOf(t, pki+"/ca.crt")
	testkit.Must(t, os.RemoveAll(pki))
	suite.Apply(t, w, nil, suite.Plan(t, w, expectRenewal(t, w, "master-2", "ca.crt")))
	c.Proved(t, w, before)
	if contentOf(t, pki+"/ca.crt") != ca || exists(pki+"/ca.key") {
		t.Error("the CA's certificate is another, or its key was copied")
	}
	openssl(t, pki, "verify -CAfile ca.crt healthcheck-client.crt")
}

// TestReissueIsRolledBack: a running member has a wrong CA file, an invalid key and no client certificate.
func TestReissueIsRolledBack(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	ssl := filepath.Join(w.dir, "master-2/etc/ssl/etcd/ssl")
	wrong := map[string]string{"ca.pem": testkit.NewCA(t, testkit.CertSpec{Name: "other", Until: 9000 * time.Hour}).PEM, "member-master-2-key.pem": "no key\n"}
	for file, text := range wrong {
		overwrite(t, filepath.Join(ssl, file), text)
	}
	wrong["member-master-2.pem"] = contentOf(t, ssl+"/member-master-2.pem")
	testkit.Must(t, os.Remove(ssl+"/admin-master-2.pem"))
	suite.Apply(t, w, nil, suite.Plan(t, w, expectRenewal(t, w, "master-2", "ca.pem")))
	if d := suite.Diagnose(t, w); d.State != "healthy" || d.Recommended.Procedure != "none" {
		t.Errorf("state %s, recommended %+v", d.State, d.Recommended)
	}
	if a := w.call(t, nil, "rollback", w.last(t, "renew").ID, "--confirm", w.Cluster()); a.Exit != 0 {
		t.Fatalf("rollback: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	for file, text := range wrong {
		if contentOf(t, filepath.Join(ssl, file)) != text {
			t.Errorf("%s is not as it was", file)
		}
	}
	if exists(ssl + "/admin-master-2.pem") {
		t.Error("a file that was missing is still there")
	}
}

// TestKubernetesCertsAreReissued runs a real API server, whose other certificates have expired. The run ends well only
// once kubectl has called it.
func TestKubernetesCertsAreReissued(t *testing.T) {
	labtest.OnlyMore(t)
	server, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), "kube-apiserver"))
	if err != nil {
		t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
	}
	t.Setenv("PATH", filepath.Dir(server)+string(os.PathListSeparator)+os.Getenv("PATH"))
	w := quickOf(t, "kubeadm", "--nodes", "1")
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	testkit.Must(t, w.Break(ctx, "year-passed"))
	pki := filepath.Join(w.dir, "master-1/etc/kubernetes/pki")
	testkit.Must(t, os.Remove(pki+"/apiserver.crt"))
	overwrite(t, pki+"/apiserver-kubelet-client.key", contentOf(t, pki+"/front-proxy-client.key"))
	var renewal suite.Diagnosis
	renewal.Recommended.Procedure, renewal.Recommended.Nodes = "renew", w.Nodes()
	suite.Apply(t, w, nil, suite.Plan(t, w, renewal))
	if openssl(t, pki, "x509 -in apiserver-kubelet-client.crt -noout -pubkey") != openssl(t, pki, "pkey -in apiserver-kubelet-client.key -pubout") {
		t.Error("the kubelets' client has no key pair")
	}
	openssl(t, pki, "verify -CAfile ca.crt -verify_ip 10.96.0.1 -verify_hostname kubernetes.default.svc.cluster.local apiserver.crt")
}
