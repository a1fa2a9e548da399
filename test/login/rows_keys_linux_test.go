package login

import (
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// Keys, agents and passphrases.
var keyRows = []row{
	{"4a", "Eight keys in the agent, IdentitiesOnly, a key file of which only the `.pub` is there; IdentityAgent with `%i`, a variable, none; a dead agent", "yes", agents, nil},
	{"4b", "AddKeysToAgent: the next command does not ask for the passphrase again", "yes", addToAgent, nil},
	{"5a", "Keys: ed25519, RSA, ECDSA, PKCS8, PEM, certificates; a passphrase is asked for once for all nodes", "yes", keyFiles, nil},
	{"5b", "An encrypted key in PKCS8", "yes", lockedPKCS8, nil},
	{"5c", "A mistyped passphrase: the next question says so, and one right answer serves all nodes", "yes", mistyped, nil},
	{"5d", "A key on a security key, without an agent: \"touch it\" is shown; PKCS11Provider", "yes", securityKey, nil},
	{"5e", "SSH_ASKPASS, where there is no terminal", "yes", ownAskpass, nil},
}

func agents(t *testing.T) {
	var keys []string
	for range 8 {
		keys = append(keys, key(t, "ed25519", ""))
	}
	right := keys[7] // sshd ends a login after six keys
	all, one := agent(t, keys...), agent(t, right)
	s := serve(t, "m1", accepts(t, right, "/root/.ssh/id_ed25519"))
	if err := os.Remove(right); err != nil { // only the agent has the private half now
		t.Fatal(err)
	}
	variable := strings.ToUpper(strings.ReplaceAll(unique("agent"), "-", "_"))
	if err := os.Setenv(variable, one); err != nil {
		t.Fatal(err)
	}
	for _, config := range [][]string{
		{"IdentityAgent " + all, "IdentitiesOnly yes", "IdentityFile " + right + ".pub"},
		{"IdentityAgent " + strings.Replace(one, "/0/", "/%i/", 1), "IdentityFile /nowhere"},
		{"IdentityAgent $" + variable, "IdentityFile /nowhere"},
		{"IdentityAgent none"},
		{"IdentityAgent /run/user/0/dead"},
	} {
		s.config(config...)
		nobody(t).getsIn(s)
	}
	s.config("IdentityAgent /run/user/0/dead", "IdentityFile /nowhere")
	if _, err := connectWith(t, nobody(t).novatui(t), s.node()); remote.FailureOf(err) != remote.FailureAuth {
		t.Errorf("without any key: %v", err)
	}
}

func addToAgent(t *testing.T) {
	locked := key(t, "ed25519", "horse staple")
	s := serve(t, "m1", accepts(t, locked))
	s.config("IdentityFile "+locked, "IdentitiesOnly yes", "AddKeysToAgent yes", "IdentityAgent "+agent(t))
	h := knows(t, "passphrase", "horse staple")
	h.novatuiGetsIn(s)
	if n := h.questions("passphrase"); n != 1 {
		t.Errorf("asked for the passphrase %d times, not once", n)
	}
	nobody(t).novatuiGetsIn(s) // plan, after diagnose
	nobody(t).sshGetsIn(s)
}

func keyFiles(t *testing.T) {
	certified, ca := key(t, "ed25519", ""), key(t, "ed25519", "")
	do(t, "ssh-keygen", "-q", "-s", ca, "-I", "ann", "-n", "deploy", certified+".pub")
	authority := worldDir + "/accepted/" + unique("authority")
	if err := write(authority, 0o644, public(t, ca)+"\n"); err != nil {
		t.Fatal(err)
	}
	locked := key(t, "ed25519", "horse staple")
	open := []string{
		key(t, "ed25519", ""), key(t, "rsa", ""), key(t, "ecdsa", ""), key(t, "ecdsa", "", "-m", "PKCS8"),
		locked, key(t, "rsa", "horse staple", "-m", "PEM"),
	}
	takes := accepts(t, open...)
	s := serve(t, "m1", takes, "TrustedUserCAKeys "+authority)
	for _, k := range append(open, certified) {
		s.config("IdentityFile "+k, "IdentitiesOnly yes")
		knows(t, "passphrase", "horse staple").getsIn(s)
	}
	h := knows(t, "passphrase", "horse staple")
	threeNodes(t, h, locked, takes)
	if n := h.questions("passphrase"); n != 1 {
		t.Errorf("asked for the passphrase %d times, not once for three nodes", n)
	}
}

// threeNodes connects to three nodes at once that take a key.
func threeNodes(t *testing.T, h *human, key, takes string) {
	t.Helper()
	var nodes []*server
	for _, name := range []string{"m1", "m2", "m3"} {
		s := serve(t, name, takes)
		s.config("IdentityFile "+key, "IdentitiesOnly yes")
		nodes = append(nodes, s)
	}
	tr := h.novatui(t)
	for i, err := range remote.Each(nodes, func(_ int, s *server) error {
		_, err := connectWith(t, tr, s.node())
		return err
	}) {
		if err != nil {
			t.Errorf("%s: %v", nodes[i].name, err)
		}
	}
}

func lockedPKCS8(t *testing.T) {
	locked := key(t, "ecdsa", "horse staple", "-m", "PKCS8")
	s := serve(t, "m1", accepts(t, locked))
	s.config("IdentityFile "+locked, "IdentitiesOnly yes")
	knows(t, "passphrase", "horse staple").getsIn(s)
}

func mistyped(t *testing.T) {
	locked := key(t, "ed25519", "horse staple")
	tries := 0
	h := knows(t, "passphrase", func() string {
		if tries++; tries == 1 {
			return "hrose staple"
		}
		return "horse staple"
	})
	threeNodes(t, h, locked, accepts(t, locked))
	if n := h.questions("passphrase"); n != 2 {
		t.Fatalf("asked for the passphrase %d times, not twice", n)
	}
	if again(h.asked[0]) || !again(h.asked[1]) {
		t.Error("the second question does not say that the first answer was wrong, or the first one does")
	}
}

func ownAskpass(t *testing.T) {
	locked := key(t, "ed25519", "horse staple")
	s := serve(t, "m1", accepts(t, locked))
	s.config("IdentityFile "+locked, "IdentitiesOnly yes")
	h := knows(t, "passphrase", "horse staple")
	h.sshGetsIn(s)
	reaches(t, []string{"SSH_ASKPASS=" + h.keyboard(), "SSH_ASKPASS_REQUIRE=force"}, s)
}
