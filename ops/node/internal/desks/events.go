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
	for {
		size := ev.Store.Size()
		for raw, err := range ev.Store.Entries(next, size) {
			if err != nil {
				return err
			}
			e, err := ev.eventForEntry(who, raw)
			if err != nil {
				return err
			}
			v.Next = log.pointingAtEntry(next, raw).String()
			if e != nil {
				e.Index, e.Cursor = next, v.Next
				v.Events = append(v.Events, *e)
			}
			if next++; len(v.Events) == maxEvents || ctx.Err() != nil {
				break
			}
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

// eventForEntry returns the event of a log entry, or nil if it has none that the officer may see.
func (ev *Events) eventForEntry(who *desk.Officer, raw []byte) (*desk.Event, error) {
	entry, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil, err
	}
	e := &desk.Event{Time: entry.Time}
	var st *hotline.Statement // the statement that the event is about
	switch c := content.(type) {
	case *hotline.Sent:
		e.Type = desk.EventAccepted
		st, err = hotline.Parse(c.Statement)
	case *hotline.Received:
		if c.Code != "" {
			return nil, nil // a rejected statement has no event; our reject statement will have one
		}
		e.Type = desk.EventReceived
		st, err = hotline.Parse(c.Statement)
	case *hotline.Brought:
		e.Type = desk.EventReceived
		st, err = hotline.Parse(c.Statement)
	case *hotline.Receipted:
		e.Type, e.Peer = desk.EventSettled, entry.Parts.Receipt.Party
		st, _, _, err = ev.Store.Statement(c.Index)
	case *hotline.Due:
		if c.Duty.Recurs() {
			return nil, nil
		}
		e.Type, e.Duty, e.Peer, e.Due, e.Case = desk.EventDue, c.Duty, c.Peer, c.Due, entry.Scope.Case
		e.Overdue, e.Office, e.Targets, e.Seat = c.Overdue, c.Office, c.Targets, c.Seat
		st, err = findByID(ev.Store, c.Subject)
		if err == nil && st == nil && (e.Case != nil || !c.Subject.IsZero()) && who.Ceiling() > hotline.TLPRed {
			return nil, nil // its statement is not in this log, and may have had any label
		}
	case *hotline.Document:
		return documentPublishedEvent(entry.Time, c.Raw)
	case *hotline.Genesis:
		if c.Generation == 1 {
			return nil, nil
		}
		e.Type, e.Text = desk.EventRecovered, fmt.Sprintf("generation %d of the log begins: "+
			"the end of the old log is not listed, and other parties may deliver statements again", c.Generation)
	default:
		return nil, nil
	}
	if err != nil || st == nil {
		return e, err
	}
	h := &st.Header
	if h.Kind == hotline.KindLineTest || h.Kind == hotline.KindLineReply {
		return nil, nil
	}
	if told, err := mayLearnOf(ev.Store, who, st, e.Type == desk.EventReceived || e.Type == desk.EventAccepted); !told {
		return nil, err
	}
	if e.TLP, err = labelOf(ev.Store, st); err != nil {
		return nil, err
	}
	e.ID, e.Kind, e.From, e.To, e.Case, e.Re = st.ID, h.Kind, h.From, h.To, st.InCase(), h.Re
	e.Precedence, e.Status = h.Precedence, h.Status
	if e.Type == desk.EventReceived {
		e.Peer = h.From
	}
	return e, nil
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
