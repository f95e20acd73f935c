package officer

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/party/ceremony"
	_ "example.org/hotline/testnet/quick"
)

// territories holds the first three bytes of the network of each party.
var territories = map[hotline.Party]string{"XA": "198.51.100.", "XB": "203.0.113.", "XC": "192.0.2."}

const (
	adviser  = "XE"
	firstAct = hotlinetest.Epoch + 3600_000
)

// parties is three parties and an adviser with their logs in memory. A statement reaches its readers
// at once, and no ledger judges it.
type parties struct {
	*testing.T
	desks map[hotline.Party]*partyDesk
	now   hotline.Time
	sent  []loggedStatement
}

type loggedStatement struct {
	*hotline.Statement
	body hotline.Body
}

// partyDesk is the session of an operator over the log of their party.
type partyDesk struct {
	*Session
	keys *hotlinetest.Party
	log  []*desk.ShowView
}

func newParties(t *testing.T) *parties {
	w := &parties{T: t, desks: map[hotline.Party]*partyDesk{}, now: firstAct}
	var all []*hotlinetest.Party
	for _, code := range []hotline.Party{"XA", "XB", "XC", adviser} {
		all = append(all, hotlinetest.NewParty(code, "owners"))
	}
	c, docs := hotlinetest.Draft(hotlinetest.Terms("crisis"), all...), new(ceremony.Documents)
	c.Suite, c.Member(adviser).Adviser = hotline.Suite3, true
	w.must(docs.Add(hotlinetest.Amend(nil, c, all...).Raw))
	for _, p := range all {
		w.must(docs.Add(p.Directory(1).Raw))
		d := &partyDesk{keys: p}
		d.Session = &Session{Settings: &home.Settings{Party: string(p.Code), Officer: p.Name("O1"), Home: t.TempDir()}, Documents: docs,
			Key: p.Officer("O1"), Now: func() time.Time { return time.UnixMilli(int64(w.now)) },
			Client: desk.Local(desk.Officer{Name: p.Name("O1"), Roles: hotline.Roles}, d)}
		w.must(d.Identify())
		t.Cleanup(d.Client.Close)
		w.desks[p.Code] = d
	}
	for _, p := range slices.Sorted(maps.Keys(territories)) {
		d, network := w.desks[p], netip.MustParsePrefix(territories[p]+"0/24")
		d.Settings.Prefixes = []string{network.String()}
		texts, id := splitNetworkList([]netip.Prefix{network})
		w.must(w.send(d, &compose.Message{Kind: hotline.KindNetworks, Status: hotline.Actual, Precedence: hotline.Routine,
			To: othersThan(p), Body: &hotline.Networks{List: id, Part: 1, Parts: 1, Networks: texts[0]}}))
	}
	return w
}

func othersThan(parties ...hotline.Party) []hotline.Party {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(territories)), func(p hotline.Party) bool { return slices.Contains(parties, p) })
}

func (w *parties) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// forget takes back all that was sent after the lists of networks.
func (w *parties) forget() {
	w.now = firstAct + 60_000
	other := func(k hotline.Kind) bool { return k != hotline.KindNetworks }
	w.sent = slices.DeleteFunc(w.sent, func(x loggedStatement) bool { return other(x.Header.Kind) })
	for _, d := range w.desks {
		d.log = slices.DeleteFunc(d.log, func(v *desk.ShowView) bool { return other(v.Item.Kind) })
	}
}

// fill fills a form as an officer does who changes nothing that it proposes, except the given answers.
func (w *parties) fill(d *partyDesk, k hotline.Kind, about string, given form.Answers) (*compose.Message, error) {
	g, err := d.Composer().Guide(w.Context(), form.Of(k), about, form.Answers{"onward": given["onward"]})
	if err != nil {
		return nil, err
	}
	a := form.Answers{}
	for _, q := range g.Questions {
		if q.Name == "releaser" {
			a[q.Name] = []string{d.keys.Name("R1")}
		} else if len(q.Usual) > 0 {
			a[q.Name] = q.Usual
		}
	}
	maps.Copy(a, given)
	return d.Composer().Fill(w.Context(), form.Of(k), about, a)
}

