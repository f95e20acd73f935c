package flood

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Table is the review of an act, for its drafter or its releaser. Its texts are in their language.
type Table struct {
	Lines   []*Line
	Status  hotline.Status
	Targets []string // the attacked addresses
	// Notes say what is not sent, what waits, and how far the lists of networks can be trusted.
	Notes []string
	// Review has the readers, the cautions and the addresses that need consent, of all ticked
	// lines.
	Review *review.Review
}

// Step says what an act does for one state. Programs read these words, so they never change.
type Step string

// The steps. Only the first four can be ticked.
const (
	Ask      Step = "ask"       // a request opens a case
	AskAgain Step = "ask-again" // a request in the old case, after its last reply or our word that it had ended
	GoesOn   Step = "goes-on"   // we say that the traffic continues, which needs no release
	ListOnly Step = "list"      // the request has been signed, and its list has not

	Drafted    Step = "drafted"     // a request to this state waits for its release already
	Asked      Step = "asked"       // an earlier attempt, or a colleague, has sent all
	TakenBack  Step = "taken-back"  // its request has been withdrawn or retracted since
	NothingNew Step = "nothing-new" // no source reaches the least count after the last word in its case
	Barred     Step = "barred"      // Line.Err says why the state cannot be asked
)

// MayTick reports whether a step has anything to sign.
func (s Step) MayTick() bool { return slices.Contains([]Step{Ask, AskAgain, GoesOn, ListOnly}, s) }

// Line is one state's line in a table.
type Line struct {
	Party   hotline.Party
	Step    Step
	Ticked  bool
	Sources int
	Count   uint64
	// Networks gives the date and the widest network of the state's list.
	Networks string
	Later    *Later // nil unless we have asked the state about the same targets before

	// Request is the statement with the sample, which the officer can open. It is nil unless it is
	// to be signed, and then has no signature yet at the drafter's desk.
	Request *hotline.Statement
	Body    hotline.Body
	// Rows holds all rows of the state. HasList is set if they follow as a list, which then opens
	// as List.
	Rows    []hotline.TrafficRow
	HasList bool
	// RequestWaits and ListWaits are set if the drafts have no room for that statement now.
	RequestWaits, ListWaits bool

	// Send sets these: where the two statements are now, and why one of them is not there.
	Sent, ListSent *words.Sent
	Err            error

	// found and listFound are the statements that an earlier attempt, or a colleague, has signed.
	found, listFound *words.Sent

	reviews []*review.Review
	// undrafted counts the sources that are held back by a waiting request which does not name
	// them.
	undrafted int
}

// Later is what a later log shows of a state beside the sources that are sent. Soon after an
// answer, even the busiest source is below the least count, so a line without sources proves no
// end.
type Later struct {
	Since hotline.Time `json:"since"` // only traffic after this counts
	Below int          `json:"below"` // sources seen since then that do not reach the least count
	// StillSeen counts those of Below that reach the least count over the whole log.
	StillSeen int `json:"still_seen"`
	// LogIsOlder is set if the log ends before Since, and so says nothing about the state.
	LogIsOlder bool `json:"log_is_older"`

	rows []hotline.TrafficRow // of the sources that reach the least count
}

// Places returns where the request and the list are now, whether Send has signed them or they were
// signed before. Each is nil if there is none.
func (l *Line) Places() (request, list *words.Sent) {
	return cmp.Or(l.Sent, l.found), cmp.Or(l.ListSent, l.listFound)
}

// List returns the state's rows as the file that it gets.
func (l *Line) List() []byte { return reading.FormatList(l.Rows) }

// WithoutRows returns a copy of Body that lacks the sample.
func (l *Line) WithoutRows() hotline.Body {
	var body hotline.Body
	switch b := l.Body.(type) {
	case *hotline.Inquiry:
		body = new(*b)
	case *hotline.Information:
		body = new(*b)
	}
	_ = new(hotline.Convention).SetTraffic(body, hotline.Traffic{}, nil) // only rows can be refused
	return body
}

// Representatives returns one ticked line for each different wording among the requests. A review
// shows these without their rows, so that its reader has seen every word that is signed. They are
// copies, whose requests name all the states that get these words, and are not for signing.
func (t *Table) Representatives() (lines []*Line) {
	seen := map[string]*hotline.Header{}
	for _, l := range t.Ticked() {
		if l.Request == nil {
			continue
		}
		h := &l.Request.Header
		shared := hotline.Header{Kind: h.Kind, Precedence: h.Precedence, TLP: h.TLP, Seats: h.Seats, Requests: h.Requests,
			Confirms: h.Confirms, Re: h.Re}
		if h.Kind == hotline.KindInformation {
			shared.Re = nil // each names the request in its own case
		}
		wording := string(hotline.MustMarshal(&shared)) + string(hotline.MustMarshal(l.WithoutRows()))
		if first := seen[wording]; first != nil {
			first.To = slices.Concat(first.To, h.To)
			continue
		}
		line, request := *l, *l.Request
		line.Request = &request
		seen[wording] = &request.Header
		lines = append(lines, &line)
	}
	return lines
}

