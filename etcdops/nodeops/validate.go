package nodeops

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote/script"
)

// ErrInsanePath marks a path that no command may operate on (guard data-dir-sane).
var ErrInsanePath = errors.New("not a sane data directory")

// systemDirs are never a data directory. Top-level directories are rejected by their depth.
var systemDirs = []string{
	"/var/lib", "/var/log", "/var/run", "/var/tmp", "/var/cache", "/var/spool", "/var/opt", "/var/mail",
	"/usr/bin", "/usr/lib", "/usr/lib64", "/usr/libexec", "/usr/local", "/usr/sbin", "/usr/share", "/usr/src",
	"/etc/kubernetes", "/etc/systemd", "/etc/ssl", "/etc/pki", "/etc/etcd",
	"/run/systemd", "/dev/shm", "/lib/modules", "/opt/etcd", "/boot/efi",
	"/var/lib/novatui", "/var/lib/kubelet", "/var/lib/containerd", "/var/lib/docker", "/var/lib/systemd",
	"/private/var", "/private/tmp", "/private/etc", "/Users/Shared", "/System/Volumes",
}

// systemTrees never contain a data directory.
var systemTrees = []string{
	"/proc", "/sys", "/dev", "/boot", "/bin", "/sbin", "/lib", "/lib64", "/usr", "/etc", "/run", "/System",
}

// ValidateDataDir returns an error wrapping ErrInsanePath if p is unsafe to rename as a data or WAL directory: it is
// relative or not clean, has control characters, is a system or home directory, or is fewer than two levels deep.
func ValidateDataDir(p string) error {
	if err := script.CheckPath(p); err != nil {
		return fmt.Errorf("%w: %w", ErrInsanePath, err)
	}
	if strings.Count(p, "/") < 2 {
		return fmt.Errorf("%w: %q is too close to the root of the file system", ErrInsanePath, p)
	}
	// /home/USER is a home directory, /home/USER/etcd is not.
	parent := path.Dir(p)
	if parent == "/home" || parent == "/Users" {
		return fmt.Errorf("%w: %q is a home directory", ErrInsanePath, p)
	}
	if slices.Contains(systemDirs, p) || slices.ContainsFunc(systemTrees, func(t string) bool {
		return strings.HasPrefix(p, t+"/")
	}) {
		return fmt.Errorf("%w: %q belongs to the system", ErrInsanePath, p)
	}
	return nil
}

// validateMemberID checks that id is a non-zero hexadecimal number or a slot.
func validateMemberID(id string) error {
	if script.IsSlot(id) {
		return nil
	}
	if n, err := strconv.ParseUint(id, 16, 64); err != nil || n == 0 {
		return fmt.Errorf("%q is not a member id", id)
	}
	return nil
}

// validateMemberName checks that name is valid in --initial-cluster: no comma, equals sign or control character.
func validateMemberName(name string) error {
	if name == "" || strings.ContainsAny(name, ",=") || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("%q cannot be a member's name", name)
	}
	return nil
}

// validateURLs checks that client or peer URLs are http(s)://host:port, as etcd requires (client/pkg/types.NewURLs).
func validateURLs(urls []string) error {
	if len(urls) == 0 {
		return errors.New("no URL")
	}
	for _, s := range urls {
		u, err := url.Parse(s)
		if err != nil {
			return fmt.Errorf("URL %q: %w", s, err)
		}
		if u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() == "" ||
			strings.Trim(u.Path, "/") != "" || u.User != nil || u.RawQuery != "" || strings.Contains(s, ",") {
			return fmt.Errorf("URL %q is not scheme://host:port", s)
		}
	}
	return nil
}

// MaskArg redacts the value of a secret in an argument, be it a flag or a variable passed to a container.
func MaskArg(a string) string {
	for at := range len(a) {
		if a[at] != '=' {
			continue
		}
		name := a[strings.LastIndexByte(a[:at], '=')+1 : at]
		if etcdconf.IsSecretVariable(strings.ToUpper(name)) {
			return a[:at+1] + etcdconf.Masked
		}
	}
	return a
}
