package snapshotbrowser

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/recovery/pointintime"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

func (b *Browser) newReplay(f snapshotview.File, progress snapshotview.Progress) pointintime.Request {
	r := pointintime.Request{Session: b.desk.Session, Dirs: b.desk.Dirs, Name: f.Name(), Progress: progress}
	if f.Node == "" {
		r.Local = session.File{Path: f.Path, Scratch: string(b.desk.Dirs)}
	}
	return r
}

// ReadHistory implements snapshotview.Source.
func (b *Browser) ReadHistory(ctx context.Context, f snapshotview.File, progress snapshotview.Progress) (h snapshotview.History, err error) {
	if err := b.lock(ctx); err != nil {
		return h, err
	}
	defer b.unlock()
	store, err := newVersionStore(b.desk.Dirs.Saved(), b.openKeyring())
	if err != nil {
		return h, err
	}
	r := b.newReplay(f, progress)
	r.OnVersion, r.Report = store.add, func(note msg.Msg) { h.Notes = append(h.Notes, snapshotview.Note{Text: note}) }
	state, err := pointintime.Open(ctx, r)
	if err == nil {
		state.Close()
		err = store.writeErr
	}
	if err != nil {
		store.Close()
		return h, err
	}
	store.keys.Backup, store.show = state.Base, b.showObject
	h.Revision, h.Complete, h.Values = state.Revision, state.Complete, store
	h.Changes, h.Versions = listChanges(store.compareEnds()), map[kubeobject.Object][]snapshotview.Version{}
	for _, change := range h.List {
		h.Versions[change.Object] = store.listVersions(change.Object, state.BaseRevision, state.Revision)
	}
	return h, nil
}

// WriteVersion implements snapshotview.Source.
func (b *Browser) WriteVersion(ctx context.Context, f snapshotview.File, id kubeobject.Object, until int64, progress snapshotview.Progress) (snapshotview.Export, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Export{}, err
	}
	defer b.unlock()
	r := b.newReplay(f, progress)
	r.Until.Revision = until
	state, err := pointintime.Open(ctx, r)
	if err != nil {
		return snapshotview.Export{}, err
	}
	defer state.Close()
	keys := b.openKeyring()
	keys.Backup = state.Base
	request := undelete.Request{Source: f.Name(), Until: until, Flags: b.listFlags(), Kind: id.Kind, Namespace: id.Namespace, Name: id.Name}
	plan, err := undelete.Load(ctx, keys, state.File, request)
	if ctx.Err() != nil {
		return snapshotview.Export{}, fmt.Errorf("writing a version: %w", ctx.Err())
	}
	return b.savePlan(ctx, undelete.Result{Request: request, Plan: plan, Err: err}), nil
}

// versionStore implements snapshotview.VersionReader. The values may be as large as the WALs, so they are in a file. That
// has no name, so not even a killed process leaves Secrets behind.
type versionStore struct {
	file     *os.File
	size     int64
	writeErr error
	keys     *keyring.Keyring
	objects  map[kubeobject.Object]*storedObject
	show     func(id kubeobject.Object, value []byte, reveal bool) (snapshotview.Manifest, error)
}

type storedObject struct {
	key        string
	inSnapshot bool
	versions   []storedVersion // oldest first
}

type storedVersion struct {
	snapshotview.Version
	offset int64
	length int
}

func newVersionStore(dir string, keys *keyring.Keyring) (*versionStore, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("keeping the versions: %w", err)
	}
	file, err := os.CreateTemp(dir, ".versions-")
	if err == nil {
		err = os.Remove(file.Name())
	}
	if err != nil {
		return nil, fmt.Errorf("keeping the versions: %w", err)
	}
	return &versionStore{file: file, keys: keys, show: formatObject, objects: map[kubeobject.Object]*storedObject{}}, nil
}

func (s *versionStore) Close() { _ = s.file.Close() }

func (s *versionStore) add(v replay.Version) {
	o := s.objects[v.Object]
	if o == nil {
		o = &storedObject{key: v.Key, inSnapshot: v.Event == replay.Original}
		s.objects[v.Object] = o
	}
	shown := snapshotview.Version{Event: snapshotview.Event(v.Event), Revision: v.Revision, Time: v.Time}
	o.versions = append(o.versions[max(0, len(o.versions)-snapshotview.MaxVersions+1):], storedVersion{shown, s.size, len(v.Value)})
	if _, err := s.file.WriteAt(v.Value, s.size); err != nil {
		s.writeErr = fmt.Errorf("keeping the versions: %w", err)
	}
	s.size += int64(len(v.Value))
}

// compareEnds sorts the objects by their first and last version.
func (s *versionStore) compareEnds() (d objects.Difference) {
	for _, id := range slices.SortedFunc(maps.Keys(s.objects), kubeobject.Compare) {
		switch o := s.objects[id]; {
		case o.versions[len(o.versions)-1].Event == snapshotview.EventDeleted:
			d.Removed = append(d.Removed, id)
		case o.inSnapshot:
			d.Changed = append(d.Changed, id)
		default:
			d.Added = append(d.Added, id)
		}
	}
	return d
}

// listVersions returns the versions of an object, newest first. The replay led from revision first to last.
func (s *versionStore) listVersions(id kubeobject.Object, first, last int64) (versions []snapshotview.Version) {
	for _, stored := range slices.Backward(s.objects[id].versions) {
		v := stored.Version
		if v.Until = max(first, v.Revision); id.Kind == "Namespace" { // It comes with its contents, which should be the latest.
			v.Until = last
		}
		versions, last = append(versions, v), v.Revision-1
	}
	return versions
}

func (s *versionStore) ReadVersion(ctx context.Context, id kubeobject.Object, v snapshotview.Version, reveal bool) (snapshotview.Manifest, error) {
	o := s.objects[id]
	stored := o.versions[slices.IndexFunc(o.versions, func(stored storedVersion) bool { return stored.Revision == v.Revision })]
	values := map[string][]byte{o.key: make([]byte, stored.length)}
	if _, err := s.file.ReadAt(values[o.key], stored.offset); err != nil {
		return snapshotview.Manifest{}, fmt.Errorf("reading a version: %w", err)
	}
	if err := s.keys.Decrypt(ctx, values); err != nil {
		return snapshotview.Manifest{}, err
	}
	return s.show(id, values[o.key], reveal)
}
