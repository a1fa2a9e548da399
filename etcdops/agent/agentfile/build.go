package agentfile

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// buildTimeout covers an empty build cache on a slow laptop.
const buildTimeout = 10 * time.Minute

// moduleSource builds agents from the module version that `go install` has built novatui from.
type moduleSource struct {
	module debug.Module
	// dir keeps the agents of that version.
	dir string
}

// findModuleSource returns nil without Go, and for a novatui that was built in a checkout: that source may have changed since.
func findModuleSource() *moduleSource {
	info, ok := debug.ReadBuildInfo()
	cache, cacheErr := os.UserCacheDir()
	if _, err := exec.LookPath("go"); err != nil || cacheErr != nil || !ok || info.Main.Sum == "" {
		return nil
	}
	return &moduleSource{module: info.Main, dir: filepath.Join(cache, "novatui", "agents", info.Main.Version)}
}

func (s *moduleSource) pathOf(arch string) string { return filepath.Join(s.dir, Name(arch)) }

func (s *moduleSource) build(ctx context.Context, arch string) error {
	ctx, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	work, err := os.MkdirTemp(s.dir, "build-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	out, err := runGo(ctx, work, arch, "mod", "download", "-json", s.module.Path+"@"+s.module.Version)
	var source struct{ Dir, Sum, Error string }
	switch _ = json.Unmarshal(out, &source); { // Without a response there is no Sum.
	case source.Error != "":
		return fmt.Errorf("go mod download: %s", untrusted.OneLine(source.Error))
	case err != nil:
		return err
	case source.Sum != s.module.Sum:
		return fmt.Errorf("the source has the checksum %q, and novatui was built from %q", source.Sum, s.module.Sum)
	}
	built := filepath.Join(work, Name(arch))
	if _, err := runGo(ctx, source.Dir, arch, "build", "-buildvcs=false", "-trimpath", "-ldflags=-s -w", "-o", built, "./cmd/novatui-agent"); err != nil {
		return err
	}
	return os.Rename(built, s.pathOf(arch))
}

func runGo(ctx context.Context, dir, arch string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, "go", args...)
	command.Dir, command.Stderr, command.WaitDelay = dir, &stderr, time.Second
	command.Env = append(os.Environ(), "GOOS=linux", "GOARCH="+arch, "CGO_ENABLED=0", "GOWORK=off", "GIT_TERMINAL_PROMPT=0")
	out, err := command.Output()
	if err != nil {
		const shown = 300
		return out, fmt.Errorf("go %s: %w: %s", args[0], err, untrusted.OneLine(string(stderr.Bytes()[max(0, stderr.Len()-shown):])))
	}
	return out, nil
}
