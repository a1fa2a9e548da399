package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// operation is something that was under way, and that has its own usual reasons for a symptom.
type operation struct {
	name string // of the texts explain.operation.NAME.title and .do
	sign *regexp.Regexp
}

// operations are tried in order. Their signs must not be among the lines of an ordinary start.
var operations = []operation{
	{"tool-crash", regexp.MustCompile(`/etcd[cu]tl/\S+\(0x|/etcd[cu]tl/\S+\.go:\d+ \+0x`)},
	{"add", regexp.MustCompile(`etcdctl.* member add |Added member named|Member +\w+ added to cluster`)},
	{"restore", regexp.MustCompile(`etcd[cu]tl.* snapshot restore |--cluster-reset-restore-path|etcd snapshot-restore|cluster-restore\.sh|bootstrap --recover-from`)},
	{"upgrade", regexp.MustCompile(`kubeadm upgrade (?:apply|node)|\[upgrade/(?:etcd|staticpods|apply)\]|talosctl.* upgrade|helm upgrade [^-]|upgrade-cluster\.yml`)},
	{"join", regexp.MustCompile(`kubeadm join .*control-plane|GET \S+/secrets/kubeadm-certs|\[download-certs\]|Announced new etcd member|phase control-plane-join|Adding member \S+ to etcd cluster`)},
	{"remove", regexp.MustCompile(`etcdctl.* member remove |Member +\w+ removed from cluster`)},
}

// addOperation lets what was under way choose a check of a symptom. It runs after the guards, so its texts only look.
func (x *writer) addOperation(a *Answer) {
	c := &a.Causes[0]
	isOfEtcd := strings.HasPrefix(c.ID, "etcd-") || slices.Contains([]string{"unknown", "quorum-lost", "peer-down", "slow-disk", "apiserver-down", "pod-crash-loop"}, c.ID)
	if !c.Symptom || !isOfEtcd {
		return
	}
	for _, o := range operations {
		at := slices.IndexFunc(x.recent, func(l line) bool { return l.match(o.sign) != nil })
		if at < 0 {
			continue
		}
		l, id, place := x.recent[at], "explain.operation."+o.name, 0
		if a.Verdict.ID != "explain.verdict.symptom" && o.name != "tool-crash" {
			place = min(1, len(c.Do)) // The first step is about an error that the headline names.
		}
		a.Verdict = msg.M("explain.verdict.clue", "verdict", a.Verdict, "clue", msg.M(id+".title", "line", l.Number))
		c.Do = slices.Insert(c.Do, place, msg.M(id+".do"))
		return
	}
}
