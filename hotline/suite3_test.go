package hotline_test

import (
	"encoding/hex"
	"reflect"
	"slices"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
)

func fullTraffic() *Traffic {
	return &Traffic{Omitted: 40, Rows: []TrafficRow{
		{First: at, Last: at + 1500, Protocol: "TCP", Source: "198.51.100.77", SourcePort: 51877,
			Target: "203.0.113.60", TargetPort: 443, Count: 12},
		{First: at, Source: "2001:db8::7"}}}
}

func fullIndicators() []Indicator {
	values := []string{"2001:db8::1", "192.0.2.0/24", "c2.example.org", "https://example.org/a b", "a@example.org",
		strings.Repeat("a", 32), strings.Repeat("b", 40), strings.Repeat("c", 64), "счёт.exe", "CVE-2026-12345"}
	var list []Indicator
	for i, v := range values {
		list = append(list, Indicator{Type: uint8(i + 1), Value: v})
	}
	return list
}

// suite3Body returns the full body of a kind with every field that suite 3 adds.
func suite3Body(w *world, k Kind) Body {
	if k == KindReply {
		return &Reply{Language: "en", Text: "words", Preserved: at + 1, LeadsTo: "XC", Ground: 5}
	}
	b := body(w, k, true)
	if a, ok := b.(*Admission); ok {
		a.Excerpts = []Excerpt{*w.wholeExcerpt(KindText, nil), *must(w.wholeExcerpt(KindReply, nil).Without(PartText))}
	}
	if q, ok := b.(*Question); ok {
		q.Record.Requests = []RequestCountRow{{Request: RequestStop, Count: 2},
			{Request: RequestStop, Result: ResultDone, Confirms: TrafficContinues, Count: 1}}
	}
	added := map[string]any{"Traffic": fullTraffic(), "PassOn": true, "Title": "Attack on a hospital",
		"Incident": uint8(36), "Severity": uint8(4), "Ticket": "XA-2026-0042", "Typed": fullIndicators(),
		"Advice": []uint16{1, 8}, "Taken": []uint16{1, 7}, "Salt": &ID{9}}
	v := reflect.ValueOf(b).Elem()
	parts := []reflect.Value{v}
	if facts := v.FieldByName("Facts"); facts.IsValid() {
		parts = append(parts, reflect.Indirect(facts))
	}
	for _, part := range parts {
		for name, value := range added {
			if f := part.FieldByName(name); f.IsValid() {
				f.Set(reflect.ValueOf(value))
			}
		}
	}
	return b
}

// suite3Header returns the full header of a kind with every field that suite 3 adds, for one
// reader.
func (w *world) suite3Header(k Kind) Header {
	h, r := w.header(k, true), k.Rules()
	h.To, h.Notify = h.To[:min(len(h.To), 1)], h.Notify[:min(len(h.Notify), 1)]
	if r.Requests != Never {
		h.Requests = []Request{RequestStop, RequestPreserve, RequestTrace, RequestInformOwner}
	}
	if r.Outcomes != Never {
		h.Outcomes = []Outcome{{Request: RequestStop, Result: ResultLeadsOn}, {Request: RequestPreserve, Result: ResultDone},
			{Request: RequestTrace, Result: ResultNotFound}, {Request: RequestInformOwner, Result: ResultRefused}}
	}
	if k == KindQuestion {
		h.Digest = new(suite3Body(w, k).(*Question).Digest())
	}
	if r.Confirms != Never {
		h.Confirms = TrafficContinues
	}
	return h
}

func (w *world) suite3Statement(t testing.TB, k Kind) *Statement {
	t.Helper()
	if !k.Rules().Sealed {
		return w.statement(t, k, true)
	}
	return w.a.Make(w.suite3Header(k), suite3Body(w, k), w.signers(k)...)
}

// inSuite3 reports whether suite 3 adds a kind, or adds to its body.
func inSuite3(w *world, r *Rules) bool {
	return r.Suite == Suite3 || r.Sealed && !reflect.DeepEqual(suite3Body(w, r.Kind), body(w, r.Kind, true))
}

