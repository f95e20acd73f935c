package casefile_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// lossStory returns a case of XA and XB, and XB's view of it. Each word of story is one statement,
// with its place as id and time: "ask" is XB's request to stop, "ack" XA's acknowledgement of the
// newest, and "warn" and "reject" are XA's too. At "loss", XA begins a new log.
func lossStory(story string) (*casefile.File, casefile.Viewpoint) {
	var list []casefile.Statement
	var asked hotline.ID
	directories := []*hotline.SignedDirectory{{Directory: hotline.Directory{Generation: 1}}}
	for n, word := range strings.Fields(story) {
		x := casefile.Statement{ID: hotline.ID{byte(n + 1)}, From: "XA", To: []hotline.Party{"XB"},
			Time: hotline.Time(n + 1), Status: hotline.Actual, Precedence: hotline.Flash, Read: true}
		switch word {
		case "loss":
			directories = append(directories, &hotline.SignedDirectory{Directory: hotline.Directory{Generation: 2, Issued: x.Time}})
			continue
		case "ask":
			x.Kind, x.From, x.To, asked = hotline.KindInquiry, "XB", []hotline.Party{"XA"}, x.ID
			x.Requests = []hotline.Request{hotline.RequestStop}
		case "ack":
			x.Kind, x.Re = hotline.KindAcknowledgement, asked
		case "reject":
			x.Kind, x.Re = hotline.KindReject, asked
		case "warn":
			x.Kind = hotline.KindAlert
		}
		list = append(list, x)
	}
	convention := &hotline.SignedConvention{Convention: hotline.Convention{Parties: []hotline.Member{{Party: "XA"}, {Party: "XB"}}}}
	v := casefile.Viewpoint{Self: "XB", Now: 100, Convention: convention,
		Directories: func(p hotline.Party) []*hotline.SignedDirectory {
			return map[hotline.Party][]*hotline.SignedDirectory{"XA": directories}[p]
		}}
	return casefile.New(hotline.CaseID{Party: list[0].From, ID: list[0].ID}, list), v
}

// Promise: a party counts as absent only for what its lost log is known to have held. Its recovery
// excuses it from nothing that its new log has got.
func TestWhoCanStillAnswer(t *testing.T) {
	for _, c := range []struct {
		story string
		about byte
		lost  bool
	}{
		{"ask ack", 1, false},
		{"ask ack loss", 1, true},
		{"ask ack loss", 0, true},
		{"ask loss", 1, false},
		{"loss ask ack", 2, false},
		{"ask ack loss ask", 4, false},
		{"ask ack loss ask ack", 1, true},
		{"ask ack loss ask ack", 0, false},
		{"ask ack ask loss ack", 3, false},
		{"warn loss", 1, true},
		{"warn loss ask reject", 3, true},
		{"warn loss warn", 1, false},
	} {
		f, v := lossStory(c.story)
		if got := f.AbsenceOf(v, "XA", hotline.ID{c.about}); got.HasLostLog() != c.lost || got.HasLeft() {
			t.Errorf("%s, about %d: %+v", c.story, c.about, got)
		}
	}
	f, v := lossStory("ask ack loss")
	if v.Now = 2; f.AbsenceOf(v, "XA", hotline.ID{}).IsAbsent() {
		t.Error("a loss counts before its date")
	}
	if v.Convention.Parties = v.Convention.Parties[1:]; !f.AbsenceOf(v, "XA", hotline.ID{}).HasLeft() {
		t.Error("XA has left, and can answer")
	}
}

// Promise: nobody is told to wait for a party that cannot answer. A victim's loss leaves us the
// turn to stop the traffic.
func TestNobodyWaitsForAnAbsentParty(t *testing.T) {
	for _, c := range []struct {
		story   string
		hasLeft bool
		waits   bool
	}{
		{"ask ack", false, true},
		{"ask ack", true, false},
		{"ask ack loss", false, false},
		{"ask ack loss ask", false, true},
	} {
		f, v := lossStory(c.story)
		if c.hasLeft {
			v.Convention.Parties = v.Convention.Parties[1:]
		}
		a := f.AttacksFor(v, true)[0]
		next := f.Next(v, a.Stop.ID)
		if !a.GoesOn() || a.Absence.IsAbsent() == c.waits || (a.Movers != nil) != c.waits || (next != nil) != c.waits {
			t.Errorf("%+v: %+v, the turn of %v, and the step %+v", c, a.Absence, a.Movers, next)
		}
	}
	f, v := lossStory("ask ack loss")
	lost := v.Directories("XA")
	v.Self, v.Directories = "XA", func(hotline.Party) []*hotline.SignedDirectory { return lost }
	if a := f.AttacksFor(v, true)[0]; a.Absence.Party != "XB" || a.Step == nil || a.Step.Do != casefile.Reply {
		t.Errorf("the asked state has %+v, and the step %+v", a.Absence, a.Step)
	}
}
