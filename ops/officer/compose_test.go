package officer_test

import (
	"bytes"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

const ofXB, ofXC = "203.0.113.1", "192.0.2.1"

// assessed returns the composer of an operator of XA, in a case that has been assessed for two
// victims. There is no group: the case is made of values.
func assessed(t *testing.T, label string) *compose.Composer {
	t.Helper()
	var parties []*hotlinetest.Party
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		parties = append(parties, hotlinetest.NewParty(code, "compose"))
	}
	c, docs := hotlinetest.Draft(hotlinetest.Terms("crisis"), parties...), new(ceremony.Documents)
	c.Suite = hotline.Suite3
	err := docs.Add(hotlinetest.Amend(nil, c, parties...).Raw)
	for _, p := range parties {
		err = errors.Join(err, docs.Add(p.Directory(1).Raw))
	}
	if err != nil {
		t.Fatal(err)
	}
	now := func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)).Add(time.Hour) }
	s := &compose.Composer{From: history.Material{Case: history.OfHit("XA", nil), Owners: new(history.Owners)},
		Profile: home.New(&home.Settings{Party: "XA"}, docs, docs.Directory("XA").OfficerByName("XA-O1"), now, nil)}
	s.From.Owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	s.From.Owners.AddList("XC", []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")})
	planOf(t, s, hotline.KindDetection, form.Answers{"tlp": {label},
		"observation": {"198.51.100.7 -> " + ofXB, "198.51.100.7 -> " + ofXC}})
	s.From.Subject = s.From.Case.Entries[0]
	planOf(t, s, hotline.KindAssessment, form.Answers{"verdict": {"notifiable"}, "notify": {"all"}, "nature": {"attack"},
		"category": {"other"}, "relation": {"origin"}, "state": {"ongoing"},
		"answer": slices.Repeat([]string{"yes"}, len(c.Questions))})
	return s
}

func fill(s *compose.Composer, k hotline.Kind, a form.Answers) (*compose.Message, error) {
	in, err := form.Parse(form.Of(k), "", a, s.Convention(), s.Time())
	if err != nil {
		return nil, err
	}
	return s.Compose(in)
}

// planOf composes a message, and adds its parts to the case.
func planOf(t *testing.T, s *compose.Composer, k hotline.Kind, a form.Answers) []*compose.Message {
	t.Helper()
	m, err := fill(s, k, a)
	if err != nil {
		t.Fatal(k, err)
	}
	parts := compose.SplitByAddressees(m)
	for _, part := range parts {
		n := len(s.From.Case.Entries) + 1
		st := &hotline.Statement{ID: hotline.ID{byte(n)}, Header: part.Header()}
		st.Header.From, st.Header.Issued = "XA", s.Time()+hotline.Time(n)
		s.From.Case = s.From.Case.With(st, part.Body)
	}
	return parts
}

func holds(m *compose.Message, text string) bool {
	return bytes.Contains(hotline.MustMarshal(m.Body), []byte(text))
}

// Promise: each victim gets its own address and no other's, in the rows and in the words, under the
// label of the case.
func TestEachVictimGetsItsOwnAlert(t *testing.T) {
	parts := planOf(t, assessed(t, "RED"), hotline.KindAlert,
		form.Answers{"releaser": {"XA-R1"}, "text": {"It hit " + ofXB + " and " + ofXC + " at night."}})
	if len(parts) != 2 {
		t.Fatalf("%d alerts", len(parts))
	}
	for _, m := range parts {
		if len(m.To) != 1 || holds(m, ofXB) != (m.To[0] == "XB") || holds(m, ofXC) != (m.To[0] == "XC") || m.TLP != hotline.TLPRed {
			t.Errorf("to %v, %s: %+v", m.To, m.TLP, m.Body)
		}
	}
}

// Promise: the author sees the offset that this machine gave a zone, since its rules may be old.
func TestOffsetOfAPlaceIsShown(t *testing.T) {
	for zone, shown := range map[string]bool{"Asia/Tokyo": true, "+09:00": false, "UTC": false} {
		m, err := fill(assessed(t, "AMBER"), hotline.KindDetection,
			form.Answers{"observation": {"2020-01-02 03:04:05 " + zone + " 198.51.100.7 -> " + ofXB}})
		if err != nil {
			t.Fatal(err)
		}
		remarks := strings.Join(m.ObservationCautions(codebook.Open(codebook.English)), "\n")
		if strings.Contains(remarks, "+09:00") != shown {
			t.Errorf("%s: %s", zone, remarks)
		}
	}
}

// Promise: composing changes nothing in its material, so a decision in one form leaves no trace in
// the next.
func TestComposingLeavesItsMaterialAlone(t *testing.T) {
	s := assessed(t, "AMBER")
	m, err := fill(s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}, "to": {"XB"}, "target": {ofXC}})
	if err != nil || !holds(m, ofXC) {
		t.Fatalf("the officer's decision is not followed: %+v, %v", m, err)
	}
	if s.From.Owners.Settled(history.Addr(ofXC)) {
		t.Error("the decision is in the material")
	}
}

// Promise: without the lists of networks no target is given to anybody on a guess. A statement
// without targets still leaves.
func TestTargetsNeedTheListsOfNetworks(t *testing.T) {
	s := assessed(t, "AMBER")
	s.From.Owners, s.From.OwnersErr = nil, errors.New("no answer")
	if _, err := fill(s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}}); !errors.Is(err, s.From.OwnersErr) {
		t.Errorf("an alert with targets: %v", err)
	}
	if _, err := fill(s, hotline.KindText, form.Answers{"to": {"XB"}, "text": {"Please call."}}); err != nil {
		t.Errorf("a text: %v", err)
	}
}

