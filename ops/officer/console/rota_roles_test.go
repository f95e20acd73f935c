package console

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// addOfficer publishes a directory with one more officer.
func (b *bed) addOfficer(post string, roles ...hotline.Role) {
	b.editDirectory(func(d *hotline.Directory) {
		o := *d.OfficerByName("XA-L1")
		o.Name = "XA-" + post
		o.Roles = roles
		o.Key = b.XA.Key(keys.Ed25519, post).Public()
		d.Officers = append(d.Officers, o)
	})
}

// laterRungs returns the targets of each rung but the one that the first rota takes.
func laterRungs(l *hotline.Ladder) (list []string) {
	for _, rung := range slices.Concat(l.Owing, l.Receiving[1:]) {
		list = append(list, strings.Join(rota.Names(rung.Targets), "+"))
	}
	return list
}

// Promise: after any change of a rota that began with the default ladder, an officer who has joined
// is woken on the same rungs as by the ledger's default ladder.
func TestRotaWakesNewOfficersByRole(t *testing.T) {
	for name, change := range map[string]func(*bed) *shown{
		"cover":                 func(b *bed) *shown { return b.cover("XA-L1", "XA-N1", 0, 12) },
		"cover without a watch": func(b *bed) *shown { return b.cover("XA-O1", "XA-N1", 0, 12) },
		"turns":                 func(b *bed) *shown { return b.turns(168, "officer", "XA-L1") },
		"update": func(b *bed) *shown {
			b.Browser.Get(b.Browser.Get(rotaPath).Link(rotaPath + "/update")).Has(`id="preview"`)
			return b.Browser.Post(rotaPath+"/update", "zone", "UTC")
		},
	} {
		t.Run(name, func(t *testing.T) {
			b, unplanned := newRotaBed(t), newBed(t, "A1")
			for _, x := range []*bed{b, unplanned} {
				x.addOfficer("N1", hotline.Operator, hotline.Releaser, hotline.Liaison)
			}
			if !strings.Contains(b.Browser.Get(rotaPath).Text, `data-code="joined"`) {
				t.Error("the calendar does not name the new officer")
			}
			calendar := b.signRota(change(b).Has(`data-code="added"`))
			if got, want := laterRungs(b.ladder(0)), laterRungs(unplanned.ladder(0)); !slices.Equal(got, want) {
				t.Errorf("the rungs wake %v, want %v", got, want)
			}
			if strings.Contains(calendar.Text, `data-code="joined"`) {
				t.Error("the calendar still misses an officer")
			}
		})
	}
}

// Promise: a cover changes no rung of a ladder file, and says where the stand-in is not woken.
func TestRotaKeepsTheRungsOfAFile(t *testing.T) {
	b := newRotaBed(t)
	b.editLadder(func(l *hotline.Ladder) {
		for _, o := range b.Group.directory.Officers {
			rota.AddContact(l, o.Name, []string{"sms"})
		}
	})
	want := laterRungs(b.ladder(0))
	b.addOfficer("N1", hotline.Operator, hotline.Liaison)
	b.signRota(b.cover("XA-L1", "XA-N1", 0, 12, "channels-XA-N1", "sms").Has(`data-code="stand-in-not-woken"`))
	if got := laterRungs(b.ladder(0)); !slices.Equal(got, want) {
		t.Errorf("the rungs wake %v, want %v", got, want)
	}
}

// Promise: a change that undoes a cover says whom it puts back on call, and when.
func TestRotaSaysWhoIsBackOnCall(t *testing.T) {
	b := newRotaBed(t)
	caution := regexp.MustCompile(`data-code="back-on-call".*`)
	review := b.cover("XA-L2", "XA-L1", 36, 72)
	if caution.MatchString(review.Text) {
		t.Error("the first cover puts an officer back on call")
	}
	b.signRota(review)
	review = b.cover("XA-L1", "XA-L2", 36, 72)
	got := caution.FindString(review.Text)
	day := func(hour int) string { return time.UnixMilli(int64(afterHours(hour))).UTC().Format("Mon 2 Jan 15:04") }
	for _, want := range []string{"XA-L2", day(36), day(72)} {
		if !strings.Contains(got, want) {
			t.Errorf("the caution %q lacks %s", got, want)
		}
	}
	b.signRota(review)
	b.wantOnCall(0, "L2 L2", 36, 60)
}
