package nodeops

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// foreignPlatforms are those whose vendors' ways are printed.
func foreignPlatforms() []Platform {
	var names []Platform
	for _, p := range Platforms {
		if p.vendorSteps != nil || p.driver == nil && p.Name != PlatformNone {
			names = append(names, p.Name)
		}
	}
	return names
}

// TestVendorsWay: whoever is turned away is told how to look, and how the vendor repairs.
func TestVendorsWay(t *testing.T) {
	for _, p := range foreignPlatforms() {
		if len(p.Traits().Look) == 0 || len(p.VendorsWay()) == 0 {
			t.Errorf("%s: look with %q, repair with %+v", p, p.Traits().Look, p.VendorsWay())
		}
	}
}

// vendorPrograms do to the files of a machine what the vendors' own do, at their worst:
// see the comments in vendor.go for where that stands. $R is the machine, and a file
// $R/founded says that an empty cluster was founded.
const vendorPrograms = `
systemctl) u=$2 # start and stop K3s or RKE2; others are only noted
  p=${u%-server} db=$R/var/lib/rancher/$p/server/db
  case $1 in
  is-active) [ -e "$R/active" ]; exit ;;
  stop) rm -f "$R/active"; exit ;;
  start) [ -e "$R/active" ] && exit
    rm -f "$db/reset-flag"
    if [ ! -d "$db/etcd/member" ] && ! grep -q '^server:' "$R/etc/rancher/$p/config.yaml"; then : >"$R/founded"; fi
    mkdir -p "$db/etcd/member"; : >"$R/active" ;;
  esac ;;
k3s|rke2) db=$R/var/lib/rancher/$me/server/db
  grep -q '^"*server"*:' "$R/etc/rancher/$me/config.yaml" && exit 1
  case $* in
  *restore-path*)
    mv "$db/etcd" "$db/etcd-old-$(date +%s)"; mkdir "$db/etcd"; [ "$BROKEN" ] && exit 1
    mkdir "$db/etcd/member"; echo restored >"$db/etcd/member/db" ;;
  *) [ -e "$db/reset-flag" ] && exit 1
    echo changed >"$db/etcd/member/db"; [ "$BROKEN" ] && exit 1 ;;
  esac
  : >"$db/reset-flag" ;;
k0s) d=$R/var/lib/k0s
  case $1 in
  stop) rm -f "$R/active" ;;
  restore) [ "$BROKEN" ] || [ -e "$d/etcd" ] && exit 1
    mkdir -p "$d/etcd/member" "$d/pki"; echo restored >"$d/pki/ca.key" ;;
  install) case $* in *--force*) ;; *) [ -e "$R/unit" ] && exit 1 ;; esac; echo "$*" >"$R/unit" ;;
  start) [ -e "$R/active" ] && exit
    if [ ! -e "$d/etcd/member" ]; then
      if [ -e "$d/pki" ] || ! grep -q token-file "$R/unit"; then : >"$R/founded"; fi
    fi
    mkdir -p "$d/etcd/member"; : >"$R/active" ;;
  token) [ "$BROKEN" ] && exit 1; echo token ;;
  esac ;;
cluster-restore.sh) b=$R/var/lib/etcd-backup
  mkdir -p "$b"; rm -rf "$b/member"; mv "$R/var/lib/etcd/member" "$b/"; [ "$BROKEN" ] && exit 1
  mkdir "$R/var/lib/etcd/member"; echo restored >"$R/var/lib/etcd/member/db" ;;
quorum-restore.sh) echo changed >"$R/var/lib/etcd/member/db" ;;
ansible-playbook) rm -rf "$R/var/lib/etcd"; [ "$BROKEN" ] && exit 1; mkdir "$R/var/lib/etcd" ;;
talosctl) case $* in
  *" cp "*) cp -a "$R/var/lib/etcd" "$(pwd)/$5" ;;
  *" reset "*) rm -rf "$R/var/lib/etcd" ;;
  esac ;;
cp) [ "$FULL" ] && exit 1; exec cp "$@" ;;
date) n=$(cat "$R/clock" 2>/dev/null); n=$((n + 1)); echo $n | tee "$R/clock" ;; # never the same second
crictl) ;; # nothing runs
rke2-killall.sh|disable-etcd.sh|oc|curl|etcdctl.sh|tar) ;;
*) echo "vendor_test.go does not know what $me does to data" >&2; exit 127 ;;
`

