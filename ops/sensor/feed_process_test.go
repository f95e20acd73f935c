package sensor

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/quick"
)

// frailProcess crashes on a marked line, and now and then is killed or cannot be started.
type frailProcess struct {
	parse  func([]byte) []byte
	random *rand.Rand
	calm   int // calls until the next accident
	aside  []string
}

func (p *frailProcess) Call(parts ...[]byte) (reply []byte, crashed bool, err error) {
	request := slices.Concat(parts...)
	if p.calm--; p.calm < 0 {
		p.parse, p.calm = nil, 100+p.random.IntN(100)
		return nil, p.random.IntN(2) == 0, errors.New("killed")
	}
	if bytes.Contains(request, []byte("POISON")) {
		p.parse = nil
		return nil, true, errors.New("crashed")
	}
	if p.parse == nil {
		p.parse = NewParser()
	}
	return p.parse(request), false, nil
}

func (p *frailProcess) SetAside(lines []byte, _ error) {
	p.aside = append(p.aside, strings.Fields(string(lines))...)
}

// Promise: whatever happens to the process that parses a feed, the hits are those of the same feed
// without the lines that crash it, and only those lines are set aside.
func TestCrashesLoseAndDoubleNoHit(t *testing.T) {
	quick.Omit(t, "crashes at many places")
	countries, err := parseCountries(mmdb(t, map[string][]byte{"203.0.113.0/24": slices.Concat(mmdbHead(mmdbMap, 1), mmdbString("country_code"), mmdbString("XB"))}))
	if err != nil {
		t.Fatal(err)
	}
	parties, err := partyFiles(t, map[string]string{"XC.txt": "203.0.113.0/24\n"})
	if err != nil {
		t.Fatal(err)
	}
	follow := func(seed uint64, process *frailProcess) (hits map[string]hotline.Hit, poison []string) {
		dir, random, now := t.TempDir(), rand.New(rand.NewPCG(seed, 1)), time.Date(2026, 11, 20, 10, 0, 0, 0, time.UTC)
		c := FeedConfig{Source: SourceSuricata, Path: filepath.Join(dir, "eve.json"), State: filepath.Join(dir, "state"),
			Territory: territoryXA(t), Options: Options{Sensor: "border", Countries: countries, Parties: parties, PartyThreshold: 5}}
		if process != nil {
			c.Process = process
		}
		file, err := os.Create(c.Path)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		f, err := OpenFeed(c)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Discard()
		hits = map[string]hotline.Hit{}
		for round := range 130 {
			for n := random.IntN(6); n > 0 && round < 100; n-- {
				from, to := fmt.Sprint("198.51.100.", random.IntN(5)), fmt.Sprint("203.0.113.", random.IntN(5))
				if random.IntN(3) == 0 {
					from, to = to, from
				}
				fmt.Fprint(file, alertLine("2026-11-20T10:00:00.1Z", 1+round*10+n, from, to, 22, "ET SCAN x", ""))
				if random.IntN(20) == 0 && process != nil {
					poison = append(poison, fmt.Sprint("POISON", round, "-", n))
					fmt.Fprintln(file, poison[len(poison)-1])
				}
			}
			now = now.Add(time.Second)
			list, _, _ := f.Poll(now) // a later round makes up for a failure
			for _, h := range list {
				hits[h.Key] = h
			}
			_ = f.Commit(now)
		}
		return hits, poison
	}
	for seed := range uint64(10) {
		process := &frailProcess{random: rand.New(rand.NewPCG(seed, 2)), calm: 10}
		want, _ := follow(seed, nil)
		got, poison := follow(seed, process)
		if len(want) != 6 || !reflect.DeepEqual(got, want) {
			t.Errorf("seed %d: got %d hits\n%+v\nwant %d\n%+v", seed, len(got), got, len(want), want)
		}
		if len(poison) == 0 || !slices.Equal(slices.Compact(process.aside), poison) {
			t.Errorf("seed %d: set aside %q, want %q", seed, process.aside, poison)
		}
	}
}
