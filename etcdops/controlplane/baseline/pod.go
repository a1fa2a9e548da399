package baseline

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// MirrorPod is a static pod as etcd has it.
type MirrorPod struct {
	pod core.Pod
	// earlier is the one that it has replaced; nil if that is gone.
	earlier *MirrorPod
}

// takeoverTime is how long a new controller manager or scheduler waits for the lease of the old one.
const takeoverTime = 15 * time.Second

// ChooseMirrorPod returns the last of some pods that has served. They are as etcd stores them, and each was ready. A controller
// is ready without doing its job, so for one whose lease is idle, ledUntil says when that was last renewed.
func ChooseMirrorPod(stored [][]byte, ledUntil time.Time) (MirrorPod, bool) {
	var last *MirrorPod
	for _, value := range stored {
		m := MirrorPod{earlier: last}
		if etcddb.ReadObject(value, &m.pod) && len(m.pod.Spec.Containers) > 0 && (ledUntil.IsZero() || ledUntil.Sub(m.created()) > takeoverTime) {
			last = &m
		}
	}
	return *cmp.Or(last, &MirrorPod{}), last != nil
}

func (m MirrorPod) created() time.Time { return m.pod.CreationTimestamp.UTC() }

// render returns the manifest as kubeadm writes it: without what the kubelet and the API server have added.
func (m MirrorPod) render(name string) string {
	annotations := maps.Clone(m.pod.Annotations)
	maps.DeleteFunc(annotations, func(key, _ string) bool { return !strings.HasPrefix(key, "kubeadm.kubernetes.io/") })
	spec := *m.pod.Spec.DeepCopy()
	spec.NodeName, spec.Tolerations, spec.SchedulerName, spec.EnableServiceLinks, spec.PreemptionPolicy = "", nil, "", nil, nil
	for i := range spec.Containers {
		c := &spec.Containers[i]
		for j := range c.Ports {
			if spec.HostNetwork {
				c.Ports[j].HostPort = 0
			}
		}
	}
	text := renderPod(core.Pod{
		TypeMeta:   meta.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: meta.ObjectMeta{Name: name, Namespace: m.pod.Namespace, Labels: m.pod.Labels, Annotations: annotations},
		Spec:       spec,
	})
	return addedDefault.ReplaceAllString(text, "")
}

// addedDefault matches the lines with a default that kubeadm leaves out. None is the first of a list's item.
var addedDefault = regexp.MustCompile(`(?m)^ +(dnsPolicy: ClusterFirst|restartPolicy: Always|successThreshold: 1|terminationGracePeriodSeconds: 30|` +
	`terminationMessagePath: /dev/termination-log|terminationMessagePolicy: File|type: "")\n`)

func renderPod(pod core.Pod) string {
	text, _ := yaml.Marshal(pod) // Every pod can be encoded.
	return string(text)
}

// podSettings has the value of each setting of a pod: a flag, "image", "env NAME", "volume NAME", or a key of the
// container or the spec.
type podSettings map[string]string

// defaultField matches, in JSON, a field whose value is what the API server gives it.
var defaultField = regexp.MustCompile(`"(successThreshold":1|timeoutSeconds":1|periodSeconds":10|failureThreshold":3|scheme":"HTTP"|protocol":"TCP"|` +
	`type":""|apiVersion":"v1"|defaultMode":420)([,}])`)

// defaults has the same for the keys of a container and of a spec.
var defaults = podSettings{
	"dnsPolicy": `"ClusterFirst"`, "restartPolicy": `"Always"`, "terminationGracePeriodSeconds": "30", "imagePullPolicy": `"IfNotPresent"`,
	"terminationMessagePath": `"/dev/termination-log"`, "terminationMessagePolicy": `"File"`, "securityContext": "{}", "resources": "{}",
}

// readPodSettings returns nil for a manifest that the kubelet cannot parse.
func readPodSettings(text string) podSettings {
	manifest := controlplane.ParseManifest("", []byte(text))
	var pod core.Pod
	if manifest.Error != "" || yaml.Unmarshal([]byte(text), &pod) != nil {
		return nil
	}
	s, spec, c := podSettings{"name": manifest.Pod}, pod.Spec, pod.Spec.Containers[0]
	s.addCommand(slices.Concat(c.Command, c.Args), manifest)
	for _, e := range c.Env {
		s["env "+e.Name] += encode(e)
	}
	for _, m := range c.VolumeMounts {
		s["volume "+m.Name] += encode(m)
	}
	for _, v := range spec.Volumes {
		s["volume "+v.Name] += encode(v)
	}
	for i := range c.Ports {
		c.Ports[i].HostPort = 0
	}
	for resource, limit := range c.Resources.Limits {
		if request, has := c.Resources.Requests[resource]; has && request.Equal(limit) { // the default
			delete(c.Resources.Requests, resource)
		}
	}
	c.Command, c.Args, c.Env, c.VolumeMounts = nil, nil, nil, nil
	spec.Containers, spec.Volumes, spec.Priority = spec.Containers[1:], nil, nil
	spec.NodeName, spec.Tolerations, spec.SchedulerName, spec.EnableServiceLinks, spec.PreemptionPolicy = "", nil, "", nil, nil
	s.addFields(encode(c))
	s.addFields(encode(spec))
	return s
}

// addCommand gives a flag that names a file the file's place on the node too, so that the flag changes with its volume.
func (s podSettings) addCommand(words []string, m controlplane.Manifest) {
	last := "command"
	for _, word := range words {
		flag, value, _ := strings.Cut(word, "=")
		if strings.HasPrefix(flag, "--") {
			last, _, _ = strings.Cut(flag, " ")
		}
		s[last] += word + "\n"
		if onNode, isUnmounted := m.ResolvePath(value); path.IsAbs(value) && !isUnmounted {
			s[last] += onNode + "\n"
		}
	}
}

func (s podSettings) addFields(object string) {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal([]byte(object), &fields) // It was just encoded.
	for key, value := range fields {
		if string(value) != defaults[key] {
			s[key] += string(value)
		}
	}
}

// encode returns a part of a pod in JSON, without its defaults.
func encode[T any](part T) string {
	encoded, _ := json.Marshal(part) // Every part of a pod can be encoded.
	text := defaultField.ReplaceAllString(string(encoded), "$2")
	return strings.NewReplacer(",}", "}", "{,", "{").Replace(repeatedComma.ReplaceAllString(text, ","))
}

var repeatedComma = regexp.MustCompile(`,,+`)

func (s podSettings) listDifferent(other podSettings) []string {
	both := maps.Clone(s)
	maps.Copy(both, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(name string) bool { return s[name] == other[name] })
}

// isSamePod reports whether two manifests are valid, and start the same pod.
func isSamePod(a, b string) bool {
	settings := readPodSettings(a)
	return settings != nil && maps.Equal(settings, readPodSettings(b))
}
