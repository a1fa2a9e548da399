package sshd

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/creack/pty"
	"golang.org/x/crypto/ssh"
	"golang.org/x/sys/unix"
)

// terminal is what a pty-req asked for.
type terminal struct {
	name string
	size unix.Winsize
	// master is set once the process runs.
	master *os.File
}

func (s *session) requestPTY(payload []byte) bool {
	var v struct {
		Term                         string
		Columns, Rows, Width, Height uint32
		Modes                        string
	}
	if ssh.Unmarshal(payload, &v) != nil || s.pid != 0 || len(v.Term) > 128 || strings.ContainsRune(v.Term, 0) {
		return false
	}
	s.term = &terminal{name: v.Term, size: makeWinsize(v.Columns, v.Rows, v.Width, v.Height)}
	return true
}

func makeWinsize(columns, rows, width, height uint32) unix.Winsize {
	clip := func(n uint32) uint16 { return uint16(min(n, 0x7fff)) }
	return unix.Winsize{Col: clip(columns), Row: clip(rows), Xpixel: clip(width), Ypixel: clip(height)}
}

// openPTY opens a terminal whose master does not block. pty.Open leaves it in
// blocking mode, where closing it waits for the reader, which waits for output:
// the terminal would never be hung up. For the same reason its size must not be
// set with pty.Setsize.
func openPTY() (master, slave *os.File, err error) {
	blocking, slave, err := pty.Open()
	if err != nil {
		return nil, nil, fmt.Errorf("opening a terminal: %w", err)
	}
	defer blocking.Close()
	fd, err := unix.FcntlInt(blocking.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err == nil {
		err = unix.SetNonblock(fd, true)
	}
	if err != nil {
		_ = slave.Close()
		return nil, nil, fmt.Errorf("opening a terminal: %w", err)
	}
	return os.NewFile(uintptr(fd), "ptmx"), slave, nil
}

func setWinsize(master *os.File, size unix.Winsize) error {
	raw, err := master.SyscallConn()
	if err != nil {
		return err
	}
	var set error
	if err := raw.Control(func(fd uintptr) { set = unix.IoctlSetWinsize(int(fd), unix.TIOCSWINSZ, &size) }); err != nil {
		return err
	}
	return set
}

// startPTY runs cmd on a terminal of its own.
func (s *session) startPTY(cmd *exec.Cmd) error {
	master, slave, err := openPTY()
	if err != nil {
		return err
	}
	if err := setWinsize(master, s.term.size); err != nil {
		s.server.node.Logf("%s: setting a terminal's size: %v", s.server.node.Name, err)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = slave, slave, slave
	cmd.SysProcAttr.Setctty = true // descriptor 0 is the controlling terminal
	err = s.server.procs.start(cmd)
	_ = slave.Close()
	if err != nil {
		_ = master.Close()
		return err
	}
	hangUp := sync.OnceFunc(func() { _ = master.Close() })
	s.close, s.term.master = hangUp, master
	drained := make(chan struct{})
	s.startCopier(func() { _, _ = io.Copy(master, s.ch) })
	s.startCopier(func() {
		defer close(drained)
		_, _ = io.Copy(s.ch, master)
	})
	s.server.procs.reap(cmd, s.server, func() {
		// What the process wrote last is still in the terminal. Its children
		// may hold the other side open for ever: sshd does not wait for them.
		select {
		case <-drained:
		case <-time.After(ptyDrain):
		}
		// Nobody may still write to the channel when sendExit ends its stream.
		hangUp()
		<-drained
		s.sendExit(cmd)
	})
	return nil
}
