//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	core "k8s.io/api/core/v1"
)

// operators does what those of OpenShift do. Every pass begins by reading objects, so nothing happens
// without an API server, and a restore takes it back in time.
type operators struct {
	*objects
	nodes     machineList
	installer *masterInstaller
	etcd      []*clientv3.Client // by node
	cancel    context.CancelFunc
	loops     sync.WaitGroup
	log       *os.File
	rotate    atomic.Int64 // the number of the key that RotateKeys waits for
	unended   sync.Map     // the manifests whose installer has failed, and is to run again

	mu     sync.Mutex
	passes map[string]pass // the last of each loop
}

// pass is one look of a loop, with what was left to do after it.
type pass struct {
	began time.Time
	left  error
}

// How long a loop rests. Everything shares a few cores.
const (
	busyRest = 300 * time.Millisecond
	idleRest = time.Second
)

// operate starts the operators, which the kit owns, and waits until they have nothing to do.
func (s *OpenShift) operate(ctx context.Context) (err error) {
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	o := &operators{objects: &objects{api: s.api()}, nodes: s.nodes, installer: s.installer, cancel: cancel, passes: map[string]pass{}}
	s.running.Store(o)
	if o.log, err = os.Create(s.operatorLog()); err != nil {
		return err
	}
	for _, n := range s.nodes {
		c, err := s.members.client(n)
		if err != nil {
			return err
		}
		o.etcd = append(o.etcd, c)
	}
	for _, p := range operands {
		o.loop(life, p.name, func() error { return o.reconcile(life, p) })
	}
	missed := make([]int, len(s.nodes))
	o.loop(life, "nodes", func() error { return o.tendNodes(life, missed) })
	return s.RolledOut(ctx)
}

// dismiss ends the operators of a place, if it has any.
func (k *Kit) dismiss(p place) {
	o := k.operators[p].Swap(nil)
	if o == nil {
		return
	}
	o.cancel()
	o.loops.Wait()
	o.api.Close()
	for _, c := range o.etcd {
		_ = c.Close() // It only tells that it was cancelled.
	}
	_ = o.log.Close()
}

func (o *operators) loop(ctx context.Context, name string, look func() error) {
	o.note(name, pass{left: errors.New("starting")})
	o.loops.Go(func() {
		for ctx.Err() == nil {
			began, rest := time.Now(), idleRest
			left := look()
			o.note(name, pass{began, left})
			if errors.Is(left, errRolling) {
				rest = busyRest
			}
			select {
			case <-ctx.Done():
			case <-time.After(rest):
			}
		}
	})
}

func (o *operators) note(name string, now pass) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if fmt.Sprint(now.left) != fmt.Sprint(o.passes[name].left) {
		o.say("%s: left to do: %v", name, now.left)
	}
	o.passes[name] = now
}

func (o *operators) say(format string, args ...any) {
	fmt.Fprintln(o.log, time.Now().Format("15:04:05.0"), fmt.Sprintf(format, args...))
}

func (s *OpenShift) operatorLog() string { return filepath.Join(s.place.dir(), "operators.log") }

// OperatorLog tells what the operators of OpenShift have done and waited for since the last Reset.
func (s *OpenShift) OperatorLog() string {
	text, _ := os.ReadFile(s.operatorLog()) // There is none before they have started.
	return string(text)
}

var errNoOperators = errors.New("the operators do not run")

// RolledOut waits until the operators of OpenShift have seen all that was changed before, and have
// nothing left to do: all pods run at their latest revisions, and every master is a voting member.
func (s *OpenShift) RolledOut(ctx context.Context) error {
	o, asked := s.running.Load(), time.Now()
	if o == nil {
		return errNoOperators
	}
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	return until(ctx, func() error {
		o.mu.Lock()
		defer o.mu.Unlock()
		var errs []error
		for _, name := range slices.Sorted(maps.Keys(o.passes)) {
			if p := o.passes[name]; p.left != nil {
				errs = append(errs, fmt.Errorf("the operator of %s: %w", name, p.left))
			} else if p.began.Before(asked) {
				errs = append(errs, fmt.Errorf("the operator of %s has not looked again", name))
			}
		}
		return errors.Join(errs...)
	})
}

// masters are the machines that have a Node, with those Nodes.
func (o *operators) masters(ctx context.Context) ([]*node, []core.Node, error) {
	var list core.NodeList
	if err := o.get(ctx, "/api/v1/nodes", &list); err != nil {
		return nil, nil, err
	}
	var masters []*node
	var known []core.Node
	for _, item := range list.Items {
		if n, err := o.installer.machines.named(item.Name); err == nil {
			masters, known = append(masters, n), append(known, item)
		}
	}
	return masters, known, nil
}

