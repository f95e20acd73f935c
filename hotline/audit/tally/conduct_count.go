package tally

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

const (
	// slowWarning is the time since first sight after which a warning withholds the all-clear.
	// Daily feeds make shorter gaps ordinary.
	slowWarning hotline.Time = 7 * 24 * 3_600_000
	// earlyTraffic is how far disclosed traffic may precede the first sight without a remark.
	earlyTraffic hotline.Time = 24 * 3_600_000
	// shortPreservation is the least time for which logs can be preserved without a remark.
	shortPreservation hotline.Time = 24 * 3_600_000
	// staleAfter is how far an export may lag behind the others if it lacks only line tests and
	// checkpoints. No two parties export at the same moment.
	staleAfter hotline.Time = 3_600_000
)

const (
	maxFindingCases   = 3
	maxFindingReasons = 12 // more than the protocol has
	maxFindingGrounds = 6  // all of one party
)

// findingKey tells which facts are counted together. Its values are so few that the number of
// findings is limited by that of the parties.
type findingKey struct {
	code                     FindingCode
	status, duty, precedence string
	before                   string
	source                   Source
	keyNamedIn               uint64
}

// conductCounter collects the findings of a report.
type conductCounter struct {
	Conduct
	report    *audit.Report
	selection audit.Selection
	outages   outages
	logEnds   map[logID]hotline.Time
	findings  map[hotline.Party]map[findingKey]*Finding
	// concerned holds the parties of the selected case, and waitedOut the outages that delayed it.
	concerned map[hotline.Party]bool
	waitedOut map[*outage]bool
	// unanswered holds the findings that count a request without any reply.
	unanswered map[owedReply][]*Finding
}

// NewConduct concludes, party by party, what the report selects.
func NewConduct(r *audit.Report) (*Conduct, error) {
	all, err := findOutages(r)
	if err != nil {
		return nil, err
	}
	return countConduct(r, all)
}

func countConduct(r *audit.Report, all outages) (*Conduct, error) {
	c := &conductCounter{report: r, selection: r.Selection(), outages: all, logEnds: endsOfLogs(r),
		findings:  map[hotline.Party]map[findingKey]*Finding{},
		concerned: map[hotline.Party]bool{}, waitedOut: map[*outage]bool{}, unanswered: map[owedReply][]*Finding{}}
	// Exports of one case are complete without the parties that have no part in it.
	if len(r.Logs) > 0 && !slices.ContainsFunc(r.Logs, func(l audit.Log) bool { return l.Case != r.Logs[0].Case }) {
		c.selection.Case, c.OneCase = cmp.Or(c.selection.Case, r.Logs[0].Case), r.Logs[0].Case != ""
	}
	for _, count := range []func() error{c.countDuties, c.countActs, c.countAttacks, c.countRequests,
		c.countNotYetDue, c.findConcernedParties, c.findEmptyPeriod, c.countOwnRejections} {
		if err := count(); err != nil {
			return nil, err
		}
	}
	c.countBrokenRules()
	c.countOutages()
	if err := c.countExports(); err != nil {
		return nil, err
	}
	c.countAmendments()
	return c.conclude(), nil
}

// findingsOf returns the findings about p, and so gives p a section.
func (c *conductCounter) findingsOf(p hotline.Party) map[findingKey]*Finding {
	if c.findings[p] == nil {
		c.findings[p] = map[findingKey]*Finding{}
	}
	return c.findings[p]
}

// add counts one fact about p. other and inCase may be empty.
func (c *conductCounter) add(p hotline.Party, key findingKey, other hotline.Party, inCase string) *Finding {
	all := c.findingsOf(p)
	if all[key] == nil {
		all[key] = &Finding{Code: key.code, Withholds: withholds(key.code), Status: key.status,
			Duty: key.duty, Precedence: key.precedence, Before: key.before, Source: key.source}
	}
	f := all[key]
	f.Count, f.Others = f.Count+1, withParty(f.Others, other)
	noteCase(&f.Cases, &f.MoreCases, inCase)
	return f
}

// noteCase adds a case to the first few, or sets more if there is no room for it.
func noteCase(list *[]string, more *bool, inCase string) {
	*list = withOneOfFew(*list, inCase, maxFindingCases)
	*more = *more || inCase != "" && !slices.Contains(*list, inCase)
}

