package judge

import (
	"cmp"
	"maps"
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
	Unread     int                  // later sealed messages that could say otherwise
	// EndDisclosed is set if a later disclosed phrase says that the traffic has ended, which counts
	// for nothing.
	EndDisclosed bool
}

type route struct{ from, to hotline.Party }

func isDisclosed(w *casefile.Word) bool { return w.Says != 0 && w.Statement.Confirms == 0 }

// wordsIn returns the word of each victim in a file.
func wordsIn(f *casefile.File) (list []casefile.Word) {
	seen := map[route]bool{}
	for _, x := range f.Statements {
		for _, to := range x.To {
			if r := (route{x.From, to}); casefile.MayHoldPhrase(x.Kind) && !seen[r] {
				seen[r] = true
				list = append(list, f.WordOf(x.From, to))
			}
		}
	}
	return list
}

// words returns the word of each victim in f, which is rows.accepted().
func (rows caseRows) words(f *casefile.File) map[route]Word {
	ends := map[route]hotline.Time{}
	for _, row := range rows {
		if x := f.Find(row.ID); row.Phrase == hotline.TrafficEnded && x != nil && !f.Retracted(x) {
			r := route{row.From, row.To}
			ends[r] = max(ends[r], row.Issued)
		}
	}
	words := map[route]Word{}
	for _, w := range wordsIn(f) {
		if w.About == nil { // nobody has warned its author, and it has asked nothing
			continue
		}
		r := route{w.Victim, w.To}
		words[r] = Word{Victim: w.Victim, To: w.To, Says: w.Says, Disclosed: isDisclosed(&w), Unread: w.Unread,
			Asked:        w.About.Kind == hotline.KindInquiry && !f.Retracted(w.About),
			EndDisclosed: w.Says != hotline.TrafficEnded && ends[r] > cmp.Or(w.Statement, w.About).Issued}
	}
	return words
}

// remarkable returns the words that the record alone does not settle, those that the traffic
// continues first.
func remarkable(words map[route]Word) []Word {
	list := slices.DeleteFunc(slices.Collect(maps.Values(words)), func(w Word) bool {
		return !w.EndDisclosed && (w.Says == 0 || w.Unread == 0) && (!w.Disclosed || w.Asked)
	})
	rank := map[hotline.Confirmation]int{hotline.TrafficContinues: -2, hotline.TrafficEnded: -1}
	slices.SortFunc(list, func(a, b Word) int {
		return cmp.Or(rank[a.Says]-rank[b.Says], cmp.Compare(a.Victim, b.Victim), cmp.Compare(a.To, b.To))
	})
	return list
}

// phrasesWithoutRequest returns the disclosed phrases that no RequestState tells of.
func phrasesWithoutRequest(rows caseRows) (list []Act) {
	if !slices.ContainsFunc(rows, func(x *caseRow) bool { return x.Phrase == hotline.TrafficContinues }) {
		return nil
	}
	f := rows.accepted()
	for _, w := range wordsIn(f) {
		if isDisclosed(&w) && (len(w.About.Requests) == 0 || f.Retracted(w.About)) {
			list = append(list, rows.newAct(SaidContinues, w.Statement, w.To))
		}
	}
	return list
}
