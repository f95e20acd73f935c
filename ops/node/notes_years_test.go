package node_test

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/quick"
)

var (
	notesCount = flag.Int("notes.count", 4200, "the notes of ten years; a busy party writes 40000")
	notesBytes = flag.Int("notes.bytes", 100, "the length of each of those notes, up to 4000")
	notesKeep  = flag.String("notes.keep", "", "a new folder for the node's keys, data and documents after those years")
)

const (
	year          = 365 * 24 * time.Hour
	notesPerShift = 1400 // within the daily limit of the writers
)

// writers are the officers who may write notes.
var writers = []string{"A1", "L1", "L2", "O1", "O2", "R1", "R2"}

// diary runs the only node of XA for a few minutes at a time, and records the notes itself.
type diary struct {
	*party
	t       *testing.T
	w       *network
	options node.Options
	written map[hotline.ID]string // the text of each note
}

func newDiary(t *testing.T, options node.Options) *diary {
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	d := &diary{party: w.parties["XA"], t: t, w: w, options: options, written: map[hotline.ID]string{}}
	d.start()
	return d
}

func (d *diary) start() {
	d.nodes = []*node.Node{d.w.startWith(d.cfgs[0], d.options)}
	d.w.ready()
}

// skip lets time pass while the node is stopped, because its timers would make years take hours.
func (d *diary) skip(span time.Duration) {
	d.stop(d.t, 0)
	time.Sleep(span)
	d.start()
}

// settledCase opens a case that has no duty left, so that the first form would drop its notes.
func (d *diary) settledCase() hotline.CaseID {
	detection := d.Detection(now())
	d.submit(d.t, 0, detection)
	d.submit(d.t, 0, d.Assessment(now(), detection, nil))
	return hotlinetest.CaseOf(detection)
}

// sign returns a further note. Without a text, it gives the case to nobody.
func (d *diary) sign(in hotline.CaseID, textBytes int) (post string, raw []byte) {
	n := hotline.CaseNote{Convention: d.Convention.ID, Case: in, Status: hotline.Actual,
		Issued: now() - hotline.Time(len(d.written)%notesPerShift), Act: hotline.NoteAssigns}
	var text string
	if textBytes > 0 {
		n.Act = hotline.NoteWrites
		text = fmt.Sprintf("%-*s.", textBytes-1, fmt.Sprint("Note ", len(d.written)))
	}
	post = writers[len(d.written)%len(writers)]
	raw, err := hotline.SignCaseNote(n, text, d.page, d.Officer(post))
	if err != nil {
		d.t.Fatal(err)
	}
	signed, err := hotline.ParseCaseNote(raw)
	if err != nil {
		d.t.Fatal(err)
	}
	d.written[signed.ID] = text
	return post, raw
}

func (d *diary) hand(ctx context.Context, post string, raw []byte) error {
	who := desk.Officer{Name: d.Name(post), Roles: hotline.Roles, Key: d.Officer(post).Public().ID()}
	return d.nodes[0].Handle(ctx, who, &desk.Request{Note: &desk.NoteRequest{Note: raw}},
		func(*desk.Reply) error { return nil })
}

// writeAtOnce has count notes on a new case handed in at the same moment.
func (d *diary) writeAtOnce(count, textBytes int) {
	in := d.settledCase()
	var wg sync.WaitGroup
	for range count {
		post, raw := d.sign(in, textBytes)
		wg.Go(func() {
			if err := d.hand(d.t.Context(), post, raw); err != nil {
				d.t.Error(err)
			}
		})
	}
	wg.Wait()
	if d.t.Failed() {
		d.t.FailNow()
	}
}

// writeShift writes up to notesPerShift notes, until there are total.
func (d *diary) writeShift(total, perCase, textBytes int) {
	for end := min(total, len(d.written)+notesPerShift); len(d.written) < end; {
		d.writeAtOnce(min(perCase, end-len(d.written)), textBytes)
	}
}

