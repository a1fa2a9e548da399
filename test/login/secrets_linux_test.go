package login

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// TestSecretsNowhere: what the operator types is in no file, no argument and no environment
// of any process, neither while novatui works nor afterwards.
func TestSecretsNowhere(t *testing.T) {
	inWorld(t)
	passphrase := unique("staple") + "-" + strings.Repeat("horse", 3)
	locked, codes := key(t, "ed25519", passphrase), newCodes(t)
	bastion := serve(t, "bastion", codes.auth(), accepts(t, locked), "AuthenticationMethods publickey,keyboard-interactive")
	bastion.config("IdentityFile "+locked, "IdentitiesOnly yes")
	s := serve(t, "m1")
	s.config("User planted", "ProxyJump "+bastion.name)
	code := codes.next()
	secrets := map[string]string{"passphrase": passphrase, "password of sudo": passwordOf("planted"), "one-time code": code}

	// Whoever waits for an answer is there to be looked at for a moment.
	slowly := func(secret string) func() string {
		return func() string { time.Sleep(200 * time.Millisecond); return secret } // as fast as a person types
	}
	h := knows(t, "passphrase", slowly(passphrase), "root", slowly(passwordOf("planted")), "code", slowly(code))
	// Something that has to be found shows that the search finds.
	secrets["canary"] = unique("canary")
	if err := write("/tmp/"+unique("song"), 0o600, secrets["canary"]); err != nil {
		t.Fatal(err)
	}
	bird := exec.Command("sh", "-c", "read song", secrets["canary"])
	bird.Env = append(bird.Environ(), "SONG="+secrets["canary"])
	cage, err := bird.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := bird.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cage.Close(); _ = bird.Wait() }()

	stop := watchProcesses(secrets)
	t.Run("work", func(t *testing.T) { // what it opens is closed when it ends
		h.t = t
		c := h.novatuiGetsIn(s)
		for range 3 {
			isRoot(t, c)
		}
		expect(t, searchFiles(secrets), 1)
	})
	expect(t, stop(), 2) // an argument, and the environment
	if n := h.questions(""); n != 3 {
		t.Errorf("asked %d questions, not three:\n%s", n, h.seen())
	}
	expect(t, searchFiles(secrets), 1)
}

// expect allows the canary to be found, that many times, and nothing else.
func expect(t *testing.T, found map[string]bool, canaries int) {
	t.Helper()
	for leak := range found {
		if strings.HasPrefix(leak, "canary") {
			canaries--
		} else {
			t.Error("found: " + leak)
		}
	}
	if canaries != 0 {
		t.Errorf("the search does not find what is there: %v", found)
	}
}

// watchProcesses looks at the arguments and the environment of all processes, again and
// again, until it is stopped. It tells which secret was where.
func watchProcesses(secrets map[string]string) (stop func() map[string]bool) {
	done, found := make(chan struct{}), map[string]bool{}
	var watch sync.WaitGroup
	watch.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(25 * time.Millisecond):
			}
			processes, _ := os.ReadDir("/proc")
			for _, p := range processes {
				for _, file := range []string{"cmdline", "environ"} {
					b, _ := os.ReadFile("/proc/" + p.Name() + "/" + file) // it may have ended, or be none
					for what, secret := range secrets {
						if strings.Contains(string(b), secret) {
							found[what+" in "+file+" of "+p.Name()] = true
						}
					}
				}
			}
		}
	})
	return func() map[string]bool { close(done); watch.Wait(); return found }
}

// searchFiles looks into every file that the world has and the machine has not, and tells
// which secret is where.
func searchFiles(secrets map[string]string) map[string]bool {
	found := map[string]bool{}
	for _, root := range []string{"/root", "/home", "/run", "/tmp", "/var/tmp", "/var/log", "/var/lib/sudo"} {
		device := deviceOf(root)
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil: // gone meanwhile
				return nil
			case d.IsDir() && deviceOf(path) != device: // a folder of the machine that is shown here
				return fs.SkipDir
			case !d.Type().IsRegular():
				return nil
			}
			b, _ := os.ReadFile(path)
			for what, secret := range secrets {
				if strings.Contains(string(b), secret) {
					found[what+" in "+path] = true
				}
			}
			return nil
		})
	}
	return found
}

func deviceOf(path string) uint64 {
	var s syscall.Stat_t
	if err := syscall.Lstat(path, &s); err != nil {
		return 0
	}
	return s.Dev
}
