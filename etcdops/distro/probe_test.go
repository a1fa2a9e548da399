package distro_test

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/distro"
)

func TestNodeIP(t *testing.T) {
	host := distro.Host{Addresses: []distro.Address{
		{IP: "192.0.2.1", Device: "eth0"}, {IP: "169.254.0.1", Device: "eth1"}, {IP: "fd00::1", Device: "eth1"},
		{IP: "10.0.0.1", Device: "eth1"}, {IP: "fd01::1", Device: "wg0"},
	}}
	for _, c := range []struct {
		layout         *distro.Layout
		settings, want string
	}{
		{distro.K3s, "node-external-ip=10.0.0.1 advertise-address=10.0.0.1", "192.0.2.1"},
		{distro.K3s, "flannel-iface=eth1", "10.0.0.1"},
		{distro.K3s, "flannel-iface=wg0", "fd01::1"},
		{distro.K3s, "flannel-iface=absent", ""},
		{distro.K3s, "flannel-iface=eth1 node-ip=192.0.2.1", "192.0.2.1"},
		{distro.RKE2, "flannel-iface=eth1", "192.0.2.1"},
	} {
		report := "route=eth0\n"
		for setting := range strings.FieldsSeq(c.settings) {
			report += "setting=config\tconfig.yaml\t" + strings.Replace(setting, "=", "\t", 1) + "\n"
		}
		if got := c.layout.ParseProbe([]byte(report), nil, host).NodeIP; got != c.want {
			t.Errorf("%s with %s: %q, want %q", c.layout.Title, c.settings, got, c.want)
		}
	}
}
