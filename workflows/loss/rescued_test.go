package loss

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/planning"
)

func TestRescueLossNamesTheWorstObjects(t *testing.T) {
	if lost := describeRescueLoss(&planning.Rescue{Exact: 680, Complete: true}); len(lost) > 0 {
		t.Errorf("an exact rescue loses %v", lost)
	}
	lost := describeRescueLoss(&planning.Rescue{
		Exact: 680, MayBeOlder: 3, Lost: 1, LostRevisions: 2, LostRanges: 1, Report: "/saved/rescued.tsv",
		Keys: []string{"/registry/secrets/shop/tls", "/registry/deployments/shop/web"},
	})
	for language, want := range map[string]string{
		"en": "Rescued objects: 680 recovered exactly, 3 may be older, 1 lost, 2 writes to unknown objects lost, unknown objects lost in 1 range of revisions. " +
			"Report: /saved/rescued.tsv\nObjects to check: Secret shop/tls, Deployment shop/web.",
		"ru": "Извлечённые объекты: точно восстановленных — 680, возможно устаревших — 3, потерянных — 1, потеряно 2 изменения неизвестных объектов, " +
			"потеряны неизвестные объекты в 1 диапазоне ревизий. Отчёт: /saved/rescued.tsv\nНужно проверить: Secret shop/tls, Deployment shop/web.",
	} {
		var lines []string
		for _, line := range lost {
			lines = append(lines, msg.New(language).S(line))
		}
		if got := strings.Join(lines, "\n"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
