package agentfile

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
)

// publishModule serves a module with a tiny agent from a file:// GOPROXY, and returns it as `go install` records it.
func publishModule(t *testing.T) debug.Module {
	t.Helper()
	const path, version, goMod = "example.com/novatui", "v1.0.0", "module example.com/novatui\n\ngo 1.21\n"
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for name, content := range map[string]string{
		"go.mod":                    goMod,
		"cmd/novatui-agent/main.go": "package main\n\nfunc main() { print(\"tiny agent\") }\n",
	} {
		w, err := z.Create(path + "@" + version + "/" + name)
		must(t, err)
		_, err = w.Write([]byte(content))
		must(t, err)
	}
	proxy := t.TempDir()
	base := filepath.Join(proxy, path, "@v", version)
	must(t, errors.Join(
		z.Close(), os.MkdirAll(filepath.Dir(base), 0o755),
		os.WriteFile(base+".zip", archive.Bytes(), 0o644),
		os.WriteFile(base+".mod", []byte(goMod), 0o644),
		os.WriteFile(base+".info", []byte(`{"Version":"`+version+`"}`), 0o644),
	))
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GONOPROXY", "none")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOFLAGS", "-modcacherw") // or the temporary directory cannot be removed
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("GOMODCACHE", t.TempDir())
	out, err := runGo(t.Context(), t.TempDir(), runtime.GOARCH, "mod", "download", "-json", path+"@"+version)
	must(t, err)
	var module debug.Module
	must(t, json.Unmarshal(out, &module))
	t.Setenv("GOMODCACHE", t.TempDir()) // The build has to download the module itself.
	return module
}

func TestAgentIsBuiltOnceFromTheModule(t *testing.T) {
	const arch = runtime.GOARCH // Go's runtime for it is likely in the build cache.
	self := writeExecutable(t, filepath.Join(t.TempDir(), "novatui"), arch, false)
	source := &moduleSource{module: publishModule(t), dir: filepath.Join(t.TempDir(), "agents")}
	builds := 0
	for range 2 { // The second finder stands for the next start of novatui.
		file, err := newFinder(self, self, source).Find(t.Context(), arch, func() { builds++ })
		if must(t, err); file.Path != source.pathOf(arch) || file.Arch != arch {
			t.Fatalf("found %s for %s, want %s", file.Path, file.Arch, source.pathOf(arch))
		}
	}
	if left, _ := os.ReadDir(source.dir); builds != 1 || len(left) != 1 {
		t.Errorf("%d builds left %v", builds, left)
	}
	if found, dynamic := readHeader(source.pathOf(arch)); found != arch || dynamic {
		t.Errorf("the agent is for %q; dynamically linked: %v", found, dynamic)
	}
	if runtime.GOOS == "linux" {
		if out, err := exec.Command(source.pathOf(arch)).CombinedOutput(); err != nil || string(out) != "tiny agent" {
			t.Errorf("the agent printed %q, %v", out, err)
		}
	}
}

func TestBuildRefusesAnotherChecksum(t *testing.T) {
	self := writeExecutable(t, filepath.Join(t.TempDir(), "novatui"), runtime.GOARCH, true)
	source := &moduleSource{module: publishModule(t), dir: t.TempDir()}
	source.module.Sum = "h1:another"
	_, err := newFinder(self, self, source).Find(t.Context(), runtime.GOARCH, func() {})
	if messageID(err) != "program.build-failed" || !strings.Contains(err.Error(), "h1:another") {
		t.Errorf("Find: %v", err)
	}
	if left, _ := os.ReadDir(source.dir); len(left) > 0 {
		t.Errorf("the build left %v", left)
	}
}
