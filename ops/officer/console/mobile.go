package console

import (
	"context"
	"net/http"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/console/internal/read"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/console/internal/write"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// mobileDesk gives the mobile desk of a convention what the desk knows and shows.
type mobileDesk struct {
	console *Console
	current *atomic.Pointer[session.Session]
}

// addMobileSites makes a site for each convention whose settings ask for one.
func (c *Console) addMobileSites() error {
	c.site.Mobile = map[string]*mobile.Site{}
	for _, current := range c.site.Sessions {
		site, err := mobile.New(mobileDesk{c, current}, c.warn)
		if err != nil {
			return err
		}
		if site != nil {
			c.site.Mobile[current.Load().Name] = site
		}
	}
	return nil
}

func (d mobileDesk) State() mobile.State {
	i := d.current.Load()
	return mobile.State{Session: i, CachedStatus: i.CurrentStatus(), Refused: i.Refused.Load()}
}

// request stands for a browser at the desk, so that the desk's own code can lay things out.
func (d mobileDesk) request(ctx context.Context, b *codebook.Book) *web.Request {
	return &web.Request{Request: new(http.Request).WithContext(ctx), Book: d.console.site.Book(b.Language()),
		Site: d.console.site, Times: words.ShortTimes}
}

func (d mobileDesk) Board(book *codebook.Book) mobile.Board {
	b := read.MobileBoard(d.request(context.Background(), book), d.current)
	if d.console.Closed != nil { // Nobody knows what waits under a convention that failed to open.
		b.Calm = false
		b.Incomplete = true
	}
	return b
}

func (d mobileDesk) Card(b *codebook.Book, t *board.Task) mobile.Card {
	return read.MobileCard(d.request(context.Background(), b), d.current.Load(), t)
}

func (d mobileDesk) LayOut(b *codebook.Book, st *hotline.Statement, body hotline.Body) mobile.Reading {
	i, r := d.current.Load(), d.request(context.Background(), b)
	rows := web.NewCardFields(r.Book).AddStatement(i.Documents, st, body).Rows
	standing := i.Standing(st.InCase(), st.ID)
	reading := r.NewStatementLayout(r.Book, &st.Header, body, rows, i.Party()).ForTelephone()
	reading.Traffic = web.StrikeWrong(reading.Traffic, standing.Wrong)
	reading.Retracted = standing.Retracted
	reading.Corrects = append(standing.Changes(b), reading.Corrects...)
	return reading
}

func (d mobileDesk) Addresses(b *codebook.Book, listings []indicators.Listing) []mobile.AddressList {
	return read.MobileAddresses(d.request(context.Background(), b), d.current.Load(), listings)
}

func (d mobileDesk) ReviewFlood(b *codebook.Book, t *flood.Table) *mobile.DraftReview {
	return write.MobileFloodReview(d.request(context.Background(), b), d.current.Load(), t)
}

func (d mobileDesk) Review(ctx context.Context, b *codebook.Book, draft *history.Draft) *mobile.DraftReview {
	return write.MobileReview(d.request(ctx, b), d.current.Load(), draft)
}

func (d mobileDesk) Formatter(l codebook.Language) *words.Formatter {
	return d.request(context.Background(), d.console.site.Book(l)).Formatter()
}

func (d mobileDesk) Lockings() uint64 { return d.console.site.Lock.Lockings() }

func (mobileDesk) Escape(html string, l codebook.Language) string {
	return web.Escape(html, l)
}

func (d mobileDesk) Acted(ctx context.Context, sent ...*words.Sent) {
	i := d.current.Load()
	i.ForgetNotes()
	i.NoteSigning(sent...)
	i.RefreshIfSigned(ctx)
	i.RefreshAttacks(ctx)
	d.Changed()
}

func (d mobileDesk) Changed() { d.console.subscribers.Notify() }
