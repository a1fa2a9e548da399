package inventory

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"sigs.k8s.io/yaml"
)

var updateGolden = flag.Bool("golden-update", false, "write the schema instead of comparing it")

const schemaPath = "../../docs/cluster-file.schema.json"

func generateSchema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	oneOf := func(words []string) *jsonschema.Schema {
		s := &jsonschema.Schema{Type: "string"}
		for _, word := range words {
			s.Enum = append(s.Enum, word)
		}
		return s
	}
	schema, err := jsonschema.For[fileFormat](&jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[environmentWord](): oneOf(environments),
		reflect.TypeFor[platformWord]():    oneOf(platforms),
		reflect.TypeFor[languageWord]():    oneOf(languages),
		reflect.TypeFor[sudoWord]():        oneOf(sudoModes),
		reflect.TypeFor[portNumber]():      {Type: "integer", Minimum: new(1.0), Maximum: new(65535.0)},
		reflect.TypeFor[pathList]():        {Types: []string{"string", "array"}, Items: &jsonschema.Schema{Type: "string"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	schema.Schema, schema.Title = "http://json-schema.org/draft-07/schema#", "novatui cluster file"
	return schema
}

func TestGoldenSchema(t *testing.T) {
	want, err := json.MarshalIndent(generateSchema(t), "", "  ")
	if want = append(want, '\n'); err == nil && *updateGolden {
		err = os.WriteFile(schemaPath, want, 0o644)
	}
	if got, _ := os.ReadFile(schemaPath); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is out of date; run make golden (%v)", schemaPath, err)
	}
}

func TestSchemaAgreesWithParser(t *testing.T) {
	schema, err := generateSchema(t).Resolve(nil)
	manual, readErr := os.ReadFile("../../docs/cluster-file.md")
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	const valid = "cluster: c\nnodes: [{name: m1}]\n"
	files := map[string]bool{
		valid + "ssh: {known_hosts: a}": true, valid + "ssh: {port: 0}": false, valid + "platform: kubeadmin": false,
		valid + "snapshots: [{}]": false, valid + "user: ops": false, "nodes: [{name: m1}]": false, "cluster: c": false,
	}
	for _, example := range fence.FindAllSubmatch(manual, -1) {
		files[string(example[1])] = true
	}
	for text, isValid := range files {
		var document map[string]any
		if err := yaml.Unmarshal([]byte(text), &document); err != nil {
			t.Fatal(err)
		}
		_, _, parseErr := parse([]byte(text), "c.yaml", "/dir", "/dir/c.yaml", "/home/me")
		if schemaErr := schema.Validate(document); (parseErr == nil) != isValid || (schemaErr == nil) != isValid {
			t.Errorf("%s\nparser: %v\nschema: %v", text, parseErr, schemaErr)
		}
	}
}
