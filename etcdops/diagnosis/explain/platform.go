package explain

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// step is a platform's own form of a piece of advice.
type step struct {
	texts    []string // ids; none drops the advice
	commands []string
}

var restartUnit = []string{"systemctl restart {unit}"}

// rancherSteps replace advice on K3s and RKE2, which manage etcd themselves and on which no
// procedure of novatui runs.
var rancherSteps = map[string]step{
	"diagnosis.do.restart":               {[]string{"explain.rancher.restart"}, restartUnit},
	"diagnosis.do.then-restart":          {[]string{"explain.rancher.restart"}, restartUnit},
	"diagnosis.do.renew-certs":           {[]string{"explain.rancher.renew"}, restartUnit},
	"diagnosis.do.compact-defrag-disarm": {[]string{"explain.rancher.defrag"}, restartUnit},
	"diagnosis.do.rejoin":                {texts: []string{"explain.rancher.rejoin"}},
	"explain.do.restore":                 {[]string{"explain.rancher.restore"}, listSnapshots},
	"explain.do.restore-own":             {[]string{"explain.rancher.own-database", "explain.rancher.restore"}, listSnapshots},
	"diagnosis.do.own-database":          {texts: []string{"explain.rancher.own-database"}},
	"diagnosis.do.bring-back-majority":   {texts: []string{"explain.rancher.quorum"}},
	"diagnosis.do.fix-initial-cluster":   {texts: []string{"explain.rancher.membership"}},
	"diagnosis.do.wait-or-promote":       {texts: []string{"explain.rancher.learner"}},
	"diagnosis.do.fix-config":            {texts: []string{"explain.rancher.config"}},
	"diagnosis.do.fix-version":           {texts: []string{"diagnosis.do.fix-version", "explain.rancher.version"}},
	"diagnosis.do.upgrade":               {texts: []string{"diagnosis.do.upgrade", "explain.rancher.version"}},
	"diagnosis.do.back-to-mend":          {texts: []string{"diagnosis.do.back-to-mend", "explain.rancher.version"}},
	"diagnosis.do.look-at-log":           {texts: []string{"explain.do.etcd-log"}},
	"diagnosis.do.read-reason":           {texts: []string{"explain.do.etcd-log"}},
	"explain.do.peers-gone":              {texts: []string{"explain.rancher.quorum"}},
	"explain.do.diagnose":                {},
	"diagnosis.do.force-one":             {texts: []string{"explain.rancher.quorum"}},
	"diagnosis.do.start-second":          {},
}

var listSnapshots = []string{"ls -lt {server}/db/snapshots/*"}

// kubeadmSteps replace advice where etcd is a static pod, which has no unit to restart.
var kubeadmSteps = map[string]step{
	"diagnosis.do.restart":         {texts: []string{"explain.do.static-pod"}},
	"diagnosis.do.then-restart":    {texts: []string{"explain.do.static-pod"}},
	"diagnosis.do.issue-own-certs": {texts: []string{"diagnosis.do.issue-own-certs", "explain.do.kubeadm-certs"}},
	"diagnosis.do.add-cert-name":   {texts: []string{"diagnosis.do.add-cert-name", "explain.do.kubeadm-certs"}},
	"diagnosis.do.fix-address":     {texts: []string{"diagnosis.do.fix-address", "explain.do.kubeadm-address"}},
}

// adaptToPlatform rewrites the advice of etcd's first cause for the platform that the texts show.
func (x *writer) adaptToPlatform(c *etcdops.Cause, remedy logrules.Remedy) {
	x.extendAdvice(c, remedy)
	var steps map[string]step
	kubeadm := x.platform == logplatform.Kubeadm || x.platform == logplatform.Unknown && x.staticPod
	switch {
	case x.platform.IsRancher():
		steps = rancherSteps
		if x.rules.Causes[c.ID].Data || c.ID == "quorum-lost" {
			c.DoNot = append(c.DoNot, x.platformText("explain.rancher.dont-db", nil))
		}
	case x.platform == logplatform.Talos:
		steps = map[string]step{"diagnosis.do.compact-defrag-disarm": {texts: []string{"explain.do.talos-defrag"}}}
	case !x.platform.HasNodeTools() || x.platform == logplatform.Kops:
		steps = map[string]step{"diagnosis.do.compact-defrag-disarm": {texts: []string{"explain.do.etcdctl-defrag"}}, "explain.do.diagnose": {}}
	case kubeadm && c.ID == "cert-expired":
		c.Do = []msg.Msg{msg.M("explain.do.kubeadm-renew")}
		x.setCommands(c, logrules.EachNode, "", logrules.For(logrules.Kubernetes).Rule("kube-cert-expired").CommandsOn(x.platform, nil))
	case kubeadm && !x.heard(logsource.Systemd):
		steps = kubeadmSteps
	}
	x.replaceSteps(c, steps)
	x.addMemberChecks(c, remedy)
	x.addPortCheck(c)
}

