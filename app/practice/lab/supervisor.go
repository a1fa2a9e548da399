package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
	"github.com/novatui/novatui/app/practice/lab/internal/journal"
	"github.com/novatui/novatui/app/practice/lab/internal/sshd"
)

// orders is what Up writes to the supervisor's standard input, one JSON line.
// The pipe stays open: its end tells that the caller is gone.
type orders struct {
	Dir       string        `json:"dir"`
	Created   bool          `json:"created"`
	Nodes     int           `json:"nodes"`
	Spare     int           `json:"spare,omitempty"`
	Cluster   string        `json:"cluster"`
	Keys      int           `json:"keys"`
	Owned     bool          `json:"owned"`
	Idle      time.Duration `json:"idle,omitempty"`
	Kubeadm   bool          `json:"kubeadm"`
	UnitInEtc bool          `json:"unit_in_etc"`
	Tools     string        `json:"tools,omitempty"`
}

// verdict is what the supervisor writes back on descriptor 3 when the lab is
// healthy, or has failed.
type verdict struct {
	Error string `json:"error,omitempty"`
}

// Time limits of coming up. They are for machines under heavy load; an idle one
// with two cores takes less than 3 s altogether.
const (
	bootTime   = 90 * time.Second
	healthTime = time.Second // of one member's answer to Status
)

// supervisor is the running lab.
type supervisor struct {
	orders
	exe      string
	nodes    []*node
	control  *controlServer
	guard    *guard
	lifeline *os.File // write end: closing it ends every etcd
	file     labFile
	// kubernetes is the one whose data the lab began with.
	kubernetes dataset.Kubernetes

	snapshotMu sync.Mutex // boot writes while a client may ask already
	snapshot   SnapshotInfo

	down    context.CancelFunc // ends the lab
	wg      sync.WaitGroup
	breakMu sync.Mutex // one fault at a time
	// hasPlane is set once a control plane is installed. breakMu guards it.
	hasPlane bool
	// isAlive asks for the writes of a cluster that is in use.
	isAlive atomic.Bool

	logMu sync.Mutex
	logTo io.Writer
}

// playSupervisor is the supervisor's main.
func playSupervisor() int {
	var o orders
	if err := json.NewDecoder(os.Stdin).Decode(&o); err != nil {
		fmt.Fprintln(os.Stderr, "lab supervisor: reading the config:", err)
		return 2
	}
	report := os.NewFile(3, "report")
	syscall.CloseOnExec(3)
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	// Caught and dropped, not ignored: what is ignored stays ignored in every
	// process that is started from here, and a shell needs its SIGHUP.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT)
	defer cancel()
	s := &supervisor{orders: o, down: cancel, logTo: os.Stderr}

	ready := make(chan struct{})
	s.wg.Go(func() { // until the process ends; the pipe has no other reader
		defer s.recovered("owner watch")
		s.watchOwner(ctx, ready)
	})
	err := s.boot(ctx)
	if err == nil {
		// First, because the caller may end as soon as it has the verdict. One
		// that is gone already takes no verdict, and nobody knows of the lab.
		close(ready)
		if json.NewEncoder(report).Encode(verdict{}) == nil {
			_ = report.Close()
			s.wg.Go(func() {
				defer s.recovered("heartbeats")
				s.keepAlive(ctx)
			})
			s.untilLeft(ctx)
			cancel()
			s.logf("taking the lab down")
		}
		s.takeDown()
		return 0
	}
	s.takeDown()
	_ = json.NewEncoder(report).Encode(verdict{Error: err.Error()})
	return 1
}

// untilLeft waits for the end of the lab: that it is told to, or that nobody has used it for so long.
func (s *supervisor) untilLeft(ctx context.Context) {
	if s.Idle == 0 {
		<-ctx.Done()
		return
	}
	began := time.Now()
	look := time.NewTicker(max(time.Second, s.Idle/60))
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
		}
		last := began
		for _, n := range s.nodes {
			if used := n.sshd.LastUsed(); used.After(last) {
				last = used
			}
		}
		if time.Since(last) > s.Idle {
			s.logf("the lab has been idle for %s", s.Idle)
			return
		}
	}
}

