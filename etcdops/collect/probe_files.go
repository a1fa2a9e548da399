package collect

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// readPlane reads the lines "held=NAME PATH" and "rival=NAME PATH" of the probe.
func readPlane(out []byte) []nodeops.PlaneFacts {
	var all []nodeops.PlaneFacts
	for line := range strings.Lines(string(out)) {
		what, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		name, path, ok := strings.Cut(remote.Clean(rest), " ")
		if !ok || name != nodeops.APIServerName && !slices.Contains(nodeops.Watchers(), name) {
			continue
		}
		switch what {
		case "held":
			all = append(all, nodeops.PlaneFacts{Name: name, Held: path})
		case "rival":
			all = append(all, nodeops.PlaneFacts{Name: name, Rival: path})
		}
	}
	return all
}

// fillAuthorities takes the private keys of authorities that the probe has found, and that
// belong to an authority in one of etcd's files.
func (o probeOutput) fillAuthorities(n *nodeops.NodeFacts, parsed map[string][]*x509.Certificate) {
	for i, p := range o.parts {
		if p.name != "authority" || i+1 == len(o.parts) || o.parts[i+1].name != "authority.public" {
			continue
		}
		file := script.Answer(p.text)["key"]
		public, _ := pem.Decode(o.parts[i+1].text)
		if public == nil || script.CheckPath(file) != nil {
			continue
		}
		a := nodeops.AuthorityFacts{Key: file, ID: nodeops.KeyID(public.Bytes)}
		for _, c := range n.Certs {
			for at, cert := range parsed[c.Use] {
				// An authority that was renewed has the same key in two certificates.
				if nodeops.IsCA(c.Use) && nodeops.KeyID(cert.RawSubjectPublicKeyInfo) == a.ID && cert.NotAfter.After(a.NotAfter) {
					a.CA, a.N, a.NotAfter = c.Path, at+1, cert.NotAfter
				}
			}
		}
		if a.CA != "" {
			n.Authorities = append(n.Authorities, a)
		}
	}
}

// parseKubeletJoined reads the modification time at the end of a line of meta in lib.sh.
func parseKubeletJoined(meta string) time.Time {
	seconds, err := strconv.ParseInt(meta[strings.LastIndexByte(meta, ' ')+1:], 10, 64)
	if err != nil || seconds <= 0 {
		return time.Time{}
	}
	return nodeops.ParseUnixTime(seconds)
}

// fillOpenShift reads what the probe tells of a master of OpenShift, and reports whether the node is one.
func (o probeOutput) fillOpenShift(n *nodeops.NodeFacts) bool {
	text := o.find("openshift")
	if text == nil && !o.operated() {
		return false
	}
	v := script.Answer(text)
	f := nodeops.OpenShiftFacts{
		Scripts: nodeops.ParseValues(text, "script"), HasOC: v["oc"] != "", ScriptRan: v["ran"] != "", RestorePod: v["restore_pod"] != "",
		Images: nodeops.ParseValues(text, "image"), Strays: slices.DeleteFunc(nodeops.ParseValues(text, "entry"), belongsToEtcd), NoPodman: v["no_podman"] != "",
	}
	f.Bumps = v["bumps"] != "" || f.Recent()
	if ovn := v["ovn"]; ovn == nodeops.OVNCentral || ovn == nodeops.OVNEachNode {
		f.OVN = ovn
	}
	n.Platform, n.OpenShift = nodeops.PlatformOpenShift, f
	if !o.operated() { // there is no manifest, and no other file has settings
		n.Env = etcdconf.EnvFacts{Path: n.Root + n.Platform.Traits().Manifest("etcd")}
	}
	if v["fenced"] != "" {
		n.Platform = nodeops.PlatformFenced
	}
	if o.find("api") != nil {
		n.APIServer = nodeops.APIServerPod
	}
	return true
}

// operated reports whether the manifest that the probe has sent is one of OpenShift's.
func (o probeOutput) operated() bool { return script.Answer(o.find("env"))["operated"] != "" }

func belongsToEtcd(entry string) bool {
	return slices.ContainsFunc([]string{"member", "revision.json", "etcd_perf", nodeops.AsideInfix}, func(own string) bool { return strings.HasPrefix(entry, own) })
}

// parsePodLog reads the log of a container as the kubelet keeps it: "TIME stderr F TEXT",
// where P instead of F says that the next line goes on.
func parsePodLog(out []byte) []nodeops.LogLine {
	var lines []nodeops.LogLine
	open := false
	for raw := range bytes.Lines(out) {
		parts := strings.SplitN(strings.TrimRight(string(raw), "\r\n"), " ", 4)
		if len(parts) < 4 {
			continue
		}
		at, err := time.Parse(time.RFC3339Nano, parts[0])
		if err != nil {
			continue
		}
		if open {
			last := &lines[len(lines)-1]
			last.Text = nodeops.TruncateLine(last.Text + remote.Clean(parts[3]))
		} else {
			lines = append(lines, nodeops.LogLine{N: len(lines) + 1, Time: at, Unit: "etcd", Text: nodeops.TruncateLine(remote.Clean(parts[3]))})
		}
		open = parts[2] == "P"
	}
	return lines
}

// unitName is what a unit may be called that comes from a node.
var unitName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9:_.@-]*\.service$`)

// parseToolDoubts reads the lines "refused=REASON|WHO|PATH" of the probe.
func parseToolDoubts(tool string, text []byte) []nodeops.ToolDoubt {
	var doubts []nodeops.ToolDoubt
	for line := range strings.Lines(string(text)) {
		said, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "refused=")
		if !ok {
			continue
		}
		d := nodeops.ToolDoubt{Tool: tool, Reason: "unknown"}
		f := strings.SplitN(said, "|", 3)
		if len(f) == 3 && slices.Contains([]string{"owner", "mode", "open", "runtime"}, f[0]) && (f[2] == "/" || script.CheckPath(f[2]) == nil) {
			d.Reason, d.Who, d.Path = f[0], remote.Clean(f[1]), f[2]
		}
		if !slices.Contains(doubts, d) { // PATH may lead to the same folder as the settings
			doubts = append(doubts, d)
		}
	}
	return doubts
}
