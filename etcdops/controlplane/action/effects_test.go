package action

import (
	"os"
	"regexp"
	"testing"

	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
)

func TestEveryKindDeclaresItsEffects(t *testing.T) {
	source, err := os.ReadFile("action.go")
	kinds := regexp.MustCompile(`Kind += "(.+)"`).FindAllSubmatch(source, -1)
	if err != nil || len(kinds) == 0 {
		t.Fatalf("no kind was found: %v", err)
	}
	for _, m := range kinds {
		if _, ok := effects[Kind(m[1])]; !ok {
			t.Errorf("%s has no entry in effects.go", m[1])
		}
	}
}

func TestEffectsDependOnTheObject(t *testing.T) {
	const manifest = "/etc/kubernetes/manifests/etcd.yaml"
	for _, c := range []struct {
		action Action
		want   fixeffect.Effect
	}{
		{Action{Kind: Edit, Path: manifest}, fixeffect.LetsEtcdStart | fixeffect.RestartsEtcd},
		{Action{Kind: Edit, Path: "/var/lib/kubelet/config.yaml"}, fixeffect.LetsEtcdStart},
		{Action{Kind: Move, Path: manifest}, fixeffect.StopsEtcd},
		{Action{Kind: RestartPod, Name: "kube-apiserver|etcd"}, fixeffect.StopsAPIServer | fixeffect.RestartsEtcd},
		{Action{Kind: RestartPod, Name: "kube-scheduler"}, fixeffect.None},
	} {
		if got := c.action.Effects(); got != c.want {
			t.Errorf("%+v: got %b, want %b", c.action, got, c.want)
		}
	}
}
