package pager

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/page"
)

// shortLife is the time before a certificate's end in which ready reports it as a finding.
const shortLife = 14 * 24 * time.Hour

// certificate is what the last good test of a channel has shown. It is saved, because a restart
// does not repeat the test.
type certificate struct {
	Ends time.Time `json:"ends,omitzero"` // zero without TLS
	// Automatic means that it was short-lived already when it replaced another. Only a program
	// renews like that, and a finding about it would never end.
	Automatic bool `json:"automatic,omitempty"`
}

func (c certificate) endsSoon() bool {
	return !c.Ends.IsZero() && !c.Automatic && time.Until(c.Ends) < shortLife
}

func (pg *Pager) certificateFile(channel string) string {
	return filepath.Join(pg.DataDir, "page-"+channel+".certificate")
}

// loadCertificates skips a file that cannot be read: the next test writes it again.
func (pg *Pager) loadCertificates() {
	pg.certificates = map[string]certificate{}
	for _, channel := range pg.Settings {
		var c certificate
		if b, err := os.ReadFile(pg.certificateFile(channel.Name)); err == nil && json.Unmarshal(b, &c) == nil {
			pg.certificates[channel.Name] = c
		}
	}
}

func (pg *Pager) certificateOf(channel string) certificate {
	pg.mu.Lock()
	defer pg.mu.Unlock()
	return pg.certificates[channel]
}

func (pg *Pager) saveCertificate(test *page.Attempt) error {
	old, c := pg.certificateOf(test.Channel), certificate{Ends: test.CertificateEnds}
	if c.Ends.Equal(old.Ends) {
		return nil
	}
	c.Automatic = !old.Ends.IsZero() && c.Ends.After(old.Ends) && c.endsSoon()
	pg.mu.Lock()
	pg.certificates[test.Channel] = c
	pg.mu.Unlock()
	b, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return keys.Replace(pg.certificateFile(test.Channel), b, 0o600)
}

// CertificatesEnd returns the value of ready.Node.CertificatesEnd.
func (pg *Pager) CertificatesEnd() map[string]hotline.Time {
	ends := map[string]hotline.Time{}
	for _, channel := range pg.Channels.Names() {
		if c := pg.certificateOf(channel); !c.Ends.IsZero() && !c.Automatic {
			ends[channel] = hotline.TimeOf(c.Ends)
		}
	}
	return ends
}
