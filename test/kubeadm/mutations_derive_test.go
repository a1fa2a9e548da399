// This file has no build tag, so that the generator is tested without a cluster.

package kubeadm_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
)

// The files from which faults are derived. Everything else is found through them.
const (
	kubernetesDir = "/etc/kubernetes/"
	manifestDir   = kubernetesDir + "manifests/"
	kubeletConfig = "/var/lib/kubelet/config.yaml"
)

// component is a static pod, the kubelet or the runtime.
type component string

const (
	etcdPod       component = "etcd"
	apiServerPod  component = "kube-apiserver"
	controllerPod component = "kube-controller-manager"
	schedulerPod  component = "kube-scheduler"
	kubeletUnit   component = "kubelet"
	runtimeUnit   component = "containerd"
)

// kubeconfigReaders has the components that read each kubeconfig.
var kubeconfigReaders = map[string][]component{
	kubernetesDir + "admin.conf":              nil,
	kubernetesDir + "kubelet.conf":            {kubeletUnit},
	kubernetesDir + "scheduler.conf":          {schedulerPod},
	kubernetesDir + "controller-manager.conf": {controllerPod},
}

type faultKind string

const (
	fileRemoved    faultKind = "removed"
	fileEmptied    faultKind = "emptied"
	fileSwapped    faultKind = "swapped"
	flagMisspelled faultKind = "misspelled"
	wrongPort      faultKind = "port"
	wrongAddress   faultKind = "address"
	wrongPath      faultKind = "path"
	wrongImage     faultKind = "image"
)

var faultKinds = []faultKind{fileRemoved, fileEmptied, fileSwapped, flagMisspelled, wrongPort, wrongAddress, wrongPath, wrongImage}

// nodeFiles has the contents of a node's files by their paths.
type nodeFiles map[string]string

// fault is a change of one file of one node.
type fault struct {
	kind faultKind
	// subject tells the faults of a kind apart, and is the same on every node.
	subject       string
	file, content string
	// script makes the change, if that is not to write content.
	script string
	// change describes it for a person.
	change  string
	readers []component
	// mention matches a text that names the fault.
	mention *regexp.Regexp
	// movesData says that etcd is given another directory.
	movesData bool
}

var (
	flagLine    = regexp.MustCompile(`(?m)^ *- --([\w-]+)=(.*)$`)
	imageLine   = regexp.MustCompile(`(?m)^ *image: \S*?([^/\s]+:[^/\s]+)$`)
	serverLine  = regexp.MustCompile(`(?m)^ *server: (\S+)$`)
	pathLine    = regexp.MustCompile(`(?m)^ *([\w-]+): ((?:unix://)?/\S+)$`)
	lastPort    = regexp.MustCompile(`^(.*\d:)(\d{4})$`)
	lastAddress = regexp.MustCompile(`^(|.*/)\d+\.\d+\.\d+\.\d+(|:\d+)$`)
)

// deriveFaults returns all faults of a node, in a fixed order. No machine has the address unused.
func deriveFaults(files nodeFiles, unused string) []fault {
	d := deriver{files: files, unused: unused, named: map[string][]component{}}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if readers, ok := kubeconfigReaders[file]; ok {
			d.readKubeconfig(file, readers)
		} else if file == kubeletConfig {
			d.readKubeletConfig()
		} else if name, ok := strings.CutPrefix(file, manifestDir); ok {
			d.readManifest(file, component(strings.TrimSuffix(name, ".yaml")))
		}
	}
	for _, file := range slices.Sorted(maps.Keys(d.named)) {
		d.addFileFaults(file)
	}
	return d.faults
}

type deriver struct {
	files  nodeFiles
	unused string
	// named has the files that a setting names, with their readers.
	named  map[string][]component
	faults []fault
}

func (d *deriver) readManifest(file string, pod component) {
	readers := []component{pod}
	for _, m := range flagLine.FindAllStringSubmatch(d.files[file], -1) {
		line, flag, value := m[0], m[1], m[2]
		f := fault{subject: string(pod) + "-" + flag, file: file, readers: readers, mention: matchFlags(flag)}
		_, isFile := d.files[value]
		f.movesData = pod == etcdPod && path.IsAbs(value) && !isFile
		d.noteNamed(value, readers)
		d.addWrongValues(f, line, flag, value)
		typo := flag[:len(flag)-2] + flag[len(flag)-1:]
		f.mention, f.movesData = matchFlags(flag, typo), false
		d.addEdit(f, flagMisspelled, line, strings.Replace(line, "--"+flag, "--"+typo, 1))
	}
	for _, m := range imageLine.FindAllStringSubmatch(d.files[file], -1) {
		d.addEdit(fault{subject: string(pod), file: file, readers: readers, mention: matchWord(m[1] + "9")}, wrongImage, m[0], m[0]+"9")
	}
}

func (d *deriver) readKubeconfig(file string, readers []component) {
	for _, m := range serverLine.FindAllStringSubmatch(d.files[file], -1) {
		d.addWrongValues(fault{subject: path.Base(file) + "-server", file: file, readers: readers, mention: matchWord(file)}, m[0], "server", m[1])
	}
	for _, m := range pathLine.FindAllStringSubmatch(d.files[file], -1) {
		d.noteNamed(m[2], readers)
	}
}

