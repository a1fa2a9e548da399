package etcddb

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// Problem is what is wrong with a file that was to be a copy.
type Problem string

// The problems of a file.
const (
	ProblemTorn        Problem = "torn"        // it is truncated
	ProblemDamaged     Problem = "damaged"     // it is corrupt
	ProblemNone        Problem = "none"        // there is no database of etcd in it
	ProblemName        Problem = "name"        // a name in the archive points outside its directory
	ProblemLarge       Problem = "large"       // it exceeds a limit
	ProblemRoom        Problem = "room"        // there is no space to unpack it
	ProblemChanging    Problem = "changing"    // it is being written
	ProblemHash        Problem = "hash"        // its checksum is wrong
	ProblemEmpty       Problem = "empty"       // nothing was ever written to it
	ProblemEncrypted   Problem = "encrypted"   // it has to be decrypted first
	ProblemUnsupported Problem = "unsupported" // another program has to unpack it first
	ProblemMangled     Problem = "mangled"     // a terminal or a shell has changed it
	ProblemSeveral     Problem = "several"     // the archive has several databases
	ProblemMember      Problem = "member"      // the archive has no database of the given name
	ProblemAbsent      Problem = "absent"      // a node has no such file; Inspect itself returns an error
	// ProblemNoObjects is an intact file without the cluster's objects. Inspect never sets it, since it may take other
	// files or the nodes to tell.
	ProblemNoObjects Problem = "no-objects"
)

// blockSize divides the size of every database. A snapshot has its sha256 behind the last block.
const blockSize = 512

var (
	errUnrecognized = fmt.Errorf("%w: no bbolt meta page, and no known format", errDamaged)
	errDuplicate    = errors.New("the archive has this database already")
	errNoRoom       = errors.New("there is no space to unpack it")
	errSeveral      = errors.New("the archive has several databases")
	errNoMember     = errors.New("the archive has no database of this name")
)

// ProblemError is the error of reading the keys of a file that has a problem.
type ProblemError struct{ Inspection Inspection }

// Error implements error.
func (e *ProblemError) Error() string { return msg.Error{Msg: e.Message()}.Error() }

// Message returns the error for the user's language.
func (e *ProblemError) Message() msg.Msg { return e.Inspection.Explain() }

// ProblemOf names an error of a look into a file; empty for one that says nothing of the file itself.
func ProblemOf(err error) Problem {
	var known *ProblemError
	var limit *backupfile.LimitError
	var unreadable *backupfile.UnreadableError
	switch {
	case errors.As(err, &known):
		return known.Inspection.Problem
	case errors.As(err, &limit):
		return ProblemLarge
	case errors.As(err, &unreadable):
		return map[backupfile.Class]Problem{
			backupfile.Foreign: ProblemNone, backupfile.Encrypted: ProblemEncrypted,
			backupfile.Unsupported: ProblemUnsupported, backupfile.Mangled: ProblemMangled,
		}[unreadable.Cause.Class()]
	}
	for _, p := range []struct {
		error
		is Problem
	}{
		{errChanging, ProblemChanging}, {errTorn, ProblemTorn}, {errNoDatabase, ProblemNone}, {errNoRoom, ProblemRoom},
		{backupfile.ErrUnsafeName, ProblemName}, {errDamaged, ProblemDamaged}, {errSeveral, ProblemSeveral}, {errNoMember, ProblemMember},
	} {
		if errors.Is(err, p.error) {
			return p.is
		}
	}
	return ""
}

// conditionOf returns the condition of a copy whose reading ended with err.
func conditionOf(err error) Condition {
	if err == nil {
		return Whole
	}
	switch ProblemOf(err) {
	case ProblemTorn:
		return Torn
	case ProblemDamaged, ProblemNone, ProblemName:
		return Damaged
	case ProblemEncrypted, ProblemUnsupported, ProblemMangled, ProblemLarge, ProblemSeveral, ProblemMember:
		return Unreadable
	default:
		return Unread
	}
}

// fail records why the file cannot be used.
func (x *Inspection) fail(err error) {
	x.Problem, x.Condition, x.Error, x.Unreadable = ProblemOf(err), conditionOf(err), err.Error(), nil
	var limit *backupfile.LimitError
	switch {
	case x.Problem == ProblemChanging:
		if x.Kind != Data { // a running member's file is always being written
			x.Condition = Growing
		}
	case x.SizeBytes == 0:
		x.Problem = ProblemEmpty
	case errors.As(err, &limit):
		x.MaxBytes, x.MaxEntries = limit.Bytes, limit.Entries
	default:
		errors.As(err, &x.Unreadable)
	}
}

