package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/page"
)

// A gateway moves envelopes as files where no line goes: a one-way link, or a mail program (SPEC
// §9.7). The gateway's program takes files from the directory "out" and puts files of others into
// "in". The node removes a file from "in" when the ledger has its content and the receipt lies in
// "out". Any other file stays where it is.

// Bounds of a gateway.
const (
	gatewayPause  = 2 * time.Second // between two looks at the directory
	gatewayFiles  = 1024            // in "out", and read at one look
	gatewayAtOnce = 64              // envelopes taken or mailed at one look
	// a file that cannot be taken may still be incomplete for this time
	gatewayArrival = time.Minute
)

// gateway is the directory through which envelopes come and go.
type gateway struct {
	n    *Node
	cfg  config.Envelopes
	out  string
	post *page.Post // nil: no mail leaves

	// Of the goroutine that looks at the directories.
	arrivals []*arrivals
	written  map[outgoing]hotline.Time // when an envelope for a waiting statement left last
	held     map[string]heldMail       // by address; "": all mail

	mu    sync.Mutex
	fault string // for the alarms; "": none
}

// outgoing is a statement that waits for a party's receipt.
type outgoing struct {
	to hotline.Party
	id hotline.ID
}

// openGateway makes the directories of a gateway. It returns nil if the configuration names none.
func (n *Node) openGateway(c config.Envelopes) (*gateway, error) {
	if c.Dir == "" {
		return nil, nil
	}
	g := &gateway{n: n, cfg: c, out: filepath.Join(c.Dir, "out"), written: map[outgoing]hotline.Time{},
		held: map[string]heldMail{}}
	var err error
	if g.post, err = n.postOf(&c); err != nil {
		return nil, fmt.Errorf("envelopes: %w", err)
	}
	in := filepath.Join(c.Dir, "in")
	g.arrivals = append(g.arrivals, &arrivals{dropBox: inDir(in), dir: in, stay: "files are not taken",
		advice: "remove each when its cause is settled, from"})
	if c.Maildir != "" {
		g.arrivals = append(g.arrivals,
			&arrivals{dropBox: &maildir{dir: c.Maildir, record: filepath.Join(c.Dir, "mails-read")},
				dir: c.Maildir, stay: "mails wait for a person", advice: "open each with a mail program:"})
	}
	for _, dir := range []string{in, g.out} {
		if err := os.MkdirAll(dir, 0o770); err != nil {
			// without the umask of the packaged service, the gateway's program may be another user
			// of the group
			return nil, fmt.Errorf("directory of envelopes: %w", err)
		}
	}
	return g, nil
}

// keep looks at the directories until ctx ends.
func (g *gateway) keep(ctx context.Context) {
	for ctx.Err() == nil {
		if more := g.look(ctx); !more {
			sleep.For(ctx, gatewayPause)
		}
	}
}

