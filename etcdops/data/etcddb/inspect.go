package etcddb

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// Hash is what the end of a snapshot says about the rest of it.
type Hash string

// The answers. A database file that was copied has no hash, nor has a snapshot that was cut off.
const (
	HashOK      Hash = "ok"
	HashBad     Hash = "bad"
	HashMissing Hash = "missing"
)

// Inspection is what a look at one file tells, before anybody restores from it.
type Inspection struct {
	Copy
	SHA256 string `json:"sha256"` // of the file as it lies there
	// ContentSHA256, Hash and EtcdSum are of the database in it. EtcdSum is the sha256 that etcd
	// appended, where it is right.
	ContentSHA256 string `json:"content_sha256"`
	Hash          Hash   `json:"hash"`
	EtcdSum       string `json:"etcd_sum,omitempty"`
	// Problem is why nobody should restore from the file; empty for a sound copy.
	Problem Problem `json:"problem,omitempty"`
	// Databases are those to choose from, with ProblemSeveral and ProblemMember.
	Databases []Copy `json:"databases,omitempty"`
	// MaxBytes or MaxEntries is the limit that the file exceeds, with ProblemLarge.
	MaxBytes   int64 `json:"max_bytes,omitempty"`
	MaxEntries int   `json:"max_entries,omitempty"`
}

// Inspect verifies a backup file in any form. A file that is no intact copy is described by Problem, Condition and Error;
// the error is for a file that cannot be opened. path may be ARCHIVE#MEMBER. root is that of the machine (Places.Root),
// below which a compressed file is unpacked for as long as it is read.
func Inspect(ctx context.Context, root, path string) (x Inspection, err error) {
	for range attempts {
		if x, err = inspectOnce(ctx, root, path); x.Problem != ProblemChanging {
			break
		}
	}
	return x, err
}

func inspectOnce(ctx context.Context, root, path string) (Inspection, error) {
	b, err := openBackup(root, path)
	if err != nil {
		return Inspection{Copy: Copy{Path: path}}, err
	}
	defer b.close()
	b.sumFile = true
	x, err := b.inspectOne(ctx)
	if err == nil && b.changed() {
		x.fail(errChanging)
	}
	x.Beside = besides([]Copy{x.Copy})[path]
	return x, err
}

// readRecords calls visit for each change in a backup file, as read does, and fails where Inspect would report a problem.
func readRecords(ctx context.Context, root, path string, visit func(*record)) (Copy, error) {
	return readRecordsTwice(ctx, root, path, visit, nil)
}

// ReadTwice visits the revisions in a backup file in their order, and then again, but unpacks it only once. A visitor
// gets nil where its pass starts over. root and path are as for Inspect.
func ReadTwice(ctx context.Context, root, path string, first, second func(*Revision)) error {
	adapt := func(visit func(*Revision)) func(*record) {
		return func(r *record) {
			if r == nil {
				visit(nil)
				return
			}
			visit(&Revision{Key: r.key, Value: r.value, Deleted: r.deleted})
		}
	}
	_, err := readRecordsTwice(ctx, root, path, adapt(first), adapt(second))
	return err
}

func readRecordsTwice(ctx context.Context, root, path string, visit, revisit func(*record)) (Copy, error) {
	b, err := openBackup(root, path)
	if err != nil {
		return Copy{}, err
	}
	defer b.close()
	b.visit, b.revisit = visit, revisit
	x, err := b.inspectOne(ctx)
	if err == nil && x.Problem != "" && (x.Problem != ProblemEmpty || x.Condition != Whole) { // an empty database can be read
		err = &ProblemError{x}
	}
	return x.Copy, err
}

