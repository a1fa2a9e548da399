package etcdconf

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/shellscript"
)

// Many hosts start etcd from a script, or from a shell in a unit or a pod. This file extracts the command that starts
// etcd, and its variables. Nothing is executed: values that only a running shell could know are marked as unknown.

const (
	unknownValue = shellscript.Unknown
	maxExpansion = shellscript.MaxExpanded
)

// Launch is a command with its arguments and its environment.
type Launch struct {
	Words    []string
	Vars     map[string]string
	File     string            // the last env file that was loaded
	FromFile map[string]string // the variables from File
	Hostname string            // the host name as a shell on the node sees it
	// mounts are the container's volumes. MonitorOnly means that ExecStartPre starts it and ExecStart only watches.
	mounts      []mount
	MonitorOnly bool
}

// readShell returns the one command in a script that starts etcd or a container. by is how the shell was started, and
// files holds the known contents of files that the script may read.
func readShell(text string, args []string, by Launch, files map[string][]byte) (Launch, bool) {
	shell := shellscript.Shell{
		Command:  shellscript.Command{Words: args, Env: by.Vars, EnvFile: by.File, FromFile: by.FromFile},
		Hostname: by.Hostname, Files: files,
	}
	found, ok := shell.FindCommands(text, func(words []string) bool { return TrimToEtcdCommand(words) != nil })
	differs := func(c shellscript.Command) bool {
		return !slices.Equal(TrimToEtcdCommand(c.Words), TrimToEtcdCommand(found[0].Words)) || !maps.Equal(c.Env, found[0].Env)
	}
	if !ok || len(found) == 0 || slices.ContainsFunc(found, differs) {
		return Launch{}, false
	}
	c := found[0]
	return Launch{Words: TrimToEtcdCommand(c.Words), Vars: c.Env, File: c.EnvFile, FromFile: c.FromFile, Hostname: by.Hostname}, true
}

// launchers are wrappers that run the command following their own options.
var launchers = []string{
	"exec", "nice", "ionice", "env", "sudo", "nohup", "setsid", "time", "command", "chrt", "taskset", "numactl", "gosu", "su-exec",
	"runuser", "setpriv", "prlimit", "stdbuf", "systemd-cat", "timeout", "tini", "dumb-init",
}

// TrimToEtcdCommand returns the part of a command that starts an etcd member or a container, or nil if there is none.
func TrimToEtcdCommand(words []string) []string {
	i := slices.IndexFunc(words, func(w string) bool { return isEtcd(w) || IsRuntime(w) })
	if i < 0 || i > 0 && !slices.Contains(launchers, path.Base(words[0])) {
		return nil
	}
	words = words[i:]
	if IsRuntime(words[0]) && !slices.Contains(words, "run") {
		return nil
	}
	if len(words) > 1 && slices.Contains([]string{"grpc-proxy", "gateway", "--version", "--help"}, words[1]) {
		return nil
	}
	return words
}

func isEtcd(word string) bool { return path.Base(strings.Trim(word, `"'`)) == "etcd" }

func IsRuntime(word string) bool { return slices.Contains(ContainerRuntimes, path.Base(word)) }
