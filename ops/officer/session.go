// Package officer holds the work of an officer on their own machine: open the key, find a node of
// the own group that answers, list the statements that wait, compose a statement from answers, show
// and sign it, follow it, and explain each failure with a next move.
//
// Open makes a Session. A Form lists the answers that a statement of a kind needs; Session.Fill
// makes a Message of them, Session.Compose signs the message, and Session.Send hands it to the
// group. A Sheet writes views as text.
//
// Commands and other faces decide nothing: they ask, call and show.
package officer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/ceremony"
)

// missingDirectory is the next move where an officer's machine lacks the directory of the own
// party.
const missingDirectory = "put the newest one there: hotline documents lists it on the machine of a colleague"

// Session is one officer with an open key and a connection to the own group. A session with
// Documents alone can verify and render.
type Session struct {
	Settings  *Settings
	Documents *ceremony.Documents // verified
	// signs for TLS and statements; closed with the session if it is an io.Closer
	Key    keys.Signer
	Self   *hotline.Officer // entry of the officer in the newest own directory
	Client *desk.Client
	Now    func() time.Time
	// Warn is told of a trouble that stops nothing; nil: no one is told.
	Warn func(error)
	// Record returns the duties that a party owed to the own party in a period, by the own log;
	// nil: questions have no record.
	Record func(ctx context.Context, of hotline.Party, from, until hotline.Time) (*hotline.Record, error)
}

// Options are the ways in which a session meets its surroundings.
type Options struct {
	Home string
	// Passphrase is the source of the key's passphrase (see keys.Passphrase); "": the source in the
	// settings.
	Passphrase string
	Ask        func(label string) ([]byte, error) // asks the officer for a passphrase
	// Keep starts a process that calls HoldKey with a typed passphrase, and returns once the
	// process holds the key. nil: every session asks.
	Keep func(passphrase []byte) error
	Now  func() time.Time
	Warn func(error)
	// Later opens the session without a node that answers. The first request connects, and Renewed
	// gets the newer documents.
	Later bool
	// Known spares the verification of documents that an earlier session has verified
	// (ceremony.LoadKnown).
	Known bool
	// Brought holds documents that are not stored yet. If no node of the stored directory answers,
	// Open tries the nodes of the newest directory of ours among them.
	Brought [][]byte
}

// knownFile is the name of the list of verified documents in an officer's home directory.
const knownFile = "documents.known"

// Open reads the settings in o.Home, verifies the documents, opens the key and connects to a node.
// Close ends the session.
func Open(ctx context.Context, o Options) (*Session, error) {
	s := &Session{Now: o.Now, Warn: o.Warn}
	var err error
	if s.Settings, err = loadSettings(o.Home); err != nil {
		return nil, err
	}
	if o.Known {
		s.Documents, err = ceremony.LoadKnown(s.Settings.Documents, s.Settings.Pin, filepath.Join(o.Home, knownFile))
	} else {
		s.Documents, err = ceremony.OpenDocuments(s.Settings.Documents, s.Settings.Pin)
	}
	if err != nil {
		return nil, err
	}
	s.warn(s.Documents.Fault())
	own := s.Directory()
	if own == nil {
		return nil, Refuse(hotline.CodeNeed, missingDirectory, "%s holds no directory of %s",
			s.Settings.Documents, s.Party())
	}
	if s.Key, err = openKey(s.Settings, &o); err != nil {
		return nil, err
	}
	connect := desk.Connect
	if o.Later {
		connect = func(_ context.Context, key keys.Signer, nodes []desk.Node) (*desk.Client, error) {
			return desk.NewClient(key, nodes)
		}
	}
	if !own.KeepsLog() {
		s.Client, err = s.openArchive(&o)
	} else {
		s.Client, err = connect(ctx, s.Key, s.nodes())
	}
	if err != nil && own.KeepsLog() && s.takeBrought(o.Brought) {
		s.Client, err = connect(ctx, s.Key, s.nodes())
	}
	if err != nil {
		defer s.Close()
		return nil, s.whyRefused(err)
	}
	// A node tells a reporter nothing, newer documents included: the local ones must do.
	if err = s.Identify(); err != nil || !o.Later && !s.Self.Has(hotline.Reporter) {
		err = errors.Join(s.Update(ctx), s.Identify())
	}
	if err != nil {
		defer s.Close()
		return nil, s.whyRefused(err)
	}
	return s, nil
}

// takeBrought adds the documents that verify, in memory only, and reports whether our directory is
// newer then. Publish says what is wrong with the others.
func (s *Session) takeBrought(list [][]byte) bool {
	before := s.Directory()
	for _, raw := range list {
		_ = s.Documents.Add(raw)
	}
	return s.Directory() != before
}

// Renewed returns the session with the documents that the group has published since. Both share the
// key and the connection.
func (s *Session) Renewed(ctx context.Context) (*Session, error) {
	next := *s
	var err error
	if next.Documents, err = ceremony.OpenDocuments(s.Settings.Documents, s.Settings.Pin); err != nil {
		return nil, err
	}
	return &next, errors.Join(next.Update(ctx), next.Identify())
}

// Load reads the settings and the documents in an officer's home directory. It needs neither key
// nor network.
func Load(home string) (*Settings, *ceremony.Documents, error) {
	settings, err := loadSettings(home)
	if err != nil {
		return nil, nil, err
	}
	documents, err := ceremony.OpenDocuments(settings.Documents, settings.Pin)
	return settings, documents, err
}

