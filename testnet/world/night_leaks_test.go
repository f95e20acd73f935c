package world

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/testnet/invariants"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(nothingLeaves) }) }

// nothingLeaves checks that no mark reaches a party or a reader that may not have it. Only a label
// that an officer has chosen excuses that.
type nothingLeaves struct{ shown []shownToReader }

// shownToReader is a statement that a node has named to a reader with a ceiling.
type shownToReader struct {
	party *Party
	role  hotline.Role
	where string
	id    hotline.ID
}

// step lets the readers of each party read everything, once the morning has come.
func (c *nothingLeaves) step(n *night) {
	if !n.over {
		return
	}
	for _, p := range n.Parties {
		for _, role := range []hotline.Role{hotline.ReaderAmberStrict, hotline.ReaderAmber, hotline.ReaderGreen} {
			c.read(n, p, role)
		}
	}
}

func (c *nothingLeaves) read(n *night, p *Party, role hotline.Role) {
	ask := func(r *desk.Request) (reply *desk.Reply, err error) {
		who := desk.Officer{Name: p.Name("X1"), Roles: []hotline.Role{role}}
		err = p.Leader().Running().Handle(context.Background(), who, r, func(got *desk.Reply) error { reply = got; return nil })
		return reply, err
	}
	for r, more := new(desk.EventsRequest), true; more; {
		reply, err := ask(&desk.Request{Events: r})
		n.Must(err)
		for _, e := range reply.Events.Events {
			c.shown = append(c.shown, shownToReader{p, role, "events", e.ID})
		}
		r.After, more = reply.Events.Next, reply.Events.More
	}
	reply, err := ask(&desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
	n.Must(err)
	for _, it := range reply.Inbox.Items {
		c.shown = append(c.shown, shownToReader{p, role, "inbox", it.ID})
	}
	for _, st := range n.sent {
		if st.Header.TLP >= role.Ceiling() {
			continue
		}
		if _, err := ask(&desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}}); err == nil {
			c.shown = append(c.shown, shownToReader{p, role, "show", st.ID})
		}
	}
}

func (c *nothingLeaves) judge(n *night) (list []breach) {
	for _, p := range n.Parties {
		log := acceptedStatements(n.logs[p.Code])
		for i, e := range log {
			if st := e.Statement; st.Header.From == p.Code && st.Header.Kind.Rules().Class == hotline.ByOfficers &&
				len(readersOf(st)) > 0 {
				known := knownWhenWriting(log[:i], st)
				list = slices.Concat(list, n.checkVictims(st, known), n.checkLabel(st, known))
			}
		}
		for _, x := range c.shown {
			if x.party == p {
				list = append(list, x.check(log)...)
			}
		}
	}
	return list
}

// acceptedStatements returns the entries of a log that hold a statement which was not rejected.
func acceptedStatements(log []invariants.Logged) []invariants.Logged {
	return slices.DeleteFunc(slices.Clone(log), func(e invariants.Logged) bool {
		received, ok := e.Content.(*hotline.Received)
		return e.Statement == nil || ok && received.Code != ""
	})
}

func findStatement(log []invariants.Logged, id *hotline.ID) *hotline.Statement {
	for _, e := range log {
		if id != nil && e.Statement.ID == *id {
			return e.Statement
		}
	}
	return nil
}

// knownWhenWriting returns the earlier entries that the author's desk had surely seen. A draft is
// logged long after it was written, and another party's statement may arrive during a command.
func knownWhenWriting(earlier []invariants.Logged, st *hotline.Statement) []invariants.Logged {
	return slices.DeleteFunc(slices.Clone(earlier), func(e invariants.Logged) bool {
		if h := &e.Statement.Header; h.From == st.Header.From && h.Kind.Rules().Class == hotline.ByOfficers {
			return h.Issued > st.Header.Issued || e.Entry.Time > st.Header.Issued+2*second
		}
		return e.Entry.Time > st.Header.Issued-2*second
	})
}

// sources returns the known statements with a mark, in the case of st or in its family.
func (n *night) sources(m *mark, st *hotline.Statement, known []invariants.Logged) (list []*hotline.Statement) {
	for _, e := range known {
		if x := e.Statement; st.InCase() != nil && n.family(x.InCase()) == n.family(st.InCase()) &&
			slices.Contains(n.contentOf(x).marks, m) {
			list = append(list, x)
		}
	}
	return list
}

