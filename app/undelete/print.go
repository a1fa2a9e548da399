package undelete

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/remote"
)

// Load reads the objects of a request from a snapshot or from the live cluster, and builds their plan.
func Load(ctx context.Context, keys *keyring.Keyring, from session.Source, r Request) (Plan, error) {
	selected, err := session.Select(ctx, from, r.Selection())
	if err != nil {
		return Plan{}, clierr.BadFile(err, msg.Msg{})
	}
	var deleted collect.Deletions
	if r.Live {
		if deleted, err = keys.Session.ListDeletions(ctx, selected.Registry+"/"); err != nil {
			return Plan{}, err
		}
		if r.DeletedOnly {
			r.Only = findAbsent(etcddb.Selected{Registry: selected.Registry, Values: deleted.Values}, selected)
		}
		// An object that was recreated between the two reads is taken as it is now.
		maps.Copy(deleted.Values, selected.Values)
		selected.Values = deleted.Values
	}
	if err := decrypt(ctx, keys, from, selected, r); err != nil {
		return Plan{}, err
	}
	if r.kubectl, err = findKubectl(ctx, keys.Session); err != nil {
		return Plan{}, err
	}
	r.keyFile = keys.File()
	plan, err := buildOrRefuse(r, selected)
	plan.recordDeletions(selected.Registry, r.Name, deleted)
	return plan, err
}

// decrypt decrypts the values that some requests need. A Secret that only has the name of a requested Deployment must
// not start a search for keys.
func decrypt(ctx context.Context, keys *keyring.Keyring, from session.Source, selected etcddb.Selected, requests ...Request) error {
	needed := maps.Clone(selected.Values)
	maps.DeleteFunc(needed, func(key string, _ []byte) bool {
		id, ok := kubeobject.Of(selected.Registry, key)
		return !ok || !slices.ContainsFunc(requests, func(r Request) bool {
			return r.IsNamespace() && r.wants(id) || id.Is(r.Kind) || id.Kind == "PersistentVolume"
		})
	})
	err := keys.Decrypt(ctx, needed, from)
	maps.Copy(selected.Values, needed)
	return err
}

// Result is the plan of one request, or why it has none.
type Result struct {
	Request Request
	Plan    Plan
	Err     error
}

// LoadEach is Load for several requests to one snapshot, which is read once. The results are in the order in which
// their objects have to be created.
func LoadEach(ctx context.Context, keys *keyring.Keyring, from session.Source, requests []Request) ([]Result, error) {
	var union etcddb.Selection
	for _, r := range requests {
		union.Suffixes = append(union.Suffixes, r.Selection().Suffixes...)
		union.Contains = append(union.Contains, r.Selection().Contains...)
	}
	selected, err := session.Select(ctx, from, union)
	if err != nil {
		return nil, clierr.BadFile(err, msg.Msg{})
	}
	if err := decrypt(ctx, keys, from, selected, requests...); err != nil {
		return nil, err
	}
	kubectl, err := findKubectl(ctx, keys.Session)
	if err != nil {
		return nil, err
	}
	results := make([]Result, len(requests))
	for i, r := range requests {
		r.kubectl = kubectl
		selection, own := r.Selection(), etcddb.Selected{Registry: selected.Registry, Values: maps.Clone(selected.Values)}
		maps.DeleteFunc(own.Values, func(key string, _ []byte) bool { return !selection.Matches(key) })
		plan, err := buildOrRefuse(r, own)
		results[i] = Result{r, plan, err}
	}
	slices.SortStableFunc(results, func(a, b Result) int { return a.Plan.rank - b.Plan.rank })
	return results, nil
}

// buildOrRefuse is Build with a refusal marked as wrong usage.
func buildOrRefuse(r Request, selected etcddb.Selected) (Plan, error) {
	plan, err := Build(r, selected)
	if refused, ok := errors.AsType[*Error](err); ok {
		return plan, clierr.Usage(refused.What, refused.Hint)
	}
	return plan, err
}

