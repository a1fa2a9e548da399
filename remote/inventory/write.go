package inventory

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// File is the cluster file that describes a cluster: what differs from the defaults, with
// comments in the printer's language. notes are remarks to nodes, by their names. Whoever
// loads it gets the same cluster.
func File(c Cluster, pr *msg.Printer, notes map[string]string) string {
	var b strings.Builder
	comment := func(id string) { fmt.Fprintf(&b, "# %s\n", strings.ReplaceAll(pr.T(id), "\n", "\n# ")) }
	comment("clusterfile.head")
	b.WriteString("\n")
	comment("clusterfile.name")
	fmt.Fprintf(&b, "cluster: %s\n\n", scalar(c.Name))
	comment("clusterfile.environment")
	fmt.Fprintf(&b, "environment: %s\n\n", scalar(c.Environment))
	comment("clusterfile.nodes")
	b.WriteString("nodes:\n")
	common := commonLogin(c.Nodes)
	for _, n := range c.Nodes {
		m := flow{}
		m.add("name", scalar(n.Name))
		if n.Address != n.Name {
			m.add("address", scalar(n.Address))
		}
		if n.Root != "" {
			m.add("root", scalar(n.Root))
		}
		if own := login(n, common); len(own) > 0 {
			m.add("ssh", own.String())
		}
		line := "  - " + m.String()
		if note := notes[n.Name]; note != "" {
			line += " # " + shown(note)
		}
		b.WriteString(line + "\n")
	}
	if len(common) > 0 {
		fmt.Fprintf(&b, "ssh: %s\n", common)
	}
	for _, line := range rest(c) {
		b.WriteString(line + "\n")
	}
	b.WriteString("\n" + strings.TrimSpace(pr.T("clusterfile.rest")) + "\n")
	return b.String()
}

// flow is a mapping on one line.
type flow []string

func (f *flow) add(key, value string) { *f = append(*f, key+": "+value) }

// String implements fmt.Stringer.
func (f flow) String() string { return "{ " + strings.Join(f, ", ") + " }" }

// loginOf are the keys of an ssh: block that are needed to log in to a node as it says.
func loginOf(n remote.Node) flow {
	var f flow
	if n.User != "" {
		f.add("user", scalar(n.User))
	}
	if n.Port != 0 {
		f.add("port", strconv.Itoa(n.Port))
	}
	if n.Jump != "" {
		f.add("jump", scalar(n.Jump))
	}
	if without := (remote.Node{Root: n.Root}); n.Sudo != sudo(without) {
		f.add("sudo", scalar(n.Sudo))
	}
	if n.IdentityFiles != nil {
		f.add("identity_files", list(n.IdentityFiles))
	}
	if n.KnownHosts != nil {
		f.add("known_hosts", list(n.KnownHosts))
	}
	return f
}

// commonLogin is what holds for every node.
func commonLogin(nodes []remote.Node) flow {
	if len(nodes) == 0 {
		return nil
	}
	return slices.DeleteFunc(loginOf(nodes[0]), func(pair string) bool {
		return slices.ContainsFunc(nodes, func(n remote.Node) bool { return !slices.Contains(loginOf(n), pair) })
	})
}

// login is what a node needs beyond that.
func login(n remote.Node, common flow) flow {
	return slices.DeleteFunc(loginOf(n), func(pair string) bool { return slices.Contains(common, pair) })
}

// rest are the other keys, where they differ from what holds without them.
func rest(c Cluster) []string {
	var lines []string
	usual := defaults()
	add := func(key, value, without string) {
		if value != without {
			lines = append(lines, key+": "+scalar(value))
		}
	}
	add("platform", c.Platform, usual.Platform)
	add("language", c.Language, usual.Language)
	var etcd flow
	for _, k := range [][3]string{
		{"unit", c.Etcd.Unit, usual.Etcd.Unit}, {"env_file", c.Etcd.EnvFile, usual.Etcd.EnvFile}, {"bin_dir", c.Etcd.BinDir, usual.Etcd.BinDir},
	} {
		if k[1] != k[2] {
			etcd.add(k[0], scalar(k[1]))
		}
	}
	if len(etcd) > 0 {
		lines = append(lines, "etcd: "+etcd.String())
	}
	if !slices.Equal(c.SnapshotDirs, []string{DefaultSnapshotDir}) {
		lines = append(lines, "snapshots:")
		for _, dir := range c.SnapshotDirs {
			lines = append(lines, "  - { dir: "+scalar(dir)+" }")
		}
	}
	if c.Readyz != "" {
		lines = append(lines, "kubernetes: { readyz: "+scalar(c.Readyz)+" }")
	}
	var vault flow
	for _, k := range [][2]string{{"address", c.StarVault.Address}, {"ca_file", c.StarVault.CAFile}} {
		if k[1] != "" {
			vault.add(k[0], scalar(k[1]))
		}
	}
	if len(vault) > 0 {
		lines = append(lines, "starvault: "+vault.String())
	}
	return lines
}

func list(items []string) string {
	quoted := make([]string, len(items))
	for i, item := range items {
		quoted[i] = scalar(item)
	}
	return "[ " + strings.Join(quoted, ", ") + " ]"
}

// plainScalar needs no quotes anywhere in YAML, unless it reads as another type.
var plainScalar = regexp.MustCompile(`^[A-Za-z0-9_/][A-Za-z0-9._/@-]*$`)

// scalar is a text as YAML reads it back.
func scalar(s string) string {
	var v any
	if plainScalar.MatchString(s) && yaml.Unmarshal([]byte(s), &v) == nil {
		if _, text := v.(string); text {
			return s
		}
	}
	return strconv.Quote(s)
}
