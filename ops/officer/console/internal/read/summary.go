package read

import (
	"cmp"
	"slices"
	"strconv"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// debt is a statement that one or several parties still owe in a case.
type debt struct {
	What     string
	Who      string // the parties concerned; "" if the case has only one other party
	Deadline hotline.Time
	Count    int
	Theirs   bool // the other side owes it

	parties []hotline.Party
}

// groupDutiesByKind groups the duties of our side or the other side that the same kind of
// statement fulfils. The earliest deadline comes first.
func groupDutiesByKind(r *web.Request, c *words.CaseSummary, owedBy history.Side) (list []debt) {
	isPart := map[hotline.ID]bool{} // a correction counts once
	for _, correction := range c.File.Corrections() {
		for _, x := range correction.Parts()[1:] {
			isPart[x.ID] = true
		}
	}
	for _, d := range c.Owed {
		if history.WhoOwes(d.Class) != owedBy {
			continue
		}
		what := r.Formatter().OwedName(&d)
		n := slices.IndexFunc(list, func(x debt) bool { return x.What == what })
		if n < 0 {
			n, list = len(list), append(list, debt{What: what, Deadline: d.Deadline, Theirs: owedBy == history.OwedByThem})
		}
		x := &list[n]
		x.Deadline = min(x.Deadline, d.Deadline)
		if !isPart[d.Subject] {
			x.Count++
		}
		if d.Peer != "" && len(c.Parties) != 1 && !slices.Contains(x.parties, d.Peer) {
			x.parties = append(x.parties, d.Peer)
			x.Who = r.Formatter().PartyNames(x.parties)
		}
	}
	slices.SortStableFunc(list, func(x, y debt) int { return cmp.Compare(x.Deadline, y.Deadline) })
	return list
}

// owedStatements returns the statements that each side still owes in a case.
func owedStatements(r *web.Request, c *words.CaseSummary) (ours, theirs []debt) {
	return groupDutiesByKind(r, c, history.OwedByUs), groupDutiesByKind(r, c, history.OwedByThem)
}

// caseLine is one case in a list.
type caseLine struct {
	words.CaseSummary
	Instrument     string
	Path           string
	Title, With    string
	Nature         string      // says that the author of its warning calls it an accident, or did
	TLP            hotline.TLP // of Title and Nature
	WeOwe, TheyOwe []debt
	Notes          notesSummary
	Steps          []string // the next steps without a deadline

	in     *session.Session
	others []hotline.CaseID // of the flood for which the line stands
}

// join makes the line stand for another case of its flood too.
func (c *caseLine) join(other *caseLine) {
	c.others = append(c.others, other.ID)
	c.Parties = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Parties, other.Parties))))
	c.Continues = slices.Compact(slices.Concat(c.Continues, other.Continues))
	c.Owed, c.Marks = slices.Concat(c.Owed, other.Owed), slices.Concat(c.Marks, other.Marks)
	c.Attacks = slices.Concat(c.Attacks, other.Attacks)
	c.Precedence = min(c.Precedence, other.Precedence)
	// The flood is as open as its least settled case.
	order := []words.CaseState{words.CaseOpen, words.CaseState(casefile.Unconfirmed), words.CaseSettled, words.CaseClosed, words.CaseRetracted}
	if slices.Index(order, other.State) < slices.Index(order, c.State) {
		c.State = other.State
	}
}

// badgesOf returns the status and the precedence of a case, for the part "urgency".
func badgesOf(c *words.CaseSummary) hotline.Urgency {
	return hotline.Urgency{Status: c.Status, Precedence: c.Precedence}
}

// Badges returns the status and the precedence of the case.
func (c caseLine) Badges() hotline.Urgency { return badgesOf(&c.CaseSummary) }

// stateBadge is the data of the part "case-state".
type stateBadge struct {
	State             words.CaseState
	LacksConfirmation bool
}

func stateBadgeOf(c *words.CaseSummary) stateBadge {
	return stateBadge{c.State, board.LacksConfirmation(c)}
}

// StateBadge says whether the case is open, or how it has ended.
func (c caseLine) StateBadge() stateBadge { return stateBadgeOf(&c.CaseSummary) }

// NextDebt returns what we must send first in an open case, or else what the other side must. It
// returns nil if nothing is owed.
func (c caseLine) NextDebt() *debt {
	debts := slices.Concat(c.WeOwe, c.TheyOwe)
	if c.State != words.CaseOpen || len(debts) == 0 {
		return nil
	}
	return &debts[0]
}