// evaluate sets the problem of a database that was read from plain with the result readErr.
func (x *Inspection) evaluate(plain io.ReaderAt, readErr error) {
	oddSize := x.Hash != HashOK && x.ContentBytes%blockSize != 0
	var mangled *backupfile.UnreadableError
	if problem := ProblemOf(readErr); problem == ProblemDamaged || problem == ProblemTorn {
		mangled = backupfile.DetectCRLF(plain)
	} else if readErr == nil && oddSize {
		mangled = cmp.Or(backupfile.DetectTrailingText(plain, x.ContentBytes, true), backupfile.DetectTrailingZeros(plain, x.ContentBytes),
			backupfile.DetectAppended(plain, x.ContentBytes))
	}
	switch {
	case mangled != nil:
		mangled.Nested = x.Packing != Plain
		x.fail(mangled)
	case readErr != nil:
		x.fail(readErr)
	case x.Hash == HashBad:
		x.Problem = ProblemHash
	case x.Hash == HashMissing && x.Kind == Snapshot && backupfile.HidesWrongChecksum(plain, x.ContentBytes):
		x.Hash, x.Problem = HashBad, ProblemHash
	case oddSize:
		x.Problem = ProblemTorn
	case x.Revision <= 1 && x.Keys == 0:
		x.Problem = ProblemEmpty
	}
}

// HasCorruptDatabase reports whether the file is a database or packs one, and is truncated, corrupt or modified.
func (x Inspection) HasCorruptDatabase() bool {
	isCorrupt := x.Problem == ProblemDamaged || x.Problem == ProblemTorn || x.Problem == ProblemHash
	return isCorrupt && x.Unreadable == nil && x.Error != errUnrecognized.Error()
}

// maxListed bounds how many databases of an archive a message lists. The JSON has all.
const maxListed = 20

// Explain says why no restore can be made from the file, and what to do next. It is zero where there is no problem.
func (x Inspection) Explain() msg.Msg {
	switch {
	case x.Problem == "":
		return msg.Msg{}
	case x.Problem == ProblemAbsent:
		return msg.M("copies.absent", "path", x.Path)
	case x.Unreadable != nil:
		return x.explainCause()
	case x.Problem == ProblemLarge && x.MaxEntries > 0:
		return msg.M("backup.limit.entries", "path", x.Path, "limit", x.MaxEntries, "setting", backupfile.EnvMaxEntries+"="+strconv.Itoa(10*x.MaxEntries))
	case x.Problem == ProblemLarge:
		return msg.M("backup.limit.size", "path", x.Path, "limit", humanize.IBytes(uint64(x.MaxBytes)), "setting", backupfile.EnvMaxSize+"="+strconv.FormatInt(x.MaxBytes>>29+1, 10)+"GiB") //nolint:gosec // a limit is positive
	case x.Problem == ProblemDamaged && x.Error == errUnrecognized.Error(): // the error may have come from a node
		return msg.M("backup.unrecognized", "path", x.Path)
	case len(x.Databases) > 0:
		return x.explainChoice()
	}
	return msg.M("backup.problem."+string(x.Problem), "path", x.Path, "detail", x.corruptionDetail())
}

// Label says in a few words why a file is not read. It is zero where no cause was recognised.
func (c Copy) Label() msg.Msg {
	if c.Unreadable == nil {
		return msg.Msg{}
	}
	// A member's database that looks like another program's file is corrupt, and its Condition says so.
	if (c.Kind == Data || c.Kind == Aside) && ProblemOf(c.Unreadable) == ProblemNone {
		return msg.Msg{}
	}
	return msg.M("backup.label."+string(ProblemOf(c.Unreadable)), "cause", string(c.Unreadable.Cause))
}

// corruptionDetail returns what is corrupt, in the words of the check or the decoder.
func (x Inspection) corruptionDetail() string {
	_, detail, _ := strings.Cut(x.Error, errDamaged.Error()+": ")
	return detail
}

func (x Inspection) explainCause() msg.Msg {
	why := msg.M("backup.cause."+string(x.Unreadable.Cause), "path", x.Path)
	file := x.File()
	if x.Node != "" {
		file = strings.TrimPrefix(file, x.Node+":") // the command is run on the node
	}
	command := x.Unreadable.Command(file)
	switch {
	case command != "" && x.Unreadable.Cause == backupfile.CauseSplit:
		return msg.M("backup.next.split", "why", why, "command", command)
	case command != "":
		return msg.M("backup.next."+string(x.Problem), "why", why, "node", x.Node, "command", command)
	case x.Unreadable.Nested && x.Problem != ProblemNone:
		return msg.M("backup.nested", "why", why)
	}
	return why
}

// Renamed returns the inspection with another name for its file: the one that the user typed, with the member if any.
func (x Inspection) Renamed(name string) Inspection {
	x.Path, x.Databases = name, slices.Clone(x.Databases)
	for i, db := range x.Databases {
		x.Databases[i].Path = x.File() + "#" + db.Member
	}
	return x
}

func (x Inspection) explainChoice() msg.Msg {
	var list msg.Msg
	for _, db := range x.Databases[:min(len(x.Databases), maxListed)] {
		if x.File() == "-" { // -#MEMBER would be taken for a flag
			db.Path = "/dev/stdin#" + db.Member
		}
		line := msg.M("backup.database", "name", untrusted.Quote(db.Path), "state", msg.M("copies.state."+string(db.Condition)),
			"intact", db.Condition == Whole, "revision", db.Revision, "keys", db.Keys, "known", !db.Kubernetes.AsOf.IsZero(), "time", msg.Stamp(db.Kubernetes.AsOf))
		list = msg.M("backup.lines", "first", list, "second", line)
	}
	return msg.M("backup.choose."+string(x.Problem), "path", x.File(), "member", x.Member, "count", len(x.Databases), "list", list)
}
