package risk_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/risk"
)

func TestEqualRisksBecomeOneWithTheWorstPercentage(t *testing.T) {
	quota := func(node string, percent int64) risk.Risk {
		return risk.New(risk.Quota, msg.M("threat.quota", "node", node, "percent", percent), node)
	}
	given := risk.List{quota("m1", 90), quota("m2", 93), quota("m3", 91)}
	merged := risk.Merge(given)
	if text := msg.New("en").S(merged[0].Text); len(merged) != 1 || !strings.Contains(text, "m1, m2, m3") || !strings.Contains(text, "93%") {
		t.Errorf("%d risks, the first of which says %q", len(merged), text)
	}
	if len(given[0].Nodes) != 1 || given[0].Text.Args["node"] != "m1" {
		t.Errorf("Merge has changed its input: %+v", given[0])
	}
}

func TestMergeKeepsEveryNodeAndPutsTheWorstFirst(t *testing.T) {
	random, kinds := rand.New(rand.NewPCG(1, 2)), risk.ListKinds() //nolint:gosec // It is seeded to be repeatable.
	rank := map[risk.Severity]int{risk.Critical: 1, risk.Warning: 2, risk.Notice: 3}
	for range 200 {
		var given risk.List
		for range random.IntN(20) {
			node := string(rune('a' + random.IntN(3)))
			r := risk.New(kinds[random.IntN(len(kinds))], msg.M("threat.drill", "node", node), node)
			given = append(given, r)
		}
		merged := risk.Merge(given)
		for _, r := range given {
			if same := merged.Select(r.Kind); len(same) != 1 || !slices.Contains(same[0].Nodes, r.Nodes[0]) {
				t.Fatalf("%+v became %+v", r, same)
			}
		}
		if !slices.IsSortedFunc(merged, func(a, b risk.Risk) int { return rank[a.Severity()] - rank[b.Severity()] }) {
			t.Fatalf("wrong order: %+v", merged)
		}
	}
}

func TestRiskThatIsDueSoonerComesFirst(t *testing.T) {
	now := time.Now()
	certificate := func(path string, left time.Duration) risk.Risk {
		return risk.New(risk.Certificate, msg.M("threat.cert", "path", path), path).DueAt(now.Add(left))
	}
	merged := risk.Merge(risk.List{risk.New(risk.Disk, msg.Raw("disk"), "undated"), certificate("later", 2*time.Hour), certificate("sooner", time.Hour)})
	if got := slices.Concat(merged[0].Nodes, merged[1].Nodes, merged[2].Nodes); !slices.Equal(got, []string{"sooner", "later", "undated"}) {
		t.Error(got)
	}
}

func TestEveryKindHasALabel(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		for _, kind := range risk.ListKinds() {
			label := msg.New(lang).S(risk.New(kind, msg.Raw("text")).Describe(time.Now(), time.Duration.String))
			if strings.Contains(label, "risk.") {
				t.Errorf("%s: %s", lang, label)
			}
		}
	}
}
