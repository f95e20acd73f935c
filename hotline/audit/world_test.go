package audit_test

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/long"
	_ "example.org/hotline/testnet/quick"
)

// skipUnlessLong skips slow tests, which audit many logs or long ones.
func skipUnlessLong(t *testing.T) {
	t.Helper()
	long.Test(t, "many logs, or long ones")
}

const minute = hotline.Time(60_000)

// world is a few parties with in-memory ledgers. The test advances the time and delivers the
// statements.
type world struct {
	t       testing.TB
	now     hotline.Time
	parties map[hotline.Party]*peer
	wakes   bool // officers are woken over channels, and the pages are logged
}

// peer is one party with its ledger and its log.
type peer struct {
	*hotlinetest.Party
	w       *world
	state   *ledger.State
	entries [][]byte
	results map[hotline.ID]*ledger.Result // of placed statements, by id
	seeds   uint64
	mute    bool // no quorum of clocks can be read
}

// terms returns the terms of the crisis profile without line tests.
func terms() hotline.Terms {
	t := hotlinetest.Terms("crisis")
	t.LineTest = 0
	return t
}

func newWorld(t testing.TB, terms hotline.Terms, codes ...hotline.Party) *world {
	t.Helper()
	return newObserved(t, terms, nil, codes...)
}

// newObserved returns a world with observers.
func newObserved(t testing.TB, terms hotline.Terms, observers []hotline.Party, codes ...hotline.Party) *world {
	t.Helper()
	return newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		return hotlinetest.Observed(terms, observers, all...)
	}, codes...)
}

// newWorldUnder returns a world with the convention that sign makes.
func newWorldUnder(t testing.TB, sign func([]*hotlinetest.Party) *hotline.SignedConvention, codes ...hotline.Party) *world {
	t.Helper()
	w := &world{t: t, now: hotlinetest.Epoch + 24*60*minute, parties: map[hotline.Party]*peer{}}
	var all []*hotlinetest.Party
	for _, code := range codes {
		p := hotlinetest.NewParty(code, "audit")
		all = append(all, p)
		w.parties[code] = &peer{Party: p, w: w, state: ledger.New(), results: map[hotline.ID]*ledger.Result{}}
	}
	c := sign(all)
	for _, code := range codes {
		p := w.parties[code]
		if p.OfficersOnly {
			continue // this party keeps no log
		}
		p.do(&ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: code, Generation: 1, Convention: c.ID, Rules: 1}})
		p.do(&ledger.Command{Type: ledger.Members, Voters: []string{p.Name("1"), p.Name("2"), p.Name("3")}})
		p.do(&ledger.Command{Type: ledger.Document, Document: c.Raw})
		for _, q := range all {
			p.do(&ledger.Command{Type: ledger.Document, Document: q.Directory(1).Raw})
		}
	}
	return w
}

func (w *world) at(code hotline.Party) *peer { return w.parties[code] }

// pass moves the time.
func (w *world) pass(d hotline.Time) { w.now += d }

// apply applies a command with the current time and clock readings.
func (p *peer) apply(c *ledger.Command) *ledger.Result {
	p.w.t.Helper()
	p.seeds++
	seed := sha256.Sum256(binary.BigEndian.AppendUint64([]byte(p.Code), p.seeds))
	c.Time, c.Seed = p.w.now, seed[:]
	if p.state.Self() != "" && p.state.NeedsReadings(c.Time) && !p.mute {
		for _, v := range p.state.Voters() {
			c.Readings = append(c.Readings, hotline.Reading{Node: v, Time: c.Time})
		}
	}
	if err := p.state.Verify(c, func(i uint64) (*ledger.Own, error) { return ledger.ReadOwn(p.entries[i]) }); err != nil {
		p.w.t.Fatalf("%s: verify: %v", p.Code, err)
	}
	r := p.state.Apply(c)
	p.entries = append(p.entries, r.Entries...)
	return r
}

