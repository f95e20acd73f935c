package read

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

var stateTemplate = web.NewTemplate[*statePage]("state")

// statePage is all that concerns one other party.
type statePage struct {
	partyRow
	Post     string // the address for envelopes, if the state has no line
	Contacts []hotline.ContactPoint
	Business situationList
	Cases    []caseLine
	Total    int // number of all cases with the state
	Thread   *thread
	Composer *web.ComposeBox
	MayWarn  bool
	Outdated bool // see web.Request.MayBeOutdated

	ContactsTLP  hotline.TLP
	SendsNumbers bool           // it may send us its contacts
	Restriction  *fault.Failure // of that party or of ours, or nil
}

// casesOfState limits the cases on the page of a state.
const casesOfState = 5

// stateView shows the standing conversation with a state, its line, its contacts and its cases.
func stateView(r *web.Request, i *session.Session) (*web.Response, error) {
	party := hotline.Party(r.PathValue("party"))
	talk, err := i.Reader().Conversation(r.Context(), &i.Cases, party, r.PaginationOffset())
	if err != nil {
		return nil, err
	}
	if party == i.Party() || i.Convention().Member(party) == nil && i.Restriction(party) == nil && len(talk.Entries) == 0 {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	p := &statePage{partyRow: partyRow{Instrument: i.Name, Path: i.PartyURL(party)},
		MayWarn:      i.MayWarn() && i.MaySend(hotline.KindAlert, hotline.Actual, party),
		Restriction:  cmp.Or(i.Restriction(party), i.Restriction(i.Party())),
		SendsNumbers: i.Convention().Carries(hotline.KindContacts, hotline.Actual, party, i.Party())}
	p.Party = party
	peers := i.KnownStatus().Peers
	if n := slices.IndexFunc(peers, func(x desk.PeerView) bool { return x.Party == party }); n >= 0 {
		p.PeerView = peers[n]
	}
	if d := i.Documents.Directory(party); d != nil {
		p.Post = d.Post
	}
	if p.Contacts, p.ContactsTLP, err = i.Reader().ContactsOf(r.Context(), &i.Cases, party); err != nil {
		return nil, err
	}
	lines, list := listCases(i, cases.CaseFilter{Party: party}, casesOfState)
	p.Cases, p.Total = addTitlesAndDuties(r, lines), list.Total
	p.Business.ID = "business"
	open := board.Overview{Status: &desk.StatusView{Party: i.Party()}, Business: businessWith(i, party)}.List(r.Now())
	for _, s := range board.New(open).Situations {
		p.Business.add(newSituationLayout(r, i, open).row(s))
	}
	p.Thread = newThread(r, i, talk, p.Path, "")
	p.Thread.ReviewPath = "/review/" + i.Name + "/" + string(party)
	p.Composer = newComposeBox(r, i, p.Thread, []hotline.Party{party})
	p.Outdated = r.MayBeOutdated()
	v := stateTemplate.Show(r.Formatter().PartyName(party), p)
	v.About = topAlarmInThread(r, p.Thread)
	return v, nil
}
