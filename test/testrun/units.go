package main

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// unit is what a campaign, the release check and the rotation run at a time: a package, or a test where tests take
// minutes, or a part of a long test.
type unit struct {
	// dir is the package's, relative to the tree.
	dir string
	// test is empty for a package, which then runs without the tests in apart.
	test  string
	apart []string
	// part counts from 1 to the test's entry in parts. It is 0 for a test that has none.
	part int
	// fuzz makes up inputs for the test.
	fuzz       bool
	needsHosts bool
	race       bool
	// isQuick means that make test runs all of it.
	isQuick bool
	// env and shows are those of a safeguard.
	env   []string
	shows string
}

// nameTest returns the name without the part, which is the key of this package's tables.
func (u unit) nameTest() string { return strings.TrimSpace(u.dir + " " + u.test) }

func (u unit) String() string {
	switch {
	case u.fuzz:
		return "fuzz " + u.nameTest()
	case u.part > 0:
		return u.nameTest() + " " + u.formatPart()
	}
	return u.nameTest()
}

func (u unit) formatPart() string { return fmt.Sprint(u.part, "/", parts[u.nameTest()]) }

// nameCampaign returns the unit's row in the table.
func (u unit) nameCampaign() string {
	switch {
	case u.fuzz:
		return "fuzzers"
	case u.test == "":
		return "packages"
	}
	return u.dir
}

// listUnits returns all. The long ones come first, so that none of them runs alone at the end.
func (t tree) listUnits(ctx context.Context) (units []unit, err error) {
	packages, err := t.listPackages(ctx, "-tags=e2e")
	for _, p := range packages {
		units = append(units, p.listUnits()...)
	}
	slices.SortStableFunc(units, func(a, b unit) int { return cmp.Compare(a.rank(), b.rank()) })
	return units, err
}

func chooseUnits(units []unit, chosen *regexp.Regexp) ([]unit, error) {
	units = slices.DeleteFunc(units, func(u unit) bool { return !chosen.MatchString(u.String()) })
	if len(units) == 0 {
		return nil, fmt.Errorf("no unit's name matches %s", chosen)
	}
	return units, nil
}

func (t tree) printUnits(ctx context.Context, chosen *regexp.Regexp) error {
	units, err := t.listUnits(ctx)
	if err != nil {
		return err
	}
	units, err = chooseUnits(units, chosen)
	for _, u := range units {
		fmt.Fprintln(t.out, u)
	}
	return err
}

func (u unit) rank() int {
	_, isSearch := searches[u.nameTest()]
	switch {
	case isSearch:
		return 0
	case u.part > 0:
		return 1
	case u.needsHosts:
		return 2
	case u.fuzz:
		return 4
	}
	return 3
}

// listUnits gives each test of a cluster a unit, and the rest of the package another.
func (p testPackage) listUnits() (units []unit) {
	// The tests of clusters start programs that are built without the race detector.
	isCluster := isClusterPackage(p.dir)
	rest := unit{dir: p.dir, race: !isCluster && p.isConcurrent || slices.Contains(coreRace, p.dir), isQuick: !p.hasTiers}
	for _, test := range p.tests {
		u := unit{dir: p.dir, test: test.name, needsHosts: test.needsHosts}
		if strings.HasPrefix(test.name, "Fuzz") {
			units = append(units, unit{dir: p.dir, test: test.name, fuzz: true})
		}
		isWithoutRace := slices.Contains(withoutRace, u.nameTest())
		if !isCluster && !isWithoutRace && (p.dir != "cmd/novatui" || !test.isSlow) {
			continue
		}
		u.race, rest.apart = rest.race && !isWithoutRace, append(rest.apart, test.name)
		count := parts[u.nameTest()]
		for u.part = min(count, 1); u.part <= count; u.part++ {
			units = append(units, u)
		}
	}
	if len(rest.apart) < len(p.tests) {
		units = append(units, rest)
	}
	return units
}

// isClusterPackage is true below test, except for the tools of the tests.
func isClusterPackage(dir string) bool {
	return strings.HasPrefix(dir, "test/") && dir != "test/testrun" && !strings.HasPrefix(dir, "test/testkit")
}

// purpose is what a unit is run for.
type purpose int

const (
	forCampaign purpose = iota
	forRelease
	forRotation
	forCore
)

// scope says how much of a unit runs.
type scope struct {
	purpose purpose
	// sample is the seed by which long tests choose among their cases. Without one they run all.
	sample string
}

// prepareCall gives a test one lab or cluster at a time, so that the lanes limit the load.
func (u unit) prepareCall(s scope) call {
	c := call{name: u.String(), dirs: []string{u.dir}, race: u.race, skip: u.apart, lanes: 1}
	if u.test != "" {
		c.tests = []string{u.test}
	}
	tier, parallel := labtest.TierFull, 1
	switch {
	case u.needsHosts:
		c.lanes, c.env = hostLanes, []string{"CLUSTERS=1"}
	case u.test == "", s.purpose == forCore:
		c.lanes, parallel = 2, 2
	}
	if s.purpose == forCore {
		tier, c.mustRun = labtest.TierCI, true
	}
	c.flags = []string{"-tags=e2e", "-count=1", "-timeout=" + timeouts[s.purpose], fmt.Sprint("-parallel=", parallel)}
	c.env = append(c.env, labtest.TierVariable+"="+tier.String())
	if s.purpose == forCampaign || s.purpose == forRotation {
		c.env = append(c.env, labtest.RaceVariable+"=1")
	}
	c.env = append(c.env, u.env...)
	if s.sample != "" && !strings.Contains(u.test, "/") { // The sample may lack that subtest.
		c.env = append(c.env, labtest.SampleVariable+"="+s.sample)
	}
	if u.part > 0 {
		c.env = append(c.env, labtest.PartVariable+"="+u.formatPart())
	}
	c.defaults = searches[u.nameTest()].listVariables(s.purpose)
	if u.fuzz {
		// By default, Go may spend a minute on shrinking each input that reaches new code.
		c.flags = append(c.flags, "-fuzz="+quoteTests(u.test), "-fuzztime="+fuzzTime, "-fuzzminimizetime=10x")
	}
	return c
}
