package ssh

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

const (
	// lookEvery is how often a login under way is looked at.
	lookEvery = 20 * time.Millisecond
	// noticeAfter is how long a login may wait for something without a question before
	// the operator is told what the server has said: it may want him to approve the
	// login on his phone, or in a browser.
	noticeAfter = 3 * time.Second
	// maxWords bounds what a server may say before a login, in bytes.
	maxWords = 64 << 10
	// hostKeyPatience is how many times as long as without the program ssh a host may take to
	// show its key: an old one behind a slow line needs it.
	hostKeyPatience = 3
	// socketTime is how long the control socket may take once the login was accepted. ssh
	// makes it at once; one that has not by then never does.
	socketTime = 5 * time.Second
)

// errNoSocket: an ssh has logged in, lives, and shares its connection with nobody.
var errNoSocket = errors.New("no control socket")

// sshRun is one ssh that logs in to one host, and stays behind its control socket.
type sshRun struct {
	o *openSSH
	v *visit
	r route

	log  *sshLog
	said *os.File // takes its standard error, where a server's words go

	// unfit says why no host key may be added to the file that the cluster file names.
	unfit msg.Msg

	// Whatever a ProxyCommand starts may ask at the same time as ssh itself.
	mu    sync.Mutex
	asked bool
	open  int // questions that wait for an answer
	quiet int // looks in a row at a host that shows no key
	// declined is the kind of question that was answered with no, which ends the login.
	declined  string
	refused   map[string]bool   // answers that were given once, and asked for again
	passwords map[string]string // that were given
	stop      context.CancelFunc
}

// login starts ssh and waits until its control socket is there. It has no deadline of
// its own: ssh and the server have theirs, and only they know that somebody has to
// find his phone first.
func (s *sshRun) login(ctx context.Context) (err error) {
	if s.log, err = newSSHLog(s.o.dir); err != nil {
		return err
	}
	defer s.log.close()
	if s.said, err = unnamedFile(s.o.dir); err != nil {
		return err
	}
	defer s.said.Close() //nolint:errcheck // only read
	ctx, s.stop = context.WithCancel(ctx)
	defer s.stop()
	id := s.o.ask.expect(ctx, s)
	defer s.o.ask.forget(id)
	if s.r.hostsGiven {
		s.unfit = unfit(s.r.writeHosts, s.r.addr())
	}
	cmd := s.command(id)
	if err := cmd.Start(); err != nil {
		return &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay, Text: msg.M("ssh.config", "host", s.r.address, "error", raw(err)), Err: err}
	}
	ended := make(chan struct{})
	var status error
	go func() { defer close(ended); status = cmd.Wait() }() // watch waits for it, always
	err = s.watch(ctx, cmd, ended, &status)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		for key, text := range s.passwords {
			s.o.t.keepPassword(key, text)
		}
	}
	return err
}

// unnamedFile is a file that is gone with its last user. A pipe would end a
// ProxyCommand that still complains when nobody listens any more.
func unnamedFile(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "said-")
	if err != nil {
		return nil, fmt.Errorf("creating a file for server messages: %w", err)
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(fmt.Errorf("creating a file for server messages: %w", err), f.Close())
	}
	return f, nil
}

func (s *sshRun) command(id string) *exec.Cmd {
	args := slices.Concat(s.r.args, []string{
		// -v also leaves a ProxyCommand its standard error, and so its reasons.
		"-v", "-E", s.log.path, "-o", "ControlMaster=auto", "-o", "ClearAllForwardings=yes",
		"-o", "RemoteCommand=none",
	})
	if !s.r.timed && s.r.proxyCommand == "" {
		// TCP would try for minutes. What a ProxyCommand needs, nobody knows.
		args = append(args, "-o", "ConnectTimeout=8")
	}
	if s.o.t.opts.Undisturbed {
		args = append(args, "-o", "BatchMode=yes")
	}
	if !s.r.persists {
		args = append(args, "-o", "ControlPersist=30")
	}
	cmd := exec.Command(s.o.program, append(args, "-N", "-T", "--", s.r.address)...) //nolint:gosec // the operator's own ssh
	cmd.Env = append(os.Environ(), s.o.ask.env(id)...)
	if !s.o.namesServers && os.Getenv("DISPLAY") == "" {
		// Before OpenSSH 8.4 only this makes ssh ask another program.
		cmd.Env = append(cmd.Env, "DISPLAY=:0")
	}
	cmd.Stderr = s.said
	// Without a terminal it asks through us, and Ctrl-C is ours to understand.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd
}

