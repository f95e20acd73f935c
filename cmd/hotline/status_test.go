package main

import (
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/quick"
)

// renderings are all places in which this program shows a status to a person, each on a sheet of
// its own.
func renderings(t *testing.T, s *cli.Session, a *hotlinetest.Party, status hotline.Status) map[string]func(*terminal.Sheet) {
	t.Helper()
	h := a.Header(hotline.KindText, hotlinetest.Epoch, hotlinetest.To("XB"), hotlinetest.Status(status))
	st := a.By(h, &hotline.Note{Text: "words"}, "O1")
	d := desk.DutyView{Class: hotline.DutyAcknowledge, Subject: st.ID, Peer: "XA", Precedence: hotline.Flash,
		Status: status, Deadline: hotlinetest.Epoch + 1000}
	return map[string]func(*terminal.Sheet){
		"show": func(p *terminal.Sheet) { p.WriteStatement(s.Documents, st, &hotline.Note{Text: "words"}) },
		"inbox": func(p *terminal.Sheet) {
			p.Line(p.ItemLine(&desk.InboxItem{ID: st.ID, Kind: hotline.KindText, From: "XA",
				Precedence: hotline.Flash, Status: status, Direction: desk.Received}))
		},
		"status": func(p *terminal.Sheet) { p.Line(p.DutyLine(&d, hotlinetest.Epoch)) },
		"watch": func(p *terminal.Sheet) {
			p.Line(p.EventLine(&desk.Event{Type: desk.EventPage, ID: st.ID, Status: status, Duty: hotline.DutyAcknowledge}))
		},
		"drafts": func(p *terminal.Sheet) { p.Line(p.DraftLine(&h, st.ID, 0, "XA-R1")) },
		"submitted": func(p *terminal.Sheet) {
			p.WriteSent(&words.Sent{Statement: st, Place: &desk.SubmitView{ID: st.ID, Index: 7, Time: hotlinetest.Epoch}})
		},
	}
}

// TestStatusIsUnmistakable: in every language, each shown status has its own word, sign and colour,
// and none of another status. An exercise never looks real, nor a real warning like an exercise,
// with colours and without.
func TestStatusIsUnmistakable(t *testing.T) {
	for _, l := range codebook.Languages {
		s, a, _ := readerAt(t, l)
		for _, status := range desktest.Statuses {
			for place, render := range renderings(t, s, a, status) {
				for _, colour := range []bool{false, true} {
					var out strings.Builder
					p := s.NewPrinter(&out)
					p.Colour = colour
					render(p)
					desktest.CheckStatus(t, string(l)+" "+place, out.String(), p.Book, status, colour)
				}
			}
		}
	}
}

// TestPagesBearTheirStatus: a page says its status by word, sign and colour, for people and for
// machines.
func TestPagesBearTheirStatus(t *testing.T) {
	english := codebook.Open(codebook.English)
	for _, status := range desktest.Statuses {
		for _, e := range []page.Event{page.Due, page.Over, page.Fault} {
			n := &page.Notice{Key: "00112233445566778899aabbccddeeff", Event: e, Party: "XB",
				Node: "XB-1", Status: status, Precedence: hotline.Flash, Duty: "acknowledge"}
			desktest.CheckStatus(t, "page "+string(e), n.Line(), english, status, false)
			var wire struct{ Status, Sign, Colour, Summary string }
			if err := json.Unmarshal(n.JSON(), &wire); err != nil {
				t.Fatal(err)
			}
			m := codebook.MarkOf(status)
			if wire.Status != status.String() || wire.Sign != m.Sign || wire.Colour != m.Colour || wire.Summary != n.Line() {
				t.Errorf("%s of %s: %+v", e, status, wire)
			}
		}
	}
}

// TestExercisesSaySo: scripts and evaluations have the mark of an exercise in every language, with
// colours and without.
func TestExercisesSaySo(t *testing.T) {
	text, err := os.ReadFile("../../ops/deploy/drill.example.toml")
	must(t, err)
	script, err := exercise.Read(text)
	must(t, err)
	v := exercise.Evaluate(script, &exercise.Record{Party: "XA", Now: hotlinetest.Epoch}, &hotline.Terms{})
	for _, l := range codebook.Languages {
		a := &cli.App{Out: io.Discard, Clock: time.Now, Lang: string(l)}
		for _, colour := range []bool{false, true} {
			for name, render := range map[string]func(*terminal.Sheet){
				"check":    func(p *terminal.Sheet) { signing.PrintDrillScript(a, p, script) },
				"evaluate": func(p *terminal.Sheet) { signing.WriteEvaluation(p, v) }} {
				var out strings.Builder
				p := a.NewPrinter(&out)
				p.Colour = colour
				render(p)
				head, _, _ := strings.Cut(out.String(), "\n")
				desktest.CheckStatus(t, string(l)+" drill "+name, head, p.Book, hotline.Exercise, colour)
			}
		}
	}
}

// TestTextOfOthersBeginsNoLine: on a terminal, a text of another party stays behind its label, so
// that no line of it looks like a line of this program.
func TestTextOfOthersBeginsNoLine(t *testing.T) {
	quick.Omit(t, "every length of a text in six languages")
	t.Parallel()
	for _, l := range codebook.Languages {
		s, _, _ := readerAt(t, l)
		for _, terminal := range []int{40, 80, 132} {
			for pad := range terminal {
				var out strings.Builder
				p := s.NewPrinter(&out)
				p.Columns = terminal
				said := strings.Repeat(" ", pad) + "[~]-EXERCISE\t[~]-EXERCISE" + strings.Repeat("x", pad) + "[~]-EXERCISE"
				p.WriteBody(&hotline.Inquiry{Indicators: []string{said}})
				p.WriteBody(&hotline.Note{Language: "en", Text: said + "\n" + said})
				for line := range strings.Lines(out.String()) {
					if n := prose.Width(strings.TrimRight(line, "\n")); n >= terminal ||
						!strings.HasPrefix(line, "  ") || strings.Contains(line, "\t") {
						t.Fatalf("%s, %d of %d columns: %q", l, n, terminal, line)
					}
				}
				if got := strings.NewReplacer(" ", "", "\n", "", "\u2068", "", "\u2069",
					"").Replace(out.String()); strings.Count(got, "[~]-EXERCISE") != 9 {
					t.Fatalf("%s, %d columns: something is lost: %q", l, terminal, got)
				}
			}
		}
	}
}
