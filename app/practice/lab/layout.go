package lab

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"go.etcd.io/etcd/api/v3/version"
	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
)

// Names within a lab's folder.
const (
	fileCluster    = "novatui.yaml"
	fileKnownHosts = "known_hosts"
	fileKey        = "id_ed25519"
	dirState       = control.StateDir
	sshUser        = "ops"
	unitEtcd       = "etcd.service"
)

// dirMasks follows usr/bin in a node's PATH, and precedes the operator's. It hides the programs that would change the
// operator's machine where a node is meant.
const dirMasks = "usr/lib/novatui/masks"

// kubeadmMask hides a real kubeadm, which writes to /etc/kubernetes.
const kubeadmMask = "#!/bin/sh\necho 'kubeadm: not installed on this node of the lab' >&2\nexit 127\n"

// nodeInfo is where a node of a lab is.
type nodeInfo struct {
	Name       string `json:"name"`   // master-1
	Member     string `json:"member"` // etcd1
	Root       string `json:"root"`
	SSHPort    int    `json:"ssh_port"`
	ClientPort int    `json:"client_port"`
	PeerPort   int    `json:"peer_port"`
	// Spare: the machine began without etcd.
	Spare bool `json:"spare,omitempty"`
	// Kubeadm: etcd is a static pod, and otherwise a unit of systemd.
	Kubeadm     bool `json:"kubeadm,omitempty"`
	MetricsPort int  `json:"metrics_port,omitempty"`
	// APIPort is for an API server: the client port of a member that the lab does not have.
	APIPort int `json:"api_port,omitempty"`
}

func (n nodeInfo) path(p string) string { return filepath.Join(n.Root, p) }
func (n nodeInfo) dataDir() string      { return n.path("var/lib/etcd") }
func (n nodeInfo) clientURL() string    { return fmt.Sprintf("https://127.0.0.1:%d", n.ClientPort) }
func (n nodeInfo) peerURL() string      { return fmt.Sprintf("https://127.0.0.1:%d", n.PeerPort) }

// binDirs returns the beginning of the node's PATH.
func (n nodeInfo) binDirs() string { return n.path("usr/bin") + ":" + n.path(dirMasks) }

// certDir is where the node's certificates for etcd are.
func (n nodeInfo) certDir() string {
	if n.Kubeadm {
		return n.path("etc/kubernetes/pki/etcd")
	}
	return n.path("etc/ssl/etcd/ssl")
}

// clientCert names the files of the identity with which one asks etcd on the node.
func (n nodeInfo) clientCert() (ca, cert, key string) {
	in := func(name string) string { return filepath.Join(n.certDir(), name) }
	if n.Kubeadm {
		return in("ca.crt"), in("healthcheck-client.crt"), in("healthcheck-client.key")
	}
	return in("ca.pem"), in("admin-" + n.Name + ".pem"), in("admin-" + n.Name + "-key.pem")
}

func planNodes(dir string, count, base int, kubeadm bool) []nodeInfo {
	nodes := make([]nodeInfo, count)
	for i := range nodes {
		name := fmt.Sprintf("master-%d", i+1)
		nodes[i] = nodeInfo{
			Name: name, Member: fmt.Sprintf("etcd%d", i+1), Root: filepath.Join(dir, name),
			SSHPort: base + portSSH + i, ClientPort: base + portClient + i, PeerPort: base + portPeer + i,
		}
		if kubeadm {
			nodes[i].Kubeadm, nodes[i].MetricsPort, nodes[i].Member = true, base+portMetrics+i, name
			nodes[i].APIPort = nodes[i].ClientPort + count
		}
	}
	return nodes
}

// initialCluster is ETCD_INITIAL_CLUSTER of a cluster made of these nodes.
func initialCluster(nodes []nodeInfo) string {
	parts := make([]string, len(nodes))
	for i, n := range nodes {
		parts[i] = n.Member + "=" + n.peerURL()
	}
	return strings.Join(parts, ",")
}

