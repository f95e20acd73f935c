package ready_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

const (
	day = hotline.Time(24 * 3600 * 1000)
	now = 20_000 * day // 2024-10-04
)

func directory(p hotline.Party) *hotline.Directory {
	d := &hotline.Directory{Party: p, Issued: now - day, Generation: 1}
	for _, role := range []hotline.Role{hotline.Authority, hotline.Liaison, hotline.Operator, hotline.Releaser} {
		name := fmt.Sprintf("%s-%s1", p, strings.ToUpper(string(role[:1])))
		d.Officers = append(d.Officers, hotline.Officer{Name: name, Roles: []hotline.Role{role}, From: now - day, Until: now + 1000*day})
	}
	return d
}

// sound returns a party of three nodes without a fault.
func sound() *ready.Facts {
	f := &ready.Facts{Now: now, LogTime: now, Self: "XA-2", Leader: "XA-1", Voters: []string{"XA-1", "XA-2", "XA-3"},
		Convention: &hotline.Convention{Parties: []hotline.Member{{Party: "XA"}, {Party: "XB"}}},
		Directory:  directory("XA"), Others: []*hotline.Directory{directory("XB")}}
	for _, name := range f.Voters {
		f.Directory.Nodes = append(f.Directory.Nodes, hotline.Node{Name: name})
		f.Nodes = append(f.Nodes, ready.Node{Name: name, Channels: []string{"mail", "radio"}, DiskFree: 50 << 30, DiskSize: 100 << 30})
	}
	return f
}

func everyOfficer(change func(*hotline.Officer)) func(*ready.Facts) {
	return func(f *ready.Facts) {
		for i := range f.Directory.Officers {
			change(&f.Directory.Officers[i])
		}
	}
}

func ladder(target string, until hotline.Time, channels ...string) func(*ready.Facts) {
	return func(f *ready.Facts) {
		f.Ladders = []*hotline.Ladder{{Number: 1, Until: until, Receiving: []hotline.Rung{{Targets: []string{target}}},
			Contacts: []hotline.Reach{{Officer: target, Channels: channels}}}}
	}
}

// seated gives the diplomatic seat to XA-L1, and the technical seat to XA-L2. Each seat gets a
// ladder that first wakes the officer given for it, and then later.
func seated(diplomatic, technical, later string) func(*ready.Facts) {
	return func(f *ready.Facts) {
		second := f.Directory.Officers[1]
		second.Name, second.Seat = "XA-L2", hotline.Technical
		f.Directory.Officers[1].Seat = hotline.Diplomatic
		f.Directory.Officers = append(f.Directory.Officers, second)
		f.SeatLadders = map[hotline.Seats]*hotline.Ladder{}
		for seat, first := range map[hotline.Seats]string{hotline.Diplomatic: diplomatic, hotline.Technical: technical} {
			f.SeatLadders[seat] = &hotline.Ladder{Number: 1, Receiving: []hotline.Rung{
				{Targets: []string{first}}, {Permille: 500, Targets: []string{later}}}}
		}
	}
}

func certificate(end hotline.Time) func(*ready.Facts) {
	return func(f *ready.Facts) { f.Nodes[0].CertificatesEnd = map[string]hotline.Time{"mail": end} }
}

// addresses gives each node its digest, unless that is empty, for two officers and for one who has
// left the directory.
func addresses(channel string, digests ...string) func(*ready.Facts) {
	return func(f *ready.Facts) {
		for i, d := range digests {
			if d != "" {
				f.Nodes[i].AddressDigests = map[string]map[string]string{channel: {"XA-L1": d, "XA-O1": d, "XA-O9": d}}
			}
		}
	}
}

// moved gives the first nodes new addresses in directory 2. The last node has seen these officers
// since.
func moved(nodes int, officers ...string) func(*ready.Facts) {
	return func(f *ready.Facts) {
		before := &hotline.Directory{Number: 1}
		for i := range f.Nodes {
			f.Nodes[i].Visits = &ready.Visits{Assumed: 1}
			f.Directory.Nodes[i].Addr = fmt.Sprintf("192.0.2.%d:4870", i)
			before.Nodes = append(before.Nodes, f.Directory.Nodes[i])
			if i < nodes {
				f.Directory.Nodes[i].Addr = fmt.Sprintf("198.51.100.%d:4870", i)
			}
		}
		f.Directory.Number, f.OurDirectories = 2, []*hotline.Directory{before, f.Directory}
		for _, name := range officers {
			f.Nodes[2].Visits.Add(name, ready.Visit{At: now, Directory: 2})
		}
	}
}