// checkVictims checks that a statement names no party's victim to another, unless that party has
// the address from the case already, or the victim speaks or has allowed it.
func (n *night) checkVictims(st *hotline.Statement, known []invariants.Logged) (list []breach) {
	from := n.Party(st.Header.From)
	for _, m := range n.contentOf(st).marks {
		sources := n.sources(m, st, known)
		tells := func(x *hotline.Statement) bool { // that the address is a victim's
			return x.Header.Kind == hotline.KindInquiry && x.Header.From == m.victim.Code ||
				slices.ContainsFunc(rowsOf(n.contentOf(x).body), func(r hotline.TrafficRow) bool { return r.Target == m.String() })
		}
		if m.victim == nil || m.victim == from || m.passOn || !slices.ContainsFunc(sources, tells) {
			continue
		}
		if !slices.ContainsFunc(known, func(e invariants.Logged) bool {
			return e.Statement.Header.Kind == hotline.KindNetworks && e.Statement.Header.From == m.victim.Code
		}) {
			continue // a party that has just joined has not said which addresses are its own
		}
		for _, reader := range readersOf(st) {
			has := func(x *hotline.Statement) bool {
				return x.Header.From == reader || slices.Contains(x.Header.To, reader)
			}
			if reader != m.victim.Code && !slices.ContainsFunc(sources, has) {
				list = append(list, breach{"a victim leaves in " + st.Header.Kind.String(), from, st.Header.Issued,
					fmt.Sprintf("%s gets %s of %s, known from %s, in %s", reader, m, m.victim.Code, sources[0].ID.Short(), describe(st))})
			}
		}
	}
	return list
}

// checkLabel checks that a default label is as strict as AMBER, as the statement answered, and as
// each earlier statement of the case with one of its values.
func (n *night) checkLabel(st *hotline.Statement, known []invariants.Logged) (list []breach) {
	marks := n.contentOf(st).marks
	// A correction may repeat, under their old label, values that their readers have.
	isNew := func(m *mark) bool {
		return !slices.ContainsFunc(n.sources(m, st, known), func(x *hotline.Statement) bool {
			return x.Header.From == st.Header.From && x.Label() == st.Label() && slices.Equal(x.Header.To, st.Header.To)
		})
	}
	restates := strings.HasPrefix(history.TextOf(n.contentOf(st).body), "Correction: ") && !slices.ContainsFunc(marks, isNew)
	if n.chosenLabels[st.ID] || len(marks) == 0 || restates {
		return nil
	}
	need := func(label hotline.TLP, rule, why string) {
		if st.Label() > label {
			list = append(list, breach{rule + " in " + st.Header.Kind.String(), n.Party(st.Header.From), st.Header.Issued,
				fmt.Sprintf("%s is %s by default, but %s is %s", describe(st), st.Label(), why, label)})
		}
	}
	need(hotline.TLPAmber, "our words get a wide label", "the widest default")
	if re := findStatement(known, st.Header.Re); re != nil && re.Label() < hotline.TLPAmber {
		need(re.Label(), "an answer gets a wider label", re.ID.Short())
	}
	for _, m := range marks {
		sources := n.sources(m, st, known)
		for _, x := range sources {
			// Another party's value keeps its label, whatever label our own record of it has.
			isOurRecord := x.Header.Kind == hotline.KindDetection || x.Header.Kind == hotline.KindAssessment
			isCopy := isOurRecord && sources[0].Header.From != st.Header.From
			if x.Label() < hotline.TLPAmber && !isCopy {
				need(x.Label(), "a value gets a wider label", fmt.Sprintf("%s in %s", m, x.ID.Short()))
			}
			if slices.Contains([]hotline.Kind{hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindSupplement,
				hotline.KindProgress, hotline.KindFinal}, x.Header.Kind) {
				break // repeating what was reported makes no secret of it
			}
		}
	}
	return list
}

// check checks that the reader may see the statement and, if the group wrote it, the one that it
// tells of. A reader also learns of the retraction of what it may see.
func (x *shownToReader) check(log []invariants.Logged) []breach {
	st := findStatement(log, &x.id)
	if st == nil {
		return nil
	}
	re, hidden := findStatement(log, st.Header.Re), st
	switch {
	case re != nil && st.Header.Kind == hotline.KindRetract && x.where != "show":
		if hidden = re; st.Label() > re.Label() {
			hidden = st
		}
	case re != nil && st.Header.Kind.Rules().Class == hotline.ByGroup && re.Label() < st.Label():
		hidden = re
	}
	if hidden.Label() >= x.role.Ceiling() {
		return nil
	}
	return []breach{{"a reader learns of a stricter statement in " + x.where, x.party, st.Header.Issued,
		fmt.Sprintf("%s sees %s, and %s is %s", x.role, describe(st), hidden.ID.Short(), hidden.Label())}}
}
