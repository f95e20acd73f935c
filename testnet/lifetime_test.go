package testnet

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// playedSections are the sections of the manuals whose commands a Lifetime must all play.
var playedSections = []string{
	"Change the directory", "Add an officer", "Remove an officer", "Renew the officers' keys",
	"A key is lost or stolen", "Replace a machine", "Rotate the group's keys", "Destroy a retired key",
	"Recover from total loss", "A party floods us", "An old copy of the party's folder",
	"Change an officer's address", "A node's disk is in other hands", "From one node to three", "Remove a node",
	"A snapshot was reverted", "Another party shows two histories",
}

// unplayedCommands holds the exceptions, each with its reason.
var unplayedCommands = map[string]string{
	"cp -r /etc/hotline/XA-2 /media/stick/":                      "only a packaged node has this folder",
	"cp -r /etc/hotline/XA-1 /media/stick/":                      "only a packaged node has this folder",
	"systemctl disable --now hotlined@XA-3":                      "only a packaged node is a service",
	"systemctl disable --now hotlined@XA-1":                      "only a packaged node is a service",
	"sudo systemctl restart hotlined@XA-1":                       "only a packaged node is a service",
	"hotline node start /etc/hotline/XA-1":                       "moves a packaged node",
	"install -D -m 600 sealing.key HOME/keyring/sealing-2.key":   "is for a party without nodes",
	"hotline recover sign recovery-XA.json --dir XA --absent XC": "all peers answer",
}

// Promise: testnet lifetime types the runbook's commands, and leaves out none of its jobs' steps.
func TestLifetimeFollowsTheRunbook(t *testing.T) {
	var book []byte
	for _, name := range []string{"RUNBOOK", "INSTALL", "PAGING", "KEYS", "MACHINES", "RECOVERY"} {
		page, err := os.ReadFile("../ops/docs/" + name + ".md")
		if err != nil {
			t.Fatal(err)
		}
		book = append(book, page...)
	}
	blocks, played := commandsBySection(string(book)), playedCommands(t)
	printed := slices.Concat(slices.Collect(maps.Values(blocks))...)
	for _, line := range slices.Concat(played, slices.Collect(maps.Keys(unplayedCommands))) {
		if !slices.Contains(printed, line) && !strings.Contains(string(book), "`"+line+"`") {
			t.Errorf("the manuals no longer print %q: change it in testnet/lifetime too", line)
		}
	}
	for _, section := range playedSections {
		if len(blocks[section]) == 0 {
			t.Errorf("the manuals have no commands under %q", section)
		}
		for _, line := range blocks[section] {
			if !slices.Contains(played, line) && unplayedCommands[line] == "" {
				t.Errorf("%s: no job plays %q", section, line)
			}
		}
	}
}

// commandsBySection returns the lines of the code blocks under each heading, subsections included.
func commandsBySection(book string) map[string][]string {
	type heading struct{ marks, title string }
	var open []heading
	blocks, fenced := map[string][]string{}, false
	for line := range strings.Lines(book) {
		line = strings.TrimSpace(line)
		switch marks, title, _ := strings.Cut(line, " "); {
		case strings.HasPrefix(line, "```"):
			fenced = !fenced
		case fenced && line != "":
			for _, h := range open {
				blocks[h.title] = append(blocks[h.title], line)
			}
		case strings.HasPrefix(marks, "#"):
			open = slices.DeleteFunc(open, func(h heading) bool { return len(h.marks) >= len(marks) })
			open = append(open, heading{marks, title})
		}
	}
	return blocks
}

// playedCommands returns the command line of each call of runbookCommand in package lifetime.
func playedCommands(t *testing.T) (lines []string) {
	files, err := filepath.Glob("lifetime/*.go")
	if err != nil {
		t.Fatal(err)
	}
	call := regexp.MustCompile(`\bl\.runbookCommand\([^,]+, (?:"([^"]+)")?`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range call.FindAllStringSubmatch(string(source), -1) {
			if m[1] == "" {
				t.Errorf("%s: %s: write the command as a literal, on the same line", file, m[0])
			}
			lines = append(lines, m[1])
		}
	}
	return lines
}
