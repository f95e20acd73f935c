package hotline_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"example.org/hotline/crypto/keys"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

func judgeEnvelope(t *testing.T, f *vectorFile, raw []byte) error {
	t.Helper()
	key, err := keys.SealingFromSeed([32]byte(unhex(f.Context.Sealing)))
	if err != nil {
		t.Fatal(err)
	}
	e, err := ParseEnvelope(raw)
	if err != nil {
		return err
	}
	_, err = e.Open(key)
	return err
}

func deliveryOf(d *hotlinetest.Delivery) *Delivery {
	return &Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}
}

// sealedAnyhow returns an envelope to XB without the checks of SealEnvelope. fill is the padding
// after the content.
func sealedAnyhow(x *exchange, h EnvelopeHead, content any, fill func(b []byte) []byte) []byte {
	info := MustMarshal([]any{"hotline sealed envelope/1", h})
	return MustMarshal([]any{"hotline-envelope/1", h, must(x.b.Sealing.Public().Seal(info, fill(MustMarshal(content))))})
}

// padded is the padding of SPEC §9.7.
func padded(b []byte) []byte {
	b = append(b, 0x80)
	return append(b, make([]byte, -len(b)&(16384-1))...)
}

func envelopeVectors(x *exchange) *vectorFile {
	seed := x.b.Seed("sealing")
	head := EnvelopeHead{From: "XA", To: "XB", Convention: x.conv.ID, Precedence: Flash}
	page := x.a.SignDirectory(x.a.Page(1))
	a := hotlinetest.NewJournal(x.a, at)
	back := hotlinetest.NewJournal(x.a, at)
	ask := hotlinetest.NewJournal(x.b, at).Send(x.b.Text(at, "XA", "a question"), at)
	receipt := back.Receive(ask, at)
	full := &EnvelopeContent{Documents: [][]byte{page}, Delivery: deliveryOf(x.sent)}
	least := &EnvelopeContent{Delivery: deliveryOf(x.sent)}
	answers := &EnvelopeContent{Documents: [][]byte{page}, Receipts: [][]byte{receipt}}
	seal := func(c *EnvelopeContent) []byte { return must(SealEnvelope(head, c, x.b.Sealing.Public())) }
	anyhow := func(c any) []byte { return sealedAnyhow(x, head, c, padded) }
	of := func(d *hotlinetest.Delivery) *EnvelopeContent { return &EnvelopeContent{Delivery: deliveryOf(d)} }
	one := good("an alert with the sender's directory", seal(full))
	shown := func(change func(h *EnvelopeHead)) []byte {
		e := must(ParseEnvelope(unhex(one.Bytes)))
		change(&e.Head)
		return MustMarshal(e)
	}
	flipped := unhex(one.Bytes)
	flipped[len(flipped)-1] ^= 1
	list := []vector{one, good("an alert alone", seal(least)), good("a receipt", seal(answers))}
	list = append(list, frames(one)...)
	list = append(list, derived(one.Name, []vector{
		bad("a bit of the sealed content", flipped, CodeUnreadable),
		bad("another precedence in the head", shown(func(h *EnvelopeHead) { h.Precedence = Routine }), CodeUnreadable),
		bad("another addressee in the head", shown(func(h *EnvelopeHead) { h.To = "XC" }), CodeUnreadable),
		bad("from and to the same party", shown(func(h *EnvelopeHead) { h.To = "XA" }), CodeMalformed),
		bad("a precedence that does not exist", shown(func(h *EnvelopeHead) { h.Precedence = 5 }), CodeMalformed),
		bad("padding of a step too many", sealedAnyhow(x, head, full, func(b []byte) []byte {
			return append(padded(b), make([]byte, 16384)...)
		}), CodeUnreadable),
		bad("padding without its mark", sealedAnyhow(x, head, full, func(b []byte) []byte {
			return append(b, make([]byte, -len(b)&(16384-1))...)
		}), CodeUnreadable),
		bad("a size between two steps", sealedAnyhow(x, head, full, func(b []byte) []byte { return append(padded(b), 0) }), CodeMalformed),
		bad("a delivery and a receipt", anyhow(&EnvelopeContent{Delivery: full.Delivery, Receipts: answers.Receipts}), CodeMalformed),
		bad("neither a delivery nor a receipt", anyhow(&EnvelopeContent{Documents: full.Documents}), CodeMalformed),
		bad("three documents", anyhow(&EnvelopeContent{Documents: slices.Repeat(full.Documents, 3), Delivery: full.Delivery}),
			CodeMalformed),
		bad("a line-test", anyhow(of(a.Send(x.a.LineTest(at, "XB", 1, 2), at))), CodeMalformed),
		bad("a statement to another party", anyhow(of(a.Send(x.a.Text(at, "XC", "for others"), at))), CodeWrongAddressee),
		bad("a statement of another party", anyhow(of(ask)), CodeWrongSender),
	})...)
	list = append(list, derived("a receipt", []vector{
		bad("a receipt by the addressee itself", anyhow(&EnvelopeContent{Receipts: [][]byte{x.receipt}}), CodeWrongSender),
		bad("a tender in place of the receipt", anyhow(&EnvelopeContent{Receipts: [][]byte{x.sent.Tender}}), CodeWrongSender),
	})...)
	loose := good("a statement by itself", anyhow(&EnvelopeContent{Statement: x.sent.Statement.Raw}))
	list = append(append(list, loose), derived(loose.Name, []vector{
		bad("beside a delivery", anyhow(&EnvelopeContent{Statement: x.sent.Statement.Raw, Delivery: full.Delivery}), CodeMalformed),
		bad("of another party", anyhow(&EnvelopeContent{Statement: ask.Statement.Raw}), CodeWrongSender),
	})...)
	return &vectorFile{About: "Envelopes to XB: parse, open with the sealing key of XB (SPEC §9.7).", Form: "envelope",
		Context: vectorContext{Sealing: hex.EncodeToString(seed[:])}, Vectors: list}
}

