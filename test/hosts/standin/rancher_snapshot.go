//go:build e2e && linux

package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"
)

// This file follows pkg/etcd/snapshot.go and pkg/cli/etcdsnapshot of k3s. The running server does the work.

type snapshotRequest struct {
	Save, Compress bool
	Name, Dir      string
}

type snapshotFile struct {
	Path    string
	Size    int64
	Created time.Time
}

func (r *rancher) runSnapshotCommand(ctx context.Context, verb string) error {
	if verb != "save" && verb != "ls" && verb != "list" {
		return fmt.Errorf("no help topic for '%s'", verb)
	}
	token := r.get("etcd-token")
	if token == "" {
		token = string(bytes.TrimSpace(must(os.ReadFile(r.path("server/token")))))
	}
	supervisor, err := dialSupervisor(ctx, cmp.Or(r.get("etcd-server"), formatURL("127.0.0.1", r.supervisorPort())), token)
	if err != nil {
		return err
	}
	request := snapshotRequest{Save: verb == "save", Compress: r.isOn("etcd-snapshot-compress"), Name: cmp.Or(r.get("name"), "on-demand"), Dir: r.get("etcd-snapshot-dir")}
	var files []snapshotFile
	if err := supervisor.call(ctx, http.MethodPost, "/db/snapshot", request, &files); err != nil {
		return fmt.Errorf("see server log for details: %w", err)
	}
	if request.Save {
		infof("Snapshot %s saved.", filepath.Base(files[0].Path))
		return nil
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 1, ' ', 0)
	fmt.Fprint(table, "Name\tLocation\tSize\tCreated\n")
	for _, file := range files {
		fmt.Fprintf(table, "%s\tfile://%s\t%d\t%s\n", filepath.Base(file.Path), file.Path, file.Size, file.Created.Format(time.RFC3339))
	}
	check(table.Flush())
	return nil
}

func (s *server) serveSnapshots(r *http.Request) (files []snapshotFile, err error) {
	var request snapshotRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return nil, err
	}
	dir := cmp.Or(request.Dir, s.get("etcd-snapshot-dir"))
	if dir == "" { // only the default one is created
		dir = s.path("server/db/snapshots")
		check(os.MkdirAll(dir, 0o700))
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("failed to get etcd-snapshot-dir: %w", err)
	}
	if !request.Save {
		for _, entry := range entries {
			info := must(entry.Info())
			files = append(files, snapshotFile{filepath.Join(dir, entry.Name()), info.Size(), info.ModTime()})
		}
		return files, nil
	}
	path := filepath.Join(dir, fmt.Sprintf("%s-%s-%d", request.Name, s.node, time.Now().Unix()))
	infof("Saving etcd snapshot to %s", path)
	if err := saveSnapshot(r.Context(), s.etcdTLS(), path); err != nil {
		return nil, err
	}
	if request.Compress || s.isOn("etcd-snapshot-compress") {
		path = zipSnapshot(path)
	}
	return []snapshotFile{{Path: path}}, nil
}

// zipSnapshot replaces a snapshot by an archive, and returns its path.
func zipSnapshot(path string) string {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	header := must(zip.FileInfoHeader(must(os.Stat(path))))
	header.Method = zip.Deflate
	must(must(archive.CreateHeader(header)).Write(must(os.ReadFile(path))))
	check(archive.Close())
	writeFile(path+".zip", packed.Bytes(), 0o644)
	check(os.Remove(path))
	return path + ".zip"
}

// unzipSnapshot unpacks into the working directory, and returns the last file.
func unzipSnapshot(path string) (last string, err error) {
	infof("Decompressing etcd snapshot file: %s", path)
	archive, err := zip.OpenReader(path)
	if err != nil {
		return "", err //nolint:wrapcheck // the vendors show these words
	}
	defer func() { _ = archive.Close() }()
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			return "", err
		}
		last = filepath.Base(file.Name)
		writeFile(last, content, 0o600)
	}
	return last, nil
}
