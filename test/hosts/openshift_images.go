//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

//go:embed openshift
var openShiftFiles embed.FS

// embedded is a script of the stand-in. Their names are constants, so one that is missing is a typo.
func embedded(name string) string {
	text, err := openShiftFiles.ReadFile("openshift/" + name + ".sh")
	if err != nil {
		panic(err)
	}
	return string(text)
}

// releaseImages is the one repository of all images: on OpenShift only digests tell them apart.
const releaseImages = "novatui.invalid/release"

// image names an image of the release. containerd takes the digest for a part of the name.
func (o Options) image(of string) string {
	return fmt.Sprintf("%s@sha256:%x", releaseImages, sha256.Sum256([]byte(of+o.OpenShift)))
}

// openShift is the layers of a master: its images, the kubelet, and kubectl.
func (k *Kit) openShift(ctx context.Context, version, kubernetes string) (string, error) {
	base, err := k.base(ctx)
	if err != nil {
		return "", err
	}
	kubelet, err := k.kubelet(ctx, kubernetes)
	if err != nil {
		return "", err
	}
	etcd, err := k.etcd(ctx, version)
	if err != nil {
		return "", err
	}
	kubectl, err := k.programLayer(ctx, kubernetes, "kubectl", "/usr/libexec") // behind oc
	if err != nil {
		return "", err
	}
	build, discover, rev := embedded("build"), embedded("image/discover-etcd-initial-cluster"), embedded("image/cluster-etcd-operator")
	images, err := k.cached(ctx, "openshift-"+version, kubelet+etcd+build+discover+rev, func(ctx context.Context, dir string) error {
		l := layer{dir: filepath.Join(dir, "opt/images")}
		l.write("etcd/usr/bin/discover-etcd-initial-cluster", discover, 0o755)
		l.write("etcd/usr/bin/cluster-etcd-operator", rev, 0o755)
		l.do(func() error {
			return run(ctx, "sh", "-c", build, "build", base+"/root", etcd+"/opt/etcd", kubelet+"/image/kube-apiserver", l.dir)
		})
		for _, name := range []string{"etcd", "hyperkube"} {
			l.do(func() error {
				path := filepath.Join(l.dir, name)
				files, err := os.ReadFile(path + ".layer")
				return errors.Join(err, os.Remove(path+".layer"), packImage(path+".tar", releaseImages+":"+name, "/bin/sh", "/usr/bin", files))
			})
		}
		return errors.Join(l.err, writeImage(l.dir+"/pause.tar", pauseImage, "/pause", map[string]string{"pause": kubelet + "/image/pause"}))
	})
	return images + ":" + kubelet + ":" + kubectl, err
}