// takesPods reports whether a kubelet is within reach: a real installer is a pod.
func (n *node) takesPods(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	conn, err := n.place.dial(ctx, net.JoinHostPort(n.address, "10248"))
	return err == nil && conn.Close() == nil
}

const (
	ovnNamespace = "openshift-ovn-kubernetes"
	ovnDir       = "/var/lib/ovn-ic/etc"
	masterRole   = "node-role.kubernetes.io/master"
	// missedLooks is how often a kubelet may be silent before its Node is no longer Ready.
	missedLooks = 5
)

// tendNodes does the little of a controller manager that shows in a repair.
func (o *operators) tendNodes(ctx context.Context, missed []int) error {
	masters, known, err := o.masters(ctx)
	if err != nil {
		return err
	}
	var pods core.PodList
	if err := o.get(ctx, "/api/v1/pods?labelSelector=app+in+(guard,ovnkube-node)", &pods); err != nil {
		return err
	}
	var errs []error
	for i, n := range masters {
		path := "/api/v1/nodes/" + n.name
		if _, labelled := known[i].Labels[masterRole]; !labelled {
			errs = append(errs, o.patch(ctx, path, object{"metadata": object{"labels": object{masterRole: "", "node-role.kubernetes.io/control-plane": ""}}}))
		}
		if missed[n.index]++; n.takesPods(ctx) {
			missed[n.index] = 0
		}
		if !slices.ContainsFunc(known[i].Status.Conditions, func(c core.NodeCondition) bool {
			return c.Type == core.NodeReady && c.Status == core.ConditionTrue
		}) {
			errs = append(errs, fmt.Errorf("%s is not Ready", n.name))
		} else if missed[n.index] >= missedLooks {
			unknown := []condition{{"Ready", "Unknown", "NodeStatusUnknown", "The kubelet is silent."}}
			errs = append(errs, o.patch(ctx, path+"/status", object{"status": object{"conditions": unknown}}))
		}
		errs = append(errs, o.tendPods(ctx, n, pods.Items))
	}
	for _, pod := range pods.Items {
		if !slices.ContainsFunc(masters, func(n *node) bool { return n.name == pod.Spec.NodeName }) {
			errs = append(errs, o.evict(ctx, pod.Spec.NodeName))
		}
	}
	return errors.Join(errs...)
}

// evict deletes the pods of a Node that is gone.
func (o *operators) evict(ctx context.Context, name string) error {
	var pods core.PodList
	err := o.get(ctx, "/api/v1/pods?fieldSelector=spec.nodeName="+name, &pods)
	for _, pod := range pods.Items {
		err = errors.Join(err, o.ask(ctx, http.MethodDelete, "/api/v1/namespaces/"+pod.Namespace+"/pods/"+pod.Name+"?gracePeriodSeconds=0", nil, nil))
	}
	return err
}

// tendPods gives a master its guard, and its pod of OVN, which makes the databases that it misses.
func (o *operators) tendPods(ctx context.Context, n *node, there []core.Pod) error {
	image := o.installer.options.image("hyperkube")
	guard, ovn := newPod(etcdOperand.namespace(), "etcd-guard-"+n.name, "guard"), newPod(ovnNamespace, "", "ovnkube-node")
	guard.Spec.Containers = []core.Container{container("guard", image, idle, nil)}
	ovn.GenerateName = "ovnkube-node-"
	ovn.Spec.Containers = []core.Container{container("ovnkube-controller", image,
		`for db in /etc/ovn/ovn{nb,sb}_db.db; do [ -f $db ] || echo rebuilt >$db; done; `+idle, nil, volume(ovn, "etc-ovn", ovnDir, "/etc/ovn"))}
	var errs []error
	for _, pod := range []*core.Pod{guard, ovn} {
		pod.Spec.NodeName = n.name
		i := slices.IndexFunc(there, func(p core.Pod) bool { return p.Namespace == pod.Namespace && p.Spec.NodeName == n.name })
		if i < 0 {
			errs = append(errs, o.create(ctx, "/api/v1/namespaces/"+pod.Namespace+"/pods", pod))
		}
		if i < 0 || there[i].DeletionTimestamp != nil || there[i].Status.Phase != core.PodRunning {
			errs = append(errs, fmt.Errorf("%s does not run on %s", pod.Labels["app"], n.name))
		}
	}
	return errors.Join(errs...)
}
