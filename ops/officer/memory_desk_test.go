package officer_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/desktest"
)

// memoryDesk is the desk of XA-O1 over a log in memory, which takes any statement without the
// ledger's rules. Like an archive, it has no list of live cases.
type memoryDesk struct {
	*testing.T
	session *officer.Session
	parties map[hotline.Party]*hotlinetest.Party
	log     []*desk.ShowView
	status  desk.StatusView
	now     hotline.Time
	// fail returns the error with which the node answers a request. It may be nil.
	fail func(*desk.Request) error
}

// The addresses of an attack.
const firstSource, secondSource, thirdSource, attacked = "198.51.100.11", "198.51.100.22", "198.51.100.33", "203.0.113.44"

type world struct {
	parties   map[hotline.Party]*hotlinetest.Party
	documents *ceremony.Documents
}

var worlds = map[uint64]func() (world, error){
	hotline.Suite2: sync.OnceValues(func() (world, error) { return newWorld(hotline.Suite2) }),
	hotline.Suite3: sync.OnceValues(func() (world, error) { return newWorld(hotline.Suite3) }),
}

func newWorld(suite uint64) (world, error) {
	w := world{map[hotline.Party]*hotlinetest.Party{}, new(ceremony.Documents)}
	var all []*hotlinetest.Party
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		w.parties[code] = hotlinetest.NewParty(code, "memory")
		all = append(all, w.parties[code])
	}
	err := w.documents.Add(desktest.Convene(suite, all...).Raw)
	for _, p := range all {
		err = errors.Join(err, w.documents.Add(p.Directory(1).Raw))
	}
	return w, err
}

func newMemoryDesk(t *testing.T) *memoryDesk { return newMemoryDeskUnder(t, hotline.Suite3) }

func newMemoryDeskUnder(t *testing.T, suite uint64) *memoryDesk {
	w, err := worlds[suite]()
	d := &memoryDesk{T: t, parties: w.parties, now: hotlinetest.Epoch + 3_600_000, status: desk.StatusView{Party: "XA"}}
	d.must(err)
	d.session = &officer.Session{Settings: &home.Settings{Party: "XA", Officer: "XA-O1", Home: t.TempDir()},
		Documents: w.documents, Key: w.parties["XA"].Officer("O1"), Client: desk.Local(desk.Officer{Roles: hotline.Roles}, d),
		Now: func() time.Time { return time.UnixMilli(int64(d.now)) }}
	d.must(d.session.Identify())
	return d
}

func (d *memoryDesk) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// Handle implements desk.Host.
func (d *memoryDesk) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	if d.fail != nil {
		if err := d.fail(r); err != nil {
			return err
		}
	}
	switch {
	case r.Show != nil:
		for _, v := range d.log {
			if v.Item.ID.String() == r.Show.ID {
				return send(&desk.Reply{Show: new(*v)})
			}
		}
		return hotline.Refuse(hotline.CodeNotFound, "no such statement")
	case r.Inbox != nil:
		return send(&desk.Reply{Inbox: d.list(r.Inbox)})
	case r.Status != nil:
		return send(&desk.Reply{Status: new(d.status)})
	case r.Drafts != nil, r.Triage != nil, r.Notes != nil:
		return nil
	}
	return hotline.Refuse(hotline.CodeMalformed, "not strict cbor") // as for any unknown request
}

// list returns a page of the log, the newest first.
func (d *memoryDesk) list(r *desk.InboxRequest) *desk.InboxView {
	page := new(desk.InboxView)
	for _, v := range slices.Backward(d.log) {
		switch it := v.Item; {
		case it.Time < r.Since, r.Before != 0 && it.Index >= r.Before, r.Kinds != nil && !slices.Contains(r.Kinds, it.Kind):
		case r.Strict && !r.TakesLabel(labelOf(v)):
		case uint64(len(page.Items)) == r.Limit:
			page.More = true
		default:
			page.Items = append(page.Items, it)
		}
	}
	return page
}

func labelOf(v *desk.ShowView) hotline.TLP {
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return 0
	}
	return st.Label()
}

// sign returns a statement that is a second later than the last.
func (d *memoryDesk) sign(from, to hotline.Party, k hotline.Kind, body hotline.Body, options ...hotlinetest.Option) *hotline.Statement {
	d.now += 1000
	p := d.parties[from]
	h := p.Header(k, d.now, slices.Insert(options, 0, hotlinetest.To(to))...)
	return p.By(h, body, []string{"O1", "R1"}[:len(k.Rules().Authors)]...)
}

