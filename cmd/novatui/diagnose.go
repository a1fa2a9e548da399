package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

func newDiagnose(p *program) *cobra.Command {
	return &cobra.Command{
		Use:     "diagnose",
		GroupID: groupRepair,
		Example: `  novatui diagnose
  novatui diagnose --nodes ops@m1 --lang ru
  novatui diagnose -o chat
  novatui diagnose -o json | jq -r .recommended.procedure`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error { return p.diagnose(cmd.Context()) },
	}
}

func (p *program) diagnose(ctx context.Context) error {
	format, err := p.outputFormat("table", "json", "chat")
	if err != nil {
		return err
	}
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return err
	}
	verdict, assessed := s.Advise(facts, verdict)
	held, runs := s.Unfinished(ctx, facts)
	if format == "chat" {
		err = p.writeChat(facts, verdict, held, runs)
	} else {
		pr := p.msgs()
		if format == "table" {
			pr = p.advicePrinter()
		}
		d := p.diagnosis(facts, verdict, assessed, pr)
		d.Holder, d.runs, d.names, d.led = holderOf(held), runs, p.runNames(), p.ledBy()
		for _, r := range runs {
			d.Runs = append(d.Runs, runAsJSON(r, p.msgs()))
		}
		if format == "json" {
			err = writeJSON(p.stdout, d)
		} else {
			err = writeDiagnosis(p.stdout, d, p.msgs())
		}
	}
	if err != nil {
		return err
	}
	p.sayMissing(s.Inventory(), facts)
	if facts.Platform().Foreign() {
		return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent) // the first sentence has said why
	}
	return p.sawSomething(facts)
}

// writeChat prints the message for the incident chat, the one that the wizard
// copies.
func (p *program) writeChat(f etcdops.Facts, v etcdops.Verdict, held *engine.LockedError, runs []engine.RunInfo) error {
	i := workflows.Incident{Facts: f, Verdict: v, Held: held}
	switch {
	case len(runs) == 0:
	case session.Here(runs[0]):
		i.Doing = runs[0].Title
	default:
		i.Stopped = runs[0].Title
	}
	for _, line := range i.Chat() {
		if _, err := fmt.Fprintln(p.stdout, remote.OneLine(p.msgs().S(line))); err != nil {
			return fmt.Errorf("writing the message: %w", err)
		}
	}
	return nil
}

// sawSomething is an error when no node could be looked at: then nothing was
// diagnosed, however well that was printed. Hosts that answer and let nobody in are a
// refusal, which waiting does not mend.
func (p *program) sawSomething(f etcdops.Facts) error {
	silent := true
	for _, n := range f.Nodes {
		if n.Reachable {
			return nil
		}
		silent = silent && n.Silent()
	}
	if silent {
		return msg.WithHint(session.ErrNoNode, msg.M("usage.hint.above"))
	}
	return msg.WithHint(errNoLogin(), msg.M("usage.hint.above"))
}

// diagnosis puts facts, verdict and the assessment of the procedures together.
func (p *program) diagnosis(f etcdops.Facts, v etcdops.Verdict, assessed []workflows.Assessed, pr *msg.Printer) diagnoseJSON {
	d := diagnoseJSON{
		Schema: diagnoseSchema, Cluster: f.Config.Cluster, Environment: f.Config.Environment,
		CollectedAt: f.CollectedAt.UTC().Format(time.RFC3339), TookMillis: int64(f.Took),
		Platform: string(f.Platform()), Look: f.Platform().Traits().Look,
		VendorsWay: vendorsWayAsJSON(f.Platform(), pr),
		OtherEtcd:  f.OtherEtcd(), Operators: f.Kubernetes.Operators,
		State: string(v.State), Headline: pr.S(v.Headline), Impact: pr.S(workflows.Impact(f, v)), Quorum: v.Quorum,
		Kubernetes: v.Kubernetes, Auth: f.Auth, Usage: f.Usage,
		NoWritesSince: v.NoWritesSince, Threats: texts(pr, v.Threats), Uninspected: encodeUninspected(f, v.Uninspected, pr),
		Members: membersAsJSON(f, v, pr), Nodes: nodesAsJSON(f), Causes: causesAsJSON(v.Causes, pr),
		Recommended: recommendedJSON{
			Procedure: string(v.Recommended.Procedure), Nodes: v.Recommended.Nodes,
			Why: pr.S(v.Recommended.Why), Unsafe: v.Recommended.Unsafe, Snapshot: v.Recommended.Snapshot,
		},
		Procedures: []procedureJSON{}, noSnapshot: f.ExplainNoSnapshot(),
		Snapshots: snapshotsAsJSON(f, pr),
	}
	if second := pr.S(v.Second); second != "" {
		d.Headline += "\n" + second
	}
	if d.Recommended.Nodes == nil {
		d.Recommended.Nodes = []string{}
	}
	for _, a := range assessed {
		d.Procedures = append(d.Procedures, procedureJSON{
			Name: string(a.Procedure), Verdict: a.Verdict, Nodes: a.Nodes, Gone: a.Gone, Why: pr.S(a.Why),
			Guards: guardsAsJSON(a.Guards, pr),
		})
	}
	return d
}
