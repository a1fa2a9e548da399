package ldaplogin

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/go-ldap/ldap/v3"
	"golang.org/x/text/encoding/unicode"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// Samba's ports are fixed.
const (
	sambaPlain  = "ldap://127.0.0.1:389"
	sambaSecure = "ldaps://127.0.0.1:636"
)

// agePassword backdates pwdLastSet, which Samba allows only locally, with the control of its migration tools.
const agePassword = `import sys, samba.auth, samba.param, samba.samdb
config = samba.param.LoadParm()
config.load(sys.argv[1])
database = samba.samdb.SamDB(config.samdb_url(), session_info=samba.auth.system_session(), lp=config)
database.modify_ldif("dn: %s\nchangetype: modify\nreplace: pwdLastSet\npwdLastSet: 130000000000000000\n" % sys.argv[2],
    ["local_oid:1.3.6.1.4.1.7165.4.3.12:0"])
`

func TestVerdictsAgreeWithLoginsOnSamba(t *testing.T) {
	labtest.OnlyFull(t)
	samba, tool := findProgram(t, "samba"), findProgram(t, "samba-tool")
	for _, address := range []string{"127.0.0.1:389", "127.0.0.1:636"} {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Skipf("needs root and free ports: %v", err)
		}
		listener.Close()
	}
	f := newFixture(t)
	f.startSamba(samba, tool)
	nested := object{"groupfilter": nestedFilter}
	f.checkRows([]row{
		{name: "nested group", cause: "nested-group"},
		{name: "matching rule", config: nested},
		{name: "tokenGroups", config: object{"use_token_groups": true}},
		{name: "userdn is the root", config: object{"userdn": suffix, "groupfilter": nestedFilter}},
		{name: "Cyrillic DN with parentheses", user: "ivanov", config: nested},
		{name: "upndomain", config: object{"upndomain": "example.test", "groupfilter": nestedFilter}},
		{name: "another account by UPN", config: nested, account: "alice@example.test"},
		{name: "no account", account: "-", unknown: true, searchStatus: 1},
		{name: "another UPN suffix", user: "ivanov", config: object{"upndomain": "example.test"}, cause: "upn-mismatch", vaultSays: bindFailed},
		{name: "name with a domain", user: "alice@example.test", cause: "name-with-domain", vaultSays: bindFailed},
		{name: "userattr left at cn", user: "ivanov", config: object{"userattr": "cn"}, cause: "userattr", mentions: "userattr=sAMAccountName", vaultSays: bindFailed},
		{name: "no encryption", config: object{"url": sambaPlain}, cause: "encryption-required", vaultSays: bindFailed},
		{name: "no such user", user: "typo", cause: "user-missing", vaultSays: bindFailed},
		{name: "locked", user: "locked", cause: "account-locked", vaultSays: bindFailed},
		{name: "no password", user: "nopassword", cause: "no-password", vaultSays: bindFailed},
		{name: "disabled", user: "disabled", cause: "account-disabled", vaultSays: bindFailed},
		{name: "account expired", user: "former", cause: "account-expired", vaultSays: bindFailed},
		{name: "password must change", user: "newcomer", cause: "password-must-change", vaultSays: bindFailed},
		{name: "password expired", user: "expired", cause: "password-expired", vaultSays: bindFailed},
		{name: "wrong bindpass", config: object{"bindpass": "Wrong-" + servicePassword}, cause: "service-credentials", mentions: "data 52e", vaultSays: bindFailed},
	})
	for name, code := range map[string]string{"locked": "775", "disabled": "533", "former": "701", "newcomer": "773", "expired": "532"} {
		f.checkRows([]row{{
			name: "service account: " + code, config: object{"binddn": "cn=" + name + "," + people, "bindpass": userPassword},
			cause: "service-blocked", mentions: "data " + code, vaultSays: bindFailed,
		}})
	}
	f.checkSecrets()
}

