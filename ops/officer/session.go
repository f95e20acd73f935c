package officer

import (
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/archive"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/unlock"
	"example.org/hotline/ops/party/ceremony"
)

// missingDirectory is the hint for a machine that lacks our party's directory.
const missingDirectory = "put the newest one there: hotline documents lists it on the machine of a colleague"

// Session holds an officer's unlocked key, the verified documents and the connection to our group.
// Its parts do the work; see the package comment. Verifying needs only Documents.
type Session struct {
	Settings  *home.Settings
	Documents *ceremony.Documents // verified conventions and directories
	// Key signs TLS handshakes and statements. If it is an io.Closer, Close closes it.
	Key    keys.Signer
	Self   *hotline.Officer // entry of the officer in our newest directory
	Client *desk.Client
	Now    func() time.Time
	// Warn receives non-fatal problems; nil ignores them.
	Warn func(error)
	// Record returns the duties that a party owed us in a period, according to our log. If it is
	// nil, questions carry no record of duties.
	Record func(ctx context.Context, of hotline.Party, from, until hotline.Time) (*hotline.Record, error)

	openedWith uint64 // the number of our directory that Open used
	register   *query.Register
}

// Options configure Open. Each may be left out.
type Options struct {
	Home string // directory of the settings; "" for the current one
	// Passphrase is the source of the key's passphrase (see keys.Passphrase); "" means the source
	// in the settings.
	Passphrase string
	Ask        func(label string) ([]byte, error) // asks the officer for a passphrase
	// Keep starts a process that calls HoldKey with a typed passphrase, and returns once the
	// process holds the key. nil means every session asks.
	Keep func(passphrase []byte) error
	Now  func() time.Time // the clock; nil means time.Now
	Warn func(error)      // receives non-fatal problems; nil ignores them
	// Later makes Open return without connecting; the first request connects. Newer documents must
	// then be fetched with [Session.Renewed].
	Later bool
	// Known skips the verification of documents that an earlier session has verified; see
	// ceremony.LoadKnown.
	Known bool
	// Brought holds documents that are not stored yet. If no node of the stored directory answers,
	// Open tries the nodes of the newest directory of ours among them.
	Brought [][]byte
	// Dialer connects to the group. The settings replace its Proxy.
	Dialer desk.Dialer
	// Needs are asked for together with the documents, if the context belongs to a [desk.Act].
	Needs query.Needs
}

// knownFile is the name of the list of verified documents in an officer's home directory.
const knownFile = "documents.known"

