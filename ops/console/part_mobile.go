package console

import (
	"context"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// mobileDesk gives the mobile desk of a convention what the desk knows and shows.
type mobileDesk struct {
	console *Console
	current *atomic.Pointer[conventionSession]
}

// addMobileSites makes a site for each convention whose settings ask for one.
func (c *Console) addMobileSites() error {
	c.mobile = map[string]*mobile.Site{}
	for _, current := range c.current {
		site, err := mobile.New(mobileDesk{c, current}, func(err error) {
			if c.Warn != nil {
				c.Warn(err)
			}
		})
		if err != nil {
			return err
		}
		if site != nil {
			c.mobile[current.Load().Name] = site
		}
	}
	return nil
}

func (d mobileDesk) State() mobile.State {
	i := d.current.Load()
	p := i.currentStatus()
	return mobile.State{Session: i.Session, Status: p.Status, Agenda: p.Agenda, Drift: p.Drift, Lost: p.Lost,
		Refused: i.refused.Load()}
}

func (d mobileDesk) Formatter(l codebook.Language) *view.Formatter {
	return (&request{Book: d.console.book(l), console: d.console}).formatter()
}

func (d mobileDesk) LayOut(b *codebook.Book, st *hotline.Statement, body hotline.Body) mobile.Reading {
	i, r := d.current.Load(), &request{Book: b, console: d.console}
	x := r.newStatementLayout(b, &st.Header, body, newCardFields(b).AddStatement(i.Documents, st, body).Rows, i.Party())
	standing := i.standing(st.InCase(), st.ID)
	reading := mobile.Reading{Headline: x.Headline, Title: x.Title, Words: x.Words, Language: x.Language, Advice: x.Advice,
		Traffic: x.Traffic, Rows: x.Rows, Protocol: x.Protocol, Meaning: x.Meaning, Retracted: standing.Retracted}
	if standing.Corrected {
		reading.Corrects = prose.Corrected(b, standing.Wrong)
	}
	return reading
}

func (mobileDesk) Escape(html string, l codebook.Language) string {
	return escapeUnprintable(isolateAddresses(html, l.Direction() == "rtl"))
}

func (d mobileDesk) Acted(ctx context.Context, sent ...*view.Sent) {
	i := d.current.Load()
	i.notesRead.Store(false)
	i.noteSigning(sent...)
	i.refreshIfSigned(ctx)
	i.changed()
}

func (d mobileDesk) Changed() { d.console.subscribers.notify() }

// mobileStatus is the state of a convention's mobile desk, for the templates of parts-mobile.html.
type mobileStatus struct {
	*mobile.Status
	Instrument string
	Failure    *officer.Failure // explains Fault
	format     *view.Formatter
}

// mobileStatuses returns one for each convention that has a mobile desk.
func (r *request) mobileStatuses() (list []mobileStatus) {
	for _, i := range r.console.conventionSessions() {
		if site := r.console.mobile[i.Name]; site != nil {
			s := mobileStatus{Status: site.Status(), Instrument: i.Name, format: r.formatter()}
			if s.Fault != nil {
				s.Failure = officer.Explain(s.Fault)
			}
			list = append(list, s)
		}
	}
	return list
}

// ActName names an act by the button that the officer pressed.
func (s mobileStatus) ActName(a mobile.Act) string { return a.Kind.Label(s.format, a.Peer) }

// CertificateNotice warns that the certificate ends soon.
func (s mobileStatus) CertificateNotice() string {
	return mobile.CertificateNotice(s.format, s.CertificateEnds)
}
