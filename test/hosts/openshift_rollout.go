//go:build e2e && linux

package hosts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// inputs are what a revision is made of. When they change there is a new one.
type inputs struct {
	Reason    string          `json:"reason"`
	Masters   []string        `json:"masters"`
	Members   []string        `json:"members"` // the ids of those that vote
	Endpoints string          `json:"endpoints"`
	Secrets   []string        `json:"secrets"` // their uids
	Keys      []encryptionKey `json:"keys"`    // the first one writes
}

type nodeStatus struct {
	Name    string `json:"nodeName"`
	Current int    `json:"currentRevision"`
	Target  int    `json:"targetRevision,omitempty"`
	// Installed is the revision whose installer has run. OpenShift has pods to tell that.
	Installed int `json:"standInInstalled,omitempty"`
}

// operatorStatus also holds what the real operators keep in config maps and secrets.
type operatorStatus struct {
	Latest     int          `json:"latestAvailableRevision"`
	Nodes      []nodeStatus `json:"nodeStatuses"`
	Conditions []condition  `json:"conditions"`
	Inputs     inputs       `json:"standInInputs"`
	Migrated   int          `json:"standInMigrated"` // the key with which everything is written
}

func (s *operatorStatus) atLatest() bool {
	return !slices.ContainsFunc(s.Nodes, func(n nodeStatus) bool { return n.Current != s.Latest })
}

type operatorObject struct {
	Metadata struct{ ResourceVersion string }
	Spec     struct {
		ManagementState, ForceRedeploymentReason string
		UnsupportedConfigOverrides               object
		Encryption                               struct{ Type string }
	}
	Status operatorStatus
}

// rollout is one pass of the operator of one static pod.
type rollout struct {
	*operators
	operatorObject
	p       operand
	masters []*node
	well    []bool // by node: its pod does its work
	wanted  inputs
	certs   pairs
	held    bool  // by the rule of three
	atOnce  bool  // all masters may be down together
	left    error // what is unfinished beside the revisions
}

var errRolling = errors.New("rolling out")

// reconcile takes one step, and tells what is left to do.
func (o *operators) reconcile(ctx context.Context, p operand) (err error) {
	r := &rollout{operators: o, p: p, well: make([]bool, len(o.nodes))}
	if err := o.get(ctx, operatorPath(p.kind), &r.operatorObject); err != nil {
		return err
	}
	if r.masters, _, err = o.masters(ctx); err != nil {
		return err
	}
	before := fmt.Sprint(r.Status)
	r.wanted.Reason, r.Status.Conditions = r.Spec.ForceRedeploymentReason, nil
	if err := r.observe(ctx); err != nil {
		return err
	}
	r.revise()
	due := r.advance(ctx)
	if err := r.report(ctx); err != nil {
		return err
	}
	// The status comes first, because an installer may take the API away.
	if fmt.Sprint(r.Status) != before {
		err := o.patch(ctx, operatorPath(p.kind)+"/status", object{"metadata": object{"resourceVersion": r.Metadata.ResourceVersion}, "status": r.Status})
		if err != nil {
			return err
		}
	}
	if err := on(due, func(n *node) error { return r.install(ctx, n) }); err != nil {
		return err
	}
	if !r.Status.atLatest() {
		return errors.Join(fmt.Errorf("%w revision %d: %v", errRolling, r.Status.Latest, r.Status.Nodes), r.left)
	}
	return r.left
}

func (r *rollout) observe(ctx context.Context) error {
	if r.p == etcdOperand {
		return r.observeEtcd(ctx)
	}
	_ = on(r.masters, func(n *node) error { // What fails is not well.
		r.well[n.index] = r.hasManifest(n) && n.takesPods(ctx)
		if r.p == apiOperand && r.well[n.index] {
			code, _, _ := r.send(ctx, n, http.MethodGet, "/readyz", nil)
			r.well[n.index] = code == http.StatusOK
		}
		return nil
	})
	if r.p == apiOperand {
		return r.observeEncryption(ctx)
	}
	return nil
}

func (r *rollout) hasManifest(n *node) bool {
	_, err := os.Stat(n.path(r.p.manifest()))
	return err == nil
}

// revise makes a revision where one is due, and keeps one status for each of the masters, in their order.
func (r *rollout) revise() {
	s, installed := &r.Status, 0
	switch {
	case s.Latest == 0:
		s.Latest, s.Inputs, installed = firstRevision, r.wanted, firstRevision
	case reflect.DeepEqual(s.Inputs, r.wanted):
	case r.held:
		r.left = errors.Join(r.left, errors.New("the quorum guard holds a revision back"))
	default:
		s.Latest, s.Inputs = s.Latest+1, r.wanted
	}
	former := s.Nodes
	s.Nodes = nil
	for _, n := range r.masters {
		status := nodeStatus{Name: n.name, Current: installed}
		if i := slices.IndexFunc(former, func(f nodeStatus) bool { return f.Name == n.name }); i >= 0 {
			status = former[i]
		}
		s.Nodes = append(s.Nodes, status)
	}
}

