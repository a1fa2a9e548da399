package distro

import (
	"path"
	"slices"
	"strings"
)

// ListAuditFlags returns the audit flags that a server would give kube-apiserver if started now. The last one of a name
// wins. RKE2's defaults follow APIServer in rancher/rke2 pkg/executor/staticpod/staticpod.go.
func (l *Layout) ListAuditFlags(f Facts) []string {
	var flags []string
	policy := f.Value("audit-policy-file")
	if policy == "" && strings.HasPrefix(f.Value("profile"), "cis") {
		policy = path.Join(path.Dir(l.ConfigFile), "audit-policy.yaml")
	}
	if l.Hosting == HostingPod && policy != "" {
		flags = []string{"--audit-policy-file=" + policy, "--audit-log-path=" + f.Path("server/logs/audit.log")}
	}
	for _, arg := range f.Values("kube-apiserver-arg") {
		flags = append(flags, "--"+strings.TrimLeft(arg, "-"))
	}
	for _, s := range f.Settings {
		if name, ok := strings.CutPrefix(s.Name, "spec.api.extraArgs."); ok {
			flags = append(flags, "--"+name+"="+s.Value)
		}
	}
	return slices.DeleteFunc(flags, func(flag string) bool { return !strings.HasPrefix(flag, "--audit-") })
}

// LocateAPIServerFile returns the node's path of a file that a flag of kube-apiserver names. K3s runs in its server
// directory (setupDataDirAndChdir in k3s-io/k3s pkg/server/server.go), and RKE2 mounts files under their own paths.
func (l *Layout) LocateAPIServerFile(f Facts, file string) string {
	if l.Hosting == HostingEmbedded && !path.IsAbs(file) {
		return f.Path(path.Join("server", file))
	}
	return path.Clean(file)
}
