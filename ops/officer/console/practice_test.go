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

// Promise: each download of a desk for practice says so in its name, and in its title if it has
// one. No download of a real desk does.
func TestDownloadsOfAPracticeDeskAreMarked(t *testing.T) {
	t.Parallel()
	for _, isPractice := range []bool{true, false} {
		parties := newParties(t, hotline.Suite2)
		parties.Group = parties.startGroup()
		s := parties.session(parties.Group, "L1")
		if isPractice {
			parties.markPractice(s, parties.XA.Convention.ID.String())
		}
		parties.run(s)
		b := parties.withCase()
		export := "/export/hotline/" + b.Group.Statements()[0].ID.String()
		b.Group.Take(b.XA.By(b.XA.Header(hotline.KindLadder, b.Time()), b.XA.Watches(1, b.Time()), "A1"))
		file := "/file/hotline/" + b.show(b.sealFile("log", "a line")).String()

		hasTitle := map[string]bool{export + "/stix": true, export + "/misp": true, export + "/misp?case": true,
			export + "/stix?case": true, "/rota/hotline?save=ics": true,
			export + "/csv?case": false, "/rota/hotline?save=csv": false, "/figures?format=csv": false, file: false}
		for path, titled := range hasTitle {
			name, content := b.fetchDownload(path)
			if strings.HasPrefix(name, "PRACTICE-") != isPractice ||
				strings.Contains(string(content), "PRACTICE: ") != (isPractice && titled) {
				t.Errorf("%s is saved as %s:\n%s", path, name, content)
			}
		}
		name, files := b.saveAtDesk(b.id)
		if strings.HasPrefix(name, "PRACTICE-") != isPractice ||
			strings.Contains(files["index.html"], ">PRACTICE<") != isPractice {
			t.Errorf("the case is saved as %s", name)
		}
	}
}
