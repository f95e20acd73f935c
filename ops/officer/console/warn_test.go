package console

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
)

// outboundHit is the nth hit out of the networks of XA. Its rule holds markup.
func outboundHit(n int) hotline.Hit {
	h := seenFromXB()
	h.Key, h.Direction, h.Hint = fmt.Sprintf("%08x%056x", 0xcafe0000+n, 0), hotline.HitOutbound, nil
	h.From, h.To = []string{fmt.Sprint("198.51.100.", n)}, []string{"203.0.113.60"}
	h.Signatures, h.Sensor = []string{`<img src=x>"`}, "<b>"
	row := hotline.TrafficRow{First: hotlinetest.Epoch, Source: h.From[0], Target: h.To[0]}
	if err := h.SetTraffic(hotline.Traffic{Rows: []hotline.TrafficRow{row}}); err != nil {
		panic(err)
	}
	return h
}

// allYes answers the convention's questions, and names one of the two releasers.
var allYes = []string{"answer-0", "yes", "answer-1", "yes", "answer-2", "yes", "answer-3", "yes", "releaser", "XA-R1"}

// signKey returns the value of the button that signs from the form, or "".
func (s *shown) signKey() string {
	if m := regexp.MustCompile(`name="sign" value="(\w+)"`).FindStringSubmatch(s.Text); m != nil {
		return m[1]
	}
	return ""
}

func (s *shown) hasNoMarkup() *shown {
	s.Helper()
	if strings.Contains(s.Text, "<img") || strings.Contains(s.Text, "<bdi><b>") {
		s.Errorf("%s holds another's markup:\n%s", s.Path, s.Text)
	}
	return s
}

// Promise: under every suite, the form signs exactly the warning that it shows, and only once.
// After a change that it has not shown, its button leads to a review instead.
func TestWarningFormSignsWhatItShows(t *testing.T) {
	t.Parallel()
	for suite := uint64(hotline.Suite1); suite <= hotline.MaxSuite; suite++ {
		b := newBedUnder(t, suite, "O1", "hotline")
		b.Group.Report(outboundHit(1))
		place := b.Browser.press(b.Browser.Get(b.Browser.Get("/hits").hasNoMarkup().Link("/report/")).hasNoMarkup(),
			"begin-alert").Link("/warn/")
		if b.Browser.Get(place).hasNoMarkup().Has("198.51.100.1").signKey() != "" {
			t.Error("the form offers to sign before the questions are answered")
		}
		unconfirmed := b.Browser.Post(place, append([]string{"do", "review"}, allYes...)...)
		if unconfirmed.Has("An answer is needed").Status != 422 {
			t.Errorf("suite %d: a target goes to XB, or is withheld, unasked", suite)
		}
		answers := append([]string{"target", "203.0.113.60", "text", "<img src=y>"}, allYes...)
		key := b.Browser.Post(place, answers...).hasNoMarkup().
			Has("XA-R1 releases it", "our group sends this assessment to XB", "Sign the warning to XB").signKey()

		changed := b.Browser.Post(place, append([]string{"sign", key, "precedence", "FLASH"}, answers...)...)
		if changed.hasNoMarkup().Has("Nothing is signed yet", "FLASH"); len(b.Group.Signed()) != 0 {
			t.Fatalf("suite %d: an answer was signed unseen", suite)
		}
		for range 2 {
			b.Browser.Post(place, append([]string{"sign", key}, answers...)...)
		}
		if got := len(b.Group.Signed()); got != 2 || len(b.Group.Drafts()) != 1 || len(b.Console.site.Unsent.SavedNewestFirst()) != 0 {
			t.Errorf("suite %d: %d statements, %d drafts, open forms %v", suite, got, len(b.Group.Drafts()),
				b.Console.site.Unsent.SavedNewestFirst())
		}
	}
}

// Promise: a line that cannot be read is marked at its field, and costs no other answer.
func TestWarningKeepsItsAnswersAfterAFault(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	got := b.Browser.Post("/warn/hotline", append([]string{"do", "review", "observation", "198.51.100.7 -> 203.0.113",
		"text", "Words stay."}, allYes...)...)
	got.Has("Words stay.", "198.51.100.7 -&gt; 203.0.113<", `name="answer-3" value="yes" checked`)
	if _, fault, _ := strings.Cut(got.Text, `id="e-observation">`); !strings.HasPrefix(fault, `<p class="error">Line 1`) {
		t.Errorf("the fault is not at its field:\n%s", got.Text)
	}
	b.Browser.Post("/warn/hotline", "text", strings.Repeat("x", auth.MaxForm)).Has("go back and shorten it")
	b.Browser.Get("/warn?to=XB").Has("Words stay.", `value="XB" checked`)
	newBed(t, "L1").Browser.Get("/warn").Has("An operator begins a warning", "XA-O1")
}

