package planecheck

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/remote"
)

// checkImage reports a static pod that does not run, and whose image the runtime lacks.
func (n manifestCheck) checkImage(name string, m controlplane.Manifest) {
	process, _ := n.Component(name)
	if process.Running || name == controlplane.Etcd && len(n.host.Running) > 0 || !slices.Contains(n.Details.WithoutImage, name) {
		return
	}
	f := n.report(etcdops.LayerManifest, "image-missing", "image", "name", name, "image", m.Image, "quoted", remote.Quote(m.Image), "path", m.Path)
	d, differs := n.findDifference(controlplane.Setting{File: m.Path, Name: "image"})
	if differs {
		f.CiteWords("peers", d.Describe())
	}
	failed := findSign(grep(n.Details.KubeletLog, m.Image), logrules.ImageNotPulled)
	if f.CiteLog("kubelet", failed); len(failed) == 0 { // The pull may still succeed, as on the first node of an upgrade.
		f.CiteWords("runtime", msg.M("evidence.no-image", "image", m.Image)).Confidence = etcdops.Likely
	}
	if !differs && !n.etcdMustStayDown() {
		f.Act(n.sources().copyImage(name, m.Image)...)
	}
	if len(f.Actions) > 0 || len(failed) == 0 || !differs {
		return
	}
	// A peer's other minor version is the last resort, where the image that has served here is unknown.
	effects := n.manifests.declareVersion(name, m.Image, n.cluster.findPeer(d).manifests)
	if len(effects) == 0 || !slices.ContainsFunc(n.Changes, func(c change.File) bool { return c.Path == m.Path && c.Source.HasServed() }) {
		n.sources().fixLikePeer(f, d)
		f.Declare(effects...)
	}
}

// reportComponent reports a static pod that fails although the layers below it work. Unless its last error names a
// setting, or it only waits for a retry, that is a symptom.
func (n componentCheck) reportComponent(name string) *etcdops.Cause {
	layer := layerOf[name]
	id := string(layer) + "-down"
	m, _ := n.Manifest(name)
	args := []any{"name", name, "path", m.Path}
	process, _ := n.Component(name)
	attempt, created := n.Attempt(name)
	blocked := findSign(grep(n.Details.KubeletLog, name), logrules.ContainerBlocked)
	var f *etcdops.Cause
	switch {
	case !process.Running && len(blocked) > 0:
		return n.report(layer, id, "not-started", args...).CiteLog("kubelet", blocked)
	case attempt.Exited:
		return n.reportExit(m, attempt)
	case !created || !process.Running || process.Younger(startupTime) || n.etcdJustStarted():
		f = n.report(layer, id, "starting", args...).CiteLog(name, attempt.Log).
			CiteLog(name+" (previous container)", attempt.Previous[max(0, len(attempt.Previous)-1):])
		f.Confidence = etcdops.Possible
	default:
		f = n.report(layer, id, "stuck", args...).CiteLog(name, attempt.Log).Act(restartPods(name))
		f.Confidence = etcdops.Likely
	}
	f.Symptom = true
	return n.citeDifferences(f, m)
}

// reportExit reports a static pod whose newest container has exited.
func (n componentCheck) reportExit(m controlplane.Manifest, a controlplane.Attempt) *etcdops.Cause {
	name, layer := a.Component, layerOf[a.Component]
	id, args := string(layer)+"-down", []any{"name", name, "path", m.Path}
	status := msg.M("evidence.exited", "code", a.ExitCode, "restarts", a.Restarts)
	last := a.Log[max(0, len(a.Log)-1):]
	wasKilled := a.ExitCode == 0 || a.ExitCode > 128 && a.ExitCode != fatalExit
	lackedDependency := len(findSign(last, logrules.DependencyAway)) > 0
	flag, named := findNamedFlag(m, last)
	var f *etcdops.Cause
	switch {
	case wasKilled && a.Restarts > 2 && n.Details.Now.Sub(a.Created) < killLoopTurn && n.failedByItself(a):
		f = n.report(layer, id, "killed", args...).CiteWords("runtime", status).CiteLog(name, last)
		f.Symptom = true
	case wasKilled, (len(last) == 0 || lackedDependency) && !n.failedByItself(a):
		f = n.report(layer, id, "back-off", args...).CiteWords("runtime", status).CiteLog(name, last).Act(restartKubelet)
		f.Confidence = etcdops.Likely
		return f
	case named && !lackedDependency:
		f = n.report(layer, id, "rejects-flag", append(args, "flag", flag.Name, "line", flag.Line)...).CiteLog(name, last)
		f.Confidence = etcdops.Likely
	default:
		f = n.report(layer, id, "crashes", args...).CiteLog(name, a.Log).CiteWords("runtime", status)
		f.Symptom = true
	}
	return n.citeDifferences(f, m)
}

