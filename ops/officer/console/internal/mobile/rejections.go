package mobile

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

const (
	maxRejections     = 16 // rows; a new one replaces the oldest
	rejectionLifetime = 24 * time.Hour
)

// The causes for which a caller does not get in. Each is the text that the desk shows.
const (
	outsideNetworks     codebook.Key = "mobile.rejected-network"
	overLimit           codebook.Key = "mobile.rejected-limit"
	withoutTLS          codebook.Key = "mobile.rejected-plain"
	oldTLS              codebook.Key = "mobile.rejected-old-tls"
	distrustedSite      codebook.Key = "mobile.rejected-certificate"
	otherName           codebook.Key = "mobile.rejected-name"
	unknownPasskey      codebook.Key = "mobile.rejected-passkey"
	outdatedPairingCode codebook.Key = "mobile.rejected-code"
)

// Rejection counts how often one address did not get in, for one cause.
type Rejection struct {
	Cause codebook.Key
	From  netip.Addr
	Count uint64
	Last  hotline.Time
}

// rejections tells the desk who did not get in. The telephone cannot, because its page has often
// not even loaded. Nothing goes to the terminal, on which strangers must not write.
type rejections struct {
	now     func() time.Time
	changed func()
	notices *rate.Limiter // keeps a stranger from redrawing the desk without pause

	mu        sync.Mutex
	rows      []Rejection // the newest first
	droppedAt time.Time   // when a row last had to make room
}

func newRejections(now func() time.Time, changed func()) *rejections {
	return &rejections{now: now, changed: changed, notices: rate.NewLimiter(0.5, 4)}
}

func (r *rejections) add(cause codebook.Key, from netip.Addr) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now()
	row := Rejection{Cause: cause, From: from}
	if n := slices.IndexFunc(r.rows, func(x Rejection) bool { return x.Cause == cause && x.From == from }); n >= 0 {
		row = r.rows[n]
		r.rows = slices.Delete(r.rows, n, n+1)
	} else if r.notices.AllowN(now, 1) {
		defer r.changed()
	}
	row.Count++
	row.Last = hotline.TimeOf(now)
	r.rows = slices.Insert(r.rows, 0, row)
	if len(r.rows) > maxRejections {
		r.rows = r.rows[:maxRejections]
		r.droppedAt = now
	}
}

// forget drops the rows of an address from which a passkey has just got in.
func (r *rejections) forget(from netip.Addr) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rows = slices.DeleteFunc(r.rows, func(x Rejection) bool { return x.From == from })
}

// recent returns the rows of the last day, and whether there were more.
func (r *rejections) recent() (rows []Rejection, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	since := r.now().Round(0).Add(-rejectionLifetime) // the wall clock goes on during sleep
	r.rows = slices.DeleteFunc(r.rows, func(x Rejection) bool { return int64(x.Last) < since.UnixMilli() })
	return slices.Clone(r.rows), r.droppedAt.After(since)
}
