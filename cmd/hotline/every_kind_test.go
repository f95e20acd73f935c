package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// sentKind says what a statement of one kind does at the party that gets it from XB. The statement
// is ACTUAL, and FLASH if its author can choose.
type sentKind struct {
	kind  hotline.Kind
	pages bool
	// shows has the kinds of item on the list after the acknowledgement, with those of the
	// statements that it needs before it.
	shows []string
	send  func(*openDesk)
	// notSent says why this test sends none. The row is then held only to the table of kinds.
	notSent string
	at      string // the receiver; XA if empty
	change  func(*network.Options)
}

var (
	anAttack     = []string{"attack"}
	someBusiness = []string{"business"}
	aTask        = []string{"task"}
)

const byNodes = "nodes send it by themselves, and the tests of ops/node make them"

var sentKinds = []sentKind{
	{kind: hotline.KindAlert, pages: true, shows: anAttack, send: func(d *openDesk) { d.alertAlone() }},
	{kind: hotline.KindAutomaticAlert, pages: true, shows: []string{"attack", "marked case"},
		send:   func(d *openDesk) { d.assess() },
		change: func(o *network.Options) { o.Terms.Alert[hotline.Flash-1] = 1000 }},
	{kind: hotline.KindRatification, shows: anAttack,
		send: func(d *openDesk) { d.flash("XB-A1", "send", "ratification", d.alert()) }},
	{kind: hotline.KindSupplement, pages: true, shows: anAttack,
		send: func(d *openDesk) { d.flashByTwo("send", "supplement", d.alert()) }},
	{kind: hotline.KindProgress, pages: true, shows: anAttack,
		send: func(d *openDesk) { d.flashByTwo("send", "progress", d.alert(), "--state", "ongoing") }},
	{kind: hotline.KindFinal, pages: true,
		send: func(d *openDesk) { d.flashByTwo("send", "final", d.alert(), "--state", "ended") }},
	{kind: hotline.KindRetract, pages: true,
		send: func(d *openDesk) { d.flashByTwo("retract", d.alert(), "--reason", "mistaken") }},
	{kind: hotline.KindEvidence, pages: true, shows: anAttack,
		send: func(d *openDesk) { d.flashByTwo("send", "evidence", d.alert(), "--obtained", "sensors") }},
	{kind: hotline.KindThirdPartyReport, pages: true, shows: anAttack, send: func(d *openDesk) {
		d.flash("XB-O1", "send", "third-party-report", "--to", "XA", "--concerned", "XC", "--state", "ongoing",
			"--observation", "198.51.100.10 -> 203.0.113.53")
	}},

	{kind: hotline.KindText, pages: true, send: func(d *openDesk) { d.flash("XB-L1", "send", "text", "--to", "XA") }},
	{kind: hotline.KindInformation, pages: true,
		send: func(d *openDesk) { d.flash("XB-O1", "send", "information", "--to", "XA") }},
	{kind: hotline.KindAcknowledgement, send: func(d *openDesk) {
		d.acknowledge("XB", d.flash("XA-L1", "send", "text", "--to", "XB"))
	}},
	{kind: hotline.KindInquiry, pages: true, shows: aTask, send: func(d *openDesk) {
		id := d.sign("XB-O1", "inquire", "--to", "XA", "--question", "Why?", "--precedence", "FLASH", "--releaser", "XB-R1")
		d.run("XB-R1", "release", id, "--yes")
	}},
	{kind: hotline.KindReply, pages: true,
		send: func(d *openDesk) { d.flashByTwo("reply", d.inquiry(), "--disposition", "final") }},
	{kind: hotline.KindDispute, pages: true, shows: []string{"marked case", "task"},
		send: func(d *openDesk) { d.flash("XB-A1", "send", "dispute", d.inquiry()) }},
	{kind: hotline.KindAssistanceRequest, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.flash("XB-O1", "send", "assistance-request", "--to", "XA", "--form", "legal") }},
	{kind: hotline.KindAssistanceResponse, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.approve(d.askForHelp()) }},
	{kind: hotline.KindAssistanceDelivered, pages: true, shows: someBusiness, send: func(d *openDesk) {
		request := d.askForHelp()
		d.acknowledge("XA", d.approve(request))
		d.flash("XB-O1", "send", "assistance-delivered", request)
	}},

	{kind: hotline.KindAdvanceNotice, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.notice("XB", "198.51.100.64/28", "--precedence", "FLASH") }},
	{kind: hotline.KindConsult, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.flash("XB-A1", "send", "consult", "--to", "XA") }},
	{kind: hotline.KindSuspension, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.suspension("suspended", "--precedence", "FLASH") }},
	{kind: hotline.KindQuestion, pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.ask("XB", "XA", "--precedence", "FLASH") }},
	{kind: hotline.KindPosition, pages: true, shows: someBusiness, send: (*openDesk).vote,
		change: func(o *network.Options) { o.Suite, o.Members = hotline.Suite2, nil }},
	{kind: hotline.KindQuietPosition, shows: someBusiness, send: (*openDesk).vote},
	{kind: hotline.KindTally, notSent: "it needs more than 24 parties"},
	{kind: hotline.KindAdmission, at: "XC", pages: true, shows: someBusiness,
		send: func(d *openDesk) { d.flashByTwo("admit", d.alert(), "--adviser", "XC") }},
	{kind: hotline.KindFinding, pages: true, shows: anAttack, send: func(d *openDesk) {
		admission := d.flashByTwo("admit", d.alert(), "--adviser", "XC")
		d.arrives("XC", admission)
		d.flash("XC-A1", "finding", admission, "--confidence", "high")
	}},

	{kind: hotline.KindEscalation, shows: aTask, change: lateAtOnce,
		send: func(d *openDesk) {
			d.sign("XA-L1", "send", "text", "--to", "XB", "--precedence", "ROUTINE", "--text", "Late.")
		}},
	{kind: hotline.KindExplanation, change: lateAtOnce, send: func(d *openDesk) {
		id := d.sign("XA-L1", "send", "text", "--to", "XB", "--precedence", "ROUTINE", "--text", "Late.")
		d.newest("XA", hotline.KindEscalation)
		d.acknowledge("XB", id)
		d.sign("XB-O1", "send", "late-reason", id, "--reason", "staff", "--text", "Ill.", "--tell")
	}},
	{kind: hotline.KindContacts, send: func(d *openDesk) {
		numbers := "[[contact]]\nparty = \"XB\"\noffice = \"duty desk\"\nnumber = \"+00 0 0100\"\n"
		d.must(os.WriteFile(filepath.Join(d.home("XB-L1"), "contacts.toml"), []byte(numbers), 0o600))
		d.run("XB-L1", "contacts", "send")
	}},
	{kind: hotline.KindNetworks, send: func(d *openDesk) { d.run("XA-O1", "networks", "send") }, at: "XB",
		change: func(o *network.Options) { o.Territory = []string{"198.51.100.0/24"} }},
	{kind: hotline.KindPicture, send: func(d *openDesk) { d.run("XB-R1", "picture", "send") }},

	{kind: hotline.KindWatchTest, pages: true, notSent: byNodes},
	{kind: hotline.KindLineTest, notSent: byNodes},
	{kind: hotline.KindLineReply, notSent: byNodes},
	{kind: hotline.KindService, notSent: byNodes},
	{kind: hotline.KindPassedOn, notSent: byNodes},
	// These two page for the statement that they name, and not for themselves.
	{kind: hotline.KindReject, notSent: byNodes},
	{kind: hotline.KindUnreadable, notSent: byNodes},
}

