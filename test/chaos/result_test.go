package chaos

import "testing"

func TestSummary(t *testing.T) {
	run := func(seed uint64, procedure string, tries int, seconds float64, struck ...Kind) Result {
		return Result{World: "lab", Version: "3.7.3", Seed: seed, Damage: "stop", Procedure: procedure, Outcome: "proved", Tries: tries, Seconds: seconds, Struck: struck}
	}
	lost := run(4, "restore", 2, 0, Reboot)
	lost.Outcome, lost.Broken = "", []string{"C: two clusters", "the end: not repaired"}
	got := Summary([]Result{run(1, "restart", 1, 4.4, Freeze), run(2, "restart", 3, 20, Freeze, Reset), run(3, "restart", 1, 6), lost})
	const want = `lab, etcd 3.7.3: 4 repairs, novatui begun at most 3 times, recovered in 6 s (median), 20 s (worst)
  restart: 3 repairs, novatui begun at most 3 times, recovered in 6 s (median), 20 s (worst)
  restore: 1 repairs, novatui begun at most 2 times
faults that struck: freeze 2, reboot 1, ssh-reset 1
runs that broke a promise: 1
  seed 4 (stop): C: two clusters; the end: not repaired`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
