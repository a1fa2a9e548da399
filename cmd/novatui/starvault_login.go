package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/vault/ldaplogin"
	"github.com/novatui/novatui/internal/starvault"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

const (
	maxLDAPConfig   = 1 << 20 // bytes; a bundle of CAs can be large
	maxLDAPUserName = 256
	listenTime      = 5 * time.Minute
)

type ldapLoginFlags struct {
	tokenFile, configFile, mount, client, bindDN, passwordFile string
	listen                                                     bool
}

func newStarVaultLogin(p *program) *cobra.Command {
	var flags ldapLoginFlags
	cmd := &cobra.Command{
		Use: "login USER",
		Example: `  novatui starvault login alice
  novatui starvault login alice --token-file token --bind-password-file pw
  novatui starvault login alice --bind-dn bob@corp.example
  novatui starvault login alice --ldap-config ldap.json
  novatui starvault login alice --listen`,
		Args:              exactly(msg.M("ldap.usage.user")),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           p.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return p.checkLDAPLogin(cmd.Context(), args[0], flags) },
	}
	addTokenFlag(cmd, &flags.tokenFile)
	cmd.Flags().StringVar(&flags.configFile, "ldap-config", "", "help.flag.ldap-config")
	cmd.Flags().StringVar(&flags.mount, "mount", "", "help.flag.ldap-mount")
	cmd.Flags().StringVar(&flags.client, "oidc-client", "", "help.flag.oidc-client")
	cmd.Flags().StringVar(&flags.bindDN, "bind-dn", "", "help.flag.bind-dn")
	cmd.Flags().StringVar(&flags.passwordFile, "bind-password-file", "", "help.flag.bind-password-file")
	cmd.Flags().BoolVar(&flags.listen, "listen", false, "help.flag.ldap-listen")
	return cmd
}

func (f ldapLoginFlags) usesToken() bool { return f.configFile == "" || f.tokenFile != "" }

func checkLDAPLoginUsage(user string, flags ldapLoginFlags) error {
	if user == "" || len(user) > maxLDAPUserName || !utf8.ValidString(user) || strings.ContainsFunc(user, unicode.IsControl) {
		return wrongUsage(msg.M("ldap.usage.bad-user"), msg.M("ldap.usage.user-hint"))
	}
	if !flags.usesToken() && (flags.mount != "" || flags.client != "") {
		return wrongUsage(msg.M("ldap.usage.needs-token"), msg.M("starvault.token.hint"))
	}
	if flags.listen && cmp.Or(flags.configFile, flags.client, flags.bindDN, flags.passwordFile) != "" {
		return wrongUsage(msg.M("ldap.usage.listen"), msg.M("ldap.usage.listen-hint"))
	}
	return nil
}

func (p *program) checkLDAPLogin(ctx context.Context, user string, flags ldapLoginFlags) error {
	err := checkLDAPLoginUsage(user, flags)
	if err != nil {
		return err
	}
	request := ldaplogin.Request{User: user, Client: flags.client}
	if flags.configFile != "" {
		if request.Config, err = readLDAPConfig(flags.configFile); err != nil {
			return badFile(err, msg.M("ldap.config.hint"))
		}
	}
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	conn, token, err := p.prepareLDAPLogin(ctx, s, flags, &request)
	if err != nil {
		return err
	}
	request.Node, request.Dial, request.Nodes, request.Conns = conn.Node().Name, conn.Dial, listNodeNames(s), s
	if flags.listen {
		return p.listenForLogin(ctx, s, token, request)
	}
	if request.Account, err = p.readDirectoryAccount(ctx, flags, request.Config); err != nil {
		return err
	}
	report, err := ldaplogin.Check(ctx, request)
	if err != nil {
		return err
	}
	return p.printLDAPReport(report)
}

func (p *program) listenForLogin(ctx context.Context, s *session.Session, token starvault.Secret, request ldaplogin.Request) error {
	report, err := ldaplogin.Listen(ctx, request, ldaplogin.ListenOptions{
		Wait:   listenTime,
		Notify: func(m msg.Msg) { p.say("%s", output.WrapSentence(p.msgs().S(m), "")) },
		Reconnect: func(ctx context.Context) (*starvault.Client, error) {
			conn, err := s.Conn(ctx, request.Node)
			if err != nil {
				return nil, err
			}
			client, err := starvault.Discover(ctx, conn, starvault.Settings(s.Inventory().StarVault))
			if err != nil {
				return nil, err
			}
			return client.WithToken(token), nil
		},
	})
	if len(report.Steps) == 0 {
		return err
	}
	return cmp.Or(err, p.printLDAPReport(report))
}

