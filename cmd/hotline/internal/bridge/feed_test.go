package bridge

import (
	"context"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// mispServer keeps one event by the rules of MISP's import of feeds: it fetches only a newer
// timestamp, changes only the attributes and fields that it is sent, removes only a tag that comes
// as deleted, and keeps an event that leaves the manifest. Its first fetch attaches every tag,
// deleted or not. It does not pass on a local tag, and shows a tag's relationship before its name.
type mispServer struct {
	timestamp  int64
	published  bool
	tags       map[string]mispTag
	attributes map[string]mispAttribute
}

type mispTag struct {
	Name           string
	Deleted, Local bool
	Relationship   *string `json:"relationship_type"`
}

type mispAttribute struct {
	UUID, Value, Comment string
	ToIDS                bool `json:"to_ids"`
	Deleted              *bool
}

func (m *mispServer) fetch(t *testing.T, dir string) {
	t.Helper()
	var manifest map[string]struct {
		Timestamp int64 `json:",string"`
	}
	if err := readJSON(filepath.Join(dir, "manifest.json"), &manifest); err != nil {
		t.Fatal(err)
	}
	for uuid, listed := range manifest {
		var file struct {
			Event struct {
				Published bool
				Attribute []mispAttribute
				Object    []struct{ Attribute []mispAttribute }
				Tag       []mispTag
			}
		}
		data, _ := os.ReadFile(filepath.Join(dir, uuid+".json"))
		if err := json.Unmarshal(data, &file); err != nil {
			t.Fatal(err)
		}
		if listed.Timestamp <= m.timestamp {
			continue
		}
		e, first := file.Event, m.timestamp == 0
		m.timestamp, m.published = listed.Timestamp, e.Published
		for _, tag := range e.Tag {
			switch old, has := m.tags[tag.Name]; {
			case tag.Deleted && !first:
				delete(m.tags, tag.Name)
			case !has:
				m.tags[tag.Name] = tag
			case tag.Relationship != nil && !first: // The first fetch skips a repeated name.
				old.Relationship = tag.Relationship
				m.tags[tag.Name] = old
			}
		}
		for _, o := range e.Object {
			e.Attribute = append(e.Attribute, o.Attribute...)
		}
		for _, a := range e.Attribute {
			if a.Deleted == nil {
				a.Deleted = m.attributes[a.UUID].Deleted
			}
			m.attributes[a.UUID] = a
		}
	}
}

// String gives the event's label and state, the values that detect, and whether it is published.
func (m *mispServer) String() string {
	var list []string
	for name, tag := range m.tags {
		if strings.HasPrefix(name, "tlp:") || strings.Contains(name, "state") {
			name = strings.Trim(strings.TrimPrefix(name, "hotline:state="), `"`)
			if tag.Relationship != nil && *tag.Relationship != "" {
				name = *tag.Relationship + ":" + name
			}
			if tag.Local {
				name = "(" + name + ")"
			}
			list = append(list, name)
		}
	}
	for _, a := range m.attributes {
		if a.ToIDS && (a.Deleted == nil || !*a.Deleted) {
			list = append(list, a.Value)
		}
	}
	if m.published {
		list = append(list, "published")
	}
	slices.Sort(list)
	return strings.Join(list, " ")
}

// followedFeed is a target of kind misp, and a MISP that fetches from it.
type followedFeed struct {
	*testing.T
	*feed
	misp *mispServer
	log  []*outgoingStatement
}

const (
	greenSource = "198.51.100.77"
	amberSource = "198.51.100.88"
)

// followFeed plays a story on virtual time, beginning with an AMBER target.
func followFeed(t *testing.T, story func(*followedFeed)) {
	synctest.Test(t, func(t *testing.T) {
		f, _ := feedOf(t, hotline.TLPAmber)
		story(&followedFeed{T: t, feed: f, misp: &mispServer{tags: map[string]mispTag{}, attributes: map[string]mispAttribute{}}})
	})
}

func (x *followedFeed) must(err error) {
	x.Helper()
	if err != nil {
		x.Fatal(err)
	}
}

// send logs a statement, and hands it to the feed as a target does.
func (x *followedFeed) send(it *outgoingStatement) {
	x.Helper()
	x.log = append(x.log, it)
	it.event.Type, it.event.To = desk.EventReceived, []hotline.Party{"XB"}
	if x.ceiling.allows(it.event.TLP) {
		x.must(deliverAndFlush(x.T, x.feed, it))
		return
	}
	target := targetOver(x.T, x.feed, x.log...)
	target.TLP = x.ceiling
	x.must(target.handleEvent(x.Context(), it.event, nil))
	x.must(flush(x.feed))
}

func (x *followedFeed) alert(n byte, label hotline.TLP, state, source string) {
	x.Helper()
	it := statementItem(n, hotline.KindAlert, "XA", label, 0, "observed 2026-01-31T03:31:07.000Z "+source+" -> *")
	it.statement.Body.(*hotline.Alert).Facts.State = uint8(1 + slices.Index(hotline.FactCodes["state"], state))
	x.send(it)
}

func (x *followedFeed) retract(n byte, label hotline.TLP) {
	x.Helper()
	x.send(statementItem(100+n, hotline.KindRetract, "XA", label, n, ""))
}

// restart starts the bridge again. With replay, its state has been removed before.
func (x *followedFeed) restart(ceiling hotline.TLP, replay bool, afterEach ...func()) {
	x.Helper()
	x.feed = &feed{dir: x.dir, cases: x.cases, ceiling: tlpCeiling{ceiling}, publish: x.publish, list: x.list}
	var again []*outgoingStatement
	if replay {
		x.must(os.RemoveAll(x.cases))
		again, x.log = x.log, nil
	}
	x.must(x.initStorage())
	for _, it := range again {
		x.send(it)
		for _, f := range afterEach {
			f()
		}
	}
	x.must(x.caughtUp())
}

func (x *followedFeed) expect(want string) {
	x.Helper()
	if x.misp.fetch(x.T, x.dir); x.misp.String() != want {
		x.Errorf("MISP has %q, want %q", x.misp, want)
	}
}

// analystEdits changes the event in MISP, a day later.
func (x *followedFeed) analystEdits() {
	time.Sleep(max(0, time.Until(time.Unix(x.misp.timestamp, 0))) + 24*time.Hour)
	x.misp.timestamp = time.Now().Unix()
}

func (x *followedFeed) files() (all string) {
	names, _ := filepath.Glob(filepath.Join(x.dir, "*"))
	for _, name := range names {
		data, _ := os.ReadFile(name)
		all += string(data)
	}
	return all
}

func (x *followedFeed) hasHash(value string) bool {
	return strings.Contains(x.files(), fmt.Sprintf("%x,", md5.Sum([]byte(value))))
}

// Promise: a MISP that follows the feed ends with the tags in force, sees each change of the
// target's settings, and can look up an observed source.
func TestMISPFollowsTheFeed(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
		x.expect(greenSource + " ongoing tlp:green")
		x.alert(3, hotline.TLPAmber, "ended", greenSource)
		x.expect(greenSource + " ended tlp:amber")
		before := x.files()
		time.Sleep(time.Hour)
		if x.restart(hotline.TLPAmber, false); x.files() != before {
			x.Error("a restart without a change has changed the feed")
		}
		x.publish = true
		x.restart(hotline.TLPAmber, false)
		x.expect(greenSource + " ended published tlp:amber")
		if !x.hasHash(greenSource) {
			x.Error("hashes.csv lacks the source")
		}
	})
}

