package collect

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// node is a folder that plays a node, with tools of its own in PATH.
type toolNode struct{ dir, path, marks string }

// newToolNode lays files as a node has them. DIR in a text is the node's folder.
func newToolNode(t *testing.T, files map[string]string) toolNode {
	t.Helper()
	top := t.TempDir()
	n := toolNode{dir: filepath.Join(top, "node"), path: filepath.Join(top, "path"), marks: filepath.Join(top, "marks")}
	for _, dir := range []string{n.dir, n.path, n.marks} {
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range files {
		n.write(t, name, text)
	}
	n.play(t, map[string]string{"systemctl": "", "journalctl": "", "dmesg": "", "ps": "", "ss": "", "lsof": "", "crictl": "exit 1", "ctr": "exit 1", "docker": "exit 1"})
	t.Setenv("PATH", n.path+":/usr/bin:/bin")
	return n
}

func (n toolNode) write(t *testing.T, name, text string) {
	t.Helper()
	file := filepath.Join(n.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, file, strings.ReplaceAll(text, "DIR", n.dir))
	if err := os.Chmod(file, 0o755); err != nil {
		t.Fatal(err)
	}
}

// play puts scripts into PATH.
func (n toolNode) play(t *testing.T, tools map[string]string) {
	t.Helper()
	for name, text := range tools {
		file := filepath.Join(n.path, name)
		write(t, file, "#!/bin/sh\n"+strings.ReplaceAll(text, "DIR", n.dir)+"\n")
		if err := os.Chmod(file, 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

// program is a tool of etcd's that leaves a mark when it is run.
func (n toolNode) program(mark string) string {
	return "#!/bin/sh\n: >" + n.marks + "/" + mark + "\necho \"${0##*/} version: 3.6.1\"\necho 'etcd Version: 3.6.1'\n"
}

// ran are the marks that programs have left.
func (n toolNode) ran(t *testing.T) []string {
	t.Helper()
	var marks []string
	found, err := os.ReadDir(n.marks)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		marks = append(marks, f.Name())
	}
	return marks
}

// look runs the probe there.
func (n toolNode) look(t *testing.T, shell []string) nodeops.NodeFacts {
	t.Helper()
	cfg := nodeops.Config{EnvFile: "/etc/etcd.env", BinDir: "/opt/etcd"}
	out, errOut, status := runScript(shell, "", "probe.sh", probeCommand(cfg, remote.Node{Root: n.dir}, "MARK", nil, "").Argv[4:]...)
	if status != 0 {
		t.Fatalf("%v: status %d, %s", shell, status, errOut)
	}
	facts := nodeops.NodeFacts{Node: "n", Reachable: true, Root: n.dir}
	o := probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now(), complete: true}
	o.fill(&facts, cfg)
	return facts
}

// TestToolsAreRootsAlone: what somebody else than root could have put there is not run, now or
// later, and the next place is tried. The line that is named makes it right.
func TestToolsAreRootsAlone(t *testing.T) {
	for name, spoil := range map[string]func(dir string) error{
		"the tools of another user, as tar leaves them": func(dir string) error {
			return errors.Join(os.Chown(dir, 4711, 4711), os.Chown(dir+"/etcdutl", 4711, 4711), os.Chown(dir+"/etcdctl", 4711, 4711))
		},
		"a folder that everybody can write": func(dir string) error { return os.Chmod(dir, 0o777) },
		"a tool that everybody can write": func(dir string) error {
			return errors.Join(os.Chmod(dir+"/etcdctl", 0o777), os.Chmod(dir+"/etcdutl", 0o757))
		},
		"a link through a folder that everybody can write": func(dir string) error {
			open := filepath.Join(filepath.Dir(dir), "open")
			return errors.Join(os.Mkdir(open, 0o755), os.Chmod(open, 0o777), os.Rename(dir+"/etcdutl", dir+"/real"), os.Rename(dir+"/etcdctl", dir+"/real2"),
				os.Symlink(dir+"/real", open+"/one"), os.Symlink(open+"/one", dir+"/etcdutl"), os.Symlink("../open/two", dir+"/etcdctl"), os.Symlink("../etcd/real2", open+"/two"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(name, "another user") && os.Getuid() != 0 {
				t.Skip("only root can give files away")
			}
			for _, shell := range shells(t) {
				n := newToolNode(t, nil)
				n.write(t, "opt/etcd/etcdctl", n.program("strange"))
				n.write(t, "opt/etcd/etcdutl", n.program("strange"))
				if err := spoil(filepath.Join(n.dir, "opt/etcd")); err != nil {
					t.Fatal(err)
				}
				n.play(t, map[string]string{"etcdctl": strings.TrimPrefix(n.program("own"), "#!/bin/sh\n")})
				facts := n.look(t, shell)
				if got := n.ran(t); !slices.Equal(got, []string{"own"}) || facts.Versions.EtcdctlPath != n.path+"/etcdctl" {
					t.Errorf("%v: run were %v, found was %q", shell, got, facts.Versions.EtcdctlPath)
				}
				_, err := facts.Versions.SnapshotTool()
				var said msg.Error
				if !errors.Is(err, nodeops.ErrToolMissing) || !errors.As(err, &said) {
					t.Fatalf("%v: %v with %+v", shell, err, facts.Versions)
				}
				if tool, err := (nodeops.Host{Config: nodeops.Config{BinDir: "/opt/etcd"}, Facts: facts}).Tool("etcdutl"); err == nil {
					t.Errorf("%v: later %s would be run", shell, tool)
				}
				mend, _ := said.Msg.Args["command"].(string)
				for _, language := range msg.Languages {
					if text := msg.New(language).S(said.Msg); mend == "" || !strings.Contains(text, mend) || !strings.Contains(text, "etcdutl") {
						t.Errorf("%v: %q does not name %q", shell, text, mend)
					}
				}
				if out, err := exec.Command("sh", "-c", mend).CombinedOutput(); err != nil {
					t.Fatalf("%v: %s: %v, %s", shell, mend, err, out)
				}
				if v := n.look(t, shell).Versions; v.EtcdutlPath != n.dir+"/opt/etcd/etcdutl" || v.Etcdutl != "3.6.1" {
					t.Errorf("%v: after %s: %+v", shell, mend, v)
				}
			}
		})
	}
}

// TestToolsOfAGroup: what a group may write is still root's alone while nobody is in the group.
func TestToolsOfAGroup(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can give files to any group")
	}
	for _, c := range []struct {
		group, users string
		run          bool
	}{
		{"staff:x:4711:", "root:x:0:4711::/root:/bin/sh", true},
		{"staff:x:4711:ops", "root:x:0:0::/root:/bin/sh", false},
		{"staff:x:4711:", "ops:x:1000:4711::/home/ops:/bin/sh", false},
		{"", "", false}, // nobody knows the group
	} {
		for _, shell := range shells(t) {
			n := newToolNode(t, nil)
			n.write(t, "opt/etcd/etcdctl", n.program("own"))
			dir := filepath.Join(n.dir, "opt/etcd")
			if err := errors.Join(os.Chown(dir, 0, 4711), os.Chmod(dir, 0o775)); err != nil {
				t.Fatal(err)
			}
			n.play(t, map[string]string{"getent": "case $1 in group) said='" + c.group + "' ;; *) said='" + c.users + "' ;; esac; echo \"$said\"; [ -n \"$said\" ]"})
			if v := n.look(t, shell).Versions; (v.EtcdctlPath != "") != c.run {
				t.Errorf("%v: group %q, users %q: %+v", shell, c.group, c.users, v)
			}
		}
	}
}

// TestToolOutsideOfAnyOrder: where a line would give away a home, or close /tmp, another folder is
// named instead.
func TestToolOutsideOfAnyOrder(t *testing.T) {
	for line, want := range map[string]string{
		"refused=owner|bin|/opt/etcd":    "tool.refused.owner",
		"refused=mode||/opt/etcd":        "tool.refused.mode",
		"refused=open||/tmp":             "tool.refused.open",
		"refused=owner|ops|/home/ops":    "tool.refused.open",
		"refused=unknown||/x":            "tool.refused.unknown",
		"refused=runtime||/":             "tool.refused.runtime",
		"refused=owner|ops|relative":     "tool.refused.unknown",
		"refused=owner|a|b|c":            "tool.refused.unknown",
		"refused=something|a|/opt/etcd/": "tool.refused.unknown",
	} {
		var said msg.Error
		err := nodeops.CheckRefused(nodeops.ToolVersions{Refused: parseToolDoubts("etcdctl", []byte(line+"\n"))}, "etcdctl")
		if !errors.As(err, &said) || said.Msg.ID != want {
			t.Errorf("%s: %v, want %s", line, err, want)
		}
	}
}

// TestBusyRuntime: of a runtime that does not answer in time nobody knows which tools its images
// have; that there are none is not said.
func TestBusyRuntime(t *testing.T) {
	for _, late := range []string{"crictl", "ctr"} {
		for _, shell := range shells(t) {
			n := newToolNode(t, map[string]string{"etc/kubernetes/manifests/etcd.yaml": etcdManifest})
			n.play(t, map[string]string{
				"crictl":  strings.ReplaceAll(listsEtcd, "echo c0ffee", ":"),
				"timeout": "shift; if [ $1 = " + late + " ]; then exit 124; fi; exec \"$@\"",
			})
			var said msg.Error
			if _, err := n.look(t, shell).Versions.SnapshotTool(); !errors.As(err, &said) || said.Msg.ID != "tool.refused.runtime" {
				t.Errorf("%v, %s is late: %v", shell, late, err)
			}
		}
	}
}

// What lies where on a node whose image of etcd has two layers (2 and 1). Layer 3 is what etcd's
// container has written itself, and 4 that of another image.
const (
	snapshotsDir = "var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/"
	etcdManifest = "metadata:\n  labels:\n    component: etcd\nspec:\n  containers:\n  - image: registry.invalid/etcd:3.6.1-0\n    name: etcd\n"
	ownMount     = "index=off,workdir=DIR/" + snapshotsDir + "3/work,upperdir=DIR/" + snapshotsDir + "3/fs,lowerdir=DIR/" + snapshotsDir + "2/fs:DIR/" + snapshotsDir + "1/fs"
	listsEtcd    = `case " $* " in *" ps "*) echo c0ffee ;; *" inspect "*) echo PID ;; *" inspecti "*) echo sha256:aa ;; esac`
)

// TestToolsOfEtcdsOwnImage: from where no container can write, for every runtime, whether etcd's
// container runs, has ended, or is gone because its manifest is away. The answers of containerd
// are those of a real one.
func TestToolsOfEtcdsOwnImage(t *testing.T) {
	gone := strings.NewReplacer("echo c0ffee", ":", "echo PID", "exit 1").Replace(listsEtcd)
	const mountinfo = "612 511 0:87 / / rw,relatime - overlay overlay rw,"
	for name, c := range map[string]struct {
		crictl, ctr, docker, endpoint string
		files                         map[string]string
		manifest                      string
		// Layers by their places; the other ones are those of containerd.
		top, own, other string
	}{
		"it runs":                     {crictl: listsEtcd, files: map[string]string{"proc/7/mountinfo": mountinfo + "lowerdir=DIR/" + snapshotsDir + "2/fs:DIR/" + snapshotsDir + "1/fs,upperdir=DIR/" + snapshotsDir + "3/fs,workdir=DIR/" + snapshotsDir + "3/work\n"}},
		"it runs on a newer kernel":   {crictl: listsEtcd, files: map[string]string{"proc/7/mountinfo": mountinfo + "lowerdir+=DIR/" + snapshotsDir + "2/fs,lowerdir+=DIR/" + snapshotsDir + "1/fs,upperdir=DIR/" + snapshotsDir + "3/fs\n"}},
		"it has ended":                {crictl: strings.ReplaceAll(listsEtcd, "PID", "0"), ctr: `case " $* " in *" mounts /x c0ffee "*) echo "mount -t overlay overlay /x -o ` + ownMount + `" ;; *) exit 1 ;; esac`},
		"it is gone":                  {crictl: gone, ctr: `case " $* " in *" view -t /x novatui-"*" sha256:aa "*) echo "mount -t overlay overlay /x -o index=off,lowerdir=DIR/` + snapshotsDir + `2/fs:DIR/` + snapshotsDir + `1/fs" ;; *" remove novatui-"*) ;; *) exit 1 ;; esac`},
		"its manifest was moved away": {manifest: "root/etcd.yaml", crictl: gone, ctr: `case " $* " in *" view "*) echo "mount -t bind DIR/` + snapshotsDir + `2/fs /x -o ro,rbind" ;; esac`},
		"it is gone from CRI-O": {
			crictl: gone, endpoint: "unix:///var/run/crio/crio.sock", top: "var/lib/containers/storage/overlay/t0p/diff/",
			files: map[string]string{
				"var/lib/containers/storage/overlay-images/images.json": `[{"id":"bb","digest":"sha256:11","names":["registry.invalid/web:1"],"layer":"0ther","metadata":"{\"id\":1}"},{"id":"aa","digest":"sha256:22","names":["registry.invalid/etcd:3.6.1-0"],"layer":"t0p","metadata":"{}"}]`,
				"var/lib/containers/storage/overlay/t0p/lower":          "l/ABC",
			},
		},
		"it is gone from docker": {
			crictl: gone, endpoint: "unix:///run/cri-dockerd.sock", top: "var/lib/docker/overlay2/t0p/diff/",
			docker: `case " $* " in *" registry.invalid/etcd:3.6.1-0 "*) echo "DIR/var/lib/docker/overlay2/t0p/diff:DIR/var/lib/docker/overlay2/base/diff" ;; esac`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, shell := range shells(t) {
				n := newToolNode(t, c.files)
				top := c.top
				if top == "" {
					top = snapshotsDir + "2/fs/"
				}
				for _, tool := range []string{"etcd", "etcdctl"} {
					n.write(t, top+"usr/local/bin/"+tool, n.program("image"))
					for _, layer := range []string{"0/fs/", "3/fs/", "4/fs/"} {
						n.write(t, snapshotsDir+layer+"usr/local/bin/"+tool, n.program("strange"))
					}
				}
				n.write(t, snapshotsDir+"1/fs/etc/passwd", "")
				manifest := c.manifest
				if manifest == "" {
					manifest = "etc/kubernetes/manifests/etcd.yaml"
				}
				n.write(t, manifest, etcdManifest)
				if c.endpoint != "" {
					n.write(t, "var/lib/kubelet/config.yaml", "containerRuntimeEndpoint: "+c.endpoint+"\n")
				}
				n.play(t, map[string]string{"crictl": strings.ReplaceAll(c.crictl, "PID", "7"), "ctr": c.ctr, "docker": c.docker})
				v := n.look(t, shell).Versions
				if want := filepath.Join(n.dir, top, "usr/local/bin"); v.EtcdctlPath != want+"/etcdctl" || v.EtcdPath != want+"/etcd" || v.Etcdctl != "3.6.1" {
					t.Errorf("%v: %+v, want those of %s", shell, v, want)
				}
				if got := n.ran(t); !slices.Equal(got, []string{"image"}) {
					t.Errorf("%v: run were those of %v", shell, got)
				}
			}
		})
	}
}
