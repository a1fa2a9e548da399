package main

import (
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/agent/agentfile"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// maxUpload bounds what a first diagnosis sends to a node.
const maxUpload = 12_000_000

func TestAgentStaysSmall(t *testing.T) {
	labtest.OnlyMore(t)
	if runtime.GOOS != "linux" {
		t.Skip("the test builds the agent for this machine")
	}
	novatui := filepath.Join(t.TempDir(), "novatui")
	if err := labtest.BuildAgent(novatui); err != nil {
		t.Fatal(err)
	}
	compressed, err := agentfile.NewFile(filepath.Join(filepath.Dir(novatui), agentfile.Name(runtime.GOARCH)), runtime.GOARCH).Compress()
	if err != nil || len(compressed) > maxUpload {
		t.Errorf("the upload has %d bytes, the limit is %d (%v)", len(compressed), maxUpload, err)
	}
}

func TestAgentHasNoServerAndNoTerminalUI(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, unwanted := range []string{"golang.org/x/crypto/ssh", "go.etcd.io/etcd/server/v3/etcdmain", "go.etcd.io/etcd/server/v3/embed", "charm.land/", "k8s.io/api/core/"} {
		if strings.Contains("\n"+string(out), "\n"+unwanted) {
			t.Errorf("the agent imports %s", unwanted)
		}
	}
}
