package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/starvault/ldaplogin"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
)

const (
	maxLDAPConfig   = 1 << 20 // bytes; a bundle of CAs can be large
	maxLDAPUserName = 256
	listenTime      = 5 * time.Minute
)

type ldapLoginOptions struct {
	term     *terminal
	sessions *connector

	tokenFile, configFile, mount, client, provider, bindDN, passwordFile string
	listen                                                               bool
}

func newStarVaultLogin(term *terminal, sessions *connector) *cobra.Command {
	o := &ldapLoginOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use: "login USER",
		Example: `  novatui starvault login alice
  novatui starvault login alice --token-file token --bind-password-file pw
  novatui starvault login alice --bind-dn bob@corp.example
  novatui starvault login alice --ldap-config ldap.json
  novatui starvault login alice --listen`,
		Args:              exactly(msg.M("ldap.usage.user")),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.checkLogin(cmd.Context(), args[0]) },
	}
	o.addDirectoryFlags(cmd)
	cmd.Flags().StringVar(&o.client, "oidc-client", "", "help.flag.oidc-client")
	cmd.Flags().StringVar(&o.provider, "oidc-provider", "", "help.flag.oidc-provider")
	cmd.Flags().BoolVar(&o.listen, "listen", false, "help.flag.ldap-listen")
	return cmd
}

func newStarVaultUsers(term *terminal, sessions *connector) *cobra.Command {
	o := &ldapLoginOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use: "users",
		Example: `  novatui starvault users
  novatui starvault users --token-file token --bind-password-file pw`,
		Args:              exactly(),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("table", "json"),
		RunE:              func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), "", ldaplogin.ListUsers) },
	}
	o.addDirectoryFlags(cmd)
	return cmd
}

func (o *ldapLoginOptions) addDirectoryFlags(cmd *cobra.Command) {
	addTokenFlag(cmd, &o.tokenFile)
	cmd.Flags().StringVar(&o.configFile, "ldap-config", "", "help.flag.ldap-config")
	cmd.Flags().StringVar(&o.mount, "mount", "", "help.flag.ldap-mount")
	cmd.Flags().StringVar(&o.bindDN, "bind-dn", "", "help.flag.bind-dn")
	cmd.Flags().StringVar(&o.passwordFile, "bind-password-file", "", "help.flag.bind-password-file")
}

func (o *ldapLoginOptions) usesToken() bool { return o.configFile == "" || o.tokenFile != "" }

func (o *ldapLoginOptions) checkLogin(ctx context.Context, user string) error {
	if user == "" || len(user) > maxLDAPUserName || !utf8.ValidString(user) || strings.ContainsFunc(user, unicode.IsControl) {
		return wrongUsage(msg.M("ldap.usage.bad-user"), msg.M("ldap.usage.user-hint"))
	}
	return o.run(ctx, user, ldaplogin.Check)
}

func (o *ldapLoginOptions) checkUsage() error {
	if !o.usesToken() && cmp.Or(o.mount, o.client, o.provider) != "" {
		return wrongUsage(msg.M("ldap.usage.needs-token"), msg.M("starvault.token.hint"))
	}
	if o.listen && cmp.Or(o.configFile, o.client, o.provider, o.bindDN, o.passwordFile) != "" {
		return wrongUsage(msg.M("ldap.usage.listen"), msg.M("ldap.usage.listen-hint"))
	}
	return nil
}

func (o *ldapLoginOptions) run(ctx context.Context, user string, check func(context.Context, ldaplogin.Request) (ldaplogin.Report, error)) error {
	err := o.checkUsage()
	if err != nil {
		return err
	}
	request := ldaplogin.Request{User: user, Client: o.client, Provider: o.provider}
	if o.configFile != "" {
		if request.Config, err = readLDAPConfig(ctx, o.configFile); err != nil {
			return badFile(err, msg.M("ldap.config.hint"))
		}
	}
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	conn, token, err := o.prepareLDAPLogin(ctx, s, &request)
	if err != nil {
		return err
	}
	request.Node, request.Dial, request.Nodes, request.Conns = conn.Node().Name, conn.Dial, listNodeNames(s), s
	if o.listen {
		return o.listenForLogin(ctx, s, token, request)
	}
	if request.Account, err = o.readDirectoryAccount(ctx, request.Config); err != nil {
		return err
	}
	report, err := check(ctx, request)
	if err != nil {
		return err
	}
	return o.printLDAPReport(report)
}

