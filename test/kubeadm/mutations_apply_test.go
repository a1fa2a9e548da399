//go:build e2e && linux

package kubeadm_test

import (
	"archive/tar"
	"cmp"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	// effectLimit covers an API server that gives up on etcd after 20s.
	effectLimit = 26 * time.Second
	// reviveLimit is how long an undone mutation may take to heal, before what is still down is restarted.
	reviveLimit = 25 * time.Second
	// judgeDir is where the judge keeps its files on a node.
	judgeDir = "/usr/share/oracle/"
)

// instance is a component on a node.
type instance struct {
	node      string
	component component
}

// mutator applies one mutation after another to a cluster, and undoes each.
type mutator struct {
	*cluster
	place                 int
	apiClient, etcdClient *http.Client
	// files are those of the healthy nodes.
	files map[string]nodeFiles
	// logSizes has the size of each container's log from when the cluster was first healthy with it.
	logSizes map[string]int64
	// leaders has the node that last held each controller's lease.
	leaders   map[component]string
	killed    map[instance]time.Time
	restarted time.Time
}

func startMutator(c *cluster, place int) *mutator {
	m := &mutator{cluster: c, place: place, files: map[string]nodeFiles{}}
	m.apiClient = c.newClient("ca", pkix.Name{CommonName: "oracle", Organization: []string{"system:masters"}})
	m.etcdClient = c.newClient("etcd/ca", pkix.Name{CommonName: "root"})
	for _, node := range c.Nodes() {
		files, err := c.readFiles(node)
		c.must(err)
		m.files[node] = files
	}
	c.must(m.startKubernetes())
	return m
}

