package officer

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/long"
)

var (
	firstChain = flag.Uint64("chains.first", 1, "first seed of TestValuesStayTheirOwners")
	longChains = flag.Uint64("chains.long", 120, "number of its chains in a long run")
)

// Promise: whatever three parties and an adviser do with what their desks propose, no value under
// RED or AMBER+STRICT reaches a third, and nothing that its owner took back is exported for
// blocking. Nothing else is lost. The step heavy of .ci/run plays 1,000 chains.
func TestValuesStayTheirOwners(t *testing.T) {
	t.Parallel()
	chains := uint64(40)
	if long.Asked() {
		chains = *longChains
	}
	w, done := newParties(t), map[string]int{}
	for seed := *firstChain; seed < *firstChain+chains && !t.Failed(); seed++ {
		w.forget()
		c := &valueChain{parties: w, dice: rand.New(rand.NewPCG(seed, 0)), story: fmt.Sprint("-chains.first ", seed),
			origins: map[hotline.CaseID]hotline.CaseID{}, done: done}
		for acts := 0; acts < 6 && !t.Failed(); {
			if c.act() {
				acts++
			}
		}
		c.export()
	}
	for _, what := range []string{"pass on", "warn of a request", "correct", "admit", "kept from a third", "copy unblocked"} {
		if done[what] == 0 && !t.Failed() {
			t.Errorf("no chain has %q", what)
		}
	}
	t.Log(done)
}

// Promise: a state that warns us of our own inquiry cannot unblock our values by retracting its
// warning, unless we have retracted the inquiry too.
func TestCopierCannotUnblockOurValue(t *testing.T) {
	t.Parallel()
	c := &valueChain{parties: newParties(t)}
	const source = "203.0.113.100"
	xa, xb, text := c.desks["XA"], c.desks["XB"], []string{"Words."}
	c.must(c.sendForm(xa, hotline.KindInquiry, "", form.Answers{"to": {"XB"}, "question": text, "request": {"stop"},
		"observation": {"2026-01-01 00:10:07 TCP " + source + ":4444 -> 198.51.100.1:443"}}))
	inquiry := c.last(hotline.KindInquiry)
	c.must(c.warn(xb, inquiry.ID.String(), form.Answers{"to": {"XA"}, "text": text}))
	alert := c.last(hotline.KindAlert)
	c.must(c.sendForm(xa, hotline.KindInquiry, alert.ID.String(), form.Answers{"to": {"XB"}, "question": text, "request": {"stop"}}))
	for _, x := range []loggedStatement{alert, inquiry} {
		c.must(c.sendForm(c.desks[x.Header.From], hotline.KindRetract, x.ID.String(), form.Answers{"reason": {"mistaken"}, "text": text}))
		if blocked := c.blocked("XA", *alert.InCase()); strings.Contains(blocked, source) != (x.ID == alert.ID) {
			t.Errorf("after the retraction of the %s, XA blocks %q", x.Header.Kind, blocked)
		}
	}
}

// Promise: a state that forwards a request does not become the owner of its targets. The victim's
// own address never holds a warning to the victim back, and still goes to no other state unasked.
func TestForwardedTargetStaysTheVictims(t *testing.T) {
	t.Parallel()
	w, text := newParties(t), []string{"Words."}
	const listed, unlisted = "198.51.100.1", "2001:db8::1"
	row := func(source, target string) string {
		return "2026-01-01 00:10:07 TCP " + net.JoinHostPort(source, "4444") + " -> " + net.JoinHostPort(target, "443")
	}
	w.must(w.sendForm(w.desks["XA"], hotline.KindInquiry, "", form.Answers{"to": {"XB"}, "question": text, "request": {"stop"},
		"pass-on": {"yes"}, "observation": {row("203.0.113.100", listed), row("2001:db8:b::100", unlisted)}}))
	w.must(w.sendForm(w.desks["XB"], hotline.KindInquiry, "",
		form.Answers{"onward": {w.last(hotline.KindInquiry).ID.String()}, "to": {"XC"}}))
	if forwarded := w.last(hotline.KindInquiry); !forwarded.holds(listed) || !forwarded.holds(unlisted) {
		t.Fatal("XB has not forwarded the targets")
	}
	warn := func(target string) error { // its host name makes the desk compare it with other cases
		return w.warn(w.desks["XC"], "", form.Answers{"to": {"XA"}, "text": text,
			"observation": {row("192.0.2.100", listed)}, "indicator": {"host.example.org", "beacon from " + target}})
	}
	if err := warn(unlisted); err == nil {
		t.Error("XA gets a target that no list gives it, and nobody is asked")
	}
	if err := warn(listed); err != nil || !w.last(hotline.KindAlert).holds(listed) {
		t.Errorf("the warning does not bring XA its own address: %v", err)
	}
}

