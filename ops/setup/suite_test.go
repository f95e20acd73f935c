package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/setup/internal/parcel"
)

// Promise: a new convention gets the newest suite that all parties speak, and setup says why it is
// not a newer one and what is missing then.
func TestNewConventionHasTheNewestCommonSuite(t *testing.T) {
	other := filepath.Join(t.TempDir(), "XA")
	run(t, other, Answers{Party: "XA", Nodes: []string{"192.0.2.1"}}, false)
	file := filepath.Join(other, PublicDir, parcel.ProgramFile)
	for _, c := range []struct {
		name, version string
		given         Answers
		suite         uint64
		says          []string
	}{
		{"this program", "", Answers{}, 3, []string{"suite 3: it is the newest"}},
		{"without nodes", "", Answers{Post: "desk@xb.example"}, 3, nil},
		{"asked for", "", Answers{Suite: 1}, 1, []string{"suite 2 adds: questions", "suite 3 adds: requests"}},
		{"newer program", `{"party":"XA","suite":9}`, Answers{}, 3, nil},
		{"older program", `{"party":"XA","suite":2}`, Answers{}, 2, []string{"program of XA speaks", "suite 3 adds"}},
		{"released folder", "none", Answers{}, 2, []string{"no public folder of XA names", "suite 3 adds"}},
		{"asked for too much", "none", Answers{Suite: 3}, 3, []string{"WARNING: no public folder of XA"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.version == "none" {
				os.Remove(file)
			} else if c.version != "" {
				writeFiles(t, filepath.Dir(file), map[string]string{parcel.ProgramFile: c.version})
			}
			given := c.given
			given.Party, given.From, given.NoStart = "XB", []string{other}, true
			if given.Post == "" {
				given.Nodes = []string{"192.0.2.2"}
			}
			ceremony, people := heard(t, filepath.Join(t.TempDir(), "XB"), given)
			ceremony.People = agreeing{people}
			if _, err := ceremony.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			draft, err := loadDraft(filepath.Join(ceremony.Dir, PublicDir, DraftFile))
			if err != nil || draft == nil || draft.Convention.Suite != c.suite {
				t.Fatalf("draft %+v, %v; want suite %d", draft, err, c.suite)
			}
			told := strings.Join(people.told, "\n")
			for _, want := range c.says {
				if !strings.Contains(told, want) {
					t.Errorf("setup does not say %q:\n%s", want, told)
				}
			}
		})
	}
}

// agreeing records what the ceremony prints, and answers every question with yes.
type agreeing struct{ *listeners }

func (agreeing) Agree(string) (bool, error) { return true, nil }