// ShowsState reports whether the row names the state of its case. "Settled" would contradict a
// next step.
func (c caseLine) ShowsState() bool { return c.State != words.CaseSettled || c.Steps == nil }

// stepsIn returns the next steps of a case that its duties do not tell, as of the cached status.
func stepsIn(i *session.Session, id hotline.CaseID) (steps []board.Task) {
	a := i.CurrentStatus().Agenda
	for _, list := range [][]board.Task{a.Alarms, a.Tasks, a.Waits} {
		for n := range list {
			if t := &list[n]; t.Case != nil && *t.Case == id {
				if _, step := casefile.Action(t.Item.Cause).Form(); step || t.Kind == board.StopTask {
					steps = append(steps, *t)
				}
			}
		}
	}
	return steps
}

// runningIn returns the votes and the notices that keep a case open.
func runningIn(i *session.Session, id hotline.CaseID) []board.Task {
	p := i.CurrentStatus()
	return slices.DeleteFunc(p.RunningBusiness(i.Time()+p.Drift), func(t board.Task) bool { return *t.Case != id })
}

// listCases returns the newest cases that match a filter. addTitlesAndDuties adds their titles.
func listCases(i *session.Session, f cases.CaseFilter, limit int) ([]caseLine, cases.CaseList) {
	list := i.FindCases(f, limit)
	lines := make([]caseLine, len(list.Cases))
	for n, c := range list.Cases {
		lines[n] = caseLine{CaseSummary: c, Instrument: i.Name, in: i}
	}
	return lines, list
}

// addTitlesAndDuties adds titles and open duties to a page of cases. It reads up to two
// statements for each case.
func addTitlesAndDuties(r *web.Request, lines []caseLine) []caseLine {
	const atOnce = 8
	var wg sync.WaitGroup
	for part := range slices.Chunk(lines, len(lines)/atOnce+1) {
		wg.Go(func() {
			for n := range part {
				c := &part[n]
				subject := c.in.CachedStatement(r.Context(), c.Subject)
				if subject != nil {
					c.TLP = subject.Label()
				}
				c.Path, c.Title, c.With = c.in.CaseURL(c.ID), r.CaseTitle(c.in, subject),
					r.Formatter().PartyNames(c.Parties)
				if subject != nil && c.others != nil {
					c.Title = board.TitleOfFlood(r.Formatter(), subject.Body, 1+len(c.others))
				}
				c.addNature(r)
				c.WeOwe, c.TheyOwe = owedStatements(r, &c.CaseSummary)
				c.addSteps(r)
				c.Notes = summarizeNotes(r, c.in, c.ID, c.Status)
			}
		})
	}
	wg.Wait()
	return lines
}

// addSteps adds the next steps of the case. A flood names only its first ones.
func (c *caseLine) addSteps(r *web.Request) {
	const most = 4
	for _, id := range append([]hotline.CaseID{c.ID}, c.others...) {
		for _, t := range append(stepsIn(c.in, id), runningIn(c.in, id)...) {
			c.Steps = append(c.Steps, board.TaskName(r.Formatter(), &t))
		}
	}
	if c.others != nil && len(c.Steps) > most {
		c.Steps = append(c.Steps[:most], r.Translate("seen-more", "count", strconv.Itoa(len(c.Steps)-most)))
	}
}

// addNature sets Nature from the warning that names the case, and its author's newest report with
// facts. It says nothing if one of them cannot be read, since the other may be outdated.
func (c *caseLine) addNature(r *web.Request) {
	subject := c.File.Subject()
	var reports []*casefile.Statement
	for _, x := range c.File.Standing(hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindSupplement,
		hotline.KindFinal, hotline.KindThirdPartyReport) {
		if x.From == subject.From {
			reports = append(reports, x)
		}
	}
	if reports == nil {
		return
	}
	newest := slices.MaxFunc(reports, func(x, y *casefile.Statement) int { return cmp.Compare(x.Signed(), y.Signed()) })
	var read []*casefile.Statement
	for _, x := range []*casefile.Statement{subject, newest} {
		o := c.in.CachedStatement(r.Context(), x.ID)
		if o == nil {
			return
		}
		read = append(read, new(casefile.Of(o.Statement, x.Time, o.Body)))
	}
	n := casefile.NatureOf(read, func(*casefile.Statement) bool { return true })
	if n.NamesAccident() {
		c.Nature, c.TLP = prose.Nature(r.Book, n), hotline.StrictestTLP(c.TLP, n.TLP)
	}
}