// Promise: a MISP that first fetches a case after a correction has the former tags only as local
// ones that say so, and loses them with the next change.
func TestFirstFetchAfterACorrection(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
		x.alert(3, hotline.TLPAmber, "ended", greenSource)
		x.expect("(former:ongoing) (former:tlp:green) " + greenSource + " ended tlp:amber")
		x.alert(4, hotline.TLPAmber, "ongoing", greenSource)
		x.alert(5, hotline.TLPAmber, "ongoing", amberSource) // MISP skips a version
		x.expect(greenSource + " " + amberSource + " ongoing tlp:amber")
	})
}

// Promise: a MISP that first fetches a case after a tag has returned gets an ordinary tag, and
// keeps it through later updates until it is withdrawn again.
func TestFirstFetchAfterATagHasReturned(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPAmber, "ongoing", greenSource)
		x.alert(3, hotline.TLPAmber, "ended", greenSource)
		x.alert(4, hotline.TLPAmber, "ongoing", greenSource)
		x.expect("(former:ended) " + greenSource + " ongoing tlp:amber")
		x.alert(5, hotline.TLPAmber, "ongoing", amberSource)
		x.expect(greenSource + " " + amberSource + " ongoing tlp:amber")
		x.alert(6, hotline.TLPAmber, "ended", greenSource)
		x.expect(greenSource + " " + amberSource + " ended tlp:amber")
	})
}

// Promise: a lowered ceiling takes back from MISP what is above it, and never lowers the label.
func TestLoweredCeilingWithdraws(t *testing.T) {
	for _, replay := range []bool{false, true} {
		followFeed(t, func(x *followedFeed) {
			x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
			x.expect(greenSource + " ongoing tlp:green")
			x.alert(3, hotline.TLPAmber, "ended", amberSource)
			x.expect(greenSource + " " + amberSource + " ended tlp:amber")
			x.restart(hotline.TLPGreen, replay)
			x.expect(greenSource + " ongoing tlp:amber")
			if strings.Contains(x.files()+fmt.Sprint(x.misp.attributes), amberSource) || x.hasHash(amberSource) {
				x.Errorf("replay %t: the AMBER source is still in the feed or in MISP", replay)
			}
			x.restart(hotline.TLPClear, replay)
			x.expect("tlp:amber")
			before := x.files()
			if x.restart(hotline.TLPClear, false); x.files() != before {
				x.Errorf("replay %t: a restart has changed a withdrawn event", replay)
			}
			x.retract(3, hotline.TLPAmber)
			x.restart(hotline.TLPAmber, false)
			x.expect("tlp:amber") // the feed may have missed retractions meanwhile
			x.restart(hotline.TLPAmber, true)
			x.expect(greenSource + " ongoing tlp:amber")
		})
	}
}

