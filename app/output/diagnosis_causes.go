package output

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output/causechain"
	"github.com/novatui/novatui/assets/msg"
)

// newCausePrinter returns the printer for the causes on a cluster, whose commands get the flags that lead to it.
func (c Console) newCausePrinter(b *strings.Builder) causePrinter {
	return causePrinter{b: b, pr: c.AdvicePrinter(), width: Width}
}

// listRoots returns the root causes on a cluster. The advice of each includes that of its consequences.
func (c Console) listRoots(d Diagnosis) (roots []rootCause) {
	for _, chain := range causechain.List(d.causes) {
		root := newRootCause(d.causes, chain, func(nodes ...string) string { return formatPlace(c.Printer, nodes...) })
		if d.isSupersededStop(root.Cause) {
			continue
		}
		var do []msg.Msg
		for _, link := range chain.Links {
			for _, i := range link.Causes {
				if causechain.ShowsAdvice(d.causes[i]) {
					do = append(do, d.causes[i].Do...)
				}
				root.DoNot = slices.Concat(root.DoNot, d.causes[i].DoNot)
			}
		}
		// The snapshot that a lost quorum asks for comes before any fix.
		root.Do = slices.DeleteFunc(append(do, root.Do...), func(m msg.Msg) bool {
			return m.ID == "diagnosis.do.resume-run" && mustFinishRunFirst(d) // The text has the commands for that very run.
		})
		root.Commands = c.CompleteFixes(root.Commands, d.Origin.Flags())
		roots = append(roots, root)
	}
	return roots
}
