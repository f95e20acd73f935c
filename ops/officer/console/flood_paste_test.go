package console

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// pastedNetworks has the network from which each state attacks XB.
var pastedNetworks = map[string]string{"XA": "100.20.0", "XC": "100.30.0"}

// randomPaste returns up to 1,000 lines of a firewall, and the sources of each state in them. hosts
// limits these.
func randomPaste(dice *rand.Rand, hosts map[string]int, targets int) (text string, sources map[string][]string) {
	var lines strings.Builder
	sources = map[string][]string{}
	states := slices.Sorted(maps.Keys(hosts))
	for n := range 200 + dice.IntN(801) {
		state := states[n%len(states)]
		source := fmt.Sprint(pastedNetworks[state], ".", 1+dice.IntN(hosts[state]))
		fmt.Fprintf(&lines, "%s fw SRC=%s DST=203.0.113.%d PROTO=TCP SPT=%d DPT=443\n",
			time.Now().UTC().Format(time.RFC3339), source, 60+dice.IntN(targets), 30000+n)
		sources[state] = append(sources[state], source)
	}
	for state, list := range sources {
		sources[state] = slices.Compact(slices.Sorted(slices.Values(list)))
	}
	return lines.String(), sources
}

// playPaste starts XA, XB and XC, and gives XB the networks of the others.
func playPaste(t *testing.T, play func(desks, releasers map[string]*farBrowser)) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		desks, releasers := map[string]*farBrowser{}, map[string]*farBrowser{}
		for n, state := range []string{"XA", "XB", "XC"} {
			desks[state] = openIdleConsole(t, w, n, "O1")
			releasers[state] = openIdleConsole(t, w, n, "R1")
		}
		for state, network := range pastedNetworks {
			desks[state].claim(network)
		}
		play(desks, releasers)
	})
}

// paste gives a text to the door, and returns what the door then shows.
func (b *farBrowser) paste(text string) element {
	return b.refreshed().open("/report/hotline", url.Values{"observation": {text}, "do": {"keep"}})
}

// reviewAll goes from the choices of a flood to its review, with every source.
func (b *farBrowser) reviewAll(choices element, more url.Values) element {
	typed := url.Values{"other-min-count": {"1"}, "releaser": {"XB-R1"}}
	maps.Copy(typed, more)
	return b.press(choices.reviewButton(), typed)
}

func (b *farBrowser) releaseFlood(states ...string) {
	b.signTable(b.press(b.refreshed().open("/", nil).first("href=/release/"), nil), states...)
	time.Sleep(time.Minute)
}

var pastedSource = regexp.MustCompile(`\b100\.[23]0\.0\.\d+`)

func sourcesInText(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(pastedSource.FindAllString(text, -1))))
}

// sourcesInReview returns what each state of a review gets, in its request or its list.
func (b *farBrowser) sourcesInReview(review element) map[string][]string {
	got := map[string][]string{}
	for _, link := range review.all("href=/line/") {
		page := b.press(link, nil)
		text, state := wordsOf(b.page, `<main.*</main>`), regexp.MustCompile(`X[AC]`).FindString(page.first("h1").text())
		if list := page.first("href=?list"); list.Node != nil {
			b.fetch(list.attr("href"), nil)
			text += " " + b.page
		}
		got[state] = sourcesInText(text)
	}
	return got
}

var (
	shownNumber = regexp.MustCompile(`^(at least )?(\d+)$`)
	saidNumber  = regexp.MustCompile(`Sources: ((?:at least )?\d+)(?:[^.\d]|$)`)
)

// checkSources checks each number of sources on each screen about a case. The desk may show those
// of several states. It returns how many numbers are exact.
func (b *farBrowser) checkSources(casePath string, sources ...[]string) (exact int) {
	b.Helper()
	check := func(screen string, numbers []string) {
		if len(numbers) == 0 {
			b.Errorf("%s counts no sources", screen)
		}
		for _, number := range numbers {
			parts := shownNumber.FindStringSubmatch(number)
			if parts == nil {
				b.Fatalf("%s counts %q", screen, number)
			}
			count, _ := strconv.Atoi(parts[2])
			isTrue := func(list []string) bool { return count == len(list) || parts[1] != "" && count < len(list) }
			if !slices.ContainsFunc(sources, isTrue) {
				b.Errorf("%s counts %s sources of %v", screen, number, sources)
			}
			if parts[1] == "" {
				exact++
			}
		}
	}
	said := func(text string) (numbers []string) {
		for _, found := range saidNumber.FindAllStringSubmatch(text, -1) {
			numbers = append(numbers, found[1])
		}
		return numbers
	}

	for _, path := range []string{"/", "/shift", casePath, "/print/hotline", strings.Replace(casePath, "/case/", "/print/", 1)} {
		page := b.refreshed().open(path, nil)
		numbers := said(wordsOf(b.page, `<body.*`))
		for _, row := range page.first("table", "class=states").all("tr") {
			if cell := row.first("td"); cell.Node != nil {
				numbers = append(numbers, cell.first("bdi").text())
			}
		}
		check(path, numbers)
	}
	if len(sourcesInText(b.page)) == 0 {
		b.Error("the report names no source")
	}
	check("status", said(b.printStatus()))
	return exact
}

// printStatus returns what the command "status" prints.
func (b *farBrowser) printStatus() string {
	ctx, act := desk.BeginAct(b.Context())
	defer act.End()
	s := b.session()
	o := new(board.Overview)
	b.must(s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.AllParts &^ board.UnsentPart}))
	var out strings.Builder
	terminal.NewSheet(&out, codebook.Open(codebook.English)).WriteOverview(o, func(*board.Task) string { return "" })
	return codebook.WithoutIsolates(out.String())
}