// watchOwner ends the lab when the caller of Up dies before the lab is ready,
// and later too when it owns the lab.
func (s *supervisor) watchOwner(ctx context.Context, ready <-chan struct{}) {
	ended := make(chan struct{})
	go func() { // ends with the process or with the pipe
		defer close(ended)
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	select {
	case <-ctx.Done():
		return
	case <-ended:
	}
	select {
	case <-ready:
		if !s.Owned {
			return
		}
	default:
	}
	s.logf("the caller is gone")
	s.down()
}

func (s *supervisor) logf(format string, args ...any) {
	s.logMu.Lock()
	defer s.logMu.Unlock()
	fmt.Fprintf(s.logTo, time.Now().Format("2006-01-02 15:04:05.000 ")+format+"\n", args...)
}

func (s *supervisor) recovered(what string) {
	if r := recover(); r != nil {
		s.logf("panic in %s: %v", what, r)
	}
}

// boot makes the lab and returns when every member is healthy and all data is
// in place.
func (s *supervisor) boot(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	exe, err := executable()
	if err != nil {
		return err
	}
	s.exe = exe
	if err := os.Chdir(s.Dir); err != nil { // for the notify sockets' short paths
		return fmt.Errorf("entering the lab directory: %w", err)
	}
	if s.guard, err = startGuard(exe, s.Dir); err != nil {
		return fmt.Errorf("starting the guard: %w", err)
	}
	s.kubernetes = dataset.NewKubernetes(s.Nodes)
	// Data is made while etcd starts.
	made := make(chan dataset.Dataset, 1)
	s.wg.Go(func() {
		defer close(made)
		defer s.recovered("data set")
		made <- dataset.Generate(s.Keys, uint64(os.Getpid()), s.kubernetes) //nolint:gosec // any seed will do
	})
	if err := s.build(); err != nil {
		return err
	}
	s.logf("laid out")
	s.serve()
	if err := s.startMembers(ctx); err != nil {
		return err
	}
	if err := s.waitUp(ctx); err != nil {
		return err
	}
	s.logf("members are up")
	data, ok := <-made
	if !ok {
		return errors.New("generating the data failed, see supervisor.log")
	}
	infos := s.infos()
	info, err := seed(ctx, infos, filepath.Join(s.Dir, dirState), data, s.kubernetes)
	if err != nil {
		return fmt.Errorf("filling the cluster: %w", err)
	}
	s.snapshotMu.Lock()
	s.snapshot = info
	s.snapshotMu.Unlock()
	s.logf("filled")
	if s.Kubeadm {
		if err := s.asJoined(ctx); err != nil {
			return err
		}
	}
	return s.waitHealthy(ctx)
}

// asJoined gives each member of kubeadm the manifest that it would have had it joined those
// before it, one after the other: the first one lists nobody but itself. That is a trap of
// such clusters. Founded together they are ready in a tenth of the time.
func (s *supervisor) asJoined(ctx context.Context) error {
	infos := s.infos()
	for i, n := range s.nodes {
		if err := n.service.stop(ctx); err != nil {
			return fmt.Errorf("stopping etcd on %s: %w", n.Name, err)
		}
		if err := os.WriteFile(n.movedManifest(), []byte(podText(n.nodeInfo, infos[:i+1], i > 0)), 0o600); err != nil {
			return fmt.Errorf("writing the manifest of %s: %w", n.Name, err)
		}
	}
	for _, n := range s.nodes {
		n.service.start()
	}
	return s.waitUp(ctx)
}

// executable is the path of this program without links.
func executable() (string, error) {
	exe, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("finding the novatui binary: %w", err)
	}
	if exe, err = filepath.EvalSymlinks(exe); err != nil {
		return "", fmt.Errorf("finding the novatui binary: %w", err)
	}
	return exe, nil
}