func (l *Line) setRows(rows []hotline.TrafficRow) {
	l.Rows, l.Count = rows, 0
	sources := map[string]bool{}
	for _, row := range rows {
		sources[row.Source] = true
		l.Count += max(row.Count, 1)
	}
	l.Sources = len(sources)
}

var stepTexts = map[Step]codebook.Key{Ask: "write.flood-step-ask", AskAgain: "write.flood-step-again",
	GoesOn: "write.flood-step-goes-on", Drafted: "write.flood-step-drafted", Asked: "write.flood-step-asked",
	TakenBack: "write.flood-step-taken-back", NothingNew: "write.flood-step-nothing"}

// Says returns what the state gets, in a few words.
func (l *Line) Says(b *codebook.Book) string {
	switch {
	case l.Step == Barred:
		why, _, _ := fault.Explain(l.Err).In(b)
		return why
	case l.Step.MayTick() && !l.Ticked:
		return b.Text("write.flood-step-unticked")
	case l.RequestWaits:
		return b.Text("write.flood-step-later")
	case l.undrafted > 0:
		return b.Text("write.flood-step-held")
	case l.Step == NothingNew && l.Later.LogIsOlder:
		return b.Text("write.flood-step-old-log")
	case l.Step == NothingNew && l.Later.StillSeen > 0:
		return b.Text("write.flood-step-still-seen", "count", strconv.Itoa(l.Later.StillSeen))
	}
	var parts []string
	if l.Step != ListOnly {
		parts = append(parts, b.Text(stepTexts[l.Step]))
	}
	if l.ListWaits {
		parts = append(parts, b.Text("write.flood-step-list-later"))
	} else if l.HasList && l.Ticked {
		parts = append(parts, b.Text("write.flood-step-list"))
	}
	return b.List(parts)
}

// Caption names the targets above the table. It is "" if there are none.
func (t *Table) Caption(b *codebook.Book) string {
	if len(t.Targets) == 0 {
		return ""
	}
	return b.Text("write.flood-targets", "list", joinTargets(t.Targets))
}

func joinTargets(targets []string) string {
	return strings.Join(seq.Abridge(targets, maxTargetsShown), ", ")
}

// Grid returns the texts of the table. After the headings, it has a row for each of Lines.
func (t *Table) Grid(f *words.Formatter) Grid {
	g := Grid{{f.Text("write.flood-state"), f.Text("write.flood-sources"), f.Label("count"),
		f.Text("write.flood-networks"), f.Text("write.flood-sent")}}
	for _, l := range t.Lines {
		g = append(g, []string{f.PartyName(l.Party), strconv.Itoa(l.Sources), decimal(l.Count), l.Networks, l.Says(f.Book)})
	}
	if slices.ContainsFunc(t.Lines, func(l *Line) bool { return l.Later != nil }) {
		const afterCount = 3
		g[0] = slices.Insert(g[0], afterCount, f.Text("write.flood-since"), f.Text("write.flood-seen-below"))
		for n, l := range t.Lines {
			since, below := "", ""
			if l.Later != nil {
				since, below = f.Clock(l.Later.Since), strconv.Itoa(l.Later.Below)
			}
			g[n+1] = slices.Insert(g[n+1], afterCount, since, below)
		}
	}
	return g
}

// Ticked returns the lines for which something is signed.
func (t *Table) Ticked() []*Line {
	return slices.DeleteFunc(slices.Clone(t.Lines), func(l *Line) bool { return !l.Ticked })
}

// Err returns the failure of a ticked line, or nil. One with an unknown outcome comes first, since
// the officer must then repeat the act. A table without any state is a failure too.
func (t *Table) Err() (err error) {
	if len(t.Lines) == 0 {
		return fault.Say(hotline.CodeNotFound, "hotline networks lists whose networks we know", "flood-no-state")
	}
	for _, l := range t.Ticked() {
		if l.Err != nil && (err == nil || fault.Explain(l.Err).Effect == fault.Unknown) {
			err = l.Err
		}
	}
	return err
}

// claims holds the lists of networks by which sources are given to states, ours included.
type claims struct {
	of     map[hotline.Party]*reading.NetworkClaim
	unread []hotline.Party
}

func readClaims(ctx context.Context, log *query.Log) (*claims, error) {
	lists, unread, err := log.NetworksByParty(ctx)
	if err != nil {
		return nil, err
	}
	c := &claims{map[hotline.Party]*reading.NetworkClaim{}, unread}
	for party, list := range lists {
		networks, err := list.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		c.of[party] = &reading.NetworkClaim{Sent: list.Sent, Networks: networks}
	}
	c.of[log.Party()] = &reading.NetworkClaim{Networks: log.OurNetworks()}
	reading.CompareClaims(c.of)
	return c, nil
}

