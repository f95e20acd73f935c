package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/docs"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/console/internal/write"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
)

// Open listens on loopback and writes the entry file. The caller must call Run, which ends both.
func Open(o Options) (*Console, error) {
	if len(o.Sessions) == 0 {
		return nil, errors.New("a console needs a session")
	}
	c := &Console{Options: o, signing: write.NewSigning(o.Now)}
	c.site = &web.Site{Now: o.Now, Warn: c.warn, Books: o.openBooks(), Lock: auth.NewIdleLock(o.Lock, o.Now),
		Unsent: session.NewUnsentForms(o.Home), Closed: web.NewClosedConventions(o.Closed),
		HasCoach: o.Coach != nil}
	names := map[string]bool{}
	for _, s := range o.Sessions {
		name := s.Settings.Instrument()
		if names[name] {
			return nil, fault.Refuse(fault.CodeFile, "give each a name of its own: instrument in profile.toml",
				"two instruments have the name %s", name)
		}
		names[name] = true
		c.site.Lock.Follow(name, s.NewLockMark())
		c.site.Lock.UnlockForConvention(name)
		c.site.Sessions = append(c.site.Sessions, session.New(s, c.subscribers.Notify))
	}
	c.site.Unsent.Hidden = c.site.Sessions.IsKeyRefused
	err := c.addMobileSites()
	if err != nil {
		return nil, err
	}
	if c.listeners, err = listenLoopback(listenTCP, o.Port); err != nil {
		return nil, fault.Refuse(fault.CodeFile,
			"choose another --port, or leave it out to get a free one", "%v", err)
	}
	if o.ByAddress {
		c.auth = auth.NewWithPassword(portOf(c.listeners[0]), c.codebookFor)
	} else if c.auth, err = auth.New(o.Home, portOf(c.listeners[0]), c.codebookFor); err != nil {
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
	for _, current := range c.site.Sessions {
		wg.Go(func() { current.Load().Follow(ctx, c.forget) })
		wg.Go(func() { c.keepFormKeyLoop(ctx, current) })
	}
	for _, site := range c.site.Mobile {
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
	return errors.Join(err, c.auth.Close())
}

func (c *Console) handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, show := range c.routes() {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { c.respond(w, r, show) })
	}
	mux.HandleFunc("GET /events", c.streamEvents)
	mux.HandleFunc("POST /listening", c.handleSoundHeartbeat)
	mux.HandleFunc("GET /help/{file...}", docs.ServeHandbook)
	if c.Coach != nil {
		mux.Handle("/practice/", c.Coach)
	}
	mux.HandleFunc("GET /typed", c.typed.HandleList)
	mux.Handle("POST /typed", http.MaxBytesHandler(http.HandlerFunc(c.typed.HandleStore), auth.MaxForm))
	mux.HandleFunc("GET /files/timeline.css", func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "timeline.css", time.Time{}, strings.NewReader(timeline.Style))
	})
	files, err := fs.Sub(web.Files, "files")
	if err != nil {
		panic("console: " + err.Error())
	}
	mux.Handle("GET /files/", http.StripPrefix("/files/", http.FileServerFS(files)))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		c.respond(w, r, func(*web.Request) (*web.Response, error) {
			return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
		})
	})
	return c.auth.RequireSession(mux)
}

// respond runs a view and writes its response, or an error page.
func (c *Console) respond(w http.ResponseWriter, r *http.Request, show web.View) {
	ctx, act := desk.BeginAct(desk.TrackStale(r.Context()))
	defer act.End()
	in := &web.Request{Request: r.WithContext(ctx), Book: c.codebookFor(r), Site: c.site, Act: act,
		Forgotten: c.forgotten.Load()}
	c.fetchAhead(in)
	v, err := guardLock(in, show)
	if err != nil {
		v = web.ErrorView(in, query.DoubtIfStale(in.Context(), err), in.KeptWords())
	}
	if v.Cookie != nil {
		http.SetCookie(w, v.Cookie)
	}
	if v.Location != "" {
		http.Redirect(w, r, v.Location, http.StatusSeeOther)
		return
	}
	if v.Download != nil {
		v.Download(w, r)
		return
	}
	v.About = cmp.Or(c.signing.SubjectOf(in), v.About)
	page, err := in.Render(v)
	if err != nil {
		c.Warn(err)
		c.auth.WriteRefusal(w, r, http.StatusInternalServerError, "broken-view")
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if v.Refused {
		v.Status = http.StatusUnprocessableEntity
	}
	w.WriteHeader(cmp.Or(v.Status, http.StatusOK))
	_, _ = io.WriteString(w, page)
}

// forget drops what the console has kept from a state that was replaced.
func (c *Console) forget(old *session.Session) {
	c.signing.DropAllOf(old)
	c.typed.Clear()
	c.site.Kept.Clear()
	c.forgotten.Add(1)
}

// streamEvents sends a server-sent event for each change, until the browser disconnects or the
// console stops.
func (c *Console) streamEvents(w http.ResponseWriter, r *http.Request) {
	window := c.subscribers.Add()
	if window == nil {
		c.auth.WriteRefusal(w, r, http.StatusTooManyRequests, "windows")
		return
	}
	defer c.subscribers.Remove(window)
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
func (c *Console) keepFormKeyLoop(ctx context.Context, current *atomic.Pointer[session.Session]) {
	first := true
	for ok := true; ok; ok = timing.Sleep(ctx, session.RenewEvery) {
		i := current.Load()
		key, known := fetchFormKey(ctx, i)
		if !known {
			continue // every page tells of a group that does not answer
		}
		var earlier []home.SealingKey
		if first {
			earlier, _ = home.FetchEarlierKeys(ctx, i.Log().HomeKeys(), home.ForForms) // SetKey names the forms that stay closed
		}
		first = false
		if err := c.site.Unsent.SetKey(i.Name, key, earlier...); err != nil {
			c.warn(err)
		}
	}
}

func fetchFormKey(ctx context.Context, i *session.Session) (key session.FormsKey, known bool) {
	if !(&desk.Officer{Roles: i.Self.Roles}).MayRead() {
		return session.FormsKey{None: true}, true
	}
	secret, err := home.FetchKey(ctx, i.Log().HomeKeys(), home.ForForms)
	if err != nil || secret == nil {
		return key, false
	}
	return session.FormsKey{Secret: *secret}, true
}
