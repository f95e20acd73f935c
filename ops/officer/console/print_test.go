package console

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// twoOfficers are an operator and a releaser, who can send real statements together.
type twoOfficers struct {
	*farBrowser
	releaser *farBrowser
}

func openTwoOfficers(t *testing.T, w *far.Network, party int) *twoOfficers {
	return &twoOfficers{openFarConsole(t, w, party, "O1"), openFarConsole(t, w, party, "R1")}
}

func (s *twoOfficers) release(k hotline.Kind, about *hotline.Statement, pairs ...string) *hotline.Statement {
	s.Helper()
	r := s.releaser.session()
	st := s.send(k, about, append(pairs, "status=ACTUAL", "releaser="+r.Self.Name)...)
	draft, err := r.Reader().Draft(s.Context(), st.ID.String())
	s.must(err)
	act := r.PrepareRelease(draft)
	s.must(act.Sign(s.Context(), review.Consent{}))
	time.Sleep(5 * time.Second)
	return act.Sent().Statement
}

// Promise: the page of a day keeps a refusal and its decision, and an older attack that goes on,
// among newer and more urgent cases. It leaves out no case.
func TestPageOfADayKeepsWhatMatters(t *testing.T) {
	quick.Omit(t, "eleven cases between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa, xb := openTwoOfficers(t, w, 0), openTwoOfficers(t, w, 1)
		ask := func(precedence, title string) *hotline.Statement {
			return xb.release(hotline.KindInquiry, nil, "to=XA", "request=stop", "precedence="+precedence, "question="+title)
		}
		ask("ROUTINE", "Water works")
		xa.release(hotline.KindReply, ask("ROUTINE", "Hospital portal"), "outcome=stop=refused", "ground=needs-legal-request")
		for n := range 8 {
			ask("IMMEDIATE", fmt.Sprint("Target ", n))
		}
		ended := ask("IMMEDIATE", "Railway")
		xa.release(hotline.KindReply, ended, "outcome=stop=done")
		xb.send(hotline.KindInformation, nil, "status=ACTUAL", "re="+ended.ID.String(), "traffic=ended")
		xb.shows("/print/hotline", said("declined"), "Decide whether to send XA a formal request",
			"Water works", "[11]", "Railway", `!id="left-out"`)
	})
}

// Promise: a RED page of the day offers one up to AMBER, and its summary does not come along.
func TestPageOfADayUpToAmber(t *testing.T) {
	playAttack(t, 2, func(xa, xb *watch) {
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Water works")
		xa.shows("/print/hotline", "!up-to")
		xb.send(hotline.KindText, nil, "to=XA", "case="+q.ID.String(), "tlp=RED", "text=Between us.")
		whole := xa.do("summary", anyTrips, "/print/hotline", "summary", "They say: between us.").do("page", anyTrips, xa.next).page
		if !strings.Contains(whole, "They say: between us.") || !strings.Contains(whole, `<a href="?in=en&amp;up-to=TLP%3AAMBER"`) {
			xa.Errorf("no plain link to the AMBER page: %s", whole)
		}
		xa.shows("/print/hotline?in=en&up-to=TLP%3AAMBER", "Water works", "only a part", "!etween us", "!TLP:RED",
			"?in=fr&up-to=TLP%3AAMBER")
	})
}
