package console

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

const (
	maxSheets = 64 // waiting sheets; a new one takes the place of the oldest
	// after which a sheet is too old to sign: its time of issue stands in the statement
	sheetTime = 15 * time.Minute
)

// sheet is a statement that waits for this officer's signature: exactly the content that the
// signature covers.
type sheet struct {
	Key    string // in paths
	Says   string // the act in one sentence
	in     *instrument
	made   time.Time
	hit    *hotline.Hit      // that the statement is about; nil: none
	after  func()            // runs once when the statement is sent; nil: nothing
	fresh  *officer.Unsigned // nil: a draft
	draft  *view.Draft       // of another officer; nil: a statement of this one
	review *officer.Review   // acknowledged in place of one statement; nil: none

	mu    sync.Mutex
	told  bool     // the officer has seen any earlier report of the same event
	tried bool     // the officer has signed once
	raw   [][]byte // the signed statement, once for each part; nil: not yet, or a draft
	sent  *view.Sent
}

// sheets holds the newest sheets, the oldest first.
type sheets struct {
	now  func() time.Time
	mu   sync.Mutex
	list []*sheet
}

func newSheets(now func() time.Time) *sheets { return &sheets{now: now} }

func (l *sheets) add(s *sheet) *sheet {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.Key, s.made = rand.Text(), l.now()
	l.list = append(l.list, s)
	l.list = slices.Clone(l.list[max(0, len(l.list)-maxSheets):])
	return s
}

func (l *sheets) find(key string) (*sheet, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.list {
		if s.Key == key {
			return s, nil
		}
	}
	return nil, officer.Say(hotline.CodeStale, "", "sheet-gone")
}

// confirm prepares a message and goes to the sheet that shows it for a signature. says names the
// act in one sentence. after runs once when the statement is sent; nil: nothing.
func (r *request) confirm(i *instrument, m *officer.Message, says string, after func()) (*response, error) {
	if err := i.Courier().SendFile(r.Context(), m); err != nil {
		return nil, err
	}
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return nil, err
	}
	s := &sheet{in: i, Says: says, fresh: u, after: after, hit: m.Hit}
	return goTo("/sheet/" + r.console.sheets.add(s).Key), nil
}

// confirmDraft goes to the sheet that shows the draft of another officer for this officer's
// signature.
func (r *request) confirmDraft(i *instrument, d *view.Draft, says string) (*response, error) {
	return goTo("/sheet/" + r.console.sheets.add(&sheet{in: i, Says: says, draft: d}).Key), nil
}

// statement returns the content of the sheet. The officer of the console counts as its signer.
func (s *sheet) statement() (*hotline.Statement, hotline.Body) {
	if s.draft != nil {
		st := s.draft.Whole()
		st.Signed++
		return st, s.draft.Body
	}
	return s.fresh.Whole(), s.fresh.Body
}

// sheetView shows exactly what the officer signs.
func sheetView(r *request) (*response, error) {
	s, err := r.console.sheets.find(r.PathValue("sheet"))
	if err != nil {
		return nil, err
	}
	return sheetWith(r, s, nil), nil
}

// signing is the data of the sheet's template.
type signing struct {
	*sheet
	Instrument string
	Letter     *letter
	Answers    string           // first words of the other party's statement that this one answers
	Locked     bool             // the signature needs the passphrase
	Failure    *officer.Failure // of the last try; nil: none
	Readers    []string         // who may come to read the content, and when
	Cautions   []string         // may hold empty texts
}

func sheetWith(r *request, s *sheet, failure *officer.Failure) *response {
	if s.review != nil {
		return reviewWith(r, s, failure)
	}
	st, body := s.statement()
	l := letterOf(st.ID, &st.Header, body,
		newFields(r.Book).AddStatement(s.in.Documents, st, body).AddMeaning(&st.Header, body, nil))
	ctx, h := r.Context(), &st.Header
	v := &response{Name: "sheet", Title: r.say("sign"), Data: &signing{
		sheet: s, Instrument: s.in.Name, Letter: l, Answers: r.answers(s.in, h),
		Locked: r.console.lock.isClosedFor(s.in.Name), Failure: failure, Readers: s.in.Reader().Readers(ctx, r.Book, h),
		Cautions: []string{s.in.Reader().Overtaken(ctx, r.Book, h), s.in.Reader().WiderLabel(ctx, r.Book, h, s.hit),
			s.in.Reader().Voteless(ctx, r.Book, h)},
	}}
	if failure != nil {
		v.Status = 422
	}
	return v
}

// answers returns the first words of another party's statement that a header answers, or "".
func (r *request) answers(i *instrument, h *hotline.Header) string {
	if h.Re == nil {
		return ""
	}
	o := i.opened(r.Context(), *h.Re)
	if o == nil || o.Body == nil || o.Header.From == i.Party() {
		return ""
	}
	return r.format().FirstWords(o.Body)
}

// signSheet signs the content of a sheet, sends it and goes to the receipt. The same sheet again
// sends the same statement.
func signSheet(r *request) (*response, error) {
	s, err := r.console.sheets.find(r.PathValue("sheet"))
	if err != nil {
		return nil, err
	}
	if r.console.lock.isClosedFor(s.in.Name) {
		if err := s.in.CheckPassphrase([]byte(r.PostFormValue("passphrase"))); err != nil {
			return sheetWith(r, s, officer.Explain(err)), nil
		}
	}
	r.console.lock.use(s.in.Name)
	if s.review != nil {
		if err := s.acknowledgeAll(r.Context()); err != nil {
			return sheetWith(r, s, officer.Explain(err)), nil
		}
		return goTo("/board"), nil
	}
	sent, err := s.send(r.Context(), r.console.Now())
	if err != nil {
		return sheetWith(r, s, officer.Explain(err)), nil
	}
	s.in.renewSoon()
	return goTo("/statement/" + s.in.Name + "/" + sent.Statement.ID.String()), nil
}

// send signs at the first call, or at the second one if the first call names an earlier report of
// the same event. Each later call sends the same bytes, which a ledger takes once.
func (s *sheet) send(ctx context.Context, now time.Time) (*view.Sent, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent != nil {
		return s.sent, nil
	}
	if !s.tried && now.Sub(s.made) > sheetTime {
		return nil, officer.Say(hotline.CodeStale, "", "sheet-old", "span", view.Span(sheetTime))
	}
	if st, body := s.statement(); !s.told {
		s.told = true
		if first := s.in.Reader().Reported(ctx, &st.Header, body); first != nil {
			return nil, first
		}
	}
	s.tried = true
	var err error
	if s.draft != nil {
		s.sent, err = s.in.Signer().Release(ctx, s.draft)
		return s.sent, err
	}
	if s.raw == nil {
		if s.raw, err = s.in.Signer().SignAll(s.fresh); err != nil {
			return nil, err
		}
	}
	key := ""
	if s.hit != nil {
		key = s.hit.Key
	}
	if s.sent, err = s.in.Signer().SendAll(ctx, s.raw, key); err == nil && s.after != nil {
		s.after()
	}
	return s.sent, err
}
