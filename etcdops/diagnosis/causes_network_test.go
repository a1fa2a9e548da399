package diagnosis

import (
	"testing"

	"github.com/novatui/novatui/etcdops/network/firewall"
)

func TestKeepingNamesTheFilesOfTheFamily(t *testing.T) {
	for tool, want := range map[firewall.Tool]string{
		firewall.Iptables: "iptables", firewall.IP6tables: "ip6tables", firewall.IP6tablesLegacy: "ip6tables", firewall.IP6tablesNft: "ip6tables",
	} {
		if got := explainKeeping(tool).ID; got != "network.do.keep-"+want {
			t.Errorf("%s: %s", tool, got)
		}
	}
}
