package baseline

import (
	"cmp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
)

// mergeUpgrade returns a manifest that kubeadm has upgraded, with the flags, variables and volumes that only the old one
// had. kubeadm writes it from the cluster's config alone, and so drops what was added by hand. There is none once the new
// version has served: the operator has accepted it then.
func (s *Survey) mergeUpgrade(e entry, current string, served version) (version, bool) {
	merged, hasBackup := s.findBackup(e.path)
	upgraded, old := parsePod(current), parsePod(cmp.Or(served.text, merged.text))
	if !e.isManifest() || !hasBackup || upgraded == nil || old == nil {
		return version{}, false
	}
	c, earlier, backup := &upgraded.Spec.Containers[0], old.Spec.Containers[0], parsePod(merged.text)
	from, to := controlplane.ParseImageVersion(earlier.Image), controlplane.ParseImageVersion(c.Image)
	if backup == nil || backup.Spec.Containers[0].Image != earlier.Image || from == nil || to == nil || !from.LessThan(to) {
		return version{}, false
	}
	nameFlag := func(word string) string { flag, _, _ := strings.Cut(word, "="); return flag }
	// Each minor version of etcd gives these flags of kubeadm's new names, and refuses both at once.
	flags := slices.DeleteFunc(earlier.Command, func(word string) bool {
		return !strings.HasPrefix(word, "--") || e.program == controlplane.Etcd && strings.HasPrefix(word, "--experimental-")
	})
	c.Command = appendMissing(c.Command, flags, nameFlag)
	c.Env = appendMissing(c.Env, earlier.Env, func(v core.EnvVar) string { return v.Name })
	c.VolumeMounts = appendMissing(c.VolumeMounts, earlier.VolumeMounts, func(m core.VolumeMount) string { return m.MountPath })
	mounted := slices.DeleteFunc(old.Spec.Volumes, func(v core.Volume) bool {
		return !slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool { return m.Name == v.Name })
	})
	upgraded.Spec.Volumes = appendMissing(upgraded.Spec.Volumes, mounted, func(v core.Volume) string { return v.Name })
	merged.text, merged.source, merged.from = renderPod(*upgraded), change.FromUpgrade, s.backup
	return merged, true
}

func parsePod(text string) *core.Pod {
	var pod core.Pod
	if yaml.Unmarshal([]byte(text), &pod) != nil || len(pod.Spec.Containers) == 0 {
		return nil
	}
	return &pod
}

// appendMissing appends those of some items whose name no item of the list has.
func appendMissing[T any](list, items []T, name func(T) string) []T {
	return append(list, slices.DeleteFunc(slices.Clone(items), func(item T) bool {
		return slices.ContainsFunc(list, func(other T) bool { return name(other) == name(item) })
	})...)
}
