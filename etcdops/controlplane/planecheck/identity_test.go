package planecheck_test

import (
	"testing"

	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func (s scene) giveKubelet(flags cp.KubeletFlags) {
	s.KubeletFlags, s.host.Host.Addresses = flags, []nodeops.AddressFacts{{IP: "10.78.0.11", Bits: 24}}
	s.Files = append(s.Files, cp.File{Path: "/var/lib/kubelet/kubeadm-flags.env", State: cp.FilePresent})
}

func TestKubeletNameAndAddress(t *testing.T) {
	const refusal = `nodes "cp-1" is forbidden: node "kube1" is not allowed to modify node "cp-1"`
	checkVerdicts(t, []verdictCase{
		{"its own", func(s scene) { s.giveKubelet(cp.KubeletFlags{Name: "kube1", NodeIP: "10.78.0.11"}) }, allWorks, "", ""},
		{"any address", func(s scene) { s.giveKubelet(cp.KubeletFlags{Name: "kube1", NodeIP: "::"}) }, allWorks, "", ""},
		{"a cloud's", func(s scene) { s.giveKubelet(cp.KubeletFlags{Name: "cp-1", NodeIP: "192.0.2.7", HasCloud: true}) }, allWorks, "", ""},
		{"renamed under a running kubelet", func(s scene) { s.giveKubelet(cp.KubeletFlags{Name: "cp-1"}) }, allWorks, "", ""},
		{"renamed and refused", func(s scene) {
			s.giveKubelet(cp.KubeletFlags{Name: "cp-1"})
			s.Details.KubeletLog = lines(refusal)
		}, stillWorks, "kubelet node-name-changed", "--hostname-override=kube1"},
		{"with a worker's certificate", func(s scene) {
			s.giveKubelet(cp.KubeletFlags{Name: "cp-1"})
			s.Details.KubeletLog, s.host.Env.Values["ETCD_NAME"], s.Members[0].Name = lines(refusal), "cp-1", "cp-1"
		}, stillWorks, "kubelet node-name-changed", ""},
		{"a wrong override", func(s scene) {
			s.giveKubelet(cp.KubeletFlags{Name: "cp-1", OverridesName: true})
			s.Details.KubeletLog = lines(refusal)
		}, stillWorks, "kubelet node-name-changed", ""},
		{"a stale address", func(s scene) {
			s.giveKubelet(cp.KubeletFlags{Name: "kube1", NodeIP: "10.78.0.7", NodeIPFile: "/etc/default/kubelet"})
		}, stillWorks, "kubelet node-ip-stale", `\110.78.0.11/' /etc/default/kubelet`},
	})
}

func TestRuntimeWithoutCRI(t *testing.T) {
	loseCRI := func(log string) func(scene) {
		return func(s scene) {
			s.failKubelet()
			s.Details.CRIError, s.Details.RuntimeLog = "unknown service runtime.v1.RuntimeService", lines(log)
		}
	}
	checkVerdicts(t, []verdictCase{
		{"a wrong config", loseCRI(`failed to load plugin: invalid plugin config`), down, "runtime runtime-down", ""},
		{"a corrupt database under running containers", func(s scene) {
			s.Details.CRIError, s.Details.RuntimeLog = "unknown service runtime.v1.RuntimeService", lines(`error="invalid database"`)
		}, stillWorks, "runtime runtime-down", ""},
		{"a corrupt database", loseCRI(`failed to load plugin io.containerd.metadata.v1.bolt error="invalid database"`), down, "runtime runtime-down", "novatui plan fix-cause"},
	})
}
