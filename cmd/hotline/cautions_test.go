package main

import (
	"cmp"
	"context"
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/testnet/network"
)

// Promise: what a signer is told does not depend on where they sit. The script does each act in the
// browser and on the command line, and both must give the same codes.
func TestEveryCautionIsShownEverywhere(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(filepath.Join(packageDir, path))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	script := read("testdata/cautions/all.txt")
	codes := regexp.MustCompile(`Code = "([a-z-]+)"`).FindAllStringSubmatch(read("../../ops/officer/review/review.go"), -1)
	if codes == nil {
		t.Fatal("package review has no codes")
	}
	// A flood takes several pages in the browser, so each side has a test of its own.
	floodAtTerminal, floodInBrowser := read("testdata/by_state/rounds.txt"), read("../../ops/officer/console/flood_log_test.go")
	lists := read("firstday_linux_test.go") // only commands send them
	for _, m := range codes {
		inScript := regexp.MustCompile(`(?m)^(! )?cautioned (\S+,)?` + m[1] + `[, ]`).MatchString(script)
		inFlood := strings.Contains(floodAtTerminal, `"code": "`+m[1]+`"`) && strings.Contains(floodInBrowser, `"data-code=`+m[1]+`"`)
		inLists := strings.Contains(lists, `"--despite=`+m[1]+`"`)
		if !inScript && !inFlood && !inLists {
			t.Errorf("the script lacks the code %s", m[1])
		}
	}
	terms := patientTerms()
	terms.Alert[hotline.Flash-1] = 1000
	runScenes(t, "cautions", terms, func(o *network.Options) {
		o.Parties, o.Suite, o.Territory, o.Sensor = 5, hotline.Suite3, []string{"198.51.100.0/24"}, false
		o.Members = func(m []hotline.Member) { m[3].Secretariat, m[4].Adviser = true, true }
	})
}

// cautioned CODE,... HOME ARGS... looks at the review of a command in the browser, and then runs the
// command. Both must show these codes, and no code that the other lacks. With ! the command is
// refused. If it ends with --despite, just those doubts must stop it without that option.
func cautioned(ts *testscript.TestScript, refused bool, args []string) {
	plain := args
	if n := slices.Index(args, "--despite"); n >= 0 {
		plain = args[:n]
	}
	page, inBrowser := reviewInBrowser(ts, strings.TrimPrefix(args[1], "--home="), plain[2:]), []string{}
	if len(plain) < len(args) {
		expectStop(ts, plain[1:], strings.Split(args[len(args)-1], ","))
	}
	shown := regexp.MustCompile(`data-code="([a-z-]+)">(?:<b>)?([^<]+)`).FindAllStringSubmatch(page, -1)
	for _, m := range shown {
		inBrowser = append(inBrowser, m[1])
	}
	for code := range strings.SplitSeq(args[0], ",") {
		if !slices.Contains(inBrowser, code) {
			ts.Fatalf("the browser shows %v, and not %s:\n%s", inBrowser, code, page)
		}
	}
	if err := ts.Exec("hotline", append(args[1:], "--json")...); (err != nil) != refused {
		ts.Fatalf("the command ends with %v", err)
	}
	var result struct{ Cautions []review.Caution }
	if refused { // its result is the error
		for _, m := range shown {
			result.Cautions = append(result.Cautions, review.Caution{Text: html.UnescapeString(m[2])})
		}
	} else {
		ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &result))
	}
	var inTerminal []string
	for _, c := range result.Cautions {
		if inTerminal = append(inTerminal, string(c.Code)); !strings.Contains(strings.ToLower(ts.ReadFile("stderr")), strings.ToLower(c.Text)) {
			ts.Fatalf("the terminal does not show %q", c.Text)
		}
	}
	// The form of a warning says beside its addressees who lists each target.
	sorted := func(codes []string) []string {
		return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(codes))), func(code string) bool {
			return code == "targets" && args[2] == "warn"
		})
	}
	if !refused && !slices.Equal(sorted(inBrowser), sorted(inTerminal)) {
		ts.Fatalf("the browser shows %v, and the terminal %v", inBrowser, inTerminal)
	}
}

