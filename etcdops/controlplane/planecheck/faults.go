package planecheck

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/remote"
)

// faultIDs are the causes that the kinds of violation are reported as.
var faultIDs = map[invariant.Kind]string{
	invariant.Missing: "file-missing", invariant.Unmounted: "file-missing",
	invariant.Empty: "file-invalid", invariant.Directory: "file-invalid", invariant.WrongContent: "file-invalid",
	invariant.DataElsewhere:  "data-dir-wrong",
	invariant.ForeignAddress: "endpoint-wrong", invariant.NoListener: "endpoint-wrong", invariant.ForeignAdvertised: "endpoint-wrong",
	invariant.ProbeDenied: "probe-denied",
	invariant.KeyMismatch: "credential-wrong", invariant.Untrusted: "credential-wrong", invariant.WrongUsage: "credential-wrong",
	invariant.WrongName: "credential-wrong", invariant.WrongUser: "credential-wrong", invariant.WrongFile: "credential-wrong",
	invariant.NotCA: "credential-wrong",
}

// listCulprits returns the culprits on the node.
func (n *node) listCulprits() []invariant.Culprit {
	return slices.DeleteFunc(slices.Clone(n.cluster.invariants.Culprits), func(f invariant.Culprit) bool { return f.Node != n.Name })
}

// faultCheck turns the violated invariants into causes.
type faultCheck struct{ *node }

// checkFaults reports the files and settings that violate an invariant.
func (n faultCheck) checkFaults() {
	for _, culprit := range n.listCulprits() {
		// A misspelt flag leaves its setting at the default, which then disagrees with the others.
		followsTypo := culprit.Setting != "" && slices.ContainsFunc(n.causes, func(f etcdops.Cause) bool {
			return f.ID == "unknown-flag" && slices.Equal(f.Stops, culprit.Readers)
		})
		if !followsTypo && !blamesEtcdServers(culprit) {
			n.reportFault(culprit)
		}
	}
}

// NotMounted is the cause, in the verdict on etcd, for a static pod that does not mount its data.
const NotMounted = "data-dir-not-mounted"

// adoptUnmountedData puts that cause into the layer of the manifests, so that the layers above it are explained by it.
func (n manifestCheck) adoptUnmountedData() {
	for _, c := range n.cluster.verdict.CausesOn(n.Name) {
		if c.ID == NotMounted {
			c.Blockage = etcdops.Blockage{Layer: etcdops.LayerManifest, Stops: []string{controlplane.Etcd}, HidesData: true, BlocksEtcd: true}
			n.layers[c.Layer], n.causes = etcdops.ClaimFailing, append(n.causes, c)
		}
	}
}

// blamesEtcdServers reports whether a fault is left to checkEtcdServers, which knows where etcd is.
func blamesEtcdServers(f invariant.Culprit) bool {
	return f.Setting == "--etcd-servers" && f.Kind == invariant.NoListener
}

func findLayer(f invariant.Culprit) etcdops.Layer {
	switch {
	case f.Reference.Holds != "" && f.Reference.Holds != controlplane.ContentOther:
		return etcdops.LayerCertificates
	case slices.Contains(f.Readers, controlplane.Kubelet):
		return etcdops.LayerKubelet
	}
	return etcdops.LayerManifest
}

// describeSuspect names a file or a setting, with its node if that is another one.
func (n faultCheck) describeSuspect(s invariant.Suspect) msg.Msg {
	elsewhere := ""
	if s.Node != n.Name {
		elsewhere = s.Node
	}
	return msg.M("plane.fault.suspect", "setting", s.Setting, "path", s.Path, "node", elsewhere)
}

