package ceremony

import (
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// clockGrace is how far the clock of a ceremony machine, which has no network, may be ahead.
const clockGrace = 7 * 24 * time.Hour

// DraftNextDirectory is like DraftDirectory for the successor of previous, which is nil for a first
// directory.  Dates that the draft omits do not simply follow this machine's clock. A key that
// previous lists keeps its dates. A new key is valid from a week ago, or from previous's issue time
// if that is earlier. It cannot sign before a directory lists it, so an early date is harmless,
// while a late one locks its officer out.
func DraftNextDirectory(previous *hotline.SignedDirectory, partyFile *Page,
	now hotline.Time) (*hotline.Directory, error) {
	page := *partyFile
	page.Officers = slices.Clone(partyFile.Officers)
	early := max(1, now-hotline.Time(clockGrace.Milliseconds()))
	if previous != nil {
		early = min(early, previous.Issued)
	}
	for i := range page.Officers {
		o := &page.Officers[i]
		k, err := LoadPublicKey(o.Key, keys.PurposeOfficer)
		if err != nil {
			return nil, err
		}
		from, until := early, max(now, fromStdTime(o.From))+hotline.Time(officerTerm.Milliseconds())
		if previous != nil {
			if was := previous.Officer(k.Signing.ID()); was != nil {
				from, until = was.From, was.Until
			}
		}
		if o.From.IsZero() {
			o.From = toStdTime(from)
		}
		if o.Until.IsZero() {
			o.Until = toStdTime(until)
		}
	}
	return DraftDirectory(&page, now)
}
