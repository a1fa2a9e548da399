package kubeadm

import (
	"bytes"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/testkit"
)

// newNode returns a node whose certificates expired an hour ago.
func newNode(t *testing.T) Node {
	t.Helper()
	n := Node{Name: "master-1", Root: t.TempDir()}
	ca, err := etcdnode.NewAuthority()
	testkit.Must(t, err)
	key, err := ca.KeyPEM()
	testkit.Must(t, err)
	testkit.Must(t, n.writeFiles(map[string][]byte{pkiDir + "/etcd/ca.crt": ca.PEM, pkiDir + "/etcd/ca.key": key}))
	for _, c := range renewable {
		if c.ca == etcdCA {
			testkit.Must(t, n.issue(c, describeClient(c.name), time.Now()))
		}
	}
	testkit.Must(t, WriteCredentials([]Node{n}))
	testkit.Must(t, n.SetEveryExpiry(time.Now().Add(-time.Hour)))
	return n
}

func listValid(t *testing.T, n Node) (files []string) {
	t.Helper()
	for _, c := range slices.Concat(renewable, []credential{kubelet, home}) {
		pair, err := n.load(c)
		testkit.Must(t, err)
		if pair.Leaf.NotAfter.After(time.Now()) {
			files = append(files, c.file)
		}
	}
	return files
}

func TestRenew(t *testing.T) {
	n := newNode(t)
	testkit.Must(t, n.Run([]string{"certs", "renew", "admin.conf", "--cert-dir", n.path(pkiDir), "--kubeconfig", "/dev/null"}, io.Discard))
	if valid := listValid(t, n); !slices.Equal(valid, []string{admin.file}) {
		t.Errorf("valid after renewing admin.conf: %v", valid)
	}
	if pair, err := n.load(admin); err != nil || pair.Leaf.Subject.String() != "CN=kubernetes-admin,O="+adminGroup {
		t.Errorf("admin.conf lost its subject, error %v", err)
	}
	testkit.Must(t, n.Run([]string{"certs", "renew", "all"}, io.Discard))
	if valid := listValid(t, n); len(valid) != len(renewable) || slices.Contains(valid, kubeletPEM) {
		t.Errorf("valid after renewing all: %v", valid)
	}
	if _, err := os.Readlink(n.path(kubeletPEM)); err != nil {
		t.Error(err)
	}
}

func TestKubeconfigUser(t *testing.T) {
	n, printed := newNode(t), credential{file: "printed.conf"}
	var out bytes.Buffer
	testkit.Must(t, n.Run(strings.Fields("kubeconfig user --config /dev/stdin --org system:nodes --client-name system:node:a"), &out))
	testkit.Must(t, n.writeFiles(map[string][]byte{printed.file: out.Bytes()}))
	pair, err := n.load(printed)
	testkit.Must(t, err)
	if got := pair.Leaf.Subject.String(); got != "CN=system:node:a,O=system:nodes" || pair.Leaf.Issuer.CommonName != "kubernetes" {
		t.Errorf("%s, issued by %s", got, pair.Leaf.Issuer)
	}
}

func TestRefusalsChangeNothing(t *testing.T) {
	n := newNode(t)
	for args, want := range map[string]string{
		"":                                     "supports only",
		"reset":                                "supports only",
		"certs renew all --force":              "unknown flag",
		"certs renew ../ca":                    "unknown certificate",
		"kubeconfig user":                      "client-name",
		"certs renew all --cert-dir " + n.Root: "must be this node's",
	} {
		if err := n.Run(strings.Fields(args), io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("kubeadm %s: %v, want %q", args, err, want)
		}
	}
	if valid := listValid(t, n); len(valid) > 0 {
		t.Errorf("renewed: %v", valid)
	}
}