func (n faultCheck) reportFault(culprit invariant.Culprit) {
	words := "fault." + string(culprit.Kind)
	if culprit.Kind == invariant.Untrusted && culprit.Value != culprit.Path || culprit.Kind == invariant.WrongName && culprit.Reference.Holds != controlplane.ContentCertificate {
		words += "-verifier"
	}
	name := culprit.Path
	if culprit.Setting != "" {
		name = culprit.Setting
	}
	args := []any{
		"name", name, "subject", n.describeSuspect(culprit.Suspect), "value", culprit.Value, "readers", culprit.Readers,
		"other", n.describeSuspect(culprit.Other), "paired", culprit.Other.Path != "",
	}
	report := n.report
	if n.Kubelet.Down() && slices.Contains(culprit.Readers, controlplane.Kubelet) {
		report = n.reportSupervisor
	}
	f := report(findLayer(culprit), faultIDs[culprit.Kind], words, args...)
	if !culprit.NonFatal {
		n.stop(f, culprit.Readers...)
	}
	f.Reissued = n.issuer().isRenewable(culprit)
	f.Renewable = f.Reissued
	if culprit.Kind == invariant.DataElsewhere {
		f.HidesData, f.BlocksEtcd, f.DoNot = true, true, []msg.Msg{msg.M("plane.fault.data.dont")}
	}
	if culprit.Kind == invariant.DataElsewhere || culprit.Kind == invariant.ForeignAdvertised {
		f.Confidence = etcdops.Likely
	}
	citeFault(f, culprit)
	if culprit.Kind == invariant.WrongFile && n.layers[etcdops.LayerCertificates] == etcdops.ClaimWorking {
		n.layers[etcdops.LayerCertificates] = etcdops.ClaimUnknown // The right file was compared with nothing.
	}
	n.adviseOnFault(f, culprit)
}

func citeFault(f *etcdops.Cause, culprit invariant.Culprit) {
	if r := culprit.Reference; r.Setting.Name != "" {
		f.CiteWords("config", msg.M("evidence.names", "flag", r.Setting.Name, "file", r.Setting.File, "line", r.Setting.Line, "path", r.Path))
	}
	if culprit.CopyOf != "" {
		f.CiteWords("files", msg.M("evidence.same-content", "path", culprit.Path, "other", culprit.CopyOf))
	}
	source := etcdops.EvidenceSource("files")
	if culprit.Setting != "" {
		source = "config"
	}
	for _, text := range culprit.Evidence[:min(len(culprit.Evidence), 3)] {
		f.CiteWords(source, text)
	}
}

// adviseOnFault says how to put a file or a setting right.
func (n faultCheck) adviseOnFault(f *etcdops.Cause, culprit invariant.Culprit) {
	setting := culprit.Reference.Setting
	if culprit.Setting != "" {
		setting = controlplane.Setting{File: culprit.Path, Name: culprit.Setting}
	}
	if d, differs := n.findDifference(setting); differs {
		f.CiteWords("peers", d.Describe())
		f.Do = append(f.Do, msg.M("plane.fault.do.like-peers", "setting", d.Setting, "path", d.Path, "peer", d.Peer, "value", d.PeerValue, "own", n.sources().namesPeer(d)))
		if !f.HidesData {
			n.sources().fixLikePeer(f, d)
		}
		return
	}
	if c := culprit.Correction; c.New != "" && !n.sources().worksOnPeer(culprit) && len(f.Act(n.sources().setValue(c)...).Actions) > 0 {
		f.Do = append(f.Do, msg.M("plane.fault.do.set", "setting", c.Setting, "path", c.File, "value", c.New))
		return
	}
	if culprit.Setting != "" || culprit.Kind == invariant.NoListener {
		f.Do = append(f.Do, msg.M("plane.fault.do.edit", "subject", n.describeSuspect(culprit.Suspect)))
		if culprit.Setting == "" && !n.etcdMustStayDown() {
			f.Act(n.sources().correctServer(culprit)...)
		}
		return
	}
	n.adviseOnFile(f, culprit)
	if f.Renewable || n.etcdMustStayDown() {
		return
	}
	if len(f.Act(n.sources().issueKubeconfig(culprit)...).Act(n.sources().issueKubeletCert(culprit)...).Actions) == 0 {
		f.Act(n.sources().copyFile(culprit)...)
	}
}

