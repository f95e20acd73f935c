package console

import (
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/console/internal/write"
)

// Options configure a console.
type Options struct {
	Home     string             // the officer's directory, where the entry file is written
	Sessions []*officer.Session // one session per convention; the caller closes them
	// conventions that officer.OpenAll failed to open; every page lists them
	Closed   []error
	Language codebook.Language // default language, until the reader chooses another
	Port     int               // loopback port to listen on; 0 picks a free one
	Lock     time.Duration     // idle time after which a change needs the passphrase again
	Now      func() time.Time
	Warn     func(error) // receives non-fatal errors
	// Ring, if set, rings the terminal's bell while something waits and no window can ring. line
	// says why; it is empty for a repetition.
	Ring func(line string)
	// ByAddress serves the console at 127.0.0.1 behind a password, for browsers that open neither
	// names below localhost nor the entry file. See [Console.Login].
	ByAddress bool
	// Coach, if set, guides the officer of a desk for practice. It gets the requests below
	// /practice/, where every page loads coach.js and coach.css. The script owns the element
	// #coach.
	Coach http.Handler
}

// Console serves the desk of one officer.
type Console struct {
	Options
	site        *web.Site
	signing     *write.Signing
	listeners   []net.Listener // one port on each loopback address
	auth        *auth.Authenticator
	subscribers session.Subscribers
	bell        terminalBell
	typed       session.TypedTexts
	// forgotten counts how often a state was replaced. A window that sees it change drops its page.
	forgotten atomic.Uint64
}

// openBooks reads the names of the states when a language is first used.
func (o *Options) openBooks() map[codebook.Language]func() *codebook.Book {
	books := map[codebook.Language]func() *codebook.Book{}
	for _, l := range codebook.Languages {
		books[l] = sync.OnceValue(func() *codebook.Book {
			b, err := o.namedBook(l)
			if err != nil && o.Warn != nil {
				o.Warn(err)
			}
			return b
		})
	}
	return books
}

// namedBook returns the texts with the names in the home. If that has none, as the parent of
// several folders, it takes those of the first convention that has some.
func (o *Options) namedBook(l codebook.Language) (*codebook.Book, error) {
	b, err := card.NamedBook(o.Home, l)
	for _, s := range o.Sessions {
		if err == nil && b == codebook.Open(l) {
			b, err = card.NamedBook(s.Settings.Home, l)
		}
	}
	return b, err
}

// Entry returns the path of the file that leads a browser into the console, or "" with
// ByAddress.
func (c *Console) Entry() string { return c.auth.Path }

// Login returns the address, the user name and the password of a console that was opened with
// ByAddress. Show them only to the officer.
func (c *Console) Login() (address, user, password string) {
	return "http://" + c.auth.Host + "/", auth.LoginUser, c.auth.Password
}

// terminalBell rings in the console's terminal while no browser window can ring.
type terminalBell struct {
	heard atomic.Int64 // when a window with sound last reported, in Unix milliseconds

	// Only ringIfNoBrowserListens uses the fields below.
	rang time.Time
	said string // the last line printed
}

// codebookFor returns the codebook of the reader's chosen language, or of the default one.
func (c *Console) codebookFor(r *http.Request) *codebook.Book {
	if cookie, err := r.Cookie(web.LanguageCookie); err == nil {
		if l, ok := codebook.ParseLanguage(cookie.Value); ok {
			return c.site.Book(l)
		}
	}
	return c.site.Book(c.Language)
}

// warn reports an error that does not stop the console.
func (c *Console) warn(err error) {
	if c.Warn != nil {
		c.Warn(err)
	}
}