// Promise: whichever statement refuses an answer, the form keeps its hit, its proposals and its
// later questions.
func TestRefusedAnswerCostsNoQuestion(t *testing.T) {
	t.Parallel()
	b, hit := newBed(t, "O1"), outboundHit(1)
	b.Group.Report(hit)
	for _, name := range []string{"observation", "language", "network"} {
		b.Browser.Post("/warn/hotline?about="+hit.Key, append([]string{name, "no such thing"}, allYes...)...).
			Has(`id="e-`+name+`"><p class="error">`, `name="target" value="203.0.113.60"`, `name="releaser"`,
				"&lt;img src=x&gt;").Lacks(`id="sign"`)
	}
}

// Promise: a warning that stops midway goes on in the same case, also with other words.
func TestInterruptedWarningResumes(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "O1", "hotline")
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Draft != nil {
			return hotline.Refuse(hotline.CodeTooLarge, "too many drafts")
		}
		return nil
	})
	answers := append([]string{"do", "review"}, allYes...)
	sheet := b.Browser.Post("/warn/hotline", append([]string{"text", "A worm."}, answers...)...)
	form := b.Browser.Post(sheet.Link("/sheet/")).Has("The case is open already", "Too many drafts", "A worm.")
	b.Group.Refuse(nil)
	sheet = b.Browser.Post(form.Link("/warn/hotline?about="), "do", "review", "text", "A worm spreads.",
		"releaser", "XA-R1")
	b.Browser.Post(sheet.Has("A worm spreads.").Link("/sheet/"))
	if got := len(b.Group.Signed()); got != 2 || len(b.Group.Drafts()) != 1 {
		t.Errorf("%d statements and %d drafts", got, len(b.Group.Drafts()))
	}
}

// Promise: the box of a group also dismisses its folded hits, after a list of them, and no hit that
// arrived since.
func TestHitsAreDismissedByGroup(t *testing.T) {
	t.Parallel()
	const maxGroupRows = 3
	b := newBed(t, "O1")
	b.Browser.Get("/hits").Has("No hit waits")
	b.Group.Report(seenFromXB())
	for n := range 20 {
		b.Group.Report(outboundHit(n))
	}
	for query, rows := range map[string]int{"": maxGroupRows + 1, "tab=inbound": 1, "q=smb+445": 1, "q=xb": 1,
		"q=198.51.100.0/30": 4, "q=198.51.100[.]1": 1, "q=nothing": 0} {
		if got := strings.Count(b.Browser.Get("/hits?"+query).hasNoMarkup().Text, `<tr id="hit-`); got != rows {
			t.Errorf("%q shows %d hits, want %d", query, got, rows)
		}
	}
	table := b.Browser.Get("/hits").Has("/report/hotline?about=", "Show all (20)")
	keys := regexp.MustCompile(`class="all" name="key" value="([^"]+)"`).FindStringSubmatch(table.Text)[1]
	b.Browser.Post(html.UnescapeString(table.Link("/hits?instrument=hotline")), "key", keys).hasNoMarkup().
		Has("Dismiss the selected hits (20)?", "198.51.100.19")
	b.Group.Report(outboundHit(20))
	b.confirmDismissal(b.Browser.Post("/hits", "key", keys)).Has("Dismissed for all officers: 20")
	b.Group.holds(t, 2, 0)
}

// Promise: a form takes addresses, lists and times as people write them, and says in plain words
// what is wrong with the rest.
func TestFormsTakeWhatPeopleType(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	post := func(name, text string) *shown {
		form := []string{name, text, "do", "review", "to", "XB", "releaser", "XA-R1"}
		if name != "question" {
			form = append(form, "question", "Yours?")
		}
		return b.Browser.Post("/write/hotline/inquiry", form...)
	}
	for typed, want := range map[string]string{"203.0.113.7": "203.0.113.7/32", "203.0.113[.]7:443": "203.0.113.7/32",
		"192.0.2.1, 2001:db8::1；192.0.2.2 192.0.2.3": "2001:db8::1/128", "192.0.2.0 - 192.0.2.127": "192.0.2.0/25"} {
		post("network", typed).Has("Nothing is signed yet", want)
	}
	for _, c := range [][3]string{{"network", "10.0.0.1/8", "write 10.0.0.1 or 10.0.0.0/8"},
		{"network", "example.org", "Cannot read example.org"}, {"language", "plain words", "Write the code of a language"},
		{"question", "Is it\u202e yours?", "An invisible control character follows &#34;Is it&#34;"},
		{"question", strings.Repeat("why ", 900), "This is too long"}} {
		_, fault, _ := strings.Cut(post(c[0], c[1]).Text, `id="e-`+c[0]+`">`)
		if fault, _, _ = strings.Cut(fault, "</p>"); !strings.Contains(fault, c[2]) {
			t.Errorf("%s %.20q is refused with %q, want %q", c[0], c[1], fault, c[2])
		}
	}
}

