package stepkit

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Certs builds the steps that issue certificates.
type Certs struct{ *Builder }

// Issue makes a certificate on the node that uses it. The request is made there and signed
// on the node where the authority's key lies (etcdops.Facts.AuthorityFor finds it); the private
// keys stay where they are. What was there is kept beside it under the plan's tag. etcd reads
// its certificates anew for each connection, so that nothing has to be restarted for it.
func (sb Certs) Issue(node string, s nodeops.CertSpec, signer string, a nodeops.AuthorityFacts) engine.Step {
	h, tag := sb.Host(node), sb.In.Request.Tag
	request, err := h.Certs().Request(s, tag)
	return sb.AddSigning(sb.NewStep("cert", node, s), s, signer, a, []engine.NodeCommand{sb.On(node, request, err)}, func(certificate string) engine.NodeCommand {
		place, err := h.Certs().Place(s, certificate, tag)
		return sb.On(node, place, err)
	})
}

// AddSigning gives a step of NewStep its commands: request, whose last one writes the CSR, the signing, and place.
func (sb Certs) AddSigning(
	step engine.Step, s nodeops.CertSpec, signer string, a nodeops.AuthorityFacts, request []engine.NodeCommand, place func(certificate string) engine.NodeCommand,
) engine.Step {
	node, h, tag := step.Node, sb.Host(step.Node), sb.In.Request.Tag
	slot, last := certSlot(node, s), len(request)-1
	sign, signErr := sb.Host(signer).Certs().Sign(a, s, node, "@{request-"+slot+"}", tag)
	readRequest, readErr := h.CatFile(h.Certs().Dir(tag) + "/" + s.RequestFile())
	readSigned, signedErr := sb.Host(signer).CatFile(sb.Host(signer).Certs().SignedFile(s, node, tag))
	step.Commands = slices.Concat(request, []engine.NodeCommand{sb.On(signer, sign, signErr), place("@{cert-" + slot + "}")})
	step.Checks = append(step.Checks, sb.On(node, readRequest, readErr), sb.On(signer, readSigned, signedErr))
	step.Do = func(ctx context.Context, x *engine.Exec) error {
		err := x.RunAll(ctx, request[:last])
		if err == nil {
			err = runAndKeep(ctx, x, request[last], step.Checks[1], "request-"+slot, nodeops.ReadRequest)
		}
		if err == nil {
			err = runAndKeep(ctx, x, step.Commands[last+1], step.Checks[2], "cert-"+slot, nodeops.ReadCertificate)
		}
		if err == nil {
			_, err = x.Run(ctx, node, step.Commands[last+2].Command)
		}
		return err
	}
	return step
}

// runAndKeep runs a command that leaves a file, and keeps what is in it for the next one.
func runAndKeep(ctx context.Context, x *engine.Exec, do, show engine.NodeCommand, slot string, read func([]byte) (string, error)) error {
	if _, err := x.Run(ctx, do.Node, do.Command); err != nil {
		return err
	}
	file, err := x.Run(ctx, show.Node, show.Command)
	if err != nil {
		return err
	}
	text, err := read(file.Stdout)
	if err != nil {
		return fmt.Errorf("%s: %w", show.Node, err)
	}
	return x.Set(slot, text)
}

// NewStep returns a step without commands that is done when a certificate that fits s is in its place. id names the
// step's texts.
func (sb Certs) NewStep(id, node string, s nodeops.CertSpec) engine.Step {
	show, err := sb.Host(node).Certs().Show(s)
	show.Quiet = true
	return engine.Step{
		ID: planning.StepID(planning.CertKind(s.Use), node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+id+".title", "path", s.Path, "node", node), Why: msg.M("step." + id + ".why"), IfItFails: msg.M("step." + id + ".fail"),
		Checks: []engine.NodeCommand{sb.On(node, show, err)},
		Guards: sb.GuardIdentity(node),
		Probe:  ProbeCert(node, s, show, s.Fits),
	}
}

// certSlot returns the suffix of the slots for one certificate. It is a hash, because a node's name may have characters
// that a slot's must not.
func certSlot(node string, s nodeops.CertSpec) string {
	h := fnv.New64a()
	fmt.Fprintf(h, "%q %q", node, s.Path) // a hash takes everything
	return fmt.Sprintf("%s-%016x", s.Use, h.Sum64())
}

// IssueForNewAddresses makes the certificates anew that do not hold for the new addresses of their nodes.
// Everything else in them stays as it was.
func (sb Certs) IssueForNewAddresses(nodes ...string) []engine.Step {
	var steps []engine.Step
	for _, node := range nodes {
		for _, c := range query.MismatchedCerts(sb.In.Node(node)) {
			spec, known := sb.Host(node).Certs().Of(c.Use)
			signer, authority, signs := sb.In.Facts.AuthorityFor(node, c.Use)
			if !known || !signs {
				continue // the guard cert-names speaks of it
			}
			steps = append(steps, sb.Issue(node, sb.In.RenameCert(node, spec), signer, authority))
		}
	}
	return steps
}

// ProbeCert returns a probe that runs show, a command of Certs.Show, and is done when the certificate is good.
func ProbeCert(node string, s nodeops.CertSpec, show remote.Command, good func(nodeops.CertFacts) bool) func(context.Context, *engine.Exec) (engine.Probed, error) {
	return func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		r, err := x.Run(ctx, node, show)
		return DoneIf(err == nil && good(s.ReadCert(r.Stdout)), err)
	}
}
