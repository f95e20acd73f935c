// The crawl checks that a label follows the words through every way out of the real programs.
//
// XA sends XB marked words under each label. The test then submits each form of the desks with the
// values that they propose, and runs each verb that writes a file or a statement. On each
// screen, marked words must stand under a label that is as strict as their own, and the screens of
// a telephone must have none above its limit. The test takes the routes and verbs from the
// programs, so a new one fails it until it is crawled, or is listed in crawl_ways_test.go with the
// reason why not.

package testnet

import (
	"bytes"
	"context"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/testnet/network"
)

// patience ends a test that hangs.
const patience = 3 * time.Minute

// labels has the widest first, so that a stricter one never hides the loss of another.
var labels = []hotline.TLP{hotline.TLPClear, hotline.TLPGreen, hotline.TLPAmber, hotline.TLPAmberStrict, hotline.TLPRed}

// A marker is a word or a source address that holds the number of its label.
var (
	markers      = regexp.MustCompile(`(?:marked|198\.51\.100\.1)([1-5])\w+`)
	limitedWords = regexp.MustCompile(`marked[12]`)
	labelText    = regexp.MustCompile(`(?i)TLP:(RED|AMBER\+STRICT|AMBER|GREEN|CLEAR)`)
)

// strictestMarker returns the marker with the strictest label in a text, or "" and TLP:CLEAR.
func strictestMarker(text string) (marker string, label hotline.TLP) {
	label = hotline.TLPClear
	for _, m := range markers.FindAllStringSubmatch(text, -1) {
		if own := hotline.TLP(m[1][0] - '0'); own <= label {
			marker, label = m[0], own
		}
	}
	return marker, label
}

// crawl is three parties with the real programs. XC is sent no marked word unasked.
type crawl struct {
	*testing.T
	net      *network.Network
	bin      string
	sessions map[string]*officer.Session
	desks    map[string]*browser
	verbs    []string        // of all programs, such as "hotline send text"
	reached  map[string]bool // the verbs and routes that did their job

	mislabelled map[string]bool // the places on screens that were reported
}

// crawlLabels crawls the programs in the directory bin, or builds them if bin is empty. It must be
// called in the folder testnet, from a test program that can run as a node.
func crawlLabels(t *testing.T, bin string) {
	c := start(t, bin)
	c.must(os.WriteFile(filepath.Join(c.home("XA-L1"), "contacts.toml"),
		[]byte("[[contact]]\nparty = 'XA'\noffice = 'marked3desk'\nnumber = '+00 0 0100'\n"), 0o600))
	c.play(script{}, "XA-L1 contacts send --to XB")
	liaison, director := c.newTelephone("XB-L1"), c.newTelephone("XB-A1")
	stopWatching := c.watch("XB-L1")
	var all []script
	for _, label := range labels {
		s := script{"TLP": strings.TrimPrefix(label.String(), "TLP:"), "N": fmt.Sprint(uint8(label))}
		all = append(all, s)
		c.play(s, planting)
		s["MIXED"] = all[0]["ALERT"]
		c.play(s, mixing)
		c.desk("XB-L1").handOver("marked" + s["N"] + "talk")
	}
	strictest := all[len(all)-1]
	c.play(strictest, quoting)
	stopWatching()
	c.play(strictest, showing)
	for _, p := range []*telephone{liaison, director} {
		p.pair()
		p.crawl(false)
	}
	for _, s := range all {
		c.play(s, writingFiles)
		c.desk("XB-L1").acknowledge(s["ALERT"])
	}
	c.checkFiles(all)
	liaison.crawl(false)
	for _, party := range [][]string{{"XB-L1", "XB-O1", "XB-A1"}, {"XA-O1"}} {
		seen := map[string]bool{}
		for _, name := range party {
			c.desk(name).crawl(seen)
		}
	}
	red := script{"TLP": "RED", "N": "1", "AGAIN": "2"} // a fresh case, since the desks have ended the others
	c.play(red, planting+writingStatements)
	c.play(script{}, retracting)
	liaison.crawl(true)
	director.crawl(false)
	liaison.checkHadParts("rings", "still", "again", "listed", "taken-back", "for-colleague")
	director.checkHadParts("alarm", "attack", "owed")
	c.checkLogs()
	c.checkReaders(red)
	c.checkNoWayIsUnknown()
}

