package ladder_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ladder"
)

// Promise: a file with a later from changes only the watches of its own days. A stand-in whom it
// does not list keeps watch and channels. It is refused if a rota has no watches until then.
func TestLaterFromKeepsOtherWatches(t *testing.T) {
	inForce, err := ladder.Compile(withCovers([]string{"L2 L3 2027-02-08 2027-02-09"}), ladder.Setting{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	file := strings.NewReplacer("days = 14", "days = 2\nfrom = 2027-02-15T06:00:00Z", "L1", "L2", "L2", "L1", "L3", "R1",
		"sms", "app").Replace(string(withCovers(nil)))
	in := ladder.Setting{Now: now + 90_000, InForce: inForce}
	l, err := ladder.Compile([]byte(file), in)
	if err != nil {
		t.Fatal(err)
	}
	for minute := in.Now; minute < inForce.Until; minute += 60_000 {
		want := inForce.OnCall([]string{"desk"}, minute)
		if at("2027-02-15 06:00") <= minute && minute < at("2027-02-17 06:00") {
			want[0] = map[string]string{"XA-L1": "XA-L2", "XA-L2": "XA-L1"}[want[0]]
		}
		if got := l.OnCall([]string{"desk"}, minute); !slices.Equal(got, want) {
			t.Fatalf("at %d: %v, want %v", minute, got, want)
		}
	}
	if got := slices.Concat(l.Channels("XA-L1"), l.Channels("XA-L3")); !slices.Equal(got, []string{"app", "sms"}) {
		t.Errorf("channels: %v", got)
	}
	for old, other := range map[string]string{"02-15T": "02-23T", "'desk'": "'night'"} {
		text := []byte(strings.ReplaceAll(file, old, other))
		if _, err := ladder.Compile(text, in); err == nil {
			t.Errorf("with %s the file leaves a gap, and is accepted", other)
		}
		if _, err := ladder.Compile(text, ladder.Setting{Now: now, CheckOnly: true}); err != nil {
			t.Errorf("with %s the file cannot be checked without a node: %v", other, err)
		}
	}
}

// Promise: a file with a later from keeps no watch whose officer has left, or cannot acknowledge.
func TestLaterFromChecksKeptWatches(t *testing.T) {
	inForce, err := ladder.Compile(withCovers([]string{"L2 L3 2027-02-08 2027-02-09"}), ladder.Setting{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	file := strings.NewReplacer("days = 14", "days = 2\nfrom = 2027-02-15T06:00:00Z", "L3", "R1").Replace(string(withCovers(nil)))
	roles := []hotline.Role{hotline.Liaison, hotline.Operator}
	for name, standIn := range map[string]hotline.Officer{"fit": {Roles: roles}, "revoked": {Roles: roles, Revoked: 1},
		"no liaison": {Roles: roles[1:]}} {
		standIn.Name = "XA-L3"
		standIn.Until = hotline.LastTime
		d := &hotline.Directory{Party: "XA", Officers: []hotline.Officer{standIn}}
		for _, post := range []string{"A1", "L1", "L2", "L4", "O1", "R1"} {
			d.Officers = append(d.Officers, hotline.Officer{Name: "XA-" + post, Roles: roles, Until: hotline.LastTime})
		}
		_, err := ladder.Compile([]byte(file), ladder.Setting{Now: now, InForce: inForce, Directory: d})
		if (err == nil) != (name == "fit") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
