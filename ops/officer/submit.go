package officer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/ceremony"
)

// Sent is the outcome of a signed statement: a place in the log, or a draft that waits for another
// officer.
type Sent struct {
	Statement *hotline.Statement
	Place     *desk.SubmitView  // nil: a draft
	WaitsFor  *hotline.Officer  // of a draft
	Kept      bool              // on this machine, by an officer of a party without a log
	Files     []WrittenEnvelope // of a kept statement: give each to its addressee
	Further   []*Sent           // the same for further addressees
}

// Send submits a statement that all its authors have signed, or leaves a draft for the next author.
// hit is the key of the sensor hit that the statement is about, or "": the hit leaves triage.
func (s *Session) Send(ctx context.Context, raw []byte, hit string) (*Sent, error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	if hit != "" && st.Header.Kind != hotline.KindDetection {
		// a submission takes a hit out for a detection alone (SPEC §12 rule 11)
		sent, err := s.Send(ctx, raw, "")
		if err == nil && st.Complete() {
			// a draft may never be released: until then the hit waits in triage
			s.settleHit(ctx, hit)
		}
		return sent, err
	}
	if !st.Complete() {
		_, err := s.submit(ctx, st, "")
		return &Sent{Statement: st, WaitsFor: s.Directory().Officer(st.Header.Authors[st.Signed])}, err
	}
	sent := &Sent{Statement: st}
	if sent.Place, err = s.submit(ctx, st, hit); err == nil && s.Offline() {
		sent.Kept = true
		sent.Files, err = s.writeOut(ctx, st)
	}
	return sent, err
}

// openDir holds, below the home directory, the submissions without a known outcome.
const openDir = "unsettled"

// submit stores the submission on this machine until the group has told the outcome. A second try
// then has the same id.
func (s *Session) submit(ctx context.Context, st *hotline.Statement, hit string) (*desk.SubmitView, error) {
	req := &desk.SubmitRequest{Statement: st.Raw, Adopts: hit}
	path, err := s.note(st, req)
	if errors.Is(err, fs.ErrExist) {
		return s.resubmit(ctx, path)
	}
	if err != nil {
		return nil, err
	}
	return s.settle(ctx, path, req, false)
}

// note stores a submission on this machine and returns the path of its file.
func (s *Session) note(st *hotline.Statement, req *desk.SubmitRequest) (path string, err error) {
	dir := filepath.Join(s.Settings.Home, openDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	path = filepath.Join(dir, st.ID.String())
	return path, keys.Write(path, hotline.MustMarshal(req))
}

func (s *Session) resubmit(ctx context.Context, path string) (*desk.SubmitView, error) {
	req, err := readSubmission(path)
	if err != nil {
		return nil, err
	}
	return s.settle(ctx, path, req, true)
}

// readSubmission returns a submission that note has stored.
func readSubmission(path string) (*desk.SubmitRequest, error) {
	b, err := ceremony.ReadFile(path, hotline.MaxDeskMessage)
	if err != nil {
		return nil, err
	}
	req := new(desk.SubmitRequest)
	return req, hotline.Unmarshal(b, req, hotline.MaxDeskMessage)
}

// hand gives a statement to the group: for the log, or as a draft for the next author. A draft has
// no place, so its view has the id alone.
func (s *Session) hand(ctx context.Context, req *desk.SubmitRequest) (*desk.SubmitView, error) {
	if st, err := hotline.Parse(req.Statement); err == nil && !st.Complete() {
		_, err := s.Client.Do(ctx, &desk.Request{Draft: &desk.DraftRequest{Statement: req.Statement}})
		return &desk.SubmitView{ID: st.ID}, err
	}
	r, err := s.Client.Do(ctx, &desk.Request{Submit: req})
	if err != nil {
		return nil, err
	}
	if r.Submit == nil {
		return nil, hotline.Refuse(hotline.CodeUnknown, "the node answers without the place of the statement")
	}
	return r.Submit, nil
}

// settle submits the request that stands at path, and removes the file once the outcome is known. A
// request that was sent before may stand in the ledger: then only an answer of the ledger is an
// outcome, not a busy or unreachable node.
func (s *Session) settle(ctx context.Context, path string, req *desk.SubmitRequest,
	before bool) (*desk.SubmitView, error) {
	place, err := s.hand(ctx, req)
	if err != nil && before && !desk.Decided(err) && hotline.CodeOf(err) != hotline.CodeUnknown {
		err = hotline.Refuse(hotline.CodeUnknown, "%s", OneLine(err.Error()))
	}
	if hotline.CodeOf(err) == hotline.CodeUnknown {
		return nil, err
	}
	if left := os.Remove(path); left != nil {
		s.warn(fmt.Errorf("%w; remove the file by hand", left))
	}
	if err != nil {
		return nil, err
	}
	return place, nil
}

// Retry submits again each statement without a known outcome. It returns the places that are known
// now, and the number of statements tried.
func (s *Session) Retry(ctx context.Context) (places []*desk.SubmitView, tried int, err error) {
	dir := filepath.Join(s.Settings.Home, openDir)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, 0, err
	}
	var failed error
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") { // half a file, of a process that ended while writing
			continue
		}
		tried++
		switch v, err := s.resubmit(ctx, filepath.Join(dir, e.Name())); {
		case err == nil:
			places = append(places, v)
		case hotline.CodeOf(err) == hotline.CodeUnknown:
			// stands first: the first failure decides the exit code
			failed = errors.Join(fmt.Errorf("%s: %w", e.Name(), err), failed)
		default:
			failed = errors.Join(failed, fmt.Errorf("%s: %w", e.Name(), err))
		}
	}
	return places, tried, failed
}

