package timeline

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

const minute = hotline.Time(60_000)

// story collects statements, a minute apart unless one has a time.
type story []casefile.Statement

func (s *story) add(k hotline.Kind, from, to hotline.Party, x casefile.Statement) hotline.ID {
	n := len(*s) + 1
	x.ID, x.Kind, x.From, x.To = hotline.ID{byte(n)}, k, from, []hotline.Party{to}
	if x.Time == 0 {
		x.Time = hotline.Time(n) * minute
	}
	x.Issued = x.Time
	*s = append(*s, x)
	return x.ID
}

func (s story) of() *Timeline { return Of(casefile.New(hotline.CaseID{}, s)) }

// columns returns the HTML of each column.
func columns(t *testing.T, line *Timeline) []string {
	t.Helper()
	html, err := line.Draw(codebook.Open(codebook.English))
	if err != nil {
		t.Fatal(err)
	}
	list, _, _ := strings.Cut(string(html), "</ol>")
	return strings.Split(list, "</li>")[:strings.Count(list, "</li>")]
}

// bandsAfter names the band that each column ends with.
func bandsAfter(t *testing.T, line *Timeline) (list []string) {
	for _, c := range columns(t, line) {
		band := "-"
		for _, class := range []string{"continues", "ended"} {
			if strings.Contains(c, `class="`+class+`" x1=`) {
				band = class
			}
		}
		list = append(list, band)
	}
	return list
}

// Promise: the band shows the victim's last word that stands. A sealed phrase counts only for a
// caller that can read it.
func TestBandFollowsTheVictim(t *testing.T) {
	var s story
	q := s.add(hotline.KindInquiry, "XA", "XB", casefile.Statement{})
	s.add(hotline.KindInformation, "XA", "XB", casefile.Statement{Re: q, Confirms: hotline.TrafficContinues})
	ended := s.add(hotline.KindInformation, "XA", "XB", casefile.Statement{Re: q, Confirms: hotline.TrafficEnded})
	s.add(hotline.KindRetract, "XA", "XB", casefile.Statement{Re: ended})
	s.add(hotline.KindText, "XA", "XB", casefile.Statement{})
	sealed := s.of()
	s[len(s)-1].Phrase = hotline.TrafficEnded
	for want, line := range map[string]*Timeline{"continues": sealed, "ended": s.of()} {
		if got := fmt.Sprint(bandsAfter(t, line)); got != "[- continues continues continues "+want+"]" {
			t.Errorf("%s, want it to end with %s", got, want)
		}
	}
}

// Promise: the band of an end stops where the case stops believing that word.
func TestBandOfAnEndStopsAtANewRequest(t *testing.T) {
	var s story
	ask := func(to hotline.Party) hotline.ID {
		return s.add(hotline.KindInquiry, "XB", to, casefile.Statement{Requests: []hotline.Request{hotline.RequestStop}})
	}
	end := func(to hotline.Party, q hotline.ID) {
		s.add(hotline.KindInformation, "XB", to, casefile.Statement{Re: q, Confirms: hotline.TrafficEnded})
	}
	want := func(story, bands string) {
		t.Helper()
		if got := fmt.Sprint(bandsAfter(t, s.of())); got != bands {
			t.Errorf("%s: %s, want %s", story, got, bands)
		}
	}
	end("XA", ask("XA"))
	again := ask("XA")
	s.add(hotline.KindReply, "XA", "XB", casefile.Statement{Re: again})
	want("it came back", "[- ended - -]")
	ask("XA")
	end("XA", again)
	want("it ended again", "[- ended - - - ended]")
	s = s[:3]
	s.add(hotline.KindRetract, "XB", "XA", casefile.Statement{Re: again})
	want("the new request was retracted", "[- ended ended ended]")
	s = s[:3]
	s[2].Issued = s[1].Issued - 1
	want("the request was signed before the end", "[- ended ended]")
	s[2].Issued, s[1].Time = s[1].Issued+1, s[2].Time+1
	want("the end arrived late", "[- - -]")
	s = s[:0]
	first, second := ask("XA"), ask("XC")
	end("XA", first)
	end("XC", second)
	ask("XA")
	want("it came back from one of two states", "[- - ended ended -]")
}

