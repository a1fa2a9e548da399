package workflows

import (
	"path/filepath"
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/postrestore"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/renew"
)

// Under OpenShift operators own manifests, certificates and membership, and undo what others do to them. So a run
// stops etcd and moves data as everywhere, and asks the operators for the rest (docs/incident/openshift.md).

// LeftOnOpenShift is what a run that has ended well there leaves to people.
func (o Opened) LeftOnOpenShift() []msg.Msg {
	in := o.input()
	if !in.Operated() {
		return nil
	}
	switch o.Request.Procedure {
	case nodeops.ProcedureBackup, nodeops.ProcedureEncrypt, nodeops.ProcedureDecrypt:
		return []msg.Msg{o.Afterwards}
	case nodeops.ProcedureRestore:
		left := []msg.Msg{msg.M("openshift.todo.caches"), msg.M("openshift.todo.volumes")}
		if in.RenewsNodes() && slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.OpenShift.OVN == nodeops.OVNEachNode }) {
			left = append(left, msg.M("openshift.todo.ovn"))
		}
		return left
	default:
		return nil
	}
}

// FollowUp returns what is left after the run, by the facts after it. It is zero after other procedures, and has only
// the backup where a postrestore cannot run.
func (o Opened) FollowUp(f etcdops.Facts, v etcdops.Verdict) postrestore.FollowUp {
	procedure := o.Request.Procedure
	restored := procedure == nodeops.ProcedureRestore || procedure == nodeops.ProcedureSalvage || procedure == nodeops.ProcedureRebuild
	var left postrestore.FollowUp
	if restored {
		left.NeedsBackup, left.LastBackup = true, FindLastBackup(append(v.PotentialLoss.ListSnapshots(f), o.Before.Facts.Snapshots()...))
	}
	if !restored && procedure != nodeops.ProcedurePostRestore || !postrestore.IsPossible(f, v) {
		return left
	}
	kubelets := postrestore.FindKubelets(f)
	left.Offered = restored
	left.Stale = slices.DeleteFunc(query.StaleNodes(f), func(name string) bool { return !postrestore.IsKubeNodeName(name) })
	left.Workers = lists.Without(query.HeartbeatNames(f.Kubernetes.Nodes), slices.Concat(query.KubeNames(f, kubelets), left.Stale))
	if restored {
		left.ControlPlanes, left.Kubelets = postrestore.FindOldControlPlanes(f), kubelets
		return left
	}
	before := o.Before.Facts
	for _, n := range query.Nodes(f, kubelets) {
		_, was := query.KubeName(before, n)
		if name, is := query.KubeName(f, n); is && !was && len(before.Kubernetes.Nodes) > 0 && n.APIServer == nodeops.APIServerPod {
			left.Unmarked = append(left.Unmarked, name)
		}
	}
	return left
}

// SavedNodes returns the Node objects that a run has saved.
func (o Opened) SavedNodes(state engine.State) []postrestore.SavedNode {
	var saved []postrestore.SavedNode
	for _, stage := range o.Stages {
		for _, step := range stage.Steps {
			if kind, name := planning.About(step.ID); kind == postrestore.StepSaveNode && state.Step(step.ID).Status.Finished() {
				saved = append(saved, postrestore.SavedNode{Name: name, Node: step.Node, Path: postrestore.LocateSavedNode(o.input(), step.Node, name)})
			}
		}
	}
	return saved
}

// RevisionJump returns the revision of the snapshot that a run restored, and the one with which the cluster began. Both
// are 0 if it restored none.
func (o Opened) RevisionJump(values map[string]string) (from, to int64) {
	in := o.input()
	nodes := in.Targets()
	if !in.Replaces() || len(nodes) == 0 {
		return 0, 0
	}
	to, err := o.RestoredRevision(values, nodes[0])
	if err != nil {
		return 0, 0
	}
	return to - in.RevisionBump(in.Node(nodes[0])), to
}

// OldAddressesLeft tells after a run that gave members new addresses in which files of kubeadm
// the old ones may still be.
func (o Opened) OldAddressesLeft() []msg.Msg {
	in := o.input()
	var left []msg.Msg
	for _, m := range in.Moves() {
		if in.Node(m.Node).Platform.Traits().MakesCerts && m.New != "" {
			left = append(left, msg.M("readdress.todo.kubeadm", "node", m.Node, "old", m.Old, "line", "grep -rlF "+m.Old+" /etc/kubernetes /var/lib/kubelet/kubeadm-flags.env"))
		}
	}
	return left
}

