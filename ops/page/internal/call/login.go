package call

import (
	"context"
	"errors"
	"strings"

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
		case challenges == maxChallenges || r.GetHeader(headers.credentials) != nil && !challenge.Stale:
			return nil, ErrPassword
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
