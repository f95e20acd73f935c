package history

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// This file recognises the statements about a flood. A statement has room for only a sample of the
// sources, so the list of all follows as evidence with a file.

// ListFileName is the name of the file of every list. It is signed, so it never changes.
const ListFileName = "hotline-sources.csv"

// IsSourceList reports whether a statement is a list. Its Re names the statement that has the
// sample.
func IsSourceList(h *hotline.Header, body hotline.Body) bool {
	e, ok := body.(*hotline.Evidence)
	return ok && h.Re != nil && e.File != nil && e.File.Name == ListFileName && e.File.Sealed != nil
}

// IsRound reports whether a body tells one state of its sources in a flood: in a request, or in our
// word that the flood goes on. No field says that, so it goes by a sentence that the desk puts into
// each. Other releases look for the same sentence, so its wording never changes.
func IsRound(body hotline.Body) bool {
	var text, tag string
	switch b := body.(type) {
	case *hotline.Inquiry:
		text, tag = strings.Join(b.Questions, "\n"), b.Language
	case *hotline.Information:
		text, tag = b.Text, b.Language
	default:
		return false
	}
	language, ok := codebook.ParseLanguage(tag)
	if !ok {
		language = codebook.English
	}
	return strings.Contains(text, codebook.Open(language).Text("write.flood-forged"))
}

// IsOfFlood reports whether a statement is a round or a list. Only such drafts are released
// together. The same author and time prove nothing, since a script can draft many requests at once.
func IsOfFlood(h *hotline.Header, body hotline.Body) bool {
	return IsSourceList(h, body) || IsRound(body)
}

// FloodSize says how many sources a round reports, with those that are only in its list. It returns
// "" unless body is a round that has only a sample.
func FloodSize(b *codebook.Book, body hotline.Body) string {
	t := hotline.TrafficOf(body)
	if t.Omitted == 0 || len(t.Rows) == 0 || !IsRound(body) {
		return ""
	}
	return SourcesIn(body).Text(b)
}

// maxTargets is how many targets a summary names.
const maxTargets = 3

