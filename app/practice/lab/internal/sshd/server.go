// Package sshd is the SSH server of a lab's node: commands, terminals and forwarding to loopback, as OpenSSH has them.
package sshd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"
)

// Bounds of a node's SSH server. MaxSessions is OpenSSH's default.
const (
	maxConns     = 64
	MaxSessions  = 10
	maxForwards  = 128
	loginTimeout = 20 * time.Second
)

// Config describes a node and its only user.
type Config struct {
	Name       string // of the node, for Logf
	User, Home string
	// BinDir precedes this process's PATH in a session, or DefaultPath if it has none.
	BinDir, DefaultPath string
	Env                 []string // added to every session
	HostKey             ssh.Signer
	UserKey             ssh.PublicKey
	Logf                func(format string, args ...any)
}

// Server is one node's SSH server.
type Server struct {
	node     Config
	listener net.Listener
	config   *ssh.ServerConfig

	mu     sync.Mutex
	conns  map[net.Conn]struct{}
	closed bool
	// blackhole holds the port while the node has no power, and is nil otherwise.
	blackhole io.Closer
	wg        sync.WaitGroup // connections
	procs     procSet        // commands that may outlive their connection
	used      atomic.Int64   // when the last session was opened, in Unix seconds
}

// New returns a server that accepts only the configured user and key.
func New(l net.Listener, node Config) *Server {
	s := &Server{node: node, listener: l, conns: map[net.Conn]struct{}{}, procs: procSet{pids: map[int]struct{}{}}}
	s.config = &ssh.ServerConfig{
		MaxAuthTries:  6,
		ServerVersion: "SSH-2.0-novatui_lab",
		PublicKeyCallback: func(c ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			if c.User() != node.User || !bytes.Equal(key.Marshal(), node.UserKey.Marshal()) {
				return nil, errors.New("not the lab's key")
			}
			return &ssh.Permissions{}, nil
		},
	}
	s.config.AddHostKey(node.HostKey)
	return s
}

// Serve accepts connections until Close or PowerOff.
func (s *Server) Serve() {
	s.mu.Lock()
	listener := s.listener
	s.mu.Unlock()
	for {
		conn, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			break
		}
		if err != nil {
			time.Sleep(10 * time.Millisecond) // out of descriptors: let some be freed
			continue
		}
		if !s.addConn(conn) {
			_ = conn.Close()
			continue
		}
		go func() {
			defer s.wg.Done()
			defer s.removeConn(conn)
			defer s.logPanic("connection")
			s.serveConn(conn)
		}()
	}
	s.wg.Wait()
}

// addConn registers a connection, and reports false if there are too many or the server is closed.
func (s *Server) addConn(conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || len(s.conns) >= maxConns {
		return false
	}
	s.conns[conn] = struct{}{}
	s.wg.Add(1)
	return true
}

func (s *Server) removeConn(conn net.Conn) {
	_ = conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, conn)
}

// Close ends every connection and kills what their sessions started.
func (s *Server) Close() {
	_ = s.listener.Close()
	s.mu.Lock()
	s.closed = true
	for conn := range s.conns {
		_ = conn.Close()
	}
	s.mu.Unlock()
	s.procs.killAll()
	s.wg.Wait()
	s.procs.wg.Wait()
}

// LastUsed returns when the last session was opened.
func (s *Server) LastUsed() time.Time { return time.Unix(s.used.Load(), 0) }

func (s *Server) logPanic(what string) {
	if r := recover(); r != nil {
		s.node.Logf("%s: panic in an SSH %s: %v", s.node.Name, what, r)
	}
}

// connection is one authenticated connection.
type connection struct {
	server   *Server
	conn     *ssh.ServerConn
	sessions chan struct{}
	forwards chan struct{}
	wg       sync.WaitGroup
}

func (s *Server) serveConn(raw net.Conn) {
	_ = raw.SetDeadline(time.Now().Add(loginTimeout))
	conn, channels, requests, err := ssh.NewServerConn(raw, s.config)
	if err != nil {
		return
	}
	_ = raw.SetDeadline(time.Time{})
	defer conn.Close()
	c := &connection{
		server: s, conn: conn,
		sessions: make(chan struct{}, MaxSessions), forwards: make(chan struct{}, maxForwards),
	}
	c.wg.Go(func() {
		defer s.logPanic("request")
		// Keepalives want an answer; like sshd's, it is a refusal.
		ssh.DiscardRequests(requests)
	})
	for ch := range channels {
		c.openChannel(ch)
	}
	c.wg.Wait()
}

// openChannel starts serving one channel, or rejects it.
func (c *connection) openChannel(ch ssh.NewChannel) {
	var slots chan struct{}
	var serve func(ssh.NewChannel)
	switch ch.ChannelType() {
	case "session":
		slots, serve = c.sessions, c.serveSession
	case "direct-tcpip":
		slots, serve = c.forwards, c.serveForward
	default:
		_ = ch.Reject(ssh.UnknownChannelType, "unknown channel type")
		return
	}
	select {
	case slots <- struct{}{}:
	default:
		_ = ch.Reject(ssh.ResourceShortage, "open failed")
		return
	}
	c.wg.Go(func() {
		defer func() { <-slots }()
		defer c.server.logPanic("channel")
		serve(ch)
	})
}

// serveForward serves direct-tcpip: a connection from the node, to loopback only.
func (c *connection) serveForward(ch ssh.NewChannel) {
	var target struct {
		Host       string
		Port       uint32
		OriginHost string
		OriginPort uint32
	}
	if err := ssh.Unmarshal(ch.ExtraData(), &target); err != nil || target.Port > 65535 {
		_ = ch.Reject(ssh.ConnectionFailed, "malformed request")
		return
	}
	ip := net.ParseIP(target.Host)
	if target.Host == "localhost" {
		ip = net.IPv4(127, 0, 0, 1)
	}
	if ip == nil || !ip.IsLoopback() {
		_ = ch.Reject(ssh.Prohibited, "administratively prohibited: the lab forwards to loopback only")
		return
	}
	dialer := net.Dialer{Timeout: 10 * time.Second}
	out, err := dialer.DialContext(context.Background(), "tcp", net.JoinHostPort(ip.String(), fmt.Sprint(target.Port)))
	if err != nil {
		_ = ch.Reject(ssh.ConnectionFailed, "Connection refused")
		return
	}
	defer out.Close()
	in, requests, err := ch.Accept()
	if err != nil {
		return
	}
	defer in.Close()
	tcp, _ := out.(*net.TCPConn)
	ended, sent := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		defer c.server.logPanic("forward")
		// The requests end with the channel, also when the client is killed.
		ssh.DiscardRequests(requests)
		_ = out.Close()
	}()
	go func() {
		defer close(sent)
		defer c.server.logPanic("forward")
		_, _ = io.Copy(out, in)
		_ = tcp.CloseWrite()
	}()
	_, _ = io.Copy(in, out)
	_ = in.CloseWrite()
	<-sent
	_ = in.Close()
	<-ended
}
