package browser_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/browser"
)

// send has an operator write a statement, and its releaser send it. It waits until the addressees
// have it, and has them acknowledge it.
func (b *bed) send(from hotline.Party, to string, args ...string) string {
	b.Helper()
	id := b.hotline(string(from)+"-O1", append(args, "--releaser", string(from)+"-R1")...)
	b.hotline(string(from)+"-R1", "release", id, "--yes")
	return b.acknowledged(to, id)
}

func (b *bed) acknowledged(to, id string) string {
	b.Helper()
	for p := range strings.SplitSeq(to, ",") {
		author := b.holds(b.Party(hotline.Party(p)), id)
		b.holds(author, b.hotline(p+"-L1", "ack", id))
	}
	return id
}

// warn has XA warn some states of an attack on a sector.
func (b *bed) warn(to, sector, incident, title string, sources ...string) string {
	b.Helper()
	id := b.hotline("XA-O1", "detect", "--text", title, "--precedence", "FLASH")
	args := []string{"assess", id, "--verdict", "notifiable", "--notify", to, "--nature", "attack", "--category", "other",
		"--relation", "origin", "--state", "ongoing", "--sector", sector, "--incident", incident, "--title", title,
		"--answer", "yes,yes,yes,yes"}
	for _, s := range sources {
		args = append(args, "--indicator", s)
	}
	b.hotline("XA-O1", args...)
	return b.send("XA", to, "send", "alert", id, "--text", "Hijacked servers in our networks send this. Please block them.")
}

// says has a victim write one of the two phrases about the traffic.
func (b *bed) says(victim, alert, phrase string) {
	b.Helper()
	b.acknowledged("XA", b.hotline(victim+"-L1", "send", "text", "--to", "XA", "--case", alert, "--text", phrase))
}

// stories defends the promise that the first sentences of a page say what was attacked, whether it
// goes on, and who must act.
func (b *bed) stories(t *testing.T) {
	b = &bed{TB: t, Network: b.Network, Browser: b.Browser, program: b.program}
	const continues, ended = "We still see the harmful traffic.", "We no longer see the harmful traffic."
	final := func(to, alert string) {
		b.send("XA", to, "send", "final", alert, "--state", "ended", "--text", "The servers are off the network.")
	}
	for _, story := range []struct {
		name, reader, want string
		play               func() string
	}{
		{"stopped", "XB", `water sector of XB.*XB said on .* has ended.*This case is closed`, func() string {
			alert := b.warn("XB", "water", "brute-force", "Password guessing at a waterworks", "198.51.100.11")
			asked := b.send("XB", "XA", "inquire", "--to", "XA", "--case", alert, "--request", "stop", "--question", "When will it stop?")
			b.send("XA", "XB", "reply", asked, "--outcome", "stop=done")
			b.acknowledged("XA", b.hotline("XB-O1", "confirm", asked, "--traffic", "ended"))
			final("XB", alert)
			return alert
		}},
		{"continuing", "XB", `health sector of XB.*XB said on .* continues.*XA must act next`, func() string {
			alert := b.warn("XB", "health", "ddos", "Flood on a patient portal", "198.51.100.21")
			final("XB", alert)
			b.says("XB", alert, continues)
			return alert
		}},
		{"corrected", "XB", `energy sector of XB.*ongoing.*XA must act next`, func() string {
			alert := b.warn("XB", "energy", "scanner", "Scans of a grid operator", "198.51.100.31", "198.51.100.32")
			id := b.hotline("XA-O1", "send", "supplement", alert, "--text", "One address belongs to a university, and is harmless.",
				"--wrong", "198.51.100.32", "--releaser", "XA-R1")
			b.hotline("XA-R1", "release", id, "--yes")
			b.holds(b.Party("XB"), id)
			b.awaitRetraction("XB-L1", alert)
			ack := exec.Command(b.program, "--home", b.officer("XB-L1").Home, "ack", alert, "--case")
			ack.Stdin = strings.NewReader("yes\n")
			if out, err := ack.CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
			return alert
		}},
		{"passed-on", "XA", `Attack on a bank.*XC must act next.*passed the request on to XC`, func() string {
			// The source is not in the networks of XA, which would keep the turn for a host of its
			// own.
			asked := b.send("XB", "XA", "inquire", "--to", "XA", "--request", "stop", "--title", "Attack on a bank's payment system",
				"--question", "Is this your host?", "--precedence", "FLASH", "--pass-on",
				"--observation", "192.0.2.41 -> 203.0.113.41:443")
			b.send("XA", "XB", "reply", asked, "--outcome", "stop=leads-on", "--leads-to", "XC")
			b.send("XA", "XC", "inquire", "--onward", asked)
			return asked
		}},
		{"two-victims", "XA", `transport sector of XB, XC.*XC said on .* continues.*XB said on .* has ended.*XA must act next`, func() string {
			alert := b.warn("XB,XC", "transport", "ddos", "Flood on railway ticketing", "198.51.100.51")
			b.says("XB", alert, ended)
			b.says("XC", alert, continues)
			return alert
		}},
	} {
		file := filepath.Join(t.TempDir(), "report.html")
		b.output(story.reader+"-O1", "show", story.play(), "--report", file)
		opened, err := b.Browser.Open("story", browser.Look{URL: "file://" + file, Width: 800, Height: 1100})
		if err != nil {
			t.Fatal(err)
		}
		p := &page{Page: opened, t: t}
		account, err := p.Text("#account")
		if p.must(err); !regexp.MustCompile("(?s)" + story.want).MatchString(account) {
			t.Errorf("%s: want %s in:\n%s", story.name, story.want, account)
		}
		p.see("#timeline")
		p.briefFitsOneSheet("story-" + story.name)
	}
}

// awaitRetraction waits until an officer's desk shows a statement as retracted.
func (b *bed) awaitRetraction(officer, id string) {
	b.Helper()
	for !strings.Contains(b.output(officer, "show", id), `"retracted"`) {
		if b.Context().Err() != nil {
			b.FailNow()
		}
	}
}
