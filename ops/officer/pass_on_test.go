package officer_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/testnet/desktest"
)

// These tests pin each place that asks whether a label lets a text be passed on.

// isStrict says which labels forbid passing a text on.
var isStrict = map[hotline.TLP]bool{hotline.TLPRed: true, hotline.TLPAmberStrict: true,
	hotline.TLPAmber: false, hotline.TLPGreen: false, hotline.TLPClear: false}

// What a place makes of a missing label.
const missingIsStrict, missingIsDefault = true, false

// checkEachLabel checks under which labels a place holds a text back.
func checkEachLabel(t *testing.T, missing bool, holdsBack func(hotline.TLP) bool) {
	t.Helper()
	checkSignedLabels(t, holdsBack)
	if got := holdsBack(0); got != missing {
		t.Errorf("without a label: held back is %v", got)
	}
}

// checkSignedLabels is checkEachLabel for a place that parses its statement itself. No statement
// without a label can be parsed.
func checkSignedLabels(t *testing.T, holdsBack func(hotline.TLP) bool) {
	t.Helper()
	for label, want := range isStrict {
		if got := holdsBack(label); got != want {
			t.Errorf("%s: held back is %v", label, got)
		}
	}
}

func profileOf(s *officer.Session) home.Profile {
	return home.New(s.Settings, s.Documents, s.Self, s.Now, func(error) {})
}

// Promise: the strict label of a pasted text is proposed for the request that is made from it.
func TestPassOnPastedText(t *testing.T) {
	d := newMemoryDesk(t)
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool {
		given := form.Answers{schema.Observation: {firstSource + " -> " + attacked}}
		if label != 0 {
			given[schema.Observation][0] = label.String() + "\n" + given[schema.Observation][0]
		}
		attack, err := d.session.Composer().ReadAttack(t.Context(), 0, "", given)
		d.must(err)
		first, _ := attack.Begin(hotline.KindInquiry, given, "en")
		if first[schema.TLP] != nil && "TLP:"+first.Text(schema.TLP) != label.String() {
			t.Errorf("%s: proposes %q", label, first[schema.TLP])
		}
		return first[schema.TLP] != nil
	})
}

// Promise: the codes of a third state's report are proposed for a request only if its label allows
// that.
func TestPassOnCodesOfAReport(t *testing.T) {
	d := newMemoryDesk(t)
	checkEachLabel(t, missingIsStrict, func(label hotline.TLP) bool {
		s := &story{history.OfHit("XA", nil)}
		s.Case = s.With(&hotline.Statement{ID: hotline.ID{1}, Header: hotline.Header{Kind: hotline.KindThirdPartyReport,
			From: "XB", To: []hotline.Party{"XA"}, TLP: label, Case: &hotline.CaseID{Party: "XB", ID: hotline.ID{1}}}},
			&hotline.ThirdPartyReport{Facts: hotline.Facts{Severity: 1}})
		from := history.Material{Case: history.OfHit("XA", nil), Report: s.Entries[0], Earlier: s.Case}
		asker := guide.Asker{Composer: &compose.Composer{Profile: profileOf(d.session), From: from}}
		g, err := asker.Guide(form.Of(hotline.KindInquiry), form.Answers{})
		d.must(err)
		return !slices.ContainsFunc(g.Questions, func(q guide.Question) bool {
			return q.Name == schema.Severity && len(q.Usual) > 0
		})
	})
}

// Promise: the strict label of a further state's answer binds what we pass back.
func TestPassOnFurtherAnswer(t *testing.T) {
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool {
		first := newStory(hotline.TLPAmber, "")
		asked := first.send(hotline.KindInquiry, "XB", "XA", hotline.TLPAmber, inquiryAbout(firstSource))
		in := hotline.CaseID{Party: "XA", ID: hotline.ID{9}}
		further := &story{history.OfHit("XA", nil).With(&hotline.Statement{ID: in.ID, Header: hotline.Header{
			Kind: hotline.KindInquiry, From: "XA", To: []hotline.Party{"XC"}, Re: &asked.ID, Case: &in}}, inquiryAbout(firstSource))}
		further.send(hotline.KindReply, "XC", "XA", label, &hotline.Words{Text: "Stopped."})
		known := history.Known{Case: first.Case}
		known.LinkTrail(further.Case)
		if got := known.PassedBack(); got != 0 && got != label {
			t.Errorf("%s is passed back as %s", label, got)
		}
		return known.PassedBack() != 0
	})
}

// Promise: a statement that stays in our log binds later ones only by a strict label.
func TestPassOnOurDetection(t *testing.T) {
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool {
		got := newStory(label, "").Entries[0].Label()
		if got != 0 && got != label {
			t.Errorf("%s binds as %s", label, got)
		}
		return got != 0
	})
}

