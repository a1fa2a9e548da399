package screens

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestCausePanelBeginsWithTheReasonForTheFix(t *testing.T) {
	v := causeView{Painter: newPainter(), verdict: etcdops.Verdict{
		State: etcdops.ClusterHealthy, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureRenew},
		Threats: []msg.Msg{
			msg.M("threat.quota", "node", "m1", "percent", 90), msg.M("threat.cert", "node", "m2", "path", "/etc/member.pem", "date", "2027-01-14"),
		},
		PotentialLoss: etcdops.PotentialLoss{Warnings: []msg.Msg{msg.M("archive.stopped", "time", "11:00", "dir", "/backups")}},
	}}
	panel := strings.Join(v.renderCauses(member{node: "m2"}, 70, 16), "\n")
	t.Log("\n" + panel)
	cert, quota, archive := strings.Index(panel, "member.pem"), strings.Index(panel, "90%"), strings.Index(panel, "/backups")
	if cert < 0 || quota < cert || archive < quota {
		t.Error("want the certificate, the quota and the archive, in that order")
	}
}
