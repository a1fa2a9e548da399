// Package vaultsnapshot checks a raft snapshot of StarVault, Vault or OpenBao without a server: its checksums, and
// whether unseal shares open it. It decrypts none of the stored secrets.
package vaultsnapshot

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/flate"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// The files in a snapshot, in the order in which a server writes them.
const (
	metaFile   = "meta.json"
	stateFile  = "state.bin"
	sumsFile   = "SHA256SUMS"
	sealedFile = "SHA256SUMS.sealed"
)

// maxSmallFile bounds the files other than stateFile, which are held in memory.
const maxSmallFile = 1 << 20

// ErrOtherFormat is the error of Read for a file that does not begin as a raft snapshot does.
var ErrOtherFormat = errors.New("not a StarVault snapshot")

// Problem is why a snapshot cannot be restored.
type Problem string

// The problems of a snapshot.
const (
	Truncated Problem = "truncated"
	Corrupt   Problem = "corrupt"
	// Incomplete lacks the sealed checksums, as when the server could not use its seal while it wrote the file.
	Incomplete Problem = "incomplete"
	// TooLarge exceeds the limit of Read, so its condition is unknown.
	TooLarge Problem = "too-large"
)

// Snapshot is what a file says about itself.
type Snapshot struct {
	// Problem is empty if the checksums match.
	Problem Problem `json:"problem,omitempty"`
	// Detail is what Corrupt is based on.
	Detail  string   `json:"detail,omitempty"`
	Index   uint64   `json:"raft_index"`
	Term    uint64   `json:"raft_term"`
	Members []Member `json:"members,omitempty"`
	// Seal is zero if the data has a form that is not known here.
	Seal Seal `json:"seal,omitzero"`

	sums, sealedSums []byte
	cluster          string
}

// Member is a server of the raft cluster.
type Member struct {
	ID string `json:"id"`
	// Address is that of the cluster port, not of the API.
	Address string `json:"address"`
}

// Seal says how the snapshot is unsealed.
type Seal struct {
	// Type is "shamir", or the name of an auto-unseal mechanism.
	Type      string `json:"type"`
	Shares    int    `json:"shares"`
	Threshold int    `json:"threshold"`
}

// UsesShares reports whether unseal shares are known to be what opens the snapshot.
func (s Seal) UsesShares() bool { return s.Type == "shamir" && s.Threshold > 0 }

// Read reads a snapshot to its end, but at most limit bytes of it unpacked. A flaw of the file is the snapshot's
// Problem; the error is ErrOtherFormat, or that of r or ctx.
func Read(ctx context.Context, r io.Reader, limit int64) (Snapshot, error) {
	source := &sourceReader{ctx: ctx, r: r}
	s, err := readArchive(source, limit)
	var flaw flawError
	var undecodable flate.CorruptInputError
	switch {
	case source.err != nil:
		return Snapshot{}, source.err
	case errors.Is(err, ErrOtherFormat), err == nil:
		return s, err
	case errors.As(err, &flaw):
		s.Problem = Problem(flaw)
	case errors.Is(err, io.ErrUnexpectedEOF):
		s.Problem = Truncated
	case errors.As(err, &undecodable):
		s.Problem, s.Detail = Corrupt, "gzip: invalid data"
	default:
		s.Problem, s.Detail = Corrupt, err.Error()
	}
	return s, nil
}

// flawError is a Problem that needs no detail.
type flawError Problem

// Error implements error.
func (e flawError) Error() string { return string(e) }

// sourceReader tells a failure to read the file from a flaw in it.
type sourceReader struct {
	ctx context.Context
	r   io.Reader
	err error
}

// Read implements io.Reader.
func (s *sourceReader) Read(p []byte) (int, error) {
	if s.err = s.ctx.Err(); s.err != nil {
		return 0, s.err
	}
	n, err := s.r.Read(p)
	if !errors.Is(err, io.EOF) {
		s.err = err
	}
	return n, err
}

func readArchive(r io.Reader, limit int64) (Snapshot, error) {
	unzipped, err := backupfile.NewGzipReader(r)
	if err != nil {
		return Snapshot{}, ErrOtherFormat
	}
	limited := &io.LimitedReader{R: unzipped, N: limit + 1}
	archive := tar.NewReader(limited)
	s, meta, err := readMeta(archive)
	if err != nil {
		return s, err
	}
	stateSum, err := s.readFiles(archive)
	if err == nil { // gzip's own checksum follows the end of the archive.
		_, err = io.Copy(io.Discard, limited)
	}
	switch {
	case limited.N == 0:
		return s, flawError(TooLarge)
	case err != nil:
		return s, err
	}
	metaSum := sha256.Sum256(meta)
	return s, s.checkSums(metaSum[:], stateSum)
}

// readMeta reads the first file, by which a snapshot is recognised even if its end is missing.
func readMeta(archive *tar.Reader) (Snapshot, []byte, error) {
	header, err := archive.Next()
	if err != nil || header.Name != metaFile {
		return Snapshot{}, nil, ErrOtherFormat
	}
	content, err := readSmallFile(archive)
	var meta struct {
		Index, Term   uint64
		Configuration *struct{ Servers []Member }
	}
	if err != nil || json.Unmarshal(content, &meta) != nil || meta.Configuration == nil {
		return Snapshot{}, nil, ErrOtherFormat
	}
	return Snapshot{Index: meta.Index, Term: meta.Term, Members: meta.Configuration.Servers}, content, nil
}

// readFiles reads the files after metaFile, and returns the checksum of stateFile.
func (s *Snapshot) readFiles(archive *tar.Reader) (stateSum []byte, err error) {
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return stateSum, nil
		case err != nil:
			return nil, fmt.Errorf("reading the archive: %w", err)
		case header.Name == stateFile && stateSum == nil:
			sum := sha256.New()
			state := bufio.NewReader(io.TeeReader(archive, sum))
			s.scanState(state)
			_, err = io.Copy(io.Discard, state) // tar repeats an error that scanState has met.
			stateSum = sum.Sum(nil)
		case header.Name == sumsFile && s.sums == nil:
			s.sums, err = readSmallFile(archive)
		case header.Name == sealedFile && s.sealedSums == nil:
			s.sealedSums, err = readSmallFile(archive)
		default: // A server refuses it too.
			err = fmt.Errorf("unexpected file %.60q", header.Name)
		}
		if err != nil {
			return nil, err
		}
	}
}

func readSmallFile(r io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(r, maxSmallFile+1))
	if len(content) > maxSmallFile {
		return nil, flawError(TooLarge)
	}
	return content, err
}

func (s Snapshot) checkSums(metaSum, stateSum []byte) error {
	if stateSum == nil || s.sums == nil {
		return flawError(Truncated)
	}
	lines := bytes.Split(s.sums, []byte("\n"))
	for _, file := range []struct {
		name string
		sum  []byte
	}{{metaFile, metaSum}, {stateFile, stateSum}} {
		want := fmt.Appendf(nil, "%x  %s", file.sum, file.name)
		if !slices.ContainsFunc(lines, func(line []byte) bool { return bytes.Equal(line, want) }) {
			return fmt.Errorf("%s does not match %s", file.name, sumsFile)
		}
	}
	if len(s.sealedSums) == 0 {
		return flawError(Incomplete)
	}
	return nil
}