// Promise: whatever keeps a party from receiving or sending warnings is a finding with a severity,
// names and a fix, and a healthy party has none.
func TestFindings(t *testing.T) {
	const nobody = "broken no-officer, broken no-officer, broken no-officer, degraded no-officer"
	down := []ready.Line{{Party: "XB", State: "down"}}
	for _, test := range []struct {
		name   string
		change func(*ready.Facts)
		want   string // severity and code of each finding
		says   string
	}{
		{"sound", func(*ready.Facts) {}, "", ""},
		{"a stuck node still leads", func(f *ready.Facts) {
			f.Leader, f.Nodes[0].Faults = f.Nodes[0].Name, []ready.Finding{{Code: "node-stuck", Text: "deadlines"}}
		}, "broken node-stuck", "XA-1: deadlines"},
		{"the leader's disk is slow", func(f *ready.Facts) {
			f.Leader, f.Nodes[0].Faults = f.Nodes[0].Name, []ready.Finding{{Code: "disk-slow", Text: "a write"}}
		}, "broken disk-slow", "XA-1: a write"},
		{"all peers contradict a node's clock", func(f *ready.Facts) {
			f.Nodes[0].PeersAhead = map[hotline.Party]time.Duration{"XB": -15 * time.Minute}
		}, "degraded clock-contradicted", "XA-1: XB is 15m0s behind"},
		{"a doubted clock", func(f *ready.Facts) { f.Nodes[0].Ahead = time.Hour }, "degraded clock-wrong", "may have the wrong time"},
		{"one peer of two has another time", func(f *ready.Facts) {
			f.Nodes[1].PeersAhead, f.Nodes[1].PeersOnTime = map[hotline.Party]time.Duration{"XB": time.Hour}, 1
		}, "degraded peer-clock", "XB is 1h0m0s ahead"},
		{"our numbers are not sent", func(f *ready.Facts) {
			f.NoContacts, f.MustSend = []hotline.Party{"XA"}, []string{"contacts"}
		}, "degraded no-lists", "hotline contacts send"},
		{"an upgrade demands no list", func(f *ready.Facts) { f.NoNetworks = []hotline.Party{"XA"} }, "", "no networks of ours"},
		{"a certificate ends in 15 days", certificate(now + 15*day), "", "advice: the page channel mail of XA-1"},
		{"a certificate ends in 14 days", certificate(now + 14*day), "soon certificate-ends", "until 2024-10-18"},
		{"a certificate has ended", certificate(now), "degraded certificate-ends", "mail of XA-1"},
		{"a classical key exchange", func(f *ready.Facts) { f.Nodes[1].Classical = []string{"XA-L1"} }, "",
			"advice: in the last day, XA-L1 connected to XA-2"},
		{"keys of a test network", func(f *ready.Facts) { f.Nodes[2].CheapKeys = true }, "", "advice: key files of XA-3"},
		{"a sealing key of low order", func(f *ready.Facts) {
			f.Others[0].Sealing, _ = keys.NewSealingPublic(make([]byte, 1216))
		}, "broken bad-sealing-key", "XB"},
		{"the way back", func(*ready.Facts) {}, "", "return to 0.13"},
		{"49 statements wait", func(f *ready.Facts) { f.Waiting = map[hotline.Party]int{"XB": 49, "XC": 49} }, "", ""},
		{"a flood", func(f *ready.Facts) { f.Waiting = map[hotline.Party]int{"XB": 1400, "XC": 1} }, "degraded flood",
			"1400 statements of XB wait"},
		{"keys end in 91 days", everyOfficer(func(o *hotline.Officer) { o.Until = now + 91*day }), "", ""},
		{"keys end in 90 days", everyOfficer(func(o *hotline.Officer) { o.Until = now + 90*day }), "soon keys-end",
			"XA-A1, XA-L1, XA-O1, XA-R1 end on 2025-01-02 00:00Z, and then no officer can acknowledge"},
		{"keys ended", everyOfficer(func(o *hotline.Officer) { o.Until = now }), nobody + ", degraded keys-ended", "XA-L1"},
		{"keys begin tomorrow", everyOfficer(func(o *hotline.Officer) { o.From = now + day }), nobody, "not valid before 2024-10-05"},
		{"liaison revoked for next week", func(f *ready.Facts) {
			f.Directory.Officers[1].Revoked = now + 7*day
		}, "broken no-officer", "acknowledge"},
		{"one person holds both signatures of an alert", func(f *ready.Facts) {
			f.Directory.Officers[2].Roles = []hotline.Role{hotline.Operator, hotline.Releaser}
			f.Directory.Officers = f.Directory.Officers[:3]
		}, "broken no-officer", "release an alert"},
		{"one person has two names", func(f *ready.Facts) {
			f.Directory.Officers[2].Person, f.Directory.Officers[3].Person = hotline.ID{1}, hotline.ID{1}
		}, "broken no-officer", "release an alert"},
		{"a seat's only liaison revoked for next week", func(f *ready.Facts) {
			second := f.Directory.Officers[1]
			second.Name, second.Seat, second.Revoked = "XA-L2", hotline.Technical, now+7*day
			f.Directory.Officers[1].Seat = hotline.Diplomatic
			f.Directory.Officers = append(f.Directory.Officers, second)
		}, "broken no-officer", "for the technical seat"},
		{"each seat's ladder wakes its liaison", seated("XA-L1", "XA-L2", "XA-A1"), "", ""},
		{"the liaisons have swapped seats", seated("XA-L2", "XA-L1", "XA-A1"),
			"broken ladder-stale, broken ladder-stale", "XA-L2"},
		{"a later rung wakes the seat's liaison", seated("XA-L2", "XA-L2", "XA-L1"),
			"degraded ladder-stale", "diplomatic seat first wakes XA-L2"},
		{"tomorrow's watch is of the other seat", func(f *ready.Facts) {
			seated("XA-L1", "desk", "XA-A1")(f)
			l := f.SeatLadders[hotline.Technical]
			l.From, l.Rotas = now, []hotline.Rota{{Name: "desk", People: []string{"XA-L1", "XA-L2"},
				Watches: []hotline.Watch{{Minutes: 24 * 60, People: 0b10}, {Minutes: 24 * 60, People: 0b01}}}}
		}, "broken ladder-stale", "technical seat first wakes XA-L1"},
		{"a vacant seat has the party's ladder", func(f *ready.Facts) {
			seated("XA-L1", "XA-L1", "XA-A1")(f)
			f.Directory.Officers[4].Seat = hotline.Diplomatic
		}, "", ""},
		{"an observer has no such jobs", func(f *ready.Facts) {
			f.Convention.Parties[0].Observer, f.Directory.Officers, f.Nodes[0].Channels = true, nil, nil
		}, "", ""},
		{"removed officer on the ladder", ladder("XA-L2", 0), "degraded ladder-stale", "XA-L2"},
		{"rotas end", ladder("XA-L1", now+3*day), "soon rotas-end", "in 3 days"},
		{"rotas ended", ladder("XA-L1", now-day), "degraded rotas-end", "ended"},
		{"channel of the ladder missing", func(f *ready.Facts) {
			ladder("XA-L1", 0, "radio")(f)
			f.Nodes[2].Channels = []string{"mail"}
		}, "degraded channel-missing", "radio, which XA-3 lacks"},
		{"an officer on the ladder has no address", func(f *ready.Facts) {
			ladder("XA-L1", 0)(f)
			f.Nodes[2].Unreachable = []string{"XA-L1"}
		}, "degraded no-address", "XA-L1, whom no page channel of XA-3"},
		{"the leader reaches no one on a rung", func(f *ready.Facts) {
			ladder("XA-L1", 0)(f)
			f.Leader, f.Nodes[2].Unreachable = "XA-3", []string{"XA-L1"}
		}, "broken no-address", "XA-L1"},
		{"an officer outside the ladder has no address", func(f *ready.Facts) {
			ladder("XA-L1", 0)(f)
			second := f.Directory.Officers[3]
			second.Name = "XA-R2"
			f.Directory.Officers, f.Nodes[0].Unreachable = append(f.Directory.Officers, second), []string{"XA-R1"}
		}, "", ""},
		{"the only releaser is outside the ladder, and has no address", func(f *ready.Facts) {
			ladder("XA-L1", 0)(f)
			f.Nodes[0].Unreachable = []string{"XA-R1"}
		}, "broken no-address", "XA-R1, whom no page channel of XA-1"},
		{"peer's keys ended", func(f *ready.Facts) { f.Others[0].Officers[1].Until = now }, "broken peer-no-liaison", "XB"},
		{"peer's directory missing", func(f *ready.Facts) { f.Others = nil }, "broken no-directory", "XB"},
		{"contacts", func(f *ready.Facts) {
			f.Convention.Terms.Contacts, f.Directory.Confirmed = int64(day), now
		}, "degraded contacts-old", "of XB were"},
		{"a party joined", func(f *ready.Facts) { f.Joined = []hotline.Party{"XC"} }, "degraded lists-unsent", "XC joined"},
		{"ten busy years of notes", notes(40_000, ""), "", ""},
		{"many notes", notes(75_000, ""), "", "advice: the nodes hold 75000 notes"},
		{"notes near their limit", notes(95_000, ""), "degraded notes-fill", "take 100000"},
		{"notes at their limit", notes(100_000, ""), "degraded notes-full", "cannot write"},
		{"few notes beside an old node", notes(3000, "XA-3 is old"), "", ""},
		{"notes will need an update", notes(3700, "XA-3 is old"), "degraded notes-fill", "XA-3 is old"},
		{"notes need an update", notes(4096, "XA-3 is old"), "degraded notes-full", "call the duty director"},
		{"no leader", func(f *ready.Facts) { f.Leader = "" }, "broken no-leader", "sees no leader"},
		{"new node", func(f *ready.Facts) { f.Leader, f.Unjoined = "", true }, "broken no-leader", "has not joined"},
		{"removed node", func(f *ready.Facts) { f.Leader, f.Removed = "", true }, "broken no-leader", "has left the directory"},
		{"silent node", func(f *ready.Facts) { f.Nodes[2] = ready.Node{Name: "XA-3", Silent: now} }, "degraded node-silent", "XA-3"},
		{"silent leader", func(f *ready.Facts) { f.Nodes[0] = ready.Node{Name: "XA-1", Silent: now} }, "broken node-silent", "XA-1"},
		{"node never joined", func(f *ready.Facts) { f.Voters, f.Nodes = f.Voters[:2], f.Nodes[:2] }, "degraded node-not-voting", "XA-3"},
		{"lagging follower", func(f *ready.Facts) { f.Nodes[2].Lagging = true }, "degraded node-lags", "XA-3"},
		{"old node", func(f *ready.Facts) {
			f.Nodes[0].Build.Version, f.Nodes[1].Build.Version = "v2", "v2"
			f.Nodes[2] = ready.Node{Name: "XA-3", Unreported: true}
		}, "degraded mixed-versions", "XA-3 runs an older version"},
		{"follower without channels", func(f *ready.Facts) { f.Nodes[2].Channels = nil }, "degraded no-channel", "XA-3"},
		{"leader without channels", func(f *ready.Facts) { f.Nodes[0].Channels = nil }, "broken no-channel", "XA-1"},
		{"one channel fails", func(f *ready.Facts) { f.Nodes[0].Failing = []string{"mail"} }, "degraded channel-fails", "mail of XA-1"},
		{"all channels fail", func(f *ready.Facts) { f.Nodes[0].Failing = f.Nodes[0].Channels }, "broken channel-fails", "XA-1"},
		{"the only channel to a rung fails", func(f *ready.Facts) {
			ladder("XA-L1", 0, "radio")(f)
			f.Nodes[0].Failing, f.Nodes[0].CutOff = []string{"radio"}, []string{"XA-L1"}
		}, "broken channel-fails", "no other channel reaches XA-L1"},
		{"the same on a follower", func(f *ready.Facts) {
			ladder("XA-L1", 0, "radio")(f)
			f.Nodes[2].Failing, f.Nodes[2].CutOff = []string{"radio"}, []string{"XA-L1"}
		}, "degraded channel-fails", "no other channel reaches XA-L1"},
		{"only a shared address for an officer", func(f *ready.Facts) {
			ladder("XA-L1", 0)(f)
			f.Nodes[0].Unaddressed = []string{"XA-L1", "XA-R1"}
		}, "degraded no-address", "XA-1 lacks an address for XA-L1, XA-R1: no phone rings"},
		{"one node has an old address", addresses("app", "new", "new", "old"), "degraded address-differs",
			"for XA-L1, XA-O1 on the page channel app (one on XA-1, XA-2; another on XA-3)"},
		{"the same addresses", addresses("app", "new", "new", "new"), "", ""},
		{"an older node reports no addresses", addresses("app", "", "new", "new"), "", ""},
		{"other addresses on another channel", func(f *ready.Facts) {
			addresses("app", "new", "new", "")(f)
			addresses("sms", "", "", "other")(f)
		}, "", ""},
		{"disk fills", func(f *ready.Facts) { f.Nodes[2].DiskFree = 9 << 30 }, "degraded disk-full", "9 %"},
		{"disk full", func(f *ready.Facts) { f.Nodes[2].DiskFree = 0 }, "broken disk-full", "XA-3"},
		{"few inodes", func(f *ready.Facts) { f.Nodes[2].InodesFree, f.Nodes[2].Inodes = 900, 1e6 }, "degraded disk-full", "df -i"},
		{"no inodes", func(f *ready.Facts) { f.Nodes[2].Inodes = 1e6 }, "broken disk-full", "XA-3 has 0 inodes"},
		{"huge disk at 5 %", func(f *ready.Facts) { f.Nodes[2].DiskFree, f.Nodes[2].DiskSize = 100<<30, 2000<<30 }, "", ""},
		{"clock", func(f *ready.Facts) { f.Nodes[2].Ahead = -time.Minute }, "degraded clock-wrong", "XA-3 and XA-2 differ by 1m0s"},
		{"log time ahead", func(f *ready.Facts) { f.LogTime += day }, "broken log-time-ahead", "24h"},
		{"a clock before the keys' start", func(f *ready.Facts) { f.Now, f.Others[0].Officers[1].From = now-10*day, 0 },
			"broken log-time-ahead, " + nobody, "before any other fix"},
		{"leader's line", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[1].Lines = down, down
		}, "broken line-down", "the line to XB is down"},
		{"leader's line, which a voter replaces", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[0].Carries, f.Nodes[2].Carries = down, true, true
		}, "degraded line-down", "XA-1 has no line to XB"},
		{"leader's line, with older followers", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[0].Carries = down, true
		}, "broken line-down", "the line to XB is down"},
		{"older leader's line", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[2].Carries = down, true
		}, "broken line-down", "the line to XB is down"},
		{"about to join", func(f *ready.Facts) { f.JoinsAt = now + day }, "broken not-joined", "take part only from"},
		{"about to leave", func(f *ready.Facts) { f.LeftAt = now + 14*day }, "soon leaving", "2024-10-18"},
		{"leaves next year", func(f *ready.Facts) { f.LeftAt = now + 365*day }, "", ""},
		{"a line is down before we leave", func(f *ready.Facts) {
			f.LeftAt, f.Nodes[0].Lines = now+365*day, down
		}, "broken line-down", "the line to XB is down"},
		{"has left", func(f *ready.Facts) { f.LeftAt, f.Nodes[0].Lines = now, down }, "broken left", "since 2024-10-04"},
		{"no desk has connected, and no node has moved", moved(0), "", "XA-L1    not on record"},
		{"one node keeps its address", moved(2), "", ""},
		{"no desk has found the nodes", moved(3), "broken desk-not-seen", "desks of XA-L1, XA-O1, XA-R1 have"},
		{"all nodes have new keys", func(f *ready.Facts) {
			moved(0)(f)
			for i := range f.Nodes {
				f.Directory.Nodes[i].Key = hotlinetest.NewParty("XA", "new").Key(keys.Ed25519, "node").Public()
			}
		}, "broken desk-not-seen", "desks of XA-L1, XA-O1, XA-R1 have"},
		{"the releaser has missed a move", moved(3, "XA-L1", "XA-O1"), "broken desk-not-seen",
			"XA-R1 have not connected since: it may be that nobody can release"},
		{"each role has found the nodes", moved(3, "XA-L1", "XA-O1", "XA-R1"), "", "XA-R1    2024-10-04 00:00Z"},
		{"one seat has missed a move", func(f *ready.Facts) {
			moved(3, "XA-L1", "XA-O1", "XA-R1")(f)
			second := f.Directory.Officers[1]
			second.Name, second.Seat = "XA-L2", hotline.Technical
			f.Directory.Officers[1].Seat = hotline.Diplomatic
			f.Directory.Officers = append(f.Directory.Officers, second)
		}, "broken desk-not-seen", "for the technical seat"},
		{"desks may have found an older node", func(f *ready.Facts) { moved(3)(f); f.Nodes[0].Visits = nil }, "", ""},
		{"or one that is yet to be heard", func(f *ready.Facts) { moved(3)(f); f.Nodes = f.Nodes[:2] }, "", ""},
		{"a silent node hides no missed move", func(f *ready.Facts) {
			moved(3)(f)
			f.Nodes[2] = ready.Node{Name: "XA-3", Silent: now}
		}, "broken desk-not-seen, degraded node-silent", ""},
		{"a move before the upgrade", func(f *ready.Facts) { moved(3)(f); f.Nodes[0].Visits.Assumed = 2 }, "", ""},
		{"line behind a failing proxy", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[0].Faults = down, []ready.Finding{{Code: ready.ProxyFails, Text: "no login"}}
		}, "broken line-down, degraded proxy-fails", "repair the proxy first"},
		{"line that we cannot serve", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[0].Faults = slices.Clone(down), []ready.Finding{{Code: ready.CannotSign}}
			f.Nodes[0].Lines[0].State = "silent"
		}, "broken cannot-sign, broken line-down", "fix cannot-sign first"},
		{"restored node that waits for a line", func(f *ready.Facts) {
			f.Nodes[0].Lines, f.Nodes[0].Faults = down, []ready.Finding{{Code: ready.CannotSign}}
		}, "broken line-down, broken cannot-sign", ""},
		{"follower's line", func(f *ready.Facts) { f.Nodes[1].Lines = down }, "degraded line-down", "XA-2 has no line to XB"},
		{"a limit for files on some nodes", func(f *ready.Facts) { // the third is too old to say
			f.Nodes[0].FileLimit, f.Nodes[1].FileLimit = new(hotline.FileMemory), new(time.Duration(0))
		}, "degraded file-limit-differs", "XA-1 deletes them after 90 days"},
		{"heartbeat on some nodes", func(f *ready.Facts) { // the third is too old to say
			f.Nodes[0].Heartbeat, f.Nodes[1].Heartbeat = new(true), new(false)
		}, "degraded heartbeat-missing", "configured on XA-2:"},
		{"old backup", func(f *ready.Facts) {
			f.Nodes[1].Faults = []ready.Finding{{Code: ready.BackupOld, Text: "none for long"}}
		}, "degraded backup-old", "XA-2: none for long"},
		{"a timer that never worked pages nobody", func(f *ready.Facts) { f.Nodes[1].FirstBackupFails = "no room" }, "", ""},
		{"shared fault", func(f *ready.Facts) {
			fault := []ready.Finding{{Code: ready.WrongKeys, Text: "other keys"}}
			f.Nodes[0].Faults, f.Nodes[2].Faults = fault, fault
		}, "broken wrong-keys", "XA-1, XA-3: other keys"},
	} {
		f := sound()
		test.change(f)
		r := ready.Check(f)
		var got []string
		for _, x := range r.Findings {
			got = append(got, fmt.Sprint(x.Severity, " ", x.Code))
			if x.Fix == "" || (x.Severity == ready.Soon) != (x.Date != 0) {
				t.Errorf("%s: %+v lacks its fix or date", test.name, x)
			}
		}
		if strings.Join(got, ", ") != test.want || r.Ready != (test.want == "") || !strings.Contains(r.String(), test.says) {
			t.Errorf("%s: want %q saying %q, got:\n%s", test.name, test.want, test.says, r)
		}
	}
}