// advance notes who has arrived, and gives the masters on which an installer is to run now.
func (r *rollout) advance(ctx context.Context) (due []*node) {
	if r.Spec.ManagementState == "Unmanaged" {
		return nil
	}
	s := &r.Status
	for i, n := range r.masters {
		if at := &s.Nodes[i]; at.Target != 0 && at.Installed == at.Target && r.well[n.index] && r.runs(ctx, n, "revision="+strconv.Itoa(at.Target)) {
			*at = nodeStatus{Name: n.name, Current: at.Target}
		}
	}
	next := r.next(ctx)
	for i, n := range r.masters {
		at := &s.Nodes[i]
		if at.Current == s.Latest || i != next && !r.atOnce {
			continue
		}
		at.Target = s.Latest
		if _, again := r.unended.Load(n.path(r.p.manifest())); (again || at.Installed != at.Target) && n.takesPods(ctx) {
			at.Installed, due = at.Target, append(due, n)
		}
	}
	return due
}

// next is the master whose turn it is. No pod that works is touched while another does not, so
// one that is off holds everything up.
func (r *rollout) next(ctx context.Context) int {
	s := &r.Status
	if i := slices.IndexFunc(s.Nodes, func(n nodeStatus) bool { return n.Target != 0 }); i >= 0 || s.atLatest() {
		return i
	}
	ranks := make([]int, len(r.masters))
	for i, n := range r.masters {
		switch {
		case r.well[n.index]:
			ranks[i] = s.Nodes[i].Current
		case s.Nodes[i].Current == s.Latest || !n.takesPods(ctx):
			ranks[i] = -1
		case r.hasManifest(n):
			ranks[i] = -2
		default:
			ranks[i] = -3
		}
	}
	return slices.Index(ranks, slices.Min(ranks))
}

// runs reports whether the main container runs on a master, in a pod with a label.
func (r *rollout) runs(ctx context.Context, n *node, label string) bool {
	out, err := n.sh(ctx, `for pod in $(crictl pods -q --state ready --label "app=$1" --label "$2"); do
	crictl ps -q --pod "$pod" --label "io.kubernetes.container.name=$3"
done`, r.p.app, label, r.p.name)
	return err == nil && strings.TrimSpace(out) != ""
}

// install replaces whatever manifest a master has, or has not, by that of the latest revision.
func (r *rollout) install(ctx context.Context, n *node) error {
	s, manifest := r.Status, r.p.manifest()
	r.say("%s: installing revision %d on %s", r.p.name, s.Latest, n.name)
	r.unended.Store(n.path(manifest), true)
	l := layer{dir: n.path("")}
	l.do(func() error {
		_, err := n.sh(ctx, embedded("retire"), manifest, "/var/log/pods/"+r.p.namespace()+"_"+r.p.pod+"-"+n.name)
		return err
	})
	r.installer.layRevision(&l, n, r.p, s.Latest, s.Inputs, r.certs)
	l.encode(manifest, json.Marshal, r.installer.staticPod(n, r.p, s.Latest, s.Inputs))
	if l.err != nil {
		return fmt.Errorf("installing on %s: %w", n.name, l.err)
	}
	r.unended.Delete(n.path(manifest))
	return nil
}

// report sets the conditions of the operator's object and of its ClusterOperator.
func (r *rollout) report(ctx context.Context) error {
	s, arrived := &r.Status, 0
	degraded := newCondition("Degraded", false, "AsExpected", "")
	for i, n := range r.masters {
		if s.Nodes[i].Current == s.Latest {
			arrived++
		}
		if !r.well[n.index] && s.Nodes[i].Installed == 0 {
			degraded = newCondition("Degraded", true, "StaticPods_Error", r.p.name+" does not work on "+n.name)
			r.left = errors.Join(r.left, errors.New(degraded.Message))
		}
	}
	message := fmt.Sprintf("%d nodes are at revision %d", arrived, s.Latest)
	own, whole := "", "NodeInstaller"
	if s.atLatest() {
		own, whole = "AllNodesAtLatestRevision", "AsExpected"
	}
	s.Conditions = append(s.Conditions, newCondition("NodeInstallerProgressing", !s.atLatest(), own, message))
	return r.setConditions(ctx, collection(configGroup, "ClusterOperator")+"/"+r.p.name, degraded,
		newCondition("Progressing", !s.atLatest(), whole, message), newCondition("Available", slices.Contains(r.well, true), "AsExpected", ""))
}
