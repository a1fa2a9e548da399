package lab

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"
)

// podManifest is what the kubelet's stand-in reads of a manifest.
type podManifest struct {
	uid string // of its text and its node

	Metadata struct {
		Name      string            `yaml:"name"`
		Namespace string            `yaml:"namespace"`
		Labels    map[string]string `yaml:"labels"`
	} `yaml:"metadata"`
	Spec struct {
		Containers []containerSpec `yaml:"containers"`
	} `yaml:"spec"`
}

// containerSpec is a container of a pod.
type containerSpec struct {
	Name    string   `yaml:"name"`
	Image   string   `yaml:"image"`
	Command []string `yaml:"command"`
	Args    []string `yaml:"args"`
	Env     []struct {
		Name  string `yaml:"name"`
		Value string `yaml:"value"`
	} `yaml:"env"`
	Ports []struct {
		Name string `yaml:"name"`
		Port int    `yaml:"containerPort"`
	} `yaml:"ports"`
	ReadinessProbe struct {
		HTTPGet struct {
			Host string    `yaml:"host"`
			Path string    `yaml:"path"`
			Port yaml.Node `yaml:"port"` // a number, or the name of a port
		} `yaml:"httpGet"`
	} `yaml:"readinessProbe"`
}

// readyURL is where the container says whether it is ready; empty: it is as soon as it runs.
func (c containerSpec) readyURL() string {
	get := c.ReadinessProbe.HTTPGet
	port := get.Port.Value
	for _, p := range c.Ports {
		if p.Name == port {
			port = fmt.Sprint(p.Port)
		}
	}
	if port == "" {
		return ""
	}
	return "http://" + get.Host + ":" + port + get.Path
}

// readManifest reads a manifest as the kubelet of a node does.
func readManifest(path, node string) (podManifest, error) {
	var m podManifest
	b, err := os.ReadFile(path)
	if err != nil {
		return m, fmt.Errorf("reading a manifest: %w", err)
	}
	if err := yaml.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("reading a manifest: %w", err)
	}
	if m.Metadata.Name == "" || len(m.Spec.Containers) == 0 {
		return m, errors.New("reading a manifest: it describes no pod")
	}
	sum := sha256.Sum256(append(b, node...))
	m.uid = hex.EncodeToString(sum[:16])
	m.Metadata.Name += "-" + node
	return m, nil
}

// manifestsIn reads the folder of static pods. Every file is one whose name does not begin
// with a dot, whatever its ending; what is none is reported.
func manifestsIn(dir, node string) (found []podManifest, bad []error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, []error{err}
	}
	for _, e := range entries {
		if e.IsDir() || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		m, err := readManifest(filepath.Join(dir, e.Name()), node)
		if err != nil {
			bad = append(bad, fmt.Errorf("%s: %w", e.Name(), err))
			continue
		}
		found = append(found, m)
	}
	return found, bad
}
