package history

import "example.org/hotline/hotline/casefile"

// HasReplyDeadline reports whether the ledgers still await a reply to the newest request to stop.
// If not, a later round needs a new request. This differs from [casefile.Attack.OwesReply] after a
// last reply is retracted: the deadline stays ended, unless an interim reply starts another.
func HasReplyDeadline(a *casefile.Attack) bool {
	if !a.OwesReply() {
		return false
	}
	replies := a.Stop.Answers
	return len(replies) == 0 || !replies[len(replies)-1].Disposition.Concludes()
}
