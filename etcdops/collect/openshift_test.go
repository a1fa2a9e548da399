package collect

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	certificates "k8s.io/api/certificates/v1"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

const operatedManifest = `{"spec":{"containers":[{"name":"etcd","image":"etcd@sha256:1",
"command":["/bin/sh","-c","fail() { exit 1; }\nexport ETCD_NAME=${NODE_a_ETCD_NAME}\nexec nice -n -19 etcd \\\n --cert-file=/certs/a.crt"],
"env":[{"name":"NODE_a_ETCD_NAME","value":"a"},{"name":"NODE_a_ETCD_URL_HOST","value":"[fd00::1]"}],
"volumeMounts":[{"name":"certs","mountPath":"/certs/"}]}],"volumes":[{"name":"certs","hostPath":{"path":"/etc/etcd-certs"}}]}}`

// TestOpenShiftIsRead: by the real probe, wherever the vendor's scripts and documents leave the manifest.
func TestOpenShiftIsRead(t *testing.T) {
	const resources = "etc/kubernetes/static-pod-resources/"
	for _, dir := range []string{"etc/kubernetes/manifests", "home/core/assets/manifests-stopped", "tmp", "etc/kubernetes/novatui"} {
		n, _ := probedIn(t, shells(t)[0], map[string]string{
			dir + "/etcd-pod.yaml": operatedManifest, resources + "etcd-certs/x": "", resources + "etcd-pod-3/etcd-pod.yaml": "{}",
		}, noUnit)
		if e := n.Env; n.Platform != nodeops.PlatformOpenShift || e.Name() != "a" || e.ServerCert().Cert != "/etc/etcd-certs/a.crt" ||
			e.InitialCluster() != "a=https://[fd00::1]:2380" || !slices.Equal(n.OpenShift.Images, []string{"etcd@sha256:1"}) {
			t.Errorf("%s: %s, %+v, %+v", dir, n.Platform, e, n.OpenShift)
		}
	}
	n, _ := probedIn(t, shells(t)[0], map[string]string{resources + "etcd-certs/x": "", "etc/corosync/corosync.conf": ""}, noUnit)
	if f := (etcdops.Facts{Config: nodeops.Config{Platform: "openshift"}, Nodes: []nodeops.NodeFacts{n}}); !f.Platform().Foreign() {
		t.Errorf("two masters with fencing are taken for %s", f.Platform())
	}
}

func TestPair(t *testing.T) {
	const name = "/static_kuberesources_2026-11-03_120000.tar.gz"
	files := map[string]string{
		"snapshot_2026-11-02_120000.db": "", "snapshot_2026-11-03_120000.db": "",
		"static-pod-resources/kube-apiserver-pod-7/secrets/encryption-config/encryption-config": `{"resources":[{"providers":[` +
			`{"aescbc":{"keys":[{"name":"5","secret":"c2VjcmV0"},{"name":"4","secret":"c2VjcmV0"}]}},{"identity":{}}]}]}`,
	}
	for _, part := range planeOperators() {
		files["static-pod-resources/"+part+"-pod-7/"+part+"-pod.yaml"] = `{"image":"` + part + `@1"}`
	}
	dir := tree(t, files)
	if out, err := exec.CommandContext(t.Context(), "tar", "-C", dir, "-czf", dir+name, "static-pod-resources").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	look := func(at string) nodeops.Pair {
		out, said, status := runScript(shells(t)[0], "", "pair.sh", dir, at)
		if status != 0 || strings.Contains(out+said, "c2VjcmV0") {
			t.Fatalf("status %d: %s%s", status, out, said)
		}
		return nodeops.ParsePair([]byte(out))
	}
	if p := look(dir); len(p.Snapshots) != 2 || !p.Whole || p.Key != "5" || len(p.Images) != 4 {
		t.Errorf("the folder: %+v", p)
	}
	if p := look(dir + "/snapshot_2026-11-02_120000.db"); p.Archive == "" || p.SHA256 != "" {
		t.Errorf("beside the archive of another day: %+v", p)
	}
	whole := read(t, dir+name)
	write(t, dir+name, whole[:len(whole)-12])
	if p := look(dir); p.SHA256 == "" || p.Whole {
		t.Errorf("an archive that is cut off: %+v", p)
	}
}

const etcdObject = `{"spec":{"unsupportedConfigOverrides":{"` + nodeops.GuardOverride + `":true,"other":1}},"status":{"latestAvailableRevision":8,
"nodeStatuses":[{"currentRevision":7}],"conditions":[{"type":"NodeInstallerProgressing","reason":"AllNodesAtLatestRevision"}]}}`

