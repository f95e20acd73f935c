package hotline

import (
	"bytes"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/spelling"
)

// Excerpt discloses a sealed body, whole or in part, to a reader without a key (SPEC §6.18). It has
// either Blind and Body, or Parts.
type Excerpt struct {
	Statement []byte `cbor:"1,keyasint" json:"statement"`
	// Blind is the 32 random bytes that were hashed with the body to make the commitment.
	Blind []byte `cbor:"2,keyasint,omitempty" json:"blind,omitempty"`
	Body  []byte `cbor:"3,keyasint,omitempty" json:"body,omitempty"`
	// Parts holds the disclosed parts of the body: the facts, and at most one other part.
	Parts []ShownPart `cbor:"4,keyasint,omitempty" json:"parts,omitempty"`
}

// Withheld lists the parts of the body that the excerpt does not disclose, even those that are
// empty.
func (e *Excerpt) Withheld() (list []BodyPart) {
	for _, p := range bodyParts {
		if e.Parts != nil && !slices.ContainsFunc(e.Parts, func(s ShownPart) bool { return s.Part == p }) {
			list = append(list, p)
		}
	}
	return list
}

func (e *Excerpt) checkWholeOrPartial() error {
	whole := len(e.Blind) == 32 && len(e.Body) > 0 && e.Parts == nil
	inPart := e.Blind == nil && e.Body == nil && len(e.Parts) > 0 && len(e.Parts) < len(bodyParts)
	for i, p := range e.Parts {
		inPart = inPart && len(p.Salt) == 32 && len(p.Content) > 0 && (i == 0) == (p.Part == PartFacts) &&
			slices.Contains(bodyParts[:], p.Part)
	}
	if len(e.Statement) == 0 || !whole && !inPart {
		return Refuse(CodeMalformed,
			"an excerpt has a statement, and its whole body or its facts and at most one more part")
	}
	return nil
}

// Open checks the excerpt against the commitments in its statement's header and decodes it. It
// verifies no signature. Withheld fields are zero in the body, which may therefore fail Validate.
func (e *Excerpt) Open() (*Statement, Body, error) {
	if err := e.checkWholeOrPartial(); err != nil {
		return nil, nil, err
	}
	st, err := Parse(e.Statement)
	if err != nil {
		return nil, nil, err
	}
	var body Body
	if e.Parts == nil {
		body, err = st.Disclose([32]byte(e.Blind), e.Body)
	} else {
		body, err = decodeDisclosedParts(&st.Header, e.Parts)
	}
	return st, body, err
}

func decodeDisclosedParts(h *Header, parts []ShownPart) (Body, error) {
	var contents [][]byte
	for _, p := range parts {
		if h.Parts == nil || p.saltedContentHash() != h.Parts[p.Part-1] {
			return nil, Refuse(CodeBadSignature, "this is not the part %q that the sender committed to", p.Part)
		}
		contents = append(contents, p.Content)
	}
	l := layouts[h.Kind.String()]
	fields, err := l.joinParts(contents)
	if err != nil {
		return nil, err
	}
	shown := MustMarshal(fields)
	for _, p := range parts {
		if again, err := l.extractPart(shown, p.Part); err != nil || !bytes.Equal(again, p.Content) {
			return nil, Refuse(CodeMalformed, "the part %q holds a field of another part", p.Part)
		}
	}
	// Substitute a placeholder for a required text that was withheld, so that Validate can check
	// the fields that are shown.
	if l.required != 0 && fields[l.required] == nil {
		fields[l.required] = MustMarshal("-")
		if h.Kind == KindInquiry {
			fields[l.required] = MustMarshal([]string{"-"})
		}
	}
	padded, err := DecodeBody(h.Kind, MustMarshal(fields))
	if err != nil {
		return nil, err
	}
	if err := checkBodyAgainstHeader(h, padded); err != nil {
		return nil, err
	}
	body := reflect.New(reflect.TypeOf(padded).Elem()).Interface().(Body)
	return body, decoder.Unmarshal(shown, body)
}

// Without returns a copy of e that withholds the given parts of the body. The facts can't be
// withheld. A statement without commitments to its parts cannot be split: it is returned whole if
// the given parts are empty, and refused otherwise. The parts of an admission include those of the
// excerpts in it.
func (e *Excerpt) Without(withheld ...BodyPart) (*Excerpt, error) {
	st, body, err := e.Open()
	if err != nil || len(withheld) == 0 {
		return e, err
	}
	h := &st.Header
	if slices.Contains(withheld, PartFacts) {
		return nil, Refuse(CodeMalformed, "every disclosure shows the facts")
	}
	parts, err := e.disclosedParts(h.Kind)
	if err != nil {
		return nil, err
	}
	var kept []ShownPart
	for _, p := range parts {
		switch {
		case !slices.Contains(withheld, p.Part):
			kept = append(kept, p)
		case h.Parts == nil && (!isEmptyMap(p.Content) || excerptsDiscloseBodyPart(body, p.Part)):
			return nil, Refuse(CodeHeader, "%s %s can be shown only whole, with its %s", h.Kind, st.ID.Short(), p.Part)
		}
	}
	if h.Parts == nil {
		return e, nil
	}
	return &Excerpt{Statement: e.Statement, Parts: kept}, nil
}