func notes(count int, heldUp string) func(*ready.Facts) {
	return func(f *ready.Facts) {
		f.Notes = ready.Notes{Count: count, Limit: 100_000, FirstFormLimit: 4096, HeldUp: heldUp}
	}
}

// Promise: a long report keeps the worst findings, says that it was truncated, and escapes
// untrusted text.
func TestLongReportIsCut(t *testing.T) {
	f := sound()
	for i := range 150 {
		f.Nodes[0].Faults = append(f.Nodes[0].Faults, ready.Finding{Code: ready.SensorDeaf, Text: fmt.Sprint("\x1b[2J\n", i)})
	}
	f.Nodes[2].Faults = []ready.Finding{{Code: ready.CannotSign}}
	r := ready.Check(f)
	last := r.Findings[len(r.Findings)-1]
	if r.Findings[0].Code != ready.CannotSign || last.Code != ready.More || !strings.HasPrefix(last.Text, "51 more") {
		t.Errorf("first %v, last %v", r.Findings[0], last)
	}
	if slices.Contains([]byte(r.String()), 0x1b) {
		t.Error("an escape character reaches the terminal")
	}
}

// Promise: a leader's dead channel counts as covered only if both it and a follower whose channel
// works run a version that stands in. While the versions differ, there is advice.
func TestDeadChannelIsCoveredOnlyOnEvidence(t *testing.T) {
	for _, test := range []struct {
		wakes  [3]*bool // of the leader and its followers
		want   ready.Severity
		advice bool
	}{
		{[3]*bool{new(false), new(false), new(true)}, ready.Degraded, false},
		{[3]*bool{new(false), new(false), new(false)}, ready.Broken, false},
		{[3]*bool{new(false), nil, nil}, ready.Broken, true},
		{[3]*bool{nil, new(true), new(true)}, ready.Broken, true},
	} {
		f := withSecondLiaison(sound())
		f.Leader, f.Nodes[0].Failing = f.Nodes[0].Name, f.Nodes[0].Channels
		for i := range f.Nodes {
			f.Nodes[i].Wakes = test.wakes[i]
		}
		if r := ready.Check(f); r.Findings[0].Severity != test.want || (r.Advice != nil) != test.advice {
			t.Errorf("want %s, with advice: %t, but got:\n%s", test.want, test.advice, r)
		}
	}
}

