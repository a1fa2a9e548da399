package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/app/practice/lab/internal/kubeadm"
	"github.com/novatui/novatui/internal/lists"
)

const (
	kubectl = "kubectl"
	// maxPlaneNodes is how many nodes leave enough of a lab's client ports to their API servers.
	maxPlaneNodes = (portPeer - portClient) / 2
	// installTime bounds the installation of a control plane on a machine under heavy load.
	installTime = 3 * time.Minute
	// apiPollInterval is long because each poll takes processor time from a server that is starting.
	apiPollInterval = 250 * time.Millisecond
)

// planePrograms must be in the supervisor's PATH to install a control plane.
var planePrograms = []string{kubeadm.APIServer, kubeadm.ControllerManager, kubeadm.Scheduler, kubectl}

// ListKubernetesPrograms returns what InstallKubernetes needs in the PATH with which the lab was started.
func ListKubernetesPrograms() []string { return slices.Clone(planePrograms) }

// HasKubernetesPrograms reports whether they are all in PATH.
func HasKubernetesPrograms() bool {
	return lists.All(planePrograms, func(program string) bool {
		_, err := exec.LookPath(program)
		return err == nil
	})
}

// InstallKubernetes replaces the sample data of a kubeadm lab with a real control plane.
func (l *Lab) InstallKubernetes(ctx context.Context) error {
	_, err := l.file.ask(ctx, control.Request{Op: control.OpInstall})
	return err
}

// AdminConfig returns the kubeconfig of a lab that has Kubernetes.
func (l *Lab) AdminConfig() string {
	return kubeadm.Node{Root: l.NodeRoot(l.NodeNames()[0])}.AdminConfig()
}

// kubeletDropIn is that of kubeadm's packages: a kubelet that fails is started again for ever, and has flags from a file.
const kubeletDropIn = `[Unit]
StartLimitIntervalSec=0

[Service]
RestartSec=10
EnvironmentFile=-%[1]s/var/lib/kubelet/kubeadm-flags.env
ExecStart=
ExecStart=%[1]s/usr/bin/kubelet --config=%[1]s/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
`

// plane returns the node as a part of a control plane.
func (n nodeInfo) plane() kubeadm.Node {
	return kubeadm.Node{Name: n.Name, Root: n.Root, Port: n.APIPort, EtcdURL: n.clientURL()}
}

func runKubeadm(n *node, args []string, stdout, stderr io.Writer) int {
	if err := n.plane().Run(args, stdout); err != nil {
		fmt.Fprintln(stderr, "error:", err)
		return exitFailure
	}
	return 0
}

