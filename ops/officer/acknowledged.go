package officer

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// maxAcknowledgementsSearched limits the search for a colleague's acknowledgement, which is among
// the newest when two officers race.
const maxAcknowledgementsSearched = hotline.MaxDeskInbox

// NameWhoHasIt explains why a statement needs no acknowledgement: it returns a failure that names
// the colleague who was faster. If refusal has another cause, or no such colleague is found, it
// returns refusal. in is the statement's case, or nil.
func (s *Reader) NameWhoHasIt(ctx context.Context, id hotline.ID, in *hotline.CaseID, refusal error) error {
	if refusal == nil || Explain(refusal).Code != string(hotline.CodeNotOwed) {
		return refusal
	}
	var found desk.InboxItem
	seen := 0
	err := s.conn.scanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindAcknowledgement}, Case: in},
		func(it *desk.InboxItem) (bool, error) {
			if it.Kind == hotline.KindAcknowledgement && it.From == s.Party() && it.Re != nil && *it.Re == id &&
				(it.Seats == 0 || s.Self.Among(it.Seats) != 0) {
				found = *it
			}
			seen++
			return found.ID.IsZero() && seen < maxAcknowledgementsSearched, nil
		})
	if err != nil || found.ID.IsZero() {
		return refusal
	}
	_, ack, err := s.conn.Find(ctx, found.ID.String())
	if err != nil {
		return refusal
	}
	next := "nothing more is to be done"
	if s.Offline() {
		next = Explain(refusal).Next
	}
	f := Explain(Say(hotline.CodeNotOwed, next, "acknowledged-by", "officer", s.OfficerName(s.Party(), ack.Header.Authors[0]),
		"time", time.UnixMilli(int64(found.Time)).UTC().Format("2006-01-02 15:04:05 UTC")))
	f.cause = refusal
	return f
}
