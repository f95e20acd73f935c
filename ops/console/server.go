package console

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/internal/handbook"
	"example.org/hotline/ops/officer"
)

// Open listens on loopback and writes the entry file. The caller must call Run, which ends both.
func Open(o Options) (*Console, error) {
	if len(o.Sessions) == 0 {
		return nil, errors.New("a console needs a session")
	}
	c := &Console{Options: o, lock: newIdleLock(o.Lock, o.Now), confirmations: &confirmations{now: o.Now},
		previewedWarnings: &confirmations{now: o.Now}, unsent: newUnsentForms(o.Home), books: o.openBooks()}
	c.unsent.hidden = c.isKeyRefused
	names := map[string]bool{}
	for _, s := range o.Sessions {
		name := s.Settings.Instrument()
		if names[name] {
			return nil, officer.Refuse(officer.CodeFile, "give each a name of its own: instrument in profile.toml",
				"two instruments have the name %s", name)
		}
		names[name] = true
		c.lock.unlockForConvention(name)
		c.current = append(c.current, newConventionSession(s, c.subscribers.notify))
	}
	err := c.addMobileSites()
	if err != nil {
		return nil, err
	}
	if c.listeners, err = listenLoopback(listenTCP, o.Port); err != nil {
		return nil, officer.Refuse(officer.CodeFile,
			"choose another --port, or leave it out to get a free one", "%v", err)
	}
	if o.ByAddress {
		c.auth = newPasswordAuthenticator(portOf(c.listeners[0]), c.codebookFor)
	} else if c.auth, err = newAuthenticator(o.Home, portOf(c.listeners[0]), c.codebookFor); err != nil {
		for _, l := range c.listeners {
			err = errors.Join(err, l.Close())
		}
		return nil, err
	}
	return c, nil
}

// Run follows the groups and serves browsers until ctx ends. It removes the entry file.
func (c *Console) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for _, i := range c.conventionSessions() {
		wg.Go(func() { c.follow(ctx, i) })
		wg.Go(func() { c.keepFormKeyLoop(ctx, i) })
	}
	for _, site := range c.mobile {
		wg.Go(func() { site.Run(ctx) })
	}
	if c.Ring != nil {
		wg.Go(func() { c.bellLoop(ctx) })
	}
	server := &http.Server{Handler: c.handler(), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10,
		BaseContext:    func(net.Listener) context.Context { return ctx }}
	wg.Go(func() {
		<-ctx.Done()
		_ = server.Close() // closing the server also ends the event streams
	})
	ended := make(chan error, len(c.listeners))
	for _, l := range c.listeners {
		wg.Go(func() { ended <- server.Serve(l) })
	}
	err := <-ended // Stop when either listener fails: another program could take over its address.
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return errors.Join(err, c.auth.close())
}

func (c *Console) handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, show := range c.routes() {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { c.respond(w, r, show) })
	}
	mux.HandleFunc("GET /events", c.streamEvents)
	mux.HandleFunc("POST /listening", c.handleSoundHeartbeat)
	mux.HandleFunc("GET /help/{file...}", handbook.Serve)
	mux.HandleFunc("GET /typed", c.typed.handleList)
	mux.HandleFunc("POST /typed", c.typed.handleStore)
	mux.HandleFunc("GET /files/timeline.css", func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "timeline.css", time.Time{}, strings.NewReader(timeline.Style))
	})
	files, err := fs.Sub(embedded, "files")
	if err != nil {
		panic("console: " + err.Error())
	}
	mux.Handle("GET /files/", http.StripPrefix("/files/", http.FileServerFS(files)))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		c.respond(w, r, func(*request) (*response, error) {
			return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
		})
	})
	return c.auth.requireSession(mux)
}

// respond runs a view and writes its response, or an error page.
func (c *Console) respond(w http.ResponseWriter, r *http.Request, show viewFunc) {
	ctx, act := desk.BeginAct(desk.TrackStale(r.Context()))
	defer act.End()
	in := &request{Request: r.WithContext(ctx), Book: c.codebookFor(r), console: c, act: act,
		forgotten: c.forgotten.Load()}
	in.fetchAhead()
	v, err := show(in)
	if err != nil {
		v = errorView(in, officer.DoubtIfStale(in.Context(), err), "")
	}
	if v.cookie != nil {
		http.SetCookie(w, v.cookie)
	}
	if v.location != "" {
		http.Redirect(w, r, v.location, http.StatusSeeOther)
		return
	}
	if v.download != nil {
		v.download(w, r)
		return
	}
	var page strings.Builder
	if err := templatesOf(in.Book)[v.Name].ExecuteTemplate(&page, "base.html", c.newBaseLayout(in, v)); err != nil {
		c.Warn(err)
		c.auth.writeRefusal(w, r, http.StatusInternalServerError, "broken-view")
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if v.Refused {
		v.Status = http.StatusUnprocessableEntity
	}
	w.WriteHeader(cmp.Or(v.Status, http.StatusOK))
	_, _ = io.WriteString(w, escapeUnprintable(isolateAddresses(withoutFormMemory(page.String()), in.Language().Direction() == "rtl")))
}

// follow keeps the state of a convention up to date until ctx ends.
func (c *Console) follow(ctx context.Context, i *conventionSession) {
	for i.refreshLoop(ctx); ctx.Err() == nil; i.refreshLoop(ctx) {
		old := i.current.Load()
		i = &conventionSession{old.Session, newState(old.Name, old.changed, old.current)}
		before := old.currentStatus()
		i.access, i.cached.At, i.cached.Lost = old.access, before.At, before.Lost
		if i.refused.Store(old.access == keyRefused); old.access != keyRefused {
			i.refresh(ctx) // so that no alarm is missing from the first page
		}
		i.current.Store(i)
		c.confirmations.dropAllOf(old.state)
		c.previewedWarnings.dropAllOf(old.state)
		c.typed.clear()
		c.kept.clear()
		c.forgotten.Add(1)
		i.changed()
	}
}

// streamEvents sends a server-sent event for each change, until the browser disconnects or the
// console stops.
func (c *Console) streamEvents(w http.ResponseWriter, r *http.Request) {
	window := c.subscribers.add()
	if window == nil {
		c.auth.writeRefusal(w, r, http.StatusTooManyRequests, "windows")
		return
	}
	defer c.subscribers.remove(window)
	w.Header().Set("Content-Type", "text/event-stream")
	out := http.NewResponseController(w)
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()
	for {
		event := "change"
		select {
		case <-window:
		case <-beat.C:
			event = "beat"
		case <-r.Context().Done():
			return
		}
		if _, err := fmt.Fprintf(w, "event: %s\ndata:\n\n", event); err != nil || out.Flush() != nil {
			return
		}
	}
}

// keepFormKeyLoop follows the key of the forms, which changes with the group's sealing keys.
func (c *Console) keepFormKeyLoop(ctx context.Context, i *conventionSession) {
	for ok := true; ok; ok = sleep.For(ctx, renewEvery) {
		i = i.current.Load()
		key := formKey{none: !(&desk.Officer{Roles: i.Self.Roles}).MayRead()}
		if !key.none {
			r, err := i.Client.Do(ctx, &desk.Request{CacheKey: &desk.CacheKeyRequest{}})
			if err != nil || r.CacheKey == nil {
				continue // every page tells of a group that does not answer
			}
			key.secret = sha256.Sum256(append([]byte("hotline/unsent-forms/1"), r.CacheKey.Key...))
		}
		if err := c.unsent.setKey(i.Name, key); err != nil && c.Warn != nil {
			c.Warn(err)
		}
	}
}
