package screens

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
)

func TestCausePanelBeginsWithTheReasonForTheFix(t *testing.T) {
	v := causeView{Painter: newPainter(), verdict: etcdops.Verdict{
		State: etcdops.ClusterHealthy, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureRenew},
		Risks: risk.Merge(risk.List{
			risk.New(risk.Archive, msg.M("archive.stopped", "time", "11:00", "dir", "/backups")),
			risk.New(risk.Quota, msg.M("threat.quota", "node", "m1", "percent", 90)),
			risk.New(risk.Certificate, msg.M("threat.cert", "node", "m2", "path", "/etc/member.pem", "date", "2027-01-14")).DueAt(time.Now()),
		}),
	}}
	panel := strings.Join(v.renderCauses(member{node: "m2"}, 70, 16), "\n")
	t.Log("\n" + panel)
	cert, quota, archive := strings.Index(panel, "member.pem"), strings.Index(panel, "90%"), strings.Index(panel, "/backups")
	if cert < 0 || quota < cert || archive < quota {
		t.Error("want the certificate, the quota and the archive, in that order")
	}
}
