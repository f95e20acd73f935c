// Package page wakes people up. It tries a node's paging channels in order until one delivers the
// page. The ledger decides which page is due, and records that before the first attempt (SPEC
// §6.10).
//
// A [Notice] is the content of a page: ids, duty, precedence, status, peer, deadline, office and
// targets, but never a statement's text. [Open] builds a [Pager] from the
// configuration, [Pager.Deliver] sends a notice, and [Pager.KeepTesting] tests each channel daily.
// Each implementation of [Channel] has its own file: http, mail, webhook, alertmanager, syslog,
// command, sip. The last rings a telephone, and the files sip_*.go make its calls.
//
// An address counts as refused if the exchange does not put a call through, a mail server rejects
// the recipient, or an http channel answers 400, 403, 404, 410 or 422. An exchange's 403 may mean
// too many calls, or a wrong password. So an urgent page calls again after 30 seconds, but only
// once an hour until the exchange has accepted the password in another request.
//
// Each test notes when the certificates expire. In their last 14 days, a channel is also tested at
// each start and reload, and when they expire.
package page

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Event is the reason for a notice. A page about an item that is no duty has the item's cause as
// its event, such as draft or rejected (SPEC §6.19).
type Event string

const (
	Due Event = "page" // a duty needs a person to act
	// Over says that the duty is done, so the alarm system may close the alarms with this notice's
	// key.
	Over Event = "over"
	Test Event = "channel-test" // the daily test of a channel; no person need act
	// another channel of this node failed its test: a technician must act
	Fault Event = "channel-fault"
	// NotReady is the event of a page about faults that the readiness check found. Such a page has
	// no duty, so Notice.Duty carries the faults' codes instead.
	NotReady Event = "not-ready"
	// Suspended tells the officers with the authority role that one of them has suspended an
	// officer's key.
	Suspended Event = "key-suspended"
	// SensorHit says that attacks out of our networks, seen by a sensor, wait in triage.
	// Notice.Waiting holds their number.
	SensorHit Event = "sensor-hit"
	// Telephone asks for a call to a party that has not acknowledged a statement.
	Telephone Event = "telephone"
	// amended tells of a new version of the convention.
	amended Event = "amendment"
)

// Notice is the content of one page, which a channel sends to the party's alarm system.
type Notice struct {
	// Key stays the same over channels, retries, repetitions and changes of leader, so that the
	// receiving system can merge copies.
	Key string
	// SharedKey, if set, replaces Key at a service that itself chooses whom to wake. It is the same
	// in the notices of one page for different officers.
	SharedKey string `json:",omitempty"`

	Event  Event
	Rung   int    `json:",omitempty"` // number of the ladder's rung, from 1; 0 for any other page
	Repeat uint64 // number of the repeated page; 0 for the first alarm

	Party      hotline.Party
	Node       string
	Status     hotline.Status
	Precedence hotline.Precedence
	Duty       string // the open duty, named as in SPEC §6.3
	// the seat that owes the duty or is waited for; 0 means the party as a whole
	Seat      hotline.Seats
	Peer      hotline.Party
	Case      string
	Statement string // the statement's id, in hexadecimal
	Office    string
	Targets   []string
	Since     time.Time // time at which the duty reached the rung
	Due       time.Time // deadline of the duty
	Overdue   bool      // the deadline has passed; the pager updates this at each attempt
	Channel   string    // the channel that failed, if the page reports a fault
	Waiting   int       // for a merged page: the number of similar open duties, including this one

	Age      time.Duration // from the date of a received statement to its arrival
	Stale    bool          // the node has no leader, so the duty may be done
	LogAhead bool          // the log's time is ahead, so Due is too late and Age too great
	CaseLost bool          `json:",omitempty"` // the peer has lost the case with its log, and so cannot answer

	At time.Time // time of this attempt; the pager sets it

	instrument string      // short name of the convention, or ""; the pager sets it
	recipients []recipient // who gets this attempt; the pager sets them
	fired      Event       // for Over: the event of the page, if known
	posted     uint64      // the repetition that Alertmanager got before this notice, if known
}

// ID returns the id of the message: a retry has the same id. A repeated alarm, and the end of an
// alarm, are new messages under the same key.
func (n *Notice) ID() string {
	switch {
	case n.Event == Over:
		return n.Key + ".over"
	case n.Event == Test:
		return n.Key + ".test" // a receiver that refuses the dot of a repetition must fail the test
	case n.Repeat > 0:
		return fmt.Sprintf("%s.%d", n.Key, n.Repeat)
	}
	return n.Key
}

