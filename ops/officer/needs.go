package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// Needs names what an act is about to read, so that all of it takes one round trip. It changes no
// result: what is left out is fetched when it is read, and what is named in vain costs only bytes.
type Needs struct {
	Status    bool // the lines and the duties
	Attention bool // the status with all that needs a person
	Readiness bool // the findings, and the version of the node
	Drafts    bool
	Hits      bool
	Networks  bool // the newest list of each party
	// Recent names kinds of which our recent statements are read, as by CheckNotAlreadyReported.
	Recent []hotline.Kind
	// Statements are read alone, and Cases with their whole case. Each is named by a statement's id
	// or a prefix of it; other texts are ignored.
	Statements, Cases []string
	// Notes names statements in the same way, for [Reader.NotebookOf].
	Notes       []string
	NewestNotes bool // what Reader.NewestNotes returns

	inCase *hotline.CaseID // our log may lack the statement that gave this case its id
	lists  []*desk.Request
}

// NeedsToSign returns what the checks before signing a statement read. If only its kind is known so
// far, body is nil.
func NeedsToSign(h *hotline.Header, body hotline.Body) Needs {
	n := Needs{Status: true, Drafts: len(h.Authors) > 1, Networks: mentionsAddresses(body)}
	if slices.Contains(reports, h.Kind) {
		n.Drafts, n.Recent = true, []hotline.Kind{h.Kind}
	}
	if h.Re != nil {
		n.Statements = []string{h.Re.String()}
	}
	if h.Kind != hotline.KindAcknowledgement || view.TextOf(body) != "" {
		n.inCase = h.Case
	}
	return n
}

func mentionsAddresses(body hotline.Body) bool {
	if body == nil {
		return false
	}
	addresses, networks := history.Mentions(body)
	return len(addresses)+len(networks) > 0
}

// NeedsOfWarning returns what the plan of a warning reads. about is as in [Composer.PlanWarning].
func NeedsOfWarning(about string) Needs {
	// The case is left out, because it must be read after the drafts: a draft that is released in
	// between is then found in the log.
	return Needs{Status: true, Drafts: true, Hits: about != "", Networks: true, Statements: []string{about},
		Recent: []hotline.Kind{hotline.KindDetection, hotline.KindAlert}}
}

// NeedsOfFirstWords returns what [Reader.AddFirstWords] reads for a page of the inbox.
func NeedsOfFirstWords(items []desk.InboxItem) (n Needs) {
	for i := range items {
		if mayHaveWords(&items[i]) {
			n.Statements = append(n.Statements, items[i].ID.String())
		}
	}
	return n
}

// NeedsOfAgenda returns the statements that [Reader.Agenda] is likely to read for a status.
func NeedsOfAgenda(status *desk.StatusView) (n Needs) {
	for _, it := range view.AttentionFromStatus(status).Items {
		if it.Cause != desk.CauseDraft && view.WhoOwes(it.Duty.Class) != view.Line && !it.Duty.Subject.IsZero() &&
			len(n.Statements) < maxAgendaReads {
			n.Statements = append(n.Statements, it.Duty.Subject.String())
		}
	}
	return n
}

// Needs returns what is read to fill in the form and to sign its statement.
func (f *Form) Needs(subject string, a Answers) Needs {
	n := NeedsToSign(&hotline.Header{Kind: f.Kind}, &hotline.Note{Text: a.Text("text")})
	n.Cases = []string{subject, a.Text("re"), a.Text("case")}
	if f.Kind == hotline.KindDetection || f.Kind == hotline.KindInquiry {
		n.Hits, n.Networks = subject != "", true
	}
	n.Networks = n.Networks || history.Decides(f.Kind)
	return n
}

