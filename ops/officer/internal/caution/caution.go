// Package caution words the advice that comes with a statement to sign: who will read it, and what
// looks like a mistake. Unlike package check it never stops a signature, and it gives up on a slow
// node.
package caution

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/needs"
	"example.org/hotline/ops/officer/internal/profile"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// Reader looks up what an officer should hear before signing.
type Reader struct{ *query.Log }

// DescribeWhoCanRead returns the sentences that tell an officer, before signing, who may be able to
// read a statement's content, and when.
func (s *Reader) DescribeWhoCanRead(ctx context.Context, b *codebook.Book, h *hotline.Header) []string {
	rules := h.Kind.Rules()
	if !rules.Sealed {
		return []string{b.Text("write.readers-unsealed")}
	}
	var abroad string
	switch last := len(h.Authors) - 1; {
	case len(h.Notify) > 0:
		abroad = s.describeWhenAssessmentLeaves(ctx, b, h)
	case !rules.Delivered:
		abroad = b.Text("write.readers-none")
	case last > 0 && h.Authors[last] != s.Self.Key.ID():
		abroad = b.Text("write.readers-draft", "parties", b.List(hotline.Strings(h.To)),
			"releaser", s.Author(b, s.Party(), h.Authors[last]))
	default:
		abroad = b.Text("write.readers-send", "parties", b.List(hotline.Strings(h.To)))
	}
	label := cmp.Or(h.TLP, hotline.TLPAmber)
	list := append([]string{abroad}, DescribeOwnReaders(&s.Profile, b, label, label)...)
	if label < hotline.TLPAmber && (len(h.Requests)+len(h.Outcomes) > 0 || h.Confirms != 0) {
		list = append(list, b.Text("write.readers-codes"))
	}
	if down := s.LineDownWarning(ctx, b, h); down != "" {
		list = append(list, down)
	}
	return list
}

// DescribeOwnReaders says who in our party can read statements that are signed together. label is
// that of the main one, and widest the least strict of all. A program whose key begins later
// counts, because it reads past statements too.
func DescribeOwnReaders(s *profile.Profile, b *codebook.Book, label, widest hotline.TLP) (sentences []string) {
	var programs []string
	for _, o := range s.Directory().Officers {
		if o.IsReader() && o.Revoked == 0 && s.Time() < o.Until && widest >= o.Roles[0].Ceiling() {
			programs = append(programs, o.Name)
		}
	}
	if len(programs) > 0 {
		sentences = append(sentences, b.Text("write.readers-programs", "programs", b.List(programs)))
	}
	return append(sentences, b.Text("write.readers-own", "tlp", label.String()))
}

// LineDownWarning returns a sentence if h is urgent and the line to an addressee is down.
// Otherwise, or if our group does not answer, it returns "".
func (s *Reader) LineDownWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	urgent := h.Precedence == hotline.Flash || h.Precedence == hotline.Immediate
	if !urgent || !h.Kind.Rules().Delivered || len(h.To) == 0 || s.Offline() {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	v, err := s.Conn.Status(ctx)
	if err != nil {
		return ""
	}
	var down []string
	for _, p := range v.Peers {
		if slices.Contains(h.To, p.Party) && (p.Link == desk.LinkDown || p.Link == desk.LinkSilent) {
			down = append(down, string(p.Party))
		}
	}
	if len(down) == 0 {
		return ""
	}
	return b.Text("write.line-is-down", "parties", b.List(down))
}

// describeWhenAssessmentLeaves says when the parties to notify get a NOTIFIABLE assessment (SPEC
// §4.8).
func (s *Reader) describeWhenAssessmentLeaves(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	parties := b.List(hotline.Strings(h.Notify))
	if !s.SendsAutomaticAlerts() {
		return b.Text("write.readers-sealed", "parties", parties)
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	v, _, err := s.Conn.Find(ctx, h.Case.ID.String())
	if err != nil {
		return b.Text("write.readers-automatic-undated", "parties", parties)
	}
	due := profile.AlertDeadline(&s.Profile, h.Precedence, v.Item.Time)
	if due <= s.Time() {
		return b.Text("write.readers-automatic-now", "parties", parties)
	}
	return b.Text("write.readers-automatic", "parties", parties, "time", view.Clock(due))
}

// AlreadyAlertedCaution returns a sentence if h is an alert and our group has already sent an
// automatic alert in its case, or if that cannot be checked. Otherwise it returns "".
func (s *Reader) AlreadyAlertedCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if h.Kind != hotline.KindAlert || h.Case == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	var first *history.Entry
	var told []hotline.Party
	c, err := s.History(ctx, *h.Case)
	if err == nil {
		for _, e := range slices.Backward(c.Ours(hotline.KindAutomaticAlert)) {
			first, told = e, append(told, e.To...)
		}
	}
	switch {
	case first != nil:
		return b.Text("write.overtaken", "id", first.ID.Short(), "time", view.Clock(first.Time),
			"parties", b.List(hotline.Strings(history.SortedParties(told))))
	case err != nil:
		return b.Text("write.overtaken-unknown")
	}
	return ""
}

