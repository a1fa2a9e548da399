package etcddb

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Places is where to look beside the places that are known.
type Places struct {
	Root  string   `json:"root,omitempty"`  // a folder in which a lab keeps the machine; "" or "/" on a real one
	Data  []string `json:"data,omitempty"`  // data directories that the node's settings name
	Dirs  []string `json:"dirs,omitempty"`  // folders for snapshots that the cluster file names
	Users []string `json:"users,omitempty"` // whom etcd runs as by its settings, beside who owns its data
	// Known has the Copy.Stamp of files that are listed and not read. A member's own database is always read.
	Known []string `json:"known,omitempty"`
}

// usualData are the data directories of kubeadm, kubespray and OpenShift, and of K3s, RKE2, k0s
// and minikube.
var usualData = []string{
	"/var/lib/etcd",
	"/var/lib/rancher/k3s/server/db/etcd",
	"/var/lib/rancher/rke2/server/db/etcd",
	"/var/lib/k0s/etcd",
	"/var/lib/minikube/etcd",
}

// usualCopies are folders in which tools leave copies. Every file in them is looked at.
var usualCopies = []string{
	"/var/lib/novatui",             // the runs of procedures
	"/etc/kubernetes/tmp",          // kubeadm, before an upgrade
	"/etc/kubernetes/rollbackcopy", // OpenShift
	"/home/core/assets",            // OpenShift's documents
	"/opt/rke/etcd-snapshots",      // RKE
	"/var/lib/rancher/k3s/server/db/snapshots",
	"/var/lib/rancher/rke2/server/db/snapshots",
}

// mixedFolders hold anything. Only what has a telling name is looked at in them.
var mixedFolders = []string{"/etc/kubernetes", "/var/lib", "/var", "/", "/opt", "/srv", "/data", "/mnt", "/root", "/var/tmp", "/tmp"}

// area is a folder to look through.
type area struct {
	path   string
	floors int // how many folders deep
	// mixed: only entries with telling names count, or those that begin like beside.
	mixed  bool
	beside string
	// homes: each folder in it is a mixed one.
	homes bool
}

// mostFloors is enough for a data directory that was copied: DATE/NODE/etcd/member/snap.
const mostFloors = 6

// areas returns the directories to search: those that Places names, which come first because the time may run out, and
// the usual ones, the likeliest first and the world-writable last.
func (p Places) areas() (named, usual []area) {
	for _, d := range slices.Concat(p.Data, usualData) {
		// The folder member may be a link to another disk.
		if db, err := filepath.EvalSymlinks(filepath.Join(p.inRoot(d), "member/snap/db")); err == nil {
			named = append(named, area{path: filepath.Dir(db)})
		}
	}
	named = slices.Concat(named, makeAreas(p.Data), makeAreas(p.Dirs), p.listAreasBeside(p.Data))
	usual = slices.Concat(makeAreas(usualData), makeAreas(usualCopies), p.listAreasBeside(usualData))
	for _, d := range mixedFolders {
		usual = append(usual, area{path: d, floors: mostFloors, mixed: true})
	}
	return named, append(usual, area{path: "/home", homes: true, floors: mostFloors})
}

// makeAreas returns an area for each directory, in which every file counts.
func makeAreas(dirs []string) (all []area) {
	for _, d := range dirs {
		all = append(all, area{path: d, floors: mostFloors})
	}
	return all
}

// listAreasBeside returns the areas in which data directories end up when they are renamed.
func (p Places) listAreasBeside(dataDirs []string) (all []area) {
	for _, d := range dataDirs {
		all = append(all, area{path: filepath.Dir(d), floors: mostFloors, mixed: true, beside: filepath.Base(d)})
		if real, err := filepath.EvalSymlinks(p.inRoot(d)); err == nil && real != p.inRoot(d) {
			all = append(all, area{path: filepath.Dir(real), floors: mostFloors, mixed: true, beside: filepath.Base(real)})
		}
	}
	return all
}

// inRoot is a path on the machine that a lab keeps below Root. What is below it already stays.
func (p Places) inRoot(path string) string {
	path = filepath.Clean("/" + path)
	if within(p.Root, path) {
		return path
	}
	return filepath.Join(p.Root, path)
}

// within reports whether a path is a folder, or below it.
func within(folder, path string) bool {
	folder, path = filepath.Clean("/"+folder), filepath.Clean(path)
	return folder == "/" || path == folder || strings.HasPrefix(path, folder+"/")
}

// telling reports whether a name in a mixed folder may be one of a copy.
func (p area) telling(name string, isFolder bool) bool {
	name = strings.ToLower(name)
	if p.beside != "" && strings.HasPrefix(name, strings.ToLower(p.beside)) {
		return true
	}
	for _, word := range []string{"etcd", "backup", "bak", "snapshot", "restore", "k0s"} {
		if strings.Contains(name, word) {
			return true
		}
	}
	if isFolder {
		return false
	}
	switch filepath.Ext(name) {
	case ".db", ".snap", ".part", ".tar", ".zip", ".gz", ".tgz", ".zst", ".zstd", ".tzst", ".xz", ".txz", ".bz2", ".tbz", ".tbz2", ".lz4", ".zlib", ".zz":
		return true
	}
	return false
}

// The file systems that matter when folders are looked through.
const (
	local   = iota
	distant // another machine keeps it, or a program: it may never answer
	unreal  // there are no files on it
)

// mounts are the mount points of the machine that are not local.
type mounts map[string]int

func (p Places) mounts() mounts {
	all := mounts{}
	text, err := os.ReadFile(filepath.Join("/", p.Root, "proc/self/mountinfo"))
	if err != nil {
		return all
	}
	escaped := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	for line := range strings.Lines(string(text)) {
		before, after, _ := strings.Cut(line, " - ")
		fields, kind := strings.Fields(before), strings.Fields(after)
		if len(fields) < 5 || len(kind) == 0 {
			continue
		}
		point := filepath.Join("/", p.Root, escaped.Replace(fields[4]))
		switch name, _, _ := strings.Cut(kind[0], "."); name {
		case "nfs", "nfs4", "cifs", "smb3", "smbfs", "ceph", "glusterfs", "lustre", "afs", "9p", "fuse", "autofs":
			all[point] = distant
		case "proc", "sysfs", "cgroup", "cgroup2", "devtmpfs", "devpts", "debugfs", "tracefs", "securityfs", "bpf", "configfs",
			"pstore", "efivarfs", "mqueue", "hugetlbfs", "fusectl", "binfmt_misc", "nsfs", "rpc_pipefs", "selinuxfs":
			all[point] = unreal
		default:
			all[point] = local
		}
	}
	return all
}

// distant reports whether there is any disk that may never answer.
func (m mounts) distant() bool {
	for _, kind := range m {
		if kind == distant {
			return true
		}
	}
	return false
}

// of is what kind of file system a path is on.
func (m mounts) of(path string) int {
	for {
		if kind, ok := m[path]; ok {
			return kind
		}
		up := filepath.Dir(path)
		if up == path {
			return local
		}
		path = up
	}
}
