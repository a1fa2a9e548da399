package ldaplogin

import (
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

const (
	suffix  = "dc=example,dc=test"
	people  = "ou=people," + suffix
	groups  = "ou=groups," + suffix
	service = "cn=vault," + suffix
	// auditor may find out whether an entry has a password.
	auditor = "cn=auditor," + suffix
)

// newCertificate returns a self-signed certificate for 127.0.0.1 and its key.
func newCertificate(t *testing.T, name string) (certificate, key string) {
	c := testkit.SelfSign(t, testkit.CertSpec{Name: name, Hosts: []string{"127.0.0.1"}, IsCA: true, Key: testkit.RSA})
	return c.PEM, c.KeyPEM
}

// startServer runs a program until the test ends, and returns the path of its log once it listens.
func (f *fixture) startServer(address, program string, args ...string) string {
	log, err := os.Create(filepath.Join(f.dir, filepath.Base(program)+".log"))
	must(f.t, err)
	defer log.Close()
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Setpgid: true}
	must(f.t, cmd.Start())
	f.t.Cleanup(func() {
		syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		cmd.Wait()
	})
	vaulttest.Await(f.t, program+" listens", func() bool {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
	return log.Name()
}

const slapdConfig = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
attributetype ( 1.2.840.113556.1.4.656 NAME 'userPrincipalName' SUP name )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
TLSCertificateFile DIR/ldap-ca.pem
TLSCertificateKeyFile DIR/ldap.key
database mdb
directory DIR
dbnosync
suffix "SUFFIX"
rootdn "cn=manager,SUFFIX"
limits dn.exact="cn=vault,SUFFIX" size=4 size.prtotal=unlimited
limits dn.exact="cn=limited,SUFFIX" size=4
access to attrs=userPassword by dn.exact="cn=auditor,SUFFIX" search by anonymous auth
access to dn.subtree="ou=private,SUFFIX" by * none
access to * by users read by anonymous auth
overlay ppolicy
ppolicy_default "cn=passwords,SUFFIX"
ppolicy_use_lockout
`

func buildEntries(url string) string {
	var b strings.Builder
	add := func(dn string, lines ...string) { fmt.Fprintf(&b, "dn: %s\n%s\n\n", dn, strings.Join(lines, "\n")) }
	addUser := func(name, base string, lines ...string) string {
		dn := "uid=" + strings.ReplaceAll(name, ",", `\,`) + "," + base
		add(dn, append([]string{"objectClass: inetOrgPerson", "uid: " + name, "cn: Dr " + name, "sn: " + name, "userPassword: " + userPassword}, lines...)...)
		return "member: " + dn
	}
	addGroup := func(name, base string, members ...string) {
		add("cn="+name+","+base, append([]string{"objectClass: groupOfNames", "cn: " + name, "description: Team " + name}, members...)...)
	}
	add(suffix, "objectClass: domain", "dc: example")
	for _, name := range []string{"people", "groups", "guests", "private"} {
		add("ou="+name+","+suffix, "objectClass: organizationalUnit", "ou: "+name)
	}
	add("ou=former,"+people, "objectClass: organizationalUnit", "ou: former")
	add("ou=remote,"+suffix, "objectClass: referral", "objectClass: extensibleObject", "ou: remote", "ref: "+url+"/"+people)
	for _, name := range []string{"vault", "stale", "auditor", "limited"} {
		add("cn="+name+","+suffix, "objectClass: person", "cn: "+name, "sn: "+name, "userPassword: "+servicePassword)
	}
	add("cn=spaces,"+suffix, "objectClass: person", "cn: spaces", "sn: spaces", "userPassword:: "+base64.StdEncoding.EncodeToString([]byte(passwordWithSpaces)))
	add("cn=passwords,"+suffix, "objectClass: device", "objectClass: pwdPolicy", "cn: passwords", "pwdAttribute: userPassword",
		"pwdLockout: TRUE", "pwdMaxFailure: 3", "pwdLockoutDuration: 3600", "pwdMaxAge: 86400")
	alice := addUser("alice", people, "objectClass: extensibleObject", "userPrincipalName: a.smith@Example.test")
	busy := addUser("busy", people)
	addGroup("admins", groups, busy, alice, addUser("o'neil, (ops)*", people), addUser("иван", people),
		addUser("twonames", people, "uid: second"), addUser("released", people, "pwdAccountLockedTime: 20200101000000Z"))
	for i := range 5 {
		addGroup(fmt.Sprint("project", i), groups, busy)
	}
	addGroup("testers", groups, addUser("bob", people), addUser("mixed", people))
	addGroup("Devs", groups, addUser("member", people, "seeAlso: cn=Devs,"+groups), "objectClass: extensibleObject",
		"unique"+addUser("unique", people), "memberUid: posix", "memberUid: mixed", "memberUid: capital")
	addUser("posix", people)
	addUser("Capital", people)
	add("uid=nopassword,"+people, "objectClass: account", "uid: nopassword")
	add("uid=robot,"+people, "objectClass: applicationProcess", "objectClass: uidObject", "objectClass: simpleSecurityObject",
		"cn: robot", "uid: robot", "userPassword: "+userPassword)
	addUser("loner", people)
	addUser("twin", people)
	addUser("twin", "ou=former,"+people)
	addUser("retired", "ou=former,"+people)
	addUser("guest", "ou=guests,"+suffix)
	addUser("locked", people, "pwdAccountLockedTime: 000001010000Z")
	addUser("expired", people, "pwdChangedTime: 20200101000000Z")
	return b.String()
}

var loggedBind = regexp.MustCompile(`BIND dn="(.*)" method=`)

// startOpenLDAP starts slapd, and returns its ldap:// and ldaps:// URLs.
func (f *fixture) startOpenLDAP(slapd string) (plain, secure string) {
	ports := labtest.FreePorts(f.t, 2)
	plain, secure = fmt.Sprint("ldap://127.0.0.1:", ports[0]), fmt.Sprint("ldaps://127.0.0.1:", ports[1])
	certificate, key := newCertificate(f.t, "directory")
	f.writeFile("ldap-ca.pem", certificate)
	f.writeFile("ldap.key", key)
	config := f.writeFile("slapd.conf", strings.NewReplacer("DIR", f.dir, "SUFFIX", suffix).Replace(slapdConfig))
	if out, err := exec.Command(slapd, "-T", "add", "-f", config, "-l", f.writeFile("entries.ldif", buildEntries(plain))).CombinedOutput(); err != nil {
		f.t.Fatalf("slapadd: %v\n%s", err, out)
	}
	log := f.startServer(strings.TrimPrefix(secure, "ldaps://"), slapd, "-d", "stats", "-f", config, "-h", plain+" "+secure)
	f.listBinds = func() (dns []string) {
		text, _ := os.ReadFile(log)
		for _, m := range loggedBind.FindAllSubmatch(text, -1) {
			dns = append(dns, string(m[1]))
		}
		return dns
	}
	f.config = object{"url": plain, "certificate": certificate, "binddn": service, "userdn": people, "userattr": "uid", "groupdn": groups}
	return plain, secure
}
