package page

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/icholy/digest"
)

// maxChallenges allows for a proxy, the exchange behind it, and one stale nonce.
const maxChallenges = 3

// challengeHeaders names the headers of digest authentication, by status code.
var challengeHeaders = map[int]struct{ challenge, credentials string }{
	sip.StatusUnauthorized:      {"WWW-Authenticate", "Authorization"},
	sip.StatusProxyAuthRequired: {"Proxy-Authenticate", "Proxy-Authorization"},
}

// authenticated sends r, answers the exchange's challenges, and returns the final response, for
// which it calls await. Afterwards r is the request as it was last sent.
func (s *session) authenticated(ctx context.Context, r *sip.Request,
	await func(context.Context, *sip.ClientTx) (*sip.Response, error)) (*sip.Response, error) {
	for challenges := 0; ; challenges++ {
		tx, err := s.start(r)
		if err != nil {
			return nil, err
		}
		answer, err := await(ctx, tx)
		if err != nil {
			return nil, err
		}
		headers, challenged := challengeHeaders[answer.StatusCode]
		if !challenged {
			return answer, nil
		}
		tx.Terminate() // it would delay all other responses for seconds if this one came again
		challenge := firstUsableChallenge(answer.GetHeaders(headers.challenge))
		switch {
		case s.exchange.Password == "":
			return nil, errors.New("the exchange asks for a login: set user and password")
		case challenge == nil:
			return nil, errors.New("the exchange asks for an unknown kind of login: let it offer Digest with MD5 or SHA-256")
		}
		if !slices.Contains(s.realms, challenge.Realm) {
			if err := s.checkRealm(ctx, r, challenge.Realm); err != nil {
				return nil, err
			}
			s.realms = append(s.realms, challenge.Realm)
		}
		if challenges == maxChallenges || r.GetHeader(headers.credentials) != nil && !challenge.Stale {
			return nil, errPassword
		}
		credentials, err := digest.Digest(challenge, digest.Options{Method: string(r.Method),
			URI: r.Recipient.String(), Username: s.exchange.User, Password: s.exchange.Password})
		if err != nil {
			return nil, err
		}
		r.RemoveHeader(headers.credentials)
		r.AppendHeader(sip.NewHeader(headers.credentials, credentials.String()))
		s.renumber(r)
	}
}

// checkRealm returns an error if a new realm must get no digest, from which it could guess the
// password. A call may pass our exchange and be challenged by any other on the way to the number.
func (s *session) checkRealm(ctx context.Context, r *sip.Request, realm string) error {
	switch {
	case r.Method == sip.OPTIONS || r.Method == sip.REGISTER: // these end at our exchange
		return nil
	case r.Method != sip.INVITE || s.progressed:
		return errForeignRealm
	case len(s.realms) == 0:
		// A proxy in front of the exchange may challenge only calls, so the account need not know
		// its realm.
		return nil
	}
	account := s.askAccount(ctx)
	switch {
	case account.refused:
		return errPassword
	case len(account.realms) > 0 && !slices.Contains(account.realms, realm):
		return errForeignRealm
	}
	return nil
}

// account is what the exchange says to a login that involves no number. It is the zero value if the
// exchange says nothing.
type account struct {
	realms            []string
	accepted, refused bool
}

// askAccount logs in, at most once for a call. It leaves half of the remaining time to the call.
func (s *session) askAccount(ctx context.Context) *account {
	if s.account != nil {
		return s.account
	}
	s.account = new(account)
	ctx, cancel := context.WithTimeout(ctx, time.Until(s.deadline)/2)
	defer cancel()
	if login, err := s.exchange.dial(ctx, "Hotline"); err == nil {
		defer login.close()
		register := login.newRegister()
		answer, err := login.authenticated(ctx, register, login.awaitFinal)
		*s.account = account{realms: login.realms, refused: errors.Is(err, errPassword),
			accepted: err == nil && answer.IsSuccess() && hasCredentials(register)}
	}
	return s.account
}

// loginCheck holds what a 403 means, so that not each one costs a further login.
type loginCheck struct {
	mu      sync.Mutex
	meaning error
	until   time.Time
}

// explainForbidden returns the error for a 403 to a call. Some exchanges answer a wrong password
// so, and others a barred number or a limit of concurrent calls.
func (s *session) explainForbidden(ctx context.Context, invite *sip.Request) error {
	if s.progressed || !hasCredentials(invite) {
		return errForbiddenForNow
	}
	c := &s.exchange.login
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.until) {
		return c.meaning
	}
	account := s.askAccount(ctx)
	c.meaning, c.until = errForbidden, time.Now().Add(time.Hour)
	if account.refused {
		return errPassword
	} else if account.accepted {
		c.meaning, c.until = errForbiddenForNow, time.Now().Add(time.Minute)
	}
	// A trunk may accept no REGISTER at all, so one call in an hour has the benefit of the doubt.
	return errForbiddenForNow
}

// newRegister returns a REGISTER without Contact, which needs the password and changes nothing (RFC
// 3261, section 10.2.3).
func (s *session) newRegister() *sip.Request {
	from := s.exchange.uri(s.exchange.From)
	return s.newRequest(sip.REGISTER, s.exchange.withPort(sip.Uri{Host: from.Host}), &sip.ToHeader{Address: from})
}

// firstUsableChallenge follows the exchange's order of preference (RFC 8760, section 2.4).
func firstUsableChallenge(headers []sip.Header) *digest.Challenge {
	for _, h := range headers {
		c, err := digest.ParseChallenge(h.Value())
		if err == nil && digest.CanDigest(c) && (len(c.QOP) == 0 || c.SupportsQOP("auth")) {
			c.Algorithm = strings.ToUpper(c.Algorithm)
			return c
		}
	}
	return nil
}

func hasCredentials(r *sip.Request) bool {
	for _, h := range challengeHeaders {
		if r.GetHeader(h.credentials) != nil {
			return true
		}
	}
	return false
}
