package classroom

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// SeatVariable names the folder of the seat that this program was started for. Trainees cannot set it: their SSH
// server takes no variable but those of the language.
const SeatVariable = "NOVATUI_SEAT"

// Seat is a trainee's place in a session with a trainer: a folder through which the two wizards talk, and which holds
// the trainee's own state. Whoever sits there may do the drill and nothing else on this machine.
type Seat struct{ Dir string }

// The files of a seat.
const (
	assignmentFile = "seat.json" // what is played there
	controlFile    = "word.json" // what the trainer wants
	progressFile   = "seen.json" // how far the trainee is
	seatLock       = "lock"      // held by the program that sits there
	hostLock       = "../lock"   // held by the trainer's, as long as the session goes on
)

// Assignment is what the trainer's program has a seat play.
type Assignment struct {
	Drill    string `json:"drill"`
	Folder   string `json:"folder,omitempty"` // of scenarios that are not ours
	Platform string `json:"platform,omitempty"`
	Temp     string `json:"temp"` // where the lab is made
	// Lang was asked for on the trainer's command line; Locale counts where the trainee's own ssh names none.
	Lang   string `json:"lang,omitempty"`
	Locale string `json:"locale,omitempty"`
}

func (s Seat) file(name string) string { return filepath.Join(s.Dir, name) }

// read gives a file of the seat, as far as its reader may take it.
func (s Seat) read(name string) ([]byte, error) {
	f, err := os.Open(s.file(name))
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(f, drills.MostSeat+1))
	return b, errors.Join(err, f.Close())
}

func (s Seat) write(name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return engine.WriteFile(s.file(name), b)
}

// ReadAssignment returns what is played at the seat.
func (s Seat) ReadAssignment() (a Assignment, err error) {
	b, err := s.read(assignmentFile)
	if err == nil {
		err = json.Unmarshal(b, &a)
	}
	if err != nil {
		return a, fmt.Errorf("reading the seat: %w", err)
	}
	return a, nil
}

// WriteProgress records how far the trainee is.
func (s Seat) WriteProgress(seen drills.Seen) error { return s.write(progressFile, seen) }

// ReadControl returns what the trainer wants. Without a trainer the session is over.
func (s Seat) ReadControl() (drills.Word, error) {
	if findLockHolder(s.file(hostLock)) == 0 {
		return drills.Word{Ended: true}, nil
	}
	b, err := s.read(controlFile)
	if errors.Is(err, fs.ErrNotExist) {
		return drills.Word{}, nil
	}
	if err != nil {
		return drills.Word{}, err
	}
	return drills.ParseWord(b)
}

// ReadProgress returns how far the trainee is, and whether he ever came.
func (s Seat) ReadProgress() (seen drills.Seen, came bool, err error) {
	b, err := s.read(progressFile)
	if errors.Is(err, fs.ErrNotExist) {
		return seen, false, nil
	}
	if err == nil {
		seen, err = drills.ParseSeen(b)
	}
	return seen, true, err
}

// findLockHolder returns the process that holds a lock file, 0 for none. The kernel tells it, so it is no process that has
// another one's number by now.
func findLockHolder(path string) int {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	if err := unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock); err != nil || lock.Type == unix.F_UNLCK {
		return 0
	}
	return int(lock.Pid)
}

// errHeld: another process holds the lock.
var errHeld = errors.New("held by another process")

// lockFile takes a lock file until it is closed. A process must open the file only once: closing it anywhere lets go.
func lockFile(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	err = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	if errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EACCES) {
		err = errHeld
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", path, err), f.Close())
	}
	return f, nil
}

const (
	seatPoll = 100 * time.Millisecond
	// handOverTimeout is how long a wizard may take to make room for the next one of the same trainee.
	handOverTimeout = 30 * time.Second
)

// Lock takes the seat until the file is closed. Whoever comes with the same key again, because his line has broken, goes on where he was: the wizard
// that is still open there is closed, as with its terminal.
func (s Seat) Lock(ctx context.Context) (*os.File, error) {
	ctx, cancel := context.WithTimeout(ctx, handOverTimeout)
	defer cancel()
	look := time.NewTicker(seatPoll)
	defer look.Stop()
	for asked := 0; ; {
		f, err := lockFile(s.file(seatLock))
		if !errors.Is(err, errHeld) {
			return f, err
		}
		if pid := findLockHolder(s.file(seatLock)); pid > 1 && pid != asked {
			_ = syscall.Kill(pid, syscall.SIGHUP) // it may have ended just now
			asked = pid
		}
		select {
		case <-ctx.Done():
			return nil, msg.WithHint(msg.Error{Msg: msg.M("host.seat.taken")}, msg.M("host.seat.hint.taken"))
		case <-look.C:
		}
	}
}

// evict ends the wizard that sits there: it is asked, then told, then killed.
func (s Seat) evict(ctx context.Context) {
	for _, signal := range []syscall.Signal{0, syscall.SIGTERM, syscall.SIGTERM, syscall.SIGKILL} {
		if pid := findLockHolder(s.file(seatLock)); pid > 1 && signal != 0 {
			_ = syscall.Kill(pid, signal)
		}
		if s.waitUntilFree(ctx, 4*time.Second) {
			return
		}
	}
}

// waitUntilFree waits until nobody sits there any more.
func (s Seat) waitUntilFree(ctx context.Context, most time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	look := time.NewTicker(seatPoll)
	defer look.Stop()
	for {
		if findLockHolder(s.file(seatLock)) == 0 {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-look.C:
		}
	}
}
