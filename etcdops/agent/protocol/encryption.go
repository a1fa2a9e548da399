package protocol

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/pflag"

	"github.com/novatui/novatui/etcdops/data/encryption"
)

// These requests bring stored values to the keys, so that no key leaves its node.

// maxInputBytes allows for all values of a Select, in base64.
const maxInputBytes = 400 << 20

// InputQuery is a Query that reads an I from standard input.
type InputQuery[I, R any] interface {
	Query[R]
	EncodeInput(input I) ([]byte, error)
}

// jsonInput gives a request its standard input, an I in JSON.
type jsonInput[I any] struct{}

// EncodeInput returns the agent's standard input.
func (jsonInput[I]) EncodeInput(input I) ([]byte, error) { return json.Marshal(input) }

// ReadInput reads what EncodeInput returned.
func (jsonInput[I]) ReadInput(r io.Reader) (input I, err error) {
	if err := json.NewDecoder(io.LimitReader(r, maxInputBytes)).Decode(&input); err != nil {
		return input, fmt.Errorf("reading the request's input: %w", err)
	}
	return input, nil
}

// Sample reads a few values for each encryption key that a file needs.
type Sample struct {
	Target
	jsonResponse[[]encryption.Sample]
}

func (r *Sample) declare(flags *pflag.FlagSet) (string, []*string) { return "sample", r.bind(flags) }

// CheckKeys tries the API server's encryption configuration on samples.
type CheckKeys struct {
	File string
	jsonInput[[]encryption.Sample]
	jsonResponse[encryption.Result]
}

func (r *CheckKeys) declare(*pflag.FlagSet) (string, []*string) {
	return "check-keys", []*string{&r.File}
}

// FindKeys searches for encryption configurations that decrypt samples.
type FindKeys struct {
	encryption.Places
	jsonInput[[]encryption.Sample]
	jsonResponse[[]encryption.Result]
}

func (r *FindKeys) declare(flags *pflag.FlagSet) (string, []*string) {
	return "find-keys", bindPlaces(flags, &r.Places)
}

// Decrypt returns the plaintext of those values for which it finds a key.
type Decrypt struct {
	encryption.Places
	jsonInput[encryption.Values]
	jsonResponse[encryption.Values]
}

func (r *Decrypt) declare(flags *pflag.FlagSet) (string, []*string) {
	return "decrypt", bindPlaces(flags, &r.Places)
}

func bindPlaces(flags *pflag.FlagSet, p *encryption.Places) []*string {
	flags.StringArrayVar(&p.Files, "file", p.Files, "")
	flags.StringVar(&p.Snapshot, "snapshot", p.Snapshot, "")
	flags.StringArrayVar(&p.Dirs, "dir", p.Dirs, "")
	return nil
}
