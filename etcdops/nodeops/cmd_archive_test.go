package nodeops

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/remote/script"
)

// TestArchive packs the files of a master, with what links lead to, and nothing of etcd's data. The archive has what it says.
func TestArchive(t *testing.T) {
	for _, shell := range shells(t) {
		root := tree(t, map[string]string{
			"etc/kubernetes/admin.conf":                        "admin",
			"etc/kubernetes/ssl/ca.key":                        "key",
			"etc/kubernetes/manifests/haproxy.yaml":            "- --config=/usr/local/etc/haproxy.cfg\n",
			"etc/kubernetes/tmp/kubeadm-backup-etcd/member/db": "data",
			"etc/etcd.env":                                     "ETCD_NAME=etcd1\n",
			`etc/kubernetes/a\b`:                               "odd",
			"-a *":                                             "odd",
			"opt/secrets/enc.yaml":                             "secret",
			"opt/secrets/real.crt":                             "certificate",
			"var/lib/kubelet/config.yaml":                      "kubelet",
			"var/lib/kubelet/pods/1/volumes/file":              "large",
			"var/log/pods/nova_starvault-0_1/0.log":            "",
		})
		for link, to := range map[string]string{"/etc/kubernetes/pki": "ssl", "/etc/kubernetes/ssl/api.crt": "../../../opt/secrets/real.crt"} {
			if err := os.Symlink(to, root+link); err != nil {
				t.Fatal(err)
			}
		}
		out, errOut, status := runScript(shell, "", "archive.sh", root, "", root+"/etc/etcd.env", root+"/-a *", root+"/etc/none.pem")
		a := ParseArchived([]byte(errOut))
		if status != 0 {
			t.Fatalf("%v: status %d, %s", shell, status, errOut)
		}
		if err := a.CheckArchive(strings.NewReader(out)); err != nil {
			t.Errorf("%v: %v", shell, err)
		}
		want := []string{
			"-a *", "etc/etcd.env", "etc/kubernetes/admin.conf", "etc/kubernetes/manifests/haproxy.yaml",
			"etc/kubernetes/pki", "etc/kubernetes/ssl/api.crt", "etc/kubernetes/ssl/ca.key", "opt/secrets/real.crt", "var/lib/kubelet/config.yaml",
		}
		if !slices.Equal(a.Files, want) || !slices.Equal(a.Absent, []string{root + "/etc/none.pem", root + `/etc/kubernetes/a\b`}) || !a.StarVault {
			t.Errorf("%v: %+v", shell, a)
		}
	}
}

// TestArchiveFindsTheEncryptionConfiguration wherever the API server's manifest says that it is, and says what
// is not there.
func TestArchiveFindsTheEncryptionConfiguration(t *testing.T) {
	root := t.TempDir() // no white space: a path in a manifest has none
	for name, text := range map[string]string{
		"/etc/kubernetes/manifests/kube-apiserver.yaml": "    - --encryption-provider-config=" + root + "/opt/enc.yaml\n    - \"--audit-policy-file=" + root + "/opt/gone.yaml\"\n",
		"/opt/enc.yaml": "secret",
	} {
		if err := os.MkdirAll(root+name[:strings.LastIndexByte(name, '/')], 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, root+name, text)
	}
	for _, shell := range shells(t) {
		_, errOut, status := runScript(shell, "", "archive.sh", root, "")
		a := ParseArchived([]byte(errOut))
		if status != 0 || !slices.Contains(a.Files, "opt/enc.yaml") || !slices.Contains(a.Absent, root+"/opt/gone.yaml") {
			t.Errorf("%v: status %d, %+v\n%s", shell, status, a, errOut)
		}
	}
}

// TestArchiveFollowsVolumeMounts: the flags of a static pod name paths in its container.
func TestArchiveFollowsVolumeMounts(t *testing.T) {
	root := t.TempDir()
	manifest := strings.ReplaceAll(`spec:
  containers:
  - command:
    - kube-apiserver
    - --audit-policy-file=/audit/policy.yaml
    - --encryption-provider-config=/audit/keys/enc.yaml
    - --token-auth-file=/tokens.csv
    - --oidc-ca-file=ROOT/audit-2/ca.crt
    volumeMounts:
    - mountPath: /audit/ # policies
      name: audit
    - {name: keys, mountPath: "/audit/keys"}
    - name: keys
      mountPath: /tokens.csv
      subPath: static.csv
    name: kube-apiserver
  volumes:
  - hostPath:
      path: ROOT/srv/audit
      type: Directory
    name: audit
  - name: keys
    hostPath: {path: ROOT/srv/keys/}
`, "ROOT", root)
	want := []string{"audit-2/ca.crt", "etc/kubernetes/manifests/kube-apiserver.yaml", "srv/audit/policy.yaml", "srv/keys/enc.yaml", "srv/keys/static.csv"}
	for _, name := range want {
		if err := os.MkdirAll(root+"/"+name[:strings.LastIndexByte(name, '/')], 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, root+"/"+name, manifest)
	}
	for _, shell := range shells(t) {
		_, errOut, status := runScript(shell, "", "archive.sh", root, "")
		if a := ParseArchived([]byte(errOut)); status != 0 || !slices.Equal(a.Files, want) {
			t.Errorf("%v: status %d, %+v\n%s", shell, status, a, errOut)
		}
	}
}