// replaceSteps puts a platform's own texts and commands in place of the general advice.
func (x *writer) replaceSteps(c *etcdops.Cause, steps map[string]step) {
	var do []msg.Msg
	var commands []string
	for _, m := range c.Do {
		s, replaced := steps[m.ID]
		if !replaced {
			do = append(do, m)
		}
		for _, id := range s.texts {
			if id == m.ID {
				do = append(do, m)
			} else if !slices.ContainsFunc(do, func(o msg.Msg) bool { return o.ID == id }) {
				do = append(do, x.platformText(id, nil))
			}
		}
		commands = append(commands, s.commands...)
	}
	c.Do = do
	x.setCommands(c, logrules.AffectedNode, "", x.platform.Expand(slices.Compact(commands), nil))
}

// addMemberChecks gives commands to a cause that lies with another member.
func (x *writer) addMemberChecks(c *etcdops.Cause, remedy logrules.Remedy) {
	if len(c.Commands) == 0 && remedy == logrules.UnsafeToAct && x.rules.Causes[c.ID].Data && x.members != 1 {
		x.setCommands(c, logrules.HealthyNode, "", x.expandEach(showMembers))
	}
	if len(c.Commands) == 0 && !c.Symptom && x.in.Members == Unknown {
		x.setCommands(c, logrules.ControlPlane, "", x.platform.Expand(memberChecks[c.ID], x.addUnitMacros(nil)))
	}
}

// editsConfig is the advice to change a flag or a file on the node.
var editsConfig = []string{
	"diagnosis.do.fix-config", "explain.do.own-tools", "explain.failure.flag.do", "explain.failure.syntax.do", "explain.failure.value.do",
	"explain.kube.apiserver-down.config.do", "explain.kube.bad-config.fatal.do", "explain.kube.manifest-invalid.do",
	"explain.kube.unknown-flag.do", "explain.kube.unknown-flag.fatal.do",
}

// redirectEdits names the source of a server's config on a platform that generates it, and so reverts an edit on the node.
func (x *writer) redirectEdits(c *etcdops.Cause) {
	id := "explain.config." + string(x.platform) + ".do"
	isOfServer := func(e etcdops.Evidence) bool {
		by := logsource.Speaker(e.Speaker)
		return !isTool(by) && by != logsource.Kubelet && (by != logsource.Unknown || x.platform == logplatform.Talos)
	}
	if !msg.Known(id) || !slices.ContainsFunc(c.Evidence, isOfServer) {
		return
	}
	steps := map[string]step{}
	for _, edit := range editsConfig {
		steps[edit] = step{texts: []string{id}}
	}
	x.replaceSteps(c, steps)
}

// addPortCheck shows who holds a port: until it is free, a restart fails the same way.
func (x *writer) addPortCheck(c *etcdops.Cause) {
	if c.ID == "port-in-use" && x.platform.HasNodeTools() {
		x.setCommands(c, logrules.AffectedNode, "", []string{"ss -ltnp"})
	}
}

// memberChecks show which members are at fault, which a client's error does not say.
var memberChecks = map[string][]string{
	"quorum-lost":              {"{etcdctl} endpoint status -w table"}, // Listing the members needs quorum.
	"no-quorum-safe-guard":     showMembers,
	"learner-behind":           showMembers,
	"initial-cluster-mismatch": showMembers[:1],
}

var showMembers = []string{"{etcdctl} member list -w table", "{etcdctl} endpoint status --cluster -w table"}

// extendAdvice adds what only the reader of a paste needs to be told.
func (x *writer) extendAdvice(c *etcdops.Cause, remedy logrules.Remedy) {
	switch {
	case c.Title.ID == "diagnosis.unknown.title" && x.heardOnlyOthers():
		c.Why, c.Do = msg.M("explain.why.not-etcd"), []msg.Msg{x.platformText("explain.do.etcd-log", nil)}
	case c.ID == "nospace-alarm":
		c.Do = append(c.Do, msg.M("explain.do.live-objects"))
		if o := x.facts.MostObjects; o.Resource != "" {
			c.Do = append(c.Do, msg.M("explain.do.most-objects", "resource", o.Resource, "count", strconv.FormatFloat(o.Count, 'f', 0, 64)))
		}
	case c.ID == "wal-corrupt" && c.Confidence == etcdops.Likely:
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.version-change"))
	case c.ID == "learner-behind" && !c.Symptom && !x.platform.IsRancher():
		c.Do = append(c.Do, msg.M("explain.do.stuck-learner"))
	case c.ID == "no-quorum-safe-guard":
		c.Do = append(c.Do, msg.M("explain.do.dead-member"))
	case c.ID == "initial-cluster-mismatch" && !x.platform.IsRancher():
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.add-first"))
	default:
		x.addLookalikes(c)
	}
	if remedy == logrules.UnsafeToAct && x.platform.HasNodeTools() {
		c.Do = append(c.Do, msg.M("explain.do.diagnose"))
	}
}

