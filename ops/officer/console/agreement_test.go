package console

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

var (
	firstCaseSeed = flag.Uint64("cases.first", 1, "first seed of TestReadersOfACaseAgree")
	longCases     = flag.Uint64("cases.long", 40, "number of its cases in a long run")
)

const casesPerSeed = 5

// Promise: whatever the parties report, correct, retract, request, confirm and write, show, the
// case, the report, the exports and the auditor tell the same of its statements and addresses, and
// none lacks an open duty of the ledger. The step heavy of .ci/run plays 1,000 cases.
func TestReadersOfACaseAgree(t *testing.T) {
	quick.Omit(t, "plays many random cases")
	t.Parallel()
	seeds := uint64(4)
	if long.Asked() {
		seeds = *longCases / casesPerSeed
	}
	for seed := *firstCaseSeed; seed < *firstCaseSeed+seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			b := newParties(t, hotline.Suite3)
			b.Group = b.startGroup()
			g := &caseGame{bed: b, dice: rand.New(rand.NewPCG(seed, 0)), operator: b.session(b.Group, "O1"),
				releaser: b.session(b.Group, "R1")}
			var cases []*playedCase
			for i := range casesPerSeed {
				cases = append(cases, g.playCase(fmt.Sprint("Worm", i)))
			}
			all := overviews{audit: auditExport(t, b.Group.Ask(&desk.Request{Export: &desk.ExportRequest{}}))}
			var err error
			all.status, err = g.operator.Reader().StatusWithAllDuties(t.Context())
			b.must(err)
			for _, c := range cases {
				c.check(&all)
			}
		})
	}
}

// overviews holds what tells of all cases at once.
type overviews struct {
	status *desk.StatusView
	audit  *audit.Report
}

func (c *playedCase) want(what string, got, want any) {
	c.Helper()
	if got != want {
		c.Errorf("%s: %v, want %v, in %s:%s", what, got, want, c.name, c.story())
	}
}

func (c *playedCase) check(all *overviews) {
	ctx, act := desk.BeginAct(c.Context()) // as in a command, nothing is fetched twice
	defer act.End()
	report, err := c.operator.Reader().CaseReport(ctx, c.id, false)
	c.must(err)
	selected, err := all.audit.Selected(audit.Selection{Case: c.id.Key()})
	c.must(err)
	conduct, err := tally.NewConduct(selected)
	c.must(err)
	findings := map[string]int{}
	for _, p := range conduct.Parties {
		for _, f := range p.Findings {
			findings[string(f.Code)] += int(f.Count)
		}
	}
	page := report.Cases[0].Case
	c.checkRetractions(ctx, page, findings)
	c.checkRequests(ctx, findings)
	c.checkAddresses(ctx, page)
	c.checkDuties(all.status, report)
}

func (c *playedCase) checkRetractions(ctx context.Context, page *board.Case, findings map[string]int) {
	var items []*desk.InboxItem
	for _, m := range c.moves {
		i := slices.IndexFunc(page.Entries, func(e *words.Entry) bool { return e.ID == m.ID })
		if i < 0 {
			c.Fatalf("the case lacks %s:%s", m.ID.Short(), c.story())
		}
		c.want("retracted on the desk", page.Entries[i].Retracted, m.retracted)
		items = append(items, new(page.Entries[i].Record.Item))
	}
	c.must(c.operator.Reader().MarkRetracted(ctx, items...))
	for i, m := range c.moves {
		c.want("retracted in show", items[i].Retracted != nil, m.retracted)
	}
	c.want("retractions in the audit", findings["retracted"]+findings["retracted-alert"], len(c.standing(hotline.KindRetract)))
}

