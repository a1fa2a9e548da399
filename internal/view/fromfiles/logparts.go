package fromfiles

import (
	"regexp"
	"strings"

	"github.com/novatui/novatui/internal/recovery/collected"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// dumpMark stands before and after each log in the output of kubectl cluster-info dump.
var dumpMark = regexp.MustCompile(`^==== (START|END) logs for container (\S+) of pod ([^/\s]+)/(\S+) ====`)

// maxParts bounds how often a file is read. The lines of further parts count as mixed.
const maxParts = 16

// logParts splits a file into etcd's logs. Most files have at most one.
type logParts struct {
	file  collected.File
	ended []*logFile
	// current is nil within the log of another container.
	current *logFile
}

func newLogParts(file collected.File, pod, container string) *logParts {
	p := &logParts{file: file}
	p.beginPart(0, "", pod, container)
	return p
}

func (p *logParts) beginPart(skipped int, namespace, pod, container string) {
	if pod == "" || etcdContainer.MatchString(container) {
		p.current = &logFile{File: p.file, namespace: namespace, pod: pod, skipped: skipped, isEtcd: strings.HasPrefix(container, "etcd")} // Not wait-for-etcd.
	}
}

func (p *logParts) endPart() {
	if log := p.current; log != nil && log.isEtcd && log.lines > log.skipped {
		log.addLandmark(log.lines, log.last)
		p.ended = append(p.ended, log)
	}
	p.current = nil
}

func (p *logParts) addLine(n int, line string) {
	var mark []string
	if strings.HasPrefix(line, "==== ") {
		mark = dumpMark.FindStringSubmatch(line)
	}
	switch {
	case mark == nil:
		if p.current != nil {
			p.current.addLine(n, line)
		}
	case len(p.ended) >= maxParts && p.current != nil:
		p.current.mixed = true
	case mark[1] == "START":
		p.endPart()
		p.beginPart(n, mark[3], untrusted.OneLine(mark[4]), mark[2])
	default:
		p.endPart()
		p.beginPart(n, "", "", "")
	}
}
