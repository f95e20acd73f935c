package cases

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// attackRows returns one row for each attack in some cases, the gravest first and the ended ones
// last. owed holds the open duties by case, and owedIsCut says that it lacks some.
func attackRows(read []*history.Case, v casefile.Viewpoint, ours history.Territory, owed map[hotline.CaseID][]desk.DutyView,
	owedIsCut bool) (rows []board.AttackRow) {
	var files []*casefile.File
	for _, c := range read {
		files = append(files, c.File)
	}
	links := casefile.Link(files, v.Self)
	for _, c := range read {
		v.Linked = links[c.File]
		attacks, said := ours.Attacks(c.File, v, owedIsCut || owed[c.ID] != nil), history.LastAnswers(c.File, v.Self)
		for _, alike := range groupAlike(attacks) {
			row := newAttackRow(c, v, owed[c.ID], alike)
			row.Steps = ours.OwnSteps(c.File, v, row.Steps)
			addAnswers(&row, said, attacks, v.Self)
			rows = append(rows, row)
		}
	}
	rows = joinRows(rows, func(x *board.AttackRow) []*board.AttackRow { return rowsOfOrigin(rows, x, v.Self) })
	// The state that has lost a case cannot be told of its end.
	rows = joinRows(rows, func(x *board.AttackRow) []*board.AttackRow { return rowsAskedAnew(rows, x, v.Self) })
	for _, standFor := range []func(*board.AttackRow) []*board.AttackRow{
		func(x *board.AttackRow) []*board.AttackRow { return rowsAskedInstead(rows, x, v.Self) },
		func(x *board.AttackRow) []*board.AttackRow { return rowsThatTakeUp(rows, x) },
	} {
		for n := range rows {
			askToTellOfEnd(&rows[n], standFor(&rows[n]))
		}
		rows = joinRows(rows, standFor)
	}
	for n := range rows {
		if a := &rows[n]; a.Untold != nil {
			a.Movers, a.Move.Do = []hotline.Party{v.Self}, string(casefile.MoveTell)
		}
	}
	slices.SortFunc(rows, func(a, b board.AttackRow) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), rankOfRow(&a)-rankOfRow(&b), cmp.Compare(a.Precedence, b.Precedence),
			cmp.Compare(b.First.Gravity(), a.First.Gravity()), cmp.Compare(b.Changed, a.Changed),
			cmp.Compare(a.ID.Key(), b.ID.Key()), cmp.Compare(a.First.Victim, b.First.Victim))
	})
	return rows
}

func rankOfRow(a *board.AttackRow) int {
	switch {
	case !a.First.GoesOn():
		return 2
	case a.Calm:
		return 1
	}
	return 0
}

// groupAlike puts together the victims of one warning or report that have not asked or spoken, and
// stand alike.
func groupAlike(attacks []casefile.Attack) (groups [][]casefile.Attack) {
	type standing struct {
		by      hotline.Party
		word    casefile.Meaning
		move    casefile.Move
		traffic casefile.Traffic
		absence casefile.Absence
		natures [2]casefile.Nature
	}
	at := map[standing]int{}
	for _, a := range attacks {
		key := standing{by: a.Other, word: a.WordOf(a.Other).Means, move: a.Move, traffic: a.Traffic, absence: a.Absence}
		copy(key.natures[:], a.Natures)
		n, known := at[key]
		switch {
		case a.Stop != nil || a.Says != 0 || a.Unread > 0 || a.Traffic == casefile.Seen || a.LifeAtRisk != nil || a.Step != nil,
			a.IsPart():
			groups = append(groups, []casefile.Attack{a})
		case known:
			groups[n] = append(groups[n], a)
		default:
			at[key] = len(groups)
			groups = append(groups, []casefile.Attack{a})
		}
	}
	return groups
}

