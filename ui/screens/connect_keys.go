package screens

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"
)

// hostKeysReplaced says that the question about changed host keys is over.
type hostKeysReplaced struct{ err error }

func hasChangedKey(l *link) bool { return l.err != nil && kind(l.err) == "host-key-changed" }

func (c *Connect) canReplaceKeys() bool {
	return !c.replacing && slices.ContainsFunc(c.links, hasChangedKey)
}

func (c *Connect) replaceKeys() tea.Cmd {
	c.replacing = true
	return c.s.Do(func(ctx context.Context) tea.Msg {
		return hostKeysReplaced{c.s.Back.ReplaceHostKeys(ctx)}
	})
}

// reconnectChanged connects again to the nodes whose keys were asked about.
func (c *Connect) reconnectChanged(err error) (cmd tea.Cmd) {
	if c.replacing = false; err != nil {
		c.s.Flash.Show(errText(err))
	}
	for _, l := range c.links {
		if hasChangedKey(l) {
			cmd = tea.Batch(cmd, c.open(l))
		}
	}
	return cmd
}
