package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text/textfile"
)

// readEtcdUser reads the credentials from the flags, or else from etcdctl's variables. As for etcdctl, ETCDCTL_USER may
// be NAME:PASSWORD unless ETCDCTL_PASSWORD is set.
func (p *program) readEtcdUser() error {
	if strings.Contains(p.flags.etcdUser, ":") {
		return wrongUsage(msg.M("auth.usage.password-in-flag"), msg.M("auth.how"))
	}
	user, password := p.getenv("ETCDCTL_USER"), p.getenv("ETCDCTL_PASSWORD")
	if password == "" {
		user, password, _ = strings.Cut(user, ":")
	}
	if user == "" && p.flags.etcdUser == "" || user != "" && p.flags.etcdUser != "" && user != p.flags.etcdUser {
		password = "" // it is nobody's, or another user's
	}
	user = cmp.Or(p.flags.etcdUser, user)
	if path := p.flags.etcdPasswordFile; path != "" {
		var err error
		if password, err = readPasswordFile(path); err != nil {
			return badFile(err, msg.M("auth.usage.file-hint"))
		}
	}
	// A variable is ignored rather than refused: the cluster may have no authentication at all.
	if strings.ContainsFunc(user, unicode.IsControl) || strings.Contains(password, "\n") {
		user, password = "", ""
	}
	p.etcdUser = etcdops.Credentials{User: user}.WithPassword(password)
	return nil
}

// readPasswordFile returns the first line of a file. The file may be a pipe, as with <(pass show etcd).
func readPasswordFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("--etcd-password-file: %w", err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxAnswer))
	if err != nil {
		return "", fmt.Errorf("--etcd-password-file: %w", err)
	}
	password, _, ended := strings.Cut(string(textfile.Decode(data)), "\n")
	if password == "" || strings.ContainsRune(password, 0) || !ended && len(data) == maxAnswer {
		return "", msg.Error{Msg: msg.M("auth.usage.no-password", "path", path)}
	}
	return password, nil
}

// etcdCredentials adds when to prompt. A script that names no user expects no prompt, even if it has a terminal.
func (p *program) etcdCredentials() etcdops.Credentials {
	c := p.etcdUser
	c.Prompt = p.attended() || c.User != "" && p.interactive()
	c.PromptFirst = p.flags.etcdUser != ""
	return c
}
