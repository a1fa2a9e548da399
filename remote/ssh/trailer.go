package ssh

import (
	"bytes"
	"io"
	"sync/atomic"
)

// A sudo with log_output relays what a command prints. When the command ends, sudo
// drops whatever the session does not take at once, and reports success (del_io_events in
// its exec_iolog.c). Writing past it would defeat the administrator's log. So root's shell
// outlives the command, prints a trailer, and pushes that through with as much padding as
// sudo can hold. Only padding is dropped then, and the trailer proves it.

func (m marker) trailer() string { return m.first + "-end" }

// runWithTrailer is a script that runs its arguments, and then prints the trailer and the padding.
func (m marker) runWithTrailer() string {
	const (
		// Without a terminal, sudo signals only this shell, whose trap would wait for a command in
		// the foreground. With one, the command gets the signal twice.
		run = `trap 'kill $!;wait;exit 143' HUP TERM;exec 3<&0;exec "$@" <&3 3<&- & wait $! 2>/dev/null;s=$?;`
		// sudo holds a pipe of 16 pages and a buffer of 64 KiB.
		pad = `head -c $((16*$(getconf PAGESIZE 2>/dev/null||echo 65536)+65536)) /dev/zero;`
	)
	return run + `echo ` + m.first + `""-end;` + pad + `exit $s`
}

// trailerFilter passes on what comes before the trailer. Bytes that may begin the trailer
// wait for the next write; a whole line never waits.
type trailerFilter struct {
	to      io.Writer
	trailer []byte
	held    []byte
	arrived atomic.Bool
}

func (f *trailerFilter) Write(p []byte) (int, error) {
	if f.arrived.Load() {
		return len(p), nil
	}
	f.held = append(f.held, p...)
	end := bytes.Index(f.held, f.trailer)
	found := end >= 0
	if !found {
		end = max(0, len(f.held)-len(f.trailer))
		for !bytes.HasPrefix(f.trailer, f.held[end:]) {
			end++
		}
	}
	_, err := f.to.Write(f.held[:end])
	f.held = append(f.held[:0], f.held[end:]...)
	f.arrived.Store(found)
	return len(p), err
}
