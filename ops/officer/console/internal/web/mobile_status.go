package web

import (
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// MobileStatus is the state of a convention's mobile desk.
type MobileStatus struct {
	*mobile.Status
	Instrument string
	Officer    string
	Token      string         // see Passphrase
	Failure    *fault.Failure // explains Fault
	format     *words.Formatter
}

// MobileStatuses returns one for each convention that has a mobile desk.
func (r *Request) MobileStatuses() (list []MobileStatus) {
	for _, i := range r.Sessions() {
		if site := r.Site.Mobile[i.Name]; site != nil {
			s := MobileStatus{Status: site.Status(), Instrument: i.Name, Officer: i.Self.Name,
				Token: tokenLabel(i), format: r.Formatter()}
			for _, other := range r.Site.Mobile {
				if site.SharesHost(other) {
					s.Doubts = append(s.Doubts, "mobile.shared-host")
					break
				}
			}
			if s.Fault != nil {
				s.Failure = fault.Explain(s.Fault)
			}
			list = append(list, s)
		}
	}
	return list
}

// ActName names an act by the button that the officer pressed.
func (s MobileStatus) ActName(a mobile.Act) string { return a.Kind.Label(s.format, a.Peer) }

// CertificateNotice warns that the certificate ends soon.
func (s MobileStatus) CertificateNotice() string {
	return mobile.CertificateNotice(s.format, s.CertificateEnds)
}

// Text returns a text that the site has named.
func (s MobileStatus) Text(k codebook.Key) string { return s.format.Text(k) }

// ForTelephone returns the layout in the form that the mobile desk takes.
func (x *StatementLayout) ForTelephone() mobile.Reading {
	return mobile.Reading{Headline: x.Headline, Title: x.Title, Words: x.Words, Language: x.Language, Advice: x.Advice,
		Traffic: x.Traffic, Rows: x.Rows, Protocol: x.Protocol, Meaning: x.Meaning, Corrects: x.Notes}
}
