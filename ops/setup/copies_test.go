package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Promise: a later edit of the channels, numbers or networks reaches the folders of nodes and
// officers if people agree. A script changes none, and a copy that was edited since stays.
func TestLaterEditsReachTheirCopies(t *testing.T) {
	w, all := newWorld(t, 2)
	b := all[1]
	b.run(all[0].run(w.mailKeys(all[0], b)))
	const edit = "203.0.113.0" // it serves as a server and as a number too
	files := filesOf(os.DirFS(b.dir))
	writeFiles(t, b.dir, map[string]string{NetworksFile: edit + "/24",
		pagingFile:      strings.Replace(files[pagingFile], "ntfy.example.org", edit, 1),
		"contacts.toml": strings.Replace(files["contacts.toml"], "+00 0 0100", edit, 1)})
	for i, name := range []string{NetworksFile, pagingFile, "contacts.toml", "XB-R1/contacts.toml"} {
		if err := os.Chtimes(filepath.Join(b.dir, name), time.Time{}, time.Now().AddDate(0, 0, i+1)); err != nil {
			t.Fatal(err)
		}
	}
	must(runWithYes(t, b.dir, Answers{}))
	b.declines = "has changed"
	b.run()
	before := filesOf(os.DirFS(b.dir))
	b.declines = ""
	b.run()
	after := filesOf(os.DirFS(b.dir))
	for name, want := range map[string]int{"XB-1/hotlined.toml": 2, "recovery-kit/XB-1/hotlined.toml": 2,
		"XB-O1/profile.toml": 1, "XB-O1/contacts.toml": 1, "XB-R1/contacts.toml": 0} {
		if before[name] != files[name] || strings.Count(after[name], edit) != want {
			t.Errorf("%s has changed without a yes, or is now:\n%s", name, after[name])
		}
	}
	must(homeHasKey(filepath.Join(b.dir, "XB-O1")))
}