// Promise: a picked file stays with its form until that is sent or cleared, whatever its name.
func TestFormKeepsAPickedFile(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	alert := b.alert()
	b.Group.Take(alert)
	place := "/write/hotline/evidence?about=" + alert.ID.String()
	const body = "--x\r\nContent-Disposition: form-data; name=\"pick-named\"; filename=\"../<img>.csv\"\r\n\r\n%s\r\n" +
		"--x\r\nContent-Disposition: form-data; name=\"text\"\r\n\r\nThe flows.\r\n--x--\r\n"
	r, err := b.Browser.Client.Post(b.Browser.base+place, "multipart/form-data; boundary=x",
		strings.NewReader(fmt.Sprintf(body, strings.Repeat("x", 2*auth.MaxForm))))
	b.Browser.read(r, err).hasNoMarkup().Has("&lt;img&gt;.csv", "The flows.")
	u := b.Console.site.Unsent.SavedNewestFirst()[0]
	path := u.Answers.Text("named")
	if !strings.HasPrefix(path, b.Console.site.Unsent.FilesDir(u)) {
		t.Fatalf("the file is at %s", path)
	}
	review := []string{"do", "review", "named", path, "text", "The flows.", "obtained", "sensors", "releaser", "XA-R1"}
	b.Browser.Post(place, review...).Has("Nothing is signed yet", ".csv")
	b.Browser.Post(place, "do", "clear")
	b.Browser.Post(place, review...).Has("cannot be read as a file")
}

// technicalWords are the Latin words that every language shares: codes, commands and the bed's
// names.
var technicalWords = strings.Fields("Hotline hotline console networks send UTC TLP RED AMBER STRICT GREEN CLEAR TCP SMB CA en fr suricata")

// Promise: no form, review or refusal shows an English word in another language. In Russian, any
// Latin word gives one away; the codebook's own tests carry that over to the other languages.
func TestFormsLeakNoEnglish(t *testing.T) {
	t.Parallel()
	var (
		notProse = regexp.MustCompile(`(?s)<(?:bdi lang="en"|textarea|footer|head>|details class="exact").*?</(?:bdi|textarea|footer|head|details)>|` +
			`<option value="\w+" lang=.*?</option>|<[^>]*>|&\w+;|\b[0-9a-f]{12,}\b|\d\w*`)
		spoken = regexp.MustCompile(`(?:placeholder|aria-label|title)="([^"]*)"`)
		latin  = regexp.MustCompile(`[A-Za-z]{2,}`)
	)
	zone, _ := time.UnixMilli(int64(hotlinetest.Epoch)).Zone() // such as CET, which is the same in every language
	for _, post := range []string{"O1", "A1"} {
		b := newBedUnder(t, hotline.Suite3, post, "hotline")
		hits := []hotline.Hit{outboundHit(1), seenFromXB()}
		hits[0].Sensor, hits[0].Signatures, hits[1].Signatures = "", []string{"SMB"}, []string{"SMB"}
		detection := b.XA.By(b.XA.Detection(hotlinetest.Epoch).Header, &hotline.Detection{Hit: &hits[0]}, "O1")
		b.Group.Take(detection)
		b.Group.Report(hits...)
		b.Browser.Post("/language", "language", "ru", "back", "/")
		check := func(s *shown) *shown {
			text := notProse.ReplaceAllString(s.Text, " ")
			for _, m := range spoken.FindAllStringSubmatch(s.Text, -1) {
				text += " " + html.UnescapeString(m[1])
			}
			words := slices.DeleteFunc(latin.FindAllString(text, -1), func(w string) bool {
				return slices.Contains(technicalWords, w) || w == zone || len(w) == 2 && w[0] == 'X'
			})
			if len(words) > 0 {
				t.Errorf("%s at %s reads %q", post, s.Path, words)
			}
			return s
		}
		check(b.Browser.Get("/hits"))
		check(b.Browser.Post("/hits", "key", hits[0].Key))
		check(b.Browser.Get("/warn"))
		check(b.Browser.Get("/report/hotline?about=" + hits[1].Key))
		check(b.Browser.Post("/report/hotline", "observation", "198.51.100.1 -> 203.0.113.60", "indicator", "203.0.113.60"))
		check(b.Browser.Post("/warn/hotline", "do", "review", "observation", "?"))
		for _, do := range []string{"keep", "review"} {
			check(b.Browser.Post("/warn/hotline?about="+hits[0].Key,
				append([]string{"do", do, "target", "203.0.113.60", "always", "health"}, allYes...)...))
		}
		for _, m := range regexp.MustCompile(`href="(/write/[^"?]+)"`).FindAllStringSubmatch(check(b.Browser.Get("/write")).Text, -1) {
			place := m[1]
			if !strings.Contains(check(b.Browser.Get(place)).Text, `id="form"`) {
				place += "?about=" + detection.ID.String()
			}
			check(b.Browser.Post(place, "do", "review", "to", "XB", "releaser", "XA-R1", "text", "Слова.", "question", "Чьё?"))
		}
	}
}

