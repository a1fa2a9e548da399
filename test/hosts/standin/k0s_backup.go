//go:build e2e && linux

package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// This file follows cmd/backup, cmd/restore and pkg/backup of k0s.

const k0sSnapshot = "etcd-snapshot.db"

func (k *k0s) backup(ctx context.Context) error {
	dir := k.get("save-path")
	if dir != "-" && !exists(dir) {
		return fmt.Errorf("the save-path directory (%s) does not exist", dir)
	}
	if !k.running {
		return fmt.Errorf("unable to detect cluster status %w", errNotRunning)
	}
	work := must(os.MkdirTemp("", "k0s-backup"))
	defer func() { check(os.RemoveAll(work)) }()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	files := []string{filepath.Join(work, k0sSnapshot)}
	if err := saveSnapshot(ctx, clientTLS(k.pair("etcd/ca"), k.pair("apiserver-etcd-client")), files[0]); err != nil {
		return fmt.Errorf("failed to create backup on step `etcd`: %w", err)
	}
	check(filepath.WalkDir(k.path("pki"), func(path string, _ fs.DirEntry, err error) error {
		files = append(files, path)
		return err
	}))
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressor)
	for _, file := range append(files, k.StartupConfigPath) {
		header := must(tar.FileInfoHeader(must(os.Stat(file)), ""))
		if below, ok := strings.CutPrefix(file, k.DataDir+"/"); ok {
			header.Name = below
		}
		check(archive.WriteHeader(header))
		if header.Typeflag == tar.TypeReg {
			must(archive.Write(must(os.ReadFile(file))))
		}
	}
	check(errors.Join(archive.Close(), compressor.Close()))
	if dir == "-" {
		must(os.Stdout.Write(packed.Bytes()))
		return nil
	}
	path := filepath.Join(dir, "k0s_backup_"+time.Now().Format("2006-01-02T15_04_05_000Z")+".tar.gz")
	writeFile(path, packed.Bytes(), 0o644)
	infof("archive %s created successfully", path)
	return nil
}

func (k *k0s) restore() error {
	path := k.flags.Arg(0)
	switch {
	case k.flags.NArg() != 1:
		return fmt.Errorf("accepts 1 arg(s), received %d", k.flags.NArg())
	case k.running:
		fatalf("k0s seems to be running! k0s must be down during the restore operation.")
	case !exists(path):
		return fmt.Errorf("given file %s does not exist", path)
	}
	check(os.MkdirAll(k.DataDir, 0o755))
	work := must(os.MkdirTemp("", "k0s-backup"))
	defer func() { check(os.RemoveAll(work)) }()
	if err := extract(path, work); err != nil {
		return fmt.Errorf("failed to unpack backup archive `%s`: %w", path, err)
	}
	config, err := readK0sConfig(work + "/k0s.yaml")
	if err != nil {
		return fmt.Errorf("failed to parse backed-up configuration file, check the backup archive: %w", err)
	}
	snapshot := filepath.Join(work, k0sSnapshot)
	if !exists(snapshot) {
		return fmt.Errorf("failed to restore on step `etcd`: etcd snapshot not found at %s", snapshot)
	}
	if err := restoreSnapshot(snapshot, k.path("etcd"), must(os.Hostname()), formatURL(config.Spec.Storage.Etcd.PeerAddress, "2380")); err != nil {
		return fmt.Errorf("failed to restore on step `etcd`: %w", err)
	}
	if exists(work + "/pki") {
		check(exec.Command("cp", "-a", work+"/pki", k.DataDir).Run())
	}
	stamp, _, _ := strings.Cut(strings.TrimPrefix(filepath.Base(path), "k0s_backup_"), ".")
	out, text := cmp.Or(k.get("config-out"), "k0s_"+stamp+".yaml"), must(os.ReadFile(work+"/k0s.yaml"))
	if out == "-" {
		must(os.Stdout.Write(text))
		return nil
	}
	infof("restoring from `%s/k0s.yaml` to `%s`", work, out)
	return os.WriteFile(out, text, 0o600)
}

// extract is as strict as internal/pkg/archive of k0s: gzip only, no entry for the root, a directory before its
// files, and no links.
func extract(path, dir string) error {
	unpacked, err := gzip.NewReader(bytes.NewReader(must(os.ReadFile(path))))
	if err != nil {
		return fmt.Errorf("opening: %w", err)
	}
	for archive := tar.NewReader(unpacked); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading: %w", err)
		}
		switch target := filepath.Join(dir, header.Name); {
		case !strings.HasPrefix(target, dir+"/"):
			err = fmt.Errorf("%s: illegal file path", header.Name)
		case header.Typeflag == tar.TypeDir:
			err = os.Mkdir(target, header.FileInfo().Mode())
		case header.Typeflag == tar.TypeReg:
			err = os.WriteFile(target, must(io.ReadAll(archive)), header.FileInfo().Mode())
		}
		if err != nil {
			return err
		}
	}
}
