package mobile

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
)

// routes lists all that the listener answers. Only /view and /act tell anything about the group,
// besides the first screen after a passkey.
func (s *Site) routes() map[string]http.Handler {
	return map[string]http.Handler{
		"GET /{$}":           http.HandlerFunc(s.serveShell),
		"GET /mobile.css":    serveFile("files/mobile.css", "text/css"),
		"GET /mobile.js":     serveFile("files/mobile.js", "text/javascript"),
		"GET /icon.png":      http.HandlerFunc(serveIcon),
		"GET /manifest.json": http.HandlerFunc(s.serveManifest),
		"POST /pairing":      s.answer(s.offerPairing),
		"POST /pair":         s.answer(s.pair),
		"POST /challenge":    s.answer(s.offerChallenge),
		"POST /open":         s.answer(s.open),
		"POST /view":         s.answer(s.inVisit(s.view)),
		"POST /act":          s.answer(s.inVisit(s.act)),
	}
}

// headers are set on every response. Nothing is cached, framed or loaded from elsewhere.
var headers = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
		"img-src 'self'; manifest-src 'self'; form-action 'none'; frame-ancestors 'none'; base-uri 'none'",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "no-referrer",
	"X-Content-Type-Options":       "nosniff",
	"Cache-Control":                "no-store",
}

func (s *Site) handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, h := range s.routes() {
		mux.Handle(pattern, h)
	}
	sameOrigin := http.NewCrossOriginProtection().Handler(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range headers {
			w.Header().Set(name, value)
		}
		switch from := addressOf(r.RemoteAddr); {
		case !s.port.gate.allowRequest(from):
			s.rejected.add(overLimit, from)
			w.Header().Set("Connection", "close")
			w.WriteHeader(http.StatusTooManyRequests)
		case "https://"+r.Host != s.config.origin:
			s.rejected.add(otherName, from)
			w.WriteHeader(http.StatusMisdirectedRequest)
		default:
			r.Body = http.MaxBytesReader(w, r.Body, maxBodyBytes)
			sameOrigin.ServeHTTP(w, r)
		}
	})
}

// call is a request of the page's script.
type call struct {
	Code      string          `json:"code"`
	Challenge string          `json:"challenge"`
	Answer    json.RawMessage `json:"answer"` // of the passkey
	Screen    string          `json:"screen"` // to go to; "" stays

	token string
	book  *codebook.Book
	state State
	// These are set once a passkey has got in.
	telephone *Telephone
	board     Board
}

// look gives a call what the desk shows now.
func (s *Site) look(c *call) {
	c.state = s.desk.State()
	c.board = s.desk.Board(c.book)
}

// reply is the answer to a call.
type reply struct {
	Refusal   string    `json:"refusal,omitempty"`
	Challenge string    `json:"challenge,omitempty"`
	Create    *creation `json:"create,omitempty"`
	Token     string    `json:"token,omitempty"`
	Passkey   string    `json:"passkey,omitempty"` // id of the passkey that began the visit
	HTML      string    `json:"html,omitempty"`
	Lasts     int64     `json:"lasts,omitempty"` // milliseconds until the page must drop HTML
}

// refusal is a failure that may be shown to anybody.
type refusal struct {
	status int
	text   codebook.Key
	cause  codebook.Key // for the desk's list of rejections, or ""
}

func (r *refusal) Error() string { return string(r.text) }

var (
	errPasskey = &refusal{http.StatusForbidden, "mobile.refused", unknownPasskey}
	errCode    = &refusal{http.StatusForbidden, "mobile.code-used", outdatedPairingCode}
	errBarred  = &refusal{http.StatusForbidden, "mobile.barred", ""}
	errNoVisit = &refusal{http.StatusUnauthorized, "mobile.closed", ""}
	errOldPage = &refusal{http.StatusConflict, "mobile.old-page", ""}
)

type callFunc func(context.Context, *call) (*reply, error)

func (s *Site) answer(f callFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := &call{token: strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), book: bookFor(r)}
		if err := json.NewDecoder(r.Body).Decode(c); err != nil {
			status := http.StatusBadRequest
			if _, large := errors.AsType[*http.MaxBytesError](err); large {
				status = http.StatusRequestEntityTooLarge
			}
			w.WriteHeader(status)
			return
		}
		c.state = s.desk.State()
		if c.state.Refused {
			s.access.endAll()
		}
		// A telephone that loses its signal must not leave an act half done.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), requestTimeout)
		defer cancel()
		out, err := f(ctx, c)
		w.Header().Set("Content-Type", "application/json")
		if refused, ok := errors.AsType[*refusal](err); ok {
			if refused.cause != "" {
				s.rejected.add(refused.cause, addressOf(r.RemoteAddr))
			}
			w.WriteHeader(refused.status)
			out = &reply{Refusal: c.book.Text(refused.text)}
		} else if err != nil { // Only the holder of a passkey or of the code gets this far.
			w.WriteHeader(http.StatusInternalServerError)
			text, next, _ := fault.Explain(err).In(c.book)
			out = &reply{Refusal: text + ". " + next}
		} else if out.Token != "" {
			s.port.noteEntry(addressOf(r.RemoteAddr))
		}
		_ = json.NewEncoder(w).Encode(out) // it fails only if the telephone has gone
	})
}

func (s *Site) offerChallenge(context.Context, *call) (*reply, error) {
	return &reply{Challenge: s.access.newChallenge()}, nil
}

// open begins a visit at the most urgent alarm.
func (s *Site) open(ctx context.Context, c *call) (*reply, error) {
	l, _ := s.telephones.read() // A faulty list is empty, and the desk says why.
	t, err := verifyAssertion(s.config, &l, c.Challenge, c.Answer)
	if err != nil || !s.access.spendChallenge(c.Challenge) {
		return nil, errPasskey
	}
	if l.Stopped || c.state.Refused {
		return nil, errBarred
	}
	c.telephone = t
	s.look(c)
	return s.begin(ctx, c, s.firstScreen(ctx, c))
}

// begin starts the visit of a telephone that has just proved itself.
func (s *Site) begin(ctx context.Context, c *call, first *screen) (*reply, error) {
	v := s.access.beginVisit(c.telephone.ID, first)
	out, err := s.show(ctx, c, v)
	if err != nil {
		return nil, err
	}
	out.Token = v.token
	out.Passkey = c.telephone.ID
	return out, nil
}

// inVisit admits a call only while its visit lasts and its telephone may be used. It answers with
// the screen that the visit is on afterwards.
func (s *Site) inVisit(f func(context.Context, *call, *visit, *List) error) callFunc {
	return func(ctx context.Context, c *call) (*reply, error) {
		v := s.access.findVisit(c.token)
		if v == nil {
			return nil, errNoVisit
		}
		v.mu.Lock()
		defer v.mu.Unlock()
		s.look(c)                   // An earlier call may have taken long.
		l, _ := s.telephones.read() // see open
		c.telephone = l.findUsable(v.telephone)
		if c.telephone == nil || c.state.Refused {
			return nil, errNoVisit
		}
		if err := f(ctx, c, v, &l); err != nil {
			return nil, err
		}
		return s.show(ctx, c, v)
	}
}
