package nodeops

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/syntax"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Settings builds the commands that check and change etcd's config on a host, wherever it is stored.
type Settings struct{ Host }

// Settings returns the config of the host's etcd.
func (h Host) Settings() Settings { return Settings{h} }

// File returns the file in which etcd's config is changed while the service is masked: the env file, the config file,
// the pod's manifest, or a drop-in of the unit (see FirstStartOnly).
func (h Settings) File() string { return h.driver().configPath(h.Host) }

// Set returns the command that writes settings, keyed by etcd's variable names, and preserves the rest of the file:
// comments, order, other settings, owner, mode and label. The original is kept as FILE.novatui-TAG, which a second call
// does not overwrite. The file is replaced atomically, and only if a value differs. Values may contain slots.
func (h Settings) Set(values map[string]string, tag string) (remote.Command, error) {
	args, err := envArgs(values)
	if h.FirstStartOnly() {
		c, startErr := h.buildFirstStartCommand("set", remote.Change, args)
		return c, cmp.Or(err, startErr)
	}
	c, fileErr := buildSetCommand(h.File(), h.editMode("set"), tag, args)
	return c, cmp.Or(err, fileErr)
}

// editMode returns the mode of set-env.sh for an action, with the suffix "-config" if etcd uses a config file.
func (h Settings) editMode(what string) string {
	if etcdconf.FindConfigFile(h.Facts.Env) != "" {
		return what + "-config"
	}
	return what
}

// buildSetCommand returns the command that writes settings to file; what is the result of editMode.
func buildSetCommand(file, what, tag string, args []string) (remote.Command, error) {
	c := script.Command("set-env.sh", remote.Change, fileTimeout,
		msg.M("command.set-env", "path", file, "values", strings.Join(args, " ")), append([]string{what, file, tag}, args...)...)
	return c, cmp.Or(script.CheckTag(tag), script.CheckPath(file))
}

// Check returns the command that exits 0 if all values are already set, or else script.Differs. It prints no value.
func (h Settings) Check(values map[string]string) (remote.Command, error) {
	args, err := envArgs(values)
	if h.FirstStartOnly() {
		c, startErr := h.buildFirstStartCommand("check", remote.Read, args)
		return c, cmp.Or(err, startErr)
	}
	c, fileErr := buildCheckCommand(h.File(), h.editMode("check"), args)
	return c, cmp.Or(err, fileErr)
}

func buildCheckCommand(file, what string, args []string) (remote.Command, error) {
	c := script.Command("set-env.sh", remote.Read, fileTimeout,
		msg.M("command.check-env", "path", file, "values", strings.Join(args, " ")), append([]string{what, file, "-"}, args...)...)
	return c, script.CheckPath(file)
}

// Back returns the command that restores the config that Set saved under tag, and saves the current one under keep. A
// missing backup is not an error, so the caller must verify the result.
func (h Settings) Back(tag, keep string) (remote.Command, error) {
	if h.FirstStartOnly() {
		return h.FirstStartOver()
	}
	return buildRevertCommand(h.File(), tag, keep)
}

func buildRevertCommand(file, tag, keep string) (remote.Command, error) {
	c := script.Command("env-back.sh", remote.Change, fileTimeout, msg.M("command.restore-env", "path", file), file, tag, keep)
	return c, cmp.Or(script.CheckTag(tag), script.CheckTag(keep), script.CheckPath(file))
}

func envArgs(values map[string]string) ([]string, error) {
	args := make([]string, 0, len(values))
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !syntax.ValidName(name) {
			return nil, fmt.Errorf("%q is not a variable's name", name)
		}
		if strings.ContainsFunc(values[name], unicode.IsControl) {
			return nil, fmt.Errorf("the value of %s contains control characters", name)
		}
		args = append(args, name+"="+values[name])
	}
	if len(args) == 0 {
		return nil, errors.New("no variable to set")
	}
	return args, nil
}

// A joining member must be given its initial cluster and the state "existing"; etcd honours these only while it has no
// WAL. If they are in an env file, a manifest or a config file, they are changed there. Otherwise they are in etcd's
// unit, which novatui does not own: a drop-in overrides them for the first start and is removed after the join.

// FirstStartDropIn is the name of that drop-in. It sorts after other drop-ins, because the last one wins.
const FirstStartDropIn = "zz-novatui.conf"

// FirstStartOnly reports whether Set overrides settings for one start instead of changing them.
func (h Settings) FirstStartOnly() bool { return etcdconf.IsStartedByUnit(h.Facts.Env) }

// TakeFlags reports whether the settings for the first start can be passed to etcd. If they are flags, the unit must
// run etcd directly, because a shell or a script may do anything with extra arguments.
func (h Settings) TakeFlags() bool {
	flag := slices.ContainsFunc(etcdconf.StartSettings, func(name string) bool { return h.Facts.Env.From[name] == etcdconf.FromFlag })
	program := h.Facts.Service.Args
	return !h.FirstStartOnly() || !flag || len(program) > 0 && path.Base(program[0]) == "etcd"
}

// buildFirstStartCommand returns the command that creates, checks or removes the drop-in.
func (h Settings) buildFirstStartCommand(what string, effect remote.Effect, args []string) (remote.Command, error) {
	told := make([]string, 0, len(args))
	for _, arg := range args {
		name, value, _ := strings.Cut(arg, "=")
		if h.Facts.Env.From[name] == etcdconf.FromFlag {
			arg = "--" + variableToFlag(name) + "=" + value
		}
		told = append(told, arg)
	}
	about := msg.M("command.first-start."+what, "path", h.File(), "values", strings.Join(told, " "))
	c := script.Command("first-start.sh", effect, QuickTimeout, about, append([]string{what, h.Unit(), dropInDir(h.Host)}, told...)...)
	return c, script.CheckPath(h.File())
}

// FirstStartOver returns the command that removes the first-start drop-in, or reports that it is already gone.
func (h Settings) FirstStartOver() (remote.Command, error) {
	return h.buildFirstStartCommand("over", remote.Change, nil)
}

// variableToFlag returns the name of the flag that corresponds to one of etcd's variables.
func variableToFlag(variable string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(variable, "ETCD_"), "_", "-"))
}
