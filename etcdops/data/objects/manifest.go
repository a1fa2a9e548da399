package objects

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"regexp"
	"sync"

	admission "k8s.io/api/admissionregistration/v1"
	apps "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscaling "k8s.io/api/autoscaling/v2"
	batch "k8s.io/api/batch/v1"
	certificates "k8s.io/api/certificates/v1"
	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"
	discovery "k8s.io/api/discovery/v1"
	flowcontrol "k8s.io/api/flowcontrol/v1"
	networking "k8s.io/api/networking/v1"
	node "k8s.io/api/node/v1"
	policy "k8s.io/api/policy/v1"
	rbac "k8s.io/api/rbac/v1"
	resource "k8s.io/api/resource/v1"
	scheduling "k8s.io/api/scheduling/v1"
	storage "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// Stored is an object with everything that is in it.
type Stored struct{ unstructured.Unstructured }

// known are the types that API servers store in a form of their own. What they store as JSON, such as custom
// resources, needs none.
var known = sync.OnceValue(func() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		admission.AddToScheme, apps.AddToScheme, autoscaling.AddToScheme, autoscalingv1.AddToScheme, batch.AddToScheme,
		certificates.AddToScheme, coordination.AddToScheme, core.AddToScheme, discovery.AddToScheme, flowcontrol.AddToScheme,
		networking.AddToScheme, node.AddToScheme, policy.AddToScheme, rbac.AddToScheme, resource.AddToScheme, scheduling.AddToScheme,
		storage.AddToScheme,
	} {
		if err := add(s); err != nil {
			panic(err) // two types of one name: every test would show it
		}
	}
	return s
})

var errOdd = errors.New("the value is not a valid Kubernetes object")

// Decode reads an object as an API server has stored it. One that is encrypted is named with the key that it needs.
func Decode(value []byte) (Stored, error) {
	if provider, key, sealed := etcddb.SealedBy(value); sealed {
		if key == "" {
			return Stored{}, errOdd
		}
		return Stored{}, msg.Error{Msg: msg.M("copies.encrypted", "provider", provider, "key", key)}
	}
	raw, binary := bytes.CutPrefix(value, []byte("k8s\x00"))
	if !binary {
		return decodeUnstructured(value)
	}
	var u runtime.Unknown
	if err := u.Unmarshal(raw); err != nil {
		return Stored{}, fmt.Errorf("%w: %w", errOdd, err)
	}
	o, err := known().New(schema.FromAPIVersionAndKind(u.APIVersion, u.Kind))
	to, can := o.(interface{ Unmarshal(value []byte) error })
	if err != nil || !can {
		return Stored{}, msg.Error{Msg: msg.M("copies.unknown-kind", "kind", u.Kind, "version", u.APIVersion)}
	}
	if err := to.Unmarshal(u.Raw); err != nil {
		return Stored{}, fmt.Errorf("%w: %w", errOdd, err)
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return Stored{}, fmt.Errorf("%w: %w", errOdd, err)
	}
	s := Stored{unstructured.Unstructured{Object: fields}}
	s.SetAPIVersion(u.APIVersion)
	s.SetKind(u.Kind)
	return s, nil
}

// decodeUnstructured reads JSON or CBOR with the API server's own decoders, which keep 64-bit integers exact.
func decodeUnstructured(value []byte) (Stored, error) {
	unmarshal := kjson.Unmarshal
	if bytes.HasPrefix(value, []byte("\xd9\xd9\xf7")) { // the tag of self-described CBOR
		unmarshal = cbor.Unmarshal
	}
	var s Stored
	// The decoder's error is dropped because it can quote a Secret.
	if err := unmarshal(value, &s.Object); err != nil || s.GetKind() == "" {
		return Stored{}, errOdd
	}
	return s, nil
}

// Manifest is the object as YAML for kubectl, after Prepare.
func (s Stored) Manifest() ([]byte, error) {
	prepared, _ := s.Prepare()
	text, err := encodeYAML(prepared.Object)
	if err != nil {
		return nil, fmt.Errorf("writing %s: %w", s.GetName(), err)
	}
	return text, nil
}

// unsafeInYAML matches what JSON leaves unescaped and a YAML parser refuses or takes for a line break.
var unsafeInYAML = regexp.MustCompile(`[\x{7f}-\x{9f}\x{feff}\x{fffe}\x{ffff}]`)

var (
	errNotUTF8 = errors.New("a string in it is not valid UTF-8")
	errNotYAML = errors.New("it cannot be written as YAML without changing it")
)

// encodeYAML returns a document that kubectl's parser reads back as exactly these fields.
func encodeYAML(fields map[string]any) ([]byte, error) {
	// kubectl's parser writes JSON with the options of v1, which would replace invalid bytes.
	want, err := json.Marshal(fields, jsonv1.DefaultOptionsV1(), jsonv1.ReportErrorsWithLegacySemantics(false), jsontext.AllowInvalidUTF8(false))
	if _, isText := errors.AsType[*jsontext.SyntacticError](err); isText {
		return nil, errNotUTF8
	}
	if err != nil {
		return nil, err
	}
	escaped := unsafeInYAML.ReplaceAllFunc(want, func(char []byte) []byte {
		return fmt.Appendf(nil, `\u%04x`, bytes.Runes(char)[0])
	})
	readsBack := func(text []byte) bool {
		got, err := yaml.YAMLToJSON(text)
		return err == nil && bytes.Equal(got, want)
	}
	if text, err := yaml.JSONToYAML(escaped); err == nil && readsBack(text) {
		return text, nil
	}
	// The emitter misquotes a few strings, such as the key "<<". The comment stops kubectl from reading the whole
	// stream as JSON.
	if text := fmt.Appendf(nil, "# flow style\n%s\n", escaped); readsBack(text) {
		return text, nil
	}
	return nil, errNotYAML
}