// killLoopTurn outlasts kubeadm's startup probe of four minutes and the longest back-off after it.
const killLoopTurn = 10 * time.Minute

// fatalExit is the status of klog.Fatal. Other statuses above 128 are those of signals.
const fatalExit = 255

// failedByItself reports whether another try is known not to help: the newest container was created when what it
// depends on had been running for a while, and exited all the same.
func (n componentCheck) failedByItself(a controlplane.Attempt) bool {
	if a.Outdated || a.Created.IsZero() || n.Details.Now.IsZero() {
		return false
	}
	since := n.Details.Now.Sub(a.Created) + startupTime
	if api, _ := n.Component(controlplane.APIServer); a.Component != controlplane.APIServer && api.Younger(since) {
		return false
	}
	// A member that has just started may be the one that brought the quorum back.
	return !n.cluster.anyNode(func(other *node) bool {
		s := other.host.Service
		return s.Running() && (s.SinceSeconds < 0 || time.Duration(s.SinceSeconds)*time.Second < since)
	})
}

func (n componentCheck) citeDifferences(f *etcdops.Cause, m controlplane.Manifest) *etcdops.Cause {
	for _, d := range n.cluster.invariants.Differences[n.Name] {
		if d.Path == m.Path {
			f.CiteWords("peers", d.Describe())
		}
	}
	return f
}

var wordInError = regexp.MustCompile(`[\w./:-]*\w`)

// findNamedFlag returns the one flag of a manifest that an error names, by its name or else by its value.
func findNamedFlag(m controlplane.Manifest, log []controlplane.LogLine) (controlplane.Flag, bool) {
	var words []string
	for _, l := range log {
		words = append(words, wordInError.FindAllString(l.Text, -1)...)
	}
	byName := func(f controlplane.Flag) bool {
		return slices.Contains(words, "--"+f.Name) || strings.Contains(f.Name, "-") && slices.Contains(words, f.Name)
	}
	// A word such as "true" or "kubernetes" is in many errors by chance.
	byValue := func(f controlplane.Flag) bool {
		return strings.ContainsAny(f.Value, "./:") && slices.Contains(words, f.Value)
	}
	for _, names := range []func(controlplane.Flag) bool{byName, byValue} {
		if named := slices.DeleteFunc(slices.Clone(m.Flags), func(f controlplane.Flag) bool { return !names(f) }); len(named) == 1 {
			return named[0], true
		}
	}
	return controlplane.Flag{}, false
}

// explainEtcd returns why the node's static pods get nothing from etcd; zero if they do, or if that is not known.
func (n *node) explainEtcd() etcdops.CauseRef {
	if f, ok := n.findStopping(controlplane.Etcd); ok {
		return f.Ref()
	}
	if _, inPlace := n.Manifest(controlplane.APIServer); !inPlace || !n.waitsForEtcd() {
		return etcdops.CauseRef{}
	}
	for _, c := range slices.Concat(n.cluster.verdict.CausesOn(n.Name), n.cluster.verdict.CausesOn("")) {
		// What a member that serves or waits for its peers suffers from does not keep it from the API server.
		if c.Confidence != etcdops.Possible && (c.Node == "" || !n.host.Endpoint.Answers) && !n.isStopped(controlplane.APIServer) {
			return c.Ref()
		}
	}
	return etcdops.CauseRef{}
}

// listConsequences returns the components that fail because of another cause, each below the cause that it follows from.
func (n *node) listConsequences() []etcdops.Cause {
	var causes []etcdops.Cause
	// A component without a cause of its own fails with what it depends on.
	upstream := n.explainEtcd()
	for _, name := range allComponents {
		layer := layerOf[name]
		process, _ := n.Component(name)
		c := etcdops.Cause{
			ID: string(layer) + "-down", Node: n.Name, Confidence: etcdops.Certain, Symptom: true, ExplainedBy: upstream,
			Title: msg.M("plane.follows.title", "name", name), Why: msg.M("plane.follows.why", "name", name),
		}
		if f, ok := n.findStopping(name); ok {
			c.ExplainedBy = f.Ref()
		}
		own := slices.ContainsFunc(n.causes, func(f etcdops.Cause) bool { return f.Layer == layer })
		fails := n.layers[layer] == etcdops.ClaimFailing && (name == controlplane.APIServer || !process.Running)
		if own || !fails || c.IsRoot() {
			continue
		}
		if attempt, _ := n.Attempt(name); len(attempt.Log) > 0 {
			c.Evidence = []etcdops.Evidence{{Source: etcdops.EvidenceSource(name), Node: n.Name, Text: attempt.Log[len(attempt.Log)-1].Text}}
		}
		if causes = append(causes, c); name == controlplane.APIServer {
			upstream = c.Ref()
		}
	}
	return causes
}