func (w *parties) sendForm(d *partyDesk, k hotline.Kind, about string, given form.Answers) error {
	m, err := w.fill(d, k, about, given)
	if err != nil {
		return err
	}
	return w.send(d, m)
}

func (w *parties) send(d *partyDesk, m *compose.Message) error {
	u, err := d.Composer().Seal(w.Context(), m)
	if err != nil {
		return err
	}
	return w.sign(d, u)
}

// plan plans a warning as the form in the browser does.
func (w *parties) plan(d *partyDesk, about string, given form.Answers) (*Warning, error) {
	given["answer"], given["releaser"] = []string{"yes", "yes", "yes", "yes"}, []string{d.keys.Name("R1")}
	plan, err := d.Composer().PlanWarningWithDefaults(w.Context(), about, given, "")
	if err != nil {
		return nil, err
	}
	return plan, plan.Err()
}

func (w *parties) warn(d *partyDesk, about string, given form.Answers) error {
	plan, err := w.plan(d, about, given)
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = w.sign(d, plan.Parts[i].Unsigned)
	}
	return err
}

// sign has a statement signed and released, and logs it with its author and its addressees.
func (w *parties) sign(d *partyDesk, u *Unsigned) error {
	signed, err := d.Signer().signParts(u, review.Consent{Despite: review.Doubts})
	w.now += 1000
	for i, raw := range signed {
		if len(u.Header.Authors) > 1 {
			raw, err = hotline.Countersign(raw, d.keys.Officer("R1"))
			w.must(err)
		}
		st, err := hotline.Parse(raw)
		w.must(err)
		blind, body, err := st.OpenSealed(d.keys.Sealing)
		w.must(err)
		h := &st.Header
		for _, p := range append([]hotline.Party{h.From}, h.To...) {
			to := w.desks[p]
			it := desk.InboxItem{Index: uint64(len(to.log) + 1), Time: w.now, ID: st.ID, Kind: h.Kind, From: h.From, To: h.To,
				Case: st.InCase(), Re: h.Re, Status: h.Status, Precedence: h.Precedence, Verdict: h.Verdict, Direction: desk.Sent}
			if p != h.From {
				it.Direction = desk.Received
			}
			to.log = append(to.log, &desk.ShowView{Item: it, Raw: raw, Blind: blind[:], Body: body})
		}
		w.sent = append(w.sent, loggedStatement{st, append([]*Unsigned{u}, u.Further...)[i].Body})
	}
	return err
}

// Handle answers from the log.
func (d *partyDesk) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Status != nil:
		return send(&desk.Reply{Status: new(desk.StatusView)})
	case r.Triage != nil:
		return send(&desk.Reply{Triage: new(desk.TriageView)})
	case r.Show != nil:
		for _, v := range d.log {
			if strings.HasPrefix(v.Item.ID.String(), r.Show.ID) {
				return send(&desk.Reply{Show: new(*v)})
			}
		}
		return hotline.Refuse(hotline.CodeNotFound, "no statement has this id")
	case r.Inbox != nil:
		v := new(desk.InboxView)
		for _, x := range slices.Backward(d.log) {
			v.Items = append(v.Items, x.Item)
		}
		return send(&desk.Reply{Inbox: v})
	case r.Gather != nil:
		return hotline.Refuse(hotline.CodeMalformed, "not strict cbor: unknown field")
	}
	return nil
}

// last returns the newest statement of a kind.
func (w *parties) last(k hotline.Kind) loggedStatement {
	for _, x := range slices.Backward(w.sent) {
		if x.Header.Kind == k {
			return x
		}
	}
	w.Fatalf("no %s was sent", k)
	return loggedStatement{}
}

// facts returns the facts of a body, and those of its excerpts.
func (x loggedStatement) facts() (list []*hotline.Facts) {
	bodies := []hotline.Body{x.body}
	if a, ok := x.body.(*hotline.Admission); ok {
		for _, e := range a.Excerpts {
			_, body, _ := e.Open()
			bodies = append(bodies, body)
		}
	}
	for _, b := range bodies {
		if f := history.IncidentFactsOf(b); f != nil {
			list = append(list, f)
		}
	}
	return list
}

// holds reports whether the encoded body has a text anywhere.
func (x loggedStatement) holds(text string) bool {
	return strings.Contains(strings.ToLower(string(hotline.MustMarshal(x.body))), text)
}
