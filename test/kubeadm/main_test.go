//go:build e2e && linux

// Package kubeadm_test breaks clusters that kubeadm has set up, compares what novatui claims with what
// kubectl and etcd's client observe, and repairs them by following the screen. What finds the truth
// shares no code with novatui.
//
//	ONLY=REGEX   run the situations whose names match
//	SLICE=N      run N of the situations that are marked quick, chosen by SEED (default 1)
//	COUNT=N      run the first N generated mutations of SEED; ONLY, CLUSTERS and SCREENS apply to them too
//	NOVATUI=PATH test this binary instead of building one
//	CLUSTERS=N   run N situations at a time (default 2)
//	SCREENS=DIR  write each situation's screens and commands to a file there, as they happen
//	HOLD=DIR     leave the repairs to you: DIR gets a script for each cluster that opens the operator's shell
package kubeadm_test

import (
	"fmt"
	"os"
	"strconv"
	"testing"

	"github.com/novatui/novatui/test/hosts"
)

var (
	kit *hosts.Kit
	// binDir has the novatui under test, by that name.
	binDir string
)

func TestMain(m *testing.M) {
	clusters, err := readNumber("CLUSTERS", 2)
	if err != nil {
		fmt.Fprintln(os.Stderr, "test/kubeadm:", err)
		os.Exit(1)
	}
	hosts.RunTests(m, max(clusters, 1), func(k *hosts.Kit, dir string) { kit, binDir = k, dir })
}

func readNumber(variable string, otherwise int) (int, error) {
	text := os.Getenv(variable)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%s=%s is not a number from 0 up", variable, text)
	}
	return n, nil
}
