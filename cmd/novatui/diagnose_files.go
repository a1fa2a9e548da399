package main

import (
	"context"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/ui"
)

// readFiles diagnoses a cluster from copied data directories and logs.
func readFiles(ctx context.Context, term *terminal, paths []string) (d fromfiles.Diagnosis, err error) {
	unpacked, err := scratch.New("")
	if err != nil {
		return d, err
	}
	defer unpacked.Remove()
	if term.console().Attended {
		term.printLine("files.reading")
	}
	set, err := collected.Open(ctx, unpacked.Path, paths)
	var hint msg.Msg
	if err == nil {
		hint = msg.M("files.hint")
		d, err = fromfiles.Diagnose(ctx, set)
	}
	if err != nil && ctx.Err() == nil {
		return d, badFile(err, hint)
	}
	return d, err
}

func diagnoseFiles(ctx context.Context, term *terminal, paths []string) error {
	d, err := readFiles(ctx, term, paths)
	if err != nil {
		return err
	}
	if term.wantsJSON() {
		return output.WriteJSON(term.stdout, output.NewFileDiagnosis(d, term.msgs()))
	}
	return output.WriteFileDiagnosis(term.stdout, d, term.msgs(), output.Width)
}

// pageFiles is the wizard's view of the same diagnosis.
func pageFiles(ctx context.Context, term *terminal, paths []string) error {
	d, err := readFiles(ctx, term, paths)
	if err != nil {
		return err
	}
	return ui.Page(ctx, func(lang string, width int) string {
		var text strings.Builder
		_ = output.WriteFileDiagnosis(&text, d, msg.New(lang), width) // A Builder never fails.
		return text.String()
	}, term.screen())
}
