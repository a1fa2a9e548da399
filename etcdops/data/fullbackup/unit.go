package fullbackup

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Unit is the systemd unit that ran etcd.
type Unit struct {
	Name string `json:"name"`
	// EnvFile has etcd's config. A unit that has it elsewhere is not rebuilt.
	EnvFile string `json:"env_file"`
	User    string `json:"user,omitempty"`
	// Program is what the unit starts. A backup does not have it.
	Program string `json:"program,omitempty"`
}

var (
	unitFile    = regexp.MustCompile(`^/(?:etc|lib|usr/lib)/systemd/system/(etcd[A-Za-z0-9_.@-]*\.service)(\.d/[^/]+\.conf)?$`)
	unitSetting = regexp.MustCompile(`(?m)^\s*(EnvironmentFile|User|ExecStart)\s*=\s*[-@+!]*(\S+)(.*)$`)
	// unitDataDir matches the data directory that Debian's unit sets, for an env file that has none.
	unitDataDir = regexp.MustCompile(`(?m)^\s*Environment\s*=\s*"?ETCD_DATA_DIR=(/[^\s"%]+)"?\s*$`)
	// configFlag matches the flags that would override what a rebuild reads from the env file, or writes there.
	configFlag = regexp.MustCompile(`--(name|data-dir|wal-dir|config-file|initial-)`)
)

// readUnit fills in the unit of etcd and its config. It returns the files that etcd cannot start without, and the
// others that belong to it.
func (n *Node) readUnit(a archive, roots []string) (used, wanted []string) {
	hasFlags, dataDir := false, ""
	n.Etcd = map[string]string{}
	for _, name := range sortKeys(a) {
		m := unitFile.FindStringSubmatch(name)
		if m == nil || leftOver.MatchString(name) {
			continue
		}
		n.Unit.Name, used = m[1], append(used, name)
		text := strings.ReplaceAll(string(a.readFile(name)), "\\\n", " ")
		for _, set := range unitDataDir.FindAllStringSubmatch(text, -1) {
			dataDir = set[1]
		}
		for _, setting := range unitSetting.FindAllStringSubmatch(text, -1) {
			switch value := n.trimRoot(setting[2], roots); setting[1] {
			case "User":
				n.Unit.User = value
			case "ExecStart":
				n.Unit.Program, hasFlags = value, hasFlags || configFlag.MatchString(setting[3])
			default:
				value = strings.ReplaceAll(value, "%p", strings.TrimSuffix(m[1], ".service")) // as in Debian's unit
				wanted = append(wanted, value)
				n.readEnvFile(a, value)
			}
		}
	}
	n.useUnitDataDir(a, wanted, dataDir)
	switch {
	case n.Unit.Name == "" && a.readFile(HeldDir+"/etcd.yaml") != nil: // checkComplete names the manifest.
	case n.Unit.Name == "":
		n.Problem = msg.M("rebuild.archive.no-etcd", "path", n.Archive)
	case hasFlags || !isPlainPath(n.Unit.EnvFile) || n.Unit.User != "" && !accountName.MatchString(n.Unit.User):
		n.Problem = msg.M("rebuild.archive.unit", "path", n.Archive, "unit", n.Unit.Name)
	}
	usedByEtcd, beside := n.listEtcdFiles(a, roots)
	return slices.Concat(used, usedByEtcd, []string{n.Unit.Program, n.Unit.EnvFile}), append(wanted, beside...)
}

// listEtcdFiles returns the files that etcd's config names, and those beside them. It trims the roots off the config.
func (n *Node) listEtcdFiles(a archive, roots []string) (used, wanted []string) {
	for name, value := range n.Etcd {
		value = n.trimRoot(value, roots)
		n.Etcd[name] = value
		if strings.HasSuffix(name, "_FILE") && path.IsAbs(value) {
			used = append(used, value)
		}
		if path.IsAbs(value) && !strings.HasSuffix(name, "_DIR") {
			wanted = append(wanted, a.listBeside(value)...)
		}
	}
	return used, wanted
}

// findLabRoots returns the root of a lab's node where no cluster file tells it: the prefix with which a unit names an
// archived env file, and that file the data directory.
func (a archive) findLabRoots() (roots []string) {
	for _, name := range sortKeys(a) {
		if !unitFile.MatchString(name) {
			continue
		}
		for _, setting := range unitSetting.FindAllStringSubmatch(string(a.readFile(name)), -1) {
			for i, c := range setting[2] {
				if setting[1] != "EnvironmentFile" || c != '/' || i == 0 {
					continue
				}
				values, _ := etcdconf.ParseEnv(a.readFile(setting[2][i:])) // Without values it is not etcd's.
				if root := setting[2][:i]; isBelow(values["ETCD_DATA_DIR"], root) {
					roots = append(roots, root)
				}
			}
		}
	}
	return roots
}

// trimRoot returns a path of the node's config as the archive names it, and records the root that it was below.
func (n *Node) trimRoot(name string, roots []string) string {
	for _, root := range roots {
		if root != "" && isBelow(name, root) {
			n.Root = root
			return strings.TrimPrefix(name, root)
		}
	}
	return name
}

func (n *Node) readEnvFile(a archive, name string) {
	values, _ := etcdconf.ParseEnv(a.readFile(name)) // Without values it is not etcd's.
	if maps.Copy(n.Etcd, values); values["ETCD_DATA_DIR"] != "" {
		n.Unit.EnvFile = name
	}
}

// useUnitDataDir completes the config of a unit whose only env file has no data directory, and no flags that could name one.
func (n *Node) useUnitDataDir(a archive, envFiles []string, dataDir string) {
	if n.Unit.EnvFile != "" || len(envFiles) != 1 || dataDir == "" {
		return
	}
	for line := range strings.Lines(string(a.readFile(envFiles[0]))) {
		if !strings.HasPrefix(strings.TrimSpace(line), "#") && configFlag.MatchString(line) {
			return
		}
	}
	if n.Etcd["ETCD_NAME"] != "" {
		n.Unit.EnvFile, n.Etcd["ETCD_DATA_DIR"] = envFiles[0], dataDir
	}
}

// listBeside returns the files in the directory of another one: beside etcd's certificates is the key of their CA.
func (a archive) listBeside(file string) (names []string) {
	for name := range a {
		if path.Dir(name) == path.Dir(file) {
			names = append(names, name)
		}
	}
	return names
}
