package sshd

import (
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"syscall"
	"time"
)

// PowerOff ends every connection, and makes new ones time out as they do to a machine without power.
func (s *Server) PowerOff(ctx context.Context) error {
	port := s.listener.Addr().(*net.TCPAddr).Port
	s.Close()
	hole, err := openBlackhole(ctx, port)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.blackhole = hole
	return nil
}

// IsOff reports whether PowerOff is in effect.
func (s *Server) IsOff() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.blackhole != nil
}

// PowerOn listens again after PowerOff. The caller then calls Serve once more.
func (s *Server) PowerOn() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.blackhole.Close(); err != nil {
		return err
	}
	l, err := net.Listen("tcp", s.listener.Addr().String())
	if err != nil {
		return err
	}
	s.blackhole, s.listener, s.closed = nil, l, false
	s.procs.reopen()
	return nil
}

// blackhole is a listening socket whose backlog is full.
type blackhole struct {
	socket int
	calls  []net.Conn
}

// openBlackhole makes connections to a port time out: the kernel drops those that do not fit into the backlog.
func openBlackhole(ctx context.Context, port int) (io.Closer, error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, err
	}
	syscall.CloseOnExec(fd)
	s := &blackhole{socket: fd}
	err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	if err == nil {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
	}
	if err == nil {
		err = syscall.Listen(fd, 0)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	caller := net.Dialer{Timeout: 200 * time.Millisecond}
	for range 8 { // one is enough for a queue of none; the rest shows that it is full
		c, err := caller.DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if c == nil || err != nil {
			break // it is full
		}
		s.calls = append(s.calls, c)
	}
	return s, ctx.Err()
}

func (s *blackhole) Close() error {
	for _, c := range s.calls {
		_ = c.Close()
	}
	return syscall.Close(s.socket)
}
