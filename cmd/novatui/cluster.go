package main

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/session"
)

// inventory reads what --nodes or the cluster file says. Warnings are said,
// errors are usage errors with their lines. It asks whether a stranger's file may have commands
// run on this machine.
func (p *program) inventory(ctx context.Context) (inventory.Cluster, error) {
	c, err := p.named()
	if err == nil {
		err = p.agreeToHere(ctx, c)
	}
	if err != nil {
		return inventory.Cluster{}, err
	}
	inventory.MarkLocal(c.Nodes, session.IsHere)
	return ofUnit(c, p.flags.unit), nil
}

// named is the cluster that was named or found. Nothing is asked.
func (p *program) named() (inventory.Cluster, error) {
	if p.flags.nodes != "" {
		c, err := inventory.FromNodes(p.flags.nodes)
		return c, badFile(err, msg.M("usage.hint.nodes"))
	}
	c, warnings, err := p.load()
	if hostname, _ := os.Hostname(); errors.Is(err, inventory.ErrNotFound) && session.ThisMachine("/", hostname) != "" {
		p.flags.nodes = session.ThisMachine("/", hostname)
		p.say("%s", output.WrapSentence(p.t("others.here", "node", p.flags.nodes), ""))
		return inventory.FromNodes(p.flags.nodes)
	}
	var nothing *inventory.FindError
	if errors.As(err, &nothing) {
		hint := msg.M("cmd.hint.no-cluster")
		if known := p.knownRuns(); known != "" {
			hint = msg.Raw(p.msgs().S(hint) + "\n" + known)
		}
		return inventory.Cluster{}, badFile(err, hint)
	}
	if c.Language != "" && c.Language != "auto" {
		p.fileLanguage, p.printer = c.Language, nil
	}
	for _, w := range warnings {
		p.say("%s", p.msgs().S(w.Message()))
	}
	var theirs *inventory.StrangerError
	switch {
	case errors.As(err, &theirs):
		return c, p.strangersFile(theirs)
	case err != nil:
		return c, badFile(p.fileProblems(err), msg.M("usage.hint.cluster-file"))
	}
	if c.Path == "" { // the file leads to a node, as --nodes does, and is of no more use
		p.flags.cluster, p.flags.nodes = "", inventory.List(c.Nodes)
	}
	return c, nil
}

// load reads the cluster file that was named, that a run has kept, or that is found.
func (p *program) load() (inventory.Cluster, []inventory.Problem, error) {
	if p.kept != "" {
		return inventory.LoadOwn(p.flags.cluster, p.kept)
	}
	return inventory.Open(inventory.FindOptions{Cluster: p.flags.cluster, ConfigHome: p.getenv("XDG_CONFIG_HOME")})
}

// fileProblems puts the problems of a cluster file into the chosen language.
func (p *program) fileProblems(err error) error {
	var all inventory.Problems
	var one inventory.Problem
	switch {
	case errors.As(err, &all):
		lines := make([]string, len(all))
		for i, problem := range all {
			lines[i] = p.msgs().S(problem.Message())
		}
		return errors.New(strings.Join(lines, "\n"))
	case errors.As(err, &one):
		return errors.New(p.msgs().S(one.Message()))
	}
	return err
}
