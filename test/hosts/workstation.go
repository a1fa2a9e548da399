//go:build e2e && linux

package hosts

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Workstation is where the operator sits: a network of their own, and a home with their key,
// the host keys that they know and the cluster file.
type Workstation struct {
	options    Options
	machines   machineList
	knownHosts string
}

// layHome writes the operator's files.
func (w *Workstation) layHome(key []byte) error {
	l := layer{dir: w.options.place().operatorDir()}
	l.write("id_ed25519", string(key), 0o600)
	if l.err != nil {
		return l.err
	}
	return w.ListMachines()
}

// ListMachines writes what the operator knows of the machines. It puts those back into the cluster file
// that a run has taken out as gone for good.
func (w *Workstation) ListMachines() error {
	home := w.options.place().operatorDir()
	var b strings.Builder
	fmt.Fprintf(&b, "cluster: %s\nenvironment: staging\nnodes:\n", ClusterName)
	for _, n := range w.machines {
		fmt.Fprintf(&b, "  - { name: %s, address: %s }\n", n.name, n.address)
	}
	user := "root"
	if w.options.Sudo {
		user = sudoUser
	}
	fmt.Fprintf(&b, "ssh:\n  user: %s\n  identity_files: [ %s/id_ed25519 ]\n  known_hosts: [ %s/known_hosts ]\n",
		user, home, home)
	if w.options.Distro == "" {
		fmt.Fprintf(&b, "snapshots: [ { dir: /tmp }, { dir: %s } ]\n", backupDir)
	}
	if !w.options.Kubeadm && len(w.options.Forms) == 0 && w.options.Distro == "" { // there novatui finds everything by itself
		fmt.Fprintf(&b, "platform: systemd\netcd: { unit: %s, env_file: %s, bin_dir: /opt/etcd }\n", etcdUnit, envPath)
	}
	l := layer{dir: home}
	l.write("known_hosts", w.knownHosts, 0o644)
	l.write("novatui.yaml", b.String(), 0o644)
	return l.err
}

// TrustHostKeys makes the nodes' present host keys the only ones that the operator knows.
func (w *Workstation) TrustHostKeys() error {
	var known strings.Builder
	for _, n := range w.machines {
		public, err := os.ReadFile(n.path(hostKeyPath + ".pub"))
		if err != nil {
			return err
		}
		known.WriteString(n.address + " " + string(public))
	}
	return os.WriteFile(filepath.Join(w.options.place().operatorDir(), "known_hosts"), []byte(known.String()), 0o600)
}

// Operate is any command run where the operator is: in their network, with
// their files in the working directory (id_ed25519, known_hosts).
func (w *Workstation) Operate(ctx context.Context, argv ...string) *exec.Cmd {
	c := inSpace(ctx, w.options.place().operator(), argv...)
	c.Dir = w.options.place().operatorDir()
	c.Env = append(os.Environ(), "HOME="+c.Dir, "LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=")
	return c
}

// operateWithState is Operate with novatui's files below the operator's home.
func (w *Workstation) operateWithState(ctx context.Context, argv ...string) *exec.Cmd {
	command := w.Operate(ctx, argv...)
	state := filepath.Join(command.Dir, "state")
	command.Env = append(command.Env, "XDG_STATE_HOME="+state, "XDG_CONFIG_HOME="+state, "XDG_CACHE_HOME="+state)
	command.WaitDelay = 5 * time.Second
	return command
}

// noteMove tells the operator that the machine of one address has another now.
func (w *Workstation) noteMove(old, address string) error {
	w.knownHosts = strings.ReplaceAll(w.knownHosts, old+" ", address+" ")
	return w.ListMachines()
}
