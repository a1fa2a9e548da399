package etcdops

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// dockerSwitches are the options of docker and podman run that take no value.
var dockerSwitches = []string{
	"--detach", "--interactive", "--tty", "--rm", "--privileged", "--init", "--read-only", "--publish-all",
	"--no-healthcheck", "--oom-kill-disable", "--replace", "--quiet", "--no-hosts", "--rmi", "--sig-proxy", "--disable-content-trust",
}

// inContainer is what "docker run" or "podman run" starts: the words behind the image, with the variables
// that the container is given. Those of the client do not reach it.
func inContainer(l launch, files map[string][]byte) (launch, bool) {
	i := slices.Index(l.words, "run")
	if i < 0 {
		return launch{}, false
	}
	inside := launch{vars: map[string]string{}}
	own := map[string]string{} // of -e: they win over those of a file
	program := []string{"etcd"}
	words := l.words[i+1:]
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		name, value, rest := dockerOption(words)
		words = rest
		switch name {
		case "--env-file":
			text, ok := files[value]
			if !ok {
				return launch{}, false
			}
			inside.file, inside.said = value, parseDockerEnv(text, l.vars)
			maps.Copy(inside.vars, inside.said)
		case "-e", "--env":
			if variable, value, ok := strings.Cut(value, "="); ok {
				own[variable] = value
			} else if value, set := l.vars[variable]; set {
				own[variable] = value
			}
		case "--entrypoint":
			program = []string{value}
		case "-v", "--volume":
			if outside, within, ok := strings.Cut(value, ":"); ok && strings.HasPrefix(outside, "/") {
				within, _, _ = strings.Cut(within, ":")
				inside.mounts = append(inside.mounts, mounted{outside: path.Clean(outside), inside: path.Clean(within)})
			}
		}
	}
	if len(words) == 0 {
		return launch{}, false
	}
	maps.Copy(inside.vars, own)
	inside.words = words[1:]
	if len(inside.words) == 0 || strings.HasPrefix(inside.words[0], "-") {
		inside.words = append(program, inside.words...)
	}
	return inside, true
}

// mounted is a folder of the node that a container has, maybe at another place.
type mounted struct{ name, outside, inside string }

// onNode is where the node has a path of a container; a path that it does not have stays.
func (l launch) onNode(p string) string {
	best := mounted{outside: "/", inside: "/"}
	for _, m := range l.mounts {
		if (p == m.inside || strings.HasPrefix(p, m.inside+"/")) && len(m.inside) >= len(best.inside) {
			best = m
		}
	}
	return path.Join(best.outside, strings.TrimPrefix(p, best.inside))
}

// asOnNode puts the node's paths into settings of a container. It reports whether the node has the data.
func (l launch) asOnNode(values map[string]string) bool {
	for name, value := range values {
		if strings.HasPrefix(value, "/") && (strings.HasSuffix(name, "_DIR") || strings.HasSuffix(name, "_FILE")) {
			values[name] = l.onNode(value)
		}
	}
	data := values["ETCD_DATA_DIR"]
	return slices.ContainsFunc(l.mounts, func(m mounted) bool { return data == m.outside || strings.HasPrefix(data, m.outside+"/") })
}

// dockerOption takes the first option from some words.
func dockerOption(words []string) (name, value string, rest []string) {
	name, value, joined := strings.Cut(words[0], "=")
	short := !strings.HasPrefix(name, "--") && strings.Trim(name[1:], "ditqP") == ""
	if joined || short || slices.Contains(dockerSwitches, name) || len(words) == 1 {
		return name, value, words[1:]
	}
	return name, words[1], words[2:]
}

// parseDockerEnv reads a file of --env-file: quotes are a part of the value, and a name alone takes the
// value that the client has.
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
		if validEnvName(name) {
			values[name] = value
		}
	}
	return values
}

// follow goes from the command of a unit to etcd's own, through shells, scripts and clients of container
// runtimes. Whether etcd is in a container is told also where its settings are not known.
func follow(l launch, files map[string][]byte) (etcd launch, contained, ok bool) {
	const most = 8 // scripts that start each other
	for range most {
		if len(l.words) == 0 {
			return l, contained, false
		}
		first := l.words[0]
		text, isScript := files[first]
		isScript = isScript && strings.HasPrefix(string(text), "#!")
		switch base := path.Base(first); {
		case isRuntime(first):
			contained = true
			l, ok = inContainer(l, files)
		case isScript && !contained:
			l, ok = readShell(string(text), l.words[1:], l, files)
		case slices.Contains([]string{"sh", "bash", "dash", "ash"}, base) && len(l.words) > 2 && l.words[1] == "-c":
			// systemctl has taken the quotes away that made one word of it.
			l, ok = readShell(strings.Join(l.words[2:], " "), nil, l, files)
		case base == "snap" && len(l.words) > 2 && l.words[1] == "run":
			l, ok = inSnap(l, files)
		case isEtcd(first):
			return l, contained, true
		default:
			l.words, ok = startsEtcd(l.words), true
		}
		if !ok {
			return l, contained, false
		}
	}
	return l, contained, false
}

// inSnap is the script by which a snap starts one of its programs, with the variables that snapd gives it.
func inSnap(l launch, files map[string][]byte) (launch, bool) {
	name, _, _ := strings.Cut(l.words[2], ".")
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
		maps.Copy(vars, l.vars)
		return launch{words: append([]string{file}, l.words[3:]...), vars: vars, file: l.file, said: l.said, host: l.host}, true
	}
	return launch{}, false
}
