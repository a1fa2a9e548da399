package etcdops

import (
	"path"

	yaml "go.yaml.in/yaml/v3"
)

// podLaunch is how the manifest of a pod starts etcd, be it through a shell.
func podLaunch(manifest []byte) (launch, bool) {
	var pod struct {
		Spec struct {
			Containers []struct {
				Name          string
				Command, Args []string
				Env           []struct{ Name, Value string }
				Mounts        []struct {
					Name string
					Path string `yaml:"mountPath"`
				} `yaml:"volumeMounts"`
			}
			Volumes []struct {
				Name string
				Host struct{ Path string } `yaml:"hostPath"`
			}
		}
	}
	if yaml.Unmarshal(manifest, &pod) != nil {
		return launch{}, false
	}
	for _, c := range pod.Spec.Containers {
		if c.Name != "etcd" {
			continue
		}
		l := launch{words: append(c.Command, c.Args...), vars: map[string]string{}}
		for _, e := range c.Env {
			l.vars[e.Name] = e.Value
		}
		for _, m := range c.Mounts {
			for _, v := range pod.Spec.Volumes {
				if v.Name == m.Name && v.Host.Path != "" {
					l.mounts = append(l.mounts, mounted{name: m.Name, outside: path.Clean(v.Host.Path), inside: path.Clean(m.Path)})
				}
			}
		}
		return l, true
	}
	return launch{}, false
}