// Line returns the notice in one line of printable ASCII. The status comes first: an exercise must
// never pass as real.
func (n *Notice) Line() string {
	line := n.Status.String() + " " + codebook.MarkOf(n.Status).Sign + " " + n.describeEvent()
	if id := n.shortID(); id != "" {
		line += " (id " + id + ")"
	}
	return toPrintableASCII(n.withRemarks(codebook.Open(codebook.English), line))
}

// withInstrument adds the name of the convention to that of a party or of officers.
func (n *Notice) withInstrument(who string) string {
	if n.instrument == "" {
		return who
	}
	return who + " (" + n.instrument + ")"
}

// describeEvent returns the notice's one-line message without the leading status, such as EXERCISE.
func (n *Notice) describeEvent() string {
	var b strings.Builder
	party := n.withInstrument(string(n.Party))
	switch n.Event {
	case Test:
		return fmt.Sprintf("hotline %s tests this channel; nothing is to be done", party)
	case Fault:
		return fmt.Sprintf("hotline %s: page channel %s of node %s fails its test", party, n.Channel, n.Node)
	case NotReady:
		return fmt.Sprintf("hotline %s needs a technician (%s): run %s", party, n.Duty, n.command())
	case Suspended:
		return fmt.Sprintf("hotline %s: an authority has suspended a key: run %s", party, n.command())
	case Over:
		b.WriteString("OVER ")
	case Due, "":
		b.WriteString(n.Precedence.String() + " ")
	default:
		return fmt.Sprintf("%s hotline %s: %s", n.Precedence, party, n.actionText(codebook.Open(codebook.English)))
	}
	fmt.Fprintf(&b, "hotline %s: %s", party, n.Duty)
	if n.Seat != 0 {
		fmt.Fprintf(&b, " (%s seat)", n.Seat)
	}
	if n.Peer != "" {
		fmt.Fprintf(&b, ", peer %s", n.Peer)
	}
	if n.Event == Due && n.Waiting > 0 {
		fmt.Fprintf(&b, ", %d waiting", n.Waiting)
	}
	if n.Event == Due && n.Overdue {
		b.WriteString(", OVERDUE")
	}
	if n.Office != "" {
		fmt.Fprintf(&b, " [%s]", n.Office)
	}
	return b.String()
}

// dutySeatName returns the name of the duty's seat, or "" if the duty is one of the party as a
// whole.
func (n *Notice) dutySeatName() string {
	if n.Seat == 0 {
		return ""
	}
	return n.Seat.String()
}

// field is one name and value of a notice, for display.
type field struct{ name, value string }

func (n *Notice) displayFields() []field {
	mark := codebook.MarkOf(n.Status)
	list := []field{{"event", string(n.Event)}, {"status", n.Status.String()}, {"sign", mark.Sign},
		{"colour", mark.Colour}, {"precedence", n.Precedence.String()}, {"party", string(n.Party)},
		{"node", n.Node}, {"duty", n.Duty}, {"seat", n.dutySeatName()}, {"peer", string(n.Peer)}, {"due", formatUTC(n.Due)}}
	if n.Waiting > 0 {
		list = append(list, field{"waiting", strconv.Itoa(n.Waiting)})
	}
	if n.Overdue {
		list = append(list, field{"overdue", "yes"})
	}
	list = append(list, field{"office", n.Office}, field{"targets", strings.Join(n.Targets, " ")},
		field{"case", n.Case},
		field{"statement", n.Statement}, field{"channel", n.Channel}, field{"key", n.Key}, field{"id", n.ID()},
		field{"instrument", n.instrument})
	var filled []field
	for _, f := range list {
		if f.value != "" {
			filled = append(filled, field{f.name, toPrintableASCII(f.value)})
		}
	}
	return filled
}

