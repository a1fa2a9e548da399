package drilltask

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

const namespaceSolution = `novatui who namespace shop | grep -q system:serviceaccount:ci:cleanup
novatui snapshot get live namespace shop >shop.yaml
kubectl create -f shop.yaml`

// rootCA is created by a controller in every namespace.
const rootCA = "configmap/kube-root-ca.crt"

// pipelineObjects give two service accounts of the CI system too many rights.
const pipelineObjects = `{apiVersion: v1, kind: Namespace, metadata: {name: ci}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: deploy, namespace: ci}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: cleanup, namespace: ci}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: ci}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: deploy, namespace: ci}, {kind: ServiceAccount, name: cleanup, namespace: ci}]
`

// shopObjects take a password, which makes them impossible to retype.
const shopObjects = `{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: payments}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: prices, namespace: shop}, data: {tea: "4.20", coffee: "5.10"}}
---
{apiVersion: v1, kind: Secret, metadata: {name: database, namespace: shop}, stringData: {password: %q}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "shop-web:2.4"}]}}
`

// newerObjects are written after the backup, so a restore loses them.
const newerObjects = `{apiVersion: v1, kind: Secret, metadata: {name: bank-key, namespace: payments}, stringData: {key: %q}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: gateway, namespace: payments}, data: {release: "7.1"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: limits, namespace: payments}, data: {daily: "50000"}}
`

// setUpNamespace fills a new Kubernetes, backs it up, writes more, and has a service account delete a namespace.
func setUpNamespace(ctx context.Context, s site, b *baseline) (err error) {
	if err := s.removeSampleData(ctx); err != nil {
		return err
	}
	c := controlPlane{s}
	if err := c.start(ctx); err != nil {
		return err
	}
	if err := c.create(ctx, "installer", pipelineObjects); err != nil {
		return err
	}
	if err := errors.Join(c.logIn(ctx, "deploy"), c.logIn(ctx, "cleanup")); err != nil {
		return err
	}
	if err := c.create(ctx, "deploy", fmt.Sprintf(shopObjects, rand.Text())); err != nil {
		return err
	}
	// Every real namespace has these two, and `snapshot get live` takes their absence for a compaction.
	if err := c.findControllers().await(ctx, "the controllers have filled the namespace", func() error {
		_, err := c.runKubectl(ctx, trainee, "", "get", "serviceaccount/default", rootCA, "--namespace=shop")
		return err
	}); err != nil {
		return err
	}
	if b.Deleted, err = c.readShop(ctx); err != nil {
		return err
	}
	delete(b.Deleted, rootCA)
	if err := s.saveBackups(ctx); err != nil {
		return err
	}
	if err := c.create(ctx, "deploy", fmt.Sprintf(newerObjects, rand.Text())); err != nil {
		return err
	}
	return c.deleteShop(ctx)
}

// removeSampleData removes the lab's own objects and their backups, which only resemble those of Kubernetes.
func (s site) removeSampleData(ctx context.Context) error {
	if _, err := s.runEtcdctl(ctx, s.Nodes[0], "del", "--prefix", "/registry/"); err != nil {
		return fmt.Errorf("emptying etcd: %w", err)
	}
	for _, n := range s.Nodes {
		if err := os.Remove(filepath.Join(n.Root, s.Snapshot.Path)); err != nil {
			return fmt.Errorf("removing the lab's backup: %w", err)
		}
	}
	return nil
}

func (s site) saveBackups(ctx context.Context) error {
	name := "etcd_snapshot_" + time.Now().Format("2006-01-02_150405") + ".db"
	for _, n := range s.Nodes {
		if _, err := s.runEtcdctl(ctx, n, "snapshot", "save", filepath.Join(n.Root, filepath.Dir(s.Snapshot.Path), name)); err != nil {
			return fmt.Errorf("saving a backup on %s: %w", n.Name, err)
		}
	}
	return nil
}

func (c controlPlane) create(ctx context.Context, user, objects string) error {
	// The marker keeps kubectl from reading a leading brace as JSON.
	if _, err := c.runKubectl(ctx, user, "---\n"+objects, "create", "--validate=false", "-f", "-"); err != nil {
		return fmt.Errorf("creating objects as %s: %w", user, err)
	}
	return nil
}

// deleteShop leaves three requests to delete the namespace in the audit log: a refused one, a dry run, and the real one.
func (c controlPlane) deleteShop(ctx context.Context) error {
	request := []string{"delete", "namespace", "shop", "--wait=false"}
	if _, err := c.runKubectl(ctx, "boris", "", request...); err == nil {
		return errors.New("the API server let an unauthorized user delete the namespace")
	}
	if _, err := c.runKubectl(ctx, "anna", "", append(request, "--dry-run=server")...); err != nil {
		return fmt.Errorf("deleting the namespace as a dry run: %w", err)
	}
	if _, err := c.runKubectl(ctx, "cleanup", "", request...); err != nil {
		return fmt.Errorf("deleting the namespace: %w", err)
	}
	return c.findControllers().await(ctx, "the namespace is gone", func() error {
		out, err := c.runEtcdctl(ctx, c.Nodes[0], "get", "--keys-only", "/registry/namespaces/shop")
		if err == nil && strings.TrimSpace(string(out)) != "" {
			return errors.New("it is terminating")
		}
		return err
	})
}

// readShop returns a checksum of each object in the namespace, by KIND/NAME. It covers what the owners wrote, and
// nothing that the API server assigns anew.
func (c controlPlane) readShop(ctx context.Context) (map[string]string, error) {
	out, err := c.runKubectl(ctx, trainee, "", "get", "configmaps,secrets,services,deployments", "--namespace=shop", "--output=json")
	if err != nil {
		return nil, fmt.Errorf("listing the objects of the namespace: %w", err)
	}
	var list struct {
		Items []struct {
			Kind     string
			Metadata struct{ Name string }
			Data     json.RawMessage
			Spec     struct{ Selector, Ports, Template json.RawMessage }
		}
	}
	if err := json.Unmarshal(out, &list); err != nil {
		return nil, fmt.Errorf("decoding the objects of the namespace: %w", err)
	}
	sums := map[string]string{}
	for _, o := range list.Items {
		content := slices.Concat(o.Data, o.Spec.Selector, o.Spec.Ports, o.Spec.Template)
		sums[strings.ToLower(o.Kind)+"/"+o.Metadata.Name] = fmt.Sprintf("%x", sha256.Sum256(content))
	}
	return sums, nil
}

func observeNamespace(ctx context.Context, s site, b baseline) (bool, msg.Msg, error) {
	now, err := controlPlane{s}.readShop(ctx)
	if err != nil {
		return false, msg.Msg{}, err
	}
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(b.Deleted)), func(name string) bool { return now[name] == b.Deleted[name] })
	if len(missing) > 0 {
		return false, msg.M("task.namespace-deleted.failing", "objects", missing), nil
	}
	return true, msg.M("task.namespace-deleted.solved"), nil
}
