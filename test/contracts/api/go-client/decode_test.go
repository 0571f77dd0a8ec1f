package openapi

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"
)

// Decodes each response of cases.json into the type that its operation returns, and checks that nothing is lost.
func TestDecode(t *testing.T) {
	var cases []struct {
		Operation, Release string
		Response           json.RawMessage
	}
	text, err := os.ReadFile("cases.json")
	check(t, err)
	check(t, json.Unmarshal(text, &cases))
	for _, one := range cases {
		t.Run(one.Operation+"/"+one.Release, func(t *testing.T) {
			model := reflect.New(responseType(t, one.Operation)).Interface()
			check(t, json.Unmarshal(one.Response, model))
			encoded, err := json.Marshal(model)
			check(t, err)
			var sent, kept any
			check(t, json.Unmarshal(one.Response, &sent))
			check(t, json.Unmarshal(encoded, &kept))
			if !reflect.DeepEqual(withoutNulls(sent), withoutNulls(kept)) {
				t.Fatalf("%s became %s", one.Response, encoded)
			}
		})
	}
}

// The models leave out a list that is null.
func withoutNulls(value any) any {
	switch parent := value.(type) {
	case []any:
		for _, item := range parent {
			withoutNulls(item)
		}
	case map[string]any:
		for name, field := range parent {
			if withoutNulls(field) == nil {
				delete(parent, name)
			}
		}
	}
	return value
}

func responseType(t *testing.T, operation string) reflect.Type {
	for _, service := range reflect.VisibleFields(reflect.TypeOf(APIClient{})) {
		if method, found := service.Type.MethodByName(operation + "Execute"); found {
			return method.Type.Out(0)
		}
	}
	t.Fatal("the client lacks this operation")
	return nil
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
