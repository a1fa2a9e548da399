package planscript

import (
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
)

// library holds the functions that the steps of a script use. {{name}} is a
// sentence of the catalogue: a comment where it stands behind #, else a word.
const library = `
# {{about-step}}
step() {
	now=$1
	if grep -qx "$1" "$progress" 2>/dev/null; then return 0; fi
	printf '\n== %s\n' "$2"
	"$1"
	if ! [ -e "$progress" ]; then (umask 077 && set -C && : >"$progress"); fi
	believe
	echo "$1" >>"$progress"
}

# {{about-believe}}
believe() {
	if ! [ -e "$progress" ] && ! [ -h "$progress" ]; then return 0; fi
	set -- $(LC_ALL=C ls -ldn -- "$progress")
	case "${1-} ${2-} ${3-}" in -????[!w]??[!w]*" 1 $(id -u)") return 0 ;; esac
	set -- $(LC_ALL=C ls -ld -- "$progress")
	give_up "$progress," {{owner}} "${3-?}:" {{not-own}}
}

# {{about-ended}}
ended() {
	status=$?
	set +e
	trap - EXIT
	trap '' HUP INT TERM PIPE
	if [ -n "$keeper" ]; then kill "$keeper" 2>/dev/null; fi
	if [ "$status" != 0 ]; then
		printf '\n%s %s\n' {{stopped}} "$now" >&2
		for node in $touched; do left "$node" >&2; done
		printf '%s\n' {{again}} >&2
	fi
	for node in $claimed; do helper "$node" lease release "$(lease_dir "$node")" "$token" >/dev/null 2>&1; done
	for node in $nodes; do reach "$node" '-O exit' >/dev/null 2>&1; done
	rm -f -- "$sockets/said"
	rmdir -- "$sockets"
	exit "$status"
}
left() {
	id=$(printf '%s' "$1" | tr -c 'A-Za-z0-9' _)
	"stopped_$id" >/dev/null 2>&1
	case $? in
		0) printf '%s: %s\n' "$1" {{left-stopped}} ;;
		@DIFFERS@) printf '%s: %s\n' "$1" {{left-running}} ;;
		*) printf '%s: %s\n' "$1" {{left-unknown}} ;;
	esac
	steps=$(cat -- "$progress" 2>/dev/null; echo "$now")
	case "$steps
" in
		*"start_$id
"*) ;;
		*"stop_$id
"*) printf '%s: %s\n' "$1" {{left-held}} ;;
	esac
}
give_up() {
	printf '%s\n' "$*" >&2
	exit 3
}

# {{about-claim}}
claim() {
	for node in $nodes; do
		reach "$node" '-f -N -M' </dev/null >/dev/null 2>"$sockets/said" || give_up "$node: $(cat "$sockets/said")"
		holder=$(helper "$node" lease take "$(lease_dir "$node")" "$token" "$record" '')
		claimed="$claimed $node"
		case $holder in *"held=$token"*) ;; *) give_up "$node:" {{taken}} ;; esac
	done
	renew </dev/null >/dev/null 2>&1 &
	keeper=$!
}
renew() {
	while sleep 10 && kill -0 "$$"; do
		for node in $claimed; do helper "$node" lease renew "$(lease_dir "$node")" "$token" "$record" || :; done
	done
}

# {{about-insist}}
insist() {
	until=$(($(date +%s) + $1))
	shift
	while ! said=$("$@" 2>&1); do
		if [ "$(date +%s)" -ge "$until" ]; then give_up "$said"; fi
		sleep 1
	done
	printf '%s\n' "$said"
}
healthy() { "etcdctl_$(printf '%s' "$1" | tr -c 'A-Za-z0-9' _)" endpoint health --command-timeout="${2:-5s}" >/dev/null 2>&1; }
must_be_healthy() { healthy "$1" 30s || give_up "$1:" {{not-healthy}}; }
still_broken() { if healthy "$1"; then give_up "$1:" {{healthy-again}}; fi; }

# {{about-members}}
initial_cluster() {
	printf '%s\n' "$members" | awk -F', ' -v joining="$joining" '{
		n = split($4, url, ",")
		for (i = 1; i <= n; i++) { printf "%s%s=%s", comma, ($3 == "" ? joining : $3), url[i]; comma = "," }
	}'
}
learner_id() { printf '%s\n' "$members" | awk -F', ' -v url="$peer" 'index("," $4 ",", "," url ",") && $6 == "true" { print $1 }'; }

# {{about-copy}}
copy() {
	size=$(on "$1" wc -c "$2")
	sum=$(on "$1" sha256sum "$2")
	on "$1" cat "$2" | feed "$3" /bin/sh -c "$(text_of_put_file)" novatui "$4" "${size%% *}" "${sum%% *}"
}

# {{about-helper}}
helper() {
	at=$1 text=$("text_of_$2")
	shift 2
	on "$at" /bin/sh -c "$text" novatui "$@"
}

# {{about-on}}
on() { feed "$@" </dev/null; }
feed() {
	to=$1
	shift
	command=
	for word; do command="$command $(quote "$word")"; done
	case " $without_sudo " in
		*" $to "*) command="exec$command" ;;
		*) command="if [ \"\$(id -u)\" = 0 ]; then as=; else as='sudo -n --'; fi; exec \$as$command" ;;
	esac
	reach "$to" '' "exec /bin/sh -c $(quote "$command")"
}
quote() { printf '%s\n' "$1" | sed "s/'/'\\\\''/g; 1s/^/'/; \$s/\$/'/"; }
`

