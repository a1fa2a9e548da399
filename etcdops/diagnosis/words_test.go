package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestSecondNamesAllOfThem: one who reads that a member lost its data must not find out
// later that two did.
func TestSecondNamesAllOfThem(t *testing.T) {
	for _, c := range []struct {
		name    string
		breakIt func(f *etcdops.Facts)
		en, ru  string
	}{
		{"one", func(f *etcdops.Facts) { wiped(f, 2) },
			"etcd2 on master-2: lost its data and tried", "etcd2 на master-2: потерял данные и пытался"},
		{"two", func(f *etcdops.Facts) { wiped(f, 2); wiped(f, 3); noLeader(f) },
			"etcd2 and etcd3: lost their data and tried", "etcd2 и etcd3: потеряли данные и пытались"},
		{"three", func(f *etcdops.Facts) { badDB(f, 1); badDB(f, 2); badDB(f, 3); noLeader(f) },
			"etcd1, etcd2 and etcd3: databases are corrupt (certain)", "etcd1, etcd2 и etcd3: базы повреждены (точно)"},
		{"two of two kinds", func(f *etcdops.Facts) { badDB(f, 2); badWAL(f, 3); noLeader(f) },
			"etcd2 on master-2: database is corrupt", "etcd2 на master-2: база повреждена"},
	} {
		f := cluster(3)
		c.breakIt(&f)
		v := Diagnose(f)
		for lang, want := range map[string]string{"en": c.en, "ru": c.ru} {
			if got := msg.New(lang).S(v.Second); !strings.HasPrefix(got, want) {
				t.Errorf("%s: %q, want %q", c.name, got, want)
			}
		}
	}
}

// TestHeadlineClaimsWhatWasSeen: of a host that does not answer nobody knows whether etcd is down.
func TestHeadlineClaimsWhatWasSeen(t *testing.T) {
	for _, c := range []struct {
		members int
		breakIt func(f *etcdops.Facts)
		en, ru  string
	}{
		{3, func(f *etcdops.Facts) { stopped(f, 2) }, "One of three members is down.", "Не работает 1 из 3 участников."},
		{3, func(f *etcdops.Facts) { unreachable(f, 2) }, "One of three members is unreachable.", "Недоступен 1 из 3 участников."},
		{5, func(f *etcdops.Facts) { unreachable(f, 2); stopped(f, 3) },
			"Two of five members are down or unreachable.", "Не работают или недоступны 2 из 5 участников."},
	} {
		f := cluster(c.members)
		c.breakIt(&f)
		v := Diagnose(f)
		for lang, want := range map[string]string{"en": c.en, "ru": c.ru} {
			if got := msg.New(lang).S(v.Headline); !strings.HasPrefix(got, want) {
				t.Errorf("%q, want %q", got, want)
			}
		}
	}
}

// TestClockIsMeasured: by how much a clock is wrong is measured, not supposed, and a healthy
// member goes on with it.
func TestClockIsMeasured(t *testing.T) {
	f := cluster(3)
	f.Nodes[1].Host.SkewMillis = 7_290_000
	f.Nodes[1].Time = nodeops.TimeFacts{Service: "chrony.service"}
	v := Diagnose(f)
	p := msg.New("en")
	if got := p.S(v.Second); !strings.Contains(got, "(certain)") {
		t.Errorf("%q", got)
	}
	if got := p.S(v.Causes[0].Why); !strings.Contains(got, "by 2:01:30") {
		t.Errorf("%q", got)
	}
	if got := p.S(v.Recommended.Why); strings.Contains(got, "stay healthy") || strings.Contains(got, "heading for failure") {
		t.Errorf("%q", got)
	}
}

// TestOneRestartIsNoLoop: what happened once did not happen again and again.
func TestOneRestartIsNoLoop(t *testing.T) {
	for n, want := range map[int][2]string{
		1:  {"restarted once", "один раз перезапущен"},
		21: {"crash loop: 21 restarts", "crash loop: 21 перезапуск"},
	} {
		f := cluster(3)
		crashing(&f, 2).Service.Restarts = n
		m, _ := Diagnose(f).MemberOn("master-2")
		for i, lang := range []string{"en", "ru"} {
			if got := msg.New(lang).S(m.Why); !strings.Contains(got, want[i]) {
				t.Errorf("%d: %q, want %q", n, got, want[i])
			}
		}
	}
}
