//go:build e2e && linux

package hosts

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/suite"
)

// With Options.OpenShift the machines of kubeadm have the files, the scripts and the objects of
// OpenShift's masters, and this process does what its operators do.

// The two generations, which restore in different ways.
const (
	oldOpenShift = "4.16"
	newOpenShift = "4.18"
)

const (
	kubeconfigs = resourcesDir + "/kube-apiserver-certs/secrets/node-kubeconfigs/"
	// Kubeconfig is the administrator's on every master of OpenShift.
	Kubeconfig = kubeconfigs + "localhost.kubeconfig"
	// OpenShiftBackup is the folder of the first master with the backup that Snapshot tells of.
	OpenShiftBackup = "/home/core/assets/backup"
)

// OpenShift is the objects and the operators of hosts with Options.OpenShift.
type OpenShift struct {
	place     place
	nodes     machineList
	members   members
	installer *masterInstaller
	running   *atomic.Pointer[operators] // the kit's, which ends them
}

func (s *OpenShift) api() *API { return newAPI(s.place, s.nodes, s.installer.authority) }

// PendingCSR files the request of a kubelet that has lost its certificate, and gives its name.
func (s *OpenShift) PendingCSR(ctx context.Context, node string) (string, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return "", err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{
		Subject: pkix.Name{CommonName: "system:node:" + node, Organization: []string{"system:nodes"}},
	}, key)
	if err != nil {
		return "", err
	}
	api := &objects{api: s.api(), as: "system:serviceaccount:openshift-machine-config-operator:node-bootstrapper"}
	defer api.api.Close()
	name := fmt.Sprintf("csr-%x", request[len(request)-4:])
	return name, api.create(ctx, "/apis/certificates.k8s.io/v1/certificatesigningrequests", object{
		"metadata": object{"name": name},
		"spec": object{
			"request":    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: request}),
			"signerName": "kubernetes.io/kube-apiserver-client-kubelet", "usages": []string{"digital signature", "client auth"},
		},
	})
}

// firstBackup makes the new cluster one of OpenShift, and saves it as its administrator would.
func (h *Hosts) firstBackup(ctx context.Context) error {
	if err := h.OpenShift.furnishAPI(ctx); err != nil {
		return fmt.Errorf("making the objects of OpenShift: %w", err)
	}
	if err := h.OpenShift.operate(ctx); err != nil {
		return err
	}
	n := h.nodes[0]
	if _, err := n.in(ctx, "cluster-backup.sh", OpenShiftBackup); err != nil {
		return err
	}
	found, _ := filepath.Glob(n.path(OpenShiftBackup) + "/snapshot_*.db")
	if len(found) != 1 {
		return fmt.Errorf("the backup has the snapshots %q", found)
	}
	if err := run(ctx, "cp", "--archive", n.path("/home/core"), n.template()+"/home"); err != nil {
		return err
	}
	values, err := etcdnode.Keys(found[0])
	h.archive, h.archived = OpenShiftBackup+"/"+filepath.Base(found[0]), h.ours(suite.Digests(values))
	return err
}

// keepMasters keeps the data of all members and the unpacked images, and boots from them.
func (h *Hosts) keepMasters(ctx context.Context) error {
	h.kit.dismiss(h.options.place())
	err := on(h.nodes, func(n *node) error {
		_, err := n.sh(ctx, `[ "$1" = `+oldOpenShift+` ] || until [ -f `+dataDir+`/revision.json ]; do sleep 0.2; done`, h.options.OpenShift)
		return err
	})
	if err != nil {
		return err
	}
	err = on(h.nodes, func(n *node) error {
		if _, err := n.sh(ctx, `systemctl stop kubelet; crictl -t 1m rmp -af; systemctl stop containerd`); err != nil {
			return err
		}
		err := errors.Join(n.off(), run(ctx, "cp", "--archive", "--sparse=always", n.path(dataDir), n.template()+"/var/lib"),
			run(ctx, "cp", n.template()+etcdOperand.folder(firstRevision)+"/etcd-pod.yaml", n.template()+manifestsDir))
		if dir, bound := n.binds[runtimeDir]; bound && err == nil {
			n.images = dir + "-kept"
			return os.Rename(dir, n.images)
		}
		return err
	})
	if err != nil {
		return err
	}
	return h.Reset(ctx)
}

// linkImages spares a node the import of its images. Of containerd's files only the databases change.
func (n *node) linkImages(ctx context.Context) error {
	if n.images == "" {
		return nil
	}
	return run(ctx, "sh", "-euc", `cd "$1"; cp --archive --link . "$2"; cp --parents --remove-destination ./*/*.db "$2"`,
		"link", n.images, filepath.Join(n.dir, "containerd"))
}

// setOpenShiftQuota changes the quota in a manifest. The next revision takes that back.
func setOpenShiftQuota(path string, quota int64) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, bytes.ReplaceAll(text, []byte(openShiftQuota), strconv.AppendInt(nil, quota, 10)), 0o600)
}

// wakeKubelet returns when a kubelet has its pods from the API, before which it ends no static pod.
// One that has waited for the API since the boot would try again only after up to half a minute.
func (n *node) wakeKubelet(ctx context.Context) error {
	_, err := n.sh(ctx, `up() { [ "$(crictl ps -q --name '^(guard|ovnkube-controller)$' | wc -l)" = 2 ]; }
up || systemctl restart kubelet
until up; do sleep 0.3; done`)
	return err
}
