package fullbackup

import (
	"path"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// readPods returns the static pods by their manifests. It leaves out a second manifest of a component, such as
// etcd.yaml.bak, which the kubelet would start too.
func (a archive) readPods() map[string]core.Pod {
	pods := map[string]core.Pod{}
	for name := range a {
		var pod core.Pod
		if path.Dir(name) != manifestDir || strings.HasPrefix(path.Base(name), ".") ||
			yaml.Unmarshal(a.readFile(name), &pod) != nil || pod.Kind != "Pod" || len(pod.Spec.Containers) == 0 {
			continue
		}
		if !slices.ContainsFunc(Components(), func(c string) bool { return name != locateManifest(c) && runsComponent(pod, c) }) {
			pods[name] = pod
		}
	}
	return pods
}

func runsComponent(pod core.Pod, component string) bool {
	return pod.Name == component || pod.Labels["component"] == component
}

func locateManifest(component string) string { return manifestDir + "/" + component + ".yaml" }

// readFlags returns the values of the flags of a pod's first container, by their names without dashes.
func readFlags(pod core.Pod) map[string]string {
	flags, c := map[string]string{}, pod.Spec.Containers[0]
	for _, word := range slices.Concat(c.Command, c.Args) {
		if flag, isFlag := strings.CutPrefix(word, "--"); isFlag {
			name, value, _ := strings.Cut(flag, "=")
			flags[name] = value
		}
	}
	return flags
}

// readsFile matches the flags that name an input, as archive.sh does.
var (
	readsFile  = regexp.MustCompile(`(file|config|certificate|key)$`)
	writesFile = regexp.MustCompile(`(^|-)lo(g|ck)-file$`)
)

// listUsedFiles returns the node's files without which a pod does not start.
func listUsedFiles(pod core.Pod) (files []string) {
	for name, value := range readFlags(pod) {
		if readsFile.MatchString(name) && !writesFile.MatchString(name) {
			files = append(files, findHostPath(pod, value))
		}
	}
	for _, v := range pod.Spec.Volumes {
		if v.HostPath != nil && v.HostPath.Type != nil && *v.HostPath.Type == core.HostPathFile {
			files = append(files, v.HostPath.Path)
		}
	}
	return files
}

func listHostPaths(pod core.Pod) (paths []string) {
	for _, v := range pod.Spec.Volumes {
		if v.HostPath != nil {
			paths = append(paths, v.HostPath.Path)
		}
	}
	return paths
}

// findHostPath returns where the node has a path of a pod's first container, or "" if no hostPath volume holds it.
func findHostPath(pod core.Pod, inside string) (outside string) {
	deepest := ""
	for _, m := range pod.Spec.Containers[0].VolumeMounts {
		mount := path.Clean(m.MountPath)
		at := slices.IndexFunc(pod.Spec.Volumes, func(v core.Volume) bool { return v.Name == m.Name && v.HostPath != nil })
		if at >= 0 && len(mount) > len(deepest) && (inside == mount || isBelow(inside, mount)) {
			deepest, outside = mount, path.Join(pod.Spec.Volumes[at].HostPath.Path, m.SubPath, strings.TrimPrefix(inside, mount))
		}
	}
	return outside
}
