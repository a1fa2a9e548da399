package inventory

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// commonArgs is the variable with which an inventory usually names jump hosts.
const commonArgs = "ansible_ssh_common_args"

// sshArgs takes from the arguments that Ansible gives to ssh what leads to the host: the
// jump hosts and the keys. Of two ways the first counts, as for ssh. Options that would lead
// elsewhere and that a node cannot say are refused, above all every ProxyCommand that does more
// than a jump host: no file may name a command that runs on this machine. All others change
// nothing here. Host keys are checked whatever these say.
func (a *ansible) sshArgs(n *remote.Node, v vars, b *bastion) {
	for _, name := range argsVars {
		args, ok := a.pick(v, []string{name})
		if !ok {
			continue
		}
		words, ok := split(args.text)
		if !ok {
			a.p.fail(args.line, msg.M("source.ssh-args", "key", name, "value", shown(args.text)))
			continue
		}
		for _, arg := range arguments(words) {
			w, known := wayOf(arg)
			if arg.flag == "F" && b != nil { // the file that kubespray writes for its bastion host
				known = arg.value == bastionConfig || strings.HasSuffix(arg.value, "/"+bastionConfig)
			}
			if !known {
				a.p.fail(args.line, msg.M("source.ssh-args", "key", name, "value", shown(arg.String())))
			}
			for _, key := range w.own {
				a.offer(n, a.p.local(args.line, name, key))
			}
			if w.jump != "" && n.Jump == "" {
				n.Jump = a.p.checkJump(args.line, w.jump)
				for _, key := range w.keys {
					a.jumpKey(n, args.line, a.p.local(args.line, name, key))
				}
			}
		}
	}
}

// offer adds a key to those that are offered to a node.
func (a *ansible) offer(n *remote.Node, key string) {
	n.IdentityFiles = lists.AppendNew(n.IdentityFiles, key)
}

// jumpKey lets a jump host have its key. The keys of a node are offered on the whole way to it,
// and no others are: a node for which the inventory names none would lose its own.
func (a *ansible) jumpKey(n *remote.Node, line int, key string) {
	if len(n.IdentityFiles) == 0 {
		a.p.fail(line, msg.M("source.jump-key", "path", shown(key), "host", shown(n.Name)))
		return
	}
	a.offer(n, key)
}

// kubespray reaches all other hosts of an inventory through the first host of the group
// bastionGroup, and writes the file bastionConfig for that.
const (
	bastionGroup  = "bastion"
	bastionConfig = "ssh-bastion.conf"
)

// bastion is the jump host of an inventory of kubespray.
type bastion struct {
	remote.Node
	line  int
	hosts []string // of its group, which are reached directly
}

// bastion is the inventory's bastion host, nil where it has none.
func (a *ansible) bastion() *bastion {
	hosts := a.members(bastionGroup)
	if len(hosts) == 0 {
		return nil
	}
	return &bastion{a.login(hosts[0], a.varsOf(hosts[0])), a.lines[hosts[0]], hosts}
}

// throughBastion leads a node through the bastion host, if there is one.
func (a *ansible) throughBastion(n *remote.Node, name string, b *bastion) {
	if b == nil || slices.Contains(b.hosts, name) {
		return
	}
	jump := b.Address
	if strings.Contains(jump, ":") {
		jump = "[" + jump + "]"
	}
	if b.User != "" {
		jump = b.User + "@" + jump
	}
	if b.Port != 0 {
		jump += ":" + strconv.Itoa(b.Port)
	}
	n.Jump = a.p.checkJump(b.line, jump)
	for _, key := range b.IdentityFiles {
		a.jumpKey(n, b.line, key)
	}
}

// argument is an option of ssh with its value, or a word that is none and has no flag.
type argument struct{ flag, value string }

// String is the argument as it is written.
func (a argument) String() string {
	if a.flag == "" {
		return a.value
	}
	return strings.TrimSpace("-" + a.flag + " " + a.value)
}

