package login

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/pem"
	"os"
	"os/exec"
	"testing"

	xssh "golang.org/x/crypto/ssh"
)

// securityKey logs in with a key whose private half is on a device that wants to be touched.
func securityKey(t *testing.T) {
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("the security key made of software needs gcc")
	}
	smartcard(t)
	provider := worldDir + "/" + unique("securitykey") + ".so"
	do(t, "gcc", "-shared", "-fPIC", "-o", provider, "testdata/securitykey.c", "-l:libcrypto.so.3")
	k := deviceKey(t)
	s := serve(t, "m1", accepts(t, k))
	s.config("IdentityFile "+k, "IdentitiesOnly yes", "SecurityKeyProvider "+provider)
	h := knows(t)
	h.getsIn(s)
	if h.questions("notice") == 0 {
		t.Errorf("novatui does not say that the key waits for a finger:\n%s", h.seen())
	}
}

// smartcard shows that the operator's PKCS11Provider is asked for keys, by ssh and by novatui.
func smartcard(t *testing.T) {
	t.Helper()
	asked := worldDir + "/" + unique("asked")
	do(t, "gcc", "-shared", "-fPIC", `-DASKED="`+asked+`"`, "-o", asked+".so", "testdata/smartcard.c")
	s := serve(t, "m1")
	s.config("PKCS11Provider " + asked + ".so")
	for who, getsIn := range map[string]func(){
		"ssh":     func() { nobody(t).sshGetsIn(s) },
		"novatui": func() { nobody(t).novatuiGetsIn(s) },
	} {
		getsIn()
		if err := os.Remove(asked); err != nil {
			t.Errorf("%s does not ask the smartcard: %v", who, err)
		}
	}
}

// deviceKey writes the key file that ssh-keygen -t ed25519-sk would write, for a device that
// finds the private key in the handle (PROTOCOL.key and PROTOCOL.u2f of OpenSSH).
func deviceKey(t *testing.T) string {
	t.Helper()
	const kind, application = "sk-ssh-ed25519@openssh.com", "ssh:"
	pub, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	blob := xssh.Marshal(struct {
		Kind        string
		Pub         []byte
		Application string
	}{kind, pub, application})
	secret := xssh.Marshal(struct {
		Check1, Check2 uint32
		Kind           string
		Pub            []byte
		Application    string
		Flags          byte // 1: it wants to be touched
		Handle         []byte
		Reserved       string
		Comment        string
	}{7, 7, kind, pub, application, 1, private.Seed(), "", "device"})
	for i := byte(1); len(secret)%8 != 0; i++ {
		secret = append(secret, i)
	}
	file := append([]byte("openssh-key-v1\x00"), xssh.Marshal(struct {
		Cipher, KDF, KDFOptions string
		Keys                    uint32
		Pub, Secret             []byte
	}{"none", "none", "", 1, blob, secret})...)
	path := "/root/.ssh/keys/" + unique("device")
	for name, text := range map[string]string{
		path:          string(pem.EncodeToMemory(&pem.Block{Type: "OPENSSH PRIVATE KEY", Bytes: file})),
		path + ".pub": kind + " " + base64.StdEncoding.EncodeToString(blob) + " device\n",
	} {
		if err := write(name, 0o600, text); err != nil {
			t.Fatal(err)
		}
	}
	return path
}
