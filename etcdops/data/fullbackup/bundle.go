package fullbackup

import (
	"archive/tar"
	"bytes"
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"
)

var (
	// expected matches the files of kubeadm and the kubelet.
	expected = regexp.MustCompile(`^(/etc/kubernetes/.+|/var/lib/kubelet/(config\.yaml|instance-config\.yaml|kubeadm-flags\.env|pki/.+)|` +
		`/etc/(default|sysconfig)/kubelet|/etc/systemd/system/kubelet\.service(\.d/[^/]+\.conf)?)$`)
	// etcdConfig matches the unit of etcd, and the env files that installers give it.
	etcdConfig = regexp.MustCompile(`^/etc/((default/|sysconfig/)?etcd[^/]*|systemd/system/etcd[^/]*\.service(\.d/[^/]+\.conf)?)$`)
	// leftOver matches what must not return: manifests, which are placed by name, and the files of earlier runs.
	leftOver = regexp.MustCompile(`^/etc/kubernetes/(manifests|novatui|tmp)(/|$)|[.-]novatui[.-]`)
	// elsewhere matches where else a file is written if a static pod uses it, and system where not even then.
	elsewhere = regexp.MustCompile(`^/(etc|opt|srv|var/lib)/[^/]+/.`)
	system    = regexp.MustCompile(`^/etc/(alternatives|apparmor[^/]*|apt|ca-certificates|containerd|cron[^/]*|default|dnf|init\.d|ld\.so[^/]*|` +
		`logrotate\.d|modprobe\.d|network|NetworkManager|novatui|pam\.d|pki/(ca-trust|tls)|polkit-1|profile\.d|rc[^/]*|security|selinux|ssh|ssl/certs|` +
		`sudoers\.d|sysconfig|sysctl\.d|systemd|tmpfiles\.d|udev|yum[^/]*)/|^/opt/(cni|bin)/|^/var/lib/(containerd|dpkg|etcd[^/]*|kubelet|novatui|rpm|systemd)/`)
	// packaged matches what the packages bring again.
	packaged = regexp.MustCompile(`^/(usr|lib)/`)
)

// mayWrite reports whether a rebuild writes to a path. used says that etcd, a static pod or the kubelet reads it.
func mayWrite(name string, used bool) bool {
	elsewhere := etcdConfig.MatchString(name) || elsewhere.MatchString(name) && !system.MatchString(name)
	return !leftOver.MatchString(name) && (expected.MatchString(name) || used && elsewhere)
}

// itemKind says what rebuild-files.sh does with an item.
type itemKind string

const (
	kindDir  itemKind = "dir"
	kindFile itemKind = "file"
	kindLink itemKind = "link"
	// kindHeld is a manifest of one of the Components, written to HeldDir.
	kindHeld itemKind = "held"
	// kindPod is any other manifest, written once etcd has its data.
	kindPod itemKind = "pod"
)

// item is an entry with the place that it is written to.
type item struct {
	entry
	as   itemKind
	path string
}

