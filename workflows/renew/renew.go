package renew

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// renewSteps builds the steps that renew certificates.
type renewSteps struct{ *stepkit.Builder }

// Plan replaces the certificates that are missing or wrong (package pki), with a CA file that is.
//
// It makes certificates anew that have expired or soon will: by kubeadm where it does that,
// with the authority's key where that lies on a node, and otherwise from signing requests that
// somebody else has signed.
//
// etcd and the API server read their certificates anew for each connection (etcd,
// client/pkg/transport/listener.go: GetCertificate, GetClientCertificate), so nothing that
// serves is restarted. A member that was down or cut off finds the others again by itself, or
// is restarted where it does not. While quorum holds one node follows the other, each healthy
// before the next; without it nothing can become healthy before all have new certificates.
//
// On kubeadm the other certificates of Kubernetes are renewed too (package kubecerts). The components that
// read them only when they start are restarted once etcd serves, one node at a time.
func Plan(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	certs := renewSteps{pl.Builder}
	if len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.renew"))
	}
	all, kube := query.Renewals(pl.In.Facts, r.Nodes), newKubeCertSteps(pl.Builder)
	p := draft.New(pl, r, msg.M("renew.title", "members", pl.In.Labels(r.Nodes)))
	p.EstimatePlus(len(r.Nodes), kube.Estimate())
	p.Kept(msg.M("renew.kept", "suffix", pl.In.AsideSuffix()))
	p.WayBack(msg.M("renew.way-back"))
	if kube.AnyExpired() || slices.ContainsFunc(all, func(c query.Renewal) bool {
		return pl.In.Facts.Expired(pl.In.Node(c.Node), nodeops.CertFacts{NotAfter: c.Spec.After})
	}) {
		p.WayBack(msg.M("renew.no-way-back"))
	}
	p.Guards(Guards(pl.In, r.Nodes)...)
	p.Stage("trust", msg.M("renew.stage.trust"), stepkit.Each(FindRepair(pl.In).CAs, ReissueSteps(certs).restoreCA)...)
	if unsigned := slices.DeleteFunc(slices.Clone(all), func(c query.Renewal) bool { return !c.NeedsExternalSigner() }); len(unsigned) > 0 {
		p.Stage("requests", msg.M("renew.stage.requests"), stepkit.Each(unsigned, certs.writeRequest)...)
		p.Stage("signed", msg.M("renew.stage.signed"), certs.checkSigned(unsigned))
	}
	certs.addRenewalStages(p, all, kube)
	// A kubelet waits up to five minutes before it starts an API server again that has ended
	// too often. One that is taken off and brought back is started at once.
	api := lists.Without(pl.In.APIsToStop(), kube.Due.NodeNames())
	p.Stage("api", msg.M("renew.stage.api"), slices.Concat(pl.API.Stop(api), pl.API.Start(api))...)
	for _, due := range kube.Due.Nodes {
		steps := kube.Reload(due)
		p.Stage("plane-"+due.Node, describeReload(steps), steps...)
	}
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(r.Nodes, verify.Options{Also: kube.Verify})...)
	return p.Finish()
}

// addRenewalStages adds the stages that replace the certificates and end with a healthy etcd.
func (sb renewSteps) addRenewalStages(p *draft.Plan, all []query.Renewal, kube KubeCertSteps) {
	nodes := sb.In.Request.Nodes
	down := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		m, _ := sb.In.Verdict.MemberOn(node)
		return m.Healthy
	})
	if !sb.In.Verdict.Quorum.Holds {
		p.Stage("renew", msg.M("renew.stage.all"), append(stepkit.Each(all, sb.renewCert), kube.Renew(nodes...)...)...)
		p.Stage("restart", msg.M("renew.stage.revive"), stepkit.Each(down, sb.recoverMember)...)
		p.Stage("wait", msg.M("restart.stage.wait"), stepkit.Each(nodes, sb.waitServing)...)
		return
	}
	for _, node := range nodes {
		own := slices.DeleteFunc(slices.Clone(all), func(c query.Renewal) bool { return c.Node != node })
		steps := append(stepkit.Each(own, sb.renewCert), kube.Renew(node)...)
		if slices.Contains(down, node) {
			steps = append(steps, sb.recoverMember(node))
		}
		p.Stage("renew-"+node, msg.M("renew.stage.one", "member", sb.In.Label(node)), append(steps, sb.waitServing(node))...)
	}
}

