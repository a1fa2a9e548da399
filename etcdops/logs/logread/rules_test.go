package logread

import (
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logsource"
)

func TestRecognize(t *testing.T) {
	lines := []string{"Error: unknown flag: --etcd-server"}
	for of, id := range map[logsource.Speaker]string{logsource.APIServer: "unknown-flag", logsource.Kubelet: "unknown-flag/kubelet"} {
		found := Recognize(of, lines)
		if len(found) != 1 || found[0].Cause != "unknown-flag" || found[0].ID != id || found[0].Values["flag"] != "etcd-server" {
			t.Errorf("%s: %+v", of, found)
		}
	}
	if found := Recognize(logsource.Etcd, lines); len(found) > 0 {
		t.Errorf("of etcd: %+v", found)
	}
}
