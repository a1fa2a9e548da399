package stepkit

import (
	"cmp"
	"context"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// Encryption builds the steps that give the API servers the encryption config of the restored data. The config travels
// on standard input and output only, which no journal or transcript has.
type Encryption struct{ *Builder }

const (
	stepEncryptionConfig planning.StepKind = "encryption-config"

	// configTimeout allows for reading a large archive twice.
	configTimeout = 5 * time.Minute
)

// Stage returns the steps that put the config beside each one that it replaces, while a failure still costs nothing.
func (sb Encryption) Stage() []engine.Step {
	plan, _ := sb.In.Facts.Encryption.PlanInstallation()
	return Each(plan.Nodes, func(node string) engine.Step { return sb.stage(plan.From, node) })
}

func (sb Encryption) stage(from encryption.Result, node string) engine.Step {
	tag := sb.In.Request.Tag
	s := sb.newStep("encryption-stage", node, sb.buildCommand(node, remote.Read, "staged", from.SHA256, tag), "file", from.String())
	write := sb.buildCommand(node, remote.Change, "stage", from.SHA256, tag)
	s.Commands = []engine.NodeCommand{write}
	sb.Fail(script.CheckSHA256(from.SHA256))
	if from.Node != "" {
		read := Quiet(script.Command("encryption-config.sh", remote.Read, configTimeout, msg.M("command.encryption-config.read", "path", from.Path),
			"print", from.Path, from.SHA256, from.Packing, from.Member))
		s.Commands = append(s.Commands, sb.On(from.Node, read, script.CheckPath(from.Path)))
		s.Do = func(ctx context.Context, x *engine.Exec) error {
			return x.Copy(ctx, from.Node, read, node, write.Command, 0)
		}
		return s
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		text, err := encryption.ReadText(ctx, from.Path, from.SHA256)
		if err != nil {
			return err
		}
		result, err := x.Send(ctx, node, write.Command, text)
		if err != nil {
			return err
		}
		return result.Check(node, write.Command)
	}
	return s
}

// Install returns the steps that switch to the staged config. They belong where etcd is stopped: an API server that
// reloads its config must not write to the old data with the new keys.
func (sb Encryption) Install() []engine.Step {
	plan, _ := sb.In.Facts.Encryption.PlanInstallation()
	sum, tag := plan.From.SHA256, sb.In.Request.Tag
	return Each(plan.Nodes, func(node string) engine.Step {
		s := sb.newStep(stepEncryptionConfig, node, sb.buildCommand(node, remote.Read, "installed", sum, tag))
		s.Commands = []engine.NodeCommand{sb.buildCommand(node, remote.Change, "install", sum, tag)}
		return s
	})
}

// Revert returns the steps of a rollback that put the old configs back, which the old data needs.
func (sb Encryption) Revert() []engine.Step {
	run := sb.In.Undone.Request.Tag
	return Each(sb.In.Undone.BegunOn(stepEncryptionConfig), func(node string) engine.Step {
		s := sb.newStep("encryption-config-back", node, sb.buildCommand(node, remote.Read, "reverted", "-", run))
		back, err := sb.Host(node).FileBack(sb.In.Node(node).LocateKeyFile(), run, sb.In.Request.Tag)
		s.Commands = []engine.NodeCommand{sb.On(node, back, err)}
		return s
	})
}

// newStep returns a step without commands that is done when check succeeds.
func (sb Encryption) newStep(kind planning.StepKind, node string, check engine.NodeCommand, args ...any) engine.Step {
	s := New(kind, node, remote.Change, append(args, "path", sb.In.Node(node).LocateKeyFile())...)
	s.Checks, s.Probe, s.Guards = []engine.NodeCommand{check}, ProbeSettings(node, check.Command), sb.GuardIdentity(node)
	return s
}

// buildCommand returns a request of encryption-config.sh about a node's own config.
func (sb Encryption) buildCommand(node string, effect remote.Effect, request, sum, tag string) engine.NodeCommand {
	file, brief := sb.In.Node(node).LocateKeyFile(), "command.encryption-config.read"
	if effect != remote.Read {
		brief = "command.encryption-config." + request
	}
	c := script.Command("encryption-config.sh", effect, configTimeout, msg.M(brief, "path", file), request, file, sum, tag)
	c.Quiet = effect == remote.Read
	return sb.On(node, c, cmp.Or(script.CheckPath(file), script.CheckTag(tag)))
}
