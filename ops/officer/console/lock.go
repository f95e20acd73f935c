package console

import (
	"errors"
	"io"
	"net/http"
	"net/url"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

// A locked desk changes nothing. guardLock stands before every view, so a new route that takes a
// post asks for the passphrase unless passesLock names it.

// guardLock runs a view, unless the desk is locked and the view may change something.
func guardLock(r *web.Request, show web.View) (*web.Response, error) {
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return guardForm(r, show)
	}
	if err := r.ReadForm(); err != nil {
		return nil, err
	}
	if passesLock(r) {
		return show(r)
	}

	for _, i := range sessionsOfPost(r) {
		if open, failure := r.Unlock(i); !open {
			return holdPost(r, i, failure)
		}
	}
	return show(r)
}

// passesLock reports whether a post reaches its view at a locked desk.
func passesLock(r *web.Request) bool {
	switch r.Pattern {
	case "POST /language", "POST /search", "POST /hits/filter", "POST /print/{instrument}",
		"POST /print/{instrument}/{party}/{id}", "POST /lock", "/":
		return true // these only choose what is shown, or lock
	case "POST /sheet/{sheet}", "POST /talk/{instrument}", "POST /traffic/{instrument}",
		"POST /together/{instrument}", "POST /test/{instrument}", "POST /picture/{instrument}",
		"POST /shift/{instrument}", "POST /acknowledge/{instrument}/{id}",
		"POST /exercise/{instrument}", "POST /rota/{instrument}/{way}", "POST /note/{instrument}/{party}/{id}":
		return true // these only sign, and ask for the passphrase beside what is signed
	case "POST /mobile/{instrument}":
		// Stopping is the telephones' own lock, and can be undone. The others ask at an open desk too.
		do := r.PostFormValue("do")
		return do == "stop" || do == "pair" || do == "resume" || do == "allow-release"
	}
	return false
}

// sessionsOfPost returns the convention that a post names, or else all.
func sessionsOfPost(r *web.Request) []*session.Session {
	name := r.PathValue("instrument")
	if name == "" {
		name = r.Form.Get("instrument")
	}
	for _, i := range r.Sessions() {
		if i.Name == name {
			return []*session.Session{i}
		}
	}
	return r.Sessions()
}

// guardForm asks for the passphrase before it shows a form that is saved as the officer types.
// A locked desk would not save it.
func guardForm(r *web.Request, show web.View) (*web.Response, error) {
	v, err := show(r)
	switch r.Pattern {
	case "GET /report", "GET /report/{instrument}", "GET /warn", "GET /warn/{instrument}",
		"GET /write/{instrument}/{kind}", "GET /flood/{instrument}":
	default:
		return v, err
	}

	i, unknown := r.SessionFromURL() // the view has chosen one, if the path names none
	if err != nil || unknown != nil || !r.Site.Lock.IsLockedForConvention(i.Name) {
		return v, err
	}
	return newUnlockPage(r, i, r.URL.RequestURI()).Show(), nil
}

// newUnlockPage returns a page that only unlocks the desk, and then leads to a path.
func newUnlockPage(r *web.Request, i *session.Session, next string) *web.LockedPage {
	return &web.LockedPage{Act: r.Translate("unlock"), Action: "/unlock/" + i.Name,
		Fields: url.Values{"back": {next}}, Passphrase: r.NewPassphrase(i)}
}

// handleUnlock is reached once guardLock has taken the passphrase.
func handleUnlock(r *web.Request) (*web.Response, error) { return web.Redirect(returnPath(r)), nil }

// holdPost asks for the passphrase. The post is repeated with it only if the page can name the act:
// a passer-by may have pressed the button, and left the page for the officer to find.
func holdPost(r *web.Request, i *session.Session, failure *fault.Failure) (*web.Response, error) {
	// A browser shows no answer until it has sent all.
	defer io.Copy(io.Discard, r.Body)
	if r.IsUpload() {
		if err := readWithoutFiles(r); err != nil {
			return nil, err
		}
	}

	p := newUnlockPage(r, i, returnPath(r))
	if act, remark := nameAct(r); act != "" {
		p.Act, p.Remark, p.Action, p.Fields = act, remark, r.URL.RequestURI(), r.PostForm
	} else {
		p.Typed = r.PostedWords()
	}
	if p.Fields.Has("sign") { // this page does not show what would be signed
		p.Fields.Del("sign")
		p.Fields.Set("do", "review")
	}
	p.Failure = failure
	return p.Show(), nil
}

// nameAct returns the words for what a post does, or "".
func nameAct(r *web.Request) (act, remark string) {
	do := r.PostForm.Get("do")
	switch r.Pattern {
	case "POST /withdraw/{instrument}/{id}":
		return r.Translate("withdraw"), ""
	case "POST /lost/{instrument}/{id}":
		return r.Text("attention.lost-dismiss"), r.Text("attention.lost-dismiss-means")
	case "POST /exercise/{instrument}/{id}":
		return r.Text("exercise.open-form"), ""
	case "POST /hits":
		return r.Translate("hits-dismiss"), ""
	case "POST /flood/{instrument}/unsent/{name}":
		return r.TranslateFormText("flood-discard"), ""
	case "POST /telephoned/{instrument}/{party}":
		party := r.Formatter().PartyName(hotline.Party(r.PathValue("party")))
		return r.Text("attention.take", "party", party), r.Text("attention.take-means")
	case "POST /mobile/{instrument}":
		return map[string]string{"remove": r.Text("mobile.remove"), "cancel": r.Text("mobile.cancel"),
			"forbid-release": r.Text("mobile.forbid-release")}[do], ""
	case "POST /report/{instrument}", "POST /warn/{instrument}", "POST /write/{instrument}/{kind}",
		"POST /flood/{instrument}":
		if do == "clear" || do == "cancel" {
			return r.TranslateFormText("clear"), ""
		}
		return r.Translate("unlock-and-keep"), ""
	}
	return "", ""
}

// readWithoutFiles reads the typed answers of an upload into r.PostForm. A page cannot hold a file,
// so a form with one is only saved, and shown again for the officer to pick it.
func readWithoutFiles(r *web.Request) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return err
	}

	hasFile := false
	for room := int64(auth.MaxPost); ; {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		if part.FileName() != "" {
			hasFile = true
			continue
		}
		text, err := io.ReadAll(io.LimitReader(part, room))
		if room -= int64(len(text) + len(part.FormName()) + 1); err != nil {
			return err
		} else if room <= 0 {
			return web.FormTooLargeError()
		}
		r.PostForm.Add(part.FormName(), string(text))
	}

	if hasFile && r.PostForm.Get("do") == "review" {
		r.PostForm.Del("do")
	}
	return r.CheckFormSize()
}