// newAttackRow returns the row of some attacks of one case that stand alike. It has only the
// duties and steps that concern their parties.
func newAttackRow(c *history.Case, v casefile.Viewpoint, owed []desk.DutyView, alike []casefile.Attack) board.AttackRow {
	row := board.AttackRow{First: alike[0], Cases: []hotline.CaseID{c.ID}, Listings: c}
	concerns := map[hotline.Party]bool{"": true}
	for _, a := range alike {
		row.Victims = append(row.Victims, a.Victim)
		concerns[a.Peer(v.Self)] = true
		row.TLP = hotline.StrictestTLP(row.TLP, labelOf(c, &a))
	}
	slices.Sort(row.Victims)
	row.CaseSummary = summarize(c.File, v, owed)
	row.Owed = slices.DeleteFunc(slices.Clone(owed), func(d desk.DutyView) bool { return !concerns[d.Peer] })
	// The case of a team is named after its invitation, and may hold reports of other attacks.
	if a := &row.First; a.Report != nil && (a.IsPart() || c.File.Subject().From != a.Other) {
		row.Subject, row.Precedence = cmp.Or(append(slices.Clone(a.Lists), a.Report)...).ID, a.Urgency
	}
	if e := c.Find(row.Subject); e.Statement != nil {
		row.Header, row.Body = &e.Statement.Header, e.Body
		row.TLP = hotline.StrictestTLP(row.TLP, e.Label())
	}
	row.Steps = slices.DeleteFunc(c.File.Steps(v), func(s casefile.Step) bool {
		return !concerns[s.Party] && !slices.Contains(s.About.To, v.Self) // on a trail, it names the further party
	})
	row.Movers, row.Move = moveOf(alike, row.Owed, v.Self)
	row.Calm = row.First.IsCalmFor(v.Self)
	showOwedReply(&row, v.Self)
	if len(alike) == 1 && slices.Contains(row.Movers, v.Self) {
		row.Commands = commandsOfTurn(&row.First, v.Self)
	}
	if row.First.MustAskAnew(v.Self) {
		row.Commands = []string{"hotline inquire --to " + prose.OneLine(string(row.First.Other)) + " --request stop --question TEXT"}
	}
	return row
}

// addAnswers gives a row what its states have last said, and the answers of states that have no
// row in the case, such as those that we have asked for help. attacks are those of its case.
func addAnswers(row *board.AttackRow, said []history.LastAnswer, attacks []casefile.Attack, self hotline.Party) {
	isInRow := func(p hotline.Party) bool { return p == row.First.Other || slices.Contains(row.Victims, p) }
	hasRow := func(p hotline.Party) bool {
		return slices.ContainsFunc(attacks, func(a casefile.Attack) bool { return a.Peer(self) == p })
	}
	for _, last := range said {
		if last.Message != nil && !row.First.Holds(last.Message) {
			last.Message = nil
		}
		switch {
		case last.From == self && isInRow(last.To) && row.First.Further == nil:
			last.Message = nil // it is no news to us
		case last.From == self:
			continue
		case !isInRow(last.From) && (last.Answer == nil || hasRow(last.From)):
			continue
		}
		if last.Answer != nil {
			row.TLP = hotline.StrictestTLP(row.TLP, cmp.Or(last.Answer.TLP, hotline.TLPRed))
		}
		row.Answers = append(row.Answers, last)
	}
}

// commandsOfTurn returns the command lines with which we take our turn. It leaves out a reply,
// whose command is shown with the duty to reply.
func commandsOfTurn(a *casefile.Attack, self hotline.Party) (commands []string) {
	if a.Step != nil && a.Step.Do != casefile.Reply {
		commands = append(commands, board.Command(a.Step))
	}
	if a.Other == self && a.Move != casefile.MoveTell && !a.OwesReply() {
		commands = append(commands, board.PhraseCommand(a.Victim, a.Began, casefile.PhraseStopped))
	}
	return commands
}

