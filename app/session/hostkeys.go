package session

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
)

// ReplaceHostKeys asks once about all nodes whose host key has changed, and after a yes replaces their old keys in
// known_hosts. It is only for an operator who has said that nodes were reinstalled: a mere connection never asks.
func (s *Session) ReplaceHostKeys(ctx context.Context) error { return s.conns.replaceHostKeys(ctx) }

func (c *connections) replaceHostKeys(ctx context.Context) error {
	failures := remote.Each(c.cluster.Nodes, func(_ int, n remote.Node) error {
		_, err := c.Conn(ctx, n.Name)
		return err
	})
	changed := map[string]ssh.ChangedKey{}
	var nodes, lines []string
	for i, err := range failures {
		if key, found := ssh.FindChangedKey(err); found {
			node := c.cluster.Nodes[i].Name
			changed[node], nodes = key, append(nodes, node)
			lines = append(lines, remote.OneLine(fmt.Sprintf("%s  %s %s", key.Host, key.Type, key.Fingerprint)))
		}
	}
	if len(nodes) == 0 || c.options.SSH.Asker == nil {
		return ctx.Err()
	}
	question := remote.Question{Kind: "changed-keys", Node: strings.Join(nodes, ", "), Said: strings.Join(lines, "\n"), File: changed[nodes[0]].File}
	if _, err := c.options.SSH.Asker.Ask(ctx, question); err != nil {
		return fmt.Errorf("replacing the host keys: %w", err)
	}
	for _, node := range nodes {
		if err := c.transport.ReplaceKey(node, changed[node]); err != nil {
			return err
		}
	}
	return nil
}

// ReplaceHostKeys is that of the session, for the wizard, in which declining is no failure.
func (d *Desk) ReplaceHostKeys(ctx context.Context) error {
	if err := d.Session.ReplaceHostKeys(ctx); !errors.Is(err, remote.ErrDeclined) {
		return err
	}
	return nil
}
