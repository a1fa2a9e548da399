package candidate

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// newEdit returns an edit of one setting. An empty line is none.
func newEdit(setting, earlier, current string) change.Edit {
	lines := func(line string) []string { return slices.Collect(strings.Lines(line)) }
	return change.Edit{Settings: []string{setting}, Earlier: lines(earlier), Current: lines(current), Splices: []change.Splice{{}}}
}

func added(flag, value string) change.Edit { return newEdit(flag, "", "- "+flag+"="+value) }

func changed(flag, earlier, current string) change.Edit {
	return newEdit(flag, "- "+flag+"="+earlier, "- "+flag+"="+current)
}

func newImage(earlier, current string) change.Edit {
	return newEdit("image", "image: k8s.example/a:"+earlier, "image: k8s.example/a:"+current)
}

func newFile(program string, source change.Source, edits ...change.Edit) change.File {
	return change.File{
		Path: "/etc/kubernetes/manifests/" + program + ".yaml", Program: program, Kind: change.Edited,
		Source: source, IsLast: source == change.FromMirrorPod, Edits: edits,
	}
}

// listTrials returns the settings that each trial undoes, with its side effects.
func listTrials(failure string, adjust func(*cp.Facts), files ...change.File) string {
	api := cp.Manifest{Path: "/etc/kubernetes/manifests/kube-apiserver.yaml", Flags: []cp.Flag{{Name: "authorization-mode"}}}
	f := etcdops.Facts{
		Nodes:        []nodeops.NodeFacts{{Node: "m1", Service: nodeops.ServiceFacts{Name: "static pod etcd"}}},
		ControlPlane: cp.Facts{ReadAt: time.Now(), Nodes: []cp.Node{{Name: "m1", Manifests: []cp.Manifest{api}, Changes: files}}},
	}
	if adjust != nil {
		adjust(&f.ControlPlane)
	}
	c := etcdops.Cause{Node: "m1", Symptom: true, Evidence: []etcdops.Evidence{{Text: failure}}}
	if !Offer(f, &c, Failure{Program: files[0].Program}) {
		return ""
	}
	var trials []string
	for _, actions := range c.ListTrials() {
		var words []string
		for _, a := range actions {
			words = append(words, listSettings(a.ListEdits())...)
			for _, e := range a.SideEffects {
				words = append(words, fmt.Sprintf("(%s)", e.Kind))
			}
		}
		trials = append(trials, strings.Join(words, " "))
	}
	return strings.Join(trials, "; ")
}

func TestWhatTheErrorNamesComesFirst(t *testing.T) {
	file := newFile(cp.APIServer, change.FromMirrorPod, added("--profiling", "false"), changed("--authorization-mode", "Node,RBAC", "Node,RBCA"))
	for failure, want := range map[string]string{
		`authorization-mode "RBCA" is not a valid mode`: "--authorization-mode; --profiling --authorization-mode",
		`"RBCA" is wrong, which is false`:               "--authorization-mode; --profiling --authorization-mode",
		"something else":                                "--profiling --authorization-mode",
	} {
		if got := listTrials(failure, nil, file); got != want {
			t.Errorf("%s: got %q, want %q", failure, got, want)
		}
	}
}

func TestLineThatAParserNamesComesFirst(t *testing.T) {
	meant, broken := newEdit("snapshotter", "", "snapshotter = a"), newEdit("debug", "debug = true", "debug: true")
	meant.Line, broken.Line = 3, 9
	file := change.File{Path: "/c.toml", Program: "containerd", Kind: change.Edited, Source: change.FromRecord, Edits: []change.Edit{meant, broken}}
	if got := listTrials("failed to load TOML: /c.toml: (9, 7): parsing error", nil, file); got != "debug; snapshotter debug" {
		t.Errorf("got %q", got)
	}
}