// disclosedParts returns the parts that e shows. e must have been opened without an error.
func (e *Excerpt) disclosedParts(k Kind) ([]ShownPart, error) {
	if e.Parts != nil {
		return e.Parts, nil
	}
	return splitIntoSaltedParts(k, [32]byte(e.Blind), e.Body)
}

// excerptsDiscloseBodyPart reports whether b is an admission with an excerpt that discloses
// anything of the given part. An excerpt that cannot be opened counts as disclosing it.
func excerptsDiscloseBodyPart(b Body, part BodyPart) bool {
	a, ok := b.(*Admission)
	return ok && slices.ContainsFunc(a.Excerpts, func(e Excerpt) bool {
		st, _, err := e.Open()
		if err != nil || st.Header.Kind == KindAdmission {
			return true
		}
		parts, err := e.disclosedParts(st.Header.Kind)
		return err != nil ||
			slices.ContainsFunc(parts, func(p ShownPart) bool { return p.Part == part && !isEmptyMap(p.Content) })
	})
}

// Address returns a word in the disclosed texts that looks like an IP address or host name, or "".
// It also searches the excerpts in an admission. See FindIPOrHostName.
func (e *Excerpt) Address() string {
	found := FindIPOrHostName(e.Body)
	for i := 0; found == "" && i < len(e.Parts); i++ {
		found = FindIPOrHostName(e.Parts[i].Content)
	}
	// the error is ignored, because an excerpt that does not open is never disclosed
	_, body, _ := e.Open()
	if a, ok := body.(*Admission); ok {
		for i := 0; found == "" && i < len(a.Excerpts); i++ {
			found = a.Excerpts[i].Address()
		}
	}
	return found
}

// FindIPOrHostName returns the first word in the texts of an encoded body that looks like an IP
// address or a host name, in any script, defanged or not; "" if there is none. It catches slips,
// and proves nothing: words can identify a victim in other ways.
func FindIPOrHostName(body []byte) string {
	var v any
	if decoder.Unmarshal(body, &v) != nil {
		return ""
	}
	found := findAddressesInValue(v)
	if len(found) == 0 {
		return ""
	}
	// Map iteration finds the addresses in random order, so return the one that sorts first.
	return slices.Min(found)
}

var (
	defangedDot = lazy.Regexp(`(?i) ?[\[({] ?(\.|dot) ?[\])}] ?|\\\.`)
	dottedName  = lazy.Regexp(`\d{1,3}(\.\d{1,3}){3}|[A-Za-z0-9][A-Za-z0-9.-]*\.[a-z]{2,}\b|[A-Z0-9-]{2,}\.[A-Z]{2,}\b`)
	colonWord   = lazy.Regexp(`[0-9A-Fa-f]{1,4}(:[0-9A-Fa-f]{0,4}){2,7}`)
	// wideName matches host names in any script.
	wideName = lazy.Regexp(`([\pL\pM\pN-]+\pL|\pL[\pL\pM\pN-]+)\.[\p{Ll}\p{Lo}][\p{Ll}\p{Lo}\pM]+|` +
		`[\p{Lu}\pN-]{2,}\.\p{Lu}{2,}`)
)

func findAddressesInValue(v any) (found []string) {
	switch v := v.(type) {
	case map[any]any:
		return findAddressesInValue(slices.Collect(maps.Values(v)))
	case []any:
		for _, item := range v {
			found = append(found, findAddressesInValue(item)...)
		}
	case string:
		text := strings.ReplaceAll(defangedDot().ReplaceAllString(spelling.Plain(v), "."), "[:]", ":")
		// An ideographic full stop is a dot only among ASCII: elsewhere it ends a sentence.
		if found = dottedName().FindAllString(strings.ReplaceAll(text, "。", "."), 1); found == nil {
			found = slices.DeleteFunc(wideName().FindAllString(text, -1), func(name string) bool {
				return !strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII })
			})
		}
		for _, word := range colonWord().FindAllString(text, -1) {
			for _, word := range []string{word, strings.TrimSuffix(word, ":")} {
				if _, err := netip.ParseAddr(word); err == nil {
					return append(found, word)
				}
			}
		}
	}
	return found
}
