package login

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// worldDir holds what the world is made of: servers, their logs, secrets of PAM.
const worldDir = "/run/world"

// furnish makes the world: nothing that is written from now on reaches the machine.
func furnish() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("parting the mounts from the machine's: %w", err)
	}
	back, err := keep()
	if err != nil {
		return err
	}
	for _, f := range []struct{ path, mode string }{
		{"/run", "0755"}, {"/home", "0755"}, {"/root", "0700"}, {"/tmp", "1777"}, {"/var/tmp", "1777"},
		{"/var/log", "0755"}, {"/var/lib/sudo", "0700"},
	} {
		if err := unix.Mount("tmpfs", f.path, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode="+f.mode); err != nil {
			return fmt.Errorf("an empty %s: %w", f.path, err)
		}
	}
	if err := back(); err != nil {
		return err
	}
	if err := unix.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("the processes of the world: %w", err)
	}
	for _, dir := range []string{"/run/sshd", worldDir + "/etc", worldDir + "/codes"} {
		if err := os.MkdirAll(dir, 0o755); err != nil { //nolint:gosec // as Debian has /run/sshd
			return err
		}
	}
	if out, err := exec.Command("cp", "-a", "/etc/.", worldDir+"/etc").CombinedOutput(); err != nil {
		return fmt.Errorf("copying /etc: %w: %s", err, out)
	}
	if err := unix.Mount(worldDir+"/etc", "/etc", "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("an /etc of its own: %w", err)
	}
	// What Debian greets with at a login takes longer than the login.
	if err := os.RemoveAll("/etc/update-motd.d"); err != nil {
		return err
	}
	if err := unix.Sethostname([]byte("desk")); err != nil {
		return fmt.Errorf("naming the machine: %w", err)
	}
	if err := startNetwork(); err != nil {
		return fmt.Errorf("starting the network: %w", err)
	}
	return settle()
}

// keep remembers the folders that the tests themselves need, the program's and the
// module's, because they may lie where the world begins empty. back shows them again.
func keep() (back func() error, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	module := filepath.Join(here, "..", "..")
	type folder struct {
		path string
		fd   int
	}
	var folders []folder
	for _, path := range []string{filepath.Dir(self), module, filepath.Dir(os.Getenv(programVariable))} {
		fd, err := unix.Open(path, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
		if err != nil {
			return nil, fmt.Errorf("opening %s: %w", path, err)
		}
		folders = append(folders, folder{path, fd})
	}
	return func() error {
		for _, f := range folders {
			if _, err := os.Stat(f.path); err == nil {
				continue
			}
			if err := os.MkdirAll(f.path, 0o755); err != nil { //nolint:gosec // servers of other users run programs from there
				return err
			}
			if err := unix.Mount(fmt.Sprintf("/proc/self/fd/%d", f.fd), f.path, "", unix.MS_BIND, ""); err != nil {
				return fmt.Errorf("showing %s again: %w", f.path, err)
			}
			_ = unix.Close(f.fd) // only ever a name
		}
		return os.Chdir(here)
	}, nil
}

func startNetwork() error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(fd) }()
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	loopback.SetUint16(unix.IFF_UP | unix.IFF_RUNNING)
	return unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, loopback)
}

// user is an account of the world's servers. The operator himself is root, at home in
// /root.
type user struct {
	name, shell string
	sudoers     string // lines of /etc/sudoers.d
	doas        string // a line of /etc/doas.conf
	rc          string // what the shell reads when it begins
}

