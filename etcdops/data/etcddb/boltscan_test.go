package etcddb

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// checkerEnv makes the test binary the oracle: bbolt's own check, in a process of its own because it crashes on some files.
const checkerEnv = "NOVATUI_TEST_BBOLT_CHECK"

func TestMain(m *testing.M) {
	if os.Getenv(checkerEnv) == "" {
		os.Exit(m.Run())
	}
	debug.SetMaxStack(8 << 20) // a page that points at itself ends the process soon
	for files := bufio.NewScanner(os.Stdin); files.Scan(); {
		if runBoltCheck(files.Text()) != nil {
			os.Exit(1)
		}
		fmt.Println("ok")
	}
}

// runBoltCheck does what `bbolt check` does, up to the first error.
func runBoltCheck(path string) error {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, PreLoadFreelist: true})
	if err != nil {
		return err
	}
	if err := db.View(func(tx *bbolt.Tx) error {
		if err := <-tx.Check(); err != nil {
			os.Exit(1) // the check goes on reading, so the transaction cannot end
		}
		return nil
	}); err != nil {
		return err
	}
	return db.Close()
}

// boltChecker asks bbolt's check about one file after another. Its process ends with each rejection.
type boltChecker struct {
	t       *testing.T
	cmd     *exec.Cmd
	ask     *bufio.Writer
	answers *bufio.Scanner
}

func (c *boltChecker) accepts(path string) bool {
	if c.cmd == nil {
		c.cmd = exec.CommandContext(c.t.Context(), os.Args[0])
		c.cmd.Env = append(os.Environ(), checkerEnv+"=1")
		in, inErr := c.cmd.StdinPipe()
		out, outErr := c.cmd.StdoutPipe()
		if err := errors.Join(inErr, outErr, c.cmd.Start()); err != nil {
			c.t.Fatal(err)
		}
		c.ask, c.answers = bufio.NewWriter(in), bufio.NewScanner(out)
	}
	fmt.Fprintln(c.ask, path)
	c.ask.Flush()
	if c.answers.Scan() {
		return true
	}
	c.stop()
	return false
}

func (c *boltChecker) stop() {
	if c.cmd != nil {
		c.cmd.Process.Kill()
		c.cmd.Wait()
		c.cmd = nil
	}
}

