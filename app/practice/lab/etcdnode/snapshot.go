package etcdnode

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"time"
)

// SnapshotName names a snapshot as the vendor's backup does.
func SnapshotName(taken time.Time) string {
	return "etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_" + taken.Format("2006-01-02_150405") + ".db"
}

// PackSnapshot writes the .tar.gz in which the vendor keeps a snapshot: one file,
// opt/backup/NAME, of size bytes, which are read from db.
func PackSnapshot(to io.Writer, name string, taken time.Time, db io.Reader, size int64) error {
	zip, err := gzip.NewWriterLevel(to, gzip.BestSpeed)
	if err != nil {
		return err
	}
	pack := tar.NewWriter(zip)
	header := &tar.Header{
		Typeflag: tar.TypeReg, Name: "opt/backup/" + name, Size: size, Mode: 0o600, ModTime: taken,
		Uname: "root", Gname: "root",
	}
	if err := pack.WriteHeader(header); err != nil {
		return err
	}
	if _, err := io.Copy(pack, db); err != nil {
		return err
	}
	if err := pack.Close(); err != nil {
		return err
	}
	return zip.Close()
}
