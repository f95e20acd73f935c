// Package auth decides who may use the console. An [Authenticator] admits only the officer's
// browser, limits its requests and sets the security headers (auth.go). An [IdleLock] asks for the
// passphrase again when the desk was left alone (lock.go).
package auth

import (
	"bytes"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/flood"
)

// entryFile is the name of the entry file in the officer's home directory.
const entryFile = "console.html"

// cookieName is the name of the session cookie.
const cookieName = "hotline"

// MaxForm limits the names and values of a form in bytes.
const MaxForm = 256 << 10

// MaxPost limits the body of a request in bytes. A form that is too large is still read up to here,
// so that its refusal can give the officer's words back.
const MaxPost = 16 * MaxForm

// Authenticator admits the officer's browser and no other user of the machine.
//
// Only the officer can read the entry file. It holds a single-use token, which the browser
// exchanges for a cookie. A token on the browser's command line would be visible to other users.
// The host is a random name under localhost, because a cookie for 127.0.0.1 would also be sent to
// other users' servers on other ports.
//
// Some browsers open no such name, or no file in a hidden folder. For them the console listens at
// 127.0.0.1, sets no session cookie, and asks for a password instead: a browser sends the
// credentials of HTTP authentication only to the port that asked for them.
type Authenticator struct {
	Host     string // the console's host, as NAME.localhost:PORT
	Path     string // path of the entry file
	cookie   string
	Password string                             // if set, it replaces the entry file and the cookie
	book     func(*http.Request) *codebook.Book // picks the reader's language

	mu    sync.Mutex
	token string // single-use login token
	file  []byte // content of the entry file
}

// New writes the entry file into home. The caller must call Close, which removes it.
func New(home string, port int, book func(*http.Request) *codebook.Book) (*Authenticator, error) {
	d := &Authenticator{Host: fmt.Sprintf("desk-%s.localhost:%d", strings.ToLower(rand.Text()), port),
		Path: filepath.Join(home, entryFile), cookie: rand.Text(), book: book}
	return d, d.rotateToken()
}

// LoginUser is the user name that the console suggests. Only the password is checked.
const LoginUser = "hotline"

// NewWithPassword returns an Authenticator that asks for a password, and writes no file.
func NewWithPassword(listenPort int, translationsFor func(*http.Request) *codebook.Book) *Authenticator {
	return &Authenticator{Host: fmt.Sprintf("127.0.0.1:%d", listenPort), Password: rand.Text(),
		book: translationsFor}
}

// isAuthenticated reports whether a request carries the officer's secret.
func (d *Authenticator) isAuthenticated(r *http.Request) bool {
	if d.Password != "" {
		_, password, _ := r.BasicAuth()
		return secretsEqual(strings.ToUpper(strict.Plain(password)), d.Password)
	}
	cookie, err := r.Cookie(cookieName)
	return err == nil && secretsEqual(cookie.Value, d.cookie)
}

// rotateToken writes the entry file with a new token. The caller holds mu, except during
// construction.
func (d *Authenticator) rotateToken() error {
	d.token = rand.Text()
	url := "http://" + d.Host + "/enter?token=" + d.token
	d.file = fmt.Appendf(nil,
		"<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"referrer\" content=\"no-referrer\">"+
			"<meta http-equiv=\"refresh\" content=\"0;url=%s\"><title>hotline console</title><p><a href=\"%s\">hotline console</a></p></html>\n",
		url, url)
	if err := keys.Replace(d.Path, d.file, 0o600); err != nil {
		return fmt.Errorf("entry file: %w", err)
	}
	return nil
}

// Close removes the entry file, unless a later console has replaced it.
func (d *Authenticator) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.token = ""
	if now, err := os.ReadFile(d.Path); err != nil || !bytes.Equal(now, d.file) {
		return nil
	}
	if err := os.Remove(d.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// login exchanges the token for the session cookie. It answers with a page that refreshes, because
// a redirect would continue a cross-site navigation and so omit the SameSite cookie.
func (d *Authenticator) login(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !secretsEqual(r.URL.Query().Get("token"), d.token) {
		d.WriteRefusal(w, r, http.StatusForbidden, "entry-used")
		return
	}
	if err := d.rotateToken(); err != nil {
		d.WriteRefusal(w, r, http.StatusInternalServerError, "other")
		return
	}
	http.SetCookie(w, &http.Cookie{Name: cookieName, Value: d.cookie, Path: "/", HttpOnly: true,
		SameSite: http.SameSiteStrictMode})
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, `<!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="0;url=/"><link rel="icon" href="/files/icon.svg"><title>hotline console</title>`+
		`<p><a href="/">hotline console</a></p></html>`)
}

// RequireSession passes on same-origin requests from the officer's browser, and refuses all others.
func (d *Authenticator) RequireSession(next http.Handler) http.Handler {
	inside := http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		site := r.Header.Get("Sec-Fetch-Site")
		switch admitted := d.isAuthenticated(r); {
		case site != "" && site != "same-origin" && site != "none":
			d.WriteRefusal(w, r, http.StatusForbidden, "other-site")
		case !admitted && d.Password != "":
			w.Header().Set("WWW-Authenticate", `Basic realm="hotline console"`)
			d.WriteRefusal(w, r, http.StatusUnauthorized, "no-password")
		case !admitted:
			d.WriteRefusal(w, r, http.StatusForbidden, "not-yours")
		default:
			r.Body = http.MaxBytesReader(w, r.Body, maxBodyBytes(r))
			next.ServeHTTP(w, r)
		}
	}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range headers {
			w.Header().Set(name, value)
		}
		switch {
		case r.Host != d.Host:
			d.WriteRefusal(w, r, http.StatusMisdirectedRequest, "other-address")
		case r.URL.Path == "/enter" && r.Method == http.MethodGet:
			d.login(w, r)
		default:
			inside.ServeHTTP(w, r)
		}
	})
}

// headers are set on every response. They forbid external resources and inline scripts and styles.
var headers = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; form-action 'self'; " +
		"frame-ancestors 'none'; base-uri 'none'",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "no-referrer",
	"X-Content-Type-Options":       "nosniff",
	"Cache-Control":                "no-store",
}

// WriteRefusal answers with the codebook text "failure."+failureKey as plain text.
func (d *Authenticator) WriteRefusal(w http.ResponseWriter, r *http.Request, status int, failureKey string) {
	http.Error(w, codebook.Sentence(d.book(r).Text(codebook.Key("failure."+failureKey))), status)
}

func secretsEqual(a, b string) bool {
	return b != "" && subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

// maxBodyBytes returns the limit of a request's body in bytes.
func maxBodyBytes(r *http.Request) int64 {
	if strings.HasPrefix(r.URL.Path, "/flood/") && strings.HasSuffix(r.URL.Path, "/log") {
		return flood.MaxBytes + MaxForm
	}
	if IsUpload(r) {
		return 2*hotline.MaxFile + MaxPost
	}
	return MaxPost
}

// IsUpload reports whether a request posts a form that may hold a file.
func IsUpload(r *http.Request) bool {
	takesFile := strings.HasPrefix(r.URL.Path, "/write/") || strings.HasPrefix(r.URL.Path, "/exercise/")
	return takesFile && strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data")
}