func (c *playedCase) checkRequests(ctx context.Context, findings map[string]int) {
	results := map[hotline.Result]int{}
	var lastWord hotline.Header
	last, says := c.lastWord()
	for _, q := range c.moves {
		if q.Header.Kind != hotline.KindInquiry {
			continue
		}
		var result hotline.Result
		for _, m := range c.standing(hotline.KindReply) {
			if *m.Header.Re == q.ID && len(m.Header.Outcomes) > 0 {
				result = m.Header.Outcomes[0].Result
			}
		}
		if result != 0 || !q.retracted && !c.inheritsAnswer(q) {
			results[result]++
		}
		if q.retracted {
			continue
		}
		final, word := c.newestAbout(q, hotline.KindReply).Disposition == hotline.Conclusive, c.newestAbout(q, hotline.KindInformation)
		if word.Issued > lastWord.Issued {
			lastWord = word
		}
		shown, err := c.operator.Reader().InquiryRequestProgress(ctx, q.Statement)
		c.must(err)
		c.want("result in show", shown.Parties[0].Outcomes[0].Result, result)
		c.want("final reply in show", shown.Parties[0].Final, final)
		// A phrase speaks for the newest inquiry, unless it reports an end before that was asked.
		inquiries := c.standing(hotline.KindInquiry)
		if last.phrase != 0 && q == inquiries[len(inquiries)-1] &&
			(says == hotline.TrafficContinues || last.Header.Issued > q.Header.Issued) {
			word.Confirms = says
		}
		c.want("traffic in show", shown.Parties[0].Traffic, word.Confirms)
	}
	for code, result := range map[string]hotline.Result{"no-outcome": 0, "not-found": hotline.ResultNotFound,
		"not-our-network": hotline.ResultNotOurs} {
		c.want(code+" in the audit", findings[code], results[result])
	}
	continues := lastWord.Confirms == hotline.TrafficContinues
	c.want("traffic continues in the audit", findings["traffic-continues"] > 0, continues)
}

// inheritsAnswer reports whether auditors count the answer to an earlier request for q, the newest
// one. They do if that answer crossed q, or if q only takes the place of a retracted request.
func (c *playedCase) inheritsAnswer(q *move) bool {
	var newest *move
	answered := false
	for _, m := range c.standing(hotline.KindInquiry, hotline.KindReply) {
		switch h := &m.Header; {
		case h.Kind == hotline.KindInquiry:
			answered = answered && newest == nil
			newest = m
		case len(h.Outcomes) > 0:
			answered = true
		}
	}
	return answered && q == newest
}

func (c *playedCase) checkAddresses(ctx context.Context, page *board.Case) {
	if c.detection == nil {
		return
	}
	holds := map[string]bool{}
	for _, m := range c.moves {
		for _, a := range m.lists {
			holds[a] = holds[a] || !m.void
		}
	}
	reports, err := c.operator.Reader().CaseReports(ctx, c.id)
	c.must(err)
	table, err := indicators.WriteCase(indicators.CSV, c.id.Key(), reports)
	c.must(err)
	states := map[string]indicators.ListingState{}
	for _, l := range page.Addresses {
		states[l.Indicator] = l.State
	}
	c.want("number of addresses", len(states), len(holds))
	for _, a := range slices.Sorted(maps.Keys(holds)) {
		c.want(a+" holds on the desk", states[a] != indicators.Retracted, holds[a])
		c.want(a+" is the same in CSV", regexp.MustCompile(a+",.*,"+string(states[a])+",").Match(table), true)
		for _, format := range []string{indicators.STIX, indicators.MISP} {
			c.want(a+" detects in "+format, slices.Contains(blockedByExport(c, format, c.id, reports), a), holds[a])
		}
	}
	for _, a := range c.listed() {
		c.want(a+" of the newest list", states[a], indicators.Added)
	}
	for _, a := range c.wrong {
		c.want(a+" was wrong", states[a], indicators.Retracted)
	}
	for _, a := range c.removed {
		c.want(a+" was removed, and is listed again", states[a] == indicators.Added, false)
	}
}

// checkDuties looks for each open duty of the ledger in the case file, on the desk and in the
// report.
func (c *playedCase) checkDuties(status *desk.StatusView, report *board.Report) {
	awaited := map[hotline.Duty]hotline.Duty{hotline.DutyAwait: hotline.DutyAcknowledge, hotline.DutyAwaitReply: hotline.DutyReply,
		hotline.DutyAwaitSupplement: hotline.DutySupplement, hotline.DutyAwaitProgress: hotline.DutyProgress,
		hotline.DutyAwaitFinal: hotline.DutyFinal}
	page := report.Cases[0].Case
	for _, d := range status.Duties {
		if d.Case == nil || *d.Case != c.id {
			continue
		}
		name := "duty " + d.Class.String()
		c.want(name+" in the case file",
			owes(page.File, "XA", d.Class) || owes(page.File, "XB", awaited[d.Class]), true)
		c.want(name+" on the desk", slices.ContainsFunc(page.Owed, func(x desk.DutyView) bool {
			return x.Class == d.Class && x.Subject == d.Subject
		}), true)
		c.want(name+" in the report", slices.ContainsFunc(slices.Concat(report.Ours, report.Theirs),
			func(t board.Task) bool { return t.Class == d.Class }), true)
	}
}

