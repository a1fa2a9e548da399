package etcdops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Pair is what belongs to a snapshot that OpenShift's script has saved: an archive of the same time, with the
// manifests and the encryption keys of the control plane. It is zero for any other snapshot.
type Pair struct {
	// Snapshots are those of the folder, where a folder was named.
	Snapshots []string `json:"snapshots,omitempty"`
	// Archive is where it has to lie. Without SHA256 it does not.
	Archive string `json:"archive,omitempty"`
	SHA256  string `json:"sha256,omitempty"`
	// Whole: it can be read, and has all four manifests.
	Whole bool `json:"whole,omitempty"`
	// Doubt: others than root could have written it.
	Doubt  bool     `json:"doubt,omitempty"`
	Images []string `json:"images,omitempty"`
	// Key names the key with which Secrets were written then.
	Key string `json:"key,omitempty"`
}

// Flaw says that the archive is missing or broken. It is zero where it is whole, or where none belongs to the snapshot.
func (p Pair) Flaw() msg.Msg {
	switch {
	case p.Archive == "" || p.Whole:
		return msg.Msg{}
	case p.SHA256 == "":
		return msg.M("guard.one-pair.missing", "path", p.Archive)
	}
	return msg.M("guard.one-pair.broken", "path", p.Archive)
}

// ShowPair asks what belongs to a snapshot, or to the one in a folder; ParsePair reads the answer.
func (h Host) ShowPair(file string) (remote.Command, error) {
	c := script.Command("pair.sh", remote.Read, 3*time.Minute, msg.M("command.pair", "path", file), h.Facts.Root, file)
	return c, script.CheckPath(file)
}

// ParsePair reads the answer of ShowPair.
func ParsePair(out []byte) Pair {
	v := script.Answer(out)
	p := Pair{Snapshots: slices.DeleteFunc(allSaid(out, "snapshot"), func(file string) bool { return script.CheckPath(file) != nil })}
	if script.CheckPath(v["archive"]) != nil {
		return p
	}
	p.Archive = v["archive"]
	if script.CheckSHA256(v["sha256"]) == nil {
		p.SHA256, p.Whole, p.Doubt = v["sha256"], v["whole"] != "", v["doubt"] != ""
		p.Images, p.Key = allSaid(out, "image"), clip(remote.Clean(v["key"]))
	}
	return p
}

// FindPair looks what belongs to a snapshot on a master of OpenShift. Of a folder it gives the last snapshot in it.
func (h Host) FindPair(ctx context.Context, conn remote.Conn, file string) (snapshot string, p Pair, err error) {
	if !h.Facts.Platform.Traits().Operated {
		return file, Pair{}, nil
	}
	c, err := h.ShowPair(file)
	if err != nil {
		return file, Pair{}, fmt.Errorf("looking beside %s: %w", file, err)
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	res, err := conn.Run(ctx, c, remote.Streams{})
	if err = cmp.Or(err, res.Check(h.Facts.Node, c)); err != nil {
		return file, Pair{}, fmt.Errorf("looking beside %s: %w", file, err)
	}
	if p = ParsePair(res.Stdout); len(p.Snapshots) > 0 {
		file = slices.Max(p.Snapshots)
	}
	return file, p, nil
}