// isKeptFromXC reports whether an indicator that XB gave us under a label must not go to XC. XB
// has also sent a message under each of the other labels.
func isKeptFromXC(label hotline.TLP, others ...hotline.TLP) bool {
	const secret = "pump.example.org"
	s := newStory(hotline.TLPAmber, "")
	s.send(hotline.KindAlert, "XB", "XA", label, &hotline.Alert{Facts: listing(secret)})
	for _, other := range others {
		s.send(hotline.KindText, "XB", "XA", other, &hotline.Note{Text: "Good morning."})
	}
	known := history.Known{Case: s.Case}
	_, isKept := known.Restricted([]hotline.Party{"XC"}).Words[secret]
	return isKept
}

// Promise: in a case with a strict statement, each value goes on only if its own label allows that.
func TestPassOnValueBesideAStrictStatement(t *testing.T) {
	checkEachLabel(t, missingIsStrict, func(label hotline.TLP) bool {
		return isKeptFromXC(label, hotline.TLPRed, hotline.TLPAmber)
	})
}

// Promise: one strict statement is enough for the search for owners to take place.
func TestPassOnOnlyValueOfACase(t *testing.T) {
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool { return isKeptFromXC(label) })
}

// Promise: the codes of an adopted inquiry go to a further state only if its label allows that. If
// the inquiry is not at hand, the label of our case counts instead.
func TestPassOnCodesOfAnAdoptedInquiry(t *testing.T) {
	adopt := func(id hotline.ID, label hotline.TLP) *history.Case {
		s := &story{history.OfHit("XA", nil)}
		hit := &hotline.Hit{Source: sensor.SourceInquiry, Sensor: "XB", Key: history.InquiryHitKey(id)}
		s.add(hotline.Header{Kind: hotline.KindDetection, From: "XA", TLP: label}, &hotline.Detection{Hit: hit})
		return s.Case
	}
	checkEachLabel(t, missingIsStrict, func(label hotline.TLP) bool {
		origin := newStory(hotline.TLPAmber, "")
		asked := origin.send(hotline.KindInquiry, "XB", "XA", label, inquiryAbout(firstSource))
		c := adopt(asked.ID, hotline.TLPAmber)
		c.Origins = []*history.Case{origin.Case}
		return c.RestrictedCodes([]hotline.Party{"XC"}) != nil
	})
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool {
		return adopt(hotline.ID{9}, label).RestrictedCodes([]hotline.Party{"XC"}) != nil
	})
}

// Promise: an inquiry is forwarded only if its label or its author allows that.
func TestPassOnInquiry(t *testing.T) {
	isRefused := func(label hotline.TLP, passOn bool) bool {
		d, q := newMemoryDesk(t), inquiryAbout(firstSource)
		q.PassOn = passOn
		asked := d.say("XB", "XA", hotline.KindInquiry, q, toStop, withLabel(label))
		_, err := d.tryForm(hotline.KindInquiry, nil,
			form.Answers{schema.Onward: {asked.ID.String()}, schema.To: {"XC"}, schema.Releaser: {"XA-R1"}})
		if err != nil && fault.Explain(err).Code != string(hotline.CodeReference) {
			t.Fatal(err)
		}
		return err != nil
	}
	checkSignedLabels(t, func(label hotline.TLP) bool { return isRefused(label, false) })
	if isRefused(hotline.TLPRed, true) {
		t.Error("the author's permission does not count")
	}
}

// Promise: a desk that adopts an inquiry asks ahead for our older detections only if the label
// makes it search for owners.
func TestPassOnFetchesAhead(t *testing.T) {
	checkSignedLabels(t, func(label hotline.TLP) bool {
		d := newMemoryDesk(t)
		asked := d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(firstSource), withLabel(label))
		var looksBack atomic.Bool
		s := desktest.Session(t, desktest.Host(func(ctx context.Context, r *desk.Request, send func(*desk.Reply) error) error {
			list := r.Inbox
			if r.Gather != nil {
				list = r.Gather.Inbox
			}
			if list != nil && list.Since < hotlinetest.Epoch-query.RecentSpan/2 {
				looksBack.Store(true)
			}
			return d.Handle(ctx, desk.Officer{}, r, send)
		}))
		ignore := func(error) {}
		g := query.Gatherer{Log: &query.Log{Profile: profileOf(s), Conn: &query.Connection{Client: s.Client, Warn: ignore}, Warn: ignore}}
		ctx, act := desk.BeginAct(t.Context())
		defer act.End()
		_, _, err := g.FindCaseDetection(ctx, asked.ID.String(), nil)
		d.must(err)
		act.Wait(ctx)
		return looksBack.Load()
	})
}

// Promise: under a strict label the signer is told that the codes of a header are not sealed.
func TestPassOnTellsOfUnsealedCodes(t *testing.T) {
	checkEachLabel(t, missingIsDefault, func(label hotline.TLP) bool {
		x := newScene(t)
		x.TLP, x.Confirms = label, hotline.TrafficEnded
		return strings.Contains(strings.Join(x.review(t).Readers, "\n"), inEnglish().Text("write.readers-codes"))
	})
}
