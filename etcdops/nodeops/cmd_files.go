package nodeops

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Timeouts of the file scripts. BulkTimeout allows for copying or hashing etcd's maximum of 8 GiB on a slow disk.
const (
	fileTimeout = 30 * time.Second
	BulkTimeout = 30 * time.Minute
)

// AsidePath returns the backup path for MoveAside: next to d, or inside d if it is a mount point and cannot be renamed.
func AsidePath(d DirFacts, tag string) string {
	if d.MountPoint {
		return path.Join(d.Actual(), AsideInfix+tag)
	}
	return d.Actual() + "." + AsideInfix + tag
}

// AsideInfix precedes the tag in the name of every backup.
const AsideInfix = "novatui-"

// MoveAside renames a data or WAL directory to AsidePath; for a mount point, it moves the contents there. It exits with
// script.Refused if a process has a file open in the directory, if both the directory and the target exist, or if the
// path is unsafe. If the directory was already moved or there is nothing to move, it reports that and changes nothing.
func (h Host) MoveAside(d DirFacts, tag string) (remote.Command, error) {
	c := script.Command("move-aside.sh", remote.Change, fileTimeout,
		msg.M("command.move-aside", "path", d.Path, "aside", path.Base(AsidePath(d, tag))),
		d.Actual(), AsidePath(d, tag), formatBool(d.MountPoint))
	return detach(c), cmp.Or(h.ValidateDataDir(d.Path), h.ValidateDataDir(d.Actual()), script.CheckTag(tag))
}

// MoveBack undoes MoveAside. It refuses if the original path is not empty, or if a process has a file open in either.
func (h Host) MoveBack(d DirFacts, tag string) (remote.Command, error) {
	c := script.Command("move-back.sh", remote.Change, fileTimeout,
		msg.M("command.move-back", "path", d.Path, "aside", path.Base(AsidePath(d, tag))),
		d.Actual(), AsidePath(d, tag), formatBool(d.MountPoint))
	return detach(c), cmp.Or(h.ValidateDataDir(d.Path), h.ValidateDataDir(d.Actual()), script.CheckTag(tag))
}

// MakeDir creates a directory with the owner, group, mode and SELinux label of o, or applies them to an existing empty
// directory. It refuses a directory that is not empty.
func (h Host) MakeDir(dir string, o Owner) (remote.Command, error) {
	c := script.Command("make-dir.sh", remote.Change, fileTimeout, msg.M("command.make-dir", "path", dir),
		dir, o.User, o.Group, o.Mode, o.SELinux)
	return c, cmp.Or(h.ValidateDataDir(dir), validateOwner(o))
}

// MakeRunDir creates the run directory, readable only by its owner. It refuses if a copy of the database there would
// exhaust the free space on etcd's file system.
func (h Host) MakeRunDir(tag string) (remote.Command, error) {
	dir := h.RunDir(tag)
	c := script.Command("make-run-dir.sh", remote.Change, fileTimeout, msg.M("command.make-run-dir", "path", dir), dir, h.Facts.Data.Actual())
	return c, cmp.Or(script.CheckTag(tag), script.CheckPath(dir))
}

// PutFile writes Streams.Stdin to a new file that only its owner can read. It writes and syncs file.part, verifies its
// size and SHA-256, and renames it. An existing file is left alone if it has the same content, and refused otherwise.
// size (decimal bytes) and sum may be slots.
func (h Host) PutFile(file, size, sum string) (remote.Command, error) {
	c := script.Command("put-file.sh", remote.Change, BulkTimeout, msg.M("command.put-file", "path", file), file, size, sum)
	err := cmp.Or(script.CheckPath(file), script.CheckSHA256(sum))
	if n, parseErr := strconv.ParseInt(size, 10, 64); err == nil && !script.IsSlot(size) && (parseErr != nil || n < 0) {
		err = fmt.Errorf("%q is not a size in bytes", size)
	}
	return c, err
}

// CatFile writes a file to standard output. Set Streams.Stdout for a large file.
func (h Host) CatFile(file string) (remote.Command, error) {
	return remote.Command{
		Argv: []string{"cat", "--", file}, Effect: remote.Read, Timeout: BulkTimeout, Quiet: true,
	}, script.CheckPath(file)
}

// FileSHA256 prints the size and SHA-256 of each file that exists. ParseSums parses the output.
func (h Host) FileSHA256(files ...string) (remote.Command, error) {
	c := script.Command("sums.sh", remote.Read, BulkTimeout, msg.M("command.sums", "path", strings.Join(files, " ")), files...)
	return c, validatePaths(files)
}

// CheckSnapshot checks that a snapshot ends with a hash (size % 512 == 32) and that the hash is correct, which etcdutl
// snapshot status does not. It also prints the file's size and SHA-256. ParseCheckSnapshot parses the output.
func (h Snapshots) CheckSnapshot(file string) (remote.Command, error) {
	c := script.Command("check-snapshot.sh", remote.Read, BulkTimeout, msg.M("command.check-snapshot", "path", file), file)
	return c, script.CheckPath(file)
}

// HashSnapshot is Host.CheckSnapshot without SnapshotCheck.PeerURLs, for which the whole file has to be read once more.
func HashSnapshot(file string) (remote.Command, error) {
	c := script.Command("check-snapshot.sh", remote.Read, BulkTimeout, msg.M("command.check-snapshot", "path", file), file, "no-peers")
	return c, script.CheckPath(file)
}

// Stat describes paths, for the Probe and Verify of a step. For a missing path it describes the file system in which
// the path would be created. ParseStat parses the output.
func (h Host) Stat(paths ...string) (remote.Command, error) {
	c := script.Command("stat.sh", remote.Read, fileTimeout, msg.M("command.stat", "path", strings.Join(paths, " ")), paths...)
	return c, validatePaths(paths)
}

// StatBriefly is Host.Stat without the SELinux label, the mount flag and anything about the file system.
func StatBriefly(paths ...string) (remote.Command, error) {
	c := script.Command("stat.sh", remote.Read, fileTimeout, msg.M("command.stat", "path", strings.Join(paths, " ")), append([]string{"brief"}, paths...)...)
	return c, validatePaths(paths)
}

// ValidateDataDir applies the package's ValidateDataDir to p, and also to p relative to the node's Root.
func (h Host) ValidateDataDir(p string) error {
	if err := ValidateDataDir(p); err != nil {
		return err
	}
	if rest, ok := strings.CutPrefix(p, h.Facts.Root+"/"); ok && h.Facts.Root != "" {
		return ValidateDataDir("/" + rest)
	}
	return nil
}

func validatePaths(paths []string) error {
	if len(paths) == 0 {
		return errors.New("no path")
	}
	for _, p := range paths {
		if err := script.CheckPath(p); err != nil {
			return err
		}
	}
	return nil
}

func validateOwner(o Owner) error {
	for _, name := range []string{o.User, o.Group} {
		if name == "" || strings.HasPrefix(name, "-") || strings.ContainsAny(name, ": /\n") {
			return fmt.Errorf("%q cannot be an owner or group", name)
		}
	}
	if n, err := strconv.ParseUint(o.Mode, 8, 32); err != nil || n > 0o7777 {
		return fmt.Errorf("%q is not an octal mode", o.Mode)
	}
	if strings.ContainsAny(o.SELinux, " \n") {
		return fmt.Errorf("%q is not an SELinux label", o.SELinux)
	}
	return nil
}

func formatBool(b bool) string {
	if b {
		return "1"
	}
	return "0"
}