// TestEnvelopeHasItsLimits: the largest delivery with the largest documents fits an envelope, and
// as many of the largest receipts. An envelope that its addressee would refuse is not made.
func TestEnvelopeHasItsLimits(t *testing.T) {
	x := newExchange(t)
	head := EnvelopeHead{From: "XB", To: "XA", Convention: x.conv.ID, Precedence: Flash}
	document := make([]byte, MaxDocument)
	c := &EnvelopeContent{Documents: [][]byte{document, document}, Receipts: slices.Repeat([][]byte{x.receipt}, EnvelopeReceipts)}
	if extra := 2*MaxDocument + EnvelopeReceipts*(MaxReceipt+3) + 64; extra > 12*16384 {
		t.Errorf("the largest receipts take %d bytes", extra)
	}
	raw, err := SealEnvelope(head, c, x.a.Sealing.Public())
	if err != nil || len(raw) > MaxEnvelope {
		t.Fatalf("%d bytes, %v", len(raw), err)
	}
	e := must(ParseEnvelope(raw))
	if got := must(e.Open(x.a.Sealing)); len(got.Receipts) != EnvelopeReceipts || e.Head != head {
		t.Errorf("%d receipts, head %v", len(got.Receipts), e.Head)
	}
	c.Receipts = append(c.Receipts, x.receipt)
	_, err = SealEnvelope(head, c, x.a.Sealing.Public())
	wantCode(t, "one receipt too many", err, CodeMalformed)
	if err := specRules(t).check("envelope", raw); err != nil {
		t.Error(err)
	}
}

// Promise: an envelope is opened only if its content is complete and belongs to the two parties on
// its head. Anybody can seal one, and any party may carry it.
func TestEnvelopeHoldsOnlyWhatItsHeadSays(t *testing.T) {
	x := newExchange(t)
	head := EnvelopeHead{From: "XA", To: "XB", Convention: x.conv.ID, Precedence: Flash}
	delivery := func(change func(*Delivery)) *EnvelopeContent {
		d := deliveryOf(x.sent)
		change(d)
		return &EnvelopeContent{Delivery: d}
	}
	receipt := func(from, to *hotlinetest.Party) *EnvelopeContent {
		sent := hotlinetest.NewJournal(to, at).Send(to.Text(at, from.Code, "words"), at)
		return &EnvelopeContent{Receipts: [][]byte{hotlinetest.NewJournal(from, at).Receive(sent, at)}}
	}
	for name, c := range map[string]struct {
		content any
		want    Code
	}{
		"a delivery":                 {delivery(func(*Delivery) {}), ""},
		"no sender's entry":          {delivery(func(d *Delivery) { d.Sender = []byte{} }), CodeMalformed},
		"no tender":                  {delivery(func(d *Delivery) { d.Tender = []byte{} }), CodeMalformed},
		"the longest tender":         {delivery(func(d *Delivery) { d.Tender = make([]byte, MaxReceipt) }), ""},
		"too long a tender":          {delivery(func(d *Delivery) { d.Tender = make([]byte, MaxReceipt+1) }), CodeTooLarge},
		"no statement":               {delivery(func(d *Delivery) { d.Statement = []byte{1} }), CodeMalformed},
		"a receipt":                  {receipt(x.a, x.b), ""},
		"a receipt of a third party": {receipt(x.c, x.b), CodeWrongSender},
		"a receipt for a third one":  {receipt(x.a, x.c), CodeWrongSender},
		"no receipt":                 {&EnvelopeContent{Receipts: [][]byte{{1}}}, CodeMalformed},
		"an empty document":          {&EnvelopeContent{Documents: [][]byte{{}}, Statement: x.st.Raw}, CodeMalformed},
		"an unknown field":           {map[int][]byte{4: x.st.Raw, 9: {1}}, CodeMalformed},
	} {
		e := must(ParseEnvelope(sealedAnyhow(x, head, c.content, padded)))
		wantCode(t, name, errorOf(e.Open(x.b.Sealing)), c.want)
	}
	zeros := must(ParseEnvelope(sealedAnyhow(x, head, 0, func([]byte) []byte { return make([]byte, 16384) })))
	wantCode(t, "only zeros", errorOf(zeros.Open(x.b.Sealing)), CodeUnreadable)
}

