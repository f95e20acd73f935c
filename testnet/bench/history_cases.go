package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// shape says what the smaller of two histories holds. The larger has largeScale times its cases.
type shape struct {
	parties, cases int
	texts          int  // free texts in each case, each acknowledged
	floods         bool // each third case is a request of XA to all other parties
	oneDay         bool // all cases are of the last day
}

const largeScale = 10

// shapes are the kinds of history, by the name that Options.Shape takes.
var shapes = map[string]shape{
	"usual":   {parties: 5, cases: 200, texts: 1},
	"crowded": {parties: 40, cases: 3, texts: 150, floods: true},
	"burst":   {parties: 2, cases: 200, oneDay: true},
}

// span returns the time that a history covers. Cases come at the same rate at both scales, so a
// command that reads only recent days costs the same in both.
func (s shape) span(scale int) time.Duration {
	if s.oneDay {
		return 20 * time.Hour
	}
	return AgedSpan / largeScale * time.Duration(scale)
}

// waitingTexts is how many statements wait for XA at the end of a history.
const waitingTexts = 5

// play writes closed cases at even intervals, and then leaves one open. XA is a side of each.
func (w *historyWriter) play(ctx context.Context, s shape, scale int) {
	self, peers := w.net.Parties[0], w.net.Parties[1:]
	count := s.cases * scale
	interval := hotline.Time(s.span(scale).Milliseconds()) / hotline.Time(count)
	end := network.Now() - hotline.Time((10 * time.Minute).Milliseconds())

	for n := 0; n < count && w.err == nil; n++ {
		w.now = max(w.now, end-interval*hotline.Time(count-n))
		from, to := self, peers[n/2%len(peers)]
		if n%2 == 1 {
			from, to = to, from
		}
		switch {
		case s.floods && n%3 == 2:
			w.playRequest(n, hotline.MaxTrafficRows, self, peers...)
		case n%5 == 4:
			w.playRequest(n, 8, from, to)
		default:
			w.playWarning(n, s.texts, from, to)
		}
		w.err = cmp.Or(w.err, ctx.Err())
	}

	w.now = max(w.now, end)
	alert := w.warn(count, peers[0], self)
	w.Open = alert.ID
	for range waitingTexts {
		text := network.UnsignedText(0, self.Code, "Do you see it too?")
		text.Case = alert.InCase()
		w.Waiting = append(w.Waiting, w.say(peers[0].Officer("L1"), text).ID)
	}
}

// exchange says a letter to one party, whose liaison acknowledges it.
func (w *historyWriter) exchange(author *network.Officer, to *network.Party, l network.Letter) *hotline.Statement {
	l.To = []hotline.Party{to.Code}
	st := w.say(author, l)
	w.say(to.Officer("L1"), network.UnsignedAcknowledgement(st))
	return st
}

// warn opens case n with a detection, an assessment and an acknowledged alert.
func (w *historyWriter) warn(n int, from, to *network.Party) *hotline.Statement {
	operator := from.Officer("O1")
	detection := w.say(operator, network.Letter{Kind: hotline.KindDetection, Detected: w.now,
		Body: &hotline.Detection{Text: caseText(n)}})

	letter := network.UnsignedAssessment(detection, caseFacts(n), "", to.Code)
	letter.Assessed = w.now
	assessment := w.say(operator, letter)

	letter = network.UnsignedAlert(detection, assessment, from.Officer("R1"), caseFacts(n), caseText(n))
	letter.Body.(*hotline.Alert).Traffic = w.traffic(n, 8)
	alert := w.exchange(operator, to, letter)
	if n == 0 && w.err == nil {
		w.Oldest, w.Case = alert.ID, *alert.InCase()
	}
	return alert
}

// playWarning plays a warning, texts in turn from both sides, and the final report.
func (w *historyWriter) playWarning(n, texts int, from, to *network.Party) {
	in := w.warn(n, from, to).InCase()
	sides := [2]*network.Party{to, from}
	for i := range texts {
		w.exchange(sides[i%2].Officer("L1"), sides[1-i%2], network.Letter{Kind: hotline.KindText, Case: in,
			Body: &hotline.Note{Language: "en", Text: fmt.Sprintf("What does host %d do now?", i)}})
	}

	facts := caseFacts(n)
	facts.State = 3 // ended
	w.exchange(from.Officer("O1"), to, network.Letter{Kind: hotline.KindFinal, Case: in, With: from.Officer("R1"),
		Body: &hotline.Final{Facts: facts, Language: "en", Text: "The host is cleaned."}})
}

// playRequest plays one case in which the victim asks each origin to stop. Each replies, and the
// victim confirms the end.
func (w *historyWriter) playRequest(n, rows int, victim *network.Party, origins ...*network.Party) {
	var in *hotline.CaseID
	for i, origin := range origins {
		inquiry := w.exchange(victim.Officer("O1"), origin, network.Letter{Kind: hotline.KindInquiry, Case: in,
			With: victim.Officer("R1"), Requests: []hotline.Request{hotline.RequestStop},
			Body: &hotline.Inquiry{Questions: []string{caseText(n)}, Title: caseFacts(n).Title,
				Traffic: w.traffic(n*len(origins)+i, rows)}})
		in = inquiry.InCase()
		if w.err == nil && victim == w.net.Parties[0] {
			w.Request = *in
		}

		w.exchange(origin.Officer("O1"), victim, network.Letter{Kind: hotline.KindReply, Case: in, Re: &inquiry.ID,
			With: origin.Officer("R1"), Disposition: hotline.Conclusive,
			Outcomes: []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}},
			Body:     &hotline.Words{Text: "The provider has stopped it."}})
		w.exchange(victim.Officer("O1"), origin, network.Letter{Kind: hotline.KindInformation, Case: in,
			Re: &inquiry.ID, Confirms: hotline.TrafficEnded, Body: &hotline.Information{Text: "It has ended."}})
	}
}

func caseFacts(n int) hotline.Facts {
	facts := network.SampleFacts
	facts.Sectors = []uint16{uint16(1 + n%8)}
	facts.Title = fmt.Sprint("Attack on portal ", n)
	facts.Ticket = fmt.Sprint("CERT-", n)
	return facts
}

func caseText(n int) string {
	return fmt.Sprintf("Case %d: a hijacked server attacks a portal. The provider was told, and keeps its logs.", n)
}

// traffic returns observations whose sources differ for each n.
func (w *historyWriter) traffic(n, rows int) *hotline.Traffic {
	traffic := new(hotline.Traffic)
	for i := range rows {
		traffic.Rows = append(traffic.Rows, hotline.TrafficRow{First: w.now, Protocol: "TCP",
			Source: fmt.Sprintf("2001:db8:%x::%x", 0x100+n, i+1), SourcePort: 50000,
			Target: fmt.Sprint("203.0.113.", 1+n%200), TargetPort: 443})
	}
	return traffic
}
