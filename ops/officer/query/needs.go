package query

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
)

// This file lets a command or a view (an "act") say beforehand which data it will read. It also
// reads the ids by which officers name statements. It does no I/O.

// Needs names what an act is about to read, so that all of it takes one round trip. It changes no
// result: what is left out is fetched when it is read, and what is named in vain costs only bytes.
type Needs struct {
	Status    bool // the lines and the duties
	Attention bool // the status with all that needs a person
	Readiness bool // the findings, and the version of the node
	Drafts    bool
	Hits      bool
	Networks  bool // the newest list of each party
	Strict    bool // the recent statements under RED and AMBER+STRICT
	Notices   bool // the newest advance notices and reports; Log adds the requests
	// Inbox is the length of an unfiltered list of the newest statements, whose texts are read too.
	Inbox uint64
	// Recent names kinds of which our recent statements are read, as by a review.
	Recent []hotline.Kind
	// Statements are read alone, and Cases with their whole case. Each is named by a statement's id
	// or a prefix of it; other texts are ignored.
	Statements, Cases []string
	// Notes names statements in the same way, for Log.NotebookOf.
	Notes       []string
	NewestNotes bool // what Log.NewestNotes returns

	// Origins names the recent inquiries and retractions, which say what became of an inquiry that
	// a case adopts.
	Origins bool

	inCase *hotline.CaseID // our log may lack the statement that gave this case its id
	lists  []*desk.Request
}

// NeedsToSign returns what the checks before signing a statement read. If only its kind is known so
// far, body is nil.
func NeedsToSign(h *hotline.Header, body hotline.Body) Needs {
	addresses, networks := history.Mentions(body)
	n := Needs{Status: true, Drafts: len(h.Authors) > 1, Networks: len(addresses)+len(networks) > 0}
	if slices.Contains(reportKinds, h.Kind) {
		n.Drafts, n.Recent = true, []hotline.Kind{h.Kind}
	}
	n.Networks = n.Networks || h.Kind == hotline.KindAlert
	n.Notices = slices.Contains(accusingKinds, h.Kind)
	n.Drafts = n.Drafts || casefile.IsReport(h.Kind)
	n.Strict = h.Kind == hotline.KindHandover || body != nil && len(history.Values(body)) > 0
	if h.Re != nil {
		n.Statements = []string{h.Re.String()}
	}
	if h.Kind != hotline.KindAcknowledgement || history.TextOf(body) != "" {
		n.inCase = h.Case
	}
	return n
}

// needsToFindRepetition returns what shows whether the event of a statement was reported before.
func needsToFindRepetition(h *hotline.Header) Needs {
	if h.Status != hotline.Actual || !slices.Contains(reportKinds, h.Kind) {
		return Needs{}
	}
	return Needs{Drafts: true, Recent: []hotline.Kind{h.Kind}}
}

// NeedsOfCase returns what the page of a case reads. asked is when another party first sent an
// inquiry in it, or 0: the page looks for what became of that.
func NeedsOfCase(id hotline.CaseID, asked hotline.Time) Needs {
	n := Needs{Status: true, Drafts: true, inCase: &id,
		lists: []*desk.Request{{Inbox: IndexRequest(NewStatementsPage, 0)}, {Notes: &desk.NotesRequest{Case: &id}}}}
	if asked != 0 {
		n.lists = append(n.lists, &desk.Request{Inbox: OnwardInquiriesSince(asked)},
			oursRequest(hotline.KindDetection, asked))
	}
	return n
}

// IndexRequest returns the request for a page of the index of cases.
func IndexRequest(limit, before uint64) *desk.InboxRequest {
	return &desk.InboxRequest{Limit: limit, Before: before, NoLineTests: true, Answers: true, Phrases: true}
}

// listRequest returns the first request for a list of the newest statements, without line tests. It
// asks for one more than the list holds, to learn whether older ones exist.
func listRequest(length uint64) *desk.InboxRequest {
	return &desk.InboxRequest{Limit: min(length+1, hotline.MaxDeskInbox), NoLineTests: true}
}

// NeedsOfCorrectedCase is NeedsOfCase for a case of another party that has retracted something in
// it. The page looks for our inquiries before the case was opened.
func NeedsOfCorrectedCase(id hotline.CaseID, opened hotline.Time) Needs {
	n := NeedsOfCase(id, 0)
	n.lists = append(n.lists, &desk.Request{Inbox: OnwardInquiriesSince(max(0, opened-RecentSpan))})
	return n
}

// wholeCaseRequest returns the request for the list of a case together with its newest statements.
func wholeCaseRequest(id hotline.CaseID) *desk.Request {
	return GatherRequest(*desk.InboxOfCase(id), 0, ConversationPage)
}

