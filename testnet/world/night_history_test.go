package world

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/invariants"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(caseIsTheLog) }) }

// caseIsTheLog checks that the desk, the commands and the exports show a case as its log has it.
type caseIsTheLog struct {
	seen  int // of night.sent
	looks []*caseLook
}

// caseLook is all that an officer could learn of a case while the log stood still.
type caseLook struct {
	party  *Party
	at     hotline.Time
	status *desk.StatusView
	desk   *board.Case
	listed *words.CaseSummary // its row in the list of cases
	inbox  []desk.InboxItem
	// The marks on the screen, those of them that it shows as retracted, and those of each export.
	shown, retracted []*mark
	exports          map[string][]*mark
	abuse            map[hotline.ID][]*mark // in the report for a provider, by statement
}

// step looks at the cases that have changed, on both sides of their newest statement.
func (c *caseIsTheLog) step(n *night) {
	done := map[hotline.CaseID]bool{}
	for _, st := range slices.Backward(n.sent[c.seen:]) {
		in := st.InCase()
		if in == nil || done[*in] {
			continue
		}
		done[*in] = true
		for _, p := range append([]hotline.Party{st.Header.From}, st.Header.To[:min(1, len(st.Header.To))]...) {
			n.as(n.Party(p), "O1", "look at a case", func(d *atDesk) error {
				look, err := d.lookAtCase(*in)
				if look != nil {
					c.looks = append(c.looks, look)
				}
				return err
			})
		}
	}
	c.seen = len(n.sent)
}

// lookAtCase returns nil if the case has not arrived, or the log has grown meanwhile.
func (d *atDesk) lookAtCase(id hotline.CaseID) (*caseLook, error) {
	r, index := d.Reader(), new(cases.Index)
	look := &caseLook{party: d.p, at: d.n.Now(), exports: map[string][]*mark{}, abuse: map[hotline.ID][]*mark{}}
	var err error
	if look.status, err = r.StatusWithAllDuties(d.ctx); err != nil {
		return nil, err
	}
	if look.desk, err = r.Case(d.ctx, index, id, 0); err != nil {
		if fault.Explain(err).Code == string(hotline.CodeNotFound) {
			err = errNothingToDo
		}
		return nil, err
	}
	// Only a body says that a third state's report has ended, or that an attack outlasts its final
	// report. A desk's list has it from the attacks.
	isFinal := func(e *casefile.Statement) bool { return e.Kind == hotline.KindFinal }
	needsBody := func(a casefile.Attack) bool {
		return a.Report != nil || a.GoesOn() && slices.ContainsFunc(a.Lists, isFinal)
	}
	if slices.ContainsFunc(look.desk.Attacks, needsBody) {
		if _, _, err := r.Attacks(d.ctx, index, look.status); err != nil {
			return nil, err
		}
	}
	for _, row := range index.List(d.Profile().Viewpoint(), cases.CaseFilter{}, look.status.Duties, 1000).Cases {
		if row.ID == id {
			look.listed = &row
		}
	}
	if look.inbox, err = r.StatementsInCase(d.ctx, look.desk.Latest); err != nil {
		return nil, err
	}
	var items []*desk.InboxItem
	for i := range look.inbox {
		items = append(items, &look.inbox[i])
	}
	if err := r.MarkRetracted(d.ctx, items...); err != nil {
		return nil, err
	}
	if err := d.readAddresses(look); err != nil {
		return nil, err
	}
	if after, err := d.Connection().Status(d.ctx); err != nil || after.Size != look.status.Size {
		return nil, err
	}
	return look, nil
}

// readAddresses reads "What was seen" and its exports.
func (d *atDesk) readAddresses(look *caseLook) error {
	var valid []*mark
	for _, l := range look.desk.Addresses {
		marks := d.n.marksIn([]byte(fmt.Sprint(l.Row.Source, " ", l.Row.Target, " ", l.Indicator, " ", l.Network)))
		if look.shown = append(look.shown, marks...); l.State != indicators.Retracted {
			valid = append(valid, marks...)
		}
	}
	look.retracted = slices.DeleteFunc(slices.Clone(look.shown), func(m *mark) bool { return slices.Contains(valid, m) })
	for _, format := range caseFormats {
		// A case without addresses has no export. Another refusal shows as missing addresses.
		if data, err := d.Reader().ExportCase(d.ctx, look.desk.ID, format); err == nil {
			look.exports[format] = d.n.marksIn(data)
		}
	}
	return d.readAbuseReports(look)
}

