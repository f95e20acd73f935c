package session

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// WhoCanDo names the colleagues who can do a task of our party that this officer cannot do. It
// returns nil for any other task.
func (i *Session) WhoCanDo(t *board.Task) []string {
	var names []string
	switch {
	case t.Action != 0 || t.BlockedBy != "":
	case t.Kind == board.DraftTask:
		names = []string{t.Signer}
	case t.Class == hotline.DutyAcknowledge:
		names = i.whoAcknowledges(t)
	case t.Item.Step != desk.StepWrite:
	case t.Business != nil && t.Business.Owed != 0:
		names = i.ableToSign(t.Business.Owed, 0)
	default:
		names = t.Item.Who
	}
	names = rota.Without(names, i.Self.Name)
	if len(names) == 0 {
		return nil
	}
	return names
}

// whoAcknowledges returns the liaisons to whom the group turns for an acknowledgement.
func (i *Session) whoAcknowledges(t *board.Task) []string {
	for _, it := range words.AttentionFromStatus(i.KnownStatus()).Items {
		if d := &it.Duty; d.Class == t.Class && d.Subject == t.Subject && d.Seat == t.Seat && it.Who != nil {
			return it.Who
		}
	}
	return i.ableToSign(hotline.KindAcknowledgement, t.Seat)
}

// ableToSign returns the officers on call who can sign a kind, or all who can if none is on call.
func (i *Session) ableToSign(k hotline.Kind, seat hotline.Seats) []string {
	var able []string
	for _, role := range k.Rules().Authors[0] {
		able = append(able, i.OfficersWith(role)...)
	}
	able = slices.Compact(slices.Sorted(slices.Values(able)))
	able = rota.Signers(&i.Directory().Directory, able, k, seat)
	if onCall := i.onCallAmong(able); len(onCall) > 0 {
		return onCall
	}
	return able
}

// DirectorCall returns the call for the duty director that a task is about, or nil. It is also nil
// until the console has read the notes.
func (p *CachedStatus) DirectorCall(t *board.Task) *desk.CallView {
	if t.Item.Cause != desk.CauseDirector || t.Case == nil {
		return nil
	}
	for _, b := range p.Notebooks {
		if b.Case == *t.Case {
			return b.Call
		}
	}
	return nil
}