// Needs returns what [Reader.Case] reads for a case, as far as the index can tell.
func (c *Cases) Needs(id hotline.CaseID, self hotline.Party) Needs {
	n := Needs{Status: true, Drafts: true, inCase: &id,
		lists: []*desk.Request{{Inbox: &desk.InboxRequest{Limit: newStatementsPage, NoLineTests: true, Answers: true}},
			{Notes: &desk.NotesRequest{Case: &id}}}}
	entries := c.File(id).Entries
	if i := slices.IndexFunc(entries, func(e CaseEntry) bool {
		return e.Kind == hotline.KindInquiry && e.from != self
	}); i >= 0 { // linkedCases looks for what became of it
		since := entries[i].Time
		n.lists = append(n.lists, &desk.Request{Inbox: onwardInquiriesSince(since)},
			gather(ofKind(hotline.KindDetection, since), desk.OnlyOurs, mostReports))
	}
	return n
}

// Expect asks the group for all that n names, without waiting for the answers. It does nothing
// unless ctx belongs to a [desk.Act].
func (s *Reader) Expect(ctx context.Context, n Needs) {
	add := func(wanted bool, r *desk.Request) {
		if wanted {
			s.conn.client.Expect(ctx, r)
		}
	}
	add(n.Status, &desk.Request{Status: &desk.StatusRequest{}})
	add(n.Attention, &desk.Request{Status: &desk.StatusRequest{Attention: true, Steps: true}})
	add(n.Readiness, &desk.Request{Ready: &desk.ReadyRequest{}})
	add(n.Readiness, &desk.Request{Build: &desk.BuildRequest{}})
	add(n.Drafts, &desk.Request{Drafts: &desk.DraftsRequest{}})
	add(n.Hits, &desk.Request{Triage: &desk.TriageRequest{}})
	if n.inCase != nil {
		s.conn.expectCase(ctx, *n.inCase)
	}
	for _, id := range n.Cases {
		add(s.conn.mayBeLogged(id),
			&desk.Request{Gather: &desk.GatherRequest{ID: stripPartyPrefix(id), Most: ConversationPage}})
	}
	for _, id := range n.Statements {
		add(s.conn.mayBeLogged(id), &desk.Request{Show: &desk.ShowRequest{ID: stripPartyPrefix(id)}})
	}
	for _, id := range n.Notes {
		add(s.conn.mayBeLogged(id), &desk.Request{Notes: &desk.NotesRequest{ID: stripPartyPrefix(id)}})
	}
	add(n.NewestNotes, &desk.Request{Notes: &desk.NotesRequest{Newest: true}})
	for _, k := range n.Recent {
		add(true, gather(ofKind(k, s.Time()-repeatSpan), desk.OnlyOurs, mostReports))
	}
	add(n.Networks, gather(ofKind(hotline.KindNetworks, 0), desk.OnlyLatest, 0))
	s.conn.client.Expect(ctx, n.lists...)
}

// expectCase asks for the list of a case together with its newest statements.
func (s *Connection) expectCase(ctx context.Context, id hotline.CaseID) {
	if s.mayBeLogged(id.ID.String()) {
		s.client.Expect(ctx, gather(*desk.InboxOfCase(id), 0, ConversationPage))
	}
}

// expectListed asks for the statements that MarkRetracted and AddTitles read for a list.
func (s *Reader) expectListed(ctx context.Context, items []*desk.InboxItem) {
	var n Needs
	for _, it := range items {
		if it.Direction == desk.Received && mayBeRetracted(it) ||
			s.Convention().Suite >= hotline.Suite3 && it.Code == "" && mayHaveTitle(it.Kind) {
			n.Statements = append(n.Statements, it.ID.String())
		}
	}
	s.Expect(ctx, n)
}

// mayBeLogged reports whether id can name a statement in the log.
func (s *Connection) mayBeLogged(id string) bool {
	return CheckID(id) == nil && s.findDryRunStatement(id) == nil
}

func ofKind(k hotline.Kind, since hotline.Time) desk.InboxRequest {
	return desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since}
}

// gather returns the request for what scanLog lists for r, with at most most of the statements.
func gather(r desk.InboxRequest, only desk.Selection, most uint64) *desk.Request {
	r.Limit = hotline.MaxDeskInbox
	return &desk.Request{Gather: &desk.GatherRequest{Inbox: &r, Only: only, Most: most}}
}
