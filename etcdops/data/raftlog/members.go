package raftlog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Member is an entry of the member list, with the JSON in which etcd stores it.
type Member struct {
	ID         uint64   `json:"id"`
	PeerURLs   []string `json:"peerURLs"`
	Learner    bool     `json:"isLearner"`
	Name       string   `json:"name"`
	ClientURLs []string `json:"clientURLs"`
}

// memberList is the state that the entries about members are applied to.
type memberList struct {
	members map[uint64]Member
	removed map[uint64]bool
	// surplus are the learners beyond etcd's default limit of one. Only a promotion shows that the limit was raised.
	surplus map[uint64]Member
}

// ReadMembers returns the member list of a stopped member without its database: that of its last raft snapshot, with the
// changes that it knew to be committed since. It fails if an entry between the two is unreadable.
func ReadMembers(ctx context.Context, walDir, snapDir string) ([]Member, error) {
	list, w, base, err := openAtSnapshot(ctx, walDir, snapDir)
	if err != nil {
		return nil, err
	}
	log, err := Merge([]*WAL{w})
	if err != nil {
		return nil, err
	}
	if w.Commit > base {
		for entry, err := range log.ReadEntries(ctx, base+1, w.Commit) {
			if err == nil {
				err = list.apply(entry)
			}
			if err != nil {
				return nil, fmt.Errorf("reading the changes of the member list: %w", err)
			}
		}
	}
	if len(list.members) == 0 {
		return nil, errors.New("the WAL lists no member")
	}
	return slices.SortedFunc(maps.Values(list.members), func(a, b Member) int { return cmp.Compare(a.ID, b.ID) }), nil
}

// openAtSnapshot returns the list in the newest raft snapshot that the WAL has reached, the WAL from there on, and the
// snapshot's index. Like etcd, it skips a file that is corrupt or was written just before a crash.
func openAtSnapshot(ctx context.Context, walDir, snapDir string) (list memberList, w *WAL, index uint64, err error) {
	list = memberList{members: map[uint64]Member{}, removed: map[uint64]bool{}, surplus: map[uint64]Member{}}
	files, _ := filepath.Glob(filepath.Join(snapDir, "*.snap")) // Without any, the WAL must begin with its first entry.
	for _, file := range slices.Backward(files) {
		snapshot, err := snap.Read(zap.NewNop(), file)
		if err != nil {
			continue
		}
		index = snapshot.GetMetadata().GetIndex()
		if w, err = ScanFrom(ctx, walDir, walDir, index); err != nil {
			return list, nil, 0, err
		}
		if w.Commit >= index {
			return list, w, index, list.load(snapshot)
		}
	}
	w, err = Scan(ctx, walDir, walDir)
	return list, w, 0, err
}

// storeNode is a node of the v2 store, in whose form every version of etcd writes the members into a raft snapshot.
type storeNode struct {
	Value    string
	Children map[string]storeNode
}

func (l memberList) load(snapshot *raftpb.Snapshot) error {
	var store struct{ Root storeNode }
	if err := json.Unmarshal(snapshot.GetData(), &store); err != nil {
		return fmt.Errorf("decoding a raft snapshot: %w", err)
	}
	cluster, state := store.Root.Children["0"].Children, snapshot.GetMetadata().GetConfState()
	for _, id := range slices.Concat(state.GetVoters(), state.GetLearners()) {
		var m Member
		stored := cluster["members"].Children[strconv.FormatUint(id, 16)].Children
		if err := json.Unmarshal([]byte(stored["raftAttributes"].Value), &m); err != nil {
			return fmt.Errorf("decoding member %x of a raft snapshot: %w", id, err)
		}
		_ = json.Unmarshal([]byte(stored["attributes"].Value), &m) // A member that has never started has none.
		m.ID, m.Learner = id, slices.Contains(state.GetLearners(), id)
		l.members[id] = m
	}
	for name := range cluster["removed_members"].Children {
		if id, err := strconv.ParseUint(name, 16, 64); err == nil {
			l.removed[id] = true
		}
	}
	return nil
}