func (p *program) printLDAPReport(report ldaplogin.Report) (err error) {
	if p.wantsJSON() {
		err = output.WriteJSON(p.stdout, ldaplogin.NewDocument(report, p.msgs()))
	} else {
		err = ldaplogin.WriteText(p.stdout, report, p.advicePrinter())
	}
	if err == nil && !report.FoundNoFault() {
		return errSilent
	}
	return err
}

// prepareLDAPLogin adds to a request what StarVault knows, and returns the node from which to reach the directory,
// and the token if one is used.
func (p *program) prepareLDAPLogin(ctx context.Context, s *session.Session, flags ldapLoginFlags, request *ldaplogin.Request) (remote.Conn, starvault.Secret, error) {
	cluster := findStarVault(ctx, s)
	leader, err := cluster.Leader()
	switch {
	case err != nil && flags.usesToken():
		return nil, "", err
	case err != nil:
		p.say("%s", output.WrapSentence(p.t("ldap.no-leader"), ""))
		conn, err := connectWithoutLeader(ctx, s, cluster)
		return conn, "", err
	case !flags.usesToken():
		return leader.Conn(), "", nil
	}
	token, err := p.readToken(ctx, flags.tokenFile)
	if err != nil {
		return nil, "", err
	}
	if flags.tokenFile == "" { // During the prompt, another process may have taken the server's port.
		if leader, err = findStarVault(ctx, s).Leader(); err != nil {
			return nil, "", err
		}
	}
	if request.Mount, err = ldaplogin.FindMount(ctx, leader.WithToken(token), flags.mount); err != nil {
		return nil, "", err
	}
	if flags.configFile == "" {
		request.Config, err = request.Mount.ReadConfig(ctx)
	}
	return leader.Conn(), token, err
}

// connectWithoutLeader prefers a node that runs StarVault to the first reachable one.
func connectWithoutLeader(ctx context.Context, s *session.Session, cluster starvault.Cluster) (remote.Conn, error) {
	for _, server := range cluster.Servers {
		if server.Client != nil {
			return server.Client.Conn(), nil
		}
	}
	errs := []error{session.ErrNoNode}
	for _, node := range s.Inventory().Nodes {
		conn, err := s.Conn(ctx, node.Name)
		if err == nil {
			return conn, nil
		}
		errs = append(errs, err)
	}
	return nil, errors.Join(errs...)
}

func readLDAPConfig(path string) (ldaplogin.Config, error) {
	file, err := os.Open(path)
	if err != nil {
		return ldaplogin.Config{}, fmt.Errorf("--ldap-config: %w", err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxLDAPConfig+1))
	if err != nil {
		return ldaplogin.Config{}, fmt.Errorf("--ldap-config: %w", err)
	}
	if len(data) > maxLDAPConfig {
		return ldaplogin.Config{}, msg.Error{Msg: msg.M("ldap.config.too-large")}
	}
	return ldaplogin.ParseConfig(data)
}

// readDirectoryAccount returns the account that searches. Without a password it is the anonymous one.
func (p *program) readDirectoryAccount(ctx context.Context, flags ldapLoginFlags, config ldaplogin.Config) (ldaplogin.Account, error) {
	dn, hint := cmp.Or(flags.bindDN, config.BindDN), msg.M("ldap.password.hint")
	switch {
	case flags.passwordFile != "" && dn == "":
		return ldaplogin.Account{}, wrongUsage(msg.M("ldap.usage.no-account"), hint)
	case flags.passwordFile != "":
		data, err := readSecretFile(flags.passwordFile)
		if err != nil {
			return ldaplogin.Account{}, badFile(err, hint)
		}
		// Anything doubtful is refused here, since a wrong password counts towards a lockout.
		password := strings.TrimRight(string(textfile.Decode(data)), "\n")
		if password == "" || !utf8.ValidString(password) || strings.ContainsAny(password, "\n\x00") {
			return ldaplogin.Account{}, wrongUsage(msg.M("ldap.password.bad-file"), hint)
		}
		return ldaplogin.NewAccount(dn, password), nil
	case dn == "" || flags.bindDN == "" && !p.attended():
		return ldaplogin.Account{}, nil
	}
	p.say("%s", output.WrapSentence(p.t("ldap.password.about", "dn", remote.OneLine(dn), "url", remote.OneLine(config.URL)), ""))
	if config.ExposesPasswords() {
		p.say("%s", output.WrapSentence(p.t("ldap.password.exposed"), ""))
	}
	password, err := p.promptSecret(ctx, p.t("ldap.password.prompt"), hint)
	return ldaplogin.NewAccount(dn, password), err
}
