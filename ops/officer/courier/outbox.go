package courier

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// No line leads to or from a party without nodes, so a person must carry each file. Towards such a
// party, our log records when the file is written. At such a party nothing records it: a file waits
// while it lies in the outbox, unless its addressee has acknowledged it. Each officer has an outbox
// of their own, so a desk knows of a colleague's file only who has signed it last.

// outbox holds the paths of the files in the outbox.
type outbox []string

func readOutbox(p *home.Profile) (o outbox, err error) {
	dir, err := filepath.Abs(filepath.Join(p.Settings.Home, outDir))
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		o = append(o, filepath.Join(dir, e.Name()))
	}
	return o, err
}

// find returns the path of a statement's envelope, or "".
func (o outbox) find(head hotline.EnvelopeHead, id hotline.ID) string {
	name := strings.TrimSuffix(head.FileOf(id.Short(), nil).Name, hotline.EnvelopeSuffix) // an address may follow
	for _, path := range o {
		if strings.HasPrefix(filepath.Base(path), name) {
			return path
		}
	}
	return ""
}

// maxFileTasks limits each list of a [Carrying].
const maxFileTasks = 64

// Carrying lists the statements of a party without nodes that are still on their way. Each has one
// task in a list, for all its addressees.
type Carrying struct {
	ToGive []board.Task // the file is in this officer's outbox
	// Awaited holds the others that lack an acknowledgement. Item.Who names the colleague for whom
	// the file was written, if there is one.
	Awaited []board.Task
	More    uint64 // files and waits beyond the limit
}

// ReadCarrying returns what is on its way to the peers, the newest first. It returns nothing at a
// party with nodes.
func ReadCarrying(ctx context.Context, s *query.Log, peers []desk.PeerView) (c Carrying, err error) {
	if !s.Offline() {
		return c, nil
	}
	files, err := readOutbox(&s.Profile)
	if err != nil {
		return c, err
	}
	for _, peer := range peers {
		waiting, err := (&Courier{Log: s}).WaitingFor(ctx, peer.Party)
		if err != nil {
			return c, err
		}
		for _, w := range slices.Backward(waiting) {
			x := &w.Statement
			t := board.Task{Kind: board.CarryTask, Count: 1,
				File: files.find(hotline.EnvelopeHead{From: s.Party(), To: peer.Party, Precedence: x.Precedence}, x.ID),
				DutyView: desk.DutyView{Class: hotline.DutyDeliver, Subject: x.ID, Peer: peer.Party,
					Precedence: x.Precedence, Status: x.Status, Opened: w.Tendered}}
			if t.File != "" {
				c.add(&c.ToGive, t)
			} else if x.Kind.Rules().OpensAck {
				t.Class = hotline.DutyAwait
				c.add(&c.Awaited, t)
			}
		}
	}
	for n := range c.Awaited {
		t := &c.Awaited[n]
		if t.Item.Who, err = colleagueWhoSignedLast(ctx, s, t.Subject); err != nil {
			return c, err
		}
	}
	return c, nil
}

func (c *Carrying) add(list *[]board.Task, t board.Task) {
	switch n := slices.IndexFunc(*list, func(x board.Task) bool { return x.Subject == t.Subject }); {
	case n >= 0:
		(*list)[n].AlsoTo = append((*list)[n].AlsoTo, t.Peer)
	case len(*list) == maxFileTasks:
		c.More++
	default:
		*list = append(*list, t)
	}
}

// colleagueWhoSignedLast returns the name of the last author of one of our statements, or nil if
// that is this officer.
func colleagueWhoSignedLast(ctx context.Context, s *query.Log, id hotline.ID) ([]string, error) {
	_, st, err := s.Conn.Find(ctx, id.String())
	if err != nil || len(st.Header.Authors) == 0 {
		return nil, err
	}
	name := s.OfficerName(s.Party(), st.Header.Authors[len(st.Header.Authors)-1])
	if name == s.Self.Name {
		return nil, nil
	}
	return []string{name}, nil
}

// CommandToCarry returns the command that ends a duty to deliver to a party without nodes. It
// returns "" for any other duty.
func CommandToCarry(p *home.Profile, d *desk.DutyView) string {
	if d.Class != hotline.DutyDeliver || !HasNoNodes(p, d.Peer) {
		return ""
	}
	return "hotline envelope write " + prose.OneLine(string(d.Peer)) + " DIR"
}

// HasNoNodes reports whether a party is known to have no nodes.
func HasNoNodes(p *home.Profile, party hotline.Party) bool {
	d := p.Documents.Directory(party)
	return d != nil && !d.KeepsLog()
}

// Uncarried returns the parties for which a file of a case still waits here.
func Uncarried(p *home.Profile, c *words.CaseSummary) (parties []hotline.Party) {
	for i := range c.Owed {
		if d := &c.Owed[i]; CommandToCarry(p, d) != "" {
			parties = append(parties, d.Peer)
		}
	}
	if !p.Offline() {
		return history.SortedParties(parties)
	}
	files, _ := readOutbox(p) // the agenda reports the error
	for _, x := range c.File.Statements {
		for _, to := range x.To {
			acknowledges := func(y *casefile.Statement) bool {
				return y.Kind == hotline.KindAcknowledgement && y.From == to && y.Re == x.ID
			}
			path := files.find(hotline.EnvelopeHead{From: x.From, To: to, Precedence: x.Precedence}, x.ID)
			if path != "" && !slices.ContainsFunc(c.File.Statements, acknowledges) {
				parties = append(parties, to)
			}
		}
	}
	return history.SortedParties(parties)
}
