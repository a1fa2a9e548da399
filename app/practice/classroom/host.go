// Package classroom hosts one drill for several trainees: an OpenSSH server of its own, and a seat with a lab for each.
package classroom

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/remote"
)

// Options describe one class.
type Options struct {
	Scenario drills.Scenario
	Folder   string // of scenarios that are not ours
	Platform string
	Trainees int
	StateDir string
	SSHD     string // from FindSSHD
	// Host and Port are listened on. Address is what the trainees connect to; without it one is guessed.
	Host, Port, Address string
	Lang, Locale        string // as in Assignment
	JSON                bool   // for the results
}

// Screen shows the class to its trainer, and returns when they leave.
type Screen func(context.Context, backend.Class) error

// Host gives each trainee a lab with the same drill, and shows the trainer their progress until he leaves the screen.
// Then it ends all that it started, and prints the results.
func Host(ctx context.Context, console output.Console, show Screen, opts Options) error {
	server := &sshServer{program: opts.SSHD, ready: make(chan struct{})}
	began := time.Now()
	dir := filepath.Join(opts.StateDir, "host", began.Format("20060102-150405"))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("creating the session directory: %w", err)
	}
	temp, err := os.MkdirTemp("", "novatui-")
	if err != nil {
		return fmt.Errorf("creating the key directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(temp) }() // the keys open nothing any more
	lock, err := lockFile(filepath.Join(dir, "lock"))
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	c := &class{console: console, info: backend.ClassInfo{Scenario: opts.Scenario}, words: make([]drills.Word, opts.Trainees)}
	if err := c.prepare(opts, server, dir, temp); err != nil {
		return err
	}
	c.printInvitations()
	err = c.serve(ctx, server, show)
	select {
	case <-server.ready:
		return errors.Join(err, c.writeResults(dir, began, opts.JSON))
	default: // nobody could come
		return errors.Join(err, os.RemoveAll(dir))
	}
}

// prepare writes what the SSH server needs, and lays a seat for each trainee.
func (c *class) prepare(opts Options, server *sshServer, dir, temp string) error {
	me, err := user.Current()
	if err != nil {
		return fmt.Errorf("looking up the trainees' login user: %w", err)
	}
	// The server's key stays the same, or else the trainees' ssh would refuse the second session.
	hostKey := filepath.Join(filepath.Dir(dir), "host_key")
	if c.info.Fingerprint, err = loadHostKey(hostKey); err != nil {
		return err
	}
	folder := opts.Folder
	if folder != "" {
		if folder, err = filepath.Abs(folder); err != nil {
			return fmt.Errorf("finding the scenarios: %w", err)
		}
	}
	o := Assignment{Drill: c.info.Name, Folder: folder, Platform: opts.Platform, Lang: opts.Lang, Locale: opts.Locale}
	address := cmp.Or(opts.Address, opts.Host)
	if ip := net.ParseIP(address); address == "" || ip != nil && ip.IsUnspecified() {
		address = guessAddress()
	}
	var lines []string
	for i := range opts.Trainees {
		key := filepath.Join(temp, "trainee-"+strconv.Itoa(i+1))
		line, err := c.newSeat(i, o, dir, key)
		if err != nil {
			return err
		}
		lines = append(lines, line)
		c.info.Trainees = append(c.info.Trainees, backend.Invitation{Name: filepath.Base(key), Key: key,
			Command: strings.Join([]string{"ssh", "-i", remote.Quote(key), "-p", opts.Port, remote.Quote(me.Username + "@" + address)}, " ")})
	}
	server.config = filepath.Join(temp, "sshd_config")
	keys := filepath.Join(temp, "authorized_keys")
	text := serverOptions{Host: opts.Host, Port: opts.Port, Key: hostKey, Keys: keys, User: me.Username, Root: os.Geteuid() == 0}.configText()
	if err := errors.Join(os.WriteFile(keys, []byte(strings.Join(lines, "")), 0o600), os.WriteFile(server.config, []byte(text), 0o600)); err != nil {
		return fmt.Errorf("writing the configuration of the SSH server: %w", err)
	}
	return nil
}

// newTraineeKey writes a trainee's private key and gives the line of the public one.
func newTraineeKey(path, name string) (string, error) {
	private, public, err := etcdnode.NewSSHKey(name)
	if err == nil {
		err = os.WriteFile(path, private, 0o600)
	}
	if err != nil {
		return "", fmt.Errorf("generating the key of %s: %w", name, err)
	}
	return public, nil
}

// loadHostKey is the fingerprint of the server's key, which is made for the first session.
func loadHostKey(path string) (string, error) {
	private, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		if private, _, err = etcdnode.NewSSHKey("novatui drill host"); err == nil {
			err = os.WriteFile(path, private, 0o600)
		}
	}
	if err != nil {
		return "", fmt.Errorf("generating the SSH host key: %w", err)
	}
	key, err := ssh.ParsePrivateKey(private)
	if err != nil {
		return "", fmt.Errorf("reading the SSH host key %s: %w", path, err)
	}
	return ssh.FingerprintSHA256(key.PublicKey()), nil
}

// guessAddress is where others most likely reach this machine.
func guessAddress() string {
	all, _ := net.InterfaceAddrs() // without them the name is left
	i := slices.IndexFunc(all, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.To4() != nil && n.IP.IsGlobalUnicast()
	})
	if i >= 0 {
		return all[i].(*net.IPNet).IP.String()
	}
	name, err := os.Hostname()
	if err != nil {
		return "localhost"
	}
	return name
}

// printInvitations says how the trainees get in. The lines stay in the terminal behind the table.
func (c *class) printInvitations() {
	c.console.Printf("%s\n", output.WrapSentence(c.console.T("host.invite.text"), ""))
	for _, t := range c.info.Trainees {
		c.console.Printf("%s  %s\n  %s", t.Name, t.Key, t.Command)
	}
	c.console.Printf("\n%s", output.WrapSentence(c.console.T("host.invite.fingerprint", "key", c.info.Fingerprint), ""))
}

// serve lets the trainees in, and shows the trainer's table until he leaves it. Then nothing is left running.
func (c *class) serve(ctx context.Context, server *sshServer, show Screen) error {
	serving, endServing := context.WithCancel(context.WithoutCancel(ctx))
	showing, endShowing := context.WithCancel(ctx)
	defer endShowing()
	return errors.Join(remote.Each([]func() error{
		func() error {
			defer endShowing()
			return server.serve(serving)
		},
		func() error {
			defer endServing()
			select {
			case <-server.ready:
			case <-showing.Done():
				return nil
			}
			err := show(showing, c)
			if showing.Err() != nil {
				err = nil // a signal, or the server, which tells of itself
			}
			c.console.Printf("%s", c.console.T("host.ending"))
			return errors.Join(err, c.endAll(context.WithoutCancel(ctx)))
		},
	}, func(_ int, do func() error) error { return do() })...)
}
