package nodeops

import (
	"cmp"
	"errors"
	"path"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Installer builds the commands that install etcd as a systemd unit on a node, with the files of a healthy member.
type Installer struct{ Host }

// Installer returns the command builder that installs etcd on the node.
func (h Host) Installer() Installer { return Installer{h} }

// File installs Streams.Stdin as a system file, such as a binary, a unit or a CA certificate, with the mode and the
// optional owner of o. The file is renamed into place only if its size and SHA-256 match. An existing file with other
// content is backed up as FILE.novatui-TAG. size and sum may be slots.
func (h Installer) File(file, size, sum string, o Owner, tag string) (remote.Command, error) {
	return h.install(file, size, sum, o, tag, nil)
}

// OwnSettings is like File for etcd's config file, in which it sets values before the rename. size and sum refer to the
// content as sent.
func (h Installer) OwnSettings(size, sum string, o Owner, tag string, values map[string]string) (remote.Command, error) {
	args, err := envArgs(values)
	c, installErr := h.install(h.Settings().File(), size, sum, o, tag, args)
	return c, cmp.Or(err, installErr)
}

func (h Installer) install(file, size, sum string, o Owner, tag string, values []string) (remote.Command, error) {
	args := append([]string{file, size, sum, o.User, o.Group, o.Mode, tag}, values...)
	c := script.Command("install-file.sh", remote.Change, BulkTimeout, msg.M("command.install-file", "path", file), args...)
	return c, cmp.Or(script.CheckPath(file), script.CheckSHA256(sum), script.CheckTag(tag))
}

// UnitText prints etcd's unit followed by its drop-ins, adapted to the node to if the two nodes have different Roots.
func (h Installer) UnitText(to Host) remote.Command { return h.unitText("text", to) }

// UnitSums prints the size and SHA-256 of the output of UnitText under the unit's name, in the format of ParseSums.
func (h Installer) UnitSums(to Host) remote.Command { return h.unitText("sums", to) }

func (h Installer) unitText(what string, to Host) remote.Command {
	c := script.Command("unit-text.sh", remote.Read, QuickTimeout, msg.M("command.unit-text", "unit", h.Unit()),
		what, h.Unit(), h.Facts.Root, to.Facts.Root)
	c.Quiet = true
	return c
}

// UnitLacks checks that the node has the binary and the files that etcd's unit needs. It exits with 0, or prints the
// missing ones, one per line, and exits with script.Differs.
func (h Installer) UnitLacks() remote.Command {
	return script.Command("unit-lacks.sh", remote.Read, QuickTimeout, msg.M("command.unit-lacks", "unit", h.Unit()), h.Unit())
}

// UnitFile returns the path at which etcd's unit is installed.
func (h Installer) UnitFile() string { return path.Join(dropInDir(h.Host), h.Unit()) }

// ReloadUnits makes systemd reload its unit files.
func (h Installer) ReloadUnits() remote.Command {
	return remote.Command{Argv: []string{"systemctl", "daemon-reload"}, Effect: remote.Change, Timeout: QuickTimeout}
}

// Enable enables etcd's unit, so that it starts at boot.
func (h Installer) Enable() remote.Command { return buildSystemctl(h.Host, QuickTimeout, "enable") }

// MakeUser creates the user that etcd runs as and a group of the same name, unless they exist.
func (h Installer) MakeUser(name string) (remote.Command, error) {
	c := script.Command("make-user.sh", remote.Change, fileTimeout, msg.M("command.make-user", "user", name), name, h.Facts.Data.Path)
	if !IsWord(name) {
		return c, errors.New("invalid user name in etcd's unit")
	}
	return c, nil
}

// HasUser exits with 0 if the user exists.
func (h Installer) HasUser(name string) remote.Command {
	return remote.Command{Argv: []string{"id", "-u", "--", name}, Effect: remote.Read, Timeout: QuickTimeout, Quiet: true}
}

// ToolVersion prints the version of an etcd binary on the node. ReadToolVersion parses the output.
func (h Installer) ToolVersion(name string) remote.Command {
	tool, _ := h.Tool(name) // if the tool is missing, the command is never run
	arg := "version"
	if name == "etcd" {
		arg = "--version"
	}
	return remote.Command{Argv: []string{tool, arg}, Effect: remote.Read, Timeout: fileTimeout, Quiet: true}
}
