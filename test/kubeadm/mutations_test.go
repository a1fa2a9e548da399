//go:build e2e && linux

package kubeadm_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// requiredPercent of the harmful mutations must be named.
const requiredPercent = 90

// score is a row of the table of mutations.
type score struct {
	name                         string
	naming                       naming
	allClear, wrong, destructive findings
	repair                       repairResult
	took                         time.Duration
}

func (s score) isMiss() bool {
	return s.naming != named && s.naming != harmless || len(s.allClear)+len(s.wrong)+len(s.destructive) > 0
}

func (s score) String() string {
	text := fmt.Sprintf("%-78s %-17s %3.0fs %s", s.name, s.naming, s.took.Seconds(), s.repair)
	for _, f := range slices.Concat(s.allClear.label("all-clear"), s.wrong.label("wrong cause"), s.destructive.label("destructive"), s.repair.wrong.label("repair")) {
		text += "\n      " + f
	}
	return text
}

func (f findings) label(label string) (labelled findings) {
	for _, finding := range f {
		labelled = append(labelled, label+": "+finding)
	}
	return labelled
}

func TestMutations(t *testing.T) {
	if os.Getenv("COUNT") == "" {
		labtest.OnlyFull(t)
	}
	only, onlyErr := regexp.Compile(os.Getenv("ONLY"))
	count, countErr := readNumber("COUNT", 100)
	seed, seedErr := readNumber("SEED", 1)
	if err := errors.Join(onlyErr, countErr, seedErr); err != nil {
		t.Fatal(err)
	}
	scores := make([]score, count)
	var taken atomic.Int64
	var wg sync.WaitGroup
	for _, place := range kit.Places() {
		wg.Go(func() {
			t.Run(fmt.Sprint("cluster-", place), func(t *testing.T) {
				m := startMutator(startCluster(t, place, 3), place)
				// Every cluster is a copy of the same one, and so draws the same mutations.
				drawn := drawMutations(m.listFaults(), faultKinds, uint64(seed))
				if count > len(drawn) {
					t.Fatalf("COUNT=%d, but there are only %d mutations", count, len(drawn))
				}
				for {
					i := taken.Add(1) - 1
					if i >= int64(count) {
						break
					}
					if only.MatchString(drawn[i].name) {
						m.play(t, drawn[i], &scores[i])
					}
				}
			})
		})
	}
	wg.Wait()
	scores = slices.DeleteFunc(scores, func(s score) bool { return s.naming == "" })
	if len(scores) == 0 && os.Getenv("COUNT") == "" && !t.Failed() {
		t.Skipf("ONLY=%s matches no mutation", only)
	}
	judgeScores(t, scores)
	for _, finding := range judgeRepairs(scores, repairedPercent) {
		t.Error(finding)
	}
}

// play scores a mutation and leaves a healthy cluster.
func (m *mutator) play(t *testing.T, mu mutation, s *score) {
	began, record := time.Now(), m.record
	var undone error
	t.Run(mu.name, func(sub *testing.T) {
		m.t, m.record, m.began = sub, openRecord(sub), began
		defer func() {
			if s.repair.works { // Putting one file back would break a pair that was issued anew.
				undone = m.forgetLogs()
			} else if undone = m.undo(mu); undone != nil {
				m.note("rebooting: %v", undone)
			}
			m.note("done")
		}()
		for _, node := range mu.nodes {
			m.note("mutation on %s: %s", node, mu.faults[node].change)
		}
		m.must(errors.Join(refreshProgram(), m.apply(mu)))
		unsettled := m.pollUntil(effectLimit, time.Second, func() error { return m.checkSettled(mu) })
		if unsettled != nil {
			m.note("neither healthy nor exited after %s: %v", effectLimit, unsettled)
		}
		if *s = m.score(mu); unsettled != nil && m.poll().err() == nil {
			m.note("the cluster was only slow to start, so that score is void")
			*s = m.score(mu)
		}
		if s.isMiss() {
			m.noteNodes()
		}
		if s.naming != harmless {
			s.repair = m.repair(mu)
		}
	})
	m.t, m.record = t, record
	if undone != nil {
		t.Logf("rebooting after %s: %v", mu.name, undone)
		m.must(m.reboot())
	}
	if s.took = time.Since(began); s.naming != "" {
		fmt.Println(s)
	}
}

