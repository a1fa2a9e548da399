package diagnosis

import (
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestStoppingMemberHasNotFailedToStart(t *testing.T) {
	f := cluster(3)
	stopped(&f, 1).Service.State = nodeops.ServiceStopping
	if got := Diagnose(f).Recommended.Why.ID; got != "diagnosis.rec.stopping" {
		t.Errorf("the advice is %s", got)
	}
}
