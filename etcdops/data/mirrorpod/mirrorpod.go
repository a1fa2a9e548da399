// Package mirrorpod finds in a member's files what the static pods looked like when they last worked. The kubelet
// replaces a mirror pod as soon as its manifest changes, and compaction then drops the old one within minutes. The WAL
// keeps it for much longer, because a pod is written once more just before it is deleted.
package mirrorpod

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// Query names a member's files, and the keys to read in them.
type Query struct {
	// DB is a file, and WAL a directory.
	DB, WAL string
	// Pods are the keys of mirror pods, and Others those of objects of which only the last value counts.
	Pods, Others []string
}

// Values has, for the key of a pod, the last value of each of its incarnations that was ready, the oldest first. Any other
// key has its last value.
type Values map[string][][]byte

// mostIncarnations bounds the values of a key.
const mostIncarnations = 8

// Read fails only if it finds nothing in either file: one of them may be what is corrupt.
func Read(ctx context.Context, q Query) (Values, error) {
	f := finder{Query: q, values: Values{}, uids: map[string][]types.UID{}}
	// The WAL ends where the database does, or later, and repeats its last revisions in their order.
	dbErr := etcddb.ScanLive(ctx, q.DB, func(r etcddb.Revision) { f.add(r.Key, r.Value) })
	if err := errors.Join(dbErr, f.scanWAL(ctx)); err != nil && len(f.values) == 0 || ctx.Err() != nil {
		return nil, fmt.Errorf("searching for mirror pods: %w", errors.Join(err, ctx.Err()))
	}
	return f.values, nil
}

type finder struct {
	Query
	values Values
	// uids are those of the pods in values.
	uids map[string][]types.UID
}

func (f finder) scanWAL(ctx context.Context) error {
	wal, err := raftlog.Scan(ctx, f.WAL, f.WAL)
	if err != nil {
		return err
	}
	log, err := raftlog.Merge([]*raftlog.WAL{wal})
	if err != nil {
		return err
	}
	for entry, err := range log.ReadAllRequests(ctx) {
		if err != nil {
			return err
		}
		for _, put := range raftlog.ListPuts(entry.Request) {
			f.add(put.GetKey(), put.GetValue())
		}
	}
	return nil
}

func (f finder) add(key, value []byte) {
	isKey := func(wanted string) bool { return wanted == string(key) }
	var pod meta.PartialObjectMetadata
	switch {
	case len(value) == 0:
	case slices.ContainsFunc(f.Others, isKey):
		f.values[string(key)] = [][]byte{bytes.Clone(value)}
	case slices.ContainsFunc(f.Pods, isKey) && isReady(value) && etcddb.ReadObject(value, &pod):
		values, uids := f.values[string(key)], f.uids[string(key)]
		if at := slices.Index(uids, pod.UID); at >= 0 {
			values, uids = slices.Delete(values, at, at+1), slices.Delete(uids, at, at+1)
		}
		oldest := max(0, len(values)+1-mostIncarnations)
		f.values[string(key)], f.uids[string(key)] = append(values[oldest:], bytes.Clone(value)), append(uids[oldest:], pod.UID)
	}
}

// isReady reports whether the kubelet has called the container of a stored pod ready. It reads the three fields by their
// numbers, because the types of core/v1 would add megabytes to the agent.
func isReady(value []byte) bool {
	const status, containerStatuses, ready protowire.Number = 3, 8, 4
	var stored runtime.Unknown
	if raw, isProto := bytes.CutPrefix(value, []byte("k8s\x00")); !isProto || stored.Unmarshal(raw) != nil {
		return false
	}
	for fields := raftlog.FindField(raftlog.FindField(stored.Raw, status), containerStatuses); len(fields) > 0; {
		number, kind, size := protowire.ConsumeField(fields)
		if size < 0 {
			return false
		}
		if number == ready && kind == protowire.VarintType {
			return fields[size-1] == 1
		}
		fields = fields[size:]
	}
	return false
}
