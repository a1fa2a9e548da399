package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/ui/backend"
)

// rounds is how often what was found may lead to more: the settings of a static pod
// know only the members of the day on which it joined.
const rounds = 3

// complete finds the rest of the cluster for a command without the wizard, and asks on the
// terminal whether to go on with it.
func (p *program) complete(ctx context.Context, s *session.Session) error {
	for range rounds {
		o, err := s.Others(ctx)
		if err != nil || o.Nothing() {
			return err
		}
		if p.looks && !p.interactive() {
			// Nothing is done to the cluster, so that a script gets an answer about what it
			// has named, and a word about the rest.
			return p.mention(o)
		}
		if o.Nodes == "" {
			return p.goOnAlone(ctx, o)
		}
		if err := p.goOnWith(ctx, o); err != nil {
			return err
		}
		if _, err := s.Join(o); err != nil {
			return err
		}
	}
	return nil
}

// mention says what was found, and how to name it.
func (p *program) mention(o backend.Others) error {
	if err := p.showFound(o); err != nil || o.Nodes == "" {
		return err
	}
	p.say("%s\n  --nodes %s", output.WrapSentence(p.t("others.list"), ""), remote.Quote(o.Nodes))
	return nil
}

// goOnWith shows what was found and asks whether to go on with it.
func (p *program) goOnWith(ctx context.Context, o backend.Others) error {
	if err := p.mention(o); err != nil {
		return err
	}
	if !p.interactive() {
		return wrongUsage(msg.M("others.unasked"), msg.M("others.hint.copy"))
	}
	return p.agreed(ctx, msg.M("others.ask", "n", o.Size), msg.M("others.hint.choose"))
}

// goOnAlone is for a node of whose cluster nothing else can be reached or is known.
func (p *program) goOnAlone(ctx context.Context, o backend.Others) error {
	if err := p.showFound(o); err != nil {
		return err
	}
	if !p.interactive() {
		return wrongUsage(msg.M("others.unsure"), msg.M("others.hint.alone"))
	}
	return p.agreed(ctx, msg.M("others.ask-alone"), msg.M("others.hint.name"))
}

// sayMissing says that a cluster file lacks members, and how to get one that has them.
func (p *program) sayMissing(c inventory.Cluster, f etcdops.Facts) {
	if c.Path == "" || f.Platform() == "" || !f.Diagnosed() {
		return
	}
	if o := session.OthersOf(c, session.Rest{Facts: f, Others: diagnosis.FindOthers(f, nil)}); o.Nodes != "" {
		p.say("%s", output.WrapSentence(p.t("others.not-in-file", "n", len(o.Found), "path", c.Path,
			"command", "novatui init --cluster "+remote.Quote(c.Path)+" --out FILE"), ""))
	}
}

// showFound says what was found.
func (p *program) showFound(o backend.Others) error {
	if o.Nothing() {
		return nil
	}
	p.say("%s", output.WrapSentence(p.msgs().S(o.Text), ""))
	if o.Alone {
		return nil
	}
	// Nothing may be cut or hidden: the user is about to agree to these addresses.
	t := output.Table{Columns: []output.Column{{Title: p.t("others.col.member")}, {Title: p.t("others.col.address")}, {Title: p.t("others.col.from")}}}
	for _, f := range o.Found {
		address := f.Address
		if address == "" {
			address = p.t("others.no-address", "told", f.Told)
		}
		t.Add(f.Name, address, p.msgs().S(f.From))
	}
	console := p.console()
	console.Stdout = p.stderr
	if err := console.WriteTable(t); err != nil {
		return err
	}
	for _, note := range o.Notes {
		p.say("%s", output.WrapSentence(p.msgs().S(note), ""))
	}
	return nil
}

// agreed asks a question on the terminal that only the word "yes" agrees to; any other answer
// is an error, with what to do instead.
func (p *program) agreed(ctx context.Context, question, instead msg.Msg) error {
	answer, err := p.prompt(ctx, output.WrapSentence(p.msgs().S(question), ""))
	switch {
	case ctx.Err() != nil && !errors.Is(err, errNoTerminal):
		return fmt.Errorf("waiting for confirmation: %w", ctx.Err())
	case err != nil || !saysYes(answer):
		return wrongUsage(msg.M("others.declined"), instead)
	}
	return nil
}
