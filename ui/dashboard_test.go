package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/screens"
)

// band returns the line below the header.
func (d *driver) band() string {
	return strings.Join(strings.Fields(strings.Split(d.screen(), "\n")[1]), " ")
}

func (d *driver) requireBand(want string) {
	d.t.Helper()
	if got := d.band(); !strings.Contains(got, want) {
		d.t.Fatalf("the band is %q, want %q in it", got, want)
	}
}

func TestBandShowsLostQuorumBeforeTheDiagnosis(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose().requireBand("HEALTHY 3/3 healthy writes ok tolerates 1 failure no alarms")
	d.shows("Data hashes match", "Deploys work")
	d.m.View()
	d.f.scenario, d.f.hold = "quorum-lost", "screens.FactsCollected"
	d.pass(time.Second)
	d.requireBand("QUORUM LOST 2 not responding writes failing")
	if d.m.View().Content != d.m.render() {
		t.Error("the terminal still has the frame from before the poll")
	}
	d.shows("The state has changed", "master-2 stopped responding")
	d.hides("Data hashes match", "Deploys work")
}

func TestSealedStarVaultNeedsAttention(t *testing.T) {
	drive(t, "en", "healthy", 80, 24, func(f *fake) {
		f.vault.Outage = msg.M("starvault.outage", "healthy", true, "cause", msg.M("starvault.cause.no-leader"))
		f.vault.Advice = []msg.Msg{msg.M("starvault.advice.sealed", "nodes", []string{"master-2"})}
	}).toDiagnose().shows("etcd is healthy, but logins through StarVault fail", "novatui starvault unseal")
}

func TestChangeStartsADiagnosis(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose().pass(20 * time.Second)
	d.f.scenario = "one-down"
	d.pass(2 * time.Second)
	d.requireBand("DEGRADED 2/3 healthy")
	d.shows("corrupt database")
}

func TestHealthyClusterIsRarelyProbed(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose().pass(10 * time.Minute)
	if d.f.looks != 11 {
		t.Errorf("%d diagnoses in ten minutes, want one a minute", d.f.looks)
	}
	d.requireBand("0s ago")
}

func TestAlarmIsNotHealthy(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, nil)
	d.toDiagnose()
	d.f.alarms, d.f.hold = []string{"NOSPACE"}, "screens.FactsCollected"
	d.pass(time.Second)
	d.requireBand("WRITES BLOCKED alarm NOSPACE 3/3 readable writes failing")
}

func TestBandSaysThatItIsStale(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose()
	d.f.hold = "*screens.polled"
	d.pass(7 * time.Second)
	d.requireBand("stale: 7s ago")
}

func TestBandGivesNoAnswerAwayInADrill(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, blind)
	d.press("enter").toDiagnose().hides("DEGRADED")
}

func TestManyMembersGetTheTable(t *testing.T) {
	d := drive(t, "en", "healthy", 200, 50, func(f *fake) { f.nodes = 5 })
	d.toDiagnose().shows("NODE MEMBER STATE", "master-5")
}

func TestWhatIsCutCanBeOpened(t *testing.T) {
	d := drive(t, "en", "healthy", 60, 16, nil)
	d.toDiagnose().shows("m show all")
	d.hides("Clocks in sync")
	d.press("m").shows("Clocks in sync")
}

func TestDashboardFitsEverySize(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		d := drive(t, lang, "healthy", 80, 24, busy)
		d.toDiagnose().press("3", "1").pass(20 * time.Second)
		for d.m.w = 1; d.m.w < 220; d.m.w += 7 {
			for d.m.h = 1; d.m.h < 60; d.m.h += 3 {
				checkFits(t, d.m.render(), d.m.w, d.m.h)
			}
		}
	}
}

func BenchmarkDashboard(b *testing.B) {
	d := drive(b, "en", "healthy", 200, 50, busy)
	d.toDiagnose().pass(5 * time.Minute)
	for b.Loop() {
		d.m.render()
	}
}

func TestSpaceLeadsToADefragmentation(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose().press("3").shows("By namespace", "shop", "old revisions", "unknown until watched")
	d.pass(6 * time.Minute)
	d.shows("Growth: none seen")
	d.press("D").shows("PLAN")
	if len(d.f.planned) != 1 || d.f.planned[0].Procedure != nodeops.ProcedureDefrag {
		t.Errorf("planned %+v", d.f.planned)
	}
	d.press("esc").shows("By namespace")
	d.press("1").shows("Needs attention")
}

func TestPaletteFindsATab(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil)
	d.toDiagnose().press(":")
	d.write("space")
	d.press("enter").shows("By kind")
}