func TestOperatorFacts(t *testing.T) {
	o := operatorFacts([]pair{
		{name: operatorKey(nodeops.PartEtcd), value: []byte(etcdObject)},
		{name: encryptionKey, value: []byte(`{"spec":{"encryption":{"type":"aesgcm"}}}`)},
		{name: operatorKey("kubeapiserver"), value: []byte(`{"status":{"conditions":[{"type":"Encrypted","reason":"EncryptionCompleted"}]}}`)},
	})
	if !o.GuardOff || !o.OtherOverrides || o.Rollouts[nodeops.PartEtcd].Done || !slices.Equal(o.Encryption.Pending, encrypters[1:]) {
		t.Errorf("%+v", o)
	}
	if o := operatorFacts([]pair{{name: operatorKey(nodeops.PartEtcd), value: []byte("k8s:enc:")}}); o.Seen || len(o.Unwell) > 0 {
		t.Errorf("of what cannot be read: %+v", o)
	}
}

const twoNodes = `{"items":[{"metadata":{"name":"a"},"status":{"addresses":[{"address":"a.example"}]}},{"metadata":{"name":"silent"}}]}`

func requestBy(t testing.TB, signer, by, node, group string, names ...string) []byte {
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{
		Subject: pkix.Name{CommonName: "system:node:" + node, Organization: []string{group}}, DNSNames: names,
	}, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	var c certificates.CertificateSigningRequest
	c.Name, c.Spec.SignerName, c.Spec.Username = "csr-1", signer, by
	c.Spec.Request = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	list, err := json.Marshal(map[string]any{"items": []any{c}})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func TestWhoseRequestIsValid(t *testing.T) {
	const client, serving, nodes = certificates.KubeAPIServerClientKubeletSignerName, certificates.KubeletServingSignerName, "system:nodes"
	for name, c := range map[string]struct {
		request []byte
		valid   bool
	}{
		"a node for itself":             {requestBy(t, client, "system:node:a", "a", nodes), true},
		"for its own name":              {requestBy(t, serving, "system:node:a", "a", nodes, "a.example"), true},
		"for a silent node":             {requestBy(t, client, bootstrapper, "silent", nodes), true},
		"for a node that reports":       {requestBy(t, client, bootstrapper, "a", nodes), false},
		"for a stranger":                {requestBy(t, client, bootstrapper, "b", nodes), false},
		"a node for another":            {requestBy(t, client, "system:node:a", "silent", nodes), false},
		"for another's name":            {requestBy(t, serving, "system:node:a", "a", nodes, "api.example"), false},
		"for the administrators' group": {requestBy(t, client, "system:node:a", "a", "system:masters"), false},
		"the bootstrapper, for serving": {requestBy(t, serving, bootstrapper, "silent", nodes), false},
	} {
		got, err := ParseNodeRequests(c.request, []byte(twoNodes), []string{"silent", "b"})
		if err != nil || len(got) != 1 || got[0].Valid != c.valid {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

// FuzzOpenShift: nothing that a master says becomes an option of oc, a path that is none, or an escape on the screen.
func FuzzOpenShift(f *testing.F) {
	for _, seed := range []string{operatedManifest, etcdObject, twoNodes, "archive=/a\nsha256=" + strings.Repeat("a", 64) + "\nkey=\x1b[2J\n"} {
		f.Add([]byte(seed))
	}
	f.Add(requestBy(f, certificates.KubeletServingSignerName, "system:node:a", "a", "system:nodes"))
	f.Fuzz(func(t *testing.T, said []byte) {
		var e etcdconf.EnvFacts
		_, _ = etcdconf.ReadOpenShiftPod(&e, said)
		p, o := nodeops.ParsePair(said), operatorFacts([]pair{{name: operatorKey(nodeops.PartEtcd), value: said}, {name: encryptionKey, value: said}})
		shown := append(p.Images, e.Masters, p.Key, o.Encryption.Cipher)
		requests, _ := ParseNodeRequests(said, []byte(twoNodes), nil)
		for _, r := range requests {
			if shown = append(shown, r.By, r.Node); strings.HasPrefix(r.Name, "-") {
				t.Errorf("a request named %q", r.Name)
			}
		}
		if slices.ContainsFunc(shown, func(s string) bool { return remote.Clean(s) != s }) || p.Archive != "" && !filepath.IsAbs(p.Archive) {
			t.Errorf("%q, %+v", shown, p)
		}
		if pods, _ := ParsePods(said, nil); pods.Running > pods.Count {
			t.Errorf("%+v", pods)
		}
	})
}
