package etcdops

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// Observation is what kubectl, systemctl or crictl would say of a part of a node's control plane, without any judgement.
type Observation struct {
	Name  string
	IsUp  bool
	State msg.Msg
	// Errors are from its reply or its log, the last one last.
	Errors []string
}

// ObserveControlPlane returns kubectl first, and then the programs. It is empty for a node without static pods of Kubernetes.
func (f Facts) ObserveControlPlane(node string) []Observation {
	n, _ := f.ControlPlane.Node(node)
	if !slices.ContainsFunc(n.Components, func(c controlplane.Component) bool { return c.Name == controlplane.APIServer && !c.ByUnit }) {
		return nil
	}
	all := []Observation{observeKubectl(n), observeUnit(n.Kubelet, n.Details.KubeletLog), observeUnit(n.Runtime, n.Details.RuntimeLog)}
	for _, c := range n.Components {
		last, _ := n.Attempt(c.Name)
		state := msg.M("observed.container", "running", c.Running, "exited", last.Exited, "code", last.ExitCode, "restarts", last.Restarts)
		all = append(all, Observation{c.Name, c.Running, state, listTexts(slices.Concat(last.Previous, last.Log))})
	}
	return slices.DeleteFunc(all, func(o Observation) bool { return o.Name == "" || o.Name == controlplane.Etcd && o.IsUp })
}

func observeKubectl(n controlplane.Node) Observation {
	if !n.Read.OK() {
		return Observation{"kubectl", false, msg.M("observed.no-read"), []string{cmp.Or(n.Read.Text, n.Ready.Text)}}
	}
	for _, try := range []controlplane.DryRun{n.Write, n.Deploy} {
		if try.Refused() {
			return Observation{"kubectl", false, msg.M("observed.no-write", "kind", try.Kind), []string{try.Reply.Text}}
		}
	}
	return Observation{Name: "kubectl", IsUp: true, State: msg.M("observed.works")}
}

func observeUnit(u controlplane.Unit, log []controlplane.LogLine) Observation {
	return Observation{u.Program(), u.Up(), msg.Raw(u.Active + " (" + u.Sub + ")"), listTexts(log)}
}

func listTexts(lines []controlplane.LogLine) (texts []string) {
	for _, l := range lines {
		texts = append(texts, l.Text)
	}
	return texts
}
