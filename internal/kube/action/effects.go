package action

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/kube/controlplane"
	"github.com/novatui/novatui/internal/kube/effect"
)

// effects has what each kind does, whatever its object is. The kubelet starts every pod that can run again, so most
// kinds let it start etcd.
var effects = map[Kind]effect.Effect{
	MoveAside:   effect.LetsEtcdStart,
	Move:        effect.None,
	Edit:        effect.LetsEtcdStart,
	Copy:        effect.LetsEtcdStart,
	Issue:       effect.LetsEtcdStart,
	SwapOff:     effect.LetsEtcdStart,
	StartUnit:   effect.LetsEtcdStart,
	MoveState:   effect.LetsEtcdStart | effect.RestartsEtcd | effect.StopsAPIServer,
	CopyImage:   effect.LetsEtcdStart,
	RestartPod:  effect.None,
	RestartUnit: effect.LetsEtcdStart,
}

// Effects returns what the action does to etcd and the API server on its node.
func (a Action) Effects() effect.Effect {
	e := effects[a.Kind]
	switch {
	case a.Kind == Move && a.ChangesManifest(controlplane.Etcd):
		e |= effect.StopsEtcd
	case a.interrupts(controlplane.Etcd):
		e |= effect.RestartsEtcd
	}
	if a.interrupts(controlplane.APIServer) {
		e |= effect.StopsAPIServer
	}
	return e
}

// interrupts reports whether the action ends the container of a static pod.
func (a Action) interrupts(component string) bool {
	return a.ChangesManifest(component) || a.Kind == RestartPod && slices.Contains(strings.Split(a.Name, "|"), component)
}
