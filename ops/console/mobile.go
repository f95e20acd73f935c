package console

import (
	"context"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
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
	p := i.CurrentStatus()
	return mobile.State{Session: i.Session, Status: p.Status, Agenda: p.Agenda, Drift: p.Drift, Lost: p.Lost,
		Refused: i.Refused.Load()}
}

func (d mobileDesk) Formatter(l codebook.Language) *view.Formatter {
	return (&web.Request{Book: d.console.site.Book(l)}).Formatter()
}

func (d mobileDesk) LayOut(b *codebook.Book, st *hotline.Statement, body hotline.Body) mobile.Reading {
	i, r := d.current.Load(), &web.Request{Book: b, Site: d.console.site}
	x := r.NewStatementLayout(b, &st.Header, body, web.NewCardFields(b).AddStatement(i.Documents, st, body).Rows, i.Party())
	standing := i.Standing(st.InCase(), st.ID)
	reading := mobile.Reading{Headline: x.Headline, Title: x.Title, Words: x.Words, Language: x.Language, Advice: x.Advice,
		Traffic: x.Traffic, Rows: x.Rows, Protocol: x.Protocol, Meaning: x.Meaning, Retracted: standing.Retracted}
	reading.Corrects = append(standing.Changes(b), x.Notes...)
	return reading
}

func (mobileDesk) Escape(html string, l codebook.Language) string {
	return web.Escape(html, l)
}

func (d mobileDesk) Acted(ctx context.Context, sent ...*view.Sent) {
	i := d.current.Load()
	i.ForgetNotes()
	i.NoteSigning(sent...)
	i.RefreshIfSigned(ctx)
	d.Changed()
}

func (d mobileDesk) Changed() { d.console.subscribers.Notify() }
