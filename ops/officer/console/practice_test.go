package console

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
)

// markPractice gives a session the settings that it would have with this text in its practice file.
func (b *bed) markPractice(s *officer.Session, text string) {
	b.Helper()
	b.must(os.WriteFile(filepath.Join(s.Settings.Home, home.PracticeFile), []byte(text), 0o600))
	settings, err := home.LoadSettings(s.Settings.Home)
	b.must(err)
	s.Settings = settings
}

// Promise: a desk for practice says so on its pages, in its reports and on the telephone's site. A
// real desk never does, even with a copy of another home's mark.
func TestOnlyAPracticeDeskIsMarked(t *testing.T) {
	for _, name := range []string{"own", "copied", "empty"} {
		t.Run(name, func(t *testing.T) {
			b := newParties(t, hotline.Suite2)
			text := map[string]string{"own": b.XA.Convention.ID.String() + "\n", "copied": strings.Repeat("ab", 32)}[name]
			m := b.withMobile("L1", "", func(s *officer.Session) { b.markPractice(s, text) })
			m.ring("An attack.", hotline.TLPAmber)

			pages := []*shown{m.fetch(http.MethodGet, "/", "", nil)}
			for _, path := range []string{"/", "/nowhere", "/print/hotline", "/print/hotline?up-to=TLP:GREEN"} {
				pages = append(pages, m.Browser.Get(path))
			}
			for _, page := range pages {
				if name == "own" {
					page.Has(">PRACTICE<")
				} else {
					page.Lacks("PRACTICE")
				}
			}
		})
	}
}

// Promise: a desk that also rings for a real convention is not marked for practice.
func TestDeskWithARealConventionIsNotMarked(t *testing.T) {
	b := newParties(t, hotline.Suite2)
	practice, actual := b.session(b.startGroup(), "L1"), b.session(b.startGroup(), "L1")
	b.markPractice(practice, b.XA.Convention.ID.String())
	practice.Settings.Name = "practice"
	b.run(practice, actual)
	b.Browser.Get("/").Has(`id="view"`).Lacks("PRACTICE")
}
