package snapshotbrowser

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// ReadObject implements snapshotview.Source.
func (b *Browser) ReadObject(ctx context.Context, f snapshotview.File, id kubeobject.Object, reveal bool) (snapshotview.Manifest, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Manifest{}, err
	}
	defer b.unlock()
	from, err := b.openSource(ctx, f)
	if err != nil {
		return snapshotview.Manifest{}, err
	}
	suffix := "/" + strings.TrimPrefix(id.Namespace+"/"+id.Name, "/")
	selected, err := session.Select(ctx, from, etcddb.Selection{Suffixes: []string{suffix}})
	if err != nil {
		return snapshotview.Manifest{}, err
	}
	for key, value := range selected.Values {
		if found, ok := kubeobject.Of(selected.Registry, key); ok && found == id {
			values := map[string][]byte{key: value}
			if err := b.openKeyring().Decrypt(ctx, values, from); err != nil {
				return snapshotview.Manifest{}, err
			}
			manifest, err := b.showObject(id, values[key], reveal)
			manifest.Key = key
			return manifest, err
		}
	}
	return snapshotview.Manifest{}, msg.Error{Msg: msg.M("copies.no-object", "kind", id.Kind, "name", suffix[1:], "copy", f.Name())}
}

// ReadLiveObject implements snapshotview.Source.
func (b *Browser) ReadLiveObject(ctx context.Context, id kubeobject.Object, key string, reveal bool) (snapshotview.Manifest, error) {
	value, err := b.desk.ReadLiveKey(ctx, key)
	if err != nil || value == nil {
		return snapshotview.Manifest{}, err
	}
	values := map[string][]byte{key: value}
	if err := b.openKeyring().Decrypt(ctx, values); err != nil {
		return snapshotview.Manifest{}, err
	}
	return b.showObject(id, values[key], reveal)
}

// showObject is formatObject for the screen, and reports a Secret that it reveals.
func (b *Browser) showObject(id kubeobject.Object, value []byte, reveal bool) (snapshotview.Manifest, error) {
	manifest, err := formatObject(id, value, reveal)
	if manifest.Secret && reveal {
		b.record(runevents.SecretRead, true)
	}
	return manifest, err
}

const mask = "(hidden)"

// formatObject returns a stored object as `kubectl get -o yaml` shows it, which is without managedFields.
func formatObject(id kubeobject.Object, value []byte, reveal bool) (snapshotview.Manifest, error) {
	o, err := objects.Decode(value)
	if err != nil {
		return snapshotview.Manifest{}, err
	}
	unstructured.RemoveNestedField(o.Object, "metadata", "managedFields")
	secret := id.Kind == "Secret" || o.GetKind() == "Secret"
	if secret && !reveal {
		maskField(o.Object, "data")
		maskField(o.Object, "stringData")
		// kubectl apply and OpenShift copy the values into annotations.
		if metadata, ok := o.Object["metadata"].(map[string]any); ok {
			maskField(metadata, "annotations")
		}
	}
	text, err := yaml.Marshal(o.Object)
	if err != nil { // The cause is dropped because it can quote a value.
		return snapshotview.Manifest{}, msg.Error{Msg: msg.M("ui.snapshots.yaml.failed")}
	}
	return snapshotview.Manifest{YAML: string(text), Secret: secret}, nil
}

// maskField hides the values of a map and keeps its keys. A field of another type is hidden as a whole.
func maskField(parent map[string]any, name string) {
	values, isMap := parent[name].(map[string]any)
	for key := range values {
		values[key] = mask
	}
	if !isMap && parent[name] != nil {
		parent[name] = mask
	}
}

// WriteObjects implements snapshotview.Source.
func (b *Browser) WriteObjects(ctx context.Context, f snapshotview.File, ids []kubeobject.Object) ([]snapshotview.Export, error) {
	if err := b.lock(ctx); err != nil {
		return nil, err
	}
	defer b.unlock()
	from, err := b.openSource(ctx, f)
	if err != nil {
		return nil, err
	}
	requests := undelete.Request{Source: f.Name(), Flags: b.listFlags()}.SplitByNamespace(ids)
	results, err := undelete.LoadEach(ctx, b.openKeyring(), from, requests)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("writing objects: %w", err)
	}
	exports := make([]snapshotview.Export, len(results))
	for i, result := range results {
		exports[i] = b.savePlan(ctx, result)
	}
	return exports, nil
}

func (b *Browser) savePlan(ctx context.Context, result undelete.Result) snapshotview.Export {
	r, plan := result.Request, result.Plan
	e := snapshotview.Export{
		Object: kubeobject.Object{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}, Until: r.Until, Err: result.Err, HasSecret: plan.HasSecret,
		Written: len(plan.Objects), Wanted: len(r.Only),
		Missing: convertNotes(plan.Missing), Warnings: convertNotes(plan.Warnings), Changed: convertNotes(plan.Changed), Skipped: convertNotes(plan.Skipped),
	}
	for _, line := range plan.ListRecreated() {
		e.Recreated = append(e.Recreated, snapshotview.Note{Text: msg.Raw(line)})
	}
	if plan.YAML == "" {
		return e
	}
	if plan.HasSecret {
		b.record(runevents.SecretRead, true)
	}
	path, err := b.desk.Save(ctx, nameFile(e.Object), []byte(plan.YAML))
	if e.Err = err; err == nil {
		e.Path, e.Steps = path, convertNotes(plan.ListSteps(path))
	}
	return e
}

func convertNotes(notes []undelete.Note) []snapshotview.Note {
	var out []snapshotview.Note
	for _, n := range notes {
		out = append(out, snapshotview.Note{Text: n.Message(), Command: n.Command})
	}
	return out
}

var unsafeInFileName = regexp.MustCompile(`[^a-z0-9.]+`)

// nameFile returns a base name for an object's YAML. Names come from the snapshot, and are not trusted.
func nameFile(id kubeobject.Object) string {
	const maxLength = 100
	name := strings.TrimLeft(unsafeInFileName.ReplaceAllString(strings.ToLower(id.String()), "-"), ".-")
	return name[:min(len(name), maxLength)] + ".yaml"
}