// look takes the envelopes that have come, and writes or mails due envelopes. more reports whether
// some are left for the next look.
func (g *gateway) look(ctx context.Context) (more bool) {
	var errs []error
	for _, d := range g.arrivals {
		left, err := g.takeFrom(ctx, d)
		more = more || left
		errs = append(errs, err, d.fault(g.n.opt.Now()))
	}
	left, err := g.writeDue(ctx)
	err = errors.Join(append(errs, err)...)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fault = ""
	if err != nil {
		g.fault = "gateway: " + strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	return more || left
}

// alarms returns the fault of the gateway, if any. g may be nil.
func (g *gateway) alarms() []string {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.fault == "" {
		return nil
	}
	return []string{g.fault}
}

// takeFrom takes the envelopes of the next files in a directory, the most urgent first, writes
// their receipts to "out", and then puts the files away.
func (g *gateway) takeFrom(ctx context.Context, d *arrivals) (more bool, err error) {
	list, more, err := d.read(g.n.opt.Now())
	slices.SortStableFunc(list, func(a, b *arrival) int { return cmp.Compare(a.precedence(), b.precedence()) })
	receipts := map[hotline.Party][][]byte{}
	for _, a := range list {
		a.err = mostPressing(append(g.takeAll(ctx, a.content.Envelopes, receipts), a.content.Faults...), a.content.None)
	}
	var unanswered error
	for from, list := range receipts {
		unanswered = errors.Join(unanswered, g.answer(from, list))
	}
	for _, a := range list {
		if len(a.content.Envelopes) > 0 {
			a.err = cmp.Or(unanswered, a.err) // the envelopes are taken again, for their receipts
		}
		if news := d.settle(a, g.n.opt.Now()); news {
			g.n.log.Warn("a file is not taken", "file", filepath.Join(d.dir, a.name), "why", a.err)
		}
	}
	return more, errors.Join(err, unanswered, d.flush())
}

// takeAll takes the envelopes of one file, and returns the failures. An envelope of ours is none if
// the file also holds its addressee's answer: a reply may have the original mail attached.
func (g *gateway) takeAll(ctx context.Context, envelopes [][]byte,
	receipts map[hotline.Party][][]byte) (failures []error) {
	answered := map[hotline.Party]bool{}
	returned := map[hotline.Party]error{}
	for _, raw := range envelopes {
		e, err := hotline.ParseEnvelope(raw)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		switch err := g.take(ctx, raw, receipts); {
		case err == nil:
			answered[e.Head.From] = true
		case e.Head.From == hotline.Party(g.n.cfg.Party):
			returned[e.Head.To] = err
		default:
			failures = append(failures, err)
		}
	}
	for _, to := range slices.Sorted(maps.Keys(returned)) {
		if !answered[to] {
			failures = append(failures, returned[to])
		}
	}
	return failures
}

// mostPressing returns the failure that decides what happens to a file: one that a retry may cure
// comes first. Without failures it returns none.
func mostPressing(failures []error, none error) error {
	if len(failures) == 0 {
		return none
	}
	err := failures[max(0, slices.IndexFunc(failures, func(err error) bool { return !final(err) }))]
	if len(failures) > 1 {
		return fmt.Errorf("%w (and %d more: hotline envelope read FILE lists them)", err, len(failures)-1)
	}
	return err
}

// take gives an envelope to the group, and adds the receipt for the sender of a statement.
func (g *gateway) take(ctx context.Context, raw []byte, receipts map[hotline.Party][][]byte) error {
	v, err := g.n.incoming(ctx, g.n.cfg.Node, raw)
	if err != nil {
		return err
	}
	for _, r := range v.Receipted {
		if r.Code != "" {
			return hotline.Refuse(r.Code, "receipt for %s: %s", r.ID.Short(), r.Text)
		}
	}
	if len(v.Receipt) > 0 {
		receipts[v.From] = append(receipts[v.From], v.Receipt)
	}
	return nil
}

// answer writes receipts for a party to "out".
func (g *gateway) answer(to hotline.Party, receipts [][]byte) error {
	if files, err := os.ReadDir(g.out); err != nil || len(files) >= gatewayFiles {
		return errors.Join(err, g.full())
	}
	var own, peer *hotline.SignedDirectory
	var convention hotline.ID
	g.n.store.View(func(s *ledger.State) {
		own, peer, convention = s.Directory(s.Self()), s.Directory(to), s.ConventionID()
	})
	files, err := hotline.SealReceipts(own, peer, convention, hotline.Flash, receipts)
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := keys.Replace(filepath.Join(g.out, f.Name), f.Raw, 0o660); err != nil {
			return err
		}
	}
	return nil
}

// letter is a statement that waits for a party's receipt, or to be handed over to a party without a
// log.
type letter struct {
	*ledger.Sent
	outgoing
	hand bool // the party keeps no log
}

