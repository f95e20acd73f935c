package world

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(notesStayHome) }) }

// memo is an internal note that an officer has tried to write.
type memo struct {
	party *Party
	in    hotline.CaseID
	mark  *mark
	kept  bool // the group has confirmed it, or has said that it has it already
}

// directorCall is an ACTUAL call for the duty director. It surely lasted for open, and may have
// lasted for possible.
type directorCall struct {
	party          *Party
	in             hotline.CaseID
	caller         string
	open, possible span
}

const directorEvent = "director-called"

// talkAmongOurselves writes a few notes on a case, at one of its parties. Some name an owner, call
// the director or end that call.
func (n *night) talkAmongOurselves(dice *rand.Rand) {
	if len(n.sent) == 0 {
		return
	}
	st := n.sent[dice.IntN(len(n.sent))]
	if st.InCase() == nil {
		return
	}
	parties := append([]hotline.Party{st.Header.From}, st.Header.To...)
	p := n.Party(parties[dice.IntN(len(parties))])
	post := func() string { return deskPosts[dice.IntN(len(deskPosts))] }
	for range 1 + dice.IntN(3) {
		n.as(p, post(), "write a note", func(d *atDesk) error {
			b, err := d.Reader().Notebook(d.ctx, *st.InCase())
			if err != nil {
				return err
			}
			note := officer.NewNote{Case: b.Case, Status: st.Header.Status, Act: hotline.NoteWrites}
			switch {
			case b.MayEndCall(d.Self.Name):
				note.Act, note.Call = hotline.NoteEndsCall, b.Call.Note
			case dice.IntN(3) == 0:
				note.Act = hotline.NoteCalls
			case dice.IntN(3) == 0:
				note.Act, note.Owner = hotline.NoteAssigns, p.Name(post())
			}
			return d.writeNote(note, b.Call != nil)
		})
	}
}

// writeNote writes a note. called says that the director is being called to its case already.
func (d *atDesk) writeNote(note officer.NewNote, called bool) error {
	n, began := d.n, d.n.Now()
	m := &memo{party: d.p, in: note.Case, mark: n.newName()}
	n.memos, note.Text = append(n.memos, m), "Between us: "+m.mark.String()
	_, err := d.Signer().Note(d.ctx, note)
	m.kept = err == nil || fault.Explain(err).Code == string(hotline.CodeDuplicate)
	if note.Act == hotline.NoteCalls && !called && note.Status == hotline.Actual {
		c := &directorCall{party: d.p, in: note.Case, caller: d.Self.Name, possible: span{began, forever}}
		if err == nil {
			c.open = span{n.Now(), forever}
		}
		if !desk.Decided(err) || err == nil {
			n.calls = append(n.calls, c)
		}
	}
	for _, c := range n.calls {
		if note.Act == hotline.NoteEndsCall && c.party == d.p && c.in == note.Case {
			if c.open.until = min(c.open.until, began); err == nil {
				c.possible.until = min(c.possible.until, n.Now())
			}
		}
	}
	if err == nil {
		n.note("%s writes a note (%s) with %s on %s", d.Self.Name, note.Act, m.mark, note.Case)
	}
	return err
}

// notesStayHome checks that a note reaches its party's officers and nobody else, and that a call
// pages somebody else than the caller until it ends.
type notesStayHome struct {
	dice  *rand.Rand
	found []breach
}

// step writes notes beside the other acts, so that every night has some. Once the morning has
// come, it reads the notes of each case at every party, and all that a bridge can get.
func (c *notesStayHome) step(n *night) {
	if c.dice == nil {
		c.dice = rand.New(rand.NewPCG(n.seed, 0))
	}
	if !n.over {
		if c.dice.IntN(4) == 0 {
			n.talkAmongOurselves(c.dice)
		}
		return
	}
	for _, p := range n.Parties {
		n.as(p, "L1", "read the notes", func(d *atDesk) error {
			for _, m := range n.memos {
				b, err := d.Reader().Notebook(d.ctx, m.in)
				if err != nil {
					return err
				}
				switch has := slices.Contains(n.marksIn(fmt.Append(nil, b.Notes)), m.mark); {
				case has && m.party != p:
					c.leak(n, m, "the notes of "+string(p.Code))
				case !has && m.party == p && m.kept:
					c.found = append(c.found, breach{"a note is lost", p, n.Now(), fmt.Sprint(m.mark, " on ", m.in)})
				}
			}
			return nil
		})
		c.search(n, "what a bridge reads", c.readAsBridge(n, p))
	}
}

