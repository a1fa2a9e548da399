package ssh

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// askingFor is the variable that says which login a question belongs to. It holds a
// number; no answer ever stands in an environment.
const askingFor = "NOVATUI_ASKING_FOR"

// maxAsked bounds a question and an answer on their way, in bytes.
const maxAsked = 64 << 10

type (
	askedQuestion struct {
		For    string `json:"for"`
		Hint   string `json:"hint"` // SSH_ASKPASS_PROMPT: empty, confirm or none
		Prompt string `json:"prompt"`
	}
	givenAnswer struct {
		Text string `json:"text"`
		OK   bool   `json:"ok"`
	}
)

// AskPass plays the program that ssh starts to ask a question (SSH_ASKPASS in ssh(1)):
// it hands the question to the novatui that started that ssh, and prints the answer.
// ours is false when the program was started as anything else. Every program that
// makes a Transport calls it before all else.
func AskPass(args []string) (status int, ours bool) {
	if len(args) == 0 || filepath.Base(args[0]) != askingProgram {
		return 0, false
	}
	// What is typed passes through here: a crash must not leave it in a file.
	_ = unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{}) // it can always be lowered
	q := askedQuestion{For: os.Getenv(askingFor), Hint: os.Getenv("SSH_ASKPASS_PROMPT")}
	if len(args) > 1 {
		q.Prompt = args[1][:min(len(args[1]), maxAsked/2)]
	}
	a, err := passOn(filepath.Join(filepath.Dir(args[0]), askSocket), q)
	if err != nil || !a.OK {
		return 1, true
	}
	if _, err := fmt.Println(a.Text); err != nil {
		return 1, true
	}
	return 0, true
}

func passOn(socket string, q askedQuestion) (givenAnswer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), agentTime)
	defer cancel()
	c, err := (&net.Dialer{}).DialContext(ctx, "unix", socket)
	if err != nil {
		return givenAnswer{}, fmt.Errorf("forwarding the prompt to novatui: %w", err)
	}
	defer c.Close() //nolint:errcheck // everything was said
	if err := json.NewEncoder(c).Encode(q); err != nil {
		return givenAnswer{}, fmt.Errorf("forwarding the prompt to novatui: %w", err)
	}
	var a givenAnswer
	if err := json.NewDecoder(io.LimitReader(c, maxAsked)).Decode(&a); err != nil {
		return givenAnswer{}, fmt.Errorf("forwarding the prompt to novatui: %w", err)
	}
	return a, nil
}

const askSocket = "ask"

// askServer takes the questions of every ssh that was started here.
type askServer struct {
	dir    string
	socket net.Listener
	wg     sync.WaitGroup

	mu    sync.Mutex
	count int
	runs  map[string]expected
}

type expected struct {
	ctx context.Context //nolint:containedctx // of the login that the question belongs to
	run *sshRun
}

func newAskServer(dir string) (*askServer, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding the novatui binary for SSH_ASKPASS: %w", err)
	}
	if err := os.Symlink(program, filepath.Join(dir, askingProgram)); err != nil {
		return nil, fmt.Errorf("setting up ssh prompts: %w", err)
	}
	a := &askServer{dir: dir, runs: map[string]expected{}}
	// The socket gets its name once somebody listens there: without a listener the folder would
	// look like that of a program that was killed (see sweep).
	path := filepath.Join(dir, askSocket)
	if a.socket, err = net.Listen("unix", path+"-"); err != nil {
		return nil, fmt.Errorf("setting up ssh prompts: %w", err)
	}
	if err := os.Rename(path+"-", path); err != nil {
		return nil, errors.Join(fmt.Errorf("setting up ssh prompts: %w", err), a.socket.Close())
	}
	a.wg.Add(1)
	go func() { defer a.wg.Done(); a.serve() }() // close waits for it
	return a, nil
}

func (a *askServer) close() error {
	err := a.socket.Close()
	a.wg.Wait()
	return err
}

// expect gives a login the number by which its questions are known.
func (a *askServer) expect(ctx context.Context, run *sshRun) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.count++
	id := strconv.Itoa(a.count)
	a.runs[id] = expected{ctx, run}
	return id
}

func (a *askServer) forget(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.runs, id)
}

func (a *askServer) serve() {
	for {
		c, err := a.socket.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(lookEvery) // One that gave up, or no file descriptor is free just now.
			continue
		}
		a.wg.Add(1)
		go func() {
			defer a.wg.Done()
			defer c.Close() //nolint:errcheck // whoever asked has the answer, or is gone
			a.take(c)
		}()
	}
}

// take answers one question.
func (a *askServer) take(c net.Conn) {
	var q askedQuestion
	_ = c.SetReadDeadline(time.Now().Add(agentTime)) // a Unix socket always has deadlines
	if err := json.NewDecoder(io.LimitReader(c, maxAsked)).Decode(&q); err != nil {
		return
	}
	_ = c.SetReadDeadline(time.Time{})
	a.mu.Lock()
	e, known := a.runs[q.For]
	a.mu.Unlock()
	if !known {
		return // The login is over.
	}
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	gone := make(chan struct{})
	go func() { // ends when the other side does, or when this function closes c
		defer close(gone)
		_, _ = c.Read(make([]byte, 1)) // nothing comes any more but the end
		cancel()
	}()
	text, ok := e.run.answer(ctx, q.Hint, q.Prompt)
	_ = json.NewEncoder(c).Encode(givenAnswer{Text: text, OK: ok}) // to one that may be gone
	_ = c.Close()
	<-gone
}
