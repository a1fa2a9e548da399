package etcdops

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// shownShares is how many of each list a screen shows. The JSON has more.
const shownShares = 3

// UsageFacts says what fills the database of one member. It is collected only where the quota is reached or near.
type UsageFacts struct {
	Node       string `json:"node"`
	QuotaBytes int64  `json:"quota_bytes"`
	// SizeBytes is what etcd compares with the quota: the sum of the next three.
	SizeBytes int64 `json:"size_bytes"`
	// LiveBytes remain after a compaction and a defragmentation. They include their share of the pages' overhead.
	LiveBytes    int64 `json:"live_bytes"`
	HistoryBytes int64 `json:"old_revisions_bytes"`
	FreeBytes    int64 `json:"free_bytes"`
	kubeobject.Usage
	// Error says why the database file could not be read. Live data and old revisions are unknown then.
	Error string `json:"error,omitempty"`
}

// Measured reports whether the database was read.
func (u UsageFacts) Measured() bool { return u.Node != "" && u.Error == "" && u.QuotaBytes > 0 }

// LivePercent is how much of the quota a compaction and a defragmentation would leave in use.
func (u UsageFacts) LivePercent() int64 { return u.LiveBytes * 100 / max(1, u.QuotaBytes) }

// Overfull reports whether the live data alone leaves too little of the quota, so that a defragmentation is not enough.
// A fifth of a small quota is used up by the history between two compactions.
func (u UsageFacts) Overfull() bool {
	tight := u.LivePercent() >= nodeops.QuotaTightPercent && u.QuotaBytes-u.LiveBytes < nodeops.DefragBytes
	return u.Measured() && (tight || u.LivePercent() >= nodeops.QuotaFullPercent)
}

// Roomy reports whether the live data was seen to leave room, however much history is in use beside it.
func (u UsageFacts) Roomy() bool { return u.Measured() && u.LivePercent() < nodeops.QuotaTightPercent }

// Lines returns the report for people: a heading, then a line for each figure. It is empty where nothing was measured.
func (u UsageFacts) Lines() []msg.Msg {
	if u.Node == "" {
		return nil
	}
	lines := []msg.Msg{msg.M("quota.db.head", "node", u.Node, "size", nodeops.SizeText(u.SizeBytes), "quota", nodeops.SizeText(u.QuotaBytes))}
	if u.Error != "" {
		return append(lines, msg.M("quota.db.unread", "free", nodeops.SizeText(u.FreeBytes), "error", u.Error))
	}
	lines = append(lines, msg.M("quota.db.parts", "live", nodeops.SizeText(u.LiveBytes), "history", nodeops.SizeText(u.HistoryBytes), "free", nodeops.SizeText(u.FreeBytes)))
	// What takes less than a hundredth would only hide the rest.
	matters := func(bytes int64) bool { return bytes*100 >= u.SizeBytes }
	for _, list := range []struct {
		id     string
		shares []kubeobject.Share
	}{{"quota.db.kind", u.Kinds}, {"quota.db.namespace", u.Namespaces}, {"quota.db.writer", u.Writers}} {
		for i, s := range list.shares {
			if i < shownShares && matters(s.Bytes+s.HistoryBytes) {
				share := msg.M("quota.db.share", "n", s.Objects, "size", nodeops.SizeText(s.Bytes),
					"churns", matters(s.HistoryBytes), "history", nodeops.SizeText(s.HistoryBytes))
				lines = append(lines, msg.M(list.id, "name", s.Name, "share", share))
			}
		}
	}
	for _, w := range u.Largest[:min(len(u.Largest), shownShares)] {
		lines = append(lines, msg.M("quota.db.largest", "name", w.String(), "size", nodeops.SizeText(w.Bytes)))
	}
	return lines
}