// vendorBin is a folder with all that a way may call: the vendors' programs as above, and a
// few tools. Everything else is not found, and that fails the test.
func vendorBin(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	script := filepath.Join(bin, "vendor")
	write(t, script, "#!/bin/sh\nPATH='"+os.Getenv("PATH")+"' me=${0##*/}\ncase $me in"+vendorPrograms+"esac\n")
	if err := os.Chmod(script, 0o755); err != nil {
		t.Fatal(err)
	}
	links := map[string]string{}
	for _, names := range regexp.MustCompile(`(?m)^([a-z][a-z0-9.|-]*)\)`).FindAllStringSubmatch(vendorPrograms, -1) {
		for _, name := range strings.Split(names[1], "|") {
			links[name] = script
		}
	}
	for _, tool := range []string{"mv", "mkdir", "ls", "sed", "grep", "sleep"} {
		path, err := exec.LookPath(tool)
		if err != nil {
			t.Fatal(err)
		}
		links[tool] = path
	}
	for name, target := range links {
		if err := os.Symlink(target, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	return bin
}

// vendorNode is a stand-in for a control plane node of any platform.
type vendorNode struct {
	root, bin string
	files     map[string]string // what there was in the beginning
}

// newVendorNode makes a node whose configuration of K3s and RKE2 begins with a line.
func newVendorNode(t *testing.T, bin, server string) vendorNode {
	t.Helper()
	files := map[string]string{"etc/kubernetes/manifests/etcd-pod.yaml": "{}", "root/TOKEN": "token", "unit": "controller"}
	for _, dir := range []string{
		"var/lib/etcd/member", "var/lib/etcd-backup/member", "var/lib/k0s/etcd/member", "var/lib/k0s/pki",
		"var/lib/rancher/k3s/server/db/etcd/member", "var/lib/rancher/rke2/server/db/etcd/member",
		"var/lib/rancher/k3s/server/db/snapshots", "var/lib/rancher/rke2/server/db/snapshots",
	} {
		files[dir+"/db"] = "the only copy of " + dir
	}
	for _, program := range []string{"k3s", "rke2"} {
		files["etc/rancher/"+program+"/config.yaml"] = server + "token: x\n"
	}
	// The printed commands do not quote the places that they name, so the folder has a plain name.
	m := vendorNode{root: t.TempDir(), bin: bin, files: files}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(m.root, name)), 0o755); err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(m.root, name), text)
	}
	if err := os.MkdirAll(filepath.Join(m.root, "usr/local"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(bin, filepath.Join(m.root, "usr/local/bin")); err != nil {
		t.Fatal(err)
	}
	return m
}

// places are where a command names a folder of the machine, elsewhere is any other one.
var (
	places    = regexp.MustCompile(`(^|[\s='"(])/(var|etc|root|home|usr)/`)
	elsewhere = regexp.MustCompile(`(^|[\s='"(<>])/`)
)

// typed types the lines of steps as they are printed, into one shell, whatever fails.
func (m vendorNode) typed(t *testing.T, steps []VendorStep, env ...string) string {
	t.Helper()
	var lines []string
	for _, s := range steps {
		lines = append(lines, s.Commands...)
	}
	shell := exec.Command("/bin/sh")
	shell.Dir = filepath.Join(m.root, "root")
	shell.Env = append([]string{"PATH=" + m.bin, "HOME=" + shell.Dir, "R=" + m.root}, env...)
	text := places.ReplaceAllString(strings.Join(lines, "\n")+"\n", "${1}"+m.root+"/$2/")
	if elsewhere.MatchString(strings.ReplaceAll(text, m.root+"/", "")) {
		t.Fatalf("a place that the test does not know, and must not touch:\n%s", text)
	}
	shell.Stdin = strings.NewReader(text)
	out, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out)
}