// wantAll reads all notes from a node, page by page. Those in erased must have lost their texts.
func (d *diary) wantAll(when string, node int, erased map[hotline.ID]string) {
	d.t.Helper()
	missing := maps.Clone(d.written)
	page := &desk.NotesRequest{All: true, Limit: 64}
	for more := true; more; {
		more = false
		asked := *page
		err := d.nodes[node].Handle(d.t.Context(), desk.Officer{Name: d.Name("L1"), Roles: hotline.Roles},
			&desk.Request{Notes: &asked}, func(r *desk.Reply) error {
				if r.Notebook == nil {
					return nil
				}
				more, page.After = true, &r.Notebook.Case
				for _, v := range r.Notebook.Notes {
					n, err := hotline.ParseCaseNote(v.Raw)
					if err != nil {
						return err
					}
					want, expected := missing[n.ID]
					_, isErased := erased[n.ID]
					if isErased {
						want = ""
					}
					if !expected || string(v.Text) != want || v.Destroyed != isErased {
						return fmt.Errorf("a note reads %.20q, want %.20q; expected: %t, destroyed: %t",
							v.Text, want, expected, v.Destroyed)
					}
					delete(missing, n.ID)
				}
				return nil
			})
		if err != nil {
			d.t.Fatalf("%s: %v", when, err)
		}
	}
	if len(missing) > 0 {
		d.t.Fatalf("%s: %d of %d notes are lost", when, len(missing), len(d.written))
	}
}

// publishNext publishes the next directory, with a change.
func (d *diary) publishNext(change func(*hotline.Directory)) {
	next := *d.page
	next.Number, next.Issued = next.Number+1, now()
	change(&next)
	next.Possession = d.Possession(&next)
	raw := d.SignDirectory(&next)
	d.w.write(fmt.Sprintf("directory-XA-%d.cbor", next.Number), raw)
	d.page, d.Number = &next, next.Number
	d.publish(d.t, raw)
}

