package etcdops

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The scripts that OpenShift lays on its masters.
const (
	BackupScript  = "cluster-backup.sh"
	RestoreScript = "cluster-restore.sh"
	QuorumScript  = "quorum-restore.sh"
)

// The folders in /var/lib in which OVN-Kubernetes has its databases.
const (
	OVNCentral  = "ovn"    // on the masters alone, up to 4.13
	OVNEachNode = "ovn-ic" // from 4.14
)

// OpenShiftFacts is what decides how a master of OpenShift is repaired.
type OpenShiftFacts struct {
	Scripts []string `json:"scripts,omitempty"`
	HasOC   bool     `json:"has_oc,omitempty"`
	// NoPodman is set where podman is missing. BackupScript and RestoreScript take etcdctl out of etcd's image with it.
	NoPodman bool `json:"no_podman,omitempty"`
	// Bumps: RestoreScript moves the revisions on, by DefaultBump.
	Bumps bool `json:"bumps,omitempty"`
	// ScriptRan: the data that RestoreScript has moved away still lie where its next run deletes them.
	ScriptRan bool `json:"script_ran,omitempty"`
	// RestorePod: etcd's manifest is that of a script, which founds a cluster each time that it starts.
	RestorePod bool `json:"restore_pod,omitempty"`
	// Images are those of the control plane. Each z-stream has its own.
	Images []string `json:"images,omitempty"`
	// Strays are what lies in the data directory and is not etcd's.
	Strays []string `json:"strays,omitempty"`
	OVN    string   `json:"ovn,omitempty"`
}

// Has reports whether one of the vendor's scripts is there.
func (o OpenShiftFacts) Has(name string) bool { return slices.Contains(o.Scripts, name) }

// Recent reports whether the scripts are those of 4.18 and later, which replace etcd alone.
func (o OpenShiftFacts) Recent() bool { return o.Has(QuorumScript) }

// fillOpenShift reads what the probe tells of a master of OpenShift, and reports whether the node is one.
func (o probeOutput) fillOpenShift(n *NodeFacts) bool {
	text := o.find("openshift")
	if text == nil && !o.operated() {
		return false
	}
	v := script.Answer(text)
	f := OpenShiftFacts{
		Scripts: allSaid(text, "script"), HasOC: v["oc"] != "", ScriptRan: v["ran"] != "", RestorePod: v["restore_pod"] != "",
		Images: allSaid(text, "image"), Strays: slices.DeleteFunc(allSaid(text, "entry"), belongsToEtcd), NoPodman: v["no_podman"] != "",
	}
	f.Bumps = v["bumps"] != "" || f.Recent()
	if ovn := v["ovn"]; ovn == OVNCentral || ovn == OVNEachNode {
		f.OVN = ovn
	}
	n.Platform, n.OpenShift = PlatformOpenShift, f
	if !o.operated() { // there is no manifest, and no other file has settings
		n.Env = EnvFacts{Path: n.Root + n.Platform.Traits().Manifest("etcd")}
	}
	if v["fenced"] != "" {
		n.Platform = PlatformFenced
	}
	if o.find("api") != nil {
		n.APIServer = APIServerPod
	}
	return true
}

// operated reports whether the manifest that the probe has sent is one of OpenShift's.
func (o probeOutput) operated() bool { return script.Answer(o.find("env"))["operated"] != "" }

// ForeignDataDir reports whether the data directory has no member's data, but something else. OpenShift's pod keeps
// files of its own beside member/, and writes them again after the data were lost.
func (n NodeFacts) ForeignDataDir() bool {
	if !n.Data.Exists || n.Data.Empty || n.Data.HasMember {
		return false
	}
	return !n.Platform.Traits().Operated || slices.ContainsFunc(n.OpenShift.Strays, func(name string) bool { return name != "lost+found" })
}

func belongsToEtcd(entry string) bool {
	return slices.ContainsFunc([]string{"member", "revision.json", "etcd_perf", asideInfix}, func(own string) bool { return strings.HasPrefix(entry, own) })
}

// allSaid are the values of the lines KEY=VALUE with one key, sorted and each once.
func allSaid(text []byte, key string) []string {
	var all []string
	for line := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), key+"="); ok && value != "" {
			all = append(all, clip(remote.Clean(value)))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// readOperated reads etcd's settings from a manifest of OpenShift's, in which a script starts etcd. Paths become
// those of the node.
func (e *EnvFacts) readOperated(manifest []byte) (map[string]string, error) {
	pod, ok := podLaunch(manifest)
	if !ok {
		return nil, fmt.Errorf("%w: it has no container of that name", ErrManifest)
	}
	etcd, _, ok := follow(pod, nil)
	if !ok && len(pod.words) > 0 {
		etcd, ok = readShell(exportsAndExec(pod.words[len(pod.words)-1]), nil, pod, nil)
	}
	if !ok {
		return nil, fmt.Errorf("%w: how its script starts etcd cannot be read", ErrManifest)
	}
	values, _, err := startedAs(etcd).settings(nil)
	for name, value := range values {
		if path.IsAbs(value) {
			values[name] = pod.onNode(value)
		}
	}
	var masters []string
	for _, name := range slices.Sorted(maps.Keys(pod.vars)) {
		if node, ok := strings.CutSuffix(name, "_ETCD_URL_HOST"); ok {
			masters = append(masters, pod.vars[node+"_ETCD_NAME"]+"=https://"+pod.vars[name]+":2380")
		}
	}
	e.Mapped, e.Masters = true, remote.Clean(strings.Join(masters, ","))
	return values, err
}

// exportsAndExec is what tells etcd its settings in each of the operator's scripts. The rest differs from release to
// release, and must not make a member unknown in the middle of a restore.
func exportsAndExec(text string) string {
	before, command, _ := strings.Cut(text, "\nexec ")
	var kept strings.Builder
	for line := range strings.Lines(before) {
		if strings.HasPrefix(line, "export ") {
			kept.WriteString(line)
		}
	}
	return kept.String() + "\nexec " + command
}
