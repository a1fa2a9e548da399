//go:build e2e && linux

package hosts

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Form is a way in which people run etcd on their hosts: its unit, where its settings stand, where
// its programs lie. The cluster file of such hosts says nothing of etcd.
type Form string

// The forms. Three of them are packages' and projects' own files.
const (
	DebianPackage Form = "Debian's package"     // /etc/default/etcd, the name is the host's, the list of members a flag
	RHELPackage   Form = "RHEL's package"       // /etc/etcd/etcd.conf with sections, read through a shell
	Contrib       Form = "etcd's own unit"      // Environment= in the unit and in drop-ins, the name is the machine's id
	OnlyFlags     Form = "flags"                // as in Kubernetes the Hard Way
	ConfigFile    Form = "a configuration file" // with the log in a folder of its own within the data
	TemplateUnit  Form = "a template unit"      // etcd@k8s.service
	Kubespray     Form = "kubespray's host"     // /etc/etcd.env, programs in /usr/local/bin
	Container     Form = "a container"          // of podman, under systemd
)

// laidForm is a form on one node.
type laidForm struct {
	unit string // its name
	file string // the unit's file, with the directives of [Service]
	data string // the data directory
	bin  string // the folder of the programs
	// files are further ones, by path.
	files map[string]string
}

// memberOf is how a node's member is called in a form.
func (f Form) memberOf(n *node) string {
	switch f {
	case DebianPackage, TemplateUnit:
		return n.name
	case Contrib:
		return strings.TrimSpace(n.machineID())
	default:
		return n.member
	}
}

// form lays out etcd in a form. settings are those of its env file elsewhere.
func (i unitInstaller) form(f Form, n *node, settings etcdnode.EnvFile) (laidForm, error) {
	all := settings.Settings()
	lines := func(of map[string]string, format string) string {
		text := ""
		for name, value := range of {
			text += fmt.Sprintf(format, name, value)
		}
		return text
	}
	without := func(names ...string) {
		for _, name := range names {
			delete(all, name)
		}
	}
	l := laidForm{unit: etcdUnit, data: dataDir, bin: "/usr/local/bin", files: map[string]string{}}
	switch f {
	case DebianPackage:
		unit, err := debianUnit(i.debian)
		if err != nil {
			return l, err
		}
		flags := "--initial-cluster=" + settings.InitialCluster + " --initial-cluster-state=new"
		without("ETCD_NAME", "ETCD_DATA_DIR", "ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE")
		l.bin, l.data, l.file = "/usr/bin", dataDir+"/default", unit
		l.files["/etc/default/etcd"] = lines(all, "%s=\"%s\"\n") + "DAEMON_ARGS=\"" + flags + "\"\n"
	case RHELPackage:
		l.bin = "/usr/bin"
		l.file = "User=etcd\nWorkingDirectory=/var/lib/etcd/\nEnvironmentFile=-/etc/etcd/etcd.conf\n" +
			"ExecStart=/bin/bash -c \"GOMAXPROCS=$(nproc) /usr/bin/etcd\"\n"
		l.files["/etc/etcd/etcd.conf"] = "#[Member]\n#ETCD_WAL_DIR=\"\"\n" + lines(all, "%s=\"%s\"\n") + "#[Security]\n"
	case Contrib:
		without("ETCD_NAME", "ETCD_DATA_DIR")
		l.bin = "/usr/bin"
		l.file = "User=etcd\nEnvironment=ETCD_DATA_DIR=/var/lib/etcd\nEnvironment=ETCD_NAME=%m\nExecStart=/usr/bin/etcd\n"
		l.files["/etc/systemd/system/etcd.service.d/10-cluster.conf"] = "[Service]\nEnvironment=ETCD_INITIAL_CLUSTER=of=the.first:2380\n"
		l.files["/etc/systemd/system/etcd.service.d/override.conf"] = "[Service]\n" + lines(all, "Environment=\"%s=%s\"\n")
	case OnlyFlags:
		l.file = "ExecStart=/usr/local/bin/etcd \\\n  " + strings.Join(etcdnode.Flags(all), " \\\n  ") + "\n"
	case ConfigFile:
		all["ETCD_WAL_DIR"] = dataDir + "/wal"
		l.file = "ExecStart=/usr/local/bin/etcd --config-file=/etc/etcd/etcd.config.yml\n"
		l.files["/etc/etcd/etcd.config.yml"] = etcdnode.ConfigFile(all)
	case TemplateUnit:
		without("ETCD_NAME", "ETCD_DATA_DIR")
		l.unit, l.data = "etcd@k8s.service", "/var/lib/etcd@k8s/default"
		l.file = "User=etcd\nEnvironment=ETCD_NAME=%H\nEnvironment=ETCD_DATA_DIR=/var/lib/etcd@%i/default\n" +
			"EnvironmentFile=-/etc/default/etcd@%i\nExecStart=/usr/local/bin/etcd\n"
		l.files["/etc/default/etcd@k8s"] = lines(all, "%s=%s\n")
	case Kubespray:
		l.file = "User=root\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/local/bin/etcd\nNotifyAccess=all\n"
		l.files["/etc/etcd.env"] = settings.String()
	case Container:
		l = i.inContainer(n, all)
	default:
		return l, fmt.Errorf("unknown form %q", f)
	}
	kind := "notify"
	if f == Container {
		kind = "exec"
	}
	if !strings.Contains(l.file, "[Service]") {
		l.file = "[Unit]\nDescription=etcd\nAfter=network.target\n\n[Service]\nType=" + kind + "\nRestart=always\nRestartSec=2s\n" + l.file +
			"\n[Install]\nWantedBy=multi-user.target\n"
	}
	return l, nil
}

// debianUnit is etcd's unit as Debian's package has it.
func debianUnit(packages string) (string, error) {
	unit, err := os.ReadFile(filepath.Join(packages, "lib/systemd/system/etcd.service"))
	if err != nil {
		unit, err = os.ReadFile(filepath.Join(packages, "usr/lib/systemd/system/etcd.service"))
	}
	return string(unit), err
}

// layForm writes etcd's unit, settings and programs in a form. Nothing is left in /opt/etcd, where novatui
// would look without being told.
func (i unitInstaller) layForm(l *layer, n *node, f Form) {
	laid, err := i.form(f, n, i.settings(n))
	if err != nil {
		l.err = err
		return
	}
	n.unit, n.data = laid.unit, laid.data
	template := strings.Replace(laid.unit, "@k8s", "@", 1)
	l.write("/etc/systemd/system/"+template, laid.file, 0o644)
	l.link("/etc/systemd/system/"+template, "/etc/systemd/system/multi-user.target.wants/"+laid.unit)
	for file, text := range laid.files {
		l.write(file, text, 0o644)
	}
	if top := path.Dir(laid.data); top != "/var/lib" {
		l.private(top)
		l.own(etcdID, top)
	}
	own, _, _ := strings.Cut(n.layers, ":")
	from := filepath.Join(own, "opt/etcd")
	programs, err := os.ReadDir(from)
	l.err = err
	for _, p := range programs {
		if f == Container && p.Name() != "etcdctl" {
			continue
		}
		l.do(func() error {
			b, err := os.ReadFile(filepath.Join(from, p.Name()))
			if err == nil {
				l.write(laid.bin+"/"+p.Name(), string(b), 0o755)
			}
			return err
		})
	}
	l.dirs("/opt")
	l.do(func() error { return unix.Mknod(filepath.Join(l.dir, "opt/etcd"), unix.S_IFCHR, 0) }) // overlayfs hides what is below
}
