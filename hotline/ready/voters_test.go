package ready_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

func withNodes(d hotline.Directory, names string) *hotline.Directory {
	d.Nodes = nil
	for name := range strings.FieldsSeq(names) {
		d.Nodes = append(d.Nodes, hotline.Node{Name: name})
	}
	return &d
}

// Promise: a preview warns exactly if the leader would have to keep the dropped voters, or if an
// added node has no vote yet. It counts the real voters where they are known, since the group may
// not have followed the last directory.
func TestPreviewWarnsOfDroppedVoters(t *testing.T) {
	for _, test := range []struct {
		listed, voters, next string
		warns                bool
	}{
		{"A B C", "A B C", "A B", false},
		{"A B", "A B", "A", false},
		{"A B C D", "A B C D", "A B", false},
		{"A B C", "A B C", "A", true},
		{"A B C", "", "A", true},
		{"A B", "A B C", "A", true},
		{"A B C", "A", "B C", true},
		{"A B C", "A", "A", false},
		{"A B C", "A B C", "B C D", false},
		{"A B C D", "A B C", "B C D", true},
		{"A B", "A B", "B", false},
		{"A", "A", "B", true},
	} {
		f := sound()
		f.Directory = withNodes(*f.Directory, test.listed)
		f.Voters = strings.Fields(test.voters)
		next := withNodes(*f.Directory, test.next)
		if p := f.Preview(next); (p.Warning != "") != test.warns || !strings.Contains(p.String(), p.Warning) {
			t.Errorf("%+v: the warning is %q", test, p.Warning)
		}
		next.Generation++
		if p := f.Preview(next); p.Warning != "" {
			t.Errorf("%+v: a recovery gets the warning %q", test, p.Warning)
		}
	}
}

// Promise: the preview of a removal warns if the sensors or the gateway would leave with the node.
func TestPreviewWarnsOfLostSensors(t *testing.T) {
	for next, warns := range map[string]bool{"XA-2 XA-3": true, "XA-1 XA-3": true, "XA-1 XA-2": false} {
		f := sound()
		f.Nodes[0].Sensors, f.Nodes[1].Gateway = true, true
		if p := f.Preview(withNodes(*f.Directory, next)); (p.Warning != "") != warns {
			t.Errorf("for %s the warning is %q", next, p.Warning)
		}
	}
}

// Promise: only the preview of a directory that keeps no voter says that the service stops.
func TestPreviewWarnsThatTheServiceStops(t *testing.T) {
	for next, stops := range map[string]bool{"XA-4": true, "XA-4 XA-5": true, "XA-1": false, "XA-1 XA-4": false} {
		f := sound()
		if p := f.Preview(withNodes(*f.Directory, next)); strings.Contains(p.Warning, "reach no node") != stops {
			t.Errorf("for %s the warning is %q", next, p.Warning)
		}
	}
}

// Promise: the preview of a removal warns if the voters that stay and answer are no majority.
func TestPreviewWarnsOfARemovalBesideASilentNode(t *testing.T) {
	for silent, warns := range []bool{true, true, false} {
		f := sound()
		f.Nodes[silent].Silent = now
		if p := f.Preview(withNodes(*f.Directory, "XA-1 XA-2")); strings.Contains(p.Warning, "keep XA-3 running") != warns {
			t.Errorf("if node %d is silent, the warning is %q", silent+1, p.Warning)
		}
	}
}

// Promise: ready names a voter that has left the directory, but only as advice.
func TestAdviceOnLeavingVoter(t *testing.T) {
	f := sound()
	f.Voters = append(f.Voters, "XA-9")
	r := ready.Check(f)
	if !r.Ready || !slices.ContainsFunc(r.Advice, func(text string) bool { return strings.Contains(text, "XA-9") }) {
		t.Errorf("%+v", r)
	}
}