func TestNewFileWithTheNodesIdentityNeedsConsent(t *testing.T) {
	for flag, want := range map[string]string{"--max-pods": "--max-pods", "--root-dir": "--root-dir (unproven-config)"} {
		file := change.File{Path: "/etc/default/kubelet", Program: cp.Kubelet, Kind: change.Added, Source: change.FromAge, Edits: []change.Edit{added(flag, "1")}}
		if got := listTrials("failed", nil, file); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLostManifestOfEtcdComesBackOnlyForDataThatWasInUse(t *testing.T) {
	lost := time.Now()
	const manifest = "- --data-dir=/var/lib/etcd\n- mountPath: /var/lib/etcd\n  path: /var/lib/etcd\n"
	for name, c := range map[string]struct {
		text, server string
		idle         time.Duration
		want         bool
	}{
		"in use":               {manifest, "127.0.0.1", 0, true},
		"left after a restore": {manifest, "127.0.0.1", time.Hour, false},
		"left after a move":    {manifest, "192.0.2.9", 0, false},
		"another directory":    {strings.Replace(manifest, " path: /var", " path: /mnt", 1), "127.0.0.1", 0, false},
		"forced":               {manifest + "- name: ETCD_FORCE_NEW_CLUSTER\n", "127.0.0.1", 0, false},
	} {
		file := newFile(cp.Etcd, change.FromMirrorPod, change.Edit{Earlier: strings.Split(c.text, "\n"), Splices: []change.Splice{{}}})
		file.Kind, file.Changed = change.Removed, lost
		data := nodeops.DirFacts{Path: "/var/lib/etcd", Exists: true, HasMember: true, HasWAL: true}
		f := etcdops.Facts{
			Nodes:        []nodeops.NodeFacts{{Node: "m1", Data: data, WAL: data, APIEtcd: []string{"https://" + c.server + ":2379"}}},
			Copies:       etcdops.CopiesFacts{List: []etcdops.Copy{{Copy: etcddb.Copy{Node: "m1", Kind: etcddb.Data, Modified: lost.Add(-c.idle)}}}},
			ControlPlane: cp.Facts{Nodes: []cp.Node{{Name: "m1", Changes: []change.File{file}}}},
		}
		if got := Offer(f, &etcdops.Cause{Node: "m1"}, Failure{Program: cp.Etcd}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestDeletedFlagComesBackWhenItsTypoGoes(t *testing.T) {
	file := newFile(cp.APIServer, change.FromMirrorPod, added("--rbac", "on"), added("--v", "4"), newEdit("--authorization-mode", "- --authorization-mode=RBAC", ""))
	if got, _, _ := strings.Cut(listTrials("unknown flag: --rbac", nil, file), ";"); got != "--rbac --authorization-mode" {
		t.Errorf("got %q", got)
	}
}

func TestGoingBackDoesNoHarm(t *testing.T) {
	const encryption = "--encryption-provider-config"
	withKeys := func(f *cp.Facts) { f.Keys = []string{"first"} }
	withoutImage := func(f *cp.Facts) { f.Nodes[0].Details.WithoutImage = []string{cp.Etcd} }
	upgrading := func(f *cp.Facts) { f.Nodes[0].Upgrade.To = "v1.34.3" }
	withoutMode := func(f *cp.Facts) { f.Nodes[0].Manifests[0].Flags = nil }
	mirrored := func(program string, edits ...change.Edit) change.File {
		return newFile(program, change.FromMirrorPod, edits...)
	}
	recorded := func(program string, edits ...change.Edit) change.File {
		return newFile(program, change.FromRecord, edits...)
	}
	for name, c := range map[string]struct {
		file    change.File
		failure string
		adjust  func(*cp.Facts)
		want    string
	}{
		"encryption that never served":       {mirrored(cp.APIServer, added(encryption, "/e")), encryption, nil, encryption},
		"encryption before the pod is ready": {mirrored(cp.APIServer, added(encryption, "/e")), "failed to decrypt data", nil, ""},
		"anonymous requests turned off":      {mirrored(cp.APIServer, added("--anonymous-auth", "false")), "--anonymous-auth", nil, "--anonymous-auth (weaker-security)"},
		"encryption with data written":       {mirrored(cp.APIServer, added(encryption, "/e"), added("--v", "x")), encryption, withKeys, "--v"},
		"encryption since the record":        {recorded(cp.APIServer, added(encryption, "/e")), encryption, nil, ""},
		"a new key file since the record":    {recorded(cp.APIServer, changed(encryption, "/old", "/new")), encryption, nil, ""},
		"a new minor version of etcd":        {mirrored(cp.Etcd, newImage("3.5.21-0", "3.6.4-0")), "image", nil, ""},
		"an image of etcd that never ran":    {mirrored(cp.Etcd, newImage("3.5.21-0", "3.6.4-0")), "", withoutImage, "image"},
		"the same, by the record alone":      {recorded(cp.Etcd, newImage("3.5.21-0", "3.6.4-0")), "", withoutImage, ""},
		"Kubernetes that may have served":    {recorded(cp.APIServer, newImage("v1.33.4", "v1.34.3")), "", nil, ""},
		"an upgrade":                         {mirrored(cp.APIServer, newImage("v1.33.4", "v1.34.3")), "", upgrading, ""},
		"an upgrade without its image":       {mirrored(cp.APIServer, newImage("v1.33.4", "v1.34.3")), "pulling k8s.example/a:v1.34.3", upgrading, "image (minor-version)"},
		"an image of etcd without a version": {recorded(cp.Etcd, newEdit("image", "image: ***", "image: ***")), "image", nil, ""},
		"a port that was closed since":       {recorded(cp.APIServer, added("--v", "x"), newEdit("readOnlyPort", "readOnlyPort: 10255", "")), "--v", nil, "--v"},
		"a replaced member":                  {recorded(cp.Etcd, newEdit("ETCD_INITIAL_CLUSTER", "a", "b"), added("--v", "x")), "ETCD_INITIAL_CLUSTER", nil, "--v"},
		"another data directory":             {mirrored(cp.Etcd, changed("--data-dir", "/old", "/new")), "--data-dir", nil, ""},
		"another etcd":                       {mirrored(cp.APIServer, changed("--etcd-servers", "a", "b")), "--etcd-servers", nil, "--etcd-servers (etcd-servers)"},
		"auditing since the record":          {recorded(cp.APIServer, added("--audit-policy-file", "/a"), added("--v", "x")), "", nil, "--v"},
		"a peer's authorization":             {newFile(cp.APIServer, change.FromPeer, changed("--authorization-mode", "AlwaysAllow", "RBCA")), "RBCA", nil, "--authorization-mode (weaker-security)"},
		"a peer's other flags":               {newFile(cp.APIServer, change.FromPeer, added("--v", "4"), added("--w", "5")), "", nil, "--v --w (unproven-config)"},
		"a rejected flag":                    {newFile(cp.APIServer, change.FromError, added("--rbac", "on")), "", nil, "--rbac"},
		"one in the place of authorization":  {newFile(cp.APIServer, change.FromError, added("--rbac", "on")), "", withoutMode, "--rbac (weaker-security)"},
	} {
		if got := listTrials(c.failure, c.adjust, c.file); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCertificateGoesBackOnlyBesideItsKey(t *testing.T) {
	cert := change.File{Path: "/pki/ca.crt", Program: cp.APIServer, Source: change.FromRecord, Kind: change.Removed, IsUnusable: true}
	cert.Edits = []change.Edit{{Settings: []string{"ca.crt"}, Splices: []change.Splice{{}}}}
	key := change.File{Path: "/pki/ca.key", Program: cp.ControllerManager, Source: change.FromRecord, Kind: change.Replaced}
	if got := listTrials("open /pki/ca.crt: no such file", nil, cert); got != "ca.crt" {
		t.Errorf("with the same key: got %q", got)
	}
	if got := listTrials("open /pki/ca.crt: no such file", nil, cert, key); got != "" {
		t.Errorf("with a new CA: got %q", got)
	}
}
