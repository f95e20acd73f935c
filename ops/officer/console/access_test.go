package console

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/testnet/quick"
)

const secret = "Reactor seven"

// readSecret logs a RED statement of XB, and lets the console show it in every view that can. It
// returns the statement and the paths of those views.
func (b *bed) readSecret() (*hotline.Statement, []string) {
	st := b.XB.By(b.XB.Header(hotline.KindInformation, hotlinetest.Epoch+30_000, hotlinetest.To("XA"),
		func(h *hotline.Header) { h.TLP = hotline.TLPRed }), &hotline.Information{Text: secret}, "O1")
	b.Group.Take(st)
	now := b.Until("/", secret)
	b.Until("/cases", secret)
	paths := []string{"/", "/cases", "/search?q=seven", "/case/hotline/" + st.InCase().Key(),
		"/statement/hotline/" + st.ID.String(), b.Browser.Get(now.Link("/acknowledge/")).Path}
	for _, path := range paths {
		b.Browser.Get(path).Has("Reactor", `data-forgotten="0"`)
	}
	return st, append(paths, "/board", "/shift", "/states", "/state/hotline/XB", "/write", "/warn")
}

// checkForgotten waits until the open pages are told to drop their content, and then finds the
// secret in no view.
func (b *bed) checkForgotten(paths []string) {
	b.Helper()
	b.Group.Await("a console that forgets", func() bool {
		return !strings.Contains(b.Browser.Get("/system").Text, `data-forgotten="0"`)
	})
	for _, path := range paths {
		if strings.Contains(b.Browser.Get(path).Text, "Reactor") {
			b.Errorf("%s still shows the text", path)
		}
	}
}

// Promise: the open desk of a suspended officer shows nothing that it had read, nor what the
// officer had begun to write.
func TestSuspendedOfficerSeesNothing(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	_, paths := b.readSecret()
	b.must(b.Console.site.Unsent.Put(&session.UnsentForm{Instrument: "hotline", Kind: "text",
		Answers: map[string][]string{"text": {secret}}}))
	b.Browser.Get("/write").Has(secret)
	authority := desk.Officer{Name: "XA-A1", Roles: hotline.Roles, Key: b.XA.Officer("A1").Public().ID()}
	b.must(b.Group.node.Handle(t.Context(), authority, &desk.Request{Suspend: &desk.SuspendRequest{Officer: "XA-L1"}},
		func(*desk.Reply) error { return nil }))
	b.checkForgotten(append(paths, "/write/hotline/text"))
	b.Browser.Get("/").Has(`data-ring="slow"`, "No new alarm of hotline arrives here.")
}

// Promise: once a sealing key is destroyed, an open desk no longer shows what was sealed to it, and
// goes on working.
func TestDestroyedTextLeavesTheDesk(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	b := newBed(t, "L1")
	st, paths := b.readSecret()
	b.Group.Take(b.XA.Acknowledgement(b.Time(), st))
	b.Group.Receipt(b.Group.Statements()[0].ID)

	sealing, err := keys.GenerateSealing()
	b.must(err)
	sealed, err := sealing.Encrypt(keys.PurposeSealing, []byte(passphrase), keys.Cost{MemoryKiB: 8, Passes: 1, Lanes: 1})
	b.must(err)
	b.must(keys.Write(b.Group.keysDir+"/next-sealing.key", sealed))
	d := *b.Group.directory
	publish := func() {
		d.Number, d.Issued = d.Number+1, b.Time()
		b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: b.XA.SignDirectory(&d)}})
	}
	d.Sealing = sealing.Public()
	publish()
	b.Pass(hotline.SettledMemory + time.Minute) // no envelope can be on its way any more
	d.Prefixes, d.UTCOffset = []hotline.ID{hotline.DestructionMark(b.XA.Sealing.Public().ID())}, 3_600_000
	publish()
	b.Group.Await("the destruction", func() bool { return b.Group.Show(st.ID).Unreadable != "" })
	b.Refresh()
	b.Group.Await("a desk without the text", func() bool {
		return !strings.Contains(b.Browser.Get("/cases").Text, secret)
	})
	b.checkForgotten(paths)
	w, _ := b.saveToFolder("L1", *st.InCase(), codebook.English)
	if !slices.Equal(causesOf(w), []string{"text key-destroyed"}) {
		t.Errorf("the saved case lacks %v", w.Gaps)
	}

	b.XA.Sealing = sealing
	b.Group.Take(b.XB.Text(b.Time(), "XA", "Good morning"))
	b.Until("/", "Good morning")
}
