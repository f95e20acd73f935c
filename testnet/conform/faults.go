package conform

import (
	"crypto/elliptic"
	"math/big"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// The good statements that faults begin with. An alert and an inquiry have two signatures: Ed25519,
// then ES256.

func aText(s *session) *hotline.Statement   { return s.text() }
func anAlert(s *session) *hotline.Statement { return s.newAlert(hotline.Exercise, hotline.Routine) }

func anInquiry(s *session) *hotline.Statement {
	return s.statement(hotline.KindInquiry, &hotline.Inquiry{Questions: []string{words}})
}

func aService(s *session) *hotline.Statement {
	return s.statement(hotline.KindService, &hotline.Service{Text: words})
}

func aWatchTest(s *session) *hotline.Statement {
	return s.statement(hotline.KindWatchTest, &hotline.LineTest{Serial: 1, Node: s.us.Node()},
		hotlinetest.Status(hotline.Test), hotlinetest.Precedence(hotline.Immediate))
}

func anAutomaticAlert(s *session) *hotline.Statement {
	a := s.assessment(hotline.Exercise)
	return s.statement(hotline.KindAutomaticAlert, &hotline.AutomaticAlert{Assessment: a.Raw}, about(a))
}

// These return the spoil of a fault that changes one step of a forgery.

func inHeader(how func(*hotline.Header)) func(*forgery) { return func(f *forgery) { how(&f.header) } }
func inProtected(how func([]byte) []byte) func(*forgery) {
	return func(f *forgery) { f.protected = how }
}
func inMessage(how func(*coseSign)) func(*forgery) { return func(f *forgery) { f.message = how } }
func inStatement(how func([]byte) []byte) func(*forgery) {
	return func(f *forgery) { f.statement = how }
}
func inEntry(how func(*hotline.SenderEntry)) func(*forgery) {
	return func(f *forgery) { f.entry = how }
}
func inClaims(how func(*hotline.Claims)) func(*forgery) { return func(f *forgery) { f.claims = how } }

func inSignature(i int, how func([]byte) []byte) func(*forgery) {
	return inMessage(func(m *coseSign) { m.Signatures[i].Bytes = how(m.Signatures[i].Bytes) })
}

// actualBy makes a statement ACTUAL, since an exercise needs no second officer.
func actualBy(posts ...string) func(*forgery) {
	return func(f *forgery) {
		f.header.Status = hotline.Actual
		f.signedAt(posts...)
	}
}

func flashBy(post string) func(*forgery) {
	return func(f *forgery) {
		f.header.Precedence = hotline.Flash
		actualBy(post)(f)
	}
}

// A protected header is a2, crit with its label, the label of the header, and the header's map.
const (
	labelOffset  = 8
	headerOffset = 13
)

var badForms = []fault{
	{"a statement without its tag", aText, inStatement(func(b []byte) []byte { return b[2:] })},
	{"a statement with a byte after its end", aText, inStatement(func(b []byte) []byte { return append(b, 0) })},
	{"a statement whose array has a long head", aText,
		inStatement(func(b []byte) []byte { return slices.Concat(b[:2], []byte{0x98, 4}, b[3:]) })},
	{"a statement with an unprotected kid", aText, inMessage(func(m *coseSign) { m.Unprotected[4] = []byte{1} })},
	{"a statement without crit", aText,
		inProtected(func(b []byte) []byte { return append([]byte{0xa1}, b[labelOffset:]...) })},
	{"a header whose key 1 is written as 18 01", aText,
		inProtected(func(b []byte) []byte { return slices.Insert(b, headerOffset+1, 0x18) })},
	{"a header with the unknown key 40", aText, inProtected(func(b []byte) []byte {
		b[headerOffset]++
		return append(b, 0x18, 40, 1)
	})},
}

var badHeaders = []fault{
	{"a statement of kind 200", aText, inHeader(func(h *hotline.Header) { h.Kind = 200 })},
	{"a statement of status 4", aText, inHeader(func(h *hotline.Header) { h.Status = 4 })},
	{"a statement of precedence 5", aText, inHeader(func(h *hotline.Header) { h.Precedence = 5 })},
	{"a statement of TLP 6", aText, inHeader(func(h *hotline.Header) { h.TLP = 6 })},
	{"a header that names directory 0", aText, inHeader(func(h *hotline.Header) { h.Directory = 0 })},
	{"a text whose re is zeros", aText, inHeader(func(h *hotline.Header) { h.Re = &hotline.ID{} })},
	{"a text without a commitment", aText, inHeader(func(h *hotline.Header) { h.Commitment = [32]byte{} })},
	{"a text with a verdict", aText, inHeader(func(h *hotline.Header) { h.Verdict = hotline.Notifiable })},
	{"an alert without a case", anAlert, inHeader(func(h *hotline.Header) { h.Case = nil })},
	{"an alert to one party twice", anAlert, inHeader(func(h *hotline.Header) { h.To = slices.Repeat(h.To, 2) })},
	{"an alert that also addresses its sender", anAlert,
		inHeader(func(h *hotline.Header) { h.To = slices.Sorted(slices.Values([]hotline.Party{h.From, h.To[0]})) })},
	{"an inquiry with requests out of order", anInquiry,
		inHeader(func(h *hotline.Header) { h.Requests = []hotline.Request{2, 1} })},
	{"a statement of a group that supersedes another", aService,
		inHeader(func(h *hotline.Header) { h.Supersedes = &hotline.ID{1} })},
	{"an ACTUAL watch test", aWatchTest, inHeader(func(h *hotline.Header) { h.Status = hotline.Actual })},
	{"a FLASH watch test", aWatchTest, inHeader(func(h *hotline.Header) { h.Precedence = hotline.Flash })},
	{"an open body with an unknown field", aService,
		func(f *forgery) { f.payload = hotline.MustMarshal(map[int]int{9: 1}) }},
	{"an open body with an escape character", aService,
		func(f *forgery) { f.payload = hotline.MustMarshal(map[int]string{1: "\x1b[2J"}) }},
	{"an automatic alert whose re is not its assessment", anAutomaticAlert,
		inHeader(func(h *hotline.Header) { h.Re = &hotline.ID{1} })},
}

var badSignatures = []fault{
	{"a wrong second signature", anInquiry, inSignature(1, flipLastBit)},
	{"a wrong first signature", anAlert, inSignature(0, flipFirstBit)},
	{"a wrong only signature", aText, inSignature(0, flipFirstBit)},
	{"two signatures in the wrong order", anAlert, inMessage(func(m *coseSign) { slices.Reverse(m.Signatures) })},
	{"a first signature by a stranger", anAlert, func(f *forgery) { f.signers[0] = f.stranger() }},
	{"an author whom no directory lists", aText, func(f *forgery) { f.signedBy(f.stranger()) }},
	{"an ACTUAL alert with signatures for an EXERCISE", anAlert, func(f *forgery) {
		f.header.Status, f.aad = hotline.Actual, hotline.AAD(f.header.Convention, hotline.Exercise)
	}},
	{"signatures without AAD", aText, func(f *forgery) { f.aad = []byte{} }},
	{"a payload that was changed after signing", aText, inMessage(func(m *coseSign) { m.Payload = flipLastBit(m.Payload) })},
	{"a signature that names another algorithm than its key's", aText,
		inMessage(func(m *coseSign) { m.Signatures[0].Protected = algorithmHeader(keys.ES256) })},
	{"an ES256 signature with the higher s", anAlert, inSignature(1, withHigherS)},
	{"an Ed25519 signature with the group's order added to S", aText, inSignature(0, withOrderAdded)},
}

func flipFirstBit(b []byte) []byte { return append([]byte{b[0] ^ 1}, b[1:]...) }

// withHigherS returns the other valid form of an ECDSA signature.
func withHigherS(signature []byte) []byte {
	s := new(big.Int).SetBytes(signature[32:])
	s.Sub(elliptic.P256().Params().N, s).FillBytes(signature[32:])
	return signature
}

// withOrderAdded returns a form of an Ed25519 signature that only a lax verifier accepts.
func withOrderAdded(signature []byte) []byte {
	order, _ := new(big.Int).SetString("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed", 16)
	s := signature[32:]
	slices.Reverse(s) // it is little endian
	order.Add(order, new(big.Int).SetBytes(s)).FillBytes(s)
	slices.Reverse(s)
	return signature
}

var badAuthors = []fault{
	{"an alert that lacks its second signature", anAlert, func(f *forgery) { f.signers = f.signers[:1] }},
	{"an ACTUAL FLASH of two authors that lacks its second signature", anAlert, func(f *forgery) {
		f.header.Status, f.header.Precedence, f.signers = hotline.Actual, hotline.Flash, f.signers[:1]
	}},
	{"an alert that lacks its first signature", anAlert, func(f *forgery) { f.signers = f.signers[1:] }},
	{"an alert without any signature", anAlert, func(f *forgery) { f.signers = nil }},
	{"an ACTUAL ROUTINE alert of one officer", anAlert, actualBy("R2")},
	{"a signature that belongs to no author", aText, func(f *forgery) { f.signers = append(f.signers, f.keys.Officer("R1")) }},
	{"a text of two authors", aText, func(f *forgery) { f.signedAt("O1", "R2") }},
}

var badGroupSignatures = []fault{
	{"a line test with a wrong signature", (*session).newLineTest, inSignature(0, flipFirstBit)},
	{"a service message signed by a stranger", aService, func(f *forgery) { f.signers[0] = f.stranger() }},
	{"a service message whose author is a stranger", aService, func(f *forgery) { f.signedBy(f.stranger()) }},
	{"an automatic alert with a wrong signature", anAutomaticAlert, inSignature(0, flipFirstBit)},
	{"an automatic alert whose assessment has a wrong signature", anAutomaticAlert,
		func(f *forgery) { f.payload = flipLastBit(f.payload) }},
}

var otherConvention = hotline.ID{1}

// foreignStatements have one row for each place from which a peer may take the id of the convention.
var foreignStatements = []fault{
	{"a statement and a tender of another convention", aText,
		func(f *forgery) { f.header.Convention, f.prover.convention = otherConvention, otherConvention }},
	{"a statement of another convention", aText, inHeader(func(h *hotline.Header) { h.Convention = otherConvention })},
	{"a header that names another convention than its signature", aText, func(f *forgery) {
		f.aad, f.header.Convention = hotline.AAD(f.header.Convention, f.header.Status), otherConvention
	}},
	{"a signature under another convention", aText,
		func(f *forgery) { f.aad = hotline.AAD(otherConvention, f.header.Status) }},
}

var badTenders = []fault{
	{"a tender with a wrong signature", aText, func(f *forgery) { f.prover.spoil = flipLastBit }},
	{"a tender signed with the service key", aText, func(f *forgery) { f.prover.key = f.keys.Service }},
	{"a tender under another convention", aText, func(f *forgery) { f.prover.convention = otherConvention }},
	{"a receipt in the place of a tender", aText,
		inClaims(func(c *hotline.Claims) { c.Of = &hotline.Of{Party: c.Party, Generation: 1, Sequence: 1} })},
	{"a tender of another party", aText, inClaims(func(c *hotline.Claims) { c.Party = "XX" })},
	{"a tender of another generation", aText, inClaims(func(c *hotline.Claims) { c.Generation++ })},
	{"a tender for another statement", aText, inClaims(func(c *hotline.Claims) { c.Statement[0] ^= 1 })},
	{"a tender with another time than its entry", aText, inClaims(func(c *hotline.Claims) { c.Time++ })},
	{"a tender with other voters than its entry", aText, inClaims(func(c *hotline.Claims) { c.Voters++ })},
	{"an entry with a sequence for another party", aText,
		inEntry(func(e *hotline.SenderEntry) { e.Sent.Sequences[0].To = "XX" })},
	{"an entry with the sequence 0", aText, inEntry(func(e *hotline.SenderEntry) { e.Sent.Sequences[0].N = 0 })},
	{"an entry whose scope leaves out the addressee", anAlert, func(f *forgery) {
		f.entry = func(e *hotline.SenderEntry) { e.Scope.Parties = []hotline.Party{f.us.Code} }
	}},
	{"an entry that is not the tendered one", aText, func(f *forgery) {
		f.entry = func(e *hotline.SenderEntry) { f.claims = func(*hotline.Claims) { e.Salt[0] ^= 1 } }
	}},
}

var wrongRoles = []fault{
	{"an alert whose first author is a liaison", anAlert, actualBy("L1", "R2")},
	{"an alert whose second author is an operator", anAlert, actualBy("R2", "O1")},
	{"a FLASH of an operator alone", anAlert, flashBy("O1")},
	{"a text signed with the service key", aText, func(f *forgery) { f.signedBy(f.keys.Service) }},
	{"a service message signed by an officer", aService, func(f *forgery) { f.signedAt("O1") }},
	{"an automatic alert whose assessment a liaison signed", anAutomaticAlert, func(f *forgery) {
		inner := f.forge(f.assessment(f.header.Status))
		inner.signedAt("L1")
		a := inner.sign()
		about(a)(&f.header)
		f.payload = hotline.MustMarshal(&hotline.AutomaticAlert{Assessment: a.Raw})
	}},
}

var onePersonTwice = []fault{
	{"an alert that one person signed with two keys", anAlert, actualBy(onePerson...)},
	{"an alert that one key signed twice", anAlert, actualBy("R1", "R1")},
}

var endedKeys = []fault{
	{"an alert whose first author's key has expired", anAlert, actualBy(expiredPost, "R2")},
	{"a text that claims a time before its key expired", aText, func(f *forgery) {
		f.header.Issued = f.keys.Convention.ValidFrom
		f.signedAt(expiredPost)
	}},
}

var wrongNumbers = []fault{
	{"a header with a newer directory than its entry", aText, inHeader(func(h *hotline.Header) { h.Directory++ })},
	{"a header with a newer version than its entry", aText, inHeader(func(h *hotline.Header) { h.ConventionVersion++ })},
}

// badBodies are accepted, and reported (CORE §3.6 rule 7).
var badBodies = []struct {
	what string
	make func(*session) *hotline.Statement
}{
	{"a body that does not match its commitment", func(s *session) *hotline.Statement {
		h := s.header(hotline.KindText)
		payload := s.us.Payload(&h, &hotline.Note{Text: words})
		h.Commitment[0] ^= 1
		return s.us.Sign(h, payload)
	}},
	{"a body that was sealed under another status", func(s *session) *hotline.Statement {
		h := s.header(hotline.KindText, hotlinetest.Status(hotline.Test))
		payload := s.us.Payload(&h, &hotline.Note{Text: words})
		h.Status = hotline.Exercise
		return s.us.Sign(h, payload)
	}},
	{"a text with a bidirectional control", func(s *session) *hotline.Statement {
		return s.statement(hotline.KindText, &hotline.Note{Text: "\u202e" + words})
	}},
	{"an alert of 201 words", func(s *session) *hotline.Statement {
		return s.statement(hotline.KindAlert, &hotline.Alert{Facts: hotlinetest.Facts(), Text: strings.Repeat("test ", 201)},
			about(s.assessment(hotline.Exercise)))
	}},
}
