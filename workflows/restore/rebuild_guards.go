package restore

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
)

// RequireFullBackup blocks on a backup whose archives are missing, unusable, of other members or for none of the nodes.
func RequireFullBackup(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "full-backup", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		if problem := r.Backup.FindProblem(); !problem.Zero() {
			return guard.Block(problem)
		}
		if n, found := r.Backup.FindStranger(r.PeerURLs); found {
			return guard.Block(msg.M("guard.full-backup.stranger", "path", n.Archive, "urls", n.Env().PeerURLs()))
		}
		if len(r.Targets) == 0 {
			return guard.Block(msg.M("guard.full-backup.no-node", "nodes", describeArchives(r.Backup)))
		}
		var skipped []string
		for _, t := range r.Targets {
			if t.From.Shared { // Whoever can write an archive is root on the node.
				return guard.BlockOverridable(msg.M("guard.full-backup.shared", "path", t.From.Archive))
			}
			skipped = append(skipped, t.From.Skipped...)
		}
		if len(skipped) > 0 {
			return guard.Warn(msg.M("guard.full-backup.skipped", "files", slices.Compact(slices.Sorted(slices.Values(skipped)))))
		}
		return guard.Pass(msg.M("guard.full-backup.pass", "nodes", r.Nodes()))
	}}
}

func describeArchives(b fullbackup.Backup) []string {
	described := make([]string, len(b.Nodes))
	for i, n := range b.Nodes {
		described[i] = n.Name + " (" + strings.Join(n.Hosts, ", ") + ")"
	}
	return described
}

// checkEachTarget returns a rule's result for the first target that blocks, or else for the first that warns, or else pass.
// check returns the zero result where it has no objection.
func checkEachTarget(r fullbackup.Rebuild, pass msg.Msg, check func(fullbackup.Target, nodeops.NodeFacts) guard.Result) func(etcdops.Facts, etcdops.Verdict) guard.Result {
	return func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		worst := guard.Pass(pass)
		for _, t := range r.Targets {
			switch got := check(t, query.Node(f, t.Node)); {
			case got.Status == engine.Block && !got.Overridable:
				return got
			case got.Status == engine.Block && worst.Status != engine.Block, got.Status == engine.Warn && worst.Status == engine.Pass:
				worst = got
			}
		}
		return worst
	}
}

// RequireUnused blocks on a node that is in use for something else: its kubelet would be given to another cluster.
func RequireUnused(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "node-unused", Evaluate: checkEachTarget(r, msg.M("guard.node-unused.pass"), func(t fullbackup.Target, n nodeops.NodeFacts) guard.Result {
		s := t.Survey
		if n.Unconfigured() && (n.HasLog() || n.Data.HasMember) {
			return guard.Warn(msg.M("guard.node-unused.unknown", "node", t.Node)) // Its ports and files are for RequireBlank.
		}
		if n.Unconfigured() && n.Service.Enabled == "enabled" && n.Service.Name != t.From.Unit.Name {
			return guard.Block(msg.M("guard.node-unused.unit", "node", t.Node, "unit", remote.Quote(n.Service.Name)))
		}
		for _, dir := range []nodeops.DirFacts{s.Data, s.WAL} {
			if dir.Exists && !dir.Empty {
				return guard.Block(msg.M("guard.node-unused.dir", "node", t.Node, "path", dir.Path))
			}
		}
		for _, port := range t.From.ListPorts() {
			if slices.Contains(s.Ports, port) {
				return guard.Block(msg.M("guard.node-unused.port", "node", t.Node, "port", port))
			}
		}
		switch {
		case !t.From.HasPods():
		case s.Manifest != "":
			return guard.Block(msg.M("guard.node-unused.manifest", "node", t.Node, "name", s.Manifest))
		case s.Pods > 0:
			return guard.Block(msg.M("guard.node-unused.pods", "node", t.Node, "n", s.Pods))
		}
		return guard.Result{}
	})}
}

