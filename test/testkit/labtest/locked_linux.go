package labtest

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// immutable is FS_IMMUTABLE_FL of linux/fs.h, what chattr +i sets.
const immutable = 0x10

// Locked makes a file or folder one that root cannot change either, until what it returns is called.
// Where the file system has no such thing, or the test is not root's, the test is skipped.
func Locked(t testing.TB, path string) (unlock func()) {
	t.Helper()
	set := func(on int) error {
		f, err := os.Open(path)
		if err != nil {
			return err //nolint:wrapcheck // the test names the path
		}
		defer f.Close() //nolint:errcheck // only read
		flags, err := unix.IoctlGetInt(int(f.Fd()), unix.FS_IOC_GETFLAGS)
		if err != nil {
			return err //nolint:wrapcheck // as above
		}
		return unix.IoctlSetPointerInt(int(f.Fd()), unix.FS_IOC_SETFLAGS, flags&^immutable|on) //nolint:wrapcheck // as above
	}
	if err := set(immutable); err != nil {
		t.Skipf("%s cannot be locked here: %v", path, err)
	}
	unlock = func() {
		if err := set(0); err != nil {
			t.Errorf("unlocking %s: %v", path, err)
		}
	}
	t.Cleanup(unlock)
	return unlock
}
