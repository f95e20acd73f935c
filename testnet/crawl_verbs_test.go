package testnet

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"example.org/hotline/hotline"
)

// script holds the variables of the lines below. A line is "[NAME=]WHO ARGUMENTS", where NAME gets
// the id of the statement. After "?" the command may refuse, as some labels make it.
type script map[string]string

// onPurpose passes the doubts about a label that the crawl has chosen, and about its rows, which all
// run from XA to XB.
const onPurpose = "--despite=wider-label,stricter-value,passed-on,we-are-origin,we-are-attacked"

const facts = " --nature attack --category other --relation origin --state ongoing "

const planting = `
ALERT=XA-O1 warn --yes --json --to XB --tlp $TLP --answer yes,yes,yes,yes --releaser XA-R1 --title marked${N}title$AGAIN ` +
	`--text marked${N}text$AGAIN --indicator marked${N}name.example --observation 198.51.100.1${N}1->203.0.113.9:443$AGAIN` + facts + `
TEXT=XA-O1 send text --to XB --tlp $TLP --text marked${N}talk$AGAIN
INQUIRY=XA-O1 inquire --to XB --tlp $TLP --question marked${N}inquiry$AGAIN --request stop --releaser XA-R1 ` +
	`--observation 198.51.100.1${N}2->203.0.113.9:22$AGAIN
HELP=XA-O1 send assistance-request --to XB --tlp $TLP --form legal --text marked${N}help$AGAIN
QUESTION=XA-A1 question ask --to XB --tlp $TLP --matter joint-assessment --text marked${N}question$AGAIN ` +
	`--option marked${N}yes --option no --share 2/3 --closes 2090-01-01
EVIDENCE=XA-O1 send evidence $ALERT --tlp $TLP --text marked${N}evidence --obtained sensors --attached sample --releaser XA-R1
`

// mixing adds stricter words to the case with the widest label.
const mixing = `
MORE=XA-O1 send supplement $MIXED --tlp $TLP --text marked${N}more --observation 198.51.100.1${N}3->203.0.113.9:25 --releaser XA-R1
`

// quoting sends statements whose screens quote stricter ones. It follows planting under RED.
const quoting = `
ANSWER=XA-O1 send text --to XB --re $TEXT --tlp CLEAR --text marked5answer
NEWS=XA-O1 send information --to XB --case $ALERT --tlp CLEAR --text marked5news
ASKED=XA-A1 question ask --to XB --tlp CLEAR --matter joint-assessment --text marked5asked --option yes --option no ` +
	`--share 2/3 --closes 2090-01-01
XB-A1 position $ASKED --tlp RED --choice no --confidence high --text marked1reason
WIDE=XA-O1 warn --yes --json --to XB --tlp GREEN --answer yes,yes,yes,yes --releaser XA-R1 --text marked4wide ` +
	`--observation 198.51.100.144->203.0.113.9:80` + facts + `
XA-O1 send supplement $WIDE --tlp RED --title marked1later --text Noted --observation 198.51.100.114->203.0.113.9:80 ` +
	`--observation 198.51.100.115->203.0.113.9:80 --releaser XA-R1
FIXED=XA-O1 send supplement $WIDE --wrong 198.51.100.114 --wrong 198.51.100.144 --text Noted --releaser XA-R1
`

// retracting leaves FLASH messages for the telephones: a retraction in a case with a stricter
// follow-up, and a question with a stricter position.
const retracting = `
LATE=XA-O1 warn --yes --json --to XB --precedence FLASH --tlp AMBER --answer yes,yes,yes,yes --releaser XA-R1 ` +
	`--text marked3late --observation 198.51.100.137->203.0.113.9:80` + facts + `
XA-O1 send supplement $LATE --tlp RED --text marked1late --observation 198.51.100.117->203.0.113.9:80 --releaser XA-R1
XA-O1 retract $LATE --precedence FLASH --tlp AMBER --reason mistaken --text marked3wrong --releaser XA-R1
VOTE=XA-A1 question ask --to XB --precedence FLASH --tlp GREEN --matter joint-assessment --text marked4vote ` +
	`--option marked4yes --option no --share 2/3 --closes 2090-01-01
XA-A1 position $VOTE --tlp RED --choice no --confidence high --text marked1vote
`

// showing has the screens of the terminal. It follows quoting, while all still waits.
const showing = `
XB-L1 show $MIXED
XB-L1 show $MIXED --json
XB-L1 show $ANSWER
XB-L1 show $NEWS
XB-L1 show $WIDE
XB-L1 show $WIDE --json
XB-L1 show $FIXED
XB-L1 show $ASKED
XB-L1 inbox --limit 100
XB-L1 inbox --limit 100 --json
XB-L1 search marked
XB-L1 search marked1
XB-L1 search marked1 --json
XB-L1 status
XB-L1 status --verbose
XB-L1 status --json
XA-O1 status
XB-L1 question list
XB-L1 question list --json
XB-L1 question show $ASKED
XB-L1 question show $ASKED --json
XB-L1 file list
XB-L1 note $NEWS
XB-L1 ack $TEXT --json
XB-L1 ack $HELP
`