// Promise: nothing of suite 3 passes under an older suite, and all that an older suite has still
// does.
func TestOlderSuitesRefuseEachAddition(t *testing.T) {
	w := newWorld()
	old, now := &Convention{Version: 1, Suite: Suite2}, &Convention{Version: 2, Suite: Suite3}
	for _, r := range Kinds() {
		if !r.Sealed {
			continue
		}
		h, b := w.suite3Header(r.Kind), suite3Body(w, r.Kind)
		wantCode(t, r.Name, now.CheckSuite(&h), "")
		wantCode(t, r.Name, now.CheckBody(&h, b), "")
		plain := w.header(r.Kind, true)
		switch {
		case r.Suite == Suite3:
			wantCode(t, r.Name, old.CheckSuite(&plain), CodeUnknownKind)
			continue
		case r.Requests != Never || r.Outcomes != Never || r.Confirms != Never || r.Digest != Never:
			wantCode(t, r.Name, old.CheckSuite(&h), CodeHeader)
		}
		wantCode(t, r.Name, old.CheckSuite(&plain), "")
		wantCode(t, r.Name, old.CheckBody(&plain, body(w, r.Kind, true)), "")
		if r.Kind == KindReply {
			wantCode(t, "particulars without outcomes", old.CheckBody(&plain, b), CodeReference)
			continue
		}
		for name, one := range withOneAddition(w, r.Kind) {
			wantCode(t, r.Name+" with "+name, old.CheckBody(&h, one), CodeMalformed)
		}
	}
}

// withOneAddition returns, by the name of each field that suite 3 adds, a body with that field
// alone.
func withOneAddition(w *world, k Kind) map[string]Body {
	bodies := map[string]Body{}
	if q, ok := suite3Body(w, k).(*Question); ok {
		q.Salt, bodies["Record.Requests"] = nil, q
	}
	whole := func(b Body) reflect.Value { return reflect.ValueOf(b).Elem() }
	facts := func(b Body) reflect.Value { return reflect.Indirect(whole(b).FieldByName("Facts")) }
	for _, part := range []func(Body) reflect.Value{whole, facts} {
		from := part(suite3Body(w, k))
		for i := 0; from.IsValid() && i < from.NumField(); i++ {
			b := body(w, k, true)
			if to := part(b).Field(i); to.IsZero() && !from.Field(i).IsZero() {
				to.Set(from.Field(i))
				bodies[from.Type().Field(i).Name] = b
			}
		}
	}
	return bodies
}

// Promise: a program that reads a reply as *Words keeps working for every reply of suites 1 and 2.
func TestReplyWithoutParticularsIsWords(t *testing.T) {
	plain := Reply{Language: "en", Text: "stopped"}
	b := must(DecodeBody(KindReply, MustMarshal(&plain)))
	if _, ok := b.(*Words); !ok || AsReply(b) != plain {
		t.Errorf("%#v", b)
	}
	further := Reply{Text: "from a relay", LeadsTo: "XC"}
	if got := AsReply(must(DecodeBody(KindReply, MustMarshal(&further)))); got != further {
		t.Errorf("%#v", got)
	}
}

func suite3Vectors(t *testing.T, w *world, statements *vectorFile) map[string]*vectorFile {
	var signed, bodies []vector
	for _, r := range Kinds() {
		if inSuite3(w, r) {
			b := good(r.Name, MustMarshal(suite3Body(w, r.Kind)))
			b.Kind = uint64(r.Kind)
			signed, bodies = append(signed, opened(t, w, r.Name, w.suite3Statement(t, r.Kind))), append(bodies, b)
		}
	}
	signed = slices.Concat(signed, mutate(signed, suite3HeaderMutations, inHeader), agreementVectors(t, w))
	return map[string]*vectorFile{
		"statements-suite3": {About: "Statements of XA with what suite 3 adds (SPEC §5.1).", Form: "statement",
			Keys: statements.Keys, Context: statements.Context, Vectors: signed},
		"bodies-suite3": {About: "Bodies with what suite 3 adds (SPEC §5.1).", Form: "body",
			Vectors: append(bodies, mutate(bodies, suite3BodyMutations, mutated)...)},
	}
}

