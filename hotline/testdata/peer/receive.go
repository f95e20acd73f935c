package main

import (
	"cmp"
	"log"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

const maxSequenceGap = 4096 // CORE §11

// An incoming statement is one with a received entry.
type incoming struct {
	*parcel
	index        int64
	logged       entryHead
	code         string // why it was rejected
	content      []byte
	unreadable   error
	acknowledged bool
}

// A window holds the used sequences of one generation of a sender (CORE §6.6).
type window struct {
	watermark uint64
	used      map[uint64]*incoming
}

func (n *node) window(p *parcel) *window {
	o := origin(p.From, p.tender.Generation)
	if n.windows[o] == nil {
		n.windows[o] = &window{used: map[uint64]*incoming{}}
	}
	return n.windows[o]
}

func (w *window) use(sequence uint64, in *incoming) {
	w.used[sequence] = in
	for w.used[w.watermark+1] != nil {
		w.watermark++
	}
}

// receive takes a delivery through the steps of CORE §3.5.
func (n *node) receive(from string, d delivery) answer {
	p, err := parseDelivery(d)
	if err != nil {
		return answerTo(err)
	}
	if anchor := p.entry.Sent.Anchor; anchor != nil && !goodAnchor(anchor) {
		return answerTo(malformed)
	}
	if err := n.authenticate(from, p); err != nil {
		return n.answerNeeding(err, from, p.entry.Sent.Directory)
	}
	w, sequence, marks := n.window(p), p.sequenceFor(n.me.Party), p.entry.Sent.Marks
	if w.used[sequence] == nil {
		full := len(n.owed) >= maxQueue && p.Precedence != flash // CORE §9.5
		if sequence > w.watermark+maxSequenceGap || full {
			return answer{Code: "busy"}
		}
		code := cmp.Or(n.judgeDocuments(p), n.judgeAuthors(p), n.judgeContext(p))
		r := received{d, code, marks, ourVoters}
		if err := n.commit(n.newEntry(entryReceived, p.scope(from, n.me.Party), r)); err != nil {
			return answerTo(err)
		}
		w.used[sequence].show()
		n.settle()
	}
	in := w.used[sequence]
	if in.id() != p.id() {
		return answer{Code: "duplicate"}
	}
	if in.code != "" {
		return answer{Code: in.code}
	}
	of := in.receiptOf(n.me.Party, in.logged.Salt, in.entry.Sent.Marks)
	return answer{Receipt: n.prove(in.index, in.logged.Time, in.id(), &of)}
}

// answerNeeding adds to the code need what we hold. If we lack an older directory, it names the
// number before that one (CORE §9.4).
func (n *node) answerNeeding(err error, asker string, wanted uint64) answer {
	a := answerTo(err)
	if a.Code == "need" {
		a.Need = &need{n.newest(asker).Number, n.newestVersion().Version}
		if wanted > 0 && n.numbered(asker, wanted) == nil {
			a.Need.Directory = min(a.Need.Directory, wanted-1)
		}
	}
	return a
}

// authenticate is steps 11 to 13, and the generation of step 14. A failure is not logged.
func (n *node) authenticate(from string, p *parcel) error {
	e := p.entry.Sent
	d := n.numbered(from, e.Directory)
	switch {
	case p.From != from:
		return refusal("wrong-sender")
	case p.Convention != n.conventionID, e.Version == 0, n.lineVersion(from) == nil:
		return refusal("convention")
	case !slices.Contains(p.To, n.me.Party):
		return refusal("wrong-addressee")
	case d == nil, e.Version > n.newestVersion().Version:
		return refusal("need")
	case p.kind().is(acknowledged) && n.versionAt(p.entry.Time).member(from) == nil:
		return refusal("convention") // CORE §5.1 rule 11
	}
	c := n.versions[e.Version-1]
	if c.member(from) == nil {
		c = n.lineVersion(from)
	}
	err := cmp.Or(c.checkParts(&p.header), p.checkTender(d), p.verify(n.keysOf(from)))
	if err == nil && d.Generation < n.newest(from).Generation {
		return refusal("old-number") // CORE §7.5 rule 2
	}
	return err
}

// judgeDocuments begins step 15, at the place where the sender logged the statement.
func (n *node) judgeDocuments(p *parcel) string {
	c := n.versions[p.entry.Sent.Version-1]
	overlaps := p.Version == c.Version-1 && p.entry.Time < c.ValidFrom+int64(c.Overlap)
	switch {
	case p.Directory > p.entry.Sent.Directory:
		return "header"
	case p.Version != c.Version && !overlaps:
		return "convention"
	}
	return ""
}

// judgeAuthors is the rest of step 15.
func (n *node) judgeAuthors(p *parcel) string {
	d, t := n.numbered(p.From, p.entry.Sent.Directory), p.entry.Time
	listed := func(id hash) bool {
		return slices.ContainsFunc(d.signingKeys(), func(k publicKey) bool { return k.id() == id })
	}
	if !every(p.Authors, listed) {
		return "unknown-key"
	}
	if p.kind().authors == "group" {
		return n.judgeGroup(p, d)
	}
	roles := p.kind().roles()
	if p.alone() {
		roles = roles[1:] // CORE §3.5 rule 4
	}
	for i, key := range p.Authors {
		switch o := d.officer(key); {
		case !o.hasRole(roles[i]):
			return "role"
		case t < o.From || t >= o.Until:
			return "expired"
		case o.Revoked != 0 && t >= o.Revoked:
			return "revoked"
		case i > 0 && o.Person != hash{} && o.Person == d.officer(p.Authors[0]).Person:
			return "same-officer"
		}
	}
	if p.alone() && !n.versions[p.entry.Sent.Version-1].Terms.OneOfficerFlash {
		return "missing-author"
	}
	return ""
}

func (n *node) judgeGroup(p *parcel, d *directory) string {
	// An operator's later removal does not take an assessment back (CORE §4.8).
	listsAssessor := func(old *directory) bool {
		return old.Number <= d.Number && old.officer(p.assessment.Authors[0]).hasRole("O")
	}
	if p.Authors[0] != d.Service.id() ||
		p.assessment != nil && !slices.ContainsFunc(n.directories[p.From], listsAssessor) {
		return "role"
	}
	return ""
}

// judgeContext is step 16. It leaves out some of the rejections that CORE §6.9 merely allows.
func (n *node) judgeContext(p *parcel) string {
	if n.accepted[p.id()] != nil {
		return "duplicate"
	}
	if !n.mayUseCase(p.statement) {
		return "case"
	}
	switch p.Kind {
	case kindReply, kindResponse:
		return "reference" // This party never asks.
	case kindAcknowledgement, kindLineReply, kindEscalation, kindUnreadable, kindReject:
		switch out := n.outbox[p.Re]; {
		case out == nil, out.To[0] != p.From,
			p.Kind == kindReject && field(p.body, 1) != out.sequenceFor(p.From):
			return "reference"
		case p.Status != out.Status:
			return "status"
		}
	}
	return ""
}

// show stands in for waking a person. Diagnostic notation escapes what could upset a terminal.
func (in *incoming) show() {
	if in.code != "" {
		log.Printf("rejected %s %x from %s: %s", in.kind().name, in.id(), in.From, in.code)
		return
	}
	body, err := cbor.Diagnose(in.content)
	if err != nil || in.unreadable != nil {
		body = "unreadable"
	}
	log.Printf("received %s %x from %s\n\theader %s\n\tbody %s",
		in.kind().name, in.id(), in.From, must(cbor.Diagnose(encode(in.header))), body)
}
