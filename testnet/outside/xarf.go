package outside

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// The schema of XARF 4 is not part of this repository: it lies beside it, in ../shared/data/xarf.

// published is the base URL by which the files of the XARF schema refer to each other.
const published = "https://xarf.org/schemas/v4/"

// ValidateXARF fails t unless jsonLines holds one or more valid reports, one on each line, and
// returns them. Without the schema it skips t, or fails it if HOTLINE_SHARED_REQUIRED is set.
func ValidateXARF(t testing.TB, jsonLines []byte) (reports []map[string]any) {
	t.Helper()
	schema, err := load()
	if os.IsNotExist(err) && os.Getenv("HOTLINE_SHARED_REQUIRED") == "" {
		t.Skipf("the schema of XARF is missing: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(jsonLines) {
		var report map[string]any
		if err := json.Unmarshal(line, &report); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if err := schema.Validate(report); err != nil {
			t.Errorf("%v\n%s", err, line)
		}
		reports = append(reports, report)
	}
	if reports == nil {
		t.Fatal("there is no XARF report")
	}
	return reports
}

// load compiles the schema from local files. It never uses the network.
var load = sync.OnceValues(func() (*jsonschema.Schema, error) {
	root, err := moduleRoot()
	if err != nil {
		return nil, err
	}
	dir := root + "/../shared/data/xarf/schemas/v4"
	if _, err := os.Stat(dir); err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	c.AssertContent()
	c.UseLoader(localFiles(dir))
	return c.Compile(published + "xarf-v4-master.json")
})

// moduleRoot returns the directory of go.mod. It starts from the test's working directory, because
// -trimpath hides the paths of source files.
func moduleRoot() (string, error) {
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.Join(errors.New("the working directory is outside the module"), err)
}

// localFiles loads the schema's files from a local directory instead of their published URLs.
type localFiles string

func (dir localFiles) Load(url string) (any, error) {
	data, err := os.ReadFile(filepath.Join(string(dir), strings.TrimPrefix(url, published)))
	if err != nil {
		return nil, err
	}
	return jsonschema.UnmarshalJSON(bytes.NewReader(data))
}
