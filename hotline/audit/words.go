package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Word holds what a victim has last told one party about the traffic, and what that party has
// answered, as far as an audit can tell (SPEC §10.8 rule 9).
type Word struct {
	Victim, To hotline.Party
	Says       hotline.Confirmation // or 0
	Disclosed  bool                 // Says comes from a body, and is not on record
	Asked      bool                 // an inquiry of the victim stands
	// Unread counts its later sealed messages, which could say that the traffic continues. It is 0
	// while a request to stop has had no word, because that request is one of them.
	Unread int
	// UnreadSinceRequest counts those that followed such a request. One may tell of the end.
	UnreadSinceRequest int
	// EndDisclosed is set if a later disclosed phrase says that the traffic has ended, which counts
	// for nothing.
	EndDisclosed bool
	// ContinuesWithdrawn is set if the victim's newest confirmation is that the traffic continues,
	// and it has retracted only the request. Says lacks that word, as at a desk.
	ContinuesWithdrawn bool

	// Reply is the answer that counts, or "". It may have been given to an earlier request than the
	// current one (SPEC §10.7 rule 7).
	Reply casefile.Answer
	// RepliedSince is set if that reply came after the victim last reported on the traffic.
	RepliedSince bool
	// ReplyOutdated is set if that reply is about traffic that has ended since.
	ReplyOutdated bool
	LastClaim     casefile.ChangeKind // see casefile.History
}

// readWord returns what the two parties have last said about an attack. All parts of the audit
// report use it, so that they cannot contradict each other.
func readWord(a *casefile.Attack) Word {
	return Word{Victim: a.Victim, To: a.Other, Says: a.Says, Disclosed: a.Says != 0 && a.Word.Confirms == 0,
		ContinuesWithdrawn: a.Says != hotline.TrafficContinues && a.ContinuesWithdrawn,
		Reply:              a.LastAnswer, RepliedSince: a.Reply != nil && !a.Disputed,
		ReplyOutdated: a.LastAnswer != "" && a.Answer == "", LastClaim: a.Claim.Kind}
}

// resultOf maps each answer to the result that a reply would state for it.
var resultOf = map[casefile.Answer]hotline.Result{casefile.SaidStopped: hotline.ResultDone,
	casefile.NotFound: hotline.ResultNotFound, casefile.NotOurs: hotline.ResultNotOurs,
	casefile.LeadsOn: hotline.ResultLeadsOn, casefile.Declined: hotline.ResultRefused}

// DoneSince reports whether the victim last said that the traffic continues, and the asked party
// has then said "done" for the first time.
func (w *Word) DoneSince() bool {
	return w.Says == hotline.TrafficContinues && w.Reply == casefile.SaidStopped && w.RepliedSince &&
		w.LastClaim != casefile.ChangeContradiction
}

// word is like readWord, but also notes the victim's sealed and disclosed messages, which may say
// something newer.
func (p *periodFile) word(w *casefile.Attack) Word {
	word := readWord(w)
	if w.About == nil { // nobody has warned its author, and it has asked nothing
		return word
	}
	word.Asked = w.About.Kind == hotline.KindInquiry && !p.file.Retracted(w.About)
	if w.Says != 0 || w.Stop == nil {
		word.Unread = w.Unread
	} else {
		word.UnreadSinceRequest = p.unreadSince(w.Stop)
	}
	word.EndDisclosed = w.Says != hotline.TrafficEnded && slices.ContainsFunc(p.rows, func(row *caseRow) bool {
		if row.Phrase != hotline.TrafficEnded || row.From != w.Victim || row.To != w.Other {
			return false
		}
		x := p.file.Find(row.ID)
		return x != nil && !p.file.Retracted(x) && row.Issued > cmp.Or(w.Word, w.About).Issued
	})
	return word
}

// unreadSince counts the asker's sealed messages after a request, apart from further requests.
func (p *periodFile) unreadSince(q *casefile.Request) (count int) {
	asked := q.Versions()[0].Issued
	for _, x := range p.file.Statements {
		isSealed := casefile.MayHoldPhrase(x.Kind) && !x.Read && x.Confirms == 0 && len(x.Requests) == 0
		if isSealed && x.From == q.From && slices.Contains(x.To, q.Asked) && x.Issued > asked && !p.file.Retracted(x) {
			count++
		}
	}
	return count
}

// LastSaidContinues reports whether the victim's last word is that the traffic continues, whatever
// became of its request.
func (w *Word) LastSaidContinues() bool {
	return w.Says == hotline.TrafficContinues || w.ContinuesWithdrawn
}

// Remarkable reports whether there is more to say of the word than an inquiry does.
func (w *Word) Remarkable() bool {
	return w.EndDisclosed || w.Unread+w.UnreadSinceRequest > 0 || w.Disclosed && !w.Asked
}