const writingFiles = `
XB-L1 show $ALERT --report case.html
XB-L1 show $MORE --report mixed.html
XB-L1 show $MORE --save mixed
XB-L1 status --report night.html
XB-L1 show $ALERT --format stix
XB-L1 show $ALERT --format misp
XB-L1 show $MORE --format csv
XB-L1 show $MORE --format stix --case
?XB-L1 show $ALERT --format xarf --reporter CERT<abuse@cert.example>
XB-L1 show $ALERT --disclose alert.json --yes
XB-L1 show --disclosed alert.json
XB-L1 show $ALERT --case --disclose texts --yes
XB-L1 question show $QUESTION --disclose positions --yes
XB-L1 file save $EVIDENCE saved --wait
XB-O1 contacts fetch
XB-O1 card --html
XB-O1 card
XB-A1 export log
auditor dossier $ALERT --out dossier --disclose alert.json log
auditor dossier $ALERT --out whole --disclose texts log
auditor dossier --check dossier --html verified.html
auditor dossier $QUESTION --out asked --disclose positions log
auditor report --html report.html --disclose alert.json log
auditor question --disclose positions log
`

const writingStatements = `
XB-L1 ack $ALERT
XB-L1 note $ALERT --text Noted
XB-L1 send text --to XA --re $TEXT --text Noted
XB-L1 send handover --releaser XB-L2 --tlp RED --text marked1talk
XB-O1 send information --to XA --case $ALERT --text Noted
XB-O1 send third-party-report --to XA --concerned XC --case $ALERT --text Noted` + facts + `
XB-A1 send consult --means telephone --proposed 2090-01-01 --to XA --case $ALERT --text Noted
XB-A1 send dispute $ALERT --text Noted
XB-A1 send suspension --to XA --case $ALERT --disposition suspended --text Noted
XB-A1 send assistance-response $HELP --disposition approved --text Noted
XB-O1 send assistance-delivered $HELP --text Noted
XB-A1 position $QUESTION --choice marked1yes --confidence high
?XB-O1 inquire --onward $INQUIRY --to XC --releaser XB-R1
ADOPTED=XB-O1 adopt $INQUIRY --precedence FLASH
XB-O1 assess $ADOPTED --verdict notifiable --notify XA --answer yes,yes,yes,yes` + facts + `
ALONE=XB-R1 send alert $ADOPTED
XB-A1 send ratification $ALONE
XB-O1 reply $INQUIRY --outcome stop=done --releaser XB-R1
XA-O1 confirm $INQUIRY --traffic continues
XA-O1 detect --text Noted
XA-O1 send progress $ALERT --text Noted --releaser XA-R1
XA-O1 send final $ALERT --state ended --text Noted --releaser XA-R1
XA-O1 retract $EVIDENCE --reason mistaken --text Noted --releaser XA-R1
XA-O1 envelope write XB . --id $ALERT
XA-O1 send supplement $ALERT --wrong 198.51.100.111 --state ended --text Noted --releaser XA-R1
XA-O1 networks send
XB-O1 networks fetch .
XB-A1 proof $ALERT
XB-T1 backup backup
`

var (
	scriptLine = regexp.MustCompile(`(?m)^(\??)(?:(\w+)=)?(\S+) (.*)$`)
	signedID   = regexp.MustCompile(`(?m)^[a-z-]+ ([0-9a-f]{12,})|"(?:id|draft)": "([0-9a-f]{64})"`)
	releaser   = regexp.MustCompile(`--releaser (\S+)`)
)

// play runs commands in a new directory, and checks what they print and the files that they leave.
func (c *crawl) play(s script, lines string) {
	dir := c.TempDir()
	c.must(os.WriteFile(filepath.Join(dir, "sample"), []byte("a sample"), 0o600))
	for _, m := range scriptLine.FindAllStringSubmatch(lines, -1) {
		mayRefuse, name, who, line := m[1] != "", m[2], m[3], os.Expand(m[4], func(v string) string { return s[v] })
		args := strings.Fields(line)
		if slices.Contains(args, "--tlp") {
			args = append(args, onPurpose)
		}
		out, warned, err := c.run(dir, who, args...)
		if err != nil {
			if !mayRefuse {
				c.Error(err)
			}
			continue
		}
		if lines == writingFiles {
			c.checkOutput(s, line, out, warned)
			continue
		}
		c.checkPrinted(m[4], out)
		if ids := signedID.FindAllStringSubmatch(out, -1); ids != nil && lines != showing {
			last := ids[len(ids)-1]
			s[name] = last[1] + last[2]
			c.deliver(who, line, s[name])
		}
	}
	c.eachFile(dir, func(name, text string) {
		// The count in JSON is for programs, and lies beside its text.
		if filepath.Base(name) != "questions.json" {
			c.checkShowsLabel(name, text)
		}
	})
}

