package console

import (
	"net/http"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/web"
)

// handleSetLanguage stores the reader's language in the browser.
func handleSetLanguage(r *web.Request) (*web.Response, error) {
	v := web.Redirect(returnPath(r))
	if l, ok := codebook.ParseLanguage(r.PostFormValue("language")); ok {
		v.Cookie = &http.Cookie{Name: web.LanguageCookie, Value: string(l), Path: "/", MaxAge: 365 * 24 * 3600,
			HttpOnly: true, SameSite: http.SameSiteStrictMode}
	}
	return v, nil
}

// handleLockNow makes the next change ask for the passphrase.
func handleLockNow(r *web.Request) (*web.Response, error) {
	r.Site.Lock.LockAllConventions()
	return web.Redirect(returnPath(r)), nil
}

// returnPath returns the local path to go back to after a small form, or "/" if the given one is
// not local.
func returnPath(r *web.Request) string {
	place := r.PostFormValue("back")
	if !strings.HasPrefix(place, "/") || strings.HasPrefix(place, "//") || strings.ContainsAny(place, "\\\r\n") {
		return "/"
	}
	return place
}
