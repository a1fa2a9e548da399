package etcddb

import (
	"archive/tar"
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
	"go.etcd.io/bbolt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
)

func compress(t testing.TB, format string, content []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	switch format {
	case "gz":
		return gzipped(t, content)
	case "zst":
		return zstandard(t, content)
	case "zip":
		return zipped(t, entry{"inner", content})
	case "tar":
		archive := tar.NewWriter(&out)
		archive.WriteHeader(&tar.Header{Name: "./inner", Size: int64(len(content))})
		w = archive
	case "xz":
		w, _ = xz.WriterConfig{DictCap: 1 << 16}.NewWriter(&out)
	case "lz4":
		w = lz4.NewWriter(&out)
	case "zlib":
		w = zlib.NewWriter(&out)
	}
	if _, err := w.Write(content); errors.Join(err, w.Close()) != nil {
		t.Fatal(format, err)
	}
	return out.Bytes()
}

// readEveryWay writes a file, and checks that verify, the search on a node, the list of a directory and the readers of keys
// say the same of it.
func readEveryWay(t *testing.T, content []byte) Inspection {
	t.Helper()
	root := t.TempDir()
	file := root + "/backup/etcd-nightly"
	lay(t, file, content)
	x, err := Inspect(t.Context(), root, file)
	if err != nil {
		t.Fatal(err)
	}
	listed, err := ListFile(t.Context(), root, file)
	if err != nil {
		t.Fatal(err)
	}
	for way, copies := range map[string][]Copy{"Search": Search(t.Context(), Places{Root: root}).Copies, "ListFile": listed} {
		switch want := x.listed(); {
		case len(copies) == 0 && x.Problem == ProblemNone:
		case len(copies) != 1 || copies[0].Condition != want.Condition || copies[0].Revision != want.Revision || copies[0].Path != file:
			t.Errorf("%s: %+v\nInspect: %+v", way, copies, x)
		}
	}
	_, indexErr := ReadPackedIndex(t.Context(), root, file)
	_, keysErr := ListKeys(t.Context(), root, file)
	if ProblemOf(indexErr) != x.Problem || ProblemOf(keysErr) != x.Problem {
		t.Errorf("index: %v; keys: %v; Inspect: %q", indexErr, keysErr, x.Problem)
	}
	if x.Problem != "" && !msg.Known(x.Explain().ID) {
		t.Errorf("no text for %v", x.Explain())
	}
	if left, _ := filepath.Glob(root + ScratchDir + "/*"); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	return x
}

// TestAnyNestingIsRead wraps a snapshot in random layers. It is the same database to every reader, and never intact once truncated.
func TestAnyNestingIsRead(t *testing.T) {
	db := saved(sample(t))
	formats := []string{"gz", "zst", "xz", "lz4", "zlib", "zip", "tar"}
	for seed := range 21 {
		random, content, layers := rand.New(rand.NewPCG(uint64(seed), 1)), db, []string{formats[seed%len(formats)]}
		for range seed / len(formats) {
			layers = append(layers, formats[random.IntN(len(formats))])
		}
		for _, layer := range layers {
			content = compress(t, layer, content)
		}
		packing := strings.Join(layers, ".")
		t.Run(packing, func(t *testing.T) {
			x := readEveryWay(t, content)
			if x.Problem != "" || x.Hash != HashOK || x.ContentSHA256 != sumOf(db) || x.SHA256 != sumOf(content) || string(x.Packing) != packing {
				t.Errorf("%+v", x)
			}
			d := Delivery{Dest: t.TempDir() + "/out.db", Max: int64(len(db)), SHA256: sumOf(db)}
			if _, err := d.UnpackStream(t.Context(), bytes.NewReader(content), int64(len(content))); err != nil || !bytes.Equal(mustRead(t, d.Dest), db) {
				t.Errorf("unpacking for a restore: %v", err)
			}
			if x := readEveryWay(t, content[:len(content)/2]); x.Problem != ProblemTorn {
				t.Errorf("truncated: %+v", x)
			}
		})
	}
}

