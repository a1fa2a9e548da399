package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Limits of the fact rules.
const (
	// A file system with less free than this is full for etcd: the database
	// grows by pages, the WAL by segments.
	fullBytes  = 1 << 20
	tightBytes = nodeops.TightBytes
)

// checkAlarms: NOSPACE makes etcd refuse writes until it is disarmed.
// CORRUPT is judged with the hashes (checkHashes).
func checkAlarms(causes *causeBuilder, c *nodeCase) {
	if slices.Contains(c.facts.Endpoint.Alarms, "NOSPACE") {
		e := c.facts.Endpoint
		causes.addOwnFact(c, "nospace-alarm", "", etcdops.Certain, "status", "",
			msg.M("evidence.nospace", "size", e.DBSize, "used", e.DBSizeInUse, "quota", e.DBSizeQuota))
	}
}

func checkDisk(causes *causeBuilder, c *nodeCase) {
	for _, d := range []nodeops.DirFacts{c.facts.Data, c.facts.WAL} {
		if d.TotalBytes <= 0 || d.Error != "" {
			continue
		}
		text := msg.M("evidence.disk", "path", d.Path, "free", d.FreeBytes, "total", d.TotalBytes, "counted", d.FreeInodes >= 0, "inodes", d.FreeInodes)
		switch {
		case d.FreeInodes == 0:
			causes.addOwnFact(c, "disk-full", "inodes", etcdops.Certain, "disk", d.Path, text)
		case d.FreeBytes < fullBytes:
			causes.addOwnFact(c, "disk-full", "", etcdops.Certain, "disk", d.Path, text)
		case d.FreeBytes < tightBytes:
			causes.addOwnFact(c, "disk-full", "", etcdops.Possible, "disk", d.Path, text)
		}
	}
}

// roomy reports whether the file systems of a node's data were looked at and have room.
func roomy(n nodeops.NodeFacts) bool { return hasRoom(n.Data) && hasRoom(n.WAL) }

// hasRoom: the directory's file system was looked at, and is not even tight.
func hasRoom(d nodeops.DirFacts) bool {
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
	causes.addOwnFact(c, "clock-skew", "", sure, "status", fmt.Sprintf("%d:%02d:%02d", int(off.Hours()), int(off.Minutes())%60, int(off.Seconds())%60),
		msg.M("evidence.clock", "ms", by.Milliseconds(), "error", c.facts.Host.SkewErrorMillis))
}

// checkOwner: the data directory belongs to somebody else than the user that
// the unit runs as (rke2 issue 6466: after a restore as root), or its mode
// leaves even its owner without access.
func checkOwner(causes *causeBuilder, c *nodeCase) {
	user, d := c.facts.Service.User, c.facts.Data
	if mode, err := strconv.ParseUint(d.Mode, 8, 32); err == nil && d.Exists && user != "" && user == d.Owner && user != "root" &&
		mode&0o700 != 0o700 && !c.facts.Service.Running() {
		causes.addOwnFact(c, "permission", "mode", etcdops.Likely, "disk", d.Mode,
			msg.M("evidence.owner", "path", d.Path, "owner", d.Owner, "group", d.Group, "mode", d.Mode, "user", user))
		return
	}
	if user == "" || user == "root" || user == "0" || !d.Exists || d.Owner == "" || d.Owner == user || c.facts.Service.Running() {
		return
	}
	if isNumber(user) != isNumber(d.Owner) && !isNumber(d.Owner) {
		return // an id and a name: whether they are one person is not known here
	}
	causes.addOwnFact(c, "permission", "owner", etcdops.Likely, "disk", d.Owner+" / "+user,
		msg.M("evidence.owner", "path", d.Path, "owner", d.Owner, "group", d.Group, "mode", d.Mode, "user", user))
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
		causes.addOwnFact(c, "port-in-use", "", sure, "ports", strconv.Itoa(p.Port),
			msg.M("evidence.port", "port", p.Port, "use", p.Use, "process", cmp.Or(p.Process, "?"), "pid", p.PID))
	}
}

// checkMemory: the kernel ended etcd for want of memory.
func checkMemory(causes *causeBuilder, c *nodeCase) {
	u := c.facts.Service
	if u.Result == nodeops.ResultOutOfMemory {
		causes.addOwnFact(c, "oom-killed", "", etcdops.Certain, "unit", "", describeService(u))
	}
	if len(c.facts.OOM) == 0 {
		return
	}
	sure := etcdops.Possible
	if u.Result == nodeops.ResultOutOfMemory || killed(u) {
		sure = etcdops.Certain
	}
	for _, text := range c.facts.OOM[max(0, len(c.facts.OOM)-maxEvidence):] {
		causes.addFact(c, "oom-killed", "", sure, "unit", "", text)
	}
}

// diskErrorLasts is how long an error of a device speaks against writing new data to it.
const diskErrorLasts = 24 * time.Hour

// checkDiskErrors adds the kernel's errors for the device of a member that does not serve. They may be about other
// files, so they are a suspicion unless they are recent and the member has failed over its own.
func checkDiskErrors(causes *causeBuilder, c *nodeCase) {
	lines := c.facts.DiskErrors
	if c.healthy || len(lines) == 0 {
		return
	}
	unreadable := slices.ContainsFunc([]string{"bus-error", "db-corrupt", "wal-corrupt", "snap-missing"}, func(id string) bool {
		return causes.list.has(c.facts.Node, id)
	})
	sure := etcdops.Possible
	if last := etcdlog.Parse(nodeops.LogLine{Text: lines[len(lines)-1]}); unreadable && c.now().Sub(last.Time) < diskErrorLasts {
		sure = etcdops.Likely
	}
	for _, text := range lines[max(0, len(lines)-maxEvidence):] {
		causes.addFact(c, "disk-error", "", sure, "disk", "", text)
	}
	if cause := causes.find(c.facts.Node, "disk-error"); sure == etcdops.Likely {
		cause.Do = append(cause.Do, msg.M("plane.disk-repaired"))
	}
}
