//go:build e2e && linux

package kubeadm_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const rebuildCommand = "novatui rebuild backups --confirm=" + hosts.ClusterName

// TestRebuild loses the machines of one cluster again and again, and rebuilds them from one backup.
func TestRebuild(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	for _, step := range []step{(*cluster).startKubelets, waitUntilWorking, saveFullBackup} {
		c.must(step(c))
	}
	for _, phase := range []struct {
		name  string
		steps []step
	}{
		{"one-command", []step{reinstall(), rebuildOnTerminal, waitUntilWorking, findNoPrivateKey}},
		{"one-node", []step{reinstall(node1), trustHostKeys, operate(rebuildCommand), waitUntilWorking}},
		{"wizard", []step{reinstall(), rebuildInWizard, waitUntilWorking}},
		{"killed-and-rolled-back", []step{reinstall(), trustHostKeys, refuseUnfitNodes, rebuildWithKills, waitUntilWorking, rollBackRebuild}},
		{"another-machine", []step{reinstall(), trustHostKeys, rebuildOnTwoMachines, waitUntilWorking, acceptPostRestore, rollBackOnThirdMachine}},
		{"against-a-script", []step{compareWithScript}},
	} {
		t.Run(phase.name, func(t *testing.T) {
			for i, step := range phase.steps {
				if err := step(c); err != nil {
					c.noteNodes()
					t.Fatalf("step %d: %v", i+1, err)
				}
				c.note("%s: step %d of %d is done", phase.name, i+1, len(phase.steps))
			}
		})
	}
}

// operate runs a command of the operator, which must succeed.
func operate(line string) step {
	return func(c *cluster) error {
		out, err := c.operate(line)
		if c.note("$ %s\n%s", line, out); err != nil {
			return fmt.Errorf("%s: %w\n%s", line, err, out)
		}
		return nil
	}
}

// findNoPrivateKey searches all that novatui has stored on the operator's machine.
var findNoPrivateKey = operate(`! grep -rlE '` + storedSecret + `' state`)

// exchange is what the operator waits for on the terminal, and the keys that they press then.
type exchange struct{ sees, presses string }

// converse runs a command in a terminal of 100 columns. Each exchange must match what came after the one before.
func (c *cluster) converse(command string, exchanges ...exchange) error {
	const tmux = "tmux -u -S tmux.sock "
	defer c.operate(tmux + "kill-server")
	if err := operate(tmux + "-f /dev/null new-session -d -x 100 -y 45 " + remote.Quote(command+"; echo exit status $?; read _"))(c); err != nil {
		return err
	}
	for _, e := range exchanges {
		var screen string
		err := c.waitFor(commandLimit, func() error {
			screen, _ = c.operate(tmux + "capture-pane -p -S -")
			if !regexp.MustCompile(e.sees + `|exit status`).MatchString(unwrap(screen)) {
				return errors.New("timed out")
			}
			return nil
		})
		if c.note("terminal:\n%s", screen); err != nil || !regexp.MustCompile(e.sees).MatchString(unwrap(screen)) {
			return fmt.Errorf("the terminal does not show %q:\n%s", e.sees, screen)
		}
		c.operate(tmux + "send-keys " + e.presses)
	}
	return nil
}

func rebuildOnTerminal(c *cluster) error {
	return c.converse("novatui rebuild backups",
		exchange{`master-1, master-2, master-3 have changed.*Type yes`, "yes Enter"},
		exchange{`Rebuild 3 blank nodes.*[Tt]ype the cluster`, hosts.ClusterName + " Enter"},
		exchange{`exit status 0`, "Enter"})
}

func rebuildInWizard(c *cluster) error {
	return c.converse("novatui",
		exchange{`(host key CHANGED.*){3}press K`, "K"},
		exchange{`master-1, master-2, master-3 have changed`, "y"},
		exchange{`look newly installed`, "Enter"},
		exchange{`Install PKI and config`, "Enter"},
		exchange{`[Tt]ype the cluster`, hosts.ClusterName + " Enter"},
		exchange{`DONE +Verified`, "Enter"},
		exchange{`REPORT`, "q"})
}

