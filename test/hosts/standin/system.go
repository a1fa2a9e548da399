//go:build e2e && linux

package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// readText returns a file without surrounding space, or nothing if it cannot be read.
func readText(path string) string {
	text, _ := os.ReadFile(path)
	return strings.TrimSpace(string(text))
}

// writeFile replaces a file in one step, so that a kubelet never sees a part of it.
func writeFile(path string, content []byte, mode os.FileMode) {
	check(os.MkdirAll(filepath.Dir(path), 0o755))
	temporary := filepath.Join(filepath.Dir(path), "."+filepath.Base(path))
	check(os.WriteFile(temporary, content, mode))
	check(os.Rename(temporary, path))
}

// stage copies a program unless the copy exists, for those whose /proc/PID/exe matters.
func stage(from, to string) string {
	if !exists(to) {
		writeFile(to, must(os.ReadFile(from)), 0o755)
	}
	return to
}

func link(target, path string) {
	check(os.MkdirAll(filepath.Dir(path), 0o755))
	if err := os.Symlink(target, path); !os.IsExist(err) {
		check(err)
	}
}

func hashHex(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

func randomHex(digits int) string { return hashHex([]byte(rand.Text()))[:digits] }

// detectAddress returns the first address that is not the loopback.
func detectAddress() string { return pickAddress(must(net.InterfaceAddrs())) }

// findDefaultInterface returns the interface of the default route, or "".
func findDefaultInterface() string {
	for line := range strings.Lines(readText("/proc/net/route")) {
		if fields := strings.Fields(line); fields[1] == "00000000" {
			return fields[0]
		}
	}
	return ""
}

// findInterfaceAddress returns the first address of an interface or, without a name, of any.
func findInterfaceAddress(name string) string {
	if name == "" {
		return detectAddress()
	}
	return pickAddress(must(must(net.InterfaceByName(name)).Addrs()))
}

func pickAddress(addresses []net.Addr) string {
	for _, address := range addresses {
		if ip, ok := address.(*net.IPNet); ok && ip.IP.To4() != nil && !ip.IP.IsLoopback() {
			return ip.IP.String()
		}
	}
	return "127.0.0.1"
}

// newChild returns a command that gets SIGTERM when ctx ends, and SIGKILL a little later.
func newChild(ctx context.Context, path string, args ...string) *exec.Cmd {
	child := exec.CommandContext(ctx, path, args...)
	child.Cancel = func() error { return child.Process.Signal(syscall.SIGTERM) }
	child.WaitDelay = 3 * time.Second
	return child
}

// runBound runs a child that dies with this process.
func runBound(child *exec.Cmd) error {
	runtime.LockOSThread() // the signal is sent when the starting thread ends
	defer runtime.UnlockOSThread()
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return child.Run()
}

func execKubectl(kubeconfig string, args []string) error {
	env := os.Environ()
	if os.Getenv("KUBECONFIG") == "" {
		env = append(env, "KUBECONFIG="+kubeconfig)
	}
	return os.NewSyscallError("exec", syscall.Exec(embedded+"/kubectl", append([]string{"kubectl"}, args...), env))
}

// notifyReady ends systemd's wait for a unit of Type=notify.
func notifyReady(socket string) {
	if conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: socket}); err == nil {
		_, _ = conn.Write([]byte("READY=1\n")) // started by hand, nobody listens
		check(conn.Close())
	}
}
