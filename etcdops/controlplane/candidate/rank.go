package candidate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/sideeffect"
)

// MostTrials bounds the candidates of a cause. Each can take two minutes.
const MostTrials = 3

// choice is the part of a file's difference that a candidate undoes.
type choice struct {
	// file has only the edits that are undone.
	file        change.File
	setsAccess  bool
	sideEffects []sideeffect.Effect
}

// candidate is what one trial changes.
type candidate []choice

func (c candidate) needsConsent() bool {
	return slices.ContainsFunc(c, func(ch choice) bool { return len(ch.sideEffects) > 0 })
}

// identify is equal for candidates with the same effect, whatever their sources.
func (c candidate) identify() string {
	var parts []string
	for _, ch := range c {
		parts = append(parts, fmt.Sprint(ch.file.Path, ch.setsAccess))
		for _, e := range ch.file.Edits {
			parts = append(parts, fmt.Sprint(ch.file.Path, e.FormatUndo()))
		}
	}
	slices.Sort(parts)
	return fmt.Sprint(parts)
}

// ranker finds the candidates for one program that fails.
type ranker struct {
	facts   etcdops.Facts
	node    controlplane.Node
	program string
	errors  change.ErrorText
	// onlyNamed leaves out the differences that the errors do not name.
	onlyNamed bool
}

// rank returns the candidates in the order in which they are tried. The smaller a change, the more of the operator's
// work stays, so what the error names comes before an entire file. One that needs consent is offered only if no other is
// left, because it would keep an unattended repair from trying those.
func (r ranker) rank() []candidate {
	served := r.listFiles(change.Source.HasServed)
	from := func(source change.Source, s scope) candidate {
		return r.choose(r.listFiles(func(other change.Source) bool { return other == source }), s)
	}
	first := []candidate{from(change.FromUpgrade, everything), r.choose(served, named)}
	var unproven []candidate
	for _, source := range []change.Source{change.FromBackup, change.FromCopy, change.FromConfigMap, change.FromPeer} {
		first, unproven = append(first, from(source, named)), append(unproven, from(source, everything))
	}
	// A value from anywhere is likelier to be meant than the program's default.
	first, unproven = append(first, from(change.FromError, everything)), append(unproven, from(change.FromAge, everything))
	all := r.choose(served, everything)
	ranked := keepUsable(slices.Concat(first, []candidate{all[:min(len(all), 1)], all}, unproven))
	if len(ranked) > MostTrials { // All differences together matter more than the newest file alone.
		ranked = keepUsable(slices.Concat(first, []candidate{all}, unproven))
	}
	return ranked[:min(len(ranked), MostTrials)]
}

func keepUsable(all []candidate) []candidate {
	var free, asking []candidate
	seen := map[string]bool{candidate{}.identify(): true}
	for _, c := range all {
		switch id := c.identify(); {
		case seen[id]:
		case c.needsConsent():
			asking = append(asking, c)
		default:
			free, seen[id] = append(free, c), true
		}
	}
	if len(free) > 0 {
		return free
	}
	return asking[:min(len(asking), 1)]
}

// listFiles returns the differences from some sources in the files that the program depends on, the newest first.
func (r ranker) listFiles(wanted func(change.Source) bool) []change.File {
	files := slices.DeleteFunc(slices.Clone(r.node.Changes), func(f change.File) bool {
		return !wanted(f.Source) || f.Program != r.program && !r.isBelow(f.Program)
	})
	slices.SortStableFunc(files, func(a, b change.File) int { return cmp.Or(b.Changed.Compare(a.Changed), cmp.Compare(a.Path, b.Path)) })
	return files
}

// isBelow reports whether a program is one without which no static pod runs.
func (r ranker) isBelow(program string) bool {
	_, isUnit := r.findEtcdUnit()
	runtime := r.node.Runtime.Program()
	return program == change.Host || !isUnit && (program == controlplane.Kubelet && r.program != runtime || program == runtime)
}

// findEtcdUnit returns the failing program's unit, if it is an etcd that systemd runs.
func (r ranker) findEtcdUnit() (string, bool) {
	host, _ := r.facts.NodeByName(r.node.Name)
	return host.Service.Name, r.program == controlplane.Etcd && host.Service.Installed() && !host.Service.Pod()
}

// scope says which edits of a file a candidate undoes.
type scope bool

const (
	named      scope = false
	everything scope = true
)

func (r ranker) choose(files []change.File, s scope) candidate {
	var c candidate
	for _, f := range files {
		if ch := r.chooseIn(f, s == everything && r.mayBeAtFault(f)); len(ch.file.Edits) > 0 || ch.setsAccess {
			c = append(c, ch)
		}
	}
	return c
}

// mayBeAtFault reports whether a file is a suspect although no error names it.
func (r ranker) mayBeAtFault(f change.File) bool {
	attempt, _ := r.node.Attempt(r.program)
	switch {
	case f.Source.IsDerived():
		return f.Program == r.program
	case r.onlyNamed, f.Program == change.Host, f.Unread:
		return false
	}
	// A pod's own fault needs no other explanation, and a container that says why it fails was started all right.
	m, hasManifest := r.node.Manifest(r.program)
	isOwnFault := slices.Contains(controlplane.StaticPods(), r.program) && (!hasManifest || m.Error != "") || len(attempt.Log)+len(attempt.Previous) > 0
	return f.Program == r.program || !isOwnFault
}

// isNamed reports whether the errors name an edit or its line, or its file where the edit is all of that.
func (r ranker) isNamed(f change.File, e change.Edit) bool {
	line := r.errors.FindLine(f.Path)
	hasLine := line > 0 && !f.IsUnusable && e.Line <= line && line < e.Line+len(e.Current)
	return f.Source.IsDerived() && f.Program == r.program || r.errors.Names(e) || hasLine || r.errors.Has(f.Path) && (f.IsUnusable || f.Kind != change.Edited)
}

// goesAlong reports whether an edit is undone with any other. A flag that was deleted in one place and misspelt in another
// has to come back when its typo goes. Of an older version only the protections do: the rest may have been deleted long ago.
func goesAlong(f change.File, e change.Edit) bool {
	return len(e.Current) == 0 && (f.IsLast || f.Source.HasServed() && slices.ContainsFunc(e.Settings, ofSecurity.MatchString))
}

func (r ranker) chooseIn(f change.File, isSuspect bool) choice {
	isNamed := func(e change.Edit) bool { return r.isNamed(f, e) }
	hasNamed := slices.ContainsFunc(f.Edits, isNamed)
	ch := choice{file: f, setsAccess: f.HasOtherAccess() && (isSuspect || r.errors.Has(f.Path))}
	ch.file.Edits = nil
	for _, e := range f.Edits {
		isWanted := isSuspect || isNamed(e) || hasNamed && goesAlong(f, e)
		if len(e.Splices) == 0 || !isWanted {
			continue
		}
		if effects, allowed := r.judge(f, e, isNamed(e)); allowed {
			ch.file.Edits, ch.sideEffects = append(ch.file.Edits, e), append(ch.sideEffects, effects...)
		}
	}
	// Whatever else differs from such a version may be meant.
	if isUnproven(f) && !f.IsUnusable && len(f.Edits) > 1 && !lists.All(ch.file.Edits, isNamed) {
		ch.sideEffects = append(ch.sideEffects, r.declare(sideeffect.UnprovenConfig, "unproven", f, listSettings(ch.file.Edits)))
	}
	return ch
}

func isUnproven(f change.File) bool { return !f.Source.HasServed() && !f.Source.IsDerived() }
