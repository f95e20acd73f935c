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
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/profile"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/view"
)

// No line leads to or from a party without nodes, so a person must carry each file. Towards such a
// party, our log records when the file is written. At such a party nothing records it: a file waits
// while it lies in the outbox, unless its addressee has acknowledged it. Each officer has an outbox
// of their own, so a desk knows of a colleague's file only who has signed it last.

// outbox holds the paths of the files in the outbox.
type outbox []string

func readOutbox(p *profile.Profile) (o outbox, err error) {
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

// maxFileTasks limits the statements that get a task.
const maxFileTasks = 64

// FilesToGive returns a task for each statement whose files wait in the outbox of a party without
// nodes, the newest first, and counts the files beyond its limit. A statement that a colleague has
// signed last gets a wait for its acknowledgement instead, whose Item.Who is that colleague.
func FilesToGive(ctx context.Context, s *query.Log, peers []desk.PeerView) (tasks []view.Task, more uint64, err error) {
	if !s.Offline() {
		return nil, 0, nil
	}
	files, err := readOutbox(&s.Profile)
	if err != nil {
		return nil, 0, err
	}
	for _, peer := range peers {
		waiting, err := (&Courier{Log: s}).WaitingFor(ctx, peer.Party)
		if err != nil {
			return nil, 0, err
		}
		for _, w := range slices.Backward(waiting) {
			x := &w.Statement
			t := view.Task{Count: 1, ToCarry: true,
				File: files.find(hotline.EnvelopeHead{From: s.Party(), To: peer.Party, Precedence: x.Precedence}, x.ID),
				DutyView: desk.DutyView{Class: hotline.DutyDeliver, Subject: x.ID, Peer: peer.Party,
					Precedence: x.Precedence, Status: x.Status, Opened: w.Tendered}}
			if t.File == "" && x.Kind.Rules().OpensAck {
				t.Class = hotline.DutyAwait
				if t.Item.Who, err = colleagueWhoSignedLast(ctx, s, x.ID); err != nil {
					return nil, 0, err
				}
			}
			n := slices.IndexFunc(tasks, func(y view.Task) bool { return y.Subject == x.ID && y.Class == t.Class })
			switch {
			case t.File == "" && t.Item.Who == nil:
			case n >= 0:
				tasks[n].AlsoTo = append(tasks[n].AlsoTo, peer.Party)
			case len(tasks) == maxFileTasks:
				more++
			default:
				tasks = append(tasks, t)
			}
		}
	}
	return tasks, more, nil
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
func CommandToCarry(p *profile.Profile, d *desk.DutyView) string {
	if d.Class != hotline.DutyDeliver || !HasNoNodes(p, d.Peer) {
		return ""
	}
	return "hotline envelope write " + view.OneLine(string(d.Peer)) + " DIR"
}

// HasNoNodes reports whether a party is known to have no nodes.
func HasNoNodes(p *profile.Profile, party hotline.Party) bool {
	d := p.Documents.Directory(party)
	return d != nil && !d.KeepsLog()
}

// Uncarried returns the parties for which a file of a case still waits here.
func Uncarried(p *profile.Profile, c *view.CaseSummary) (parties []hotline.Party) {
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