func (c *cluster) readFiles(node string) (nodeFiles, error) {
	paths := []string{kubernetesDir, kubeletConfig, "/var/lib/kubelet/pki", kubeletFlags, "/etc/default/kubelet", "/etc/systemd/system/*.service.d", containerdConfig}
	out, err := c.shell(node, "tar -cPh --hard-dereference --ignore-failed-read "+strings.Join(paths, " ")+" 2>/dev/null")
	files, archive := nodeFiles{}, tar.NewReader(strings.NewReader(out))
	for err == nil {
		var header *tar.Header
		if header, err = archive.Next(); err == nil && header.Typeflag == tar.TypeReg {
			var content []byte
			content, err = io.ReadAll(archive)
			files[header.Name] = string(content)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return files, err
}

// listFaults returns each node's faults. Their wrong address is in the nodes' own network, which ends at its bridge.
func (m *mutator) listFaults() map[string][]fault {
	unused := netip.MustParseAddr(m.Address(node1)).As4()
	unused[3] = 250
	faults := map[string][]fault{}
	for node, files := range m.files {
		faults[node] = deriveFaults(files, netip.AddrFrom4(unused).String())
	}
	return faults
}

func (m *mutator) startKubernetes() error {
	m.logSizes, m.leaders, m.killed = map[string]int64{}, map[component]string{}, map[instance]time.Time{}
	// The spare login gets a CA file that no mutation touches.
	err := m.onNodes(nil, fmt.Sprintf("cp %[1]sca.crt %[2]s; sed -i s#%[1]s#%[2]s# %[3]s", pkiDir, judgeDir, spareLogin))
	if err = errors.Join(err, m.startKubelets()); err != nil {
		return err
	}
	if err := m.pollUntil(settleLimit, 0, func() error { return m.poll().err() }); err != nil {
		return err
	}
	// A judge that finds harm in a healthy cluster would call every mutation harmful.
	err = m.waitFor(settleLimit, func() error {
		if harm := m.findHarm(m.Nodes()).harm; len(harm) > 0 {
			return errors.New(strings.Join(harm, "; "))
		}
		return nil
	})
	return errors.Join(err, m.forgetLogs())
}

// reboot replaces the cluster with the saved one.
func (m *mutator) reboot() error {
	if err := m.replace(m.place); err != nil {
		return err
	}
	return m.startKubernetes()
}

// listAffected returns what is restarted with some components of a node. The kubelet would hang on an API server
// that has lost its etcd, and a leader would exit some seconds after its API server, in the middle of the diagnosis.
func (m *mutator) listAffected(node string, readers []component) []component {
	affected := slices.Clone(readers)
	if slices.Contains(affected, etcdPod) {
		affected = append(affected, apiServerPod)
	}
	for _, c := range controllers {
		if slices.Contains(affected, apiServerPod) && m.leaders[c] == node {
			affected = append(affected, c)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(affected)))
}

// ending is a shell function that ends pods.
type ending string

const (
	killContainers ending = "kill_containers"
	removePods     ending = "remove_pods"
)

// restartScript takes a change, the names of some pods, and the way to end them. A new kubelet knows no back-off.
const restartScript = `remove_pods() {
	for id in $(crictl pods -q --name "^($1)-$HOSTNAME\$"); do crictl rmp -f "$id" >/dev/null & done; wait
	[ -z "$(containers "$1")" ]
	for pod in ${1//|/ }; do rm -rf /var/log/pods/kube-system_$pod-${HOSTNAME}_*; done
}
systemctl stop kubelet
%[1]s
[ -z '%[2]s' ] || %[3]s '%[2]s'
systemctl start kubelet || true`

// restart runs a script on each node of the plan, and restarts the components that the plan has for it.
func (m *mutator) restart(plan map[string][]component, script string, end ending) error {
	err := m.each(slices.Collect(maps.Keys(plan)), func(_ int, node string) error {
		if len(plan[node]) == 0 {
			return m.onNodes([]string{node}, script)
		}
		var pods []string
		for _, c := range plan[node] {
			if slices.Contains(staticPods, c) {
				pods = append(pods, string(c))
			}
		}
		return m.onNodes([]string{node}, fmt.Sprintf(restartScript, script, strings.Join(pods, "|"), end))
	})
	m.restarted = time.Now()
	for node, restarted := range plan {
		for _, c := range restarted {
			m.killed[instance{node, c}] = m.restarted
			if end == removePods { // A new container may get the name of a removed log.
				prefix := m.Path(node, "/var/log/pods/kube-system_"+string(c)+"-")
				maps.DeleteFunc(m.logSizes, func(file string, _ int64) bool { return strings.HasPrefix(file, prefix) })
			}
		}
	}
	return err
}

// apply changes the file and restarts its readers.
func (m *mutator) apply(mu mutation) error {
	f, plan := mu.first(), map[string][]component{}
	for _, node := range mu.nodes {
		plan[node] = m.listAffected(node, f.readers)
		if err := os.WriteFile(m.Path(node, judgeDir+"mutated"), []byte(mu.faults[node].content), 0o600); err != nil {
			return err
		}
	}
	change, end := cmp.Or(f.script, "mkdir -p "+path.Dir(f.file)+"; cat "+judgeDir+"mutated >"+f.file), killContainers
	if f.kind == fileRemoved {
		change = "rm " + f.file
	}
	if strings.HasPrefix(f.file, manifestDir) {
		end = removePods // Without an API server, a new kubelet would leave the pod of the old manifest.
	}
	keep := fmt.Sprintf("tar -cPf %skept.tar --ignore-failed-read %[2]s $(readlink -m %[2]s)\n", judgeDir, f.file)
	return m.restart(plan, keep+reloadUnits(f, change), end)
}

// reloadUnits returns a change together with what makes a unit meet it. The runtime's config shows only in new pods.
func reloadUnits(f fault, change string) string {
	switch {
	case slices.Contains(f.readers, runtimeUnit):
		return "crictl rmp -fa >/dev/null || true\n" + change + "\nsystemctl daemon-reload; systemctl restart containerd || true"
	case strings.HasPrefix(f.file, kubeletDropIns):
		return change + "\nsystemctl daemon-reload"
	}
	return change
}

// checkSettled returns nil if the cluster is healthy, or if a start has failed on every mutated node and the others have taken over.
func (m *mutator) checkSettled(mu mutation) error {
	f, g := mu.first(), m.poll()
	if g.err() == nil {
		return nil
	}
	for _, node := range mu.nodes {
		failed := slices.ContainsFunc(append([]component{apiServerPod}, f.readers...), func(c component) bool { return m.hasExited(node, c) })
		if f.kind == wrongImage {
			failed = m.onNodes([]string{node}, "journalctl -u kubelet -o cat | grep -q ErrImagePull") == nil
		}
		if !failed {
			return g.err()
		}
	}
	if g.leaderless && len(mu.nodes) < len(m.Nodes()) {
		return g.err()
	}
	return nil
}

// undo returns once the cluster is healthy again.
func (m *mutator) undo(mu mutation) error {
	if mu.first().movesData {
		return errors.New("etcd has run on other data")
	}
	plan := map[string][]component{}
	for _, node := range mu.nodes {
		plan[node] = m.listAffected(node, slices.Concat(mu.first().readers, m.listStopped(node)))
	}
	if err := m.restart(plan, reloadUnits(mu.first(), "rm -f "+mu.first().file+"; tar -xPf "+judgeDir+"kept.tar"), removePods); err != nil {
		return err
	}
	healthy := func() error { return m.poll().err() }
	if err := m.pollUntil(reviveLimit, 0, healthy); err != nil {
		m.note("not healthy yet: %v", err)
		clear(plan)
		for _, node := range m.Nodes() {
			plan[node] = m.listAffected(node, m.listStopped(node))
		}
		if err := errors.Join(m.restart(plan, ":", removePods), m.pollUntil(reviveLimit, 0, healthy)); err != nil {
			return err
		}
	}
	return m.forgetLogs()
}

func (m *mutator) listStopped(node string) []component {
	running := m.listProcesses(node)
	return slices.DeleteFunc(slices.Clone(components), func(c component) bool { return running[c] != "" })
}

// forgetLogs takes the lines of a mutation out of the logs, so that the next one is judged as if it had run alone.
func (m *mutator) forgetLogs() error {
	sizes := map[string]int64{}
	for _, node := range m.Nodes() {
		maps.Copy(sizes, m.listLogs(node, "*"))
	}
	err := m.onNodes(nil, "journalctl -q --rotate --vacuum-size=1")
	for file, size := range sizes {
		if healthy, ok := m.logSizes[file]; ok && healthy < size {
			sizes[file], err = healthy, errors.Join(err, os.Truncate(file, healthy))
		}
	}
	m.logSizes = sizes
	return err
}