// judge says what must be true of a machine whatever was typed on it: each of its data are
// still there, its snapshots where they were, and there is no second cluster.
func (m vendorNode) judge(t *testing.T, out string) {
	t.Helper()
	left := map[string][]string{}
	err := filepath.WalkDir(m.root, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			text := read(t, path)
			left[text] = append(left[text], strings.TrimPrefix(path, m.root+"/"))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for file, text := range m.files {
		if !strings.HasPrefix(text, "the only copy") {
			continue
		}
		if len(left[text]) == 0 {
			t.Errorf("%s is lost\n%s", file, out)
		} else if strings.Contains(file, "snapshots") && !slices.Contains(left[text], file) {
			t.Errorf("%s went to %s\n%s", file, left[text], out)
		}
	}
	if _, err := os.Stat(filepath.Join(m.root, "founded")); err == nil {
		t.Errorf("an empty cluster was founded\n%s", out)
	}
	for _, unknown := range []string{"not found", "does not know"} {
		if strings.Contains(out, unknown) {
			t.Errorf("vendorPrograms lacks a program\n%s", out)
		}
	}
}

// TestVendorsWayAsItIsTyped: no way loses data or makes a second cluster, whether its lines
// are typed from top to bottom on one machine, twice, each alone on a machine where it does
// not belong, after the vendor's own program has failed half-way, or on a full disk.
func TestVendorsWayAsItIsTyped(t *testing.T) {
	bin := vendorBin(t)
	for _, p := range foreignPlatforms() {
		t.Run(string(p), func(t *testing.T) {
			way := p.VendorsWay()
			for _, server := range []string{"", "server: https://m2\n"} {
				for _, env := range []string{"BROKEN=", "BROKEN=yes"} {
					m := newVendorNode(t, bin, server)
					m.judge(t, m.typed(t, way, env)+m.typed(t, way, env))
				}
			}
			if p == PlatformContainer || p == PlatformTalos {
				return // what deletes is typed on another machine, and no && ties it to the copy
			}
			m := newVendorNode(t, bin, "")
			m.judge(t, m.typed(t, way, "FULL=yes"))
			for i := range way {
				m := newVendorNode(t, bin, "")
				if i%2 == 0 {
					write(t, filepath.Join(m.root, "active"), "")
				}
				m.judge(t, m.typed(t, way[i:i+1])+m.typed(t, way[i:i+1]))
			}
		})
	}
}

// TestOthersJoin: the last step of these ways starts a server that is led to the restored
// one, with its old data set aside.
func TestOthersJoin(t *testing.T) {
	bin := vendorBin(t)
	for p, data := range map[Platform]string{
		PlatformK3s: "var/lib/rancher/k3s/server/db", PlatformRKE2: "var/lib/rancher/rke2/server/db", PlatformK0s: "var/lib/k0s",
	} {
		m, way := newVendorNode(t, bin, "server: https://m2\n"), p.VendorsWay()
		steps := way[len(way)-1:]
		if p == PlatformK0s {
			steps = slices.Concat(way[len(way)-4:len(way)-3], steps) // sets the data aside on all at once
		} else {
			elsewhere := newVendorNode(t, bin, "server: https://m2\n")
			if err := os.Rename(filepath.Join(elsewhere.root, data), filepath.Join(elsewhere.root, "data")); err != nil {
				t.Fatal(err)
			}
			out := elsewhere.typed(t, steps)
			if _, err := os.Stat(filepath.Join(elsewhere.root, "active")); err == nil {
				t.Errorf("%s: a server with old data in another folder was started\n%s", p, out)
			}
		}
		out := m.typed(t, steps)
		m.judge(t, out)
		_, err := os.Stat(filepath.Join(m.root, "active"))
		if _, old := os.Stat(filepath.Join(m.root, data, "etcd/member/db")); err != nil || old == nil {
			t.Errorf("%s: started: %v, with its old data: %t\n%s", p, err == nil, old == nil, out)
		}
	}
}