// owes reports whether the statements of a case leave a party with a duty.
func owes(f *casefile.File, by hotline.Party, duty hotline.Duty) bool {
	// sent reports whether by has sent a party a statement of these kinds that still counts.
	sent := func(to hotline.Party, kinds ...hotline.Kind) bool {
		return slices.ContainsFunc(f.Standing(kinds...), func(x *casefile.Statement) bool {
			return x.From == by && slices.Contains(x.To, to) && (casefile.IsAlert(x.Kind) || f.Withdrawal(x) == nil)
		})
	}
	warned := func(to hotline.Party) bool { return sent(to, hotline.KindAlert, hotline.KindAutomaticAlert) }
	has := func(is func(*casefile.Statement) bool) bool { return slices.ContainsFunc(f.Statements, is) }
	switch duty {
	case hotline.DutyAssess:
		return has(func(x *casefile.Statement) bool { return x.Kind == hotline.KindDetection && x.From == by }) &&
			!has(func(x *casefile.Statement) bool { return x.Verdict != 0 })
	case hotline.DutyAlert:
		return slices.ContainsFunc(f.Notified(by), func(to hotline.Party) bool { return !warned(to) })
	case hotline.DutyAcknowledge:
		return has(func(x *casefile.Statement) bool {
			return x.Kind.Rules().OpensAck && slices.Contains(x.To, by) && !has(func(y *casefile.Statement) bool {
				return y.Kind == hotline.KindAcknowledgement && y.From == by && y.Re == x.ID
			})
		})
	case hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal:
		return slices.ContainsFunc(f.Warnings(), func(w casefile.Warning) bool {
			return warned(w.To) && !sent(w.To, hotline.KindFinal) &&
				(duty != hotline.DutySupplement || !sent(w.To, hotline.KindSupplement))
		})
	}
	asks := map[hotline.Duty]hotline.Kind{hotline.DutyReply: hotline.KindInquiry,
		hotline.DutyConsult: hotline.KindConsult, hotline.DutyAssist: hotline.KindAssistanceRequest}
	return slices.ContainsFunc(f.Requests(), func(q *casefile.Request) bool {
		return q.Kind == asks[duty] && q.Asked == by && !q.Concluded() && !q.Withdrawn()
	})
}

// Promise: a peer that calls itself a victim in 200 cases fills one row of Now once we have
// answered, and that row is the last.
func TestRestingStepsAreOneRow(t *testing.T) {
	quick.Omit(t, "plays 200 cases")
	t.Parallel()
	b := newParties(t, hotline.Suite3)
	b.Group = b.startGroup()
	g := &caseGame{bed: b, dice: rand.New(rand.NewPCG(1, 0)), operator: b.session(b.Group, "O1")}
	for n := range 201 {
		c := &playedCase{caseGame: g, name: "Worm", origin: g.XA, victim: g.XB}
		c.detection = g.XA.Detection(c.tick())
		c.id = *c.detection.InCase()
		c.keep(c.detection)
		c.warn()
		c.finish()
		say := func(author *hotlinetest.Party, text string) {
			h := c.header(author, hotline.KindText)
			h.Precedence = hotline.Precedence(1 + n%4)
			c.send(author.By(h, &hotline.Note{Text: text}, "O1"))
			c.catchUp()
		}
		if say(g.XB, casefile.Phrase(hotline.TrafficContinues)); n < 200 {
			say(g.XA, "We are investigating.")
		}
		for _, m := range c.moves {
			c.deliver(c.otherThan(m.Header.From).Acknowledgement(c.tick(), m.Statement))
		}
	}
	g.operator.Settings.Name = "hotline"
	b.run(g.operator)
	rows := regexp.MustCompile(`<li id="hotline-[0-9a-f]+-[^"]*"`).FindAllString(b.Until("/", "await-end", "200").Text, -1)
	if len(rows) != 2 || !strings.Contains(rows[0], "look-again") || !strings.Contains(rows[1], "await-end") {
		t.Errorf("the rows of Now: %q", rows)
	}
}
