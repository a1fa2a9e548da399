package raftlog_test

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap/snappb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/waltest"
)

const storedMember = `{"Root":{"Children":{"0":{"Children":{"members":{"Children":{"1":{"Children":{"raftAttributes":{"Value":"{\"peerURLs\":[\"https://a:2380\"]}"}}}}}}}}}}`

// readAfterSnapshot returns the members of a raft snapshot with the voter 1, which one request follows.
func readAfterSnapshot(t *testing.T, store, request []byte) ([]raftlog.Member, error) {
	t.Helper()
	index, dir := uint64(1), t.TempDir()
	data, err := proto.Marshal(&raftpb.Snapshot{Data: store, Metadata: &raftpb.SnapshotMetadata{Index: &index, Term: &index, ConfState: &raftpb.ConfState{Voters: []uint64{1}}}})
	testkit.Must(t, err)
	crc := crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli))
	file, err := proto.Marshal(&snappb.Snapshot{Crc: &crc, Data: data})
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%016x-%016x.snap", 1, 1)), file, 0o600))
	w := waltest.Create(t, 1, 1)
	w.ReceiveSnapshot(1, 1)
	w.Append(2, 2, 2, request)
	return raftlog.ReadMembers(t.Context(), w.Dir, dir)
}

// encodeV2Publish returns the request by which a member of etcd 3.4 or 3.5 tells its name.
func encodeV2Publish() []byte {
	request := binary.AppendUvarint(protowire.AppendTag(nil, 1, protowire.VarintType), 7)
	for i, text := range []string{"PUT", "/0/members/1/attributes", `{"name":"first","clientURLs":["https://a:2379"]}`} {
		request = protowire.AppendString(protowire.AppendTag(request, protowire.Number(2+i), protowire.BytesType), text) //nolint:gosec // It is below 5.
	}
	return request
}

func TestMemberGetsTheNameThatItPublishes(t *testing.T) {
	members, err := readAfterSnapshot(t, []byte(storedMember), encodeV2Publish())
	if got, want := fmt.Sprint(members), "[{1 [https://a:2380] false first [https://a:2379]}]"; err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

// Neither the content of the store nor a request can change who is a member.
func FuzzReadMembers(f *testing.F) {
	for cut := 0; cut < 60; cut += 7 {
		f.Add([]byte(storedMember), encodeV2Publish()[:cut])
		f.Add([]byte(storedMember[cut:]), encodeV2Publish()[cut:])
	}
	f.Fuzz(func(t *testing.T, store, request []byte) {
		members, err := readAfterSnapshot(t, store, request)
		if err == nil && (len(members) != 1 || slices.ContainsFunc(members, func(m raftlog.Member) bool { return m.ID != 1 || m.Learner })) {
			t.Errorf("got %+v", members)
		}
	})
}