// refuseUnfitNodes gives a node another address and another host name, and pastes the commands of the refusal.
func refuseUnfitNodes(c *cluster) error {
	if err := c.onNodes([]string{node2}, "hostname localhost"); err != nil {
		return err
	}
	out, err := c.operate(rebuildCommand)
	if c.note("$ %s\n%s", rebuildCommand, out); err == nil || !strings.Contains(out, "hostnamectl set-hostname "+node2+"\n") {
		return fmt.Errorf("another host name was not refused with its fix: %w\n%s", err, out)
	}
	return errors.Join(c.onNodes([]string{node2}, "hostname "+node2), c.onNodes(nil, "[ ! -e /etc/kubernetes/pki ] && [ ! -e /var/lib/novatui ]"))
}

// rebuildWithKills kills novatui in the first step of each kind, and resumes until the run ends.
func rebuildWithKills(c *cluster) error {
	killed := map[string]bool{}
	for line := rebuildCommand; ; line = "novatui resume --confirm=" + hosts.ClusterName {
		command := c.Operate(c.ctx, "bash", "-c", "exec "+binDir+"/"+line+" -o json")
		kind, err := killAtNewKind(command, killed)
		if c.note("killed in %q", kind); kind != "" {
			continue
		}
		if err == nil && len(killed) < 10 {
			err = fmt.Errorf("killed only in %v", killed)
		}
		return err
	}
}

// killAtNewKind runs a command that prints events, and returns the kind of step in which it was killed, or else its error.
func killAtNewKind(command *exec.Cmd, killed map[string]bool) (string, error) {
	var stderr strings.Builder
	command.Stderr = &stderr
	stdout, err := command.StdoutPipe()
	if err = errors.Join(err, command.Start()); err != nil {
		return "", err
	}
	var last string
	lines := bufio.NewScanner(stdout)
	for lines.Buffer(nil, 1<<24); lines.Scan(); {
		var event struct{ Type, Step string }
		last = lines.Text()
		json.Unmarshal(lines.Bytes(), &event)
		if kind, _, _ := strings.Cut(event.Step, "/"); event.Type == "step-intent" && !killed[kind] {
			killed[kind] = true
			command.Process.Signal(os.Kill)
			command.Wait()
			return kind, nil
		}
	}
	if err := command.Wait(); err != nil {
		return "", fmt.Errorf("%w\n%s\n%s", err, last, &stderr)
	}
	return "", nil
}

// rebuildOnTwoMachines stops a rebuild once the nodes have their files, and resumes it with an empty state directory.
func rebuildOnTwoMachines(c *cluster) error {
	return operate(`set -e
XDG_STATE_HOME=$PWD/first ` + rebuildCommand + ` -o json >first.jsonl &
until grep -q '"step":"place/' first.jsonl; do kill -0 $!; sleep 0.05; done
kill -TERM $!
if wait $!; then exit 1; fi
novatui resume --confirm=` + hosts.ClusterName)(c)
}

func acceptPostRestore(c *cluster) error {
	c.expectText(c.readReport(), `(?m)novatui plan postrestore( --cluster \S+)?$`)
	c.expectText(c.runAsPrinted("novatui plan postrestore --out postrestore.json"), `kubectl creates objects and reads Secrets, and controllers react`)
	return nil
}

// hasNoKeyCopies fails if a run's directory has a private key, in PEM or in a kubeconfig. A snapshot has the cluster's Secrets.
const hasNoKeyCopies = `[ -z "$(grep -rlE --exclude='*.db' --exclude-dir=bin -e '^-----BEGIN [A-Z ]*PRIVATE KEY' -e 'client-key-data: LS0' /var/lib/novatui | tee /dev/stderr)" ]`

func rollBackRebuild(c *cluster) error { return rollBackRebuildIn(c, "state") }