func (l memberList) apply(entry *raftpb.Entry) error {
	if isRequest(entry) {
		l.applyAttributes(entry.GetData())
	}
	if entry.GetType() != raftpb.EntryConfChange {
		return nil
	}
	var change raftpb.ConfChange
	if err := proto.Unmarshal(entry.GetData(), &change); err != nil {
		return fmt.Errorf("decoding entry %d: %w", entry.GetIndex(), err)
	}
	var asked struct {
		Member
		IsPromote bool `json:"isPromote"`
	}
	if change.GetType() != raftpb.ConfChangeRemoveNode {
		if err := json.Unmarshal(change.GetContext(), &asked); err != nil {
			return fmt.Errorf("decoding the member in entry %d: %w", entry.GetIndex(), err)
		}
	}
	asked.ID = change.GetNodeId()
	if asked.IsPromote {
		l.promote(asked.ID)
	} else {
		l.change(change.GetType(), asked.Member)
	}
	return nil
}

func (l memberList) promote(id uint64) {
	m, known := l.members[id]
	if !known {
		m, known = l.surplus[id]
	}
	if m.Learner = false; known && !l.removed[id] {
		l.members[id] = m
	}
}

// change ignores what etcd commits and then refuses (membership.RaftCluster.ValidateConfigurationChange).
func (l memberList) change(kind raftpb.ConfChangeType, asked Member) {
	m, listed := l.members[asked.ID]
	all := slices.Collect(maps.Values(l.members))
	takesURL := func(other Member) bool {
		return other.ID != asked.ID && slices.ContainsFunc(other.PeerURLs, func(url string) bool { return slices.Contains(asked.PeerURLs, url) })
	}
	switch {
	case l.removed[asked.ID], slices.ContainsFunc(all, takesURL):
	case kind == raftpb.ConfChangeRemoveNode:
		delete(l.members, asked.ID)
		l.removed[asked.ID] = listed
	case listed != (kind == raftpb.ConfChangeUpdateNode):
	case listed:
		m.PeerURLs = asked.PeerURLs
		l.members[m.ID] = m
	case asked.Learner && slices.ContainsFunc(all, func(other Member) bool { return other.Learner }):
		l.surplus[asked.ID] = asked
	default:
		l.members[asked.ID] = asked
	}
}

// The fields by which a member publishes its name: of InternalRaftRequest, and of the v2 request of etcd 3.4 and 3.5.
const (
	attributesField           protowire.Number = 1301
	v2PathField, v2ValueField protowire.Number = 3, 4
)

// applyAttributes notes the name and the client URLs that a member publishes at each start.
func (l memberList) applyAttributes(request []byte) {
	var published Member
	if isV2Request(request) {
		id, _ := strings.CutSuffix(strings.TrimPrefix(string(FindField(request, v2PathField)), "/0/members/"), "/attributes")
		_ = json.Unmarshal(FindField(request, v2ValueField), &published) // Any other request has no member's ID.
		published.ID, _ = strconv.ParseUint(id, 16, 64)
	} else if r := new(pb.InternalRaftRequest); FindField(request, attributesField) != nil && proto.Unmarshal(request, r) == nil {
		attributes := r.GetClusterMemberAttrSet().GetMemberAttributes()
		published = Member{ID: r.GetClusterMemberAttrSet().GetMember_ID(), Name: attributes.GetName(), ClientURLs: attributes.GetClientUrls()}
	}
	if m, listed := l.members[published.ID]; listed {
		m.Name, m.ClientURLs = published.Name, published.ClientURLs
		l.members[m.ID] = m
	}
}

// FindField returns the content of a length-delimited field of a protobuf message, or nil.
func FindField(message []byte, wanted protowire.Number) []byte {
	for len(message) > 0 {
		number, kind, n := protowire.ConsumeField(message)
		if n < 0 {
			return nil
		}
		if number == wanted && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):n])
			return value
		}
		message = message[n:]
	}
	return nil
}
