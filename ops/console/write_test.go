package console

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// Promise: a form left open is there after a restart, only the officer can read it, and it is gone
// when the statement is sent.
func TestBegunFormOutlivesTheConsole(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	const place = "/write/hotline/text"
	b.Browser.Get("/write").Has(place)
	key := b.formKey()
	b.Browser.Post(place, "do", "keep", "to", "XB", "text", "Half a sent").Has("Half a sent", "Kept on this machine")
	home := b.Console.Home
	err := filepath.WalkDir(filepath.Join(home, unsentDir), func(path string, e fs.DirEntry, err error) error {
		if info, err := e.Info(); err != nil || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s: %v, %v", path, info.Mode(), err)
		}
		if text, _ := os.ReadFile(path); strings.Contains(string(text), "Half a sent") {
			t.Errorf("%s is not sealed", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	later := newUnsentForms(home)
	if list := later.savedNewestFirst(); len(list) != 0 {
		t.Errorf("without the key: %+v", list)
	}
	if err := later.setKey("hotline", key); err != nil {
		t.Fatal(err)
	}
	if list := later.savedNewestFirst(); len(list) != 1 || list[0].Answers.Text("text") != "Half a sent" || list[0].URL() != place {
		t.Fatalf("after a restart: %+v", list)
	}
	b.Browser.Get("/write").Has("Left open")
	sheet := b.Browser.Post(place, "do", "review", "to", "XB", "text",
		"A whole sentence.").Has("I, XA-O1, sign this text and send it to XB.", "A whole sentence.")
	if len(later.savedNewestFirst()) != 1 {
		t.Error("the form is gone before the signature")
	}
	b.Browser.Post(sheet.Link("/sheet/")).Has("Not delivered yet")
	if list := later.savedNewestFirst(); len(list) != 0 {
		t.Errorf("after the statement was sent: %+v", list)
	}
}

// formKey waits until the console has the key of its forms.
func (b *bed) formKey() formKey {
	for l := b.Console.unsent; ; time.Sleep(time.Millisecond) {
		l.mu.Lock()
		key, ok := l.keys["hotline"]
		l.mu.Unlock()
		if ok {
			return key
		}
	}
}

// Promise: a form that a released version left unsealed still opens. It is sealed as soon as there
// is a key, like one that was begun before that, and both follow a change of the key.
func TestFormsAreSealedOnceThereIsAKey(t *testing.T) {
	l := newUnsentForms(t.TempDir())
	released := `{"instrument":"hotline","kind":"text","answers":{"text":["At 203.0.113.1."]},"at":1}`
	path := l.filePath(&unsentForm{Instrument: "hotline", Kind: "text"})
	err := errors.Join(os.MkdirAll(l.dir, 0o700), os.WriteFile(path, []byte(released), 0o600),
		l.put(&unsentForm{Instrument: "hotline", Kind: "inquiry", Answers: officer.Answers{"text": {"At 203.0.113.2."}}, At: 2}))
	if list := l.savedNewestFirst(); err != nil || len(list) != 2 {
		t.Fatalf("without a key: %+v, %v", list, err)
	}
	for _, key := range []formKey{{secret: [32]byte{1}}, {secret: [32]byte{2}}} {
		later := newUnsentForms(filepath.Dir(l.dir))
		err := errors.Join(l.setKey("hotline", key), later.setKey("hotline", key))
		if list := later.savedNewestFirst(); err != nil || len(list) != 2 || list[1].Answers.Text("text") != "At 203.0.113.1." {
			t.Fatalf("after a restart: %+v, %v", list, err)
		}
		for path := range later.filesLocked() {
			if text, _ := os.ReadFile(path); strings.Contains(string(text), "203.0.113") {
				t.Errorf("not sealed: %s", text)
			}
		}
	}
	if newUnsentForms(filepath.Dir(l.dir)).setKey("hotline", formKey{secret: [32]byte{3}}) == nil {
		t.Error("nobody is told of forms that do not open")
	}
}

// Promise: a wrong answer is named next to its question, and nothing is lost.
func TestWrongAnswerStaysInTheForm(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	got := b.Browser.Post("/write/hotline/text", "do", "review", "to", "XB", "text", "Words stay.", "tlp", "PINK")
	got.Has(`<p class="error">`, "Words stay.", `aria-invalid="true"`)
	if got.Status != 422 {
		t.Errorf("status %d", got.Status)
	}
	for _, path := range []string{"/write/hotline/laundry", "/write/hotline/line-test", "/write/other/text",
		"/write/hotline/reply?about=<script>"} {
		if got := b.Browser.Get(path); got.Status < 400 || strings.Contains(got.Text, "<script>") {
			t.Errorf("%s: %d", path, got.Status)
		}
	}
}

// Promise: the officer reads the preview in any language, and it shows the form as its reader will
// see it.
func TestPreviewInEveryLanguage(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	for _, l := range codebook.Languages {
		got := b.Browser.Post("/write/hotline/text", "do", "keep", "to", "XB", "text",
			"Words <b>of</b> the author.", "precedence", "IMMEDIATE", "preview", string(l))
		_, shown, _ := strings.Cut(got.Text, `id="shown"`)
		for _, text := range []string{codebook.Open(l).Word("precedence", "IMMEDIATE"), "Words &lt;b&gt;of&lt;/b&gt; the author."} {
			if !strings.Contains(shown, text) {
				t.Errorf("%s: the preview lacks %q:\n%s", l, text, shown)
			}
		}
	}
}

// Promise: the machine keeps a bounded number of begun forms, the newest ones, and skips damaged
// files.
func TestBegunFormsAreBounded(t *testing.T) {
	l := newUnsentForms(t.TempDir())
	l.keys["hotline"] = formKey{}
	for n := range maxUnsent + 3 {
		u := &unsentForm{Instrument: "hotline", Kind: "reply", About: strings.Repeat("a", n+8),
			Answers: officer.Answers{}, At: hotline.Time(n + 1)}
		if err := l.put(u); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(l.dir, "x.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if list := l.savedNewestFirst(); len(list) != maxUnsent || list[0].At != maxUnsent+3 {
		t.Errorf("%d forms, the newest of %d", len(list), list[0].At)
	}
}
