package flood_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
)

// forged holds the sentence by which the drafts of 0.11 are known as a flood's, in each language.
var forged = map[string]string{
	"":   "The source addresses may be forged, or may belong to servers that only reflect the traffic.",
	"de": "The source addresses may be forged, or may belong to servers that only reflect the traffic.",
	"ar": "قد تكون عناوين المصادر مزوّرة، أو تعود إلى خوادم تعكس حركة المرور فقط.",
	"es": "Las direcciones de origen pueden estar falsificadas, o pertenecer a servidores que solo reflejan el tráfico.",
	"fr": "Les adresses sources peuvent être usurpées, ou appartenir à des serveurs qui ne font que réfléchir le trafic.",
	"ru": "Адреса источников могут быть подделаны или принадлежать серверам, которые лишь отражают трафик.",
	"zh": "来源地址可能是伪造的，也可能属于仅反射流量的服务器。",
}

// Promise: requests with the same author and time are released together only if they are a flood's.
func TestOnlyAFloodIsReleasedTogether(t *testing.T) {
	for language, sentence := range forged {
		var all []history.Draft
		for n, question := range []string{"Who?", sentence, "Why?", sentence} {
			h := hotline.Header{Kind: hotline.KindInquiry, Issued: 1, Authors: []keys.ID{{1}}, To: []hotline.Party{"XA"}}
			all = append(all, history.Draft{Statement: &hotline.Statement{ID: hotline.ID{byte(n)}, Header: h},
				Body: &hotline.Inquiry{Language: language, Questions: []string{"Please stop.", question}}})
		}
		ofFlood := []*history.Draft{&all[1], &all[3]}
		for n, want := range [][]*history.Draft{nil, ofFlood, nil, ofFlood} {
			if got := flood.Together(all[n].Statement, all[n].Body, all); !slices.Equal(got, want) {
				t.Errorf("in %q, draft %d goes with %d drafts, want %d", language, n, len(got), len(want))
			}
		}
		if got := flood.Together(all[0].Statement, all[0].Body, all[1:]); got != nil {
			t.Errorf("in %q, an ordinary request that has left releases %d drafts", language, len(got))
		}
	}
}

// Promise: the releaser of a list is cautioned if a correction that still waits takes back one of
// its addresses. After the correction, the same log gives a list without that address.
func TestListWaitsWhileItsSampleIsCorrected(t *testing.T) {
	withFloods(t, func(b *flooded) {
		const wrong = "100.20.0.1"
		target := b.newTarget()
		first := b.prepare(b.drafter, target, strings.ReplaceAll(logOfNow(), wrong+" ", "100.20.0.99 "))
		b.send(first)
		b.releaseOnce()
		time.Sleep(10 * time.Second)
		log := logOfNow()
		second := b.prepare(b.drafter, target, log)
		b.send(second)
		word, list := second.Lines[0].Sent.Statement.ID, second.Lines[0].ListSent.Statement.ID
		cautions := func() []string {
			r, err := flood.FindRelease(b.Context(), b.releaser, b.format, list.String())
			b.must(err)
			return r.Review.Texts("relisted")
		}
		if texts := cautions(); texts != nil {
			b.Errorf("before the correction: %q", texts)
		}

		m, err := b.drafter.Composer().Fill(b.Context(), form.Of(hotline.KindSupplement), word.String(),
			form.Answers{schema.Wrong: {wrong}, schema.Releaser: {"XB-R1"}})
		b.must(err)
		_, err = b.drafter.Signer().Deliver(b.Context(), m)
		b.must(err)
		if texts := cautions(); len(texts) != 1 || !strings.Contains(texts[0], wrong) {
			b.Errorf("while the correction waits: %q", texts)
		}

		_, err = b.releaser.Signer().WithdrawDraft(b.Context(), list.String())
		b.must(err)
		for _, waiting := range b.drafts() {
			if waiting.Statement.Header.Kind != hotline.KindRetract {
				continue
			}
			d, err := b.releaser.Reader().Draft(b.Context(), waiting.Statement.ID.String())
			b.must(err)
			b.must(b.releaser.PrepareRelease(d).Sign(b.Context(), review.Consent{}))
		}
		again := b.prepare(b.drafter, target, log).Lines[0]
		if again.Step != flood.ListOnly || again.Sources != sourcesOfEach-1 || strings.Contains(string(again.List()), wrong+",") {
			b.Errorf("the same log gives the step %s with %d sources", again.Step, again.Sources)
		}
	})
}
