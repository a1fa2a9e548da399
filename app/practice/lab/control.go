package lab

import (
	"bufio"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/novatui/novatui/app/practice/lab/control"
)

// labFile is DIR/.lab/lab.json: how to reach the supervisor, and what to clean
// up when it cannot be reached. Only the lab's owner can read it.
type labFile struct {
	Schema string `json:"schema"`
	PID    int    `json:"pid"`
	control.Address
	Cluster string     `json:"cluster"`
	Nodes   []nodeInfo `json:"nodes"`
	// Created says that Up made the folder, so Down takes it away.
	Created bool `json:"created"`
}

func (f labFile) write(dir string) error {
	b, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	temp := control.File(dir) + ".new"
	if err := os.WriteFile(temp, b, 0o600); err != nil {
		return fmt.Errorf("writing lab.json: %w", err)
	}
	if err := os.Rename(temp, control.File(dir)); err != nil {
		return fmt.Errorf("writing lab.json: %w", err)
	}
	return nil
}

// Bounds of the control port.
const (
	maxRequest  = 1 << 20
	maxClients  = 256
	requestTime = 10 * time.Second // to send the control.Request
	replyTime   = 30 * time.Second // to take one line of the answer
)

// controlServer answers the control port.
type controlServer struct {
	listener net.Listener
	token    string
	handle   func(ctx context.Context, r control.Request, w *replyWriter) control.Reply
	log      func(format string, args ...any)
	cancel   context.CancelFunc // ends every control.Request
	wg       sync.WaitGroup
}

// serve runs until the listener is closed and every client is done; clients are
// cancelled through ctx.
func (c *controlServer) serve(ctx context.Context) {
	places := make(chan struct{}, maxClients)
	for {
		conn, err := c.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			break
		}
		if err != nil {
			time.Sleep(poll) // out of descriptors: let some be freed
			continue
		}
		select {
		case places <- struct{}{}:
		default:
			_ = conn.Close()
			continue
		}
		c.wg.Go(func() {
			defer func() { <-places }()
			defer func() {
				if r := recover(); r != nil {
					c.log("panic in a control request: %v", r)
				}
			}()
			defer conn.Close()
			c.client(ctx, conn)
		})
	}
	c.wg.Wait()
}

func (c *controlServer) client(ctx context.Context, conn net.Conn) {
	_ = conn.SetReadDeadline(time.Now().Add(requestTime))
	var r control.Request
	// A decoder may leave the newline unread. Closing then resets the connection, and the client loses the reply's end.
	line, err := bufio.NewReader(io.LimitReader(conn, maxRequest)).ReadBytes('\n')
	if err != nil || json.Unmarshal(line, &r) != nil {
		return
	}
	w := &replyWriter{conn: conn, enc: json.NewEncoder(conn)}
	if subtle.ConstantTimeCompare([]byte(r.Token), []byte(c.token)) != 1 {
		w.send(control.Reply{Done: true, Error: "wrong token", Exit: exitFailure})
		return
	}
	_ = conn.SetReadDeadline(time.Time{})
	ctx, cancel := context.WithCancel(ctx)
	watch := make(chan struct{})
	go func() {
		defer close(watch)
		defer func() { _ = recover() }()
		_, _ = io.Copy(io.Discard, conn) // a client says nothing more until it goes
		cancel()
	}()
	last := c.handle(ctx, r, w)
	last.Done = true
	w.send(last)
	cancel()
	_ = conn.Close()
	<-watch
}

// replyWriter sends lines; its out and err are writers of the two streams.
type replyWriter struct {
	mu   sync.Mutex
	conn net.Conn
	enc  *json.Encoder
	fail error
}

func (w *replyWriter) send(r control.Reply) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fail != nil {
		return
	}
	_ = w.conn.SetWriteDeadline(time.Now().Add(replyTime))
	w.fail = w.enc.Encode(r)
}

func (w *replyWriter) failed() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.fail
}

type outWriter struct{ *replyWriter }

func (w outWriter) Write(b []byte) (int, error) {
	w.send(control.Reply{Out: b})
	return len(b), w.failed()
}

type errWriter struct{ *replyWriter }

func (w errWriter) Write(b []byte) (int, error) {
	w.send(control.Reply{Err: b})
	return len(b), w.failed()
}

// ask sends a request to the supervisor of the lab and gives its answer.
func (f labFile) ask(ctx context.Context, r control.Request) (json.RawMessage, error) {
	answer, err := f.Call(ctx, r, io.Discard, io.Discard)
	if err == nil && answer.Error != "" {
		err = &replyError{text: answer.Error, kind: errorKinds[answer.Kind]}
	}
	return answer.Result, err
}

// replyError is an error as the supervisor said it: its text has the words of
// the sentinel already.
type replyError struct {
	text string
	kind error
}

func (e *replyError) Error() string { return e.text }
func (e *replyError) Unwrap() error { return e.kind }

// errorKinds are the sentinels that cross the control port.
var errorKinds = map[string]error{
	"unknown-fault": ErrUnknownFault, "bad-nodes": ErrBadNodes, "no-effect": ErrNoEffect, "no-mount": ErrNoMount,
}

// failure is a reply that carries an error.
func failure(err error) control.Reply {
	r := control.Reply{Error: err.Error(), Exit: exitFailure}
	for kind, sentinel := range errorKinds {
		if errors.Is(err, sentinel) {
			r.Kind = kind
		}
	}
	return r
}
