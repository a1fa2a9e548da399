package renew

import (
	"cmp"
	"context"
	"encoding/base64"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

const (
	reissueScript  = "cert-reissue.sh"
	reissueTimeout = time.Minute
)

// IsReissue reports whether a command belongs to a step of reissueSteps, each of which has such a command.
func IsReissue(c engine.NodeCommand) bool {
	name, _, _ := script.Of(c.Command)
	return name == reissueScript
}

// FindRepair returns what a request repairs of etcd's certificates; nothing unless its procedure is renew.
func FindRepair(in *planning.Input) pki.Repair {
	if in.Request.Procedure != nodeops.ProcedureRenew {
		return pki.Repair{}
	}
	return pki.PlanRepair(in.Facts, in.Request.Nodes)
}

// ReissueSteps builds the steps that replace certificates, keys and CA files that are missing or wrong.
type ReissueSteps struct{ *stepkit.Builder }

// change returns a command of cert-reissue.sh that writes files.
func (sb ReissueSteps) change(node string, brief msg.Msg, files []string, args ...string) engine.NodeCommand {
	err := script.CheckTag(sb.In.Request.Tag)
	for _, file := range files {
		err = cmp.Or(err, script.CheckPath(file))
	}
	return sb.On(node, script.Command(reissueScript, remote.Change, reissueTimeout, brief, args...), err)
}

// withPendingKey returns the spec with the new key, which waits beside the old one until its certificate is there.
func (sb ReissueSteps) withPendingKey(s nodeops.CertSpec) nodeops.CertSpec {
	s.Key += sb.In.AsideSuffix() + ".new"
	s.KeyOwner = nodeops.Owner{User: "root", Group: "root", Mode: "0600"} // Request wants one, and finds the key made.
	return s
}

// createRequest returns the commands that create the new key and its CSR.
func (sb ReissueSteps) createRequest(r pki.Reissue) []engine.NodeCommand {
	s, tag := r.Spec, sb.In.Request.Tag
	request, err := sb.Host(r.Node).Certs().Request(sb.withPendingKey(s), tag)
	return []engine.NodeCommand{
		sb.change(r.Node, msg.M("command.cert-key", "path", s.Key), []string{s.Key}, "key", s.Key, tag, s.Owner.User, s.Owner.Group),
		sb.On(r.Node, request, err),
	}
}

// issue returns the step that gives a certificate's files a new pair. Without a signer the certificate has been signed
// elsewhere by then.
func (sb ReissueSteps) issue(r pki.Reissue) engine.Step {
	s, tag, certs := r.Spec, sb.In.Request.Tag, stepkit.Certs(sb)
	place := func(certificate string) engine.NodeCommand {
		return sb.change(r.Node, msg.M("command.cert-place", "path", s.Path), []string{s.Path, s.Key, s.CA},
			"place", s.Path, s.Key, s.CA, tag, certificate, s.Owner.User, s.Owner.Group)
	}
	step := certs.NewStep("cert-reissue", r.Node, s)
	step.Probe = stepkit.ProbeCert(r.Node, s, step.Checks[0].Command, func(c nodeops.CertFacts) bool {
		return s.Fits(c) && (r.Signer == "" || slices.Equal(c.Name, s.Subject))
	})
	if r.Signer == "" {
		step.Commands = []engine.NodeCommand{place(sb.Host(r.Node).Certs().AnswerFile(s, tag))}
		return step
	}
	return certs.AddSigning(step, s, r.Signer, r.Authority, sb.createRequest(r), place)
}

// restoreCA returns the step that puts the cluster's CA certificates back on a node.
func (sb ReissueSteps) restoreCA(r pki.Restore) engine.Step {
	s := stepkit.New("cert-trust", r.Node, remote.Change, "path", r.Path, "peer", r.From.Node)
	s.ID = planning.StepID(planning.CertKind(r.From.Cert.Use), r.Node)
	args := []string{"trust", r.Path, sb.In.Request.Tag, r.Owner.User, r.Owner.Group}
	for _, der := range r.From.Cert.DER {
		args = append(args, base64.StdEncoding.EncodeToString(der))
	}
	spec := nodeops.CertSpec{Use: r.From.Cert.Use, Path: r.Path, Key: r.Path, CA: r.Path}
	show, err := sb.Host(r.Node).Certs().Show(spec)
	show = stepkit.Quiet(show)
	s.Commands = []engine.NodeCommand{sb.change(r.Node, msg.M("command.cert-place", "path", r.Path), []string{r.Path}, args...)}
	s.Checks, s.Guards = []engine.NodeCommand{sb.On(r.Node, show, err)}, sb.Guards(guard.RequireAgreedCA(r.From), sb.In.RequireIdentity([]string{r.Node}))
	s.Probe = stepkit.ProbeCert(r.Node, spec, show, func(c nodeops.CertFacts) bool { return pki.SameCerts(c, r.From.Cert) })
	// The plan may be old, so its CA is compared with what the nodes have now.
	probe := s.Probe
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		if state, err := probe(ctx, x); err != nil || state == engine.Done {
			return state, err
		}
		return stepkit.DoneIf(false, x.Refresh(ctx))
	}
	return s
}

// Revert returns the step that puts files back as they were before the run that is rolled back. The first names the step.
func (sb ReissueSteps) Revert(node, use string, files ...string) engine.Step {
	run, about := sb.In.Undone.Request.Tag, msg.M("command.restore-env", "path", files[0])
	restored := stepkit.Quiet(script.Command(reissueScript, remote.Read, reissueTimeout, msg.M("command.cert-show", "path", files[0]),
		append([]string{"restored", run}, files...)...))
	return engine.Step{
		ID: planning.StepID(planning.StepKind("cert-back-"+use), node), Node: node, Effect: remote.Change,
		Title: msg.M("step.cert-back.title", "path", files[0], "node", node), Why: msg.M("step.cert-back.why"), IfItFails: msg.M("step.kube-certs-back.fail"),
		Commands: []engine.NodeCommand{sb.change(node, about, files, append([]string{"back", run, sb.In.Request.Tag}, files...)...)},
		Checks:   []engine.NodeCommand{sb.On(node, restored, script.CheckTag(run))},
		Guards:   sb.Guards(OldCertsValid(sb.In), sb.In.RequireIdentity([]string{node})),
		Probe:    stepkit.ProbeSettings(node, restored),
	}
}

// RevertCAs returns the steps that put back the CA files which the run that is rolled back may have replaced.
func (sb ReissueSteps) RevertCAs() []engine.Step {
	var steps []engine.Step
	for _, r := range FindRepair(sb.In.Undone.Input()).CAs {
		if use := r.From.Cert.Use; sb.In.Undone.HasBegun(planning.CertKind(use), r.Node) {
			steps = append(steps, sb.Revert(r.Node, use, r.Path))
		}
	}
	return steps
}