// Renewable are the nodes that have something to renew.
func Renewable(f etcdops.Facts, v etcdops.Verdict) []string {
	return slices.DeleteFunc(query.NodeNames(f), func(node string) bool {
		return len(f.DueCerts(query.Node(f, node))) == 0 && pki.PlanRepair(f, []string{node}).IsEmpty() &&
			planecheck.PlanRenewal(f, v, []string{node}).Count == 0
	})
}

func Takes(n int) time.Duration { return time.Duration(10+5*n) * time.Second }

func Guards(in *planning.Input, nodes []string) []guard.Rule {
	kube := FindDueKubeCerts(in)
	rules := []guard.Rule{guard.RequireReachable(nodes), in.RequireIdentity(nodes)}
	reissues := 0
	for _, n := range kube.Nodes {
		reissues += len(n.Reissues)
	}
	if kube.Count > reissues {
		rules = append(rules, guard.RequireKubernetesRenewable(nodes, kube.Refusal))
	}
	repair := pki.PlanRepair(in.Facts, nodes)
	if repair.IsEmpty() && reissues == 0 {
		return append(rules, guard.RequireCertsDue(nodes, kube.Count), guard.RequireValidCA(nodes), guard.RequireSharedCA(nodes), guard.CheckSigner(nodes), guard.CheckClocks())
	}
	rules = append(rules, guard.RequireRepairable(nodes), guard.RequireValidCA(nodes), guard.RequireSharedCA(nodes))
	// A member that fails over its certificates is started by its supervisor as soon as it has them.
	if repaired := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !repair.Changes(node) }); len(repaired) > 0 {
		rules = append(rules, guard.RequireWAL(repaired), guard.RequireSameHistory(repaired))
	}
	if len(query.Renewals(in.Facts, nodes)) > 0 {
		rules = append(rules, guard.CheckSigner(nodes))
	}
	return append(rules, guard.CheckClocks())
}

// renewCert makes a certificate anew by whoever signs it.
func (sb renewSteps) renewCert(r query.Renewal) engine.Step {
	h, tag := sb.Host(r.Node), sb.In.Request.Tag
	switch {
	case r.Reissued:
		return ReissueSteps(sb).issue(r.AsReissue())
	case r.Phase != "":
		// Where kubeadm fails, the key that it needs too signs without it.
		s, own := stepkit.Certs(sb).NewStep("cert-kubeadm", r.Node, r.Spec), stepkit.Certs(sb).Issue(r.Node, r.Spec, r.Signer, r.Authority)
		c, err := h.Certs().RenewByKubeadm(r.Spec, tag)
		c = newKubeCertSteps(sb.Builder).SkipDeadAPI(r.Node, c)
		s.Commands, s.Checks = append([]engine.NodeCommand{sb.On(r.Node, c, err)}, own.Commands...), own.Checks
		s.Do = func(ctx context.Context, x *engine.Exec) error {
			done, err := x.Try(ctx, r.Node, c)
			if err != nil || done.Exit == 0 {
				return err
			}
			x.Warn(msg.M("renew.without-kubeadm", "node", r.Node, "path", r.Spec.Path))
			return own.Do(ctx, x)
		}
		return s
	case r.NeedsExternalSigner():
		s := stepkit.Certs(sb).NewStep("cert-place", r.Node, r.Spec)
		c, err := h.Certs().Place(r.Spec, h.Certs().AnswerFile(r.Spec, tag), tag)
		s.Commands = []engine.NodeCommand{sb.On(r.Node, c, err)}
		return s
	}
	return stepkit.Certs(sb).Issue(r.Node, r.Spec, r.Signer, r.Authority)
}

// writeRequest leaves a signing request on the node, for whoever has the authority's key.
func (sb renewSteps) writeRequest(r query.Renewal) engine.Step {
	h, tag := sb.Host(r.Node), sb.In.Request.Tag
	file := h.Certs().Dir(tag) + "/" + r.Spec.RequestFile()
	var commands []engine.NodeCommand
	if r.Reissued {
		commands = ReissueSteps(sb).createRequest(r.AsReissue())
	} else {
		c, err := h.Certs().Request(r.Spec, tag)
		commands = []engine.NodeCommand{sb.On(r.Node, c, err)}
	}
	return sb.DoneWhen(engine.Step{
		ID: planning.StepID(planning.StepKind("request-"+r.Spec.Use), r.Node), Node: r.Node, Effect: remote.Change,
		Title: msg.M("step.cert-request.title", "path", r.Spec.Path, "node", r.Node), Why: msg.M("step.cert-request.why"), IfItFails: msg.M("step.cert-request.fail"),
		Commands: commands,
		Guards:   sb.GuardIdentity(r.Node),
	}, []string{file}, func(found stepkit.PathStats) (bool, error) { return found[file].Exists(), nil })
}

