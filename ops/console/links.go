package console

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
)

// link is an action with its label.
type link struct{ ID, Path, Label string }

// tab is one link in a row of tabs.
type tab struct {
	Path, Label string
	Current     bool
}

// caseURL returns the relative URL of a case's web page.
func (i *conventionSession) caseURL(id hotline.CaseID) string {
	return "/case/" + i.Name + "/" + id.Key()
}

// doorURL returns the place at which an officer reports the attack of a hit.
func (i *conventionSession) doorURL(h *hotline.Hit) string {
	return "/report/" + i.Name + "?about=" + h.Key
}

func (i *conventionSession) partyURL(p hotline.Party) string {
	return "/state/" + i.Name + "/" + string(p)
}

// takeURL returns the address to which an officer reports having telephoned a peer. It holds the
// time of the status on the screen, so that a statement which the officer has not seen still rings.
func (i *conventionSession) takeURL(peer hotline.Party) string {
	return "/telephoned/" + i.Name + "/" + string(peer) + "?seen=" +
		strconv.FormatInt(int64(i.currentStatus().Status.Clock), 10)
}

// shortForms lists the kinds of statement whose form opens within the page of a case.
var shortForms = []hotline.Kind{hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal, hotline.KindRetract}

// pathAfterSigning returns where the officer goes on: to the conversation from which they came, or
// else to the statement and its progress.
func pathAfterSigning(ctx context.Context, i *conventionSession, st *hotline.Statement) string {
	h := &st.Header
	conversation := func() string {
		if h.Case != nil {
			return i.caseURL(*h.Case)
		}
		return i.partyURL(h.To[0])
	}
	switch {
	case h.Kind == hotline.KindText:
		return conversation() + "?write=text"
	case h.Kind == hotline.KindAcknowledgement:
		if o := i.cachedStatement(ctx, *h.Re); h.Case == nil && (o == nil || o.Header.Kind != hotline.KindText) {
			return "/statement/" + i.Name + "/" + h.Re.String()
		}
		return conversation()
	case slices.Contains(shortForms, h.Kind), h.Kind == hotline.KindReply,
		h.Kind == hotline.KindInformation && h.Case != nil:
		return conversation()
	}
	return "/statement/" + i.Name + "/" + st.ID.String()
}

// encodeQuery encodes the parameters that are not empty.
func encodeQuery(q url.Values) string {
	maps.DeleteFunc(q, func(name string, _ []string) bool { return q.Get(name) == "" })
	return q.Encode()
}