// arguments takes the words of a command line apart as ssh(1) does.
func arguments(words []string) []argument {
	const takeValue = "BbcDEeFIiJLlmOopQRSWw"
	var args []argument
	for i := 0; i < len(words); i++ {
		flags, isFlag := strings.CutPrefix(words[i], "-")
		if !isFlag {
			args = append(args, argument{value: words[i]})
			continue
		}
		for flags != "" {
			arg := argument{flag: flags[:1]}
			flags = flags[1:]
			if strings.Contains(takeValue, arg.flag) {
				if arg.value, flags = flags, ""; arg.value == "" && i+1 < len(words) {
					i++
					arg.value = words[i]
				}
			}
			args = append(args, arg)
		}
	}
	return args
}

// way is what an argument of ssh says of the way to a host.
type way struct {
	jump string   // the jump hosts, or "none"; empty where nothing is said of them
	keys []string // the files of the jump host's keys
	own  []string // the files of the host's own keys
}

// wayOf reads one argument. It is false for one that leads elsewhere.
func wayOf(arg argument) (w way, ok bool) {
	switch arg.flag {
	case "J":
		return way{jump: arg.value}, true
	case "o":
		return wayOfOption(arg.value)
	case "i":
		return way{own: []string{arg.value}}, true
	case "F", "l", "p", "":
		return way{}, false
	}
	return way{}, true
}

// wayOfOption reads the value of -o.
func wayOfOption(option string) (w way, ok bool) {
	key, v := option, ""
	if at := strings.IndexAny(option, "= "); at >= 0 {
		key, v = option[:at], strings.TrimLeft(option[at:], "= ")
	}
	switch strings.ToLower(key) {
	case "proxyjump":
		return way{jump: v}, true
	case "proxycommand":
		if strings.EqualFold(v, "none") {
			return way{jump: "none"}, true
		}
		return through(v)
	case "identityfile":
		return way{own: []string{v}}, true
	case "user", "port", "hostname", "hostkeyalias":
		return way{}, false
	}
	return way{}, true
}

// through is the way of a ProxyCommand that does what ProxyJump does: ssh -W %h:%p user@host.
// It is false for every other one.
func through(command string) (w way, ok bool) {
	words, ok := split(command)
	if !ok || len(words) == 0 || path.Base(words[0]) != "ssh" {
		return way{}, false
	}
	host, port, user, forwards := "", "", "", false
	for _, arg := range arguments(words[1:]) {
		switch arg.flag {
		case "W":
			forwards = slices.Contains([]string{"%h:%p", "[%h]:%p"}, arg.value)
		case "p":
			port = ":" + arg.value
		case "l":
			user = arg.value + "@"
		case "F":
			if arg.value != "/dev/null" { // which kubespray gives
				return way{}, false
			}
		case "":
			if host != "" { // a second one is a command
				return way{}, false
			}
			host = arg.value
		default:
			inner, known := wayOf(arg)
			if !known || inner.jump != "" {
				return way{}, false
			}
			w.keys = append(w.keys, inner.own...)
		}
	}
	if strings.Contains(host, "@") {
		user = ""
	}
	w.jump = user + host + port
	return w, forwards && host != ""
}

// split takes a line apart into words as a shell does, with quotes and backslashes and up
// to a comment. It is false where a quote is open.
func split(s string) (words []string, ok bool) {
	for {
		s = strings.TrimLeft(s, " \t")
		if s == "" || s[0] == '#' {
			return words, true
		}
		var word string
		if word, s, ok = firstWord(s); !ok {
			return nil, false
		}
		words = append(words, word)
	}
}

// firstWord is the word that a line begins with, and what stands behind it.
func firstWord(s string) (word, rest string, ok bool) {
	var b strings.Builder
	quote := byte(0)
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\\' && quote != '\'':
			if i++; i == len(s) {
				return "", "", false
			}
			if quote == '"' && s[i] != '"' && s[i] != '\\' {
				b.WriteByte(c)
			}
			b.WriteByte(s[i])
		case c == quote && quote != 0:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote == 0 && strings.IndexByte(" \t#", c) >= 0:
			return b.String(), s[i:], true
		default:
			b.WriteByte(c)
		}
	}
	return b.String(), "", quote == 0
}