// Promise: a party that passes an envelope on can trust the form of its head, without any key.
func TestHeadOfAnEnvelopeIsInRange(t *testing.T) {
	valid := Envelope{Format: "hotline-envelope/1", Head: EnvelopeHead{From: "XA", To: "XB", Precedence: Flash},
		Sealed: make([]byte, 16384+keys.SealOverhead)}
	wantCode(t, "nothing changed", errorOf(ParseEnvelope(MustMarshal(&valid))), "")
	for name, change := range map[string]func(*Envelope){
		"another format": func(e *Envelope) { e.Format = "hotline-envelope/2" },
		"from no party":  func(e *Envelope) { e.Head.From = "../x" },
		"to no party":    func(e *Envelope) { e.Head.To = "../x" },
		"no precedence":  func(e *Envelope) { e.Head.Precedence = 0 },
		"nothing sealed": func(e *Envelope) { e.Sealed = e.Sealed[:keys.SealOverhead] },
	} {
		e := valid
		change(&e)
		wantCode(t, name, errorOf(ParseEnvelope(MustMarshal(&e))), CodeMalformed)
	}
}

// Promise: a damaged envelope in a file is reported, and does not hide the whole ones around it.
func TestDamagedEnvelopeHidesNoOther(t *testing.T) {
	envelope := func(to Party) []byte {
		return MustMarshal(&Envelope{Format: "hotline-envelope/1", Head: EnvelopeHead{From: "XA", To: to, Precedence: Flash},
			Sealed: make([]byte, 16384+keys.SealOverhead)})
	}
	first, second := envelope("XB"), envelope("XC")
	for name, c := range map[string]struct {
		between []byte
		want    Code
	}{
		"text of a mail":       {[]byte("\r\n--\r\n"), ""},
		"a head that is cut":   {first[:24], CodeMalformed},
		"a head that is wrong": {envelope("XA"), CodeMalformed},
	} {
		list, err := EnvelopesIn(slices.Concat(first, c.between, second))
		wantCode(t, name, err, c.want)
		if !slices.EqualFunc(list, [][]byte{first, second}, slices.Equal) {
			t.Errorf("%s: %d envelopes are found, want the two whole ones", name, len(list))
		}
	}
}

func FuzzParseEnvelope(f *testing.F) {
	x := newExchange(f)
	for _, v := range envelopeVectors(x).Vectors {
		f.Add(unhex(v.Bytes))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		e, err := ParseEnvelope(raw)
		if err != nil {
			return
		}
		if !Encodes(e, raw) {
			t.Error("a second encoding is accepted")
		}
		if c, err := e.Open(x.b.Sealing); err == nil && c.Delivery == nil && c.Receipts == nil && c.Statement == nil {
			t.Error("an empty envelope is accepted")
		}
	})
}

// Promise: anybody can seal anything to our key, so the content of an envelope is as hostile as its
// outside. It opens only in its one encoding, and a statement in it is the sender's own.
func FuzzEnvelopeContent(f *testing.F) {
	x := newExchange(f)
	question := hotlinetest.NewJournal(x.b, at).Send(x.b.Text(at, "XA", "a question"), at)
	receipt := hotlinetest.NewJournal(x.a, at).Receive(question, at)
	delivery := deliveryOf(x.sent)
	f.Add(MustMarshal(&EnvelopeContent{Delivery: delivery}))
	f.Add(MustMarshal(&EnvelopeContent{Statement: delivery.Statement}))
	f.Add(MustMarshal(&EnvelopeContent{Documents: [][]byte{{1}}, Receipts: [][]byte{receipt}}))
	head := EnvelopeHead{From: "XA", To: "XB", Convention: x.conv.ID, Precedence: Flash}
	f.Fuzz(func(t *testing.T, content []byte) {
		e, err := ParseEnvelope(sealedAnyhow(x, head, nil, func([]byte) []byte {
			return padded(slices.Clone(content))
		}))
		if err != nil {
			return // the content is too large
		}
		c, err := e.Open(x.b.Sealing)
		if err != nil {
			return
		}
		encodesToItself(t, content, c)
		statement := c.Statement
		if c.Delivery != nil {
			statement = c.Delivery.Statement
		}
		if statement != nil && parse(t, statement).Header.From != head.From {
			t.Error("the statement of another party is accepted")
		}
	})
}
