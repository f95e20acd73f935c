package hotline

import "slices"

// This file lists what each suite adds to the forms of the suite before (SPEC §5.1 rule 7). Kinds
// name their suite in Rules.

// An addition is a part of a T that a convention has only from some suite on.
type addition[T any] struct {
	suite uint64
	name  string // follows "has no" in a refusal
	in    func(*T) bool
}

var headerAdditions = []addition[Header]{
	{Suite2, "seats", func(h *Header) bool { return h.Seats != 0 }},
}

var conventionAdditions = []addition[Convention]{
	{Suite2, "depositary", func(c *Convention) bool { return c.Depositary != "" }},
}

var directoryAdditions = []addition[Directory]{
	{Suite2, "party without a log", func(d *Directory) bool { return !d.KeepsLog() }},
	{Suite2, "seats", func(d *Directory) bool {
		return slices.ContainsFunc(d.Officers, func(o Officer) bool { return o.Seat != 0 })
	}},
}

// memberSuites and roleSuites hold the first suite of each member type and role that suite 1 lacks.
var (
	memberSuites = map[MemberType]uint64{AccededParty: Suite2, SecretariatBody: Suite2, TechnicalBody: Suite2}
	roleSuites   = map[Role]uint64{}
)

// CheckSuite refuses a header with a kind or a field that this version of the convention lacks.
func (c *Convention) CheckSuite(h *Header) error {
	if suite := h.Kind.Rules().Suite; suite > c.Suite {
		return Refuse(CodeUnknownKind,
			"%s belongs to suite %d, and version %d of the convention has suite %d: amend the convention first",
			h.Kind, suite, c.Version, c.Suite)
	}
	return checkAdditions(c, CodeHeader, headerAdditions, h)
}

func (c *Convention) checkDirectorySuite(d *Directory) error {
	for _, o := range d.Officers {
		for _, role := range o.Roles {
			if roleSuites[role] > c.Suite {
				return c.lacks(CodeDocument, "role "+string(role), roleSuites[role])
			}
		}
	}
	return wrap(checkAdditions(c, CodeDocument, directoryAdditions, d), "directory of %s", d.Party)
}

func checkAdditions[T any](c *Convention, code Code, additions []addition[T], v *T) error {
	for _, a := range additions {
		if a.suite > c.Suite && a.in(v) {
			return c.lacks(code, a.name, a.suite)
		}
	}
	return nil
}

func (c *Convention) lacks(code Code, name string, suite uint64) error {
	return Refuse(code, "version %d of the convention has suite %d, which has no %s: that needs suite %d, "+
		"so amend the convention first", c.Version, c.Suite, name, suite)
}