// opened returns the vector of a statement, with its body if XB can open it.
func opened(t *testing.T, w *world, name string, st *Statement) vector {
	v := good(name, st.Raw)
	v.ID = st.ID.String()
	if h := &st.Header; h.Kind.Rules().Sealed && len(h.To)+len(h.Notify) > 0 {
		blind, body, err := st.OpenSealed(w.b.Sealing)
		if err != nil {
			t.Fatal(err)
		}
		v.Blind, v.Body = hex.EncodeToString(blind[:]), hex.EncodeToString(body)
	}
	return v
}

// agreementVectors are well signed. They differ in whether the sealed body agrees with the header.
func agreementVectors(t *testing.T, w *world) (list []vector) {
	both := []Party{"XB", "XC"}
	for _, c := range []struct {
		kind   Kind
		name   string
		code   Code
		change func(*Header, Body)
	}{
		{KindAlert, "targets for two addressees", CodeWrongAddressee, func(h *Header, _ Body) { h.To = both }},
		{KindInquiry, "targets for two addressees", CodeWrongAddressee, func(h *Header, _ Body) { h.To = both }},
		{KindAssessment, "targets for two to notify", CodeWrongAddressee, func(h *Header, _ Body) { h.Notify = both }},
		{KindAlert, "sources for two addressees", "", func(h *Header, b Body) {
			h.To, *b.(*Alert).Traffic = both, TrafficOf(b).WithoutTargets()
		}},
		{KindQuestion, "another text than the digest names", CodeReference, func(_ *Header, b Body) { b.(*Question).Text += "?" }},
		{KindQuestion, "salt without a digest", CodeReference, func(h *Header, _ Body) { h.Digest = nil }},
		{KindQuestion, "digest without a salt", CodeReference, func(h *Header, b Body) {
			b.(*Question).Salt = nil
			h.Digest = new(b.(*Question).Digest())
		}},
		{KindReply, "preserved without a time", CodeReference, func(_ *Header, b Body) { b.(*Reply).Preserved = 0 }},
		{KindReply, "leads on to no state", CodeReference, func(_ *Header, b Body) { b.(*Reply).LeadsTo = "" }},
		{KindReply, "leads on to the sender", CodeReference, func(_ *Header, b Body) { b.(*Reply).LeadsTo = "XA" }},
		{KindReply, "refused without a ground", CodeReference, func(_ *Header, b Body) { b.(*Reply).Ground = 0 }},
		{KindReply, "particulars without outcomes", CodeReference, func(h *Header, _ Body) { h.Outcomes = nil }},
		{KindReply, "stopped, without particulars", "", func(h *Header, b Body) {
			h.Outcomes, *b.(*Reply) = []Outcome{{Request: RequestStop, Result: ResultDone}}, Reply{Text: "stopped"}
		}},
	} {
		h, b := w.suite3Header(c.kind), suite3Body(w, c.kind)
		c.change(&h, b)
		v := opened(t, w, c.kind.String()+": "+c.name, w.a.Make(h, b, w.signers(c.kind)...))
		if v.Code = c.code; c.code != "" {
			v.Of = c.kind.String()
		}
		list = append(list, v)
	}
	return list
}