func (d *deriver) readKubeletConfig() {
	readers := []component{kubeletUnit}
	for _, m := range pathLine.FindAllStringSubmatch(d.files[kubeletConfig], -1) {
		d.noteNamed(m[2], readers)
		d.addWrongValues(fault{subject: "kubelet-" + m[1], file: kubeletConfig, readers: readers, mention: matchWord(m[1])}, m[0], m[1], m[2])
	}
}

func (d *deriver) noteNamed(file string, readers []component) {
	if _, ok := d.files[file]; ok {
		d.named[file] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(d.named[file], readers))))
	}
}

// addWrongValues adds the faults that the form of a value allows. Of a list, the last item is changed.
func (d *deriver) addWrongValues(f fault, line, key, value string) {
	add := func(kind faultKind, wrong string) { d.addEdit(f, kind, line, strings.TrimSuffix(line, value)+wrong) }
	if m := lastPort.FindStringSubmatch(value); m != nil {
		add(wrongPort, m[1]+"1"+m[2])
	} else if strings.HasSuffix(key, "-port") {
		add(wrongPort, "1"+value)
	}
	if m := lastAddress.FindStringSubmatch(value); m != nil {
		add(wrongAddress, m[1]+d.unused+m[2])
	}
	if path.IsAbs(strings.TrimPrefix(value, "unix://")) {
		ending := path.Ext(value)
		add(wrongPath, strings.TrimSuffix(value, ending)+"2"+ending)
	}
}

func (d *deriver) addEdit(f fault, kind faultKind, line, edited string) {
	f.kind, f.content = kind, strings.Replace(d.files[f.file], line+"\n", edited+"\n", 1)
	f.change = fmt.Sprintf("%s: %q becomes %q", f.file, strings.TrimSpace(line), strings.TrimSpace(edited))
	d.faults = append(d.faults, f)
}

func (d *deriver) addFileFaults(file string) {
	subject := path.Base(path.Dir(file)) + "-" + path.Base(file)
	add := func(kind faultKind, subject, content, change string) {
		d.faults = append(d.faults, fault{
			kind: kind, subject: subject, file: file, content: content, change: file + change, readers: d.named[file], mention: matchWord(file),
		})
	}
	add(fileRemoved, subject, "", " is removed")
	add(fileEmptied, subject, "", " is emptied")
	for _, other := range slices.Sorted(maps.Keys(d.files)) {
		if path.Dir(other) == path.Dir(file) && path.Ext(other) == path.Ext(file) && d.files[other] != d.files[file] {
			add(fileSwapped, subject+"-for-"+path.Base(other), d.files[other], " is overwritten with "+other)
		}
	}
}

func matchWord(word string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(word) + `($|[^\w.-]|\.($|\W))`)
}

// matchFlags requires a dash before a flag of one word, such as name, which any sentence may have.
func matchFlags(flags ...string) *regexp.Regexp {
	dashes := "--?"
	if strings.Contains(flags[0], "-") {
		dashes = "-{0,2}"
	}
	return regexp.MustCompile(`(^|[^\w/-])` + dashes + `(` + strings.Join(flags, "|") + `)($|[^\w-])`)
}

// mutation is the same fault on one node or on all.
type mutation struct {
	name   string
	nodes  []string
	faults map[string]fault
}

// first returns the fault of the first node. Those of the others differ in their content only.
func (m mutation) first() fault { return m.faults[m.nodes[0]] }

// drawMutations returns every mutation of the faults that all nodes have, in the order of a seed. The kinds take turns,
// and a fault comes again, on other nodes, only after all others of its kind.
func drawMutations(faults map[string][]fault, kinds []faultKind, seed uint64) (drawn []mutation) {
	random := rand.New(rand.NewPCG(seed, 0))
	nodes := slices.Sorted(maps.Keys(faults))
	queues := make([][]mutation, len(kinds))
	total := 0
	for i, kind := range kinds {
		queues[i] = shuffleKind(faults, nodes, kind, random)
		total += len(queues[i])
	}
	for turn := 0; len(drawn) < total; turn++ {
		for _, i := range random.Perm(len(queues)) {
			if turn < len(queues[i]) {
				m := queues[i][turn]
				m.name = fmt.Sprintf("%03d-%s", len(drawn)+1, m.name)
				drawn = append(drawn, m)
			}
		}
	}
	return drawn
}

func shuffleKind(faults map[string][]fault, nodes []string, kind faultKind, random *rand.Rand) []mutation {
	rounds := make([][]mutation, len(nodes)+1)
	for _, i := range random.Perm(len(faults[nodes[0]])) {
		subject, byNode := faults[nodes[0]][i].subject, map[string]fault{}
		for _, node := range nodes {
			if j := slices.IndexFunc(faults[node], func(f fault) bool { return f.kind == kind && f.subject == subject }); j >= 0 {
				byNode[node] = faults[node][j]
			}
		}
		if faults[nodes[0]][i].kind != kind || len(byNode) < len(nodes) {
			continue
		}
		for round, scope := range random.Perm(len(rounds)) {
			where, chosen := "all", nodes
			if scope < len(nodes) {
				where, chosen = nodes[scope], nodes[scope:scope+1]
			}
			rounds[round] = append(rounds[round], mutation{fmt.Sprintf("%s-%s-on-%s", kind, subject, where), chosen, byNode})
		}
	}
	return slices.Concat(rounds...)
}