// readAbuseReports writes each report that the desk would hand to a provider.
func (d *atDesk) readAbuseReports(look *caseLook) error {
	for _, e := range look.desk.Entries {
		if len(rowsOf(d.n.contentOf(e.Statement).body)) == 0 || e.Ours {
			continue
		}
		report, err := d.Reader().IndicatorReport(d.ctx, e.Record, e.Statement)
		if err != nil || cases.CheckShareableWithISP(report) != nil {
			continue // a refusal leaks nothing
		}
		report.Reporter = "CERT <abuse@cert.example>"
		data, err := indicators.Write(indicators.XARF, report)
		if err != nil {
			return err
		}
		look.abuse[e.ID] = d.n.marksIn(data)
	}
	return nil
}

func rowsOf(body hotline.Body) []hotline.TrafficRow {
	if body == nil {
		return nil
	}
	return hotline.TrafficOf(body).Rows
}

func (c *caseIsTheLog) judge(n *night) (list []breach) {
	for _, look := range c.looks {
		j := &caseJudge{caseLook: look, n: n}
		for _, e := range acceptedStatements(n.logs[look.party.Code][:look.status.Size]) {
			if in := e.Statement.InCase(); in != nil && *in == look.desk.ID {
				j.log = append(j.log, e)
			}
		}
		j.checkStatements()
		j.checkDuties()
		j.checkAddresses()
		j.checkAbuseReports()
		list = append(list, j.breaches...)
	}
	for _, a := range n.alerts {
		from := n.Party(a.Header.From)
		owed := owedAlerts(knownWhenWriting(acceptedStatements(n.logs[from.Code]), a.Statement), a.Statement)
		if n.guest != nil && a.Header.ConventionVersion == 3 { // no statement can reach a party that has left
			owed = slices.DeleteFunc(owed, func(p hotline.Party) bool { return p == n.guest.Code })
		}
		if slices.ContainsFunc(owed, func(p hotline.Party) bool { return !slices.Contains(a.to, p) }) {
			list = append(list, breach{"an alert leaves out a party", from, a.Header.Issued,
				fmt.Sprintf("%s goes to %v, and is owed to %v", a.ID.Short(), a.to, owed)})
		}
	}
	return list
}

// owedAlerts returns the parties that an assessment of the alert's case has named since the last
// verdict below the threshold, and that have had no other alert.
func owedAlerts(log []invariants.Logged, alert *hotline.Statement) (owed []hotline.Party) {
	for _, e := range log {
		switch h := &e.Statement.Header; {
		case h.From != alert.Header.From || h.Case == nil || *h.Case != *alert.Header.Case || h.Issued >= alert.Header.Issued:
		case h.Verdict == hotline.BelowThreshold:
			owed = nil
		case h.Kind == hotline.KindAlert || h.Kind == hotline.KindAutomaticAlert:
			owed = slices.DeleteFunc(owed, func(p hotline.Party) bool { return slices.Contains(h.To, p) })
		default:
			owed = append(owed, h.Notify...)
		}
	}
	return owed
}

// caseJudge compares one look with the statements that the log had in the case.
type caseJudge struct {
	*caseLook
	n        *night
	log      []invariants.Logged
	breaches []breach
}

func (j *caseJudge) fail(rule, format string, args ...any) {
	j.breaches = append(j.breaches, breach{rule, j.party, j.at,
		fmt.Sprintf("case %s: ", j.desk.ID.ID.Short()) + fmt.Sprintf(format, args...)})
}

// has reports whether the case has a statement that fits.
func (j *caseJudge) has(fits func(*hotline.Statement) bool) bool {
	return slices.ContainsFunc(j.log, func(e invariants.Logged) bool { return fits(e.Statement) })
}

func (j *caseJudge) isRetracted(st *hotline.Statement) bool {
	return j.has(func(x *hotline.Statement) bool {
		return x.Header.Kind == hotline.KindRetract && x.Header.From == st.Header.From && *x.Header.Re == st.ID
	})
}

