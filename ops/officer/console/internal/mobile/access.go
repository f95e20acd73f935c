package mobile

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// passkeyTimeout is how long the page waits for a passkey, as WebAuthn recommends. A first
	// passkey may need a screen lock or an account to be set up. mobile.js has the same value.
	passkeyTimeout    = 5 * time.Minute
	codeLifetime      = 5 * time.Minute                 // until a telephone begins to pair
	challengeLifetime = passkeyTimeout + 30*time.Second // of a challenge that opens the site
	visitLifetime     = 5 * time.Minute                 // of reading, from the last use of the passkey
	maxVisits         = 8                               // a new one ends the oldest
	maxSpent          = 256                             // challenges that opened the site within their lifetime
)

// access holds the secrets that let a telephone in.
type access struct {
	now      func() time.Time
	lockings func() uint64 // see [Desk]
	// secret authenticates the challenges that open the site. Anybody may ask for one, so they are
	// not stored: a stranger could push the officer's out.
	secret []byte

	mu     sync.Mutex
	code   *pairingCode
	spent  map[string]time.Time // challenges that were answered, with their end
	visits []*visit
}

// pairingCode lets one telephone make a passkey.
type pairingCode struct {
	code, challenge string
	name            string // that the officer gave the telephone
	until           time.Time
	isProlonged     bool
	lockings        uint64 // The next one ends the code, which a passer-by could scan.
}

// visit is the time for which one use of a passkey lets a page read.
type visit struct {
	token     string
	telephone string    // its id
	until     time.Time // guarded by access.mu

	mu     sync.Mutex // held while a request of the visit is answered
	screen *screen
}

func newAccess(now func() time.Time, lockings func() uint64) *access {
	// The clock of the wall goes on while the machine sleeps, and the monotonic one may not.
	wall := func() time.Time { return now().Round(0) }
	return &access{now: wall, lockings: lockings, secret: []byte(rand.Text()), spent: map[string]time.Time{}}
}

func secretsEqual(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// newCode replaces the pairing code.
func (a *access) newCode(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.code = &pairingCode{code: rand.Text(), challenge: encode([]byte(rand.Text())), name: name,
		until: a.now().Add(codeLifetime), lockings: a.lockings()}
}

// pendingCode returns the code that can still be used, or nil.
func (a *access) pendingCode() *pairingCode {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.code == nil || !a.now().Before(a.code.until) || a.lockings() != a.code.lockings {
		return nil
	}
	return a.code
}

// findCode returns the pending code if it is the given one, or else nil.
func (a *access) findCode(code string) *pairingCode {
	if c := a.pendingCode(); c != nil && secretsEqual(c.code, code) {
		return c
	}
	return nil
}

// prolongCode gives the telephone that first uses a code the whole time to make its passkey.
func (a *access) prolongCode(c *pairingCode) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.code == c && !c.isProlonged {
		longer := *c // other requests read c without the lock
		longer.until, longer.isProlonged = a.now().Add(challengeLifetime), true
		a.code = &longer
	}
}

// spendCode ends a code, and reports whether this call did so.
func (a *access) spendCode(c *pairingCode) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.code == nil || a.code.code != c.code {
		return false
	}
	a.code = nil
	return true
}

// newChallenge returns a challenge that opens the site: its end, a nonce, and their MAC.
func (a *access) newChallenge() string {
	until := a.now().Add(challengeLifetime)
	return a.sealChallenge(append(binary.BigEndian.AppendUint64(nil, uint64(until.UnixMilli())), rand.Text()...))
}

func (a *access) sealChallenge(content []byte) string {
	mac := hmac.New(sha256.New, a.secret)
	mac.Write(content)
	return encode(slices.Concat(content, mac.Sum(nil)))
}

// spendChallenge reports whether a challenge is ours, fresh and unused, and uses it up. Only call
// it once a paired telephone has answered the challenge.
func (a *access) spendChallenge(challenge string) bool {
	raw, err := base64.RawURLEncoding.DecodeString(challenge)
	if err != nil || len(raw) < 8+sha256.Size || !secretsEqual(challenge, a.sealChallenge(raw[:len(raw)-sha256.Size])) {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.now()
	maps.DeleteFunc(a.spent, func(_ string, until time.Time) bool { return !now.Before(until) })
	until := time.UnixMilli(int64(binary.BigEndian.Uint64(raw)))
	if _, used := a.spent[challenge]; used || !now.Before(until) || len(a.spent) >= maxSpent {
		return false
	}
	a.spent[challenge] = until
	return true
}

// beginVisit lets a telephone read.
func (a *access) beginVisit(telephone string, first *screen) *visit {
	a.mu.Lock()
	defer a.mu.Unlock()
	v := &visit{token: rand.Text(), telephone: telephone, until: a.now().Add(visitLifetime), screen: first}
	a.visits = append(slices.Clone(a.visits[max(0, len(a.visits)+1-maxVisits):]), v)
	return v
}

// findVisit returns the current visit with a token, or nil.
func (a *access) findVisit(token string) *visit {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.visits = slices.DeleteFunc(a.visits, func(v *visit) bool { return !a.now().Before(v.until) })
	for _, v := range a.visits {
		if secretsEqual(v.token, token) {
			return v
		}
	}
	return nil
}

// prolong gives a visit its whole time again, after another use of its passkey.
func (a *access) prolong(v *visit) {
	a.mu.Lock()
	defer a.mu.Unlock()
	v.until = a.now().Add(visitLifetime)
}

func (a *access) timeLeft(v *visit) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return v.until.Sub(a.now())
}

// endAll ends the pairing code and all visits.
func (a *access) endAll() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.code = nil
	a.visits = nil
}
