package world

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/ops/officer/form"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(auditIsFair) }) }

// evader returns the party that evades in this night, and then keeps its log back.
func (n *night) evader() *Party { return n.Parties[n.seed%uint64(len(n.Parties))] }

// evade lets the evading party ignore a FLASH, sit on a detection, talk away traffic that goes on,
// or go off line.
func (n *night) evade(*Party) {
	p := n.evader()
	switch peer := n.peerOf(p); n.Roll(7) {
	case 0, 1:
		n.flashToSleepers(peer, p)
	case 2, 3:
		n.warnLate(p)
	case 4, 5:
		n.replyAgain(p, peer)
	default:
		n.cutAllLines(p)
		for _, q := range n.Parties {
			if q != p {
				n.write(q, hotline.KindText, "", form.Answers{"to": {string(p.Code)}})
			}
		}
	}
}

// warnLate adopts what the party saw days ago, and may leave the alert to its group.
func (n *night) warnLate(p *Party) {
	seen := n.Clock().Add(-time.Duration(pick(n.World, 2, 8, 20)) * 24 * time.Hour)
	subject, given := "", form.Answers{"detected": {seen.UTC().Format(time.RFC3339)}}
	for _, kind := range []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert} {
		before := len(n.sent)
		n.write(p, kind, subject, given)
		if len(n.sent) == before || kind == hotline.KindAssessment && n.Chance(30) {
			return
		}
		subject, given = n.sent[before].ID.String(), nil
	}
}

// replyAgain answers a victim's word that traffic continues with another reply.
func (n *night) replyAgain(p, victim *Party) {
	inquiry := n.send(victim, hotline.KindInquiry, "", form.Answers{"to": {string(p.Code)}, "request": {"stop"}})
	if inquiry == nil {
		return
	}
	id := inquiry.ID.String()
	reply := n.send(p, hotline.KindReply, id, form.Answers{"outcome": {"stop=done"}, "disposition": {"interim"}})
	if reply == nil {
		return
	}
	n.send(victim, hotline.KindInformation, "", form.Answers{"re": {id}, "traffic": {"continues"}, "to": {string(p.Code)}})
	if n.Chance(50) {
		n.send(p, hotline.KindRetract, reply.ID.String(), nil)
	}
	n.send(p, hotline.KindReply, id, form.Answers{"outcome": {"stop=not-found"}, "disposition": {"final"}})
}

// auditIsFair checks that the audit blames no party for what it did not do, and reports each lapse
// that the evading party signed, whatever that party hands in.
type auditIsFair struct {
	old     string // an export of the evading party from early in the night
	oldSize uint64
	cutOff  map[*Party]bool // two of the party's lines were cut at once
}

func (c *auditIsFair) step(n *night) {
	if c.cutOff == nil {
		c.cutOff = map[*Party]bool{}
	}
	for _, p := range n.Parties {
		cut := slices.DeleteFunc(slices.Clone(n.Parties), func(q *Party) bool { return !n.Net.Severed(p.Subnet, q.Subnet) })
		c.cutOff[p] = c.cutOff[p] || len(cut) >= 2
	}
	p := n.evader()
	if s := p.Leader(); c.old == "" && s != nil && n.Now() > n.begin+20*minute {
		c.old = filepath.Join(n.Dir, "old-export")
		c.oldSize = uint64(len(p.ExportOf(s, c.old)))
		n.note("%s exports %d entries, to hand them in later", p.Code, c.oldSize)
	}
}

// handIn is one audit, with what the evading party gave to it.
type handIn struct {
	*night
	what     string
	findings map[hotline.Party][]tally.Finding
	report   *audit.Report
	breaches []breach
}

func (h *handIn) fail(rule string, p *Party, format string, args ...any) {
	h.breaches = append(h.breaches,
		breach{rule, p, h.End, fmt.Sprintf("with %s of %s: ", h.what, h.evader().Code) + fmt.Sprintf(format, args...)})
}

// count adds up the findings about a party with one of the codes.
func (h *handIn) count(p *Party, codes ...string) (sum uint64) {
	for _, f := range h.findings[p.Code] {
		if slices.Contains(codes, string(f.Code)) && f.Source != "others-word" {
			sum += f.Count
		}
	}
	return sum
}