// readAsBridge returns the events and statements that a reader of every label gets.
func (c *notesStayHome) readAsBridge(n *night, p *Party) (all []byte) {
	ask := func(r *desk.Request) (reply *desk.Reply, err error) {
		who := desk.Officer{Name: p.Name("X1"), Roles: []hotline.Role{hotline.ReaderRed}}
		err = p.Leader().Running().Handle(context.Background(), who, r, func(got *desk.Reply) error {
			reply, all = got, append(all, hotline.MustMarshal(got)...)
			return nil
		})
		return reply, err
	}
	for r, more := new(desk.EventsRequest), true; more; {
		reply, err := ask(&desk.Request{Events: r})
		n.Must(err)
		r.After, more = reply.Events.Next, reply.Events.More
	}
	for _, st := range n.sent {
		if slices.ContainsFunc(n.memos, func(m *memo) bool { return m.party == p && sameCase(&m.in, st.InCase()) }) {
			_, _ = ask(&desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}}) // it may never have arrived
		}
	}
	return all
}

func (c *notesStayHome) leak(n *night, m *memo, where string) {
	c.found = append(c.found, breach{"a note leaves in " + strings.Fields(where)[1], m.party, n.Now(),
		fmt.Sprintf("%s of the note on %s is in %s", m.mark, m.in, where)})
}

func (c *notesStayHome) search(n *night, where string, data []byte) {
	data = bytes.ToLower(data)
	for _, m := range n.memos {
		if slices.ContainsFunc(m.mark.spellings, func(s string) bool { return bytes.Contains(data, []byte(strings.ToLower(s))) }) {
			c.leak(n, m, where)
		}
	}
}

func (c *notesStayHome) judge(n *night) []breach {
	for _, st := range n.sent {
		for _, m := range n.memos {
			if slices.Contains(n.contentOf(st).marks, m.mark) {
				c.leak(n, m, "a statement: "+describe(st))
			}
		}
	}
	for i, p := range n.Parties {
		n.Must(filepath.WalkDir(n.exports[i], func(path string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			data, err := os.ReadFile(path)
			c.search(n, "an export: "+path, data)
			return err
		}))
		for _, x := range p.Pages {
			c.search(n, "a page", x.Body)
		}
		c.checkCalls(n.recordOf(p))
	}
	return c.found
}

func (c *notesStayHome) checkCalls(r *partyRecord) {
	calls := slices.DeleteFunc(slices.Clone(r.n.calls), func(x *directorCall) bool { return x.party != r.Party })
	pages := slices.DeleteFunc(slices.Clone(r.Pages), func(x SentPage) bool {
		return x.Event != directorEvent || x.Status != "ACTUAL"
	})
	term := max(hotline.Time(r.n.terms.Acknowledge.At(hotline.Flash)), minute)
	for _, call := range calls {
		for t := call.open.from + slack; t < min(call.open.until, r.n.End); t += 10 * second {
			lastTerm := span{t - term - slack, t}
			due := r.couldPage(span{t - slack, t})
			if hadFault(r.n.drops, r.Seats[0].Config.Node, lastTerm) {
				// The first page may end in a channel that drops it, but no repetition may.
				due = call.open.from <= lastTerm.from && r.couldPageUnless(r.n.allChannelsFailed, lastTerm)
			}
			if due && !slices.ContainsFunc(pages, func(x SentPage) bool {
				return x.At <= t && x.At >= max(lastTerm.from, call.possible.from) &&
					slices.ContainsFunc(x.Targets, func(name string) bool { return name != call.caller })
			}) {
				c.found = append(c.found, breach{"silence about a call for the director", r.Party, t,
					fmt.Sprintf("%s has called to %s since %s", call.caller, call.in, clockTime(call.open.from))})
				break
			}
		}
	}
	for _, x := range pages {
		if !slices.ContainsFunc(calls, func(call *directorCall) bool {
			return call.possible.overlaps(span{x.At - slack, x.At + second})
		}) {
			c.found = append(c.found, breach{"needless page for the director", r.Party, x.At, x.Summary})
		}
	}
}