// placeholder is a place for a sentence in the library.
var placeholder = regexp.MustCompile(`(?m)(^# )?\{\{([a-z-]+)\}\}`)

// writeLibrary prints the functions, and what they need to know of this cluster.
func (s *writer) writeLibrary() error {
	s.b.WriteString(placeholder.ReplaceAllStringFunc(strings.ReplaceAll(library, "@DIFFERS@", strconv.Itoa(script.Differs)), func(m string) string {
		name := placeholder.FindStringSubmatch(m)[2]
		text := s.pr.T("cmd.script." + name)
		if strings.HasPrefix(m, "# ") {
			return output.Wrap(text, "# ", output.Width)
		}
		return remote.Quote(text)
	}))
	s.b.WriteString("\n")
	s.writeComment(s.pr.T("cmd.script.about-cluster"))
	s.writeSSHFunctions()
	for _, n := range s.facts.Nodes {
		env, tool, err := s.findEtcdctl(n.Node)
		if err != nil && (n.Endpoint.Answers || slices.Contains(s.listRepairedNodes(), n.Node)) {
			return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("cmd.script.no-etcdctl", "node", n.Node, "why", engine.Explain(err))})
		}
		if err == nil {
			words := []string{"on", n.Node, "env"}
			for _, w := range append(env, tool) {
				words = append(words, remote.Quote(w))
			}
			s.writeLine("etcdctl_%s() { %s \"$@\"; }", shellName(n.Node), strings.Join(words, " "))
		}
	}
	return s.writeVariables()
}

// writeSSHFunctions prints how each node is reached, as the cluster file has it; what it does
// not say is left to the user's own ssh_config.
func (s *writer) writeSSHFunctions() {
	s.writeComment(s.pr.T("cmd.script.about-reach"))
	s.writeLine("reach() {\n\tset -- \"$sockets/$1\" \"$@\"\n\tcase $2 in")
	for _, n := range s.nodes {
		words := []string{"ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=30"}
		for _, arg := range ssh.Arguments(n) {
			words = append(words, remote.Quote(arg))
		}
		s.writeLine("\t\t%s) %s -S \"$1\" $3 -- %s ${4+\"$4\"} ;;", n.Name, strings.Join(words, " "), remote.Quote(n.Address))
	}
	s.writeLine("\tesac\n}\nlease_dir() {\n\tcase $1 in")
	for _, n := range s.nodes {
		s.writeLine("\t\t%s) echo %s ;;", n.Name, remote.Quote(n.Path(script.Dir)))
	}
	s.writeLine("\tesac\n}")
}

// writeVariables prints what the functions know of this plan, and begins: the lease is
// taken, and given back however the script ends.
func (s *writer) writeVariables() error {
	var nodes, plain []string
	for _, n := range s.facts.Nodes {
		if !n.Reachable {
			continue
		}
		nodes = append(nodes, n.Node)
		h, err := s.facts.Host(n.Node)
		if err != nil {
			return fmt.Errorf("writing the script: %w", err)
		}
		look, err := onnodes.Place{Node: h.Node()}.LeaseTake("0", "-", "")
		if err != nil {
			return fmt.Errorf("writing the script: %w", err)
		}
		s.helpers["lease"] = look.Argv[2]
	}
	for _, n := range s.nodes {
		if n.Sudo == "never" || n.Sudo == "" && n.Root != "" {
			plain = append(plain, n.Name)
		}
	}
	touched := s.listRepairedNodes()
	for _, node := range touched {
		h, err := s.facts.Host(node)
		if err != nil {
			return fmt.Errorf("writing the script: %w", err)
		}
		stopped, err := h.Service().ProveStopped()
		if err != nil {
			return fmt.Errorf("writing the script: %w", err)
		}
		s.writeLine("stopped_%s() { %s; }", shellName(node), s.formatCommand(engine.NodeCommand{Node: node, Command: stopped}))
	}
	joining, _ := s.facts.NodeByName(touched[0])
	record, err := json.Marshal(map[string]any{
		"schema": "novatui/lease/v1", "token": "TOKEN", "cluster": s.plan.Cluster, "run": "script-" + s.plan.Tag,
		"owner": "OWNER", "host": "HOST", "since": s.plan.CreatedAt, "doing": s.pr.S(s.plan.Title),
	})
	if err != nil {
		return fmt.Errorf("writing the lock record: %w", err)
	}
	for _, v := range [][2]string{
		{"nodes", strings.Join(nodes, " ")}, {"touched", strings.Join(touched, " ")}, {"joining", joining.Env.Name()}, {"peer", s.peerURL(joining.Node)}, {"without_sudo", strings.Join(plain, " ")},
	} {
		s.writeLine("%s=%s", v[0], remote.Quote(v[1]))
	}
	s.writeLine(`progress=$(dirname -- "$0")/%s`, path.Base("novatui-"+s.plan.Tag+".done"))
	s.writeLine("believe")
	s.writeLine(`token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')`)
	s.writeLine(`record=$(printf '%%s' %s | sed "s/TOKEN/$token/; s/OWNER/$(id -un)/; s/HOST/$(uname -n)/")`, remote.Quote(string(record)))
	s.writeLine("sockets=$(mktemp -d /tmp/novatui.XXXXXX)")
	s.writeLine("claimed= keeper= now=claim")
	return nil
}
