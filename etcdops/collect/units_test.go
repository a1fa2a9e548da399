package collect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// notRead are the ways of running etcd whose settings are not read yet, each with its reason. What is
// read after all must not stand here.
var notRead = map[string]string{
	"kops/2": "the facts of a node have one etcd, and that is the one of Kubernetes itself",
}

// hostWay is what testdata/units/WAY/expect.yaml says of a host.
type hostWay struct {
	Kind, Hostname string
	Instances      []struct {
		Unit     string
		Process  string
		Settings map[string]wantSetting
	}
}

type wantSetting struct {
	Value *string // null: made when etcd starts
	From  string
	File  string
}

// wayPlatforms are what an expect.yaml means by its kind, and those of hosts that are of no such kind.
var wayPlatforms = map[string]nodeops.Platform{
	"systemd": nodeops.PlatformSystemd, "static-pod": nodeops.PlatformKubeadm, "systemd-container": nodeops.PlatformContainer, "container": nodeops.PlatformContainer,
	"k3s": nodeops.PlatformK3s, "rke2": nodeops.PlatformRKE2, "k0s": nodeops.PlatformK0s, "openshift-4": nodeops.PlatformOpenShift,
	"kops": nodeops.PlatformContainer, "openshift-3.11": nodeops.PlatformContainer, // neither has a name of its own
	"kubespray-docker": nodeops.PlatformSystemd, "typhoon-podman": nodeops.PlatformSystemd, // their units drive the container as they would etcd
}

// settingNames are the names in expect.yaml that are not those of the flag.
var settingNames = map[string]string{
	"client_urls": "listen-client-urls", "peer_urls": "listen-peer-urls", "metrics_urls": "listen-metrics-urls",
}

// TestUnits runs the real probe on the files of hosts on which etcd is run in the ways that there are,
// while it is down.
func TestUnits(t *testing.T) {
	ways, err := filepath.Glob("testdata/units/*/expect.yaml")
	if err != nil || len(ways) < 27 {
		t.Fatalf("%d ways, %v", len(ways), err)
	}
	known := map[string]bool{}
	for _, file := range ways {
		var way hostWay
		if err := yaml.Unmarshal([]byte(read(t, file)), &way); err != nil {
			t.Fatal(err)
		}
		for i, instance := range way.Instances {
			name := filepath.Base(filepath.Dir(file))
			if i > 0 {
				name = fmt.Sprintf("%s/%d", name, i+1)
			}
			known[name] = true
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				unit := instance.Unit
				if way.Kind == "managed" {
					unit = ""
				}
				root := hostTree(t, filepath.Dir(file), way.Hostname)
				n := lookAtHost(t, root, unit)
				wrong := compareSettings(n, instance.Settings)
				if n.Platform != cmp.Or(wayPlatforms[filepath.Base(filepath.Dir(file))], wayPlatforms[way.Kind]) {
					wrong = append(wrong, fmt.Sprintf("the platform is %q", n.Platform))
				}
				if unit != "" && n.Service.Name != unit {
					wrong = append(wrong, fmt.Sprintf("the unit is %q", n.Service.Name))
				}
				switch why := notRead[name]; {
				case why == "" && len(wrong) > 0:
					t.Errorf("%s\nerror %q, arguments %q", strings.Join(wrong, "\n"), n.Env.Error, n.Service.Args)
				case why != "" && len(wrong) == 0:
					t.Error("is read: it need not stand in notRead any more")
				}
				if i == 0 && !n.Platform.Foreign() && instance.Settings["initial_cluster"].Value != nil {
					changesOnlyThese(t, way, root, n)
				}
			})
		}
	}
	for name := range notRead {
		if !known[name] {
			t.Errorf("notRead has %s, which there is not", name)
		}
	}
}

