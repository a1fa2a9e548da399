package undelete

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// Note is something that the user has to know about an object.
type Note struct {
	Object kubeobject.Object
	Text   msg.Msg
	// Command is what Text leads up to, if anything.
	Command string
}

// Plan is the answer to a Request.
type Plan struct {
	// LacksNamespace means that the source has contents of the namespace, but not the Namespace object.
	LacksNamespace bool
	// YAML holds the manifests in the order of their creation.
	YAML      string
	HasSecret bool
	// Objects are those in YAML.
	Objects []kubeobject.Object
	// Deleted and Existing divide Objects by whether the cluster has them now. MarkExisting sets them.
	Deleted, Existing []kubeobject.Object
	// Recreated are left out because controllers create them.
	Recreated []kubeobject.Object
	// Skipped are left out because creating them would do harm.
	Skipped []Note
	// Changed differ in YAML from what was stored.
	Changed []Note
	// Warnings have to be checked before YAML is used.
	Warnings []Note
	// Missing should be in YAML and is not: the plan is incomplete.
	Missing []Note
	// Steps restore the objects, with YAML saved as FILE. Their Object is not set.
	Steps []Note
	// deletedEarlier says, for each deletion that etcd still remembers, whether it came before that of the namespace.
	deletedEarlier map[kubeobject.Object]bool
	// rank is that of the first object in YAML.
	rank    int
	kubectl kubectl
}

// entry is an object that comes back.
type entry struct {
	id       kubeobject.Object
	stored   objects.Stored
	manifest string
}

type builder struct {
	Request
	store    store
	plan     Plan
	restored []entry
}

// Build plans a request from the values of its Selection. In a namespace, an object that cannot be read is reported
// in Missing and does not hold up the others.
func Build(r Request, selected etcddb.Selected) (Plan, error) {
	b := &builder{Request: r, store: newStore(selected), plan: Plan{kubectl: r.kubectl}}
	found, shadowed, err := r.find(b.store)
	if err != nil {
		return Plan{}, err
	}
	for _, id := range found {
		if err := b.add(id); err != nil && r.IsNamespace() {
			b.plan.Missing = append(b.plan.Missing, Note{Object: id, Text: reason(err)})
		} else if err != nil {
			return Plan{}, b.unreadable(id, err)
		}
	}
	slices.SortStableFunc(b.restored, func(x, y entry) int { return cmp.Compare(x.stored.Rank(), y.stored.Rank()) })
	if len(b.restored) > 0 {
		b.plan.rank = b.restored[0].stored.Rank()
	}
	var manifests []string
	for _, e := range b.restored {
		manifests, b.plan.Objects = append(manifests, e.manifest), append(b.plan.Objects, e.id)
		b.describe(e)
	}
	b.plan.YAML = strings.Join(manifests, "---\n")
	for _, id := range shadowed {
		b.warn(id, msg.M("undelete.warn.shadowed"), r.getCommand(id))
	}
	b.warnOfDefinitions()
	if r.createsNamespace() {
		b.checkNamespace()
		b.warnOfClusterBindings()
	}
	b.addSteps()
	return b.plan, nil
}

func reason(err error) msg.Msg {
	if translated, ok := errors.AsType[msg.Error](err); ok {
		return translated.Msg
	}
	return msg.M("undelete.unreadable", "why", err.Error())
}

// unreadable returns the error for the one object that was requested.
func (b *builder) unreadable(id kubeobject.Object, err error) error {
	var translated msg.Error
	if !errors.As(err, &translated) {
		return fmt.Errorf("reading %s: %w", id, err)
	}
	hint := msg.M("undelete.hint.unreadable")
	if provider, _, encrypted := etcddb.SealedBy(b.store[id]); encrypted && provider != "kms" {
		hint = msg.M("encryption.hint.no-key")
		if b.keyFile != "" {
			hint = msg.M("encryption.hint.wrong-file", "path", b.keyFile)
		}
	}
	return &Error{What: msg.M("undelete.note", "object", id.String(), "text", translated.Msg), Hint: hint}
}

// add decides whether an object comes back. One that was requested by name always does.
func (b *builder) add(id kubeobject.Object) error {
	if b.isUnchosen() && id.Generated() {
		b.plan.Recreated = append(b.plan.Recreated, id)
		return nil
	}
	o, err := objects.Decode(b.store[id])
	switch {
	case err != nil:
		return err
	case !b.isUnchosen():
	case b.isRecreated(id, o):
		b.plan.Recreated = append(b.plan.Recreated, id)
		return nil
	case o.Finished():
		b.plan.Skipped = append(b.plan.Skipped, Note{id, msg.M("undelete.skip.finished"), b.getCommand(id)})
		return nil
	}
	manifest, err := o.Manifest()
	if err != nil {
		return err
	}
	b.restored = append(b.restored, entry{id, o, string(manifest)})
	return nil
}

// isRecreated reports whether a controller creates an object. For Endpoints the Service decides: Kubernetes writes them
// only while it has a selector.
func (b *builder) isRecreated(id kubeobject.Object, o objects.Stored) bool {
	if id.Kind != "Endpoints" {
		return o.MadeAgain()
	}
	service, ok := b.store.lookUp("Service", id.Namespace, id.Name)
	if !ok {
		return o.MadeAgain()
	}
	selector, _, _ := unstructured.NestedStringMap(service.Object, "spec", "selector")
	return len(selector) > 0
}

// checkNamespace reports contents that were deleted before the source could record them.
func (b *builder) checkNamespace() {
	id := kubeobject.Object{Kind: "Namespace", Name: b.Name}
	if b.Live {
		b.warn(id, msg.M("undelete.warn.live"), "")
	}
	if _, present := b.store[id]; !present {
		b.plan.LacksNamespace = true
		b.warn(id, msg.M("undelete.warn.no-namespace"), b.kubectl.format("create", "namespace", b.Name))
	}
	namespace, ok := b.store.lookUp(id.Kind, "", id.Name)
	if !ok || namespace.GetDeletionTimestamp() == nil {
		return
	}
	if !b.Live {
		b.plan.Missing = append(b.plan.Missing, Note{id, msg.M("undelete.missing.terminating"), b.snapshotCommand("list")})
		return
	}
	// Conditions show that a controller manager has emptied the namespace. It had also created these two objects, so
	// if one is absent, compaction has dropped part of the deletion.
	conditions, _, _ := unstructured.NestedSlice(namespace.Object, "status", "conditions")
	_, account := b.store[kubeobject.Object{Kind: "ServiceAccount", Namespace: b.Name, Name: "default"}]
	_, rootCA := b.store[kubeobject.Object{Kind: "ConfigMap", Namespace: b.Name, Name: "kube-root-ca.crt"}]
	if len(conditions) > 0 && (!account || !rootCA) {
		b.plan.Missing = append(b.plan.Missing, Note{id, msg.M("undelete.missing.compacted"), b.formatLastVersionCommand()})
	}
}
