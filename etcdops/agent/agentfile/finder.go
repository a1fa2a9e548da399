package agentfile

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"github.com/novatui/novatui/assets/msg"
)

// Name returns the file name of the agent for an architecture.
func Name(arch string) string { return "novatui-agent-linux-" + arch }

// Finder provides an agent for each architecture. It tries, in this order: the one that was installed with novatui;
// one that it builds from novatui's own module version; novatui itself. It is safe for concurrent use.
type Finder struct {
	// Self is the running novatui.
	Self *File
	// executable is where novatui is installed, with links resolved.
	executable string
	// source is nil where no agent can be built.
	source *moduleSource
	// turn is held during a search, which may include a build.
	turn chan struct{}
	// results has a result for each architecture whose search has ended.
	results sync.Map
}

type result struct {
	file *File
	err  error
}

// NewFinder returns the Finder of the running novatui.
func NewFinder() *Finder {
	executable, _ := os.Executable() // Without it nothing is found beside it, and Self is unreadable.
	if resolved, err := filepath.EvalSymlinks(executable); err == nil {
		executable = resolved
	}
	self := executable
	if runtime.GOOS == "linux" {
		self = "/proc/self/exe" // An upgrade may have replaced the file.
	}
	return newFinder(self, executable, findModuleSource())
}

func newFinder(self, executable string, source *moduleSource) *Finder {
	return &Finder{Self: NewFile(self, runtime.GOARCH), executable: executable, source: source, turn: make(chan struct{}, 1)}
}

// FindInstalled returns the path of the installed agent for an architecture, or "" if there is none.
func (f *Finder) FindInstalled(arch string) string {
	dir := filepath.Dir(f.executable)
	paths := []string{
		filepath.Join(dir, Name(arch)),                         // an archive, make build
		filepath.Join(dir, "..", "lib", "novatui", Name(arch)), // a package, make install
	}
	if f.source != nil {
		paths = append(paths, f.source.pathOf(arch))
	}
	for _, path := range paths {
		if !f.trusts(path) {
			continue
		}
		if found, dynamic := readHeader(path); found == arch && !dynamic {
			return path
		}
	}
	return ""
}

// trusts reports whether only root, the user and the owner of novatui have a say in a file. The agent runs as root on
// every node, and novatui may lie in a directory such as /tmp.
func (f *Finder) trusts(path string) bool {
	owners := map[uint32]bool{0: true, uint32(os.Geteuid()): true} //nolint:gosec // a user id is not negative
	if info, err := os.Stat(f.executable); err == nil {
		owners[ownerOf(info)] = true
	}
	link, linkErr := os.Lstat(path)
	file, err := os.Stat(path)
	return linkErr == nil && err == nil && owners[ownerOf(link)] && owners[ownerOf(file)] && file.Mode().IsRegular() && file.Mode()&0o002 == 0
}

func ownerOf(info os.FileInfo) uint32 { return info.Sys().(*syscall.Stat_t).Uid }

func (f *Finder) selfFits(arch string) bool {
	_, dynamic := readHeader(f.Self.Path)
	return runtime.GOOS == "linux" && arch == f.Self.Arch && !dynamic
}

func (f *Finder) missing(arch string) error {
	return msg.Error{Msg: msg.M("program.no-agent", "name", Name(arch), "dir", filepath.Dir(f.executable))}
}

// Check returns why Find would fail, as far as that is known without a build.
func (f *Finder) Check(arch string) error {
	if known, ok := f.results.Load(arch); ok {
		return known.(result).err
	}
	if f.FindInstalled(arch) != "" || f.source != nil || f.selfFits(arch) {
		return nil
	}
	return f.missing(arch)
}

// Find returns the agent for an architecture, which may be Self. It calls beforeBuild if it has to build one.
func (f *Finder) Find(ctx context.Context, arch string, beforeBuild func()) (*File, error) {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
	case <-ctx.Done():
		return nil, fmt.Errorf("waiting for the agent's build: %w", ctx.Err())
	}
	if known, ok := f.results.Load(arch); ok {
		return known.(result).file, known.(result).err
	}
	file, err := f.search(ctx, arch, beforeBuild)
	if ctx.Err() != nil { // The next call goes on from Go's build cache.
		return nil, fmt.Errorf("building the agent: %w", ctx.Err())
	}
	f.results.Store(arch, result{file, err})
	return file, err
}

func (f *Finder) search(ctx context.Context, arch string, beforeBuild func()) (*File, error) {
	if path := f.FindInstalled(arch); path != "" {
		return NewFile(path, arch), nil
	}
	reason := f.missing(arch)
	if f.source != nil {
		beforeBuild()
		err := f.source.build(ctx, arch)
		if err == nil {
			return NewFile(f.source.pathOf(arch), arch), nil
		}
		reason = msg.Error{Msg: msg.M("program.build-failed", "name", Name(arch), "error", err.Error())}
	}
	if f.selfFits(arch) {
		return f.Self, nil
	}
	return nil, reason
}
