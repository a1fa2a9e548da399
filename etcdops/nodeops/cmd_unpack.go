package nodeops

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Packed describes a compressed or archived snapshot.
type Packed struct {
	Path string
	// Member is set if the archive at Path holds several databases. SHA256 selects one of them.
	Member string
	// Arrives is set if the file is streamed from another node to standard input (Streams.Stdin).
	Arrives bool
	// Packing is Plain in plans of earlier versions, which supported only .tar.gz and used the node's own tools.
	Packing   etcddb.Packing
	SizeBytes int64
	// MaxBytes limits the size of the database. SHA256 is its expected checksum, or empty for a mere inspection.
	MaxBytes int64
	SHA256   string
}

// compressionSuffix maps a file name suffix to its format and to the command that unpacks it. Suffixes are used only if
// the agent cannot read the content.
type compressionSuffix struct {
	end     string
	packing etcddb.Packing
	command string
}

var compressionSuffixes = []compressionSuffix{
	{".tar.gz", etcddb.Tar, "tar -xf"}, {".tgz", etcddb.Tar, "tar -xf"}, {".tar", "tar", "tar -xf"},
	{".tar.zst", "tar.zst", "tar -xf"}, {".tar.xz", "tar.xz", "tar -xf"}, {".tar.bz2", "tar.bz2", "tar -xf"},
	{".gz", etcddb.Gzip, "gzip -dk"}, {".zst", etcddb.Zstd, "zstd -d"}, {".xz", "xz", "xz -dk"}, {".bz2", "bz2", "bzip2 -dk"},
	{".lz4", "lz4", "lz4 -d"}, {".zlib", "zlib", "pigz -dzk -S .zlib"}, {".zip", etcddb.Zip, "unzip"},
}

// detectCompression returns the format that a file's suffix indicates, and the name without that suffix.
func detectCompression(file string) (packing etcddb.Packing, without string) {
	for _, p := range compressionSuffixes {
		if name, ok := strings.CutSuffix(file, p.end); ok {
			return p.packing, name
		}
	}
	return etcddb.Plain, file
}

// IsArchive reports whether p has the suffix of a compressed file or an archive.
func IsArchive(p string) bool {
	packing, _ := detectCompression(p)
	return packing != etcddb.Plain
}

// Unpack extracts the database from p and renames it to dest once it is complete. Names in an archive never determine
// where it writes, and it writes at most MaxBytes. An existing dest is left alone if it matches SHA256, and otherwise
// renamed to ….failed-N.
//
// Unpack uses the agent if the node can run it (ToolVersions.Own). Otherwise it uses gzip and tar, and for other
// formats returns an error with the manual command. Neither way verifies the result, so set Restore.Sum.
func (h Snapshots) Unpack(p Packed, dest string) (remote.Command, error) {
	err := cmp.Or(script.CheckPath(dest), p.validate())
	own, from := h.Facts.Versions.Own, p.Path
	if p.Arrives {
		from = "-"
	}
	if p.Packing != etcddb.Plain && own.Path != "" && p.SHA256 != "" {
		request := &protocol.Unpack{File: from, Delivery: etcddb.Delivery{Dest: dest, Max: p.MaxBytes, SHA256: p.SHA256}}
		if p.Arrives {
			request.StdinBytes = p.SizeBytes
		}
		argv := append([]string{own.Path, protocol.Prefix}, protocol.Encode(request, protocol.Options{})...)
		return p.describeUnpack(remote.Command{Argv: argv, Effect: remote.Change, Timeout: BulkTimeout}, dest), err
	}
	args := []string{from, dest, strconv.FormatInt(p.MaxBytes, 10), p.SHA256}
	switch p.Packing {
	case etcddb.Gzip:
		args = append(args, "gz")
	case etcddb.Plain, etcddb.Tar:
		if p.Member != "" { // the script would join all files of the archive
			err = cmp.Or(err, p.explainManualUnpack(own.Why))
		}
	default:
		err = cmp.Or(err, p.explainManualUnpack(own.Why))
	}
	return p.describeUnpack(script.Command("unpack.sh", remote.Change, BulkTimeout, msg.Msg{}, args...), dest), err
}

// describeUnpack sets the summary of c, and detaches c unless it reads from the connection.
func (p Packed) describeUnpack(c remote.Command, dest string) remote.Command {
	if p.Arrives {
		return c.Named(msg.M("command.unpack-received", "path", dest))
	}
	return detach(c.Named(msg.M("command.unpack", "path", p.Path)))
}

func (p Packed) validate() error {
	switch {
	case p.MaxBytes <= 0:
		return errors.New("no size limit for unpacking")
	case p.SHA256 != "":
		return cmp.Or(script.CheckPath(p.Path), script.CheckSHA256(p.SHA256))
	case p.Arrives:
		return errors.New("the upload could not be verified")
	}
	return script.CheckPath(p.Path)
}

// explainManualUnpack returns the error for a file that the node cannot unpack, with the command to do it manually.
func (p Packed) explainManualUnpack(why msg.Msg) error {
	// The outermost layer comes off first.
	layer := compressionSuffixes[max(0, slices.IndexFunc(compressionSuffixes, func(by compressionSuffix) bool { return strings.HasSuffix("."+string(p.Packing), by.end) }))]
	command := layer.command + " " + remote.Quote(p.Path)
	switch dir := remote.Quote(path.Dir(p.Path)); layer.command {
	case "unzip":
		command = "unzip -d " + dir + " " + remote.Quote(p.Path)
	case "tar -xf":
		command += " -C " + dir
	}
	if why.Zero() {
		why = msg.M("tool.own-unasked")
	}
	return toolError{msg.Error{Msg: msg.M("tool.unpacks", "path", p.Path, "command", command, "own", why)}}
}

// PlainPath returns the path of a snapshot's .db file: file itself or, for an archive, a path in the run directory.
func (h Snapshots) PlainPath(file, tag string) string {
	packing, name := detectCompression(path.Base(file))
	if packing == etcddb.Plain {
		return file
	}
	return path.Join(h.RunDir(tag), strings.TrimSuffix(name, ".db")+".db")
}