// Promise: a node that has lost sight of the leader blames its own slow disk, and no other node's.
func TestSlowNodeExplainsNoLeader(t *testing.T) {
	for slow := range 2 {
		f := sound()
		f.Leader = ""
		f.Nodes[slow].Faults = []ready.Finding{{Code: "disk-slow", Text: "a write"}}
		got := ready.Check(f).Findings[0]
		if got.Code != ready.NoLeader || strings.Contains(got.Fix, "disk-slow") != (f.Nodes[slow].Name == f.Self) {
			t.Errorf("%s is slow: %+v", f.Nodes[slow].Name, got)
		}
	}
}

// Promise: a slow node reports its disk, and no lost leader, if another node says that it leads.
func TestSlowNodeBelievesTheLeader(t *testing.T) {
	for slow, want := range map[int]ready.Code{1: "disk-slow", 2: ready.NoLeader} {
		f := sound()
		f.Leader = ""
		f.Nodes[0].Leads = true
		f.Nodes[slow].Faults = []ready.Finding{{Code: "disk-slow", Text: "a write"}}
		if r := ready.Check(f); r.Findings[0].Code != want {
			t.Errorf("%s is slow:\n%s", f.Nodes[slow].Name, r)
		}
	}
}

// withSecondLiaison lets XA-R1 acknowledge too, which leaves nothing to advise.
func withSecondLiaison(f *ready.Facts) *ready.Facts {
	o := f.Directory.OfficerByName("XA-R1")
	o.Roles = append(o.Roles, hotline.Liaison)
	return f
}

