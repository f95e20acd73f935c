// Package console is an officer's desk in a browser on the officer's own machine: alarms, the
// board, cases and the shift. The package shows and asks; package officer decides.
//
// Open makes a Console, and Run serves it until its context ends. Only a browser that came through
// the entry file is let in (door.go). One instrument is the desk of one convention: the officer's
// session there and the newest picture of the group (instrument.go).
//
// # A new view
//
// A view is a function func(*request) (*response, error) in a file of its own, with a template of the
// same name in html. Console.views lists each one with its pattern. The template defines "main";
// base.html puts header, alarm and language around it, and main.html has parts to share: "letter"
// shows a statement, "clock" a time, "left" a countdown, "fields" a list of names and values.
//
//   - request.instrument finds the instrument that the path names, request.say returns a text of
//     the group console in the reader's language.
//   - A returned error becomes a sheet with cause and next move (officer.Explain). goTo sends the
//     browser on after a POST.
//   - A statement is signed in one way only: request.confirm takes an officer.Message and shows the
//     sheet with exactly the content to sign. The sheet's button signs, sends, and goes to
//     /statement/INSTRUMENT/ID, which follows the statement from the draft to the acknowledgement.
//   - After every change in the group, console.js fetches the shown view again and puts its <main>
//     in place, unless the officer has typed into it. A view needs no script for that. Without
//     script the view reloads by itself.
//   - Texts stand in the table console of hotline/codebook/text, in all languages.
//
// newBed (bed_test.go) starts a console over a group in memory, with a browser that has come in:
// TestAlarmToReceipt is an example.
package console

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// Options hold the surroundings of a console.
type Options struct {
	Home     string             // directory of the officer: gets the entry file
	Sessions []*officer.Session // one for each convention; Close of the caller ends them
	Closed   []error            // of officer.OpenAll: each view names these instruments
	Language codebook.Language  // until the reader chooses another
	Port     int                // on loopback; 0: any free one
	Lock     time.Duration      // without use, after which a signature needs the passphrase again
	Now      func() time.Time
	Warn     func(error) // is told of a trouble that stops nothing
}

// Console serves the desk of one officer.
type Console struct {
	Options
	current   []*atomic.Pointer[instrument]
	listeners []net.Listener // one port on each loopback address
	door      *door
	lock      *lock
	sheets    *sheets
	windows   windows
	unsent    *unsentForms
	books     map[codebook.Language]*templates
}

// Open listens on loopback and writes the entry file. The caller must call Run, which ends both.
func Open(o Options) (*Console, error) {
	if len(o.Sessions) == 0 {
		return nil, errors.New("a console needs a session")
	}
	c := &Console{Options: o, lock: newLock(o.Lock, o.Now), sheets: newSheets(o.Now),
		unsent: newUnsentForms(o.Home), books: loadTemplates()}
	names := map[string]bool{}
	for _, s := range o.Sessions {
		name := s.Settings.Instrument()
		if names[name] {
			return nil, officer.Refuse(officer.CodeFile, "give each a name of its own: instrument in profile.toml",
				"two instruments have the name %s", name)
		}
		names[name] = true
		c.lock.use(name)
		c.current = append(c.current, newInstrument(s, c.windows.tell))
	}
	var err error
	if c.listeners, err = listenLoopback(listenTCP, o.Port); err != nil {
		return nil, officer.Refuse(officer.CodeFile,
			"choose another --port, or leave it out to get a free one", "%v", err)
	}
	if c.door, err = newDoor(o.Home, portOf(c.listeners[0]), c.bookOf); err != nil {
		for _, l := range c.listeners {
			err = errors.Join(err, l.Close())
		}
		return nil, err
	}
	return c, nil
}

// instruments returns the desk of each convention with its newest documents.
func (c *Console) instruments() []*instrument {
	list := make([]*instrument, len(c.current))
	for n, i := range c.current {
		list[n] = i.Load()
	}
	return list
}

// Entry returns the path of the file that leads a browser into the console.
func (c *Console) Entry() string { return c.door.path }

// Run follows the groups and serves browsers until ctx ends. It removes the entry file.
func (c *Console) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for _, i := range c.instruments() {
		wg.Go(func() { i.follow(ctx) })
	}
	server := &http.Server{Handler: c.handler(), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10,
		BaseContext:    func(net.Listener) context.Context { return ctx }}
	wg.Go(func() {
		<-ctx.Done()
		_ = server.Close() // ends the streams too
	})
	ended := make(chan error, len(c.listeners))
	for _, l := range c.listeners {
		wg.Go(func() { ended <- server.Serve(l) })
	}
	err := <-ended // a console that has lost one address must not go on with the other
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return errors.Join(err, c.door.close())
}
