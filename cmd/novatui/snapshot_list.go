package main

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
)

// writeCopies writes the table of `snapshot list`. Who saved a copy, what with, and which key it needs have columns only
// where some copy tells it.
func (p *program) writeCopies(list []etcdops.Copy) error {
	if len(list) == 0 {
		p.say("%s", sentence(p.t("copies.none"), ""))
		return nil
	}
	t := textTable{header: []string{
		p.t("copies.col.as-of"), p.t("cmd.col.node"), p.t("copies.col.copy"), ">" + p.t("copies.col.keys"), ">" + p.t("copies.col.size"), p.t("cmd.col.state"), p.t("copies.col.differs"),
	}}
	lost := slices.ContainsFunc(list, func(c etcdops.Copy) bool { return c.Reference && c.Empty })
	for _, c := range list {
		where, keys := c.Path, strconv.FormatInt(c.Keys, 10)
		if c.Kind == history.Member { // it does not count them
			where, keys = p.t("copies.member"), ""
		}
		if c.Condition != history.Whole {
			keys = "-"
		}
		t.add(msg.Stamp(c.Moment()), cmp.Or(c.Node, "-"), where, keys, p.msgs().S(etcdops.SizeText(c.SizeBytes)), p.copyState(c), p.differs(c, lost))
	}
	spare := []int{4, 3}
	for _, column := range []struct {
		title string
		cell  func(etcdops.Copy) string
	}{{"copies.col.sealed", p.sealed}, {"copies.col.beside", p.beside}, {"copies.col.platform", platformOf}} {
		if !slices.ContainsFunc(list, func(c etcdops.Copy) bool { return column.cell(c) != "" }) {
			continue
		}
		spare = slices.Insert(spare, 0, len(t.header))
		t.header = append(t.header, p.t(column.title))
		for i, c := range list {
			t.rows[i] = append(t.rows[i], cmp.Or(column.cell(c), "-"))
		}
	}
	t.narrow(p.stdout, spare...)
	return t.write(p.stdout)
}

// sealed names the keys that a copy needs.
func (p *program) sealed(c etcdops.Copy) string {
	var keys []string
	for _, k := range c.Sealed {
		keys = append(keys, k.Key)
	}
	return strings.Join(keys, ", ")
}

// beside says what was saved with a snapshot; empty for other copies than those whose names tell when they were saved.
func (p *program) beside(c etcdops.Copy) string {
	if c.Beside == (history.Beside{}) {
		return ""
	}
	return p.t("copies.beside", "masters", c.Beside.Masters, "starvault", c.Beside.StarVault)
}

// platformOf is the release of Nova and of Kubernetes that a snapshot was saved under, by its name. Only the same one
// may restore it.
func platformOf(c etcdops.Copy) string {
	name, ok := c.Saved()
	if !ok {
		return ""
	}
	return name.NovaVersion + " / " + name.KubernetesVersion
}

// copyState says whether a copy can be restored from.
func (p *program) copyState(c etcdops.Copy) string {
	if c.Empty {
		return p.t("copies.state.empty")
	}
	if c.Condition == history.Whole && c.Doubt.Reason != "" {
		return p.t("copies.doubt")
	}
	if label := c.Label(); !label.Zero() {
		return p.msgs().S(label)
	}
	if c.Condition == history.Unread {
		return p.t("copies.unread")
	}
	return p.t("copies.state." + string(c.Condition))
}

// differs says how many objects are otherwise in a copy than in the newest data, or in those that are served.
// lost says that those lack the cluster's objects.
func (p *program) differs(c etcdops.Copy, lost bool) string {
	switch n := c.Instead.Removed + c.Instead.Changed + c.Instead.Added; {
	case lost && !c.Empty && c.To.Line == history.Foreign:
		return p.t("copies.differs.full")
	case !c.Reference && c.To.Line == history.Unknown:
		return p.t("copies.differs.unknown")
	case c.To.Line == history.Foreign:
		return p.t("copies.differs.foreign")
	case n == 0:
		return p.t("copies.differs.nothing")
	default:
		return p.t("copies.differs.objects", "n", n)
	}
}
