//go:build e2e && linux

package hosts

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// newestKubernetes is what runs with Options.Kubeadm, unless Options.Kubernetes says another.
const newestKubernetes = "1.34.3"

// buildNodeTools builds crictl, and in the folder image the program of the pause image, which
// keeps a pod's namespaces.
const buildNodeTools = `set -eu
out=$1
mkdir -p "$out/usr/bin" "$out/image"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GOFLAGS=-mod=mod GOWORK=off CGO_ENABLED=0
mkdir "$work/crictl" "$work/pause"
cd "$work/crictl"
go mod init novatui.invalid/crictl
go get -tool "sigs.k8s.io/cri-tools/cmd/crictl@v1.34.0"
go build -trimpath -ldflags '-s -w' -o "$out/usr/bin/crictl" sigs.k8s.io/cri-tools/cmd/crictl
cd "$work/pause"
cat >main.go <<'end'
package main

import (
	"os"
	"os/signal"
	"syscall"
)

func main() {
	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGINT, syscall.SIGTERM)
	<-end
}
end
go build -ldflags '-s -w' -o "$out/image/pause" main.go
`

// furnishRuntime installs Debian's containerd into a root file system.
const furnishRuntime = `set -eu
cp /etc/resolv.conf "$1/etc/resolv.conf"
chroot "$1" sh -c 'apt-get update -q && apt-get install -q -y --no-install-recommends containerd runc iptables'
rm -rf "$1"/var/lib/apt/lists/* "$1"/var/cache/apt/* "$1"/etc/resolv.conf
`

// kubelet is the layer of a node of kubeadm: container runtime, kubelet and crictl, and in the folder
// image the programs of the API server and of pause.
func (k *Kit) kubelet(ctx context.Context, version string) (string, error) {
	kubelet, err := k.kubernetesProgram(ctx, version, "kubelet")
	if err != nil {
		return "", err
	}
	server, err := k.kubernetesProgram(ctx, version, "kube-apiserver")
	if err != nil {
		return "", err
	}
	recipe := furnishRuntime + buildNodeTools + kubelet + server + runtime.Version() + runtime.GOARCH
	dir, err := k.furnished(ctx, "kubelet-"+version, recipe, func(ctx context.Context, root string) error {
		return errors.Join(
			run(ctx, "sh", "-c", furnishRuntime, "furnish", root),
			run(ctx, "sh", "-c", buildNodeTools, "build", root),
			run(ctx, "cp", kubelet, root+"/usr/bin/"),
			run(ctx, "cp", server, root+"/image/"))
	})
	return filepath.Join(dir, "upper"), err
}

// furnished is a layer over the nodes' root file system, in the folder upper: what was
// changed in it.
func (k *Kit) furnished(ctx context.Context, name, recipe string, change func(context.Context, string) error) (string, error) {
	base, err := k.base(ctx)
	if err != nil {
		return "", err
	}
	return k.cached(ctx, name, base+recipe, func(ctx context.Context, dir string) error {
		upper, work, merged := filepath.Join(dir, "upper"), filepath.Join(dir, "work"), filepath.Join(dir, "merged")
		for _, d := range []string{upper, work, merged} {
			if err := os.Mkdir(d, 0o755); err != nil {
				return err
			}
		}
		layers := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", filepath.Join(base, "root"), upper, work)
		if err := unix.Mount("overlay", merged, "overlay", 0, layers); err != nil {
			return fmt.Errorf("mounting the layer %s: %w", name, err)
		}
		return errors.Join(change(ctx, merged), unmountBelow(merged))
	})
}

// pauseImage has the name that kubeadm gives it.
const pauseImage = "registry.k8s.io/pause:3.10.1"

// apiServerImage is the name that kubeadm gives to that of the API server.
func apiServerImage(version string) string { return "registry.k8s.io/kube-apiserver:v" + version }

// images is a layer whose /opt/images holds the archives of the images that a node of
// kubeadm runs: pause, the API server, and etcd.
func (k *Kit) images(ctx context.Context, version, kubernetes string) (string, error) {
	kubelet, err := k.kubelet(ctx, kubernetes)
	if err != nil {
		return "", err
	}
	etcd, err := k.etcd(ctx, version)
	if err != nil {
		return "", err
	}
	return k.cached(ctx, "images-"+version, kubelet+etcd, func(_ context.Context, dir string) error {
		to := filepath.Join(dir, "opt/images")
		if err := os.MkdirAll(to, 0o755); err != nil {
			return err
		}
		programs := map[string]string{}
		for _, p := range []string{"etcd", "etcdctl", "etcdutl"} {
			programs["usr/local/bin/"+p] = filepath.Join(etcd, "opt/etcd", p)
		}
		server := filepath.Join(kubelet, "image/kube-apiserver")
		return errors.Join(
			writeImage(filepath.Join(to, "kube-apiserver.tar"), apiServerImage(kubernetes), "kube-apiserver", map[string]string{"usr/local/bin/kube-apiserver": server}),
			writeImage(filepath.Join(to, "etcd.tar"), etcdnode.EtcdImage(version), "etcd", programs),
			writeImage(filepath.Join(to, "pause.tar"), pauseImage, "/pause", map[string]string{"pause": filepath.Join(kubelet, "image/pause")}))
	})
}

// writeImage writes an image as docker save does: one layer that holds nothing but some
// programs, without a shell, as the images of Kubernetes are.
func writeImage(path, name, entry string, programs map[string]string) error {
	programs, err := withLoaders(programs)
	if err != nil {
		return err
	}
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	for inside, outside := range programs {
		content, err := os.ReadFile(outside)
		if err != nil {
			return err
		}
		if err := addFile(files, inside, content); err != nil {
			return err
		}
	}
	if err := files.Close(); err != nil {
		return fmt.Errorf("ending a layer: %w", err)
	}
	return packImage(path, name, entry, "/usr/local/bin", layer.Bytes())
}

// packImage writes an image of one layer, which has its programs in the folder bin.
func packImage(path, name, entry, bin string, layer []byte) error {
	config, err := json.Marshal(map[string]any{
		"architecture": runtime.GOARCH, "os": "linux",
		"config": map[string]any{"Env": []string{"PATH=" + bin}, "Entrypoint": []string{entry}},
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", sha256.Sum256(layer))}},
	})
	if err != nil {
		return err
	}
	manifest, err := json.Marshal([]any{map[string]any{"Config": "config.json", "RepoTags": []string{name}, "Layers": []string{"layer.tar"}}})
	if err != nil {
		return err
	}
	var image bytes.Buffer
	parts := tar.NewWriter(&image)
	err = errors.Join(addFile(parts, "manifest.json", manifest), addFile(parts, "config.json", config),
		addFile(parts, "layer.tar", layer), parts.Close())
	if err != nil {
		return err
	}
	return os.WriteFile(path, image.Bytes(), 0o644)
}

func addFile(to *tar.Writer, name string, content []byte) error {
	if err := to.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content))}); err != nil {
		return fmt.Errorf("adding %s: %w", name, err)
	}
	if _, err := to.Write(content); err != nil {
		return fmt.Errorf("adding %s: %w", name, err)
	}
	return nil
}
