package console

import (
	"bytes"
	"html"
	"mime/multipart"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/unlock"
)

// isLockedPage is what only the page of guardLock has.
const isLockedPage = `id="locked"`

// answerLock types a passphrase into the page of guardLock, and presses its button.
func (b *bed) answerLock(page *shown, typed string) *shown {
	b.Helper()
	form := regexp.MustCompile(`(?s)id="locked" method="post" action="([^"]+)"(.*?)</form>`).FindStringSubmatch(page.Text)
	if form == nil {
		b.Fatalf("%s does not ask for the passphrase:\n%s", page.Path, page.Text)
	}
	fields := []string{"passphrase", typed}
	for _, m := range regexp.MustCompile(`name="([^"]+)" value="([^"]*)"`).FindAllStringSubmatch(form[2], -1) {
		fields = append(fields, m[1], html.UnescapeString(m[2]))
	}
	return b.Browser.Post(html.UnescapeString(form[1]), fields...)
}

// Promise: at a locked desk no post reaches its view, also on a route that is added later. The
// exceptions here change nothing, or are tried by TestEveryActIsSignedOneWay and the test of notes.
func TestLockedDeskGuardsEveryRoute(t *testing.T) {
	t.Parallel()
	passes := strings.Fields(`/language /lock /search /hits/filter /print/{instrument} /print/{instrument}/{party}/{id}
		/sheet/{sheet} /talk/{instrument} /traffic/{instrument} /together/{instrument} /test/{instrument}
		/picture/{instrument} /shift/{instrument} /acknowledge/{instrument}/{id} /rota/{instrument}/{way} /exercise/{instrument}
		/note/{instrument}/{party}/{id}`)
	b := newBedOf(t, "O1", "cyber", "nuclear")
	b.Console.site.Lock.LockAllConventions()
	b.Console.site.Lock.UnlockForConvention("cyber")
	routes := b.Console.routes()
	routes["POST /added-later"], routes["DELETE /added-later/{instrument}"] = nil, nil
	for pattern := range routes {
		method, path, _ := strings.Cut(pattern, " ")
		if method == http.MethodGet {
			continue
		}
		r, err := http.NewRequest(method, "/", strings.NewReader("do=remove&passphrase=a+guess"))
		b.must(err)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if r.Pattern = pattern; strings.Contains(path, "{instrument}") {
			r.SetPathValue("instrument", "nuclear")
		}
		reached := false
		_, err = guardLock(&web.Request{Request: r, Book: b.Console.codebookFor(r), Site: b.Console.site},
			func(*web.Request) (*web.Response, error) {
				reached = true
				return nil, nil
			})
		if err != nil || reached != slices.Contains(passes, path) {
			t.Errorf("%s: reaches its view: %t, %v", pattern, reached, err)
		}
	}
}

// Promise: a passer-by neither withdraws a draft nor dismisses a hit. The officer is told what the
// passphrase is for, and need not press the button again.
func TestLockedDeskLosesNoWork(t *testing.T) {
	t.Parallel()
	b, hit := newBed(t, "O1"), outboundHit(1)
	b.Group.Report(hit)
	b.signWarningWithoutTargets("/warn/hotline", "precedence", "FLASH")
	list := b.Browser.Post("/hits", "key", hit.Key)
	for name, act := range map[string]struct {
		press  func() *shown
		isDone func() bool
	}{
		"Withdraw this draft": {
			func() *shown { return b.Browser.Post("/withdraw/hotline/" + b.Group.Drafts()[0].ID.String()) },
			func() bool { return len(b.Group.Drafts()) == 0 }},
		"Dismiss for all officers": {
			func() *shown { return b.confirmDismissal(list) },
			func() bool { return b.Group.Status().Triage == 0 }},
	} {
		b.Browser.Post("/lock")
		asked := b.answerLock(act.press().Has(name), "a guess").Has(name).Lacks("a guess")
		if act.isDone() || asked.Status != http.StatusUnprocessableEntity {
			t.Errorf("%s: done without the passphrase, or status %d", name, asked.Status)
		}
		if b.answerLock(asked, passphrase); !act.isDone() {
			t.Errorf("%s: not done with the passphrase", name)
		}
	}
}

// Promise: a passer-by cannot overwrite or clear an unsent form. What the officer has typed into a
// form of a desk that has locked meanwhile is not lost.
func TestLockedDeskKeepsUnsentForms(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	const form = "/write/hotline/inquiry"
	b.Browser.Post(form, "do", "autosave", "question", "The first words.")
	b.Browser.Post("/lock")
	b.Browser.Post(form, "do", "autosave", "question", "Scribble.").Has(isLockedPage)
	b.Browser.Post(form, "do", "clear").Has(isLockedPage, "Start afresh")
	b.answerLock(b.Browser.Get(form), passphrase).Has("The first words.")

	b.Browser.Post("/lock")
	const typed = "Is <203.0.113.5> at https://bad.example/ yours?\r\nAnd\t\u200fthis?"
	b.answerLock(b.Browser.Post(form, "do", "keep", "question", typed), passphrase)
	held := b.Console.site.Unsent.SavedNewestFirst()[0].Answers
	b.Browser.Post(form, "do", "keep", "question", typed)
	if direct := b.Console.site.Unsent.SavedNewestFirst()[0].Answers; !reflect.DeepEqual(held, direct) {
		t.Errorf("a locked desk has saved %q, and an open one %q", held, direct)
	}

	b.Browser.Post("/lock")
	var body bytes.Buffer
	upload := multipart.NewWriter(&body)
	_, err := upload.CreateFormFile("pick-file", "evidence.log")
	b.must(err)
	b.must(upload.WriteField("question", "Beside a file."))
	b.must(upload.WriteField("do", "review"))
	b.must(upload.Close())
	asked := b.Browser.read(b.Browser.Client.Post(b.Browser.base+form, upload.FormDataContentType(), &body))
	if page := b.answerLock(asked, passphrase).Has("Beside a file."); page.Path != form {
		t.Errorf("a form that has lost its file leads to %s", page.Path)
	}
}

// Promise: hotline lock locks the desk too, each time.
func TestLockCommandLocksTheDesk(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	for range 2 {
		b.Browser.Get("/warn").Lacks(isLockedPage)
		_, err := unlock.StopSigning(b.Console.Sessions[0].Settings.Home)
		b.must(err)
		b.answerLock(b.Browser.Get("/warn"), passphrase)
	}
}
