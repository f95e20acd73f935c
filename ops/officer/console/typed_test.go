package console

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

// typedPosts has, for each route that takes typed words, a post whose last field gets them. {id} is
// a warning that we have received.
var typedPosts = map[string]string{
	"POST /talk/{instrument}":               "/talk/hotline to XB text",
	"POST /shift/{instrument}":              "/shift/hotline to XA-O2 text",
	"POST /note/{instrument}/{party}/{id}":  "/note/hotline/{case} do keep status ACTUAL note",
	"POST /write/{instrument}/{kind}":       "/write/hotline/inquiry do review to XB question",
	"POST /warn/{instrument}":               "/warn/hotline do review text",
	"POST /report/{instrument}":             "/report/hotline observation",
	"POST /flood/{instrument}":              "/flood/hotline do review question",
	"POST /rota/{instrument}/{way}":         "/rota/hotline/table zone UTC table",
	"POST /sheet/{sheet}":                   "/sheet/GONE text",
	"POST /mobile/{instrument}":             "/mobile/hotline do pair passphrase secret-guess name",
	"POST /search":                          "/search q",
	"POST /hits/filter":                     "/hits/filter q",
	"POST /print/{instrument}":              "/print/hotline summary",
	"POST /print/{instrument}/{party}/{id}": "/print/hotline/{case} summary",
}

// buttonPosts lists the routes whose forms have only buttons, choices or a file.
var buttonPosts = strings.Fields(`/language /lock /unlock/{instrument} /hits /test/{instrument} /picture/{instrument}
	/acknowledge/{instrument}/{id} /withdraw/{instrument}/{id} /lost/{instrument}/{id} /traffic/{instrument}
	/telephoned/{instrument}/{party} /together/{instrument} /flood/{instrument}/log /flood/{instrument}/unsent/{name}
	/exercise/{instrument} /exercise/{instrument}/file /exercise/{instrument}/{id}`)

// Promise: no form loses what was typed, whatever the refusal. The page that answers has the words,
// or holds them until the desk is unlocked. A new route fails this test until it is in a list
// above.
func TestNoRefusalLosesWhatWasTyped(t *testing.T) {
	t.Parallel()
	const words = "Words-of-a-tired-officer"
	b := newFaultyBed(t, "O1", "hotline")
	alert := b.alert()
	b.Group.Take(alert)
	for pattern := range b.Console.routes() {
		if path, isPost := strings.CutPrefix(pattern, "POST "); isPost && typedPosts[pattern] == "" && !slices.Contains(buttonPosts, path) {
			t.Errorf("%s is neither among the typed posts nor among the buttons", pattern)
		}
	}

	posts := 0
	tryAll := func(b *bed, refusal, instrument, rest string) {
		for _, pattern := range slices.Sorted(maps.Keys(typedPosts)) {
			post := strings.Fields(strings.NewReplacer("{case}", alert.InCase().Key(), "hotline", instrument).Replace(typedPosts[pattern]))
			posts++
			words := fmt.Sprintf("%s-%d-", words, posts) // those of an earlier post must not pass for them
			page := b.Browser.Post(post[0], append(post[1:], words+rest)...)
			if page.Lacks("secret-guess"); strings.Contains(page.Text, isLockedPage) && !strings.Contains(page.Text, words) {
				page = b.answerLock(page, passphrase)
				b.Console.site.Lock.LockAllConventions()
			}
			hasNothingToFilter := page.Path == "/hits" && page.Status == http.StatusOK
			if !strings.Contains(page.Text, words) && !hasNothingToFilter {
				t.Errorf("%s, %s: %s (%d) has lost the words", pattern, refusal, page.Path, page.Status)
			}
		}
	}
	tryAll(b, "too long", "hotline", strings.Repeat(" and more", hotline.MaxText/8))
	tryAll(b, "invalid", "hotline", "\u202e")
	tryAll(b, "oversized", "hotline", strings.Repeat(" ", auth.MaxForm))
	tryAll(b, "no such convention", "closed", "")
	tryAll(b.Colleague("R1"), "no right", "hotline", "\u202e")
	b.Console.site.Lock.LockAllConventions()
	tryAll(b, "locked", "hotline", "")
	b.Console.site.Lock.UnlockForConvention("hotline")

	review := b.Browser.Post("/shift/hotline", "to", "XA-O2", "text", words)
	b.wrongBy.Store(int64(20 * time.Minute))
	if old := b.Browser.Post(review.Link("/sheet/")).Has(words); old.Status == http.StatusOK {
		t.Error("an old review was signed")
	}
	b.wrongBy.Store(0)

	b.Group.relay.Refuse(func(*desk.Request) error { return hotline.Refuse(hotline.CodeBusy, "no leader") })
	tryAll(b, "no answer from the group", "hotline", "")
}