// owners returns the owners of addresses by all lists but the ignored ones.
func (c *claims) owners(ignored []hotline.Party) *history.Owners {
	o := &history.Owners{Unread: c.unread}
	for party, claim := range c.of {
		if !slices.Contains(ignored, party) {
			o.AddList(party, claim.Networks)
		}
	}
	return o
}

func (c *claims) describe(f *words.Formatter, p hotline.Party) string {
	claim := c.of[p]
	if claim == nil {
		return ""
	}
	widest := seq.Without([]netip.Prefix{claim.Widest4, claim.Widest6}, netip.Prefix{})
	day := claim.Sent.Std().Format(time.DateOnly)
	return f.Isolate(strings.Join(append([]string{day}, seq.Map(widest, netip.Prefix.String)...), " "))
}

// notes names the states whose lists overlap, are missing or are unread.
func (c *claims) notes(f *words.Formatter, log *query.Log) (texts []string) {
	var missing, overlapping []hotline.Party
	for _, choice := range log.AddresseeChoices(hotline.KindInquiry, hotline.Actual) {
		if p := hotline.Party(choice.Answer); c.of[p] == nil && !slices.Contains(c.unread, p) {
			missing = append(missing, p)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(c.of)) {
		if len(c.of[p].Overlaps) > 0 {
			overlapping = append(overlapping, p)
		}
	}
	texts = appendParties(texts, f, "write.flood-overlap", overlapping)
	texts = appendParties(texts, f, "write.flood-no-list", missing)
	return appendParties(texts, f, "write.flood-list-unread", c.unread)
}

func appendParties(texts []string, f *words.Formatter, text codebook.Key, parties []hotline.Party) []string {
	if len(parties) == 0 {
		return texts
	}
	return append(texts, f.Text(text, "parties", f.List(hotline.Strings(history.SortedParties(parties)))))
}

// complete adds to a table with its lines what both officers are told.
func (t *Table) complete(ctx context.Context, f *words.Formatter, log *query.Log, c *claims) {
	var reviews []*review.Review
	var listed, waiting []hotline.Party
	for _, l := range t.Lines {
		l.Networks = c.describe(f, l.Party)
		if !l.Ticked {
			continue
		}
		reviews = append(reviews, l.reviews...)
		if l.HasList {
			listed = append(listed, l.Party)
		}
		if l.RequestWaits || l.ListWaits {
			waiting = append(waiting, l.Party)
		}
	}
	if least := t.smallestCount(); least > 0 {
		t.Notes = slices.Insert(t.Notes, 0, f.Text("write.flood-smallest", "count", decimal(least)))
	}
	t.Notes = append(t.Notes, c.notes(f, log)...)
	t.Notes = appendParties(t.Notes, f, "write.flood-no-room", waiting)
	t.Notes = appendParties(t.Notes, f, "write.flood-only-sample", withoutLine(ctx, log, listed))
	t.Notes = append(t.Notes, f.Text("write.flood-proxy"))
	t.Review = review.Join(f, &log.Profile, reviews)
	if i := slices.IndexFunc(t.Targets, isPrivate); i >= 0 {
		t.caution(review.Caution{Code: review.Input, Text: f.Text("write.flood-private", "address", t.Targets[i]),
			Next: "the drafter gives it with --" + FieldServer})
	}
}

// caution puts a caution about the whole act before those about its statements.
func (t *Table) caution(c review.Caution) { t.Review.Cautions = slices.Insert(t.Review.Cautions, 0, c) }

// smallestCount returns the count of the least busy source in the ticked lines, or 0. The releaser
// can tell from it whether visitors are among them.
func (t *Table) smallestCount() (least uint64) {
	counts := map[string]uint64{}
	for _, l := range t.Ticked() {
		for _, row := range l.Rows {
			counts[row.Source] += max(row.Count, 1)
		}
	}
	for _, count := range counts {
		least = min(cmp.Or(least, count), count)
	}
	return least
}

// withoutLine returns those of the parties to which a statement could now go only through another
// state. No file goes that way.
func withoutLine(ctx context.Context, log *query.Log, parties []hotline.Party) (down []hotline.Party) {
	if len(parties) == 0 || log.Offline() {
		return nil
	}
	status, err := log.Conn.Status(ctx)
	if err != nil {
		return nil // only advice
	}
	for _, p := range status.Peers {
		if slices.Contains(parties, p.Party) && (p.Link == desk.LinkDown || p.Link == desk.LinkSilent) {
			down = append(down, p.Party)
		}
	}
	return down
}
