package invariant

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// checkFiles finds the named files that are not there, or do not hold what they are named for.
func (n *node) checkFiles() []violation {
	var violations []violation
	for _, r := range n.references {
		f, _ := n.File(r.Path)
		started, runs := n.findStart(r.Reader)
		kind, evidence := findDefect(f, r.Path, r.Holds)
		suspect := Suspect{Node: n.Name, Path: r.Path}
		switch {
		case r.Reader == controlplane.Kubelet && r.Holds == controlplane.ContentOther && r.Setting.File != n.Kubelet.Name && !n.kubeletMentions(r.Path):
			continue // A flag may override that key of its config.
		case r.Unmounted && runs: // The image has it.
			continue
		case r.Unmounted:
			kind, evidence = Unmounted, msg.M("evidence.unmounted", "path", r.Path)
			suspect = Suspect{Node: n.Name, Path: r.Setting.File, Setting: r.Setting.Name}
		case kind == "", runs && kind == Empty && r.Holds == controlplane.ContentOther:
			continue
		case runs && !f.Changed.IsZero() && started.After(f.Changed.Add(startupTime)):
			continue // The program has started with the file as it is, so it sees it differently, as through a link.
		}
		suspects := []Suspect{suspect}
		if kind == WrongContent { // It may be intact, and of another kind.
			suspects = listSuspects(credential{Suspect: suspect, setting: n.suspectSetting(r)})
		}
		violations = append(violations, violation{kind: kind, suspects: suspects, value: r.Path, evidence: evidence})
	}
	return violations
}

func (n *node) kubeletMentions(file string) bool {
	return slices.ContainsFunc(n.Details.KubeletLog, func(l controlplane.LogLine) bool { return strings.Contains(l.Text, file) })
}

// findDefect returns what is wrong with a file in itself; empty if nothing is known to be.
func findDefect(f controlplane.File, file string, holds controlplane.Content) (kind Kind, evidence msg.Msg) {
	switch f.State {
	case controlplane.FileMissing:
		return Missing, msg.M("evidence.missing", "path", file)
	case controlplane.FileEmpty:
		return Empty, msg.M("evidence.empty", "path", file)
	case controlplane.FileDirectory:
		return Directory, msg.M("evidence.directory", "path", file)
	case controlplane.FilePresent, controlplane.FileUnreadable:
	}
	if c := f.Credentials; c != nil && !holdsContent(*c, holds) {
		return WrongContent, msg.M("evidence.invalid", "path", file, "content", map[controlplane.Content]msg.Msg{
			controlplane.ContentCertificate: msg.M("evidence.content.certificate"),
			controlplane.ContentCA:          msg.M("evidence.content.ca"),
			controlplane.ContentPrivateKey:  msg.M("evidence.content.private-key"),
			controlplane.ContentPublicKey:   msg.M("evidence.content.public-key"),
			controlplane.ContentKubeconfig:  msg.M("evidence.content.kubeconfig"),
		}[holds])
	}
	return "", msg.Msg{}
}

func holdsContent(c controlplane.Credentials, holds controlplane.Content) bool {
	pem := c.Kubeconfig == nil
	switch holds {
	case controlplane.ContentCertificate, controlplane.ContentCA:
		return pem && len(c.Certs) > 0
	case controlplane.ContentPrivateKey:
		return pem && c.HasKey
	case controlplane.ContentPublicKey:
		return pem && (c.HasKey || len(c.PublicKeys)+len(c.Certs) > 0)
	case controlplane.ContentKubeconfig:
		return !pem && !c.Corrupt
	case controlplane.ContentOther:
	}
	return true
}

// checkDataDir finds a --data-dir with which etcd does not open the member's data. One that is on no volume is left to
// the verdict on etcd, which knows whether it holds a restore.
func (n *node) checkDataDir() []violation {
	m, ok := n.findManifest(controlplane.Etcd)
	dir := m.Value("data-dir")
	if !ok || dir == "" || n.host.Env.Volume.Unmounted || n.host.Endpoint.Healthy || n.host.Data.HasDB {
		return nil
	}
	former, _ := n.File(m.FormerData())
	manifest, _ := n.File(m.Path)
	// A restore by hand leaves the old data there too, and a member may lose the restored data long after that.
	if former.State != controlplane.FileDirectory || n.now.Sub(manifest.Changed) >= time.Hour {
		return nil
	}
	return []violation{{
		kind: DataElsewhere, suspects: []Suspect{n.suspectFlag(m, "data-dir")}, value: dir,
		evidence: msg.M("evidence.data-dir", "dir", dir, "former", former.Path),
	}}
}

func (n *node) suspectFlag(m controlplane.Manifest, flag string) Suspect {
	return Suspect{Node: n.Name, Path: m.Path, Setting: "--" + flag}
}

// isVerified reports whether nothing kept the node's credentials from being compared.
func (n *node) isVerified() bool {
	credentials := slices.DeleteFunc(slices.Clone(n.references), func(r controlplane.Reference) bool { return r.Holds == controlplane.ContentOther })
	unknown := slices.ContainsFunc(credentials, func(r controlplane.Reference) bool {
		f, _ := n.File(r.Path)
		c := f.Credentials
		return c == nil || c.HasKey && c.Key == "" || c.Kubeconfig != nil && c.Kubeconfig.Server == ""
	})
	// The kubelets' serving certificates are not read. Nor is their login, if the unit has its flags in an EnvironmentFile.
	_, joined := n.File(n.Root + "/etc/kubernetes/kubelet.conf")
	unknown = unknown || len(n.readAll(controlplane.APIServer, "--kubelet-certificate-authority")) > 0 ||
		joined && len(n.readAll(controlplane.Kubelet, "--kubeconfig")) == 0
	// Where etcd's own certificates were not read, only a read through the API server shows that the two accept each other.
	return len(credentials) > 0 && !unknown && (len(n.listEtcdServers()) > 0 || n.Read.OK())
}
