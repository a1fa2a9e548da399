package firewall

import "strings"

// The kernel refuses loops of jumps, but nothing shows that a listing comes from the kernel.
const (
	maxDepth = 32
	maxSteps = 500_000
)

// walk follows a packet through the chains of a table. Where a condition is unknown, it follows the packet that is not
// accepted, since the connection was seen to fail.
type walk struct {
	table  *table
	packet Packet
	steps  *int // that are left
	// doubted is set once the packet may have left the path that is followed.
	doubted bool
	// suspect is the first rule that may stop the packet and is aimed. Rules that may stop any packet, as by its
	// mark, are on every Kubernetes node.
	suspect *rule
	// entered is the first of firewalld's zones that the packet enters. zone is set once the packet comes to where a
	// command for that zone would accept it, and suspectZone is what it was at the suspect.
	entered, zone, suspectZone string
}

// path is what is known of the jumps that have led to a chain.
type path struct {
	depth       int
	sure, aimed bool
}

// findBlock returns the rule that stops the packet in a base chain, or nil. It keeps the suspect only if it returns it.
func (w *walk) findBlock(base *chain) (r *rule, sure bool) {
	last := w.follow(base, path{sure: true})
	if last == nil {
		last = base.policy
	}
	switch {
	case *w.steps <= 0:
		return nil, false
	case last == nil || last.verdict == accept:
		w.zone = w.suspectZone
		return w.suspect, false
	}
	w.suspect = nil
	return last, !w.doubted
}

// follow returns the rule that surely decides, or nil if the packet returns from the chain.
func (w *walk) follow(c *chain, via path) *rule {
	if c == nil || via.depth > maxDepth {
		w.doubted = true
		return nil
	}
	w.noteZone(c.name)
	for i := 0; i < len(c.rules) && *w.steps > 0; i++ {
		*w.steps--
		r := &c.rules[i]
		matches := r.match(w.packet)
		if matches == no || r.verdict == proceed {
			continue
		}
		if last := w.apply(r, path{via.depth + 1, via.sure && matches == yes, via.aimed || r.aimed}); last != nil {
			return last
		}
		if matches == yes && r.verdict != jump {
			return nil
		}
		w.doubted = w.doubted || r.verdict == back || r.verdict == goTo
	}
	return nil
}

// apply carries out the verdict of a rule that may match, and returns the rule that surely decides, if any.
func (w *walk) apply(r *rule, via path) *rule {
	switch {
	case r.verdict == back:
	case r.verdict == jump || r.verdict == goTo:
		return w.follow(w.table.byName[r.target], via)
	case via.sure:
		return r
	case r.verdict == accept:
		w.doubted = true
	case via.aimed && w.suspect == nil:
		w.suspect, w.suspectZone = r, w.zone
	}
	return nil
}

// noteZone waits for the zone's chain of early rich rules, because firewalld's policies may decide before it. Their
// chains have names of the same form.
func (w *walk) noteZone(chain string) {
	zone, ok := strings.CutPrefix(chain, "filter_IN_")
	switch {
	case !ok || w.table.tool != Firewalld || strings.HasPrefix(zone, "policy_"):
	case w.entered == "":
		w.entered = zone
	case zone == w.entered+"_pre":
		w.zone = w.entered
	}
}