func rollBackOnThirdMachine(c *cluster) error { return rollBackRebuildIn(c, "third") }

func rollBackRebuildIn(c *cluster, stateDir string) error {
	line := `XDG_STATE_HOME=$PWD/` + stateDir + ` novatui rollback "$(ls state/novatui/runs | grep -e -rebuild- | tail -n 1)" --confirm=` + hosts.ClusterName
	for _, guard := range []string{"rollback-serving", "rollback-writes"} {
		line += fmt.Sprintf(" --override '%[1]s=%[1]s %s'", guard, hosts.ClusterName)
	}
	return errors.Join(operate(line)(c), c.onNodes(nil, `[ -z "$(crictl pods -q; find /etc/kubernetes ! -type d ! -path '*/novatui/*')" ]
[ ! -e /var/lib/etcd ] && [ ! -e /var/lib/kubelet/config.yaml ]
ls /var/lib/etcd.novatui-*/member/snap/db
`+hasNoKeyCopies+`
systemctl is-enabled kubelet`))
}

// rebuildByHand takes the nodes as NAME=ADDRESS. It checks nothing, and keeps no journal.
const rebuildByHand = `set -eu
for n; do members=${members:+$members,}${n%=*}=https://${n#*=}:2380; done
for n; do (
	name=${n%=*} address=${n#*=}
	on() { ssh -i id_ed25519 -o UserKnownHostsFile=known_hosts -o ControlMaster=auto -o ControlPath=ssh-$name -o ControlPersist=3 root@$address "$@"; }
	on 'cat >/root/files.tgz' <backups/master_files_*_$name.tar.gz
	on 'cat >/root/snapshot.db' <backups/etcd_snapshot_*.db
	on "set -e; tar -C / -xzf /root/files.tgz --exclude='etc/kubernetes/manifests/*'
	/var/lib/containerd/*.overlayfs/snapshots/*/fs/usr/local/bin/etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd --name $name \
		--initial-cluster $members --initial-advertise-peer-urls https://$address:2380 --bump-revision 1000000000 --mark-compacted 2>/dev/null
	tar -C / -xzf /root/files.tgz etc/kubernetes/manifests
	systemctl daemon-reload; systemctl restart kubelet"
) & done
wait`

// compareWithScript measures the time from blank machines until kubectl reads the seeded objects through every node.
func compareWithScript(c *cluster) error {
	script := "bash -c " + remote.Quote(rebuildByHand) + " rebuild"
	for _, node := range c.Nodes() {
		script += " " + node + "=" + c.Address(node)
	}
	var took [2]time.Duration
	for i, line := range []string{script, rebuildCommand} {
		if err := errors.Join(reinstall()(c), trustHostKeys(c)); err != nil {
			return err
		}
		var wg sync.WaitGroup
		var runErr error
		began := time.Now()
		wg.Go(func() { runErr = operate(line)(c) })
		err := c.each(nil, func(_ int, node string) error {
			return c.waitFor(settleLimit, func() error { return c.readSeededIfListening(node) })
		})
		took[i] = time.Since(began)
		if wg.Wait(); err != nil || runErr != nil {
			return errors.Join(err, runErr)
		}
	}
	ratio := took[1].Seconds() / took[0].Seconds()
	c.t.Logf("to a working kubectl: script %.1fs, novatui %.1fs, %.2fx (target 1.5x)", took[0].Seconds(), took[1].Seconds(), ratio)
	if ratio > 1.5 {
		return fmt.Errorf("novatui takes %.2f times as long as the script", ratio)
	}
	return nil
}

// readSeededIfListening spares the machine a kubectl while the API server's port is closed.
func (c *cluster) readSeededIfListening(node string) error {
	conn, err := c.Dial(c.ctx, c.Address(node)+":6443")
	if err != nil {
		return err
	}
	conn.Close()
	_, err = c.kubectl(node, c.through(node, spareLogin), readSeeded)
	return err
}