// valueChain is one game. Each value occurs once in it, so that the test knows its owner without
// the code that it judges.
type valueChain struct {
	*parties
	dice    *rand.Rand
	story   string
	values  []*value
	origins map[hotline.CaseID]hotline.CaseID // of a case that adopts or passes on an inquiry
	done    map[string]int
}

type value struct {
	text     string
	incident uint8 // instead of text
	owner    hotline.Party
	blocks   bool                   // an export would flag it
	source   bool                   // of a row
	known    map[hotline.Party]bool // for each party that has it: whether it may pass it on
}

func (v *value) in(x loggedStatement) bool {
	if v.incident != 0 {
		return slices.ContainsFunc(x.facts(), func(f *hotline.Facts) bool { return f.Incident == v.incident })
	}
	return x.holds(v.text)
}

func pick[T any](c *valueChain, list ...T) T { return list[c.dice.IntN(len(list))] }

func (c *valueChain) fail(format string, args ...any) {
	c.Helper()
	c.Errorf("%s, in %s", fmt.Sprintf(format, args...), c.story)
}

// newValue returns a value that the officer of a party types. Its number has three digits, so that
// no address begins with another.
func (c *valueChain) newValue(owner hotline.Party, format string, blocks bool) string {
	text := fmt.Sprintf(format, 100+len(c.values))
	c.values = append(c.values, &value{text: text, owner: owner, blocks: blocks, known: map[hotline.Party]bool{owner: true}})
	return text
}

// evidence returns what a party has seen of an attack, in the spellings that officers use.
func (c *valueChain) evidence(by, origin, victim hotline.Party) form.Answers {
	a := form.Answers{"tlp": {pick(c, "RED", "RED", "AMBER+STRICT", "AMBER")}}
	for range 1 + c.dice.IntN(2) {
		a["observation"] = append(a["observation"], fmt.Sprintf("2026-01-01 00:10:07 TCP %s:4444 -> %s:443",
			c.newValue(by, territories[origin]+"%d", true), territories[victim]+"1"))
		c.values[len(c.values)-1].source = true
	}
	switch c.dice.IntN(5) {
	case 0:
		a["indicator"] = []string{c.newValue(by, territories[origin]+"%d", true)}
	case 1:
		a["indicator"] = []string{strings.ToUpper(c.newValue(by, "host%d", true)) + "[.]example.org"}
	case 2:
		a["indicator"] = []string{"beacon from " + territories[victim] + "1 by " + c.newValue(by, "implant%d", false)}
	case 3:
		a["network"] = []string{c.newValue(by, "2001:db8:%d:", true) + ":7/128"}
	}
	return a
}

// statement picks one that was sent and stands, and returns it with one of its addressees.
func (c *valueChain) statement(kinds ...hotline.Kind) (x loggedStatement, to hotline.Party, ok bool) {
	list := slices.DeleteFunc(slices.Clone(c.sent), func(x loggedStatement) bool {
		return !slices.Contains(kinds, x.Header.Kind) || c.retracted(x)
	})
	if len(list) == 0 {
		return x, "", false
	}
	x = pick(c, list...)
	return x, pick(c, x.Header.To...), true
}

func (c *valueChain) retracted(x loggedStatement) bool {
	return slices.ContainsFunc(c.sent, func(y loggedStatement) bool { return y.Header.Kind == hotline.KindRetract && *y.Header.Re == x.ID })
}

// act plays a random act, and reports whether the story so far allowed it.
func (c *valueChain) act() bool {
	before, values := len(c.sent), len(c.values)
	name, by, origin, err := c.play()
	if name == "" {
		return false
	}
	c.story += fmt.Sprintf("\n  %s: %s", by, name)
	if err != nil {
		// A refusal leaks nothing, but a warning must always leave.
		if c.story, c.values = c.story+", refused: "+err.Error(), c.values[:values]; strings.HasPrefix(name, "warn") {
			c.fail("a warning is held back")
		}
		return true
	}
	c.done[name]++
	for _, x := range c.sent[before:] {
		c.story += fmt.Sprintf("\n    %s %s to %v%v in %s, %s", x.Header.Kind, x.ID.Short(), x.Header.To, x.Header.Notify,
			x.InCase().ID.Short(), x.Header.TLP)
		if origin != nil && *x.InCase() != *origin {
			c.origins[*x.InCase()] = *origin
		}
		c.follow(x)
	}
	return true
}

