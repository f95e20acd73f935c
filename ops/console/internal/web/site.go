package web

import (
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/console/internal/auth"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/unsent"
)

// Site is what all requests to a console share.
type Site struct {
	Now      func() time.Time
	Warn     func(error) // receives non-fatal errors
	Sessions session.Set
	Lock     *auth.IdleLock
	Unsent   *unsent.Store
	Kept     unsent.Texts                                // what was searched for; see kept.go
	Mobile   map[string]*mobile.Site                     // by the name of each convention that has one
	Books    map[codebook.Language]func() *codebook.Book // with our names for the states
}

// Book returns the texts of a language.
func (s *Site) Book(l codebook.Language) *codebook.Book { return s.Books[l]() }
