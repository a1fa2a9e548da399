//go:build e2e && linux

package hosts

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// encryptionKey is one way to store secrets. Storing them in the clear counts as one, as with the vendor.
type encryptionKey struct {
	Number int    `json:"number"`
	Mode   string `json:"mode"`
	Secret []byte `json:"secret"`
}

const inTheClear = "identity"

var encryptedResources = []string{"configmaps", "secrets"}

// encryptionConfig has a provider for each key, and always reads what is in the clear.
func encryptionConfig(keys []encryptionKey) object {
	if !slices.ContainsFunc(keys, func(k encryptionKey) bool { return k.Mode == inTheClear }) {
		keys = append(slices.Clone(keys), encryptionKey{Mode: inTheClear})
	}
	var providers, resources []object
	for _, k := range keys {
		settings := object{}
		if k.Mode != inTheClear {
			settings["keys"] = []object{{"name": strconv.Itoa(k.Number), "secret": k.Secret}}
		}
		providers = append(providers, object{k.Mode: settings})
	}
	for _, name := range encryptedResources {
		resources = append(resources, object{"resources": []string{name}, "providers": providers})
	}
	return object{"kind": "EncryptionConfiguration", "apiVersion": "apiserver.config.k8s.io/v1", "resources": resources}
}

// observeEncryption takes a new key through its stages: all servers read it, all write it, and
// everything is written again. Only the key before it is kept.
func (r *rollout) observeEncryption(ctx context.Context) error {
	var config operatorObject
	if err := r.get(ctx, collection(configGroup, "APIServer")+"/cluster", &config); err != nil {
		return err
	}
	s, mode, rotate := &r.Status, cmp.Or(config.Spec.Encryption.Type, inTheClear), int(r.rotate.Load())
	if !slices.Contains([]string{inTheClear, "aescbc", "aesgcm"}, mode) {
		return fmt.Errorf("there is no encryption %q", mode)
	}
	writes, other := encryptionKey{Mode: inTheClear}, encryptionKey{}
	if len(s.Inputs.Keys) > 0 {
		writes, other = s.Inputs.Keys[0], s.Inputs.Keys[1]
	}
	r.wanted.Keys, r.atOnce = s.Inputs.Keys, rotate > 0
	unused, unmigrated, outdated := other.Number > writes.Number, s.Migrated != writes.Number, writes.Mode != mode || writes.Number < rotate
	switch {
	case !s.atLatest():
	case unused:
		r.wanted.Keys = []encryptionKey{other, writes}
	case unmigrated:
		if err := r.migrate(ctx); err != nil {
			return fmt.Errorf("writing secrets anew: %w", err)
		}
		s.Migrated = writes.Number
	case outdated:
		key := encryptionKey{Number: writes.Number + 1, Mode: mode, Secret: make([]byte, 32)}
		_, _ = rand.Read(key.Secret) // It never fails.
		r.wanted.Keys = []encryptionKey{writes, key}
		if r.atOnce { // No server is left that could not read it.
			slices.Reverse(r.wanted.Keys)
		}
	}
	return r.reportEncryption(ctx, mode, unused || unmigrated || outdated)
}

func (r *rollout) reportEncryption(ctx context.Context, mode string, busy bool) error {
	reason := "Encryption"
	if mode == inTheClear {
		reason = "Decryption"
	}
	switch {
	case busy:
		reason, r.left = reason+"InProgress", fmt.Errorf("%w keys for %s", errRolling, mode)
	case len(r.wanted.Keys) == 0:
		reason = "EncryptionDisabled"
	default:
		reason += "Completed"
	}
	c := newCondition("Encrypted", reason == "EncryptionCompleted", reason, "")
	r.Status.Conditions = append(r.Status.Conditions, c)
	return errors.Join(r.setConditions(ctx, operatorPath("OpenShiftAPIServer"), c), r.setConditions(ctx, operatorPath("Authentication"), c))
}

// migrate changes nothing in any object: a server stores one anew that it has read with an older key.
func (r *rollout) migrate(ctx context.Context) error {
	for _, resource := range encryptedResources {
		var list meta.PartialObjectMetadataList
		if err := r.get(ctx, "/api/v1/"+resource, &list); err != nil {
			return err
		}
		for _, item := range list.Items {
			var whole object
			path := "/api/v1/namespaces/" + item.Namespace + "/" + resource + "/" + item.Name
			if err := r.get(ctx, path, &whole); err != nil {
				return err
			}
			if err := r.ask(ctx, http.MethodPut, path, whole, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// RotateKeys lets a week pass on an encrypted OpenShift: a new key writes, and only the one before
// it is kept, so after two calls the key of an earlier backup is gone. To be quick it restarts all
// API servers at once.
func (s *OpenShift) RotateKeys(ctx context.Context) error {
	if err := s.RolledOut(ctx); err != nil {
		return err
	}
	o := s.running.Load()
	var now operatorObject
	if err := o.get(ctx, operatorPath(apiOperand.kind), &now); err != nil {
		return err
	}
	keys := now.Status.Inputs.Keys
	if len(keys) == 0 || keys[0].Mode == inTheClear {
		return errors.New("there is no key to rotate: encryption is off")
	}
	o.rotate.Store(int64(keys[0].Number + 1))
	defer o.rotate.Store(0)
	return s.RolledOut(ctx)
}