// Draft is a statement that waits for another signature.
type Draft struct {
	Statement *hotline.Statement
	Since     hotline.Time
	Body      hotline.Body // nil: the group did not show it
	Further   []*Draft     // the same for further addressees
}

// Next returns the key that must sign next.
func (d *Draft) Next() keys.ID { return d.Statement.Header.Authors[d.Statement.Signed] }

// Expired reports whether a draft is too old at t to be released: its log refuses the statement.
func (d *Draft) Expired(t hotline.Time) bool {
	return d.Statement.Header.Issued < t-hotline.Time(hotline.SubmitWindow.Milliseconds())
}

// BadDraft is the error of a draft that does not verify on this machine: no officer can release it
// here. The other drafts wait beside it.
type BadDraft struct {
	ID hotline.ID
	*Failure
}

func (d *BadDraft) Unwrap() error { return d.Failure }

// Drafts returns the drafts that wait for a signature and can still be released.
func (s *Session) Drafts(ctx context.Context) ([]Draft, error) {
	list, _, err := s.StoredDrafts(ctx)
	return slices.DeleteFunc(list, func(d Draft) bool { return d.Expired(s.Time()) }), err
}

// StoredDrafts returns the drafts that the group holds, expired ones too. Their signatures are
// verified, and each body is the one that its header commits to. The drafts that fail these checks
// are in bad.
func (s *Session) StoredDrafts(ctx context.Context) (list []Draft, bad []*BadDraft, err error) {
	err = s.Client.Stream(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}}, func(r *desk.Reply) error {
		if r.Draft == nil || len(list)+len(bad) >= hotline.MaxDrafts {
			return fmt.Errorf("%w: no draft", desk.ErrAnswer)
		}
		if d, err := s.openDraft(r.Draft); err != nil {
			bad = append(bad, &BadDraft{r.Draft.ID, distrust(r.Draft.ID, err)})
		} else {
			list = append(list, *d)
		}
		return nil
	})
	return list, bad, err
}

// openDraft verifies a draft and opens its body.
func (s *Session) openDraft(v *desk.DraftView) (*Draft, error) {
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, err
	}
	if err := s.Verify(st); err != nil {
		return nil, err
	}
	body, err := OpenBody(st, v.Body, v.Blind)
	return &Draft{Statement: st, Since: v.Since, Body: body}, err
}

// distrust returns the failure of a draft that does not verify.
func distrust(id hotline.ID, cause error) *Failure {
	code := hotline.CodeOf(cause)
	return Explain(Say(code, "tell a technician; hotline withdraw "+id.Short()+" removes it",
		"bad-draft", "id", id.Short(), "cause", codebook.Key("refusal."+string(code))))
}

