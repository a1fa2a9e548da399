package etcdops

import "github.com/novatui/novatui/etcdops/objects"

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
	objects.Usage
	// Error says why the database file could not be read. Live data and old revisions are unknown then.
	Error string `json:"error,omitempty"`
}
