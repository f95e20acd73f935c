package testnet

import (
	"context"
	"flag"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/testnet/bench"
	"example.org/hotline/testnet/network"
)

var pastCases = flag.Int("cases", 10_000, "number of past cases in BenchmarkDesk")

// entriesPerCase is a little more than addCase appends on average.
const entriesPerCase = 21

// searches are the queries of the benchmark, by name. Each has a match.
var searches = [][2]string{{"address", "10.0[.]1.7"}, {"network", "10.0.0.0/16"}, {"ticket", "cert-7"},
	{"word in every case", "PORTAL"}, {"five words", "hôpital 医院 портал xb 10.0.0.0/8"}}

// BenchmarkDesk measures an operator's console over a real node whose log holds 10,000 past cases.
// It finds the views by following the console's own links, so a new view is measured without a
// change here.
//
//	go test ./testnet -run '^$' -bench Desk -benchtime 10x -timeout 30m
func BenchmarkDesk(b *testing.B) {
	o := startWithPastCases(b).Parties[0].Officer("O1")
	d := openDesk(b, o)
	began := time.Now()
	d.awaitIndex()
	b.Logf("the console read the whole log, for the search and the list of cases, in %v", time.Since(began).Round(time.Second))
	for _, path := range d.crawl() {
		d.measure(b, "view "+shapeOf(path), path)
	}
	// The second case is the oldest of ours.
	oldest := caseLink.FindString(d.get("/search?q=10.0.2.1"))
	d.measure(b, "view of the oldest case", oldest)
	for _, q := range searches {
		path := "/search?q=" + url.QueryEscape(q[1])
		if !strings.Contains(d.get(path), "<mark>") {
			b.Errorf("%q finds nothing", q[1])
		}
		d.measure(b, "search "+q[0], path)
	}
	b.Run("search from the cache on disk", func(b *testing.B) {
		for b.Loop() {
			searchAsCommand(b, o)
		}
	})
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	cache, err := os.Stat(filepath.Join(o.Home, "search.cache"))
	if err != nil {
		b.Fatal(err)
	}
	b.Logf("%d MiB of memory in use; the cache has %d MiB", m.HeapAlloc>>20, cache.Size()>>20)
}

// searchAsCommand does what hotline search does: it connects, loads the cache and searches.
func searchAsCommand(b *testing.B, o *network.Officer) {
	s, err := officer.Open(b.Context(), officer.Options{Home: o.Home, Known: true})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	query, err := s.ParseQuery(codebook.Open(codebook.English), "portal")
	if err != nil {
		b.Fatal(err)
	}
	found, err := new(officer.Searcher).Find(b.Context(), s, query, 0, 20)
	if err != nil || !found.Complete || found.Total < *pastCases {
		b.Fatalf("want a complete result with at least %d cases: %+v, %v", *pastCases, found, err)
	}
}

// startWithPastCases starts the only node of the first of 20 parties.
func startWithPastCases(b *testing.B) *network.Network {
	w, err := network.New(network.Options{Dir: b.TempDir(), Parties: bench.AgedParties, Nodes: 1,
		Terms: bench.TermsWithoutAutomaticTraffic(),
		Suite: hotline.MaxSuite, Age: bench.AgedSpan + time.Hour, Territory: network.SampleTerritory})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := w.Close(); err != nil {
			b.Error(err)
		}
	})
	if _, err := bench.WriteBackdatedLog(b.Context(), w, uint64(*pastCases*entriesPerCase), addCase); err != nil {
		b.Fatal(err)
	}
	if err := w.Parties[0].Nodes[0].Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	if _, err := w.Parties[0].Leader(b.Context(), nil); err != nil {
		b.Fatal(err)
	}
	return w
}

// addCase appends line tests and a closed case of signed and sealed statements: an alert with
// observations, a message each way, and a final report, each acknowledged. Every other case is
// ours.
func addCase(a *bench.SyntheticLog) {
	a.AddLineTests()
	n := a.Rounds
	from, to := a.Self, a.Net.Parties[1+n/2%(len(a.Net.Parties)-1)]
	if n%2 == 1 {
		from, to = to, from
	}
	facts := hotline.Facts{Nature: 3, Category: 5, Relation: 1, Actor: 1, State: 1, Sectors: []uint16{uint16(1 + n%8)},
		Title: fmt.Sprint("Attack on portal ", n), Ticket: fmt.Sprint("CERT-", n)}
	traffic := new(hotline.Traffic)
	for i := range 8 {
		traffic.Rows = append(traffic.Rows, hotline.TrafficRow{First: a.At, Protocol: "TCP", SourcePort: 50000,
			Source: fmt.Sprintf("10.%d.%d.%d", n/256%256, n%256, i+1), Target: fmt.Sprint("203.0.113.", i+1), TargetPort: 443})
	}
	text := fmt.Sprintf("Case %d: a hijacked server attacks your portal. The provider was told, and keeps its logs. "+
		"Un serveur attaque l'hôpital. Сервер атакует портал больницы. 服务器正在攻击医院。", n)
	detection := signLetter(a, from.Officer("O1"), network.Letter{Kind: hotline.KindDetection, Detected: a.At,
		Body: &hotline.Detection{Text: text}})
	in := detection.InCase()
	assessment := signLetter(a, from.Officer("O1"), network.Letter{Kind: hotline.KindAssessment, Case: in, Re: &in.ID,
		Assessed: a.At, Verdict: hotline.Notifiable, Notify: []hotline.Party{to.Code},
		Answers: []bool{true, true, false, true},
		Body:    &hotline.Assessment{Facts: facts, Traffic: traffic}})
	if from == a.Self {
		for _, st := range []*hotline.Statement{detection, assessment} {
			a.AddEntry(hotline.EntrySent, to, &hotline.Sent{Statement: st.Raw, Directory: 1, Convention: 1, Voters: 1})
		}
	}
	exchange := func(author *network.Officer, to *network.Party, l network.Letter) {
		l.To, l.Case = []hotline.Party{to.Code}, in
		st := signLetter(a, author, l)
		a.AddDeliveryEntries(st.Raw, author.Party, to)
		a.AddDeliveryEntries(signLetter(a, to.Officer("L1"),
			network.Letter{Kind: hotline.KindAcknowledgement, Case: in, Re: &st.ID,
				To: []hotline.Party{author.Party.Code}, Body: &hotline.Note{}}).Raw, to, author.Party)
	}
	exchange(from.Officer("O1"), to,
		network.Letter{Kind: hotline.KindAlert, Re: &assessment.ID, Detected: a.At, Assessed: a.At,
			With: from.Officer("R1"), Body: &hotline.Alert{Facts: facts, Language: "en", Text: text, Traffic: traffic}})
	exchange(to.Officer("L1"), from,
		network.Letter{Kind: hotline.KindText, Body: &hotline.Note{Language: "en", Text: "Is it over?"}})
	exchange(from.Officer("L1"), to,
		network.Letter{Kind: hotline.KindText, Body: &hotline.Note{Language: "en", Text: "Yes, since noon."}})
	exchange(from.Officer("O1"), to, network.Letter{Kind: hotline.KindFinal, With: from.Officer("R1"),
		Body: &hotline.Final{Facts: facts, Language: "en", Text: text}})
}

