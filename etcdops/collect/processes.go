package collect

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// parseProcesses reads the etcd processes: "process=PID STAT", with
// "container" behind it for one of a container, and one line
// arg=… for each argument, or args=… with all of them.
func parseProcesses(text []byte) []nodeops.ProcessFacts {
	var all []nodeops.ProcessFacts
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		switch key {
		case "process":
			pid, stat, _ := strings.Cut(value, " ")
			n, err := strconv.Atoi(pid)
			if err == nil && len(all) < 100 {
				all = append(all, nodeops.ProcessFacts{PID: n, StoppedState: strings.HasPrefix(stat, "T") || strings.HasPrefix(stat, "t"),
					Container: strings.HasSuffix(stat, " container")})
			}
		case "arg", "args":
			if len(all) == 0 {
				continue
			}
			p := &all[len(all)-1]
			args := []string{value}
			if key == "args" {
				args = strings.Fields(value)
			}
			for _, a := range args {
				if len(p.Argv) < 200 {
					p.Argv = append(p.Argv, nodeops.TruncateLine(remote.Clean(nodeops.MaskArg(a))))
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(p nodeops.ProcessFacts) bool { return len(p.Argv) == 0 })
}

// ownProcesses leaves out what is not a member of this node: the etcd that the
// probe itself asks for its version meanwhile, and, on a node with a Root, what
// runs for another node of the lab on the same machine (only what names a path
// below the Root belongs to it).
func ownProcesses(all []nodeops.ProcessFacts, root string) []nodeops.ProcessFacts {
	return slices.DeleteFunc(all, func(p nodeops.ProcessFacts) bool {
		if len(p.Argv) == 2 && p.Argv[1] == "--version" || len(p.Argv) > 1 && p.Argv[1] == "grpc-proxy" {
			return true
		}
		return root != "" && !slices.ContainsFunc(p.Argv, func(a string) bool { return strings.Contains(a, root+"/") })
	})
}

// parsePorts finds out which of the wanted ports somebody listens on, in lines
// "ADDRESS:PORT [process]".
func parsePorts(text []byte, wanted []etcdconf.PortFact) []etcdconf.PortFact {
	if len(strings.TrimSpace(string(text))) == 0 {
		return nil // nobody could tell; that is not the same as "closed"
	}
	for line := range strings.Lines(string(text)) {
		addr, process, _ := strings.Cut(strings.TrimSpace(line), " ")
		port, err := strconv.Atoi(addr[strings.LastIndex(addr, ":")+1:])
		if err != nil {
			continue
		}
		for i := range wanted {
			if w := &wanted[i]; w.Port == port {
				w.Listening = true
				w.Process, w.PID = parseListener(process)
			}
		}
	}
	return wanted
}

// findMemberPID returns the process of the node's member among those that an administrator has started; 0 if it is not clear.
func findMemberPID(trusted []nodeops.ProcessFacts, s nodeops.ServiceFacts) int {
	switch {
	case slices.ContainsFunc(trusted, func(p nodeops.ProcessFacts) bool { return p.PID == s.MainPID }):
		return s.MainPID
	case len(trusted) == 1 && s.Pod() && s.Running():
		return trusted[0].PID
	}
	return 0
}

// parseListeners returns the addresses of one process in the lines that parsePorts reads, the lowest port first, because
// that is the client port as a rule. Lines without an address or a process, as from /proc/net/tcp, give none.
func parseListeners(text []byte, pid int) []string {
	const most = 16
	var sockets []netip.AddrPort
	for line := range strings.Lines(string(text)) {
		addr, process, _ := strings.Cut(strings.TrimSpace(line), " ")
		socket, err := netip.ParseAddrPort(strings.Replace(addr, "*:", "0.0.0.0:", 1))
		if _, owner := parseListener(process); err == nil && owner == pid && pid != 0 {
			sockets = append(sockets, netip.AddrPortFrom(socket.Addr().Unmap().WithZone(""), socket.Port()))
		}
	}
	slices.SortFunc(sockets, func(a, b netip.AddrPort) int { return cmp.Or(cmp.Compare(a.Port(), b.Port()), a.Compare(b)) })
	var listeners []string
	for _, socket := range sockets[:min(len(sockets), most)] {
		listeners = append(listeners, socket.String())
	}
	return listeners
}

// parseListener reads users:(("etcd",pid=42,fd=3)) of ss, or etcd,pid=42, of
// our own.
func parseListener(s string) (name string, pid int) {
	if _, rest, ok := strings.Cut(s, "pid="); ok {
		digits := rest[:strings.IndexFunc(rest+",", func(r rune) bool { return r < '0' || r > '9' })]
		pid, _ = strconv.Atoi(digits)
	}
	s = strings.TrimPrefix(s, `users:((`)
	name, _, _ = strings.Cut(strings.TrimPrefix(s, `"`), ",")
	return remote.Clean(strings.TrimSuffix(name, `"`)), pid
}