// Promise: the retraction of a withdrawn alert clears the values that its follow-ups repeat.
func TestRetractionOfAWithdrawnAlert(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPAmber, "ongoing", amberSource)
		x.send(statementItem(3, hotline.KindSupplement, "XA", hotline.TLPGreen, 2, "one.example.com"))
		x.restart(hotline.TLPGreen, false)
		x.retract(2, hotline.TLPAmber)
		if x.misp.fetch(x.T, x.dir); strings.Contains(x.misp.String(), "one.example.com") {
			x.Errorf("MISP has %q", x.misp)
		}
	})
}

// Promise: the retraction of the party that first named an address unblocks the copy in another's
// request, until that party says that the traffic continues.
func TestRetractionReachesACopy(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		blocks := func(want bool) {
			t.Helper()
			if x.misp.fetch(x.T, x.dir); strings.Contains(x.misp.String(), amberSource) != want {
				x.Errorf("after %d statements, MISP has %q", len(x.log), x.misp)
			}
		}
		x.send(statementItem(2, hotline.KindAlert, "XA", hotline.TLPAmber, 0, amberSource))
		request := statementItem(3, hotline.KindInquiry, "XB", hotline.TLPAmber, 2, "")
		request.statement.Body = &hotline.Inquiry{Indicators: []string{amberSource}}
		x.send(request)
		blocks(true)
		x.retract(2, hotline.TLPAmber)
		blocks(false)
		word := statementItem(120, hotline.KindInformation, "XB", hotline.TLPAmber, 3, "")
		word.statement.Header.Confirms = hotline.TrafficContinues
		x.send(word)
		blocks(true)
	})
}

// Promise: an analyst's earlier edit hides neither a statement nor a change of the settings.
func TestChangeIsNewerThanAnAnalystsEdit(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
		x.expect(greenSource + " ongoing tlp:green")
		x.analystEdits()
		x.retract(2, hotline.TLPGreen)
		x.expect("ongoing tlp:green")
		x.analystEdits()
		x.publish = true
		x.restart(hotline.TLPAmber, false)
		x.expect("ongoing published tlp:green")
	})
}

// Promise: delivering everything again makes MISP fetch the present state, and no earlier one. It
// leaves the cases that the log has lost.
func TestDeliveringAgainReachesMISP(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
		x.expect(greenSource + " ongoing tlp:green")
		x.alert(3, hotline.TLPAmber, "ended", amberSource)
		x.retract(2, hotline.TLPGreen)
		x.analystEdits() // before MISP has fetched these two
		x.restart(hotline.TLPAmber, true, func() { x.expect(greenSource + " ongoing tlp:green") })
		x.expect(amberSource + " ended tlp:amber")
		before := x.files()
		x.log = nil
		if x.restart(hotline.TLPAmber, true); x.files() != before {
			x.Errorf("a case that the log has lost was changed:\n%s", x.files())
		}
	})
}

// Promise: an upgrade withdraws an event that an older version has dropped from the feed.
func TestEventThatAnOlderVersionDropped(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPAmber, "ongoing", amberSource)
		x.expect(amberSource + " ongoing tlp:amber")
		var r caseRecord
		path := filepath.Join(x.cases, caseFileName(x.log[0].event.Case))
		x.must(readJSON(path, &r))
		r.Event = ""
		x.must(writeJSON(path, r))
		x.must(os.RemoveAll(x.dir))
		x.restart(hotline.TLPGreen, false)
		x.expect("tlp:amber")
	})
}

// Promise: the tag of a confirmed end does not betray a confirmation that the feed may no longer
// show.
func TestEndTagFollowsTheCeiling(t *testing.T) {
	f, event := feedOf(t, hotline.TLPRed)
	word := statementItem(3, hotline.KindInformation, "XB", hotline.TLPRed, 0, "")
	word.statement.Header.Confirms = hotline.TrafficEnded
	f.confirmationsOfEnd = func(context.Context, hotline.CaseID) ([]string, error) {
		return []string{word.event.ID.String()}, nil
	}
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPAmber, 0, "one.example.com")
	for _, it := range []*outgoingStatement{alert, word} {
		if err := deliverAndFlush(t, f, it); err != nil {
			t.Fatal(err)
		}
	}
	for _, ceiling := range []hotline.TLP{hotline.TLPRed, hotline.TLPAmber} {
		f.ceiling.TLP = ceiling
		if err := f.initStorage(); err != nil {
			t.Fatal(err)
		}
		manifest, _ := os.ReadFile(filepath.Join(f.dir, manifestFile))
		if tagged := strings.Contains(string(manifest), "confirmed-by-victim"); tagged != (ceiling == hotline.TLPRed) {
			t.Errorf("up to %s: tagged %t\n%s", ceiling, tagged, event())
		}
	}
}