// layNode makes a node's root folder as a vendor's installer leaves it.
func layNode(n nodeInfo, all []nodeInfo, ca *etcdnode.Authority, tools string, unitInEtc bool) (hostKey ssh.Signer, err error) {
	files := map[string]string{
		"etc/hostname":                   n.Name + "\n",
		"etc/machine-id":                 randomHex(16) + "\n",
		"proc/sys/kernel/random/boot_id": dataset.NewUUID() + "\n",
		"home/" + sshUser + "/.bashrc":   shellRC(n),
		"home/" + sshUser + "/.profile":  ". \"$HOME/.bashrc\"\n",
		"usr/bin/hostname":               hostnameScript(n),
		dirMasks + "/kubeadm":            kubeadmMask,
	}
	links := map[string]string{
		"usr/bin/systemctl": serviceTools(tools), "usr/bin/journalctl": serviceTools(tools),
		// novatui brings itself to real nodes (node-program.sh in assets/remote). Here it is there.
		"usr/lib/novatui/novatui": tools, "usr/lib/novatui/etcdutl": tools,
	}
	switch {
	case n.Spare:
	case n.Kubeadm:
		err = layPod(n, all, ca, tools, files, links)
	default:
		err = layUnit(n, all, ca, tools, unitInEtc, files, links)
	}
	if err != nil {
		return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
	}
	for _, d := range []string{"etc/ssh", "opt/backup", "run/systemd/system", "tmp", "var/log"} {
		if err := os.MkdirAll(n.path(d), 0o755); err != nil {
			return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
		}
	}
	if !n.Spare {
		if err := os.MkdirAll(n.dataDir(), 0o700); err != nil {
			return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
		}
	}
	for name, text := range files {
		if err := writeNodeFile(n.path(name), text); err != nil {
			return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
		}
	}
	for _, script := range []string{"usr/bin/hostname", dirMasks + "/kubeadm"} {
		if err := os.Chmod(n.path(script), 0o755); err != nil { //nolint:gosec // It is a program.
			return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
		}
	}
	for name, target := range links {
		err := os.MkdirAll(filepath.Dir(n.path(name)), 0o755)
		if err == nil {
			err = os.Symlink(target, n.path(name))
		}
		if err != nil {
			return nil, fmt.Errorf("setting up node %s: %w", n.Name, err)
		}
	}
	return newKey(n.path("etc/ssh/ssh_host_ed25519_key"), "root@"+n.Name)
}

// writeNodeFile writes a file with the folders above it; keys are for their owner alone.
func writeNodeFile(path, text string) error {
	mode := os.FileMode(0o644)
	if strings.HasSuffix(path, "-key.pem") || strings.HasSuffix(path, ".key") {
		mode = 0o600
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), mode)
}

// layUnit adds what a node has whose etcd is a unit: an env file, kubespray's certificates,
// and the programs in /opt/etcd.
func layUnit(n nodeInfo, all []nodeInfo, ca *etcdnode.Authority, tools string, unitInEtc bool, files, links map[string]string) error {
	unitPath := "usr/lib/systemd/system/" + unitEtcd
	if unitInEtc {
		unitPath = "etc/systemd/system/" + unitEtcd
	}
	files["etc/etcd.env"], files[unitPath] = envFile(n, all), unitText(n)
	links["etc/systemd/system/multi-user.target.wants/"+unitEtcd] = n.path(unitPath)
	for _, program := range []string{"etcd", "etcdctl", "etcdutl"} {
		links["opt/etcd/"+program] = tools
	}
	return layCerts(n, n.Name == all[0].Name, ca, files)
}

// tools is the program that plays what is started on a node.
func (s *supervisor) tools() string { return cmp.Or(s.Tools, s.exe) }