// signLetter signs a letter at the log's time, with both signatures if it needs two.
func signLetter(a *bench.SyntheticLog, author *network.Officer, l network.Letter) *hotline.Statement {
	l.Issued, l.Precedence = a.At, hotline.Priority
	st, err := author.Sign(l)
	if err == nil && l.With != nil {
		st, err = network.Countersign(st.Raw, l.With)
	}
	if err != nil {
		panic(fmt.Sprintf("%s: %v", l.Kind, err))
	}
	return st
}

// DeskClient is a logged-in browser of a console that runs in this process.
type deskClient struct {
	b      *testing.B
	client *http.Client
	origin string
}

var (
	anchor   = regexp.MustCompile(`<a [^>]*href="([^"]+)"`)
	caseLink = regexp.MustCompile(`/case/[^"]+`)
)

func openDesk(b *testing.B, o *network.Officer) *deskClient {
	s, err := network.OpenSession(b.Context(), o)
	if err != nil {
		b.Fatal(err)
	}
	c, err := console.Open(console.Options{Home: o.Home, Sessions: []*officer.Session{s}, Language: codebook.English,
		Lock: time.Hour, Now: time.Now, Warn: func(err error) { b.Log(err) }})
	if err != nil {
		b.Fatal(err)
	}
	file, err := os.ReadFile(c.Entry())
	if err != nil {
		b.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- c.Run(b.Context()) }()
	b.Cleanup(func() {
		defer s.Close()
		if err := <-ended; err != nil {
			b.Error(err)
		}
	})
	entry, err := url.Parse(anchor.FindStringSubmatch(string(file))[1])
	if err != nil {
		b.Fatal(err)
	}
	jar, _ := cookiejar.New(nil) // it cannot fail
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+entry.Port())
	}
	d := &deskClient{b, &http.Client{Jar: jar, Transport: &http.Transport{DialContext: dial}}, "http://" + entry.Host}
	d.get(entry.RequestURI())
	return d
}

func (d *deskClient) get(path string) string {
	r, err := d.client.Get(d.origin + path)
	if err != nil {
		d.b.Error(err)
		return ""
	}
	defer r.Body.Close()
	page, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK {
		d.b.Errorf("%s: %s, %v", path, r.Status, err)
	}
	return string(page)
}

// awaitIndex waits until a search is complete, and the console knows the oldest case.
func (d *deskClient) awaitIndex() {
	book := codebook.Open(codebook.English)
	for strings.Contains(d.get("/search?q=portal"), book.Say("search-reading")) ||
		strings.Contains(d.get("/cases"), book.Text("console.cases-partial")) {
		timing.Sleep(d.b.Context(), 2*time.Second)
	}
}

var variable = regexp.MustCompile(`[0-9a-f]{12,}|\bX[A-Z]\b|\d+`)

// shapeOf returns a path without the ids, parties and numbers that differ between pages of one
// view.
func shapeOf(path string) string {
	return strings.ReplaceAll(variable.ReplaceAllString(path, "*"), "/", " ")
}

// crawl returns one path for each view that links lead to.
func (d *deskClient) crawl() []string {
	paths := []string{"/"}
	for i := 0; i < len(paths); i++ {
		for _, m := range anchor.FindAllStringSubmatch(d.get(paths[i]), -1) {
			path, _, _ := strings.Cut(html.UnescapeString(m[1]), "#")
			known := func(p string) bool { return shapeOf(p) == shapeOf(path) }
			isView := strings.HasPrefix(path, "/") && !strings.HasPrefix(path, "/export/")
			if isView && !slices.ContainsFunc(paths, known) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

func (d *deskClient) measure(b *testing.B, name, path string) {
	b.Run(name, func(b *testing.B) {
		var times []time.Duration
		for b.Loop() {
			began := time.Now()
			d.get(path)
			times = append(times, time.Since(began))
		}
		slices.Sort(times)
		b.ReportMetric(bench.ToMilliseconds(times[len(times)-1]), "ms-slowest")
		b.ReportMetric(bench.ToMilliseconds(times[len(times)/2]), "ms-median")
	})
}