// giveSealingKey puts a further sealing key into a node's folder of keys.
func giveSealingKey(t *testing.T, dir string, key *keys.SealingPrivate) {
	b, err := key.Encrypt(keys.PurposeSealing, testPassphrase, keys.TestnetCost())
	if err == nil {
		err = keys.Write(filepath.Join(dir, "further-sealing.key"), b)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// rotate replaces the sealing key, and renews the officers' keys for the years to come.
func (d *diary) rotate() (old *keys.SealingPrivate) {
	next, err := keys.GenerateSealing()
	if err != nil {
		d.t.Fatal(err)
	}
	giveSealingKey(d.t, d.cfgs[0].Keys.Dir, next)
	old, d.Sealing = d.Sealing, next
	d.publishNext(func(page *hotline.Directory) {
		page.Sealing, page.Officers = next.Public(), slices.Clone(page.Officers)
		for i := range page.Officers {
			page.Officers[i].Until = hotline.TimeOf(time.Now().Add(11 * year))
		}
	})
	return old
}

// addNode adds a second node, which gets the notes in a snapshot.
func (d *diary) addNode(oldKey *keys.SealingPrivate) {
	added := d.Page(1).Nodes[1]
	added.Addr = freeAddr(d.t)
	d.publishNext(func(page *hotline.Directory) { page.Nodes = []hotline.Node{page.Nodes[0], added} })
	c := d.w.configure(d.party, added)
	c.Group.Join = true
	giveSealingKey(d.t, c.Keys.Dir, oldKey)
	d.cfgs = append(d.cfgs, c)
	d.nodes = append(d.nodes, d.w.start(c))
	until(d.t, "the new node's vote", func() bool { return len(d.status(d.t).Voters) == 2 })
}

// keep copies the node's files, so that a real process can be measured with them.
func (d *diary) keep(dir string) {
	for name, from := range map[string]string{"node": d.cfgs[0].Keys.Dir, "documents": d.w.docs} {
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(from)); err != nil {
			d.t.Fatal(err)
		}
	}
}

// Promise: ten years lose no note, also through a backup, a restore and a new node, although the
// ledger has long forgotten their cases. A destroyed key erases the texts of its time, and the
// import says beforehand how many cases that is.
func TestTenYearsLoseNoNote(t *testing.T) {
	quick.Omit(t, "writes thousands of notes, and reads them three times")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const perCase = 10
		d := newDiary(t, node.Options{})
		d.writeShift(*notesCount, perCase, *notesBytes)
		underOldKey, oldKey := maps.Clone(d.written), d.rotate()
		for pause := 10 * year / time.Duration((*notesCount-1)/notesPerShift); len(d.written) < *notesCount; {
			d.skip(pause)
			d.writeShift(*notesCount, perCase, *notesBytes)
		}
		if r := d.nodes[0].Ready(); !r.NoWayBack || r.OldestRelease != "" {
			t.Errorf("ready still offers the way back to %q", r.OldestRelease)
		}
		if err := d.nodes[0].SnapshotNow(t.Context()); err != nil {
			t.Fatal(err)
		}

		backup := d.w.backUp(d.party)
		d.stop(t, 0)
		if *notesKeep != "" {
			d.keep(*notesKeep)
		}
		if err := os.RemoveAll(d.cfgs[0].Data); err != nil {
			t.Fatal(err)
		}
		d.restore(t, backup)
		if err := node.ConfirmWithoutPeers(d.cfgs[0]); err != nil {
			t.Fatal(err)
		}
		electWithin(d.cfgs[0], 2)
		d.start()
		d.wantAll("after the restore", 0, nil)

		d.addNode(oldKey)
		d.wantAll("at the new node", 1, nil)

		order := *d.page
		order.Number, order.Prefixes = order.Number+1, []hotline.ID{hotline.DestructionMark(oldKey.Public().ID())}
		p, err := d.nodes[1].Preview(t.Context(), d.SignDirectory(&order))
		if want := len(underOldKey) / perCase; err != nil || p.Unreadable == nil || p.Unreadable.Cases != want ||
			p.Unreadable.AtLeast || !strings.Contains(p.String(), fmt.Sprint(": ", want, "\n")) {
			t.Fatalf("the preview says %v, %v; want %d cases", p, err, want)
		}
		d.publish(t, d.SignDirectory(&order))
		time.Sleep(30 * time.Second) // a node looks for such orders every few seconds
		d.wantAll("after the destruction", 1, underOldKey)
	})
}

// Promise: no note takes the place of older ones at the 4,096th, if several come at once, or if one
// is still on its way to the disk although its author has given up.
func TestNotesRaceAtTheLimitOfTheFirstForm(t *testing.T) {
	quick.Omit(t, "fills a limit")
	t.Parallel()
	for _, abandoned := range []bool{false, true} {
		simulate(t, func(t *testing.T) {
			var slow atomic.Bool
			var options node.Options
			options.DelayWrites(func() {
				if slow.Swap(false) {
					time.Sleep(time.Second)
				}
			})
			d := newDiary(t, options)
			for len(d.written) < ledger.FirstFormNotes-1 {
				d.skip(25 * time.Hour)
				d.writeShift(ledger.FirstFormNotes-1, 50, 0)
			}
			if d.nodes[0].Ready().NoWayBack {
				t.Fatal("the way back has closed early")
			}

			in := d.settledCase()
			slow.Store(true)
			if abandoned {
				ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
				defer cancel()
				post, raw := d.sign(in, 0)
				if err := d.hand(ctx, post, raw); hotline.CodeOf(err) != hotline.CodeUnknown {
					t.Fatalf("the abandoned note: %v", err)
				}
			}
			var wg sync.WaitGroup
			for range 2 {
				_, raw := d.sign(in, 0)
				wg.Go(func() {
					if err := d.nodes[0].ProposeNote(t.Context(), raw); err != nil {
						t.Error(err)
					}
				})
			}
			wg.Wait()
			d.wantAll(fmt.Sprint("abandoned: ", abandoned), 0, nil)
		})
	}
}