var suite3HeaderMutations = []mutation{
	{"inquiry", "request 0", to(27, 0), 0, CodeHeader},
	{"inquiry", "request 5", to(27, 3), 5, CodeHeader},
	{"inquiry", "a request twice", to(27), []any{1, 1}, CodeHeader},
	{"inquiry", "requests out of order", to(27), []any{2, 1}, CodeHeader},
	{"inquiry", "empty list of requests", to(27), []any{}, CodeMalformed},
	{"inquiry", "requests as bytes", to(27), []byte{1}, CodeMalformed},
	{"inquiry", "with outcomes", to(28), []any{[]any{1, 1}}, CodeHeader},
	{"alert", "with requests", to(27), []any{1}, CodeHeader},
	{"reply", "result 0", to(28, 0, 1), 0, CodeHeader},
	{"reply", "result 6", to(28, 0, 1), 6, CodeHeader},
	{"reply", "outcome of request 5", to(28, 3, 0), 5, CodeHeader},
	{"reply", "two outcomes of one request", to(28, 1, 0), 1, CodeHeader},
	{"reply", "an outcome of three", to(28, 0, add), 1, CodeMalformed},
	{"reply", "with a confirmation", to(29), 1, CodeHeader},
	{"reply", "with a duty", to(34), 12, CodeHeader},
	{"information", "confirmation 3", to(29), 3, CodeHeader},
	{"information", "confirmation without a case", to(11), nil, CodeHeader},
	{"information", "confirmation without an inquiry", to(12), nil, CodeHeader},
	{"information", "confirmation to two", to(6, add), "XC", CodeHeader},
	{"question", "zero digest", to(32), make([]byte, 32), CodeHeader},
	{"question", "digest in a case of another party", to(11, 0), "XB", CodeHeader},
	{"quiet-position", "with seats", to(26), 1, CodeHeader},
	{"tally", "no digest", to(32), nil, CodeHeader},
	{"tally", "in a case of another party", to(11, 0), "XB", CodeHeader},
	{"explanation", "no duty", to(34), nil, CodeHeader},
	{"explanation", "a duty owed to no party", to(34), 1, CodeHeader},
	{"explanation", "no cause", to(14), nil, CodeHeader},
	{"explanation", "reason of a retraction", to(22), "mistaken", CodeHeader},
	{"explanation", "to two", to(6, add), "XC", CodeHeader},
}

func repeated(n int, v any) []any { return slices.Repeat([]any{v}, n) }

