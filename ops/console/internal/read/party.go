package read

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// partyRow is the row of another party in a list on a web page.
type partyRow struct {
	view.Peer
	Instrument string
	Path       string
	Words      string      // first words of the newest text
	TLP        hotline.TLP // of Words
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

// listPartyRows returns the other parties of a convention as of a status.
func listPartyRows(i *session.Session, status *desk.StatusView) (list []partyRow) {
	for _, p := range i.Profile().Peers(&i.Cases, status) {
		list = append(list, partyRow{Peer: p, Instrument: i.Name, Path: i.PartyURL(p.Party)})
	}
	return list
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
	}
}

// recentTalk is the time for which a conversation counts as going on after its last text.
const recentTalk = hotline.Time(24 * 60 * 60 * 1000)
