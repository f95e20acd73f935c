// Package cases builds the models that a desk's screens show, from the verified statements in our
// log. They are types of packages board and words. Start at [Reader.ReadBoard] for all that is
// open, and at [Reader.Case] for one case.
//
//	board.go         the one read of all that is open, from the parts below
//	index*.go        which cases there are; recent.go keeps those that were read last
//	agenda*.go       what waits for an officer; marks.go has the cases that are disputed or late
//	attacks.go       the attacks that go on, with attack_rows.go, cards.go and rounds.go
//	page.go          one case; move.go says who must act next
//	conversation.go  the conversation with one party
//	elsewhere.go     the other attacks that list an address
//	withdrawn.go     what other states have lately taken back or reported as ended
//	subjects.go      the statements that a form can be about
//	export.go        a case for other tools; spare*.go marks what must not be blocked
//	report*.go       the printed reports
//	whole*.go        all of one case, to save or to disclose
//	picture.go       the weekly situation picture
package cases