// selectFiles returns what a rebuild writes, and records it in n with what is left out. The node cannot do without the
// used files; the wanted ones are written where the archive has them.
func (n *Node) selectFiles(a archive, pods map[string]core.Pod, used, wanted []string) []item {
	isUsed := map[string]bool{}
	for _, name := range slices.Concat(used, wanted) {
		for _, step := range a.resolve(name) {
			isUsed[step] = true
		}
	}
	var items []item
	for _, name := range sortKeys(a) {
		e := a[name]
		_, isPod := pods[name]
		switch {
		case e.kind == tar.TypeDir:
		case isPod && n.HasPods():
			items = append(items, n.selectManifest(a, name))
		case e.kind == tar.TypeReg && mayWrite(name, isUsed[name]):
			items, n.Files = append(items, item{e, kindFile, name}), append(n.Files, name)
		case e.kind == tar.TypeSymlink && mayWrite(name, isUsed[name]) && a.staysInside(name, isUsed):
			e.content = []byte(a.findTarget(name))
			items, n.Files = append(items, item{e, kindLink, name}), append(n.Files, name)
		case !packaged.MatchString(name) && !strings.Contains(name, "novatui") && !strings.HasPrefix(path.Base(name), "."):
			n.Skipped = append(n.Skipped, name)
		}
	}
	n.findNeeds(a, used)
	items = append(a.selectDirs(items), items...)
	if n.HasPods() { // A kubelet that starts without this directory only looks for it every 20 seconds.
		items = append(items, item{entry{kind: tar.TypeDir, mode: 0o755, user: "0", group: "0"}, kindDir, manifestDir})
	}
	n.Users = listAccounts(append(items, item{entry: entry{user: cmp.Or(n.Unit.User, "0")}}), func(it item) string { return it.user })
	n.Groups = listAccounts(items, func(it item) string { return it.group })
	return items
}

func (n *Node) selectManifest(a archive, name string) item {
	e, _ := a.findFile(name)
	if slices.ContainsFunc(Components(), func(c string) bool { return name == locateManifest(c) }) {
		return item{e, kindHeld, path.Join(HeldDir, path.Base(name))}
	}
	n.Manifests = append(n.Manifests, name)
	return item{e, kindPod, name}
}

// staysInside reports whether a link leads to what a rebuild writes itself: a file, or a directory of such files.
func (a archive) staysInside(link string, isUsed map[string]bool) bool {
	target := a.findTarget(link)
	_, listed := a[target]
	_, isFile := a.findFile(target)
	return isPlainPath(target) && (listed || isFile) && mayWrite(target, isUsed[target])
}

// findNeeds records the used files that the node must get in another way.
func (n *Node) findNeeds(a archive, used []string) {
	for _, name := range sortUnique(used) {
		unwritten := func(step string) bool { return !slices.Contains(n.Files, step) }
		if !isPlainPath(name) || !slices.ContainsFunc(a.resolve(name), unwritten) {
			continue
		}
		n.Needs = append(n.Needs, name)
		if _, found := a.findFile(name); !found && name != n.Unit.Program {
			n.Lacks = append(n.Lacks, name)
		}
	}
}

// selectDirs returns the archive's directories above the items, each after its parent.
func (a archive) selectDirs(items []item) (dirs []item) {
	for _, name := range sortKeys(a) {
		if a[name].kind == tar.TypeDir && slices.ContainsFunc(items, func(it item) bool { return isBelow(it.path, name) }) {
			dirs = append(dirs, item{a[name], kindDir, name})
		}
	}
	return dirs
}

// listAccounts returns the owners that are given by name.
func listAccounts(items []item, owner func(item) string) (names []string) {
	for _, it := range items {
		if _, err := strconv.Atoi(owner(it)); err != nil {
			names = append(names, owner(it))
		}
	}
	return sortUnique(names)
}

// writeBundle returns a tar of regular files that are named by numbers, and of an index with a line for each:
// NUMBER KIND USER:GROUP MODE PATH. The same items give the same bytes.
func writeBundle(items []item) ([]byte, error) {
	var bundle, index bytes.Buffer
	w := tar.NewWriter(&bundle)
	add := func(name string, content []byte) error {
		err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), Format: tar.FormatUSTAR})
		if err == nil {
			_, err = w.Write(content)
		}
		if err != nil {
			return fmt.Errorf("packing the files: %w", err)
		}
		return nil
	}
	for i, it := range items {
		fmt.Fprintf(&index, "%d %s %s:%s %o %s\n", i, it.as, it.user, it.group, it.mode, it.path)
		if err := add(strconv.Itoa(i), it.content); err != nil {
			return nil, err
		}
	}
	if err := add("index", index.Bytes()); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("packing the files: %w", err)
	}
	return bundle.Bytes(), nil
}
