// Package kopia reads the backups that Velero has taken of the masters, while Velero itself is down with the cluster. It
// drives the operator's own kopia program, and never writes to the repository.
package kopia

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
)

// The variables in which kopia expects its secrets. On a command line every user of the machine could read them.
const (
	Password  = "KOPIA_PASSWORD" //nolint:gosec // the name of a variable
	AccessKey = "AWS_ACCESS_KEY_ID"
	SecretKey = "AWS_SECRET_ACCESS_KEY" //nolint:gosec // likewise
)

// novaPrefix is where in a bucket Velero keeps the repository of Nova's masters.
const novaPrefix = "kopia/nova-cluster-backup/"

const (
	// patience is how long kopia may take for anything but a download. It tries a silent storage again for minutes.
	patience = time.Minute
	// slowest is the speed below which a download is given up, in bytes a second.
	slowest = 256 << 10
	// mostAnswer bounds a list, and mostSaid what kopia says of a failure.
	mostAnswer = 64 << 20
	mostSaid   = 16 << 10
)

// Place is where a repository lies.
type Place struct {
	// Repository is s3://BUCKET[/PREFIX], or a folder of this machine.
	Repository string
	// Endpoint is HOST[:PORT] of S3, behind "http://" where it has no TLS. Authority is the file of its own CA.
	Endpoint, Authority string
	// Region is that of the bucket, for a storage that does not tell it.
	Region string
}

// InS3 reports whether it is in a bucket.
func (p Place) InS3() bool { return strings.HasPrefix(p.Repository, "s3://") }

// Secrets are the variables that it cannot be opened without.
func (p Place) Secrets() []string {
	if p.InS3() {
		return []string{AccessKey, SecretKey, Password}
	}
	return []string{Password}
}

// storage names the place to "kopia repository connect".
func (p Place) storage() ([]string, error) {
	if !p.InS3() {
		dir, err := filepath.Abs(p.Repository)
		return []string{"filesystem", "--path=" + dir}, err
	}
	bucket, prefix, _ := strings.Cut(strings.TrimPrefix(p.Repository, "s3://"), "/")
	if prefix = strings.Trim(prefix, "/") + "/"; prefix == "/" {
		prefix = novaPrefix
	}
	endpoint, plain := strings.CutPrefix(strings.TrimSuffix(p.Endpoint, "/"), "http://")
	args := []string{"s3", "--bucket=" + bucket, "--prefix=" + prefix, "--endpoint=" + strings.TrimPrefix(endpoint, "https://")}
	if plain {
		args = append(args, "--disable-tls")
	}
	if p.Region != "" {
		args = append(args, "--region="+p.Region)
	}
	if p.Authority != "" {
		args = append(args, "--root-ca-pem-path="+p.Authority)
	}
	return args, nil
}

// Repository is one that is open.
type Repository struct {
	program string
	env     []string
	dir     *scratch.Dir // kopia's settings, cache and logs
}

// Open connects to a repository with the program at a path. env has the Secrets of the place.
func Open(ctx context.Context, program string, env []string, at Place) (*Repository, error) {
	// kopia writes the keys of S3 into its settings. Only its owner can enter this folder, and the operator's own
	// connection to a repository stays as it is.
	dir, err := scratch.New("")
	if err != nil {
		return nil, err
	}
	r := &Repository{program: program, dir: dir, env: append(slices.Clone(env),
		"KOPIA_CONFIG_PATH="+dir.Join("settings"), "KOPIA_CACHE_DIRECTORY="+dir.Join("cache"),
		"KOPIA_LOG_DIR="+dir.Join("logs"), "KOPIA_PERSIST_CREDENTIALS_ON_CONNECT=false", "KOPIA_CHECK_FOR_UPDATES=false")}
	if err := r.connect(ctx, at); err != nil {
		r.Close()
		return nil, at.explained(err)
	}
	return r, nil
}

