package replay

import (
	"bytes"
	"context"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	coordination "k8s.io/api/coordination/v1"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/leaseclock"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// maxShortfall is how long before the target's time the data may end without a warning.
const maxShortfall = time.Minute

// findTime returns the index of the last lease that was renewed by the target's time, and warns if that is in doubt.
func (p *pass) findTime(ctx context.Context) (index uint64, err error) {
	s := timeSearch{target: p.Until.Time, clock: leaseclock.StartAt(p.Base.Kubernetes.AsOf)}
	for e, err := range p.log.ReadRequests(ctx, p.Base.Applied+1, p.last) {
		if err != nil {
			return 0, err
		}
		if r, ok := findRenewal(e.Request); ok && s.add(e.Index, r) {
			break
		}
	}
	switch {
	case s.first.IsZero():
		return 0, msg.Error{Msg: msg.M("replay.no-times")}
	case s.index == 0:
		return 0, lineage.Refusal{Reason: lineage.TimeBefore, Msg: msg.M("replay.time-before", "time", msg.Stamp(s.target), "first", msg.Stamp(s.first))}
	case s.passed.IsZero() && p.last < p.log.End.Index: // The writes after the gap may precede the target too.
		return 0, msg.Error{Msg: msg.M("cmd.until.time-after-gap", "time", msg.Stamp(s.reached), "index", p.last+1)}
	}
	p.warnings = append(p.warnings, s.listWarnings()...)
	return s.index, nil
}

// timeSearch finds the last renewal up to a time.
type timeSearch struct {
	target time.Time
	clock  *leaseclock.Clock
	// index and reached are those of the best renewal so far, and first is the time of the first one.
	index          uint64
	first, reached time.Time
	// passed is the first reading after the target. Once the clock has stayed beyond it, the index is final.
	passed time.Time
	after  int
	final  bool
	// nodes is the least number of nodes that voted between reached and passed.
	nodes   int
	dispute leaseclock.Dispute
}

// add takes the next renewal, and reports whether the later ones can change nothing.
func (s *timeSearch) add(index uint64, r leaseclock.Renewal) (done bool) {
	// One renewal from the far future must not end the search.
	const minAfter = 3
	s.clock.Add(r)
	now, dispute := s.clock.Read(), s.clock.FindDispute()
	// A slow clock would keep later writes. A fast one that has not reached the target does no harm.
	isSlow := r.Time.Before(now)
	if s.first.IsZero() && !isSlow {
		s.first = r.Time
	}
	switch {
	case s.final:
	case !isSlow && !r.Time.After(s.target):
		s.index, s.reached, s.passed, s.after, s.nodes = index, r.Time, time.Time{}, 0, s.clock.CountNodes()
		if dispute.By > 0 {
			s.reached = now
		}
		if s.nodes >= leaseclock.Quorum { // An earlier dispute no longer matters.
			s.dispute = dispute
		}
	case s.passed.IsZero():
		if s.nodes = min(s.nodes, s.clock.CountNodes()); now.After(s.target) {
			s.passed = now
		}
	default:
		s.after++
		s.final = s.after >= minAfter && now.Sub(s.passed) > leaseclock.Memory
	}
	if dispute.By > s.dispute.By {
		s.dispute = dispute
	}
	// Without a majority, a clock may prove wrong much later: when it is set, or when another node starts.
	return s.final && s.nodes >= leaseclock.Quorum
}

func (s *timeSearch) listWarnings() (warnings []msg.Msg) {
	switch {
	case s.dispute.By > 0 && s.nodes < leaseclock.Quorum:
		warnings = append(warnings, msg.M("clock.undecided", "dispute", describeDispute(s.dispute)))
	case s.dispute.By > 0:
		warnings = append(warnings, msg.M("clock.outvoted", "dispute", describeDispute(s.dispute), "nodes", s.nodes, "seconds", int(leaseclock.Period.Seconds())))
	}
	if s.target.Sub(s.reached) > maxShortfall {
		warnings = append(warnings, msg.M("cmd.until.earlier", "time", msg.Stamp(s.reached)))
	}
	return warnings
}

func describeDispute(d leaseclock.Dispute) msg.Msg {
	by := d.By.Truncate(time.Second).String()
	if d.Ahead == d.Behind {
		return msg.M("clock.set-back", "name", quoteName(d.Ahead), "by", by)
	}
	return msg.M("clock.ahead", "ahead", quoteName(d.Ahead), "behind", quoteName(d.Behind), "by", by)
}

// quoteName returns a Lease's holder, which anybody may have written, bounded and without control characters.
func quoteName(name string) string { return fmt.Sprintf("%.63q", name) }

// findRenewal returns the renewal of the Kubernetes lease that a request writes.
func findRenewal(r *pb.InternalRaftRequest) (leaseclock.Renewal, bool) {
	for _, put := range raftlog.ListPuts(r) {
		var lease coordination.Lease
		if bytes.Contains(put.Key, []byte("/leases/")) && etcddb.ReadObject(put.Value, &lease) {
			return leaseclock.FindRenewal(&lease)
		}
	}
	return leaseclock.Renewal{}, false
}
