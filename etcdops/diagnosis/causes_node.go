package diagnosis

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
)

// Limits of the fact rules.
const (
	// A file system with less free than this is full for etcd: the database
	// grows by pages, the WAL by segments.
	fullBytes  = 1 << 20
	tightBytes = etcdops.TightBytes
)

// checkAlarms: NOSPACE makes etcd refuse writes until it is disarmed.
// CORRUPT is judged with the hashes (checkHashes).
func checkAlarms(causes *causeBuilder, c *nodeCase) {
	if slices.Contains(c.facts.Endpoint.Alarms, "NOSPACE") {
		e := c.facts.Endpoint
		causes.addFact(c, "nospace-alarm", "", etcdops.Certain, "status", "",
			fmt.Sprintf("alarm NOSPACE; database %d bytes, %d in use, quota %d", e.DBSize, e.DBSizeInUse, e.DBSizeQuota))
	}
}

func checkDisk(causes *causeBuilder, c *nodeCase) {
	for _, d := range []etcdops.DirFacts{c.facts.Data, c.facts.WAL} {
		if d.TotalBytes <= 0 || d.Error != "" {
			continue
		}
		text := fmt.Sprintf("%s: %d of %d bytes free, %d inodes free", d.Path, d.FreeBytes, d.TotalBytes, d.FreeInodes)
		switch {
		case d.FreeInodes == 0:
			causes.addFact(c, "disk-full", "inodes", etcdops.Certain, "disk", d.Path, text)
		case d.FreeBytes < fullBytes:
			causes.addFact(c, "disk-full", "", etcdops.Certain, "disk", d.Path, text)
		case d.FreeBytes < tightBytes:
			causes.addFact(c, "disk-full", "", etcdops.Possible, "disk", d.Path, text)
		}
	}
}

// roomy reports whether the file systems of a node's data were looked at and have room.
func roomy(n etcdops.NodeFacts) bool { return hasRoom(n.Data) && hasRoom(n.WAL) }

// hasRoom: the directory's file system was looked at, and is not even tight.
func hasRoom(d etcdops.DirFacts) bool {
	return d.Error == "" && d.TotalBytes > 0 && d.FreeBytes >= tightBytes && d.FreeInodes != 0
}

// checkClock: the node's clock is not that of the others.
func checkClock(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	by, wrong := f.ClockOff(c.facts.Node)
	if !wrong {
		return
	}
	// The clock was measured: what is only likely is that a member is down for it.
	sure := etcdops.Likely
	if c.healthy {
		sure = etcdops.Certain
	}
	off := by.Abs().Round(time.Second)
	causes.addFact(c, "clock-skew", "", sure, "status", fmt.Sprintf("%d:%02d:%02d", int(off.Hours()), int(off.Minutes())%60, int(off.Seconds())%60),
		fmt.Sprintf("clock differs by %d ms (±%d)", by.Milliseconds(), c.facts.Host.SkewErrorMillis))
}

// checkOwner: the data directory belongs to somebody else than the user that
// the unit runs as (rke2 issue 6466: after a restore as root), or its mode
// leaves even its owner without access.
func checkOwner(causes *causeBuilder, c *nodeCase) {
	user, d := c.facts.Service.User, c.facts.Data
	if mode, err := strconv.ParseUint(d.Mode, 8, 32); err == nil && d.Exists && user != "" && user == d.Owner && user != "root" &&
		mode&0o700 != 0o700 && !c.facts.Service.Running() {
		causes.addFact(c, "permission", "mode", etcdops.Likely, "disk", d.Mode,
			fmt.Sprintf("%s: owner %s:%s, mode %s; the unit runs as %s", d.Path, d.Owner, d.Group, d.Mode, user))
		return
	}
	if user == "" || user == "root" || user == "0" || !d.Exists || d.Owner == "" || d.Owner == user || c.facts.Service.Running() {
		return
	}
	if isNumber(user) != isNumber(d.Owner) && !isNumber(d.Owner) {
		return // an id and a name: whether they are one person is not known here
	}
	causes.addFact(c, "permission", "owner", etcdops.Likely, "disk", d.Owner+" / "+user,
		fmt.Sprintf("%s: owner %s:%s, mode %s; the unit runs as %s", d.Path, d.Owner, d.Group, d.Mode, user))
}

func isNumber(s string) bool {
	_, err := strconv.Atoi(s)
	return err == nil
}

// checkPorts: the service is down, and somebody listens where its etcd must.
func checkPorts(causes *causeBuilder, c *nodeCase) {
	s := c.facts.Service
	if !s.Down() && !s.ComingUp() || s.Missing {
		return // etcd may run without the service
	}
	for _, p := range c.facts.Ports {
		if !p.Listening || p.PID != 0 && p.PID == s.MainPID || p.Use == "metrics" || holdsOwnPort(c.facts, p) {
			continue
		}
		sure := etcdops.Certain
		if s.ComingUp() && (p.PID == 0 || p.Process == "etcd") {
			// It may be the service's own etcd: between the look at the service and
			// that at the ports a crash loop has started the next one. It is another's
			// only if etcd has said that it could not listen.
			if !causes.list.has(c.facts.Node, "port-in-use") {
				continue
			}
			sure = etcdops.Possible
		}
		causes.addFact(c, "port-in-use", "", sure, "ports", strconv.Itoa(p.Port),
			fmt.Sprintf("port %d (%s) is held by %s, pid %d", p.Port, p.Use, cmp.Or(p.Process, "?"), p.PID))
	}
}

