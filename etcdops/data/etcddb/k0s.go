package etcddb

import (
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// The names in an archive of `k0s backup` (k0sproject/k0s, pkg/backup: etcd_unix.go and manager_unix.go).
const (
	K0sSnapshotName = "etcd-snapshot.db"
	K0sConfigName   = "k0s.yaml"
)

// k0sRequired are the files beside the snapshot without which `k0s restore` fails, or succeeds and leaves k0s to make
// new CAs and keys that no worker and no service account token fits.
var k0sRequired = []string{K0sConfigName, "pki/ca.crt", "pki/ca.key", "pki/sa.key", "pki/etcd/ca.crt", "pki/etcd/ca.key"}

const (
	maxK0sConfigBytes = 1 << 20
	maxHostBytes      = 253
)

// K0sArchive describes what an archive of `k0s backup` has beside the snapshot.
type K0sArchive struct {
	// Missing lists the required files that it lacks. An unreadable k0s.yaml counts as missing.
	Missing []string `json:"missing,omitempty"`
	// PeerAddress is spec.storage.etcd.peerAddress of its k0s.yaml, which the restored member gets. If it is empty, k0s
	// takes the first public address of the restoring node.
	PeerAddress string `json:"peer_address,omitempty"`
}

// Complete reports whether `k0s restore` can bring the cluster back from the archive. It is false for nil.
func (a *K0sArchive) Complete() bool { return a != nil && len(a.Missing) == 0 }

// k0sSigns collects a K0sArchive from the entries of a tar archive.
type k0sSigns struct {
	names       []string // of k0sRequired
	peerAddress string
}

// claim implements backupfile.Options.Claim.
func (s *k0sSigns) claim(e backupfile.Entry) bool {
	switch {
	case e.Packing != string(Tar): // k0s reads no other form
		return false
	case strings.HasPrefix(e.Name, "images/") && len(s.names) > 0:
		return true // the layers of an airgap bundle have more entries than the limit allows
	case !slices.Contains(k0sRequired, e.Name):
		return false
	case e.Name == K0sConfigName && !s.readConfig(e):
		return true
	}
	s.names = append(s.names, e.Name)
	return true
}

func (s *k0sSigns) readConfig(r io.Reader) (ok bool) {
	var config struct {
		Spec struct {
			Storage struct {
				Etcd struct {
					PeerAddress string `yaml:"peerAddress"`
				}
			}
		}
	}
	text, err := io.ReadAll(io.LimitReader(r, maxK0sConfigBytes+1))
	if err != nil || len(text) > maxK0sConfigBytes || yaml.Unmarshal(text, &config) != nil {
		return false
	}
	address := config.Spec.Storage.Etcd.PeerAddress
	s.peerAddress = address[:min(len(address), maxHostBytes)]
	return true
}

// describe returns the archive around a database, or nil if that is not the snapshot of a k0s backup.
func (s *k0sSigns) describe(db Copy) *K0sArchive {
	if db.Member != K0sSnapshotName || db.Packing != Tar || len(s.names) == 0 {
		return nil
	}
	a := &K0sArchive{PeerAddress: s.peerAddress}
	for _, name := range k0sRequired {
		if !slices.Contains(s.names, name) {
			a.Missing = append(a.Missing, name)
		}
	}
	return a
}