// inspectOne inspects the file's only database, or the chosen one. It never chooses among several.
func (b *backup) inspectOne(ctx context.Context) (Inspection, error) {
	all, err := b.inspectAll(ctx)
	if err != nil {
		return Inspection{Copy: Copy{Path: b.path}}, fmt.Errorf("reading %s: %w", b.path, err)
	}
	x := all[0]
	switch {
	case len(all) > 1:
		x = b.describeChoice(all, errSeveral)
	case b.member != "" && x.Problem == ProblemNone:
		whole := *b
		whole.member, whole.visit, whole.revisit = "", nil, nil
		if all, err = whole.inspectAll(ctx); err != nil {
			return x, fmt.Errorf("reading %s: %w", b.path, err)
		}
		x = b.describeChoice(all, errNoMember)
	case x.ContentBytes == 0 && x.Packing == Plain && !backupfile.IsPacked(b.file):
		x.ContentBytes, x.ContentSHA256 = x.SizeBytes, x.SHA256
		// Text in place of a snapshot is a failed backup, and scripts know it by this problem.
		if x.Problem == ProblemNone && x.Unreadable != nil && x.Unreadable.Cause.IsText() {
			x.Problem = ProblemDamaged
		}
	}
	b.nameOnly(&x)
	return x, nil
}

// describeChoice describes an archive of which the user has to name one database.
func (b *backup) describeChoice(all []Inspection, reason error) Inspection {
	x := b.describeFile()
	x.SHA256, x.Packing = all[0].SHA256, all[0].Packing
	for _, db := range all {
		if db.Member != "" {
			x.Databases = append(x.Databases, db.listed())
		}
	}
	x.fail(reason)
	return x
}

// ListFile returns the databases in a file as a search on a node lists them, and nothing for a file that is no backup of
// etcd. root is as for Inspect.
func ListFile(ctx context.Context, root, path string) ([]Copy, error) {
	b, err := openBackup(root, path)
	if err != nil {
		return nil, err
	}
	defer b.close()
	all, err := b.list(ctx, true)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	found := besides(all)
	for i := range all {
		all[i].Beside = found[all[i].Path]
		all[i].markTemporary()
	}
	return all, nil
}

// list returns the databases that are worth listing. inBackupDir says that the user has named the file's directory.
func (b *backup) list(ctx context.Context, inBackupDir bool) ([]Copy, error) {
	all, err := b.inspectAll(ctx)
	if err != nil {
		return nil, err
	}
	if len(all) == 1 {
		b.nameOnly(&all[0])
	}
	all = slices.DeleteFunc(all, func(x Inspection) bool { return b.kind == Snapshot && !b.isWorthListing(x, inBackupDir) })
	// Reading took its time, so this is a second look at whether the file grows.
	growing := b.kind != Data && b.changed()
	copies := make([]Copy, len(all))
	for i, x := range all {
		if growing {
			x.fail(errChanging)
		}
		copies[i] = x.listed()
		copies[i].Blank = b.kind == Data && (x.Condition == Damaged || x.Condition == Torn) && isBlank(ctx, b.file)
	}
	return copies, nil
}

// isWorthListing is true of every file with a database of etcd in it. Only where the content cannot tell whether a file
// is meant to be a backup, as of an encrypted one, its name does.
func (b *backup) isWorthListing(x Inspection, inBackupDir bool) bool {
	hasCause := func(cause backupfile.Cause) bool { return x.Unreadable != nil && x.Unreadable.Cause == cause }
	named, claimsDatabase := isNamedLikeBackup(b.path), inBackupDir && filepath.Ext(b.path) == ".db"
	switch {
	case hasCause(backupfile.CauseStarVault): // it is listed with the snapshot beside it
		return false
	case hasCause(backupfile.CauseErrorPage):
		return named
	case x.Problem == ProblemEmpty:
		return claimsDatabase || x.Applied > 0 || len(x.PeerURLs) > 0
	case b.sawDatabase:
		return true
	case x.Problem == ProblemEncrypted:
		return true
	case x.Problem == ProblemMangled:
		return named || inBackupDir
	case x.Problem == ProblemNone, x.Problem == ProblemDamaged && !backupfile.IsPacked(b.file):
		return claimsDatabase
	}
	return named
}

// listed returns the copy for a list, where Condition alone says whether a restore can be made from it.
func (x Inspection) listed() Copy {
	if x.Condition == Whole && x.Problem == ProblemHash {
		x.fail(fmt.Errorf("%w: the checksum is wrong", errDamaged))
	}
	if x.Condition == Whole && x.Problem == ProblemTorn {
		x.fail(errTorn)
	}
	return x.Copy
}