func start(t *testing.T, bin string) *crawl {
	c := &crawl{T: t, bin: bin, sessions: map[string]*officer.Session{}, desks: map[string]*browser{},
		reached: map[string]bool{}, mislabelled: map[string]bool{}}
	if c.bin == "" {
		c.bin = t.TempDir()
		if err := network.BuildPrograms(t.Context(), c.bin, "hotline", "hotlined", "hotline-audit"); err != nil {
			t.Fatal(err)
		}
	}
	terms, _ := hotline.Profile("standard")
	var err error
	c.net, err = network.New(network.Options{Dir: t.TempDir(), Parties: 3, Nodes: 1, Terms: terms, Suite: hotline.MaxSuite,
		Territory: network.SampleTerritory, Reader: hotline.ReaderAmber})
	c.must(err)
	t.Cleanup(func() { c.must(c.net.Close()) })
	c.must(c.net.Start(t.Context()))
	c.must(c.net.Ready(t.Context()))
	c.verbs = slices.Concat(c.listVerbs("hotline"), c.listVerbs("hotlined"), c.listVerbs("hotline-audit"))
	return c
}

func (c *crawl) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *crawl) await(what string, done func() bool) {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.Context(), patience)
	defer cancel()
	for !done() {
		if !timing.Sleep(ctx, 20*time.Millisecond) {
			c.Fatalf("waited in vain for %s", what)
		}
	}
}

func (c *crawl) home(name string) string {
	return c.net.Party(hotline.Party(name[:2])).Officer(name[3:]).Home
}

func (c *crawl) session(name string) *officer.Session {
	if c.sessions[name] == nil {
		s, err := officer.Open(c.Context(), officer.Options{Home: c.home(name)})
		c.must(err)
		c.Cleanup(s.Close)
		c.sessions[name] = s
	}
	return c.sessions[name]
}

// run runs hotline as an officer, or hotline-audit as "auditor", and confirms what it asks.
func (c *crawl) run(dir, who string, args ...string) (stdout, stderr string, err error) {
	program := "hotline-audit"
	if who != "auditor" {
		program, args = "hotline", append(args, "--home", c.home(who))
	}
	ctx, cancel := context.WithTimeout(c.Context(), patience)
	defer cancel()
	var out, complaints bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(c.bin, program), args...)
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = dir, strings.NewReader("yes\n"), &out, &complaints
	// The auditor exits with 1 for a lapse, which a slow machine can cause.
	if err := cmd.Run(); err != nil && (who != "auditor" || cmd.ProcessState.ExitCode() != 1) {
		return out.String(), complaints.String(), fmt.Errorf("%s %v: %w: %s", who, args, err, &complaints)
	}
	c.reached[program+" "+args[0]], c.reached[program+" "+args[0]+" "+args[1]] = true, true
	return out.String(), complaints.String(), nil
}

// checkShowsLabel fails the test if a text has a marker, but no label that is as strict.
func (c *crawl) checkShowsLabel(name, text string) {
	c.Helper()
	marker, need := strictestMarker(text)
	shown := strictestShown(html.UnescapeString(text))
	if marker != "" && (shown == 0 || shown > need) {
		c.Errorf("%s has %s, and does not show %s", name, marker, need)
	}
}

// checkLogs reads every statement of every party. Its label decides which readers get it.
func (c *crawl) checkLogs() {
	kinds := map[string]int{}
	for _, p := range c.net.Parties {
		s := c.session(string(p.Code) + "-L1")
		list, err := s.Connection().List(c.Context(), new(query.Filter), 10_000, 0)
		c.must(err)
		for _, it := range list.Items {
			if it.From != p.Code {
				continue
			}
			v, st, err := s.Connection().Find(c.Context(), it.ID.String())
			c.must(err)
			kinds[it.Kind.String()]++
			text := string(v.Body) + string(st.Raw)
			marker, need := strictestMarker(text)
			if st.Label() > need {
				c.Errorf("%s of %s is %s, and has %s of %s", it.Kind, it.From, st.Label(), marker, need)
			}
			// An inquiry that is passed on names the sources, which is its purpose.
			passedOn := it.Kind == hotline.KindInquiry && need >= hotline.TLPAmber && !strings.Contains(text, "marked")
			// A case offers to warn XC too. That names our own sources, and repeats no words that
			// are limited to their addressees.
			readers := slices.Concat(st.Header.To, st.Header.Notify)
			isWarning := it.Kind == hotline.KindAlert || it.Kind == hotline.KindAssessment
			warnsFurther := isWarning && len(readers) == 1 && !limitedWords.MatchString(text)
			if slices.Contains(readers, "XC") && marker != "" && !passedOn && !warnsFurther {
				c.Errorf("%s of %s takes %s to XC", it.Kind, it.From, marker)
			}
		}
	}
	c.Log("statements:", kinds)
}
