package browser_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

const (
	manyParties = 20
	manyPieces  = 40 // of evidence
)

// Promise: the case of a question begins with the whole question and a bar of the votes, and meets
// WCAG 2.2 AA. With -guide the test renews the picture of a vote.
func TestVote(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 6, Nodes: 1, Suite: hotline.Suite3})
	const text = "Do we ask XC to let an adviser examine the attack on the power stations of XB?"
	question := b.sayToAll(b.Party("XB"), "A1", network.Letter{Kind: hotline.KindQuestion,
		Body: &hotline.Question{Matter: 1, Language: "en", Text: text, Options: []string{"Yes", "No"},
			Closes: hotline.Time(time.Now().Add(24 * time.Hour).UnixMilli()), Share: hotline.Share{Num: 2, Den: 3},
			Concerned: []hotline.Party{"XC"}}})
	for party, choice := range map[hotline.Party]uint8{"XB": 1, "XC": 2, "XD": 1, "XE": 1} {
		voter := b.Party(party)
		b.holds(voter, question.ID.String())
		position := b.sayToAll(voter, "A1", network.Letter{Kind: hotline.KindPosition, Case: question.InCase(),
			Re: &question.ID, Body: &hotline.Position{Choice: choice, Confidence: 2}})
		b.holds(b.Party("XA"), position.ID.String())
	}
	p := b.enter(t, "XA-A1", b.console("XA-A1"), browser.Look{})
	p.open("/case/hotline/" + question.InCase().Key())
	p.see(`.vote:has-text("` + text + `"):has(rect.for[width="3"]):has(line.needed[x1="4"])`)
	p.inspect("vote")
	p.illustrate("vote", 800)
	p.sound()
}

// BenchmarkQuestion opens the case of a question in a browser, in a network of 20 parties, each
// with a position. With -screens DIR it also writes pictures of the case and of the forms:
//
//	HOTLINE_LONG=1 go test ./testnet/browser -run "^$" -bench Question -benchtime 20x -screens DIR
func BenchmarkQuestion(b *testing.B) {
	t := newBedOf(b, network.Options{Parties: manyParties, Nodes: 1, Suite: hotline.Suite2})
	question := t.assembly()
	p := t.enter(b, "XA-A1", t.console("XA-A1"), browser.Look{})
	path := p.origin() + "/case/hotline/" + question.InCase().Key()
	p.must(p.Goto(path)) // fills the console's caches
	shown := eval[int](p, `document.querySelectorAll('.thread > li').length`)
	if shown < manyParties {
		b.Fatalf("the case shows %d statements, fewer than its %d positions", shown, manyParties)
	}
	pids := []int{t.Party("XA").Nodes[0].PID(), t.desk}
	open := func(path string) (answered, loaded float64) {
		p.must(p.Goto(path))
		times := eval[[2]float64](p, `(() => { const n = performance.getEntriesByType('navigation')[0]; return [n.responseEnd - n.requestStart, n.domContentLoadedEventEnd]; })()`)
		return times[0], times[1]
	}
	var answered, loaded, floor float64
	var used time.Duration
	for b.Loop() {
		before := processorTime(b, pids)
		a, l := open(path)
		used += processorTime(b, pids) - before
		_, least := open(p.origin() + "/write") // a view without data of the group
		answered, loaded, floor = answered+a, loaded+l, floor+least
	}
	b.ReportMetric(float64(used.Milliseconds())/float64(b.N), "ms-processor")
	b.ReportMetric(float64(shown), "statements")
	b.ReportMetric(floor/float64(b.N), "ms-shown-floor")
	b.ReportMetric(answered/float64(b.N), "ms-answer")
	b.ReportMetric(loaded/float64(b.N), "ms-shown")
	if *screens != "" {
		about := "?about=" + question.ID.String()
		p.pictures("case", path)
		p.pictures("asked", p.origin()+"/statement/hotline/"+question.ID.String())
		p.pictures("question", p.origin()+"/write/hotline/question")
		p.pictures("positions", p.origin()+"/write/hotline/position")
		p.pictures("position", p.origin()+"/write/hotline/position"+about)
		o := t.enter(b, "XA-O1", t.console("XA-O1"), browser.Look{})
		o.pictures("cases", o.origin()+"/write/hotline/evidence")
		o.pictures("evidence", o.origin()+"/write/hotline/evidence"+about)
	}
}

