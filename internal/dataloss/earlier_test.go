package dataloss

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

func TestEarlierLossesClaimNoMoreThanTheyDid(t *testing.T) {
	const restore = `{"id":"restore.lost.done","args":{"time":"2026-11-03 11:03:02 UTC","revision":2206073760386}}`
	taken := time.Date(2026, 11, 3, 11, 3, 2, 0, time.UTC)
	for stored, want := range map[string]Bounds{
		`[]`:                     {Kind: None},
		`[{"id":"replay.lost"}]`: {Kind: None},
		`[{"id":"replay.lost"},{"id":"lost.unread"}]`: {Kind: Unknown},
		`[{"id":"of.a.later.version"}]`:               {Kind: Unknown},
		`[` + restore + `]`:                           {Kind: AtMost, AfterRevision: 2206073760386, After: taken},
		`[` + restore + `,{"id":"rescue.lost"}]`:      {Kind: Unknown, After: taken},
	} {
		var lost []msg.Msg
		if err := json.Unmarshal([]byte(stored), &lost); err != nil {
			t.Fatal(err)
		}
		got := ConvertEarlier(lost)
		if got.After = got.After.UTC(); got.Bounds != want || len(got.ListSentences()) != len(lost) {
			t.Errorf("%s: got %+v, want %+v with every sentence", stored, got, want)
		}
	}
}
