package officer

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
)

// sampleOf returns an answer that a field accepts.
func sampleOf(f *form.Form, x form.Field) string {
	samples := map[string]string{"to": "XB", "notify": "XB", "concerned": "XC", "answer": "yes",
		"observation": "203.0.113.60", "target": "203.0.113.60",
		"attacker": "198.51.100.1", "victim": "203.0.113.60", "bystander": "192.0.2.53",
		"adviser": "XE", "withhold": "text",
		"status": "TEST", "precedence": "FLASH", "tlp": "TLP:RED", "seat": "technical",
		"request": "stop", "pass-on": "yes", "replace-observations": "no", "tell": "no", "traffic": "ended",
		"outcome": "", "verdict": "notifiable", "network": "198.51.100.0/24", "share": "2/3", "choice": "2", "attached": "forms_test.go"}
	switch {
	case samples[x.Name] != "", x.Name == "outcome":
		return samples[x.Name]
	case strings.HasPrefix(x.Name, form.OutcomePrefix):
		return "done"
	case x.Body && schema.ByFlag(x.Name).Codes != nil:
		return strings.ToUpper(schema.ByFlag(x.Name).Codes[0])
	case strings.Contains(x.Help, "T12:00:00Z"), x.Name == "until", x.Name == "wanted", x.Name == "proposed":
		return "2026-03-01T12:00:00Z"
	case x.Name == "reason":
		return form.ReasonChoices(f.Kind)[0]
	case x.Name == "disposition":
		return form.DispositionChoices(f.Kind.Rules())[0]
	}
	return "words"
}

// unasked lists the struct fields of a body that have no form field of their own, and the file,
// which form.Parse reads.
var unasked = []string{"Traffic", "PassOn", "Typed", "Salt", "Rows", "Hit", "Excerpts", "File"}

// Promise: a form can set every field of its kind's body, and names each answer once, with a hint.
func TestFormsFillTheWholeBody(t *testing.T) {
	for i := range form.Forms {
		f := &form.Forms[i]
		given := form.Answers{}
		for _, x := range f.Fields() {
			if x.Help == "" || given[x.Name] != nil {
				t.Errorf("%s: answer %q stands twice, or has no hint", f.Kind, x.Name)
			}
			given[x.Name] = []string{sampleOf(f, x)}
		}
		if err := f.Check("", given); err != nil {
			t.Errorf("%s: %v", f.Kind, err)
			continue
		}
		body, err := form.BodyFromAnswers(f, given, nil)
		if err != nil {
			t.Errorf("%s: %v", f.Kind, err)
			continue
		}
		v := reflect.ValueOf(body).Elem()
		for i := range v.NumField() {
			if field := v.Type().Field(i); v.Field(i).IsZero() && !slices.Contains(unasked, field.Name) {
				t.Errorf("%s: no answer sets %s", f.Kind, field.Name)
			}
		}
	}
}

// Promise: the package serves every front end alike: it reads no terminal or environment, knows no
// command line, and prints only to a given writer.
func TestPackageKnowsNoTerminal(t *testing.T) {
	var files []string
	for _, pattern := range []string{"*.go", "*/*.go"} {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatal(pattern, err)
		}
		files = append(files, found...)
	}
	banned := regexp.MustCompile(`os\.(Std|Getenv|Exit|Args)|fmt\.Print|time\.Now|x/term|spf13`)
	for _, name := range files {
		if filepath.Dir(name) == "console" { // a server, with clocks of its own
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range banned.FindAll(text, -1) {
			// The clock is the default of Options.Now, and ends an agent's sitting.
			clock := (name == "session.go" || filepath.Base(name) == "agent.go") && string(m) == "time.Now"
			if !clock && !strings.HasSuffix(name, "_test.go") {
				t.Errorf("%s uses %s", name, m)
			}
		}
	}
}
