package testnet_test

import (
	"fmt"
	"io"
	"maps"
	"mime/quotedprintable"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// takenBack is a warning of XA that is later retracted or corrected, under any label.
type takenBack struct {
	name          string
	first, second hotline.TLP
	corrected     bool
	alert         *hotline.Statement
}

// word returns what only the warning, its retraction or its correction says.
func (c *takenBack) word(of string) string { return of + "-" + c.name + ".example.com" }

func (c *takenBack) facts(of string) hotline.Facts {
	return hotline.Facts{Nature: 1, Category: 4, Relation: 1, Actor: 1, State: 1, Indicators: []string{c.word(of)}}
}

func (x *team) warnXB(t *testing.T, c *takenBack) {
	operator, to := x.xa.Officer("O1"), []hotline.Party{"XB"}
	detection, err := sayJointly(t.Context(), operator, network.Letter{Kind: hotline.KindDetection, Precedence: hotline.Routine,
		Detected: hotline.Time(time.Now().UnixMilli()), Body: &hotline.Detection{Text: c.name}})
	check(t, err)
	_, err = sayJointly(t.Context(), operator, network.Letter{Kind: hotline.KindAssessment, Precedence: hotline.Routine,
		Case: detection.InCase(), Re: &detection.ID, Assessed: detection.Header.Detected, Verdict: hotline.Notifiable,
		Notify: to, Answers: []bool{true, true, true, true}, Body: &hotline.Assessment{Facts: c.facts("warned")}})
	check(t, err)
	c.alert, err = sayJointly(t.Context(), operator, network.Letter{Kind: hotline.KindAlert, Precedence: hotline.Routine, To: to,
		Case: detection.InCase(), With: x.xa.Officer("R1"), TLP: c.first, Body: &hotline.Alert{Facts: c.facts("warned")}})
	check(t, err)
	x.awaitAtXB(t, c.alert.ID)
}

func (x *team) takeBack(t *testing.T, c *takenBack) {
	retraction := network.Letter{Kind: hotline.KindRetract, Precedence: hotline.Routine, To: c.alert.Header.To,
		Case: c.alert.InCase(), Re: &c.alert.ID, With: x.xa.Officer("R1"), TLP: c.second, Reason: "mistaken",
		Issued: hotline.Time(time.Now().UnixMilli()), Body: &hotline.Words{Text: c.word("retracted")}}
	letters := []network.Letter{retraction}
	if c.corrected { // the parts of a correction share their time of signing
		anew := retraction
		anew.Kind, anew.Re, anew.Reason, anew.Body = hotline.KindAlert, nil, "", &hotline.Alert{Facts: c.facts("corrected")}
		letters = []network.Letter{anew, retraction}
	}
	for _, l := range letters {
		st, err := sayJointly(t.Context(), x.xa.Officer("O1"), l)
		check(t, err)
		x.awaitAtXB(t, st.ID)
	}
}

// addTargets configures a feed, a webhook and a ticket queue beside the earlier targets. It returns
// a function for each that gives all that it has got.
func (x *team) addTargets(t *testing.T, targets *[][3]string, prefix string, ceiling hotline.TLP) map[string]func() string {
	posts, hook := serveWebhook(t)
	mails := new(output)
	queue := serveSMTP(t, func(data []byte) error {
		_, body, _ := strings.Cut(string(data), "\n\n")
		_, err := io.Copy(mails, quotedprintable.NewReader(strings.NewReader(body)))
		return err
	})
	*targets = append(*targets, [3]string{prefix + "-hook", ceiling.String(), hook}, [3]string{prefix + "-mail", ceiling.String(), queue},
		[3]string{prefix + "-feed", ceiling.String(), "kind = 'misp'\ndir = '" + prefix + "'"})
	x.configure(t, *targets...)
	return map[string]func() string{
		prefix + " mail":    mails.String,
		prefix + " webhook": func() string { return strings.Join(slices.Collect(maps.Values(posts.all())), "\n") },
		prefix + " feed": func() (all string) {
			names, _ := filepath.Glob(filepath.Join(x.reader, prefix, "*.json"))
			for _, name := range names {
				data, err := os.ReadFile(name)
				check(t, err)
				all += string(data)
			}
			return all
		}}
}

// Promise: whatever the labels of a warning and of its retraction or correction, no output of a
// reader stops, each ends the block, and none has a word above the reader's ceiling. That holds for
// a bridge that got the warning first, and for one that catches up later.
func TestCeilingStopsNoOutput(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs whole daemons")
	roles := []hotline.Role{hotline.ReaderRed, hotline.ReaderAmberStrict, hotline.ReaderAmber, hotline.ReaderGreen, hotline.ReaderClear}
	terms, _ := hotline.Profile("standard")
	w, err := network.New(network.WithReaders(roles, network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 1, Terms: terms,
		Suite: hotline.Suite3}))
	check(t, err)
	t.Cleanup(func() { check(t, w.Close()) })
	x := &team{xa: w.Party("XA"), xb: w.Party("XB"), program: filepath.Join(t.TempDir(), "hotline")}
	check(t, w.Start(t.Context()))
	check(t, network.BuildPrograms(t.Context(), filepath.Dir(x.program), "hotline"))
	check(t, w.Ready(t.Context()))

	var cases []*takenBack
	for first := hotline.TLPRed; first <= hotline.TLPClear; first++ {
		for second := hotline.TLPRed; second <= hotline.TLPClear; second++ {
			for _, corrected := range []bool{false, true} {
				c := &takenBack{name: fmt.Sprintf("%d%d%t", first, second, corrected), first: first, second: second, corrected: corrected}
				x.warnXB(t, c)
				cases = append(cases, c)
			}
		}
	}
	readers, targets := make([]team, len(roles)), make([][][3]string, len(roles))
	outputs := make([]map[string]func() string, len(roles))
	for i := range roles {
		readers[i] = *x
		readers[i].reader = x.xb.Officer(fmt.Sprint("P", i+1)).Home
		outputs[i] = readers[i].addTargets(t, &targets[i], "live", hotline.TLPRed+hotline.TLP(i))
		x.run(t, readers[i].reader, "bridge", "--once")
	}
	for _, c := range cases {
		x.takeBack(t, c)
	}
	last := &takenBack{name: "last", first: hotline.TLPClear}
	x.warnXB(t, last)

	for i, role := range roles {
		t.Run(string(role), func(t *testing.T) {
			reader, ceiling := &readers[i], hotline.TLPRed+hotline.TLP(i)
			maps.Copy(outputs[i], reader.addTargets(t, &targets[i], "late", ceiling))
			seen := x.run(t, reader.reader, "bridge", "--once")
			for name, output := range outputs[i] {
				got := output()
				if seen += got; !strings.Contains(got, last.word("warned")) {
					t.Errorf("the %s lacks the last warning", name)
				}
				if strings.HasSuffix(name, "feed") {
					checkBlocks(t, name, got, cases, ceiling)
				}
			}
			seen += x.run(t, reader.reader, "inbox", "--limit", "100") + x.run(t, reader.reader, "events", "--json")
			for _, c := range cases {
				seen += reader.exportAll(t, c, ceiling)
			}
			for _, c := range cases {
				for of, label := range map[string]hotline.TLP{"warned": c.first, "retracted": c.second, "corrected": c.second} {
					if label < ceiling && strings.Contains(seen, c.word(of)) {
						t.Errorf("%s has passed the ceiling", c.word(of))
					}
				}
			}
		})
	}
}