// RequireOldMembersGone blocks while a part of the backup's cluster may be alive: beside the rebuilt one it would be a
// second cluster. A member is known to be gone where a blank node has its address.
func RequireOldMembersGone(r fullbackup.Rebuild, gone []string) guard.Rule {
	return guard.Rule{ID: "old-members-gone", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		if len(r.Alive) > 0 {
			return guard.Block(msg.M("guard.old-members-gone.alive", "addresses", r.Alive))
		}
		unknown := slices.DeleteFunc(r.ListOtherPeers(), func(url string) bool {
			return slices.ContainsFunc(r.Backup.Nodes, func(n fullbackup.Node) bool { return n.HasPeerURL(url) && slices.Contains(gone, n.Name) }) ||
				slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
					return slices.ContainsFunc(etcdops.HostsOf([]string{url}), n.HasAddress) || slices.Contains(gone, n.Node) && etcdops.OnHost(url, []string{n.Address})
				})
		})
		if len(unknown) > 0 && len(r.Targets) > 0 {
			return guard.BlockOverridable(msg.M("guard.old-members-gone.unknown", "urls", unknown))
		}
		if rest := lists.Without(query.NodeNames(f), slices.Concat(r.Nodes(), gone)); len(rest) > 0 && len(r.Targets) > 0 {
			return guard.Warn(msg.M("guard.old-members-gone.left-out", "nodes", rest))
		}
		return guard.Pass(msg.M("guard.old-members-gone.pass"))
	}}
}

// RequireSameCluster blocks where a node would join a running cluster with the certificates of another one, or with the
// etcd of before an upgrade.
func RequireSameCluster(r fullbackup.Rebuild, helper nodeops.NodeFacts) guard.Rule {
	return guard.Rule{ID: "backup-current", Evaluate: checkEachTarget(r, msg.M("guard.backup-current.pass"), func(t fullbackup.Target, _ nodeops.NodeFacts) guard.Result {
		saved, known := t.From.Version("etcd")
		running, seen := nodeops.ParseVersion(helper.Endpoint.Version)
		switch {
		case len(t.From.CAs) > 0 && len(r.Alive) == 0:
			return guard.Block(msg.M("guard.backup-current.ca", "node", t.Node))
		case known && seen && !saved.SameMinor(running):
			return guard.Block(msg.M("guard.backup-current.version", "saved", saved.String(), "running", running.String()))
		}
		return guard.Result{}
	})}
}

// RequirePackages blocks on a node that lacks what its packages and its installer should have brought.
func RequirePackages(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "packages", Evaluate: checkEachTarget(r, msg.M("guard.packages.pass"), func(t fullbackup.Target, _ nodeops.NodeFacts) guard.Result {
		switch s := t.Survey; {
		case len(s.MissingFiles) > 0:
			return guard.Block(msg.M("guard.packages.files", "node", t.Node, "files", s.MissingFiles))
		case len(s.MissingUsers) > 0:
			return guard.Block(msg.M("guard.packages.user", "node", t.Node, "name", s.MissingUsers[0]))
		case len(s.MissingGroups) > 0:
			return guard.Block(msg.M("guard.packages.group", "node", t.Node, "name", s.MissingGroups[0]))
		case !t.From.HasPods():
		case s.Kubelet == "":
			return guard.Block(msg.M("guard.packages.program", "node", t.Node, "program", "kubelet"))
		case !s.HasCrictl:
			return guard.Block(msg.M("guard.packages.program", "node", t.Node, "program", "crictl"))
		case s.Pods < 0:
			return guard.Block(msg.M("guard.packages.runtime", "node", t.Node, "unit", t.From.NameRuntime()))
		case s.HasSwap && !t.From.AllowsSwap:
			return guard.Block(msg.M("guard.packages.swap", "node", t.Node))
		}
		return guard.Result{}
	})}
}

// maxKubeletSkew is how many minor versions a kubelet may be older than the API server. It must not be newer
// (kubernetes.io/releases/version-skew-policy).
const maxKubeletSkew = 3

// RequireVersions blocks on an etcd that cannot read the snapshot, and on a kubelet that does not fit the API server.
func RequireVersions(r fullbackup.Rebuild, snapshot nodeops.Snapshot) guard.Rule {
	return guard.Rule{ID: "backup-versions", Evaluate: checkEachTarget(r, msg.M("guard.backup-versions.pass"), func(t fullbackup.Target, n nodeops.NodeFacts) guard.Result {
		etcd, installed := nodeops.ParseVersion(n.Versions.Etcd)
		if saved, known := nodeops.ParseVersion(snapshot.Version); t.From.Unit.Name != "" && installed && known && !nodeops.RunsDataOf(etcd, saved) {
			return guard.Block(msg.M("guard.backup-versions.etcd", "node", t.Node, "installed", etcd.String(), "saved", snapshot.Version))
		}
		kubelet, installed := nodeops.ParseVersion(t.Survey.Kubelet)
		api, known := t.From.Version(nodeops.APIServerName)
		switch skew := api.Minor - kubelet.Minor; {
		case !t.From.HasPods():
		case !installed || !known:
			return guard.Warn(msg.M("guard.backup-versions.unknown", "node", t.Node))
		case skew < 0 || skew > maxKubeletSkew:
			return guard.BlockOverridable(msg.M("guard.backup-versions.kubelet", "node", t.Node, "installed", kubelet.String(), "saved", api.String()))
		}
		return guard.Result{}
	})}
}