// checkStatements checks that the desk and the inbox have each statement, and mark the same ones as
// retracted.
func (j *caseJudge) checkStatements() {
	onDesk := map[hotline.ID]*words.Entry{}
	for _, e := range j.desk.Entries {
		onDesk[e.ID] = e
		for _, ack := range e.ReadBy {
			onDesk[ack.ID] = ack
		}
	}
	for _, e := range j.log {
		st := e.Statement
		i := slices.IndexFunc(j.inbox, func(it desk.InboxItem) bool { return it.ID == st.ID })
		switch entry, retracted := onDesk[st.ID], j.isRetracted(st); {
		case entry == nil || i < 0:
			j.fail("a statement is missing", "on the desk: %v, in the inbox: %v: %s", entry != nil, i >= 0, describe(st))
		case entry.Retracted != retracted || (j.inbox[i].Retracted != nil) != retracted:
			j.fail("a retraction is shown wrongly", "retracted in the log: %v, on the desk: %v, in the inbox: %v: %s",
				retracted, entry.Retracted, j.inbox[i].Retracted != nil, describe(st))
		}
		delete(onDesk, st.ID)
	}
	for _, e := range onDesk {
		if e.Record.Item.Code == "" {
			j.fail("a statement is not of the case", "%s", describe(e.Statement))
		}
	}
}

// checkDuties checks that a case has the ledger's duties, and is open and has a next step while we
// owe something.
func (j *caseJudge) checkDuties() {
	c, count := j.desk, 0
	for _, d := range j.status.Duties {
		if d.Case == nil || *d.Case != c.ID {
			continue
		}
		count++
		if !slices.ContainsFunc(c.Owed, func(x desk.DutyView) bool {
			return x.Class == d.Class && x.Subject == d.Subject && x.Peer == d.Peer && x.Deadline == d.Deadline
		}) {
			j.fail("a duty is missing", "%s about %s", d.Class, d.Subject.Short())
		}
		if ours := d.Class == hotline.DutyAcknowledge || d.Class.FulfilledBy() != 0; ours &&
			(c.State != words.CaseOpen && c.State != words.CaseRetracted || len(c.Next) == 0) {
			j.fail("a case with a duty asks for nothing", "it is %s with %d next steps, and we owe %s about %s",
				c.State, len(c.Next), d.Class, d.Subject.Short())
		}
	}
	if len(c.Owed) != count || j.listed == nil || j.listed.State != c.State || len(j.listed.Owed) != count {
		j.fail("the list and the case differ", "the ledger has %d duties; the case: %+v; the list: %+v", count, c.CaseSummary, j.listed)
	}
	for _, e := range slices.Backward(j.log) {
		h := &e.Statement.Header
		if h.Confirms == hotline.TrafficContinues && h.From != j.party.Code && len(c.Next) == 0 {
			j.fail("traffic continues, and the case asks for nothing", "%s", describe(e.Statement))
		}
		if h.Kind != hotline.KindAcknowledgement && h.Kind.Rules().Class == hotline.ByOfficers {
			break
		}
	}
}

// checkAddresses checks that each address that a party has reported is shown and exported until it
// is retracted, and that no retracted one is shown as valid.
func (j *caseJudge) checkAddresses() {
	valid := map[*mark]bool{} // by the statement that names it; false if all of them are retracted
	for _, e := range j.log {
		st := e.Statement
		for _, m := range j.n.contentOf(st).marks {
			valid[m] = valid[m] || !j.isRetracted(st)
		}
		// A retracted alert takes the reports with it that followed it (SPEC §6.9).
		if len(st.Header.To) == 0 || j.isRetracted(st) || j.has(func(x *hotline.Statement) bool {
			return (x.Header.Kind == hotline.KindAlert || x.Header.Kind == hotline.KindAutomaticAlert) && j.isRetracted(x)
		}) {
			continue
		}
		for _, row := range rowsOf(j.n.contentOf(st).body) {
			for _, m := range j.n.marksIn([]byte(row.Source + " " + row.Target)) {
				if !slices.Contains(j.shown, m) || slices.Contains(j.retracted, m) {
					j.fail("an address vanishes from the screen", "%s of %s", m, describe(st))
				}
				for _, format := range caseFormats {
					if !slices.Contains(j.exports[format], m) {
						j.fail("an address vanishes from the export", "%s lacks %s of %s", format, m, describe(st))
					}
				}
			}
		}
	}
	for _, m := range j.shown {
		if !valid[m] && !slices.Contains(j.retracted, m) {
			j.fail("a retracted address looks valid", "%s", m)
		}
	}
}

var caseFormats = []string{indicators.STIX, indicators.MISP, indicators.CSV}

// checkAbuseReports checks that a provider gets no victim and nothing under a strict label.
func (j *caseJudge) checkAbuseReports() {
	for id, marks := range j.abuse {
		st := findStatement(j.log, &id)
		for _, m := range marks {
			if m.victim != nil && !m.passOn || st.Label() < hotline.TLPAmber {
				j.fail("a provider gets what it may not have", "%s of %s %s", m, st.Label(), describe(st))
			}
		}
	}
}