func foreignBolt(t *testing.T, buckets ...string) []byte {
	t.Helper()
	file := t.TempDir() + "/db"
	db, err := bbolt.Open(file, 0o600, &bbolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range buckets {
		err = errors.Join(err, db.Update(func(tx *bbolt.Tx) error { _, err := tx.CreateBucket([]byte(name)); return err }))
	}
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return mustRead(t, file)
}

// TestCauseIsNamed also runs each printed repair command that needs no key.
func TestCauseIsNamed(t *testing.T) {
	db := saved(sample(t))
	crlf := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) }
	text := func(s string) []byte { return []byte(s) }
	closed, defaulted := text("Connection to 10.0.0.11 closed.\r\n"), text("Defaulted container \"etcd\" out of: etcd, setup (init)\n")
	for name, c := range map[string]struct {
		content    []byte
		cause      backupfile.Cause
		repairable bool
	}{
		"CRLF":                   {crlf(db), backupfile.CauseCRLF, true},
		"CRLF in gzip's data":    {crlf(gzipped(t, db)), backupfile.CauseCRLF, true},
		"CRLF, then gzip":        {gzipped(t, crlf(db)), backupfile.CauseCRLF, false},
		"text before":            {slices.Concat(defaulted, db), backupfile.CauseTextBefore, true},
		"text before gzip":       {slices.Concat(defaulted, gzipped(t, db)), backupfile.CauseTextBefore, true},
		"text after":             {slices.Concat(db, closed), backupfile.CauseTextAfter, true},
		"a newline after":        {slices.Concat(db, text("\n")), backupfile.CauseTextAfter, true},
		"text after a db file":   {slices.Concat(db[:len(db)-32], closed), backupfile.CauseTextAfter, true},
		"32 bytes after db file": {slices.Concat(db[:len(db)-32], closed[1:]), backupfile.CauseTextAfter, true},
		"text after gzip":        {slices.Concat(gzipped(t, db), closed), backupfile.CauseTextAfter, false},
		"base64":                 {text(base64.StdEncoding.EncodeToString(db)), backupfile.CauseBase64, true},
		"age in a tar":           {tarred(t, entry{"README", text("hello\n")}, entry{"a.age", text("age-encryption.org/v1\n-> X25519")}), backupfile.CauseAge, false},
		"S3 error":               {text("<?xml version=\"1.0\"?>\n<Error><Code>AccessDenied</Code></Error>" + strings.Repeat(" ", 9)), backupfile.CauseErrorPage, false},
		"HTML":                   {text("<!DOCTYPE html>\n<html><head><title>403 Forbidden</title></head></html>\n"), backupfile.CauseErrorPage, false},
		"StarVault's snapshot":   {tarred(t, entry{"meta.json", text("{}")}, entry{"state.bin", make([]byte, 99)}), backupfile.CauseStarVault, false},
		"StarVault's vault.db":   {foreignBolt(t, "config", "data"), backupfile.CauseStarVault, false},
		"containerd's meta.db":   {foreignBolt(t, "v1"), backupfile.CauseOtherBolt, false},
	} {
		t.Run(name, func(t *testing.T) {
			x := readEveryWay(t, c.content)
			if x.Unreadable == nil || x.Unreadable.Cause != c.cause || x.Condition == Whole {
				t.Fatalf("%+v, %+v", x, x.Unreadable)
			}
			command := x.Unreadable.Command(x.Path)
			if (command != "") != c.repairable || !strings.HasSuffix(msg.New("ru").S(x.Explain()), command) {
				t.Fatalf("command %q in %q", command, msg.New("ru").S(x.Explain()))
			}
			if !c.repairable {
				return
			}
			if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil {
				t.Fatalf("%s: %v: %s", command, err, out)
			}
			if info, err := os.Stat(x.Path + ".out"); err != nil || info.Mode().Perm() != 0o600 {
				t.Errorf("other users can read the result of %s: %v", command, err)
			}
			if x := readEveryWay(t, mustRead(t, x.Path+".out")); x.Problem != "" {
				t.Errorf("after %s: %+v", command, x)
			}
		})
	}
}

