package firewall

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// A field compares a part of a packet with one value, in the notation that nft and iptables share.
type field func(p Packet, value string) answer

// matchAny returns the condition that a field has one of the values.
func matchAny(f field, values []string) condition {
	return func(p Packet) answer {
		a := no
		for _, v := range values {
			if a = max(a, f(p, v)); a == yes {
				break
			}
		}
		return a
	}
}

func sourceAddress(p Packet, value string) answer {
	address, _ := p.source()
	return matchAddress(address, value)
}

func destinationAddress(p Packet, value string) answer {
	address, _ := p.destination()
	return matchAddress(address, value)
}

// matchAddress takes an address, a prefix, or FIRST-LAST.
func matchAddress(address netip.Addr, value string) answer {
	if prefix, err := netip.ParsePrefix(value); err == nil {
		return answerOf(prefix.Contains(address))
	}
	from, to := splitRange(value, "-")
	first, err := netip.ParseAddr(from)
	last, lastErr := netip.ParseAddr(to)
	if err != nil || lastErr != nil {
		return unknown
	}
	return answerOf(first.Compare(address) <= 0 && address.Compare(last) <= 0)
}

func sourcePort(p Packet, value string) answer {
	_, port := p.source()
	return matchPort(port, value)
}

func destinationPort(p Packet, value string) answer {
	_, port := p.destination()
	return matchPort(port, value)
}

func eitherPort(p Packet, value string) answer {
	return max(sourcePort(p, value), destinationPort(p, value))
}

// matchPort takes a port, FIRST-LAST or FIRST:LAST.
func matchPort(port int, value string) answer {
	from, to := splitRange(value, "-:")
	first, err := strconv.Atoi(from)
	last, lastErr := strconv.Atoi(to)
	if err != nil || lastErr != nil {
		return unknown
	}
	return answerOf(first <= port && port <= last)
}

func splitRange(value, separators string) (first, last string) {
	if at := strings.IndexAny(value, separators); at >= 0 {
		return value[:at], value[at+1:]
	}
	return value, value
}

func inputDevice(p Packet, value string) answer { return matchDevice(p.Inbound, p.Device, value) }

func outputDevice(p Packet, value string) answer { return matchDevice(!p.Inbound, p.Device, value) }

// matchDevice takes a name, which may end in the wildcard of either tool.
func matchDevice(passes bool, device, value string) answer {
	prefix := strings.TrimRight(value, "*+")
	switch {
	case !passes:
		return no
	case device == "":
		return unknown
	}
	return answerOf(device == value || prefix != value && strings.HasPrefix(device, prefix))
}

func protocol(_ Packet, value string) answer {
	return answerOf(slices.Contains([]string{"tcp", "6", "all"}, value))
}

func ipVersion(p Packet, value string) answer {
	if p.Server.Is6() {
		return answerOf(value == "ipv6")
	}
	return answerOf(value == "ipv4")
}

func connectionState(p Packet, value string) answer {
	if p.Reply {
		return answerOf(strings.EqualFold(value, "established"))
	}
	return answerOf(strings.EqualFold(value, "new"))
}

// connectionStatus knows only that connections between two nodes' own addresses are not translated.
func connectionStatus(_ Packet, value string) answer {
	if value == "dnat" || value == "snat" {
		return no
	}
	return unknown
}

func destinationType(p Packet, value string) answer {
	switch value = strings.ToLower(value); {
	case value == "broadcast" || value == "multicast" || value == "anycast":
		return no
	case p.Inbound:
		return answerOf(value == "local")
	}
	return unknown
}

func hasFlag(p Packet, flag string) answer {
	return answerOf(strings.EqualFold(flag, "syn") || p.Reply && strings.EqualFold(flag, "ack"))
}

// matchFlags returns the condition that, of the TCP flags in mask, exactly those in want are set.
func matchFlags(mask, want []string) condition {
	return func(p Packet) answer {
		isWanted := func(flag string) bool { return slices.Contains(want, flag) }
		differs := func(flag string) bool { return isWanted(flag) != (hasFlag(p, flag) == yes) }
		return answerOf(!slices.ContainsFunc(mask, differs))
	}
}
