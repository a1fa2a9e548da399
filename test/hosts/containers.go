//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// The form Container: a unit runs etcd in a container of podman, whose settings are a file for it.

// containersDir is where podman keeps images and containers. An overlay cannot lie on an overlay, which the
// root of a node is.
const containersDir = "/var/lib/containers"

const furnishPodman = `set -eu
cp /etc/resolv.conf "$1/etc/resolv.conf"
chroot "$1" sh -c 'apt-get update -q && apt-get install -q -y --no-install-recommends podman crun'
rm -rf "$1"/var/lib/apt/lists/* "$1"/var/cache/apt/* "$1"/etc/resolv.conf
`

// podman is the layers with podman and the archive of etcd's image.
func (k *Kit) podman(ctx context.Context, version string) (string, error) {
	podman, err := k.furnished(ctx, "podman", furnishPodman, func(ctx context.Context, root string) error {
		return run(ctx, "sh", "-c", furnishPodman, "furnish", root)
	})
	if err != nil {
		return "", err
	}
	etcd, err := k.etcd(ctx, version)
	if err != nil {
		return "", err
	}
	image, err := k.cached(ctx, "image-"+version, etcd, func(_ context.Context, dir string) error {
		to := filepath.Join(dir, "opt/images")
		return errors.Join(os.MkdirAll(to, 0o755), writeImage(filepath.Join(to, "etcd.tar"), etcdnode.EtcdImage(version), "etcd",
			map[string]string{"usr/local/bin/etcd": filepath.Join(etcd, "opt/etcd/etcd")}))
	})
	return image + ":" + filepath.Join(podman, "upper"), err
}

// loadUnit loads the image at every boot of a new machine: there is nowhere to pull it from.
const loadUnit = `[Unit]
Before=etcd.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/podman load --quiet --input /opt/images/etcd.tar
[Install]
WantedBy=multi-user.target
`

// containerUnit is Typhoon's.
const containerUnit = `Environment=ETCD_IMAGE=@IMAGE@
ExecStartPre=-/usr/bin/podman rm --force --ignore etcd
ExecStart=/usr/bin/podman run --name etcd \
  --env-file /etc/etcd/etcd.env \
  --log-driver k8s-file \
  --network host --cgroups disabled \
  --volume /var/lib/etcd:/var/lib/etcd:rw \
  --volume /etc/ssl/etcd:/etc/ssl/certs:ro \
  ${ETCD_IMAGE}
ExecStop=/usr/bin/podman stop etcd
`

// inContainer is that form on a node. The certificates have other paths in the container.
func (i unitInstaller) inContainer(n *node, all map[string]string) laidForm {
	text := ""
	for name, value := range all {
		text += name + "=" + strings.ReplaceAll(value, "/etc/ssl/etcd/", "/etc/ssl/certs/") + "\n"
	}
	n.binds = map[string]string{containersDir: filepath.Join(n.dir, "containers")}
	return laidForm{
		unit: etcdUnit, data: dataDir, bin: "/usr/local/bin",
		file: strings.ReplaceAll(containerUnit, "@IMAGE@", etcdnode.EtcdImage(i.options.version(n.index))),
		files: map[string]string{
			"/etc/containers/containers.conf": "[containers]\nkeyring = false\n", // systemd-nspawn allows none
			"/etc/etcd/etcd.env":              text, "/etc/systemd/system/etcd-image.service": loadUnit,
			"/etc/systemd/system/etcd.service.d/10-image.conf": "[Unit]\nRequires=etcd-image.service\nAfter=etcd-image.service\n",
		},
	}
}