// watch follows a login to its end.
func (s *sshRun) watch(ctx context.Context, cmd *exec.Cmd, ended <-chan struct{}, status *error) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	waits := newNotice(s)
	defer waits.over()
	inside := 0 // looks since the login was accepted
	for {
		select {
		case <-ended:
			s.v.enter(s.log.read())
			if *status == nil && listens(ctx, s.r.control) {
				return nil
			}
			return s.failure(*status)
		case <-ctx.Done():
			s.kill(cmd, ended)
			s.log.read()
			return s.failure(context.Cause(ctx))
		case <-tick.C:
		}
		phase := s.log.read()
		s.v.enter(phase)
		if s.log.accepted() {
			inside++
		}
		if inside > 0 && listens(ctx, s.r.control) {
			// With a ControlPersist of its own it goes to the background by itself, and
			// otherwise it stays as it is.
			s.letGo(cmd, ended)
			return nil
		}
		if inside > int(socketTime/lookEvery) {
			s.kill(cmd, ended)
			return s.failure(errNoSocket)
		}
		if s.hangs() {
			s.kill(cmd, ended)
			return &Error{Kind: remote.ErrUnreachable, Phase: remote.PhaseHostKey, Why: remote.FailureTimeout, Text: msg.M("ssh.timeout",
				"seconds", seconds(hostKeyPatience*s.o.t.opts.Timeouts.HostKey), "phase", phaseName(remote.PhaseHostKey))}
		}
		s.forgetWords()
		waits.look(phase)
	}
}

// kill ends an ssh that is logging in, with its ProxyCommand.
func (s *sshRun) kill(cmd *exec.Cmd, ended <-chan struct{}) {
	_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // it may have ended by itself
	<-ended
}

// hangs reports whether a host has begun to speak and then shows no key: its disk may hang,
// or large packets are lost on the way. ssh itself would wait for two minutes. Looks are
// counted, not time, which also passes while this program is stopped.
func (s *sshRun) hangs() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.quiet++; s.open > 0 || !s.log.negotiates() {
		s.quiet = 0
	}
	return s.quiet > int(hostKeyPatience*s.o.t.opts.Timeouts.HostKey/lookEvery)
}

// forgetWords keeps a server that never stops talking from filling the disk, or the memory
// that /run is made of. ssh goes on writing behind the hole.
func (s *sshRun) forgetWords() {
	if info, err := s.said.Stat(); err == nil && info.Size() > 2*maxWords {
		_ = s.said.Truncate(maxWords) // the next look tries again
	}
}

// letGo waits until ssh has gone to the background.
func (s *sshRun) letGo(cmd *exec.Cmd, ended <-chan struct{}) {
	timer := time.NewTimer(5 * time.Second)
	defer timer.Stop()
	select {
	case <-ended:
	case <-timer.C: // Somebody else's ssh is behind the socket, and this one is of no use.
		_ = cmd.Process.Kill()
		<-ended
	}
}

// words are what the server has said, for people.
func (s *sshRun) words() string {
	buf := make([]byte, maxWords)
	n, _ := s.said.ReadAt(buf, 0) // less than all is enough
	_, since, _ := s.log.lines()
	lines := strings.Split(string(buf[:n]), "\n")
	var kept []string
	for _, l := range append(lines, since...) {
		// The ssh -W of a ProxyJump says its debugging lines there.
		if l = strings.TrimSpace(remote.Clean(l)); l != "" && !strings.HasPrefix(l, "debug1: ") && len(kept) < maxLogLines {
			kept = append(kept, l)
		}
	}
	return strings.Join(kept, "\n")
}

// notice tells the operator what a login waits for that asks nothing.
type notice struct {
	s      *sshRun
	since  time.Time // that it waits in the login without a question
	cancel context.CancelFunc
	shown  chan struct{}
}

func newNotice(s *sshRun) *notice { return &notice{s: s, since: time.Now()} }

// look shows the notice when it is time, and takes it away when there is a question.
func (n *notice) look(p remote.Phase) {
	n.s.mu.Lock()
	busy := n.s.open > 0
	n.s.mu.Unlock()
	if busy || p != remote.PhaseAuth || n.s.log.accepted() {
		n.over()
		n.since = time.Now()
		return
	}
	if n.cancel != nil || n.s.o.t.opts.Asker == nil || time.Since(n.since) < noticeAfter {
		return
	}
	var ctx context.Context
	ctx, n.cancel = context.WithCancel(context.Background())
	n.shown = make(chan struct{})
	q := remote.Question{Kind: "notice", Node: n.s.v.node.Name, Host: n.s.r.target(), Said: n.s.words()}
	go func() {
		defer close(n.shown)                  // over waits for it
		_, _ = n.s.o.t.opts.Asker.Ask(ctx, q) // There is nothing to answer.
	}()
}

func (n *notice) over() {
	if n.cancel != nil {
		n.cancel()
		<-n.shown
		n.cancel = nil
	}
}

// hadAsked reports whether the operator had to answer something.
func (s *sshRun) hadAsked() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.asked
}

// worthAnother reports whether a failed login is to be tried again: sshd drops
// connections at random beyond MaxStartups, and one that was waited upon while the
// operator thought may have given up (LoginGraceTime).
func (s *sshRun) worthAnother(err error, try int) bool {
	var e *Error
	s.mu.Lock()
	defer s.mu.Unlock()
	if !errors.As(err, &e) || s.declined != "" {
		return false
	}
	return e.busy && try < busyRetries || e.late && try == 0
}

// askingProgram is the name by which ssh calls this program to ask a question.
const askingProgram = "novatui-askpass"

func (a *askServer) env(id string) []string {
	return []string{
		"SSH_ASKPASS=" + filepath.Join(a.dir, askingProgram), "SSH_ASKPASS_REQUIRE=force", askingFor + "=" + id,
	}
}
