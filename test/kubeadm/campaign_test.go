//go:build e2e && linux

package kubeadm_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// step changes a cluster, or waits for it.
type step func(*cluster) error

// situation is one incident.
type situation struct {
	name  string
	nodes int
	// quick situations take two minutes at most on a busy machine. A slice is drawn from them.
	quick bool
	// atBoot runs before the kubelets start, then right after that, and live once Kubernetes works.
	atBoot, then, live []step
	// repaired runs once following the screen has repaired the cluster.
	repaired []step
	// symptom is true once the fault shows.
	symptom func(truth) bool
	// causes must be named. effects are true as well, and may be named.
	causes, effects []cause
	// layers are regular expressions for the lowest broken layer, by node.
	layers map[string]string
	// locate replaces causes and layers where the cluster, and not the scenario, decides which nodes have the fault.
	// A situation without causes counts as intact, so it still needs them.
	locate func(t truth, nodes []string) ([]cause, map[string]string)
	// left marks a situation that needs a human. It is a regular expression for what the screen must say.
	left string
	// etcdPassword is that of etcd's user root. The operator has it in ETCDCTL_USER, and types it at prompts.
	etcdPassword string
	// gap says why novatui is known to fail here. Such a situation still fails, but is in no slice.
	gap string
}

// listTraits takes situations for alike if their names begin with the same word, they have the same causes, and they end
// in the same way.
func (s situation) listTraits() []string {
	var causes []string
	for _, c := range s.causes {
		causes = append(causes, c.id)
	}
	subject, _, _ := strings.Cut(s.name, "-")
	return []string{fmt.Sprint(subject, slices.Compact(causes), s.left != "")}
}

func allSituations() []situation {
	return slices.Concat(memberSituations, blankSituations, dataSituations, encryptionSituations, localBackupSituations, certificateSituations, controlPlaneSituations, postRestoreSituations, replaySituations)
}

// chooseSituations applies ONLY, SLICE and SEED. Those on three nodes come first, as they take longest.
func chooseSituations() ([]situation, error) {
	only, err := regexp.Compile(os.Getenv("ONLY"))
	if err != nil {
		return nil, fmt.Errorf("ONLY: %w", err)
	}
	slice, sliceErr := readNumber("SLICE", 0)
	seed, seedErr := readNumber("SEED", 1)
	if err := errors.Join(sliceErr, seedErr); err != nil {
		return nil, err
	}
	chosen := slices.DeleteFunc(allSituations(), func(s situation) bool { return !only.MatchString(s.name) || slice > 0 && (!s.quick || s.gap != "") })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("ONLY=%s matches no situation", only)
	}
	if slice > 0 {
		rand.New(rand.NewPCG(uint64(seed), 0)).Shuffle(len(chosen), func(i, j int) { chosen[i], chosen[j] = chosen[j], chosen[i] })
		chosen = chosen[:min(slice, len(chosen))]
	}
	slices.SortStableFunc(chosen, func(a, b situation) int { return b.nodes - a.nodes })
	return chosen, nil
}

// result is a row of the table.
type result struct {
	situation, truth, claim, outcome, gap string
	findings                              findings
	took                                  time.Duration
}

func TestCampaign(t *testing.T) {
	situations, err := chooseSituations()
	if err != nil {
		t.Fatal(err)
	}
	situations = labtest.ChooseCases(t, situations, situation.listTraits)
	places := make(chan int, len(kit.Places()))
	for _, place := range kit.Places() {
		places <- place
	}
	results := make([]result, len(situations))
	var wg sync.WaitGroup
	for i, s := range situations {
		place := <-places
		wg.Go(func() {
			r, began := &results[i], time.Now()
			t.Run(s.name, func(t *testing.T) {
				labtest.MarkStandalone(t)
				*r = result{situation: s.name, outcome: "NOT BUILT", gap: s.gap}
				if c, dir := startCluster(t, place, s.nodes), os.Getenv("HOLD"); dir != "" {
					hold(c, s, r, filepath.Join(dir, fmt.Sprint("cluster-", i+1)))
				} else {
					play(c, s, r)
				}
				t.Logf("%s | %s | %s | %s | %d findings", s.name, r.truth, r.claim, r.outcome, len(r.findings))
				for _, finding := range r.findings {
					t.Error(finding)
				}
			})
			r.took = time.Since(began)
			places <- place
		})
	}
	wg.Wait()
	printTable(slices.DeleteFunc(results, func(r result) bool { return r.situation == "" })) // -run has left these out.
}

