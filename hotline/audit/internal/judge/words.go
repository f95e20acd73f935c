package judge

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Word is what an audit can tell of a victim's last word on the traffic to one party (SPEC §10.8
// rule 9).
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
}

func isDisclosed(w *casefile.Attack) bool { return w.Says != 0 && w.Word.Confirms == 0 }

func (p *periodFile) word(w *casefile.Attack) Word {
	word := Word{Victim: w.Victim, To: w.Other, Says: w.Says, Disclosed: isDisclosed(w)}
	word.ContinuesWithdrawn = w.Says != hotline.TrafficContinues && w.ContinuesWithdrawn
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
