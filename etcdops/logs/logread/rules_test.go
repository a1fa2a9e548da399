package logread

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logrules"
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

func TestRulesNameKnownSubjects(t *testing.T) {
	for _, r := range slices.Concat(logrules.For(logrules.Successes).List, logrules.For(logrules.Topics).List) {
		isUnknown := func(name string) bool {
			_, isNamed := namedSubjects[name]
			return !isNamed && !slices.Contains(logsource.All, logsource.Speaker(name))
		}
		if len(r.About) == 0 || slices.ContainsFunc(r.About, isUnknown) {
			t.Errorf("%s is about %q", r.ID, r.About)
		}
	}
}