var users = []user{
	{name: "ops", sudoers: "ops ALL=(ALL) ALL"},
	{name: "guest"}, // may log in, and nothing else
	{name: "deploy", sudoers: "deploy ALL=(ALL) NOPASSWD: ALL"},
	{name: "careful", sudoers: "Defaults:careful use_pty, lecture=always\ncareful ALL=(ALL) NOPASSWD: ALL"},
	{name: "lectured", sudoers: "Defaults:lectured lecture=always\nlectured ALL=(ALL) ALL"},
	{name: "terminal", sudoers: "Defaults:terminal requiretty\nterminal ALL=(ALL) NOPASSWD: ALL"},
	{name: "both", sudoers: "Defaults:both requiretty\nboth ALL=(ALL) ALL"},
	{name: "listed", sudoers: "listed ALL=(root) NOPASSWD: /bin/sh, /usr/bin/sh"},
	{name: "logged", sudoers: "Defaults:logged log_output\nlogged ALL=(ALL) NOPASSWD: ALL"},
	{name: "logged-asks", sudoers: "Defaults:logged-asks log_input,log_output\nlogged-asks ALL=(ALL) ALL"},
	{name: "logged-tty", sudoers: "Defaults:logged-tty log_output,requiretty\nlogged-tty ALL=(ALL) NOPASSWD: ALL"},
	{name: "doer", doas: "permit nopass doer"},
	{name: "doer2", doas: "permit doer2"},
	{name: "fish", shell: "/usr/bin/fish", sudoers: "fish ALL=(ALL) NOPASSWD: ALL", rc: ".config/fish/config.fish"},
	{name: "tcsh", shell: "/bin/tcsh", sudoers: "tcsh ALL=(ALL) NOPASSWD: ALL", rc: ".tcshrc"},
	{name: "zsh", shell: "/bin/zsh", sudoers: "zsh ALL=(ALL) NOPASSWD: ALL", rc: ".zshenv"},
	{name: "noisy", sudoers: "noisy ALL=(ALL) NOPASSWD: ALL", rc: ".bashrc"},
	{name: "nologin", shell: "/usr/sbin/nologin"},
	{name: "rbash", shell: "/bin/rbash"},
	{name: "menu", shell: worldDir + "/menu"},
	{name: "planted", sudoers: "planted ALL=(ALL) ALL"},   // his password is searched for
	{name: "changing", sudoers: "changing ALL=(ALL) ALL"}, // his password changes in a test
	// Whatever makes them root lets them in when a test wants it to; see late.
	{name: "late-sudo", sudoers: "Defaults:late-sudo use_pty\nlate-sudo ALL=(ALL) NOPASSWD: ALL"},
	{name: "late-asks", sudoers: "late-asks ALL=(ALL) ALL"},
	{name: "late-tty", sudoers: "Defaults:late-tty requiretty\nlate-tty ALL=(ALL) NOPASSWD: ALL"},
	{name: "late-both", sudoers: "Defaults:late-both requiretty\nlate-both ALL=(ALL) ALL"},
	{name: "late-doas", doas: "permit late-doas"},
	{name: "late-su"},
	{name: "late-log", sudoers: "Defaults:late-log log_output\nlate-log ALL=(ALL) NOPASSWD: ALL"},
	{name: "expired", sudoers: "expired ALL=(ALL) NOPASSWD: ALL"},
}

// passwordOf is a user's password. It has what people type and scripts forget to quote.
func passwordOf(user string) string { return user + `'s "own" $word` }

