// This file has no build tag, so that the generator is tested without a cluster.

package kubeadm_test

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The faults here are what people do to files, and are derived from the files and from the programs' own help. Unlike
// those of deriveFaults, they are not what a check of novatui looks for.

const (
	kubeletFlags     = "/var/lib/kubelet/kubeadm-flags.env"
	kubeletDropIns   = "/etc/systemd/system/kubelet.service.d/"
	containerdConfig = "/etc/containerd/config.toml"
)

const (
	flagAdded       faultKind = "flag-added"
	flagRemoved     faultKind = "flag-removed"
	volumeChanged   faultKind = "volume"
	variableChanged faultKind = "variable"
	fileChanged     faultKind = "file"
	accessChanged   faultKind = "access"
	kubeletEdited   faultKind = "kubelet"
	runtimeEdited   faultKind = "runtime"
)

var editKinds = []faultKind{flagAdded, flagRemoved, volumeChanged, variableChanged, fileChanged, accessChanged, kubeletEdited, runtimeEdited}

var (
	// helpLine matches a flag with its type in Kubernetes' help, and with its default in etcd's.
	helpLine    = regexp.MustCompile(`(?m)^ +--([a-z][\w-]+) ('?\w+)`)
	mountItem   = regexp.MustCompile(`(?m)^    - mountPath: .*\n      name: (.*)\n(?:      readOnly: .*\n)?`)
	settingLine = regexp.MustCompile(`(?m)^( *)(\w+)(: | = )(.+)\n`)
	unitLine    = regexp.MustCompile(`(?m)^Environment(?:File)?="?-?(\S*?)[=\n].*\n?`)
)

// wrongValues has a value for each type of flag that people give it by mistake.
var wrongValues = map[string]string{"duration": "30", "int": "1k", "int32": "-1", "strings": "Nothing", "stringSlice": "Nothing", "string": "/etc/nothing"}

// addedVariables are those that guides tell people to set.
var addedVariables = []string{"HTTPS_PROXY=http://127.0.0.1:3128", "GODEBUG=fips140=only", "GOMEMLIMIT=2G", "ETCD_NAME=default"}

// deriveEdits returns these faults of a node, in a fixed order. helps has what each component prints for --help.
func deriveEdits(files nodeFiles, helps map[component]string) []fault {
	e := editor{files: files}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		name, isManifest := strings.CutPrefix(file, manifestDir)
		switch pod := component(strings.TrimSuffix(name, ".yaml")); {
		case isManifest:
			e.use(file, pod).editManifest(helps[pod])
		case file == kubeletConfig:
			e.use(file, kubeletUnit).editSettings(kubeletEdited)
		case file == containerdConfig:
			e.use(file, runtimeUnit).editSettings(runtimeEdited)
		case file == kubeletFlags, strings.HasPrefix(file, kubeletDropIns):
			e.use(file, kubeletUnit).editUnit()
		case len(kubeconfigReaders[file]) > 0:
			e.use(file, kubeconfigReaders[file][0])
		default:
			continue
		}
		e.run(fileChanged, "removed", "rm "+file)
		e.run(accessChanged, "given-away", "chown nobody "+file+"; chmod 000 "+file)
	}
	e.editHost(helps[kubeletUnit])
	return e.faults
}

type editor struct {
	files  nodeFiles
	file   string
	reader component
	faults []fault
}

func (e *editor) use(file string, reader component) *editor {
	e.file, e.reader = file, reader
	return e
}

func (e *editor) add(f fault, what string) {
	f.subject, f.file, f.readers = path.Base(e.file)+"-"+what, e.file, []component{e.reader}
	f.movesData = e.reader == etcdPod && strings.HasSuffix(what, "-dir")
	e.faults = append(e.faults, f)
}

func (e *editor) run(kind faultKind, what, script string) {
	e.add(fault{kind: kind, script: script, change: script}, what)
}

// replace takes pairs of an old and a new text. A file that does not exist is empty.
func (e *editor) replace(kind faultKind, what string, pairs ...string) {
	content := e.files[e.file]
	for pair := range slices.Chunk(pairs, 2) {
		content = strings.Replace(content, pair[0], pair[1], 1)
	}
	if content != e.files[e.file] {
		e.add(fault{kind: kind, content: content, change: fmt.Sprintf("%s: %q", e.file, pairs)}, what)
	}
}

// listNewFlags returns the flags in a help that a text lacks, with wrong values. The nodes share their cgroups with this machine.
func listNewFlags(help, text string) map[string]string {
	flags := map[string]string{}
	for _, m := range helpLine.FindAllStringSubmatch(help, -1) {
		if !strings.Contains(text, "--"+m[1]+"=") && !strings.Contains(m[1], "cgroup") {
			flags[m[1]] = "--" + m[1] + "=" + cmp.Or(wrongValues[m[2]], "yes")
		}
	}
	return flags
}

