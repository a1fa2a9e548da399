// Package encryption reads an API server's EncryptionConfiguration, and decrypts what the API server has stored with it.
//
// A key exists only inside a Config, which cannot be printed or encoded. No error of this package quotes a file's content.
package encryption

import (
	"context"
	"crypto/aes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apiserver/pkg/storage/value"
	kubeaes "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
	"k8s.io/apiserver/pkg/storage/value/encrypt/secretbox"

	"github.com/novatui/novatui/internal/text/textfile"
)

// Provider is a way to store objects, named as in the configuration.
type Provider string

// The providers of Kubernetes.
const (
	Identity  Provider = "identity" // no encryption
	AESCBC    Provider = "aescbc"
	AESGCM    Provider = "aesgcm"
	Secretbox Provider = "secretbox"
	KMS       Provider = "kms"
)

// KeyID is how a stored value names its key. Different keys often have the same one.
type KeyID struct {
	Provider Provider `json:"provider"`
	Name     string   `json:"name,omitempty"`
}

// String returns "key1 (aescbc)".
func (id KeyID) String() string { return fmt.Sprintf("%s (%s)", id.Name, id.Provider) }

// Config is an EncryptionConfiguration. The zero Config is that of an API server without one.
type Config struct {
	// keys has the keys of each resource or wildcard, in the order in which the API server tries them.
	keys map[string][]key
	// sum is the SHA-256 of the file.
	sum string
}

// key is one key of a provider. It is captured by open, so that no format verb reaches it. Identity and KMS have no open.
type key struct {
	KeyID
	open func(etcdKey string, ciphertext []byte) ([]byte, error)
}

// configFile is the part of apiserver.config.k8s.io/v1 that decides what can be read. Kubernetes' own loader also dials
// the KMS plugins, and its errors quote the file.
type configFile struct {
	Kind      string
	Resources []struct {
		Resources []string
		Providers []providerEntry
	}
}

type providerEntry struct {
	AESCBC, AESGCM, Secretbox *struct {
		Keys []struct{ Name, Secret string }
	}
	Identity *struct{}
	KMS      *struct{ Name string }
}

// ErrInvalid is a file with which an API server would not start.
var ErrInvalid = errors.New("not a valid EncryptionConfiguration")

// configKind also begins the kind of Kubernetes before 1.13, which old backups have.
const configKind = "EncryptionConfig"

var yamlLine = regexp.MustCompile(`^yaml:(?: unmarshal errors:\s+| )line (\d+):`)

// Parse reads a configuration in YAML or JSON.
func Parse(text []byte) (Config, error) {
	var file configFile
	if err := yaml.Unmarshal(textfile.Decode(text), &file); err != nil {
		if line := yamlLine.FindStringSubmatch(err.Error()); line != nil { // the rest of the error can quote a key
			return Config{}, fmt.Errorf("%w: a YAML error in line %s", ErrInvalid, line[1])
		}
		return Config{}, fmt.Errorf("%w: it is not YAML", ErrInvalid)
	}
	if !strings.HasPrefix(file.Kind, configKind) || len(file.Resources) == 0 {
		return Config{}, fmt.Errorf("%w: kind or resources is missing", ErrInvalid)
	}
	c := Config{keys: map[string][]key{}, sum: sumText(text)}
	for i, rule := range file.Resources {
		for j, provider := range rule.Providers {
			keys, err := provider.listKeys()
			if err != nil {
				return Config{}, fmt.Errorf("%w: resources[%d].providers[%d]: %w", ErrInvalid, i, j, err)
			}
			for _, resource := range rule.Resources {
				resource = strings.TrimSuffix(resource, ".") // "*." is the core group
				c.keys[resource] = append(c.keys[resource], keys...)
			}
		}
	}
	return c, nil
}

func sumText(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }

func (p providerEntry) listKeys() ([]key, error) {
	provider, entry := AESCBC, p.AESCBC
	switch {
	case p.Identity != nil:
		return []key{{KeyID: KeyID{Provider: Identity}}}, nil
	case p.KMS != nil:
		return []key{{KeyID: KeyID{KMS, p.KMS.Name}}}, nil
	case p.AESGCM != nil:
		provider, entry = AESGCM, p.AESGCM
	case p.Secretbox != nil:
		provider, entry = Secretbox, p.Secretbox
	}
	if entry == nil || len(entry.Keys) == 0 {
		return nil, errors.New("no known provider, or no keys")
	}
	keys := make([]key, len(entry.Keys))
	for i, k := range entry.Keys {
		transformer, err := newTransformer(provider, k.Secret)
		if err != nil {
			return nil, fmt.Errorf("keys[%d]: %w", i, err)
		}
		keys[i] = key{KeyID{provider, k.Name}, func(etcdKey string, ciphertext []byte) ([]byte, error) {
			plaintext, _, err := transformer.TransformFromStorage(context.Background(), ciphertext, value.DefaultContext(etcdKey))
			if err != nil {
				return nil, fmt.Errorf("decrypting with %s: %w", provider, err)
			}
			return plaintext, nil
		}}
	}
	return keys, nil
}

// secretboxKeyBytes is the only length that secretbox takes.
const secretboxKeyBytes = 32

func newTransformer(provider Provider, encoded string) (value.Transformer, error) {
	secret, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, errors.New("the secret is not base64")
	}
	block, err := aes.NewCipher(secret)
	switch {
	case err != nil, provider == Secretbox && len(secret) != secretboxKeyBytes:
		return nil, fmt.Errorf("%s takes no secret of %d bytes", provider, len(secret))
	case provider == Secretbox:
		return secretbox.NewSecretboxTransformer([secretboxKeyBytes]byte(secret)), nil
	case provider == AESCBC:
		return kubeaes.NewCBCTransformer(block), nil
	}
	gcm, err := kubeaes.NewGCMTransformer(block)
	if err != nil {
		return nil, fmt.Errorf("setting up %s: %w", provider, err)
	}
	return gcm, nil
}

// findKeys returns the keys of one ID that the API server tries for a resource, such as "deployments.apps". For "" it
// returns those of every resource.
func (c Config) findKeys(resource string, id KeyID) []key {
	keys := c.chooseRule(resource)
	if resource == "" {
		keys = slices.Concat(keys, c.listKeys())
	}
	return slices.DeleteFunc(slices.Clone(keys), func(k key) bool { return k.Provider != id.Provider || !isNamedBy(k.Name, id.Name) })
}

// listKeys returns the keys of every resource.
func (c Config) listKeys() (all []key) {
	for _, resource := range slices.Sorted(maps.Keys(c.keys)) {
		all = append(all, c.keys[resource]...)
	}
	return all
}

// chooseRule follows transformerFromOverrides in k8s.io/apiserver: the resource, or else its group, or else everything.
func (c Config) chooseRule(resource string) []key {
	_, group, _ := strings.Cut(resource, ".")
	for _, name := range []string{resource, strings.TrimSuffix("*."+group, "."), "*.*"} {
		if keys, ok := c.keys[name]; ok && resource != "" {
			return keys
		}
	}
	return []key{{KeyID: KeyID{Provider: Identity}}}
}
