package main

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// checkSave refuses before anything is connected. An earlier bundle may be the only record of an incident, so only an
// empty file is replaced.
func (o *diagnoseOptions) checkSave(cmd *cobra.Command) error {
	switch {
	case o.save == "" && cmd.Flag("save").Changed:
		return wrongUsage(msg.M("usage.empty-flag", "flag", "--save"), helpHint(cmd))
	case o.save == "" && o.anonymize:
		return wrongUsage(msg.M("usage.anonymize-alone"), helpHint(cmd))
	case o.save == "":
		return nil
	case strings.HasPrefix(o.save, "-"):
		return wrongUsage(msg.M("usage.save-name", "given", o.save), helpHint(cmd))
	}
	if info, err := os.Stat(filepath.Dir(o.save)); err != nil || !info.IsDir() {
		return wrongUsage(msg.M("usage.save-no-folder", "path", filepath.Dir(o.save)), msg.Msg{})
	}
	if info, err := os.Lstat(o.save); err == nil && (info.Size() > 0 || !info.Mode().IsRegular()) {
		return wrongUsage(msg.M("usage.save-exists", "path", o.save), msg.Msg{})
	}
	return nil
}

// saveBundle writes a redacted bundle, and says what is in it.
func (o *diagnoseOptions) saveBundle(b *bundle.Bundle) (err error) {
	if b.Summary.State == "" { // The log of --debug has none.
		verdict, _ := b.Diagnose()
		b.Summary = bundle.Summarize(verdict)
	}
	var renamed map[string]string
	if o.anonymize {
		if renamed, err = b.Anonymize(); err != nil {
			return err
		}
	}
	if err := b.Write(o.save); err != nil {
		return badFile(err, msg.M("usage.hint.writable"))
	}
	o.term.printf("")
	o.term.printLine("cmd.bundle.saved", "path", o.save, "nodes", len(b.Facts.Nodes), "lines", b.CountLogLines(), "anonymized", b.Anonymized)
	for _, node := range slices.Sorted(maps.Keys(renamed)) {
		o.term.printf("  %s -> %s", node, renamed[node])
	}
	verdict, _ := b.Diagnose()
	if difference := b.DescribeDifference(verdict); !difference.Zero() {
		o.term.printMsg(difference)
	}
	o.term.printLine("cmd.bundle.read-with", "path", untrusted.Quote(o.save))
	return nil
}

func (o *diagnoseOptions) diagnoseOffline(cmd *cobra.Command) error {
	b, err := o.from.readBundle(cmd)
	switch files := errors.Is(err, bundle.ErrNotBundle); {
	case files && (o.save != "" || o.term.format == "chat"):
		return wrongUsage(msg.M("usage.needs-bundle", "path", o.from[0]), helpHint(cmd))
	case files:
		return diagnoseFiles(cmd.Context(), o.term, o.from)
	case err != nil:
		return err
	}
	if err := o.printBundle(b); err != nil {
		return err
	}
	if o.save != "" {
		if b, err = b.Redact(); err != nil { // An earlier version may have masked less.
			return err
		}
		if err := o.saveBundle(b); err != nil {
			return err
		}
	}
	return requireDiagnosis(b.Facts)
}

func (o *diagnoseOptions) printBundle(b *bundle.Bundle) error {
	d := diagnosed{facts: b.Facts, held: b.Holder, runs: b.Runs}
	d.verdict, d.assessed = b.Diagnose()
	difference := b.DescribeDifference(d.verdict)
	d.bundle = &output.BundleInfo{Version: b.Version, Differs: !difference.Zero(), Anonymized: b.Anonymized}
	if o.term.wantsJSON() {
		return d.print(o.term)
	}
	head := o.term.text("cmd.bundle.head", "cluster", b.Facts.Config.Cluster, "time", msg.Stamp(b.Facts.CollectedAt), "anonymized", b.Anonymized)
	if o.term.format != "chat" {
		head = output.Wrap(strings.TrimSpace(head+"\n"+o.term.msgs().S(difference)), "", output.Width) + "\n"
		defer o.term.printf("\n%s", o.term.text("cmd.bundle.foot", "path", untrusted.Quote(o.from[0])))
	}
	if err := output.WriteText(o.term.stdout, "the diagnosis", head+"\n"); err != nil {
		return err
	}
	return d.print(o.term)
}