// say signs a statement and logs it.
func (d *memoryDesk) say(from, to hotline.Party, k hotline.Kind, body hotline.Body, options ...hotlinetest.Option) *hotline.Statement {
	st := d.sign(from, to, k, body, options...)
	h := &st.Header
	blind, plain, err := st.OpenSealed(d.parties["XA"].Sealing)
	d.must(err)
	it := desk.InboxItem{Index: uint64(len(d.log) + 1), Time: d.now, ID: st.ID, Kind: k, From: from, To: h.To, Case: st.InCase(),
		Re: h.Re, Precedence: h.Precedence, Status: h.Status, Direction: desk.Received, Issued: h.Issued,
		Disposition: h.Disposition, Confirms: h.Confirms, Requests: h.Requests, Phrase: casefile.PhraseIn(k, body), Read: true}
	if from == "XA" {
		it.Direction = desk.Sent
	}
	d.log = append(d.log, &desk.ShowView{Item: it, Raw: st.Raw, Scope: hotline.Common(), Body: plain, Blind: blind[:]})
	return st
}

func inCaseOf(st *hotline.Statement) hotlinetest.Option { return hotlinetest.In(*st.InCase()) }

func withLabel(label hotline.TLP) hotlinetest.Option {
	return func(h *hotline.Header) { h.TLP = label }
}

func toStop(h *hotline.Header) { h.Requests = []hotline.Request{hotline.RequestStop} }

// trafficFrom returns a row from each source. All are older than the log.
func trafficFrom(sources ...string) *hotline.Traffic {
	t := new(hotline.Traffic)
	for _, s := range sources {
		t.Rows = append(t.Rows, hotline.TrafficRow{First: hotlinetest.Epoch, Source: s, Target: attacked})
	}
	return t
}

func inquiryAbout(sources ...string) *hotline.Inquiry {
	return &hotline.Inquiry{Questions: []string{"Can you stop it?"}, Traffic: trafficFrom(sources...)}
}

// ask opens a case with a request to stop.
func (d *memoryDesk) ask(from, to hotline.Party, sources ...string) *hotline.Statement {
	return d.say(from, to, hotline.KindInquiry, inquiryAbout(sources...), toStop)
}

// answering makes a reply give the outcome of a request to stop.
func answering(request *hotline.Statement, result hotline.Result) hotlinetest.Option {
	return func(h *hotline.Header) {
		h.Case, h.Re = request.InCase(), &request.ID
		h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		h.Disposition = hotline.Conclusive
	}
}

func (d *memoryDesk) answer(request *hotline.Statement, result hotline.Result) *hotline.Statement {
	return d.say(request.Header.To[0], request.Header.From, hotline.KindReply, &hotline.Words{Text: "Our answer."}, answering(request, result))
}

// tell logs the asker's word on the traffic.
func (d *memoryDesk) tell(request *hotline.Statement, says hotline.Confirmation, options ...hotlinetest.Option) {
	d.say(request.Header.From, request.Header.To[0], hotline.KindText, &hotline.Note{Text: casefile.Phrase(says)},
		append(options, inCaseOf(request))...)
}

// addSource logs the asker's information about one more source.
func (d *memoryDesk) addSource(request *hotline.Statement, source string, options ...hotlinetest.Option) *hotline.Statement {
	return d.say(request.Header.From, request.Header.To[0], hotline.KindInformation,
		&hotline.Information{Text: "More.", Traffic: trafficFrom(source)}, append(options, inCaseOf(request))...)
}

const reportTitle = "Title of the report"

// receiveReport logs the report of XB that we are attacked from XC.
func (d *memoryDesk) receiveReport(t *hotline.Traffic, options ...hotlinetest.Option) *hotline.Statement {
	facts := hotlinetest.Facts()
	facts.Title = reportTitle
	facts.Severity = 1
	return d.say("XB", "XA", hotline.KindThirdPartyReport,
		&hotline.ThirdPartyReport{Facts: facts, Concerned: []hotline.Party{"XC"}, Text: "We saw it.", Traffic: t}, options...)
}

// passOn logs a request of XB, and our own to XC that passes it on.
func (d *memoryDesk) passOn() (received, onward *hotline.Statement) {
	received = d.ask("XB", "XA", firstSource)
	return received, d.say("XA", "XC", hotline.KindInquiry, inquiryAbout(firstSource), toStop, hotlinetest.Re(received.ID))
}

func inEnglish() *words.Formatter { return &words.Formatter{Book: codebook.Open(codebook.English)} }