// Print writes the manifests to stdout and everything else to stderr. It fails if the output is incomplete.
func Print(c output.Console, plan Plan) error {
	if err := output.WriteText(c.Stdout, "objects", plan.YAML); err != nil {
		return err
	}
	c.PrintWrapped(c.T("undelete.bookkeeping"))
	printList(c, msg.M("undelete.title.recreated"), plan.ListRecreated())
	printList(c, msg.M("undelete.title.existing"), listByKind(plan.Existing, fewNames))
	printNotes(c, msg.M("undelete.title.skipped"), plan.Skipped)
	printNotes(c, msg.M("undelete.title.changed"), plan.Changed)
	printDeleted(c, plan)
	printNotes(c, msg.M("undelete.title.warnings"), plan.Warnings)
	printNotes(c, msg.M("undelete.title.steps"), plan.Steps)
	printNotes(c, msg.M("undelete.title.missing"), plan.Missing)
	if len(plan.Missing) > 0 {
		return msg.WithHint(msg.Error{Msg: msg.M("undelete.incomplete")}, msg.M("undelete.hint.incomplete"))
	}
	return nil
}

func printList(c output.Console, title msg.Msg, lines []string) {
	if len(lines) == 0 {
		return
	}
	c.Printf("\n%s", output.WrapSentence(c.Printer.S(title), ""))
	for _, line := range lines {
		c.Printf("%s", output.WrapItem(line, "  - ", output.Width))
	}
}

// fewNames of objects that need no decision are enough: more would push the notes off the screen.
const fewNames = 3

// ListRecreated returns a line for each kind in Recreated, with its first names. Events are only counted.
func (p Plan) ListRecreated() []string { return listByKind(p.Recreated, fewNames) }

func listByKind(ids []kubeobject.Object, mostNames int) []string {
	names := map[string][]string{}
	for _, id := range ids {
		names[id.Kind] = append(names[id.Kind], id.Name)
	}
	var lines []string
	for _, kind := range slices.Sorted(maps.Keys(names)) {
		line := fmt.Sprintf("%s (%d)", kind, len(names[kind]))
		if kind != "Event" {
			shown := names[kind]
			if len(shown) > mostNames {
				shown = append(shown[:mostNames], "…")
			}
			line += ": " + strings.Join(shown, ", ")
		}
		lines = append(lines, strings.ReplaceAll(line, "\n", " "))
	}
	return lines
}

// ListSteps returns Steps for YAML that was saved at path.
func (p Plan) ListSteps(path string) []Note {
	steps := slices.Clone(p.Steps)
	for i, step := range steps {
		// Only a prefix is replaced: the rest of a command can hold text from the snapshot.
		for _, start := range []string{p.kubectl.format("create", "-f"), p.kubectl.format("apply", "--server-side", "-f")} {
			if rest, ok := strings.CutPrefix(step.Command, start+" FILE"); ok {
				steps[i].Command = start + " " + remote.Quote(path) + rest
			}
		}
	}
	return steps
}

// Message returns the text of a note after the name of its object.
func (n Note) Message() msg.Msg {
	if n.Object == (kubeobject.Object{}) {
		return n.Text
	}
	return msg.M("undelete.note", "object", n.Object.String(), "text", n.Text)
}

// printNotes prints a list. A command stands unwrapped on a line of its own, ready to paste.
func printNotes(c output.Console, title msg.Msg, notes []Note) {
	if len(notes) == 0 {
		return
	}
	c.Printf("\n%s", output.WrapSentence(c.Printer.S(title), ""))
	var shown []snapshotview.Note
	for _, note := range notes {
		shown = append(shown, snapshotview.Note{Text: note.Message(), Command: note.Command})
	}
	for _, note := range snapshotview.MergeNotes(shown) {
		// A line break in a name must not start a line that looks like a command.
		c.Printf("%s", output.WrapItem(strings.ReplaceAll(c.Printer.S(note.Text), "\n", " "), "  - ", output.Width))
		if note.Command != "" {
			c.Printf("      %s", remote.Clean(note.Command))
		}
	}
}