// LooserTLPCaution returns a sentence if the TLP label of a statement allows more readers than
// that of its case, of the statement that it refers to, or of its hit. Otherwise it returns "". hit
// may be nil.
func (s *Reader) LooserTLPCaution(ctx context.Context, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) string {
	if LooserLabel(b, h, hotline.TLPRed) == "" {
		return "" // whatever its source
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	var re *history.Entry
	c, err := s.CaseOf(ctx, h.Case, hit)
	if err == nil && h.Re != nil {
		re, err = s.Entry(ctx, h.Re.String())
	}
	if err != nil && !failure.IsSingleStatementError(err) {
		return b.Text("write.wider-unknown", "tlp", cmp.Or(h.TLP, hotline.TLPAmber).String())
	}
	return LooserLabel(b, h, c.SourceLabel(hit, re))
}

// LooserLabel is LooserTLPCaution for a statement whose material has the label source.
func LooserLabel(b *codebook.Book, h *hotline.Header, source hotline.TLP) string {
	own := cmp.Or(h.TLP, hotline.TLPAmber)
	if source == 0 || source >= own || h.Kind == hotline.KindAcknowledgement || !h.Kind.Rules().Delivered {
		return ""
	}
	return b.Text("write.wider", "tlp", own.String(), "source", source.String())
}

// UnassessedAddresseeWarning returns a sentence if h is an alert to a party that no assessment of
// its case names. Otherwise it returns "".
func (s *Reader) UnassessedAddresseeWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if h.Kind != hotline.KindAlert || h.Case == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	var named []hotline.Party
	c, err := s.History(ctx, *h.Case)
	if s.Warn(err); err == nil { // the parties that were not found count as unnamed
		named = c.Notified()
	}
	return Unassessed(b, h, named)
}

// Unassessed is UnassessedAddresseeWarning for a case whose assessments name these parties.
func Unassessed(b *codebook.Book, h *hotline.Header, named []hotline.Party) string {
	if others := seq.Without(h.To, named...); len(others) > 0 && h.Kind == hotline.KindAlert {
		return b.Text("write.unnamed", "parties", b.List(hotline.Strings(others)))
	}
	return ""
}

// NoVotingRightCaution returns a sentence if h is a position of a member that has no vote on its
// question. Otherwise it returns "".
func (s *Reader) NoVotingRightCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if !h.Kind.IsPosition() || h.Re == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	votes := s.Convention().May(s.Party(), hotline.ActVote)
	if _, question, err := s.Conn.Find(ctx, h.Re.String()); err == nil {
		for _, c := range s.Documents.Conventions {
			if c.Version == question.Header.ConventionVersion {
				votes = c.May(s.Party(), hotline.ActVote)
			}
		}
	}
	if votes {
		return ""
	}
	return b.Text("write.voteless", "party", string(s.Party()))
}

// Two officers may report the same event at about the same time. The second is told of the first
// report before sending, and may still send.

// Detections by two officers within sameMinutes are probably of one event.
const sameMinutes = 10 * 60_000

// CheckNotAlreadyReported returns a failure that names an earlier statement or draft about the same
// event, or nil. Only status ACTUAL counts. Errors in reading the log are ignored, so that they
// never block a warning.
func (s *Reader) CheckNotAlreadyReported(ctx context.Context, h *hotline.Header, body hotline.Body) error {
	if h.Status != hotline.Actual || !slices.Contains(needs.Reports, h.Kind) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	same := func(x *hotline.Header, text hotline.Body) bool {
		return !reflect.DeepEqual(x, h) && audiencesOverlap(x, h) && s.isSameEvent(x, text, h, body)
	}
	drafts, _ := s.Drafts(ctx)
	for i := range drafts {
		d := &drafts[i]
		if x := &d.Statement.Header; x.Kind == h.Kind && same(x, d.Body) {
			return query.AlreadyReportedError("hotline release lists the drafts that wait", h.Kind, d.Statement.ID, d.Since)
		}
	}
	return s.CheckNotRecentlyReported(ctx, h.Kind, same)
}

// audiencesOverlap reports whether two statements have the same status and seats, and either have
// an addressee in common or h has none.
func audiencesOverlap(x, h *hotline.Header) bool {
	return x.Status == h.Status && x.Seats == h.Seats && (len(h.To) == 0 || seq.Overlap(x.To, h.To))
}

// isSameEvent reports whether two statements probably report the same event. That is so for the
// same body or sensor hit, for a later alert in the same case that is no more urgent, and for a
// detection a few minutes after another officer's.
func (s *Reader) isSameEvent(earlier *hotline.Header, earlierBody hotline.Body, later *hotline.Header, laterBody hotline.Body) bool {
	switch d := laterBody.(type) {
	case *hotline.Alert:
		// An alert that drops something is a correction.
		if reflect.DeepEqual(earlier.Case, later.Case) && earlier.Precedence <= later.Precedence &&
			listsAllOf(d, earlierBody) {
			return true
		}
	case *hotline.Detection:
		if first, ok := earlierBody.(*hotline.Detection); ok && first.Hit != nil && d.Hit != nil {
			return first.Hit.Key == d.Hit.Key
		}
		if earlier.Authors[0] != s.Self.Key.ID() && s.Time()-earlier.Issued < sameMinutes {
			return true
		}
	}
	return reflect.DeepEqual(earlierBody, laterBody)
}

// listsAllOf reports whether an alert has every row and indicator of an earlier one.
func listsAllOf(later *hotline.Alert, earlierBody hotline.Body) bool {
	earlier, ok := earlierBody.(*hotline.Alert)
	return !ok || seq.Covers(hotline.TrafficOf(later).Rows, hotline.TrafficOf(earlier).Rows) &&
		seq.Covers(later.Facts.Indicators, earlier.Facts.Indicators) && seq.Covers(later.Facts.Networks, earlier.Facts.Networks)
}