func (p *peer) do(c *ledger.Command) *ledger.Result {
	p.w.t.Helper()
	r := p.apply(c)
	if r.Code != "" {
		p.w.t.Fatalf("%s: command %d refused: %s: %s", p.Code, c.Type, r.Code, r.Text)
	}
	if p.w.wakes && c.Type != ledger.Paged {
		p.wake()
	}
	return r
}

// submit logs a local statement.
func (p *peer) submit(st *hotline.Statement) *hotline.Statement {
	p.w.t.Helper()
	p.results[st.ID] = p.do(&ledger.Command{Type: ledger.Submit, Statement: st.Raw})
	return st
}

// tick fires the due timers, and submits the automatic statements that the ledger then asks for.
func (p *peer) tick() {
	p.w.t.Helper()
	p.do(&ledger.Command{Type: ledger.Tick})
	p.compose()
}

// compose submits the statements that the ledger requires of the group.
func (p *peer) compose() {
	p.w.t.Helper()
	for _, a := range p.state.Asks(p.state.Time()) {
		p.submit(p.answer(a))
	}
}

func (p *peer) answer(a *ledger.Ask) *hotline.Statement {
	options := []hotlinetest.Option{hotlinetest.Status(a.Status), hotlinetest.Precedence(a.Precedence), hotlinetest.Cause(a.Cause + 1)}
	if len(a.To) > 0 {
		options = append(options, hotlinetest.To(a.To...))
	}
	if a.Case != nil {
		options = append(options, hotlinetest.In(*a.Case))
	}
	if !a.Re.IsZero() {
		options = append(options, hotlinetest.Re(a.Re))
	}
	options = append(options, func(h *hotline.Header) { h.Seats = a.Seat })
	if a.Reason != "" {
		options = append(options, hotlinetest.Reason(a.Reason))
	}
	var body hotline.Body
	switch a.Kind {
	case hotline.KindEscalation:
		body = &hotline.Escalation{Due: a.Due, Office: a.Office}
	case hotline.KindNonDelivery:
		body = &hotline.NonDelivery{To: a.Peer, Due: a.Due}
	case hotline.KindReject:
		body = &hotline.Reject{Sequence: a.Sequence}
	case hotline.KindLineTest, hotline.KindLineReply, hotline.KindWatchTest:
		body = &hotline.LineTest{Serial: 1, Node: p.Name("1")}
	case hotline.KindAutomaticAlert:
		_, content, err := hotline.DecodeEntry(p.entries[a.Source])
		if err != nil {
			p.w.t.Fatal(err)
		}
		body = &hotline.AutomaticAlert{Assessment: content.(*hotline.Sent).Statement}
	default:
		p.w.t.Fatalf("%s: asked for a %s", p.Code, a.Kind)
	}
	return p.ByGroup(p.Header(a.Kind, p.w.now, options...), body)
}

// tendered returns the sender's entry and the tender of a statement, which travel with it.
func (p *peer) tendered(st *hotline.Statement) (sender, tender []byte) {
	p.w.t.Helper()
	r := p.results[st.ID]
	e, content, err := hotline.DecodeEntry(p.entries[r.Index])
	if err != nil {
		p.w.t.Fatal(err)
	}
	sent := content.(*hotline.Sent)
	return hotline.MustMarshal(hotline.SenderEntryOf(e, sent)),
		p.prove(r, hotline.Claims{Statement: st.ID, Time: e.Time, Voters: sent.Voters})
}

func (p *peer) prove(r *ledger.Result, c hotline.Claims) []byte {
	p.w.t.Helper()
	c.Party, c.Generation, c.Index = p.Code, 1, r.Index
	b, err := hotline.SignReceipt(c, p.state.ConventionID(), r.Root, r.Path, p.Log)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return b
}

