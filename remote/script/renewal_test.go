package script_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

const (
	day      = 24 * time.Hour
	year     = 365 * day
	backdate = 5 * time.Minute
)

// realKubeadm is kubeadm with a directory of certificates.
type realKubeadm struct{ program, pki string }

func findKubeadm(t *testing.T) realKubeadm {
	t.Helper()
	program, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), "kubeadm"))
	if err != nil {
		t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
	}
	return realKubeadm{program, t.TempDir()}
}

// issue has kubeadm create the CA and the API server's certificate, as `kubeadm init` does.
func (k realKubeadm) issue(t *testing.T, algorithm string, lifetime time.Duration) {
	t.Helper()
	config := filepath.Join(t.TempDir(), "kubeadm.yaml")
	scripttest.Write(t, config, fmt.Sprintf(`apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: m1, criSocket: "unix:///none"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.0
certificatesDir: %q
encryptionAlgorithm: %s
certificateValidityPeriod: %s
`, k.pki, algorithm, lifetime))
	for _, phase := range []string{"ca", "apiserver"} {
		if out, err := exec.CommandContext(t.Context(), k.program, "init", "phase", "certs", phase, "--config", config).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
}

func (k realKubeadm) renew(t *testing.T, shell []string) *x509.Certificate {
	t.Helper()
	cert, key := k.pki+"/apiserver.crt", k.pki+"/apiserver.key"
	if _, said, status := scripttest.Run(shell, "", "cert-kubeadm.sh", k.program, "apiserver", k.pki, cert, key, "tag", "/dev/null"); status != 0 {
		t.Fatalf("status %d: %s", status, said)
	}
	pair, err := tls.LoadX509KeyPair(cert, key)
	testkit.Must(t, err)
	return pair.Leaf
}

func nameKeyType(public any) string {
	switch key := public.(type) {
	case *rsa.PublicKey:
		return fmt.Sprint("RSA-", key.N.BitLen())
	case *ecdsa.PublicKey:
		return fmt.Sprint("ECDSA-P", key.Params().BitSize)
	}
	return fmt.Sprintf("%T", public)
}

func TestRenewalWithoutAPIKeepsKeyTypeAndLifetime(t *testing.T) {
	t.Parallel()
	for algorithm, lifetime := range map[string]time.Duration{"ECDSA-P256": 5 * year, "ECDSA-P384": 7 * day, "RSA-3072": 90 * day, "RSA-2048": year} {
		k := findKubeadm(t)
		k.issue(t, algorithm, lifetime)
		for _, shell := range scripttest.Shells(t) { // Each renewal starts from the last, so a drift would add up.
			c := k.renew(t, shell)
			if got, valid := nameKeyType(c.PublicKey), c.NotAfter.Sub(c.NotBefore)-backdate; got != algorithm || valid != lifetime {
				t.Errorf("%s: %s for %s became %s for %s", shell, algorithm, lifetime, got, valid)
			}
		}
	}
}

func TestRenewalOfOtherIssuersCertificates(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ age, want time.Duration }{
		"two years":                {2*year + day, 2 * year},
		"a stopgap":                {2 * day, year},
		"from the start of its CA": {3*year + 17*time.Second, year},
	} {
		k, began := findKubeadm(t), time.Now()
		synctest.Test(t, func(t *testing.T) { // Its clock stands still, so both certificates can start in the same second.
			now := time.Until(began)
			ca := testkit.NewCA(t, testkit.CertSpec{Name: "kubernetes", From: now - 3*year - 17*time.Second, Until: now + 7*year})
			ca.WriteFiles(t, k.pki+"/ca.crt", k.pki+"/ca.key")
			old := ca.Issue(t, testkit.CertSpec{Name: "kube-apiserver", From: now - c.age, Until: now - day})
			old.WriteFiles(t, k.pki+"/apiserver.crt", k.pki+"/apiserver.key")
		})
		renewed := k.renew(t, scripttest.Shells(t)[0])
		if got := renewed.NotAfter.Sub(renewed.NotBefore) - backdate; got != c.want || nameKeyType(renewed.PublicKey) != "ECDSA-P256" {
			t.Errorf("%s: %s for %s, want %s", name, nameKeyType(renewed.PublicKey), got, c.want)
		}
	}
}

func TestKubeletsCertificateKeepsKeyTypeAndLifetime(t *testing.T) {
	t.Parallel()
	k := findKubeadm(t)
	k.issue(t, "ECDSA-P256", 2*year)
	// The script leaves the directory of the CA to kubeadm's default, which a test must not use.
	wrapper, config := filepath.Join(t.TempDir(), "kubeadm"), filepath.Join(t.TempDir(), "kubelet.conf")
	testkit.Must(t, os.WriteFile(wrapper, fmt.Appendf(nil, "#!/bin/sh\n'%s' \"$@\" | sed 's#/etc/kubernetes/pki#%s#'\n", k.program, k.pki), 0o700))
	embed := func(name string) string {
		return base64.StdEncoding.EncodeToString([]byte(scripttest.Read(t, k.pki+name)))
	}
	scripttest.Write(t, config, "user:\n  client-certificate-data: "+embed("/apiserver.crt")+"\n  client-key-data: "+embed("/apiserver.key")+"\n")
	if _, said, status := scripttest.Run(scripttest.Shells(t)[0], "", "kube-certs.sh", "kubelet", config, "tag", wrapper, "system:node:m1"); status != 0 {
		t.Fatalf("status %d: %s", status, said)
	}
	text, err := base64.StdEncoding.DecodeString(regexp.MustCompile(`certificate-data: (\S+)`).FindStringSubmatch(scripttest.Read(t, config))[1])
	block, _ := pem.Decode(text)
	c, parseErr := x509.ParseCertificate(block.Bytes)
	testkit.Must(t, err, parseErr)
	if valid := c.NotAfter.Sub(c.NotBefore).Round(day); c.Subject.CommonName != "system:node:m1" || nameKeyType(c.PublicKey) != "ECDSA-P256" || valid != 2*year {
		t.Errorf("%s has %s for %s", c.Subject, nameKeyType(c.PublicKey), valid)
	}
}

func TestReissuedKeyHasTheOldType(t *testing.T) {
	t.Parallel()
	cert := testkit.SelfSign(t, testkit.CertSpec{})
	_, rsaKey := testkit.GenerateKey(t, testkit.RSA)
	for _, c := range []struct {
		files map[string]string
		want  string
	}{
		{map[string]string{"peer.key": cert.KeyPEM}, "ECDSA-P256"},
		{map[string]string{"peer.key": "", "peer.crt": cert.PEM}, "ECDSA-P256"},
		{map[string]string{"ca.crt": cert.PEM}, "ECDSA-P256"},
		{map[string]string{"peer.key": rsaKey, "ca.crt": cert.PEM}, "RSA-2048"},
		{nil, "RSA-2048"},
	} {
		key := scripttest.Tree(t, c.files) + "/peer.key"
		if _, said, status := scripttest.Run(scripttest.Shells(t)[0], "", "cert-reissue.sh", "key", key, "tag", "", ""); status != 0 {
			t.Fatalf("status %d: %s", status, said)
		}
		block, _ := pem.Decode([]byte(scripttest.Read(t, key+".novatui-tag.new")))
		private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
		testkit.Must(t, err)
		if got := nameKeyType(private.(crypto.Signer).Public()); got != c.want {
			t.Errorf("with %v: %s, want %s", slices.Sorted(maps.Keys(c.files)), got, c.want)
		}
	}
}
