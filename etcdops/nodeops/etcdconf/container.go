package etcdconf

import (
	"maps"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// ContainerRuntimes are the binaries that mark a unit's command as starting a container.
var ContainerRuntimes = []string{"docker", "podman", "nerdctl", "ctr"}

// dockerSwitches are the options of docker and podman run that take no value.
var dockerSwitches = []string{
	"--detach", "--interactive", "--tty", "--rm", "--privileged", "--init", "--read-only", "--publish-all",
	"--no-healthcheck", "--oom-kill-disable", "--replace", "--quiet", "--no-hosts", "--rmi", "--sig-proxy", "--disable-content-trust",
}

// parseContainerRun returns what "docker run" or "podman run" starts: the command after the image, with the variables
// passed to the container. The container does not inherit the client's environment.
func parseContainerRun(l Launch, files map[string][]byte) (Launch, bool) {
	i := slices.Index(l.Words, "run")
	if i < 0 {
		return Launch{}, false
	}
	inside := Launch{Vars: map[string]string{}}
	own := map[string]string{} // from -e, which overrides --env-file
	program := []string{"etcd"}
	words := l.Words[i+1:]
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		name, value, rest := cutDockerOption(words)
		words = rest
		switch name {
		case "--env-file":
			text, ok := files[value]
			if !ok {
				return Launch{}, false
			}
			inside.File, inside.FromFile = value, parseDockerEnv(text, l.Vars)
			maps.Copy(inside.Vars, inside.FromFile)
		case "-e", "--env":
			if variable, value, ok := strings.Cut(value, "="); ok {
				own[variable] = value
			} else if value, set := l.Vars[variable]; set {
				own[variable] = value
			}
		case "--entrypoint":
			program = []string{value}
		case "-v", "--volume":
			if outside, within, ok := strings.Cut(value, ":"); ok && strings.HasPrefix(outside, "/") {
				within, _, _ = strings.Cut(within, ":")
				inside.mounts = append(inside.mounts, mount{outside: path.Clean(outside), inside: path.Clean(within)})
			}
		}
	}
	if len(words) == 0 {
		return Launch{}, false
	}
	maps.Copy(inside.Vars, own)
	inside.Words = words[1:]
	if len(inside.Words) == 0 || strings.HasPrefix(inside.Words[0], "-") {
		inside.Words = append(program, inside.Words...)
	}
	return inside, true
}

// mount maps a directory of the node to a path in a container.
type mount struct{ name, outside, inside string }

// resolveNodePath translates a container path to the node's path. A path outside all mounts is returned unchanged.
func (l Launch) resolveNodePath(p string) string {
	best := mount{outside: "/", inside: "/"}
	for _, m := range l.mounts {
		if (p == m.inside || strings.HasPrefix(p, m.inside+"/")) && len(m.inside) >= len(best.inside) {
			best = m
		}
	}
	return path.Join(best.outside, strings.TrimPrefix(p, best.inside))
}

// WithNodePaths rewrites the container paths in values to node paths, and reports whether the data is on the node.
func (l Launch) WithNodePaths(values map[string]string) bool {
	for name, value := range values {
		if strings.HasPrefix(value, "/") && (strings.HasSuffix(name, "_DIR") || strings.HasSuffix(name, "_FILE")) {
			values[name] = l.resolveNodePath(value)
		}
	}
	data := values["ETCD_DATA_DIR"]
	return slices.ContainsFunc(l.mounts, func(m mount) bool { return data == m.outside || strings.HasPrefix(data, m.outside+"/") })
}

// cutDockerOption splits the first option and its value off words.
func cutDockerOption(words []string) (name, value string, rest []string) {
	name, value, joined := strings.Cut(words[0], "=")
	short := !strings.HasPrefix(name, "--") && strings.Trim(name[1:], "ditqP") == ""
	if joined || short || slices.Contains(dockerSwitches, name) || len(words) == 1 {
		return name, value, words[1:]
	}
	return name, words[1], words[2:]
}

// parseDockerEnv parses an --env-file: quotes are part of the value, and a bare name takes the client's value.
func parseDockerEnv(text []byte, client map[string]string) map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimLeft(strings.TrimRight(line, "\r\n"), " \t")
		if line == "" || line[0] == '#' {
			continue
		}
		name, value, ok := strings.Cut(line, "=")
		if !ok {
			if value, ok = client[name]; !ok {
				continue
			}
		}
		if syntax.ValidName(name) {
			values[name] = value
		}
	}
	return values
}

// ResolveLaunch follows a unit's command through shells, scripts and container runtimes, and returns etcd's own
// command. contained reports whether etcd runs in a container, even if ok is false.
func ResolveLaunch(l Launch, files map[string][]byte) (etcd Launch, contained, ok bool) {
	const most = 8 // limits scripts that start each other
	for range most {
		if len(l.Words) == 0 {
			return l, contained, false
		}
		first := l.Words[0]
		text, isScript := files[first]
		isScript = isScript && strings.HasPrefix(string(text), "#!")
		switch base := path.Base(first); {
		case IsRuntime(first):
			contained = true
			l, ok = parseContainerRun(l, files)
		case isScript && !contained:
			l, ok = readShell(string(text), l.Words[1:], l, files)
		case slices.Contains([]string{"sh", "bash", "dash", "ash"}, base) && len(l.Words) > 2 && l.Words[1] == "-c":
			// systemctl show has stripped the quotes that made the script a single argument.
			l, ok = readShell(strings.Join(l.Words[2:], " "), nil, l, files)
		case base == "snap" && len(l.Words) > 2 && l.Words[1] == "run":
			l, ok = resolveSnapLaunch(l, files)
		case isEtcd(first):
			return l, contained, true
		default:
			l.Words, ok = TrimToEtcdCommand(l.Words), true
		}
		if !ok {
			return l, contained, false
		}
	}
	return l, contained, false
}

// resolveSnapLaunch returns the script that starts a snap's app, with the variables that snapd sets.
func resolveSnapLaunch(l Launch, files map[string][]byte) (Launch, bool) {
	name, _, _ := strings.Cut(l.Words[2], ".")
	for file := range files {
		root, inside, ok := strings.Cut(file, "/snap/"+name+"/")
		revision, _, deeper := strings.Cut(inside, "/")
		if !ok || !deeper || !strings.HasPrefix(string(files[file]), "#!") {
			continue
		}
		vars := map[string]string{
			"SNAP": root + "/snap/" + name + "/" + revision, "SNAP_COMMON": root + "/var/snap/" + name + "/common",
			"SNAP_DATA": root + "/var/snap/" + name + "/" + revision,
		}
		maps.Copy(vars, l.Vars)
		return Launch{Words: append([]string{file}, l.Words[3:]...), Vars: vars, File: l.File, FromFile: l.FromFile, Hostname: l.Hostname}, true
	}
	return Launch{}, false
}
