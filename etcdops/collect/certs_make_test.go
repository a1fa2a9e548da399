package collect

import (
	"encoding/base64"
	"encoding/pem"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// certNode is a node whose etcd has an expired certificate, with the authority's key beside the
// authority's certificate.
func certNode(t *testing.T) (nodeops.Host, etcdops.Facts) {
	t.Helper()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("without openssl no certificate is made")
	}
	dir := tree(t, map[string]string{"etc/x": ""})
	ca, other := newAuthority(t), newAuthority(t)
	// The one that signs is the second in its file.
	write(t, dir+"/ca.pem", other.PEM+ca.PEM)
	write(t, dir+"/ca-key.pem", ca.KeyPEM)
	issueMemberCert(t, ca, dir+"/member-master-1", -time.Minute)
	if err := os.Chmod(dir+"/member-master-1.pem", 0o640); err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/etcd.env", "ETCD_CERT_FILE="+dir+"/member-master-1.pem\nETCD_KEY_FILE="+dir+"/member-master-1-key.pem\n"+
		"ETCD_PEER_CERT_FILE="+dir+"/member-master-1.pem\nETCD_PEER_KEY_FILE="+dir+"/member-master-1-key.pem\n"+
		"ETCD_TRUSTED_CA_FILE="+dir+"/ca.pem\nETCD_PEER_TRUSTED_CA_FILE="+dir+"/ca.pem\n")
	cmd := probeCommand(nodeops.Config{EnvFile: "/etcd.env", BinDir: "/opt"}, remote.Node{Root: dir}, "MARK", nil, "")
	out, errOut, status := runScript(shells(t)[0], "", "probe.sh", cmd.Argv[4:]...)
	if status != 0 {
		t.Fatalf("status %d, %s", status, errOut)
	}
	n := nodeops.NodeFacts{Node: "master-1", Root: dir, Reachable: true}
	probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now(), complete: true}.fill(&n, nodeops.Config{})
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{n}}
	h, err := f.Host("master-1")
	if err != nil {
		t.Fatal(err)
	}
	return h, f
}

// runs runs a command of ours, and demands its status.
func runs(t *testing.T, shell []string, c remote.Command, err error, want int) string {
	t.Helper()
	name, args, ok := script.Of(c)
	if err != nil || !ok {
		t.Fatal(err, c.Argv)
	}
	out, errOut, status := runScript(shell, "", name, args...)
	if status != want {
		t.Fatalf("%v: %s: status %d, want %d: %s%s", shell, name, status, want, out, errOut)
	}
	return out + errOut
}

// makes makes a certificate as a run does.
func makes(t *testing.T, shell []string, f etcdops.Facts, h nodeops.Host, s nodeops.CertSpec, tag string) {
	t.Helper()
	signer, a, ok := f.AuthorityFor("master-1", s.Use)
	if !ok || signer != "master-1" || a.N != 2 {
		t.Fatalf("no authority for %s: %q %+v", s.Use, signer, a)
	}
	ask, err := h.Certs().Request(s, tag)
	runs(t, shell, ask, err, 0)
	request, readErr := nodeops.ReadRequest([]byte(read(t, h.Certs().Dir(tag)+"/"+s.RequestFile())))
	if readErr != nil {
		t.Fatal(readErr)
	}
	sign, err := h.Certs().Sign(a, s, "master-1", request, tag)
	runs(t, shell, sign, err, 0)
	certificate, readErr := nodeops.ReadCertificate([]byte(read(t, h.Certs().SignedFile(s, "master-1", tag))))
	if readErr != nil {
		t.Fatal(readErr)
	}
	place, err := h.Certs().Place(s, certificate, tag)
	for _, want := range []string{"placed", "already"} {
		if got := scriptResult(runs(t, shell, place, err, 0)); got != want {
			t.Errorf("%v: %s, want %s", shell, got, want)
		}
	}
}

func lies(t *testing.T, shell []string, h nodeops.Host, s nodeops.CertSpec) nodeops.CertFacts {
	t.Helper()
	show, err := h.Certs().Show(s)
	return s.ReadCert([]byte(runs(t, shell, show, err, 0)))
}

func TestCertificateIsMadeAnew(t *testing.T) {
	for _, shell := range shells(t) {
		h, f := certNode(t)
		s, ok := h.Certs().Of("peer")
		if !ok {
			t.Fatalf("nothing is known of the certificate: %+v", h.Facts.Certs)
		}
		before := lies(t, shell, h, s)
		old, key := read(t, s.Path), read(t, s.Key)
		if s.Fits(before) {
			t.Fatal("the expired certificate is taken for the new one")
		}
		makes(t, shell, f, h, s, "tag")
		now := lies(t, shell, h, s)
		if !s.Fits(now) || now.Subject != before.Subject || !slices.Equal(now.SANs, before.SANs) || !slices.Equal(now.Usages, before.Usages) {
			t.Errorf("%v: %+v\nbefore %+v", shell, now, before)
		}
		if left := time.Until(now.NotAfter) - s.Valid; left > 0 || left < -time.Minute {
			t.Errorf("%v: valid until %s, which is not as long as the old one had been (%s)", shell, now.NotAfter, s.Valid)
		}
		if read(t, s.Path+".novatui-tag") != old || read(t, s.Key) != key {
			t.Errorf("%v: the old certificate is not kept, or the key is another one", shell)
		}
		if info, err := os.Stat(s.Path); err != nil || info.Mode().Perm() != 0o640 {
			t.Errorf("%v: mode of the new file: %v %v", shell, info, err)
		}
		back, err := h.FileBack(s.Path, "tag", "back")
		if runs(t, shell, back, err, 0); read(t, s.Path) != old {
			t.Errorf("%v: the old certificate did not come back", shell)
		}
	}
}