// checkMemory: the kernel ended etcd for want of memory.
func checkMemory(causes *causeBuilder, c *nodeCase) {
	u := c.facts.Service
	if u.Result == etcdops.ResultOutOfMemory {
		causes.addFact(c, "oom-killed", "", etcdops.Certain, "unit", "", serviceText(u))
	}
	if len(c.facts.OOM) == 0 {
		return
	}
	sure := etcdops.Possible
	if u.Result == etcdops.ResultOutOfMemory || killed(u) {
		sure = etcdops.Certain
	}
	for _, text := range c.facts.OOM[max(0, len(c.facts.OOM)-maxEvidence):] {
		causes.addFact(c, "oom-killed", "", sure, "unit", "", text)
	}
}

// checkCerts judges certificates by the node's own clock.
func checkCerts(causes *causeBuilder, c *nodeCase) {
	now := c.now()
	for _, cert := range c.facts.Certs {
		sure := c.blamed(cert)
		switch {
		case cert.Error != "":
			if sure == etcdops.Certain {
				sure = etcdops.Likely
			}
			if !c.healthy {
				causes.addFact(c, "cert-bad", "file", sure, "certs", cert.Path, cert.Path+": "+cert.Error)
			}
		case !cert.NotAfter.IsZero() && now.After(cert.NotAfter):
			variant := ""
			switch {
			case cert.Use == "kube":
				variant = cert.Use
			case !ofMember(cert):
				variant = "client"
			}
			causes.addFact(c, "cert-expired", variant, sure, "certs", cert.Path,
				fmt.Sprintf("%s (%s): valid until %s", cert.Path, cert.Use, stamp(cert.NotAfter)))
		case now.Before(cert.NotBefore):
			causes.addFact(c, "cert-expired", "early", sure, "certs", cert.Path,
				fmt.Sprintf("%s (%s): valid from %s", cert.Path, cert.Use, stamp(cert.NotBefore)))
		case cert.KeyMatches != nil && !*cert.KeyMatches:
			causes.addFact(c, "cert-bad", "key", sure, "certs", cert.Path, cert.Path+": the key beside it is another certificate's")
		case cert.ChainOK != nil && !*cert.ChainOK && !c.healthy:
			causes.addFact(c, "cert-bad", "chain", sure, "certs", cert.Path, cert.Path+": not signed by the CA that etcd trusts; issuer "+cert.Issuer)
		default:
			checkCertFits(causes, c, cert, sure)
		}
	}
}

// blamed is how sure it is that a member is down for a certificate that is of no use. One of
// etcdctl's only matters where a member runs and nothing answers: then it may be ours that
// fails. Those of the API server and of kubeadm's tools keep no member down.
func (c *nodeCase) blamed(cert etcdops.CertFacts) etcdops.Confidence {
	switch {
	case ofMember(cert):
		return etcdops.Certain
	case cert.Use == "client" && len(c.facts.Running) > 0 && !c.facts.Endpoint.Answers:
		return etcdops.Likely
	}
	return etcdops.Possible
}

// ofMember reports whether etcd itself shows a certificate, to clients or to other members, or
// trusts by it. The others are those with which etcd is asked.
func ofMember(cert etcdops.CertFacts) bool {
	return !slices.Contains([]string{"client", "api", "kube", "tool"}, cert.Use)
}

// checkCertFits: a certificate that is valid, and not for what it is used for. A
// member that takes part in a quorum proves that it is.
func checkCertFits(causes *causeBuilder, c *nodeCase, cert etcdops.CertFacts, sure etcdops.Confidence) {
	if c.healthy || cert.Use == "client" && c.facts.ClientUse != "" { // etcd is asked with another one
		return
	}
	for _, usage := range neededUsages[cert.Use] {
		if len(cert.Usages) > 0 && !slices.Contains(cert.Usages, usage) {
			causes.addFact(c, "cert-bad", "usage", sure, "certs", cert.Path,
				fmt.Sprintf("%s (%s): its key usage is %s, %s is needed", cert.Path, cert.Use, strings.Join(cert.Usages, ", "), usage))
			return
		}
	}
	if _, moved := c.facts.Moved(); moved {
		return // what it is reached by is about to change
	}
	urls := map[string][]string{"server": c.facts.Env.ClientURLs(), "peer": c.facts.Env.PeerURLs()}[cert.Use]
	for _, s := range urls {
		u, err := url.Parse(s)
		if err != nil || u.Scheme != "https" || u.Hostname() == "" || CoversHost(cert, u.Hostname()) {
			continue
		}
		sure = etcdops.Likely
		if cert.Use == "server" {
			sure = etcdops.Possible // clients may reach it by another name
		}
		causes.addFact(c, "cert-bad", "name", sure, "certs", cert.Path,
			fmt.Sprintf("%s (%s): %s is not among its names (%s)", cert.Path, cert.Use, u.Hostname(), strings.Join(cert.SANs, ", ")))
		return
	}
}

// neededUsages: members are client and server to each other (etcd's transport
// security guide); Go checks both.
var neededUsages = map[string][]string{"peer": {"server", "client"}, "server": {"server"}, "client": {"client"}}

// CoversHost reports whether a certificate is valid for a host.
func CoversHost(c etcdops.CertFacts, host string) bool {
	return slices.ContainsFunc(c.SANs, func(san string) bool { return coversHost(san, host) })
}

// coversHost reports whether a name in a certificate is that of a host; a star
// stands for one label (RFC 6125, 6.4.3).
func coversHost(san, host string) bool {
	if a, err := netip.ParseAddr(host); err == nil {
		b, err := netip.ParseAddr(san)
		return err == nil && a.Unmap() == b.Unmap()
	}
	san, host = strings.ToLower(strings.TrimSuffix(san, ".")), strings.ToLower(strings.TrimSuffix(host, "."))
	if rest, ok := strings.CutPrefix(san, "*."); ok {
		_, parent, ok := strings.Cut(host, ".")
		return ok && parent == rest
	}
	return san == host
}
