package etcddb

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/test/testkit"
)

// runOnFile runs a script in a new directory that has content as the file db. It needs the script's first word.
func runOnFile(t *testing.T, content []byte, script string) (dir string) {
	t.Helper()
	if _, err := exec.LookPath(strings.Fields(script)[0]); err != nil {
		t.Skip(err)
	}
	command := exec.Command("sh", "-c", script)
	command.Dir = t.TempDir()
	lay(t, command.Dir+"/db", content)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return command.Dir
}

func mustInspect(t *testing.T, path string) Inspection {
	t.Helper()
	x, err := Inspect(t.Context(), t.TempDir(), path)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// TestZeroPaddingIsReadOrNamed: a file that a tape or dd has padded is never called truncated or corrupt.
func TestZeroPaddingIsReadOrNamed(t *testing.T) {
	db := saved(sample(t))
	for script, allowsPadding := range map[string]bool{
		"tar cf - db": true, "zip -q - db": true, "xz -1 -c db": true,
		"gzip -c db": false, "tar czf - db": false, "split -n 3 --filter=gzip db": false, "zstd -c db": false, "bzip2 -c db": false, "lz4 -c db": false,
	} {
		t.Run(script, func(t *testing.T) {
			packed := mustRead(t, runOnFile(t, db, script+" >out")+"/out")
			for _, zeros := range []int{0, 1, 3, 8, 6000, 1 << 20} {
				if strings.HasPrefix(script, "xz") && zeros%4 != 0 { // Its files and blocks of any medium have multiples of four bytes.
					continue
				}
				x := readEveryWay(t, slices.Concat(packed, make([]byte, zeros)))
				isRead := x.Problem == "" && x.ContentSHA256 == sumOf(db)
				isNamed := x.Unreadable != nil && x.Unreadable.Cause == backupfile.CauseDataAfter
				if !isRead && (zeros == 0 || allowsPadding || !isNamed) {
					t.Errorf("%d zeros: %s: %s", zeros, x.Problem, x.Error)
				}
			}
			clear(packed[len(packed)/2:])
			if x := readEveryWay(t, packed); x.Problem == "" {
				t.Error("zeros in place of the data were taken for padding")
			}
		})
	}
}

// TestUnreadFormIsNamed also runs the printed command.
func TestUnreadFormIsNamed(t *testing.T) {
	db := saved(sample(t))
	for script, cause := range map[string]string{
		"split -n 3 db out.":                                       "split",
		"split -b 8192 -d db 'out [1].part'":                       "split",
		"split -n 3 -a 3 --numeric-suffixes=1 db out.db.":          "split",
		"split -n 2 -a 1 db out.":                                  "split",
		"gzip db && split -n 30 db.gz out":                         "split",
		"gzip db && split -n 3 --additional-suffix=.gz db.gz out-": "split",
		"zip -q -0 -s 64k out.zip db":                              "split-zip",
		"xz --format=lzma -c db >out":                              "lzma",
		"head -c 6000 /dev/zero | cat db - >out":                   "zeros-after",
		"head -c 512 /dev/zero | cat db - >out":                    "zeros-after",
		"gzip -c db | cat - db >out":                               "data-after",
	} {
		t.Run(script, func(t *testing.T) {
			files, _ := filepath.Glob(runOnFile(t, db, script) + "/out*")
			var x Inspection
			for _, file := range files {
				x = mustInspect(t, file)
				if x.Unreadable == nil || string(x.Unreadable.Cause) != cause || x.Condition != Unreadable || !msg.Known("backup.cause."+cause) {
					t.Fatalf("%s: %s: %s", filepath.Base(file), x.Problem, x.Error)
				}
			}
			if command := x.Unreadable.Command(x.Path); command != "" || cause == "split" {
				if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil || mustInspect(t, x.Path+".out").ContentSHA256 != sumOf(db) {
					t.Errorf("%s does not give the snapshot: %v: %s", command, err, out)
				}
			}
		})
	}
}

func TestNumberedBackupsAreNotParts(t *testing.T) {
	db := saved(sample(t))
	torn, noise := db[:len(db)/2], bytes.Repeat([]byte{1}, len(db)/2)
	for i, contents := range [][][]byte{
		{torn, torn}, {torn, db}, {db, noise}, {noise, noise}, {torn, nil},
		{torn, []byte("<html>403</html>")}, {torn, []byte("Error: context deadline exceeded\n")}, {torn, make([]byte, len(db))},
	} {
		dir := t.TempDir()
		lay(t, dir+"/etcd-01.db", contents[0])
		lay(t, dir+"/etcd-02.db", contents[1])
		if mustInspect(t, dir+"/etcd-01.db").Problem == ProblemUnsupported || mustInspect(t, dir+"/etcd-02.db").Problem == ProblemUnsupported {
			t.Errorf("pair %d is taken for the parts of one file", i)
		}
	}
}

func TestIdenticalCopiesAreOneDatabase(t *testing.T) {
	db := saved(sample(t))
	dir := runOnFile(t, db, "cp db latest.db && gzip -k db && tar czf out db latest.db db.gz")
	for path, member := range map[string]string{"/out": "db", "/out#latest.db": "latest.db"} {
		if x := mustInspect(t, dir+path); x.Problem != "" || x.ContentSHA256 != sumOf(db) || x.Member != member || x.File() != dir+"/out" {
			t.Errorf("%s: %+v", path, x)
		}
	}
	want, _ := ReadIndex(dir + "/db")
	if got, err := ReadPackedIndex(t.Context(), dir, dir+"/out"); err != nil || !slices.Equal(got.Changes, want.Changes) {
		t.Errorf("%d changes, want %d: %v", len(got.Changes), len(want.Changes), err)
	}
	readEveryWay(t, mustRead(t, dir+"/out"))
}

// TestTextInPlaceOfASnapshot: a script may take the problem "none" for no problem.
func TestTextInPlaceOfASnapshot(t *testing.T) {
	for _, text := range []string{"Error: context deadline exceeded\n", "<html>403</html>", "\x01\x02"} {
		file := t.TempDir() + "/etcd.db"
		lay(t, file, []byte(text))
		if x := mustInspect(t, file); x.Problem != ProblemDamaged || x.ContentBytes != int64(len(text)) || x.ContentSHA256 != sumOf([]byte(text)) {
			t.Errorf("%q: %+v", text, x)
		}
	}
}

func TestPackingOfAFileWithoutADatabase(t *testing.T) {
	text := gzipped(t, []byte("text"))
	for want, content := range map[Packing][]byte{Gzip: text, Tar: tarred(t, entry{"log.gz", text})} {
		if x := readEveryWay(t, content); x.Problem != ProblemNone || x.Packing != want {
			t.Errorf("%s: %+v", want, x)
		}
	}
}

// TestCutStreamIsNotCompleted includes an lz4 frame without a checksum, whose last four bytes are zeros.
func TestCutStreamIsNotCompleted(t *testing.T) {
	db := saved(sample(t))
	for _, script := range []string{"gzip", "zstd", "zstd --no-check", "xz -1", "bzip2", "lz4", "lz4 --no-frame-crc"} {
		t.Run(script, func(t *testing.T) {
			file := runOnFile(t, db, script+" -c db >out") + "/out"
			packed := mustRead(t, file)
			for cut := 1; cut <= 12; cut++ {
				lay(t, file, packed[:len(packed)-cut])
				if x := mustInspect(t, file); x.Problem != ProblemTorn {
					t.Errorf("without %d bytes: %q: %s", cut, x.Problem, x.Error)
				}
			}
			lay(t, file, append(packed, "ab\x00\x00"...))
			if mustInspect(t, file).Problem == "" {
				t.Error("other bytes were taken for padding")
			}
		})
	}
}

func TestPaddingDoesNotHideAWrongChecksum(t *testing.T) {
	s := openStore(t, t.TempDir()+"/db")
	s.kubernetes("8c1e")
	s.put(recordKey(0), "original")
	var pages bytes.Buffer
	db, err := bolt.Open(s.copy(), 0o600, &bolt.Options{ReadOnly: true})
	testkit.Must(t, err)
	testkit.Must(t, db.View(func(tx *bolt.Tx) error { _, err := tx.WriteTo(&pages); return err }), db.Close())
	intact := saved(pages.Bytes())
	if x := readEveryWay(t, bytes.Repeat(intact, 2)); x.Problem != ProblemMangled || x.Unreadable.Offset != int64(len(intact)) {
		t.Errorf("a snapshot that was appended to another: %q, %+v", x.Problem, x.Unreadable)
	}
	for want, content := range map[Problem][]byte{"": intact, ProblemHash: bytes.ReplaceAll(intact, []byte("original"), []byte("oriGinal"))} {
		for _, block := range []string{"512", "1M"} {
			if x := readEveryWay(t, mustRead(t, runOnFile(t, content, "dd if=db of=out conv=sync bs="+block)+"/out")); x.Problem != want {
				t.Errorf("blocks of %s: %q, want %q", block, x.Problem, want)
			}
		}
	}
}

func TestLoneFirstPartIsNamed(t *testing.T) {
	db := saved(sample(t))
	for want, names := range map[Problem][]string{
		ProblemUnsupported: {"xaa", "x00", "etcd.db.aa", "etcd.db.001", "etcd.db.00", "etcd-1217.part-aa", "etcd.part00"},
		ProblemTorn:        {"etcd.db.1", "etcd-03.00", "etcd-2026-12-01", "etcd-7f3aa", "etcd-001.db", "etcd-001"},
	} {
		for _, name := range names {
			file := filepath.Join(t.TempDir(), name)
			lay(t, file, db[:len(db)/2])
			if x := mustInspect(t, file); x.Problem != want {
				t.Errorf("%s: %q, want %q", name, x.Problem, want)
			}
		}
	}
}
