package lab

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/etcdctl/v3/ctlv3"
	"go.etcd.io/etcd/etcdutl/v3/etcdutl"
	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
	"github.com/novatui/novatui/internal/etcdutlcmd"
)

// The environment of a lab's processes. Every process of a lab has envLab,
// which is how the guard and Down find them.
const (
	envLab  = control.EnvLab
	envNode = control.EnvNode
)

// First arguments that start a part which has no name of its own.
const (
	partSupervisor = "__lab-supervisor"
	partGuard      = "__lab-guard"
)

// Importing ctlv3 turns cobra's prefix matching on for the whole program, where
// it would let "novatui res" resume a run. It is turned on again for etcdctl
// and etcdutl only.
func init() { cobra.EnablePrefixMatching = false }

// Dispatch plays a part of the lab when the program was started under one of
// its names: argv[0] etcd, etcdctl, etcdutl, systemctl or journalctl (links in a
// node's folders), or a first argument of the lab's own. It returns the exit
// status and true when it played one; etcd and etcdctl may also end the process
// themselves. main and every TestMain that starts a lab call it before anything
// else.
func Dispatch(args []string) (code int, played bool) {
	if len(args) == 0 {
		return 0, false
	}
	switch name := filepath.Base(args[0]); name {
	case "etcd":
		proc.WatchLifeline()
		os.Args = args
		etcdmain.Main(args)
		return 0, true
	case "etcdctl":
		cobra.EnablePrefixMatching = true
		os.Args = args
		ctlv3.MustStart()
		return 0, true
	case "etcdutl":
		// What a plan does with novatui's own program on a node, it calls by this name, which is
		// the same for every version (etcdops.OwnTool).
		if len(args) > 1 && args[1] == "on-node" {
			return 0, false
		}
		return playEtcdutl(args), true
	case "systemctl", "journalctl", "crictl", "ctr", "kubelet", "kubeadm", "chronyd", "chronyc", "timedatectl":
		return control.Play(args), true
	}
	if len(args) > 1 {
		switch args[1] {
		case partSupervisor:
			return playSupervisor(), true
		case partGuard:
			return playGuard(), true
		}
	}
	return 0, false
}

// playEtcdutl runs etcdutl with all its commands, and prints help and errors as its own main does.
func playEtcdutl(args []string) int {
	cobra.EnablePrefixMatching = true
	root := etcdutlcmd.NewRoot("An administrative command line tool for etcd3.")
	root.AddCommand(etcdutl.NewDefragCommand(), etcdutl.NewHashKVCommand(), etcdutl.NewCompletionCommand(), etcdutl.NewMigrateCommand())
	root.SetHelpTemplate(`{{.UsageString}}`)
	root.SetArgs(args[1:])
	os.Args = args
	if err := root.Execute(); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		return 1
	}
	return 0
}
