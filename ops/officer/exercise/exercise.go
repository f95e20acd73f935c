package exercise

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// activity is the code of an exercise in an advance notice.
var activity = uint8(slices.Index(hotline.Activities, "exercise") + 1)

// statusOfAnnouncement is ACTUAL, because it is true that the exercise is coming. But a secretariat
// exchanges nothing ACTUAL, so an exercise with one is announced by an EXERCISE.
func statusOfAnnouncement(c *hotline.SignedConvention, lead hotline.Party, with []hotline.Party) hotline.Status {
	for _, p := range with {
		if !c.Carries(hotline.KindAdvanceNotice, hotline.Actual, lead, p) &&
			c.Carries(hotline.KindAdvanceNotice, hotline.Exercise, lead, p) {
			return hotline.Exercise
		}
	}
	return hotline.Actual
}

// Unfit returns the members of an exercise whose type has no part in alerts.
func Unfit(c *hotline.SignedConvention, x *Script) []hotline.Party {
	return slices.DeleteFunc(x.Parties(), func(p hotline.Party) bool {
		return c.Excludes(p, &hotline.Header{Kind: hotline.KindAdvanceNotice}) == ""
	})
}

// Announcement returns the advance notice of an exercise whose window opens at begins. It names no
// networks: a desk would take a real attack from them for the announced activity.
func Announcement(c *hotline.SignedConvention, x *Script, begins hotline.Time,
	urgency hotline.Precedence) *compose.Message {
	return &compose.Message{Kind: hotline.KindAdvanceNotice, Status: statusOfAnnouncement(c, x.Lead, x.With),
		Precedence: urgency, To: x.With,
		Body: &hotline.AdvanceNotice{Activity: activity, From: begins, Until: begins + hotline.Time(x.Lasts),
			Language: x.Language, Text: x.Announce()}}
}

// Exercise is an exercise that was announced, as our log has it.
type Exercise struct {
	ID          hotline.ID     // of the announcement
	Case        hotline.CaseID // of the announcement
	Index       uint64
	Announced   Act
	Label       hotline.TLP // of the announcement
	Lead        hotline.Party
	With        []hotline.Party
	From, Until hotline.Time
	Digest      [32]byte
	Script      *Script // nil if this desk lacks the file

	// The rest is set by [Exercise.Follow].
	Retracted, Disputed bool
	// Awaited lists the parties that have not acknowledged the announcement. A party that does not
	// lead knows only of itself.
	Awaited []hotline.Party
	Joined  []Act // the first of each party; the lead joins by announcing
	Stopped *Act  // the first signal to stop or to end, or nil
	// Signals holds the messages that have carried these. They are not in the record.
	Signals []hotline.ID
	Record  Record
}

// Act says who has announced, joined, stopped or ended an exercise.
type Act struct {
	Signal Signal
	Party  hotline.Party
	By     string
	At     hotline.Time
}

// Announced returns the exercise that a statement announces, or nil. Its script is one of given,
// a built-in one, or one that the desk has kept.
func Announced(p *home.Profile, notice *history.Entry, given ...*Script) *Exercise {
	body, ok := notice.Body.(*hotline.AdvanceNotice)
	if !ok || body.Activity != activity || notice.Case == nil || notice.Code != "" {
		return nil
	}
	h := &notice.Statement.Header
	digest, ok := AnnouncedDigest(body.Text)
	if !ok || h.Status != statusOfAnnouncement(p.Convention(), h.From, h.To) {
		return nil
	}

	e := &Exercise{ID: notice.ID, Case: *notice.Case, Index: notice.Index, Label: notice.Label(), Lead: h.From,
		With: h.To, From: body.From, Until: body.Until, Digest: digest,
		Announced: Act{Join, h.From, p.AuthorName(notice.Statement), notice.Time}}
	for _, s := range slices.Concat(given, []*Script{builtInWith(digest, e.Lead, e.With), Kept(p.Settings.Home, digest)}) {
		if s != nil && e.IsOf(s) {
			e.Script = s
			break
		}
	}
	return e
}

// IsOf reports whether the exercise was announced with a script, to its parties.
func (e *Exercise) IsOf(s *Script) bool {
	return s.Digest == e.Digest && s.Lead == e.Lead && slices.Equal(s.With, e.With)
}

// Parties returns all parties of the exercise.
func (e *Exercise) Parties() []hotline.Party { return append([]hotline.Party{e.Lead}, e.With...) }

// Title names the exercise in the reader's language.
func (e *Exercise) Title(b *codebook.Book) string {
	if e.Script == nil {
		return e.ID.Short()
	}
	return e.Script.Title(b)
}

// JoinOf returns how a party has joined, or nil.
func (e *Exercise) JoinOf(p hotline.Party) *Act {
	n := slices.IndexFunc(e.Joined, func(a Act) bool { return a.Party == p })
	if n < 0 {
		return nil
	}
	return &e.Joined[n]
}

// IsOver reports whether the exercise was stopped, ended or called off, or its window has closed.
func (e *Exercise) IsOver(now hotline.Time) bool {
	return e.Stopped != nil || e.Retracted || now >= e.Until
}

// IsRunning reports whether our officers are to see the injects now.
func (e *Exercise) IsRunning(now hotline.Time) bool {
	hasConsent := e.Awaited == nil && !e.Disputed
	return hasConsent && e.JoinOf(e.Record.Party) != nil && now >= e.From && !e.IsOver(now)
}

