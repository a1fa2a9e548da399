//go:build unix

package vaultbackup_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

func findKubernetes(t *testing.T, name string) string {
	path, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), name))
	if err != nil {
		t.Skipf("needs %s in NOVATUI_TEST_KUBERNETES or PATH", name)
	}
	return path
}

// startAPIServer runs an API server on the lab's etcd, and returns a kubectl command for Nova's backup namespace.
func startAPIServer(s *shell, l *lab.Lab) (kubectl string, stop func()) {
	t := s.t
	status, err := l.Status(t.Context())
	must(t, err)
	node, port, token := status.Nodes[0], labtest.FreePorts(t, 1)[0], rand.Text()
	etcd, certs := fmt.Sprint("https://127.0.0.1:", node.ClientPort), filepath.Join(node.Root, "etc/ssl/etcd/ssl")
	ca, cert, key := certs+"/ca.pem", certs+"/admin-"+node.Name+".pem", certs+"/admin-"+node.Name+"-key.pem"
	// The lab's own objects only look like those of Kubernetes, and beside their snapshot the new ones would be a loss.
	s.expect(0, fmt.Sprintf("%[1]q/opt/etcd/etcdctl --endpoints %s --cacert %q --cert %q --key %q del --prefix /registry/ && rm %[1]q/tmp/etcd_snapshot_*", node.Root, etcd, ca, cert, key))
	_, signer := testkit.GenerateKey(t, testkit.RSA)
	s.write("accounts.key", signer)
	s.write("tokens.csv", token+",admin,admin,system:masters\n")
	server := exec.Command(findKubernetes(t, "kube-apiserver"), "--etcd-servers="+etcd, "--etcd-cafile="+ca, "--etcd-certfile="+cert, "--etcd-keyfile="+key,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", fmt.Sprint("--secure-port=", port),
		"--cert-dir=.", "--token-auth-file=tokens.csv", "--service-cluster-ip-range=10.96.0.0/16",
		"--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key")
	server.Dir = s.dir
	must(t, server.Start())
	stop = func() { server.Process.Kill(); server.Wait() }
	t.Cleanup(stop)
	kubectl = fmt.Sprintf("%q -s https://127.0.0.1:%d --certificate-authority apiserver.crt --token %s -n nova-cluster-backup ", findKubernetes(t, "kubectl"), port, token)
	vaulttest.Await(t, "the API server is ready", func() bool {
		status, _, _ := s.try(kubectl+"get --raw /readyz 2>/dev/null", "")
		return status == 0
	})
	return kubectl, stop
}

const novaPod = `{metadata: {labels: {app: backup}}, spec: {restartPolicy: %s,
  containers: [{name: backup, image: backup, env: [{name: INCLUDE_PKI_DATA, value: "true"}, {name: INCLUDE_STARVAULT_DB_BACKUP, value: "%v"}]}],
  volumes: [{name: backup-volume, nfs: {server: nfs.example, path: /nova}}]}}`

func TestListShowsNovasBackupJobs(t *testing.T) {
	labtest.OnlyFull(t)
	findKubernetes(t, "kube-apiserver")
	t.Parallel()
	s := newShell(t)
	l := s.startLab(1)
	const list = `novatui --cluster "$CLUSTER" snapshot list`
	kubectl, stopServer := startAPIServer(s, l)
	create := func(manifest string, args ...any) {
		s.write("object.yaml", "---\n"+fmt.Sprintf(manifest, args...))
		s.expect(0, kubectl+"create --validate=false -f object.yaml")
	}
	s.expect(0, list+" && "+list+" -o json", "!Nova", "!nova_backups")
	s.expect(0, kubectl+"create namespace nova-gitops && "+list, "Nova saves no backups")

	s.expect(0, kubectl+"create namespace nova-cluster-backup")
	create(`{apiVersion: batch/v1, kind: CronJob, metadata: {name: nova-backup-scheduled},
  spec: {schedule: "0 4 * * *", jobTemplate: {spec: {template: `+novaPod+`}}}}`, "Never", true)
	succeed := func(ago time.Duration) string {
		return kubectl + `patch cronjob nova-backup-scheduled --subresource status -p '{"status":{"lastSuccessfulTime":"` +
			time.Now().Add(-ago).UTC().Format(time.RFC3339) + `"}}' && `
	}
	s.expect(0, succeed(47*time.Hour)+list, "CronJob last succeeded", "nfs://nfs.example/nova", "!Warning")
	s.expect(0, succeed(49*time.Hour)+kubectl+`patch cronjob nova-backup-scheduled -p '{"spec":{"suspend":true}}' && `+list, "two periods", "is suspended")

	for _, kind := range [][2]string{{"Backup", "backups"}, {"Schedule", "schedules"}, {"BackupStorageLocation", "backupstoragelocations"}} {
		create(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %[2]s.velero.io},
  spec: {group: velero.io, scope: Namespaced, names: {kind: %[1]s, plural: %[2]s},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`, kind[0], kind[1])
	}
	s.expect(0, kubectl+"wait --for condition=established crd --all")
	create(`{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: nova-backup-daemon}, spec: {selector: {matchLabels: {app: backup}}, template: `+novaPod+`}}
---
{apiVersion: velero.io/v1, kind: Schedule, metadata: {name: nightly}, spec: {schedule: "@daily", paused: true, template: {includedNamespaces: [nova-cluster-backup]}}}
---
{apiVersion: velero.io/v1, kind: Backup, metadata: {name: one}, spec: {}, status: {phase: PartiallyFailed}}
---
{apiVersion: velero.io/v1, kind: BackupStorageLocation, metadata: {name: s3}, spec: {default: true, objectStorage: {bucket: velero}}, status: {phase: Unavailable}}`, "Always", false)
	warnings := []string{"Velero backup has no recorded success; destination: s3://velero.", "0/0 pods ready", "INCLUDE_STARVAULT_DB_BACKUP is false",
		"Schedule/nightly is suspended", "Backup/one, is not Completed (PartiallyFailed)", "is not Available (Unavailable)"}
	s.expect(0, list, append(warnings, "!No member is serving")...)

	stopServer()
	s.expect(0, `novatui --cluster "$CLUSTER" snapshot save `+l.NodeRoot(l.NodeNames()[0])+"/tmp")
	must(t, l.Break(t.Context(), "stop", l.NodeNames()[0]))
	s.expect(0, list, append(warnings, "No member is serving", "nfs://nfs.example/nova")...)
}