// build lays every node's folder and opens every port.
func (s *supervisor) build() error {
	base, port, sshListeners, err := claimPorts(s.Nodes + s.Spare)
	if err != nil {
		return err
	}
	infos := planNodes(s.Dir, s.Nodes+s.Spare, base, s.Kubeadm)
	for i := s.Nodes; i < len(infos); i++ {
		infos[i].Spare = true
	}
	s.file = labFile{
		Schema: statusSchema, PID: os.Getpid(), Address: control.Address{Port: base + portControl, Token: randomHex(16)},
		Cluster: s.Cluster, Nodes: infos, Created: s.Created,
	}
	if err := s.file.write(s.Dir); err != nil {
		return err
	}
	ca, err := etcdnode.NewAuthority()
	if err != nil {
		return err
	}
	user, err := newKey(filepath.Join(s.Dir, fileKey), sshUser+"@"+s.Cluster)
	if err != nil {
		return err
	}
	child, held, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("opening the lifeline: %w", err)
	}
	s.lifeline = held
	var keys []ssh.PublicKey
	for i, info := range infos {
		hostKey, err := layNode(info, infos[:s.Nodes], ca, s.tools(), s.UnitInEtc)
		if err != nil {
			return err
		}
		keys = append(keys, hostKey.PublicKey())
		n, err := newNode(info)
		if err != nil {
			return err
		}
		if err := n.supervise(s.Dir, child); err != nil {
			return err
		}
		n.sshd = sshd.New(sshListeners[i], sshd.Config{
			Name: n.Name, User: sshUser, Home: n.path("home/" + sshUser), BinDir: n.binDirs(), DefaultPath: servicePath,
			Env: []string{envLab + "=" + s.Dir, envNode + "=" + n.Name}, HostKey: hostKey, UserKey: user.PublicKey(), Logf: s.logf,
		})
		s.nodes = append(s.nodes, n)
	}
	s.control = &controlServer{listener: port, token: s.file.Token, handle: s.handle, log: s.logf}
	return layCluster(s.Dir, s.Cluster, infos, keys)
}

func (s *supervisor) infos() []nodeInfo {
	members := s.members()
	infos := make([]nodeInfo, len(members))
	for i, n := range members {
		infos[i] = n.nodeInfo
	}
	return infos
}

// members are the nodes with etcd. A spare machine is one of them once it has settings.
func (s *supervisor) members() []*node {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return n.Spare && !isFile(n.path("etc/etcd.env")) })
}

// serve opens the doors: the SSH servers and the control port. Its clients are
// cancelled when the lab goes down.
func (s *supervisor) serve() {
	for _, n := range s.nodes {
		s.serveSSH(n)
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.control.cancel = cancel
	s.wg.Go(func() {
		defer s.recovered("control port")
		s.control.serve(ctx)
	})
}

// serveSSH runs the SSH server of a node until it is closed or powered off.
func (s *supervisor) serveSSH(n *node) {
	s.wg.Go(func() {
		defer s.recovered("SSH server")
		n.sshd.Serve()
	})
}

// startMembers starts the first member alone and the others when it has asked
// its peers whether the cluster exists already. Started together, each could
// find the others' ports open and not yet served, and wait a second for an
// answer (etcd 3.7, server/etcdserver/cluster_util.go).
func (s *supervisor) startMembers(ctx context.Context) error {
	for _, n := range s.nodes {
		if u := n.units[unitKubelet]; u != nil {
			u.do(func(m *machine) { m.Start(newJob()) })
		}
	}
	for i, n := range s.members() {
		n.service.start()
		for i == 0 {
			entries, changed := n.service.said().ReadSince(0)
			st := n.service.state()
			if st.Ready || st.Ended || slices.ContainsFunc(entries, func(e journal.Entry) bool {
				return strings.Contains(e.Message, "bootstrapping raft")
			}) {
				break
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return fmt.Errorf("%s did not start: %w%s", n.Name, ctx.Err(), lastWords(n.service.said()))
			}
		}
	}
	return nil
}

// waitUp waits until every member is ready.
func (s *supervisor) waitUp(ctx context.Context) error {
	for _, n := range s.members() {
		err := n.service.wait(ctx, func(st serviceState) bool { return st.Ready || st.Ended })
		if err != nil {
			return fmt.Errorf("%s did not come up: %w%s", n.Name, err, lastWords(n.service.said()))
		}
		if st := n.service.state(); st.Ended {
			return fmt.Errorf("etcd on %s exited immediately (%s)%s", n.Name, st.Result, lastWords(n.service.said()))
		}
	}
	return nil
}

// lastWords is the end of a journal, for an error about the node.
func lastWords(j *journal.Journal) string {
	entries, _ := j.ReadSince(0)
	out := ""
	for _, e := range entries[max(0, len(entries)-5):] {
		out += "\n  " + e.Identifier + ": " + e.Message
	}
	return out
}

// waitHealthy waits until every member answers a linearizable read.
func (s *supervisor) waitHealthy(ctx context.Context) error {
	members := s.members()
	for {
		states := s.health(ctx, members)
		bad := ""
		for i, h := range states {
			if !h.Healthy {
				bad += " " + members[i].Name + ": " + h.Error
			}
		}
		if bad == "" {
			return nil
		}
		if !pause(ctx) {
			return fmt.Errorf("not healthy:%s: %w", bad, ctx.Err())
		}
	}
}