// deliver delivers a statement to a peer and returns the receipt, nil if the peer rejected it. The
// sender has not logged the receipt yet.
func (p *peer) deliver(st *hotline.Statement, to hotline.Party) (receipt, tender []byte) {
	p.w.t.Helper()
	q := p.w.at(to)
	sender, tender := p.tendered(st)
	r := q.do(&ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: sender, Tender: tender})
	if r.Reject != "" {
		return nil, tender
	}
	e, content, err := hotline.DecodeEntry(q.entries[r.Index])
	if err != nil {
		p.w.t.Fatal(err)
	}
	x := content.(*hotline.Received)
	s, err := hotline.ParseSenderEntry(sender)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return q.prove(r, hotline.Claims{Statement: st.ID, Time: e.Time, Voters: x.Voters, Of: &hotline.Of{
		Party: p.Code, Generation: 1, Index: p.results[st.ID].Index, Sequence: s.Sent.SequenceFor(to),
		Salt: e.Salt, Marks: x.Marks}}), tender
}

// send delivers a statement and logs the receipt.
func (p *peer) send(st *hotline.Statement, to ...hotline.Party) {
	p.w.t.Helper()
	for _, q := range to {
		receipt, tender := p.deliver(st, q)
		if receipt != nil {
			p.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
		}
	}
}

// acknowledge answers a statement as a liaison officer, and delivers the answer.
func (p *peer) acknowledge(st *hotline.Statement) {
	p.w.t.Helper()
	ack := p.submit(p.Acknowledgement(p.w.now, st))
	p.send(ack, st.Header.From)
}

// checkpoint signs the head of a log with these entries.
func (p *peer) checkpoint(entries [][]byte) []byte {
	p.w.t.Helper()
	var tree tlog.Frontier
	for _, e := range entries {
		tree.Append(tlog.LeafHash(e))
	}
	b, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin(string(p.Code), 1), Size: tree.Size, Root: tree.Root()}, p.Log)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return b
}

// export writes the party's log.
func (p *peer) export() string {
	p.w.t.Helper()
	return p.exportOf(p.entries)
}

// exportOf writes an export with any entries, signed by the party.
func (p *peer) exportOf(entries [][]byte) string {
	p.w.t.Helper()
	dir := filepath.Join(p.w.t.TempDir(), "full-"+string(p.Code))
	store := openStore(p.w.t, p.w.t.TempDir())
	defer store.Close()
	if err := store.Append(entries...); err != nil {
		p.w.t.Fatal(err)
	}
	if err := export.WriteFullExport(dir, store, p.checkpoint(entries), nil); err != nil {
		p.w.t.Fatal(err)
	}
	return dir
}

// pair writes the pair export of the party with another one.
func (p *peer) pair(with hotline.Party) string {
	p.w.t.Helper()
	return pairOf(p.w.t, p.export(), with)
}

func pairOf(t testing.TB, full string, with hotline.Party) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "pair")
	if err := export.WritePairExport(full, dir, with); err != nil {
		t.Fatal(err)
	}
	return dir
}

// caseOf writes the case export for the case of a statement.
func caseOf(t testing.TB, from string, st *hotline.Statement) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "case")
	if err := export.WriteCaseExport(from, dir, *st.InCase()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func openStore(t testing.TB, dir string) *tlog.Store {
	t.Helper()
	s, err := tlog.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// audited returns the report of an audit, and fails the test after an error.
func audited(t testing.TB, dirs ...string) *audit.Report {
	t.Helper()
	r, err := audit.Replay(context.Background(), dirs, audit.Options{TempDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// observationCodes returns the observations as code@party, or code@party|other if they name two
// possible parties.
func observationCodes(r *audit.Report) []string {
	list := []string{}
	for _, o := range r.Observations {
		list = append(list, fmt.Sprintf("%s@%s", o.Code, render.FormatEitherParty(o.Party, o.Other, "|")))
	}
	return list
}

func wantFound(t testing.TB, r *audit.Report, want ...string) {
	t.Helper()
	got := observationCodes(r)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		for _, o := range r.Observations {
			t.Logf("%+v", o)
		}
		t.Errorf("observed %v, want %v", got, want)
	}
}

func copyDir(t testing.TB, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}
