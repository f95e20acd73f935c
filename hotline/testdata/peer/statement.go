package main

import "bytes"

const (
	maxStatement  = 40960 // CORE §11
	maxAssessment = 39936
	headerLabel   = -70001
)

// coseSign is a statement on the wire (CORE §3.1).
type coseSign struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected struct{}
	Payload     []byte
	Signatures  []signature
}

type signature struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected struct{}
	Bytes       [64]byte
}

type protected struct {
	Critical [1]int `cbor:"2,keyasint"`
	Header   header `cbor:"-70001,keyasint"`
}

type statement struct {
	header
	coseSign
	raw        []byte
	body       any        // of an open kind
	assessment *statement // inside an automatic alert
}

func algorithmHeader(alg int) []byte { return encode(map[int]int{1: alg}) }

func unsigned(h header, payload []byte) *statement {
	p := encode(protected{[1]int{headerLabel}, h})
	return &statement{header: h, coseSign: coseSign{Protected: p, Payload: payload}}
}

func signStatement(h header, payload []byte, authors ...edSeed) *statement {
	for _, a := range authors {
		h.Authors = append(h.Authors, a.public().id())
	}
	s := unsigned(h, payload)
	for _, a := range authors {
		s.Signatures = append(s.Signatures, signature{
			Protected: algorithmHeader(algEd25519), Bytes: [64]byte(a.sign(s.toSign(algEd25519))),
		})
	}
	s.raw = encodeTagged(tagSign, s.coseSign)
	return s
}

// id leaves out the signatures (CORE §3.4).
func (s *statement) id() hash { return digest(array("hotline/statement", s.Protected, s.Payload)) }

// toSign binds a signature to convention and status (CORE §3.3).
func (s *statement) toSign(alg int) []byte {
	aad := array("hotline/statement", 1, s.Convention, s.Status)
	return array("Signature", s.Protected, algorithmHeader(alg), aad, s.Payload)
}

// inCase is the case that s carries or opens, or nil (CORE §3.2 rule 7).
func (s *statement) inCase() *caseID {
	if s.opens() {
		return &caseID{Party: s.From, Statement: s.id()}
	}
	return s.Case
}

// parseStatement is steps 1 to 10 of CORE §3.5. It takes no draft.
func parseStatement(raw []byte) (*statement, error) {
	if len(raw) > maxStatement {
		return nil, refusal("too-large")
	}
	s := &statement{raw: raw}
	var p protected
	if decodeTagged(tagSign, raw, &s.coseSign) != nil || decode(s.Protected, &p) != nil ||
		p.Critical[0] != headerLabel {
		return nil, malformed
	}
	s.header = p.Header
	err := s.check()
	switch {
	case err != nil:
		return nil, err
	case len(s.Signatures) > len(s.Authors):
		return nil, refusal("extra-author")
	case len(s.Signatures) < len(s.Authors):
		return nil, refusal("missing-author")
	case s.kind().is(sealed):
		return s, nil
	}
	if s.body, err = parseBody(&s.header, s.Payload); err == nil && s.Kind == kindAutomaticAlert {
		err = s.parseAssessment()
	}
	return s, err
}

// parseAssessment makes sure that the group says only what an officer signed (CORE §4.8).
func (s *statement) parseAssessment() error {
	a, err := parseStatement(field(s.body, 1).([]byte))
	switch {
	case err != nil:
		return err
	case a.Verdict != notifiable, a.id() != s.Re, a.From != s.From, a.Convention != s.Convention,
		a.Status != s.Status, *a.Case != *s.Case:
		return refusal("reference")
	case !subset(s.To, a.Notify):
		return refusal("wrong-addressee")
	}
	s.assessment = a
	return nil
}

// verify is step 13 of CORE §3.5. The algorithm comes from the key, never from the message.
func (s *statement) verify(known map[hash]publicKey) error {
	for i, sig := range s.Signatures {
		key, ok := known[s.Authors[i]]
		if !ok {
			return refusal("unknown-key")
		}
		if !bytes.Equal(sig.Protected, algorithmHeader(key.Alg)) ||
			!key.verify(s.toSign(key.Alg), sig.Bytes[:]) {
			return refusal("bad-signature")
		}
	}
	if s.assessment != nil {
		return s.assessment.verify(known)
	}
	return nil
}