// TestFilesOfRealTools makes each file with the program that people use, where that is installed. CI installs all.
func TestFilesOfRealTools(t *testing.T) {
	db := saved(sample(t))
	for _, c := range []struct {
		program, script string
		cause           backupfile.Cause
	}{
		{"bzip2", "tar -cjf out db", ""},
		{"xz", "xz -T2 --block-size=32KiB -c db >out", ""},
		{"xz", "xz --x86 --lzma2 -c db >out", ""},
		{"xz", "tar -cf - db | xz --delta --lzma2 >out", ""},
		{"xz", "xz --x86 --lzma2 db && tar -cf out db.xz", ""},
		{"xz", "xz --arm64 --lzma2 -c db >out", backupfile.CauseXZFilter},
		{"xz", "xz -9 -c db >out", ""},
		{"xz", "xz --lzma2=preset=0,dict=96MiB -c db >out", backupfile.CauseWindow},
		{"pzstd", "pzstd -q -c db >out", ""},
		{"lz4", "lz4 -q -BX -c db >out", ""},
		{"lz4", "lz4 -q -l -c db >out", ""},
		{"zstd", "tar --format=v7 -cf - db | zstd -q >out", ""},
		{"zstd", "cat db | zstd -q --long=30 >out", backupfile.CauseWindow},
		{"zip", "cat db | zip -q - - >out", ""},
		{"zip", "zip -q -P secret out.zip db && mv out.zip out", backupfile.CauseZipPassword},
		{"7z", "7z a out.7z db && mv out.7z out", backupfile.Cause7z},
		{"age", "age-keygen -o key && age -r $(age-keygen -y key) db >out", backupfile.CauseAge},
		{"gpg", "echo secret | gpg --homedir . --batch --no-autostart --pinentry-mode loopback --s2k-count 65536 --passphrase-fd 0 -c -o - db >out; test -s out", backupfile.CauseGPG},
		{"openssl", "openssl enc -aes-256-cbc -pbkdf2 -k secret -in db -out out", backupfile.CauseOpenSSL},
		{"sqlite3", "sqlite3 out 'create table kine (id integer)'", backupfile.CauseSQLite},
	} {
		t.Run(c.program, func(t *testing.T) {
			if _, err := exec.LookPath(c.program); err != nil {
				t.Skip(err)
			}
			maker := exec.Command("sh", "-c", c.script)
			maker.Dir = t.TempDir()
			lay(t, maker.Dir+"/db", db)
			if out, err := maker.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v: %s", c.script, err, out)
			}
			x := readEveryWay(t, mustRead(t, maker.Dir+"/out"))
			if c.cause == "" && x.ContentSHA256 != sumOf(db) || c.cause != "" && (x.Unreadable == nil || x.Unreadable.Cause != c.cause) {
				t.Fatalf("%s: %+v", c.script, x)
			}
		})
	}
}

// TestEncryptedFileInABackupDirectoryIsListed: neither its content nor its name says that it is a backup, but its place does.
func TestEncryptedFileInABackupDirectoryIsListed(t *testing.T) {
	root := t.TempDir()
	lay(t, root+"/opt/backup/monday.gz.age", []byte("age-encryption.org/v1\n"+strings.Repeat("x", 99)))
	if all := Search(t.Context(), Places{Root: root}).Copies; len(all) != 1 || all[0].Condition != Unreadable {
		t.Errorf("%+v", all)
	}
}

func TestWrongChecksumIsCorruptEverywhere(t *testing.T) {
	db := saved(sample(t))
	db[bytes.LastIndex(db, []byte("xxxxxxxx"))] = 'y'
	for _, content := range [][]byte{db, gzipped(t, db)} {
		if x := readEveryWay(t, content); x.Problem != ProblemHash || x.listed().Condition != Damaged {
			t.Errorf("%+v", x)
		}
	}
}

