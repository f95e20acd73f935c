package session

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
)

// Promise: a form that a released version left unsealed still opens. It is sealed as soon as there
// is a key, like one that was begun before that, and both follow a change of the key.
func TestFormsAreSealedOnceThereIsAKey(t *testing.T) {
	l := NewUnsentForms(t.TempDir())
	released := `{"instrument":"hotline","kind":"text","answers":{"text":["At 203.0.113.1."]},"at":1}`
	path := l.filePath(&UnsentForm{Instrument: "hotline", Kind: "text"})
	err := errors.Join(os.MkdirAll(l.dir, 0o700), os.WriteFile(path, []byte(released), 0o600),
		l.Put(&UnsentForm{Instrument: "hotline", Kind: "inquiry", Answers: form.Answers{"text": {"At 203.0.113.2."}}, At: 2}))
	if list := l.SavedNewestFirst(); err != nil || len(list) != 2 {
		t.Fatalf("without a key: %+v, %v", list, err)
	}
	for _, key := range []FormsKey{{Secret: [32]byte{1}}, {Secret: [32]byte{2}}} {
		later := NewUnsentForms(filepath.Dir(l.dir))
		err := errors.Join(l.SetKey("hotline", key), later.SetKey("hotline", key))
		if list := later.SavedNewestFirst(); err != nil || len(list) != 2 || list[1].Answers.Text("text") != "At 203.0.113.1." {
			t.Fatalf("after a restart: %+v, %v", list, err)
		}
		for path := range later.filesLocked() {
			if text, _ := os.ReadFile(path); strings.Contains(string(text), "203.0.113") {
				t.Errorf("not sealed: %s", text)
			}
		}
	}
	if NewUnsentForms(filepath.Dir(l.dir)).SetKey("hotline", FormsKey{Secret: [32]byte{3}}) == nil {
		t.Error("nobody is told of forms that do not open")
	}
}

// Promise: the machine keeps a bounded number of begun forms, the newest ones, and skips damaged
// files.
func TestBegunFormsAreBounded(t *testing.T) {
	l := NewUnsentForms(t.TempDir())
	l.keys["hotline"] = FormsKey{}
	for n := range MaxForms + 3 {
		u := &UnsentForm{Instrument: "hotline", Kind: "reply", About: strings.Repeat("a", n+8),
			Answers: form.Answers{}, At: hotline.Time(n + 1)}
		if err := l.Put(u); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(l.dir, "x.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if list := l.SavedNewestFirst(); len(list) != MaxForms || list[0].At != MaxForms+3 {
		t.Errorf("%d forms, the newest of %d", len(list), list[0].At)
	}
}
