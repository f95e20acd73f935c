package mobile

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Desk is the console that a site belongs to, for one convention. A telephone shows what the desk
// shows, so this package decides only which of it the label allows.
type Desk interface {
	// State returns what the desk knows now. It sends no request, and neither do Board and Card.
	State() State
	// Board returns what the desk's Now lists.
	Board(*codebook.Book) Board
	// Card words a task as Now does.
	Card(*codebook.Book, *board.Task) Card
	// LayOut arranges a statement as the desk does before an acknowledgement.
	LayOut(*codebook.Book, *hotline.Statement, hotline.Body) Reading
	// Review arranges a draft as the desk does before its release.
	Review(context.Context, *codebook.Book, *history.Draft) *DraftReview
	// ReviewFlood is Review for all drafts of a flood. It leaves out the table itself.
	ReviewFlood(*codebook.Book, *flood.Table) *DraftReview
	// Addresses returns the lists that the page of a case has for some listings.
	Addresses(*codebook.Book, []indicators.Listing) []AddressList
	// Formatter returns the desk's formatter for a language, with its names of states. It writes
	// short times.
	Formatter(codebook.Language) *words.Formatter
	// Escape makes finished HTML safe against text that would hide or reorder its surroundings.
	Escape(html string, l codebook.Language) string
	// Lockings returns how often the desk has been locked, by the officer or by itself.
	Lockings() uint64
	// Acted tells the desk what a telephone has done, and returns once State has caught up.
	Acted(context.Context, ...*words.Sent)
	// Changed makes the desk's windows show the site's new [Status].
	Changed()
}

// State is what a desk knows about its group.
type State struct {
	*session.Session
	session.CachedStatus
	Refused bool // the group refuses the officer's key, as after a suspension
}

// hasGroup reports whether a new alarm would arrive.
func (s *State) hasGroup() bool { return s.Status != nil && s.Lost == nil }

// Card is a task in the words of Now. All but Trouble may quote a statement.
type Card struct {
	Trouble  string // what has gone wrong, or ""
	Heading  string
	Headline string // of the statement, if Heading says something else
	Words    string // the first words of the statement
	Lines    []string
	Business []words.BusinessLine // such as the count of a vote
	Advice   string

	Retracted, Corrected bool
	Unhurried            bool // the task's precedence does not say how soon to act, as for a final report
}

// Reading is a whole statement, laid out for its reader.
type Reading struct {
	Headline, Title string
	Words, Language string // the author's text, and the tag of its language
	Advice          []string
	Traffic         words.TrafficTable
	Rows            []words.Row // the rest of the content
	Protocol        []words.Row // ids, signers and times of issue
	Meaning         []string    // what the statement does not imply
	Retracted       bool
	Corrects        []string // what a later correction has taken back
}

// DraftReview is all that the desk shows to the officer who releases a draft.
type DraftReview struct {
	Readings []Reading    // of the draft, or of each different request of a flood
	Act      *officer.Act // releases the draft; nil for a flood
	*review.Review
	Says        string           // one sentence that says what the officer signs
	Readers     []string         // who may come to read the content
	List, Grave []review.Caution // the cautions above the draft, and those at the button
}

// AddressList holds the sources, the indicators or the targets of a case.
type AddressList struct {
	Heading    string
	Values     []Address
	More       int // that are left out
	AreTargets bool
}

// Address is an address or an indicator. Mark says why it no longer holds, or is "".
type Address struct{ Text, Mark string }