// exportAll returns all that the command show gives the reader of a warning.
func (x *team) exportAll(t *testing.T, c *takenBack, ceiling hotline.TLP) (all string) {
	id := c.alert.ID.String()
	if c.first < ceiling {
		out, err := exec.Command(x.program, "--home", x.reader, "show", id, "--json").CombinedOutput()
		if err == nil || !strings.Contains(string(out), `"denied"`) {
			t.Errorf("show of a stricter warning: %v, %s", err, out)
		}
		return string(out)
	}
	for options, want := range map[string]string{"--json": `"retracted"`, "--format csv": "RETRACTED",
		"--format stix": `"revoked": true`, "--format stix --case": `"revoked": true`,
		"--format misp": "hotline:retracted", "--format misp --case": "hotline:retracted"} {
		out := x.run(t, x.reader, append([]string{"show", id}, strings.Fields(options)...)...)
		if all += out; !strings.Contains(out, want) || !strings.Contains(out, c.word("warned")) {
			t.Errorf("%s %s lacks %s:\n%s", c.name, options, want, out)
		}
	}
	return all
}

// checkBlocks wants the files of a feed to flag no retracted value, and each correction within the
// ceiling.
func checkBlocks(t *testing.T, name, files string, cases []*takenBack, ceiling hotline.TLP) {
	flagged := map[string]bool{}
	for _, attribute := range strings.Split(files, `"to_ids": true`)[1:] {
		_, value, _ := strings.Cut(attribute, `"value": "`)
		value, _, _ = strings.Cut(value, `"`)
		flagged[value] = true
	}
	for _, c := range cases {
		if flagged[c.word("warned")] || flagged[c.word("corrected")] != (c.corrected && c.second >= ceiling) {
			t.Errorf("the %s blocks the wrong values of %s", name, c.name)
		}
	}
}