func (r *Repository) connect(ctx context.Context, at Place) error {
	if at.InS3() && at.Authority != "" { // kopia finds no certificate after a byte order mark, or in UTF-16.
		pem, err := os.ReadFile(at.Authority)
		if err != nil {
			return fmt.Errorf("reading the CA certificate: %w", err)
		}
		at.Authority = r.dir.Join("ca.pem")
		if err := os.WriteFile(at.Authority, textfile.Decode(pem), 0o600); err != nil { //nolint:gosec // in our own temporary directory
			return fmt.Errorf("copying the CA certificate: %w", err)
		}
	}
	storage, err := at.storage()
	if err != nil {
		return fmt.Errorf("opening %s: %w", at.Repository, err)
	}
	_, err = r.ask(ctx, slices.Concat([]string{"repository", "connect"}, storage, []string{"--readonly"})...)
	return err
}

// ErrUnreadable marks a backup or a file that kopia cannot read from the repository. Older ones may be readable,
// which is not so after a timeout or a local failure.
var ErrUnreadable = errors.New("unreadable")

// explained puts the usual mistakes in naming a repository into the reader's words. kopia has no statuses for them.
func (p Place) explained(err error) error {
	switch said := err.Error(); {
	case strings.Contains(said, "invalid repository password"):
		return msg.WithHint(msg.Error{Msg: msg.M("fetch.wrong-password")}, msg.M("fetch.password-is"))
	case strings.Contains(said, "repository not initialized"):
		return msg.WithHint(msg.Error{Msg: msg.M("fetch.nothing-there", "repository", p.Repository)}, msg.M("fetch.hint.place", "prefix", novaPrefix))
	case p.InS3() && strings.Contains(said, "is wrong; expecting"):
		return msg.WithHint(err, msg.M("fetch.hint.region"))
	case strings.Contains(said, "HTTP response to HTTPS client"):
		return msg.Error{Msg: msg.M("fetch.no-tls")}
	}
	return err
}

// Close takes away all that kopia has kept.
func (r *Repository) Close() { r.dir.Remove() }

// Fetch writes the content of a snapshot.
func (r *Repository) Fetch(ctx context.Context, s Snapshot, to io.Writer) error {
	limit := patience + time.Duration(s.SizeBytes/slowest)*time.Second
	return r.run(ctx, limit, &bounded{to: to, left: s.SizeBytes}, "show", s.object)
}

// ask gives what a command prints.
func (r *Repository) ask(ctx context.Context, args ...string) ([]byte, error) {
	var answer bytes.Buffer
	err := r.run(ctx, patience, &bounded{to: &answer, left: mostAnswer}, args...)
	return answer.Bytes(), err
}

func (r *Repository) run(ctx context.Context, limit time.Duration, out *bounded, args ...string) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var said bytes.Buffer
	c := exec.CommandContext(limited, r.program, args...) //nolint:gosec // the operator's own program
	c.Env, c.Stdout, c.Stderr, c.WaitDelay = r.env, out, &bounded{to: &said, left: mostSaid}, time.Second
	r.dir.Share(c)
	err := c.Run()
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("querying kopia: %w", ctx.Err())
	case out.err != nil: // which has ended kopia
		return fmt.Errorf("reading from kopia: %w", out.err)
	case limited.Err() != nil:
		return msg.Error{Msg: msg.M("fetch.silent", "seconds", int(limit.Seconds()))}
	case said.Len() == 0:
		return fmt.Errorf("running kopia: %w", err)
	}
	return failure{msg.Error{Msg: msg.M("fetch.failed", "said", remote.OneLine(said.String()))}}
}

// failure is an error that kopia reported. It matches ErrUnreadable.
type failure struct{ error }

// Unwrap returns the error and its mark.
func (f failure) Unwrap() []error { return []error{f.error, ErrUnreadable} }

var errTooMuch = errors.New("received more data than expected")

// bounded takes a number of bytes and no more.
type bounded struct {
	to   io.Writer
	left int64
	err  error
}

// Write implements io.Writer.
func (b *bounded) Write(p []byte) (n int, err error) {
	if b.left -= int64(len(p)); b.left < 0 {
		b.err = errTooMuch
		return 0, b.err
	}
	n, b.err = b.to.Write(p)
	return n, b.err
}
