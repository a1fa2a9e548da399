//go:build e2e && linux

package hosts

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
)

func mountedBelow(dir string) (bool, error) {
	table, err := os.ReadFile("/proc/self/mountinfo")
	return strings.Contains(string(table), " "+dir+"/"), err
}

// envSweeper makes a test binary the companion that sweeps the places that it lists.
const envSweeper = "NOVATUI_E2E_SWEEPER"

// Companion must be called first in TestMain. In the process that Guard starts
// it waits until the tests have ended, in whatever way, sweeps, and does not
// return.
func Companion() {
	if os.Getenv(envSweeper) == "" {
		return
	}
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	_, _ = io.Copy(io.Discard, os.Stdin) // ends when the tests' end of the pipe does
	var places []place
	for field := range strings.FieldsSeq(os.Getenv(envSweeper)) {
		if p, err := strconv.Atoi(field); err == nil {
			places = append(places, place(p))
		}
	}
	if err := sweep(places); err != nil {
		fmt.Fprintln(os.Stderr, "cleaning up after the end-to-end tests:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// Guard starts the companion, which takes the hosts down when this process
// ends without having done so: killed, panicked, run out of time. It keeps the
// machine's place until then. release ends it and waits for it. After an
// interruption release must not be called: tests still start hosts until the process ends.
func (k *Kit) Guard() (release func() error, err error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := exec.Command(exe)
	c.Env = append(os.Environ(), envSweeper+"="+strings.Trim(fmt.Sprint(k.Places()), "[]"))
	c.Stderr = os.Stderr
	c.ExtraFiles = k.locks
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	pipe, err := c.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := c.Start(); err != nil {
		return nil, err
	}
	return func() error { return errors.Join(pipe.Close(), c.Wait()) }, nil
}
