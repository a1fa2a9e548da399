package controlplane

import (
	"encoding/base64"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf16"

	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// The files in testdata are the output of the two scripts on a node that kubeadm 1.34 set up, without the admin kubeconfig.
func readSample(t testing.TB, name string) []byte {
	t.Helper()
	content, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func readSampleManifest(t testing.TB) string {
	t.Helper()
	sections, _ := SplitSections(readSample(t, "healthy.txt"))
	s, _ := lists.Find(sections, func(s Section) bool { return strings.HasSuffix(s.Arg, "kube-apiserver.yaml") })
	content, _ := s.DecodeFile()
	return string(content)
}

func TestParseProbe(t *testing.T) {
	out := readSample(t, "healthy.txt")
	n, _, err := parseProbe(append([]byte("Welcome\n@units\n"), out...))
	if err != nil {
		t.Fatal(err)
	}
	api, _ := n.Component(APIServer)
	admin, _ := n.Cert("admin.conf")
	if !n.Kubelet.Up() || !n.Runtime.Up() || api.AgeSeconds != 194 || admin.Subject != "kubernetes-admin" || n.CgroupsDiffer() ||
		!slices.Equal(n.EtcdServers(), []string{"https://127.0.0.1:2379"}) || len(n.listSuspects(Situation{})) > 0 {
		t.Errorf("got %+v", n)
	}
	if _, _, err := parseProbe(out[:len(out)/2]); err == nil {
		t.Error("half an output passed for a whole one")
	}
}

func TestParseManifest(t *testing.T) {
	good := readSampleManifest(t)
	const flag = "    - --authorization-mode"
	line := strings.Count(good[:strings.Index(good, flag)], "\n") + 1
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(good)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for name, c := range map[string]struct {
		text    string
		invalid bool
		indent  int
	}{
		"as written":       {text: good},
		"BOM and CRLF":     {text: "\ufeff" + strings.ReplaceAll(good, "\n", "\r\n")},
		"UTF-16":           {text: string(wide)},
		"too few spaces":   {strings.Replace(good, flag, flag[1:], 1), true, 4},
		"too many spaces":  {strings.Replace(good, flag, " "+flag, 1), true, 4},
		"tab":              {strings.Replace(good, flag, "\t"+flag[4:], 1), true, 4},
		"wrong type":       {text: strings.Replace(good, "hostNetwork: true", "hostNetwork: [1]", 1), invalid: true},
		"truncated to nil": {invalid: true},
	} {
		m := ParseManifest("kube-apiserver.yaml", []byte(c.text))
		found, _ := m.Flag("authorization-mode")
		if (m.Error != "") != c.invalid || m.Indent != c.indent || c.indent > 0 && m.Line != line || !c.invalid && found.Line != line {
			t.Errorf("%s: error %q at line %d, indent %d, flag %+v", name, m.Error, m.Line, m.Indent, found)
		}
	}
}

func TestOnlyCurrentErrorsAreEvidence(t *testing.T) {
	out := string(readSample(t, "unknown-flag.txt"))
	for name, c := range map[string]struct {
		edits         []string
		kubelet, flag bool
	}{
		"as captured":            {nil, true, true},
		"an hour later":          {[]string{"now=1798265309", "now=1798268909"}, false, true},
		"manifest changed since": {[]string{"changed=1798265288", "changed=1798265308"}, true, false},
	} {
		d, err := parseDetails([]byte(strings.NewReplacer(c.edits...).Replace(out)), Unit{Active: "active"})
		if err != nil || (len(d.KubeletLog) > 0) != c.kubelet || (len(d.Attempts[0].Log) > 0) != c.flag {
			t.Errorf("%s: %v, %+v", name, err, d)
		}
	}
}

func TestSecretsStayOutOfTheFacts(t *testing.T) {
	const secret = "c2VjcmV0LXRleHQ"
	config := "clusters:\n- cluster:\n    server: https://api:6443\nusers:\n- user:\n    client-key-data: " + secret + "\n    token: " + secret + "\n"
	manifest := strings.Replace(readSampleManifest(t), "--allow-privileged=true", "--oidc-client-secret="+secret, 1)
	root := scripttest.Tree(t, map[string]string{
		"etc/kubernetes/manifests/kube-apiserver.yaml": manifest,
		"etc/kubernetes/manifests/other.yaml":          "kind: Pod\nspec: " + secret,
		"etc/kubernetes/admin.conf":                    config,
		"etc/kubernetes/scheduler.conf":                config + "    client-key: " + base64.StdEncoding.EncodeToString([]byte("-----BEGIN EC PRIVATE KEY-----\n\n\n")) + secret + "\n",
		"etc/kubernetes/pki/one-line.crt":              "-----BEGIN CERTIFICATE----- AA== -----END CERTIFICATE-----\ntoken: " + secret + "\n",
		"var/lib/kubelet/pki/kubelet-client-current.pem": "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n" +
			"-----BEGIN EC PRIVATE KEY-----\n" + secret + "\n-----END EC PRIVATE KEY-----\n",
	})
	for _, shell := range scripttest.Shells(t) {
		out, stderr, _ := scripttest.Run(shell, "", "plane.sh", root)
		n, admin, err := parseProbe([]byte(out))
		if err != nil || string(admin) != config || len(n.Manifests) != 2 || len(n.Certs) != 3 {
			t.Fatalf("%v: %v, %+v\n%s", shell, err, n, stderr)
		}
		if stored, _ := json.Marshal(n); strings.Contains(out+string(stored), secret) {
			t.Errorf("%v: a secret is in the output or in the facts:\n%s", shell, stored)
		}
	}
}

// Of an RSA key only a part of the modulus leaves the node, and that identifies it.
func TestOnlyThePublicPartOfAKeyIsSent(t *testing.T) {
	key, text := testkit.GenerateKey(t, testkit.RSA)
	embedded := base64.StdEncoding.EncodeToString([]byte(text))
	root := scripttest.Tree(t, map[string]string{
		"sa.key": text, "crlf.key": strings.ReplaceAll(text, "\n", "\r\n"), "after-cut-certificate.pem": "-----BEGIN CERTIFICATE-----\nAAAA" + text,
		"a.conf": "clusters:\nusers:\n- user:\n    client-key-data: " + embedded + "\n",
	})
	for _, shell := range scripttest.Shells(t) {
		out, stderr, _ := scripttest.Run(shell, "", "plane-files.sh", "", "4", root+"/sa.key", root+"/crlf.key", root+"/a.conf", root+"/after-cut-certificate.pem")
		n, _, err := parseProbe([]byte(out))
		if err != nil || len(n.Files) != 4 {
			t.Fatalf("%v: %v\n%s%s", shell, err, out, stderr)
		}
		for _, f := range n.Files[:3] {
			if f.Credentials.Key != IdentifyKey(key.Public()) {
				t.Errorf("%v: %s has the key %q", shell, f.Path, f.Credentials.Key)
			}
		}
		for _, secret := range append(strings.Split(text, "\n")[2:20], embedded[132:160], embedded[1000:1032]) {
			if strings.Contains(out, secret) {
				t.Errorf("%v: more than the first line of the key was sent:\n%s", shell, out)
			}
		}
	}
}

func TestParseLeaseAndKeyName(t *testing.T) {
	const lease = `{"metadata":{"name":"kube-scheduler"},"spec":{"holderIdentity":"HOLDER","renewTime":"2026-12-26T06:00:00.000000Z"}}`
	held, _ := ParseLease([]byte(strings.Replace(lease, "HOLDER", "kube1_5f0c", 1)))
	released, _ := ParseLease([]byte(strings.Replace(lease, "HOLDER", "", 1)))
	if held.Host != "kube1" || !held.Renewed.Equal(time.Date(2026, 12, 26, 6, 0, 0, 0, time.UTC)) || !released.Renewed.IsZero() {
		t.Errorf("held %+v, released %+v", held, released)
	}
	for value, want := range map[string]string{"k8s:enc:aescbc:v1:key1:\x01:\x02": "key1", "k8s\x00a:b:c:d:e:f": ""} {
		if got, _ := ParseKeyName([]byte(value)); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}

// FuzzParse checks that no output of a node makes a parser panic, or gets a control character into a text that is shown.
func FuzzParse(f *testing.F) {
	f.Add(readSample(f, "healthy.txt"))
	f.Add(readSample(f, "unknown-flag.txt"))
	f.Add([]byte(readSampleManifest(f)))
	f.Add([]byte("@begin\n@manifest \x1b[2J\n" + base64.StdEncoding.EncodeToString([]byte("a: [\x1b")) + "\n@kubelet\n|1 h k: Error \x1b[2J\n@end\n"))
	f.Fuzz(func(t *testing.T, out []byte) {
		n, _, _ := parseProbe(out)
		d, _ := parseDetails(out, Unit{})
		parseKubeconfig(out)
		lease, _ := ParseLease(out)
		key, _ := ParseKeyName(out)
		texts := []string{lease.Name, lease.Host, key, n.Kubelet.Sub}
		for _, m := range append(n.Manifests, ParseManifest("", out)) {
			texts = append(texts, m.Path, m.Pod, m.Error)
		}
		for _, r := range n.References() {
			texts = append(texts, r.Path, r.Setting.File, r.Setting.Name)
		}
		for _, l := range d.KubeletLog {
			texts = append(texts, l.Text)
		}
		for _, text := range texts {
			if strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\t' }) {
				t.Errorf("control character in %q", text)
			}
		}
	})
}