// Local returns a session without key and network. It can verify, render, and offer the answers
// that the documents on this machine allow.
func Local(home string, now func() time.Time) (*Session, error) {
	s := &Session{Now: now}
	var err error
	if s.Settings, s.Documents, err = Load(home); err != nil {
		return nil, ExplainFile(err)
	}
	if own := s.Directory(); own != nil {
		s.Self = own.ActingOfficer(own.OfficerByName(s.Settings.Officer), s.Time())
	}
	if s.Self == nil {
		return nil, Refuse(hotline.CodeNeed, missingDirectory, "%s holds no directory that lists %s",
			s.Settings.Documents, s.Settings.Officer)
	}
	return s, nil
}

// Close ends the connection, and lets go of the key.
func (s *Session) Close() {
	if s.Client != nil {
		s.Client.Close()
	}
	if key, ok := s.Key.(io.Closer); ok {
		_ = key.Close() // nothing waits to be written
	}
}

// Identify sets Self: the entry of the key in the own directory.
func (s *Session) Identify() error {
	own := s.Directory()
	s.Self = own.ActingOfficer(own.Officer(s.Key.Public().ID()), s.Time())
	if s.Self == nil {
		return Refuse(hotline.CodeUnknownKey, groupMoves[hotline.CodeUnknownKey],
			"directory %d of %s does not hold the key in %s",
			own.Number, own.Party, s.Settings.Key)
	}
	if s.Self.Name != s.Settings.Officer {
		return Refuse(CodeKey, correctSettings, "the key in %s belongs to %s, the settings say %s",
			s.Settings.Key, s.Self.Name, s.Settings.Officer)
	}
	return nil
}

// Update gets newer documents from the group, and verifies each before it is used or stored: a
// group cannot make a directory. Requests go to the nodes of the newest own directory from then on.
func (s *Session) Update(ctx context.Context) error {
	req := &desk.DocumentsRequest{Convention: s.Documents.Convention().Version}
	for _, p := range s.Documents.Parties() {
		req.Have = append(req.Have, desk.Directory{Party: p, Number: s.Documents.Newest(p)})
	}
	err := s.streamDocuments(ctx, req, func(raw []byte) error {
		if err := s.Documents.Add(raw); err != nil {
			return fmt.Errorf("a document from the group does not fit the local ones: %w", err)
		}
		return s.store(raw)
	})
	s.Client.Use(s.nodes())
	return err
}

// nodes returns the nodes of the own group by the newest own directory.
func (s *Session) nodes() (list []desk.Node) {
	own := s.Directory()
	for i := range own.Nodes {
		n := &own.Nodes[i]
		list = append(list, desk.Node{Name: n.Name, Addr: s.Settings.addressOf(n), Key: n.Key})
	}
	return list
}

func (s *Session) streamDocuments(ctx context.Context, req *desk.DocumentsRequest, take func(raw []byte) error) error {
	return s.Client.Stream(ctx, &desk.Request{Documents: req}, func(r *desk.Reply) error {
		if r.Documents == nil {
			return fmt.Errorf("%w: no documents", desk.ErrAnswer)
		}
		for _, raw := range r.Documents.Raw {
			if err := take(raw); err != nil {
				return err
			}
		}
		return nil
	})
}

// store writes a verified document to the directory of documents.
func (s *Session) store(raw []byte) error {
	_, err := ceremony.StoreDocument(s.Settings.Documents, raw)
	return err
}

// Published returns the documents that the group holds. The group forgets its oldest directories.
func (s *Session) Published(ctx context.Context) (list [][]byte, err error) {
	err = s.streamDocuments(ctx, &desk.DocumentsRequest{}, func(raw []byte) error {
		if len(list) == ceremony.MaxDocumentFiles {
			return fmt.Errorf("%w: too many documents", desk.ErrAnswer)
		}
		list = append(list, raw)
		return nil
	})
	return list, err
}

// Party returns the own party.
func (s *Session) Party() hotline.Party { return hotline.Party(s.Settings.Party) }

// Directory returns the newest own directory, or nil.
func (s *Session) Directory() *hotline.SignedDirectory { return s.Documents.Directory(s.Party()) }

// Time returns this machine's clock in the unit of the protocol.
func (s *Session) Time() hotline.Time { return hotline.Time(s.Now().UnixMilli()) }

// Convention returns the version of the convention in force now.
func (s *Session) Convention() *hotline.SignedConvention { return s.Documents.ConventionAt(s.Time()) }

// Verify checks the signatures of a statement, and of the assessment that an automatic alert
// carries, with the keys of the documents.
func (s *Session) Verify(st *hotline.Statement) error {
	err := st.Verify(func(id keys.ID) (keys.Public, bool) {
		key, _ := s.signer(st.Header.From, id)
		return key, !key.IsZero()
	})
	if in := st.Carried(); err == nil && in != nil {
		return s.Verify(in)
	}
	return err
}

// signer finds a key in the directories of a party, the newest first. officer is nil for the
// service key of the group.
func (s *Session) signer(from hotline.Party, id keys.ID) (key keys.Public, officer *hotline.Officer) {
	for _, d := range slices.Backward(s.Documents.Of(from)) {
		if d.Service.ID() == id {
			return d.Service, nil
		}
		if o := d.Officer(id); o != nil {
			return o.Key, o
		}
	}
	return keys.Public{}, nil
}

// AuthorName returns the role name of the first officer who signed a statement, or the party's code
// for the group itself.
func (s *Session) AuthorName(st *hotline.Statement) string {
	if _, o := s.signer(st.Header.From, st.Header.Authors[0]); o != nil {
		return o.Name
	}
	return string(st.Header.From)
}

// Author returns the name of a key's owner.
func (s *Session) Author(b *codebook.Book, from hotline.Party, id keys.ID) string {
	switch key, officer := s.signer(from, id); {
	case officer != nil:
		return b.Isolate(officer.Name)
	case !key.IsZero():
		return b.Say("group", "party", string(from))
	}
	return b.Say("key", "key", id.String()[:16])
}
