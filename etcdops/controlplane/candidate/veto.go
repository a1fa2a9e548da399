package candidate

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/sideeffect"
)

// Going back to what has served takes nothing away, unless something was built on the newer state. This file decides
// that, for every edit from every source.

var (
	// ofMember matches the settings that say which member etcd is, and where its data lies: as flags, as variables, and as
	// the path of a volume in a manifest that does not parse.
	ofMember = regexp.MustCompile(`(?i)^(--|ETCD_)?(name|(data|wal).dir|initial.(cluster.*|advertise.peer.urls)|force.new.cluster|discovery.*)$|hostPath\.path$`)
	// ofSecurity matches those of encryption, authentication, authorization, admission, auditing and trust.
	ofSecurity = regexp.MustCompile(`(?i)encrypt|authoriz|authentic|admission|audit|anonymous|oidc|^--.*token|tls|cipher|cert.auth|ca.?file|` +
		`service.account|cluster.signing|requestheader|readOnlyPort|seccomp|securityContext|selinux|apparmor|privileged|protectKernel|` +
		`rotateCert|PidsLimit|default_runtime`)
	// ofIdentity matches those without which a unit starts as another node, or on other data.
	ofIdentity = regexp.MustCompile(`^(--(node-ip|root|root-dir|state|hostname-override|cloud-provider|provider-id|config)|ExecStart|RequiresMountsFor)$`)
	// movesEtcd matches, as a flag or a variable, what makes etcd start on more than its data directory.
	movesEtcd = regexp.MustCompile(`(?i)force.new.cluster|wal.dir|config.file`)
	// opensAccess matches those of them that let more clients in if they are there.
	opensAccess = regexp.MustCompile(`(?i)anonymous|oidc|token.(auth|webhook)|authentication.config|disable.admission|readOnlyPort`)
	imageLine   = regexp.MustCompile(`^[\s-]*image: *["']?([^\s"']+)`)
)

const encryptionFlag = "encryption-provider-config"

// judge says whether an edit may be undone, and what a person has to accept for that. An edit that needs consent is left
// alone unless the error names it.
func (r ranker) judge(f change.File, e change.Edit, isNamed bool) (effects []sideeffect.Effect, allowed bool) {
	sets := func(name string) bool { return slices.Contains(e.Settings, name) }
	switch {
	case f.Program == controlplane.Etcd && f.Kind == change.Removed && strings.HasSuffix(f.Path, "/manifests/etcd.yaml"):
		return nil, r.startsOwnData(f, e)
	case f.Program == controlplane.Etcd && slices.ContainsFunc(e.Settings, ofMember.MatchString), sets("--etcd-prefix"):
		return nil, false
	case sets("--"+encryptionFlag) && !r.keepsKeys(f, e, isNamed), !r.keepsVersion(f, e):
		return nil, false
	case len(e.Earlier)+len(e.Current) == 0: // a certificate
		return nil, isNamed && r.keepsKeyPair(f)
	}
	effects = r.listSideEffects(f, e, isNamed)
	return effects, len(effects) == 0 || isNamed
}

func (r ranker) listSideEffects(f change.File, e change.Edit, isNamed bool) (effects []sideeffect.Effect) {
	if slices.Contains(e.Settings, "--etcd-servers") && len(e.Current) > 0 { // What has served from another etcd has left no mirror pod in this one.
		effects = append(effects, r.declare(sideeffect.EtcdServers, "earlier-etcd", f, nil))
	}
	if changesImage(e) && f.Source != change.FromUpgrade && r.isUpgraded(f) {
		effects = append(effects, r.declare(sideeffect.MinorVersion, "undo-upgrade", f, nil))
	}
	if f.Source == change.FromAge && slices.ContainsFunc(e.Settings, ofIdentity.MatchString) {
		effects = append(effects, r.declare(sideeffect.UnprovenConfig, "unproven", f, e.Settings))
	}
	if r.mayWeaken(f, e, isNamed) {
		effects = append(effects, r.declare(sideeffect.WeakerSecurity, "weaker", f, e.Settings))
	}
	return effects
}

// startsOwnData reports whether a lost manifest of etcd is the last one that has served, and names the data that etcd
// has written until the manifest went. An older directory has a mirror pod that names it too. With a WAL there, etcd
// ignores its list of members.
func (r ranker) startsOwnData(f change.File, e change.Edit) bool {
	host, _ := r.facts.NodeByName(r.node.Name)
	text := strings.Join(e.Earlier, "\n") + "\n"
	namesData := lists.All([]string{"--data-dir=", " path: ", "mountPath: "}, func(key string) bool { return strings.Contains(text, key+host.Data.Path+"\n") })
	own, _ := r.facts.Copies.Of(host.Node)
	written := own.Modified.Add(-time.Duration(host.Host.SkewMillis) * time.Millisecond)
	wasInUse := !f.Changed.IsZero() && f.Changed.Sub(written) < time.Minute
	return f.IsLast && host.HasLog() && namesData && wasInUse && !etcdops.UsesExternalEtcd(host) && !r.isUpgraded(f) && !movesEtcd.MatchString(text)
}