func (c *valueChain) play() (name string, by hotline.Party, origin *hotline.CaseID, err error) {
	n := c.dice.IntN(11)
	if len(c.values) == 0 {
		n %= 2
	}
	if n < 2 {
		by = pick(c, othersThan()...)
		return []string{"warn", "ask"}[n], by, nil, c.open(by, pick(c, othersThan(by)...), n == 0)
	}
	x, to, ok := c.statement([]hotline.Kind{hotline.KindAlert, hotline.KindInquiry}[n%2])
	if !ok {
		return "", "", nil, nil
	}
	from, id, text := x.Header.From, x.ID.String(), []string{"Words."}
	ours, theirs := c.desks[from], c.desks[to]
	switch n {
	case 2, 10:
		return "ask to stop", to, nil, c.sendForm(theirs, hotline.KindInquiry, id,
			form.Answers{"to": {string(from)}, "request": {"stop"}, "question": text})
	case 3:
		return "pass on", to, x.InCase(), c.sendForm(theirs, hotline.KindInquiry, "",
			form.Answers{"onward": {id}, "to": hotline.Strings(othersThan(from, to))})
	case 4:
		wrong := slices.DeleteFunc(slices.Clone(c.values), func(v *value) bool { return !v.in(x) || !strings.Contains(v.text, ".") })
		if len(wrong) == 0 {
			return "", "", nil, nil
		}
		return "correct", from, nil, c.sendForm(ours, hotline.KindSupplement, id, form.Answers{"wrong": {pick(c, wrong...).text}, "text": text})
	case 5, 7:
		readers := pick(c, othersThan(to), othersThan(from, to), []hotline.Party{from})
		return "warn of a request", to, x.InCase(), c.warn(theirs, id, form.Answers{"to": hotline.Strings(readers), "text": text})
	case 6:
		by = pick(c, from, to)
		return "admit", by, nil, c.sendForm(c.desks[by], hotline.KindAdmission, id,
			form.Answers{"adviser": {adviser}, "text": text, "withhold": {pick(c, "nothing", "nothing", "observations")}})
	case 8:
		return "give evidence", from, nil, c.sendForm(ours, hotline.KindEvidence, id,
			form.Answers{"to": {string(pick(c, othersThan(from)...))}, "text": text, "obtained": {"sensors"}})
	}
	if len(x.Header.Requests) > 0 && c.dice.IntN(2) == 0 {
		return "say that it continues", from, nil, c.sendForm(ours, hotline.KindInformation, id,
			form.Answers{"to": {string(to)}, "traffic": {"continues"}})
	}
	return "correct", from, nil, c.sendForm(ours, hotline.KindRetract, id, form.Answers{"reason": {"mistaken"}, "text": text})
}

// open begins a case with a warning or an inquiry.
func (c *valueChain) open(by, to hotline.Party, warns bool) error {
	if warns {
		a := c.evidence(by, by, to)
		a["to"], a["text"] = []string{string(to)}, []string{"Words."}
		return c.warn(c.desks[by], "", a)
	}
	a, incident := c.evidence(by, to, by), uint8(1+len(c.values))
	c.values = append(c.values, &value{incident: incident, owner: by, known: map[hotline.Party]bool{by: true}})
	a["incident"], a["severity"] = hotline.FactCodes["incident"][incident-1:][:1], []string{"high"}
	a["to"], a["question"], a["request"] = []string{string(to)}, []string{"Yours?"}, []string{"stop"}
	a["pass-on"] = []string{pick(c, "yes", "no", "no", "no")}
	return c.sendForm(c.desks[by], hotline.KindInquiry, "", a)
}

// follow notes who has which value after a statement, and fails if it went to a third.
func (c *valueChain) follow(x loggedStatement) {
	h := &x.Header
	q, asks := x.body.(*hotline.Inquiry)
	readers := slices.Concat(h.To, h.Notify)
	for _, v := range c.values {
		free, has := v.known[h.From]
		for _, p := range readers {
			_, had := v.known[p]
			switch {
			case has && !free && !had && v.in(x):
				c.fail("%s gives %s the value %q (incident %d) of %s", h.From, p, v.text, v.incident, v.owner)
			case has && !free && !had && c.origins[*x.InCase()] != hotline.CaseID{}:
				c.done["kept from a third"]++
			case v.in(x) && len(h.To) > 0:
				v.known[p] = v.known[p] || h.TLP >= hotline.TLPAmber || asks && q.PassOn
			}
		}
	}
	for _, f := range x.facts() {
		if f.Severity != 0 && f.Incident == 0 {
			c.fail("%s has a severity without its incident type", x.ID.Short())
		}
	}
}

