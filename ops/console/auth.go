package console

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
)

// entryFile is the name of the entry file in the officer's home directory.
const entryFile = "console.html"

// cookieName is the name of the session cookie.
const cookieName = "hotline"

// maxForm limits the body of a request in bytes.
const maxForm = 256 << 10

// authenticator admits the officer's browser and no other user of the machine.
//
// Only the officer can read the entry file. It holds a single-use token, which the browser
// exchanges for a cookie. A token on the browser's command line would be visible to other users.
// The host is a random name under localhost, because a cookie for 127.0.0.1 would also be sent to
// other users' servers on other ports.
//
// Some browsers open no such name, or no file in a hidden folder. For them the console listens at
// 127.0.0.1, sets no session cookie, and asks for a password instead: a browser sends the
// credentials of HTTP authentication only to the port that asked for them.
type authenticator struct {
	host     string // the console's host, as NAME.localhost:PORT
	path     string // path of the entry file
	cookie   string
	password string                             // if set, it replaces the entry file and the cookie
	book     func(*http.Request) *codebook.Book // picks the reader's language

	mu    sync.Mutex
	token string // single-use login token
	file  []byte // content of the entry file
}

func newAuthenticator(home string, port int, book func(*http.Request) *codebook.Book) (*authenticator, error) {
	d := &authenticator{host: fmt.Sprintf("desk-%s.localhost:%d", strings.ToLower(rand.Text()), port),
		path: filepath.Join(home, entryFile), cookie: rand.Text(), book: book}
	return d, d.rotateToken()
}

// loginUser is the user name that the console suggests. Only the password is checked.
const loginUser = "hotline"

func newPasswordAuthenticator(listenPort int, translationsFor func(*http.Request) *codebook.Book) *authenticator {
	return &authenticator{host: fmt.Sprintf("127.0.0.1:%d", listenPort), password: rand.Text(),
		book: translationsFor}
}

// isAuthenticated reports whether a request carries the officer's secret.
func (d *authenticator) isAuthenticated(r *http.Request) bool {
	if d.password != "" {
		_, password, _ := r.BasicAuth()
		return secretsEqual(strings.ToUpper(strings.TrimSpace(password)), d.password)
	}
	cookie, err := r.Cookie(cookieName)
	return err == nil && secretsEqual(cookie.Value, d.cookie)
}

// rotateToken writes the entry file with a new token. The caller holds mu, except during
// construction.
func (d *authenticator) rotateToken() error {
	d.token = rand.Text()
	url := "http://" + d.host + "/enter?token=" + d.token
	d.file = fmt.Appendf(nil,
		"<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"referrer\" content=\"no-referrer\">"+
			"<meta http-equiv=\"refresh\" content=\"0;url=%s\"><title>hotline console</title><p><a href=\"%s\">hotline console</a></p></html>\n",
		url, url)
	if err := keys.Replace(d.path, d.file, 0o600); err != nil {
		return fmt.Errorf("entry file: %w", err)
	}
	return nil
}

// close removes the entry file, unless a later console has replaced it.
func (d *authenticator) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.token = ""
	if now, err := os.ReadFile(d.path); err != nil || !bytes.Equal(now, d.file) {
		return nil
	}
	if err := os.Remove(d.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// login exchanges the token for the session cookie. It answers with a page that refreshes, because
// a redirect would continue a cross-site navigation and so omit the SameSite cookie.
func (d *authenticator) login(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !secretsEqual(r.URL.Query().Get("token"), d.token) {
		d.writeRefusal(w, r, http.StatusForbidden, "entry-used")
		return
	}
	if err := d.rotateToken(); err != nil {
		d.writeRefusal(w, r, http.StatusInternalServerError, "other")
		return
	}
	http.SetCookie(w, &http.Cookie{Name: cookieName, Value: d.cookie, Path: "/", HttpOnly: true,
		SameSite: http.SameSiteStrictMode})
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, `<!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="0;url=/"><link rel="icon" href="/files/icon.svg"><title>hotline console</title>`+
		`<p><a href="/">hotline console</a></p></html>`)
}

// requireSession passes on same-origin requests from the officer's browser, and refuses all others.
func (d *authenticator) requireSession(next http.Handler) http.Handler {
	inside := http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		site := r.Header.Get("Sec-Fetch-Site")
		switch admitted := d.isAuthenticated(r); {
		case site != "" && site != "same-origin" && site != "none":
			d.writeRefusal(w, r, http.StatusForbidden, "other-site")
		case !admitted && d.password != "":
			w.Header().Set("WWW-Authenticate", `Basic realm="hotline console"`)
			d.writeRefusal(w, r, http.StatusUnauthorized, "no-password")
		case !admitted:
			d.writeRefusal(w, r, http.StatusForbidden, "not-yours")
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
		case r.Host != d.host:
			d.writeRefusal(w, r, http.StatusMisdirectedRequest, "other-address")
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

// writeRefusal answers with the codebook text "failure."+failureKey as plain text.
func (d *authenticator) writeRefusal(w http.ResponseWriter, r *http.Request, status int, failureKey string) {
	http.Error(w, codebook.Sentence(d.book(r).Text(codebook.Key("failure."+failureKey))), status)
}

func secretsEqual(a, b string) bool {
	return b != "" && subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

// maxBodyBytes returns the limit of a request's body in bytes.
func maxBodyBytes(r *http.Request) int64 {
	if isUpload(r) {
		return 2*hotline.MaxFile + maxForm
	}
	return maxForm
}

// isUpload reports whether a request posts a form that may hold a file.
func isUpload(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/write/") &&
		strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data")
}