// settle writes what the world's /etc has beyond the machine's, and makes its users.
func settle() error {
	var passwd, shadow, group, passwords, sudoers, doas strings.Builder
	for i, u := range users {
		id := 3000 + i
		if u.shell == "" {
			u.shell = "/bin/bash"
		}
		fmt.Fprintf(&passwd, "%s:x:%d:%d::/home/%s:%s\n", u.name, id, id, u.name, u.shell)
		fmt.Fprintf(&shadow, "%s:*:20000:0:99999:7:::\n", u.name)
		fmt.Fprintf(&group, "%s:x:%d:\n", u.name, id)
		fmt.Fprintf(&passwords, "%s:%s\n", u.name, passwordOf(u.name))
		sudoers.WriteString(u.sudoers + "\n")
		doas.WriteString(u.doas + "\n")
		home := "/home/" + u.name
		if err := os.MkdirAll(home, 0o755); err != nil { //nolint:gosec // as useradd makes it
			return err
		}
		if u.rc != "" {
			// Most people's shells say something, and most of what they say is harmless.
			if err := write(filepath.Join(home, u.rc), 0o644, "echo 'welcome back'\n"); err != nil {
				return err
			}
		}
		if out, err := exec.Command("chown", "-R", fmt.Sprintf("%d:%d", id, id), home).CombinedOutput(); err != nil {
			return fmt.Errorf("chown %s: %w: %s", home, err, out)
		}
	}
	fmt.Fprintf(&passwords, "root:%s\n", passwordOf("root"))
	for path, more := range map[string]string{"/etc/passwd": passwd.String(), "/etc/shadow": shadow.String(), "/etc/group": group.String()} {
		old, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, append(old, more...), 0o644); err != nil { //nolint:gosec // keeps the mode it has
			return err
		}
	}
	for _, f := range []struct {
		path string
		mode os.FileMode
		text string
	}{
		{"/etc/hosts", 0o644, "127.0.0.1 localhost desk\n::1 localhost\n"},
		{"/etc/resolv.conf", 0o644, ""},
		{"/etc/nsswitch.conf", 0o644, "passwd: files\ngroup: files\nshadow: files\nhosts: files\n"},
		{"/etc/sudoers", 0o440, "Defaults env_reset, logfile=/var/log/sudo.log\nroot ALL=(ALL:ALL) ALL\n" + sudoers.String()},
		{"/etc/doas.conf", 0o400, doas.String()},
		// As Debian has it, but for the key exchange: the default takes ten times as long, and the
		// tests log in some hundred times.
		{"/etc/ssh/ssh_config", 0o644, "Host *\n  SendEnv LANG LC_*\n  HashKnownHosts yes\n  GSSAPIAuthentication yes\n  KexAlgorithms ^curve25519-sha256\n"},
		{"/root/.ssh/config", 0o600, "Include config.d/*\n"},
		{worldDir + "/menu", 0o755, "#!/bin/sh\necho 'Main menu: 1) backups 2) logout'\nread choice\n"},
	} {
		if err := write(f.path, f.mode, f.text); err != nil {
			return err
		}
	}
	for _, dir := range []string{"/root/.ssh/config.d", "/run/user/0"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
	}
	if err := errors.Join(giveKey(), furnishLate()); err != nil {
		return err
	}
	// The fewest rounds that there are: the tests log in often.
	change := exec.Command("chpasswd", "-c", "SHA512", "-s", "1000")
	change.Stdin = strings.NewReader(passwords.String())
	if out, err := change.CombinedOutput(); err != nil {
		return fmt.Errorf("chpasswd: %w: %s", err, out)
	}
	return nil
}

// giveKey makes the operator's key and lets it in everywhere.
func giveKey() error {
	path := "/root/.ssh/id_ed25519"
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path).CombinedOutput(); err != nil {
		return fmt.Errorf("making a key: %w: %s", err, out)
	}
	public, err := os.ReadFile(path + ".pub")
	if err != nil {
		return err
	}
	for _, home := range append([]string{"/root"}, homes()...) {
		if err := write(home+"/.ssh/authorized_keys", 0o644, string(public)); err != nil {
			return err
		}
	}
	return nil
}

func homes() []string {
	var all []string
	for _, u := range users {
		all = append(all, "/home/"+u.name)
	}
	return all
}

func write(path string, mode os.FileMode, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil { //nolint:gosec // as in any home
		return err
	}
	// A new file, so that it gets the mode, moved into its place, so that nobody reads half of it.
	temp := path + ".new"
	if err := os.WriteFile(temp, []byte(text), mode); err != nil {
		return err
	}
	return os.Rename(temp, path)
}

// operatorEnvironment is that of somebody who has just logged in at the desk.
func operatorEnvironment() []string {
	env := []string{
		partVariable + "=" + partTests, "HOME=/root", "USER=root", "LOGNAME=root", "SHELL=/bin/bash", "TERM=xterm-256color",
		"LANG=C.UTF-8", "XDG_RUNTIME_DIR=/run/user/0", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
		labtest.TierVariable + "=" + labtest.ReadTier().String(),
	}
	for _, name := range []string{programVariable, "GORACE", "GOTRACEBACK", "GOCOVERDIR"} {
		if value, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+value)
		}
	}
	return env
}