// adviseOnFile says where the right content of a file comes from.
func (n faultCheck) adviseOnFile(f *etcdops.Cause, culprit invariant.Culprit) {
	setting := culprit.Reference.Setting
	// The blame may be wrong, and the file the only copy of a key.
	if file, _ := n.File(culprit.Path); file.State == controlplane.FilePresent {
		f.Do = append(f.Do, msg.M("plane.fault.do.keep", "command", "cp -p "+remote.Quote(culprit.Path)+" "+remote.Quote(n.fixes.backupOf(culprit.Path))))
	}
	switch source, issue := n.findIntactCopy(culprit.Path), n.sources().issueKubeconfig(culprit); {
	case len(issue) > 0 && !slices.Contains(culprit.Readers, kubelet): // By itself kubeadm would embed a certificate that is not rotated.
		f.Do = append(f.Do, msg.M("plane.fault.do.regenerate", "path", culprit.Path, "command", remote.Command{Argv: append([]string{"kubeadm"}, issue[0].Args...)}.Line()))
	case culprit.Kind == invariant.Missing && setting.Name != "" && source == "":
		f.Do = append(f.Do, msg.M("plane.fault.do.restore-or-edit", "path", culprit.Path, "setting", setting.Name, "file", setting.File))
	case source != "" && (invariant.IsShared(culprit.Reference) || culprit.Reference.Holds == controlplane.ContentOther):
		f.Do = append(f.Do, msg.M("plane.fault.do.copy", "path", culprit.Path, "peer", source))
	default:
		f.Do = append(f.Do, msg.M("plane.fault.do.restore", "path", culprit.Path))
	}
	if invariant.IsShared(culprit.Reference) {
		f.DoNot = append(f.DoNot, msg.M("plane.fault.dont.create"))
	}
	if readers := slices.DeleteFunc(slices.Clone(culprit.Readers), func(r string) bool { return r == controlplane.Kubectl }); len(readers) > 0 && !n.etcdMustStayDown() {
		f.Do = append(f.Do, msg.M("plane.fault.do.retry"))
	}
}

func (n *node) findDifference(s controlplane.Setting) (etcdops.Difference, bool) {
	differences := n.cluster.invariants.Differences[n.Name]
	at := slices.IndexFunc(differences, func(d etcdops.Difference) bool { return d.Path == s.File && d.Setting == s.Name })
	if at < 0 {
		return etcdops.Difference{}, false
	}
	return differences[at], true
}

// findIntactCopy returns another node that has the file, and no fault in it.
func (n faultCheck) findIntactCopy(file string) string {
	file = strings.TrimPrefix(file, n.host.Root)
	for _, other := range n.cluster.nodes {
		there, _ := other.File(other.path(file))
		if other != n.node && there.State == controlplane.FilePresent && !other.certs.isBlamed(there.Path) {
			return other.Name
		}
	}
	return ""
}

// findLastChange returns the newest change among the files that configure the node.
func (n *node) findLastChange() etcdops.FileChange {
	references := n.References()
	var last etcdops.FileChange
	for _, f := range n.Files {
		named := slices.ContainsFunc(references, func(r controlplane.Reference) bool { return r.Path == f.Path })
		// The kubelet rotates its certificate, and nothing reads a credential that nothing names.
		if path.Base(f.Path) == kubeletRotated || f.Credentials != nil && !named || f.State == controlplane.FileDirectory {
			continue
		}
		if f.Changed.After(last.Time) {
			last = etcdops.FileChange{Path: f.Path, Time: f.Changed}
			if f.State == controlplane.FileMissing { // The time is that of its directory.
				last.Path = path.Dir(f.Path) + "/"
			}
		}
	}
	if !last.Time.IsZero() {
		skew := time.Duration(n.host.Host.SkewMillis) * time.Millisecond
		last.Time = last.Time.Add(-skew).Round(time.Second)
	}
	return last
}
