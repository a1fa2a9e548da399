package drilltask

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
)

const (
	pollInterval = 200 * time.Millisecond
	// maxQuoted is how many bytes of a program's output an error quotes.
	maxQuoted = 600
)

// site is a running lab.
type site struct{ lab.Status }

func openSite(ctx context.Context, l *lab.Lab) (site, error) {
	status, err := l.Status(ctx)
	if err != nil {
		return site{}, fmt.Errorf("reading the lab's status: %w", err)
	}
	return site{status}, nil
}

// sparePorts returns two ports for a server on a node: those of a member that this lab does not have. No other lab
// can take them.
func (s site) sparePorts(n lab.NodeStatus) (api, peer int) {
	return n.ClientPort + len(s.Nodes), n.PeerPort + len(s.Nodes)
}

func (s site) listMemberPIDs() (pids []int) {
	for _, n := range s.Nodes {
		pids = append(pids, n.Unit.PID)
	}
	return pids
}

// etcdAccess is how a client on a node reaches its member.
type etcdAccess struct{ url, ca, cert, key string }

func findEtcd(n lab.NodeStatus) etcdAccess {
	certs := filepath.Join(n.Root, "etc/ssl/etcd/ssl")
	client := filepath.Join(certs, "node-"+n.Name)
	return etcdAccess{fmt.Sprint("https://127.0.0.1:", n.ClientPort), filepath.Join(certs, "ca.pem"), client + ".pem", client + "-key.pem"}
}

func (s site) runEtcdctl(ctx context.Context, n lab.NodeStatus, args ...string) ([]byte, error) {
	e := findEtcd(n)
	flags := []string{"--endpoints", e.url, "--cacert", e.ca, "--cert", e.cert, "--key", e.key, "--dial-timeout=20s", "--command-timeout=30s"}
	return s.run(ctx, filepath.Join(n.Root, "opt/etcd/etcdctl"), append(flags, args...)...)
}

// listObjectKeys returns the sorted keys of the objects in etcd, without the kinds that expire.
func (s site) listObjectKeys(ctx context.Context) ([]string, error) {
	out, err := s.runEtcdctl(ctx, s.Nodes[0], "get", "--prefix", "--keys-only", "/registry/")
	if err != nil {
		return nil, fmt.Errorf("listing the keys in etcd: %w", err)
	}
	keys := slices.DeleteFunc(strings.Fields(string(out)), func(key string) bool {
		kind, _, _ := strings.Cut(strings.TrimPrefix(key, "/registry/"), "/")
		return slices.Contains([]string{"events", "leases", "masterleases", "peerserverleases"}, kind)
	})
	slices.Sort(keys)
	return keys, nil
}

// service is a unit on a node.
type service struct {
	site site
	node lab.NodeStatus
	name string
}

const unitFile = `[Unit]
Description=%s

[Service]
Environment=HOME=%s %s
ExecStart=%s
TimeoutStopSec=5

[Install]
WantedBy=multi-user.target
`

// install enables and starts a unit for the first of the programs that is in PATH.
func (u service) install(ctx context.Context, programs []string, args ...string) error {
	program, err := findProgram(programs...)
	if err != nil {
		return fmt.Errorf("installing %s: %w", u.name, err)
	}
	// The lab's paths need no quoting in a unit file; the program's own may.
	link := filepath.Join(u.node.Root, "usr/local/bin", filepath.Base(program))
	unit := fmt.Sprintf(unitFile, u.name, filepath.Join(u.node.Root, "tmp"), noSessionBus, link+" "+strings.Join(args, " "))
	if err := createLink(program, link); err != nil {
		return err
	}
	if err := writeFiles(u.node.Root, map[string]string{"etc/systemd/system/" + u.name + ".service": unit}); err != nil {
		return err
	}
	if _, err := u.site.run(ctx, u.findTool("systemctl"), "daemon-reload"); err != nil {
		return fmt.Errorf("installing %s: %w", u.name, err)
	}
	return u.control(ctx, "enable", "--now")
}

func (u service) findTool(name string) string { return filepath.Join(u.node.Root, "usr/bin", name) }

func (u service) control(ctx context.Context, args ...string) error {
	if _, err := u.site.run(ctx, u.findTool("systemctl"), append(args, u.name)...); err != nil {
		return fmt.Errorf("%s on %s: %w", u.name, u.node.Name, err)
	}
	return nil
}

// await repeats check until it succeeds. It gives up with the end of the unit's log if the unit has stopped.
func (u service) await(ctx context.Context, what string, check func() error) error {
	for round := 1; ; round++ {
		err := check()
		if err == nil {
			return nil
		}
		if round%10 == 0 && u.control(ctx, "is-active") != nil && ctx.Err() == nil {
			log, _ := u.site.run(ctx, u.findTool("journalctl"), "-u", u.name, "-n", "8", "-o", "cat") // The error stands without it.
			return fmt.Errorf("%s on %s has stopped: %s", u.name, u.node.Name, quoteEnd(log))
		}
		if ctxio.Sleep(ctx, pollInterval) != nil {
			return fmt.Errorf("waiting until %s: %w: %w", what, ctx.Err(), err)
		}
	}
}

func (s site) run(ctx context.Context, program string, args ...string) ([]byte, error) {
	return runCommand(prepareCommand(ctx, s.Dir, program, args...))
}

// runCommand returns the standard output of a command. Its error quotes the standard error.
func runCommand(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr, cmd.WaitDelay = &stderr, time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Path), err, quoteEnd(stderr.Bytes()))
	}
	return out, nil
}

func quoteEnd(output []byte) string {
	return remote.OneLine(string(output[max(0, len(output)-maxQuoted):]))
}

// writeFiles writes private files by their paths below dir.
func writeFiles(dir string, files map[string]string) error {
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			return err
		}
	}
	return nil
}

func createLink(target, link string) error {
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return err
	}
	return os.Symlink(target, link)
}
