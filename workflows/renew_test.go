package workflows

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// withKubernetesCerts gives each node a control plane with one certificate of each kind.
func withKubernetesCerts(f *etcdops.Facts, until time.Time) {
	for i := range f.Nodes {
		f.Nodes[i].Host.Kubeadm, f.Nodes[i].Readyz = "/usr/bin/kubeadm", nodeops.ReadyzFacts{Asked: true, OK: true}
		n := controlplane.Node{Name: f.Nodes[i].Node, HasCAKey: true, Certs: []controlplane.Cert{
			{Path: "/etc/kubernetes/pki/ca.crt", NotBefore: until.AddDate(-1, 0, 0), NotAfter: until.AddDate(9, 0, 0)},
			{Path: "/etc/kubernetes/kubelet.conf"},
		}}
		for path, subject := range map[string]string{
			"/etc/kubernetes/pki/apiserver-kubelet-client.crt": "kube-apiserver-kubelet-client",
			"/etc/kubernetes/scheduler.conf":                   "system:kube-scheduler",
			"/etc/kubernetes/admin.conf":                       "kubernetes-admin",
			"/root/.kube/config":                               "kubernetes-admin",
			"/var/lib/kubelet/pki/kubelet-client-current.pem":  "system:node:" + n.Name,
		} {
			n.Certs = append(n.Certs, controlplane.Cert{Path: path, Subject: subject, NotBefore: until.AddDate(-1, 0, 0), NotAfter: until})
		}
		for _, name := range controlPlane() {
			n.Manifests = append(n.Manifests, controlplane.Manifest{Path: "/etc/kubernetes/manifests/" + name + ".yaml"})
		}
		f.ControlPlane.Nodes = append(f.ControlPlane.Nodes, n)
	}
}

func kubernetesDueIn(left time.Duration) (etcdops.Facts, etcdops.Verdict) {
	f, v := factsOf(3)
	inPods(&f)
	withKubeadmCerts(&f, f.CollectedAt.AddDate(1, 0, 0))
	withKubernetesCerts(&f, f.CollectedAt.Add(left))
	return f, v
}

func TestGoldenRenewalOfKubernetes(t *testing.T) {
	f, v := kubernetesDueIn(7 * 24 * time.Hour)
	p := mustBuild(t, noSite{}, f, v, renewOf("master-1", "master-2"))
	compareGolden(t, "pods-renew-kubernetes", planText(p))
	compareGolden(t, "pods-renew-kubernetes-rollback", planText(rollbackOf(t, f, v, p)))
}

func TestFixListAndPlanAgreeOnRenewalTime(t *testing.T) {
	f, v := kubernetesDueIn(-time.Hour)
	plan := mustBuild(t, noSite{}, f, v, renewOf("master-1", "master-2"))
	if got := Takes(nodeops.ProcedureRenew, f, 2); got != time.Duration(plan.Estimate)*time.Second || got <= Estimate(nodeops.ProcedureRenew, 2) {
		t.Errorf("the list of fixes estimates %s, the plan %ds", got, plan.Estimate)
	}
}

func TestRenewalNamesWhatItCannotReach(t *testing.T) {
	f, v := kubernetesDueIn(-time.Hour)
	o := opened(t, mustBuild(t, noSite{}, f, v, renewOf("master-1", "master-2")))
	var ids []string
	for _, m := range o.OtherCerts() {
		ids = append(ids, m.ID)
		for _, lang := range msg.Languages {
			if text := msg.New(lang).S(m); strings.Contains(text, "<no value>") {
				t.Errorf("%s: %s", lang, text)
			}
		}
	}
	if !slices.Equal(ids, []string{"kubecerts.todo.kubeconfig", "kubecerts.todo.workers"}) || len(o.OtherCertCommands()) > 0 {
		t.Errorf("left to do: %v, %v", ids, o.OtherCertCommands())
	}
}

// A run that is resumed from another machine has facts that any node may have written.
func TestRenewalTakesNoPathFromTheFacts(t *testing.T) {
	f, v := kubernetesDueIn(-time.Hour)
	for i, c := range f.ControlPlane.Nodes[0].Certs {
		f.ControlPlane.Nodes[0].Certs[i].Path = "/planted" + c.Path
	}
	if text := planText(mustBuild(t, noSite{}, f, v, renewOf("master-1"))); strings.Contains(text, "/planted") || !strings.Contains(text, "admin.conf") {
		t.Error(text)
	}
}
