package session

import (
	"strconv"

	"example.org/hotline/hotline"
)

// CaseURL returns the relative URL of a case's web page.
func (i *Session) CaseURL(id hotline.CaseID) string {
	return "/case/" + i.Name + "/" + id.Key()
}

// ExerciseURL returns the relative URL of the exercise that a statement announces.
func (i *Session) ExerciseURL(id hotline.ID) string { return "/exercise/" + i.Name + "/" + id.String() }

// DoorURL returns the place at which an officer reports the attack of a hit.
func (i *Session) DoorURL(h *hotline.Hit) string {
	return "/report/" + i.Name + "?about=" + h.Key
}

// PartyURL returns the relative URL of a party's web page.
func (i *Session) PartyURL(p hotline.Party) string {
	return "/state/" + i.Name + "/" + string(p)
}

// TakeURL returns the address to which an officer reports having telephoned a peer. It holds the
// time of the status on the screen, so that a statement which the officer has not seen still rings.
func (i *Session) TakeURL(peer hotline.Party) string {
	return "/telephoned/" + i.Name + "/" + string(peer) + "?seen=" +
		strconv.FormatInt(int64(i.CurrentStatus().Status.Clock), 10)
}

// FormURL returns the path of the form of a kind, about a statement.
func (i *Session) FormURL(k hotline.Kind, about hotline.ID) string {
	return "/write/" + i.Name + "/" + k.String() + "?about=" + about.String()
}

// ProposalURL is like FormURL, but leads on to the review if the proposed answers suffice.
func (i *Session) ProposalURL(k hotline.Kind, about hotline.ID) string {
	return i.FormURL(k, about) + "&proposed"
}
