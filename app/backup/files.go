package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// errInvalid: a file that was to be verified is no copy to restore from.
var errInvalid = fmt.Errorf("%w: not every file can be restored from", clierr.ErrReported)

// VerifyResult is the JSON of `novatui snapshot verify -o json`.
type VerifyResult struct {
	// Files judges every file as a backup of etcd, so a snapshot of StarVault has a problem there even if it is intact.
	Files     []VerifiedFile `json:"files"`
	Schema    string         `json:"schema"`
	StarVault []VaultFile    `json:"starvault,omitempty"`
}

// VerifiedFile is a file in the JSON of `snapshot verify` and `snapshot save`.
type VerifiedFile struct {
	etcddb.Inspection
	// Token is empty unless the cluster is known to be K3s or RKE2.
	Token distro.TokenFit `json:"token,omitempty"`
}

// VerifyOptions say what Verify does with a snapshot of StarVault, and how it prints.
type VerifyOptions struct {
	// Shares returns the shares to try on a snapshot that needs so many, or 0 if that is unknown. It may be nil.
	Shares       func(threshold int) ([]starvault.Secret, error)
	RestoreSteps bool
	JSON         bool
	// FindTokens is called if a file needs a token and there is no session. It may be nil.
	FindTokens func(context.Context) Cluster
}

// Verify inspects backups and prints what each is. It fails if one cannot be restored from. The session may be nil where
// no name is that of a node's file.
func (c Client) Verify(ctx context.Context, s *session.Session, names []string, from []session.Source, o VerifyOptions) error {
	all, err := Inspect(ctx, s, names, from)
	if err != nil {
		return err
	}
	cluster, err := ReadCluster(ctx, s)
	if err != nil {
		return err
	}
	if s == nil && o.FindTokens != nil && slices.ContainsFunc(all, func(x etcddb.Inspection) bool { return NeedsToken(x.Copy) }) {
		cluster = o.FindTokens(ctx)
	}
	return c.printVerified(ctx, s, cluster, all, from, o)
}

func (c Client) printVerified(ctx context.Context, s *session.Session, cluster Cluster, all []etcddb.Inspection, from []session.Source, o VerifyOptions) error {
	result, valid := VerifyResult{Schema: "novatui/verify/v1"}, true
	for i, x := range all {
		result.Files = append(result.Files, VerifiedFile{x, cluster.checkToken(x.Copy)})
		vault, err := inspectVault(ctx, s, from[i], x)
		if err != nil {
			return clierr.BadFile(err, msg.Msg{})
		}
		if vault == nil {
			valid, err = valid && x.Problem == "", c.printInspection(ctx, cluster, from[i], x, o.JSON)
		} else if err = vault.tryShares(o); err == nil {
			result.StarVault = append(result.StarVault, *vault)
			valid, err = valid && vault.isUsable(), c.printVault(*vault, o)
		}
		if err != nil {
			return err
		}
	}
	if o.JSON {
		if err := output.WriteJSON(c.Console.Stdout, result); err != nil {
			return err
		}
	}
	switch {
	case !valid:
		return errInvalid
	case len(result.StarVault) == 0 && (o.Shares != nil || o.RestoreSteps): // Success would pass for "they open it".
		return clierr.Usage(msg.M("vaultbackup.none-given"), msg.Msg{})
	}
	return nil
}

// printInspection prints the result for a backup of etcd; with asJSON only its warning.
func (c Client) printInspection(ctx context.Context, cluster Cluster, from session.Source, x etcddb.Inspection, asJSON bool) error {
	if !asJSON {
		text := output.WrapSentence(c.Describe(x), "") + "\n"
		for _, note := range cluster.DescribeRestore(x) {
			text += output.WrapItem(c.Console.Printer.S(note), "  ", output.Width) + "\n"
		}
		if err := output.WriteText(c.Console.Stdout, "the answer", text); err != nil {
			return err
		}
	}
	if warning := CheckPair(ctx, from); !warning.Zero() {
		c.Console.PrintWrapped(c.Console.Printer.S(warning))
	}
	return nil
}

// Inspect returns what Verify prints. The error is for a file that cannot be read at all.
func Inspect(ctx context.Context, s *session.Session, names []string, from []session.Source) ([]etcddb.Inspection, error) {
	all := make([]etcddb.Inspection, 0, len(names))
	for i := range names {
		x, err := from[i].Inspect(ctx)
		if err != nil {
			return nil, explainUnreadable(from[i], err)
		}
		all = append(all, x)
	}
	return all, markEmpty(ctx, s, names, all)
}

// markEmpty gives a problem to the intact files that lack the cluster's objects, as far as the files themselves
// and the nodes that they lie on tell.
func markEmpty(ctx context.Context, s *session.Session, names []string, files []etcddb.Inspection) error {
	list := make([]etcdops.Copy, len(files))
	for i, x := range files {
		list[i].Copy = x.Copy
	}
	etcdops.MarkEmptyFiles(list)
	for i, c := range list {
		empty := c.Empty && c.Keys > 0
		if !empty && session.OnNode(names[i]) {
			var err error
			if empty, err = s.LacksObjects(ctx, c.Copy); err != nil {
				return err
			}
		}
		if empty && files[i].Problem == "" {
			files[i].Problem = etcddb.ProblemNoObjects
		}
	}
	return nil
}

