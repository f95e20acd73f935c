package indicators

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators/spared"
)

// Promise: no format blocks a node, the DNS, a public suffix or what the reader lists. All block
// the attacker beside such a value, and keep the value itself.
func TestAllFormatsSpareTheSame(t *testing.T) {
	const sources = "198.51.100.10 198.51.100.11"
	node := []netip.Addr{netip.MustParseAddr("198.51.100.10")}
	own, err := spared.Parse([]byte("198.51.100.11\nour.example\nblock 8.8.8.8"))
	if err != nil {
		t.Fatal(err)
	}
	plain, plainErr := spared.Parse([]byte("portal.one.example\nportal.two.example\nblock two.example\nblock dns.quad9.net"))
	misp, mispErr := spared.Parse([]byte(`{"type": "hostname", "list": ["portal.one.example"]}`))
	if plainErr != nil || mispErr != nil {
		t.Fatal(plainErr, mispErr)
	}
	above := func(list *spared.List) func(alert, request *Report) {
		return func(a, q *Report) {
			a.Indicators = []string{"one.example", "two.example", "www.one.example", "one.example:443", "quad9.net"}
			a.Spared, q.Spared = list, list
		}
	}
	reflected := func(r *Report) {
		r.Labels = []string{"incident:c2-server"}
		r.Traffic.Rows = append(slices.Clip(r.Traffic.Rows), hotline.TrafficRow{Source: "8.8.8.8"}, hotline.TrafficRow{Source: "198.41.0.4"})
		r.Indicators = []string{"co.uk", "8.8.4.4:53", "https://www.our.example/", "our.example/bad"}
	}
	for name, x := range map[string]struct {
		want   string
		change func(alert, request *Report)
	}{
		"built in": {sources + " https://www.our.example/ our.example/bad", func(a, _ *Report) { reflected(a) }},
		"own list": {"198.51.100.10 8.8.8.8 our.example/bad", func(a, q *Report) {
			reflected(a)
			a.Spared, q.Spared = own, own
		}},
		"node": {"198.51.100.11 198.51.100.12/30 198.51.100.8/31", func(a, q *Report) {
			a.Networks, a.Nodes, q.Nodes = []string{"198.51.100.8/29"}, node, node
		}},
		"node, retracted": {"", func(a, q *Report) {
			a.Networks, a.Nodes, q.Nodes = []string{"198.51.100.8/29"}, node, node
			a.Retracted = q.Time.Add(time.Minute)
		}},
		"above our list":                    {sources + " one.example|443 quad9.net two.example www.one.example", above(plain)},
		"above MISP's list":                 {sources + " one.example one.example|443 two.example www.one.example", above(misp)},
		"called a node once it was accused": {sources, func(_, q *Report) { q.Nodes = node }},
	} {
		reports := copiedCase()
		reports[0].Indicators, reports[1].Indicators = nil, nil
		x.change(&reports[0], &reports[1])
		for _, format := range []string{STIX, MISP, CSV} {
			if got := blockedIn(t, format, reports); got != x.want {
				t.Errorf("%s: %s blocks %q, want %q", name, format, got, x.want)
			}
			data, _ := WriteCase(format, "XA/01", reports)
			for _, row := range reports[0].Traffic.Rows {
				if !strings.Contains(string(data), row.Source) {
					t.Errorf("%s: %s has lost %s", name, format, row.Source)
				}
			}
		}
	}
}

// indicatorsIn returns the indicators of a STIX bundle.
func indicatorsIn(t *testing.T, data []byte, err error) []stixObject {
	t.Helper()
	var bundle stixBundle
	if err != nil || json.Unmarshal(data, &bundle) != nil {
		t.Fatalf("%v: %s", err, data)
	}
	return slices.DeleteFunc(bundle.Objects, func(o stixObject) bool { return o.Type != "indicator" })
}

