package web

import (
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/console/internal/session"
)

// Site is what all requests to a console share.
type Site struct {
	Now      func() time.Time
	Warn     func(error) // receives non-fatal errors
	Sessions session.Set
	Closed   []ClosedConvention
	Lock     *auth.IdleLock
	Unsent   *session.UnsentForms
	Kept     session.TypedTexts                          // what was searched for; see kept.go
	Mobile   map[string]*mobile.Site                     // by the name of each convention that has one
	Books    map[codebook.Language]func() *codebook.Book // with our names for the states
	HasCoach bool                                        // see console.Options.Coach

	templates sync.Map // for each language, a function that returns the parsed templates
}

// ClosedConvention is a convention of the officer that this console has not opened.
type ClosedConvention struct{ Name, Error string }

// NewClosedConventions takes the errors of the conventions that stayed closed.
func NewClosedConventions(failed []error) (list []ClosedConvention) {
	for _, err := range failed {
		x := ClosedConvention{Error: err.Error()}
		if named, ok := errors.AsType[*officer.Closed](err); ok {
			x.Name = named.Name
		}
		list = append(list, x)
	}
	return list
}

// ClosedNames returns the names of the conventions that stayed closed.
func (s *Site) ClosedNames() (names []string) {
	for _, x := range s.Closed {
		names = append(names, x.Name)
	}
	return names
}

// HasSeveralConventions reports whether the officer has more than one convention, open or not.
func (s *Site) HasSeveralConventions() bool { return len(s.Sessions)+len(s.Closed) > 1 }

// IsPractice reports whether nothing that this console shows is real. One real convention among
// several, open or not, makes it a real desk.
func (s *Site) IsPractice() bool {
	isReal := func(i *session.Session) bool { return !i.Settings.IsPractice }
	return s.Closed == nil && !slices.ContainsFunc(s.Sessions.Current(), isReal)
}

// GroupTime returns the current time by the clock of our groups, which sets the deadlines. This
// machine's clock may be wrong.
func (s *Site) GroupTime() hotline.Time { return hotline.TimeOf(s.Now()) + s.drift() }

// drift returns how far this machine's clock is behind, or 0 if it is right. One group suffices to
// measure that, because the groups of all conventions agree on the time.
func (s *Site) drift() hotline.Time {
	for _, i := range s.Sessions.Current() {
		if drift := i.CurrentStatus().Drift; drift != 0 {
			return drift
		}
	}
	return 0
}

// Book returns the texts of a language.
func (s *Site) Book(l codebook.Language) *codebook.Book { return s.Books[l]() }
