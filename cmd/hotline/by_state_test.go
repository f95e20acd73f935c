package main

import (
	"encoding/csv"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// TestByState defends that each state gets all of its own sources and none of another's, and that
// nobody is asked twice. XA is the victim in each script.
func TestByState(t *testing.T) {
	quick.Omit(t, "a network for each script")
	terms := patientTerms()
	terms.Reply = terms.Alert
	under := func(suite uint64) func(*network.Options) {
		return func(o *network.Options) {
			o.Parties, o.Suite, o.Territory, o.Sensor = 3, suite, []string{"198.51.100.0/24"}, false
		}
	}
	t.Run("suite3", func(t *testing.T) { runScenes(t, "by_state", terms, under(hotline.Suite3)) })
	for _, suite := range []uint64{hotline.Suite1, hotline.Suite2} {
		t.Run(fmt.Sprint("suite", suite), func(t *testing.T) { runScenes(t, "by_state/older", terms, under(suite)) })
	}
}

// hostsIn returns the addresses in ranges such as 192.0.2.1-100.
func hostsIn(ts *testscript.TestScript, ranges []string) (hosts []string) {
	for _, text := range ranges {
		var a, b, c, first, last int
		_, err := fmt.Sscanf(text, "%d.%d.%d.%d-%d", &a, &b, &c, &first, &last)
		ts.Check(err)
		for d := first; d <= last; d++ {
			hosts = append(hosts, fmt.Sprintf("%d.%d.%d.%d", a, b, c, d))
		}
	}
	return hosts
}

// served FILE OFFSET COUNT RANGE... adds COUNT requests of each host to a log of nginx. They are
// dated now, plus an offset such as -10m.
func appendAccessLog(ts *testscript.TestScript, _ bool, args []string) {
	offset, err := time.ParseDuration(args[1])
	ts.Check(err)
	var count int
	_, err = fmt.Sscan(args[2], &count)
	ts.Check(err)
	f, err := os.OpenFile(ts.MkAbs(args[0]), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	ts.Check(err)
	at := time.Now().Add(offset).UTC().Format("02/Jan/2006:15:04:05 -0700")
	for _, host := range hostsIn(ts, args[3:]) {
		_, err := f.WriteString(strings.Repeat(host+" - - ["+at+"] \"GET /secret-path HTTP/1.1\" 503 190 \"-\" \"curl\"\n", count))
		ts.Check(err)
	}
	ts.Check(f.Close())
}

// lists FILE RANGE... checks that a list has each of these sources once, and no other.
func listsExactly(ts *testscript.TestScript, _ bool, args []string) {
	records, err := csv.NewReader(strings.NewReader(ts.ReadFile(args[0]))).ReadAll()
	ts.Check(err)
	var got []string
	for _, record := range records[1:] {
		got = append(got, record[slices.Index(records[0], "src_ip")])
	}
	want := hostsIn(ts, args[1:])
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		ts.Fatalf("%s lists %v, want %v", args[0], got, want)
	}
}

// drafts HOME COUNT makes that many drafts about other matters.
func makeDrafts(ts *testscript.TestScript, _ bool, args []string) {
	count, err := strconv.Atoi(args[1])
	ts.Check(err)
	for i := range count {
		typeCommand(ts, false, []string{args[0], "inquire", "--to", "XB", "--releaser", "XA-R1", "--question", fmt.Sprint("Matter ", count, i)})
	}
}

// sealed HOME TEXT... checks that no file of an officer holds one of the texts.
func keepsNoTrace(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(filepath.WalkDir(strings.TrimPrefix(args[0], "--home="), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		content := ts.ReadFile(path)
		if slices.ContainsFunc(args[1:], func(text string) bool { return strings.Contains(content, text) }) {
			ts.Fatalf("%s holds one of %q", path, args[1:])
		}
		return nil
	}))
}
