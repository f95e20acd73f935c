package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
)

// Profile returns the officer's identity and rights. It has neither key nor network.
func (s *Session) Profile() *home.Profile {
	p := home.New(s.Settings, s.Documents, s.Self, s.Now, s.reportNonFatalError)
	return &p
}

// Connection returns the transport to our group.
func (s *Session) Connection() *query.Connection {
	return &query.Connection{Client: s.Client, Warn: s.reportNonFatalError, FindNodes: s.findNodes}
}

// Log returns the part that fetches statements from our log, and verifies and opens them.
func (s *Session) Log() *query.Log {
	return &query.Log{Profile: *s.Profile(), Conn: s.Connection(), Warn: s.reportNonFatalError,
		Register: s.register}
}

// Reader returns the part that reads what is open, and the cases. It changes nothing.
func (s *Session) Reader() *cases.Reader { return &cases.Reader{Log: s.Log()} }

// Courier returns the part that moves envelopes and sealed files.
func (s *Session) Courier() *courier.Courier {
	reader := s.Reader()
	return &courier.Courier{Log: reader.Log, Update: s.Update,
		MarkSpared: func(ctx context.Context, st *hotline.Statement, list []byte) ([]byte, error) {
			return cases.MarkSpared(ctx, reader, st, list)
		}}
}