// CheckPair returns a warning about what OpenShift has saved with a snapshot, or zero. It is no error, because the
// snapshot can be restored without its archive.
func CheckPair(ctx context.Context, from session.Source) msg.Msg {
	switch pair, err := session.PairOf(ctx, from); {
	case err != nil:
		return msg.M("copies.pair.unseen", "why", err.Error())
	case !pair.Flaw().Zero():
		return msg.M("copies.pair.flawed", "why", pair.Flaw())
	}
	return msg.Msg{}
}

// Describe returns what a file is, or why nobody should restore from it.
func (c Client) Describe(x etcddb.Inspection) string {
	if x.Problem != "" {
		return c.Console.Printer.Marked().S(explainProblem(x))
	}
	var sentences []string
	for _, m := range DescribeIntact(x, msg.Raw(c.Console.FormatBytes(x.ContentBytes))) {
		sentences = append(sentences, c.Console.Printer.S(m))
	}
	return strings.Join(sentences, " ")
}

// DescribeIntact returns what a verified file is, and the encryption keys that it needs.
func DescribeIntact(x etcddb.Inspection, size msg.Msg) []msg.Msg {
	all := []msg.Msg{msg.M("copies.sound", "path", x.Path, "keys", x.Keys, "revision", x.Revision, "size", size, "kubernetes", x.Kubernetes.Known(),
		"created", output.FormatDay(x.Kubernetes.Created), "known", !x.Kubernetes.AsOf.IsZero(), "idle", x.HasOldLeases(),
		"time", msg.Stamp(x.Kubernetes.AsOf), "hash", x.Hash == etcddb.HashOK, "version", x.Version)}
	for _, k := range x.Sealed {
		all = append(all, msg.M("copies.needs-key", "n", k.Objects, "key", k.Key, "provider", k.Provider))
	}
	return all
}

// VerifyLocal inspects a file, and prints why if no restore can be made from it. The inspection has the file's real path.
func (c Client) VerifyLocal(ctx context.Context, file session.File) (etcddb.Inspection, error) {
	x, err := file.Inspect(ctx)
	if err != nil {
		return x, clierr.BadFile(err, msg.Msg{})
	}
	if x.Problem != "" {
		c.Console.PrintWrapped(c.Describe(x))
		return x, errInvalid
	}
	return x.Renamed(file.Path), nil
}

// Put copies a file to NODE[:PATH], and says how a restore begins with it.
func (c Client) Put(ctx context.Context, s *session.Session, x etcddb.Inspection, to string) error {
	node, path := nodepath.Split(to)
	path, err := s.Put(ctx, x, node, path)
	if err != nil {
		return err //nolint:wrapcheck // it says what was done
	}
	restore := strings.TrimSpace("novatui plan restore --snapshot " + remote.Quote(nodepath.Join(node, path)) + " " + c.Console.Origin.Flags())
	c.Console.Printf("%s\n  %s", c.Console.T("copies.put", "node", node), restore)
	return output.WriteText(c.Console.Stdout, "the answer", nodepath.Join(node, path)+"\n")
}

// maxListed bounds how many files of a folder are read: each takes a moment.
const maxListed = 1000

// List returns the backups below directories of this machine, sorted.
func (c Client) List(ctx context.Context, folders []string) ([]etcdops.Copy, error) {
	list := []etcdops.Copy{}
	for _, folder := range folders {
		found, err := c.listDir(ctx, folder)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	etcdops.SortCopies(list)
	etcdops.MarkEmptyFiles(list)
	return list, nil
}

// listDir reads every file below a directory: its content decides whether it is a backup, not its name.
func (c Client) listDir(ctx context.Context, dir string) ([]etcdops.Copy, error) {
	root := dir
	if info, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil, clierr.Usage(msg.M("copies.absent", "path", dir), msg.Msg{})
	} else if err == nil && info.IsDir() {
		root += string(filepath.Separator) // so that a link to a directory is followed
	}
	var list []etcdops.Copy
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (walarchive.IsArchive(path) || scratch.IsName(d.Name())) {
			return fs.SkipDir
		}
		var found []etcddb.Copy
		if err == nil && d.Type().IsRegular() {
			found, err = etcddb.ListFile(ctx, c.ScratchDir, path)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && path == root:
			return clierr.BadFile(err, msg.Msg{})
		case err != nil: // such as lost+found: the rest is still worth listing
			c.Console.PrintWrapped(c.Console.T("backup.skipped", "why", err.Error()))
		case len(list)+len(found) > maxListed:
			return msg.Error{Msg: msg.M("copies.many-here", "folder", dir, "n", maxListed)}
		}
		for _, one := range found {
			list = append(list, etcdops.Copy{Copy: one})
		}
		return nil
	})
	return list, err
}