// labelOf returns the strictest label of the statements from which the state of an attack follows.
// One that was not fetched counts as RED.
func labelOf(c *history.Case, a *casefile.Attack) (label hotline.TLP) {
	told := []*casefile.Statement{a.Began, a.Last, a.Word, a.Report, a.Reply, a.Trail, a.LifeAtRisk, a.Retraction}
	told = append(told, a.Leads()...)
	for _, w := range a.LastWords {
		told = append(told, w.Statement)
	}
	for _, n := range a.Natures {
		told = append(told, n.Statement, n.Former)
	}
	if a.Report != nil || a.Absence.HasLostLog() { // its sources decide which other row stands for it
		told = append(told, a.Lists...)
	}
	for _, x := range told {
		if x != nil {
			label = hotline.StrictestTLP(label, cmp.Or(c.Find(x.ID).Label(), hotline.TLPRed))
		}
	}
	return label
}

// joinRows removes each row for which others stand, and gives those its duties, steps and label.
func joinRows(rows []board.AttackRow, standFor func(*board.AttackRow) []*board.AttackRow) (kept []board.AttackRow) {
	joined := make([]bool, len(rows))
	for n := range rows {
		x := &rows[n]
		for _, into := range standFor(x) {
			joined[n] = true
			into.Cases = append(into.Cases, x.Cases...)
			into.Owed, into.Steps = append(into.Owed, x.Owed...), append(into.Steps, x.Steps...)
			into.TLP, into.Precedence = hotline.StrictestTLP(into.TLP, x.TLP), min(into.Precedence, x.Precedence)
			if !x.First.PassedOn && history.TitleOf(into.Body) == "" && history.TitleOf(x.Body) != "" {
				into.Header, into.Body = x.Header, x.Body // our request must not send that title on
			}
			for _, last := range x.Answers {
				if x.First.PassedOn && last.From == x.First.Other {
					into.Answers = append(into.Answers, last)
				}
			}
			if x.First.Report != nil {
				into.Reporters = history.SortedParties(append(into.Reporters, x.First.Other))
				into.TakenBack = seq.Union(into.TakenBack, takenBackByReporter(x, into))
			}
		}
	}
	for n := range rows {
		if !joined[n] {
			kept = append(kept, rows[n])
		}
	}
	return kept
}

// takenBackByReporter returns the sources of our request that a third state has since taken out of
// its report. The request is in a case of its own, so nothing else would show that there.
func takenBackByReporter(report, request *board.AttackRow) (values []string) {
	for _, c := range report.File.Corrections() {
		if wrong, _ := c.Wrong(); c.Main.From == report.First.Other {
			values = append(values, seq.Without(wrong, report.First.Sources()...)...)
		}
	}
	listed := request.First.Sources()
	return slices.DeleteFunc(values, func(value string) bool { return !slices.Contains(listed, value) })
}

func hasStep(a *board.AttackRow, do casefile.Action) bool {
	return slices.ContainsFunc(a.Steps, func(s casefile.Step) bool { return s.Do == do })
}

// rowsOfOrigin applies if x is a request that we have only forwarded. It returns the row of the
// original request, which x then joins, if that attack goes on or its victim has reported the end.
// There is one exception: x keeps its own row if the original attack has ended, x still goes on,
// and we have nothing to pass on.
func rowsOfOrigin(rows []board.AttackRow, x *board.AttackRow, self hotline.Party) []*board.AttackRow {
	if !x.First.PassedOn || x.First.Victim != self {
		return nil
	}
	for n := range rows {
		a, asked := &rows[n].First, rows[n].File.Find(x.File.Origin(self))
		isOver := a.Traffic == casefile.Ended && (a.Step != nil || !x.First.GoesOn())
		if asked != nil && a.Victim == asked.From && a.Other == self && (a.GoesOn() || isOver) {
			return []*board.AttackRow{&rows[n]}
		}
	}
	return nil
}

