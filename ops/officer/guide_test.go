package officer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// guided returns the questions of a form for an officer of XA, under a convention in which two
// "yes" answers make a case notifiable.
func guided(t *testing.T, post string, k hotline.Kind, given form.Answers) (*Session, map[string]guide.Question) {
	t.Helper()
	xa, xb := hotlinetest.NewParty("XA", "guide"), hotlinetest.NewParty("XB", "guide")
	terms := hotlinetest.Terms("crisis")
	terms.Threshold = 2
	s := &Session{Settings: &home.Settings{Party: "XA", Officer: xa.Name(post)}, Documents: new(ceremony.Documents), Key: xa.Officer(post),
		Now: func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)).Add(time.Minute) }}
	for _, raw := range [][]byte{hotlinetest.Convention(terms, xa, xb).Raw, xa.Directory(1).Raw, xb.Directory(1).Raw} {
		if err := s.Documents.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Identify(); err != nil {
		t.Fatal(err)
	}
	g := &guide.Guide{Form: form.Of(k), Message: &compose.Message{Kind: k, Status: hotline.Actual, Precedence: hotline.Priority}}
	s.Composer().guide(history.Material{}).BuildQuestions(g, nil, given)
	list := map[string]guide.Question{}
	for _, q := range g.Questions {
		list[q.Name] = q
	}
	return s, list
}

// offeredWords returns the answers that a question offers.
func offeredWords(q guide.Question) (list []string) {
	for _, c := range q.Choices {
		list = append(list, c.Answer)
	}
	return list
}

// Promise: each form accepts every answer that its guide offers, and each coded one has a text.
func TestOfferedAnswersAreAccepted(t *testing.T) {
	for i := range form.Forms {
		f := &form.Forms[i]
		_, list := guided(t, "O1", f.Kind, nil)
		given := form.Answers{}
		for _, x := range f.Fields() {
			given[x.Name] = []string{sampleOf(f, x)}
		}
		for name, q := range list {
			if isTime := strings.HasSuffix(sampleOf(f, q.Field), "T12:00:00Z"); isTime != q.Time {
				t.Errorf("%s: %s is a time: %v", f.Kind, name, q.Time)
			}
			for _, c := range q.Choices {
				with := form.Answers{}
				for k, v := range given {
					with[k] = v
				}
				with[name] = []string{c.Answer}
				if c.Answer == "below-threshold" {
					delete(with, "notify")
				}
				if err := f.Check("", with); err != nil {
					t.Errorf("%s: %s %q: %v", f.Kind, name, c.Answer, err)
				}
				if c.Text != "" && codebook.Open(codebook.English).Text(c.Text) == string(c.Text) {
					t.Errorf("%s: %s %q has no text %s", f.Kind, name, c.Answer, c.Text)
				}
			}
		}
	}
}

// Promise: an answer takes away the choices that contradict it, and the convention decides where
// the officer may not.
func TestAnswersNarrowOtherChoices(t *testing.T) {
	_, q := guided(t, "O1", hotline.KindAssessment, form.Answers{"nature": {"accident"}})
	if got := offeredWords(q["actor"]); !slices.Equal(got, []string{"not-assessed"}) {
		t.Errorf("an accident has an actor: %v", got)
	}
	if got := offeredWords(q["category"]); slices.Contains(got, "cybercrime") {
		t.Errorf("an accident is a crime: %v", got)
	}
	if got := offeredWords(q["verdict"]); len(got) != 2 || !q["notify"].Must {
		t.Errorf("verdicts %v, notify %+v", got, q["notify"])
	}
	_, q = guided(t, "O1", hotline.KindAssessment, form.Answers{"answer": {"yes", "no", "yes"}})
	if got := offeredWords(q["verdict"]); !slices.Equal(got, []string{"notifiable"}) {
		t.Errorf("two answers of yes leave %v", got)
	}
	_, q = guided(t, "O1", hotline.KindAssessment, form.Answers{"verdict": {"below-threshold"}})
	if _, asked := q["notify"]; asked || q["nature"].Must {
		t.Error("a case below the threshold asks for parties or facts")
	}
}

// Promise: a guide names only officers who may release, and asks for one where one officer is not
// enough.
func TestGuideNamesReleasers(t *testing.T) {
	s, q := guided(t, "O1", hotline.KindAlert, nil)
	if !q["releaser"].Must || len(q["releaser"].Choices) == 0 {
		t.Fatalf("%+v", q["releaser"])
	}
	for _, name := range offeredWords(q["releaser"]) {
		if o := s.Directory().OfficerByName(name); name == s.Self.Name || !o.Has(hotline.Releaser) {
			t.Errorf("%s may not release an alert", name)
		}
	}
	if _, q = guided(t, "O1", hotline.KindInquiry, form.Answers{"status": {"EXERCISE"}}); q["releaser"].Must {
		t.Error("an exercise needs one officer")
	}
}