// Promise: a colleague's dismissal of a hit changes nothing in a warning about it: not in an open
// review, and not in a form, even after a restart.
func TestFormsOutliveTheirHit(t *testing.T) {
	t.Parallel()
	for _, reviewed := range []bool{true, false} {
		b, hit := newBed(t, "O1"), outboundHit(1)
		b.Group.Report(hit)
		place := "/warn/hotline?about=" + hit.Key
		b.Browser.Get(place)
		answers := append([]string{"text", "Words stay.", "target", "203.0.113.60", "do", "review"}, allYes...)
		review := b.Browser.Post(place, answers...)
		b.Group.Ask(&desk.Request{Dismiss: &desk.DismissRequest{Key: hit.Key}})
		if !reviewed {
			for n := range session.MaxForms { // The console forgets the hit, as after a restart.
				b.Console.site.Sessions.Current()[0].ShownHits.Add(&hotline.Hit{Key: fmt.Sprint("other-", n)})
			}
			b.Browser.Get(place).Has("keeps everything", "Words stay.")
			review = b.Browser.Post(place, answers...)
		}
		b.Browser.Post(review.Link("/sheet/")).Lacks("begins none").
			Has("Words stay.", "203.0.113.60", "origin", "&lt;img src=x&gt;")
		if len(b.Group.Drafts()) != 1 || len(b.Console.site.Unsent.SavedNewestFirst()) != 0 {
			t.Errorf("%d drafts, open forms %v", len(b.Group.Drafts()), b.Console.site.Unsent.SavedNewestFirst())
		}
		b.Browser.Post("/write/hotline/inquiry?about="+outboundHit(2).Key, "question", "Is it yours?").Has("Is it yours?")
	}
}

// Promise: a warning keeps its sources. A row whose target no list places goes without it, and if no
// row can go, the form offers to include the source addresses.
func TestWarningWithoutTargetsOffersTheSources(t *testing.T) {
	t.Parallel()
	for suite := uint64(hotline.Suite1); suite <= hotline.MaxSuite; suite++ {
		b := newParties(t, suite)
		b.profile = "prefixes = ['198.51.100.0/24']\n"
		b.open("O1", false, "hotline")
		const place = "/warn/hotline"
		answers := append([]string{"observation", "198.51.100.1 -> 203.0.113.60", "text", "A worm.", "target", ""},
			allYes...)
		b.Browser.Post(place, answers...).Has(`id="sign"`).Lacks("add-sources")
		answers[1] = "198.51.100.1 -> 198.51.100.60" // a target of our own
		b.Browser.Post(place, answers...).Has(`name="indicator" value="198.51.100.1&#10;"`)
		b.Browser.Post(place, append(answers, "indicator", "198.51.100.1\n")...).Has(`id="sign"`).Lacks("add-sources")
	}
}

// Promise: a form that was left as an EXERCISE says so at its top and on each button that signs it.
func TestAbandonedExerciseIsNoticed(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	answers := append([]string{"status", "EXERCISE", "text", "A worm."}, allYes...)
	sheet := b.Browser.Post("/warn/hotline", append(answers, "do", "review")...)
	form := b.Browser.Get("/warn").Has("EXERCISE</b> <b>This form still has your answers")
	for _, page := range []*shown{form, sheet} {
		page.Has("EXERCISE</b> Sign the warning to XB")
	}
	b.Browser.Post("/warn/hotline", "do", "clear").Has(`value="ACTUAL" checked`).Lacks("still has your answers")
}
