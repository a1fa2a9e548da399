package invariant_test

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

const (
	kube       = "/etc/kubernetes/"
	kubeletPEM = "/var/lib/kubelet/pki/kubelet-client-current.pem"
	endpoint   = "10.78.0.1:6443"
)

// files are those of a node, by their paths. ROOT stands for the directory that they are written to.
type files map[string]string

func address(i int) string { return fmt.Sprint("10.78.0.1", i+1) }
func name(i int) string    { return fmt.Sprint("kube", i+1) }

// readManifests returns those that kubeadm wrote for a first node.
func readManifests(t *testing.T) files {
	t.Helper()
	out, err := os.ReadFile("../testdata/healthy.txt")
	testkit.Must(t, err)
	manifests := files{}
	for _, found := range regexp.MustCompile(`@manifest (\S+)\n([^@]*)`).FindAllStringSubmatch(string(out), -1) {
		text, err := base64.StdEncoding.DecodeString(found[2])
		testkit.Must(t, err)
		manifests[found[1]] = strings.ReplaceAll(string(text), kube, "ROOT"+kube)
	}
	return manifests
}

func encode(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func formatKubeconfig(ca *testkit.Cert, server, user string) string {
	return "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: " + encode(ca.PEM) + "\n    server: https://" + server +
		"\n  name: k\ncontexts:\n- context: {cluster: k, user: u}\n  name: c\ncurrent-context: c\nusers:\n- name: u\n  user:\n" + user
}

// newCluster returns the files of three nodes as kubeadm lays them out.
func newCluster(t *testing.T, key testkit.KeyType) []files {
	t.Helper()
	shared, cas := files{}, map[string]*testkit.Cert{}
	for _, ca := range []string{"ca", "front-proxy-ca", "etcd/ca"} {
		cas[ca] = testkit.NewCA(t, testkit.CertSpec{Name: ca, Key: key})
		shared[kube+"pki/"+ca+".crt"], shared[kube+"pki/"+ca+".key"] = cas[ca].PEM, cas[ca].KeyPEM
	}
	signer, signerPEM := testkit.GenerateKey(t, key)
	public, err := x509.MarshalPKIXPublicKey(signer.Public())
	testkit.Must(t, err)
	shared[kube+"pki/sa.key"], shared[kube+"pki/sa.pub"] = signerPEM, string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}))
	shared["/var/lib/kubelet/config.yaml"] = "authentication:\n  x509:\n    clientCAFile: ROOT" + kube + "pki/ca.crt\n"
	client, server := []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	var nodes []files
	for i := range 3 {
		own := maps.Clone(shared)
		for file, text := range readManifests(t) {
			own[file] = strings.NewReplacer(address(0), address(i), name(0), name(i)).Replace(text)
		}
		issue := func(file, ca, user string, usage []x509.ExtKeyUsage, hosts ...string) {
			c := cas[ca].Issue(t, testkit.CertSpec{Name: user, Usage: usage, Hosts: hosts, Key: key})
			own[kube+"pki/"+file+".crt"], own[kube+"pki/"+file+".key"] = c.PEM, c.KeyPEM
		}
		issue("apiserver", "ca", "kube-apiserver", server, address(i), "10.78.0.1")
		issue("apiserver-kubelet-client", "ca", "kube-apiserver-kubelet-client", client)
		issue("apiserver-etcd-client", "etcd/ca", "kube-apiserver-etcd-client", client)
		issue("front-proxy-client", "front-proxy-ca", "front-proxy-client", client)
		issue("etcd/server", "etcd/ca", name(i), nil, address(i), "127.0.0.1")
		issue("etcd/peer", "etcd/ca", name(i), nil, address(i), "127.0.0.1")
		for file, user := range map[string]string{"admin": "kubernetes-admin", "scheduler": "system:kube-scheduler", "controller-manager": "system:kube-controller-manager"} {
			c, server := cas["ca"].Issue(t, testkit.CertSpec{Name: user, Usage: client, Key: key}), address(i)+":6443"
			if file == "admin" {
				server = endpoint
			}
			own[kube+file+".conf"] = formatKubeconfig(cas["ca"], server, "    client-certificate-data: "+encode(c.PEM)+"\n    client-key-data: "+encode(c.KeyPEM)+"\n")
		}
		kubelet := cas["ca"].Issue(t, testkit.CertSpec{Name: "system:node:" + name(i), Usage: client, Key: testkit.SEC1})
		own[kubeletPEM] = kubelet.PEM + kubelet.KeyPEM
		own[kube+"kubelet.conf"] = formatKubeconfig(cas["ca"], endpoint, "    client-certificate: ROOT"+kubeletPEM+"\n    client-key: ROOT"+kubeletPEM+"\n")
		nodes = append(nodes, own)
	}
	return nodes
}

// localNode runs the probe's real scripts on a directory. No process of its control plane runs.
type localNode struct {
	remote.Conn
	node remote.Node
}

func (n localNode) Node() remote.Node { return n.node }

func (n localNode) Run(ctx context.Context, c remote.Command, _ remote.Streams) (remote.Result, error) {
	out, err := exec.CommandContext(ctx, c.Argv[0], c.Argv[1:]...).Output()
	unit := "@units\nId=kubelet.service\nActiveState=active\n--config=ROOT/var/lib/kubelet/config.yaml\n--kubeconfig=ROOT" + kube + "kubelet.conf\n@host\n"
	return remote.Result{Stdout: []byte(strings.Replace(string(out), "@host\n", strings.ReplaceAll(unit, "ROOT", n.node.Root), 1))}, err
}

// Dial reaches only the load balancer, which has nobody behind it.
func (localNode) Dial(_ context.Context, _, address string) (net.Conn, error) {
	if address != endpoint {
		return nil, errors.New("connection refused")
	}
	ours, theirs := net.Pipe()
	return ours, theirs.Close()
}

// probe writes a node's files and probes them. The facts have the paths of a real node.
func probe(t *testing.T, i int, own files) controlplane.Node {
	t.Helper()
	root := t.TempDir()
	for file, text := range own {
		file = root + file
		testkit.Must(t, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(strings.ReplaceAll(text, "ROOT/", root+"/")), 0o600))
	}
	p, err := controlplane.Start(t.Context(), localNode{node: remote.Node{Name: name(i), Root: root}})
	testkit.Must(t, err)
	stored, err := json.Marshal(p.Node)
	testkit.Must(t, err)
	var n controlplane.Node
	testkit.Must(t, json.Unmarshal([]byte(strings.ReplaceAll(string(stored), root, "")), &n))
	// The times of files that a test has just written must not decide anything.
	for j := range n.Files {
		n.Files[j].Changed = time.Time{}
	}
	n.Components = nil
	return n
}

func newFacts(nodes []controlplane.Node) etcdops.Facts {
	f := etcdops.Facts{CollectedAt: time.Now(), ControlPlane: controlplane.Facts{Nodes: nodes}}
	for i := range nodes {
		peer := "https://" + address(i) + ":2380"
		f.Members = append(f.Members, nodeops.Member{Node: name(i), PeerURLs: []string{peer}})
		f.Nodes = append(f.Nodes, nodeops.NodeFacts{
			Node: name(i), Reachable: true, Platform: nodeops.PlatformKubeadm, Service: nodeops.ServiceFacts{Name: "static pod etcd"},
			Host: nodeops.HostFacts{Hostname: name(i), Addresses: []nodeops.AddressFacts{{IP: address(i)}}},
			Env:  etcdconf.EnvFacts{Values: map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": peer}},
		})
	}
	return f
}