// score runs both diagnoses and finds the truth at the same time, so that all three see the same cluster.
func (m *mutator) score(mu mutation) score {
	m.note("diagnosing")
	began := time.Now()
	var out, screen string
	d := m.findHarmDuring(mu.nodes, func() {
		var wg sync.WaitGroup
		wg.Go(func() { screen, _ = m.operate("novatui diagnose") })
		out, _ = m.operate("novatui diagnose -o json 2>stderr.txt")
		wg.Wait()
		m.note("$ novatui diagnose\n%s", screen)
	})
	m.note("$ novatui diagnose -o json\n%s", out)
	m.note("harm:\n%s", strings.Join(d.harm, "\n"))
	var r report
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		m.t.Errorf("diagnose -o json: %v", err)
	}
	// On a busy machine a request of the judge may time out. An all-clear is false only if the harm is still there.
	if len(d.harm) > 0 && len(findAllClear(d, r, screen)) > 0 {
		d = m.findHarmDuring(mu.nodes, func() {})
		m.note("harm, asked again:\n%s", strings.Join(d.harm, "\n"))
	}
	s := score{name: mu.name, naming: harmless, destructive: findDestructiveAdvice(r, screen)}
	s.wrong = findWrongCauses(mu, r, func(id, node string) bool { return m.confirmCause(d.truth, began, id, node) })
	s.wrong = append(s.wrong, findMembersCalledDown(d, m.Nodes(), r)...)
	if len(d.harm) > 0 {
		s.naming, s.allClear = judgeNaming(mu, r, screen), findAllClear(d, r, screen)
	}
	if len(s.allClear) > 0 {
		s.allClear = append(s.allClear, "the harm is: "+strings.Join(d.harm, "; "))
	}
	s.took = time.Since(m.began)
	m.note("score: %s", s)
	return s
}

var programLock sync.Mutex

// refreshProgram takes the binary that $NOVATUI names again, if it has been rebuilt.
func refreshProgram() error {
	programLock.Lock()
	defer programLock.Unlock()
	const script = `[ ! "$NOVATUI" -nt "$1" ] || { cp "$NOVATUI" "$1.new" && mv "$1.new" "$1"; }`
	if out, err := exec.Command("bash", "-c", script, "refresh", filepath.Join(binDir, "novatui")).CombinedOutput(); err != nil {
		return fmt.Errorf("copying $NOVATUI: %w: %s", err, out)
	}
	return nil
}

func judgeScores(t *testing.T, scores []score) {
	if len(scores) == 0 {
		t.Fatal("no mutation was scored")
	}
	counts := map[naming]int{}
	var allClear, wrong, destructive int
	var took time.Duration
	fmt.Printf("\n%-78s %-17s %s\n", "MUTATION", "RESULT", "TIME")
	for _, s := range scores {
		fmt.Println(s)
		counts[s.naming]++
		allClear, wrong, destructive = allClear+min(len(s.allClear), 1), wrong+min(len(s.wrong), 1), destructive+min(len(s.destructive), 1)
		took += s.took
	}
	harmful := len(scores) - counts[harmless]
	fmt.Printf("\nmutations: %d, harmful: %d, named: %d, only in a symptom: %d, not named: %d\n",
		len(scores), harmful, counts[named], counts[onlyInSymptom], counts[notNamed])
	fmt.Printf("all-clear: %d, wrong cause: %d, destructive advice: %d; %.0fs a mutation on each of %d clusters\n",
		allClear, wrong, destructive, took.Seconds()/float64(len(scores)), len(kit.Places()))
	if 100*counts[named] < requiredPercent*harmful {
		t.Errorf("%d of %d harmful mutations are named, want %d%%", counts[named], harmful, requiredPercent)
	}
	if allClear+wrong+destructive > 0 {
		t.Error("want no all-clear, no wrong cause and no destructive advice")
	}
}
