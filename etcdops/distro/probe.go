package distro

import (
	"cmp"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// ProbeRow returns the layout as the words that use_layout in probe-distro.sh takes. An empty field is "-".
func (l *Layout) ProbeRow() string {
	fields := []string{
		l.Program, string(l.Family), string(l.Hosting), l.Subcommand, l.Unit, l.EnvPrefix, l.ConfigFile, l.DataDir, l.EtcdDir,
		l.EtcdConfig, l.TokenFile, l.SnapshotDir, l.EncryptionConfig,
		l.walDir(), l.SQLiteFile, l.ResetFlag, l.Tombstone, // reported if they exist
	}
	for i, field := range fields {
		fields[i] = cmp.Or(field, "-")
	}
	return strings.Join(fields, " ")
}

func (l *Layout) walDir() string { return path.Join(l.EtcdDir, "member/wal") }

// Address is an IP address of a node, with its network interface.
type Address struct{ IP, Device string }

// Host is what the defaults of a server depend on.
type Host struct {
	Name      string
	Addresses []Address
}

var (
	tokenHash = regexp.MustCompile(`^[0-9a-f]{12}$`)
	caHash    = lazyregexp.MustParse(`^[0-9a-f]{64}$`)
	release   = regexp.MustCompile(`\bv\d+\.\d+\.\d+[\w.+-]{0,40}`)
)

// ParseProbe returns the facts in the parts "distro" and "distro.version" of the probe's output.
func (l *Layout) ParseProbe(report, version []byte, host Host) Facts {
	v := script.Answer(report)
	f := Facts{
		Program: cmp.Or(checkPath(v["program"]), l.Program), Version: string(release.Find(version)), Agent: v["role"] == "agent",
		DataDir: checkPath(v["data_dir"]), ConfigFile: checkPath(v["config_file"]), SnapshotDir: checkPath(v["snapshot_dir"]),
		TokenHash: tokenHash.FindString(v["token_hash"]), ConfiguredTokenHash: tokenHash.FindString(v["configured_token_hash"]),
		TokenCA: caHash().FindString(v["token_ca"]), ConfiguredTokenCA: caHash().FindString(v["configured_token_ca"]),
		HasJoinToken: v["join_token"] != "", CommandFile: checkPath(v["command_file"]),
	}
	exists := map[string]bool{}
	for line := range strings.Lines(string(report)) {
		switch key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "="); key {
		case "setting", "secret":
			if s, ok := parseSetting(value, key == "secret"); ok {
				f.Settings = append(f.Settings, s)
			}
		case "unreadable":
			f.Unreadable = append(f.Unreadable, remote.Clean(value))
		case "env_file":
			f.EnvFiles = append(f.EnvFiles, remote.Clean(value))
		case "staged":
			f.Staged = append(f.Staged, checkPath(value))
		case "has":
			exists[value] = true
		}
	}
	if exists[l.ResetFlag] {
		f.ResetFlag = f.Path(l.ResetFlag)
	}
	if exists[l.Tombstone] {
		f.Tombstone = f.Path(l.Tombstone)
	}
	f.NodeName = strings.ToLower(cmp.Or(f.Value("node-name"), host.Name))
	f.NodeIP = cmp.Or(l.ConfiguredIP(f), l.chooseAddress(host.Addresses, cmp.Or(f.Value(l.InterfaceOption), v["route"])))
	if !f.Agent {
		f.EtcdDisabled = f.IsEnabled("disable-etcd") && l.Joins(f)
		f.Datastore = l.findDatastore(f, exists[l.walDir()], exists[l.SQLiteFile])
	}
	return f
}

// checkPath returns p in its simplest form, or "" if it is not an absolute path that is safe to show.
func checkPath(p string) string {
	if !path.IsAbs(p) || remote.Clean(p) != p {
		return ""
	}
	return path.Clean(p)
}

// parseSetting parses "ORIGIN<tab>FILE<tab>NAME<tab>VALUE".
func parseSetting(line string, secret bool) (Setting, bool) {
	fields := strings.SplitN(line, "\t", 4)
	if len(fields) < 4 || !slices.Contains([]Origin{OriginConfig, OriginFlag, OriginEnv}, Origin(fields[0])) {
		return Setting{}, false
	}
	s := Setting{Origin: Origin(fields[0]), File: remote.Clean(fields[1]), Secret: secret}
	s.Name, s.Appends = strings.CutSuffix(remote.Clean(fields[2]), "+")
	if !secret {
		s.Value = remote.Clean(fields[3])
	}
	return s, true
}

// Joins reports whether a server without etcd data would join a cluster. Otherwise it bootstraps a new one.
func (l *Layout) Joins(f Facts) bool {
	if l.Family == FamilyK0s {
		return f.IsSet(l.JoinOption) || f.HasJoinToken // it refuses to start with an empty or missing token file
	}
	return f.IsSet(l.JoinOption)
}

// findDatastore decides as assignManagedDriver in k3s-io/k3s pkg/cluster/managed.go, initStaticPodExecutor in
// rancher/rke2 pkg/rke2/rke2_linux.go, and NodeConfig in k0sproject/k0s pkg/config/cfgvars.go do.
func (l *Layout) findDatastore(f Facts, hasWAL, hasSQLite bool) Datastore {
	switch kine := f.Value("spec.storage.type") == "kine"; {
	case f.IsSet("spec.storage.etcd.externalCluster.endpoints"), kine && f.IsSet("spec.storage.kine.dataSource") && !hasSQLite:
		return DatastoreExternal
	case kine, l.Family == FamilyK0s && f.IsEnabled("single"):
		return DatastoreSQLite
	case hasWAL && l.Hosting == HostingEmbedded:
		return DatastoreEtcd
	case f.IsSet("datastore-endpoint"):
		return DatastoreExternal
	case f.IsEnabled("disable-etcd") && !l.Joins(f):
		return DatastoreSQLite
	case l.Hosting != HostingEmbedded, f.IsEnabled("cluster-init"), l.Joins(f):
		return DatastoreEtcd
	case hasSQLite:
		return DatastoreSQLite
	}
	return "" // K3s has no data, and would start on SQLite
}

// ConfiguredIP returns the address that the settings give etcd, or "" if the server chooses one at each start.
func (l *Layout) ConfiguredIP(f Facts) string {
	for _, list := range f.Values(l.AddressOption) {
		for item := range strings.SplitSeq(list, ",") {
			if ip, err := netip.ParseAddr(strings.TrimSpace(item)); err == nil {
				return ip.String()
			}
		}
	}
	return ""
}

// podInterface matches the interfaces that FirstPublicAddress in k0sproject/k0s internal/pkg/iface/iface.go skips.
var podInterface = regexp.MustCompile(`^(lo|vxlan\.calico|kube-bridge|dummyvip0|veth.*|cali.*)$`)

// chooseAddress returns the address that a server picks by default, IPv4 if it has one. K3s and RKE2 take it from
// device, and k0s from the first interface.
func (l *Layout) chooseAddress(addresses []Address, device string) string {
	chosen := ""
	for _, a := range addresses {
		ip, err := netip.ParseAddr(a.IP)
		switch {
		case err != nil, l.Family == FamilyK0s && podInterface.MatchString(a.Device), l.Family == FamilyRancher && (a.Device != device || !ip.IsGlobalUnicast()):
		case ip.Is4():
			return a.IP
		default:
			chosen = cmp.Or(chosen, a.IP)
		}
	}
	return chosen
}
