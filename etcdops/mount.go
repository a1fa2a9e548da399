package etcdops

import (
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/remote/script"
)

// DataVolume is the hostPath volume for etcd's data in a static pod.
type DataVolume struct {
	// DataDir is --data-dir as the manifest has it: a path in the container.
	DataDir   string `json:"data_dir"`
	MountPath string `json:"mount_path,omitempty"`
	HostPath  string `json:"host_path,omitempty"`
	// Unmounted means that no volume holds DataDir, so etcd writes into its container and loses that at a restart.
	Unmounted bool `json:"unmounted,omitempty"`
}

// kubeadmDataVolume is the name that kubeadm gives the volume.
const kubeadmDataVolume = "etcd-data"

// readPod returns the settings in a static pod's manifest, with the directories as the node has them.
func (e *EnvFacts) readPod(manifest []byte) (map[string]string, error) {
	values, err := ParseManifest(manifest)
	pod, ok := podLaunch(manifest)
	dir := values["ETCD_DATA_DIR"]
	if err != nil || !ok || len(pod.mounts) == 0 || script.CheckPath(dir) != nil {
		return values, err
	}
	volume, isMounted := pod.findMount(dir)
	for _, m := range pod.mounts {
		if !isMounted && m.name == kubeadmDataVolume {
			volume = m
		}
	}
	e.Volume = DataVolume{DataDir: dir, Unmounted: !isMounted}
	if script.CheckPath(volume.inside) == nil && script.CheckPath(volume.outside) == nil {
		e.Volume.MountPath, e.Volume.HostPath = volume.inside, volume.outside
	}
	for _, name := range []string{"ETCD_DATA_DIR", "ETCD_WAL_DIR"} {
		if m, ok := pod.findMount(values[name]); ok && m.outside != m.inside {
			values[name] = m.outside + strings.TrimPrefix(values[name], m.inside)
		}
	}
	return values, nil
}

// findMount returns the deepest mount that holds a path of the container.
func (l launch) findMount(p string) (deepest mounted, ok bool) {
	p = path.Clean(p)
	for _, m := range l.mounts {
		if (p == m.inside || strings.HasPrefix(p, strings.TrimSuffix(m.inside, "/")+"/")) && len(m.inside) > len(deepest.inside) {
			deepest, ok = m, true
		}
	}
	return deepest, ok
}

// parseKubeletJoined reads the modification time at the end of a line of meta in lib.sh.
func parseKubeletJoined(meta string) time.Time {
	seconds, err := strconv.ParseInt(meta[strings.LastIndexByte(meta, ' ')+1:], 10, 64)
	if err != nil || seconds <= 0 {
		return time.Time{}
	}
	return unixTime(seconds)
}
