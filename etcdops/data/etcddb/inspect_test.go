package etcddb

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

func sumOf(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// saved is a database as etcd saves it: with its sha256 behind it.
func saved(db []byte) []byte {
	sum := sha256.Sum256(db)
	return append(slices.Clone(db), sum[:]...)
}

// TestInspectTellsWhatTheToolTells: one look at a file tells of each form what etcd's tool says of the
// plain database, and every sum that a restore is compared by.
func TestInspectTellsWhatTheToolTells(t *testing.T) {
	db := sample(t)
	whole := saved(db)
	plain := filepath.Join(t.TempDir(), "s.db")
	lay(t, plain, whole)
	want, err := snapshot.NewV3(zap.NewNop()).Status(plain)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{
		"snapshot.db": whole, "on-demand-node-1-1700000000": whole, "a.db.gz": gzipped(t, whole), "a.zst": zstandard(t, whole),
		"a.db.tar.gz": tarred(t, entry{"opt/", nil}, entry{"opt/a.db", whole}), "a.zip": zipped(t, entry{"a", whole}),
	} {
		root := t.TempDir()
		file := filepath.Join(root, name)
		lay(t, file, content)
		x, err := Inspect(t.Context(), root, file)
		if err != nil || x.Condition != Whole || x.Revision != want.Revision || x.Keys != int64(want.TotalKey) || x.Version != want.Version {
			t.Errorf("%s: %+v, %v; the tool says %+v", name, x, err, want)
		}
		if x.SHA256 != sumOf(content) || x.ContentSHA256 != sumOf(whole) || x.Hash != HashOK || x.EtcdSum != sumOf(db) ||
			x.SizeBytes != int64(len(content)) || x.ContentBytes != int64(len(whole)) {
			t.Errorf("%s: %+v", name, x)
		}
		if left, _ := filepath.Glob(root + ScratchDir + "/*"); len(left) > 0 {
			t.Errorf("%s: left %v", name, left)
		}
	}
}

func TestInspectOfWhatIsNotWhole(t *testing.T) {
	db := sample(t)
	whole := saved(db)
	flipped := slices.Clone(whole)
	flipped[len(flipped)-1] ^= 1
	for what, c := range map[string]struct {
		content   []byte
		condition Condition
		hash      Hash
		problem   Problem
	}{
		"a member's own file":   {db, Whole, HashMissing, ""},
		"another end":           {flipped, Whole, HashBad, ProblemHash},
		"cut off in its hash":   {whole[:len(whole)-5], Whole, HashMissing, ProblemTorn},
		"cut off":               {whole[:len(whole)/2], Torn, HashMissing, ProblemTorn},
		"packed and cut off":    {gzipped(t, whole)[:2000], Torn, HashMissing, ProblemTorn},
		"text":                  {[]byte(strings.Repeat("text ", 9000)), Damaged, HashMissing, ProblemDamaged},
		"zeros":                 {make([]byte, len(db)), Damaged, HashMissing, ProblemDamaged},
		"packed text":           {gzipped(t, []byte(strings.Repeat("text ", 9000))), Damaged, HashMissing, ProblemNone},
		"../ before it":         {tarred(t, entry{"../../etc/passwd", whole}), Damaged, HashMissing, ProblemName},
		"../ behind it":         {tarred(t, entry{"a.db", whole}, entry{"a/../../b", []byte("x")}), Damaged, HashMissing, ProblemName},
		"../ in a zip":          {zipped(t, entry{"../a.db", whole}), Damaged, HashMissing, ProblemName},
		"a bomb of entries":     {tarred(t, slices.Repeat([]entry{{"a", nil}}, backupfile.DefaultMaxEntries+1)...), Unreadable, HashMissing, ProblemLarge},
		"empty":                 {nil, Damaged, HashMissing, ProblemEmpty},
		"that of an empty etcd": {mustRead(t, openStore(t, t.TempDir()+"/db").copy()), Whole, HashMissing, ProblemEmpty},
	} {
		root := t.TempDir()
		file := filepath.Join(root, "a.db")
		lay(t, file, c.content)
		x, err := Inspect(t.Context(), root, file)
		if err != nil || x.Condition != c.condition || x.Hash != c.hash || (x.Error == "") != (c.condition == Whole) || x.SHA256 != sumOf(c.content) || x.Problem != c.problem {
			t.Errorf("%s: %+v, %v", what, x, err)
		}
	}
	if _, err := Inspect(t.Context(), t.TempDir(), "/nowhere/at/all"); err == nil {
		t.Error("a file that is not there was read")
	}
}

// TestPackedIndex: a packed copy is compared like a plain one.
func TestPackedIndex(t *testing.T) {
	db, root := sample(t), t.TempDir()
	lay(t, root+"/a.db", db)
	lay(t, root+"/a.zip", zipped(t, entry{"a", db}))
	plain, err := ReadPackedIndex(t.Context(), root, root+"/a.db")
	if err != nil {
		t.Fatal(err)
	}
	packed, err := ReadPackedIndex(t.Context(), root, root+"/a.zip")
	if r := Compare(plain, packed); err != nil || r.Line != Same {
		t.Errorf("%+v, %v", r, err)
	}
}

// TestSumsOfAnyPieces: however a database arrives, its sums are the same.
func TestSumsOfAnyPieces(t *testing.T) {
	whole := saved(make([]byte, 1024))
	for piece := 1; piece <= len(whole); piece += 7 {
		s := newSums()
		for part := range slices.Chunk(whole, piece) {
			if n, err := s.Write(part); n != len(part) || err != nil {
				t.Fatal(n, err)
			}
		}
		if all, _, found := s.end(); all != sumOf(whole) || found != HashOK {
			t.Fatalf("in pieces of %d: %s %s", piece, all, found)
		}
	}
}

func mustRead(t testing.TB, file string) []byte {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
