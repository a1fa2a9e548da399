package distro

import (
	"path"
	"strings"
)

// ListBackupPaths returns the files and directories that a full backup of the node has beside the unit's own. The node
// should have the required ones, and may have the optional ones. A path may be empty or occur twice.
func (l *Layout) ListBackupPaths(f Facts) (required, optional []string) {
	optional = []string{path.Dir(l.ConfigFile), f.ConfigFile}
	for _, s := range f.Settings {
		optional = append(optional, s.File)
	}
	// k0s needs its join token only for the first start, so the file may be gone.
	optional = append(optional, f.Value("token-file"), f.Value("agent-token-file"))
	if l.Family == FamilyRancher {
		// The node's password lets it register under its old name (k3s-io/k3s, pkg/agent/config/config.go).
		optional = append(optional, "/etc/rancher/node/password", f.Path("server/agent-token"))
		if f.ConfigFile != "" {
			optional = append(optional, f.ConfigFile+".d")
		}
	}
	if f.Agent {
		return nil, optional
	}
	required = []string{f.Path(l.CertDir), f.Path(l.TokenFile)}
	if l.Family == FamilyRancher {
		// It has the passwords and the keys of secrets encryption (k3s-io/k3s, pkg/daemons/control/deps/deps.go).
		required = append(required, f.Path("server/cred"))
	}
	return required, optional
}

// FindLayoutOf returns the distribution that a file belongs to by its absolute path, or nil.
func FindLayoutOf(file string) *Layout {
	for _, l := range []*Layout{RKE2, K3s, K0s} {
		if path.Base(file) == l.Unit || strings.HasPrefix(file, l.DataDir+"/") || strings.HasPrefix(file, path.Dir(l.ConfigFile)+"/") {
			return l
		}
	}
	return nil
}