// Message returns the message that gives a signal to the other parties. It is signed in English,
// and each desk shows it in its own language.
func (e *Exercise) Message(p *home.Profile, s Signal) *compose.Message {
	text := prose.English(codebook.Key("exercise.says-"+s), "id", e.ID.Short())
	return &compose.Message{Kind: hotline.KindText, Status: hotline.Exercise, Precedence: hotline.Routine,
		To:   p.Reachable(hotline.KindText, hotline.Exercise, history.SortedParties(seq.Without(e.Parties(), p.Party()))...),
		Body: &hotline.Note{Language: string(codebook.English), Text: text + "\n" + s.mark(e.ID)}}
}

// clockSlack is how long before the window a statement may reach us. The lead's clock has set it.
const clockSlack = hotline.Time(60_000)

// Select returns those of the statements after the announcement that may belong to the exercise,
// judged without their bodies. Both lists are in the order of the log.
func (e *Exercise) Select(later []*history.Entry) (list []*history.Entry) {
	cases, ids := map[hotline.CaseID]bool{}, map[hotline.ID]bool{}
	parties := e.Parties()
	isOutsider := func(p hotline.Party) bool { return !slices.Contains(parties, p) }
	for _, x := range later {
		if x.Status != hotline.Exercise || x.Code != "" || isOutsider(x.From) || slices.ContainsFunc(x.To, isOutsider) {
			continue
		}
		follows := x.Case != nil && cases[*x.Case] || x.Re != nil && ids[*x.Re]
		if x.Case != nil && *x.Case == e.Case || !follows && x.Time >= e.Until {
			continue
		}
		if x.Case != nil {
			cases[*x.Case] = true
		}
		ids[x.ID] = true
		list = append(list, x)
	}
	return list
}

// Follow says how far the exercise has come. notice is the case of its announcement, and selected
// holds the opened statements of [Exercise.Select].
func (e *Exercise) Follow(p *home.Profile, now hotline.Time, notice *history.Case, selected []*history.Entry) {
	consented := e.followConsent(notice)
	e.Joined = []Act{e.Announced}
	statements, afterEnd := e.takeStatements(p, selected)
	e.Record = *NewRecord(p, now, statements)

	r := &e.Record
	for i := range r.Statements {
		r.Statements[i].IsAfterEnd = afterEnd[r.Statements[i].ID]
	}
	if e.Stopped != nil {
		r.Closed, r.IsStopped = e.Stopped.At, e.Stopped.At < e.Until
	} else if e.IsOver(now) {
		r.Closed = min(now, e.Until)
	}
	if e.Script != nil && e.Script.HasInjects() {
		r.T0 = 0
		if joined := e.JoinOf(r.Party); joined != nil && e.Awaited == nil {
			r.T0 = max(e.From, joined.At, consented)
		}
	}
}

// followConsent returns the time of the last acknowledgement that the announcement has needed.
func (e *Exercise) followConsent(c *history.Case) (at hotline.Time) {
	e.Retracted = c.File.Retraction(e.Lead, e.ID) != nil
	for _, dispute := range c.File.Standing(hotline.KindDispute) {
		e.Disputed = e.Disputed || dispute.Re == e.ID
	}

	notice := cmp.Or(c.Find(e.ID), new(history.Entry))
	if c.Self != e.Lead && (notice.Ack == nil || !notice.Ack.Acknowledged) {
		e.Awaited = []hotline.Party{c.Self}
	}
	for _, a := range notice.Addressees {
		if a.Stage != desk.StageAcknowledged {
			e.Awaited = append(e.Awaited, a.Party)
		}
	}
	for _, x := range c.Entries {
		if x.Kind == hotline.KindAcknowledgement && x.Re != nil && *x.Re == e.ID {
			at = max(at, x.Time)
		}
	}
	return at
}

// followingKinds never come first in a case. If one does after an announcement, its case is older.
var followingKinds = []hotline.Kind{hotline.KindAcknowledgement, hotline.KindAssessment, hotline.KindEscalation,
	hotline.KindReply, hotline.KindAssistanceResponse, hotline.KindProgress, hotline.KindFinal}

// takeStatements notes the signals, and returns the other statements of the exercise. The first
// statement of a case decides for all of it: it must come while the exercise is open, and bear no
// other script's mark.
func (e *Exercise) takeStatements(p *home.Profile, selected []*history.Entry) (list []*history.Entry,
	afterEnd map[hotline.ID]bool) {
	cases, ids := map[hotline.CaseID]bool{}, map[hotline.ID]bool{}
	afterEnd = map[hotline.ID]bool{}
	for _, x := range selected {
		afterEnd[x.ID] = e.Stopped != nil
		text := history.TextOf(x.Body)
		if signal, of := readSignal(text); signal != "" && x.Kind == hotline.KindText {
			if of == short(e.ID) {
				e.takeSignal(x.ID, Act{signal, x.From, p.AuthorName(x.Statement), x.Time})
			}
			continue
		}

		var belongs, isDecided bool
		if x.Case != nil {
			belongs, isDecided = cases[*x.Case]
		} else if x.Re != nil {
			belongs, isDecided = ids[*x.Re], true
		}
		if !isDecided {
			script, _, isMarked := ReadMark(text)
			isWhileOpen := e.Stopped == nil && x.Time >= e.From-clockSlack
			belongs = isWhileOpen && !slices.Contains(followingKinds, x.Kind) && (!isMarked || script == short(e.Digest))
		}
		if x.Case != nil {
			cases[*x.Case] = belongs
		}
		ids[x.ID] = belongs
		if belongs {
			list = append(list, x)
		}
	}
	return list, afterEnd
}

func (e *Exercise) takeSignal(id hotline.ID, a Act) {
	e.Signals = append(e.Signals, id)
	switch {
	case a.Signal != Join:
		e.Stopped = cmp.Or(e.Stopped, &a)
	case e.JoinOf(a.Party) == nil:
		e.Joined = append(e.Joined, a)
	}
}