// startSamba starts a domain controller with only its LDAP service.
func (f *fixture) startSamba(samba, tool string) {
	certificate, key := newCertificate(f.t, "directory")
	dir := filepath.Join(f.dir, "samba")
	must(f.t, os.MkdirAll(filepath.Join(dir, "etc"), 0o755))
	config := f.writeFile("samba/etc/smb.conf", "")
	args := []string{
		"domain", "provision", "-s", config, "--targetdir", dir, "--realm=EXAMPLE.TEST", "--domain=EXAMPLE", "--host-name=dc",
		"--host-ip=127.0.0.1", "--server-role=dc", "--dns-backend=NONE", "--adminpass=" + servicePassword,
		"--option=interfaces=127.0.0.1", "--option=bind interfaces only=yes", "--option=vfs objects=dfs_samba4 acl_xattr xattr_tdb",
	}
	if out, err := exec.Command(tool, args...).CombinedOutput(); err != nil {
		f.t.Fatalf("provisioning: %v\n%s", err, out)
	}
	args = []string{"--foreground", "--no-process-group", "--debug-stdout", "--model=single", "-s", config}
	for _, option := range []string{
		"server services=ldap", "pid directory=" + dir, "ncalrpc dir=" + dir + "/rpc", "log file=" + dir + "/log",
		"tls certfile=" + f.writeFile("ldap-ca.pem", certificate), "tls keyfile=" + f.writeFile("ldap.key", key), "tls cafile=",
	} {
		args = append(args, "--option="+option)
	}
	f.startServer("127.0.0.1:636", samba, args...)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(certificate))
	conn, err := ldap.DialURL(sambaSecure, ldap.DialWithTLSConfig(&tls.Config{RootCAs: roots}))
	must(f.t, err)
	defer conn.Close()
	f.fillDomain(conn)
	if out, err := exec.Command("/usr/bin/python3", "-c", agePassword, config, "cn=expired,"+people).CombinedOutput(); err != nil {
		f.t.Fatalf("aging a password: %v\n%s", err, out)
	}
	f.config = object{"url": sambaSecure, "certificate": certificate, "binddn": "cn=vault," + people, "userdn": people, "userattr": "sAMAccountName", "groupdn": groups}
}

func (f *fixture) fillDomain(conn *ldap.Conn) {
	must(f.t, conn.Bind("Administrator@example.test", servicePassword))
	add := func(dn, class string, pairs ...string) string {
		request := ldap.NewAddRequest(dn, nil)
		request.Attribute("objectClass", []string{class})
		for i := 0; i < len(pairs); i += 2 {
			request.Attribute(pairs[i], []string{pairs[i+1]})
		}
		must(f.t, conn.Add(request))
		return dn
	}
	set := func(dn, attr string, values ...string) {
		request := ldap.NewModifyRequest(dn, nil)
		request.Replace(attr, values)
		must(f.t, conn.Modify(request))
	}
	addUser := func(cn, name, password string) string {
		encoded, err := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String(`"` + password + `"`)
		must(f.t, err)
		return add("cn="+cn+","+people, "user", "sAMAccountName", name, "userPrincipalName", name+"@example.test", "unicodePwd", encoded, "userAccountControl", "512")
	}
	set(suffix, "lockoutThreshold", "3")
	add(people, "organizationalUnit")
	add(groups, "organizationalUnit")
	addUser("vault", "vault", servicePassword)
	users := map[string]string{"ivanov": addUser("Иван Иванов (ИТ)", "ivanov", userPassword)}
	for _, name := range []string{"alice", "locked", "disabled", "former", "newcomer", "expired"} {
		users[name] = addUser(name, name, userPassword)
	}
	set(users["ivanov"], "userPrincipalName", "ivanov@corp.test")
	set(users["disabled"], "userAccountControl", "514")
	set(users["former"], "accountExpires", "130000000000000000")
	set(users["newcomer"], "pwdLastSet", "0")
	add("cn=nopassword,"+people, "user", "sAMAccountName", "nopassword", "userAccountControl", "66080") // not required, never expires
	team := add("cn=team,"+groups, "group")
	set(team, "member", users["alice"], users["ivanov"])
	add("cn=admins,"+groups, "group", "member", team)
	for range 3 {
		conn.Bind(users["locked"], "wrong")
	}
}
