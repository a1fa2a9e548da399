package output

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/starvault"
)

type starVaultJSON struct {
	starvault.Cluster
	// Why says why logins fail, if they do.
	Why string   `json:"why,omitempty"`
	Do  []string `json:"do"`

	states string
}

func encodeStarVault(cluster starvault.Cluster, v etcdops.StarVaultVerdict, pr *msg.Printer) *starVaultJSON {
	if len(cluster.Servers) == 0 {
		return nil
	}
	return &starVaultJSON{Cluster: cluster, Why: pr.S(v.Outage), Do: translateAll(pr, v.Advice), states: pr.S(v.States)}
}

func writeStarVault(b *strings.Builder, vault *starVaultJSON) {
	if vault == nil {
		return
	}
	b.WriteString("\n" + Wrap(vault.states, "", Width) + "\n")
	for _, advice := range vault.Do {
		b.WriteString(WrapItem(advice, "  ! ", Width) + "\n")
	}
}

// WriteUnsealed prints StarVault's state after `starvault unseal`.
func (c Console) WriteUnsealed(cluster starvault.Cluster) error {
	table := Table{Columns: []Column{{Title: c.T("cmd.col.node"), CutTo: NameWidth}, {Title: c.T("cmd.col.state")}}}
	for _, server := range cluster.Servers {
		table.Add(server.Node, c.Printer.S(server.Describe()))
	}
	text, pr := c.formatTable(table), c.AdvicePrinter()
	if cause := cluster.ExplainOutage(); !cause.Zero() {
		text += "\n" + Wrap(pr.T("starvault.outage", "healthy", false, "cause", cause), "", Width) + "\n"
	}
	for _, advice := range cluster.Advise() {
		text += WrapItem(pr.S(advice), "! ", Width) + "\n"
	}
	return WriteText(c.Stdout, "StarVault's state", msg.Unmarked(text))
}
