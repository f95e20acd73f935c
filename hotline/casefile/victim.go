package casefile

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// The two fixed phrases about the traffic. Officers sign them in English, and the desks of all
// versions know them by this wording.
const (
	phraseContinues = "We still see the harmful traffic."
	phraseEnded     = "We no longer see the harmful traffic."
)

// Phrase returns the signed wording of a word on the traffic.
func Phrase(says hotline.Confirmation) string {
	if says == hotline.TrafficEnded {
		return phraseEnded
	}
	return phraseContinues
}

// MayHoldPhrase reports whether the body of a kind can be a victim's word.
func MayHoldPhrase(k hotline.Kind) bool {
	return k == hotline.KindText || k == hotline.KindInformation || k == hotline.KindInquiry
}

// PhraseIn returns what the last of the two phrases in a body says, or 0. A phrase counts only as a
// line of its own, so that a quotation or a question is not taken for it.
func PhraseIn(k hotline.Kind, body hotline.Body) (says hotline.Confirmation) {
	var text string
	switch b := body.(type) {
	case *hotline.Note:
		text = b.Text
	case *hotline.Information:
		text = b.Text
	case *hotline.Inquiry:
		text = strings.Join(b.Questions, "\n")
	}
	for line := range strings.Lines(text) {
		switch line = strings.TrimSpace(line); {
		case !MayHoldPhrase(k):
		case line == phraseContinues:
			says = hotline.TrafficContinues
		case line == phraseEnded:
			says = hotline.TrafficEnded
		}
	}
	return says
}

// Says returns what a statement says of the traffic, whoever its author is, or 0.
func (x *Statement) Says() hotline.Confirmation { return cmp.Or(x.Confirms, x.Phrase) }

// Says returns what a statement says of the traffic as the word of a victim, or 0.
func (f *File) Says(x *Statement) hotline.Confirmation {
	if x.Confirms != 0 || slices.ContainsFunc(x.To, func(to hotline.Party) bool { return f.isVictim(x.From, to) }) {
		return x.Says()
	}
	return 0
}

// isVictim reports whether other has warned a party, or the party has turned to other about the
// traffic. Retracting the warning changes nothing, or the state from which an attack comes could
// silence its victim. A warner that asks a question, or for logs, does not become a victim.
func (f *File) isVictim(p, other hotline.Party) bool {
	l := f.line(p, other)
	return f.line(other, p).alerts != nil || l.inquiry != nil && (l.alerts == nil || l.stop != nil)
}

// Word is what a victim has last said to one party of the traffic: in a confirmation, or in one of
// the two phrases. It is the victim's claim, and no report of the other party outweighs it.
type Word struct {
	Victim, To hotline.Party
	// Says is 0 if the victim has said nothing, or has asked to stop since it reported the end.
	Says      hotline.Confirmation
	Statement *Statement // nil if Says is 0
	// FormerEnd is the word of an end that Stop has outdated, if the victim has said nothing since.
	FormerEnd *Statement
	// Unread counts the newer statements of the victim that may hold a phrase, and were not read.
	// Unknown is set if there is one.
	Unread  int
	Unknown bool
	// About is the victim's inquiry, if one stands, and otherwise the warning.
	About *Statement
	// Stop is the victim's newest request to stop that stands, or nil.
	Stop *Request
}

// Known reports whether Says can be shown. That the traffic continues stays the last word that was
// read, but an end that may be outdated is no all-clear.
func (w *Word) Known() bool {
	return w.Says == hotline.TrafficContinues || w.Says == hotline.TrafficEnded && !w.Unknown
}

// Sealed reports whether the victim says that the traffic continues, and no auditor can see that it
// wants anything.
func (w *Word) Sealed() bool {
	return w.Says == hotline.TrafficContinues && w.Statement.Confirms == 0 && w.Stop == nil
}

// AwaitsVictim reports whether the request to stop has its last answer, and the victim has said
// nothing of the traffic since.
func (w *Word) AwaitsVictim() bool {
	return w.Stop != nil && w.Stop.Concluded() && w.Says != hotline.TrafficEnded && w.Statement.position() < w.Stop.Answer.at
}

// Declined reports whether the request to stop was declined, and the victim has reported no end
// since.
func (w *Word) Declined() bool {
	if w.Stop == nil || w.Known() && w.Says == hotline.TrafficEnded {
		return false
	}
	result, _ := w.Stop.Result(hotline.RequestStop)
	return result == hotline.ResultRefused
}