func TestSeveralDatabasesAreNeverResolvedSilently(t *testing.T) {
	s := openStore(t, t.TempDir()+"/db")
	s.kubernetes("8c1e")
	older := saved(mustRead(t, s.copy()))
	s.put("/registry/configmaps/default/later", "x")
	newer := saved(mustRead(t, s.copy()))
	containerd := entry{"meta.db", foreignBolt(t, "v1")}
	for member, content := range map[string][]byte{
		"b.db":           zipped(t, entry{"a.db", older}, containerd, entry{"b.db", newer}),
		"a.db~2":         tarred(t, entry{"./a.db", older}, entry{"a.db", newer}),
		"in.zip/d/b.gz":  tarred(t, entry{"a.db", older}, entry{"in.zip", zipped(t, entry{"d/b.gz", gzipped(t, newer)})}),
		"b_[2J #1.db":    tarred(t, entry{"a.db", older}, entry{"b\x1b[2J #1.db", newer}),
		"before-restore": tarred(t, entry{"before-restore", newer}, entry{"z", older}),
	} {
		root := t.TempDir()
		file := root + "/backup/x#y"
		lay(t, file, content)
		x, err := Inspect(t.Context(), root, file)
		if _, indexErr := ReadPackedIndex(t.Context(), root, file); err != nil || x.Problem != ProblemSeveral || len(x.Databases) != 2 || ProblemOf(indexErr) != ProblemSeveral {
			t.Fatalf("%s: %+v, %v, %v", member, x, err, indexErr)
		}
		found := Search(t.Context(), Places{Root: root}).Copies
		for _, list := range [][]Copy{x.Databases, found} {
			if len(list) != 2 || !slices.ContainsFunc(list, func(c Copy) bool { return c.Path == file+"#"+member && c.File() == file && c.Revision == 3 }) {
				t.Errorf("%s is not among %+v", member, list)
			}
		}
		if x, err := Inspect(t.Context(), root, file+"#"+member); err != nil || x.Problem != "" || x.ContentSHA256 != sumOf(newer) || x.File() != file {
			t.Errorf("%s: %+v, %v", member, x, err)
		}
		if x, err := Inspect(t.Context(), root, file+"#typo"); err != nil || x.Problem != ProblemMember || len(x.Databases) != 2 {
			t.Errorf("%s, mistyped: %+v, %v", member, x, err)
		}
		d := Delivery{Dest: root + "/out.db", Max: int64(len(newer)), SHA256: sumOf(newer)}
		if _, err := d.UnpackFile(t.Context(), file); err != nil || !bytes.Equal(mustRead(t, d.Dest), newer) {
			t.Errorf("%s, unpacked for a restore: %v", member, err)
		}
	}
	// Neither another program's database nor a corrupt log counts.
	if x := readEveryWay(t, tarred(t, containerd, entry{"log.gz", gzipped(t, older)[:20]}, entry{"a.db", newer})); x.Problem != "" || x.ContentSHA256 != sumOf(newer) {
		t.Errorf("%+v", x)
	}
}

func TestLimitsCanBeChanged(t *testing.T) {
	db := saved(sample(t))
	archive := tarred(t, entry{"a.db", db}, entry{"b", nil}, entry{"c", nil})
	for name, values := range map[string][2]string{backupfile.EnvMaxEntries: {"2", "3"}, backupfile.EnvMaxSize: {"100KiB", "1MiB"}} {
		t.Setenv(name, values[0])
		if x := readEveryWay(t, archive); x.Problem != ProblemLarge || !strings.Contains(msg.New("en").S(x.Explain()), "export "+name+"=") {
			t.Errorf("%s: %+v", name, x)
		}
		t.Setenv(name, values[1])
		if x := readEveryWay(t, archive); x.Problem != "" {
			t.Errorf("%s: %+v", name, x)
		}
	}
}

// FuzzInspect: no file makes the reader fail in another way than by a problem that has a text.
func FuzzInspect(f *testing.F) {
	s := openStore(f, f.TempDir()+"/db")
	s.kubernetes("8c1e")
	db := mustRead(f, s.copy())
	for _, format := range []string{"gz", "zst", "xz", "lz4", "zlib", "zip", "tar"} {
		f.Add(compress(f, format, db))
	}
	f.Add(db)
	f.Add(tarred(f, entry{"../a", db}))
	f.Setenv(backupfile.EnvMaxSize, "1MiB")
	root := f.TempDir()
	f.Fuzz(func(t *testing.T, content []byte) {
		if err := os.WriteFile(root+"/file", content, 0o600); err != nil {
			t.Fatal(err)
		}
		x, err := Inspect(t.Context(), root, root+"/file")
		if err != nil || x.Problem != "" && !msg.Known(x.Explain().ID) || x.Problem == "" && x.Condition != Whole {
			t.Errorf("%+v, %v", x, err)
		}
	})
}