// requestsFor returns the requests for all that n names.
func requestsFor(n Needs, now hotline.Time) (list []*desk.Request) {
	add := func(wanted bool, r *desk.Request) {
		if wanted {
			list = append(list, r)
		}
	}
	add(n.Status, &desk.Request{Status: &desk.StatusRequest{}})
	add(n.Attention, &desk.Request{Status: &desk.StatusRequest{Attention: true, Steps: true, Attacks: true}})
	add(n.Readiness, &desk.Request{Ready: &desk.ReadyRequest{Desks: true}})
	add(n.Readiness, &desk.Request{Build: &desk.BuildRequest{}})
	add(n.Drafts, &desk.Request{Drafts: &desk.DraftsRequest{}})
	add(n.Hits, &desk.Request{Triage: &desk.TriageRequest{}})
	if n.Inbox > 0 {
		page := &desk.GatherRequest{Inbox: listRequest(n.Inbox), Most: n.Inbox}
		retractions := desk.InboxRequest{Kinds: casefile.KindsFor(), Since: max(0, now-RecentSpan)}
		list = append(list, &desk.Request{Gather: page}, GatherRequest(retractions, 0, n.Inbox))
	}
	if n.inCase != nil {
		add(true, wholeCaseRequest(*n.inCase))
	}
	for _, id := range n.Cases {
		add(form.CheckID(id) == nil,
			&desk.Request{Gather: &desk.GatherRequest{ID: form.StripPartyPrefix(id), Most: ConversationPage}})
	}
	for _, id := range n.Statements {
		add(form.CheckID(id) == nil, &desk.Request{Show: &desk.ShowRequest{ID: form.StripPartyPrefix(id)}})
	}
	for _, id := range n.Notes {
		add(form.CheckID(id) == nil, &desk.Request{Notes: &desk.NotesRequest{ID: form.StripPartyPrefix(id)}})
	}
	add(n.NewestNotes, &desk.Request{Notes: newestNotesRequest()})
	for _, k := range n.Recent {
		add(true, oursRequest(k, now-repeatSpan))
	}
	add(n.Origins, &desk.Request{Inbox: OnwardInquiriesSince(max(0, now-RecentSpan))})
	add(n.Strict, strictRequest(now))
	add(n.Networks, GatherRequest(ofKind(hotline.KindNetworks, 0), desk.OnlyLatest, 0))
	return append(list, n.lists...)
}

// oursRequest returns the request for our newest statements of a kind.
func oursRequest(k hotline.Kind, since hotline.Time) *desk.Request {
	return GatherRequest(ofKind(k, max(0, since)), desk.OnlyOurs, MostReports)
}

// ourListsRequest returns the request for our newest lists of contacts or of networks.
func ourListsRequest(k hotline.Kind) *desk.Request { return oursRequest(k, 0) }

// strictRequest returns the request for the recent statements under RED and AMBER+STRICT that can
// hold an officer's words.
func strictRequest(now hotline.Time) *desk.Request {
	r := desk.InboxRequest{Since: max(0, now-RecentSpan), Strict: true}
	for _, rules := range hotline.Kinds() {
		isList := slices.Contains([]hotline.Kind{hotline.KindContacts, hotline.KindNetworks, hotline.KindPicture}, rules.Kind)
		if rules.Sealed && !isList || rules.Kind == hotline.KindAutomaticAlert {
			r.Kinds = append(r.Kinds, rules.Kind)
		}
	}
	return GatherRequest(r, 0, 0)
}

// quotableRequest returns the request for the newest statements about attacks and requests.
func quotableRequest(now hotline.Time) *desk.Request {
	kinds := slices.Concat(history.DecidingKinds, []hotline.Kind{hotline.KindText, hotline.KindQuestion, hotline.KindConsult,
		hotline.KindAssistanceRequest})
	return GatherRequest(desk.InboxRequest{Kinds: kinds, Since: max(0, now-RecentSpan)}, 0, MostReports)
}

// RecentSpan is how far back a review looks at other cases.
const RecentSpan = 30 * 24 * 3600_000

func ofKind(k hotline.Kind, since hotline.Time) desk.InboxRequest {
	return desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since}
}

// GatherRequest returns the request for what ScanLog lists for r, with at most most of the
// statements.
func GatherRequest(r desk.InboxRequest, only desk.Selection, most uint64) *desk.Request {
	r.Limit = hotline.MaxDeskInbox
	return &desk.Request{Gather: &desk.GatherRequest{Inbox: &r, Only: only, Most: most}}
}

// ConversationPage is the most statements that one page of a conversation holds.
const ConversationPage = 200

// NewStatementsPage is the size of the first request for new statements. Usually there are few.
const NewStatementsPage = 8

// Limits of the search for a duplicate report.
const (
	repeatSpan  = SubmitWindow // how far back it looks
	MostReports = 64           // how many statements it opens, newest first
)

// reportKinds lists the kinds that report an event, where a duplicate would look like a second
// event.
var reportKinds = []hotline.Kind{hotline.KindDetection, hotline.KindAlert, hotline.KindInquiry}

// accusingKinds lists the kinds that call some traffic an attack. Their review compares it with the
// advance notices.
var accusingKinds = []hotline.Kind{hotline.KindAlert, hotline.KindInquiry, hotline.KindThirdPartyReport}

// SubmitWindow is how long after signing the ledger still takes a statement.
const SubmitWindow = hotline.Time(hotline.SubmitWindow / time.Millisecond)

// OnwardInquiriesSince returns the request that finds the inquiries which we have passed on.
func OnwardInquiriesSince(t hotline.Time) *desk.InboxRequest {
	return &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Since: t,
		Kinds: casefile.KindsFor(hotline.KindInquiry), Answers: true} // which show corrections
}

// NeedsOfForm returns what is read to fill in the form and to sign its statement.
func NeedsOfForm(f *form.Form, subject string, a form.Answers) Needs {
	n := NeedsToSign(&hotline.Header{Kind: f.Kind}, &hotline.Note{Text: a.Text(schema.Text)})
	n.Cases = []string{subject, a.Text(schema.Re), a.Text(schema.Case)}
	if f.Kind == hotline.KindDetection || f.Kind == hotline.KindInquiry {
		n.Hits, n.Networks = subject != "", true
	}
	n.Networks = n.Networks || history.Decides(f.Kind)
	n.Strict = n.Strict || history.Decides(f.Kind)
	return n
}