// Promise: a party learns that it depends on one liaison, or wakes people in vain, and stays ready.
func TestAdviceOnLiaisons(t *testing.T) {
	onePerson, revoked := withSecondLiaison(sound()), withSecondLiaison(sound())
	onePerson.Directory.OfficerByName("XA-L1").Person[0] = 1
	onePerson.Directory.OfficerByName("XA-R1").Person[0] = 1
	revoked.Directory.OfficerByName("XA-L1").Revoked = now
	for name, test := range map[string]struct {
		facts    *ready.Facts
		woken    string
		permille uint64
		advice   int
	}{
		"one liaison":                   {sound(), "XA-L1", 0, 1},
		"one liaison, and a director":   {sound(), "XA-A1", hotline.Deadline, 2},
		"two keys of one person":        {onePerson, "XA-L1", 0, 1},
		"one of two is revoked":         {revoked, "XA-R1", 0, 1},
		"two liaisons, and a director":  {withSecondLiaison(sound()), "XA-A1", hotline.Deadline, 0},
		"two liaisons, and an operator": {withSecondLiaison(sound()), "XA-O1", 300, 1},
	} {
		test.facts.Ladders = []*hotline.Ladder{{Receiving: []hotline.Rung{{Permille: test.permille, Targets: []string{test.woken}}}}}
		if r := ready.Check(test.facts); !r.Ready || len(r.Advice) != test.advice {
			t.Errorf("%s: want ready, with %d lines of advice:\n%s", name, test.advice, r)
		}
	}
}

