package main

import (
	"context"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
)

// rounds is how often what was found may lead to more: the settings of a static pod
// know only the members of the day on which it joined.
const rounds = 3

// completeCluster finds the rest of the cluster for a command without the wizard, and asks on the
// terminal whether to go on with it.
func completeCluster(ctx context.Context, term *terminal, s *session.Session, readOnly bool) error {
	for range rounds {
		o, err := s.Others(ctx)
		if err != nil || o.Nothing() {
			return err
		}
		if readOnly && !term.interactive() {
			// Nothing is done to the cluster, so that a script gets an answer about what it
			// has named, and a word about the rest.
			return mention(term, o)
		}
		if o.Nodes == "" {
			return goOnAlone(ctx, term, o)
		}
		if err := goOnWith(ctx, term, o); err != nil {
			return err
		}
		if _, err := s.Join(o); err != nil {
			return err
		}
	}
	return nil
}

// mention says what was found, and how to name it.
func mention(term *terminal, o backend.Others) error {
	if err := showFound(term, o); err != nil || o.Nodes == "" {
		return err
	}
	term.printf("%s\n  --nodes %s", output.WrapSentence(term.text("others.list"), ""), remote.Quote(o.Nodes))
	return nil
}

// goOnWith shows what was found and asks whether to go on with it.
func goOnWith(ctx context.Context, term *terminal, o backend.Others) error {
	if err := mention(term, o); err != nil {
		return err
	}
	if !term.interactive() {
		return wrongUsage(msg.M("others.unasked"), msg.M("others.hint.copy"))
	}
	return term.agreed(ctx, msg.M("others.ask", "n", o.Size), msg.M("others.hint.choose"))
}

// goOnAlone is for a node of whose cluster nothing else can be reached or is known.
func goOnAlone(ctx context.Context, term *terminal, o backend.Others) error {
	if err := showFound(term, o); err != nil {
		return err
	}
	if !term.interactive() {
		return wrongUsage(msg.M("others.unsure"), msg.M("others.hint.alone"))
	}
	return term.agreed(ctx, msg.M("others.ask-alone"), msg.M("others.hint.name"))
}

// sayMissing says that a cluster file lacks members, and how to get one that has them.
func sayMissing(term *terminal, c inventory.Cluster, f etcdops.Facts) {
	if c.Path == "" || f.Platform() == "" || !f.Diagnosed() {
		return
	}
	if o := session.OthersOf(c, session.Rest{Facts: f, Others: diagnosis.FindOthers(f, nil)}); o.Nodes != "" {
		term.printWrapped("others.not-in-file", "n", len(o.Found), "path", c.Path,
			"command", "novatui init --cluster "+remote.Quote(c.Path)+" --out FILE")
	}
}

// showFound says what was found.
func showFound(term *terminal, o backend.Others) error {
	if o.Nothing() {
		return nil
	}
	term.printMsg(o.Text)
	if o.Alone {
		return nil
	}
	// Nothing may be cut or hidden: the user is about to agree to these addresses.
	t := output.Table{Columns: []output.Column{{Title: term.text("others.col.member")}, {Title: term.text("others.col.address")}, {Title: term.text("others.col.from")}}}
	for _, f := range o.Found {
		address := f.Address
		if address == "" {
			address = term.text("others.no-address", "told", f.Told)
		}
		t.Add(f.Name, address, term.msgs().S(f.From))
	}
	console := term.console()
	console.Stdout = term.stderr
	if err := console.WriteTable(t); err != nil {
		return err
	}
	for _, note := range o.Notes {
		term.printMsg(note)
	}
	return nil
}
