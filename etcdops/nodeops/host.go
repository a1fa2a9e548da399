package nodeops

import (
	"context"
	"path"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Host is a node's config and facts. It is plain data, and every command builder is a pure function of it.
type Host struct {
	Config Config
	Facts  NodeFacts
}

// Node returns the part of the node's entry that paths depend on.
func (h Host) Node() remote.Node {
	return remote.Node{Name: h.Facts.Node, Address: h.Facts.Address, Root: h.Facts.Root}
}

// Path prepends the node's Root to an absolute path.
func (h Host) Path(p string) string { return h.Node().Path(p) }

// RunDir returns the node's directory for the run with the plan's Tag: plan copies, uploaded and unpacked snapshots.
func (h Host) RunDir(tag string) string { return path.Join(h.Path(script.Dir), tag) }

// ClientURLs returns the advertised client URLs of the node's etcd, or else its listen client URLs.
func (h Host) ClientURLs() []string {
	if urls := h.Facts.Env.ClientURLs(); len(urls) > 0 {
		return urls
	}
	return etcdconf.SplitList(h.Facts.Env.Values["ETCD_LISTEN_CLIENT_URLS"])
}

// etcdctlEnv returns the environment of every etcdctl command. Variables are used instead of flags, because etcdctl
// exits with "conflicting environment variable is shadowed" if a flag and its variable are both set.
func (h Host) etcdctlEnv(endpoints []string) []string {
	c := h.Facts.Env.ClientCert()
	if peer := h.Facts.Env.PeerCert(); h.Facts.ClientExpired { // etcdctl would try for ten minutes
		c.Cert, c.Key = peer.Cert, peer.Key
	}
	if other, ok := FindCert(h, h.Facts.ClientUse); ok {
		c.Cert, c.Key = other.Path, other.Key
	}
	env := []string{"ETCDCTL_ENDPOINTS=" + strings.Join(endpoints, ",")}
	for _, pair := range [][2]string{
		{"ETCDCTL_CACERT", c.CA}, {"ETCDCTL_CERT", c.Cert}, {"ETCDCTL_KEY", c.Key},
	} {
		if pair[1] != "" {
			env = append(env, pair[0]+"="+pair[1])
		}
	}
	return env
}

// DataOwner returns the ownership for a recreated data directory: that of the current one, or else the unit's user.
func (h Host) DataOwner() Owner {
	d := h.Facts.Data
	if d.Exists && d.Owner != "" {
		return Owner{User: d.Owner, Group: d.Group, Mode: d.Mode, SELinux: d.SELinux}
	}
	o := Owner{User: "root", Group: "root", Mode: "0700"}
	if u := h.Facts.Service.User; u != "" {
		o.User, o.Group = u, u
	}
	return o
}

// Owner is the owner, group, octal mode and SELinux label of a file. An empty SELinux leaves the label unchanged.
type Owner struct{ User, Group, Mode, SELinux string }

// StateDirs returns the directories with the member's state: the data directory, and the WAL directory if separate.
func (h Host) StateDirs() []DirFacts {
	dirs := []DirFacts{h.Facts.Data}
	if h.SeparateWAL() {
		dirs = append(dirs, h.Facts.WAL)
	}
	return dirs
}

// SeparateWAL reports whether the WAL is configured to be outside the data directory.
func (h Host) SeparateWAL() bool {
	wal, data := h.Facts.Env.WALDir(), h.Facts.Env.DataDir()
	return wal != "" && wal != data && !strings.HasPrefix(path.Clean(wal), path.Clean(data)+"/")
}

// WALFolder returns the WAL directory of the node's member.
func (h Host) WALFolder() string {
	if h.SeparateWAL() {
		return h.Facts.WAL.Actual()
	}
	return path.Join(h.Facts.Data.Actual(), h.innerWAL())
}

// innerWAL returns the WAL's path relative to the data directory: defaultWALDir, unless another one is configured.
func (h Host) innerWAL() string {
	rest, inside := strings.CutPrefix(path.Clean(h.Facts.Env.WALDir()), path.Clean(h.Facts.Env.DataDir())+"/")
	if !inside || h.Facts.Env.DataDir() == "" {
		return defaultWALDir
	}
	return rest
}

const defaultWALDir = "member/wal"

// detach returns c set to keep running if the connection drops or novatui exits (remote.Command.Detach). Use it for
// long commands and for those that must not be interrupted while changing the data directory. Quick atomic commands
// stay attached, commands that read a stream must, and systemd jobs continue anyway.
func detach(c remote.Command) remote.Command {
	c.Detach = true
	return c
}

// ProbeTimeout limits a read-only command. It allows for an overloaded node, which is slow but still responds.
const ProbeTimeout = time.Minute

// IsStamp reports whether s is a file stamp as probe.sh prints it: digits and colons.
func IsStamp(s string) bool {
	return s != "" && len(s) < 100 && strings.Trim(s, "0123456789:") == ""
}

// RunChecked runs a command within its timeout. A status other than zero is an error.
func RunChecked(ctx context.Context, conn remote.Conn, node string, cmd remote.Command) (remote.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, cmd.Timeout)
	defer cancel()
	res, err := conn.Run(ctx, cmd, remote.Streams{})
	if err == nil {
		err = res.Check(node, cmd)
	}
	return res, err
}
