package session

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// putTarget returns the path on a node that Put writes a file to.
func putTarget(h etcdops.Host, file, path string) string {
	if path != "" {
		return path
	}
	return h.Path(filepath.Join(h.Config.SnapshotDirs[0], filepath.Base(file)))
}

// CheckPut reports, before a file is downloaded, that Put would refuse its target. An existing file of the same size
// passes: Put accepts identical content, and only the download can show that.
func (s *Session) CheckPut(ctx context.Context, name string, size int64, node, path string) error {
	h, err := s.Host(ctx, node)
	if err != nil {
		return err
	}
	path = putTarget(h, name, path)
	command, err := h.Stat(path, filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("checking %s on %s: %w", path, node, err)
	}
	conn, err := s.Conn(ctx, node)
	if err != nil {
		return err
	}
	result, err := conn.Run(ctx, command, remote.Streams{})
	if err == nil {
		err = result.Check(node, command)
	}
	var stats map[string]etcdops.PathStat
	if err == nil {
		stats, err = etcdops.ParseStat(result.Stdout)
	}
	switch file := stats[path]; {
	case err != nil:
		return fmt.Errorf("checking %s on %s: %w", path, node, err)
	case file.Exists() && (file.Kind != "file" || file.SizeBytes != size):
		return msg.Error{Msg: msg.M("copies.there", "path", nodepath.Join(node, path))}
	case !stats[filepath.Dir(path)].Exists():
		return msg.Error{Msg: msg.M("fetch.no-folder", "path", nodepath.Join(node, filepath.Dir(path)))}
	}
	return nil
}