// CheckImages warns of the images that the run has to pull.
func CheckImages(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "images", Evaluate: checkEachTarget(r, msg.M("guard.images.pass"), func(t fullbackup.Target, _ nodeops.NodeFacts) guard.Result {
		if len(t.Survey.MissingImages) > 0 {
			return guard.Warn(msg.M("guard.images.missing", "node", t.Node, "images", t.Survey.MissingImages))
		}
		return guard.Result{}
	})}
}

// RequireHostnames blocks on a host name for which the kubelet has no certificate.
func RequireHostnames(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "hostnames", Evaluate: checkEachTarget(r, msg.M("guard.hostnames.pass"), func(t fullbackup.Target, n nodeops.NodeFacts) guard.Result {
		if want := t.From.Hostname; want != "" && !strings.EqualFold(want, n.Host.Hostname) {
			return guard.Block(msg.M("guard.hostnames.other", "node", t.Node, "has", n.Host.Hostname, "want", want))
		}
		return guard.Result{}
	})}
}

// RequireAddresses blocks on a node that lacks its old address, which is in its certificates, in the kubeconfigs and in
// Kubernetes' own objects. An address that was only advertised may be translated on the way, so that is overridable.
func RequireAddresses(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "addresses", Evaluate: checkEachTarget(r, msg.M("guard.addresses.pass"), func(t fullbackup.Target, n nodeops.NodeFacts) guard.Result {
		if len(n.Host.Addresses) == 0 {
			return guard.Warn(msg.M("guard.addresses.unknown", "node", t.Node))
		}
		for _, host := range slices.Concat(t.From.Listens, t.From.Hosts) {
			_, err := netip.ParseAddr(host)
			resolved, isName := t.Survey.Resolved[host]
			switch {
			case isName && len(resolved) == 0:
				return guard.Block(msg.M("guard.addresses.unresolved", "node", t.Node, "name", host))
			case isName && !slices.ContainsFunc(resolved, func(ip string) bool { return n.HasAddress(ip) || strings.HasPrefix(ip, "127.") }):
				return guard.BlockOverridable(msg.M("guard.addresses.elsewhere", "node", t.Node, "name", host, "addresses", resolved))
			case err != nil || n.HasAddress(host):
			case slices.Contains(t.From.Listens, host):
				return guard.Block(msg.M("guard.addresses.changed", "node", t.Node, "old", host, "command", formatAddAddress(n, host)))
			default:
				return guard.BlockOverridable(msg.M("guard.addresses.advertised", "node", t.Node, "old", host, "command", formatAddAddress(n, host)))
			}
		}
		return guard.Result{}
	})}
}

// formatAddAddress returns the command that adds an address to the interface through which the node was reached.
func formatAddAddress(n nodeops.NodeFacts, ip string) string {
	own := n.Host.Addresses[max(0, slices.IndexFunc(n.Host.Addresses, func(a nodeops.AddressFacts) bool { return a.IP == n.Address }))]
	if own.Bits > 0 {
		ip += "/" + strconv.Itoa(own.Bits)
	}
	return "ip address add " + ip + " dev " + remote.Quote(own.Device)
}

// RequireValidCerts blocks on a certificate that has expired since the backup. Overridable, because the files are
// needed to renew it.
func RequireValidCerts(r fullbackup.Rebuild) guard.Rule {
	return guard.Rule{ID: "backup-certs", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		for _, t := range r.Targets {
			if first := t.From.FirstExpiry; first.IsBefore(f.CollectedAt) {
				return guard.BlockOverridable(msg.M("guard.backup-certs.expired", "node", t.Node, "path", first.Path, "date", query.FormatDate(first.At)))
			}
		}
		return guard.Pass(msg.M("guard.backup-certs.pass"))
	}}
}

// pinFacts returns a rule that judges the facts that a plan assumes. The fresh ones say nothing of an etcd that is not there.
func pinFacts(rule guard.Rule, assumed etcdops.Facts) guard.Rule {
	return guard.Rule{ID: rule.ID, Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) guard.Result { return rule.Evaluate(assumed, v) }}
}
