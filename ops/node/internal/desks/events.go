package desks

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

const (
	// maxEvents limits the events in one reply, so that it fits a message.
	maxEvents = 128
	// eventsWait limits how long a request waits for an event, or searches entries that yield none.
	// It is well below the timeout after which a desk gives up on a node.
	eventsWait = 4 * time.Second
)

// cursor names one entry of one log. The hash tells that log from another history of the same
// generation, such as one that went on from an older backup. Programs store cursors, so the text
// form must not change.
type cursor struct {
	party      hotline.Party
	generation uint64
	index      uint64
	hash       string // the first four bytes of the entry's leaf hash, in hexadecimal
}

func (c cursor) String() string {
	return fmt.Sprintf("%s.%d.%d.%s", c.party, c.generation, c.index, c.hash)
}

// pointingAtEntry returns the cursor of an entry in the same log.
func (c cursor) pointingAtEntry(index uint64, entry []byte) cursor {
	leaf := tlog.LeafHash(entry)
	return cursor{c.party, c.generation, index, fmt.Sprintf("%x", leaf[:4])}
}

func parseCursor(text string) (c cursor, err error) {
	if parts := strings.Split(text, "."); len(parts) == 4 {
		c.party, c.hash = hotline.Party(parts[0]), parts[3]
		// Parse errors are ignored: a bad number fails the round-trip comparison below.
		c.generation, _ = strconv.ParseUint(parts[1], 10, 64)
		c.index, _ = strconv.ParseUint(parts[2], 10, 64)
	}
	if c.String() != text || !c.party.Valid() || c.generation == 0 || len(c.hash) != 8 ||
		strings.Trim(c.hash, "0123456789abcdef") != "" {
		return c, hotline.Refuse(hotline.CodeMalformed, "%q is no cursor: give the cursor of an event unchanged", text)
	}
	return c, nil
}

// listEvents sends the events after a cursor.
func (ev *Events) listEvents(ctx context.Context, who *desk.Officer, r *desk.EventsRequest, send sendFunc) error {
	if err := ev.Store.Complete(); err != nil {
		return hotline.Refuse(hotline.CodeBusy, "%v: ask again, or another node", err)
	}
	var log cursor
	ev.Store.View(func(s *ledger.State) { log = cursor{party: s.Self(), generation: s.Generation()} })
	if log.generation == 0 {
		return hotline.Refuse(hotline.CodeBusy, "the log has not begun yet: ask again")
	}
	next, err := ev.indexAfterCursor(log, r.After)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, eventsWait)
	defer cancel()
	v := &desk.EventsView{Next: r.After}
	reader := &eventReader{log: &store.Cursor{Store: ev.Store}, who: who}
	for {
		size := ev.Store.Size()
		reader.sent = map[uint64]*subject{} // a later entry can make a label stricter
		var last []byte
		for raw, err := range ev.Store.Entries(next, size) {
			if err != nil {
				return err
			}
			e, err := reader.eventForEntry(next, raw)
			if err != nil {
				return err
			}
			if e != nil {
				e.Index, e.Cursor = next, log.pointingAtEntry(next, raw).String()
				v.Events = append(v.Events, *e)
			}
			last = raw
			if next++; len(v.Events) == maxEvents || ctx.Err() != nil {
				break
			}
		}
		if last != nil {
			v.Next = log.pointingAtEntry(next-1, last).String()
		}
		if v.More = next < size; v.More || len(v.Events) > 0 || !r.Wait || !ev.Store.Await(ctx, next+1) {
			return send(&desk.Reply{Events: v})
		}
	}
}

// indexAfterCursor returns the index of the first entry after a cursor. This node cannot read
// earlier generations of the log, so a cursor from one yields index 0, whose event announces the
// new generation.
func (ev *Events) indexAfterCursor(ourLog cursor, clientCursor string) (uint64, error) {
	if clientCursor == "" {
		return 0, nil
	}
	c, err := parseCursor(clientCursor)
	switch {
	case err != nil:
		return 0, err
	case c.party != ourLog.party:
		return 0, hotline.Refuse(hotline.CodeInconsistent, "the cursor %s is of %s, and this is the log of %s",
			c, c.party, ourLog.party)
	case c.generation < ourLog.generation:
		return 0, nil
	case c.generation == ourLog.generation && c.index < ev.Store.Size():
		raw, err := ev.Store.Entry(c.index)
		if err != nil || ourLog.pointingAtEntry(c.index, raw) == c {
			return c.index + 1, err
		}
	}
	return 0, hotline.Refuse(hotline.CodeInconsistent,
		"the log has no entry %s: it was restored from an older backup, or the cursor is of another convention", c)
}

// eventReader makes the events of one request.
type eventReader struct {
	log *store.Cursor
	who *desk.Officer
	// sent holds our latest statements by their entries, because their receipts soon follow. The
	// value is nil for a statement that gives this officer no event.
	sent map[uint64]*subject
}

// maxSentKept limits eventReader.sent. It has room for a round of line tests to all parties.
const maxSentKept = 2 * hotline.MaxParties

