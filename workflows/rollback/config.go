package rollback

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/renew"
	"github.com/novatui/novatui/workflows/stepkit"
)

// revertEnv puts the env file back as it was, byte for byte; the one that the run
// wrote stays beside it.
func (sb Steps) revertEnv(node string) engine.Step {
	h := sb.Host(node)
	back, err := h.Settings().Back(sb.In.Undone.Request.Tag, sb.In.Request.Tag)
	sums, sumsErr := h.FileSHA256(h.Settings().File())
	sums.Quiet = true
	was := sb.In.Node(node).Env.SHA256
	if h.Settings().FirstStartOnly() {
		was = "" // there was no such file
	}
	asBefore := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		found, err := stepkit.RunAndParse(ctx, x, node, sums, nodeops.ParseSums, "inspecting the env file on")
		return stepkit.DoneIf(found[h.Settings().File()].SHA256 == was, err)
	}
	return engine.Step{
		ID: planning.StepID("env-back", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.env-back.title", "path", h.Settings().File()), Why: msg.M("step.env-back.why"), IfItFails: msg.M("step.env.fail"),
		Commands: []engine.NodeCommand{sb.On(node, back, err)},
		Checks:   []engine.NodeCommand{sb.On(node, sums, sumsErr)},
		Guards:   sb.Guards(EnvOurs(sb.In), sb.In.RequireIdentity([]string{node})),
		Probe:    asBefore,
	}
}

// revertPeerURLs gives a member the peer URLs that it had before the run.
func (sb Steps) revertPeerURLs(node string) engine.Step {
	m, _ := sb.In.Facts.MemberOf(node)
	helper, _ := sb.In.ChooseHelper(sb.In.Undone.Targets()...)
	return stepkit.Member(sb).SetPeerURLs("address-back", helper, node, m, m.PeerURLs)
}

// revertKubeAddresses puts the old addresses back into the files of Kubernetes.
func (sb Steps) revertKubeAddresses(node string) engine.Step {
	var back []etcdconf.Move
	for _, m := range sb.In.Facts.Moves() {
		if slices.Contains(sb.In.Undone.Targets(), m.Node) {
			back = append(back, etcdconf.Move{Node: m.Node, Old: m.New, New: m.Old})
		}
	}
	set, check, err := sb.Host(node).Plane().RevertAddresses(back, sb.In.Undone.Request.Tag, sb.In.Request.Tag)
	return stepkit.Config(sb).WriteKubeAddress("kube-back", sb.On(node, set, err), sb.On(node, check, nil))
}

// revertAddressCerts puts the certificates back that a run has replaced because of new addresses.
func (sb Steps) revertAddressCerts() []engine.Step {
	if sb.In.Undone.Request.Procedure == nodeops.ProcedureRenew {
		return nil // revertRenewedCert does it
	}
	var steps []engine.Step
	for _, node := range sb.In.Undone.Targets() {
		for _, c := range query.MismatchedCerts(sb.In.Node(node)) {
			if sb.In.Undone.HasBegun(planning.CertKind(c.Use), node) {
				steps = append(steps, sb.revertAddressCert(node, c))
			}
		}
	}
	return steps
}

func (sb Steps) revertAddressCert(node string, c nodeops.CertFacts) engine.Step {
	h := sb.Host(node)
	spec, _ := h.Certs().Of(c.Use)
	back, err := h.FileBack(c.Path, sb.In.Undone.Request.Tag, sb.In.Request.Tag)
	show, showErr := h.Certs().Show(spec)
	show.Quiet = true
	return engine.Step{
		ID: planning.StepID(planning.StepKind("cert-back-"+c.Use), node), Node: node, Effect: remote.Change,
		Title: msg.M("step.address-cert-back.title", "path", c.Path, "node", node), Why: msg.M("step.address-cert-back.why"), IfItFails: msg.M("step.env.fail"),
		Commands: []engine.NodeCommand{sb.On(node, back, err)},
		Checks:   []engine.NodeCommand{sb.On(node, show, showErr)},
		Guards:   sb.GuardIdentity(node),
		Probe: stepkit.ProbeCert(node, spec, show, func(now nodeops.CertFacts) bool {
			return now.NotAfter.Equal(c.NotAfter) && slices.Equal(now.SANs, c.SANs)
		}),
	}
}

// revertRenewedCert puts a certificate back that a run had replaced, with its key where kubeadm had made
// a new one.
func (sb Steps) revertRenewedCert(r query.Renewal) engine.Step {
	if r.Reissued {
		return renew.ReissueSteps(sb).Revert(r.Node, r.Spec.Use, r.Spec.Path, r.Spec.Key)
	}
	h, run := sb.Host(r.Node), sb.In.Undone.Request.Tag
	show, err := h.Certs().Show(r.Spec)
	s := engine.Step{
		ID: planning.StepID(planning.StepKind("cert-back-"+r.Spec.Use), r.Node), Node: r.Node, Effect: remote.Change,
		Title: msg.M("step.cert-back.title", "path", r.Spec.Path, "node", r.Node), Why: msg.M("step.cert-back.why"), IfItFails: msg.M("step.cert.fail"),
		Checks: []engine.NodeCommand{sb.On(r.Node, stepkit.Quiet(show), err)},
		Guards: sb.Guards(renew.OldCertsValid(sb.In), sb.In.RequireIdentity([]string{r.Node})),
		Probe: stepkit.ProbeCert(r.Node, r.Spec, stepkit.Quiet(show), func(c nodeops.CertFacts) bool {
			return c.NotAfter.Equal(r.Spec.After) && c.KeyMatches != nil && *c.KeyMatches
		}),
	}
	files := []string{r.Spec.Path}
	if r.Phase != "" {
		files = append(files, r.Spec.Key)
	}
	for _, file := range files {
		back, err := h.FileBack(file, run, sb.In.Request.Tag)
		s.Commands = append(s.Commands, sb.On(r.Node, back, err))
	}
	return s
}

// revertEndpoints puts the manifest of an API server back as it was before the run.
func (sb Steps) revertEndpoints(node string) engine.Step {
	u, was := sb.In.Undone, sb.In.Node(node).APIEtcd
	back, err := sb.Host(node).Plane().EtcdBack(u.Request.Tag, sb.In.Request.Tag)
	return draft.EndpointSteps(sb).APIListStep("api-etcd-back", node, sb.On(node, back, err), draft.EndpointList{In: u.Input()}.Edit(was), was)
}

// revertKubernetesCerts adds the stages that put the old certificates of Kubernetes back, one node at a time.
func (sb Steps) revertKubernetesCerts(p *draft.Plan) {
	kube := renew.KubeCertSteps{Builder: sb.Builder}
	for _, r := range renew.ListReplacedKubeCerts(sb.In.Undone) {
		var steps []engine.Step
		if len(r.Certs) > 0 {
			steps = kube.Revert(r, renew.OldCertsValid(sb.In))
		}
		for _, c := range r.Reissues {
			steps = append(steps, renew.ReissueSteps(sb).Revert(r.Node, c.Spec.Use, c.Spec.Path, c.Spec.Key))
		}
		// With files that are missing or wrong the API server would not start again.
		if len(r.Reissues) == 0 && !renew.FindRepair(sb.In.Undone.Input()).Changes(r.Node) {
			steps = append(steps, kube.Reload(r)...)
		}
		p.Stage("plane-"+r.Node, msg.M("kubecerts.stage.back", "node", r.Node), steps...)
	}
}