// writeDue writes or mails an envelope for each statement that has waited long enough for a
// receipt, the most urgent first. A statement that cannot leave keeps no other back. more reports
// whether some are left for the next look.
func (g *gateway) writeDue(ctx context.Context) (more bool, err error) {
	files, err := os.ReadDir(g.out)
	if err != nil {
		return false, err
	}
	list, err := g.letters()
	if err != nil {
		return false, err
	}
	maps.DeleteFunc(g.held, func(_ string, h heldMail) bool { return !g.n.opt.Now().Before(h.until) })
	var failed, full error
	sent := 0
	for i := range list {
		x := &list[i]
		address := g.mailAddress(x.to)
		if !g.isDue(x) || g.isHeld(address) {
			continue
		}
		if more = sent == gatewayAtOnce; more {
			break
		}
		if address == "" && len(files)+sent >= gatewayFiles {
			full = g.full()
			continue
		}
		if err := g.send(ctx, x, address); err == nil {
			sent++
			g.written[x.outgoing] = g.n.now()
		} else if !g.isHeld(address) {
			failed = err
		}
	}
	return more, errors.Join(full, failed, g.mailFaults(), g.recordLeft(ctx, list))
}

// letters returns the statements for all parties, the most urgent first, and forgets those that
// wait no longer.
func (g *gateway) letters() (list []letter, err error) {
	written := map[outgoing]hotline.Time{}
	for _, p := range g.parties() {
		hand := false
		g.n.store.View(func(s *ledger.State) { hand = !s.KeepsLog(p) })
		waiting, err := g.n.waitingFor(&desk.OutgoingRequest{To: p})
		if err != nil {
			return nil, err
		}
		for i := range waiting {
			x := letter{&waiting[i], outgoing{p, waiting[i].ID}, hand}
			if at, ok := g.written[x.outgoing]; ok {
				written[x.outgoing] = at
			}
			list = append(list, x)
		}
	}
	g.written = written
	slices.SortStableFunc(list, func(a, b letter) int { return a.Urgency().Compare(b.Urgency()) })
	return list, nil
}

// isDue reports whether an envelope is to be written now.
func (g *gateway) isDue(x *letter) bool {
	now, due := g.n.now(), x.Time
	if !x.hand { // the line may still bring the receipt
		due += hotline.Time(g.cfg.After.Milliseconds())
	}
	last, before := g.written[x.outgoing]
	again := !before || now < last || now-last >= hotline.Time(g.cfg.Again.Milliseconds())
	return !x.Receipted && now >= due && again
}

// recordLeft records the envelopes that have left for parties without a log. A group that records
// nothing now does so at a later look.
func (g *gateway) recordLeft(ctx context.Context, list []letter) error {
	for i := range list {
		x := &list[i]
		if _, written := g.written[x.outgoing]; !x.hand || x.Receipted || !written {
			continue
		}
		head := hotline.EnvelopeHead{From: hotline.Party(g.n.cfg.Party), To: x.to, Precedence: x.Precedence}
		if _, err := os.Lstat(filepath.Join(g.out, head.FileOf(x.ID.Short(), nil).Name)); err == nil {
			continue // the gateway's program has not taken the file yet
		}
		if err := g.n.recordHanded(ctx, x.to, x.Sent, g.n.cfg.Node); err != nil {
			return err
		}
	}
	return nil
}

func (g *gateway) full() error {
	return fmt.Errorf("%s holds %d files: the gateway must take them away", g.out, gatewayFiles)
}

// parties returns the parties that the gateway reaches.
func (g *gateway) parties() (list []hotline.Party) {
	g.n.store.View(func(s *ledger.State) {
		for _, p := range s.Peers() {
			if len(g.cfg.Parties) == 0 || slices.Contains(g.cfg.Parties, string(p)) {
				list = append(list, p)
			}
		}
	})
	return list
}

// send writes the envelope of a letter to "out", or mails it to an address.
func (g *gateway) send(ctx context.Context, x *letter, address string) error {
	raw, err := g.n.envelope(x.to, x.Index, true)
	if err != nil {
		return err
	}
	e, err := hotline.ParseEnvelope(raw)
	if err != nil {
		return err
	}
	f := e.Head.FileOf(x.ID.Short(), raw)
	if address != "" {
		return g.mail(ctx, address, subjectOf(&e.Head), &f)
	}
	return keys.Replace(filepath.Join(g.out, f.Name), f.Raw, 0o660)
}