// findPlanePrograms returns the paths of planePrograms, or why this lab cannot have a control plane.
func (s *supervisor) findPlanePrograms() (paths []string, err error) {
	if !s.Kubeadm || len(s.nodes) > maxPlaneNodes {
		return nil, fmt.Errorf("%w: a control plane needs a lab with the platform %s and at most %d nodes", ErrBadNodes, PlatformKubeadm, maxPlaneNodes)
	}
	for _, program := range planePrograms {
		path, err := exec.LookPath(program)
		if err != nil {
			return nil, fmt.Errorf("a control plane needs %v in the PATH with which the lab was started: %w", planePrograms, err)
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// installControlPlane replaces the sample data, and its backups, with those of a real Kubernetes that runs as static pods.
func (s *supervisor) installControlPlane(ctx context.Context) (err error) {
	if s.hasPlane {
		return nil
	}
	defer func() { s.hasPlane = err == nil }()
	programs, err := s.findPlanePrograms()
	if err != nil {
		return err
	}
	var nodes []kubeadm.Node
	for _, n := range s.nodes {
		if err := n.installPackages(programs, s.tools()); err != nil {
			return fmt.Errorf("installing Kubernetes on %s: %w", n.Name, err)
		}
		nodes = append(nodes, n.plane())
	}
	if err := s.removeSampleData(ctx); err != nil {
		return fmt.Errorf("removing the sample data: %w", err)
	}
	if err := kubeadm.WriteCredentials(nodes); err != nil {
		return err
	}
	if err := s.startControlPlane(ctx, readRelease(ctx, programs[0])); err != nil {
		return err
	}
	// It fails if a lease is renewed meanwhile.
	return s.nodes[0].retry(ctx, "taking a snapshot", func(ctx context.Context) error { return s.replaceSnapshot(ctx, time.Now()) })
}

// readRelease returns the version of a program of Kubernetes, which is the tag of its image.
func readRelease(ctx context.Context, program string) string {
	out, _ := exec.CommandContext(ctx, program, "--version").Output() //nolint:gosec // It is about to be run anyway, which shows an error.
	return cmp.Or(regexp.MustCompile(`v\d+\.\d+\.\d+`).FindString(string(out)), "latest")
}

func (n *node) installPackages(programs []string, tools string) error {
	links := map[string]string{"usr/bin/kubeadm": serviceTools(tools), "home/" + sshUser + "/.kube/config": n.plane().AdminConfig()}
	for _, path := range programs {
		if name := filepath.Base(path); name == kubectl {
			links["usr/bin/"+name] = path
		} else {
			links[filepath.Join(imagePath, name)] = path
		}
	}
	for link, target := range links {
		if err := kubeadm.ReplaceLink(target, n.path(link)); err != nil {
			return err
		}
	}
	u := n.units[unitKubelet]
	err := errors.Join(writeNodeFile(n.path("usr/lib/systemd/system/"+unitKubelet+".d/10-kubeadm.conf"), fmt.Sprintf(kubeletDropIn, n.Root)),
		writeNodeFile(n.path("var/lib/kubelet/kubeadm-flags.env"), `KUBELET_KUBEADM_ARGS="--v=0"`+"\n"), u.reload())
	u.do(func(m *machine) { m.Restart(newJob()) }) // Otherwise these would be edits that it has not read.
	return err
}

// removeSampleData empties etcd, with its history: the sample objects only resemble those of Kubernetes.
func (s *supervisor) removeSampleData(ctx context.Context) error {
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	deleted, err := c.Delete(ctx, "/registry/", clientv3.WithPrefix())
	if err == nil && deleted.Deleted > 0 {
		_, err = c.Compact(ctx, deleted.Header.Revision)
	}
	return err
}

// startControlPlane returns when every API server serves and the controllers have leaders. The first API server creates
// the default objects alone, as after kubeadm init.
func (s *supervisor) startControlPlane(ctx context.Context, release string) error {
	first := s.nodes[0]
	if err := first.plane().WriteManifests(release, kubeadm.APIServer); err != nil {
		return err
	}
	if err := first.retry(ctx, "starting the API server", first.plane().Bootstrap); err != nil {
		return err
	}
	for _, n := range s.nodes {
		components := []string{kubeadm.APIServer, kubeadm.ControllerManager, kubeadm.Scheduler}
		if n == first { // A manifest that is newer than its process is not recorded.
			components = components[1:]
		}
		if err := n.plane().WriteManifests(release, components...); err != nil {
			return err
		}
	}
	for _, n := range s.nodes {
		if err := n.retry(ctx, "starting the control plane", n.plane().CheckControllers); err != nil {
			return err
		}
	}
	return nil
}

func (s *supervisor) replaceSnapshot(ctx context.Context, named time.Time) error {
	s.snapshotMu.Lock()
	old := s.snapshot
	s.snapshotMu.Unlock()
	for _, n := range s.nodes {
		if err := os.RemoveAll(n.path(old.Path)); err != nil {
			return err
		}
	}
	info, err := placeSnapshot(ctx, s.infos(), filepath.Join(s.Dir, dirState), named)
	if err != nil {
		return err
	}
	s.snapshotMu.Lock()
	defer s.snapshotMu.Unlock()
	s.snapshot = info
	return nil
}

// retry repeats an attempt until it succeeds, ctx ends, or a container of the node is in a crash loop.
func (n *node) retry(ctx context.Context, what string, attempt func(context.Context) error) error {
	for {
		err := attempt(ctx)
		if err == nil {
			return nil
		}
		if crashed := n.runtime.checkCrashLoop(); crashed != nil || ctx.Err() != nil {
			return fmt.Errorf("%s on %s: %w", what, n.Name, errors.Join(crashed, ctx.Err(), err))
		}
		select {
		case <-ctx.Done():
		case <-time.After(apiPollInterval):
		}
	}
}