var suite3BodyMutations = []mutation{
	{"question", "record with an empty list of requests", to(8, 4), []any{}, CodeMalformed},
	{"question", "record with request 5", to(8, 4, 1, 0), 5, CodeMalformed},
	{"question", "record with result 6", to(8, 4, 1, 1), 6, CodeMalformed},
	{"question", "record with confirmation 3", to(8, 4, 1, 2), 3, CodeMalformed},
	{"question", "record that counts 0 requests", to(8, 4, 0, 3), 0, CodeMalformed},
	{"question", "record with requests out of order", to(8, 4, 0, 0), 2, CodeMalformed},
	{"question", "record with the same codes twice", to(8, 4, 1), []any{1, 0, 0, 1}, CodeMalformed},
	{"alert", "65 rows", to(10, 1), repeated(65, map[int]any{1: 1, 4: "192.0.2.1"}), CodeTooLarge},
	{"alert", "no row and none left out", to(10), map[int]any{1: []any{}}, CodeMalformed},
	{"alert", "no list of rows", to(10, 1), nil, CodeMalformed},
	{"alert", "0 left out", to(10, 2), 0, CodeMalformed},
	{"alert", "2^53 left out", to(10, 2), uint64(1) << 53, CodeMalformed},
	{"alert", "row without a time", to(10, 1, 0, 1), nil, CodeMalformed},
	{"alert", "row after the year 9999", to(10, 1, 1, 1), LastTime + 1, CodeMalformed},
	{"alert", "last equal to first", to(10, 1, 0, 2), int64(at), CodeMalformed},
	{"alert", "protocol in lower case", to(10, 1, 0, 3), "tcp", CodeMalformed},
	{"alert", "protocol of 17 bytes", to(10, 1, 0, 3), strings.Repeat("A", 17), CodeMalformed},
	{"alert", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"alert", "source not in its one form", to(10, 1, 1, 4), "2001:db8:0::7", CodeMalformed},
	{"alert", "target mapped to IPv6", to(10, 1, 0, 6), "::ffff:203.0.113.60", CodeMalformed},
	{"alert", "source port 0", to(10, 1, 0, 5), 0, CodeMalformed},
	{"alert", "target port 65536", to(10, 1, 0, 7), 65536, CodeMalformed},
	{"alert", "2^53 events", to(10, 1, 0, 8), uint64(1) << 53, CodeMalformed},
	{"alert", "unknown field of a row", to(10, 1, 0, 9), 1, CodeMalformed},
	{"detection", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"assessment", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"supplement", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"progress", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"final", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"information", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"inquiry", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"third-party-report", "row without an address", to(10, 1, 1, 4), nil, CodeMalformed},
	{"alert", "title of 201 bytes", to(1, 11), strings.Repeat("x", 201), CodeTooLarge},
	{"alert", "title of two lines", to(1, 11), "a\nb", CodeMalformed},
	{"alert", "incident type 37", to(1, 12), 37, CodeMalformed},
	{"alert", "severity 5", to(1, 13), 5, CodeMalformed},
	{"alert", "ticket of 65 bytes", to(1, 14), strings.Repeat("x", 65), CodeTooLarge},
	{"alert", "ticket with a tab", to(1, 14), "a\tb", CodeMalformed},
	{"alert", "65 typed indicators", to(1, 15), repeated(65, []any{3, "example.org"}), CodeTooLarge},
	{"alert", "indicator of type 11", to(1, 15, 0, 0), 11, CodeMalformed},
	{"alert", "address in upper case", to(1, 15, 0, 1), "2001:DB8::1", CodeMalformed},
	{"alert", "network with host bits", to(1, 15, 1, 1), "192.0.2.1/24", CodeMalformed},
	{"alert", "defanged domain", to(1, 15, 2, 1), "example[.]org", CodeMalformed},
	{"alert", "URL of 513 bytes", to(1, 15, 3, 1), strings.Repeat("x", 513), CodeTooLarge},
	{"alert", "empty mail address", to(1, 15, 4, 1), "", CodeMalformed},
	{"alert", "MD5 in upper case", to(1, 15, 5, 1), strings.Repeat("A", 32), CodeMalformed},
	{"alert", "SHA-1 of 32 digits", to(1, 15, 6, 1), strings.Repeat("a", 32), CodeMalformed},
	{"alert", "SHA-256 of 63 digits", to(1, 15, 7, 1), strings.Repeat("a", 63), CodeMalformed},
	{"alert", "file name of two lines", to(1, 15, 8, 1), "a\nb", CodeMalformed},
	{"alert", "CVE without a year", to(1, 15, 9, 1), "CVE-12345", CodeMalformed},
	{"alert", "advice 9", to(1, 16, 1), 9, CodeMalformed},
	{"alert", "advice out of order", to(1, 16), []any{2, 1}, CodeMalformed},
	{"alert", "measure 8", to(1, 17, 1), 8, CodeMalformed},
	{"alert", "a measure twice", to(1, 17), []any{1, 1}, CodeMalformed},
	{"inquiry", "passing on written as false", to(5), false, CodeMalformed},
	{"inquiry", "title of two lines", to(11), "a\nb", CodeMalformed},
	{"inquiry", "incident type 37", to(12), 37, CodeMalformed},
	{"inquiry", "65 typed indicators", to(15), repeated(65, []any{3, "example.org"}), CodeTooLarge},
	{"reply", "no text", to(2), nil, CodeMalformed},
	{"reply", "preserved beyond the year 9999", to(3), LastTime + 1, CodeMalformed},
	{"reply", "leads on to no party code", to(4), "xc", CodeMalformed},
	{"reply", "ground 6", to(5), 6, CodeMalformed},
	{"question", "zero salt", to(9), make([]byte, 32), CodeMalformed},
	{"question", "salt of 16 bytes", to(9), make([]byte, 16), CodeMalformed},
	{"quiet-position", "option 9", to(1), 9, CodeMalformed},
	{"tally", "option 9", to(1, 0, 1), 9, CodeMalformed},
	{"tally", "a party twice", to(1, 1, 0), "XA", CodeMalformed},
	{"tally", "no list", to(1), nil, CodeMalformed},
	{"explanation", "no text", to(2), nil, CodeMalformed},
	{"explanation", "particulars of a reply", to(5), 1, CodeMalformed},
}
