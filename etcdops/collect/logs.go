package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// fillLogs reads the ends of the raft logs where they may have to tell whose data are
// the newest: no member is healthy, or several are silent. They are read anew each
// time, because a choice rests on them.
func (a *nodeAccess) fillLogs(ctx context.Context, f *etcdops.Facts) {
	healthy, silent := 0, 0
	for _, n := range f.Nodes {
		if n.Endpoint.Healthy {
			healthy++
		}
		if n.Reachable && !n.Endpoint.Answers && n.WAL.HasWAL {
			silent++
		}
	}
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		f.Nodes[i].Log = nodeops.LogFacts{}
		if n.Reachable && n.WAL.HasWAL && (healthy == 0 || silent > 1) {
			f.Nodes[i].Log = a.readLog(ctx, n)
		}
		return nil
	})
}

// refreshLogs reads the WALs again if a database, which was read later, is ahead of its own. A member in a crash loop
// applies entries between the two reads, although it is down at both.
func (a *nodeAccess) refreshLogs(ctx context.Context, f *etcdops.Facts) {
	if slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		own, _ := f.Copies.Of(n.Node)
		return n.Log.Known() && n.Log.Index < own.Applied
	}) {
		f.Nodes = slices.Clone(f.Nodes)
		a.fillLogs(ctx, f)
	}
}

// readLog reads the end of the log of a node's member.
func (a *nodeAccess) readLog(ctx context.Context, n nodeops.NodeFacts) nodeops.LogFacts {
	conn, err := a.conns.Conn(ctx, n.Node)
	if err != nil {
		return nodeops.LogFacts{Error: remote.Clean(err.Error())}
	}
	ctx, cancel := context.WithTimeout(ctx, nodeops.ProbeTimeout)
	defer cancel()
	end, err := ReadLogEnd(func(whole bool) (remote.Result, error) {
		cmd, err := a.host(n).Restorer().LogEnd("", whole)
		if err != nil {
			return remote.Result{}, err
		}
		res, err := conn.Run(ctx, cmd, remote.Streams{})
		return res, cmp.Or(err, res.Check(n.Node, cmd))
	})
	if err != nil {
		return nodeops.LogFacts{Error: remote.Clean(err.Error())}
	}
	return end.LogFacts
}

// ReadLogEnd reads the end of a log by Host.LogEnd, which run runs: first what was
// written last, and the whole file where that does not tell.
func ReadLogEnd(run func(whole bool) (remote.Result, error)) (LogEnd, error) {
	var end LogEnd
	for _, whole := range []bool{false, true} {
		res, err := run(whole)
		if err != nil {
			return end, fmt.Errorf("reading the raft log: %w", err)
		}
		if end, err = ParseLogEnd(res.Stdout); !errors.Is(err, ErrLogCut) {
			return end, err
		}
	}
	return end, ErrLogCut
}
