package words

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Sent is the outcome of sending a statement: its position in the log, or a draft that waits for
// another officer.
type Sent struct {
	Statement *hotline.Statement
	Place     *desk.SubmitView  // position in the log; nil for a draft
	WaitsFor  *hotline.Officer  // who must sign a draft next
	Kept      bool              // stored on this machine, because our party has no log
	Files     []WrittenEnvelope // if Kept, the envelopes to hand to the addressees
	ToCarry   []hotline.Party   // unless Kept, the addressees without nodes
	Further   []*Sent           // the copies sent to further addressees
}

// Counted is a question to several parties, with the count of their positions.
type Counted struct {
	desk.InboxItem
	Asks  *hotline.Question
	Count *hotline.Count
}

// Lines are the lines to other parties, as one node sees them.
type Lines struct {
	Node  string           `json:"node"` // the node that answers
	Clock hotline.Time     `json:"clock"`
	Lines []desk.PeerView  `json:"lines"`
	Paths []desk.PathsView `json:"paths,omitempty"`
}

// PartyPicture is the newest picture of a party about a week.
type PartyPicture struct {
	Party   hotline.Party
	Sent    hotline.Time // when our log recorded the statement
	Picture *hotline.Picture
	// Unreadable says why Picture is nil although the party sent a picture after the week ended.
	// The week that an unreadable picture covers is unknown.
	Unreadable string
}

// WrittenEnvelope is a file with an envelope for one statement.
type WrittenEnvelope struct {
	File string `json:"file,omitempty"`
	// path of the sealed file that the statement names
	Sealed string        `json:"sealed,omitempty"`
	To     hotline.Party `json:"to,omitempty"`
	// the addressee's postal address for envelopes, "" if its directory names none; nil if it has
	// nodes and will send a receipt
	Post              *string `json:"post,omitempty"`
	desk.OutgoingView `json:"outgoing_view"`
}

// EnvelopeOutcome holds the result for one statement or receipt in an envelope.
type EnvelopeOutcome struct {
	File              string        `json:"file"`
	Result            string        `json:"result"` // one of the Envelope result constants
	Party             hotline.Party `json:"party,omitempty"`
	desk.EnvelopeItem `json:"envelope_item"`
}

// The results of importing an envelope.
const (
	EnvelopeTaken = "taken" // the log holds the statement now
	EnvelopeKnown = "known" // the log held the statement or the receipt before
	// the log holds the statement with the code of its rejection; a signed reject goes back
	EnvelopeRejected  = "rejected"
	EnvelopeReceipted = "receipted" // the envelope held the receipt for one of our statements
	EnvelopeRefused   = "refused"   // nothing was logged
	// it is unknown whether the log holds the statement; importing the envelope again is safe
	EnvelopeUnknown = "unknown"
	EnvelopeFile    = "file"  // the group holds the sealed file now
	EnvelopeOther   = "other" // the envelope is addressed to another party, and was not imported
	// a file or an attachment that is no envelope by name or content
	EnvelopeSkipped = "skipped"
)

// ReviewText describes, in the reader's language, many statements that an officer acknowledges
// together.
type ReviewText struct {
	Title    string
	Contents []ContentText
	LeftOut  []string // describes waiting items that are not shown
	Signs    string   // one sentence that says what the officer is about to sign
}

// ContentText describes the statements with identical content among those that an officer is about
// to acknowledge at once.
type ContentText struct {
	First  hotline.ID // the first of the statements
	Header *hotline.Header
	Count  string // how many statements say it, and when they came
	// a remark that Fields shows only what differs from the previous content; "" if Fields is
	// complete
	Same   string
	Fields []Row
}

// InboxRow is a statement in the inbox.
type InboxRow struct {
	Item   *desk.InboxItem
	Folded *desk.DutyRow // set if Item represents many similar statements
}

// All returns the statement and the further ones. It returns nil for a nil Sent.
func (s *Sent) All() []*Sent {
	if s == nil {
		return nil
	}
	return append([]*Sent{s}, s.Further...)
}
