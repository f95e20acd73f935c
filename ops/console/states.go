package console

import (
	"cmp"
	"slices"

	"golang.org/x/text/collate"
	tags "golang.org/x/text/language"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// partyRow is the row of another party in a list on a web page.
type partyRow struct {
	view.Peer
	Instrument string
	Path       string
	Words      string // first words of the newest text
}

// LinkCSSClass returns the CSS class of the dot that shows whether the line to the party works.
func (s partyRow) LinkCSSClass() string {
	switch {
	case s.Link == desk.LinkNone:
		return ""
	case s.Link != desk.LinkUp:
		return "bad"
	case len(s.Rings) > 0:
		return "warn"
	}
	return "good"
}

// stateList is the data of states.html.
type stateList struct {
	Active  []partyRow // the states with open cases, recent messages or a faulty line
	All     []partyRow // set if the convention is too large for a row per state
	Unknown bool       // some group has not answered yet
}

const (
	// maxStateRows limits the states that get a detailed row. With more states, a compact index
	// lists them all.
	maxStateRows = 12
	// recentTalk is the time for which a conversation counts as going on after its last text.
	recentTalk = hotline.Time(24 * 60 * 60 * 1000)
)

func (i *conventionSession) partyURL(p hotline.Party) string {
	return "/state/" + i.Name + "/" + string(p)
}

// compareByName returns a function that orders parties by their names in the reader's language.
func (r *request) compareByName() func(x, y hotline.Party) int {
	order, p := collate.New(tags.Make(string(r.Language()))), r.formatter()
	return func(x, y hotline.Party) int { return order.CompareString(p.PartyName(x), p.PartyName(y)) }
}

// listPartyRows returns the other parties of a convention as of a status.
func (i *conventionSession) listPartyRows(status *desk.StatusView) (list []partyRow) {
	for _, p := range i.Profile().Peers(&i.cases, status) {
		list = append(list, partyRow{Peer: p, Instrument: i.Name, Path: i.partyURL(p.Party)})
	}
	return list
}

// hasActiveConversation reports whether the conversation with a state outside any case has recent
// or unacknowledged messages.
func (s *partyRow) hasActiveConversation(now hotline.Time) bool {
	return s.Unread || s.Awaited || s.LastWritten != 0 && now-s.LastWritten < recentTalk
}

// attentionRank returns a sort key: the lower it is, the more a state needs the officer's
// attention.
func (s *partyRow) attentionRank(now hotline.Time) int {
	return slices.Index([]bool{s.Unread, s.LinkCSSClass() == "bad" ||
		s.LinkCSSClass() == "warn", s.hasActiveConversation(now),
		s.OpenCases > 0, true}, true)
}

// quietRank is the rank of a state that needs no attention.
const quietRank = 4

// addLatestMessagePreview reads the newest text of the conversation with a state.
func (s *partyRow) addLatestMessagePreview(r *request, i *conventionSession) {
	if s.LastWritten == 0 {
		return
	}
	if o := i.cachedStatement(r.Context(), s.LastText); o != nil {
		s.Words = r.formatter().FirstWords(o.Body)
	}
}

// statesView lists the other parties, first those that need attention.
func statesView(r *request) (*response, error) {
	l, sessions := new(stateList), map[string]*conventionSession{}
	var all []partyRow
	for _, i := range r.console.conventionSessions() {
		if status := i.currentStatus().Status; status != nil {
			all, sessions[i.Name] = append(all, i.listPartyRows(status)...), i
		} else {
			l.Unknown = true
		}
	}
	byName, now := r.compareByName(), r.now()
	slices.SortStableFunc(all, func(x, y partyRow) int { return byName(x.Party, y.Party) })
	l.Active = slices.Clone(all)
	slices.SortStableFunc(l.Active, func(x, y partyRow) int {
		return cmp.Compare(x.attentionRank(now), y.attentionRank(now))
	})
	if len(all) > maxStateRows {
		l.All = all
		l.Active = slices.DeleteFunc(l.Active[:maxStateRows],
			func(s partyRow) bool { return s.attentionRank(now) == quietRank })
	}
	for n := range l.Active {
		l.Active[n].addLatestMessagePreview(r, sessions[l.Active[n].Instrument])
	}
	return &response{Name: "states", Title: r.translate("nav-states"), Data: l}, nil
}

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
	if status := i.currentStatus().Status; status != nil {
		if n := slices.IndexFunc(status.Peers, func(x desk.PeerView) bool { return x.Party == party }); n >= 0 {
			p.PeerView = status.Peers[n]
		}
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
	p.Composer = r.newComposeBox(i, p.Thread, []hotline.Party{party})
	return &response{Name: "state", Title: r.formatter().PartyName(party), About: r.topAlarmInThread(p.Thread),
		Data: p}, nil
}