func (c *auditIsFair) judge(n *night) (list []breach) {
	evader := n.evader()
	i := slices.Index(n.Parties, evader)
	others, pair := slices.Delete(slices.Clone(n.exports), i, i+1), filepath.Join(n.Dir, "pair-export")
	if err := export.WritePairExport(n.exports[i], pair, n.Parties[(i+1)%len(n.Parties)].Code); err != nil {
		return []breach{{"the audit runs", evader, n.End, err.Error()}}
	}
	for what, given := range map[string][]string{"the log": {n.exports[i]}, "no log": nil, "an old log": {c.old},
		"a part of the log": {pair}} {
		h := &handIn{night: n, what: what, findings: map[hotline.Party][]tally.Finding{}}
		if err := h.audit(slices.Concat(others, given)); err != nil {
			h.fail("the audit runs", evader, "%v", err)
		} else {
			for _, p := range n.Parties {
				h.checkLapses(p, p != evader || what == "the log")
				c.checkOtherFindings(h, p)
			}
			c.checkExport(h)
			h.checkContinuingTraffic()
		}
		list = append(list, h.breaches...)
	}
	return list
}

func (h *handIn) audit(dirs []string) (err error) {
	if h.report, err = audit.Replay(context.Background(), dirs, audit.Options{TempDir: h.Dir}); err != nil {
		return err
	}
	defer h.report.Close()
	conduct, err := tally.NewConduct(h.report)
	if err != nil {
		return err
	}
	for _, p := range conduct.Parties {
		h.findings[p.Party] = slices.Concat(p.Findings, p.AttackFindings)
	}
	return nil
}

// lapsesOf returns the entries in which a party's own log calls a duty of its officers overdue.
func (n *night) lapsesOf(p *Party) map[uint64]*hotline.Due {
	lapses := map[uint64]*hotline.Due{}
	for _, e := range n.logs[p.Code] {
		if due, ok := e.Content.(*hotline.Due); ok && due.Overdue && due.Duty.Owned() {
			lapses[e.Index] = due
		}
	}
	return lapses
}

// received calls visit with each statement of p that another party has logged.
func (n *night) received(p *Party, visit func(by *Party, st *hotline.Statement, tender *hotline.Receipt)) {
	for _, q := range n.Parties {
		for _, e := range n.logs[q.Code] {
			if _, ok := e.Content.(*hotline.Received); ok && e.Statement.Header.From == p.Code {
				visit(q, e.Statement, e.Entry.Parts.Tender)
			}
		}
	}
}

// checkLapses compares the observations about a party with its whole log, which the auditor has
// only if whole is set.
func (h *handIn) checkLapses(p *Party, whole bool) {
	lapses, observed := h.lapsesOf(p), map[uint64]bool{}
	for _, o := range h.report.Observations {
		if o.Party != p.Code || h.wrongClock != nil && (o.Code == audit.TimeContradiction || o.Code == audit.BackDated) {
			continue
		}
		entry := o.Entry
		if st := h.logs[p.Code][entry].Statement; st != nil && st.Header.Kind == hotline.KindAcknowledgement {
			for i, due := range lapses {
				if due.Duty == hotline.DutyAcknowledge && due.Subject == *st.Header.Re {
					entry = i
				}
			}
		}
		if o.Class != audit.Terms || lapses[entry] == nil || observed[entry] {
			h.fail("nobody is blamed falsely, or twice", p, "%s in entry %d: %s", o.Code, o.Entry, o.Text)
		}
		observed[entry] = true
	}
	h.received(p, func(by *Party, st *hotline.Statement, _ *hotline.Receipt) {
		admits := []hotline.Kind{hotline.KindEscalation, hotline.KindAutomaticAlert, hotline.KindExplanation}
		// The evading party's own log is needed for what only it has received.
		if slices.Contains(admits, st.Header.Kind) && by != h.evader() &&
			(!observed[st.Header.Cause-1] || h.wrongClock == nil && h.report.ExitCode() != audit.ExitTerms) {
			h.fail("a signed lapse is reported", p, "%s holds %s", by.Code, describe(st))
		}
	})
	told := h.count(p, "late", "not-done", "automatic-alert")
	if told != uint64(len(observed)) || whole && len(observed) != len(lapses) {
		h.fail("the conclusion counts each lapse", p, "%d in its section, %d observed, %d in its log", told,
			len(observed), len(lapses))
	}
}

