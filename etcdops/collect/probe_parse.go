package collect

import (
	"cmp"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// material is what the tunnel's clients need from a node and what never enters
// Facts.
type material struct {
	client identity
	// certs are PEM texts by their use. Of the keys only the client's is read at once.
	certs  map[string][]byte
	skew   time.Duration
	tools  toolsKnown
	given  string // to the probe, of the settings
	readyz string // where the node's API server says whether it is ready
	// mayRunVault: the probe saw a sign of StarVault.
	mayRunVault bool
}

// fill puts what the probe said into the facts. It never fails: a part that is
// missing or broken leaves its facts absent.
func (o probeOutput) fill(n *nodeops.NodeFacts, cfg nodeops.Config) material {
	var m material
	o.fillHost(&n.Host, o.find("clock"), script.Answer(o.find("host")))
	n.Host.Addresses = parseAddresses(o.find("addresses"))
	m.skew = time.Duration(n.Host.SkewMillis) * time.Millisecond
	n.Service = nodeops.ParseUnit(o.find("unit"), nodeops.ParseFloatOr(script.Answer(o.find("host"))["monotonic"], -1))
	if n.Service.Name == "" {
		n.Service.Name = cmp.Or(cfg.Unit, "etcd.service")
	}
	settings := func(_ *etcdconf.EnvFacts, text []byte) (map[string]string, error) { return etcdconf.ParseEnv(text) }
	if pod := o.find("pod"); pod != nil {
		n.Service, settings = nodeops.StaticPod{}.ParseState(pod), etcdconf.ReadStaticPod
	}
	if o.operated() {
		settings = etcdconf.ReadOpenShiftPod
	}
	o.fillEnv(&n.Env, settings)
	var contained, driven bool
	if o.find("pod") == nil && o.find("distro") == nil {
		contained, driven = o.fillElsewhere(n)
	}
	n.Env.KubeletJoined = parseKubeletJoined(script.Answer(o.find("host"))["kubelet_joined"])
	o.fillCerts(n, &m)
	n.Running = ownProcesses(parseProcesses(slices.Concat(o.find("running"), []byte("\n"), o.find("running.untrusted"))), n.Root)
	config, _ := decode(o.find("env.config")) // there is none before a server's first start
	managed := nodeops.FillDistro(n, o.find("distro"), o.find("distro.version"), config)
	n.Ports = parsePorts(o.find("ports"), etcdconf.ListenPorts(n.Env))
	n.Listeners = parseListeners(o.find("ports"), findMemberPID(ownProcesses(parseProcesses(o.find("running")), n.Root), n.Service))
	m.tools = o.fillVersions(&n.Versions)
	o.fillDirs(n)
	switch j := nodeops.ParseJournal(o.find("journal")); {
	case o.find("pod") != nil:
		n.Journal = parsePodLog(o.find("journal"))
	case managed:
		n.Journal, n.ServerLog = nodeops.SplitServerLog(j, parsePodLog(o.find("journal.pod")))
	case len(j) > 0:
		n.Journal = j
	default:
		n.Journal = nodeops.ParseJournalShort(o.find("journal.short"))
	}
	n.OOM, n.DiskErrors = cleanLines(o.find("oom"), 20), cleanLines(o.find("disk-errors"), 20)
	if unit := script.Answer(o.find("unit"))["unit"]; unitName.MatchString(unit) {
		n.Unit = unit
	}
	n.OtherEtcd = parseOtherUnits(o.find("others"))
	needs := script.Answer(o.find("needs"))
	n.Needs = nodeops.NeedFacts{Locked: remote.Clean(needs["locked"]), Lacks: remote.Clean(needs["lacks"])}
	n.Runs = cleanLines(o.find("runs"), 200)
	m.mayRunVault = o.suggestsStarVault()
	m.readyz = script.Answer(o.find("readyz"))["url"]
	n.Snapshots = nodeops.ParseSnapshotFiles(o.find("snapshots"), n.Node, nodeops.ListEtcdUsers(*n))
	o.fillPlatform(n)
	switch {
	case driven && n.Platform == nodeops.PlatformContainer:
		n.Platform = nodeops.PlatformSystemd
	case contained && !driven:
		nodeops.MarkContainerized(n)
	}
	return m
}

func parseOtherUnits(text []byte) (units []string) {
	for _, line := range cleanLines(text, 20) {
		if unit, ok := strings.CutPrefix(line, "other="); ok && unitName.MatchString(unit) {
			units = append(units, unit)
		}
	}
	return units
}

func (o probeOutput) fillHost(h *nodeops.HostFacts, clock []byte, v map[string]string) {
	h.Hostname, h.MachineID = remote.Clean(v["hostname"]), remote.Clean(v["machine_id"])
	h.BootID, h.Kernel = remote.Clean(v["boot_id"]), remote.Clean(v["kernel"])
	if script.CheckPath(v["kubeadm"]) == nil {
		h.Kubeadm = v["kubeadm"]
	}
	h.Arch = remote.Clean(v["arch"])
	h.Staging = v["staging"] == "yes"
	if script.CheckTag(v["drill"]) == nil {
		h.Drill = v["drill"]
	}
	h.UptimeSeconds = int64(nodeops.ParseFloatOr(v["uptime"], 0))
	h.UID = int(nodeops.ParseFloatOr(v["uid"], -1))

	sec, frac, _ := strings.Cut(strings.TrimSpace(string(clock)), ".")
	n, err := strconv.ParseInt(sec, 10, 64)
	if err != nil || n < 0 || n > 1<<40 || o.first.IsZero() {
		h.SkewErrorMillis = -1
		return
	}
	half := o.first.Sub(o.sent) / 2
	node := time.Unix(n, 0)
	if f, err := strconv.ParseFloat("0."+frac, 64); err == nil && frac != "" {
		node = node.Add(time.Duration(f * float64(time.Second)))
	} else {
		// A date that knows no fractions: in the middle of its second.
		node = node.Add(time.Second / 2)
		half += time.Second / 2
	}
	h.SkewMillis = node.Sub(o.sent.Add(o.first.Sub(o.sent) / 2)).Milliseconds()
	h.SkewErrorMillis = half.Milliseconds()
}

// fillEnv reads the file with etcd's settings, in the form that it has on the platform.
func (o probeOutput) fillEnv(e *etcdconf.EnvFacts, parse func(*etcdconf.EnvFacts, []byte) (map[string]string, error)) {
	v := script.Answer(o.find("env"))
	e.Path = v["path"]
	e.Exists = v["exists"] == "1"
	if !e.Exists {
		return
	}
	if v["unreadable"] == "1" {
		e.Error = "permission denied"
		return
	}
	text, err := decode(o.find("env.text"))
	if err == nil {
		if len(text) < etcdconf.MaxFileBytes {
			e.SHA256 = fmt.Sprintf("%x", sha256.Sum256(text))
		}
		var values map[string]string
		if values, err = parse(e, text); err == nil {
			e.Values, e.Skipped = etcdconf.MaskEnv(values), etcdconf.FindSkippedSetting(text)
			return
		}
	}
	e.Error = remote.Clean(err.Error())
}

func (o probeOutput) fillCerts(n *nodeops.NodeFacts, m *material) {
	parsed := map[string][]*x509.Certificate{} // by use
	texts := map[string][]byte{}               // by path: what serves several purposes is sent once
	for i, p := range o.parts {
		if p.name != "cert" || !o.wholeFrom(i) {
			continue
		}
		v := script.Answer(p.text)
		c := nodeops.CertFacts{Path: v["path"], Use: v["use"], Key: v["key"]}
		if text := o.belonging(i, "cert.text"); text != nil {
			texts[c.Path] = text
		}
		switch {
		case v["missing"] == "1":
			c.Error, c.Defect = "missing", pemcert.CertMissing
		case v["unreadable"] == "1":
			c.Error = "permission denied"
		case v["empty"] == "1":
			c.Error, c.Defect = "empty", pemcert.CertInvalid
		case texts[c.Path] != nil:
			text, err := decode(texts[c.Path])
			if err != nil {
				c.Error = err.Error()
				break
			}
			parsed[c.Use] = nodeops.ParseCert(&c, text)
			m.take(c.Use, text)
		default:
			c.Error = "not read"
		}
		fillKeyDefect(&c, v)
		c.KeyMatches = nodeops.MatchKey(parsed[c.Use], o.belonging(i, "cert.public"))
		n.Certs = append(n.Certs, c)
	}
	if key, err := decode(o.find("clientkey")); err == nil {
		m.client.key = key
	}
	o.matchClient(n, m)
	for i := range n.Certs {
		c := &n.Certs[i]
		certs, authorities := parsed[c.Use], parsed[nodeops.CertSigners[c.Use]]
		if len(certs) > 0 && len(authorities) > 0 {
			ok := pemcert.VerifyChain(certs, authorities)
			c.ChainOK = &ok
		}
	}
	// What Kubernetes' own authority has not signed, somebody else takes care of.
	n.Certs = slices.DeleteFunc(n.Certs, func(c nodeops.CertFacts) bool { return c.Use == "kube" && (c.ChainOK == nil || !*c.ChainOK) })
	o.fillAuthorities(n, parsed)
}

// fillKeyDefect records what the probe says against a certificate's key, unless the certificate has an error itself.
func fillKeyDefect(c *nodeops.CertFacts, said map[string]string) {
	switch {
	case c.Error != "":
	case said["key_missing"] == "1":
		c.Error, c.Defect = "its private key "+remote.Clean(c.Key)+" is missing", pemcert.KeyMissing
	case said["key_invalid"] == "1":
		c.Error, c.Defect = remote.Clean(c.Key)+" has no private key", pemcert.KeyInvalid
	}
}

// wholeFrom reports whether all came that was sent with the i-th part, a "cert".
func (o probeOutput) wholeFrom(i int) bool {
	return o.complete || slices.ContainsFunc(o.parts[i+1:], func(p part) bool { return !strings.HasPrefix(p.name, "cert.") })
}

// belonging finds the part "cert.…" that was sent with the i-th part, a "cert".
func (o probeOutput) belonging(i int, name string) []byte {
	for _, p := range o.parts[i+1:] {
		if p.name == name {
			return p.text
		}
		if !strings.HasPrefix(p.name, "cert.") {
			break
		}
	}
	return nil
}

// matchClient compares the client's key, which is here, with its certificate.
func (o probeOutput) matchClient(n *nodeops.NodeFacts, m *material) {
	if len(m.client.cert) == 0 || len(m.client.key) == 0 {
		return
	}
	for i := range n.Certs {
		if n.Certs[i].Use == "client" {
			_, err := tls.X509KeyPair(m.client.cert, m.client.key)
			ok := err == nil
			n.Certs[i].KeyMatches = &ok
		}
	}
}

func (m *material) take(use string, text []byte) {
	if m.certs == nil {
		m.certs = map[string][]byte{}
	}
	m.certs[use] = text
	switch use {
	case "client":
		m.client.cert = text
	case "client-ca":
		m.client.ca = text
	}
}

func (o probeOutput) fillDirs(n *nodeops.NodeFacts) {
	n.Data = parseDir(o.find("data"))
	n.WAL = parseDir(o.find("wal"))
	// An answer that was cut off does not say that a log is gone.
	for name, dir := range map[string]*nodeops.DirFacts{"data": &n.Data, "wal": &n.WAL} {
		if !o.whole(name) && dir.Error == "" {
			dir.Error = "the probe was interrupted before this check"
		}
	}
	n.Asides = o.paths("aside", "data", "wal", "kept")
	n.Kept = o.paths("kept", "data", "wal", "kept")
	if found := o.paths("program", "kept"); len(found) > 0 {
		n.Program = found[0]
	}
	// The script reads the file with a reader of its own; where the two do not
	// agree, nothing is claimed about the directory.
	want := n.Env.DataDir()
	if hasSettings(n.Env) && n.Data.Path != want {
		n.Data = nodeops.DirFacts{Path: want, FreeInodes: -1, Error: "the probe did not check it"}
	}
	if n.Data.Path == "" && n.Data.Error == "" {
		n.Data.Error = "no data directory is configured"
	}
	if wal := n.Env.WALDir(); wal != "" && n.WAL.Path != wal {
		n.WAL = nodeops.DirFacts{Path: wal, FreeInodes: -1, Error: "the probe did not check it"}
	}
	if script.Answer(o.find("wal"))["inside"] == "1" && n.Data.Error == "" {
		d := n.Data
		n.WAL.TotalBytes, n.WAL.FreeBytes, n.WAL.FreeInodes = d.TotalBytes, d.FreeBytes, d.FreeInodes
		n.WAL.Device, n.WAL.Holders = d.Device, d.Holders
	}
	n.Data.HasWAL = n.Data.HasWAL || n.WAL.HasWAL
}

// paths are the lines "KEY=PATH" of some parts, each path once.
func (o probeOutput) paths(key string, parts ...string) []string {
	var paths []string
	for _, name := range parts {
		for line := range strings.Lines(string(o.find(name))) {
			p, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), key+"=")
			if ok && script.CheckPath(p) == nil && !slices.Contains(paths, p) {
				paths = append(paths, p)
			}
		}
	}
	return paths
}

