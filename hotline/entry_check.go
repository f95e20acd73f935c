package hotline

import "slices"

// content is the typed content of an entry. Validate checks the entry in isolation, against
// CORE §7.2 and SPEC §7.2; the ledger decides whether it is valid at its index in the log.
type content interface{ Validate() error }

// proofCarrier is an entry's content that embeds tenders or receipts. parts validates it like
// Validate and also returns the parsed proofs.
type proofCarrier interface{ parseProofs() (Parts, error) }

func (e *Entry) validate() error {
	if e.Time <= 0 {
		return Refuse(CodeMalformed, "entry time must be positive")
	}
	if e.Cause > Derived {
		return Refuse(CodeMalformed, "cause %d", e.Cause)
	}
	return e.Scope.validate()
}

// malformedError gives a refusal the code CodeMalformed.
func malformedError(err error) error {
	if err == nil {
		return nil
	}
	return Refuse(CodeMalformed, "%v", err)
}

// hasOnlyDefinedBits reports whether m holds only the marks of CORE §3.7.
func (m Marks) hasOnlyDefinedBits() bool { return m <= MarkTimeUnproven|MarkSkewed|MarkRevokedSince }

// Validate requires a party, a generation, a convention id and a rules version.
func (g *Genesis) Validate() error {
	if !g.Party.Valid() || g.Generation == 0 || g.Convention.IsZero() || g.Rules == 0 {
		return Refuse(CodeMalformed, "a genesis needs a party, a generation, a convention and a version of the rules")
	}
	return nil
}

// Validate returns an error if a sent entry holds no encoded statement or has a malformed field.
func (s *Sent) Validate() error {
	if len(s.Statement) == 0 {
		return Refuse(CodeMalformed, "a sent entry needs its statement")
	}
	return s.validateAllButStatement()
}

// validateAllButStatement validates all fields except the statement, which a SenderEntry omits.
func (s *Sent) validateAllButStatement() error {
	if !s.Marks.hasOnlyDefinedBits() {
		return Refuse(CodeMalformed, "marks %d are not known", uint64(s.Marks))
	}
	to := make([]Party, 0, len(s.Sequences))
	for _, q := range s.Sequences {
		if q.N == 0 {
			return Refuse(CodeMalformed, "sequence towards %s is 0", q.To)
		}
		to = append(to, q.To)
	}
	if len(s.Anchor) > 0 {
		if _, err := ParseAnchor(s.Anchor); err != nil {
			return err
		}
	}
	return malformedError(checkParties("sequences", to, MaxAddressees))
}

// Validate checks all fields, and the form of the sender's entry and the tender.
func (r *Received) Validate() error {
	_, err := r.parseProofs()
	return err
}

func (r *Received) parseProofs() (p Parts, err error) {
	switch {
	case len(r.Statement) == 0:
		return p, Refuse(CodeMalformed, "a received entry needs its statement")
	case r.Code != "" && !r.Code.isWellFormed():
		return p, Refuse(CodeMalformed, "code is not 1 to 32 lower-case letters, digits and hyphens")
	case !r.Marks.hasOnlyDefinedBits():
		return p, Refuse(CodeMalformed, "marks %d are not known", uint64(r.Marks))
	}
	if p.Sender, err = ParseSenderEntry(r.Sender); err != nil {
		return p, err
	}
	p.Tender, err = ParseReceipt(r.Tender)
	return p, prefixError(err, "tender")
}

// Validate requires a statement's id, and checks the form of tender and receipt.
func (r *Receipted) Validate() error {
	_, err := r.parseProofs()
	return err
}

func (r *Receipted) parseProofs() (p Parts, err error) {
	if r.Statement.IsZero() {
		return p, Refuse(CodeMalformed, "a receipted entry needs the id of its statement")
	}
	if p.Tender, err = ParseReceipt(r.Tender); err != nil {
		return p, prefixError(err, "tender")
	}
	p.Receipt, err = ParseReceipt(r.Receipt)
	return p, err
}

// Validate checks that each field of the entry is well-formed.
func (d *Due) Validate() error {
	switch {
	case d.Duty < DutyAssess || d.Duty > DutyContacts:
		return Refuse(CodeMalformed, "duty %d", uint8(d.Duty))
	case d.Peer != "" && !d.Peer.Valid():
		return Refuse(CodeMalformed, "peer %q is no party code", d.Peer)
	case d.Due <= 0:
		return Refuse(CodeMalformed, "due time must be positive")
	case d.Permille > MaxPermille:
		return Refuse(CodeMalformed, "%d permille of the term, at most %d", d.Permille, MaxPermille)
	case len(d.Targets) > MaxTargets:
		return Refuse(CodeMalformed, "%d targets, at most %d", len(d.Targets), MaxTargets)
	case d.Seat > Technical:
		return Refuse(CodeMalformed, "seat %d: a duty belongs to one seat, or to the party as a whole", uint8(d.Seat))
	}
	for _, t := range d.Targets {
		if !isValidRoleName(t) {
			return Refuse(CodeMalformed, "target %q is no role name", t)
		}
	}
	return checkText("office", d.Office, MaxRoleName)
}

// Validate checks the names and times of the readings.
func (c *Clock) Validate() error {
	names := make([]string, 0, len(c.Readings))
	for _, r := range c.Readings {
		if r.Time <= 0 {
			return Refuse(CodeMalformed, "reading of %s must be positive", r.Node)
		}
		names = append(names, r.Node)
	}
	slices.Sort(names)
	return checkNodeNames(names)
}

// Validate requires the sorted names of 1 to MaxNodes nodes that vote in Raft.
func (m *Members) Validate() error { return checkNodeNames(m.Voters) }

func checkNodeNames(names []string) error {
	if len(names) == 0 || len(names) > MaxNodes {
		return Refuse(CodeMalformed, "%d nodes, 1 to %d are allowed", len(names), MaxNodes)
	}
	for i, name := range names {
		if err := checkText("node", name, MaxRoleName); err != nil || name == "" {
			return Refuse(CodeMalformed, "node %d needs a name of 1 to %d bytes", i+1, MaxRoleName)
		}
		if i > 0 && names[i-1] >= name {
			return Refuse(CodeMalformed, "nodes are unsorted or have duplicates at %s", name)
		}
	}
	return nil
}

// Validate returns an error if the version of the ledger's rules is 0; they start at 1.
func (r *RulesVersion) Validate() error {
	if r.Version == 0 {
		return Refuse(CodeMalformed, "versions of the rules begin at 1")
	}
	return nil
}

// Validate returns an error if the entry holds no document bytes.
func (d *Document) Validate() error {
	if len(d.Raw) == 0 {
		return Refuse(CodeMalformed, "a document entry needs its document")
	}
	return nil
}
