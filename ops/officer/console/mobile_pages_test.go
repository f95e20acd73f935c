package console

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

// pagedBed is a group of XA whose pages the test receives. It has no console yet.
type pagedBed struct {
	*mobileBed
	XC *hotlinetest.Party

	mu    sync.Mutex
	pages []sentPage
}

// sentPage is a page as a webhook gets it.
type sentPage struct {
	Event, Duty string
	Targets     []string
}

// newPagedBed starts the group. change may be nil, and otherwise changes the convention.
func newPagedBed(t *testing.T, change func(*hotline.Convention), channels ...config.Page) *pagedBed {
	n := &pagedBed{XC: hotlinetest.NewParty("XC", "console")}
	b := newParties(t, hotline.Suite3, n.XC)
	n.mobileBed = &mobileBed{bed: b}
	if change != nil {
		c := b.XA.Convention.Convention
		c.Parties = slices.Clone(c.Parties)
		change(&c)
		hotlinetest.Amend(nil, &c, b.XA, b.XB, n.XC)
	}
	hook := httptest.NewServer(hazard.WholeRequest(func(_ http.ResponseWriter, r *http.Request) {
		var page sentPage
		if err := json.NewDecoder(r.Body).Decode(&page); err != nil {
			t.Error(err)
		}
		if page.Event == "channel-fault" { // It names nobody, and asks its reader to tell a technician.
			page.Targets = []string{"XA-T1"}
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.pages = append(n.pages, page)
	}))
	t.Cleanup(hook.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	b.must(os.WriteFile(secret, []byte("whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600))
	b.configure = func(c *config.Config) {
		c.Pages = append(channels, config.Page{Name: "hook", Kind: "webhook", URL: hook.URL, Secret: "file:" + secret})
		c.Hits.PageEvery.Duration = time.Minute
	}
	b.Group = b.startGroup()
	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindLadder, b.Time()), b.XA.Rungs(1), "A1"))
	return n
}

// pagedFor returns the officers who were paged with an event, or for a duty.
func (n *pagedBed) pagedFor(name string) (officers []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, page := range n.pages {
		if page.Event == name || page.Event != "over" && page.Duty == name {
			officers = append(officers, page.Targets...)
		}
	}
	slices.Sort(officers)
	return slices.Compact(officers)
}

// awaitPage lets time pass in steps until an officer is paged with an event, or for a duty.
func (n *pagedBed) awaitPage(name, post string, step time.Duration) {
	n.Helper()
	var last time.Time
	n.Group.Await("a page "+name+" to "+post, func() bool {
		if time.Since(last) > 300*time.Millisecond { // the node needs some time for each step
			last = time.Now()
			n.Pass(step)
		}
		return slices.Contains(n.pagedFor(name), n.XA.Name(post))
	})
}

func (n *pagedBed) flashTo(to hotline.Party) *hotline.Statement {
	st := n.XA.Text(n.Time(), to, secret, hotlinetest.Precedence(hotline.Flash))
	n.Group.Take(st)
	return st
}

// request has one party ask another for an answer, which that acknowledges.
func (n *pagedBed) request(from, to *hotlinetest.Party, p hotline.Precedence) {
	h := from.Header(hotline.KindInquiry, n.Time(), hotlinetest.To(to.Code), hotlinetest.Precedence(p))
	st := from.By(h, &hotline.Inquiry{Questions: []string{secret}}, "O1", "R1")
	n.Group.Take(st)
	if from == n.XA {
		n.Group.Receipt(st.ID)
	}
	n.Group.Take(to.Acknowledgement(n.Time(), st))
}

// pageCause is one reason for which a group pages.
type pageCause struct {
	sentence string // the key of its sentence in the codebook's table "page"
	variant  string
	page     string        // the event of the page, or else its duty
	last     string        // the post that is paged last
	step     time.Duration // by which time passes until then
	arrange  func(*pagedBed)
	// shows is a key or a text of which the telephone of each paged officer must show one.
	shows      []string
	convention func(*hotline.Convention)
	channels   []config.Page
}

var failingChannel = []config.Page{{Name: "radio", Kind: "command", Argv: []string{"/bin/false"}}}

var pageCauses = []pageCause{
	{sentence: "acknowledge", page: "acknowledge", last: "A1", step: time.Minute, shows: []string{secret},
		arrange: func(n *pagedBed) {
			n.Group.Take(n.XB.Text(n.Time(), "XA", secret, hotlinetest.Precedence(hotline.Flash)))
		}},
	{sentence: "deliver", page: hotline.DutyDeliver.String(), last: "A1", step: time.Minute,
		shows: []string{"attention.undelivered"}, arrange: func(n *pagedBed) { n.flashTo("XB") }},
	{sentence: "telephone", page: hotline.DutyAwait.String(), last: "A1", step: time.Minute,
		shows: []string{"attention.unanswered"}, arrange: func(n *pagedBed) { n.Group.Receipt(n.flashTo("XB").ID) }},
	{sentence: "telephone", variant: "after a call", page: hotline.DutyAwait.String(), last: "A1", step: time.Minute,
		shows: []string{"attention.unanswered"},
		arrange: func(n *pagedBed) {
			n.Group.Receipt(n.flashTo("XB").ID)
			n.Pass(time.Second)
			n.Group.Ask(&desk.Request{Take: &desk.TakeRequest{Peer: "XB", Seen: n.Time()}})
		}},
	{sentence: "duty", page: hotline.DutyAssess.String(), last: "A1", step: 2 * time.Minute, shows: []string{"Assess"},
		arrange: func(n *pagedBed) { n.Group.Take(n.XA.Detection(n.Time())) }},
	{sentence: "duty", variant: "in an exercise", page: hotline.DutyAssess.String(), last: "R1", step: time.Minute,
		shows:   []string{"Assess"},
		arrange: func(n *pagedBed) { n.Group.Take(n.XA.Detection(n.Time(), hotlinetest.Status(hotline.Exercise))) }},
	{sentence: "duty-towards", page: hotline.DutyReply.String(), last: "A1", step: 30 * time.Minute, shows: []string{secret},
		arrange: func(n *pagedBed) { n.request(n.XB, n.XA, hotline.Flash) }},
	{sentence: "duty-towards", variant: "of the other state", page: hotline.DutyAwaitReply.String(), last: "A1",
		step: 2 * time.Hour, shows: []string{secret}, arrange: func(n *pagedBed) { n.request(n.XA, n.XB, hotline.Priority) }},
	{sentence: "sensor-hit", last: "O1", shows: []string{"Sensor hits that wait"},
		arrange: func(n *pagedBed) {
			hit := seenFromXB()
			hit.Direction = hotline.HitOutbound
			n.Group.Report(hit)
		}},
	{sentence: "channel-fault", last: "T1", step: time.Hour, channels: failingChannel,
		shows: []string{"finding.channel-fails"}, arrange: func(*pagedBed) {}},
	{sentence: "not-ready", last: "T1", step: 10 * time.Minute, shows: []string{"finding.line-down"},
		arrange: func(*pagedBed) {}},
	{sentence: "key-suspended", last: "A1", shows: []string{"finding.key-suspended"},
		arrange: func(n *pagedBed) { n.suspend("XA-L2") }},
	{sentence: "draft", last: "O1", step: time.Minute, shows: []string{secret},
		arrange: func(n *pagedBed) { n.draftRequest() }},
	{sentence: "draft-dropped", last: "O1", step: time.Second, shows: []string{"attention.draft-dropped"},
		arrange: func(n *pagedBed) {
			n.draftRequest()
			n.awaitPage("draft", "R1", 0)
			n.suspend("XA-R1")
		}},
	{sentence: "rejected", last: "A1", step: time.Minute, shows: []string{"attention.rejected"},
		arrange: func(n *pagedBed) { n.Group.Take(n.XB.Reject(n.Time(), n.flashTo("XB"), 1, 1, hotline.CodeCase)) }},
	{sentence: "unreadable", last: "A1", step: time.Minute, shows: []string{"attention.unreadable"},
		arrange: func(n *pagedBed) {
			st := n.flashTo("XB")
			n.Group.Take(n.XB.Unreadable(n.Time(), st, n.Group.Receipt(st.ID)))
		}},
	{sentence: "refused", last: "L1", shows: []string{"attention.cannot-read", "attention.refused"},
		arrange: func(n *pagedBed) {
			h := n.XB.Header(hotline.KindText, n.Time(), hotlinetest.To("XA"), hotlinetest.Precedence(hotline.Flash))
			h.Authors = []keys.ID{n.XB.Officer("O1").Public().ID()}
			payload := n.XB.Seal(&h, []byte("no CBOR"))
			raw, err := hotline.Sign(h, payload, n.XB.Officer("O1"))
			n.must(err)
			st, err := hotline.Parse(raw)
			n.must(err)
			n.Group.Take(st)
		}},
	{sentence: "automatic-alert", last: "A1", step: 2 * time.Minute, shows: []string{"attention.automatic-alert"},
		arrange: func(n *pagedBed) { n.openCase(hotline.TLPAmber) }},
	{sentence: "amendment", last: "A1", shows: []string{"The convention is amended"},
		arrange: func(n *pagedBed) {
			n.amendAtOnce(func(c *hotline.Convention) { c.Terms.Assess += 60_000 }, n.XA, n.XB, n.XC)
		}},
	{sentence: "root-key-replaced", last: "L1", shows: []string{"finding.root-key-replaced", "The convention is amended"},
		arrange: func(n *pagedBed) {
			thief := *n.XA
			thief.Root = hotlinetest.NewParty("XA", "another root").Root
			n.amendAtOnce(func(c *hotline.Convention) {
				c.Member("XA").Root = thief.Root.Public()
				c.ValidFrom += 86_400_000
			}, &thief, n.XB, n.XC)
		}},
	{sentence: "admission", last: "A1", shows: []string{"adviser"},
		convention: func(c *hotline.Convention) { c.Member("XA").Adviser = true },
		arrange: func(n *pagedBed) {
			h := n.XB.Header(hotline.KindAdmission, n.Time(), hotlinetest.To("XA", "XC"),
				hotlinetest.In(hotline.CaseID{Party: "XB", ID: hotline.ID{1}}), hotlinetest.Precedence(hotline.Flash))
			n.Group.Take(n.XB.By(h, &hotline.Admission{Adviser: "XA", Text: "Advise us."}, "O1", "R1"))
		}},
	{sentence: "director-called", last: "A1", shows: []string{"XA-L1 is calling"},
		arrange: func(n *pagedBed) { n.callDirector(n.receiveFlashOf(n.XB.Detection(n.Time()), "198.51.100.11")) }},
}

// causesNobody lists the texts of the table "page" that are no cause for which a person must act.
var causesNobody = []string{"sentence", "statement", "due", "overdue", "waiting", "remark", "stale", "stale-towards",
	"case-lost", "channel-test", "over"}

// Promise: whatever the group pages for, the telephone of each paged officer shows it, and says
// what to do. That holds even if the console has started only after the page, and so never heard of
// it.
func TestTelephoneShowsEveryCauseOfAPage(t *testing.T) {
	english := codebook.Open(codebook.English)
	for _, key := range english.Keys() {
		name, isPage := strings.CutPrefix(string(key), "page.")
		hasRow := slices.ContainsFunc(pageCauses, func(c pageCause) bool { return c.sentence == name })
		if isPage && !hasRow && !slices.Contains(causesNobody, name) {
			t.Errorf("pageCauses has no row for %s", key)
		}
	}
	quick.Omit(t, "a group for each cause")
	for _, c := range pageCauses {
		t.Run(strings.TrimSpace(c.sentence+" "+c.variant), func(t *testing.T) {
			t.Parallel()
			n := newPagedBed(t, c.convention, c.channels...)
			c.arrange(n)
			if c.page == "" {
				c.page = c.sentence
			}
			n.awaitPage(c.page, c.last, c.step)
			for _, officer := range n.pagedFor(c.page) {
				c.check(n.withMobile(strings.TrimPrefix(officer, "XA-"), "").pair(), officer)
			}
		})
	}
}

// check looks for the cause on the list, and for what to do on the screen of each card.
func (c *pageCause) check(p *telephone, officer string) {
	p.catchUp()
	p.open().Is(http.StatusOK)
	list := p.view("list")
	words := list.plain().Text
	isShown := func(text string) bool {
		if strings.HasPrefix(text, "attention.") || strings.HasPrefix(text, "finding.") {
			text = codebook.WithoutIsolates(codebook.Open(codebook.English).Text(codebook.Key(text), "party", "XB"))
		}
		return strings.Contains(words, text)
	}
	if !slices.ContainsFunc(c.shows, isShown) || strings.Contains(words, `id="calm"`) {
		p.Errorf("%s is paged, and the telephone is calm or lacks %q:\n%s", officer, c.shows, words)
	}
	if !strings.Contains(words, `id="not-ready"`) { // That notice says what to do.
		list.Has(`id="do"`)
	}
	for _, key := range regexp.MustCompile(`data-screen="([0-9a-f]{64}[^"]*)"`).FindAllStringSubmatch(list.Text, -1) {
		screen := p.view(key[1]).Has(`id="do"`, `id="alarm"`)
		leadsOn := func(sign string) bool { return strings.Contains(screen.Text, sign) }
		if !slices.ContainsFunc([]string{`class="big" data-challenge`, `id="needs-desk"`, "Reach ", `href="tel:`}, leadsOn) {
			p.Errorf("%s gets no button, no desk and nobody to call:\n%s", officer, screen.Text)
		}
	}
}
