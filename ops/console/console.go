package console

import (
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/officer"
)

// Options configure a console.
type Options struct {
	Home     string             // the officer's directory, where the entry file is written
	Sessions []*officer.Session // one session per convention; the caller closes them
	// conventions that officer.OpenAll failed to open; every page lists them
	Closed   []error
	Language codebook.Language // default language, until the reader chooses another
	Port     int               // loopback port to listen on; 0 picks a free one
	Lock     time.Duration     // idle time after which signing needs the passphrase again
	Now      func() time.Time
	Warn     func(error) // receives non-fatal errors
	// Ring, if set, rings the terminal's bell while something waits and no window can ring. line
	// says why; it is empty for a repetition.
	Ring func(line string)
	// ByAddress serves the console at 127.0.0.1 behind a password, for browsers that open neither
	// names below localhost nor the entry file. See [Console.Login].
	ByAddress bool
}

// Console serves the desk of one officer.
type Console struct {
	Options
	current       []*atomic.Pointer[conventionSession]
	listeners     []net.Listener // one port on each loopback address
	auth          *authenticator
	lock          *idleLock
	confirmations *confirmations
	// warnings that can be signed straight from their form; each change of the form adds one
	previewedWarnings *confirmations
	subscribers       subscribers
	bell              terminalBell
	unsent            *unsentForms
	typed             typedTexts
	mobile            map[string]*mobile.Site                     // by the name of each convention that has one
	kept              typedTexts                                  // what was searched for; see kept.go
	books             map[codebook.Language]func() *codebook.Book // with our names for the states
	// forgotten counts how often a state was replaced. A window that sees it change drops its page.
	forgotten atomic.Uint64
}

// openBooks reads the names of the states when a language is first used.
func (o *Options) openBooks() map[codebook.Language]func() *codebook.Book {
	books := map[codebook.Language]func() *codebook.Book{}
	for _, l := range codebook.Languages {
		books[l] = sync.OnceValue(func() *codebook.Book {
			b, err := card.NamedBook(o.Home, l)
			if err != nil && o.Warn != nil {
				o.Warn(err)
			}
			return b
		})
	}
	return books
}

// book returns the texts of a language.
func (c *Console) book(l codebook.Language) *codebook.Book { return c.books[l]() }

// conventionSessions returns the officer's session for each convention, with its newest documents.
func (c *Console) conventionSessions() []*conventionSession {
	list := make([]*conventionSession, len(c.current))
	for n, i := range c.current {
		list[n] = i.Load()
	}
	return list
}

// Entry returns the path of the file that leads a browser into the console, or "" with
// ByAddress.
func (c *Console) Entry() string { return c.auth.path }

// Login returns the address, the user name and the password of a console that was opened with
// ByAddress. Show them only to the officer.
func (c *Console) Login() (address, user, password string) {
	return "http://" + c.auth.host + "/", loginUser, c.auth.password
}

// isKeyRefused reports whether the group of a convention refuses the officer's key.
func (c *Console) isKeyRefused(conventionName string) bool {
	return slices.ContainsFunc(c.conventionSessions(), func(i *conventionSession) bool {
		return i.Name == conventionName && i.refused.Load()
	})
}

// deleteForm deletes the stored form of a sent statement.
func (c *Console) deleteForm(u *unsentForm) {
	if err := c.unsent.remove(u); err != nil && c.Warn != nil {
		c.Warn(err)
	}
}

// terminalBell rings in the console's terminal while no browser window can ring.
type terminalBell struct {
	heard atomic.Int64 // when a window with sound last reported, in Unix milliseconds

	// Only ringIfNoBrowserListens uses the fields below.
	rang time.Time
	said string // the last line printed
}