// Promise: a pasted flood gives each state the sources that the same text gives it as a file: its
// own. Each number on each screen of each state counts distinct addresses, or says "at least".
func TestPasteIsAFile(t *testing.T) {
	for seed, shape := range []struct {
		hosts   map[string]int
		targets int
	}{{map[string]int{"XA": 150, "XC": 3}, 1}, {map[string]int{"XA": 40, "XC": 200}, 3}, {map[string]int{"XA": 120}, 1}} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			playPaste(t, func(desks, releasers map[string]*farBrowser) {
				xb := desks["XB"]
				text, want := randomPaste(rand.New(rand.NewPCG(uint64(seed), 0)), shape.hosts, shape.targets)
				xb.giveLog(text)
				choices := xb.press(xb.open("/flood/hotline", nil).reviewButton(), url.Values{"other-targets": {"203.0.113.0/24"}})
				fromFile := xb.sourcesInReview(xb.reviewAll(choices, nil))

				review := xb.reviewAll(xb.press(xb.paste(text).first("id=begin-inquiry", "data-proposed="), nil), nil)
				if got := xb.sourcesInReview(review); !maps.EqualFunc(got, want, slices.Equal) || !maps.EqualFunc(fromFile, want, slices.Equal) {
					xb.Fatalf("the paste gives %v, and the file %v; want %v", got, fromFile, want)
				}
				states := slices.Sorted(maps.Keys(want))
				xb.signTable(review, states...)
				releasers["XB"].releaseFlood(states...)

				for _, state := range states {
					path := casePathOf(requestTo(desks[state]))
					if exact := desks[state].checkSources(path, want[state]); exact == 0 && shape.targets == 1 {
						xb.Errorf("%s is not shown the number of its sources", state)
					}
				}
				xb.checkSources(casePathOf(requestTo(desks["XA"])), slices.Collect(maps.Values(want))...)
			})
		})
	}
}

// Promise: the lines of a few hosts in a warning are not counted as sources, and nor is a name.
func TestLinesAreNoSources(t *testing.T) {
	playPaste(t, func(desks, _ map[string]*farBrowser) {
		xa := desks["XA"]
		text, want := randomPaste(rand.New(rand.NewPCG(1, 0)), map[string]int{"XA": 2}, 1)
		detection := xa.send(hotline.KindDetection, nil, "text=Seen.", "observation="+text)
		assessment := xa.send(hotline.KindAssessment, detection, "verdict=notifiable", "notify=XB", "answer=yes", "answer=yes",
			"answer=yes", "answer=yes", "nature=attack", "category=other", "relation=origin", "state=ongoing", "indicator=bad.example")
		alert := xa.send(hotline.KindAlert, assessment, "to=XB", "text=Logins are guessed.")
		for _, state := range []string{"XA", "XB"} {
			desks[state].checkSources(casePathOf(alert), want["XA"])
		}
	})
}

// Promise: the form of a request leads into the flood with its answers, and what the officer has
// corrected. When the flood returns, each state hears of its own sources in its own case.
func TestPastedFloodReturns(t *testing.T) {
	playPaste(t, func(desks, releasers map[string]*farBrowser) {
		xb, dice, states := desks["XB"], rand.New(rand.NewPCG(1, 0)), []string{"XA", "XC"}
		text, want := randomPaste(dice, map[string]int{"XA": 5, "XC": 3}, 1)
		choices := xb.refreshed().open("/write/hotline/inquiry", url.Values{"observation": {"TLP:AMBER+STRICT\n" + text + "#! zone UTC"},
			"to": states, "title": {"The tax portal"}, "indicator": {"bad.example\n" + want["XC"][0]}, "do": {"review"}})
		review := xb.reviewAll(choices, nil)
		if got := xb.sourcesInReview(review); !maps.EqualFunc(got, want, slices.Equal) {
			xb.Fatalf("the states get %v, want %v", got, want)
		}
		xb.signTable(review, states...)
		releasers["XB"].releaseFlood(states...)
		requests := map[string]*hotline.Statement{}
		for _, state := range states {
			requests[state] = requestTo(desks[state])
			_, st, body, err := desks[state].session().Reader().Read(xb.Context(), requests[state].ID.String())
			xb.must(err)
			facts := history.IncidentFactsOf(body)
			if facts.Title != "The tax portal" || !slices.Equal(facts.Indicators, []string{"bad.example"}) || st.Header.TLP != hotline.TLPAmberStrict {
				xb.Errorf("%s gets %+v under %s", state, facts, st.Header.TLP)
			}
			reply := desks[state].send(hotline.KindReply, st, "outcome=stop=done", "status=", "releaser="+state+"-R1")
			releasers[state].press(releasers[state].open("/release/hotline/"+reply.ID.String(), nil).signButton(), nil)
			time.Sleep(time.Minute)
			xb.send(hotline.KindInformation, st, "to="+state, "traffic=ended", "text=Quiet now.", "status=")
		}

		time.Sleep(time.Minute)
		text, later := randomPaste(dice, map[string]int{"XA": 9, "XC": 7}, 1)
		xb.signTable(xb.reviewAll(xb.press(xb.paste(text).first("button", "name=add"), nil), nil), states...)
		releasers["XB"].releaseFlood(states...)
		for _, state := range states {
			desks[state].checkSources(casePathOf(requests[state]), later[state], want[state]) // the case has both rounds
			if line := lineOf(xb.refreshed().open("/", nil), state); line.first("td").first("bdi").text() != fmt.Sprint(len(later[state])) {
				xb.Errorf("the line of %s lacks the second round: %s", state, line.text())
			}
		}
	})
}