// serviceTools is what plays systemctl and journalctl where a program plays the other
// tools: the small one that tests put beside it (test/testkit/labtest), or itself.
func serviceTools(program string) string {
	if small := program + control.BesideProgram; isFile(small) {
		return small
	}
	return program
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// layCerts adds the authority and the node's three pairs under kubespray's names: member
// for etcd, admin for etcdctl, node for Kubernetes' API server. The authority's key stays on the
// first node.
func layCerts(n nodeInfo, first bool, ca *etcdnode.Authority, files map[string]string) error {
	const dir = "etc/ssl/etcd/ssl/"
	files[dir+"ca.pem"] = string(ca.PEM)
	if first {
		key, err := ca.KeyPEM()
		if err != nil {
			return err
		}
		files[dir+"ca-key.pem"] = string(key)
	}
	for _, kind := range []string{"member", "admin", "node"} {
		cert, key, err := ca.Issue("etcd-"+kind+"-"+n.Name, certHosts(n)...)
		if err != nil {
			return err
		}
		files[dir+kind+"-"+n.Name+".pem"], files[dir+kind+"-"+n.Name+"-key.pem"] = string(cert), string(key)
	}
	return nil
}

// certHosts are the names for which a node's certificates hold.
func certHosts(n nodeInfo) []string {
	return []string{"localhost", n.Name, n.Name + ".nova.internal", n.Member, "127.0.0.1", "::1"}
}

// envFile is the node's /etc/etcd.env. Paths are complete: there is no chroot here.
func envFile(n nodeInfo, all []nodeInfo) string {
	return `# Environment file for etcd v` + version.Version + `
# Written by the installer, read by etcd.service and by those who source it.
` + etcdnode.EnvFile{
		Node: n.Name, Member: n.Member, DataDir: n.dataDir(), CertDir: n.certDir(),
		ClientURL: n.clientURL(), PeerURL: n.peerURL(), InitialCluster: initialCluster(all),
	}.String()
}

func unitText(n nodeInfo) string {
	return etcdnode.UnitFile{
		User: currentUser(), EnvFile: n.path("etc/etcd.env"), Program: n.path("opt/etcd/etcd"), OpenFiles: 40000,
	}.String()
}

// shellRC makes an interactive shell look like one on the node.
func shellRC(n nodeInfo) string {
	return fmt.Sprintf("PS1='[%s@%s \\W]\\$ '\nexport PATH='%s':\"$PATH\"\n", sshUser, n.Name, n.binDirs())
}

func hostnameScript(n nodeInfo) string {
	return fmt.Sprintf("#!/bin/sh\n# The lab's nodes share a machine, but not its name.\necho %s\n", n.Name)
}

// newKey makes an ed25519 key pair, writes it as ssh-keygen does and returns it.
func newKey(path, comment string) (ssh.Signer, error) {
	private, public, err := etcdnode.NewSSHKey(comment)
	if err != nil {
		return nil, err
	}
	err = errors.Join(os.WriteFile(path, private, 0o600), os.WriteFile(path+".pub", []byte(public), 0o644))
	if err != nil {
		return nil, fmt.Errorf("writing an SSH key: %w", err)
	}
	return ssh.ParsePrivateKey(private)
}

// layCluster writes the cluster file and known_hosts.
func layCluster(dir, cluster string, nodes []nodeInfo, keys []ssh.PublicKey) error {
	var hosts, b strings.Builder
	for i, n := range nodes {
		address := knownhosts.Normalize(fmt.Sprintf("127.0.0.1:%d", n.SSHPort))
		hosts.WriteString(knownhosts.Line([]string{address}, keys[i]) + "\n")
	}
	fmt.Fprintf(&b, "# Made by novatui lab up. The lab ends with: novatui lab down --dir %s\n", yamlString(dir))
	platform, etcd := PlatformSystemd, fmt.Sprintf("etcd: { unit: %s, env_file: /etc/etcd.env, bin_dir: /opt/etcd }\n", unitEtcd)
	if nodes[0].Kubeadm {
		platform, etcd = PlatformKubeadm, ""
	}
	fmt.Fprintf(&b, "cluster: %s\nenvironment: lab\nplatform: %s\nnodes:\n", yamlString(cluster), platform)
	for _, n := range nodes {
		member := ""
		if n.Spare { // where they share an address, nobody could guess the ports
			member = fmt.Sprintf(", etcd: { peer_url: %s, client_url: %s }", yamlString(n.peerURL()), yamlString(n.clientURL()))
		}
		fmt.Fprintf(&b, "  - { name: %s, address: 127.0.0.1, ssh: { port: %d }, root: %s%s }\n", n.Name, n.SSHPort, yamlString(n.Root), member)
	}
	fmt.Fprintf(&b, "ssh:\n  user: %s\n  sudo: never\n  identity_files: [ %s ]\n  known_hosts: [ %s ]\n", sshUser,
		yamlString(filepath.Join(dir, fileKey)), yamlString(filepath.Join(dir, fileKnownHosts)))
	b.WriteString(etcd + "snapshots: [ { dir: /tmp } ]\n")
	for name, text := range map[string]string{fileKnownHosts: hosts.String(), fileCluster: b.String()} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return fmt.Errorf("writing %s: %w", name, err)
		}
	}
	return nil
}

// yamlString quotes a string for YAML, whose double-quoted form takes all of
// JSON's escapes.
func yamlString(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r < ' ' || r == 0x7f:
			fmt.Fprintf(&b, "\\x%02x", r)
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return b.String()
}

func randomHex(bytes int) string {
	b := make([]byte, bytes)
	_, _ = rand.Read(b) // never fails (crypto/rand since Go 1.24)
	return hex.EncodeToString(b)
}