// withOneOfFew adds x to a list, unless x is empty, is there already, or the list is full.
func withOneOfFew[T ~string](list []T, x T, limit int) []T {
	if x == "" || len(list) >= limit || slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

func (c *conductCounter) countDuties() error {
	for v, err := range c.report.Verdicts() {
		if v.Retracted != nil {
			c.add(v.Party, findingKey{code: AnswerRetracted, status: v.Status, duty: v.Duty}, v.Peer, v.Case)
		}
		c.countByOtherClock(&v)
		switch column := columnOf(&v); {
		case err != nil:
			return err
		case v.Role == audit.Clock && column.Missed():
			c.countExpiredTimer(&v)
		case v.Role == audit.Clock:
		case column.Missed() && (v.Overdue || v.Retracted == nil):
			c.countMissedDeadline(&v)
		default:
			if v.Awaited != nil && v.Awaited.Overdue {
				c.Disputed++
				noteCase(&c.DisputedCases, &c.MoreDisputedCases, v.Case)
			}
			if column == columnInTime && v.Unreadable == "" {
				c.add(v.Party, findingKey{code: InTime, status: v.Status}, "", "")
			}
		}
	}
	return nil
}

// countByOtherClock says how the waiting party timed a duty while clocks differed, unless it is in
// time by both, or that party's word is all there is.
func (c *conductCounter) countByOtherClock(v *audit.Verdict) {
	switch other := v.ByOtherClock; {
	case other == nil || v.Role == audit.Provisional && v.Admitted == nil:
	case other.Overdue:
		c.add(v.Party, findingKey{code: LateByOther, status: v.Status, duty: v.Duty}, other.Party, v.Case)
	case v.Overdue && other.Outcome == audit.InTime:
		c.add(v.Party, findingKey{code: InTimeByOther, status: v.Status, duty: v.Duty}, other.Party, v.Case)
	}
}

func (c *conductCounter) runsOwnProgram(p hotline.Party) bool {
	return slices.ContainsFunc(c.report.Logs, func(l audit.Log) bool { return l.Party == p && l.OwnProgram })
}

// countOwnRejections counts the rejections that no replay has checked. Each spares its party a
// duty.
func (c *conductCounter) countOwnRejections() error {
	for s, err := range c.report.Statements() {
		if err != nil {
			return err
		}
		if s.Rejected == "" || !c.runsOwnProgram(s.To) {
			continue
		}
		if f := c.add(s.To, findingKey{code: OwnRejections, status: s.Status}, s.From, s.Case); s.Case == "" {
			noteCase(&f.Statements, &f.MoreStatements, s.ID)
		}
	}
	return nil
}

func (c *conductCounter) countMissedDeadline(v *audit.Verdict) {
	key, by := findingKey{code: Late, status: v.Status, duty: v.Duty, source: OwnLog}, hotline.Party("")
	switch {
	case v.Admitted != nil:
		key.source, by = OwnSignature, v.Admitted.Log
	case v.Role == audit.Provisional:
		key.source, by = OthersWord, v.Log
	case v.Computed:
		key.source = Computed
	}
	switch {
	case v.Automatic:
		key.code = Automatic
	case audit.LeftUndone(v):
		key.code = NotDone
	}
	f := c.add(v.Party, key, by, v.Case)
	f.Longest, f.Reasons = max(f.Longest, v.Delay()), withOneOfFew(f.Reasons, v.Reason, maxFindingReasons)
	f.ClocksDiffered = f.ClocksDiffered || v.Clocks != nil && v.Delay() > 0
	if v.Shortened != nil {
		f.addShortened(*v.Shortened)
	}
	f.addAfterLeaving(leaversOf(c.report, v))
	f.addAfterLoss(c.report.LostLogsBefore(v))
	if audit.OwedDutyClass(v) == hotline.DutyAcknowledge {
		if f.Senders = withParty(f.Senders, v.Peer); v.Case == "" {
			noteCase(&f.Statements, &f.MoreStatements, v.Statement)
		}
	}
}

// countExpiredTimer counts a timer that ran out. A late delivery goes into the section of its
// addressee only if nobody reached that party, or if the exports cannot tell.
func (c *conductCounter) countExpiredTimer(v *audit.Verdict) {
	c.Timers++
	until := cmp.Or(v.Ended, v.Due)
	if v.Outcome == audit.NotDone {
		until = max(until, c.logEnds[logID{v.Log, v.Generation}])
	}
	if v.Class != hotline.DutyDeliver || v.Status == hotline.Test.String() {
		return
	}
	key := findingKey{code: KeptWaiting, status: v.Status, precedence: v.Precedence}
	switch o := c.outages.around(v.Peer, v.Opened, until); {
	case o != nil:
		c.waitedOut[o] = true
	case mayHideOutage(c.report, v.Party, v.Peer):
		key.code = UnexplainedWait
	default:
		return
	}
	f := c.add(v.Peer, key, v.Party, v.Case)
	if until-v.Opened > f.Longest {
		f.Longest, f.Term = until-v.Opened, v.Due-v.Opened
	}
}

func (c *conductCounter) countOutages() {
	for p, list := range c.outages {
		for i := range list {
			o := &list[i]
			if !c.waitedOut[o] && (c.selection.Case != "" || !c.selection.Overlaps(o.from, o.until)) {
				continue
			}
			key := findingKey{code: Unreached}
			if o.proven {
				key.code = Unreachable
			}
			f := c.add(p, key, "", "")
			f.Longest = max(f.Longest, o.until-o.from)
			f.ClocksDiffered = f.ClocksDiffered || c.report.ClocksDiffered(o.from, o.until)
			for _, by := range o.by {
				f.Others = withParty(f.Others, by)
			}
		}
	}
}

var actCodes = map[audit.ActKind]FindingCode{audit.Warned: Warned, audit.AssessedBelow: Below,
	audit.OnlyInterim: OnlyInterim, audit.RetractedAlert: RetractedAlert, audit.RetractedOther: Retracted,
	audit.Suspended: Suspended, audit.Objected: Objected, audit.Undelivered: Undelivered,
	audit.Denied: Denied, audit.DenialRetracted: RefusalRetracted, audit.OnlyPending: Pending,
	audit.WarnedUnreadably: Unreadable, audit.WarnedAgain: WarnedAgain, audit.WarningRejected: RejectedWarning,
	audit.Corrected: RetractedAlert}

func (c *conductCounter) countActs() error {
	for a, err := range c.report.Acts() {
		if err != nil {
			return err
		}
		code := actCodes[a.Kind]
		switch {
		case code == Warned:
			c.countWarning(&a)
			continue
		case code == WarnedAgain:
			f := c.addWarning(&a, findingKey{code: code})
			f.Longest = max(f.Longest, a.Gap)
			continue
		case code == Below:
			if a.To = c.askerOfAdoptedInquiry(a.Case); a.To != "" {
				code = InquiryBelow
			}
		case code == Objected:
			c.add(a.To, findingKey{code: ObjectedTo, status: a.Status}, a.Party, a.Case)
		case code == RetractedAlert || code == Retracted || code == Suspended:
			a.To = "" // counted once for all its addressees
		}
		f := c.add(a.Party, findingKey{code: code, status: a.Status}, a.To, a.Case)
		if a.Kind == audit.Corrected {
			f.Replaced++
		}
	}
	return nil
}

// countWarning counts every warning as Warned, so that this finding is true when quoted alone, and
// again under each remark that applies to it.
func (c *conductCounter) countWarning(a *audit.Act) {
	if a.MostUrgent < a.Precedence {
		c.addWarning(a, findingKey{code: LessUrgent, precedence: a.Precedence.String(),
			before: a.MostUrgent.String()})
	}
	sinceSight, codes := a.Time-cmp.Or(a.Detected, a.Time), []FindingCode{Warned}
	if sinceSight > slowWarning {
		codes = append(codes, SlowWarning)
	}
	for _, code := range codes {
		f := c.addWarning(a, findingKey{code: code})
		f.Longest, f.SinceAdoption = max(f.Longest, sinceSight), max(f.SinceAdoption, a.Time-cmp.Or(a.Adopted, a.Time))
	}
	if gap := c.trafficBeforeFirstSight(a); gap > earlyTraffic {
		f := c.add(a.Party, findingKey{code: EarlierTraffic, status: a.Status}, a.To, a.Case)
		f.Longest = max(f.Longest, gap)
	}
}

// trafficBeforeFirstSight returns how long before a warning's first sight the traffic begins that
// its sender lists in disclosed bodies. Later supplements may hold what it found after the warning,
// so they do not count.
func (c *conductCounter) trafficBeforeFirstSight(a *audit.Act) (gap hotline.Time) {
	for _, said := range c.report.DisclosedBodiesOfCase(a.Case) {
		switch said.Body.(type) {
		case *hotline.Detection, *hotline.Assessment, *hotline.Alert:
			for _, row := range hotline.TrafficOf(said.Body).Rows {
				if said.Party == a.Party && row.First != 0 && row.First < a.Detected {
					gap = max(gap, a.Detected-row.First)
				}
			}
		}
	}
	return gap
}

func (c *conductCounter) findEmptyPeriod() error {
	if c.selection.From == 0 && c.selection.Until == 0 {
		return nil
	}
	for _, err := range c.report.Chronology() {
		return err
	}
	c.EmptyPeriod = true
	return nil
}

// askerOfAdoptedInquiry returns the party from whose inquiry a case arose, if the case's detection
// was disclosed. No header links the two.
func (c *conductCounter) askerOfAdoptedInquiry(inCase string) hotline.Party {
	for _, said := range c.report.DisclosedBodiesOfCase(inCase) {
		d, ok := said.Body.(*hotline.Detection)
		if ok && d.Hit != nil && d.Hit.Source == hotline.KindInquiry.String() && hotline.Party(d.Hit.Sensor).Valid() {
			return hotline.Party(d.Hit.Sensor)
		}
	}
	return ""
}

func (c *conductCounter) countRequests() error { return c.report.Trails(c.countRequest) }

// countRequest counts a request, and those by which the asked party passed it on.
func (c *conductCounter) countRequest(s *audit.RequestState, further []*audit.RequestState) {
	// A refusal is the party's own unless it may come from further along the trail.
	whole := showsWholeTrail(c.report, s.Asked, s.Answered)
	refused, onTrail := s.Result == hotline.ResultRefused, s.LedOn && !whole
	for _, x := range further {
		c.add(s.Asked, findingKey{code: PassedOn, status: s.Status.String()}, x.Asked, x.CaseKey)
		if x.Result == hotline.ResultRefused || refused && x.RefusalRetracted {
			f := c.add(s.Asked, findingKey{code: RefusedFurther, status: s.Status.String()}, x.Asked, x.CaseKey)
			noteGround(f, x)
			onTrail = true
		}
	}
	received := s.Received || !c.report.KeepsLog(s.Asked) // a party without a log signs no receipts
	for code, holds := range map[FindingCode]bool{RefusalRetracted: s.RefusalRetracted,
		Refused: refused && !onTrail, RefusalOnTrail: refused && onTrail, NotOurs: s.Result == hotline.ResultNotOurs,
		NotFound: s.Result == hotline.ResultNotFound, LeadsOn: s.LedOn,
		NotPassedOn: s.LedOn && whole && further == nil && s.Result != hotline.ResultDone,
		NoOutcome:   s.Counts == 0 && received, Unreceived: !received, KeptBriefly: c.isPreservedBriefly(s)} {
		if !holds || s.Withdrawn {
			continue
		}
		f := c.add(s.Asked, findingKey{code: code, status: s.Status.String()}, s.Asker, s.CaseKey)
		if code == Refused || code == RefusalOnTrail {
			noteGround(f, s)
		}
		if code == NoOutcome {
			f.addRejected(s)
		}
		if key := (owedReply{s.Inquiry, s.Asked}); code == NoOutcome && s.Answered == 0 && len(c.unanswered) < maxRunningReplies {
			c.unanswered[key] = append(c.unanswered[key], f)
		}
	}
}

func noteGround(f *Finding, s *audit.RequestState) {
	g := GroundOf(s)
	if s.Result == hotline.ResultRefused && len(f.grounds) < maxFindingGrounds && !slices.Contains(f.grounds, g) {
		f.grounds = append(f.grounds, g)
	}
}

// showsWholeTrail reports whether the exports show all that the asked party did about a request. Only
// a whole log shows that its party asked nobody, or that nobody refused it.
func showsWholeTrail(r *audit.Report, asked hotline.Party, answered hotline.Time) bool {
	return slices.ContainsFunc(r.Logs, func(l audit.Log) bool {
		return l.Party == asked && l.Kind == export.Full && l.Last >= answered
	})
}

// isPreservedBriefly reports whether logs are called preserved, but by the newest disclosed reply
// that gives a time, only for less than shortPreservation.
func (c *conductCounter) isPreservedBriefly(s *audit.RequestState) bool {
	if s.Request != hotline.RequestPreserve || s.Result != hotline.ResultDone {
		return false
	}
	var issued, until hotline.Time
	for _, said := range c.report.DisclosedBodiesOfCase(s.CaseKey) {
		t := hotline.AsReply(said.Body).Preserved
		if t != 0 && said.Party == s.Asked && cmp.Or(cmp.Compare(said.Issued, issued), cmp.Compare(t, until)) > 0 {
			issued, until = said.Issued, t
		}
	}
	return until != 0 && until-issued < shortPreservation
}

func (c *conductCounter) findConcernedParties() error {
	if c.selection.Case == "" {
		return nil
	}
	opener, _, _ := strings.Cut(c.selection.Case, "/")
	c.concerned[hotline.Party(opener)] = true
	for s, err := range c.report.Statements() {
		if err != nil {
			return err
		}
		if s.Case == c.selection.Case {
			c.concerned[s.From], c.concerned[s.To] = true, true
		}
	}
	return nil
}

// countBrokenRules counts them whatever is selected, because they put a whole log in doubt.
func (c *conductCounter) countBrokenRules() {
	addSkew := func(p hotline.Party, code FindingCode, other hotline.Party, skew hotline.Time) {
		f := c.add(p, findingKey{code: code}, other, "")
		f.Longest = max(f.Longest, skew)
	}
	for _, p := range c.report.ForksLeftOut() {
		c.add(p, findingKey{code: ForkLeftOut}, "", "")
	}
	for _, d := range c.report.Clocks {
		if d.OfficersEarlier > 0 {
			addSkew(d.Ahead, OfficersEarlier, "", d.OfficersEarlier)
		}
	}
	for _, o := range c.report.Observations {
		switch {
		case o.Class != audit.Protocol:
		case o.Other == "" && o.KeyNamedIn != 0:
			f := c.add(o.Party, findingKey{code: Broken, keyNamedIn: o.KeyNamedIn}, "", "")
			f.Versions, f.Others = []uint64{o.KeyNamedIn}, c.report.KeyNamers(&o)
			f.noteNamedLog(&o)
		case o.Other == "" && o.Skew > 0:
			addSkew(o.Party, ClockSetBack, "", o.Skew)
		case o.Other == "":
			c.add(o.Party, findingKey{code: Broken}, "", "").noteNamedLog(&o)
		default:
			addSkew(o.Party, BrokenByEither, o.Other, o.Skew)
			addSkew(o.Other, BrokenByEither, o.Party, o.Skew)
		}
	}
}

// countExports says of each party how much of its log was given.
func (c *conductCounter) countExports() error {
	r := c.report
	covered, err := sinceCaseWasOpened(r, c.selection)
	if err != nil {
		return err
	}
	c.Exports = reachOfExports(r)
	for i := range c.Exports {
		c.Exports[i].Uninvolved = c.selection.Case != "" && !c.concerned[c.Exports[i].Party]
	}
	for _, cover := range logCoverageByParty(r, c.selection.From, EndOfSelection(r)) {
		p := cover.Party
		if cover.Shown == ShownNothing && r.KeepsLog(p) {
			c.Exports = append(c.Exports, Reach{Party: p, Missing: true,
				Uninvolved: c.selection.Case != "" && !c.concerned[p]})
		}
		if c.selection.Case != "" && !c.concerned[p] {
			continue
		}
		c.findingsOf(p)
		given, gaps := cover.Shown != ShownNothing, findLogGaps(r, p, covered)
		if gaps.lost > 0 {
			c.add(p, findingKey{code: LostLog}, "", "").Count = gaps.lost
		}
		for code, holds := range map[FindingCode]bool{
			NoLog:         !given && !r.KeepsLog(p),
			NoExport:      !given && r.KeepsLog(p),
			StaleExport:   isStale(r, p, c.selection.Until),
			OwnProgram:    c.runsOwnProgram(p),
			PartialExport: gaps.partial,
			NotJudged:     slices.Contains(r.AllCaveats(), audit.Caveat{Question: audit.Undecided, Party: p}),
		} {
			if holds {
				c.add(p, findingKey{code: code}, "", "")
			}
		}
	}
	return nil
}

// reachOfExports returns how far the given exports of each party reach.
func reachOfExports(r *audit.Report) []Reach {
	list, versions := []Reach{}, r.ConventionVersions()
	var generation uint64
	for _, l := range r.Logs { // ordered by party and generation
		if len(list) == 0 || list[len(list)-1].Party != l.Party {
			list = append(list, Reach{Party: l.Party, Partial: true, Proven: r.Unshown(l.Party).Size,
				Observer: len(versions) > 0 && versions[len(versions)-1].Observes(l.Party)})
		}
		x, full := &list[len(list)-1], l.Kind == export.Full
		x.WithoutRota = x.WithoutRota || l.WithoutRota
		// A newer projection must not make an older whole log seem to reach further.
		if l.Generation != generation || full && x.Partial {
			x.Entries, x.Until, x.Partial, generation = 0, "", !full, l.Generation
		}
		if full || x.Partial {
			x.Entries, x.Until = max(x.Entries, l.Size), max(x.Until, audit.FormatSecond(l.Last))
		}
		if !full {
			x.PartUntil = max(x.PartUntil, audit.FormatSecond(l.Last))
		}
	}
	for i := range list {
		x := &list[i]
		if x.PartUntil <= x.Until {
			x.PartUntil = ""
		}
		if x.Proven <= x.Entries {
			x.Proven = 0
		}
	}
	return list
}

// isStale reports whether other exports prove that p's exports lack entries from before until,
// which is 0 for no limit.
func isStale(r *audit.Report, p hotline.Party, until hotline.Time) bool {
	_, last := r.TimeSpan()
	u, until := r.Unshown(p), cmp.Or(until, hotline.LastTime)
	return u.Business != 0 && u.Business < until || u.Any != 0 && u.Any+staleAfter < min(last, until)
}

func (c *conductCounter) conclude() *Conduct {
	c.Faultless, c.Parties = c.Timers == 0 && c.Disputed == 0, []PartyConduct{}
	for _, party := range slices.Sorted(maps.Keys(c.findings)) {
		p := PartyConduct{Party: party, Clear: true, Findings: []Finding{}}
		if left := c.report.LeftBy(party, EndOfSelection(c.report)-1); left != nil {
			p.LeftIn = left.Version
		}
		all := slices.SortedFunc(maps.Values(c.findings[party]), func(a, b *Finding) int {
			return cmp.Or(cmp.Compare(slices.Index(FindingCodes, a.Code), slices.Index(FindingCodes, b.Code)),
				CompareActualFirst(a.Status, b.Status), cmp.Compare(a.Duty, b.Duty),
				comparePrecedence(a.Precedence, b.Precedence), comparePrecedence(a.Before, b.Before),
				cmp.Compare(a.Source, b.Source), slices.Compare(a.Versions, b.Versions))
		})
		for _, f := range all {
			p.Clear = p.Clear && !f.Withholds
			if f.NoReceipt == 0 {
				f.ReceiptFrom = nil // it would repeat Others
			}
			if slices.Contains(attackFindings, f.Code) {
				p.AttackFindings = append(p.AttackFindings, *f)
			} else {
				p.Findings = append(p.Findings, *f)
			}
		}
		c.Parties, c.Faultless = append(c.Parties, p), c.Faultless && p.Clear
	}
	c.AllClear = c.Faultless && !c.EmptyPeriod // old exports must not clear a later period
	slices.SortFunc(c.Exports, func(a, b Reach) int { return cmp.Compare(a.Party, b.Party) })
	return &c.Conduct
}