// Promise: a party learns that a rota from the desk does not page an officer who has joined since.
func TestAdviceOnOfficersWhoJoinedAfterTheRota(t *testing.T) {
	rung := func(permille uint64, office, target string) hotline.Rung {
		return hotline.Rung{Permille: permille, Office: office, Targets: []string{target}}
	}
	f := sound()
	f.Ladders = []*hotline.Ladder{{Number: 1, Rotas: []hotline.Rota{{Name: "watch", People: []string{"XA-L1"}}},
		Owing: []hotline.Rung{rung(500, "reminder", "XA-O1"), rung(750, "deputy", "XA-R1"),
			rung(1000, "director", "XA-A1"), rung(1500, "authority", "XA-A1")},
		Receiving: []hotline.Rung{rung(0, "desk", "watch"), rung(300, "deputy", "XA-L1"), rung(500, "second-site", "XA-L1"),
			rung(1000, "director", "XA-A1"), rung(2000, "voice", "XA-A1"), rung(3000, "authority", "XA-A1")}}}
	before := ready.Check(f).Advice

	joined := *f.Directory.OfficerByName("XA-O1")
	joined.Name = "XA-O2"
	f.Directory.Officers = append(f.Directory.Officers, joined)
	after := ready.Check(f).Advice
	if len(after) != len(before)+1 || !strings.Contains(strings.Join(after, " "), joined.Name) {
		t.Errorf("the advice does not gain a line on %s: %q", joined.Name, after)
	}
}

