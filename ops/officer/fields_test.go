package officer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Promise: every small number in a body is a code with words, and a code appears wherever codes do.
// The test finds the fields by their Go type, so that one without a row cannot hide.
func TestEveryCodedFieldAppearsEverywhere(t *testing.T) {
	seen := 0
	for i := range form.Forms {
		f := &form.Forms[i]
		types := []reflect.Type{reflect.TypeOf(f.Kind.Rules().Body()).Elem()}
		if form.FactsField(f.Kind.Rules().Body()).IsValid() {
			types = append(types, reflect.TypeFor[hotline.Facts]())
		}
		for depth, owner := range types {
			for field := range owner.Fields() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				if field.Type != reflect.TypeFor[uint8]() && field.Type != reflect.TypeFor[[]uint16]() ||
					name == "choice" { // the words of a choice are those of its question
					continue
				}
				seen++
				t.Run(f.Kind.String()+"/"+name, func(t *testing.T) { checkCodedField(t, f, name, depth > 0) })
			}
		}
	}
	if seen == 0 {
		t.Error("no coded field was found")
	}
}

func checkCodedField(t *testing.T, f *form.Form, name string, inFacts bool) {
	row := schema.ByName(name)
	if row.Codes == nil {
		t.Fatal("schema.Table has no row with its codes")
	}
	word := row.Codes[len(row.Codes)-1]
	if !slices.ContainsFunc(f.Fields(), func(x form.Field) bool { return x.Name == row.Flag && strings.Contains(x.Help, word) }) {
		t.Errorf("no flag --%s names %q", row.Flag, word)
	}
	s, _ := guided(t, "O1", f.Kind, nil)
	s.Convention().Suite = max(hotline.Suite3, row.Suite)
	question := func(subject hotline.Body) (q guide.Question) {
		g := &guide.Guide{Form: f, Message: compose.NewMessage(f)}
		s.Composer().guide(history.Material{}).BuildQuestions(g, subject, nil)
		if i := slices.IndexFunc(g.Questions, func(q guide.Question) bool { return q.Name == row.Flag }); i >= 0 {
			q = g.Questions[i]
		}
		return q
	}
	if q := question(nil); !slices.Equal(offeredWords(q), row.Codes) {
		t.Errorf("the form offers %q", offeredWords(q))
	}

	given := form.Answers{}
	for _, x := range f.Fields() {
		given[x.Name] = []string{sampleOf(f, x)}
	}
	given["language"], given["attached"], given["record"] = nil, nil, nil
	given["until"] = []string{"2026-03-02T12:00:00Z"}
	given["option"], given[row.Flag] = []string{"Yes", "No"}, []string{word}
	body, err := form.BodyFromAnswers(f, given, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := body.Validate(); err != nil {
		t.Fatal(err)
	}
	object, values := words.BodyJSONValue(body).(map[string]any), schema.Values(body)
	if inFacts {
		object = object["facts"].(map[string]any)
		values = schema.Values(reflect.Indirect(form.FactsField(body)).Addr().Interface())
	}
	v := values[slices.IndexFunc(values, func(v schema.Value) bool { return v.Field == row })]

	want := word
	if v.Numeric {
		want = fmt.Sprint(len(row.Codes))
	}
	if got := strings.Trim(fmt.Sprint(object[name]), "[]"); got != want {
		t.Errorf("JSON has %s, want %s", got, want)
	}
	text, _ := json.Marshal(words.BodyJSONValue(body))
	if again, err := form.BodyFromAnswers(f, form.Answers{"body": {string(text)}}, nil); err != nil || !reflect.DeepEqual(again, body) {
		t.Errorf("--body reads %s as %+v: %v", text, again, err)
	}
	if history.IncidentFactsOf(body) != nil && !v.Numeric {
		st := &hotline.Statement{Header: hotline.Header{Kind: f.Kind, From: "XA", Issued: hotlinetest.Epoch,
			Status: hotline.Actual, TLP: hotline.TLPAmber}}
		for format, label := range map[string]string{indicators.STIX: `"%s:%s"`, indicators.MISP: `"hotline:%s=\"%s\""`} {
			out, err := indicators.Write(format, history.ReportOf(st, body))
			if label = fmt.Sprintf(label, row.Flag, word); err != nil || !bytes.Contains(out, []byte(label)) {
				t.Errorf("%s lacks %s: %v", format, label, err)
			}
		}
	}
	usual := []string{word}
	if word == "ended" && (f.Kind == hotline.KindSupplement || f.Kind == hotline.KindFinal) { // only a person says so
		usual = nil
	}
	if q := question(body); inFacts && !slices.Equal(q.Usual, usual) {
		t.Errorf("a follow-up proposes %q, want %q", q.Usual, usual)
	}
	if row.Suite != 0 && (&hotline.Convention{Suite: row.Suite - 1}).CheckBody(&hotline.Header{Kind: f.Kind}, body) == nil {
		t.Errorf("suite %d accepts the field", row.Suite-1)
	}

	if v.Many() {
		v.Value.Index(0).SetUint(uint64(len(row.Codes) + 1))
	} else {
		v.Value.SetUint(uint64(len(row.Codes) + 1))
	}
	if err := body.Validate(); hotline.CodeOf(err) != hotline.CodeMalformed {
		t.Errorf("Validate accepts an unknown code: call checkCodes there (%v)", err)
	}
}

// TestPlainNamesWhatIsCoded: --json output can be read without this program: ids are digits, codes
// are words.
func TestPlainNamesWhatIsCoded(t *testing.T) {
	party := hotlinetest.NewParty("XA", "plain")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), party, hotlinetest.NewParty("XB", "plain"))
	st := party.Detection(hotlinetest.Epoch + 1)
	got := words.JSONValue(st.Header).(map[string]any)
	for name, want := range map[string]any{"kind": "detection", "status": "ACTUAL", "precedence": "IMMEDIATE",
		"tlp": "TLP:AMBER", "from": "XA",
		"issued": hotlinetest.Epoch + 1, "convention": party.Convention.ID.String()} {
		if got[name] != want {
			t.Errorf("%s: %v, want %v", name, got[name], want)
		}
	}
	authors, ok := got["authors"].([]any)
	if !ok || len(authors) != 1 || authors[0] != party.Officer("O1").Public().ID().String() {
		t.Errorf("authors: %v", got["authors"])
	}
	if b := words.JSONValue([]byte{1, 0xab}); b != "01ab" {
		t.Errorf("bytes: %v", b)
	}
	facts := hotlinetest.Facts()
	facts.Sectors = []uint16{1, 5}
	body := words.BodyJSONValue(&hotline.Alert{Facts: facts}).(map[string]any)["facts"].(map[string]any)
	if body["category"] != "critical-infrastructure" || strings.Join(body["sectors"].([]string), " ") != "health energy" {
		t.Errorf("facts: %v", body)
	}
}