// Promise: without a majority, ready proposes only what can work then, and recovery only with its
// condition.
func TestFixesWithoutMajority(t *testing.T) {
	const lostDisk = "only if that disk is lost for good"
	for name, test := range map[string]struct {
		listed, voters, silent, empty string
		start, condition              string
	}{
		"one of two is silent":        {"XA-1 XA-2", "XA-1 XA-2", "XA-1", "", "XA-1", lostDisk},
		"one of two has no log":       {"XA-1 XA-2", "XA-1 XA-2", "", "XA-1", "XA-1", lostDisk},
		"one leaves, another is dead": {"XA-1 XA-2", "XA-1 XA-2 XA-3", "XA-1 XA-3", "", "XA-1, XA-3", lostDisk},
		"one of two leaves":           {"XA-2", "XA-1 XA-2", "XA-1", "", "XA-1", lostDisk},
		"an election is under way":    {"XA-1 XA-2 XA-3", "XA-1 XA-2 XA-3", "XA-1", "", "", ""},
	} {
		f := sound()
		f.Leader, f.Voters, f.Directory = "", strings.Fields(test.voters), withNodes(*f.Directory, test.listed)
		f.Nodes = f.Nodes[:len(f.Voters)]
		for i := range f.Nodes {
			n := &f.Nodes[i]
			if n.Unjoined = n.Name == test.empty; strings.Contains(test.silent, n.Name) {
				n.Silent = now
			}
		}
		r := ready.Check(f)
		fix, hasMajority := r.Findings[0].Fix, test.condition == ""
		starts := ""
		if m := regexp.MustCompile(`reconnect (X[^;]*), or start`).FindStringSubmatch(fix); m != nil {
			starts = m[1]
		}
		if r.Findings[0].Code != ready.NoLeader || starts != test.start || !strings.Contains(fix, test.condition) ||
			strings.Contains(fix, "RECOVERY") == hasMajority ||
			strings.Contains(r.String(), "run hotline node replace") != hasMajority {
			t.Errorf("%s:\n%s", name, r)
		}
	}
}

// Promise: a node that has lost its majority before it applied a removal still says to start the
// removed node.
func TestFixWithoutMajorityDoesNotTrustTheDirectory(t *testing.T) {
	f := sound()
	f.Leader, f.Nodes[0].Silent, f.Nodes[2].Silent = "", now, now
	if fix := ready.Check(f).Findings[0].Fix; !strings.Contains(fix, "hotlined run") {
		t.Errorf("the fix does not say how a removed node starts: %s", fix)
	}
}

// grown returns a group that began with XA-1. Every desk but the liaison's has connected since.
func grown() *ready.Facts {
	f := withSecondLiaison(sound())
	moved(0, "XA-A1", "XA-O1", "XA-R1", "XA-L2")(f)
	first := f.OurDirectories[0]
	first.Nodes, first.Officers = first.Nodes[:1], f.Directory.Officers
	f.Leader = "XA-2"
	return f
}

// Promise: ready names an officer whose desk knows no node that answers, although a colleague could
// act. That is advice, and no finding.
func TestAdviceOnDeskThatKnowsNoNode(t *testing.T) {
	replaced := func(f *ready.Facts) {
		f.Nodes, f.Voters, f.Directory.Nodes = f.Nodes[1:], f.Voters[1:], f.Directory.Nodes[1:]
	}
	for name, test := range map[string]struct {
		change   func(*ready.Facts)
		named    string
		findings int
	}{
		"the first node runs":        {func(*ready.Facts) {}, "", 0},
		"the first node is silent":   {func(f *ready.Facts) { f.Nodes[0] = ready.Node{Name: "XA-1", Silent: now} }, "XA-L1", 1},
		"the first node is replaced": {replaced, "XA-L1", 0},
		"the officer came later":     {func(f *ready.Facts) { replaced(f); f.OurDirectories[0].Officers = nil }, "", 0},
	} {
		f := grown()
		test.change(f)
		r := ready.Check(f)
		named := officerName.FindAllString(strings.Join(r.Advice, " "), -1)
		if strings.Join(named, " ") != test.named || len(r.Findings) != test.findings {
			t.Errorf("%s: want advice about %q:\n%s", name, test.named, r)
		}
	}
}

// Promise: the preview of a removal names the officers whose desks know only the node that leaves.
func TestPreviewWarnsOfDesksLeftBehind(t *testing.T) {
	for leaving, want := range []string{"XA-L1", ""} {
		f := grown()
		next := *f.Directory
		next.Nodes = slices.Delete(slices.Clone(next.Nodes), leaving, leaving+1)
		if warning := f.Preview(&next).Warning; strings.Join(officerName.FindAllString(warning, -1), " ") != want {
			t.Errorf("without node %d the warning is %q, want one about %q", leaving+1, warning, want)
		}
	}
}

// Promise: a group of two is told that it survives no failure. That is advice, and no finding.
func TestAdviceOnGroupOfTwo(t *testing.T) {
	for size := 1; size <= 3; size++ {
		f := sound()
		f.Nodes, f.Voters, f.Directory.Nodes = f.Nodes[:size], f.Voters[:size], f.Directory.Nodes[:size]
		r := ready.Check(f)
		advised := strings.Contains(strings.Join(r.Advice, " "), "hotline node add")
		if !r.Ready || advised != (size == 2) {
			t.Errorf("with %d nodes:\n%s", size, r)
		}
	}
}