// Promise: a party learns that a warning depends on a key with which no desk has connected.
func TestAdviceOnDesksNotOnRecord(t *testing.T) {
	all := []string{"XA-A1", "XA-O1", "XA-R1", "XA-L1"}
	but := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(all), func(other string) bool { return other == name })
	}
	for name, test := range map[string]struct {
		connected          []string
		onCall, newKeys    []string
		named, notOnRecord string
	}{
		"all have connected":              {connected: all, onCall: []string{"XA-L1"}},
		"one on call never has":           {connected: but("XA-L1"), onCall: []string{"XA-L1"}, named: "XA-L1", notOnRecord: "XA-L1"},
		"one who is not needed never has": {connected: but("XA-L1"), onCall: []string{"XA-R1"}, notOnRecord: "XA-L1"},
		"the only operator has a new key": {connected: all, newKeys: []string{"XA-O1"}, named: "XA-O1", notOnRecord: "XA-O1"},
	} {
		f := withSecondLiaison(sound())
		moved(0)(f)
		before := f.OurDirectories[0]
		before.Officers = slices.DeleteFunc(slices.Clone(f.Directory.Officers), func(o hotline.Officer) bool {
			return slices.Contains(test.newKeys, o.Name)
		})
		for _, officer := range test.connected {
			f.Nodes[1].Visits.Add(officer, ready.Visit{At: now, Directory: 1})
		}
		f.Ladders = []*hotline.Ladder{{Number: 1, Receiving: []hotline.Rung{{Targets: test.onCall}}}}
		r := ready.Check(f)
		if got := officerName.FindAllString(strings.Join(r.Advice, " "), -1); !r.Ready || strings.Join(got, " ") != test.named {
			t.Errorf("%s: want ready, with advice about %q:\n%s", name, test.named, r)
		}
		verdict, _, _ := strings.Cut(r.String(), "\n\n")
		if got := officerName.FindString(verdict); got != test.notOnRecord {
			t.Errorf("%s: the verdict doubts the desk of %q, want %q", name, got, test.notOnRecord)
		}
		for _, d := range r.Desks {
			if (d.LastConnected == 0) != (d.Officer == test.notOnRecord) {
				t.Errorf("%s: %s last connected at %d", name, d.Officer, d.LastConnected)
			}
		}
	}
}

