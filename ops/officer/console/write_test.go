package console

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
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
	err := filepath.WalkDir(filepath.Join(home, "unsent"), func(path string, e fs.DirEntry, err error) error {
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
	later := session.NewUnsentForms(home)
	if list := later.SavedNewestFirst(); len(list) != 0 {
		t.Errorf("without the key: %+v", list)
	}
	if err := later.SetKey("hotline", key); err != nil {
		t.Fatal(err)
	}
	if list := later.SavedNewestFirst(); len(list) != 1 || list[0].Answers.Text("text") != "Half a sent" || list[0].URL() != place {
		t.Fatalf("after a restart: %+v", list)
	}
	b.Browser.Get("/write").Has("Left open")
	sheet := b.Browser.Post(place, "do", "review", "to", "XB", "text",
		"A whole sentence.").Has("I, XA-O1, sign this text and send it to XB.", "A whole sentence.")
	if len(later.SavedNewestFirst()) != 1 {
		t.Error("the form is gone before the signature")
	}
	b.Browser.Post(sheet.Link("/sheet/")).Has("Not delivered yet")
	if list := later.SavedNewestFirst(); len(list) != 0 {
		t.Errorf("after the statement was sent: %+v", list)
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

// formKey waits until the console seals its forms, and returns their key.
func (b *bed) formKey() session.FormsKey {
	b.Helper()
	store := b.Console.site.Unsent
	probe := &session.UnsentForm{Instrument: "hotline", Kind: "probe"}
	if err := store.Put(probe); err != nil {
		b.Fatal(err)
	}
	b.Group.Await("a sealed form", func() bool { // A form stays in memory until there is a key.
		files, _ := filepath.Glob(filepath.Join(b.Console.Home, "unsent", "[^.]*.json"))
		return len(files) > 0
	})
	key, known := fetchFormKey(b.Context(), b.Console.site.Sessions.Current()[0])
	if err := store.Remove(probe); err != nil || !known {
		b.Fatalf("the group gave a key: %t; %v", known, err)
	}
	return key
}
