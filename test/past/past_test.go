package past

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/agent/agentfile"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// programs has novatui and its agent, which are under test, and the tools of the lab, which this test binary plays.
var programs struct{ novatui, agent, tools string }

// summary is printed below go test's own list of the seeds.
var summary string

func TestMain(m *testing.M) {
	// Hundreds of short processes play a lab, and would spend much of their time on collecting garbage and on idle threads.
	debug.SetGCPercent(400)
	if filepath.Base(os.Args[0]) == "etcd" {
		runtime.GOMAXPROCS(1)
	}
	if code, played := lab.Dispatch(os.Args); played {
		os.Exit(code)
	}
	code := m.Run()
	if summary != "" {
		fmt.Println(summary)
	}
	os.Exit(code)
}

func buildPrograms(dir string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	programs.tools, programs.novatui = filepath.Join(dir, "tools"), filepath.Join(dir, "novatui")
	err = errors.Join(os.Symlink(self, programs.tools), labtest.BuildSystemctl(programs.tools))
	if given := os.Getenv("NOVATUI"); given == "" {
		err = errors.Join(err, labtest.Build(programs.novatui, false), labtest.BuildAgent(programs.novatui))
	} else if programs.novatui = given; !filepath.IsAbs(given) {
		return fmt.Errorf("NOVATUI=%s is not an absolute path", given)
	}
	programs.agent = filepath.Join(filepath.Dir(programs.novatui), agentfile.Name(runtime.GOARCH))
	if _, missing := os.Stat(programs.agent); missing != nil || runtime.GOOS != "linux" {
		programs.agent = programs.novatui
	}
	return err
}

// slice is what the ci tier runs beside the cases: a stale node after a restore, expiry, and a backup of a discarded history.
// Choose them again if drawScenario changes.
var slice = []uint64{46, 32, 94}

// chooseSeeds reads NOVATUI_PAST_SEED (seeds with commas), or NOVATUI_PAST_RUNS and NOVATUI_PAST_FROM.
func chooseSeeds(t *testing.T) (seeds []uint64, isSlice bool) {
	t.Helper()
	parse := func(text string) uint64 {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("NOVATUI_PAST_SEED, _RUNS and _FROM take numbers: %v", err)
		}
		return n
	}
	if list := os.Getenv("NOVATUI_PAST_SEED"); list != "" {
		for text := range strings.SplitSeq(list, ",") {
			seeds = append(seeds, parse(text))
		}
		return seeds, false
	}
	if runs := os.Getenv("NOVATUI_PAST_RUNS"); runs != "" {
		first := parse(cmp.Or(os.Getenv("NOVATUI_PAST_FROM"), "1"))
		for i := range parse(runs) {
			seeds = append(seeds, first+i)
		}
		return seeds, false
	}
	labtest.OnlyMore(t)
	return slice, true
}

func TestPast(t *testing.T) {
	seeds, isSlice := chooseSeeds(t)
	if err := buildPrograms(t.TempDir()); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var results []*result
	t.Cleanup(func() {
		slices.SortFunc(results, func(a, b *result) int { return cmp.Compare(a.scenario.seed, b.scenario.seed) })
		summary = summarize(results)
		if !slices.ContainsFunc(results, func(r *result) bool { return len(r.statements) > 0 }) {
			t.Error("no statement was judged")
		}
	})
	if os.Getenv("NOVATUI_PAST_SEED") == "" {
		runCases(t)
	}
	for _, seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			r, log := runSeed(t, drawScenario(seed), (*world).recoverCluster)
			mu.Lock()
			results = append(results, r)
			mu.Unlock()
			t.Log(r)
			for _, wrong := range r.falseStatements {
				t.Errorf("FALSE: %s", wrong)
			}
			if !r.endsAsItMay() || isSlice && r.outcome != repaired {
				t.Errorf("the cluster was %s", r.outcome)
			}
			if t.Failed() || r.failure != nil || os.Getenv("NOVATUI_PAST_SEED") != "" {
				t.Logf("%s\nTo repeat it: NOVATUI_PAST_SEED=%d make slow IN=test/past RUN=TestPast", log, seed)
			}
		})
	}
}

// runSeed returns what has become of a scenario, and all that novatui has said.
func runSeed(t *testing.T, s scenario, repair func(*world, context.Context) error) (r *result, log string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	var said strings.Builder
	began := time.Now()
	w := &world{scenario: s, dir: t.TempDir(), dice: newDice(s.seed, 1), ledger: newLedger(), result: &result{scenario: s}}
	w.api = &apiServer{dice: newDice(s.seed, 2), ledger: w.ledger}
	w.logf = func(format string, args ...any) {
		fmt.Fprintf(&said, "\n%5.1fs %s", time.Since(began).Seconds(), strings.TrimSpace(fmt.Sprintf(format, args...)))
	}
	err := os.Mkdir(w.stateDir(), 0o700)
	if err == nil {
		w.cluster, err = startCluster(ctx, filepath.Join(w.dir, "lab"), s.members)
	}
	if err == nil {
		defer func() {
			if err := w.close(); err != nil {
				t.Errorf("taking the lab down: %v", err)
			}
		}()
		err = w.live(ctx)
	}
	if err == nil {
		earlier := len(w.result.statements)
		if err = repair(w, ctx); len(w.result.statements) > earlier {
			w.result.compareWithCopies()
		}
	}
	if err != nil {
		w.result.outcome, w.result.failure = notBuilt, err
	}
	return w.result, said.String()
}
