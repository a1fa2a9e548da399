//go:build e2e && linux

package hosts

import (
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// installKubernetes takes the programs of Kubernetes from conda-forge's packages.
const installKubernetes = `set -eu
version=$1 out=$2
micromamba create -q -y -p "$out/env" -c conda-forge "kubernetes-server=$version" "kubernetes-node=$version" "kubernetes-client=$version"
for p in kubelet kubeadm kubectl kube-apiserver kube-controller-manager kube-scheduler; do mv "$out/env/bin/$p" "$out/"; done
rm -rf "$out/env"
`

// buildKubernetes builds one program of Kubernetes. Kubernetes names the modules of its own
// repository at v0.0.0 and replaces them by folders; their releases are the same.
const buildKubernetes = `set -eu
version=$1 out=$2 program=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GOFLAGS=-mod=mod GOWORK=off CGO_ENABLED=0
cd "$work"
go mod init novatui.invalid/kubelet
file=$(go mod download -json "k8s.io/kubernetes@v$version" | sed -n 's/.*"GoMod": "\(.*\)".*/\1/p')
echo "require k8s.io/kubernetes v$version" >>go.mod
for m in $(awk '$1 ~ /^k8s.io\// && $2 == "v0.0.0" { print $1 }' "$file" | sort -u); do
	echo "replace $m => $m v0.${version#1.}" >>go.mod
done
go build -trimpath -ldflags "-s -w -X k8s.io/component-base/version.gitVersion=v$version" -o "$out/$program" "k8s.io/kubernetes/cmd/$program"
`

// kubernetesProgram returns the path of a program of Kubernetes: conda-forge's build of the newest
// version where micromamba is present, which saves ten minutes, else one from the Go modules.
func (k *Kit) kubernetesProgram(ctx context.Context, version, program string) (string, error) {
	name, script, recipe := program+"-program-"+version, buildKubernetes, runtime.Version()
	if _, err := exec.LookPath("micromamba"); err == nil && version == newestKubernetes && runtime.GOARCH == "amd64" {
		name, script, recipe = "kubernetes-"+version, installKubernetes, ""
	}
	dir, err := k.cached(ctx, name, script+recipe+runtime.GOARCH, func(ctx context.Context, dir string) error {
		return run(ctx, "sh", "-c", script, "make", version, dir, program)
	})
	return filepath.Join(dir, program), err
}

// programLayer returns a layer that has one program of Kubernetes in the directory bin.
func (k *Kit) programLayer(ctx context.Context, version, program, bin string) (string, error) {
	path, err := k.kubernetesProgram(ctx, version, program)
	if err != nil {
		return "", err
	}
	return k.cached(ctx, program+"-"+version, path+bin, func(ctx context.Context, dir string) error {
		return run(ctx, "install", "-D", path, filepath.Join(dir, bin, program))
	})
}

// withLoaders adds to the programs of an image the ELF interpreters that they name. conda-forge's
// builds need no library, but cannot start without the loader.
func withLoaders(programs map[string]string) (map[string]string, error) {
	files := maps.Clone(programs)
	for _, path := range programs {
		program, err := elf.Open(path)
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", path, err)
		}
		for _, segment := range program.Progs {
			if segment.Type == elf.PT_INTERP {
				var name []byte
				name, err = io.ReadAll(segment.Open())
				loader := strings.TrimRight(string(name), "\x00")
				files[strings.TrimPrefix(loader, "/")] = loader
			}
		}
		if err := errors.Join(err, program.Close()); err != nil {
			return nil, fmt.Errorf("reading %s: %w", path, err)
		}
	}
	return files, nil
}
