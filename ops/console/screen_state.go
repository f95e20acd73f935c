package console

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
)

// statePage is the data of state.html.
type statePage struct {
	partyRow
	Post     string // the address for envelopes, if the state has no line
	Contacts []hotline.ContactPoint
	Cases    []caseLine
	Total    int // number of all cases with the state
	Thread   *thread
	Composer *composeBox
	MayWarn  bool
}

// casesOfState limits the cases on the page of a state.
const casesOfState = 5

// stateView shows the standing conversation with a state, its line, its contacts and its cases.
func stateView(r *request, i *conventionSession) (*response, error) {
	party := hotline.Party(r.PathValue("party"))
	talk, err := i.Reader().Conversation(r.Context(), &i.cases, party, r.paginationOffset())
	if err != nil {
		return nil, err
	}
	if party == i.Party() || i.Convention().Member(party) == nil && len(talk.Entries) == 0 {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	p := &statePage{partyRow: partyRow{Instrument: i.Name, Path: i.partyURL(party)},
		MayWarn: i.maySign(hotline.KindDetection)}
	p.Party = party
	peers := i.knownStatus().Peers
	if n := slices.IndexFunc(peers, func(x desk.PeerView) bool { return x.Party == party }); n >= 0 {
		p.PeerView = peers[n]
	}
	if d := i.Documents.Directory(party); d != nil {
		p.Post = d.Post
	}
	if p.Contacts, err = i.Reader().ContactsOf(r.Context(), &i.cases, party); err != nil {
		return nil, err
	}
	lines, list := i.listCases(officer.CaseFilter{Party: party}, casesOfState)
	p.Cases, p.Total = r.addTitlesAndDuties(lines), list.Total
	p.Thread = r.newThread(i, talk, p.Path, "")
	p.Thread.ReviewPath = "/review/" + i.Name + "/" + string(party)
	p.Composer = r.newComposeBox(i, p.Thread, []hotline.Party{party})
	return &response{Name: "state", Title: r.formatter().PartyName(party), About: r.topAlarmInThread(p.Thread),
		Data: p}, nil
}
