package controlplane

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// ParseImageVersion returns the version in an image's tag; nil if it has none.
func ParseImageVersion(image string) *version.Version {
	name, _, _ := strings.Cut(image, "@")
	v, _ := version.ParseGeneric(name[strings.LastIndex(name, ":")+1:]) // A tag may be any word.
	return v
}

// parseUpgrade reads the section of report_upgrade. An upgrade that has replaced all manifests and was killed then is
// none: kubeadm's leftovers stay forever if a person has done the rest.
func (n Node) parseUpgrade(sections []Section) change.Upgrade {
	s, found := lists.Find(sections, func(s Section) bool { return s.Name == "upgrade" })
	if !found {
		return change.Upgrade{}
	}
	values := parseValues(s.Lines)
	var current []string
	for _, name := range []string{APIServer, ControllerManager, Scheduler} {
		m, _ := n.Manifest(name)
		current = append(current, m.Image)
	}
	u := change.Upgrade{IsRunning: values["running"] != ""}
	oldest, _ := findVersionRange(current)
	from, to := findVersionRange(slices.Concat(current, s.Quoted))
	if from != nil && from.EqualTo(to) { // Only etcd's turn has come.
		to = ParseImageVersion(values["kubeadm"])
	}
	if oldest != nil && to != nil && (u.IsRunning || oldest.LessThan(to)) {
		u.From, u.To = "v"+from.String(), "v"+to.String()
	}
	return u
}

func findVersionRange(images []string) (oldest, newest *version.Version) {
	for _, image := range images {
		v := ParseImageVersion(image)
		if v != nil && (oldest == nil || v.LessThan(oldest)) {
			oldest = v
		}
		if v != nil && (newest == nil || v.GreaterThan(newest)) {
			newest = v
		}
	}
	return oldest, newest
}