// export judges each party's exports of each case.
func (c *valueChain) export() {
	for _, p := range othersThan() {
		seen := map[hotline.CaseID]bool{}
		for _, v := range c.desks[p].log {
			if in := v.Item.Case; in != nil && !seen[*in] {
				seen[*in] = true
				c.exportCase(p, *in)
			}
		}
	}
}

func (c *valueChain) exportCase(p hotline.Party, in hotline.CaseID) {
	log := slices.DeleteFunc(slices.Clone(c.sent), func(x loggedStatement) bool {
		h := &x.Header
		return x.InCase() == nil || h.From != p && !slices.Contains(h.To, p) || len(h.To) == 0 ||
			*x.InCase() != in && (in.Party != p || *x.InCase() != c.origins[in])
	})
	blocked := c.blocked(p, in)
	for _, v := range slices.DeleteFunc(slices.Clone(c.values), func(v *value) bool { return !v.blocks }) {
		var named, stands, here, copied, disputed bool
		for _, x := range log {
			h := &x.Header
			if h.Kind == hotline.KindRetract || h.Kind == hotline.KindAdmission || !v.in(x) {
				continue
			}
			named, stands = named || h.From == v.owner, stands || h.From == v.owner && !c.retracted(x)
			if *x.InCase() == in && !c.retracted(x) {
				here, copied = true, copied || h.From != v.owner
				disputed = disputed || h.From != v.owner && c.disputes(log, h.From, v)
			}
		}
		switch takenBack := named && !stands; {
		case takenBack && !disputed && p != v.owner && strings.Contains(blocked, v.text):
			c.fail("%s exports %s of case %s for blocking, which %s took back", p, v.text, in.ID.Short(), v.owner)
		case here && (stands || disputed) && !strings.Contains(blocked, v.text):
			c.fail("%s does not export %s of case %s, which stands", p, v.text, in.ID.Short())
		case takenBack && !disputed && copied:
			c.done["copy unblocked"]++
		}
	}
}

// disputes reports whether a victim has said that the traffic continues, and can have meant v. Once
// the owner has taken a source back and still names others, that word is about the others.
func (c *valueChain) disputes(log []loggedStatement, victim hotline.Party, v *value) bool {
	takenBackAt, namesOthers := -1, false
	for i, x := range log {
		switch h := &x.Header; {
		case h.From != v.owner:
		case h.Kind == hotline.KindRetract:
			if slices.ContainsFunc(log, func(y loggedStatement) bool { return y.ID == *h.Re && v.in(y) }) {
				takenBackAt = i
			}
		case !c.retracted(x):
			namesOthers = namesOthers || slices.ContainsFunc(c.values, func(w *value) bool { return w.source && w.in(x) })
		}
	}
	if v.source && namesOthers && takenBackAt >= 0 {
		log = log[:takenBackAt]
	}
	return slices.ContainsFunc(log, func(x loggedStatement) bool {
		return x.Header.From == victim && x.Header.Confirms == hotline.TrafficContinues
	})
}

// blocked returns the values that the exports of a case tell a sensor to look for.
func (c *valueChain) blocked(p hotline.Party, in hotline.CaseID) (values string) {
	type attributes []struct {
		Value string
		IDS   bool `json:"to_ids"`
	}
	var both struct {
		Objects []struct {
			Pattern string
			Revoked bool
		}
		Event struct {
			Attribute attributes
			Object    []struct{ Attribute attributes }
		}
	}
	reports, err := c.desks[p].Reader().CaseReports(c.Context(), in)
	c.must(err)
	for _, format := range []string{indicators.STIX, indicators.MISP} {
		data, err := indicators.WriteCase(format, in.Key(), reports)
		c.must(cmp.Or(err, json.Unmarshal(data, &both)))
	}
	for _, o := range both.Objects {
		if !o.Revoked {
			values += " " + o.Pattern
		}
	}
	for _, o := range both.Event.Object {
		both.Event.Attribute = append(both.Event.Attribute, o.Attribute...)
	}
	for _, a := range both.Event.Attribute {
		if a.IDS {
			values += " " + a.Value
		}
	}
	return values
}