// DescribeSavedEdits says where the objects are that only the replaced member had. dir is the run's directory.
func (o Opened) DescribeSavedEdits(dir string, state engine.State) (todo []msg.Msg) {
	if n, _ := strconv.Atoi(state.Values[member.SlotEditsSaved]); n > 0 {
		file := filepath.Join(dir, member.EditsFile)
		todo = append(todo, msg.M("rejoin.edits.saved", "node", o.Request.Nodes, "n", n, "quoted", remote.Quote(file)))
	}
	if n, _ := strconv.Atoi(state.Values[member.SlotEditsSkipped]); n > 0 {
		todo = append(todo, msg.M("rejoin.edits.skipped", "keys", remote.OneLine(state.Values[member.SlotEditsNamed]), "n", n))
	}
	return todo
}

// OtherCerts says after a renewal on kubeadm which certificates are left: the copies of those that it renewed, or all
// those of Kubernetes if it did not check them.
func (o Opened) OtherCerts() []msg.Msg {
	if nodes := o.kubeadmRenewed(); len(nodes) > 0 {
		return []msg.Msg{msg.M("advice.todo.certs", "nodes", nodes)}
	}
	return renew.ListKubeCertsLeft(planning.NewInput(o.Before, o.Request))
}

// OtherCertCommands returns the commands for OtherCerts, node by node.
func (o Opened) OtherCertCommands() []etcdops.FixCommand {
	var commands []etcdops.FixCommand
	for _, node := range o.kubeadmRenewed() {
		for _, line := range []string{
			"kubeadm certs renew all --kubeconfig /dev/null", // kubeadm then waits for no API server.
			restartCommand(nodeops.APIServerPod, controlPlane()...),
			"test ! -f ~/.kube/config || cp --backup=numbered /etc/kubernetes/admin.conf ~/.kube/config",
		} {
			commands = append(commands, etcdops.FixCommand{Node: node, Line: line})
		}
	}
	return commands
}

// kubeadmRenewed returns the nodes of a renewal whose other certificates are kubeadm's, unless it checked them.
func (o Opened) kubeadmRenewed() []string {
	if o.Request.Procedure != nodeops.ProcedureRenew || renew.FindDueKubeCerts(planning.NewInput(o.Before, o.Request)).Checked {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.Request.Nodes), func(node string) bool {
		// A certificate that was only missing or wrong says nothing about the age of the others.
		n := query.Node(o.Before.Facts, node)
		onlyReissued := len(o.Before.Facts.DueCerts(n)) == 0 && !pki.PlanRepair(o.Before.Facts, o.Request.Nodes).IsEmpty()
		return !n.Platform.Traits().MakesCerts || onlyReissued
	})
}

// An API server may list etcd's members one by one: kubespray writes it so, and kubeadm where
// etcd has machines of its own. Nobody tells it of a change. So a run after which etcd is to be
// found elsewhere changes these lists too, where the API server is a static pod. Of all others
// the report says what to change (APIServersLeft).

// APIServersLeft tells after a run who still looks for etcd where it was, with the setting that
// each needs: API servers that are no static pods, or on machines that novatui does not know.
// Then what would bring the old settings back.
func (o Opened) APIServersLeft(f etcdops.Facts) []msg.Msg {
	in, r := o.input(), o.Request
	api := draft.EndpointList{In: in}
	if r.Procedure == nodeops.ProcedureJoin {
		like, _ := in.ChooseJoinHelper(r.Nodes[0])
		in.AssumeSetUp(r.Nodes[0], like)
	}
	told := api.APIsToUpdate()
	if len(f.Nodes) == 0 { // nobody has looked since
		f = o.Before.Facts
		f.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return slices.Contains(told, n.Node) })
	}
	var left []msg.Msg
	for _, n := range f.Nodes {
		if slices.Equal(n.APIEtcd, api.Edit(in.Node(n.Node).APIEtcd)) {
			continue // It is up to date, even if it has an address that was another node's.
		}
		if now := api.Edit(n.APIEtcd); !slices.Equal(now, n.APIEtcd) && !slices.Contains(in.Gone(), n.Node) {
			left = append(left, msg.M("servers.todo.list", "node", n.Node, "setting", nodeops.APIEtcdSetting(now)))
		}
	}
	left = append(left, api.APIElsewhere(f)...)
	switch {
	case r.Procedure == nodeops.ProcedureJoin && !o.Afterwards.Zero():
		left = append(left, o.Afterwards)
	case len(told)+len(left) > 0:
		left = append(left, msg.M("servers.todo.source"))
	}
	return left
}
