package hotline

import "slices"

// This file lists the fields and values that each suite adds to the one before (SPEC §5.1 rule 7).
// New kinds of statement name their suite in Rules instead.

// An addition is a field or value of a T that is allowed only from a certain suite on.
type addition[T any] struct {
	suite uint64
	name  string // name of the feature, for error messages
	in    func(*T) bool
}

var headerAdditions = []addition[Header]{
	{Suite2, "seats", func(h *Header) bool { return h.Seats != 0 }},
	{Suite3, "requests", func(h *Header) bool { return len(h.Requests) > 0 }},
	{Suite3, "outcomes", func(h *Header) bool { return len(h.Outcomes) > 0 }},
	{Suite3, "confirmation", func(h *Header) bool { return h.Confirms != 0 }},
	{Suite3, "commitments to parts", func(h *Header) bool { return len(h.Parts) > 0 }},
	{Suite3, "question in parts", func(h *Header) bool { return h.Digest != nil }},
}

// bodyAdditions lists the body fields that later suites add. The details of a Reply need no row,
// because they come only with outcomes, which the header check covers.
var bodyAdditions = slices.Concat([]addition[Body]{
	{Suite3, "field for observations", func(b *Body) bool { return trafficFieldOf(*b) != nil }},
}, fieldAdditions(), []addition[Body]{
	{Suite3, "question in parts", func(b *Body) bool {
		q, ok := (*b).(*Question)
		return ok && q.Salt != nil
	}},
	{Suite3, "requests in a record", func(b *Body) bool {
		q, ok := (*b).(*Question)
		return ok && q.Record != nil && len(q.Record.Requests) > 0
	}},
	{Suite3, "permission to pass addresses on", func(b *Body) bool {
		i, ok := (*b).(*Inquiry)
		return ok && i.PassOn
	}},
})

var conventionAdditions = []addition[Convention]{
	{Suite2, "depositary", func(c *Convention) bool { return c.Depositary != "" }},
	{Suite3, "translations", func(c *Convention) bool { return len(c.Translations) > 0 }},
}

var directoryAdditions = []addition[Directory]{
	{Suite2, "party without a log", func(d *Directory) bool { return !d.KeepsLog() }},
	{Suite2, "seats", func(d *Directory) bool {
		return slices.ContainsFunc(d.Officers, func(o Officer) bool { return o.Seat != 0 })
	}},
}

// memberSuites and roleSuites hold the first suite of each member type and role that suite 1 lacks.
var (
	memberSuites = map[MemberType]uint64{AccededParty: Suite2, SecretariatBody: Suite2, TechnicalBody: Suite2,
		AdviserBody: Suite3}
	roleSuites = map[Role]uint64{ReaderRed: Suite3, ReaderAmberStrict: Suite3, ReaderAmber: Suite3,
		ReaderGreen: Suite3, ReaderClear: Suite3}
)

// CheckSuite refuses a header with a kind or a field that this version of the convention lacks.
func (c *Convention) CheckSuite(h *Header) error {
	if suite := h.Kind.Rules().Suite; suite > c.Suite {
		return Refuse(CodeUnknownKind,
			"%s belongs to suite %d, and version %d of the convention has suite %d: amend the convention first",
			h.Kind, suite, c.Version, c.Suite)
	}
	return checkFeaturesInSuite(c, CodeHeader, headerAdditions, h)
}

// CheckBody refuses a valid body with a field that this version of the convention lacks, or one
// that does not agree with its header. No ledger reads a sealed body, so the author must call
// CheckBody before sealing, and the reader after opening (CORE §3.6 rule 7).
func (c *Convention) CheckBody(h *Header, b Body) error {
	if err := checkFeaturesInSuite(c, CodeMalformed, bodyAdditions, &b); err != nil || !h.Kind.Rules().Sealed {
		return err
	}
	return checkBodyAgainstHeader(h, b)
}

// checkBodyAgainstHeader compares an opened body with its header.
func checkBodyAgainstHeader(h *Header, b Body) error {
	if a, ok := b.(*Admission); ok {
		// This check uses KindAdmission, so storing it in that kind's Rules would be an
		// initialization cycle.
		return a.checkAdviserAndExcerpts(h)
	}
	if check := h.Kind.Rules().CheckBody; check != nil {
		if err := check(h, b); err != nil {
			return err
		}
	}
	return checkTargetsStayPrivate(trafficFieldOf(b), len(h.To)+len(h.Notify))
}

func (c *Convention) checkDirectorySuite(d *Directory) error {
	for _, o := range d.Officers {
		for _, role := range o.Roles {
			if roleSuites[role] > c.Suite {
				return c.missingFeatureError(CodeDocument, "role "+string(role), roleSuites[role])
			}
		}
	}
	return prefixError(checkFeaturesInSuite(c, CodeDocument, directoryAdditions, d), "directory of %s", d.Party)
}

func checkFeaturesInSuite[T any](c *Convention, code Code, additions []addition[T], v *T) error {
	for _, a := range additions {
		if a.suite > c.Suite && a.in(v) {
			return c.missingFeatureError(code, a.name, a.suite)
		}
	}
	return nil
}

func (c *Convention) missingFeatureError(code Code, name string, suite uint64) error {
	return Refuse(code, "version %d of the convention has suite %d, which has no %s: that needs suite %d, "+
		"so amend the convention first", c.Version, c.Suite, name, suite)
}
