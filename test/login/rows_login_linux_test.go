package login

import (
	"os"
	"strings"
	"testing"
	"time"
)

// Logging in with more than a key.
var loginRows = []row{
	{"7a", "A password; a key and a password; a key, a password and a one-time code", "yes", factors, nil},
	{"7b", "An approval on the phone that takes 14 s", "yes", push, nil},
	{"7c", "A login URL in the SSH banner, and \"Press ENTER when done\"", "yes", loginURL, nil},
	{"7d", "What PAM says before it asks for the password; an expired password that has to be changed", "yes", changePassword, nil},
}

func factors(t *testing.T) {
	codes := newCodes(t)
	for what, lines := range map[string][]string{
		"password":               {"AuthenticationMethods password"},
		"key and password":       {"AuthenticationMethods publickey,password"},
		"key, password and code": {byPassword, codes.auth(), "AuthenticationMethods publickey,keyboard-interactive"},
	} {
		t.Run(what, func(t *testing.T) {
			knows(t, "password", passwordOf("deploy"), "code", codes.next).getsIn(serve(t, "m1", lines...))
		})
	}
}

func push(t *testing.T) {
	s := serve(t, "m1", runs(t, "echo 'A request was sent to your phone.'; sleep 14"), "AuthenticationMethods keyboard-interactive")
	knows(t).getsInAtOnce(s)
}

func loginURL(t *testing.T) {
	visited := worldDir + "/" + unique("visited")
	url := "https://login.example.test/device?code=" + unique("BDWP")
	banner := worldDir + "/texts/" + unique("banner")
	if err := write(banner, 0o644, "To log in, open\n\n    "+url+"\n\n"); err != nil {
		t.Fatal(err)
	}
	s := serve(t, "m1", "Banner "+banner, "AuthenticationMethods keyboard-interactive",
		// Whatever is typed is right, as long as the page was visited.
		authCode("[default=ignore]", newCodes(t), "Press ENTER when done: "), runs(t, "test -e "+visited))
	for _, getsIn := range []func(h *human){
		func(h *human) { h.sshGetsIn(s) },
		func(h *human) { h.novatuiGetsIn(s) },
	} {
		_ = os.Remove(visited) // it may not be there
		var h *human
		h = knows(t, "enter", func() string {
			// He can only open what he was shown.
			for end := time.Now().Add(5 * time.Second); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
				if strings.Contains(h.seen(), url) {
					if err := write(visited, 0o644, ""); err != nil {
						t.Error(err)
					}
					return ""
				}
			}
			t.Errorf("the URL was not shown before the question:\n%s", h.seen())
			return ""
		})
		getsIn(h)
	}
}

func changePassword(t *testing.T) {
	words := "Use the password of the directory, not that of your mail."
	s := serve(t, "m1", says(t, words), byPassword, "AuthenticationMethods keyboard-interactive")
	h := knows(t, "password", passwordOf("deploy"))
	h.sshGetsIn(s)
	h = knows(t, "password", passwordOf("deploy"))
	h.novatuiGetsIn(s)
	if !strings.Contains(h.seen(), words) {
		t.Errorf("what PAM says was not shown:\n%s", h.seen())
	}

	s.config("User expired")
	password, next := passwordOf("expired"), ""
	for _, getsIn := range []func(h *human){
		func(h *human) { h.sshGetsIn(s) },
		func(h *human) { h.novatuiGetsIn(s) },
	} {
		do(t, "chage", "-d", "0", "expired")
		next = unique("Quite-An0ther")
		getsIn(knows(t, "new password", next, "password", func() string { return password }))
		password = next
	}
}