func parseDir(text []byte) nodeops.DirFacts {
	v := script.Answer(text)
	d := nodeops.DirFacts{
		Path: v["path"], Real: v["real"], Exists: v["exists"] == "1", MountPoint: v["mount"] == "1",
		Empty: v["empty"] == "1", HasMember: v["member"] == "1", SELinux: remote.Clean(v["selinux"]),
		FreeInodes: -1,
	}
	if f := strings.Fields(v["space"]); len(f) == 2 {
		d.TotalBytes, d.FreeBytes = nodeops.ParseKiB(f[0]), nodeops.ParseKiB(f[1])
	}
	if n, err := strconv.ParseInt(v["inodes"], 10, 64); err == nil {
		d.FreeInodes = n
	}
	var meta nodeops.PathStat
	nodeops.ParseMeta(&meta, cmp.Or(v["meta"], v["parent"]))
	d.Device = meta.Device
	if d.Exists {
		d.Owner, d.Group, d.Mode = remote.Clean(meta.Owner), remote.Clean(meta.Group), meta.Mode
	}
	var db nodeops.PathStat
	if nodeops.ParseMeta(&db, v["db"]); db.Inode != "" {
		d.HasDB, d.DBBytes, d.DBUsedBytes = true, db.SizeBytes, usedBytes(v["dbpage"])
	}
	d.HasWAL = nodeops.ParseFloatOr(v["walfiles"], 0) > 0
	d.FirstEntry = parseFirstEntry(v["walfirst"])
	d.SizeBytes = nodeops.ParseKiB(v["du"])
	d.HolderNames = nodeops.TruncateLine(remote.Clean(strings.TrimSpace(v["holder_names"])))
	for _, f := range strings.Fields(v["holders"]) {
		if pid, err := strconv.Atoi(f); err == nil {
			d.Holders = append(d.Holders, pid)
		}
	}
	switch {
	case v["unreadable"] == "1":
		d.Error = "permission denied"
	case v["notdir"] == "1":
		d.Error = "not a directory"
	}
	return d
}

// usedBytes reads the meta page of a database, given in hexadecimal: its size up to
// the last page in use.
func usedBytes(page string) int64 {
	b, err := hex.DecodeString(page)
	meta := boltformat.Meta(b)
	if err != nil || !meta.HasMagic() {
		return 0
	}
	pages, size := meta.HighWater(), meta.PageSize()
	if pages > 1<<40 || size > 1<<20 {
		return 0
	}
	return int64(pages) * int64(size)
}

func cleanLines(text []byte, limit int) []string {
	var lines []string
	for line := range strings.Lines(string(text)) {
		if line = nodeops.TruncateLine(remote.Clean(strings.TrimSpace(line))); line != "" && len(lines) < limit {
			lines = append(lines, line)
		}
	}
	return lines
}

// hasSettings reports whether etcd's settings were read. A manifest that a repair cannot edit has an error and values.
func hasSettings(e etcdconf.EnvFacts) bool {
	return (e.Exists || len(e.From) > 0) && (e.Error == "" || len(e.From) == 0 && len(e.Values) > 0)
}
