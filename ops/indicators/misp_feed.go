package indicators

import (
	"cmp"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// FeedEvent is one event of a MISP feed directory.
type FeedEvent struct {
	UUID     string
	File     []byte          // File is the content of the event's file, UUID.json.
	Manifest json.RawMessage // Manifest is the event's entry in the feed's manifest.json.
	// Hashes holds the event's lines of the feed's hashes.csv. Without them MISP does not look for
	// the values within objects.
	Hashes []byte
}

// FeedOptions is what a feed adds to the reports of a case.
type FeedOptions struct {
	// Published marks the event as published. MISP exports only such events to sensors.
	Published bool
	// Earlier holds files of the event that MISP may have fetched. The new version withdraws what
	// only they have, and keeps their label if that is stricter. The newest stands for all before.
	Earlier [][]byte
	// EndConfirmed adds a tag which says that the victims have confirmed the end of the attack. It
	// changes nothing that the authors of the reports have said.
	EndConfirmed bool
}

// CaseUUID returns the UUID of a case's event in a MISP feed. id is the case's full name.
func CaseUUID(id string) string { return (&Report{ID: id}).objectUUID("event") }

// MergeCase returns one MISP event with all reports of a case, which are in log order and must not
// be empty. The event has the strictest of their labels. A value that several reports name appears
// once, and is flagged for detection until all of them are retracted. One that is no longer listed
// has a tag that says so. MISP fetches an event again only if modified is at least a second later
// than before.
//
// The event has the highest precedence of the reports in force. Each other coded fact comes from
// the newest of them that gives it, preferring those of the party that reported first.
func MergeCase(id string, reports []Report, modified time.Time) (*FeedEvent, error) {
	return FeedOptions{}.MergeCase(id, reports, modified)
}

// MergeCase is like the function of that name, with these options. If there is an earlier version,
// reports may be empty.
func (o FeedOptions) MergeCase(id string, reports []Report, modified time.Time) (*FeedEvent, error) {
	earlier, err := decodeEarlierVersions(o.Earlier)
	if err := cmp.Or(err, checkLists(reports...)); err != nil {
		return nil, err
	}
	var e mispEvent
	if at := strconv.FormatInt(modified.Unix(), 10); len(reports) > 0 {
		e = mergeReports(id, reports, at)
	} else {
		e = withdrawnEvent(id, &earlier[0], at)
	}
	if o.EndConfirmed {
		e.Tags = append(e.Tags, mispTag{Name: `hotline:end="confirmed-by-victim"`})
	}
	for i := range earlier {
		e.supersede(&earlier[i])
	}
	e.Tags = reattachReturnedTags(e.Tags)
	e.Published = o.Published
	return e.feedFiles()
}

// mergeReports returns the event of a case with the timestamp at. Its first tag is its label.
func mergeReports(id string, reports []Report, at string) mispEvent {
	reports = withDropped(reports)
	label := reports[0].TLP
	var attributes []mispAttribute
	var objects []mispObject
	// current is the newest report that has facts, preferring reports that are not retracted.
	var current *Report
	// Retracted reports come first: where a valid report has the same indicator, its attribute then
	// replaces the retracted one.
	for _, retracted := range []bool{true, false} {
		for _, r := range reports {
			if r.Retracted.IsZero() == retracted {
				continue
			}
			// All reports take the case's ID, so that equal values in them get equal UUIDs.
			r.ID, label = id, hotline.StrictestTLP(label, r.TLP)
			e := r.mispEvent(at, r.title())
			attributes, objects = append(attributes, e.Attributes...), append(objects, e.Objects...)
			if current == nil || r.valueOfLabel("nature") != "" {
				current = &r
			}
		}
	}
	first, titled := &reports[0], *titleReport(reports)
	if titled.Retracted.IsZero() && !current.Retracted.IsZero() {
		// A request has no facts, but its case must not get the tags of a retracted report.
		current = &titled
		current.ID = id
	}
	current.Labels = mergeLabels(reports, current.Retracted.IsZero())
	e := current.mispEvent(at, "")
	e.Info = mispText(titled.title())
	e.Date, e.Author = first.Time.UTC().Format(time.DateOnly), mispTeamForParty(first.Party)
	e.Tags = append([]mispTag{{Name: mispTLPTag(label)}, mispCaseTag(id)}, e.Tags[1:]...)
	e.Attributes = lastPerKey(attributes, func(a mispAttribute) string { return a.UUID })
	e.Objects = lastPerKey(objects, func(o mispObject) string { return o.UUID })
	return e
}

// titleReport returns the report that gives a case its title: the first, or one that stands in its
// place. So the title says "retracted" only if none does. In a case with alerts, only an alert can.
func titleReport(reports []Report) *Report {
	first := &reports[0]
	if first.Retracted.IsZero() {
		return first
	}
	hasAlerts := slices.ContainsFunc(reports, func(r Report) bool { return casefile.IsAlert(r.Kind) })
	replacesFirst := func(r *Report) bool {
		switch {
		case hasAlerts:
			return casefile.IsAlert(r.Kind)
		case r.Party != first.Party:
			return false
		case r.Kind == hotline.KindInformation:
			// Other news is no correction: that is signed at the same time as its retractions.
			return first.Kind == r.Kind && slices.ContainsFunc(reports, func(old Report) bool {
				return old.Party == r.Party && old.Retracted.Equal(r.Time)
			})
		}
		return slices.Contains(casefile.SaidAnew, r.Kind)
	}
	for i := range reports {
		if r := &reports[i]; r.Retracted.IsZero() && replacesFirst(r) {
			return r
		}
	}
	return first
}

// feedFiles returns what a feed has of the event.
func (e *mispEvent) feedFiles() (*FeedEvent, error) {
	// MISP filters a feed by the tags in its manifest, so that has only those in force.
	inForce := slices.DeleteFunc(slices.Clone(e.Tags), func(t mispTag) bool { return t.Deleted })
	manifest, err := json.Marshal(map[string]any{"info": e.Info, "date": e.Date, "timestamp": e.Timestamp,
		"analysis": e.Analysis, "threat_level_id": e.ThreatLevel, "Orgc": e.Author, "Tag": inForce})
	if err != nil {
		return nil, err
	}
	out := &FeedEvent{UUID: e.UUID, Manifest: manifest}
	addHashes := func(attributes []mispAttribute) {
		for _, a := range attributes {
			values := []string{a.Value}
			if a.Deleted != nil && *a.Deleted {
				continue
			} else if strings.Contains(a.Type, "|") {
				values = strings.SplitN(a.Value, "|", 2)
			}
			for _, value := range values {
				out.Hashes = fmt.Appendf(out.Hashes, "%x,%s\n", md5.Sum([]byte(value)), e.UUID) //nolint:gosec // MISP's index
			}
		}
	}
	addHashes(e.Attributes)
	for _, object := range e.Objects {
		addHashes(object.Attributes)
	}
	out.File, err = marshalIndented(mispDocument{*e})
	return out, err
}

// precedenceWords are the words of the label "precedence", the lowest first.
var precedenceWords = []string{"routine", "priority", "immediate", "flash"}

// mergeLabels combines the labels of a case's reports. It uses the reports that are not retracted
// if useUnretracted is set, and the retracted ones otherwise.
func mergeLabels(reports []Report, useUnretracted bool) (labels []string) {
	var names []string
	byName, highest := map[string][]string{}, -1
	for _, ofFirstParty := range []bool{false, true} {
		for i := range reports {
			r := &reports[i]
			if r.Retracted.IsZero() != useUnretracted || (r.Party == reports[0].Party) != ofFirstParty {
				continue
			}
			highest = max(highest, slices.Index(precedenceWords, r.valueOfLabel("precedence")))
			given := map[string][]string{}
			for _, l := range r.Labels {
				name, _, _ := strings.Cut(l, ":")
				if given[name] = append(given[name], l); !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
			maps.Copy(byName, given)
		}
	}
	if highest >= 0 {
		byName["precedence"] = []string{"precedence:" + precedenceWords[highest]}
	}
	for _, name := range names {
		labels = append(labels, byName[name]...)
	}
	return labels
}

// lastPerKey removes duplicates from list, keeping the last element with each key. The result is
// sorted by key and never nil.
func lastPerKey[T any](list []T, key func(T) string) []T {
	slices.Reverse(list)
	slices.SortStableFunc(list, func(a, b T) int { return strings.Compare(key(a), key(b)) })
	return append([]T{}, slices.CompactFunc(list, func(a, b T) bool { return key(a) == key(b) })...)
}