// checkOutput treats what a command prints as a file. A disclosure and a saved file are signed
// bytes, which cannot bear a label, so there the command must name it.
func (c *crawl) checkOutput(s script, line, out, warned string) {
	if line != "contacts fetch" { // a list on the screen
		c.checkShowsLabel("the output of "+line, out)
	}
	discloses := strings.Contains(line, "--disclose ") && !strings.HasPrefix(line, "report") || strings.HasPrefix(line, "file save")
	said := out + warned
	if strings.Contains(line, "--out whole") { // other texts of the case may be stricter than the alert
		if shown := strictestShown(said); shown == 0 || shown > strictestShown("TLP:"+s["TLP"]) {
			c.Errorf("%s names no label as strict as TLP:%s:\n%s", line, s["TLP"], said)
		}
		return
	}
	if discloses && !(strings.Contains(said, "TLP:"+s["TLP"]) && strings.Contains(said, "XA")) {
		c.Errorf("%s does not name XA and TLP:%s", line, s["TLP"])
	}
}

// deliver releases a draft, and waits until the addressees have the statement.
func (c *crawl) deliver(who, line, id string) {
	if m := releaser.FindStringSubmatch(line); m != nil {
		out, _, err := c.run("", m[1], "release", id, "--yes", onPurpose)
		c.must(err)
		c.checkPrinted("release", out)
	}
	_, st, err := c.session(who[:2]+"-L1").Connection().Find(c.Context(), id)
	c.must(err)
	for _, to := range st.Header.To {
		c.await(line, func() bool {
			_, _, err := c.session(string(to)+"-L1").Connection().Find(c.Context(), id)
			return err == nil
		})
	}
}

func (c *crawl) eachFile(dir string, f func(name, text string)) {
	c.must(fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		f(name, string(text))
		return err
	}))
}

// checkReaders looks at XB's log as a program with the role reader-amber, and through a bridge with
// a webhook and a feed for each ceiling.
func (c *crawl) checkReaders(red script) {
	var served [hotline.TLPClear + 1]atomic.Bool
	check := func(where string, ceiling hotline.TLP, text string) {
		if marker, label := strictestMarker(text); label < ceiling {
			c.Errorf("%s, which may get %s, has %s of %s", where, ceiling, marker, label)
		} else if marker != "" && label == ceiling {
			served[ceiling].Store(true)
		}
	}
	for _, line := range []string{"inbox", "events --json", "search marked", "status", "question list", "file list", "note",
		"show " + red["ALERT"]} {
		out, warned, _ := c.run("", "XB-P1", strings.Fields(line)...) // a refusal is a good outcome
		check("a reader's "+line, hotline.TLPAmber, out+warned)
	}
	home, config := c.home("XB-L2"), ""
	for _, ceiling := range labels {
		hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			check("a webhook", ceiling, string(body))
		}))
		defer hook.Close()
		config += fmt.Sprintf("[[target]]\nname = 'hook%[1]d'\nkind = 'webhook'\ntlp = '%[1]s'\nurl = '%[2]s'\nsecret = 'file:secret'\n"+
			"[[target]]\nname = 'feed%[1]d'\nkind = 'misp'\ntlp = '%[1]s'\ndir = 'feed%[1]d'\n", ceiling, hook.URL)
	}
	c.must(os.WriteFile(filepath.Join(home, "bridge.toml"), []byte(config), 0o600))
	c.must(os.WriteFile(filepath.Join(home, "secret"), []byte("whsec_"+strings.Repeat("test", 8)), 0o600))
	_, said, err := c.run("", "XB-L2", "bridge", "--once")
	c.must(err)
	if first, _, _ := strings.Cut(said, "\n"); !strings.Contains(first, "Your organisation only") {
		c.Errorf("the bridge does not begin with MISP's distribution: %s", first)
	}
	for _, ceiling := range labels {
		feed := fmt.Sprintf("feed%d", ceiling)
		c.eachFile(filepath.Join(home, feed), func(name, text string) {
			check("a feed", ceiling, text)
			c.checkShowsLabel(name, text)
		})
		if !served[ceiling].Load() {
			c.Errorf("no reader of %s got a marker of that label", ceiling)
		}
		var list []struct {
			Feed struct{ URL, Distribution string }
		}
		text, err := os.ReadFile(filepath.Join(home, "bridge", feed, "misp-feed.json"))
		if json.Unmarshal(text, &list) != nil || list[0].Feed.Distribution != "0" || list[0].Feed.URL != filepath.Join(home, feed) {
			c.Errorf("the definition of %s: %s, %v", feed, text, err)
		}
	}
}
