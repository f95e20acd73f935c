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
	"example.org/hotline/hotline/codebook"
)

// entryFile is the name of the entry file in the officer's home directory.
const entryFile = "console.html"

// cookieName is the name of the cookie that a browser gets at the door.
const cookieName = "hotline"

// maxForm bounds the body of a request in bytes.
const maxForm = 256 << 10

// door lets in the browser of the officer, and no one else on the machine.
//
// The entry file can be read by the officer alone. It leads to a token that opens the door once,
// and the browser gets a cookie. The command line of the browser would show a token to other users.
// The host has a random name below localhost, which browsers resolve to loopback: a cookie of
// 127.0.0.1 would also go to a server of another user on another port.
type door struct {
	host   string // NAME.localhost:PORT
	path   string // of the entry file
	cookie string
	book   func(*http.Request) *codebook.Book // of the reader

	mu    sync.Mutex
	token string // opens once
	file  []byte // content of the entry file
}

func newDoor(home string, port int, book func(*http.Request) *codebook.Book) (*door, error) {
	d := &door{host: fmt.Sprintf("desk-%s.localhost:%d", strings.ToLower(rand.Text()), port),
		path: filepath.Join(home, entryFile), cookie: rand.Text(), book: book}
	return d, d.renew()
}

// renew writes an entry file with a new token. The caller holds mu, or the door is new.
func (d *door) renew() error {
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
func (d *door) close() error {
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

// enter takes the token, and gives the browser its cookie. A redirect would reach the console
// without the cookie, since the journey began outside; the small sheet begins another one.
func (d *door) enter(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !same(r.URL.Query().Get("token"), d.token) {
		d.refuse(w, r, http.StatusForbidden, "entry-used")
		return
	}
	if err := d.renew(); err != nil {
		d.refuse(w, r, http.StatusInternalServerError, "other")
		return
	}
	http.SetCookie(w, &http.Cookie{Name: cookieName, Value: d.cookie, Path: "/", HttpOnly: true,
		SameSite: http.SameSiteStrictMode})
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, `<!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="0;url=/"><link rel="icon" href="/files/icon.svg"><title>hotline console</title>`+
		`<p><a href="/">hotline console</a></p></html>`)
}

// guard passes requests of the officer's browser from the console's own sheets, and refuses all
// others.
func (d *door) guard(next http.Handler) http.Handler {
	inside := http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		site := r.Header.Get("Sec-Fetch-Site")
		cookie, err := r.Cookie(cookieName)
		switch {
		case site != "" && site != "same-origin" && site != "none":
			d.refuse(w, r, http.StatusForbidden, "other-site")
		case err != nil || !same(cookie.Value, d.cookie):
			d.refuse(w, r, http.StatusForbidden, "not-yours")
		default:
			r.Body = http.MaxBytesReader(w, r.Body, maxForm)
			next.ServeHTTP(w, r)
		}
	}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range headers {
			w.Header().Set(name, value)
		}
		switch {
		case r.Host != d.host:
			d.refuse(w, r, http.StatusMisdirectedRequest, "other-address")
		case r.URL.Path == "/enter" && r.Method == http.MethodGet:
			d.enter(w, r)
		default:
			inside.ServeHTTP(w, r)
		}
	})
}

// headers stand on every answer. Nothing comes from outside, and no script or style stands in a
// sheet itself.
var headers = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; form-action 'self'; " +
		"frame-ancestors 'none'; base-uri 'none'",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "no-referrer",
	"X-Content-Type-Options":       "nosniff",
	"Cache-Control":                "no-store",
}

// refuse answers with a sentence alone: failure.NAME of the codebook.
func (d *door) refuse(w http.ResponseWriter, r *http.Request, status int, name string) {
	http.Error(w, codebook.Sentence(d.book(r).Text(codebook.Key("failure."+name))), status)
}

func same(a, b string) bool { return b != "" && subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