// rowsAskedInstead returns the row of our newest request for all the sources that a state
// has disowned in x. What we have told that state since keeps x a row of its own.
func rowsAskedInstead(rows []board.AttackRow, x *board.AttackRow, self hotline.Party) (newest []*board.AttackRow) {
	old, sources := &x.First, x.First.Sources()
	if old.Victim != self || old.Stop == nil || old.PassedOn || len(sources) == 0 ||
		old.GoesOn() && old.Answer != casefile.NotOurs {
		return nil
	}
	result, since := old.Stop.Result(hotline.RequestStop)
	if result != hotline.ResultNotOurs {
		return nil
	}
	for n := range rows {
		switch a := &rows[n].First; {
		case a.Stop == nil || a.PassedOn || a.Victim != old.Victim || rows[n].Status != x.Status:
		case rows[n].ID == x.ID || a.Stop.Index < since.Index:
		case old.GoesOn() && a.Stop.Index < old.Last.Index:
		case !old.GoesOn() && a.Stop.Index > old.Last.Index: // a later attack
		case !a.GoesOn() && a.Traffic != casefile.Ended:
		case old.LifeAtRisk != nil && a.LifeAtRisk == nil:
		case len(seq.Without(sources, a.Sources()...)) == 0:
			newest, since = []*board.AttackRow{&rows[n]}, a.Stop.Statement
		}
	}
	return newest
}

// askToTellOfEnd adds a step to the last of our requests that stand for an earlier row, once we
// have seen them all end. Until we tell the state of that row, the attack stays on its lists.
func askToTellOfEnd(earlier *board.AttackRow, requests []*board.AttackRow) {
	var last *board.AttackRow
	for _, x := range requests {
		if x.First.GoesOn() {
			return
		}
		if x.First.Traffic == casefile.Ended && (last == nil || x.First.Last.Time > last.First.Last.Time) {
			last = x
		}
	}
	if last == nil || !earlier.First.GoesOn() {
		return
	}
	last.Untold = append(last.Untold, earlier.ID)
	step := casefile.Step{Do: casefile.Confirm, Party: earlier.First.Other, Form: hotline.KindInformation,
		About: cmp.Or(earlier.First.Report, earlier.First.About), Since: last.First.Last.Time}
	last.Commands = append(last.Commands, board.Command(&step))
	// If the earlier row has such a step already, joinRows will copy it.
	if !hasStep(earlier, casefile.Confirm) && !hasStep(earlier, casefile.ConfirmEnd) {
		last.Steps = append(last.Steps, step)
	}
	last.Move.Step = &step
}

// rowsThatTakeUp returns the rows of our own requests that stand for a third state's report in x.
func rowsThatTakeUp(rows []board.AttackRow, x *board.AttackRow) []*board.AttackRow {
	if x.First.Report == nil || !x.First.GoesOn() && x.First.Traffic != casefile.Ended {
		return nil
	}
	return requestsForAllSources(rows, x)
}

// rowsAskedAnew returns the rows of our later requests that stand for x, which the other state has
// lost.
func rowsAskedAnew(rows []board.AttackRow, x *board.AttackRow, self hotline.Party) []*board.AttackRow {
	if !x.First.MustAskAnew(self) {
		return nil
	}
	isElsewhere := func(a *board.AttackRow) bool { return a.First.Other != x.First.Other || a.First.Absence.IsAbsent() }
	return slices.DeleteFunc(requestsForAllSources(rows, x), isElsewhere)
}

// requestsForAllSources returns the rows of our requests that share a source with x, if together
// they take it up.
func requestsForAllSources(rows []board.AttackRow, x *board.AttackRow) (list []*board.AttackRow) {
	var own []casefile.Attack
	sources := x.First.Sources()
	for n := range rows {
		a := &rows[n].First
		if a.Stop != nil && slices.ContainsFunc(a.Sources(), func(s string) bool { return slices.Contains(sources, s) }) {
			own, list = append(own, *a), append(list, &rows[n])
		}
	}
	if !x.First.IsTakenUpBy(own) {
		return nil
	}
	return list
}