// noticeJSON is the JSON of a notice for webhooks and commands. Later releases may add members and
// must keep all of these.
type noticeJSON struct {
	Event   Event         `json:"event"`
	ID      string        `json:"id"`
	Key     string        `json:"key"`
	Repeat  uint64        `json:"repeat"`
	Summary string        `json:"summary"`
	Party   hotline.Party `json:"party"`
	Node    string        `json:"node"`
	Status  string        `json:"status"`
	// Sign is a symbol of three ASCII characters that shows at a glance whether the statement is
	// real, an exercise or a test.
	Sign       string        `json:"sign"`
	Colour     string        `json:"colour"` // CSS name of the colour for the statement's status
	Precedence string        `json:"precedence,omitempty"`
	Duty       string        `json:"duty,omitempty"`
	Seat       hotline.Seats `json:"seat,omitempty"`
	Peer       hotline.Party `json:"peer,omitempty"`
	Case       string        `json:"case,omitempty"`
	Statement  string        `json:"statement,omitempty"`
	Office     string        `json:"office,omitempty"`
	Targets    []string      `json:"targets"`
	Due        string        `json:"due,omitempty"`
	Overdue    bool          `json:"overdue"`
	Waiting    int           `json:"waiting,omitempty"`
	Channel    string        `json:"channel,omitempty"`
	At         string        `json:"at"`
	Instrument string        `json:"instrument,omitempty"`

	Recipients []recipientJSON `json:"recipients,omitempty"`
}

// recipientJSON is the message for officers who have their own address on the channel.
type recipientJSON struct {
	Officers []string          `json:"officers"`
	Address  string            `json:"address"`
	Language codebook.Language `json:"language"`
	Text     string            `json:"text"`
}

// JSON encodes the notice for webhooks and commands; noticeJSON defines the members.
func (n *Notice) JSON() []byte {
	targets := append([]string{}, n.Targets...) // never null
	var recipients []recipientJSON
	for _, r := range n.recipients {
		if r.address != "" {
			recipients = append(recipients, recipientJSON{r.officers, r.address, r.language, n.formatSentence(r)})
		}
	}
	mark := codebook.MarkOf(n.Status)
	b, err := json.Marshal(noticeJSON{Event: n.Event, ID: n.ID(), Key: n.Key, Repeat: n.Repeat, Summary: n.Line(),
		Party: n.Party, Node: n.Node,
		Status: n.Status.String(), Sign: mark.Sign, Colour: mark.Colour, Precedence: n.Precedence.String(),
		Duty: n.Duty, Seat: n.Seat, Peer: n.Peer, Case: n.Case, Statement: n.Statement,
		Office: n.Office, Targets: targets, Due: formatUTC(n.Due), Overdue: n.Overdue, Waiting: n.Waiting,
		Channel: n.Channel, At: formatUTC(n.At), Instrument: n.instrument, Recipients: recipients})
	if err != nil {
		panic("page: a notice of plain text cannot be encoded: " + err.Error())
	}
	return b
}

// formatUTC returns a time in RFC 3339 with milliseconds, "" for the zero time.
func formatUTC(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05.000Z")
}

// toPrintableASCII returns s with a question mark for every character that is not printable ASCII,
// so that no name can break a line or a header.
func toPrintableASCII(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, s)
}

// Channel is one way to wake people. Send returns nil only after the other side has confirmed the
// notice. Send returns soon after the end of ctx, and several goroutines may call it.
type Channel interface {
	Send(ctx context.Context, n *Notice) error
	// Lasting reports whether the alarm system keeps a page open until it gets an Over notice.
	// again is the interval at which an open page must be resent, or 0 if it need not be.
	Lasting() (lasting bool, again time.Duration)
}

// oneShot is embedded by the channels that only send a message, and so have no open incident to
// resolve later.
type oneShot struct{}

func (oneShot) Lasting() (bool, time.Duration) { return false, 0 }

// Attempt is the result of sending a notice once over one channel.
type Attempt struct {
	Channel string
	Result  hotline.PageResult
	At      time.Time
	Took    time.Duration
	Err     error // cause of the failure; only for this node's log
	// CertificateEnds is when the first certificate of the channel's last good TLS handshake
	// expires; zero if there was none.
	CertificateEnds time.Time
}

// errAbsent is the error of an attempt over a channel that this node lacks.
var errAbsent = errors.New("this node has no channel of that name; configure it as on the other nodes")

// errNoAddress is the error of an attempt over a channel on which no target has an address.
var errNoAddress = errors.New("the officer has no address on this channel; add one under [[officer]]")

// errBusy means that earlier attempts still occupy all of the channel's slots.
var errBusy = errors.New("every attempt that the channel may make at once is still under way")