// Promise: a refusal names the answer that is wrong, and not a right one beside it.
func TestRefusalNamesTheWrongAnswer(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	i, alert := b.Console.site.Sessions.Current()[0], b.alert()
	b.Group.Take(alert)
	tried := 0
	for n := range form.Forms {
		f, about, valid := &form.Forms[n], "", form.Answers{}
		if f.About != "" && f.Kind != hotline.KindDetection {
			about = alert.ID.String()
		}
		for _, q := range i.Composer().Choices(f, nil) {
			if q.Must || q.Name == schema.Text {
				q.Must = true
				valid[q.Name] = []string{right(&q)}
			}
		}
		if _, err := i.Composer().Fill(t.Context(), f, about, valid); err != nil {
			continue // this form needs another subject or role
		}
		// With a second wrong answer, removing one does not make the statement valid.
		for _, first := range f.Fields() {
			for _, second := range f.Fields() {
				if !first.Body || second.Name != first.Name && second.Name != schema.Language {
					continue
				}
				answers := maps.Clone(valid)
				answers[first.Name], answers[second.Name] = []string{"a\u202eb"}, []string{"a\u202eb"}
				_, err := i.Composer().Fill(t.Context(), f, about, answers)
				if tried++; err == nil {
					continue
				}
				if named := fault.Explain(err).Field; named != first.Name && (named != second.Name || named == "") {
					t.Errorf("%s with wrong %s and %s blames %q: %v", f.Kind, first.Name, second.Name, named, err)
				}
			}
		}
	}
	if tried < 50 {
		t.Errorf("only %d forms were tried", tried)
	}
}

// Promise: numbers, times, networks and ports read the same in the digits of any keyboard.
func TestFormsReadAnyDigits(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	i := b.Console.site.Sessions.Current()[0]
	day := b.Now().UTC().Format(time.DateOnly)
	for kind, typed := range map[hotline.Kind]form.Answers{
		hotline.KindQuestion: {"share": {"2/3"}, "closes": {b.Now().UTC().Add(48 * time.Hour).Format("2006-01-02 15:04")}},
		hotline.KindInquiry: {"network": {"198.51.100.0/24"},
			"observation": {day + " 00:00:07 UTC TCP 198.51.100.77:51877 -> 203.0.113.60:443"}},
	} {
		fill := func(zero rune) []byte {
			a := form.Answers{"to": {"XB"}, "releaser": {"XA-R1"}, "text": {"Words."}, "matter": {"other"}}
			for name, values := range typed {
				a[name] = []string{strings.Map(func(r rune) rune {
					if r < '0' || r > '9' {
						return r
					}
					return zero + r - '0'
				}, values[0])}
			}
			m, err := i.Composer().Fill(t.Context(), form.Of(kind), "", a)
			if err != nil {
				t.Fatalf("%s in the digits of %c: %v", kind, zero, err)
			}
			return hotline.MustMarshal(m.Body)
		}
		for _, zero := range "٠۰０" {
			if !slices.Equal(fill(zero), fill('0')) {
				t.Errorf("%s reads otherwise in the digits of %c", kind, zero)
			}
		}
	}
}

// Promise: a second draft of a handover replaces the first, which nobody can sign afterwards. Who
// was reading it learns that it was withdrawn.
func TestCorrectedHandoverReplacesItsDraft(t *testing.T) {
	t.Parallel()
	author := newBed(t, "L1")
	successor := author.Colleague("L2")
	draft := func(text string) *shown {
		author.Pass(time.Minute)
		review := author.Browser.Post("/shift/hotline", "to", "XA-L2", "text", text)
		author.Browser.Post(review.Link("/sheet/"))
		return review
	}
	draft("The key is in the desk.").Lacks(`id="replaces-`)
	release := successor.Until("/shift", `href="/release/`).Link("/release/")
	reading := successor.Browser.Get(release)

	draft("The key is in the safe.").Has(`id="replaces-`)
	waiting := author.Group.Drafts()
	if len(waiting) != 1 || strings.HasSuffix(release, waiting[0].ID.String()) {
		t.Fatalf("%d drafts wait, or the first", len(waiting))
	}
	successor.Browser.Post(reading.Link("/sheet/")).Has("written by XA-L1, was withdrawn").Lacks(`action="/sheet/`)
	successor.Browser.Get(release).Has("it was withdrawn or has expired")

	successor.Browser.Post(successor.Browser.Get("/release/hotline/" + waiting[0].ID.String()).Link("/sheet/"))
	successor.Until("/shift", "XA-L1 handed over to XA-L2").Has("in the safe").Lacks("in the desk")
}
