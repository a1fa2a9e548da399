package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

var (
	// componentUnit matches the unit or the journal tag of a component that kubeadm would run as a static pod.
	componentUnit = regexp.MustCompile(`(kube-(?:apiserver|controller-manager|scheduler))(?:\.service|\[\d+\]:)|(?:systemctl \w+|journalctl -\w*u) (kube-(?:apiserver|controller-manager|scheduler))`)
	needsPods     = regexp.MustCompile(`crictl|kubeadm|/etc/kubernetes/(manifests|admin\.conf)`)
)

// findComponentUnit returns a control-plane component that the texts show to run under systemd, or "".
func (x *input) findComponentUnit() string {
	for _, l := range slices.Backward(x.recent) {
		if m := componentUnit.FindStringSubmatch(l.Text); m != nil {
			return m[1] + m[2]
		}
	}
	return ""
}

const readEtcdLog = "{etcd_log} 2>&1 | novatui explain"

func readJournal(unit string) string {
	return "journalctl -u " + unit + " -n 200 --no-pager --full | novatui explain"
}

// findUnit returns the unit in which the program of an error line runs, or "".
func (x *input) findUnit(r reading) string {
	switch {
	case r.Unit != "":
		return r.Unit
	case x.platform.IsRancher() || x.platform == logplatform.K0s:
		return x.platform.Macros()["unit"]
	case r.by == logsource.Kubelet, r.by == logsource.Containerd, r.Program == "etcd" && x.runsAsUnit():
		return r.Program
	case r.Program != "" && slices.ContainsFunc(x.recent, func(l line) bool { return substring.ContainsAny(l.Text, r.Program+".service", " "+r.Program+"[") }):
		return r.Program
	}
	return ""
}

// inspectProgram returns the commands that show the config or the log of a program, the way it runs here.
func (x *input) inspectProgram(r reading) []string {
	var command string
	switch unit := x.findUnit(r); {
	case r.Kind.OfCluster:
		return x.expandEach(append(slices.Clone(showMembers), readEtcdLog))
	case x.platform == logplatform.Talos && r.by != logsource.Etcd:
		return []string{"talosctl services", "talosctl dmesg | tail -n 200"}
	case r.Kind.ID == "volume" || r.Kind.ID == "unscheduled":
		return []string{"kubectl get pvc,pv,storageclass,nodes", "kubectl get events --sort-by .lastTimestamp"}
	case r.Kind.ID == "operator":
		return []string{"oc get clusteroperators,nodes", "oc get pods -A | grep -vE 'Running|Completed'"}
	case !x.platform.HasNodeTools():
		command = "{etcd_log}"
	case unit != "" && r.isCause():
		return []string{"systemctl cat " + unit}
	case unit != "":
		return []string{readJournal(unit)}
	case r.isCause():
		return nil
	case r.Program == "etcd", strings.Contains(r.Clause, "etcd"):
		command = readEtcdLog
	case downCauses[r.Program] != "":
		command = `{crictl} logs --tail 50 "$({crictl} ps -a -q --name ` + r.Program + ` | head -n 1)"`
	default:
		return nil
	}
	return x.platform.Expand([]string{command}, x.addUnitMacros(nil))
}

// expandEach returns those of some independent checks that the platform has.
func (x *input) expandEach(checks []string) (lines []string) {
	for _, check := range checks {
		lines = append(lines, x.platform.Expand([]string{check}, x.addUnitMacros(nil))...)
	}
	return lines
}

// addUnitCheck makes the journal of a failed unit the next check of a symptom.
func (x *writer) addUnitCheck(c *etcdops.Cause, unit string) {
	if x.platform.HasNodeTools() {
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.failed-unit", "unit", unit))
		x.setCommands(c, logrules.AffectedNode, "", []string{readJournal(unit)})
	}
}

// fitToUnits replaces the commands for static pods where the control plane runs under systemd.
func (x *writer) fitToUnits(c *etcdops.Cause) {
	unit := x.findComponentUnit()
	if unit == "" || x.platform.IsForeign() || !slices.ContainsFunc(c.Commands, func(f etcdops.FixCommand) bool { return needsPods.MatchString(f.Line) }) {
		return
	}
	if strings.HasPrefix(c.ID, "etcd-") || slices.ContainsFunc(c.Evidence, func(e etcdops.Evidence) bool { return e.Speaker == string(logsource.Etcd) }) {
		unit = "etcd"
	}
	c.Do = append(c.Do, msg.M("explain.do.unit-flags", "unit", unit))
	x.setCommands(c, logrules.AffectedNode, "", []string{"systemctl cat " + unit, readJournal(unit)})
}

func (x *input) listEndpoints(healthy bool) (list []string) {
	for _, h := range x.facts.Health {
		if h.IsHealthy == healthy && strings.Contains(h.Endpoint, ":") && logrules.IsPlainWord(h.Endpoint) && !slices.Contains(list, h.Endpoint) {
			list = append(list, h.Endpoint)
		}
	}
	return list
}

// nameEndpoints says which members are healthy and which are not, where a tool has shown both.
func (x *writer) nameEndpoints(a *Answer) {
	good, bad := x.listEndpoints(true), x.listEndpoints(false)
	if len(good) == 0 || len(bad) == 0 || slices.ContainsFunc(bad, func(e string) bool { return slices.Contains(good, e) }) {
		return
	}
	c := &a.Causes[0]
	if !c.Symptom || c.ID != "etcd-down" {
		c.Do = append(c.Do, msg.M("explain.do.endpoints", "good", good, "bad", bad))
		return
	}
	c.Title = msg.M("explain.endpoints", "good", good, "bad", bad)
	a.Verdict = msg.M("explain.verdict.symptom", "cause", c.Title)
}
