package login

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
)

// The ways of logging in by PAM that operators meet, made of Debian's modules.

// byPassword asks for the password of the account.
const byPassword = "auth required pam_unix.so nodelay"

// codes are one-time codes. A server takes each of them once.
type codes struct {
	file string
	mu   sync.Mutex
	left []string
	used []string
}

func newCodes(t testing.TB) *codes {
	t.Helper()
	c := &codes{file: worldDir + "/codes/" + unique("codes")}
	for range 10 {
		c.left = append(c.left, fmt.Sprint(10000000+rand.IntN(90000000)))
	}
	// Emergency codes are the ones that do not depend on the time of day.
	if err := write(c.file, 0o600, "JBSWY3DPEHPK3PXPJBSWY3DPEH\n\" TOTP_AUTH\n"+strings.Join(c.left, "\n")+"\n"); err != nil {
		t.Fatal(err)
	}
	return c
}

// next reads the next code off the token.
func (c *codes) next() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.left) == 0 {
		return "00000000"
	}
	code := c.left[0]
	c.left, c.used = c.left[1:], append(c.used, code)
	return code
}

// auth is the module that asks for the code.
func (c *codes) auth() string { return authCode("required", c, "Verification code: ") }

func authCode(control string, c *codes, prompt string) string {
	return fmt.Sprintf("auth %s pam_google_authenticator.so secret=%s user=root [authtok_prompt=%s]", control, c.file, prompt)
}

// says shows the operator a text in the course of the login.
func says(t testing.TB, text string) string {
	t.Helper()
	path := worldDir + "/texts/" + unique("text")
	if err := write(path, 0o644, text+"\n"); err != nil {
		t.Fatal(err)
	}
	return "auth optional pam_echo.so file=" + path
}

// runs lets a shell script decide, as root, who may pass. What it prints is shown.
func runs(t testing.TB, script string) string {
	t.Helper()
	path := worldDir + "/scripts/" + unique("script")
	if err := write(path, 0o755, "#!/bin/sh\n"+script+"\n"); err != nil {
		t.Fatal(err)
	}
	return "auth required pam_exec.so quiet stdout " + path
}