// TestCertificateForAnotherMachine: names, subject and key are new, and it never outlives the
// authority.
func TestCertificateForAnotherMachine(t *testing.T) {
	for _, shell := range shells(t) {
		h, f := certNode(t)
		s, _ := h.Certs().Of("server")
		dir := h.Facts.Root + "/new/ssl"
		me, group := whoami(t)
		s = s.Renamed(map[string]string{"127.0.0.1": "10.1.2.3"})
		s.Path, s.Key, s.Valid = dir+"/m.pem", dir+"/m-key.pem", 100*365*24*time.Hour
		s.Subject, s.SANs = []string{"O=a/b + \\ ü", "CN=etcd"}, append(s.SANs, "fd00::1", "*.nova.internal")
		s.Owner, s.KeyOwner = nodeops.Owner{User: me, Group: group, Mode: "0644"}, nodeops.Owner{User: me, Group: group, Mode: "0600"}
		makes(t, shell, f, h, s, "tag")
		c := lies(t, shell, h, s)
		if !s.Fits(c) || !slices.Equal(c.Name, s.Subject) || !slices.Contains(c.SANs, "10.1.2.3") || slices.Contains(c.SANs, "127.0.0.1") {
			t.Errorf("%v: %+v, want %+v", shell, c, s)
		}
		if end := h.Facts.Authorities[0].NotAfter; !c.NotAfter.Equal(end) {
			t.Errorf("%v: valid until %s, the authority until %s", shell, c.NotAfter, end)
		}
		for file, mode := range map[string]os.FileMode{s.Path: 0o644, s.Key: 0o600} {
			if info, err := os.Stat(file); err != nil || info.Mode().Perm() != mode {
				t.Errorf("%v: %s: %v %v", shell, file, info, err)
			}
		}
	}
}

func TestCertificateOfOthersIsRefused(t *testing.T) {
	h, f := certNode(t)
	shell := shells(t)[0]
	s, _ := h.Certs().Of("peer")
	old := read(t, s.Path)
	foreign := newAuthority(t)
	issueMemberCert(t, foreign, h.Facts.Root+"/foreign", time.Hour)
	for what, text := range map[string]string{"another key": read(t, h.Facts.Root+"/foreign.pem"), "no certificate": ""} {
		der := ""
		if block, _ := pem.Decode([]byte(text)); block != nil {
			der = b64(block.Bytes)
		}
		place, err := h.Certs().Place(s, der, "tag")
		if runs(t, shell, place, err, script.Refused); read(t, s.Path) != old {
			t.Errorf("%s: it was put in place", what)
		}
	}
	// Signed by an authority that nobody trusts.
	ask, err := h.Certs().Request(s, "tag")
	runs(t, shell, ask, err, 0)
	request, _ := nodeops.ReadRequest([]byte(read(t, h.Certs().Dir("tag")+"/"+s.RequestFile())))
	write(t, h.Facts.Root+"/foreign-key.pem", foreign.KeyPEM)
	write(t, h.Facts.Root+"/foreign-ca.pem", foreign.PEM)
	a := nodeops.AuthorityFacts{Key: h.Facts.Root + "/foreign-key.pem", CA: h.Facts.Root + "/foreign-ca.pem", N: 1, NotAfter: time.Now().Add(time.Hour)}
	sign, err := h.Certs().Sign(a, s, "master-1", request, "tag")
	runs(t, shell, sign, err, 0)
	certificate, _ := nodeops.ReadCertificate([]byte(read(t, h.Certs().SignedFile(s, "master-1", "tag"))))
	place, err := h.Certs().Place(s, certificate, "tag")
	if said := runs(t, shell, place, err, script.Refused); read(t, s.Path) != old || !strings.Contains(said, "not valid on this node") {
		t.Errorf("it was put in place: %s", said)
	}
	// An authority that has expired signs nothing.
	a = f.Nodes[0].Authorities[0]
	a.NotAfter = time.Now().Add(-time.Second)
	sign, err = h.Certs().Sign(a, s, "master-1", request, "tag")
	runs(t, shell, sign, err, script.Refused)
}

func TestCertSpecTakesNoConfiguration(t *testing.T) {
	h, f := certNode(t)
	good, _ := h.Certs().Of("peer")
	for _, name := range []string{"a,IP:1.2.3.4", "$ENV::HOME", "a\nb", "", "a b", "-x"} {
		s := good
		s.SANs = []string{name}
		if _, err := h.Certs().Request(s, "tag"); err == nil {
			t.Errorf("the name %q is taken", name)
		}
		if _, err := h.Certs().Sign(f.Nodes[0].Authorities[0], s, "master-1", "@{request}", "tag"); err == nil {
			t.Errorf("the name %q is signed", name)
		}
	}
}

func b64(b []byte) string { return base64.StdEncoding.EncodeToString(b) }