// TestUnitsMasked: systemd tells nothing of a unit that somebody has masked.
func TestUnitsMasked(t *testing.T) {
	for _, name := range []string{"contrib-systemd", "debian-package", "rhel-package", "config-file"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var way hostWay
			dir := "testdata/units/" + name
			if err := yaml.Unmarshal([]byte(read(t, dir+"/expect.yaml")), &way); err != nil {
				t.Fatal(err)
			}
			root := hostTree(t, dir, way.Hostname)
			if err := os.MkdirAll(root+"/etc/systemd/system", 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.Symlink("/dev/null", root+"/etc/systemd/system/etcd.service"); err != nil {
				t.Fatal(err)
			}
			n := lookAtHost(t, root, "")
			if wrong := compareSettings(n, way.Instances[0].Settings); len(wrong) > 0 || !n.Service.Held {
				t.Errorf("%s\nservice %+v", strings.Join(wrong, "\n"), n.Service)
			}
		})
	}
}

// compareSettings says what was read otherwise than it should be.
func compareSettings(n nodeops.NodeFacts, settings map[string]wantSetting) (wrong []string) {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		want, name := settings[key], etcdconf.FlagToVariable(key)
		if flag := settingNames[key]; flag != "" {
			name = etcdconf.FlagToVariable(flag)
		}
		value, set := n.Env.Values[name]
		value = strings.ReplaceAll(value, n.Root, "")
		if want.Value == nil || want.From == "default" { // etcd's own, or made when it starts
			if set {
				wrong = append(wrong, fmt.Sprintf("%s is %q, and nothing sets it", name, value))
			}
			continue
		}
		from := n.Env.From[name]
		in := strings.TrimPrefix(strings.TrimPrefix(n.Env.Path, n.Root), "/")
		var right bool
		switch from {
		case "": // where it is changed, whatever hands it on to etcd
			right = want.File == in
		case etcdconf.FromFlag:
			right = want.From == "flag"
		case etcdconf.FromUnit:
			right = want.From == "environment"
		default:
			right = want.From == "config-file" && from == n.Root+"/"+want.File
		}
		if value != *want.Value || !right {
			wrong = append(wrong, fmt.Sprintf("%s is %q from %q in %q, want %q from %s in %s", name, value, from, in, *want.Value, want.From, want.File))
		}
	}
	return wrong
}

// hostPaths are the places in the files of a host that name another one of its files.
var hostPaths = regexp.MustCompile(`(^|[\s='":@-])/(data|etc|lib|opt|rootfs|run|snap|srv|ssd|usr|var)/`)