// Promise: a follow-up adds to what its addressee was told, and a correction retracts only that
// addressee's reports of the wrong value.
func TestFollowUpBuildsOnWhatWasTold(t *testing.T) {
	s := assessed(t, "AMBER")
	planOf(t, s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}})
	s.From.Subject = s.From.Case.Alerts()[0]
	a := form.Answers{"releaser": {"XA-R1"}, "text": {"More."}, "observation": {"198.51.100.8 -> " + ofXB}}
	m, err := fill(s, hotline.KindSupplement, a)
	if err != nil || !holds(m, "198.51.100.7") || !holds(m, "198.51.100.8") {
		t.Fatalf("the follow-up: %+v, %v", m, err)
	}
	a["wrong"] = []string{"198.51.100.7"}
	if m, err = fill(s, hotline.KindSupplement, a); err != nil || holds(m, "198.51.100.7") ||
		!slices.Equal(compose.CorrectionOf(m).Retract, []*history.Entry{s.From.Subject}) {
		t.Errorf("the correction: %+v, %v", m, err)
	}
}

// Promise: a correction says again all that was right in the reports that it retracts. A final
// report stays one, so that it is not owed again.
func TestCorrectionLosesNoDetail(t *testing.T) {
	const wrong = "198.51.100.7"
	s := assessed(t, "AMBER")
	planOf(t, s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}})
	s.From.Subject = s.From.Case.Alerts()[0]
	details := map[hotline.Kind]string{hotline.KindSupplement: "impact", hotline.KindProgress: "measures", hotline.KindFinal: "cause"}
	for _, k := range slices.Sorted(maps.Keys(details)) {
		planOf(t, s, k, form.Answers{"releaser": {"XA-R1"}, "text": {"News."}, "state": {"ended"},
			details[k]: {"The " + details[k] + " of " + wrong}})
	}
	m, err := fill(s, hotline.KindSupplement, form.Answers{"releaser": {"XA-R1"}, "text": {"Sorry."}, "wrong": {wrong}})
	if err != nil {
		t.Fatal(err)
	}
	parts, err := s.CorrectionMessages(m)
	for k, name := range details {
		if !slices.ContainsFunc(parts, func(x *compose.Message) bool {
			return x.Kind == k && holds(x, "The "+name+" of [wrong]") && !holds(x, wrong) && x.Body.Validate() == nil
		}) {
			t.Errorf("no %s says the %s again; error %v", k, name, err)
		}
	}
}

// Promise: taking back a target clears no source. The reader would unblock a real attacker.
func TestWrongTargetKeepsItsSources(t *testing.T) {
	s := assessed(t, "AMBER")
	planOf(t, s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}})
	s.From.Subject = s.From.Case.Alerts()[0]
	m, err := fill(s, hotline.KindSupplement, form.Answers{"releaser": {"XA-R1"}, "text": {"Mistyped."}, "wrong": {ofXB}})
	if err != nil {
		t.Fatal(err)
	}
	parts, err := s.CorrectionMessages(m)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []*compose.Message{m, parts[0]} {
		if !holds(x, "198.51.100.7") || holds(x, ofXB) {
			t.Errorf("the %s has %+v", x.Kind, hotline.TrafficOf(x.Body))
		}
	}
}

// Promise: while a party's list of networks cannot be read, a target that may be in it goes to no
// other party by default.
func TestUnreadListProtectsItsParty(t *testing.T) {
	const unlisted = "198.18.0.1"
	s := assessed(t, "AMBER")
	s.From.Case, s.From.Owners.Unread = history.OfHit("XA", nil), []hotline.Party{"XC"}
	for to, want := range map[string]bool{"XB": false, "XC": true} {
		m, err := fill(s, hotline.KindInformation,
			form.Answers{"to": {to}, "text": {"Seen."}, "observation": {"198.51.100.7 -> " + unlisted}})
		if err != nil || holds(m, unlisted) != want {
			t.Errorf("to %s: %+v, %v", to, m, err)
		}
	}
}

// Promise: a victim that has left the convention does not hold up the warning to the others.
func TestWarningGoesToThoseWhoStillTakePart(t *testing.T) {
	s := assessed(t, "AMBER")
	first := s.Convention()
	next := first.Convention
	next.Version, next.Previous, next.ValidFrom, next.Parties = 2, first.Hash, s.Time(), first.Parties[:2]
	stay := []*hotlinetest.Party{hotlinetest.NewParty("XA", "compose"), hotlinetest.NewParty("XB", "compose")}
	if err := s.Documents.Add(hotlinetest.Amend(first, &next, append(stay, hotlinetest.NewParty("XC", "compose"))...).Raw); err != nil {
		t.Fatal(err)
	}
	parts := planOf(t, s, hotline.KindAlert, form.Answers{"releaser": {"XA-R1"}})
	if len(parts) != 1 || !slices.Equal(parts[0].To, []hotline.Party{"XB"}) || holds(parts[0], ofXC) {
		t.Errorf("%d warnings, the first %+v", len(parts), parts[0])
	}
}

// Promise: the review of a statement to every party names those that cannot get it.
func TestEverybodyNamesWhoIsLeftOut(t *testing.T) {
	d := newMemoryDesk(t)
	documents := new(ceremony.Documents)
	d.must(errors.Join(documents.Add(d.session.Convention().Raw), documents.Add(d.parties["XA"].Directory(1).Raw),
		documents.Add(d.parties["XB"].Directory(1).Raw)))
	d.session.Documents = documents
	m := d.fillForm(hotline.KindText, nil, form.Answers{"to": {form.Everybody}, "text": {"Good morning."}})
	d.wantAll("the cautions", strings.Join(m.ObservationCautions(inEnglish().Book), " "), "XC")
}
