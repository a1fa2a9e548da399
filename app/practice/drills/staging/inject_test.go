package staging

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
)

// member is a data directory with a real WAL, and the directory with the data of before the drill.
type member struct{ data, original string }

func (m member) db() string  { return filepath.Join(m.data, "member/db") }
func (m member) wal() string { return filepath.Join(m.data, "member/wal") }

var database = bytes.Repeat([]byte("page"), 4096)

func newMember(t *testing.T) member {
	t.Helper()
	m := member{filepath.Join(t.TempDir(), "etcd"), filepath.Join(t.TempDir(), "original")}
	testkit.Must(t, errors.Join(os.MkdirAll(filepath.Dir(m.db()), 0o700), os.MkdirAll(m.original+"/member", 0o700), os.WriteFile(m.db(), database, 0o600)))
	log, err := wal.Create(zap.NewNop(), m.wal(), []byte("odd"))
	testkit.Must(t, err)
	var entries []*raftpb.Entry
	for i, size := range []int{3, 20, 301, 9} {
		entries = append(entries, &raftpb.Entry{Index: new(uint64(i + 1)), Term: new(uint64(1)), Data: bytes.Repeat([]byte("x"), size)})
	}
	testkit.Must(t, errors.Join(log.Save(&raftpb.HardState{Term: new(uint64(1))}, entries), log.Close()))
	testkit.Must(t, m.readWAL())
	return m
}

func (m member) readWAL() error {
	log, err := wal.OpenForRead(zap.NewNop(), m.wal(), &walpb.Snapshot{})
	if err != nil {
		return err
	}
	defer log.Close()
	_, _, _, err = log.ReadAll()
	return err
}

func (m member) inject(t *testing.T, fault string) error {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-c", script.Text("inject-fault.sh"), "novatui",
		fault, m.original+".mark", "tag", "etcd.service", "0", m.db(), m.wal(), m.data, m.original).CombinedOutput()
	t.Logf("%s: %s", fault, out)
	return err
}

func TestCorruptWALBreaksAChecksum(t *testing.T) {
	m := newMember(t)
	testkit.Must(t, m.inject(t, CorruptWAL))
	if err := m.readWAL(); !errors.Is(err, walpb.ErrCRCMismatch) {
		t.Errorf("etcd reads the WAL with %v", err)
	}
}

func TestOverwritingKeepsTheSize(t *testing.T) {
	for fault, intact := range map[string]int{CorruptDB: 8192, Ruin: 0} {
		m := newMember(t)
		testkit.Must(t, m.inject(t, fault))
		got, err := os.ReadFile(m.db())
		if testkit.Must(t, err); len(got) != len(database) || bytes.Count(got, []byte("page")) != intact/4 {
			t.Errorf("%s: %d of %d bytes are intact, want %d", fault, 4*bytes.Count(got, []byte("page")), len(got), intact)
		}
	}
}

func TestEmptyRenamesTheData(t *testing.T) {
	m := newMember(t)
	testkit.Must(t, m.inject(t, Empty))
	left, _ := os.ReadDir(m.data)
	if got, err := os.ReadFile(m.original + ".drill/member/db"); len(left) > 0 || !bytes.Equal(got, database) {
		t.Errorf("left: %v; the renamed database: %v", left, err)
	}
}

func TestNothingIsInjectedWithoutTheOriginalData(t *testing.T) {
	m := newMember(t)
	testkit.Must(t, os.Remove(m.original+"/member"))
	err := m.inject(t, Ruin)
	if got, _ := os.ReadFile(m.db()); err == nil || !bytes.Equal(got, database) || m.readWAL() != nil {
		t.Errorf("the data was changed, or the script did not refuse: %v", err)
	}
}