func (e *editor) editManifest(help string) {
	text, program := e.files[e.file], "    - "+string(e.reader)+"\n"
	added := listNewFlags(help, text)
	for _, name := range slices.Sorted(maps.Keys(added)) {
		e.replace(flagAdded, name, program, program+"    - "+added[name]+"\n")
	}
	for _, m := range flagLine.FindAllStringSubmatch(text, -1) {
		e.replace(flagRemoved, m[1], m[0]+"\n", "")
	}
	const mounts, volumes = "    volumeMounts:\n", "  volumes:\n"
	for _, m := range mountItem.FindAllStringSubmatch(text, -1) {
		volume := regexp.MustCompile(`  - hostPath:\n      path: .*\n      type: .*\n    name: ` + m[1] + `\n`).FindString(text)
		e.replace(volumeChanged, m[1]+"-removed", m[0], "", volume, "")
		e.replace(volumeChanged, m[1]+"-half-removed", volume, "")
	}
	for _, kind := range []string{"File", "Directory"} {
		e.replace(volumeChanged, kind+"-added", mounts, mounts+"    - {name: own, mountPath: /own}\n",
			volumes, volumes+"  - {name: own, hostPath: {path: /etc/nothing, type: "+kind+"}}\n")
	}
	for _, variable := range addedVariables {
		name, value, _ := strings.Cut(variable, "=")
		e.replace(variableChanged, name, "    image: ", "    env:\n    - name: "+name+"\n      value: "+value+"\n    image: ")
	}
	manifest := e.file
	e.use(manifest+".new", e.reader).replace(fileChanged, "added", "", strings.Replace(text, program, program+"    - --nothing\n", 1))
	e.use(manifest, e.reader)
}

// editSettings gives each setting a wrong value, a wrong form, and takes it away.
func (e *editor) editSettings(kind faultKind) {
	for i, m := range settingLine.FindAllStringSubmatch(e.files[e.file], -1) {
		line, indent, key, value := m[0], m[1], m[2], m[4]
		if strings.Contains(strings.ToLower(key), "cgroup") && kind == kubeletEdited {
			continue
		}
		wrong, broken := "nothing", "\t"+line
		if kind == runtimeEdited {
			wrong, broken = `"novatui.invalid/nothing"`, indent+key+": "+value+"\n"
		}
		what := fmt.Sprint(key, "-", i+1)
		e.replace(kind, what+"-wrong", "\n"+line, "\n"+indent+key+m[3]+wrong+"\n")
		e.replace(kind, what+"-malformed", "\n"+line, "\n"+broken)
		e.replace(kind, what+"-removed", "\n"+line, "\n")
	}
	if kind == runtimeEdited {
		const table = "[plugins.\"io.containerd.grpc.v1.cri\".containerd]\n"
		for _, key := range []string{"snapshotter", "default_runtime_name"} {
			e.replace(kind, key+"-added", e.files[e.file], e.files[e.file]+table+key+" = \"nothing\"\n")
		}
	}
}

func (e *editor) editUnit() {
	for _, m := range unitLine.FindAllStringSubmatch(e.files[e.file], -1) {
		e.replace(variableChanged, path.Base(m[1])+"-removed", m[0], "")
	}
}

// editHost adds files that the node does not have, and makes programs unusable.
func (e *editor) editHost(kubeletHelp string) {
	added := listNewFlags(kubeletHelp, e.files[kubeletFlags])
	for _, name := range slices.Sorted(maps.Keys(added)) {
		e.use("/etc/default/kubelet", kubeletUnit).replace(flagAdded, name, "", "KUBELET_EXTRA_ARGS="+added[name]+"\n")
	}
	for _, unit := range []component{kubeletUnit, runtimeUnit} {
		for _, line := range []string{"ExecStartPre=/opt/nothing", "EnvironmentFile=/etc/nothing", "User=nothing"} {
			key, _, _ := strings.Cut(line, "=")
			e.use("/etc/systemd/system/"+string(unit)+".service.d/20-own.conf", unit).replace(fileChanged, string(unit)+"-"+key, "", "[Service]\n"+line+"\n")
		}
		e.use("/usr/bin/"+string(unit), unit).run(accessChanged, "not-executable", "chmod -x "+e.file)
	}
}

func TestDeriveEdits(t *testing.T) {
	const manifest = "    - etcd\n    - --name=a\n    image: etcd\n    volumeMounts:\n    - mountPath: /data\n      name: data\n" +
		"  volumes:\n  - hostPath:\n      path: /data\n      type: Directory\n    name: data\n"
	files := nodeFiles{
		manifestDir + "etcd.yaml": manifest, kubeletConfig: "kind: K\nport: 1\n", containerdConfig: "version = 2\nroot = \"/r\"\n",
		kubeletDropIns + "10.conf": "[Service]\nEnvironment=\"A=--b\"\nExecStart=\n",
	}
	want := map[string]string{
		"flag-added etcd.yaml-max-wals":         strings.Replace(manifest, "etcd\n", "etcd\n    - --max-wals=yes\n", 1),
		"flag-added kubelet-sync":               "KUBELET_EXTRA_ARGS=--sync=30\n",
		"flag-removed etcd.yaml-name":           strings.Replace(manifest, "    - --name=a\n", "", 1),
		"volume etcd.yaml-data-removed":         "    - etcd\n    - --name=a\n    image: etcd\n    volumeMounts:\n  volumes:\n",
		"variable 10.conf-A-removed":            "[Service]\nExecStart=\n",
		"kubelet config.yaml-port-2-wrong":      "kind: K\nport: nothing\n",
		"runtime config.toml-root-2-malformed":  "version = 2\nroot: \"/r\"\n",
		"file 20-own.conf-kubelet-ExecStartPre": "[Service]\nExecStartPre=/opt/nothing\n",
	}
	kinds := map[faultKind]bool{}
	for _, f := range deriveEdits(files, map[component]string{etcdPod: "  --name 'default'\n  --max-wals '5'\n", kubeletUnit: "      --sync duration  How often\n"}) {
		name := string(f.kind) + " " + f.subject
		if content, isWanted := want[name]; isWanted && f.content != content || f.script == "" && f.content == files[f.file] {
			t.Errorf("%s: got %q", name, f.content)
		}
		kinds[f.kind] = true
		delete(want, name)
	}
	if len(want) > 0 || len(kinds) != len(editKinds) {
		t.Errorf("not derived: %q, and the kinds are %v", want, kinds)
	}
}
