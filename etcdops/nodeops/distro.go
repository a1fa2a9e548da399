package nodeops

import (
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// FormatLayouts returns the layouts of all distributions as probe.sh takes them.
func FormatLayouts() string {
	var rows []string
	for _, p := range Platforms {
		if p.Distro != nil {
			rows = append(rows, p.Distro.ProbeRow())
		}
	}
	return strings.Join(rows, "\n")
}

// FillDistro sets the node's Platform, Distro and Env from the probe's report on a distribution, and reports whether
// there is one. config is the config file that the server generated for etcd, if any. n has its host, service and processes.
func FillDistro(n *NodeFacts, report, version, config []byte) bool {
	v := script.Answer(report)
	at := slices.IndexFunc(Platforms, func(t Traits) bool { return t.Distro != nil && t.Distro.Program == v["name"] })
	if at < 0 {
		return false
	}
	host, layout := distro.Host{Name: n.Host.Hostname}, Platforms[at].Distro
	for _, a := range n.Host.Addresses {
		host.Addresses = append(host.Addresses, distro.Address{IP: a.IP, Device: a.Device})
	}
	n.Platform, n.Distro = Platforms[at].Name, layout.ParseProbe(report, version, host)
	n.Distro.Unit = n.Service.Name
	if n.Distro.Datastore == "" && !n.Distro.Agent && (len(config) > 0 || v["renamed"] != "") {
		n.Distro.Datastore = distro.DatastoreEtcd // its data is gone or renamed
	}
	if n.Distro.HasMember() {
		n.Env = resolveDistroEnv(*n, layout, remote.Clean(v["member"]), config)
	}
	return true
}

// resolveDistroEnv returns etcd's settings: those that the server last started it with, or else those it would use now.
func resolveDistroEnv(n NodeFacts, layout *distro.Layout, member string, config []byte) etcdconf.EnvFacts {
	d := n.Distro
	e := etcdconf.EnvFacts{Path: d.ConfigFile, From: map[string]string{}, Values: map[string]string{
		"ETCDCTL_CACERT": d.Path(layout.ServerCA), "ETCDCTL_CERT": d.Path(layout.Client.Cert), "ETCDCTL_KEY": d.Path(layout.Client.Key),
	}}
	for flag, value := range layout.EtcdFlags(d, member, n.Host.Hostname) {
		if name := etcdconf.FlagToVariable(flag); value != "" {
			e.Values[name], e.From[name] = value, etcdconf.FromFlag
		}
	}
	var command []string
	if len(config) > 0 {
		etcdconf.RecordSourceFile(&e, d.Path(layout.EtcdConfig), config)
		command = []string{"etcd", "--config-file=" + e.Path}
	} else if at := slices.IndexFunc(n.Running, func(p ProcessFacts) bool { return slices.Contains(p.Argv, "--data-dir="+e.DataDir()) }); at >= 0 {
		command = n.Running[at].Argv
	}
	// An unparsable file is no fault: the server writes it again at its next start.
	values, from, _ := etcdconf.NewInvocation(etcdconf.Launch{Words: command}).ResolveSettings(config)
	// A restarted K3s leaves the initial settings out.
	if peer := findOwnURL(values["ETCD_LISTEN_PEER_URLS"]); peer != "" {
		e.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = peer
	}
	maps.Copy(e.Values, etcdconf.MaskEnv(values))
	maps.Copy(e.From, from)
	// It lists the members as of this one's join, which would pass for the membership while all are down.
	delete(e.Values, "ETCD_INITIAL_CLUSTER")
	return e
}

// findOwnURL returns the first URL of a list that other nodes can connect to, or "".
func findOwnURL(list string) string {
	for _, s := range etcdconf.SplitList(list) {
		if u, err := url.Parse(s); err == nil && !slices.Contains([]string{"127.0.0.1", "::1", "0.0.0.0", "::"}, u.Hostname()) {
			return s
		}
	}
	return ""
}

// WasMember reports whether m is the member that a distribution's server had before it lost its etcd data.
func (n NodeFacts) WasMember(m Member) bool {
	return n.Distro.HasMember() && n.LacksLog() && n.Platform.Traits().Distro.NamesMember(n.Distro, m.Name)
}

// SplitServerLog separates etcd's lines in a distribution's journal from the server's own. pod is the log of etcd's
// static pod, which takes the journal's place. etcd's log keeps what systemd reports, and the error that the server
// exits with, which may be that of an embedded etcd.
func SplitServerLog(journal, pod []LogLine) (etcd, server []LogLine) {
	for _, l := range journal {
		switch isChild := strings.Contains(l.Text, " component=etcd stream="); {
		case isChild:
			l.PID = 0 // it is the server's, and stays the same when etcd is restarted
			etcd = append(etcd, l)
		case !strings.HasPrefix(l.Text, "time=") && !strings.HasPrefix(l.Text, "Error: "):
			etcd = append(etcd, l)
		case strings.Contains(l.Text, " level=fatal "):
			etcd, server = append(etcd, l), append(server, l)
		default:
			server = append(server, l)
		}
	}
	if len(pod) > 0 {
		return pod, server
	}
	return etcd, server
}

// distroUnit reads the unit of a distribution's server. No plan uses the commands of systemd that change it.
type distroUnit struct {
	systemd
	layout *distro.Layout
}

// showState leaves out the unit's command line, which may have the token.
func (d distroUnit) showState(h Host) remote.Command {
	c := d.systemd.showState(h)
	last := len(c.Argv) - 1
	c.Argv[last] = strings.TrimSuffix(c.Argv[last], ",ExecStart")
	return c
}

// followLog follows etcd's pod while there is one, and otherwise the unit, which logs why there is none.
func (d distroUnit) followLog(h Host, n int, limit time.Duration) remote.Command {
	runs := slices.ContainsFunc(h.Facts.Running, func(p ProcessFacts) bool { return len(p.Argv) > 1 && path.Base(p.Argv[0]) == "etcd" })
	if d.layout.Hosting == distro.HostingPod && (runs || h.Facts.Service.Running()) {
		return StaticPod{}.followLog(h, n, limit)
	}
	return d.systemd.followLog(h, n, limit)
}