// hostTree lays the files of a host below a folder, to which the paths in them lead then.
func hostTree(t *testing.T, from, hostname string) string {
	t.Helper()
	root := t.TempDir()
	place := func(name, text string) {
		p := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		// Twice: the blank between two paths belongs to the first one.
		for range 2 {
			text = hostPaths.ReplaceAllString(text, "${1}"+root+"/$2/")
		}
		write(t, p, text)
		if strings.HasPrefix(text, "#!") {
			if err := os.Chmod(p, 0o755); err != nil {
				t.Fatal(err)
			}
		}
	}
	place("etc/hostname", hostname+"\n")
	var processes strings.Builder
	err := filepath.WalkDir(from, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name := strings.TrimPrefix(p, from+"/")
		text := read(t, p)
		if said := proc.FindStringSubmatch(name); said != nil {
			if said[2] == "environ" { // of a process in a container, whose words are not kept
				place("proc/"+said[1]+"/ns/pid", "")
				place("proc/"+said[1]+"/cmdline", "/opt/etcd/etcd\x00")
			}
			place("proc/"+said[1]+"/"+said[2], strings.ReplaceAll(text, "\n", "\x00"))
			fmt.Fprintf(&processes, "%s Ssl etcd\n", said[1])
			return nil
		}
		if strings.HasPrefix(name, "commands/docker-inspect") {
			place("run/docker.pid", "1")
			place("usr/bin/docker", "#!/bin/sh\ncat <<'END'\n"+text+"\nEND\n")
			return nil
		}
		place(name, text)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	place("commands/ps", processes.String())
	if filepath.Base(from) == "k0s" {
		place("var/lib/k0s/etcd/member/snap/db", "")
	}
	return root
}

var proc = regexp.MustCompile(`^commands/proc-(\d+)-(cmdline|environ)\.txt$`)

// lookAtHost is what the program finds on such a host. Nobody is asked but the tools here.
func lookAtHost(t *testing.T, root, unit string) nodeops.NodeFacts {
	t.Helper()
	conn, cfg := connectToHost(t, root, unit)
	n := nodeops.NodeFacts{Node: conn.node.Name, Root: root}
	if _, _, err := NewCollector(cfg, []remote.Node{conn.node}, oneConn{conn}).look(t.Context(), conn, &n); err != nil {
		t.Fatal(err)
	}
	return n
}

// connectToHost returns a connection on which systemctl and ps report what the host's files say.
func connectToHost(t *testing.T, root, unit string) (*localConn, nodeops.Config) {
	t.Helper()
	cfg := nodeops.Config{Unit: unit, EnvFile: "/etc/etcd.env", BinDir: "/opt/etcd"}
	enabled, err := filepath.Glob(root + "/etc/systemd/system/*.wants/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"/etc/systemd/system/k[03]s*.service", "/usr/lib/systemd/system/rke2*.service"} {
		units, _ := filepath.Glob(root + pattern)
		enabled = append(enabled, units...)
	}
	for _, name := range append(enabled, nodeops.Host{Config: cfg}.Unit()) {
		shown, err := lab.ShowUnit(root, filepath.Base(name))
		if err != nil {
			t.Fatal(err)
		}
		write(t, root+"/commands/shown-"+filepath.Base(name), shown)
	}
	bin := t.TempDir()
	tools := map[string]string{"systemctl": `[ "$1" != show ] || cat '` + root + "/commands/shown-'\"$2\"", "ps": "cat '" + root + "/commands/ps'"}
	for _, silent := range []string{"journalctl", "dmesg", "ss", "lsof", "crictl", "ctr", "docker", "podman", "ip"} {
		tools[silent] = "exit 1"
	}
	for tool, does := range tools {
		write(t, filepath.Join(bin, tool), "#!/bin/sh\n"+does+"\n")
		if err := os.Chmod(filepath.Join(bin, tool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return &localConn{node: remote.Node{Name: "n", Root: root}, env: []string{"PATH=" + bin + ":" + os.Getenv("PATH")}}, cfg
}

// TestProbeStartsNoContainer: kubespray lays a script in the place of etcd that starts one, whatever it is
// asked.
func TestProbeStartsNoContainer(t *testing.T) {
	root := hostTree(t, "testdata/units/kubespray-docker", "cp-a")
	for _, dir := range []string{"/opt/etcd", "/usr/bin"} {
		if err := os.MkdirAll(root+dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(root+"/usr/local/bin/etcd", root+"/opt/etcd/etcd"); err != nil {
		t.Fatal(err)
	}
	write(t, root+"/usr/bin/docker", "#!/bin/sh\necho \"$@\" >>'"+root+"/asked'\n")
	if err := os.Chmod(root+"/usr/bin/docker", 0o755); err != nil {
		t.Fatal(err)
	}
	n := lookAtHost(t, root, "")
	if asked, err := os.ReadFile(root + "/asked"); err == nil || n.Versions.EtcdPath != "" {
		t.Errorf("docker was asked for %q, and etcd is %q", asked, n.Versions.EtcdPath)
	}
}

// TestUnitsOfOurOwn: what none of the hosts has.
func TestUnitsOfOurOwn(t *testing.T) {
	const unit = "etc/systemd/system/etcd.service"
	for name, c := range map[string]struct {
		files map[string]string
		want  string // NAME=VALUE from WHERE, of name and data directory; then the error
	}{
		"several env files: later ones win, and all beat the unit": {map[string]string{
			unit: "[Service]\nEnvironmentFile=/etc/a.env\nEnvironmentFile=-/etc/none\nEnvironmentFile=/etc/b.env\n" +
				"Environment=ETCD_NAME=unit ETCD_DATA_DIR=/var/unit ETCDCTL_USER=root:hidden\nExecStart=/opt/etcd\n",
			"etc/a.env": "ETCD_NAME=a\nETCD_DATA_DIR=/var/a\nETCDCTL_PASSWORD=hidden\n", "etc/b.env": "ETCD_NAME=b\nexport ETCD_DATA_DIR=/var/b\n",
		}, "b from  in /etc/b.env, /var/a from unit"},
		"an env file that was left, and that no unit reads": {map[string]string{
			unit: "[Service]\nExecStart=/opt/etcd --name=flag --data-dir /var/flag\n", "etc/etcd.env": "ETCD_NAME=old\nETCD_DATA_DIR=/var/old\n",
		}, "flag from flag in , /var/flag from flag"},
		"a script that reads an env file": {map[string]string{
			unit: "[Service]\nExecStart=/opt/start\n", "opt/start": "#!/bin/sh\nset -a\n. /etc/default/etcd\nexec /opt/etcd --data-dir=$DIR/etcd\n",
			"etc/default/etcd": "export ETCD_NAME='a'\nDIR=/var\n",
		}, "a from  in /etc/default/etcd, /var/etcd from flag"},
		"a script that only a shell can follow": {map[string]string{
			unit: "[Service]\nExecStart=/opt/start\n", "opt/start": "#!/bin/sh\neval \"$(cat /etc/x)\"\nexec /opt/etcd $X\n",
		}, " from  in ,  from : cannot determine how /opt/start starts etcd"},
		"a name that only the shell makes": {map[string]string{
			unit: "[Service]\nExecStart=/bin/sh -c \"exec /opt/etcd --name=$(cat /etc/name) --data-dir=/var/x/$(hostname)\"\n",
		}, " from  in , /var/x/h from flag: ETCD_NAME is only set when etcd starts"},
		"a configuration file whose name only the shell makes": {map[string]string{
			unit: "[Service]\nEnvironment=ETCD_NAME=unit\nExecStart=/bin/sh -c \"exec /opt/etcd --config-file=$(ls /etc/*.yml)\"\n",
		}, " from  in ,  from : ETCD_CONFIG_FILE is only set when etcd starts"},
		"quotes in the env file of a container": {map[string]string{
			unit:        "[Service]\nExecStart=/usr/bin/docker run --rm -e ETCD_DATA_DIR=/var/c --env-file /etc/c.env -v /var/lib/etcd:/var/c etcd:3.5\n",
			"etc/c.env": "ETCD_NAME=\"a\"\nETCD_DATA_DIR=/var/x\n",
		}, `"a" from  in /etc/c.env, /var/lib/etcd from unit`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from := t.TempDir()
			for file, text := range c.files {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(from, file)), 0o755); err != nil {
					t.Fatal(err)
				}
				write(t, filepath.Join(from, file), text)
			}
			n := lookAtHost(t, hostTree(t, from, "h"), "")
			path := ""
			if n.Env.Exists {
				path = n.Env.Path
			}
			got := fmt.Sprintf("%s from %s in %s, %s from %s", n.Env.Name(), n.Env.From["ETCD_NAME"], path, n.Env.DataDir(), n.Env.From["ETCD_DATA_DIR"])
			if n.Env.Error != "" {
				got += ": " + n.Env.Error
			}
			if got = strings.ReplaceAll(got, n.Root, ""); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if facts, err := json.Marshal(n); err != nil || strings.Contains(string(facts), "hidden") {
				t.Errorf("a secret is shown: %s, %v", facts, err)
			}
		})
	}
}