func (o *ldapLoginOptions) listenForLogin(ctx context.Context, s *session.Session, token starvault.Secret, request ldaplogin.Request) error {
	report, err := ldaplogin.Listen(ctx, request, ldaplogin.ListenOptions{
		Wait:   listenTime,
		Notify: o.term.printMsg,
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
	return cmp.Or(err, o.printLDAPReport(report))
}

func (o *ldapLoginOptions) printLDAPReport(report ldaplogin.Report) (err error) {
	switch {
	case o.term.wantsJSON():
		err = output.WriteJSON(o.term.stdout, ldaplogin.NewDocument(report, o.term.msgs()))
	case report.User == "": // stdout has only the list
		err = ldaplogin.WriteUsers(o.term.console(), report.Users)
		o.term.printf("")
		err = cmp.Or(err, ldaplogin.WriteText(o.term.stderr, report, o.term.advicePrinter()))
	default:
		err = ldaplogin.WriteText(o.term.stdout, report, o.term.advicePrinter())
	}
	if err == nil && !report.FoundNoFault() {
		return errSilent
	}
	return err
}

// prepareLDAPLogin adds to a request what StarVault knows, and returns the node from which to reach the directory,
// and the token if one is used.
func (o *ldapLoginOptions) prepareLDAPLogin(ctx context.Context, s *session.Session, request *ldaplogin.Request) (remote.Conn, starvault.Secret, error) {
	cluster := findStarVault(ctx, s)
	leader, err := cluster.Leader()
	switch {
	case err != nil && o.usesToken():
		return nil, "", err
	case err != nil:
		o.term.printWrapped("ldap.no-leader")
		conn, err := connectWithoutLeader(ctx, s, cluster)
		return conn, "", err
	case !o.usesToken():
		return leader.Conn(), "", nil
	}
	token, err := readToken(ctx, o.term, o.tokenFile)
	if err != nil {
		return nil, "", err
	}
	if o.tokenFile == "" { // During the prompt, another process may have taken the server's port.
		if leader, err = findStarVault(ctx, s).Leader(); err != nil {
			return nil, "", err
		}
	}
	if request.Mount, err = ldaplogin.FindMount(ctx, leader.WithToken(token), o.mount); err != nil {
		return nil, "", err
	}
	if o.configFile == "" {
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

func readLDAPConfig(ctx context.Context, path string) (ldaplogin.Config, error) {
	data, err := ctxio.ReadAtMost(ctx, path, maxLDAPConfig+1)
	if err != nil {
		return ldaplogin.Config{}, fmt.Errorf("--ldap-config: %w", err)
	}
	if len(data) > maxLDAPConfig {
		return ldaplogin.Config{}, msg.Error{Msg: msg.M("ldap.config.too-large")}
	}
	return ldaplogin.ParseConfig(data)
}

// readDirectoryAccount returns the account that searches. Without a password it is the anonymous one.
func (o *ldapLoginOptions) readDirectoryAccount(ctx context.Context, config ldaplogin.Config) (ldaplogin.Account, error) {
	dn, hint := cmp.Or(o.bindDN, config.BindDN), msg.M("ldap.password.hint")
	switch {
	case o.passwordFile != "" && dn == "":
		return ldaplogin.Account{}, wrongUsage(msg.M("ldap.usage.no-account"), hint)
	case o.passwordFile != "":
		data, err := readSecretFile(ctx, o.passwordFile)
		if err != nil {
			return ldaplogin.Account{}, badFile(err, hint)
		}
		// Anything doubtful is refused here, since a wrong password counts towards a lockout.
		password := strings.TrimRight(string(textfile.Decode(data)), "\n")
		if password == "" || !utf8.ValidString(password) || strings.ContainsAny(password, "\n\x00") {
			return ldaplogin.Account{}, wrongUsage(msg.M("ldap.password.bad-file"), hint)
		}
		return ldaplogin.NewAccount(dn, password), nil
	case dn == "" || o.bindDN == "" && !o.term.attended():
		return ldaplogin.Account{}, nil
	}
	o.term.printWrapped("ldap.password.about", "dn", remote.OneLine(dn), "url", remote.OneLine(config.URL))
	if config.ExposesPasswords() {
		o.term.printWrapped("ldap.password.exposed")
	}
	password, err := o.term.promptSecret(ctx, o.term.text("ldap.password.prompt"), hint)
	return ldaplogin.NewAccount(dn, password), err
}