func expectStop(ts *testscript.TestScript, args, doubts []string) {
	var result struct{ Error fault.Failure }
	if err := ts.Exec("hotline", append(slices.Clip(args), "--json")...); err == nil {
		ts.Fatalf("the command goes on despite %v", doubts)
	}
	ts.Check(json.Unmarshal([]byte(lastLine(ts.ReadFile("stderr"))), &result))
	if !slices.Equal(result.Error.Despite, doubts) || result.Error.Code != doubts[0] {
		ts.Fatalf("the command stops with %+v, want %v", result.Error, doubts)
	}
}

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return lines[len(lines)-1]
}

// reviewInBrowser gives a console the answers of a command line, and returns the page on which the
// officer would sign.
func reviewInBrowser(ts *testscript.TestScript, home string, args []string) string {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	s, err := officer.Open(ctx, officer.Options{Home: home})
	ts.Check(err)
	defer s.Close()
	s.Warn = func(error) {}
	c, err := console.Open(console.Options{Home: ts.MkAbs("console"), Sessions: []*officer.Session{s}, Language: codebook.English,
		Lock: time.Hour, Now: time.Now, ByAddress: true})
	ts.Check(err)
	ended := make(chan error)
	go func() { ended <- c.Run(ctx) }()
	defer func() { cancel(); ts.Check(<-ended) }()

	method, path, form := requestOf(args)
	address, user, password := c.Login()
	r, err := http.NewRequestWithContext(ctx, method, address+path, strings.NewReader(form.Encode()))
	ts.Check(err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetBasicAuth(user, password)
	answer, err := http.DefaultClient.Do(r)
	ts.Check(err)
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	ts.Check(err)
	return string(page)
}

// requestOf returns what a browser sends for a command line. Each option but --yes has a value.
func requestOf(args []string) (method, path string, form url.Values) {
	verb, args, form := args[0], args[1:], url.Values{"do": {"review"}}
	if verb == "send" {
		verb, args = args[0], args[1:]
	}
	for kind, name := range cli.TopLevelCommands {
		if name == verb {
			verb = kind.String()
		}
	}
	for args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "--yes" }); len(args) > 0; args = args[1:] {
		name, isOption := strings.CutPrefix(args[0], "--")
		if !isOption {
			form.Set("about", name)
			continue
		}
		if args = args[1:]; name == "answer" {
			form[name] = strings.Split(args[0], ",")
		} else {
			form.Add(name, args[0])
		}
	}
	if verb == "release" {
		return http.MethodGet, "release/hotline/" + form.Get("about"), nil
	}
	return http.MethodPost, cmp.Or(map[string]string{"warn": "warn/hotline"}[verb], "write/hotline/"+verb), form
}

// filed PARTY ID waits until the party's node lists the file of a logged statement.
func awaitFileListed(ts *testscript.TestScript, _ bool, args []string) {
	s := ts.Value("scene").(*scene)
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	o, isListed := s.net.Party(hotline.Party(args[0])).Officer("L2"), false
	for ; !isListed; time.Sleep(50 * time.Millisecond) { // the node renews its list without an event
		ts.Check(o.Stream(ctx, &desk.Request{Files: &desk.FilesRequest{}}, func(r *desk.Reply) error {
			isListed = isListed || !r.File.Draft && strings.HasPrefix(r.File.Statement.String(), args[1])
			return nil
		}))
	}
}

// down PARTY PEER waits until the party's line to a peer is down.
func awaitDown(ts *testscript.TestScript, _ bool, args []string) {
	s := ts.Value("scene").(*scene)
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	for ; ; time.Sleep(50 * time.Millisecond) { // a line goes down without an event
		v, err := s.net.Party(hotline.Party(args[0])).Officer("L2").Status(ctx)
		ts.Check(err)
		if slices.ContainsFunc(v.Peers, func(p desk.PeerView) bool { return string(p.Party) == args[1] && p.Link == desk.LinkDown }) {
			return
		}
	}
}
