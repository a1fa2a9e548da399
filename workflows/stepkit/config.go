package stepkit

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// Config builds the steps that write the settings of etcd and Kubernetes.
type Config struct{ *Builder }

// WriteEnv writes values into the settings of a node. id names the step's texts.
func (sb Config) WriteEnv(node, id string, values map[string]string) engine.Step {
	h := sb.Host(node)
	set, err := h.Settings().Set(values, sb.In.Request.Tag)
	check, checkErr := h.Settings().Check(values)
	return engine.Step{
		ID: planning.StepID(planning.StepEnv, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+id+".title", "path", h.Settings().File()), Why: msg.M("step." + id + ".why"), IfItFails: msg.M("step.env.fail"),
		Commands: []engine.NodeCommand{sb.On(node, set, err)},
		Checks:   []engine.NodeCommand{sb.On(node, check, checkErr)},
		Guards:   sb.GuardIdentity(node),
		Probe:    ProbeSettings(node, check),
	}
}

// WriteRejoinEnv points the member at the cluster that it joins, with exactly
// the initial cluster that member add answered.
func (sb Config) WriteRejoinEnv(node string) engine.Step {
	return sb.WriteEnv(node, "env-rejoin", sb.In.Node(node).Env.Joining("@{"+planning.SlotCluster+"}"))
}

// DropFirstStartEnv removes the settings that only apply to a member's first start, so that it starts with those of its
// host from then on.
func (sb Config) DropFirstStartEnv(node string) []engine.Step {
	h := sb.Host(node)
	if !h.Settings().FirstStartOnly() {
		return nil
	}
	over, err := h.Settings().FirstStartOver()
	return []engine.Step{sb.DoneWhen(engine.Step{
		ID: planning.StepID("settings-back", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.settings-back.title", "path", h.Settings().File()), Why: msg.M("step.settings-back.why"), IfItFails: msg.M("step.settings-back.fail"),
		Commands: []engine.NodeCommand{sb.On(node, over, err)},
	}, []string{h.Settings().File()}, func(found PathStats) (bool, error) { return !found[h.Settings().File()].Exists(), nil })}
}

// WriteRestoreEnv describes the new cluster: state new, all members, a token
// of its own. Where that stands in no env file and no manifest, it stays: the restored data say it too.
func (sb Config) WriteRestoreEnv(all []string) []engine.Step {
	var steps []engine.Step
	for _, node := range all {
		if !sb.In.Node(node).Env.StartsElsewhere() && !sb.In.Operated() {
			steps = append(steps, sb.WriteEnv(node, "env-restore", sb.In.RestoreEnv(node)))
		}
	}
	return steps
}

// WriteAddresses puts the new addresses into the settings of a node, by value: everything
// else in them stays.
func (sb Config) WriteAddresses(node, id string) engine.Step {
	return sb.WriteEnv(node, id, sb.In.Node(node).Env.Readdressed(sb.In.Moves()))
}

// WriteKubeAddresses puts the new addresses into the files of Kubernetes on some nodes, where its API
// server is a static pod that the run has taken off.
func (sb Config) WriteKubeAddresses(nodes ...string) []engine.Step {
	return Each(sb.In.FilterAPINodes(nodes), func(node string) engine.Step {
		plane := sb.Host(node).Plane()
		set, err := plane.SetAddresses(sb.In.Moves(), sb.In.Request.Tag)
		check, checkErr := plane.CheckAddressesSet(sb.In.Moves(), sb.In.Request.Tag)
		return sb.WriteKubeAddress(planning.StepKube, sb.On(node, set, err), sb.On(node, check, checkErr))
	})
}

// WriteKubeAddress replaces addresses in the files of Kubernetes on a node.
func (sb Config) WriteKubeAddress(id planning.StepKind, set, check engine.NodeCommand) engine.Step {
	node := set.Node
	return engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+string(id)+".title", "node", node), Why: msg.M("step." + string(id) + ".why"), IfItFails: msg.M("step.kube.fail"),
		Commands: []engine.NodeCommand{set},
		Checks:   []engine.NodeCommand{check},
		Guards:   sb.GuardIdentity(node),
		Probe:    ProbeSettings(node, check.Command),
	}
}
