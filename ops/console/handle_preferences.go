package console

import (
	"net/http"
	"strings"

	"example.org/hotline/hotline/codebook"
)

// handleSetLanguage stores the reader's language in the browser.
func handleSetLanguage(r *request) (*response, error) {
	v := redirect(returnPath(r))
	if l, ok := codebook.ParseLanguage(r.PostFormValue("language")); ok {
		v.cookie = &http.Cookie{Name: languageCookie, Value: string(l), Path: "/", MaxAge: 365 * 24 * 3600,
			HttpOnly: true, SameSite: http.SameSiteStrictMode}
	}
	return v, nil
}

// handleLockNow makes the next signature ask for the passphrase.
func handleLockNow(r *request) (*response, error) {
	r.console.lock.lockAllConventions()
	for _, site := range r.console.mobile {
		site.CancelPairing() // a passer-by could scan the code
	}
	return redirect(returnPath(r)), nil
}

// returnPath returns the local path to go back to after a small form, or "/" if the given one is
// not local.
func returnPath(r *request) string {
	place := r.PostFormValue("back")
	if !strings.HasPrefix(place, "/") || strings.HasPrefix(place, "//") || strings.ContainsAny(place, "\\\r\n") {
		return "/"
	}
	return place
}
