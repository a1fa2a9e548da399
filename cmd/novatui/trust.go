package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/trust"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
)

// A file in which somebody else than the user and root has a say must not have commands run on
// the machine that novatui was started on, unless the user has said so.

// strangersFile explains why a file does not count that nobody has named on this command line,
// with the way on.
func (p *program) strangersFile(e *inventory.StrangerError) error {
	file, id := "."+string(filepath.Separator)+inventory.FileName, "trust.found"
	if p.kept != "" {
		file, id = p.flags.cluster, "trust.changed"
	}
	return wrongUsage(msg.M(id, "theirs", e.Message()),
		msg.M("trust.hint.found", "file", remote.Quote(file), "command", trust.FormatFix(e.Stranger)))
}

// errNotTrusted: the user does not want a file's commands on this machine.
var errNotTrusted = errors.New("the file is not trusted")

// agreeToHere asks before a stranger's file makes this machine a node.
func (p *program) agreeToHere(ctx context.Context, c inventory.Cluster) error {
	n, here := trust.FindLocalNode(ctx, c)
	if !here {
		return nil
	}
	why := msg.M("trust.here", "theirs", c.Stranger.Message(), "cluster", c.Name, "node", n.Name, "address", n.Address,
		"dir", c.Etcd.BinDir, "root", n.Sudo != "never" || os.Geteuid() == 0)
	hint := msg.M("trust.hint.here", "command", trust.FormatFix(*c.Stranger))
	if !p.interactive() {
		return wrongUsage(msg.M("trust.unasked", "here", why, "batch", p.flags.batch), hint)
	}
	p.say("%s", output.WrapSentence(p.msgs().S(why), ""))
	err := p.agreed(ctx, msg.M("trust.ask"), hint)
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w: %w", errNotTrusted, err)
	}
	return err
}
