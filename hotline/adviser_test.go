package hotline_test

import (
	"bytes"
	"encoding/hex"
	"reflect"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/seal"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// under3 returns a copy of p whose statements commit to their parts.
func under3(p *hotlinetest.Party) *hotlinetest.Party {
	q, c := *p, *p.Convention
	c.Suite, q.Convention = Suite3, &c
	return &q
}

// wholeExcerpt returns the excerpt of a statement of XA, after a change to its header.
func (w *world) wholeExcerpt(k Kind, change func(*Header)) *Excerpt {
	h := w.suite3Header(k)
	if change != nil {
		change(&h)
	}
	st := under3(w.a).Make(h, suite3Body(w, k), w.signers(k)...)
	blind, body, err := st.OpenSealed(w.a.Sealing)
	if err != nil {
		panic(err)
	}
	return &Excerpt{Statement: st.Raw, Blind: blind[:], Body: body}
}

func kindsWithParts() []*Rules {
	return slices.DeleteFunc(Kinds(), func(r *Rules) bool { return r.Parts == Never })
}

// texts returns every string in a decoded CBOR value.
func texts(v any) (list []string) {
	switch v := v.(type) {
	case string:
		return []string{v}
	case []any:
		for _, item := range v {
			list = append(list, texts(item)...)
		}
	case map[any]any:
		for _, item := range v {
			list = append(list, texts(item)...)
		}
	}
	return list
}

// Promise: the facts of every kind hold no words, the observations hold every address, and an
// excerpt holds neither the blind nor a withheld part.
func TestExcerptsWithholdTheirParts(t *testing.T) {
	w := newWorld()
	for _, r := range kindsWithParts() {
		whole := w.wholeExcerpt(r.Kind, nil)
		worded := must(whole.Without(PartObservations))
		bare := must(worded.Without(PartText))
		var facts any
		if err := cbor.Unmarshal(bare.Parts[0].Content, &facts); err != nil {
			t.Fatal(err)
		}
		if i := slices.IndexFunc(texts(facts), func(s string) bool { return !Party(s).Valid() }); i >= 0 {
			t.Errorf("the facts of %s hold words: %q", r.Name, texts(facts))
		}
		if a := worded.Address(); a != "" {
			t.Errorf("%s without observations shows %s", r.Name, a)
		}
		if got := bare.Withheld(); !slices.Equal(got, []BodyPart{PartObservations, PartText}) {
			t.Errorf("%s withholds %v", r.Name, got)
		}
		for _, e := range []*Excerpt{worded, bare, must(whole.Without(PartText))} {
			_, b, err := e.Open()
			if err != nil || bytes.Contains(MustMarshal(e), whole.Blind) {
				t.Fatalf("%s without %v: %v, or it holds the blind", r.Name, e.Withheld(), err)
			}
			if text := reflect.ValueOf(b).Elem().FieldByName("Text"); text.IsValid() && text.String() == "-" {
				t.Errorf("%s shows the placeholder", r.Name)
			}
		}
	}
}

// Promise: a statement without commitments to parts is never shown with a part that was to be
// withheld.
func TestWholeBodyIsNotWithheldInPart(t *testing.T) {
	w := newWorld()
	st := w.statement(t, KindAlert, true)
	blind, body, _ := st.OpenSealed(w.a.Sealing)
	_, err := (&Excerpt{Statement: st.Raw, Blind: blind[:], Body: body}).Without(PartObservations)
	wantCode(t, "alert of suite 2", err, CodeHeader)
	_, err = w.wholeExcerpt(KindAdmission, nil).Without(PartText)
	wantCode(t, "admission without its text", err, CodeHeader)
	_, err = w.wholeExcerpt(KindText, nil).Without(PartText)
	wantCode(t, "text without its text", err, CodeHeader)
	_, err = w.wholeExcerpt(KindText, nil).Without(PartObservations)
	wantCode(t, "text without observations", err, "")
}

// Promise: an admission is shown under "without observations" only if it passes none on, and an
// address in a text that it passes on is found.
func TestAdmissionIsShownIfItHoldsNothingWithheld(t *testing.T) {
	w := newWorld()
	excerptOf := func(k Kind, b Body) *Excerpt {
		st := under3(w.a).Make(w.suite3Header(k), b, w.signers(k)...)
		blind, body, err := st.OpenSealed(w.a.Sealing)
		if err != nil {
			t.Fatal(err)
		}
		return &Excerpt{Statement: st.Raw, Blind: blind[:], Body: body}
	}
	admit := func(e *Excerpt) *Excerpt {
		return excerptOf(KindAdmission, &Admission{Adviser: "XB", Text: "In time?", Excerpts: []Excerpt{*e}})
	}
	alert := w.wholeExcerpt(KindAlert, nil)
	_, err := admit(must(alert.Without(PartObservations))).Without(PartObservations)
	wantCode(t, "observations withheld already", err, "")
	_, err = admit(alert).Without(PartObservations)
	wantCode(t, "a whole alert", err, CodeHeader)
	_, err = admit(must(alert.Without(PartText))).Without(PartObservations)
	wantCode(t, "an alert without its text", err, CodeHeader)
	if got := admit(excerptOf(KindText, &Note{Text: "See 192.0.2.7 now"})).Address(); got != "192.0.2.7" {
		t.Errorf("the address in an excerpt: %q", got)
	}
}

// Promise: an address is found as people write it, and times and ordinary sentences are none.
func TestFindAddress(t *testing.T) {
	for text, want := range map[string]string{
		"from 203.0.113.60:443.": "203.0.113.60", "203[.]0[.]113(dot)60": "203.0.113.60",
		"目标203.0.113.60被攻击": "203.0.113.60", "at [2001:db8::7]:443": "2001:db8::7", "2001:db8::7: down": "2001:db8::7",
		"2001[:]db8[:][:]/32": "2001:db8::", "hxxps://clinic.example[.]org/a": "clinic.example.org",
		"CLINIC.EXAMPLE": "CLINIC.EXAMPLE", "Stopped at 03:31:07.250, i.e. in time.We use 2.4.1.": "",
		"на больница.рф идёт": "больница.рф", "БОЛЬНИЦА[.]РФ": "БОЛЬНИЦА.РФ", "à santé.fr": "santé.fr",
		"مستشفى.مصر": "مستشفى.مصر", "医院.中国": "医院.中国", "من ٢٠٣.٠.١١٣.٦٠": "203.0.113.60",
		"۲۰۳٫۰٫۱۱۳٫۶۰": "203.0.113.60", "２０３．０．１１３．６０": "203.0.113.60", "203.\u200f0.113.60": "203.0.113.60",
		"已停止。我们在调查．1.请稍候": "", "В т.ч. в г.Москве, и т.д.": "",
	} {
		if got := FindIPOrHostName(MustMarshal(&Words{Text: text})); got != want {
			t.Errorf("%q: found %q, want %q", text, got, want)
		}
	}
}

func judgeExcerpt(raw []byte) error {
	var e Excerpt
	if err := Unmarshal(raw, &e, 4*MaxStatement); err != nil {
		return err
	}
	_, _, err := e.Open()
	return err
}

func adviserVectors(t *testing.T, w *world, statements *vectorFile) map[string]*vectorFile {
	return map[string]*vectorFile{
		"excerpts": {About: "Excerpts of statements of XA (SPEC §6.18).", Form: "excerpt", Vectors: excerptVectors(w)},
		"statements-parts": {About: "Commitments to parts, and admissions (SPEC §6.18, §4.44).", Form: "statement",
			Keys: statements.Keys, Context: statements.Context,
			Vectors: append(partVectors(t, w), admissionVectors(t, w)...)},
		"conventions-adviser": {About: "Conventions with an adviser (SPEC §5.1 rule 15).", Form: "convention",
			Vectors: adviserConventions(w)},
	}
}

func excerptVectors(w *world) (list []vector) {
	add := func(name string, e Excerpt, code Code) {
		v := bad(name, MustMarshal(&e), code)
		if code != "" {
			v.Of = "alert"
		}
		list = append(list, v)
	}
	for _, r := range kindsWithParts() {
		add(r.Name, *must(w.wholeExcerpt(r.Kind, nil).Without(PartObservations, PartText)), "")
	}
	whole := w.wholeExcerpt(KindAlert, nil)
	e, seen := *must(whole.Without(PartObservations)), *must(whole.Without(PartText))
	facts, text := e.Parts[0], e.Parts[1]
	with := func(parts ...ShownPart) Excerpt { return Excerpt{Statement: e.Statement, Parts: parts} }
	add("alert: whole", *whole, "")
	add("alert: with text", e, "")
	add("alert: with observations", seen, "")
	add("alert: nothing", with(), CodeMalformed)
	add("alert: text alone", with(text), CodeMalformed)
	add("alert: facts twice", with(facts, facts), CodeMalformed)
	add("alert: three parts", with(facts, seen.Parts[1], text), CodeMalformed)
	add("alert: parts and the blind", Excerpt{Statement: e.Statement, Blind: whole.Blind, Parts: e.Parts}, CodeMalformed)
	add("alert: another text", with(facts, ShownPart{Part: PartText, Salt: text.Salt, Content: []byte{0xa0}}),
		CodeBadSignature)
	add("alert: text as observations", with(facts, ShownPart{Part: PartObservations, Salt: text.Salt,
		Content: text.Content}), CodeBadSignature)
	// The sender itself commits to these facts.
	for _, c := range []struct {
		name    string
		content []byte
	}{{"text among the facts", whole.Body}, {"facts without codes", []byte{0xa0}}} {
		st := must(Parse(whole.Statement))
		facts.Content = c.content
		st.Header.Parts[0] = seal.Commitment([32]byte(facts.Salt), c.content)
		add("alert: "+c.name, Excerpt{Statement: must(Sign(st.Header, st.Payload, w.signers(KindAlert)...)),
			Parts: []ShownPart{facts}}, CodeMalformed)
	}
	return list
}

func partVectors(t *testing.T, w *world) (list []vector) {
	for _, r := range kindsWithParts() {
		list = append(list, opened(t, w, r.Name, must(Parse(w.wholeExcerpt(r.Kind, nil).Statement))))
	}
	list = append(list, mutate(list, []mutation{
		{"alert", "two parts", to(30), repeated(2, make([]byte, 32)), CodeMalformed},
		{"alert", "a short commitment", to(30, 0), make([]byte, 31), CodeMalformed},
	}, inHeader)...)
	st := must(Parse(w.wholeExcerpt(KindAlert, nil).Statement))
	st.Header.Parts[2] = someID("another text")
	v := opened(t, w, "alert: commits to another text", must(Parse(must(Sign(st.Header, st.Payload, w.signers(KindAlert)...)))))
	v.Code, v.Of = CodeReference, "alert"
	return append(list, v)
}

// admissionVectors are admissions of the adviser XC, of which XB is told.
func admissionVectors(t *testing.T, w *world) (list []vector) {
	alert := func(change func(*Header)) *Excerpt {
		return must(w.wholeExcerpt(KindAlert, change).Without(PartObservations))
	}
	ofXB := func(label TLP) *Excerpt {
		return alert(func(h *Header) { h.From, h.To, h.TLP = "XB", []Party{"XA"}, label })
	}
	forged := alert(nil)
	forged.Parts[1].Content = []byte{0xa0}
	for _, c := range []struct {
		name    string
		code    Code
		label   TLP
		adviser Party
		excerpt *Excerpt
	}{
		{"", "", TLPAmber, "XC", alert(nil)},
		{": a whole text", "", TLPAmber, "XC", w.wholeExcerpt(KindText, nil)},
		{": own words of label RED", "", TLPRed, "XC", alert(func(h *Header) { h.TLP = TLPRed })},
		{": words of XB", "", TLPAmber, "XC", ofXB(TLPAmber)},
		{": words of XB of label AMBER+STRICT", CodeWrongAddressee, TLPRed, "XC", ofXB(TLPAmberStrict)},
		{": a wider label", CodeWrongAddressee, TLPGreen, "XC", alert(nil)},
		{": the adviser is no addressee", CodeWrongAddressee, TLPAmber, "XD", alert(nil)},
		{": XB is no reader", CodeWrongAddressee, TLPAmber, "XC", w.wholeExcerpt(KindAssessment, func(h *Header) {
			h.Verdict, h.Notify = BelowThreshold, nil
		})},
		{": another case", CodeReference, TLPAmber, "XC", alert(func(h *Header) {
			h.Case = &CaseID{Party: "XA", ID: someID("another")}
		})},
		{": another status", CodeReference, TLPAmber, "XC", alert(func(h *Header) { h.Status = Exercise })},
		{": an admission", CodeReference, TLPAmber, "XC", w.wholeExcerpt(KindAdmission, nil)},
		{": a changed part", CodeBadSignature, TLPAmber, "XC", forged},
	} {
		h := w.header(KindAdmission, true)
		h.TLP = c.label
		b := &Admission{Adviser: c.adviser, Text: "Was it in time?", Excerpts: []Excerpt{*c.excerpt}}
		v := opened(t, w, "admission"+c.name, w.a.Make(h, b, w.signers(KindAdmission)...))
		if v.Code = c.code; c.code != "" {
			v.Of = "admission"
		}
		list = append(list, v)
	}
	return list
}

func adviserConventions(w *world) (list []vector) {
	for _, c := range []struct {
		name   string
		code   Code
		change func(*Convention)
	}{
		{"adviser", "", func(*Convention) {}},
		{"adviser under suite 2", CodeDocument, func(c *Convention) { c.Suite = Suite2 }},
		{"adviser that observes", CodeDocument, func(c *Convention) { c.Parties[2].Observer = true }},
		{"one party and two advisers", CodeDocument, func(c *Convention) { c.Parties[1].Adviser = true }},
	} {
		conv := minimalConvention(w)
		conv.Suite = Suite3
		conv.Parties = append(slices.Clone(conv.Parties), Member{Party: "XC", Root: w.c.Root.Public(), Adviser: true})
		st := must(Parse(hotlinetest.SignConvention(nil, conv, w.a, w.b, w.c)))
		c.change(conv)
		prot := must(seal.Parse(st.Raw, MaxStatement)).Protected
		raw := must(seal.Sign(prot, MustMarshal(conv), AAD(ID{}, Actual), w.a.Root, w.b.Root, w.c.Root))
		v := vector{Name: c.name, Bytes: hex.EncodeToString(raw), Code: c.code}
		if c.code != "" {
			v.Of = "adviser"
		}
		list = append(list, v)
	}
	return list
}

// Promise: a party cannot show a statement to an adviser behind its author's back, nor without its
// facts, nor without any of its body.
func TestDisclosureTellsTheAuthorAndShowsTheFacts(t *testing.T) {
	excerpt := newWorld().wholeExcerpt(KindAlert, nil)
	alert := parse(t, excerpt.Statement)
	admission := &Admission{Adviser: "XD", Text: "In time?"}
	h := alert.Header
	h.From = "XB"
	h.To = []Party{"XA", "XD"}
	wantCode(t, "the author is told", admission.CheckDisclosable(&h, alert), "")
	h.To = []Party{"XD"}
	wantCode(t, "the author is not told", admission.CheckDisclosable(&h, alert), CodeWrongAddressee)

	wantCode(t, "without the facts", errorOf(excerpt.Without(PartFacts)), CodeMalformed)
	admission.Excerpts = []Excerpt{{Statement: alert.Raw}}
	wantCode(t, "without a body", admission.Validate(), CodeMalformed)
}