// FloodSummary is FloodSize with the attacked addresses, for a screen that folds the sample's rows
// away.
func FloodSummary(b *codebook.Book, body hotline.Body) string {
	size := FloodSize(b, body)
	var targets []string
	for _, row := range hotline.TrafficOf(body).Rows {
		if target := b.Isolate(row.Target); row.Target != "" && !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	if size == "" || targets == nil {
		return size
	}
	if len(targets) > maxTargets {
		targets = append(targets[:maxTargets], "…")
	}
	return size + " · " + b.Text("write.flood-targets", "list", strings.Join(targets, ", "))
}

// LastTraffic returns the time of the newest traffic that a statement of a case reports. Rounds are
// ordered by it, because the correction of an old round is signed after the newer ones.
//
// The sample of a correction may have rows of any round with the same sources. So a correction has
// the time of the statements that it replaces.
func LastTraffic(f *casefile.File, x *casefile.Statement) (last hotline.Time) {
	for _, original := range f.Statements {
		isCorrection := func(c *casefile.Correction) bool { return c.Main == original }
		if original != x && f.Current(original) != x || slices.ContainsFunc(f.Corrections(), isCorrection) {
			continue
		}
		for _, row := range hotline.TrafficOf(original.Body).Rows {
			last = max(last, row.First, row.Last)
		}
	}
	return last
}

// Rounds returns the rounds among the statements that stand. A correction of one is a round too,
// although it may lack the sentence.
func Rounds(f *casefile.File, all []*casefile.Statement) []*casefile.Statement {
	return slices.DeleteFunc(slices.Clone(all), func(x *casefile.Statement) bool {
		return f.Retracted(x) || !isRoundOf(f, x)
	})
}

func isRoundOf(f *casefile.File, x *casefile.Statement) bool {
	isOriginal := func(y *casefile.Statement) bool { return f.Current(y) == x && IsRound(y.Body) }
	return IsRound(x.Body) || slices.ContainsFunc(f.Statements, isOriginal)
}

// FloodRequests returns the requests with which the author of x has asked its addressees to stop a
// flood, also retracted ones. It returns none if x is not in the case of a flood.
func FloodRequests(f *casefile.File, x *casefile.Statement) (requests []*casefile.Statement) {
	isFlood := false
	for _, y := range f.Statements {
		if y.From != x.From || !slices.Equal(y.To, x.To) {
			continue
		}
		isRound := IsRound(y.Body)
		isFlood = isFlood || isRound
		if y.Kind == hotline.KindInquiry && (isRound || slices.Contains(y.Requests, hotline.RequestStop)) {
			requests = append(requests, y)
		}
	}
	if !isFlood {
		return nil
	}
	return requests
}

// IsTakenBack reports whether a statement is retracted, or is a round of a flood whose requests are
// all retracted, the last one since. An older desk retracts a request without its later rounds.
func IsTakenBack(f *casefile.File, x *casefile.Statement) bool {
	if f.Retracted(x) {
		return true
	}
	if x.Kind != hotline.KindInformation {
		return false
	}
	isOlder := false
	for _, request := range FloodRequests(f, x) {
		by := f.Retraction(request.From, request.ID)
		if by == nil {
			return false
		}
		// The retraction may have waited as a draft, so its place in the log counts too.
		isOlder = isOlder || x.Issued <= by.Issued || x.Index < by.Index
	}
	return isOlder
}

// NewestRound returns the round with the newest traffic among the statements that stand, or nil.
func NewestRound(f *casefile.File, all []*casefile.Statement) *casefile.Statement {
	rounds := Rounds(f, all)
	if len(rounds) == 0 {
		return nil
	}
	return slices.MaxFunc(rounds, func(x, y *casefile.Statement) int { return cmp.Compare(LastTraffic(f, x), LastTraffic(f, y)) })
}

// RoundAfter returns the statement about the newest traffic if that is newer than the traffic of a
// sample, or else nil. Either it needs no list, or its list has not arrived.
func RoundAfter(f *casefile.File, sample *casefile.Statement) (newest *casefile.Statement) {
	last := LastTraffic(f, sample)
	for _, x := range f.Statements {
		isRound := IsRound(x.Body) || hotline.TrafficOf(x.Body).Omitted > 0
		if !isRound || x.From != sample.From || !slices.Equal(x.To, sample.To) || IsTakenBack(f, x) {
			continue
		}
		if seen := LastTraffic(f, x); seen > last {
			newest, last = x, seen
		}
	}
	return newest
}

// LaterRound returns the newest round of a case if there was an earlier one, or else nil.
func LaterRound(f *casefile.File) *casefile.Statement {
	first := slices.IndexFunc(f.Statements, func(x *casefile.Statement) bool { return IsRound(x.Body) })
	if first < 0 {
		return nil
	}
	return RoundAfter(f, f.Statements[first])
}

// WithoutEarlierRounds returns the statements without the rounds and samples that a newer round
// outdates.
func WithoutEarlierRounds(f *casefile.File, all []*casefile.Statement) []*casefile.Statement {
	newest := NewestRound(f, all)
	return slices.DeleteFunc(slices.Clone(all), func(x *casefile.Statement) bool {
		isOfRound := IsRound(x.Body) || hotline.TrafficOf(x.Body).Omitted > 0
		return newest != nil && isOfRound && LastTraffic(f, x) < LastTraffic(f, newest)
	})
}

// FoldedInto returns the statement into which screens fold x, or nil. A list belongs to its sample,
// and its retraction to the act that took the sample back. A list that was retracted alone stays in
// sight.
func FoldedInto(f *casefile.File, x *casefile.Statement) *casefile.Statement {
	list := x
	if x != nil && x.Kind == hotline.KindRetract {
		list = f.Find(x.Re)
	}
	if list == nil || !IsSourceList(&hotline.Header{Re: &list.Re}, list.Body) {
		return nil
	}
	sample := f.Find(list.Re)
	if sample == nil || sample.From != x.From || !IsRound(sample.Body) {
		return nil
	}
	retraction := f.Retraction(x.From, sample.ID)
	if x == list && (retraction != nil || !f.Retracted(list)) {
		return sample
	}
	if c := f.CorrectedBy(sample.ID); c != nil {
		return c.Main
	}
	return retraction
}

// AddedSources is [casefile.File.Added], but returns nil if x or an earlier statement between its
// parties has only a sample. What that leaves out may have been told before, or may be new too.
func AddedSources(f *casefile.File, x *casefile.Statement) []string {
	isAddressee := func(p hotline.Party) bool { return slices.Contains(x.To, p) }
	for _, y := range f.Statements {
		hasSameParties := isAddressee(y.From) || y.From == x.From && slices.ContainsFunc(y.To, isAddressee)
		if hasSameParties && y.Issued <= x.Issued && hotline.TrafficOf(y.Body).Omitted > 0 {
			return nil
		}
	}
	return f.Added(x)
}

// HasReplyDeadline reports whether the ledgers still await a reply to the newest request to stop.
// If not, a later round needs a new request. This differs from [casefile.Attack.OwesReply] after a
// last reply is retracted: the deadline stays ended, unless an interim reply starts another.
func HasReplyDeadline(a *casefile.Attack) bool {
	if !a.OwesReply() {
		return false
	}
	replies := a.Stop.Answers
	return len(replies) == 0 || !replies[len(replies)-1].Disposition.Concludes()
}
