package action

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
)

// effects has what each kind does, whatever its object is. The kubelet starts every pod that can run again, so most
// kinds let it start etcd.
var effects = map[Kind]fixeffect.Effect{
	MoveAside:   fixeffect.LetsEtcdStart,
	Move:        fixeffect.None,
	Edit:        fixeffect.LetsEtcdStart,
	Copy:        fixeffect.LetsEtcdStart,
	Issue:       fixeffect.LetsEtcdStart,
	SwapOff:     fixeffect.LetsEtcdStart,
	StartUnit:   fixeffect.LetsEtcdStart,
	MoveState:   fixeffect.LetsEtcdStart | fixeffect.RestartsEtcd | fixeffect.StopsAPIServer,
	CopyImage:   fixeffect.LetsEtcdStart,
	RestartPod:  fixeffect.None,
	RestartUnit: fixeffect.LetsEtcdStart,
	Patch:       fixeffect.LetsEtcdStart,
	SetAccess:   fixeffect.LetsEtcdStart,
	OwnTree:     fixeffect.LetsEtcdStart,
	Unregister:  fixeffect.None,
	DeleteLogs:  fixeffect.LetsEtcdStart,
	ReloadUnit:  fixeffect.LetsEtcdStart,
	RestartEtcd: fixeffect.LetsEtcdStart | fixeffect.RestartsEtcd,
}

// Effects returns what the action does to etcd and the API server on its node.
func (a Action) Effects() fixeffect.Effect {
	e := effects[a.Kind]
	switch {
	case a.Kind == Move && a.ChangesManifest(controlplane.Etcd):
		e |= fixeffect.StopsEtcd
	case a.interrupts(controlplane.Etcd):
		e |= fixeffect.RestartsEtcd
	}
	if a.interrupts(controlplane.APIServer) {
		e |= fixeffect.StopsAPIServer
	}
	return e
}

// interrupts reports whether the action ends the container of a static pod.
func (a Action) interrupts(component string) bool {
	return a.ChangesManifest(component) || a.Kind == RestartPod && slices.Contains(strings.Split(a.Name, "|"), component)
}
