package bundle

import (
	"crypto/rand"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
)

// escaped is matched first, so that its digits are not taken for the beginning of an address.
const escaped = `%[[:xdigit:]]{2}|\\u[[:xdigit:]]{4}|`

// addressForms match IPv4 and IPv6, and versions and times that resemble them, which do not parse.
var addressForms = []*regexp.Regexp{
	regexp.MustCompile(escaped + `v?\d+(?:\.\d+){3,}(?:\.in-addr\.arpa)?`),
	regexp.MustCompile(escaped + `[[:xdigit:]]{4,}(?:::?[[:xdigit:]]{1,4}\b)*(?:::?[[:xdigit:]]{1,4}\b|::)`),
}

var reversedIPv6 = regexp.MustCompile(`(?:[[:xdigit:]]\.)+ip6\.arpa`)

// addressMap replaces IP addresses so that two which share a prefix still share one of that length, as in Crypto-PAn.
// The diagnosis asks whether an address is in a node's subnet.
type addressMap struct {
	// ranges keep their addresses within them, and all others out.
	ranges []netip.Prefix
	// flips says of a prefix whether the bit behind it is inverted. It is random, and never stored.
	flips map[netip.Prefix]bool
}

func newAddressMap(b *Bundle) *addressMap {
	m := &addressMap{flips: map[netip.Prefix]bool{}}
	ranges := strings.Fields("0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.168.0.0/16 224.0.0.0/3 " +
		"::/8 2000::/3 fc00::/7 fe80::/10 ff00::/8")
	for _, text := range ranges {
		m.ranges = append(m.ranges, netip.MustParsePrefix(text))
	}
	visitAll(b, func(flag *controlplane.Flag) {
		primary, _, _ := strings.Cut(flag.Value, ",")
		// The API server's certificate has the first address of this range, so it has to stay the first.
		if services, err := netip.ParsePrefix(primary); err == nil && flag.Name == "service-cluster-ip-range" {
			first := services.Masked().Addr()
			m.ranges = append(m.ranges, netip.PrefixFrom(first, first.BitLen()))
		}
	})
	return m
}

func (m *addressMap) rewrite(text string) string {
	text = reversedIPv6.ReplaceAllString(text, mask+".ip6.arpa")
	for _, form := range addressForms {
		text = form.ReplaceAllStringFunc(text, func(found string) string {
			if octets, ok := strings.CutSuffix(found, ".in-addr.arpa"); ok {
				return reverseOctets(m.rewrite(reverseOctets(octets))) + ".in-addr.arpa"
			}
			address, err := netip.ParseAddr(found)
			if err != nil || !address.IsGlobalUnicast() && !address.IsLinkLocalUnicast() {
				return found
			}
			return m.replace(address).String()
		})
	}
	return text
}

func reverseOctets(address string) string {
	octets := strings.Split(address, ".")
	slices.Reverse(octets)
	return strings.Join(octets, ".")
}

func (m *addressMap) replace(address netip.Addr) netip.Addr {
	raw, changed := address.AsSlice(), false
	for bit := range address.BitLen() {
		prefix := netip.PrefixFrom(address, bit).Masked()
		if slices.ContainsFunc(m.ranges, func(r netip.Prefix) bool { return r.Bits() > bit && r.Overlaps(prefix) }) {
			continue
		}
		flip, known := m.flips[prefix]
		if !known {
			flip = !changed || rand.Text()[0]%2 == 0 // No address is left as it was.
			m.flips[prefix] = flip
		}
		if flip {
			raw[bit/8] ^= 0x80 >> (bit % 8)
			changed = true
		}
	}
	replaced, _ := netip.AddrFromSlice(raw)
	return replaced
}
