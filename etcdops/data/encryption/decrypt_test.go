package encryption

import (
	"bytes"
	"crypto/aes"
	"encoding/base64"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/compression"
	kaes "k8s.io/apiserver/pkg/storage/value/encrypt/aes"

	"github.com/novatui/novatui/test/testkit"
	et "github.com/novatui/novatui/test/testkit/encryptiontest"
)

// TestKeyOfACompressedObjectIsRight writes an object with the transformers of an API server that compresses.
func TestKeyOfACompressedObjectIsRight(t *testing.T) {
	secret, err := base64.StdEncoding.DecodeString(et.Secret("cbc"))
	testkit.Must(t, err)
	block, err := aes.NewCipher(secret)
	testkit.Must(t, err)
	writer := compression.WithCompression(kaes.NewCBCTransformer(block), compression.Rule{Algorithm: compression.AlgorithmDeflate}, schema.GroupResource{})
	object := append([]byte("k8s\x00"), bytes.Repeat([]byte("a"), 4096)...)
	ciphertext, err := writer.TransformToStorage(t.Context(), object, value.DefaultContext(et.SecretKey))
	testkit.Must(t, err)
	stored := Values{et.SecretKey: append([]byte("k8s:enc:aescbc:v1:key1:"), ciphertext...)}
	config := parse(t, et.Config(et.Rule("secrets", et.Provider("aescbc", "key1", "cbc"))))
	if got := config.Decrypt(stored)[et.SecretKey]; len(got) == 0 || len(got) >= len(object) {
		t.Errorf("%d bytes were decrypted", len(got))
	}
}
