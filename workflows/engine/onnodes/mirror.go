package onnodes

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	// mirrorTimeout bounds a command that copies a piece of a journal.
	mirrorTimeout = 20 * time.Second
	// MirroredRuns is how many runs a node lists at most, the newest first.
	MirroredRuns = 100
)

// mirrorFile is a run's file on the node.
func (p Place) mirrorFile(tag, run, file string) (string, error) {
	err := cmp.Or(script.CheckTag(tag), script.CheckTag(run))
	if err == nil && file != path.Base(file) {
		err = fmt.Errorf("%q is not a valid file name", file)
	}
	return path.Join(p.RunDir(tag), "run", run, file), err
}

// MirrorLook asks for size and sha256 of a run's file on the node;
// ParseMirror reads the answer.
func (p Place) MirrorLook(tag, run, file string) (remote.Command, error) {
	return p.mirror(remote.Read, "look", tag, run, file)
}

// MirrorAppend puts standard input (Streams.Stdin) behind the first offset
// bytes of a run's file. When the file has another size nothing is written and
// the exit status is script.Differs; either way ParseMirror reads its size.
func (p Place) MirrorAppend(tag, run, file string, offset int64) (remote.Command, error) {
	return p.mirror(remote.Change, "append", tag, run, file, strconv.FormatInt(offset, 10))
}

// MirrorAside gives a run's file another name, ….other-N, because it goes on otherwise
// than the file of this machine and must not be lost.
func (p Place) MirrorAside(tag, run, file string) (remote.Command, error) {
	return p.mirror(remote.Change, "aside", tag, run, file)
}

func (p Place) mirror(effect remote.Effect, what, tag, run, file string, more ...string) (remote.Command, error) {
	at, err := p.mirrorFile(tag, run, file)
	c := script.Command("mirror.sh", effect, mirrorTimeout, msg.M("command.mirror", "path", at), append([]string{what, at}, more...)...)
	c.Quiet, c.MaxOutput = true, 4<<10
	return c, err
}

// ParseMirror reads the answer of the mirror's commands: size in bytes (-1: no
// such file) and, of a look, sha256 in hexadecimal.
func ParseMirror(out []byte) (size int64, sum string, err error) {
	v := script.Answer(out)
	size, err = strconv.ParseInt(v["size"], 10, 64)
	sum = v["sum"]
	if err != nil || size < -1 || sum != "" && script.CheckSHA256(sum) != nil {
		return 0, "", errors.New("the node did not report its copy of the run")
	}
	return size, sum, nil
}

// MirrorList lists the runs of which the node has a copy; ParseMirrored reads
// the answer.
func (p Place) MirrorList() remote.Command {
	c := script.Command("mirrored.sh", remote.Read, mirrorTimeout, msg.M("command.mirror", "path", p.Path(script.Dir)),
		p.Path(script.Dir), strconv.Itoa(MirroredRuns))
	c.Quiet, c.MaxOutput = true, 64<<10
	return c
}

// MirrorFetch writes at most limit bytes of a run's file to standard output.
func (p Place) MirrorFetch(tag, run, file string, limit int64) (remote.Command, error) {
	at, err := p.mirrorFile(tag, run, file)
	return remote.Command{
		Argv: []string{"head", "-c", strconv.FormatInt(limit, 10), at}, Effect: remote.Read, Timeout: 2 * time.Minute, Quiet: true,
	}, err
}

// Mirrored is a run of which a node has a copy, as the node says: nothing of it is
// proved before the copy itself was read.
type Mirrored struct {
	Tag, Run     string
	PlanBytes    int64
	JournalBytes int64
	// LastType is the type of the journal's last event, as far as it can be
	// read: empty for a line that is torn.
	LastType string
}

var eventType = regexp.MustCompile(`^\{"seq":[0-9]+,"time":"[^"]*","type":"([a-z-]+)"`)

// ParseMirrored reads the answer of MirrorList. Lines that describe no run are left
// out.
func ParseMirrored(out []byte) []Mirrored {
	var all []Mirrored
	for line := range strings.Lines(string(out)) {
		rest, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "run=")
		part := strings.SplitN(rest, " ", 5)
		if !ok || len(part) < 4 || len(all) == MirroredRuns {
			continue
		}
		m := Mirrored{Tag: part[0], Run: part[1]}
		var errPlan, errJournal error
		m.PlanBytes, errPlan = strconv.ParseInt(part[2], 10, 64)
		m.JournalBytes, errJournal = strconv.ParseInt(part[3], 10, 64)
		if cmp.Or(errPlan, errJournal, script.CheckTag(m.Tag), script.CheckTag(m.Run)) != nil || m.PlanBytes < 0 || m.JournalBytes < 0 {
			continue
		}
		if len(part) == 5 {
			if found := eventType.FindStringSubmatch(part[4]); found != nil {
				m.LastType = found[1]
			}
		}
		all = append(all, m)
	}
	return all
}

// Mirrors makes the commands that copy a run's plan and journal to the nodes, where
// they lie in the folder that the plan's tag names (Place.RunDir). It is the engine's
// Mirror.
type Mirrors struct {
	Nodes []remote.Node
	Tag   string
}

// Look asks a node for size and sha256 of its copy of a file.
func (m Mirrors) Look(node, run, file string) (remote.Command, error) {
	p, err := placeOf(m.Nodes, node)
	if err != nil {
		return remote.Command{}, err
	}
	return p.MirrorLook(m.Tag, run, file)
}

// Append puts standard input behind the first offset bytes of the copy.
func (m Mirrors) Append(node, run, file string, offset int64) (remote.Command, error) {
	p, err := placeOf(m.Nodes, node)
	if err != nil {
		return remote.Command{}, err
	}
	return p.MirrorAppend(m.Tag, run, file, offset)
}

// Aside gives a copy another name because it is not the beginning of our file.
func (m Mirrors) Aside(node, run, file string) (remote.Command, error) {
	p, err := placeOf(m.Nodes, node)
	if err != nil {
		return remote.Command{}, err
	}
	return p.MirrorAside(m.Tag, run, file)
}

// Answer reads what the commands of Look, Append and Aside write.
func (m Mirrors) Answer(out []byte) (size int64, sum string, err error) {
	return ParseMirror(out)
}