// processorTime returns the processor time that processes have used, from the 14th and 15th field
// of their stat files in hundredths of a second.
func processorTime(b *testing.B, pids []int) (sum time.Duration) {
	for _, pid := range pids {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err != nil {
			b.Fatal(err)
		}
		for _, ticks := range strings.Fields(string(text))[13:15] {
			n, err := strconv.Atoi(ticks)
			if err != nil {
				b.Fatal(err)
			}
			sum += time.Duration(n) * 10 * time.Millisecond
		}
	}
	return sum
}

// sayToAll sends a statement of a party to all others.
func (b *bed) sayToAll(from *network.Party, post string, l network.Letter) *hotline.Statement {
	l.Precedence = hotline.Priority
	for _, p := range b.Parties {
		if p != from {
			l.To = append(l.To, p.Code)
		}
	}
	if l.With = from.Officer("R1"); post != "O1" {
		l.With = nil
		st, _, err := from.Officer(post).Say(b.Context(), l)
		if err != nil {
			b.Fatal(err)
		}
		return st
	}
	id, err := from.Officer(post).Draft(b.Context(), l)
	if err != nil {
		b.Fatal(err)
	}
	st, _, err := from.Officer("R1").Release(b.Context(), id)
	if err != nil {
		b.Fatal(err)
	}
	return st
}

// assembly has XB ask all other parties a question. All parties show evidence and give a position.
// It returns when XA holds every statement.
func (b *bed) assembly() *hotline.Statement {
	b.Helper()
	question := b.sayToAll(b.Parties[1], "A1", network.Letter{Kind: hotline.KindQuestion, Body: &hotline.Question{Matter: 1, Language: "en",
		Text:    "Do the networks of XC take part in the attack on the power stations of XB?",
		Options: []string{"Yes, by our own sensors", "No", "Not known"},
		Closes:  hotline.Time(time.Now().Add(time.Hour).UnixMilli()), Share: hotline.Share{Num: 2, Den: 3},
		Concerned: []hotline.Party{"XC"}}})
	for _, p := range b.Parties {
		b.holds(p, question.ID.String())
	}
	list := []*hotline.Statement{}
	for i := range manyPieces {
		list = append(list, b.sayToAll(b.Parties[i%manyParties], "O1", network.Letter{Kind: hotline.KindEvidence, Case: question.InCase(),
			Body: &hotline.Evidence{Obtained: 1, Language: "en",
				Text: "Our sensors saw flows from these networks to the control network."}}))
	}
	for i, p := range b.Parties {
		list = append(list, b.sayToAll(p, "A1", network.Letter{Kind: hotline.KindPosition, Case: question.InCase(), Re: &question.ID,
			Body: &hotline.Position{Choice: uint8(1 + i%5/3), Confidence: 2, Language: "en", Text: "By our own log."}}))
	}
	for _, st := range list {
		b.holds(b.Parties[0], st.ID.String())
	}
	return question
}

// holds waits until a party's log holds the statement with this id, and returns its author.
func (b *bed) holds(p *network.Party, id string) *network.Party {
	b.Helper()
	for {
		if r, err := p.Officer("A1").Ask(b.Context(), &desk.Request{Show: &desk.ShowRequest{ID: id}}); err == nil {
			st, err := hotline.Parse(r.Show.Raw)
			if err != nil {
				b.Fatal(err)
			}
			return b.Party(st.Header.From)
		} else if hotline.CodeOf(err) != hotline.CodeNotFound || !timing.Sleep(b.Context(), 100*time.Millisecond) {
			b.Fatalf("statement %s at %s: %v", id, p.Code, err)
		}
	}
}

// pictures writes a picture of a view in three languages, at the width of a telephone and of a
// laptop.
func (p *page) pictures(name, address string) {
	p.t.Helper()
	for _, l := range []codebook.Language{codebook.English, "fr", "ar"} {
		p.read(l)
		p.must(p.Goto(address))
		for _, width := range []int{360, 1280} {
			p.must(p.Size(width, 800))
			p.must(p.Shot(filepath.Join(*screens, fmt.Sprintf("question-%s-%s-%d.png", name, l, width))))
		}
	}
}
