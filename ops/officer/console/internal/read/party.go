package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

// partyRow is the row of another party in a list on a web page.
type partyRow struct {
	words.Peer
	Instrument  string
	Path        string
	Words       string         // first words of the newest text
	TLP         hotline.TLP    // of Words
	Status      hotline.Status // likewise
	Suspensions []string       // who has suspended its dealings with whom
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

// listPartyRows returns the other parties of a convention as of a status. omit is as in
// [cases.Index.Peers].
func listPartyRows(i *session.Session, status *desk.StatusView, omit ...func(hotline.ID) bool) (list []partyRow) {
	for _, p := range i.Cases.Peers(i.Profile().Viewpoint(), status, omit...) {
		list = append(list, partyRow{Peer: p, Instrument: i.Name, Path: i.PartyURL(p.Party)})
	}
	return list
}

// businessWith returns the business between us and a party that is open now.
func businessWith(i *session.Session, party hotline.Party) []board.Task {
	return slices.DeleteFunc(slices.Clone(i.CurrentStatus().Business), func(t board.Task) bool {
		isOursToIt := t.Header.From == i.Party() && slices.Contains(t.Header.To, party)
		return t.Header.From != party && !isOursToIt || t.Business.HasEnded(i.Time())
	})
}

// addSuspensions says whether we or the party have suspended anything towards the other.
func (s *partyRow) addSuspensions(r *web.Request, i *session.Session) {
	for _, t := range businessWith(i, s.Party) {
		if t.Header.Kind != hotline.KindSuspension {
			continue
		}
		if name := t.Business.Name(r.Formatter()); !slices.Contains(s.Suspensions, name) {
			s.Suspensions = append(s.Suspensions, name)
		}
	}
}

// hasActiveConversation reports whether the conversation with a state outside any case has recent
// or unacknowledged messages.
func (s *partyRow) hasActiveConversation(now hotline.Time) bool {
	return s.Unread || s.Awaited || s.LastWritten != 0 && now-s.LastWritten < recentTalk
}

// addLatestMessagePreview reads the newest text of the conversation with a state.
func (s *partyRow) addLatestMessagePreview(r *web.Request, i *session.Session) {
	if s.LastWritten == 0 {
		return
	}
	if o := i.CachedStatement(r.Context(), s.LastText); o != nil {
		s.Words, s.TLP = r.Formatter().FirstWords(o.Body), o.Label()
		s.Status = o.Header.Status
	}
}

// recentTalk is the time for which a conversation counts as going on after its last text.
const recentTalk = hotline.Time(24 * 60 * 60 * 1000)
