package console

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// askToStop signs a request to stop that needs no releaser, and returns the page that follows.
func (b *bed) askToStop(to string) *shown {
	review := b.Browser.Post("/write/hotline/inquiry", "do", "review", "to", to, "status", "EXERCISE", "request", "stop",
		"question", "Stop it.", "observation", "203.0.113.88:4000 -> 198.51.100.23:123")
	return b.Browser.Post(review.Link("/sheet/"))
}

// Promise: at a party without nodes, signing leads to the file. It is the officer's task until it
// has left its folder, and until then nobody waits for the addressee.
func TestFileIsOurTaskWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite3)
	b.XA.OfficersOnly = true
	machine := t.TempDir()
	b.writeKey(machine, keys.PurposeSealing, b.XA.Sealing)
	b.profile = fmt.Sprintf("sealing = %q\narchive = %q\n", filepath.Join(machine, "sealing.key"), filepath.Join(machine, "archive"))
	b.run(b.session(&group{documents: [][]byte{b.XA.Convention.Raw, b.XA.Directory(1).Raw, b.XB.Directory(1).Raw}}, "O1"))

	const task, waiting = "Give this file to XB", "Waiting for XB"
	signed := b.askToStop("XB").Has(task)
	file := regexp.MustCompile(task + `: ([^<]+)`).FindStringSubmatch(signed.Text)
	b.Browser.Get(signed.Link("/statement/")).Has(task)
	b.Until("/", task, "has not left yet").Lacks(waiting)
	b.must(os.Remove(html.UnescapeString(file[1])))
	b.Refresh()
	b.Browser.Get(b.Browser.Get("/").Link("/case/")).Has(waiting)
}

// Promise: a statement to a party without nodes is our task until its file is written.
func TestFileIsOurTaskTowardsAPartyWithoutNodes(t *testing.T) {
	t.Parallel()
	xd := hotlinetest.NewParty("XD", "console")
	xd.OfficersOnly = true
	b := newParties(t, hotline.Suite3, xd).open("O1", false, "hotline")
	const command = "hotline envelope write XD DIR"
	statement := b.askToStop("XD").Has(command).Lacks("under way")
	b.Until("/", "Write a file, and give it to XD", command, "has not left yet").Lacks("Waiting for XD")
	id := b.Group.Signed()[0].ID
	b.Group.Ask(&desk.Request{Outgoing: &desk.OutgoingRequest{To: "XD", ID: id.String(), Left: true}})
	b.Browser.Get(statement.Path).Lacks(command)
	b.Until("/", "Waiting for XD")
}
