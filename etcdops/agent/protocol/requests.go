package protocol

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/pflag"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/mirrorpod"
)

func listRequests() []Request {
	return []Request{&Ready{}, &Search{}, &Index{}, &Inspect{}, &Select{}, &Usage{}, &Unpack{}, &Sample{}, &CheckKeys{}, &FindKeys{}, &Decrypt{}, &Members{}, &MirrorPods{}}
}

// jsonResponse gives a request its response, an R in JSON.
type jsonResponse[R any] struct{}

// WriteResponse writes the response.
func (jsonResponse[R]) WriteResponse(w io.Writer, response R) error {
	if err := json.NewEncoder(w).Encode(response); err != nil {
		return fmt.Errorf("writing the response: %w", err)
	}
	return nil
}

// ReadResponse implements Query.
func (jsonResponse[R]) ReadResponse(output []byte) (response R, err error) {
	if err := json.Unmarshal(output, &response); err != nil {
		return response, fmt.Errorf("reading the agent's response: %w", err)
	}
	return response, nil
}

func writeLine(w io.Writer, line string) error {
	if _, err := fmt.Fprintln(w, line); err != nil {
		return fmt.Errorf("writing the response: %w", err)
	}
	return nil
}

// Ready checks that the node lets the agent run.
type Ready struct{}

func (*Ready) declare(*pflag.FlagSet) (string, []*string) { return "ready", nil }

// WriteResponse writes the word that node-program.sh expects.
func (*Ready) WriteResponse(w io.Writer) error { return writeLine(w, "ready") }

// Copies searches the node for data directories and snapshots.
type Copies struct{ etcddb.Places }

type copiesResponse struct {
	Schema string `json:"schema"`
	etcddb.Findings
}

func (r *Copies) declare(flags *pflag.FlagSet) (string, []*string) {
	flags.StringVar(&r.Root, "root", r.Root, "")
	flags.StringArrayVar(&r.Data, "data", r.Data, "")
	flags.StringArrayVar(&r.Users, "user", r.Users, "")
	flags.StringArrayVar(&r.Dirs, "dir", r.Dirs, "")
	flags.StringArrayVar(&r.Known, "known", r.Known, "")
	return "copies", nil
}

// WriteResponse writes the response.
func (*Copies) WriteResponse(w io.Writer, found []etcddb.Copy) error {
	return new(Search).WriteResponse(w, etcddb.Findings{Copies: found})
}

// ReadResponse implements Query.
func (*Copies) ReadResponse(output []byte) ([]etcddb.Copy, error) {
	found, err := new(Search).ReadResponse(output)
	return found.Copies, err
}

// Search is the request Copies with its whole response, which includes the directories that were not searched.
type Search struct{ Copies }

// WriteResponse writes the response.
func (*Search) WriteResponse(w io.Writer, found etcddb.Findings) error {
	found.Copies = append([]etcddb.Copy{}, found.Copies...)
	return jsonResponse[copiesResponse]{}.WriteResponse(w, copiesResponse{"novatui/copies/v1", found})
}

// ReadResponse implements Query.
func (*Search) ReadResponse(output []byte) (etcddb.Findings, error) {
	response, err := jsonResponse[copiesResponse]{}.ReadResponse(output)
	return response.Findings, err
}

// Target is a database or a backup on the node.
type Target struct {
	File string
	// Root is the directory that stands for / on a node of a lab.
	Root string
}

func (t *Target) bind(flags *pflag.FlagSet) []*string {
	flags.StringVar(&t.Root, "root", t.Root, "")
	return []*string{&t.File}
}

// Index lists the changes in a file.
type Index struct{ Target }

func (r *Index) declare(flags *pflag.FlagSet) (string, []*string) { return "index", r.bind(flags) }

// WriteResponse writes the response. An index is too large for JSON.
func (*Index) WriteResponse(w io.Writer, index etcddb.Index) error { return index.Encode(w) }

// ReadResponse implements Query.
func (*Index) ReadResponse(output []byte) (etcddb.Index, error) {
	return etcddb.DecodeIndex(bytes.NewReader(output))
}

// Inspect says what a file is, and whether it is intact.
type Inspect struct {
	Target
	jsonResponse[etcddb.Inspection]
}

func (r *Inspect) declare(flags *pflag.FlagSet) (string, []*string) { return "inspect", r.bind(flags) }

// Select reads some keys of a file.
type Select struct {
	Target
	etcddb.Selection
	jsonResponse[etcddb.Selected]
}

func (r *Select) declare(flags *pflag.FlagSet) (string, []*string) {
	positional := r.bind(flags)
	flags.StringArrayVar(&r.Prefixes, "prefix", r.Prefixes, "")
	flags.StringArrayVar(&r.Suffixes, "suffix", r.Suffixes, "")
	flags.StringArrayVar(&r.Contains, "contains", r.Contains, "")
	return "select", positional
}

// Usage measures what fills a database file.
type Usage struct {
	File string
	// Registry is the API server's --etcd-prefix.
	Registry string
	jsonResponse[kubeobject.Measured]
}

func (r *Usage) declare(flags *pflag.FlagSet) (string, []*string) {
	flags.StringVar(&r.Registry, "registry", r.Registry, "")
	return "usage", []*string{&r.File}
}

// Members reads the member list of a stopped member from its WAL and its raft snapshots.
type Members struct {
	// WAL and Snap are directories.
	WAL, Snap string
	jsonResponse[[]etcddb.ListedMember]
}

func (r *Members) declare(*pflag.FlagSet) (string, []*string) {
	return "members", []*string{&r.WAL, &r.Snap}
}

// MirrorPods reads the mirror pods that were ready from a member's database and WAL. The member may run.
type MirrorPods struct {
	mirrorpod.Query
	jsonResponse[mirrorpod.Values]
}

func (r *MirrorPods) declare(flags *pflag.FlagSet) (string, []*string) {
	flags.StringArrayVar(&r.Pods, "pod", r.Pods, "")
	flags.StringArrayVar(&r.Others, "other", r.Others, "")
	return "mirror-pods", []*string{&r.DB, &r.WAL}
}

// Stdin as Unpack.File stands for the agent's standard input.
const Stdin = "-"

// Unpack writes the database in a compressed or archived backup to a file. Stored plans hold this request, so its
// encoding must never change.
type Unpack struct {
	File string
	etcddb.Delivery
	// StdinBytes is the size of the backup, if it comes from Stdin.
	StdinBytes int64
}

func (r *Unpack) declare(flags *pflag.FlagSet) (string, []*string) {
	flags.Int64Var(&r.Max, "max", r.Max, "")
	flags.StringVar(&r.SHA256, "sha256", r.SHA256, "")
	flags.Int64Var(&r.StdinBytes, "size", r.StdinBytes, "")
	return "unpack", []*string{&r.File, &r.Dest}
}

// WriteResponse writes the result in the form of the scripts on nodes.
func (*Unpack) WriteResponse(w io.Writer, result string) error { return writeLine(w, "result="+result) }