// Open reads the settings in o.Home, verifies the documents, opens the key and connects to a node.
// Close ends the session.
func Open(ctx context.Context, o Options) (*Session, error) {
	o.setDefaults()
	s := &Session{Now: o.Now, Warn: o.Warn, register: query.NewRegister()}
	var err error
	if s.Settings, err = home.LoadSettings(o.Home); err != nil {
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
	s.reportNonFatalError(s.Documents.Fault())
	own := s.Directory()
	if own == nil {
		return nil, fault.Refuse(hotline.CodeNeed, missingDirectory, "%s holds no directory of %s",
			s.Settings.Documents, s.Party())
	}
	dialer := o.Dialer
	if dialer.Proxy, err = s.Settings.Proxy.Open(); err != nil {
		return nil, fault.Refuse(fault.CodeFile, home.CorrectSettings, "%s: %v", filepath.Join(o.Home, home.SettingsFile), err)
	}
	if s.Key, err = unlock.Key(s.Settings, unlock.Prompts{Passphrase: o.Passphrase, Ask: o.Ask, Keep: o.Keep, Warn: o.Warn}); err != nil {
		return nil, err
	}
	connect := dialer.Connect
	if o.Later {
		connect = func(_ context.Context, key keys.Signer, nodes []desk.Node) (*desk.Client, error) {
			return dialer.NewClient(key, nodes)
		}
	}
	if !own.KeepsLog() {
		s.Client, err = s.openArchive(&o)
	} else if s.Client, err = connect(ctx, s.Key, s.nodesOf(own)); err != nil {
		for _, raw := range o.Brought {
			_ = s.Documents.Add(raw) // in memory only; Publish reports an invalid one
		}
		if others := s.nodesSince(s.readAccepted().Directory); !slices.Equal(others, s.nodesOf(own)) {
			s.Client, err = connect(ctx, s.Key, others)
		}
	}
	if err != nil {
		defer s.Close()
		return nil, s.explainKeyRefusal(err)
	}
	// Nodes send a reporter nothing, not even documents, so it uses the local ones.
	if err = s.Identify(); err != nil || !o.Later && !s.Self.Has(hotline.Reporter) {
		checking, reads := desk.BeginAct(ctx)
		defer reads.End()
		if err == nil {
			s.Reader().Expect(ctx, o.Needs)
			s.Log().ExpectKept(checking)
		}
		before := s.newestDocuments()
		if err = errors.Join(s.Update(ctx), s.Identify()); len(o.Brought) == 0 {
			s.reportNonFatalError(s.describeUnaccepted(before))
		}
		if err == nil {
			s.checkKept(checking, o.Needs)
			s.Log().RepeatSuspensions(ctx)
		}
	}
	if err != nil {
		defer s.Close()
		return nil, s.explainKeyRefusal(err)
	}
	s.openedWith = s.Directory().Number
	return s, nil
}

// Party returns our party.
func (s *Session) Party() hotline.Party { return s.Profile().Party() }

// Directory returns our newest directory, or nil.
func (s *Session) Directory() *hotline.SignedDirectory { return s.Profile().Directory() }

// Time returns this machine's clock in the protocol's unit.
func (s *Session) Time() hotline.Time { return s.Profile().Time() }

// Convention returns the version of the convention now in force.
func (s *Session) Convention() *hotline.SignedConvention { return s.Profile().Convention() }

func (s *Session) reportNonFatalError(err error) {
	// Whoever has stopped the work, as by leaving a page, needs no word about that.
	if err != nil && s.Warn != nil && !errors.Is(err, context.Canceled) {
		s.Warn(err)
	}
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
func Load(homeDir string) (*home.Settings, *ceremony.Documents, error) {
	settings, err := home.LoadSettings(homeDir)
	if err != nil {
		return nil, nil, err
	}
	documents, err := ceremony.OpenDocuments(settings.Documents, settings.Pin)
	return settings, documents, err
}

// Local returns a session without key and network. It can verify, render, and offer the answers
// that the documents on this machine allow.
func Local(home string, now func() time.Time) (*Session, error) {
	o := Options{Now: now}
	o.setDefaults()
	s := &Session{Now: o.Now}
	var err error
	if s.Settings, s.Documents, err = Load(home); err != nil {
		return nil, fault.ExplainFile(err)
	}
	if own := s.Directory(); own != nil {
		s.Self = own.ActingOfficer(own.OfficerByName(s.Settings.Officer), s.Time())
	}
	if s.Self == nil {
		return nil, fault.Refuse(hotline.CodeNeed, missingDirectory, "%s holds no directory that lists %s",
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
		_ = key.Close() // the key has nothing to flush, so Close cannot lose data
	}
}

// Identify looks up the session's signing key in our party's directory, and sets Self to the
// officer who holds it.
func (s *Session) Identify() error {
	own := s.Directory()
	s.Self = own.ActingOfficer(own.Officer(s.Key.Public().ID()), s.Time())
	if s.Self == nil {
		return fault.Refuse(hotline.CodeUnknownKey, fault.GroupHints[hotline.CodeUnknownKey],
			"directory %d of %s does not hold the key in %s",
			own.Number, own.Party, s.Settings.Key)
	}
	if s.Self.Name != s.Settings.Officer {
		return fault.Refuse(fault.CodeKey, home.CorrectSettings, "the key in %s belongs to %s, the settings say %s",
			s.Settings.Key, s.Self.Name, s.Settings.Officer)
	}
	return nil
}

// storeDocument writes a verified document to the directory of documents.
func (s *Session) storeDocument(raw []byte) error {
	_, err := ceremony.StoreDocument(s.Settings.Documents, raw)
	return err
}

// openArchive returns a client that answers from the files of this machine.
func (s *Session) openArchive(o *Options) (*desk.Client, error) {
	settings := s.Settings
	if settings.Sealing == "" {
		return nil, fault.Refuse(fault.CodeKey, home.CorrectSettings,
			"%s keeps no log, and sealing is missing in the settings: the path of the party's sealing key", s.Party())
	}
	pass, err := keys.Passphrase(settings.SealingPassphrase, o.Ask)
	if err != nil {
		return nil, err
	}
	defer clear(pass)
	c := archive.Config{Dir: settings.Archive, Party: s.Party(), Now: s.Time, Refuse: fault.Refuse,
		Rotated: ceremony.OpenKeyring(filepath.Join(filepath.Dir(settings.Sealing), ceremony.KeyringDir), pass)}
	if c.Sealing, err = keys.LoadSealing(settings.Sealing, keys.PurposeSealing, pass); err != nil {
		return nil, err
	}
	docs, err := ceremony.OpenDocuments(settings.Documents, settings.Pin)
	if err != nil {
		return nil, err
	}
	a, err := archive.Open(c, docs)
	if err != nil {
		return nil, err
	}
	if err := s.Identify(); err != nil {
		return nil, err
	}
	return desk.Local(desk.Officer{Name: s.Self.Name, Roles: s.Self.Roles, Key: s.Self.Key.ID()}, a), nil
}

// setDefaults fills in the options that have no usable zero value.
func (o *Options) setDefaults() {
	o.Home = cmp.Or(o.Home, ".")
	if o.Now == nil {
		o.Now = time.Now
	}
}
