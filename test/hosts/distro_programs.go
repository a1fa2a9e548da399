//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
)

// BuildStandIn writes the program that imitates k3s, rke2 or k0s, by the name that it is given.
func BuildStandIn(ctx context.Context, path string) error {
	// go run keeps what it linked in the build cache, which go build does not.
	build := exec.CommandContext(ctx, "go", "run", "-exec", "install -D", "-tags", "e2e", "-trimpath", "-ldflags", "-s -w", "github.com/novatui/novatui/test/hosts/standin", path)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	return quiet(build)
}

const installCurl = `cp /etc/resolv.conf "$1/etc/resolv.conf"
chroot "$1" sh -c 'apt-get update -q && apt-get install -q -y --no-install-recommends curl'
rm -rf "$1"/var/lib/apt/lists/* "$1"/var/cache/apt/* "$1"/etc/resolv.conf`

// curlLayer returns a layer with curl, with which all three vendors install.
func (k *Kit) curlLayer(ctx context.Context) (string, error) {
	dir, err := k.furnished(ctx, "curl", installCurl, func(ctx context.Context, root string) error {
		return run(ctx, "sh", "-euc", installCurl, "install", root)
	})
	return filepath.Join(dir, "upper"), err
}

// linkEmbedded puts programs where the stand-in expects those that the vendors embed. It takes the layer, and then pairs
// of a program and its name there.
const linkEmbedded = `dir=$1/usr/libexec/standin; shift
mkdir -p "$dir"
while [ $# -gt 0 ]; do ln "$1" "$dir/$2"; shift 2; done
echo "v$ETCD-k3s1" >"$dir/etcd-tag"`

// embeddedLayer returns a layer with the programs that a distribution brings along, none of them in the PATH.
func (k *Kit) embeddedLayer(ctx context.Context, distro Distro) (string, error) {
	server, err := k.kubernetesProgram(ctx, newestKubernetes, "kube-apiserver")
	if err != nil {
		return "", err
	}
	kubectl, err := k.kubernetesProgram(ctx, newestKubernetes, "kubectl")
	if err != nil {
		return "", err
	}
	programs, from := []string{kubectl, "kubectl"}, ""
	switch distro {
	case K3s:
		programs = append(programs, server, "inside-k3s")
	case K0s:
		from, err = k.etcd(ctx, Newest)
		programs = append(programs, server, "kube-apiserver", from+"/opt/etcd/etcd", "etcd")
	case RKE2:
		from, err = k.kubelet(ctx, newestKubernetes)
		for _, path := range []string{"bin/containerd", "bin/containerd-shim-runc-v2", "bin/crictl", "bin/ctr", "bin/kubelet", "sbin/runc"} {
			programs = append(programs, from+"/usr/"+path, filepath.Base(path))
		}
	}
	if err != nil {
		return "", err
	}
	return k.cached(ctx, "embedded-"+string(distro), linkEmbedded+Newest+server+from, func(ctx context.Context, dir string) error {
		return run(ctx, append([]string{"env", "ETCD=" + Newest, "sh", "-euc", linkEmbedded, "link", dir}, programs...)...)
	})
}

// importImages runs the containerd of a layer ($1) in namespaces of its own, to fill a directory ($2) from the archives in it.
const importImages = `export PATH=$1/usr/bin:$PATH; cd "$2"
mount -t tmpfs tmpfs /run
printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\n' >/run/config.toml
containerd -c /run/config.toml --root "$2/containerd" &
until [ -S /run/containerd/containerd.sock ]; do kill -0 $!; sleep 0.1; done
for image in *.tar; do ctr -n k8s.io images import "$image"; rm "$image"; done
kill $!; wait`

// rke2Images returns a directory of containerd that has the images of RKE2's pods.
func (k *Kit) rke2Images(ctx context.Context) (string, error) {
	kubelet, err := k.kubelet(ctx, newestKubernetes)
	if err != nil {
		return "", err
	}
	etcd, err := k.Programs(ctx, Newest)
	if err != nil {
		return "", err
	}
	dir, err := k.cached(ctx, "rke2-images", importImages+kubelet+etcd, func(ctx context.Context, dir string) error {
		err := errors.Join(
			writeImage(dir+"/etcd.tar", "docker.io/rancher/hardened-etcd:v"+Newest+"-k3s1", "etcd",
				map[string]string{"usr/local/bin/etcd": etcd + "/etcd", "usr/local/bin/etcdctl": etcd + "/etcdctl"}),
			writeImage(dir+"/kubernetes.tar", "docker.io/rancher/hardened-kubernetes:v"+newestKubernetes+"-rke2r1", "kube-apiserver",
				map[string]string{"usr/local/bin/kube-apiserver": kubelet + "/image/kube-apiserver"}),
			writeImage(dir+"/pause.tar", pauseImage, "/pause", map[string]string{"pause": kubelet + "/image/pause"}))
		if err != nil {
			return err
		}
		return run(ctx, "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "sh", "-euc", importImages, "import", kubelet, dir)
	})
	return filepath.Join(dir, "containerd"), err
}
