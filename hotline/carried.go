package hotline

// Carried returns the assessment that an automatic alert embeds, or nil for every
// other statement. Only the assessment has a sealed body (CORE §4.8). Its signature
// is not verified here.
func (s *Statement) Carried() *Statement {
	if s.Header.Kind != KindAutomaticAlert {
		return nil
	}
	body, err := s.OpenBody()
	if err != nil {
		return nil
	}
	in, err := body.(*AutomaticAlert).Open()
	if err != nil {
		return nil
	}
	return in
}

// SealedPart returns the statement that holds the sealed body of s: s itself if its kind is sealed,
// the embedded assessment if s is an automatic alert, and otherwise nil.
func (s *Statement) SealedPart() *Statement {
	if s.Header.Kind.Rules().Sealed {
		return s
	}
	return s.Carried()
}

// Label returns the TLP label that governs the content of s: its own, or that of the assessment in
// an automatic alert if that is stricter.
func (s *Statement) Label() TLP {
	if in := s.Carried(); in != nil {
		return StrictestTLP(s.Header.TLP, in.Header.TLP)
	}
	return s.Header.TLP
}