// churnedDatabase returns a member's file with branch pages, overflow pages and stale free pages, as etcd writes it. With
// freelist it has that page too, as after any tool that opens it with bbolt's defaults.
func churnedDatabase(t *testing.T, freelist bool) []byte {
	t.Helper()
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.kubernetes("8c1e")
	for i := range 400 {
		revision := s.put(fmt.Sprintf("/registry/configmaps/default/c%d", i%150), strings.Repeat("x", 200+i*i%23*i%5000/(1+i%9)))
		if i%40 == 0 {
			s.kv.Commit()
		}
		if i == 300 {
			s.compact(revision)
		}
	}
	file := s.copy()
	if freelist {
		db, err := bbolt.Open(file, 0o600, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(db.Update(func(*bbolt.Tx) error { return nil }), db.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return mustRead(t, file)
}

// pageFaults are what disks and bugs do to a page. other is another page of the same file.
var pageFaults = []struct {
	name   string
	inject func(random *rand.Rand, page, other []byte)
}{
	{"zeroed", func(_ *rand.Rand, page, _ []byte) { clear(page) }},
	{"misdirected write", func(_ *rand.Rand, page, other []byte) { copy(page, other) }},
	{"stale", func(_ *rand.Rand, page, other []byte) { copy(page[8:], other[8:]) }},
	{"torn write", func(random *rand.Rand, page, other []byte) {
		at := 512 * (1 + random.IntN(7))
		copy(page[at:], other[at:])
	}},
	{"bit in the header", func(random *rand.Rand, page, _ []byte) {
		page[random.IntN(boltformat.HeaderSize)] ^= 1 << random.IntN(8)
	}},
	{"bit in an element", func(random *rand.Rand, page, _ []byte) {
		page[boltformat.HeaderSize+random.IntN(boltformat.ElementSize*max(1, min(boltformat.Page(page).Count(), 200)))] ^= 1 << random.IntN(8)
	}},
	{"fewer elements", func(_ *rand.Rand, page, _ []byte) {
		binary.LittleEndian.PutUint16(page[10:], uint16(boltformat.Page(page).Count()/2))
	}},
	{"child referenced twice", func(_ *rand.Rand, page, _ []byte) {
		copy(page[boltformat.HeaderSize+boltformat.ElementSize+8:][:8], page[boltformat.HeaderSize+8:])
	}},
	{"child is another page", func(_ *rand.Rand, page, other []byte) { copy(page[boltformat.HeaderSize+8:][:8], other) }},
}

// pagesByType returns the ids of the pages that have a header, stale ones too.
func pagesByType(db []byte, size int) (groups [][]int) {
	for _, kind := range []uint16{boltformat.LeafPage, boltformat.BranchPage, boltformat.MetaPage, boltformat.FreelistPage} {
		var ids []int
		for id := range len(db) / size {
			if page := db[id*size:]; binary.LittleEndian.Uint64(page) == uint64(id) && boltformat.Page(page).Type() == kind {
				ids = append(ids, id)
			}
		}
		if len(ids) > 0 {
			groups = append(groups, ids)
		}
	}
	return groups
}

// TestVerifyRejectsWhatBoltCheckRejects corrupts pages of real databases. NOVATUI_TEST_SEEDS asks for more than CI's seeds.
func TestVerifyRejectsWhatBoltCheckRejects(t *testing.T) {
	seeds, _ := strconv.Atoi(os.Getenv("NOVATUI_TEST_SEEDS"))
	seeds = max(seeds, 150)
	checker := &boltChecker{t: t}
	defer checker.stop()
	root := t.TempDir()
	file := filepath.Join(root, "db")
	verify := func(db []byte) (Inspection, bool) {
		lay(t, file, db)
		x, err := Inspect(t.Context(), root, file)
		if err != nil {
			t.Fatal(err)
		}
		return x, checker.accepts(file)
	}
	for _, freelist := range []bool{false, true} {
		intact := churnedDatabase(t, freelist)
		if x, accepted := verify(intact); x.Problem != "" || !accepted {
			t.Fatalf("freelist %t: the intact database: %s; bbolt accepts it: %t", freelist, x.Error, accepted)
		}
		size, rejected, stricter := os.Getpagesize(), 0, 0
		groups := pagesByType(intact, size)
		for seed := range seeds {
			random, db := rand.New(rand.NewPCG(uint64(seed), 1)), slices.Clone(intact)
			ids, fault := groups[random.IntN(len(groups)+2)%len(groups)], pageFaults[random.IntN(len(pageFaults))]
			id, other := ids[random.IntN(len(ids))], ids[random.IntN(len(ids))]
			fault.inject(random, db[id*size:][:size], intact[other*size:][:size])
			switch x, accepted := verify(db); {
			case !accepted && x.Problem == "":
				t.Errorf("freelist %t, seed %d: page %d %s (page %d): bbolt rejects it, verify does not", freelist, seed, id, fault.name, other)
			case !accepted:
				rejected++
			case x.Problem != "":
				stricter++
			}
		}
		t.Logf("freelist %t: bbolt and verify reject %d of %d files, verify alone %d", freelist, rejected, seeds, stricter)
		if rejected < seeds/5 {
			t.Errorf("freelist %t: only %d of %d faults corrupt the database", freelist, rejected, seeds)
		}
	}
}

// TestCorruptMemberDatabaseIsNotListedAsIntact: a leaf that is referenced twice or stale looks well-formed by itself.
func TestCorruptMemberDatabaseIsNotListedAsIntact(t *testing.T) {
	intact, size := sample(t), os.Getpagesize()
	branch := pagesByType(intact, size)[1][0] * size
	child := func(i int) int { return branch + boltformat.HeaderSize + i*boltformat.ElementSize + 8 }
	leaf := func(i int) int { return int(binary.LittleEndian.Uint64(intact[child(i):])) * size }
	for want, inject := range map[string]func(db []byte){
		"is referenced twice":   func(db []byte) { copy(db[child(2):][:8], intact[child(1):]) },
		"has keys out of order": func(db []byte) { copy(db[leaf(2)+8:leaf(2)+size], intact[leaf(1)+8:]) },
	} {
		root, db := t.TempDir(), slices.Clone(intact)
		inject(db)
		lay(t, root+"/var/lib/etcd/member/snap/db", db)
		if all := Search(t.Context(), Places{Root: root}).Copies; len(all) != 1 || all[0].Condition != Damaged || !strings.Contains(all[0].Error, want) {
			t.Errorf("a page that %s: %+v", want, all)
		}
	}
}
