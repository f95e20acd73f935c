package exercise_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/exercise"
)

// Promise: an old announcement finds its built-in scenario in every later release, and each text of
// that scenario exists in every language.
func TestBuiltInScenariosNeverChange(t *testing.T) {
	digests := map[string]string{"we-warn.1": "96c10124ff28", "we-ask.1": "a88bc79239ac", "flood.1": "6658f178acb2"}
	for _, b := range exercise.BuiltIns {
		s := b.Between("XC", []hotline.Party{"XD", "XA"}[:len(b.Script().With)])
		if name := fmt.Sprint(b.Name, ".", b.Version); s.Short() != digests[name] {
			t.Errorf("%s has the digest %s: add a version instead", name, s.Short())
		}
		texts := []string{s.Name, s.Scenario, s.Name + "-choice"}
		for _, x := range s.Steps {
			if x.Party == "XB" || x.Do != exercise.Inject && !x.ByHand {
				t.Errorf("%s: %+v", b.Name, x)
			}
			texts = append(texts, x.Text)
		}
		for _, l := range codebook.Languages {
			for _, key := range texts {
				if text := s.Say(codebook.Open(l), key); strings.HasPrefix(text, "exercise.") || strings.Contains(text, "{") {
					t.Errorf("%s reads in %s as %q", key, l, text)
				}
			}
		}
	}
}

const victimFirst = `name = "ask"
lead = "XA"
with = ["XB"]
lasts = "1h"
scenario = "XB asks first."
[[step]]
id = "seen"
at = "0s"
party = "XB"
do = "inject"
text = "Ask XA."
log = "{time} 192.0.2.1 -> 192.0.2.2"
[[step]]
id = "ask"
at = "0s"
party = "XB"
do = "inquiry"
of = "seen"
[[expect]]
of = "ask"
from = "XB"
is = "tendered"
within = "5m"
`

// Promise: a scenario that is malformed or too large is refused with its line.
func TestBadInjectsAreRefusedWithTheirLine(t *testing.T) {
	if _, err := exercise.Read([]byte(victimFirst)); err != nil {
		t.Fatal(err)
	}
	const step = "[[step]]\nid = \"s%d\"\nat = \"0s\"\nparty = \"XB\"\ndo = \"text\"\n"
	var many strings.Builder
	for n := range 99 {
		fmt.Fprintf(&many, step, n)
	}
	for _, c := range []struct {
		old, now string
		line     int
	}{
		{`text = "Ask XA."`, `text = ""`, 6},
		{`text = "Ask XA."`, `text = "` + strings.Repeat("a", hotline.MaxText) + `"`, 11},
		{`{time}`, strings.Repeat("a", 17<<10), 12},
		{`of = "seen"`, `log = "a"`, 18},
		{`of = "seen"`, `to = ["XC"]`, 18},
		{`do = "inquiry"`, `do = "reply"`, 18},
		{`party = "XB"`, `party = "XA"`, 18},
		{`of = "ask"`, `of = "seen"`, 20},
		{`[[expect]]`, many.String() + `[[expect]]`, 19 + 98*5},
		{`[[expect]]`, "#" + strings.Repeat("a", exercise.MaxFile) + "\n[[expect]]", 1},
	} {
		_, err := exercise.Read([]byte(strings.Replace(victimFirst, c.old, c.now, 1)))
		if faults, ok := errors.AsType[strict.Faults](err); !ok || faults[0].Line != c.line {
			t.Errorf("%.30s: %.200v, want line %d", c.now, err, c.line)
		}
	}
}

// Promise: what officers send without any mark meets the steps, each state's request its own, and
// an inject appears only once its statement is there.
func TestOfficersMeetAFloodWithoutMarks(t *testing.T) {
	s := exercise.BuiltIns[2].Between("XA", []hotline.Party{"XB", "XC"})
	e := &exercise.Exercise{Script: s, Record: exercise.Record{Party: "XA", T0: t0}}
	r := &e.Record
	send := func(seconds int, st exercise.Statement) *exercise.Statement {
		r.Now = t0 + hotline.Time(seconds*1000)
		st.ID, st.At, st.Precedence = hotline.ID{byte(seconds)}, r.Now, hotline.Immediate
		st.Received = map[hotline.Party]hotline.Time{st.To[0]: r.Now}
		if st.Case == nil {
			st.Case = &hotline.CaseID{Party: st.From, ID: st.ID}
		}
		r.Statements = append(r.Statements, st)
		return &st
	}
	expectOpen := func(want string) {
		t.Helper()
		var open []string
		for _, x := range e.Injects(r.Now) {
			if !x.IsDone {
				open = append(open, x.ID)
			}
		}
		if got := strings.Join(open, " "); got != want {
			t.Errorf("open injects: %q, want %q", got, want)
		}
	}
	xa, xc := []hotline.Party{"XA"}, []hotline.Party{"XC"}

	r.Now = t0
	expectOpen("seen-1 seen-2")
	request := send(40, exercise.Statement{Kind: hotline.KindInquiry, From: "XA", By: "XA-O1", To: xc})
	expectOpen("seen-1")
	send(50, exercise.Statement{Kind: hotline.KindReply, From: "XC", To: xa, Re: &request.ID, Case: request.Case})
	expectOpen("seen-1 quiet-2")
	send(60, exercise.Statement{Kind: hotline.KindText, From: "XA", To: xc, Case: request.Case, SaysEnded: true})
	expectOpen("seen-1")

	r.Closed = r.Now + 1
	terms, _ := hotline.Profile("crisis")
	v := exercise.Evaluate(s, r, &terms)
	var got []exercise.Outcome
	for _, x := range v.Results {
		got = append(got, x.Outcome)
	}
	if want := "[missing not-due not-due not-due met open met met]"; fmt.Sprint(got) != want {
		t.Errorf("%v, want %s", got, want)
	}
	if x := v.Results[4]; x.By != "XA-O1" || x.At-x.Since != 40_000 {
		t.Errorf("the request to XC: %+v", x)
	}
}

// Promise: what is sent after the end earns nothing, and nobody has missed a step that was not yet
// due.
func TestOnlyPlayCounts(t *testing.T) {
	s := exercise.BuiltIns[1].Between("XA", []hotline.Party{"XB"})
	request := exercise.Statement{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XA", To: []hotline.Party{"XB"},
		Case: &hotline.CaseID{Party: "XA", ID: hotline.ID{1}}, Precedence: hotline.Immediate, At: t0 + 1000,
		Received: map[hotline.Party]hotline.Time{"XB": t0 + 1000}}
	closing := exercise.Statement{ID: hotline.ID{2}, Kind: hotline.KindReply, From: "XB", To: []hotline.Party{"XA"},
		Case: request.Case, Re: &request.ID, At: t0 + 3000, IsAfterEnd: true}
	e := &exercise.Exercise{Script: s, Record: exercise.Record{Party: "XB", T0: t0, Closed: t0 + 2000, IsStopped: true,
		Now: t0 + 86_400_000, Statements: []exercise.Statement{request, closing}}}

	terms, _ := hotline.Profile("crisis")
	if v := exercise.Evaluate(s, &e.Record, &terms); v.Judged != 0 || v.Passed {
		t.Errorf("got %+v, want nothing judged", v.Results)
	}
	if shown := e.Injects(e.Record.Now); len(shown) != 1 || shown[0].IsDone {
		t.Errorf("got the injects %+v, want one that is not done", shown)
	}
}