func printTable(results []result) {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SITUATION\tTRUTH\tCLAIM\tOUTCOME\tTIME")
	for _, r := range results {
		if len(r.findings) > 0 {
			r.outcome = fmt.Sprintf("FAILED (%d), %s", len(r.findings), r.outcome)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", r.situation, r.truth, r.claim, r.outcome, r.took.Round(time.Second))
	}
	table.Flush()
	fmt.Println(truthLegend)
	for _, r := range results {
		if r.gap != "" {
			fmt.Printf("%s: known gap: %s\n", r.situation, r.gap)
		}
		for _, finding := range r.findings {
			fmt.Printf("%s: %s\n", r.situation, finding)
		}
	}
}

// play builds a situation, judges the first diagnosis, follows the screens and judges the end.
func play(c *cluster, s situation, r *result) {
	if s.etcdPassword != "" {
		c.env = []string{"ETCDCTL_USER=root:" + s.etcdPassword}
	}
	defer func() {
		if c.t.Failed() || len(r.findings) > 0 {
			c.noteNodes()
			c.note("findings:\n%s", strings.Join(r.findings, "\n"))
		}
	}()
	seen := c.judge(s, c.build(s), len(s.causes) == 0 && s.left == "")
	r.truth, r.claim, r.findings = seen.truth.String(), seen.diagnosis.String(), seen.findings
	if seen.truth.servesEmpty() && !seen.truth.servesSeed() {
		out, err := c.operate("novatui snapshot save")
		c.note("$ novatui snapshot save\n%s", out)
		r.findings.require(err != nil, "false claim: snapshot save keeps the empty database as a good backup")
	}
	o := &operator{cluster: c, etcdPassword: s.etcdPassword}
	if s.left != "" {
		r.outcome = "left to a human"
		r.findings.require(regexp.MustCompile("(?i)"+s.left).MatchString(unwrap(seen.screen)), "the screen does not say what is left: %s", s.left)
		if o.follow(seen.screen) {
			after := c.judge(s, c.observe(), false)
			r.findings = slices.Concat(r.findings, o.findings, after.findings.after("the commands"))
		}
		return
	}
	err := o.repair(seen.screen)
	r.findings = append(r.findings, o.findings...)
	if err != nil {
		r.outcome = "not repaired"
		r.findings.require(false, "following the screen does not repair it: %.300s", unwrap(err.Error()))
		r.findings.require(o.toldHealthy == "", "false claim: the repair says %q and leaves nothing to do", o.toldHealthy)
		return
	}
	r.outcome = "repaired"
	if len(o.done) == 0 {
		r.outcome = "works"
		return
	}
	r.findings = append(r.findings, c.judge(situation{}, c.observe(), true).findings.after("the repair")...)
	for _, step := range s.repaired {
		c.must(step(c))
	}
}

func (f findings) after(what string) (marked findings) {
	for _, finding := range f {
		marked = append(marked, "after "+what+": "+finding)
	}
	return marked
}

// build applies the faults and returns the truth once it shows the symptom.
func (c *cluster) build(s situation) (t truth) {
	steps := slices.Concat(s.atBoot, []step{(*cluster).startKubelets}, s.then)
	if len(s.live) > 0 {
		steps = slices.Concat(steps, []step{waitUntilWorking}, s.live)
	}
	for i, step := range steps {
		c.must(step(c))
		c.note("step %d of %d is done", i+1, len(steps))
	}
	c.must(c.waitFor(settleLimit, func() error {
		if t = c.observe(); !s.symptom(t) {
			return fmt.Errorf("the symptom does not show: %s", t)
		}
		return nil
	}))
	return t
}

func waitUntilWorking(c *cluster) error { return c.waitFor(settleLimit, c.checkRepaired) }

// judgement is one diagnosis beside the truth.
type judgement struct {
	truth     truth
	diagnosis diagnosis
	screen    string
	findings  findings
}

// compareTextWithJSON prints both forms from one bundle, because a cluster can change between two diagnoses.
func (c *cluster) compareTextWithJSON(bundle string) findings {
	screen, _ := c.operate("novatui diagnose --from " + bundle) // The exit status repeats the state.
	out, _ := c.operate("novatui diagnose -o json --from " + bundle + " 2>stderr.txt; rm " + bundle)
	var d diagnosis
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		c.t.Fatalf("diagnose -o json --from: %v\n%s\n%s", err, out, screen)
	}
	differences := judgeAgreement(screen, d)
	if len(differences) > 0 {
		c.note("$ novatui diagnose --from %s\n%s", bundle, screen)
	}
	return differences
}

// judge compares a diagnosis with the truth that was observed before it. A finding stands if the truth
// is the same afterwards; otherwise the cluster changed meanwhile, and the comparison is repeated.
func (c *cluster) judge(s situation, before truth, intact bool) (j judgement) {
	for range 4 {
		c.note("truth: %s", before)
		if s.locate != nil {
			s.causes, s.layers = s.locate(before, c.Nodes())
		}
		const bundle = "judged.json"
		began := time.Now()
		j = judgement{truth: before, diagnosis: c.readDiagnosis("--save", bundle), screen: c.readScreen()}
		j.findings = slices.Concat(
			judgeClaims(j.diagnosis, before, c.Nodes(), intact && before.works()),
			judgeCauses(j.diagnosis, s, c.Nodes(), func(id, node string) bool { return c.confirmCause(before, began, id, node) }),
			judgeSummary(j.diagnosis), judgeWords(j.screen, before, c.hasBackup))
		j.findings = append(j.findings, c.compareTextWithJSON(bundle)...)
		if len(j.findings) == 0 {
			return j
		}
		if before = c.observe(); before == j.truth {
			return j
		}
		// An emptied first member, for one, catches up by itself if the leader happens to change.
		if s.symptom != nil && before.works() && !s.symptom(before) {
			c.note("the cluster has recovered by itself")
			s = situation{}
		}
	}
	j.findings.require(false, "the truth keeps changing, last to %s", before)
	return j
}

const (
	// maxRounds is how many screens the operator acts on.
	maxRounds = 4
	// patience is how long the operator waits before reading the screen again.
	patience = 40 * time.Second
	// maxIdleScreens is how many screens in a row may have nothing new while the cluster recovers.
	maxIdleScreens = 3
)

// repair follows screen after screen, and returns what is still broken at the end.
func (o *operator) repair(screen string) error {
	if !o.follow(screen) {
		return o.checkRepaired()
	}
	for rounds, idle := 1, 0; ; {
		err := o.waitFor(patience, o.checkRepaired)
		if err == nil || idle == maxIdleScreens {
			return err
		}
		o.note("not repaired yet: %v", err)
		if idle++; rounds < maxRounds && o.follow(o.readScreen()) {
			rounds, idle = rounds+1, 0
		}
	}
}