// subject is the statement that an event is about, with the label that decides who may see it.
type subject struct {
	id     hotline.ID
	header hotline.Header
	inCase *hotline.CaseID
	label  hotline.TLP
	// aboveCeiling is set for a retraction of which the officer may learn, although it is too
	// strict.
	aboveCeiling bool
}

// eventForEntry returns the event of a log entry, or nil if it has none that the officer may see.
func (r *eventReader) eventForEntry(index uint64, raw []byte) (*desk.Event, error) {
	entry, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil, err
	}
	e := &desk.Event{Time: entry.Time}
	var about *subject
	switch c := content.(type) {
	case *hotline.Sent:
		e.Type = desk.EventAccepted
		about, err = r.parseSubject(c.Statement)
		if len(r.sent) == maxSentKept {
			clear(r.sent)
		}
		r.sent[index] = about
	case *hotline.Received:
		if c.Code != "" {
			return nil, nil // a rejected statement has no event; our reject statement will have one
		}
		e.Type = desk.EventReceived
		about, err = r.parseSubject(c.Statement)
	case *hotline.Brought:
		e.Type = desk.EventReceived
		about, err = r.parseSubject(c.Statement)
	case *hotline.Receipted:
		e.Type, e.Peer = desk.EventSettled, entry.Parts.Receipt.Party
		about, err = r.sentSubject(c.Index)
	case *hotline.Due:
		return r.dueEvent(entry, c)
	case *hotline.Document:
		return documentPublishedEvent(entry.Time, c.Raw)
	case *hotline.Genesis:
		if c.Generation == 1 {
			return nil, nil
		}
		e.Type, e.Text = desk.EventRecovered, fmt.Sprintf("generation %d of the log begins: "+
			"the end of the old log is not listed, and other parties may deliver statements again", c.Generation)
		return e, nil
	}
	return about.complete(e), err
}

func (r *eventReader) dueEvent(entry *hotline.Entry, c *hotline.Due) (*desk.Event, error) {
	if c.Duty.Recurs() {
		return nil, nil
	}
	e := &desk.Event{Type: desk.EventDue, Time: entry.Time, Duty: c.Duty, Peer: c.Peer, Due: c.Due,
		Case: entry.Scope.Case, Overdue: c.Overdue, Office: c.Office, Targets: c.Targets, Seat: c.Seat}
	st, err := findByID(r.log, c.Subject)
	switch {
	case err != nil:
		return nil, err
	case st != nil:
		about, err := r.subjectOf(st)
		return about.complete(e), err
	case (e.Case != nil || !c.Subject.IsZero()) && r.who.Ceiling() > hotline.TLPRed:
		return nil, nil // its statement is not in this log, and may have had any label
	}
	return e, nil
}

func (r *eventReader) parseSubject(statement []byte) (*subject, error) {
	st, err := hotline.Parse(statement)
	if err != nil {
		return nil, err
	}
	return r.subjectOf(st)
}

// sentSubject is subjectOf for our statement in an entry.
func (r *eventReader) sentSubject(index uint64) (*subject, error) {
	if about, ok := r.sent[index]; ok {
		return about, nil
	}
	st, _, _, err := r.log.Statement(index)
	if err != nil {
		return nil, err
	}
	return r.subjectOf(st)
}

// subjectOf returns nil for a line test, and for a statement of which the officer may not learn.
func (r *eventReader) subjectOf(st *hotline.Statement) (*subject, error) {
	if st.Header.Kind == hotline.KindLineTest || st.Header.Kind == hotline.KindLineReply {
		return nil, nil
	}
	label, err := labelOf(r.log, st)
	if err != nil {
		return nil, err
	}
	about := &subject{id: st.ID, header: st.Header, inCase: st.InCase(), label: label,
		aboveCeiling: label < r.who.Ceiling()}
	if about.aboveCeiling {
		if told, err := mayLearnOf(r.log, r.who, st, true); !told {
			return nil, err
		}
	}
	return about, nil
}

// complete adds the statement to an event. It returns nil if s is nil, or if the officer may not
// see that event.
func (s *subject) complete(e *desk.Event) *desk.Event {
	if s == nil || s.aboveCeiling && e.Type != desk.EventReceived && e.Type != desk.EventAccepted {
		return nil
	}
	h := &s.header
	e.ID, e.Kind, e.From, e.To, e.Case, e.Re = s.id, h.Kind, h.From, h.To, s.inCase, h.Re
	e.Precedence, e.Status, e.TLP = h.Precedence, h.Status, s.label
	if e.Type == desk.EventReceived {
		e.Peer = h.From
	}
	return e
}

func documentPublishedEvent(at hotline.Time, document []byte) (*desk.Event, error) {
	st, err := hotline.Parse(document)
	if err != nil {
		return nil, err
	}
	e := &desk.Event{Type: desk.EventPublished, Time: at, Kind: st.Header.Kind}
	if e.Kind == hotline.KindDirectory {
		e.Peer = st.Header.From
	}
	return e, nil
}
