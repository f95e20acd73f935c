package form

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: an answer that the officer has emptied does not come back from the assessment.
func TestEmptiedAnswerStaysEmpty(t *testing.T) {
	alert := hotlinetest.AlertBody()
	alert.Facts.Indicators, alert.Facts.Actor = []string{"secret.example.org"}, 3
	b, err := BodyFromAnswers(Of(hotline.KindAlert), Answers{"indicator": {}, "actor": {""}}, alert)
	if got := history.FactsOf(b); err != nil || got.Indicators != nil || got.Actor != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}

// Promise: a file of any name can be evidence. Its statement holds a plain form of the name, with
// the type at the end.
func TestEveryNameFitsAStatement(t *testing.T) {
	for name, want := range map[string]string{
		"trace.pcap": "trace.pcap", "a\nb\x1b[2J.txt": "a b⟨U+001B⟩[2J.txt", "bad\xff.bin": "bad⟨FF⟩.bin",
		strings.Repeat("é", 120) + ".png": strings.Repeat("é", 98) + ".png",
	} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := HashLocalFile("attached", path)
		if err != nil || f.Name != want {
			t.Errorf("%q: %+v, %v", name, f, err)
			continue
		}
		f.TLP = hotline.TLPRed
		if err := (&hotline.Evidence{Obtained: 1, Text: "x", File: f}).Validate(); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// Promise: facts that an officer does not give are those of the named statement, and without one
// they are not assessed.
func TestFactsComeFromTheNamedStatement(t *testing.T) {
	alert := &hotline.Alert{Facts: hotline.Facts{Nature: 1, Category: 4, Relation: 1, Sectors: []uint16{1},
		Actor: 1, State: 1, Measures: "Two hosts are isolated."}}
	f := Of(hotline.KindFinal)
	b, err := BodyFromAnswers(f, Answers{"text": {"Over."}, "state": {"ended"}}, alert)
	if err != nil {
		t.Fatal(err)
	}
	if got := b.(*hotline.Final); got.Facts.Category != 4 || got.Facts.State == 1 ||
		got.Facts.Measures != alert.Facts.Measures || got.Measures != "" {
		t.Errorf("%+v", got)
	}
	if b, err = BodyFromAnswers(f, Answers{"text": {"Over."}}, nil); err != nil || b.(*hotline.Final).Facts.Nature != 3 {
		t.Errorf("%+v, %v", b, err)
	}
}

// Promise: no question closes before it is asked, no help is wanted for yesterday, and no reported
// event is still to come.
func TestTimesLieOnTheirSideOfNow(t *testing.T) {
	now, err := ceremony.ParseTime("2026-12-24T03:40:00Z")
	if err != nil {
		t.Fatal(err)
	}
	for name, coming := range map[string]bool{"closes": true, "proposed": true, "until": true,
		"wanted": true, "began": false, "detected": false, "ended": false} {
		before, after := Answers{name: {"2026-12-24 01:00"}}.checkTimes(now), Answers{name: {"2026-12-24 18:00"}}.checkTimes(now)
		if (before != nil) != coming || (after != nil) == coming {
			t.Errorf("%s: before now %v, after now %v", name, before, after)
		}
	}
	for i := range Forms {
		for _, v := range schema.Values(Forms[i].Kind.Rules().Body()) {
			if v.Value.Type() == reflect.TypeFor[hotline.Time]() && v.When == 0 {
				t.Errorf("%s: say whether the time --%s lies in the past", Forms[i].Kind, v.Flag)
			}
		}
	}
}

// Promise: an authority answers a question with the number of an option or with its words, and a
// refusal shows both.
func TestPositionTakesTheWordsOfAnOption(t *testing.T) {
	f, of := Of(hotline.KindPosition), &hotline.Question{Options: []string{"Yes", "Not now"}}
	for answer, want := range map[string]uint8{"2": 2, "not now": 2, "YES": 1} {
		given := Answers{"choice": {answer}, "confidence": {"high"}}
		if _, err := BodyFromAnswers(f, given, nil); err != nil {
			t.Errorf("%q before the question is known: %v", answer, err)
		}
		if b, err := BodyFromAnswers(f, given, of); err != nil || b.(*hotline.Position).Choice != want {
			t.Errorf("%q: %+v, %v, want option %d", answer, b, err, want)
		}
	}
	if _, err := BodyFromAnswers(f, Answers{"choice": {"3"}}, of); err == nil || !strings.Contains(err.Error(), "1 (Yes), 2 (Not now)") {
		t.Errorf("an option that the question does not have: %v", err)
	}
}

// Promise: each kind that officers sign has a form, or a command that is more than a form.
func TestEveryKindOfOfficersHasAForm(t *testing.T) {
	for _, r := range hotline.Kinds() {
		other := slices.Contains([]hotline.Kind{hotline.KindAcknowledgement, hotline.KindLadder,
			hotline.KindContacts, hotline.KindPicture, hotline.KindNetworks, hotline.KindExplanation,
			hotline.KindQuietPosition}, r.Kind)
		if r.Class == hotline.ByOfficers && (Of(r.Kind) == nil) != other {
			t.Errorf("%s: form %v", r.Name, Of(r.Kind))
		}
	}
}

// Promise: a wrong answer is refused with its name, before a key is opened.
func TestWrongAnswerIsNamed(t *testing.T) {
	for name, given := range map[string]Answers{
		"to":          {"text": {"words"}},
		"text":        {"to": {"XB"}},
		"precedence":  {"to": {"XB"}, "text": {"words"}, "precedence": {"FAST"}},
		"tlp":         {"to": {"XB"}, "text": {"words"}, "tlp": {"PINK"}},
		"status":      {"to": {"XB"}, "text": {"words"}, "status": {"REAL"}},
		"disposition": nil,
	} {
		f := Of(hotline.KindText)
		if given == nil {
			f = Of(hotline.KindReply)
		}
		var failed *fault.Failure
		if err := f.Check("", given); !errors.As(err, &failed) || failed.Field != name || failed.Effect != fault.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
}
