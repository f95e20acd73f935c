package sensor

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

// Promise: a rule that would ring alone also rings whatever other rules say about the same packet,
// in any order of their lines.
func TestSecondRuleNeverSilencesAHit(t *testing.T) {
	const at, ours, theirs = "2026-11-20T10:00:00.000001+0000", "198.51.100.5", "203.0.113.5"
	roles := func(attacker, target string) string {
		return fmt.Sprintf(`,"source":{"ip":%q,"port":1},"target":{"ip":%q,"port":2}`, attacker, target)
	}
	for _, flow := range []int{0, 5} {
		for _, c := range []struct{ sender, addressee, roles string }{
			{ours, theirs, ""}, {ours, theirs, roles(ours, theirs)}, {theirs, ours, roles(ours, theirs)},
		} {
			out := alertLine(at, flow, c.sender, c.addressee, 502, "ET EXPLOIT out", c.roles)
			in := alertLine(at, flow, c.sender, c.addressee, 502, "ET INFO in", roles(theirs, ours))
			for _, feed := range []string{out + in, in + out, in + out + in} {
				hits := hitsFrom(read(t, strings.NewReader(feed), territoryXA(t), Options{}), ours)
				if len(hits) != 1 || hits[0].Direction != hotline.HitOutbound || hits[0].RolesConfirmed ||
					!slices.Equal(hits[0].Signatures, []string{"ET EXPLOIT out"}) || !noted(hits[0], "opposite attacker") {
					t.Fatalf("%sgives %+v", feed, hits)
				}
			}
		}
	}
}

// Promise: a file that leaves a running feed is noticed, and ordinary rotation is not.
func TestFeedNoticesThatItsFileIsGone(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	compress := func(s *rotation) {
		data, err := os.ReadFile(s.path + ".1")
		must(err)
		s.append(s.path+".1.gz", string(hazard.Gzip(data)))
		must(os.Remove(s.path + ".1"))
	}
	overtakeCopy := func(s *rotation) {
		data, err := os.ReadFile(s.path)
		must(err)
		s.append(s.path+".1", string(data))
		s.write(1)
		s.poll(true)
		must(os.Truncate(s.path, 0))
	}
	remove := func(s *rotation) { must(os.Remove(s.path)) }
	for _, c := range []struct {
		name, pattern string
		act           func(*rotation)
		living        bool
		gaps          uint64
	}{
		{"removed", "eve.json", remove, false, 0},
		{"renamed", "eve.json", func(s *rotation) { must(os.Rename(s.path, s.path+".away")) }, false, 0},
		{"rotated without a successor", "eve.json", func(s *rotation) { must(os.Rename(s.path, s.path+".1")) }, false, 0},
		{"newest of a pattern removed", "*.json", remove, false, 0},
		{"rotated", "eve.json", (*rotation).rename, true, 0},
		{"rotated slowly", "eve.json", func(s *rotation) {
			must(os.Rename(s.path, s.path+".1"))
			s.poll(true)
			s.tick(5 * time.Second)
			if s.poll(true); !s.feed.Living() {
				t.Error("a rotation of five seconds counts as a missing file")
			}
			s.write(1)
		}, true, 0},
		{"copied and truncated", "eve.json", (*rotation).copyTruncate, true, 0},
		{"copied and compressed", "eve.json", func(s *rotation) { s.copyTruncate(); compress(s) }, true, 0},
		{"compressed during a restart", "eve.json", func(s *rotation) { s.stop(true); s.rename(); compress(s); s.start() }, true, 0},
		{"read beyond the copy", "eve.json", overtakeCopy, true, 0},
		{"read beyond the compressed copy", "eve.json", func(s *rotation) { overtakeCopy(s); compress(s) }, true, 0},
		{"truncated beside another's copy", "eve.json", func(s *rotation) {
			s.append(s.path+".1", "{}\n")
			compress(s)
			must(os.Truncate(s.path, 0))
		}, true, 1},
		{"compressed unread", "eve.json", func(s *rotation) { s.write(1); s.copyTruncate(); compress(s) }, true, 1},
	} {
		s := newRotation(t)
		path := s.path
		s.append(s.dir+"/older.json", "\n")
		s.write(3)
		s.path = filepath.Join(s.dir, c.pattern)
		s.start()
		s.path = path
		s.settle()
		c.act(s)
		s.settle()
		s.tick(time.Minute)
		s.settle()
		if living, gaps := s.feed.Living(), s.feed.Stats().Gaps; living != c.living || gaps != c.gaps {
			t.Errorf("%s: living %t, %d gaps", c.name, living, gaps)
		}
		s.write(1)
		if s.settle(); !s.feed.Living() {
			t.Errorf("%s: the new file is not noticed", c.name)
		}
		if c.gaps == 0 {
			s.check()
		}
	}
}

