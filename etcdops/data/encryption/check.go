package encryption

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/novatui/novatui/internal/lists"
)

// Cause is why an API server cannot read a group, or why that is unknown.
type Cause string

// The causes.
const (
	// KeyMissing means that the resource has no key of that provider and name.
	KeyMissing Cause = "missing"
	// KeyDiffers means that the keys of that name do not decrypt the sample.
	KeyDiffers Cause = "different"
	// KeyShadowed means that another aescbc key of the same name precedes the right one. The API server takes the first
	// that yields valid padding, which the wrong one does for one object in 256.
	KeyShadowed Cause = "shadowed"
	// NotChecked is a key in a KMS, or a group without a sample.
	NotChecked Cause = "not-checked"
)

// Problem is a group that a configuration is not known to read.
type Problem struct {
	Group
	Cause Cause `json:"cause"`
}

// Result is what one configuration does with the samples.
type Result struct {
	Location
	// SHA256 is that of the file, so that a plan installs the very one that was tried.
	SHA256   string    `json:"sha256,omitempty"`
	Problems []Problem `json:"problems,omitempty"`
	// Error is why the file was not tried. If it is Invalid or Absent, an API server could not use it either.
	Error   string `json:"error,omitempty"`
	Invalid bool   `json:"invalid,omitempty"`
	Absent  bool   `json:"absent,omitempty"`
}

// Fails reports whether an API server with this configuration is known not to read some objects.
func (r Result) Fails() bool {
	return r.Invalid || r.Absent || slices.ContainsFunc(r.Problems, func(p Problem) bool { return p.Cause != NotChecked })
}

// HasKey reports whether the configuration decrypted every sample of a key.
func (r Result) HasKey(id KeyID) bool {
	return r.Error == "" && id.isLocal() && !slices.ContainsFunc(r.Problems, func(p Problem) bool { return p.Key == id })
}

// Check is whether the API servers can read the data of a restore. Plans store it: it has no key and no value.
type Check struct {
	// Keys are those that the data is encrypted with.
	Keys []KeyID `json:"keys,omitempty"`
	// Nodes has each API server whose flags are known. One without a configuration has no Path. It is not nil once
	// the data was read.
	Nodes []Result `json:"nodes,omitzero"`
	// Backups are other configurations with one of Keys. They are searched only if no node has all keys.
	Backups []Result `json:"backups,omitempty"`
	// Error is why the data could not be read.
	Error string `json:"error,omitempty"`
}

// Done reports whether the data was read.
func (c Check) Done() bool { return c.Nodes != nil }

// Fails reports whether an API server is known not to read some objects.
func (c Check) Fails() bool { return slices.ContainsFunc(c.Nodes, Result.Fails) }

// FindReplacement returns a configuration with which all of the data can be read, a node's rather than a backup's.
func (c Check) FindReplacement() (Result, bool) {
	return lists.Find(slices.Concat(c.Nodes, c.Backups), func(r Result) bool { return !r.Fails() && slices.ContainsFunc(c.Keys, r.HasKey) })
}

// FindKey returns a configuration that has a key.
func (c Check) FindKey(id KeyID) (Result, bool) {
	return lists.Find(slices.Concat(c.Nodes, c.Backups), func(r Result) bool { return r.HasKey(id) })
}

// ListKeys returns the keys that samples are encrypted with.
func ListKeys(samples []Sample) []KeyID {
	var keys []KeyID
	for _, s := range samples {
		if s.Key.Provider != Identity && !slices.Contains(keys, s.Key) {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// ListProblems returns the groups that an API server with this configuration is not known to read.
func (c Config) ListProblems(samples []Sample) []Problem {
	var problems []Problem
	for _, s := range samples {
		if cause := c.trySample(s); cause != "" {
			problems = append(problems, Problem{s.Group, cause})
		}
	}
	return problems
}

func (c Config) trySample(s Sample) (cause Cause) {
	keys := c.findKeys(s.Resource, s.Key)
	switch {
	case s.Key == KeyID{}:
		return NotChecked
	case len(keys) == 0:
		return KeyMissing
	case s.Key.Provider == Identity:
		return ""
	case len(s.Values) == 0:
		return NotChecked
	}
	for _, etcdKey := range slices.Sorted(maps.Keys(s.Values)) {
		stored := s.Values[etcdKey]
		if !slices.ContainsFunc(keys, func(k key) bool { _, named := k.cutPrefix(stored); return named }) {
			return KeyMissing
		}
		at := slices.IndexFunc(keys, func(k key) bool {
			_, ok := k.decrypt(etcdKey, stored)
			return ok
		})
		if at < 0 {
			return KeyDiffers
		}
		preceded := slices.ContainsFunc(keys[:at], func(k key) bool { return k.KeyID == keys[at].KeyID })
		if preceded && s.Key.Provider == AESCBC && s.Resource != "" { // without a resource the keys have no order
			cause = KeyShadowed
		}
	}
	return cause
}

// CheckFile tries the configuration of an API server on this machine.
func CheckFile(path string, samples []Sample) Result {
	config, err := readConfig(path)
	if err != nil {
		return Result{Location: Location{Path: path}, Error: err.Error(), Invalid: errors.Is(err, ErrInvalid), Absent: errors.Is(err, fs.ErrNotExist)}
	}
	return Result{Location: Location{Path: path}, SHA256: config.sum, Problems: config.ListProblems(samples)}
}

// maxBackups bounds what FindBackups returns: a directory may have a year of nightly backups.
const maxBackups = 10

// FindBackups returns configurations that have a key of the samples. It stops at one that reads all of them.
func FindBackups(ctx context.Context, places Places, samples []Sample) []Result {
	var found []Result
	keys := ListKeys(samples)
	for location, config := range places.Search(ctx) {
		r := Result{Location: location, SHA256: config.sum, Problems: config.ListProblems(samples)}
		isNew := func(id KeyID) bool {
			_, known := Check{Backups: found}.FindKey(id)
			return r.HasKey(id) && !known
		}
		if !r.Fails() && slices.ContainsFunc(keys, r.HasKey) {
			return append(found, r)
		}
		if len(found) < maxBackups && slices.ContainsFunc(keys, isNew) {
			found = append(found, r)
		}
	}
	return found
}
