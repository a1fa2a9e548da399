package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/postrestore"
)

func TestFollowUpTodo(t *testing.T) {
	left := postrestore.FollowUp{Offered: true, Kubelets: []string{"m1"}, Stale: []string{"a", "b"}}
	for i := range maxNamedWorkers + 3 {
		left.Workers = append(left.Workers, fmt.Sprint("w", i))
	}
	todo := followUpTodo(left, "--cluster c.yaml")
	text := Report{Summary: Summary{Todo: todo}}.Markdown(msg.New("en"))
	for _, want := range []string{
		"  novatui plan postrestore --cluster c.yaml\n", "  novatui plan postrestore --cluster c.yaml --delete-node a,b\n",
		"w19 and 3 more", "  systemctl restart kubelet\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in:\n%s", want, text)
		}
	}
	if offer := todo[0]; offer.Procedure != nodeops.ProcedurePostRestore || len(offer.StaleNodes) > 0 {
		t.Errorf("the offer must start a postrestore that deletes nothing: %+v", offer)
	}
	silent := etcdops.Verdict{Risks: risk.List{risk.New(risk.SilentNode, msg.M("threat.node-silent"))}}
	if again := threatsLeft(t.TempDir(), workflows.Opened{}, silent, todo); len(again) > 0 {
		t.Errorf("the stale Nodes are listed twice: %v", again)
	}
}
