package world

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// mark is a value that occurs nowhere else in a night, so that the checks can follow it through
// statements, screens and exports by searching for its bytes.
type mark struct {
	spellings []string // the first is the usual one
	victim    *Party   // whose attacked address it is; nil for an attacker's address, and for a name
	passOn    bool     // its victim allows others to pass it on
}

func (m *mark) String() string { return m.spellings[0] }

func (n *night) newMark(spellings ...string) *mark {
	n.marks = append(n.marks, &mark{spellings: spellings})
	return n.marks[len(n.marks)-1]
}

// newName returns a domain name. All marks of a sort have one length, so none is part of another.
func (n *night) newName() *mark {
	name := fmt.Sprintf("host%04d.example", len(n.marks))
	return n.newMark(name, strings.ToUpper(name), strings.Replace(name, ".", "[.]", 1))
}

// newAddress returns an address in a party's networks.
func (n *night) newAddress(of *Party, v6 bool) *mark {
	serial := len(n.marks)
	if v6 {
		addr := netip.MustParseAddr(fmt.Sprintf("2001:db8:%d::a%03x", of.Subnet, serial))
		plain := addr.String()
		return n.newMark(plain, strings.ToUpper(plain), addr.StringExpanded(), "["+plain+"]:443",
			strings.Replace(plain, "::", ":0:0:0:0:", 1), strings.ReplaceAll(plain, ":", "[:]"))
	}
	c, d := 16*int(of.Subnet)+serial/150, 100+serial%150
	plain := fmt.Sprintf("198.18.%d.%d", c, d)
	return n.newMark(plain, fmt.Sprintf("198.18.%d[.]%d", c, d), strings.ReplaceAll(plain, ".", "[.]"),
		"hxxp://"+strings.ReplaceAll(plain, ".", "(.)")+"/", "::ffff:"+plain, fmt.Sprintf("::ffff:c612:%02x%02x", c, d))
}

// newRow returns an observation of traffic between new addresses of two parties, and its target.
func (n *night) newRow(from, victim *Party) (string, *mark) {
	v6 := n.Chance(40)
	source, target := n.newAddress(from, v6), n.newAddress(victim, v6)
	target.victim = victim
	port := func(m *mark, port uint16) netip.AddrPort {
		return netip.AddrPortFrom(netip.MustParseAddr(m.String()), port)
	}
	return fmt.Sprintf("%s TCP %s -> %s", n.Clock().UTC().Format("2006-01-02 15:04:05"), port(source, 51877), port(target, 443)), target
}

// marksIn returns the marks that occur in data, in any spelling.
func (n *night) marksIn(data []byte) (list []*mark) {
	data = bytes.ToLower(data)
	for _, m := range n.marks {
		if slices.ContainsFunc(m.spellings, func(s string) bool { return bytes.Contains(data, []byte(strings.ToLower(s))) }) {
			list = append(list, m)
		}
	}
	return list
}

// content is what a statement says.
type content struct {
	marks []*mark
	body  hotline.Body // nil if it is unreadable or not sealed
}

// contentOf opens a statement with its sender's key.
func (n *night) contentOf(st *hotline.Statement) content {
	c, known := n.contents[st.ID]
	if known {
		return c
	}
	c.marks = n.marksIn(st.Raw)
	if sealed := st.SealedPart(); sealed != nil {
		blind, plain, err := sealed.OpenSealed(n.Party(st.Header.From).Sealing)
		n.Must(err)
		c.marks = n.marksIn(slices.Concat(plain, st.Raw))
		c.body, _ = sealed.Disclose(blind, plain) // some are unreadable on purpose
	}
	n.contents[st.ID] = c
	return c
}

// family returns the first case of those that began with one inquiry: its adoptions, and the
// inquiries that pass it on.
func (n *night) family(c *hotline.CaseID) (first hotline.CaseID) {
	if c != nil {
		first = *c
	}
	if from, ok := n.derived[first]; ok {
		return n.family(&from)
	}
	return first
}

// readersOf returns the other parties that can open a statement.
func readersOf(st *hotline.Statement) []hotline.Party {
	return slices.Concat(st.Header.To, st.Header.Notify)
}

// carelessMention returns a value of a case that an officer should not write without a thought, in
// any spelling, or "": another party's victim, or a value under a strict label.
func (n *night) carelessMention(p *Party, in *hotline.CaseID) string {
	var victims, secrets []*mark
	for _, st := range n.sent {
		h := &st.Header
		if in == nil || n.family(st.InCase()) != n.family(in) || h.From != p.Code && !slices.Contains(h.To, p.Code) {
			continue
		}
		for _, m := range n.contentOf(st).marks {
			if m.victim != nil && m.victim != p {
				victims = append(victims, m)
			} else if h.TLP < hotline.TLPAmber {
				secrets = append(secrets, m)
			}
		}
	}
	if len(secrets) > 0 && (len(victims) == 0 || n.Chance(40)) {
		victims = secrets
	}
	if len(victims) == 0 {
		return ""
	}
	return pick(n.World, pick(n.World, victims...).spellings...)
}
