package etcddb

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"
)

// sums computes the checksums of a database while it passes. What etcd appends to a snapshot is the
// sha256 of all that comes before, so the last bytes are held back.
type sums struct {
	hash.Hash
	last []byte
	size int64
}

func newSums() *sums { return &sums{Hash: sha256.New()} }

// Write implements io.Writer.
func (s *sums) Write(p []byte) (int, error) {
	s.size += int64(len(p))
	n := len(p)
	if n >= sha256.Size {
		_, _ = s.Hash.Write(s.last)
		s.last = s.last[:0]
		_, _ = s.Hash.Write(p[:n-sha256.Size])
		p = p[n-sha256.Size:]
	}
	s.last = append(s.last, p...)
	if over := len(s.last) - sha256.Size; over > 0 {
		_, _ = s.Hash.Write(s.last[:over])
		s.last = append(s.last[:0], s.last[over:]...)
	}
	return n, nil
}

// end gives the sha256 of all, and that which etcd appended where it is right. A database has whole
// blocks of 512 bytes. Nothing can be written afterwards.
func (s *sums) end() (whole, etcd string, found Hash) {
	inner := hex.EncodeToString(s.Sum(nil))
	_, _ = s.Hash.Write(s.last)
	whole, found = hex.EncodeToString(s.Sum(nil)), HashMissing
	if s.size%512 == sha256.Size && s.size > 512 {
		if found = HashBad; inner == hex.EncodeToString(s.last) {
			return whole, inner, HashOK
		}
	}
	return whole, "", found
}