func (r ranker) declare(kind sideeffect.Kind, words string, f change.File, settings []string) sideeffect.Effect {
	return sideeffect.New(kind, r.node.Name, words, "path", f.Path, "source", f.DescribeSource(), "flags", settings)
}

// mayWeaken reports whether undoing an edit may take away a protection that has been in force.
func (r ranker) mayWeaken(f change.File, e change.Edit, isNamed bool) bool {
	m, _ := r.node.Manifest(controlplane.APIServer)
	_, hasMode := m.Flag("authorization-mode")
	_, hasConfig := m.Flag("authorization-config")
	switch {
	case f.Source == change.FromError && f.Path == m.Path && !hasMode && !hasConfig:
		return true // The rejected flag may stand for one of them, and without both everything is allowed.
	case len(e.Current) > 0 && slices.Contains(e.Settings, "--anonymous-auth"):
		return true // It fails the kubelet's probes, so the API server can serve with it and never be ready.
	case f.IsLast, f.Source.HasServed() && isNamed:
		return false
	case len(e.Current) == 0 && (f.IsUnusable || f.Source == change.FromUpgrade):
		return false
	case len(e.Current) == 0 && f.Source.HasServed():
		return slices.ContainsFunc(e.Settings, opensAccess.MatchString)
	}
	return slices.ContainsFunc(e.Settings, ofSecurity.MatchString)
}

// keepsKeys reports whether the API server can still read all that was written, once an edit of its encryption is undone.
// The sample of the Secrets is too small to show that by itself, and an API server writes before its mirror pod is ready.
// So the flag goes only if the error is about it.
func (r ranker) keepsKeys(f change.File, e change.Edit, isNamed bool) bool {
	has := func(lines []string) bool { return strings.Contains(strings.Join(lines, "\n"), encryptionFlag) }
	isEncrypted := slices.ContainsFunc(r.facts.ControlPlane.Nodes, func(peer controlplane.Node) bool {
		m, _ := peer.Manifest(controlplane.APIServer)
		_, encrypts := m.Flag(encryptionFlag)
		return encrypts && peer.Name != r.node.Name
	})
	switch plane := r.facts.ControlPlane; {
	case len(e.Current) == 0:
		return true
	case !f.IsLast:
		return has(e.Earlier) && !has(e.Current)
	case has(e.Earlier) || !has(e.Current):
		return true
	default:
		return isNamed && !plane.ReadAt.IsZero() && len(plane.Keys) == 0 && !isEncrypted && len(plane.Nodes) == len(r.facts.Nodes)
	}
}

func changesImage(e change.Edit) bool {
	return slices.Contains(e.Settings, "image") || slices.ContainsFunc(e.Earlier, imageLine.MatchString)
}

// findImage returns nil if the lines have no image, or one without a version.
func findImage(lines []string) *version.Version {
	for _, line := range lines {
		if found := imageLine.FindStringSubmatch(line); found != nil {
			return controlplane.ParseImageVersion(found[1])
		}
	}
	return nil
}

func isSameMinor(a, b *version.Version) bool {
	return a != nil && b != nil && a.Major() == b.Major() && a.Minor() == b.Minor()
}

// keepsVersion reports whether undoing an edit leaves no minor version that may have stored something. A new etcd changes
// its files before it is ready, so only one that cannot have started is left.
func (r ranker) keepsVersion(f change.File, e change.Edit) bool {
	earlier, current := findImage(e.Earlier), findImage(e.Current)
	neverRan := slices.Contains(r.node.Details.WithoutImage, f.Program)
	switch {
	case !changesImage(e), isSameMinor(earlier, current):
		return true
	case f.Program == controlplane.Etcd:
		return f.IsLast && neverRan
	case f.IsLast:
		return true
	}
	return earlier != nil && (neverRan || len(e.Current) == 0) && !slices.ContainsFunc(r.node.Manifests, func(m controlplane.Manifest) bool {
		isSibling := m.Path != f.Path && strings.HasPrefix(m.Pod, "kube-system/kube-") && !m.NamedAfter("kube-vip")
		return isSibling && !isSameMinor(earlier, controlplane.ParseImageVersion(m.Image))
	})
}

// isUpgraded reports whether a manifest's new version is kubeadm's work. An upgrade goes forward.
func (r ranker) isUpgraded(f change.File) bool {
	return r.node.Upgrade.To != "" || slices.ContainsFunc(r.node.Changes, func(other change.File) bool {
		return other.Path == f.Path && other.Source == change.FromUpgrade
	})
}

// keepsKeyPair reports whether a recorded certificate or public key still belongs to the node's keys. After a new CA it
// does not, and other credentials have changed too. One that is intact is replaced only if its key is there to show that it is wrong.
func (r ranker) keepsKeyPair(f change.File) bool {
	base := strings.TrimSuffix(strings.TrimSuffix(f.Path, ".crt"), ".pub")
	key, _ := r.node.File(base + ".key")
	hasKey := key.State == controlplane.FilePresent
	return (f.IsUnusable || hasKey) && !slices.ContainsFunc(r.node.Changes, func(other change.File) bool {
		// A certificate that is lost beside its own, unchanged key was not replaced, whatever has been issued since.
		return other.Path != f.Path && other.Kind == change.Replaced && (other.Path == key.Path || !f.IsUnusable || !hasKey)
	})
}
