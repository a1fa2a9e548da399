package chaos_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// The two programs of these tests, built when they are first needed: the
// operator's, with the points at which it can be killed, and the one that plays
// the lab. Under the race detector the operator's is under it as well.
var programs struct {
	dir, operator, lab string
	once               sync.Once
	err                error
}

// judged are the runs that came to their end, by world.
var judged = struct {
	sync.Mutex
	runs map[string][]chaos.Result
}{runs: map[string][]chaos.Result{}}

// What the tests on hosts have to do before and after all others (hosts_test.go).
var (
	companion = func() {}
	closing   = func() error { return nil }
)

func TestMain(m *testing.M) {
	companion()
	os.Exit(run(m))
}

func run(m *testing.M) (code int) {
	var err error
	if programs.dir, err = os.MkdirTemp("", "novatui-chaos-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() {
		if err := closing(); err != nil {
			fmt.Fprintln(os.Stderr, "taking the hosts down:", err)
			code = 1
		}
		_ = os.RemoveAll(programs.dir) // a temporary folder of ours
	}()
	code = m.Run()
	for _, world := range slices.Sorted(maps.Keys(judged.runs)) { // here, it stands below go test's own list of all seeds
		fmt.Println(chaos.Summary(judged.runs[world]))
	}
	return code
}

// build makes the programs.
func build(t testing.TB) {
	t.Helper()
	programs.once.Do(func() {
		programs.lab = filepath.Join(programs.dir, "novatui")
		programs.operator = programs.lab
		programs.err = labtest.Build(programs.lab, false)
		if labtest.RaceDetector && labtest.More() {
			programs.operator = filepath.Join(programs.dir, "novatui-race")
			programs.err = errors.Join(programs.err, labtest.Build(programs.operator, true))
		}
	})
	if programs.err != nil {
		t.Fatal(programs.err)
	}
}

// campaign is which seeds to run, from the environment.
type campaign struct {
	first, end uint64
	worlds     uint64 // at once, each with every so-many-th seed
}

// sliceSeeds is how many run above the quick tier, unless a campaign is asked for.
const sliceSeeds = 3

// quickSeed is the one run of make test: a restart, beside a second operator, and Ctrl-C.
const quickSeed = 5

// chosen reads NOVATUI_CHAOS_SEED (one run), or NOVATUI_CHAOS_RUNS and
// NOVATUI_CHAOS_FROM (a campaign). Without them it is a slice.
func chosen(t *testing.T) campaign {
	t.Helper()
	number := func(name string) (uint64, bool) {
		text := os.Getenv(name)
		if text == "" {
			return 0, false
		}
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return n, true
	}
	if seed, ok := number("NOVATUI_CHAOS_SEED"); ok {
		return campaign{first: seed, end: seed + 1, worlds: 1}
	}
	worlds, ok := number("NOVATUI_CHAOS_LABS")
	if !ok {
		worlds = 1
	}
	from, ok := number("NOVATUI_CHAOS_FROM")
	if !ok {
		from = 1
	}
	if runs, ok := number("NOVATUI_CHAOS_RUNS"); ok {
		return campaign{first: from, end: from + runs, worlds: worlds}
	}
	if !labtest.More() {
		return campaign{first: quickSeed, end: quickSeed + 1, worlds: 1}
	}
	return campaign{first: from, end: from + sliceSeeds, worlds: worlds}
}

// TestChaos is the campaign in the lab, or in several labs at once
// (NOVATUI_CHAOS_LABS). A lab is used as long as it ends well.
func TestChaos(t *testing.T) {
	build(t)
	c := chosen(t)
	for i := range c.worlds {
		t.Run(fmt.Sprintf("lab-%d", i+1), func(t *testing.T) {
			t.Parallel()
			own := c
			own.first += i
			var w *labWorld
			own.run(t, func(seed uint64) chaos.Scenario { return chaos.New(seed, chaos.LabKinds) }, func(t *testing.T, s chaos.Scenario) chaos.World {
				if w != nil && !w.fit(s.Damage) {
					w.close()
					w = nil
				}
				if w == nil {
					w = newLab(t)
				}
				w.note(s)
				return w
			}, func() {
				w.close()
				w = nil
			})
		})
	}
}

// run runs the seeds one after the other. world gives the world for a scenario,
// broken says that it cannot be used again; the test that is given to world
// lasts as long as the campaign.
func (c campaign) run(t *testing.T, decide func(seed uint64) chaos.Scenario, world func(*testing.T, chaos.Scenario) chaos.World, broken func()) {
	for seed := c.first; seed < c.end; seed += c.worlds {
		s := decide(seed)
		w := world(t, s)
		if !t.Run(fmt.Sprintf("seed-%d", seed), func(t *testing.T) { one(t, w, s) }) {
			broken()
		}
	}
}

// one runs one scenario and keeps its result.
func one(t *testing.T, w chaos.World, s chaos.Scenario) {
	t.Log(s)
	ctx, cancel := context.WithTimeout(t.Context(), 25*time.Minute)
	defer cancel()
	began := time.Now()
	r, err := chaos.Runner{World: w, Dir: t.TempDir(), Log: func(format string, args ...any) {
		t.Logf("%6.1f s  "+format, append([]any{time.Since(began).Seconds()}, args...)...)
	}}.Run(ctx, s)
	if err != nil {
		t.Fatalf("%v\n%s", err, repeat(r.World, s))
	}
	judged.Lock()
	judged.runs[r.World] = append(judged.runs[r.World], r)
	judged.Unlock()
	t.Logf("%s after %d tries %v, recovered in %.1f s, all in %.1f s", r.Outcome, r.Tries, r.Exits, r.Seconds, time.Since(began).Seconds())
	for _, b := range r.Broken {
		t.Errorf("broken promise: %s", b)
	}
	if t.Failed() {
		t.Logf("%s\nTo repeat it: %s", s, repeat(r.World, s))
	}
}

// repeat is the command that repeats a run.
func repeat(world string, s chaos.Scenario) string {
	test := "'^TestChaos$'"
	if world == "hosts" {
		test = "'^TestHosts$' -tags e2e"
	} else if s.Damage.Procedure == "rebuild" {
		test = "'^TestChaosRebuild$'"
	} else if s.Damage.Fault == "lose-databases" {
		test = "'^TestChaosRecovery$'"
	}
	return fmt.Sprintf("NOVATUI_CHAOS_SEED=%d go test -count=1 -v -timeout 30m -run %s ./test/chaos", s.Seed, test)
}