// checkSigned looks whether every request was answered. The run stops here until it was,
// and says where the answers belong.
func (sb renewSteps) checkSigned(all []query.Renewal) engine.Step {
	tag := sb.In.Request.Tag
	s := engine.Step{
		ID: "signed", Node: all[0].Node, Effect: remote.Read,
		Title: msg.M("step.cert-signed.title"), Why: msg.M("step.cert-signed.why"), IfItFails: msg.M("step.cert-signed.fail"),
	}
	answers := make([]nodeops.CertSpec, len(all))
	for i, r := range all {
		h := sb.Host(r.Node)
		answers[i] = r.Spec
		if r.Reissued {
			answers[i] = ReissueSteps(sb).withPendingKey(r.Spec)
		}
		answers[i].Path = h.Certs().AnswerFile(r.Spec, tag)
		show, err := h.Certs().Show(answers[i])
		s.Checks = append(s.Checks, sb.On(r.Node, stepkit.Quiet(show), err))
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		var missing []string
		for i, r := range all {
			answer, err := x.Run(ctx, r.Node, s.Checks[i].Command)
			if err != nil {
				return err
			}
			c := answers[i].ReadCert(answer.Stdout)
			switch {
			case c.Error == "missing":
				request := sb.Host(r.Node).Certs().Dir(tag) + "/" + r.Spec.RequestFile()
				missing = append(missing, nodepath.Join(r.Node, request)+" → "+answers[i].Path)
			case !r.Spec.Fits(c):
				return msg.Error{Msg: msg.M("renew.misfit", "node", r.Node, "path", answers[i].Path, "key", answers[i].Key,
					"ca", r.Spec.CA, "names", r.Spec.SANs, "date", query.FormatDate(cmp.Or(r.Spec.After, sb.In.Facts.CollectedAt)))}
			}
		}
		if len(missing) > 0 {
			return msg.Error{Msg: msg.M("renew.unsigned", "files", strings.Join(missing, "; "))}
		}
		return nil
	}
	return s
}

// aloneLimit is how long a member that runs may take to find the others again with its new
// certificates, before it is restarted: etcd tries every 100 ms, and then there is an election.
const aloneLimit = 20 * time.Second

// recoverMember has a member come back that was down or cut off. The step counts as a restart, which
// it is where the member does not find the others by itself.
func (sb renewSteps) recoverMember(node string) engine.Step {
	show, restart := stepkit.Quiet(sb.Host(node).Service().Show()), sb.OnAll(node, sb.Host(node).Service().Restart())
	healthy := func(ctx context.Context) (bool, error) {
		f, err := sb.Live.Status(ctx)
		return query.Node(f, node).Endpoint.Healthy, err
	}
	return engine.Step{
		ID: planning.StepID(planning.StepRestart, node), Node: node, Effect: remote.Change,
		Title: msg.M("step.revive.title", "node", node), Why: msg.M("step.revive.why"), IfItFails: msg.M("step.restart.fail"),
		Commands: restart,
		Checks:   []engine.NodeCommand{sb.On(node, show, nil)},
		Guards:   sb.Guards(guard.RequireWAL([]string{node}), guard.RequireSameHistory([]string{node}), sb.In.RequireIdentity([]string{node})),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			// etcd is asked with the certificates of the last whole look.
			if err := x.Refresh(ctx); err != nil {
				return engine.Unknown, err
			}
			return stepkit.DoneIf(healthy(ctx))
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			patient, cancel := context.WithTimeout(ctx, aloneLimit)
			defer cancel()
			alone := false
			err := x.Poll(patient, live.PollInterval, msg.M("wait.healthy", "member", sb.In.Label(node)), func(ctx context.Context) (bool, error) {
				now, err := stepkit.Service(sb).ReadState(ctx, x, node, show)
				if err != nil || !stepkit.IsStarted(now) {
					return true, err
				}
				alone, err = healthy(ctx)
				return alone, err
			})
			if alone || ctx.Err() != nil || err != nil && patient.Err() == nil {
				return err
			}
			return x.RunAll(ctx, restart)
		},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			return stepkit.Service(sb).WaitStarted(ctx, x, node, show)
		},
	}
}

// waitServing waits until a member is healthy, asked over a new connection: one that was open
// before says nothing of a certificate that was replaced.
func (sb renewSteps) waitServing(node string) engine.Step {
	s := stepkit.Service(sb).WaitHealthy(node)
	wait := s.Do
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if err := x.Refresh(ctx); err != nil {
			return err
		}
		return wait(ctx, x)
	}
	return s
}
