package action

import (
	"os"
	"regexp"
	"testing"

	"github.com/novatui/novatui/internal/kube/effect"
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
		want   effect.Effect
	}{
		{Action{Kind: Edit, Path: manifest}, effect.LetsEtcdStart | effect.RestartsEtcd},
		{Action{Kind: Edit, Path: "/var/lib/kubelet/config.yaml"}, effect.LetsEtcdStart},
		{Action{Kind: Move, Path: manifest}, effect.StopsEtcd},
		{Action{Kind: RestartPod, Name: "kube-apiserver|etcd"}, effect.StopsAPIServer | effect.RestartsEtcd},
		{Action{Kind: RestartPod, Name: "kube-scheduler"}, effect.None},
	} {
		if got := c.action.Effects(); got != c.want {
			t.Errorf("%+v: got %b, want %b", c.action, got, c.want)
		}
	}
}