var officerName = regexp.MustCompile(`XA-[A-Z]\d`)

// Promise: a node without listen_tcp gets advice, but an update does not make its party unready.
func TestTCPIsAdvisedAndNotDemanded(t *testing.T) {
	f := withSecondLiaison(sound())
	if r := ready.Check(f); r.Advice != nil {
		t.Errorf("advice without a reason: %q", r.Advice)
	}
	f.Nodes[0].OtherTCPPort = true
	if r := ready.Check(f); !r.Ready || len(r.Advice) != 1 || !strings.Contains(r.Advice[0], "XA-1") {
		t.Errorf("with TCP on another port, ready is %v:\n%s", r.Ready, r)
	}
	f.Nodes[1].NoTCP = true
	if r := ready.Check(f); !r.Ready || !strings.Contains(r.String(), "cannot reach XA-2: set listen_tcp") {
		t.Errorf("ready is %v:\n%s", r.Ready, r)
	}
}

// Promise: a command in a fix can be typed as it stands if the finding knows the party.
func TestFixNamesTheParty(t *testing.T) {
	for want, spoil := range map[string]func(*ready.Facts){
		"hotline resend XC XD": func(f *ready.Facts) { f.Joined = []hotline.Party{"XC", "XD"} },
		"hotline card XB":      func(f *ready.Facts) { f.Others[0].Officers = nil },
		"hotline line XB": func(f *ready.Facts) {
			f.Nodes[0].Faults = []ready.Finding{{Code: ready.ProxyFails, About: []string{"XB"}}}
			f.Nodes[1].Faults = []ready.Finding{{Code: ready.ProxyFails}} // as 0.8 reports it
		},
	} {
		f := sound()
		spoil(f)
		if r := ready.Check(f); len(r.Findings) != 1 || !strings.Contains(r.Findings[0].Fix, want) {
			t.Errorf("want %q:\n%s", want, r)
		}
	}
}

// Promise: the party is said to work only if its leader, or without a report of that some other
// node, can sign.
func TestWorksOnlyIfSomeNodeCanSign(t *testing.T) {
	for name, test := range map[string]struct {
		unable, reporting []int
		works             bool
	}{
		"a follower reads its log":       {[]int{1}, []int{0, 1, 2}, true},
		"the leader reads its log":       {[]int{0}, []int{0, 1, 2}, false},
		"no other node has reported yet": {[]int{1}, []int{1}, false},
	} {
		f := sound()
		for _, i := range test.unable {
			f.Nodes[i].Unable = true
			f.Nodes[i].Faults = []ready.Finding{{Code: ready.NodeLags}}
		}
		all := f.Nodes
		f.Nodes = nil
		for _, i := range test.reporting {
			f.Nodes = append(f.Nodes, all[i])
		}
		if r := ready.Check(f); strings.Contains(r.String(), "works now") != test.works {
			t.Errorf("%s:\n%s", name, r)
		}
	}
}

// Promise: a party is told if no node has ever taken a backup, and stays ready.
func TestAdviceWithoutAnyBackup(t *testing.T) {
	f := sound()
	usual := len(ready.Check(f).Advice)
	for i := range f.Nodes {
		if r := ready.Check(f); len(r.Advice) != usual || strings.Contains(r.String(), "backup") {
			t.Errorf("advice although a node may have a backup: %q", r.Advice)
		}
		f.Nodes[i].NoBackup = true
	}
	if r := ready.Check(f); !r.Ready || len(r.Advice) != usual+1 {
		t.Errorf("without any backup:\n%s", r)
	}
}

// Promise: a finding that says what another state has done is about that state, and not about our
// node that saw it. A desk shows these names beside the finding's title.
func TestFaultOfAPeerIsAboutThatPeer(t *testing.T) {
	for _, c := range []struct {
		code           ready.Code
		reported, want []string
	}{
		{ready.PeerForked, []string{"XB"}, []string{"XB"}},
		{ready.PeerForked, nil, nil}, // from a node of 0.12
		{ready.PeerLostLog, []string{"XB"}, []string{"XB"}},
		{"directory-differs", []string{"XB"}, []string{"XB"}},
		{"peer-directory-unused", []string{"XB"}, []string{"XB"}},
		{ready.ProxyFails, []string{"XB"}, []string{"XA-1", "XA-3"}},
	} {
		f := sound()
		fault := []ready.Finding{{Code: c.code, Text: "words", About: c.reported}}
		f.Nodes[0].Faults, f.Nodes[2].Faults = fault, fault
		if list := ready.Check(f).Findings; len(list) != 1 || !slices.Equal(list[0].About, c.want) {
			t.Errorf("%s: %#v, want one about %v", c.code, list, c.want)
		}
	}
}
