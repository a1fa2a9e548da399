package etcddb

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// markOpen looks which files are open for writing, in all processes. One that an etcd holds is the
// data of a member, wherever it lies; any other is no copy yet.
func markOpen(ctx context.Context, root string, files []*found) {
	names, ids := map[string]bool{}, map[string]*found{}
	for _, f := range files {
		names[filepath.Base(f.Path)], ids[f.id] = true, f
	}
	if len(files) == 0 {
		return
	}
	processes, _ := filepath.Glob(filepath.Join(root, "proc/[0-9]*"))
	for _, process := range processes {
		if ctx.Err() != nil {
			return
		}
		open, _ := os.ReadDir(filepath.Join(process, "fd"))
		for _, fd := range open {
			link := filepath.Join(process, "fd", fd.Name())
			// Only what has the name of a copy is looked at: a disk that does not answer would hold us.
			if to, err := os.Readlink(link); err != nil || !names[filepath.Base(to)] {
				continue
			}
			info, err := os.Stat(link)
			if err != nil {
				continue
			}
			f := ids[fileID(info)]
			if f == nil {
				continue
			}
			switch writes, holds := openFlags(filepath.Join(process, "fdinfo", fd.Name())); {
			case holds:
				f.Kind, f.Condition, f.Error = Data, Unread, ""
			case writes && f.Kind != Data:
				f.Condition, f.Error = Growing, "a process has it open for writing"
			}
		}
	}
}

// openFlags reads what the kernel says of an open file: whether it can be written to, and whether its
// process holds it alone, as an etcd does its database.
func openFlags(info string) (writes, holds bool) {
	text, err := os.ReadFile(info)
	if err != nil {
		return false, false
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		switch {
		case len(fields) == 2 && fields[0] == "flags:":
			const access = 3 // O_WRONLY, O_RDWR
			flags, err := strconv.ParseUint(fields[1], 8, 64)
			writes = err == nil && flags&access != 0
		case len(fields) > 4 && fields[0] == "lock:" && fields[2] == "FLOCK" && fields[4] == "WRITE":
			holds = true
		}
	}
	return writes, holds
}