// Promise: a tool that has imported a value before it was spared gets a newer version that ends
// the block.
func TestSparingEndsAnEarlierBlock(t *testing.T) {
	before := Report{ID: "01", Party: "XA", Time: time.Unix(1e9, 0), TLP: hotline.TLPAmber, Indicators: []string{"198.51.100.10"}}
	after := before
	after.Nodes = []netip.Addr{netip.MustParseAddr("198.51.100.10")}
	var versions []stixObject
	var events [2]mispDocument
	for i, r := range []*Report{&before, &after} {
		data, err := Write(STIX, r)
		versions = append(versions, indicatorsIn(t, data, err)...)
		if data, err = Write(MISP, r); err != nil || json.Unmarshal(data, &events[i]) != nil {
			t.Fatal(err)
		}
	}
	if old, v := versions[0], versions[1]; v.ID != old.ID || !v.Revoked || v.Modified <= old.Modified || v.Description == "" {
		t.Errorf("%+v follows %+v", v, old)
	}
	if events[1].Event.Timestamp <= events[0].Event.Timestamp {
		t.Error("MISP would ignore the new version")
	}
}

// Promise: MISP gets a newer event for each value that joins the list, not only for the first.
func TestLongerListGivesANewerEvent(t *testing.T) {
	r := Report{ID: "01", Party: "XA", Time: time.Unix(1e9, 0), TLP: hotline.TLPAmber,
		Indicators: []string{"one.example", "two.example"}}
	last := ""
	for _, list := range []string{"#", "one.example", "one.example,two.example"} {
		r.Spared, _ = spared.Parse([]byte(list))
		var d mispDocument
		if data, err := Write(MISP, &r); err != nil || json.Unmarshal(data, &d) != nil {
			t.Fatal(err)
		}
		if d.Event.Timestamp <= last {
			t.Errorf("MISP would ignore the event with the list %q", list)
		}
		last = d.Event.Timestamp
	}
}

// Promise: no revocation outranks a valid indicator with the same pattern, in the export of the
// case or of the retracted warning alone. Each indicator of that warning is revoked all the same.
func TestValidIndicatorOutranksItsRevokedTwin(t *testing.T) {
	wrong := copiedCase()[0]
	anew := wrong
	anew.ID, anew.Time, anew.Traffic.Rows = "03", wrong.Time.Add(time.Hour), wrong.Traffic.Rows[:1]
	wrong.Retracted = anew.Time
	reports := []Report{wrong, anew}
	wrong.Case = reports
	for name, write := range map[string]func() ([]byte, error){
		"case":    func() ([]byte, error) { return WriteCase(STIX, "XA/01", reports) },
		"warning": func() ([]byte, error) { return Write(STIX, &wrong) },
	} {
		data, err := write()
		revoked := slices.DeleteFunc(indicatorsIn(t, data, err), func(o stixObject) bool { return !o.Revoked })
		if len(revoked) != 4 {
			t.Errorf("the %s revokes %+v", name, revoked)
		}
		for _, o := range revoked {
			if outranked := o.Confidence == stixOutranked; outranked == (o.Name == "198.51.100.11") {
				t.Errorf("in the %s, %s has the confidence %d", name, o.Name, o.Confidence)
			}
		}
	}
}

// Promise: without the reader's list nothing is exported that a tool would block.
func TestMissingListStopsAnExport(t *testing.T) {
	reports := copiedCase()
	reports[0].Spared = spared.NewFile(filepath.Join(t.TempDir(), "missing")).List()
	for _, format := range []string{STIX, MISP, CSV} {
		_, ofCase := WriteCase(format, "XA/01", reports)
		if _, alone := Write(format, &reports[0]); ofCase == nil || alone == nil {
			t.Errorf("%s: %v, and %v", format, ofCase, alone)
		}
	}
}

// BenchmarkSparedList reads a list from disk, and exports a case with 64 rows and a wide network.
func BenchmarkSparedList(b *testing.B) {
	for _, size := range []int{0, 100_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			text := []byte("# networks\n")
			for i := range size {
				text = fmt.Appendf(text, "%d.%d.%d.0/25\n", 20+i%100, i/100%250, i/25_000*2)
			}
			path, reports := filepath.Join(b.TempDir(), "spared.txt"), copiedCase()[:1]
			if err := os.WriteFile(path, text, 0o600); err != nil {
				b.Fatal(err)
			}
			reports[0].Networks = []string{"20.0.0.0/12"}
			for i := range 62 {
				reports[0].Traffic.Rows = append(reports[0].Traffic.Rows, hotline.TrafficRow{Source: fmt.Sprint("21.0.0.", 4*i)})
			}
			for b.Loop() {
				reports[0].Spared = spared.NewFile(path).List()
				if _, err := WriteCase(STIX, "XA/01", reports); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
