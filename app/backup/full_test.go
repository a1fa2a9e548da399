package backup

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
)

func TestFullBackupIsNamed(t *testing.T) {
	dir := t.TempDir()
	snapshot := filepath.Join(dir, "etcd_snapshot_prod_2026-01-31_020000.db")
	archive := etcddb.Inspection{Copy: etcddb.Copy{Path: fullbackup.NameArchive(snapshot, "m1")}, Problem: etcddb.ProblemNone}
	for _, file := range []string{snapshot, archive.Path} {
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if said := msg.New("en").S(explainProblem(archive)); !strings.Contains(said, "novatui rehearse "+snapshot) {
		t.Errorf("of an archive: %s", said)
	}
	if err := explainUnreadable(session.File{Path: dir}, fs.ErrInvalid); !strings.Contains(err.Error(), "full backup") {
		t.Errorf("of the directory: %v", err)
	}
	if archive.Problem = etcddb.ProblemTorn; explainProblem(archive).ID != archive.Explain().ID {
		t.Error("a truncated archive is not called so")
	}
}
