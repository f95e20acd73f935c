package ready_test

import (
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

// Promise: a preview warns exactly if the leader would have to keep the dropped voters. It counts
// the real voters where they are known, since the group may not have followed the last directory.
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

// Promise: ready names a voter that has left the directory, but only as advice.
func TestAdviceOnLeavingVoter(t *testing.T) {
	f := sound()
	f.Voters = append(f.Voters, "XA-9")
	r := ready.Check(f)
	if !r.Ready || !slices.ContainsFunc(r.Advice, func(text string) bool { return strings.Contains(text, "XA-9") }) {
		t.Errorf("%+v", r)
	}
}