// findDraft finds a waiting draft by the beginning of its id, and returns the draft with its
// further parts. The refusal of a draft that was released has the code duplicate. The error of a
// draft that does not verify is a BadDraft.
func (s *Session) findDraft(ctx context.Context, id string) (*Draft, error) {
	list, bad, err := s.StoredDrafts(ctx)
	if err != nil {
		return nil, err
	}
	d, err := only(list, id, "hotline release lists the drafts that wait",
		func(d *Draft) string { return d.Statement.ID.String() })
	if isMissing(err) {
		if i := slices.IndexFunc(bad, func(d *BadDraft) bool { return strings.HasPrefix(d.ID.String(), id) }); i >= 0 {
			err = bad[i]
		} else if _, st, unsent := s.Find(ctx, id); unsent == nil {
			err = Say(hotline.CodeDuplicate, "hotline retract "+st.ID.Short()+" takes it back",
				"sent-already", "id", st.ID.Short())
		}
	}
	if err != nil {
		return nil, err
	}
	d.gather(list)
	return d, nil
}

// Withdraw takes a draft with its further parts out of the group, and returns its id. Both officers
// of the draft may do so.
func (s *Session) Withdraw(ctx context.Context, id string) (first hotline.ID, err error) {
	d, err := s.findDraft(ctx, id)
	var bad *BadDraft
	if errors.As(err, &bad) {
		d, err = &Draft{Statement: &hotline.Statement{ID: bad.ID}}, nil
	}
	if err != nil {
		return first, err
	}
	for _, part := range append([]*Draft{d}, d.Further...) {
		if _, err := s.Client.Do(ctx,
			&desk.Request{Withdraw: &desk.WithdrawRequest{ID: part.Statement.ID}}); err != nil {
			return first, err
		}
	}
	return d.Statement.ID, nil
}

// Draft finds a draft by the beginning of its id, and checks that this officer can release it.
func (s *Session) Draft(ctx context.Context, id string) (*Draft, error) {
	d, err := s.findDraft(ctx, id)
	if err != nil {
		return nil, err
	}
	if next := d.Next(); next != s.Self.Key.ID() {
		return nil, Say(hotline.CodeMissingAuthor, "ask that officer to run hotline release", "draft-of",
			"officer", s.Author(codebook.Open(codebook.English), s.Party(), next))
	}
	if d.Expired(s.Time()) {
		return nil, Say(hotline.CodeStale, "hotline withdraw "+d.Statement.ID.Short()+" removes it; then draft it anew",
			"old-draft", "id", d.Statement.ID.Short())
	}
	if d.Body == nil {
		return nil, Say(hotline.CodeUnreadable, "ask an officer whose role reads bodies to run hotline release",
			"unread-draft", "id", d.Statement.ID.Short())
	}
	return d, nil
}

// Release adds this officer's signature to a draft and sends the statement, with all its parts. It
// refuses a draft that was withdrawn while this officer read it. The same release again, after a
// lost answer, returns the place of the statement.
func (s *Session) Release(ctx context.Context, d *Draft) (*Sent, error) {
	if _, err := s.findDraft(ctx, d.Statement.ID.String()); err != nil &&
		Explain(err).Code != string(hotline.CodeDuplicate) {
		return nil, err
	}
	signed, err := s.CountersignAll(d)
	if err != nil {
		return nil, err
	}
	sent, err := s.SendAll(ctx, signed, "")
	if err == nil && d.Statement.Header.Kind == hotline.KindInquiry && s.MayTriage() {
		s.settleAsked(ctx, d)
	}
	return sent, err
}

// cosigner finds the officer who signs after this one, by name. It returns nil for no name.
func (s *Session) cosigner(name string) (*hotline.Officer, error) {
	if name == "" {
		return nil, nil
	}
	own := s.Directory()
	switch o := own.OfficerByName(name); {
	case o == nil:
		return nil, Say(hotline.CodeUnknownKey, "hotline documents lists the names", "no-officer",
			"number", own.Number, "party", own.Party, "officer", name)
	case o.Name == s.Self.Name:
		return nil, Say(hotline.CodeSameOfficer, secondOfficer, "signs-already", "officer", name)
	default:
		return o, nil
	}
}