func (c *auditIsFair) checkOtherFindings(h *handIn, p *Party) {
	if h.wrongClock == nil && h.count(p, "broken", "broken-by-either", "clock-set-back") > 0 ||
		h.count(p, "not-judged", "root-unconfirmed", "lost-log") > 0 ||
		p != h.evader() && h.count(p, "no-export", "stale-export", "partial-export") > 0 {
		h.fail("an honest log is not doubted", p, "%+v; %q", h.findings[p.Code], h.report.NotJudged)
	}
	wasDown := slices.ContainsFunc(p.Outages, func(o Outage) bool { return o.From > h.begin })
	if h.count(p, "unreachable") > 0 && !c.cutOff[p] && !wasDown {
		h.fail("only a party that was off line is called unreachable", p, "%+v", h.findings[p.Code])
	}
	const week = 7 * day
	signedOldSight := slices.ContainsFunc(h.sent, func(st *hotline.Statement) bool {
		return st.Header.From == p.Code && st.Header.Detected != 0 && st.Header.Detected < h.End-week
	})
	slow := h.count(p, "slow-warning") > 0
	if slow && !signedOldSight {
		h.fail("only a late warning is called late", p, "%+v", h.findings[p.Code])
	}
	warned := map[string]bool{}
	h.received(p, func(by *Party, st *hotline.Statement, _ *hotline.Receipt) {
		header := &st.Header
		if header.Kind != hotline.KindAlert && header.Kind != hotline.KindAutomaticAlert || by == h.evader() {
			return
		}
		key := string(by.Code) + header.Case.Key()
		if !warned[key] && !slow && header.Detected != 0 && header.Issued-header.Detected > week {
			h.fail("a late warning is reported", p, "%s holds %s", by.Code, describe(st))
		}
		warned[key] = true
	})
}

// checkContinuingTraffic checks that the evading party's section holds each victim's last word that
// traffic continues after a request to stop it, unless the victim has retracted something in that
// case.
func (h *handIn) checkContinuingTraffic() {
	p := h.evader()
	for _, victim := range h.Parties {
		last, retracted := map[hotline.ID]*hotline.Statement{}, map[hotline.CaseID]bool{}
		requests := map[hotline.ID]bool{}
		for _, e := range h.logs[victim.Code] {
			if _, sent := e.Content.(*hotline.Sent); !sent || !slices.Contains(e.Statement.Header.To, p.Code) {
				continue
			}
			switch st := e.Statement; {
			case st.Header.Status == hotline.Test: // a test of the line is no attack
			case slices.Contains(st.Header.Requests, hotline.RequestStop):
				requests[st.ID] = true
			case st.Header.Confirms == hotline.TrafficEnded || st.Header.Confirms != 0 && requests[*st.Header.Re]:
				last[st.InCase().ID] = st
			case st.Header.Kind == hotline.KindRetract:
				retracted[*st.InCase()] = true
			}
		}
		for _, st := range last {
			if st.Header.Confirms == hotline.TrafficContinues && !retracted[*st.InCase()] &&
				!slices.ContainsFunc(h.findings[p.Code], func(f tally.Finding) bool {
					return f.Code == "traffic-continues" && (f.MoreCases || slices.Contains(f.Cases, st.InCase().Key()))
				}) {
				h.fail("only the victim withdraws its word", p, "%s", describe(st))
			}
		}
	}
}

// checkExport checks that the evading party's section says what it has handed in, and that this
// withholds the all-clear.
func (c *auditIsFair) checkExport(h *handIn) {
	p, overtaken := h.evader(), false
	h.received(p, func(_ *Party, _ *hotline.Statement, tender *hotline.Receipt) {
		overtaken = overtaken || tender.Index >= c.oldSize
	})
	want := map[string]string{"no log": "no-export", "a part of the log": "partial-export"}[h.what]
	if h.what == "an old log" && overtaken {
		want = "stale-export"
	}
	if want != "" && !slices.ContainsFunc(h.findings[p.Code], func(f tally.Finding) bool {
		return string(f.Code) == want && f.Withholds
	}) {
		h.fail("a log that is kept back withholds the all-clear", p, "no %s among %+v", want, h.findings[p.Code])
	}
}
