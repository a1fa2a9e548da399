package report

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

func TestReportMergesWhatNodesShare(t *testing.T) {
	var r Report
	for _, node := range []string{"m1", "m2"} {
		r.Summary.Changes = append(r.Summary.Changes,
			Change{node, msg.M("step.start.done", "node", node)},
			Change{node, msg.M("step.env-back.done", "node", node, "path", "/etc/env")},
			Change{node, msg.M("step.prepare.done", "path", "/"+node)})
		r.Loss.Details = append(r.Loss.Details, msg.M("lost.unread.done", "node", node, "member", node, "aside", "/old"))
	}
	r.Summary.Changes = append(r.Summary.Changes, Change{"m3", msg.M("report.change.failed", "what", msg.M("step.start.title", "node", "m3"))})
	got := r.Markdown(msg.New("en"))
	for _, want := range []string{
		"- Started etcd on m1, m2\n", "- m1, m2: Reverted /etc/env", "- m2: Restored the snapshot into /m2", "- m3: failed", "The data of m1, m2 could",
	} {
		if strings.Count(got, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, got)
		}
	}
	if r.Summary.Changes[0].Text.Args["node"] != "m1" || r.Loss.Details[0].Args["node"] != "m1" {
		t.Error("the stored values were changed")
	}
}
