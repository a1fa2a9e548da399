package ssh

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/remote"
)

const (
	// maxLogLine and maxLogLines bound what is kept of what ssh says.
	maxLogLine  = 1000
	maxLogLines = 60
	// maxMessage is how long one message of ssh is at most, in bytes (MSGBUFSIZ in its log.c).
	maxMessage = 1024
)

// foreignWords begin the messages in which ssh repeats, before it has checked the host's key,
// what whoever has answered wrote, with line breaks and all: a text to be shown, the id of a
// certificate, a reason to hang up, a list of algorithms.
var foreignWords = []string{"Remote: ", "Server host certificate", "Received disconnect from ", "Unable to negotiate with "}

// sshLog is what an ssh says about itself while it logs in (-E). Only ssh writes
// there: banners and other texts of the server go to its standard error. But a message may
// repeat what the server wrote, and then have lines that look like those of ssh: none tells how
// far the login is that may still belong to such a message (foreignWords).
type sshLog struct {
	path string
	fd   int

	mu   sync.Mutex
	rest []byte // of a line that is not complete
	// phase is how far ssh has come. spoke: the host itself has sent something.
	phase   remote.Phase
	dialled bool // an address of the host was tried
	spoke   bool
	inside  bool   // the login was accepted
	after   string // what ssh has said last since then
	// foreign is how many of the next bytes may be words of whoever has answered.
	foreign      int
	before, said []string
	keyType, key string // that the host showed
}

// newSSHLog makes a pipe with a name in the file system. Once it is closed, the ssh
// that stays behind writes to nobody, and no file grows.
func newSSHLog(dir string) (*sshLog, error) {
	f, err := os.CreateTemp(dir, "log-")
	if err != nil {
		return nil, fmt.Errorf("creating the ssh log: %w", err)
	}
	path := f.Name()
	if err := errors.Join(f.Close(), os.Remove(path), unix.Mkfifo(path, 0o600)); err != nil {
		return nil, fmt.Errorf("creating the ssh log: %w", err)
	}
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("reading the ssh log: %w", err), os.Remove(path))
	}
	return &sshLog{path: path, fd: fd, phase: remote.PhaseTCP}, nil
}

func (l *sshLog) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = unix.Close(l.fd) // a pipe that nobody reads any more
	l.fd = -1
	_ = os.Remove(filepath.Clean(l.path)) // goes with its folder otherwise
}

// read takes in everything that ssh has written until now.
func (l *sshLog) read() remote.Phase {
	l.mu.Lock()
	defer l.mu.Unlock()
	buf := make([]byte, 8<<10)
	// All that a pipe holds is 64 KiB. A server that has more said must not keep us here.
	for range 16 {
		if l.fd < 0 {
			break
		}
		n, err := unix.Read(l.fd, buf)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if n <= 0 || err != nil {
			break
		}
		l.rest = append(l.rest, buf[:n]...)
		for {
			line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
			if !whole {
				break
			}
			l.rest = rest
			l.take(line)
		}
		l.rest = l.rest[:min(len(l.rest), maxLogLine)]
	}
	return l.phase
}

// take understands one line.
func (l *sshLog) take(whole []byte) {
	line := strings.TrimSpace(string(whole[:min(len(whole), maxLogLine)]))
	doubtful := l.foreign > 0
	l.foreign = max(l.foreign-len(whole)-1, 0)
	if strings.HasPrefix(line, "Authenticated using ") { // one of several methods
		return
	}
	debug, isDebug := strings.CutPrefix(line, "debug1: ")
	if l.inside {
		if !isDebug && line != "" {
			l.after = remote.Clean(line)
		}
		return
	}
	if l.phase != remote.PhaseAuth && slices.ContainsFunc(foreignWords, func(w string) bool { return strings.HasPrefix(debug, w) }) {
		l.foreign = maxMessage - min(len(whole), maxMessage)
	}
	if !doubtful {
		l.follow(line, debug)
	}
	// How each address of a host has failed is said at this level only.
	if isDebug && !strings.HasPrefix(debug, "connect to address ") || line == "" {
		return
	}
	to := &l.before
	if l.phase == remote.PhaseAuth {
		to = &l.said
	}
	if len(*to) < maxLogLines {
		*to = append(*to, remote.Clean(line))
	}
}

// follow learns from a line how far ssh has come.
func (l *sshLog) follow(line, debug string) {
	switch {
	case strings.HasPrefix(line, "Authenticated to "):
		l.phase, l.inside = remote.PhaseAuth, true
	case strings.HasPrefix(debug, "Connecting to "):
		l.dialled = true
	case strings.HasPrefix(debug, "Connection established"):
		l.phase = remote.PhaseHostKey
	case strings.HasPrefix(debug, "Remote protocol version"):
		l.phase, l.spoke = remote.PhaseHostKey, true
	case strings.HasPrefix(debug, "SSH2_MSG_SERVICE_ACCEPT received"), strings.HasPrefix(debug, "Next authentication method: "):
		l.phase = remote.PhaseAuth // The first may have been taken for doubtful.
	case l.phase != remote.PhaseAuth && strings.HasPrefix(debug, "Server host key: "):
		l.keyType, l.key, _ = strings.Cut(remote.Clean(strings.TrimPrefix(debug, "Server host key: ")), " ")
	}
}

// shown is the key that the host has shown: its type and fingerprint.
func (l *sshLog) shown() (keyType, fingerprint string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.keyType, l.key
}

// tried reports whether an address of the host was.
func (l *sshLog) tried() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dialled
}

// accepted reports whether the login was.
func (l *sshLog) accepted() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.inside
}

// last is the last that ssh has said since the login was accepted: why it leaves no
// control socket, for example.
func (l *sshLog) last() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return oneLine(l.after)
}

// negotiates reports whether the host has spoken, and the login has not begun.
func (l *sshLog) negotiates() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.spoke && l.phase == remote.PhaseHostKey
}

// lines are what ssh has said for people: before the login, and since.
func (l *sshLog) lines() (before, since []string, spoke bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]string(nil), l.before...), append([]string(nil), l.said...), l.spoke
}
