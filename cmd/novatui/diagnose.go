package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// diagnoseOptions are those of `novatui diagnose`.
type diagnoseOptions struct {
	term     *terminal
	sessions *connector

	from      offlineSource
	save      string
	anonymize bool
	// isBrief makes it `novatui status`, which alone has all and check.
	isBrief, all, check bool
}

func newDiagnose(o *diagnoseOptions) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "diagnose",
		GroupID: groupInspect,
		Example: `  novatui diagnose
  novatui diagnose --nodes ops@m1 --lang ru
  novatui diagnose -o wide
  novatui diagnose -o chat
  novatui diagnose -o json | jq -r .recommended.procedure
  novatui diagnose --save bundle.json --anonymize
  novatui diagnose --from bundle.json
  novatui diagnose --from must-gather.tar.gz`,
		Args:    refuseBarePath,
		PreRunE: o.term.offerFormats("table", "json", "chat", "wide"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.run(cmd) },
	}
	o.from.register(cmd)
	cmd.Flags().StringVar(&o.save, "save", "", "help.flag.save-bundle")
	cmd.Flags().BoolVar(&o.anonymize, "anonymize", false, "help.flag.anonymize")
	return cmd
}

func (o *diagnoseOptions) run(cmd *cobra.Command) error {
	if o.all {
		return o.checkAll(cmd)
	}
	if len(o.from) > 0 && (o.check || o.term.format == "prometheus") {
		return wrongUsage(msg.M("readiness.usage.live"), helpHint(cmd))
	}
	if err := o.checkSave(cmd); err != nil {
		return err
	}
	if len(o.from) > 0 {
		return o.diagnoseOffline(cmd)
	}
	return o.diagnoseCluster(cmd.Context())
}

func (o *diagnoseOptions) diagnoseCluster(ctx context.Context) error {
	s, err := o.sessions.open(ctx, toRead)
	if err != nil {
		return err
	}
	defer s.Close()
	d, diagnose := diagnosed{isBrief: o.isBrief}, s.Diagnose
	if o.isBrief {
		diagnose = s.Inspect
	}
	if d.facts, d.verdict, err = diagnose(ctx); err != nil {
		return err
	}
	d.verdict, d.assessed = s.Advise(d.facts, d.verdict)
	d.held, d.runs = s.Runs().Unfinished(ctx, d.facts)
	if err := d.print(o.term); err != nil {
		return err
	}
	sayMissing(o.term, s.Inventory(), d.facts)
	if o.isBrief {
		s.RecordBaseline(ctx, d.facts, d.verdict)
	}
	if o.save != "" {
		b, err := s.Record(ctx, d.facts, d.held, d.runs)
		if err != nil {
			return err
		}
		if err := o.saveBundle(b); err != nil {
			return err
		}
	}
	return o.judge(requireDiagnosis(d.facts), d.summarize())
}

// diagnosed is a diagnosis of a cluster, live or from a bundle.
type diagnosed struct {
	facts    etcdops.Facts
	verdict  etcdops.Verdict
	assessed []workflows.Assessed
	held     *engine.LockedError
	runs     []engine.RunInfo
	bundle   *output.BundleInfo
	// isBrief asks for the form that fits one screen, and isNextStep for only the advice in it.
	isBrief, isNextStep bool
}

func (d diagnosed) summarize() readiness.Summary {
	return readiness.Summarize(d.facts, d.verdict, d.runs)
}

func (d diagnosed) print(term *terminal) error {
	if term.format == "prometheus" {
		return readiness.WriteMetrics(term.stdout, []readiness.Summary{d.summarize()})
	}
	ranked := workflows.JudgeRuns(d.runs, d.facts, d.verdict)
	if term.format == "chat" {
		return term.console().WriteChat(d.facts, d.verdict, d.held, ranked)
	}
	pr := term.msgs()
	if !term.wantsJSON() {
		pr = term.advicePrinter()
	}
	out := output.NewDiagnosis(d.facts, d.verdict, d.assessed, pr)
	out.Holder, out.Unfinished, out.RunNames, out.Origin = output.NewHolder(d.held), ranked, term.runner().RunNames(), term.origin
	out.Bundle, out.Risks = d.bundle, output.EncodeRisks(d.verdict.Risks, term.origin, pr)
	for _, r := range d.runs {
		out.Runs = append(out.Runs, output.NewRun(r, d.bundle == nil && drill.IsOver(r), term.msgs()))
	}
	if term.wantsJSON() {
		return output.WriteJSON(term.stdout, out)
	}
	if d.isBrief && d.isNextStep {
		return term.console().WriteNextStep(out)
	}
	if d.isBrief {
		return term.console().WriteStatus(out)
	}
	return term.console().WriteDiagnosis(out)
}

func requireDiagnosis(facts etcdops.Facts) error {
	if !facts.Diagnosed() {
		return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent) // the first sentence has said why
	}
	return runner.RequireReachable(facts)
}