func TestDrillHasNoTabs(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, drill)
	d.toDiagnose().press("3").hides("Space", "By kind")
}

func TestBrokenClusterShowsWhoHasTheData(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil)
	d.toDiagnose().shows("301119 ✓ serving", "log:3 panic: failed to open", "Do not delete")
	d.showsRow("master-2", "✗ corrupt database")
	d.showsRow("Rejoin member", "★ recommended")
	d = drive(t, "en", "quorum-lost", 120, 36, nil)
	d.toDiagnose().shows("· no fault seen", "? unknown")
	d.hides("intact", "serving")
}

func TestSameCauseOnTwoNodesIsShownOnce(t *testing.T) {
	d := drive(t, "en", "one-down", 130, 36, nil)
	d.toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	verdict.Causes = append(verdict.Causes, verdict.Causes[0])
	verdict.Causes[1].Node = "master-3"
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.shows("certain master-2, master-3")
	for _, once := range []string{"certain", "Do not delete"} {
		if n := strings.Count(d.screen(), once); n != 1 {
			t.Errorf("%q stands %d times:\n%s", once, n, d.screen())
		}
	}
}

func TestOutdatedHeadlineIsWithdrawn(t *testing.T) {
	for _, width := range []int{100, 200} {
		d := drive(t, "en", "one-down", width, 42, nil)
		d.toDiagnose().shows("Writes work", "Deploys work")
		d.f.scenario, d.f.hold = "quorum-lost", "screens.FactsCollected"
		d.pass(time.Second)
		d.shows("QUORUM LOST", "The state has changed")
		d.hides("Writes work", "Deploys work")
	}
}

func TestStoppedAPIServerIsCounted(t *testing.T) {
	d := drive(t, "en", "one-down", 200, 24, nil)
	d.toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	facts.Nodes[1].Readyz = nodeops.ReadyzFacts{}
	verdict.Kubernetes.Nodes = []etcdops.KubernetesNode{{Node: "master-2", Layers: map[etcdops.Layer]etcdops.Claim{etcdops.LayerAPIServer: etcdops.ClaimFailing}}}
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.shows("API ready on 2 of 3")
}

func TestSealedStarVaultIsShownBesideABrokenEtcd(t *testing.T) {
	vault := etcdops.StarVaultVerdict{
		States: msg.Raw("StarVault: master-1 sealed"),
		Outage: msg.M("starvault.outage", "healthy", false, "cause", msg.M("starvault.cause.no-leader")),
		Advice: []msg.Msg{msg.M("starvault.advice.sealed", "nodes", "master-1")},
	}
	seal := func(f *fake) { f.vault = vault }
	d := drive(t, "en", "one-down", 120, 36, seal).toDiagnose()
	d.shows("Logins through StarVault fail", "novatui starvault unseal", "★ recommended")
	d = drive(t, "en", "one-down", 80, 24, seal).toDiagnose()
	d.shows("StarVault: master-1 sealed", "Rejoin member")
}

func TestScreenAgreesWithTheBand(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	d.f.scenario, d.f.hold = "quorum-lost", "screens.FactsCollected"
	d.pass(time.Second)
	d.requireBand("QUORUM LOST")
	d.showsRow("master-1", "no quorum")
	d.hides("healthy", "serving", "recommended", "the others have quorum")
}

func TestFullQuotaIsDrawn(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	facts.Usage = d.f.MeasureUsage(t.Context(), facts.Nodes[0])
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.showsRow("Secret", "■")
	d.hides("largest:")
}

func TestStoppingSaysWhereEtcdServes(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toExecute()
	d.press("q").showsInOrder("Not serving: master-2", "Quitting stops")
	d.f.scenario = "quorum-lost"
	d.press("esc", "s", "down", "enter").pass(5 * time.Second)
	d.showsInOrder("etcd is down", "Stopped on request")
}

func TestAllClearIsWithdrawnWhenAMemberFails(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.press("f").shows("★ recommended")
	d.f.scenario, d.f.hold = "one-down", "screens.FactsCollected"
	d.pass(time.Second)
	d.hides("recommended", "Nothing to do", "No repair needed")
	d.press("enter").shows("not ready yet")
}

func TestTabKeyLeavesAViewer(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.press("enter", "/", "3", "esc").hides("By kind")
	d.press("3").shows("By kind")
}

func TestSpaceStacksItsPartsAndDropsEmptyRankings(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, func(f *fake) { f.noWriters = true }).toDiagnose().press("3")
	d.shows("██▄▄", "▄▄▁▁", "█ live data 80 MB ▄ old revisions 18 MB ▁ free + overhead 53 MB")
	d.hides("By field manager", "none recorded")
	d.press("tab", "tab", "enter").shows("written by helm")
}
