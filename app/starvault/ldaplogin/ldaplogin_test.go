package ldaplogin

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"
	"golang.org/x/text/encoding/unicode"

	"github.com/novatui/novatui/assets/msg"
)

var now = time.Date(2026, 12, 26, 0, 0, 0, 0, time.UTC)

func newEntry(pairs ...string) *ldap.Entry {
	attrs := map[string][]string{}
	for i := 0; i < len(pairs); i += 2 {
		attrs[pairs[i]] = append(attrs[pairs[i]], pairs[i+1])
	}
	return ldap.NewEntry("cn=x", attrs)
}

// The values were recorded from Samba 4.17 as a domain controller, not from Windows. test/ldaplogin produces the same states.
func TestActiveDirectoryFlagsAgreeWithBindCodes(t *testing.T) {
	const never = "9223372036854775807"
	for _, c := range []struct {
		control, computed, expires, lastSet, data string
		want                                      CauseID
	}{
		{"512", "0", never, "134427095436911940", "52e", ""},
		{"512", "16", never, "134427095442295380", "775", accountLocked},
		{"514", "0", never, "134427095445120280", "533", accountDisabled},
		{"512", "0", "130000000000000000", "134427095447694640", "701", accountExpired},
		{"512", "8388608", never, "0", "773", passwordReset},
		{"512", "8388608", never, "130000000000000000", "532", passwordExpired},
	} {
		e := newEntry("userAccountControl", c.control, computedFlags, c.computed, "accountExpires", c.expires, "pwdLastSet", c.lastSet)
		if got := judgeFlags(e, now); got.fault != c.want || got.unknown {
			t.Errorf("%+v: the flags give %+v", c, got)
		}
		if got := parseRefusal("80090308: LdapErr: DSID-0C0903A9, comment: AcceptSecurityContext error, data "+c.data+", v1db1", ""); got != c.want {
			t.Errorf("%+v: the bind gives %q", c, got)
		}
	}
	if got := judgeFlags(newEntry("accountExpires", "0"), now); got.fault != "" || !got.unknown {
		t.Errorf("unreadable flags give %+v", got)
	}
}

