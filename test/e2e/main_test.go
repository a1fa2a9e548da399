//go:build e2e && linux

// Package e2e_test repairs etcd on real machines: see the package hosts.
package e2e_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// What the tests of this package share.
var (
	kit     *hosts.Kit
	program string // novatui, with the points at which a test can kill it
	// free are the sets of hosts that no test has now, and taken those of the tests that run, by name.
	free  = make(chan *set, hosts.Places)
	taken sync.Map
)

// set is the hosts of one test at a time.
type set struct {
	place int
	now   *hosts.Hosts
	made  hosts.Options
}

// besideOthers lets a test run beside another one, on hosts of its own. They mostly wait, for a boot, for an
// election, for a kubelet. It is the first thing that a test of this package does.
func besideOthers(t *testing.T) {
	t.Parallel()
	take(t)
}

// aheadOfOthers is besideOthers for the longest tests, one per set of hosts. They begin first, or one might run alone at the end.
func aheadOfOthers(t *testing.T) {
	take(t)
	t.Parallel()
}

// take gives a test a set of hosts until it ends.
func take(t testing.TB) *set {
	s := <-free
	taken.Store(t.Name(), s)
	t.Cleanup(func() {
		taken.Delete(t.Name())
		free <- s
	})
	return s
}

func TestMain(m *testing.M) {
	hosts.Companion()
	os.Exit(run(m))
}

func run(m *testing.M) (code int) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	dir, err := os.MkdirTemp("", "novatui-e2e-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary folder of ours
	if kit, err = hosts.Prepare(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		return 1
	}
	release, err := kit.Guard()
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", errors.Join(err, kit.Close()))
		return 1
	}
	warming, enough := context.WithCancel(ctx)
	defer func() {
		if enough(); ctx.Err() != nil {
			return // The guard takes the hosts down, once no test can start any.
		}
		if err := errors.Join(kit.Close(), release()); err != nil {
			fmt.Fprintln(os.Stderr, "e2e: taking the hosts down:", err)
			code = 1
		}
	}()
	program = filepath.Join(dir, "novatui")
	if err := errors.Join(labtest.Build(program, false), labtest.BuildAgent(program)); err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		return 1
	}
	for _, place := range kit.Places() {
		free <- &set{place: place}
	}
	flag.Parse()
	if err := flag.Set("test.parallel", "1000"); err != nil { // tests wait for hosts instead, so that one that has them runs
		fmt.Fprintln(os.Stderr, "e2e:", err)
		return 1
	}
	if flag.Lookup("test.run").Value.String() == "" { // everything will be needed
		kit.Warm(warming, hosts.Newest, etcd36, etcd35)
	}
	done := make(chan int, 1)
	go func() { done <- m.Run() }()
	select {
	case code = <-done:
		return code
	case <-ctx.Done():
		return 130
	}
}

// full is the tier of the campaigns and the release check.
var full = labtest.Full()

// startTime bounds a start from cold caches: a Debian, an etcd and a kubelet are made.
const startTime = 15 * time.Minute

// start gives fresh hosts. Those that the set had last are used again when they
// were made with the same options.
func start(t testing.TB, o hosts.Options) *hosts.Hosts {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	began := time.Now()
	if reflect.DeepEqual(o.Versions, []string{hosts.Newest}) {
		o.Versions = nil // the same hosts
	}
	owner, _, _ := strings.Cut(t.Name(), "/")
	if _, isBenchmark := t.(*testing.B); isBenchmark {
		owner = t.Name() // A sub-benchmark takes its own set, and uses it for every round.
	}
	found, ok := taken.Load(owner)
	s, _ := found.(*set)
	if !ok { // a benchmark's first start
		s = take(t)
		t.Cleanup(func() { // hosts that go on running would slow the next one down
			if s.now != nil {
				if err := s.now.Down(); err != nil {
					t.Error(err)
				}
			}
			s.now = nil
		})
	}
	o.Place = s.place
	var err error
	if s.now != nil && reflect.DeepEqual(s.made, o) {
		err = s.now.Reset(ctx)
	} else {
		s.now, err = kit.Start(ctx, program, o)
		s.made = o
	}
	if err != nil {
		s.now = nil
		t.Fatal(err)
	}
	t.Logf("hosts ready after %.1f s", time.Since(began).Seconds())
	return s.now
}