func lateAtOnce(o *network.Options) { o.Terms.Acknowledge[hotline.Routine-1] = 1000 }

// Promise: for each kind that one party can send to another, it is written down whether it pages,
// and what the list shows after the acknowledgement.
func TestEveryKindPagesOrNotAndIsListedOrNot(t *testing.T) {
	for _, r := range hotline.Kinds() {
		n := slices.IndexFunc(sentKinds, func(x sentKind) bool { return x.kind == r.Kind })
		switch {
		case !r.Delivered:
		case n < 0:
			t.Errorf("sentKinds has no row for %s", r.Name)
		case sentKinds[n].notSent != "" && sentKinds[n].pages != r.OpensAck:
			t.Errorf("%s: the row says that it pages: %t; it needs an acknowledgement: %t", r.Name, !r.OpensAck, r.OpensAck)
		}
	}
	quick.Omit(t, "a network for each kind")
	for _, x := range sentKinds {
		if x.notSent == "" {
			t.Run(x.kind.String(), func(t *testing.T) {
				t.Parallel()
				x.check(t)
			})
		}
	}
}

func (x *sentKind) check(t *testing.T) {
	pager, at := newPageLog(t), cmp.Or(x.at, "XA")
	changes := []func(*network.Options){withAdviser, pager.connect}
	if x.change != nil {
		changes = append(changes, x.change)
	}
	d := newOpenDesk(t, changes...)
	x.send(d)
	it := d.newest(at, x.kind)
	id := it.ID.String()
	isForIt := func(p sentPage) bool { return p.Party == at && (p.Statement == id || p.Event == x.kind.String()) }
	if x.pages {
		d.await("its page", func() (string, bool) { return pager.has(isForIt) })
	} else {
		// The pager has looked at the statement once it has paged for a later one.
		later := d.flash(string(it.From)+"-L1", "send", "text", "--to", at)
		d.await("a later page", func() (string, bool) {
			return pager.has(func(p sentPage) bool { return p.Party == at && p.Statement == later })
		})
		if all, has := pager.has(isForIt); has {
			t.Errorf("it pages: %s", all)
		}
		d.acknowledge(at, later)
	}
	if x.kind.Rules().OpensAck {
		d.acknowledge(at, id)
	}
	d.open(at + "-O1")
	d.await(fmt.Sprint("items of the kinds ", x.shows), func() (string, bool) {
		var kinds []string
		for _, it := range d.list(0) {
			kinds = append(kinds, it.kind)
		}
		slices.Sort(kinds)
		return fmt.Sprintln(kinds) + d.status(), slices.Equal(slices.Compact(kinds), x.shows)
	})
}