// Promise: a correction is one act and leaves the warning standing; an acknowledgement is a mark.
func TestCorrectionIsOneAct(t *testing.T) {
	var s story
	alert := s.add(hotline.KindAlert, "XA", "XB", casefile.Statement{})
	s.add(hotline.KindAcknowledgement, "XB", "XA", casefile.Statement{Re: alert})
	s.add(hotline.KindAlert, "XA", "XB", casefile.Statement{Time: 9*minute - 1})
	s.add(hotline.KindSupplement, "XA", "XB", casefile.Statement{Time: 9 * minute})
	s.add(hotline.KindRetract, "XA", "XB", casefile.Statement{Time: 9 * minute, Re: alert})
	acts := s.of().Acts
	if len(acts) != 2 || acts[0].Retracted || acts[0].To[0].State != Acknowledged || !acts[1].Correction ||
		acts[1].To[0].State != Waiting {
		t.Errorf("%+v", acts)
	}
}

// Promise: a picture has a limit, says what it leaves out, and still has the newest act and the word
// of a victim among those left out. A long silence is labelled, and a party's code stays text.
func TestLargeCaseKeepsWhatMatters(t *testing.T) {
	var s story
	for i := range 60 {
		x := casefile.Statement{}
		if i == 29 {
			x.Confirms = hotline.TrafficContinues
		}
		s.add(hotline.KindInformation, hotline.Party(fmt.Sprint("Y", i+10)), "XA", x)
	}
	s.add(hotline.KindFinal, "<b>\u202e", "XA", casefile.Statement{Time: (60 + 21*24*60) * minute})
	list := columns(t, s.of())
	last := list[len(list)-1]
	if len(list) != maxActs || !strings.Contains(list[maxActs/3], "38") || !strings.Contains(last, "21 d later") ||
		!strings.Contains(last, `class="continues"`) || strings.Count(last, `class="lane"`) != maxLanes ||
		strings.Contains(last, "<b>") || strings.Contains(last, "\u202e") {
		t.Errorf("%d columns; the gap and the last:\n%s\n%s", len(list), list[maxActs/3], last)
	}
}

// Promise: among many parties, those that only receive share a lane, which is ticked only when each
// of them has acknowledged.
func TestSilentPartiesShareALane(t *testing.T) {
	var s story
	alert := s.add(hotline.KindAlert, "XA", "XB", casefile.Statement{})
	s[0].To = []hotline.Party{"XB", "XC", "XD", "XE", "XF", "XG", "XH"}
	for n, p := range s[0].To {
		s.add(hotline.KindAcknowledgement, p, "XA", casefile.Statement{Re: alert})
		first := columns(t, s.of())[0]
		if strings.Count(first, `class="lane"`) != 2 || strings.Contains(first, `class="tick"`) != (n == 6) {
			t.Errorf("after %d acknowledgements:\n%s", n+1, first)
		}
	}
}

// Promise: the picture has the acts between states, those of a trail together, and says what each
// one said. Only an auditor's has a party's own records.
func TestTrailIsOnePicture(t *testing.T) {
	var first, onward story
	first.add(hotline.KindDetection, "XA", "", casefile.Statement{})
	first.add(hotline.KindInquiry, "XB", "XA", casefile.Statement{Requests: []hotline.Request{hotline.RequestStop}})
	onward.add(hotline.KindInquiry, "XA", "XC", casefile.Statement{Time: 5 * minute})
	f := casefile.New(hotline.CaseID{}, first)
	line := Of(casefile.New(hotline.CaseID{}, onward), f)
	list := columns(t, line)
	if len(list) != 2 || !strings.Contains(list[0], "stop the traffic") || strings.Contains(list[0], "inquiry") ||
		strings.Count(list[0], `class="lane"`) != 3 {
		t.Errorf("%q", list)
	}
	line.AddRecords(f)
	if list := columns(t, line); len(list) != 3 || !strings.Contains(list[0], "detection") {
		t.Errorf("%q", list)
	}
}
