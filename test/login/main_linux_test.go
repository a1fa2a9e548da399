package login

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// The test program runs three times: as go test has started it, as the first process of
// the world, and there as the one that runs the tests. This variable says which it is.
const (
	partVariable = "NOVATUI_TEST_WORLD"
	partFirst    = "first"
	partTests    = "tests"
	partOver     = "over" // for whatever the tests start: it plays none of these parts
)

// programVariable names the build of novatui that the tests run.
const programVariable = "NOVATUI_TEST_PROGRAM"

// missing says why there is no world here; empty inside of it.
var missing string

func TestMain(m *testing.M) {
	if code, ours := askPass(os.Args); ours {
		os.Exit(code)
	}
	flag.Parse()
	switch os.Getenv(partVariable) {
	case "":
		os.Exit(outside(m))
	case partFirst:
		os.Exit(first())
	case partTests:
		os.Exit(runTests(m))
	}
	fmt.Fprintln(os.Stderr, "the test program was started from within its own tests:", os.Args)
	os.Exit(2)
}

// programs are what the world is made of, by the Debian package that has them.
var programs = []struct{ program, debian string }{
	{"ssh", "openssh-client"}, {"/usr/sbin/sshd", "openssh-server"}, {"sudo", "sudo"}, {"doas", "opendoas"},
	{"tcsh", "tcsh"}, {"fish", "fish"}, {"zsh", "zsh"}, {"nc", "netcat-openbsd"},
	{"google-authenticator", "libpam-google-authenticator"},
}

// needs says in one sentence what is missing for a world, if anything is.
func needs() string {
	if !labtest.More() {
		return "logging in to real servers needs root and some packages: NOVATUI_TEST_TIER=ci asks for it"
	}
	if os.Getuid() != 0 {
		return "logging in to real servers needs root, because each test has users and sshd of its own"
	}
	var packages []string
	for _, p := range programs {
		if _, err := exec.LookPath(p.program); err != nil {
			packages = append(packages, p.debian)
		}
	}
	if len(packages) > 0 {
		return "logging in to real servers needs Debian's packages " + strings.Join(packages, ", ")
	}
	return ""
}

// outside starts the world and hands its verdict on.
func outside(m *testing.M) int {
	if f := flag.Lookup("test.list"); f != nil && f.Value.String() != "" {
		return m.Run()
	}
	if missing = needs(); missing != "" {
		return m.Run() // every test skips, and says why
	}
	program, remove, err := labtest.Program()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = remove() }() // a build in a temporary folder
	// The world ends with the thread that started it.
	runtime.LockOSThread()
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Args[0] = os.Args[0]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.Env = append(os.Environ(), partVariable+"="+partFirst, programVariable+"="+program)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		Pdeathsig:  syscall.SIGKILL,
	}
	err = cmd.Run()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &exit):
		return max(exit.ExitCode(), 1)
	case errors.Is(err, syscall.EPERM):
		missing = "logging in to real servers needs the right to make namespaces, which this container does not give"
		return m.Run()
	}
	fmt.Fprintln(os.Stderr, "starting the world:", err)
	return 1
}

// first is the first process of the world. It furnishes it, starts the tests, and takes
// in every process that lost its parent, as init does.
func first() int {
	if err := furnish(); err != nil {
		fmt.Fprintln(os.Stderr, "furnishing the world:", err)
		return 1
	}
	self, err := os.Executable()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	tests, err := os.StartProcess(self, os.Args, &os.ProcAttr{
		Env: operatorEnvironment(), Files: []*os.File{os.Stdin, os.Stdout, os.Stderr},
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, "starting the tests:", err)
		return 1
	}
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			fmt.Fprintln(os.Stderr, "waiting for the tests:", err)
			return 1
		case pid == tests.Pid && status.Exited():
			return status.ExitStatus()
		case pid == tests.Pid:
			fmt.Fprintln(os.Stderr, "the tests were ended by", status.Signal())
			return 1
		}
	}
}

// runTests runs the tests, more at once than there are cores: most of them wait, for a
// push that is approved after a while, or for a line that is cut.
func runTests(m *testing.M) int {
	if err := errors.Join(os.Setenv(partVariable, partOver), flag.Set("test.parallel", "12")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code := m.Run()
	if left := leftBehind(); left != "" {
		fmt.Fprintln(os.Stderr, "every test has closed its transport, and these still run:\n"+left)
		return max(code, 1)
	}
	return code
}

// leftBehind lists what still runs of ssh a while after the tests.
func leftBehind() string {
	for end := time.Now().Add(5 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		left := ""
		names, _ := filepath.Glob("/proc/[0-9]*/comm")
		for _, name := range names {
			if b, _ := os.ReadFile(name); string(b) == "ssh\n" {
				line, _ := os.ReadFile(filepath.Join(filepath.Dir(name), "cmdline")) // it may just have ended
				left += strings.ReplaceAll(string(line), "\x00", " ") + "\n"
			}
		}
		if left == "" || time.Now().After(end) {
			return left
		}
	}
}

// inWorld begins every test that needs the world.
func inWorld(t *testing.T) {
	t.Helper()
	if missing != "" {
		t.Skip(missing)
	}
	t.Parallel()
}