// Words returns the word of each victim to or by self. Those that say "continues" come first, and
// otherwise they are in the order of the parties.
func (f *File) Words(self hotline.Party) (list []Word) {
	seen := map[direction]bool{}
	for d := range f.lines {
		for _, d := range []direction{d, {d.to, d.from}} {
			if !seen[d] && (d.from == self || d.to == self) && (f.isVictim(d.from, d.to) || f.line(d.from, d.to).word != nil) {
				seen[d] = true
				list = append(list, f.WordOf(d.from, d.to))
			}
		}
	}
	rank := func(w Word) int {
		if w.Says == hotline.TrafficContinues {
			return 0
		}
		return 1
	}
	slices.SortFunc(list, func(a, b Word) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Victim, b.Victim), cmp.Compare(a.To, b.To))
	})
	return list
}

// WordOf returns what one party has last said to another as a victim.
func (f *File) WordOf(victim, to hotline.Party) Word {
	l, warned := f.line(victim, to), f.line(to, victim)
	w := Word{Victim: victim, To: to, About: cmp.Or(l.inquiry, warned.alert), Stop: l.stop,
		Unread: l.unread, Unknown: l.unread > 0}
	if n := len(warned.alerts); w.About == nil && n > 0 {
		w.About = warned.alerts[n-1]
	}
	w.About = cmp.Or(w.About, l.word)
	if l.word != nil && f.OutdatedBy(l.word, to) == nil {
		w.Says, w.Statement = l.word.Says(), l.word
	} else {
		w.FormerEnd = l.word
	}
	return w
}

// OutdatedBy returns the request with which a victim has gone back on x, its word to a party that
// the traffic has ended: the first request to stop that was signed after x. It returns nil if x
// says something else, or is not older than the victim's newest request to stop.
func (f *File) OutdatedBy(x *Statement, to hotline.Party) *Statement {
	l := f.line(x.From, to)
	if l.stop == nil || !x.endsBefore(l.stop.Statement) {
		return nil
	}
	return l.stops[slices.IndexFunc(l.stops, x.endsBefore)]
}

// endsBefore reports whether x says that the traffic has ended, and was signed before a request.
func (x *Statement) endsBefore(request *Statement) bool {
	return x.Says() == hotline.TrafficEnded && inIssuedOrder(x, request) < 0
}

// Confirmable returns the victim's inquiry about which the ledger takes a confirmation, or nil.
// That needs a reply, even one that was retracted.
func (f *File) Confirmable(victim, to hotline.Party) *Statement {
	if x := f.line(victim, to).inquiry; x != nil && f.request(x, to).Answers != nil {
		return x
	}
	return nil
}

// indexWords finds each victim's last word. A phrase names no request, so it speaks for the newest.
func (f *File) indexWords() {
	for _, q := range f.requests {
		l := f.line(q.From, q.Asked)
		if q.Kind != hotline.KindInquiry || q.Withdrawn() {
			continue
		}
		if l.inquiry == nil || len(q.Requests) > 0 || len(l.inquiry.Requests) == 0 {
			l.inquiry = q.Statement
		}
		if slices.Contains(q.Requests, hotline.RequestStop) {
			l.stop = q
			l.stops = append(l.stops, q.Statement)
		}
	}
	unread := map[*line][]*Statement{}
	for _, x := range f.filter(func(x *Statement) bool { return MayHoldPhrase(x.Kind) && !f.Retracted(x) }) {
		for _, to := range x.To {
			switch l := f.line(x.From, to); {
			case x.Confirms != 0 && f.Retraction(x.From, x.Re) != nil:
				// A confirmation goes with its request, and must not hide the word on another.
			case x.Confirms == 0 && !f.isVictim(x.From, to):
			case x.Says() != 0:
				l.word = newer(l.word, x)
			case !x.Read:
				unread[l] = append(unread[l], x)
			}
		}
	}
	for d, l := range f.lines {
		for _, x := range unread[l] {
			if newer(l.word, x) == x {
				l.unread++
			}
		}
		if l.word != nil && l.word.Confirms == 0 && l.inquiry != nil && !l.word.endsBefore(l.inquiry) {
			f.request(l.inquiry, d.to).Confirmation = l.word
		}
	}
}

// request returns what one addressee has answered to a request of the case.
func (f *File) request(x *Statement, asked hotline.Party) *Request {
	return f.requestsOf[x.ID][slices.Index(x.To, asked)]
}

// stepsWithoutRequest returns the steps where a victim says that the traffic continues, and has
// asked for nothing.
func (f *File) stepsWithoutRequest(self hotline.Party) (steps []*Step) {
	for _, w := range f.Words(self) {
		switch {
		case w.Says != hotline.TrafficContinues || f.line(w.Victim, w.To).inquiry != nil:
		case w.Victim == self:
			steps = append(steps, newStep(ConfirmEnd, w.To, w.About, w.Statement))
		case f.line(self, w.Victim).words.position() > w.Statement.at:
			steps = append(steps, newStep(AwaitEnd, w.Victim, w.About, w.Statement))
		default:
			steps = append(steps, newStep(LookAgain, w.Victim, w.About, w.Statement))
		}
	}
	return steps
}