// Promise: the loss of one file of a pattern is noticed although the others go on, also across a
// restart, and until the file is back. The removal of a finished file is no loss.
func TestFeedNoticesOneLostFileOfAPattern(t *testing.T) {
	for _, c := range []struct {
		name, pattern, first, second string
		together, isLost             bool
	}{
		{"threads", "eve.*.json", "eve.1.json", "eve.2.json", true, true},
		{"threads of a single name", "eve.json", "eve.1.json", "eve.2.json", true, true},
		{"named by time", "eve-%Y-%m-%d.json", "eve-2026-11-19.json", "eve-2026-11-20.json", false, false},
		{"named by time, at the start", "eve-*.json", "eve-2026-11-19.json", "eve-2026-11-20.json", true, false},
		{"numbered", "eve-*.json", "eve-1.json", "eve-2.json", false, false},
	} {
		for _, whileStopped := range []bool{false, true} {
			s := newRotation(t)
			first, second := filepath.Join(s.dir, c.first), filepath.Join(s.dir, c.second)
			s.path = filepath.Join(s.dir, c.pattern)
			if s.append(first, s.alerts(2)); c.together {
				s.append(second, s.alerts(2))
			}
			s.start()
			s.settle()
			expect := func(when string, isLost bool) {
				t.Helper()
				for range 2 {
					s.tick(time.Minute)
					s.append(second, s.alerts(1))
					s.settle()
				}
				if s.feed.Living() == isLost || (s.feed.LostFile() == first) != isLost {
					t.Errorf("%s, %s: living %t, lost %q", c.name, when, s.feed.Living(), s.feed.LostFile())
				}
			}
			expect("at first", false)

			if whileStopped {
				s.stop(true)
			}
			if err := os.Remove(first); err != nil {
				t.Fatal(err)
			}
			if whileStopped {
				s.start()
			}
			expect("after the removal", c.isLost)
			s.stop(true)
			s.start()
			expect("after a restart", c.isLost)
			s.append(first, "")
			expect("after its return", false)
		}
	}
}

// Promise: Zeek, which after a rotation has no notice.log until its next notice, counts as living
// while it writes its other logs.
func TestZeekMayHaveNoNotices(t *testing.T) {
	s := newRotation(t)
	path := filepath.Join(s.dir, "notice.log")
	s.append(path, "\n")
	var err error
	if s.feed, err = OpenFeed(FeedConfig{Source: SourceZeek, Path: path, State: s.state}); err != nil {
		t.Fatal(err)
	}
	s.settle()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	s.append(filepath.Join(s.dir, "conn.log"), "\n")
	for _, step := range []struct {
		after  time.Duration
		living bool
	}{{10 * time.Minute, true}, {time.Hour, false}} {
		s.tick(step.after)
		if s.settle(); s.feed.Living() != step.living {
			t.Errorf("%v later: living is %t", step.after, !step.living)
		}
	}
}

// Promise: a Zeek without notices is not called dead after a rotation that leaves no log, or when
// the node starts. A mistyped path is.
func TestQuietZeekIsNotDead(t *testing.T) {
	for name, c := range map[string]struct {
		path, other string
		wasThere    bool
		living      bool
	}{
		"a rotation leaves no log": {"notice.log", "", true, true},
		"the node starts":          {"notice.log", "conn.log", false, true},
		"a mistyped name":          {"notices.log", "conn.log", false, false},
		"another directory":        {"notice.log", "auth.log", false, false},
	} {
		s := newRotation(t)
		path := filepath.Join(s.dir, c.path)
		if c.other != "" {
			s.append(filepath.Join(s.dir, c.other), "\n")
		}
		if c.wasThere {
			s.append(path, "\n")
		}
		var err error
		if s.feed, err = OpenFeed(FeedConfig{Source: SourceZeek, Path: path, State: s.state}); err != nil {
			t.Fatal(err)
		}
		s.settle()
		if err := errors.Join(os.RemoveAll(path), os.Chtimes(s.dir, s.now, s.now)); err != nil {
			t.Fatal(err)
		}
		s.settle()
		s.tick(10 * time.Minute)
		if s.settle(); s.feed.Living() != c.living {
			t.Errorf("%s: living is %t", name, !c.living)
		}
	}
}

// Promise: the answer of a TAXII server that has nothing new is a valid report.
func TestEmptyTAXIIAnswerIsNoError(t *testing.T) {
	for text, isValid := range map[string]bool{"{}": true, "{ }\r\n": true, `{"title":"Not found"}`: false} {
		r, err := Read(SourceSTIX, strings.NewReader(text), territoryXA(t), Options{})
		if (err == nil && r.Lines == 0) != isValid {
			t.Errorf("%s: got %+v, %v", text, r, err)
		}
	}
}

// Promise: a small packed file of countless empty records is refused before most of them are read.
// Unpacked, broken lines cost only themselves.
func TestCountlessPackedRecordsAreRefusedEarly(t *testing.T) {
	quick.Omit(t, "unpacks a large file")
	const records = 2_000_000
	file := hazard.Gzip(bytes.Repeat([]byte("{}\n"), records))
	for _, source := range []string{SourceSuricata, SourceZeek} {
		r, err := Read(source, bytes.NewReader(file), territoryXA(t), Options{})
		if !strings.Contains(fmt.Sprint(err), "unpack it first") || r.Lines > records/4 {
			t.Errorf("%s: after %d lines: %v", source, r.Lines, err)
		}
	}
	plain := strings.Repeat("x\n", records/4) + alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.5", "203.0.113.5", 22, "x", "")
	oneHit(t, read(t, strings.NewReader(plain), territoryXA(t), Options{}), "198.51.100.5")
}