// withAdviser adds the adviser XC.
func withAdviser(o *network.Options) {
	o.Parties = 3
	o.Members = func(members []hotline.Member) { members[2].Adviser = true }
}

type sentPage struct{ Event, Party, Statement string }

// pageLog is a webhook that keeps the pages of all nodes.
type pageLog struct {
	url, secret string
	mu          sync.Mutex
	pages       []sentPage
}

func newPageLog(t *testing.T) *pageLog {
	l := &pageLog{secret: filepath.Join(t.TempDir(), "secret")}
	if err := os.WriteFile(l.secret, []byte("whsec_"+strings.Repeat("s", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(hazard.WholeRequest(func(_ http.ResponseWriter, r *http.Request) {
		var p sentPage
		if err := json.NewDecoder(r.Body).Decode(&p); err != nil {
			t.Error(err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.pages = append(l.pages, p)
	}))
	t.Cleanup(server.Close)
	l.url = server.URL
	return l
}

func (l *pageLog) connect(o *network.Options) {
	o.Tune = func(c *config.Config) {
		c.Pages = append(c.Pages, config.Page{Name: "phone", Kind: "webhook", URL: l.url, Secret: "file:" + l.secret})
	}
}

func (l *pageLog) has(match func(sentPage) bool) (all string, _ bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return fmt.Sprint(l.pages), slices.ContainsFunc(l.pages, match)
}

// newest waits until a party has a statement of a kind from another party, and returns the newest.
func (d *openDesk) newest(at string, kind hotline.Kind) (it desk.InboxItem) {
	d.Helper()
	d.await(kind.String()+" at "+at, func() (string, bool) {
		request := &desk.Request{Inbox: &desk.InboxRequest{Kinds: []hotline.Kind{kind}, Limit: 10}}
		r, err := d.net.Party(hotline.Party(at)).Officer("L1").Ask(d.Context(), request)
		if err != nil {
			return err.Error(), false
		}
		n := slices.IndexFunc(r.Inbox.Items, func(it desk.InboxItem) bool { return string(it.From) != at })
		if n >= 0 {
			it = r.Inbox.Items[n]
		}
		return "", n >= 0
	})
	return it
}

func (d *openDesk) flash(name string, args ...string) string {
	d.Helper()
	return d.sign(name, append(args, "--precedence", "FLASH", "--text", "Call me now.")...)
}

// flashByTwo has two officers of XB sign a FLASH.
func (d *openDesk) flashByTwo(args ...string) string {
	d.Helper()
	id := d.flash("XB-O1", append(args, "--releaser", "XB-R1")...)
	d.run("XB-R1", "release", id, "--yes")
	return id
}

// assess has XB find that it must warn XA, and returns the case.
func (d *openDesk) assess() string {
	id := d.sign("XB-O1", "detect", "--text", "Scans of controllers", "--precedence", "FLASH")
	d.run("XB-O1", "assess", id, "--verdict", "notifiable", "--notify", "XA", "--nature", "attack", "--category", "other",
		"--relation", "origin", "--state", "ongoing", "--answer", "yes,yes,no,yes")
	return id
}

func (d *openDesk) alertAlone() string {
	return d.sign("XB-R1", "send", "alert", d.assess(), "--text", "Scans.")
}

// alert has XB warn XA, and XA acknowledge that.
func (d *openDesk) alert() string { return d.acknowledge("XA", d.alertAlone()) }

// inquiry has XA ask XB, and XB acknowledge that.
func (d *openDesk) inquiry() string {
	return d.release("XA", "XB", "inquire", "--to", "XB", "--question", "Is it yours?", "--precedence", "ROUTINE")
}

// askForHelp has XA ask for help, and XB acknowledge that.
func (d *openDesk) askForHelp() string {
	return d.acknowledge("XB", d.sign("XA-O1", "send", "assistance-request", "--to", "XB", "--form", "legal", "--text", "Help."))
}

func (d *openDesk) approve(request string) string {
	return d.flash("XB-A1", "send", "assistance-response", request, "--disposition", "approved")
}

// vote has XB give its position on a question of XA.
func (d *openDesk) vote() {
	d.flash("XB-A1", "position", d.acknowledge("XB", d.ask("XA", "XB")), "--choice", "1", "--confidence", "high")
}