func (x *input) mayRunInPod() bool {
	return x.heard(logsource.Kubelet) || !x.heard(logsource.Systemd) && x.platform != logplatform.K3s
}

// addLookalikes names the other faults that leave the same lines as a cause.
func (x *writer) addLookalikes(c *etcdops.Cause) {
	switch {
	case c.ID == "stopped-by-supervisor" && c.Symptom && x.mayRunInPod() && x.platform != logplatform.Bitnami:
		c.Do = append(c.Do, msg.M("explain.do.who-stops"))
	case c.ID == "data-inconsistent" && c.Confidence != etcdops.Certain:
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.find-diverged"))
	case c.ID == "dns" && (x.platform == logplatform.Bitnami || strings.Contains(c.Evidence[0].Text, ".svc")):
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.pod-names"))
	case (c.ID == "peer-down" || c.ID == "network-partition") && x.cause("quorum-lost") != nil && x.quorum() != quorumHolds:
		c.Do = append(c.Do, msg.M("explain.do.peers-off"), msg.M("explain.do.peers-gone"))
	case c.ID == "network-partition" && !c.Symptom:
		c.Do = append(c.Do, msg.M("explain.do.peer-off"))
	}
}

// addPlatformNotes says what the commands of the first cause take for granted.
func (x *writer) addPlatformNotes(c *etcdops.Cause) {
	runs := func(program string) bool {
		return slices.ContainsFunc(c.Commands, func(command etcdops.FixCommand) bool { return strings.Contains(command.Line, program) })
	}
	if runs("rke2-killall.sh") {
		c.Do = append(c.Do, msg.M("explain.do.killall"))
	}
	if id := "explain.etcdctl." + string(x.platform); runs("etcdctl ") && msg.Known(id) {
		c.Do = append(c.Do, msg.M(id))
	}
	switch {
	case x.runsAsUnit() && runs("etcdctl "):
		c.Do = append(c.Do, msg.M("explain.do.etcdctl-flags"))
	case (runs("crictl") || runs("kubeadm") || runs("/etc/kubernetes/")) && x.platform == logplatform.Unknown && !x.runsAsUnit() && c.CommandsOn.ID != "explain.on.client":
		c.Do = append(c.Do, msg.M("explain.do.assumed-kubeadm"))
	}
	if id := "explain.renew." + string(x.platform); (c.ID == "cert-expired" || c.ID == "kube-cert-expired") && msg.Known(id) {
		c.Do = []msg.Msg{msg.M(id)}
	}
	if x.assumed {
		c.Do = append(c.Do, msg.M("explain.do.assumed-k3s"))
	}
}

// runsAsUnit reports whether etcd has a unit of its own, as with kubespray or without Kubernetes.
func (x *input) runsAsUnit() bool { return x.etcdUnit && !x.staticPod && !x.platform.IsForeign() }

// addUnitMacros returns values with the macros that differ if etcd has a unit of its own.
func (x *input) addUnitMacros(values map[string]string) map[string]string {
	if !x.runsAsUnit() {
		return values
	}
	all := map[string]string{"etcdctl": "etcdctl", "etcd_log": "journalctl -u etcd -n 200 --no-pager"}
	maps.Copy(all, values)
	return all
}

// nextCommands get the evidence that decides between the causes of a symptom, where that is not in etcd's log.
var nextCommands = map[string][]string{
	"bus-error":      {"dmesg -T | grep -iE 'i/o error|ext4|xfs|nfs' | tail -n 20", "df -h {data}"},
	"learner-behind": {"{etcdctl} member list -w table", readEtcdLog},
}

// addNextCommand gives an answer without a cause the command that gets more evidence.
func (x *writer) addNextCommand(c *etcdops.Cause) {
	if len(c.Commands) > 0 || !c.Symptom && c.ID != "unknown" {
		return
	}
	commands := nextCommands[c.ID]
	switch {
	case c.ID == "stopped-by-supervisor" && x.platform.HasNodeTools():
		commands = []string{"journalctl -n 2000 --no-pager | grep -iE 'etcd|sandbox|shutdown' | novatui explain"}
	case c.ID == "stopped-by-supervisor" && x.platform == logplatform.Bitnami:
		commands = []string{"kubectl get events --sort-by .lastTimestamp | grep etcd", readEtcdLog}
	case c.ID == "quorum-lost", c.ID == "slow-disk", c.ID == "network-partition":
		commands = []string{"{etcdctl} endpoint status -w table", readEtcdLog}
	}
	place, lines := logrules.AffectedNode, x.expandEach(commands)
	if len(lines) == 0 || c.ID == "bus-error" && !x.platform.HasNodeTools() {
		lines = x.platform.Expand([]string{readEtcdLog}, x.addUnitMacros(nil))
	}
	if c.ID == "quorum-lost" || c.ID == "network-partition" {
		place = logrules.EachNode // The reason is in the log of a member that is missing.
	}
	x.setCommands(c, place, "", lines)
}