func TestPasswordPolicy(t *testing.T) {
	policy := newEntry("pwdLockout", "TRUE", "pwdLockoutDuration", "3600", "pwdMaxAge", "86400", "pwdGraceAuthNLimit", "1")
	for name, c := range map[string]struct {
		entry, policy   *ldap.Entry
		want            CauseID
		likely, unknown bool
	}{
		"locked":            {entry: newEntry("pwdAccountLockedTime", "20261225233000Z"), policy: policy, want: accountLocked},
		"lock expired":      {entry: newEntry("pwdAccountLockedTime", "20261225220000Z"), policy: policy},
		"locked for ever":   {entry: newEntry("pwdAccountLockedTime", permanentLock), policy: policy, want: accountLocked},
		"locked, no policy": {entry: newEntry("pwdAccountLockedTime", "20261225220000Z"), want: accountLocked, likely: true},
		"grace login left":  {entry: newEntry("pwdChangedTime", "20200101000000Z"), policy: policy},
		"expired":           {entry: newEntry("pwdChangedTime", "20200101000000Z", "pwdGraceUseTime", "20200201000000Z"), policy: policy, want: passwordExpired},
		"old, no policy":    {entry: newEntry("pwdChangedTime", "20200101000000Z"), unknown: true},
	} {
		if got := judgePolicy(c.entry, c.policy, now); got.fault != c.want || got.likely != c.likely || got.unknown != c.unknown {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestConfigInEveryForm(t *testing.T) {
	const response = "{\n\t\"request_id\": \"1\",\n\t\"data\": {\"url\": \"ldap://a\", \"userdn\": \"ou=Люди\", \"starttls\": true}\n}\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(response)
	want := Config{URL: "ldap://a", UserDN: "ou=Люди", StartTLS: true, UserAttr: "cn", GroupAttr: "cn", GroupFilter: defaultGroupFilter}
	for _, text := range []string{
		response, utf16, "\ufeff" + strings.ReplaceAll(response, "\n", "\r\n"),
		"url: ldap://a\nuserdn: ou=Люди\nstarttls: true\nbindpass: planted\n",
	} {
		if got, err := ParseConfig([]byte(text)); err != nil || got != want {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		"":                                 "no url",
		"Key  Value\nbindpass  planted":    "not a JSON or YAML object",
		"```json\n" + response + "```\n":   "Markdown",
		"bindpass: *planted":               "not a JSON or YAML object",
		`{"url":"a","starttls":"planted"}`: "starttls",
		"url: a\nuserdn: \xcb\xfe\xe4\xe8": "line 2",
	} {
		if _, err := ParseConfig([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "planted") {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func FuzzParseConfig(f *testing.F) {
	f.Add([]byte(`{"data":{"url":"ldap://a","userfilter":"(&(a=b)(uid={{.Username}}))"}}`))
	f.Add([]byte("url: a\nuserfilter: '{{range 999999999999}}{{end}}'"))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := ParseConfig(data)
		if err == nil && c.URL == "" {
			t.Error("accepted a config without url")
		}
		if filter, err := c.renderUserFilter("alice"); err == nil {
			splitConditions(filter)
		}
	})
}

// FuzzNamesAreEscaped checks that a name stays one value of one condition, and of one RDN.
func FuzzNamesAreEscaped(f *testing.F) {
	for _, name := range []string{"alice", "*", "a)(uid=*", `a\`, "a,ou=admins", " #a+b ", "иван", "{{.UserAttr}}", "a\x00"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if name == "" || strings.ToValidUTF8(name, "") != name {
			t.Skip("the command refuses it")
		}
		c := Config{UserAttr: "uid", UserDN: "dc=test"}
		user, _ := c.renderUserFilter(name)
		upn, _ := Config{UPNDomain: "test"}.renderUserFilter(name)
		group, _ := renderGroupFilter("(member={{.UserDN}}{{.Username}})", name, name)
		for filter, want := range map[string]string{user: name, upn: name + "@test", group: name + name} {
			packet, err := ldap.CompileFilter(filter)
			if err != nil || packet.Tag != ldap.FilterEqualityMatch || packet.Children[1].Data.String() != want {
				t.Errorf("%q gives the filter %q: %v", name, filter, err)
			}
		}
		dn, err := ldap.ParseDN(c.buildUserDN(name))
		if err != nil || len(dn.RDNs) != 2 || len(dn.RDNs[0].Attributes) != 1 || dn.RDNs[0].Attributes[0].Value != name {
			t.Errorf("%q gives the DN %q: %v", name, c.buildUserDN(name), err)
		}
	})
}

func TestSplitConditions(t *testing.T) {
	want := []string{"(a=1)", "(|(b=2)(c=3))", "(!(d=4))"}
	if got := splitConditions("(&(a=1)(&(|(b=2)(c=3))(!(d=4))))"); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestFormatSID(t *testing.T) {
	administrators := []byte{1, 2, 0, 0, 0, 0, 0, 5, 32, 0, 0, 0, 32, 2, 0, 0}
	if got, ok := formatSID(administrators); got != "S-1-5-32-544" || !ok {
		t.Errorf("got %q", got)
	}
	for n := range len(administrators) {
		if got, ok := formatSID(administrators[:n]); ok {
			t.Errorf("%d bytes give %q", n, got)
		}
	}
}

func TestAccountKeepsItsPassword(t *testing.T) {
	if a := NewAccount("cn=a", "planted"); strings.Contains(fmt.Sprintf("%v %+v %#v", a, a, a), "planted") {
		t.Error("the password is printed")
	}
	if a := NewAccount("cn=a", ""); a.password != nil {
		t.Error("an account without a password would bind")
	}
}

// TestEndlessResponseIsCutOff also checks that such a server gets no password, and that the report has no terminal escapes.
func TestEndlessResponseIsCutOff(t *testing.T) {
	received := make(chan string, 1)
	dial := func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			request := make([]byte, 4096)
			n, _ := theirs.Read(request)
			_, err := theirs.Write([]byte{0x04, 0x84, 0x7f, 0, 0, 0}) // a string of 2 GB
			for chunk := make([]byte, 1<<20); err == nil; {
				_, err = theirs.Write(chunk)
			}
			received <- string(request[:n])
		}()
		return ours, nil
	}
	report, err := Check(t.Context(), Request{User: "a\x1b[2J", Dial: dial, Account: NewAccount("cn=a", "planted"), Config: Config{URL: "ldap://pipe", BindDN: "cn=a"}})
	if err != nil || report.Cause == nil || report.Cause.ID != "not-responding" || strings.Contains(<-received, "planted") {
		t.Fatalf("%+v, %v", report, err)
	}
	for _, lang := range msg.Languages {
		var text strings.Builder
		if err := WriteText(&text, report, msg.New(lang)); err != nil || !strings.Contains(text.String(), "more than 16 MB") || strings.Contains(text.String(), "\x1b") {
			t.Errorf("%v: %q", err, text.String())
		}
	}
}

func TestInterruptionGivesNoVerdict(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	dial := func(context.Context, string, string) (net.Conn, error) {
		ours, _ := net.Pipe()
		cancel()
		return ours, nil
	}
	if report, err := Check(ctx, Request{User: "a", Dial: dial, Config: Config{URL: "ldap://pipe"}}); err == nil {
		t.Errorf("got %+v", report)
	}
}

func TestExposesPasswords(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   bool
	}{
		{Config{URL: "ldaps://a"}, false},
		{Config{URL: "ldap://a", StartTLS: true}, false},
		{Config{URL: "ldaps://a,LDAP://b"}, true},
		{Config{URL: "ldaps://a", InsecureTLS: true}, true},
	} {
		if got := c.config.ExposesPasswords(); got != c.want {
			t.Errorf("%s, StartTLS %v: %v", c.config.URL, c.config.StartTLS, got)
		}
	}
}