// TestCheckArchive: a node can send anything.
func TestCheckArchive(t *testing.T) {
	pack := func(headers ...tar.Header) []byte {
		var out bytes.Buffer
		z := gzip.NewWriter(&out)
		w := tar.NewWriter(z)
		for _, h := range headers {
			h.Size = int64(len(h.Name))
			if h.Typeflag != tar.TypeReg {
				h.Size = 0
			}
			if err := w.WriteHeader(&h); err != nil {
				t.Fatal(err)
			}
			if h.Size > 0 {
				if _, err := w.Write([]byte(h.Name)); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if err := z.Close(); err != nil {
			t.Fatal(err)
		}
		return out.Bytes()
	}
	file := func(name string) tar.Header { return tar.Header{Name: name, Typeflag: tar.TypeReg} }
	good := pack(file("a/b"), tar.Header{Name: "c", Linkname: "a/b", Typeflag: tar.TypeSymlink})
	flipped := bytes.Clone(good)
	flipped[len(flipped)-6] ^= 1 // in the checksum
	for name, c := range map[string]struct {
		told    []string
		archive []byte
		says    string
	}{
		"good":          {[]string{"a/b", "c"}, good, ""},
		"lacks one":     {[]string{"a/b", "c", "d"}, good, "is missing"},
		"has another":   {[]string{"a/b"}, good, "unexpected or duplicated"},
		"twice":         {[]string{"a"}, pack(file("a"), file("a")), "unexpected or duplicated"},
		"cut":           {[]string{"a/b", "c"}, good[:len(good)-9], "EOF"},
		"damaged":       {[]string{"a/b", "c"}, flipped, "checksum"},
		"no archive":    {[]string{"a"}, []byte("Last login: yesterday"), "unpacking"},
		"empty":         {nil, nil, "unpacking"},
		"leads out":     {[]string{"../x"}, pack(file("../x")), "unexpected or duplicated"},
		"leads out too": {[]string{"a/../../x"}, pack(file("a/../../x")), "unexpected or duplicated"},
		"absolute":      {[]string{"/etc/x"}, pack(file("/etc/x")), "unexpected or duplicated"},
		"escape":        {[]string{"\x1b[2J"}, pack(file("\x1b[2J")), "␛"},
		"directory":     {[]string{"etc"}, pack(tar.Header{Name: "etc", Typeflag: tar.TypeDir}), "not a regular file"},
		"unnamed dir":   {nil, pack(tar.Header{Name: "etc/", Typeflag: tar.TypeDir}), "unexpected or duplicated"},
		"device":        {[]string{"sda"}, pack(tar.Header{Name: "sda", Typeflag: tar.TypeBlock}), "not a regular file"},
	} {
		err := Archived{Files: c.told}.CheckArchive(bytes.NewReader(c.archive))
		if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestArchiveOfDistro has the token and the config, and neither etcd's data nor its snapshots.
func TestArchiveOfDistro(t *testing.T) {
	want := []string{"data/server/tls/etcd/server-ca.key", "data/server/token", "opt/k3s.yaml", "opt/k3s.yaml.d/a.yaml", "opt/token"}
	files := map[string]string{"data/server/db/etcd/member/snap/db": "data", "data/server/db/snapshots/on-demand-a-1700000000": "data"}
	for _, name := range want {
		files[name] = "secret"
	}
	for _, shell := range shells(t) {
		root := tree(t, files)
		h := Host{Facts: NodeFacts{Root: root, Platform: PlatformK3s, Distro: distro.Facts{
			DataDir: root + "/data", ConfigFile: root + "/opt/k3s.yaml", Settings: []distro.Setting{{Name: "token-file", Value: root + "/opt/token"}},
		}}}
		name, args, _ := script.Of(h.Archive())
		out, errOut, status := runScript(shell, "", name, args...)
		a := ParseArchived([]byte(errOut))
		if err := a.CheckArchive(strings.NewReader(out)); status != 0 || err != nil {
			t.Fatalf("%v: status %d, %v, %s", shell, status, err, errOut)
		}
		if !slices.Equal(a.Files, want) || !slices.Equal(a.Absent, []string{root + "/data/server/cred"}) {
			t.Errorf("%v: %+v", shell, a)
		}
	}
}
