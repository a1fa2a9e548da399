package ssh

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	xssh "golang.org/x/crypto/ssh"
	xknownhosts "golang.org/x/crypto/ssh/knownhosts"
)

// ChangedKey is a host key that contradicts a known_hosts file. A key that is revoked, or that changed while novatui
// was running, is not one: nothing replaces those.
type ChangedKey struct {
	// Host is the name under which File lists the host.
	Host, File        string
	Type, Fingerprint string
}

// FindChangedKey returns the changed key because of which a connection failed.
func FindChangedKey(err error) (ChangedKey, bool) {
	var failure *Error
	if !errors.As(err, &failure) || failure.changed == nil {
		return ChangedKey{}, false
	}
	return *failure.changed, true
}

// ReplaceKey comments out the old keys of a host that the operator knows to be reinstalled. The next connection to the
// node accepts and saves the new key without a question, and asks as usual about any other.
func (t *Transport) ReplaceKey(node string, key ChangedKey) error {
	if err := disableHostKeys(leadsTo(key.File), key.Host); err != nil {
		return fmt.Errorf("disabling the old host key of %s in %s: %w", node, key.File, err)
	}
	t.ask.mu.Lock()
	defer t.ask.mu.Unlock()
	t.ask.approved = append(t.ask.approved, approvedKey{node, key})
	return nil
}

// approvedKey is a host key that the operator has accepted in advance.
type approvedKey struct {
	node string
	ChangedKey
}

// listApprovedTypes returns the types of a node's approved keys. Another type would need another question.
func (q *questions) listApprovedTypes(node string) (types []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, a := range q.approved {
		if a.node == node {
			types = append(types, a.Type)
		}
	}
	return types
}

// disabledMark begins a line of known_hosts that was replaced. The line stays, so the change can be undone.
const disabledMark = "# replaced by novatui: "

func disableHostKeys(file, host string) error {
	numbers, err := findHostLines(file, host)
	if err != nil || len(numbers) == 0 { // Another node may be behind the same jump host.
		return err
	}
	content, err := os.ReadFile(file) //nolint:gosec // the user's own file
	if err != nil {
		return err
	}
	lines := bytes.Split(content, []byte("\n"))
	for _, n := range numbers {
		if n <= len(lines) {
			lines[n-1] = append([]byte(disabledMark), lines[n-1]...)
		}
	}
	return replaceFile(file, bytes.Join(lines, []byte("\n")))
}

// findHostLines returns the numbers of the lines with a plain key of a host, also where its name is hashed.
func findHostLines(file, host string) (numbers []int, err error) {
	known, err := openHostKeys([]string{file})
	if err != nil {
		return nil, err
	}
	if _, _, err := net.SplitHostPort(host); err != nil {
		host = net.JoinHostPort(strings.Trim(host, "[]"), "22")
	}
	// The library lists a host's keys only as those that it would have wanted.
	none, err := xssh.NewPublicKey(make(ed25519.PublicKey, ed25519.PublicKeySize))
	var mismatch *xknownhosts.KeyError
	if err != nil || !errors.As(known.check(host, &net.TCPAddr{IP: net.IPv4zero}, none), &mismatch) {
		return nil, err
	}
	for _, key := range known.plain(host, mismatch.Want) {
		numbers = append(numbers, key.Line)
	}
	return numbers, nil
}

// replaceFile gives a file another content at once, and keeps its mode.
func replaceFile(file string, content []byte) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	part, err := os.CreateTemp(filepath.Dir(file), ".novatui-*")
	if err != nil {
		return err
	}
	defer os.Remove(part.Name()) //nolint:errcheck // it is gone after the rename
	_, err = part.Write(content)
	if err = errors.Join(err, part.Chmod(info.Mode().Perm()), part.Sync(), part.Close()); err != nil {
		return err
	}
	return os.Rename(part.Name(), file)
}
