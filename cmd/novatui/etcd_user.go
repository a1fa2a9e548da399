package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/textfile"
)

// etcdLogin is --etcd-user and --etcd-password-file, and what they and the environment give for etcd's authentication.
type etcdLogin struct {
	user, passwordFile string
	given              collect.Credentials
}

// read takes the credentials from the flags, or else from etcdctl's variables. As for etcdctl, ETCDCTL_USER may
// be NAME:PASSWORD unless ETCDCTL_PASSWORD is set.
func (l *etcdLogin) read(ctx context.Context, env environment) error {
	if strings.Contains(l.user, ":") {
		return wrongUsage(msg.M("auth.usage.password-in-flag"), msg.M("auth.how"))
	}
	user, password := env.get("ETCDCTL_USER"), env.get("ETCDCTL_PASSWORD")
	if password == "" {
		user, password, _ = strings.Cut(user, ":")
	}
	if user == "" && l.user == "" || user != "" && l.user != "" && user != l.user {
		password = "" // it is nobody's, or another user's
	}
	user = cmp.Or(l.user, user)
	if path := l.passwordFile; path != "" {
		var err error
		if password, err = readPasswordFile(ctx, path); err != nil {
			return badFile(err, msg.M("auth.usage.file-hint"))
		}
	}
	// A variable is ignored rather than refused: the cluster may have no authentication at all.
	if strings.ContainsFunc(user, unicode.IsControl) || strings.Contains(password, "\n") {
		user, password = "", ""
	}
	l.given = collect.Credentials{User: user}.WithPassword(password)
	return nil
}

// readPasswordFile returns the first line of a file. The file may be a pipe, as with <(pass show etcd).
func readPasswordFile(ctx context.Context, path string) (string, error) {
	data, err := ctxio.ReadAtMost(ctx, path, maxAnswer)
	if err != nil {
		return "", fmt.Errorf("--etcd-password-file: %w", err)
	}
	password, _, ended := strings.Cut(string(textfile.Decode(data)), "\n")
	if password == "" || strings.ContainsRune(password, 0) || !ended && len(data) == maxAnswer {
		return "", msg.Error{Msg: msg.M("auth.usage.no-password", "path", path)}
	}
	return password, nil
}

// credentials adds when to prompt. A script that names no user expects no prompt, even if it has a terminal.
func (l *etcdLogin) credentials(term *terminal) collect.Credentials {
	c := l.given
	c.Prompt = term.attended() || c.User != "" && term.interactive()
	c.PromptFirst = l.user != ""
	return c
}
