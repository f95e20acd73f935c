package indicators

import (
	"encoding/json"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// MISP changes only the attributes that a new version of an event has, and removes only the tags
// that it marks as deleted. So each version withdraws by name whatever an earlier one had and it
// lacks. A follower may skip versions, so the withdrawals stay in all later ones.

// withdrawnEvent returns an event that has nothing but its case, in the place of an earlier
// version.
func withdrawnEvent(id string, earlier *mispEvent, unixSeconds string) mispEvent {
	return mispEvent{UUID: CaseUUID(id), Info: "WITHDRAWN from this feed", Date: earlier.Date, Timestamp: unixSeconds,
		ThreatLevel: mispUndefined, Analysis: mispOngoing, Distribution: mispOwnTeam, Author: earlier.Author,
		Attributes: []mispAttribute{}, Tags: []mispTag{{Name: mispTLPTag(hotline.TLPClear)}, mispCaseTag(id)}}
}

func mispCaseTag(id string) mispTag { return mispTag{Name: `hotline:case="` + id + `"`} }

func decodeEarlierVersions(files [][]byte) ([]mispEvent, error) {
	events := make([]mispEvent, len(files))
	for i, file := range files {
		var d mispDocument
		if err := json.Unmarshal(file, &d); err != nil {
			return nil, fmt.Errorf("an earlier version of the event is damaged: %w", err)
		}
		events[i] = d.Event
	}
	return events, nil
}

// supersede adds to e the withdrawal of all that only the earlier version has. The first tag of e
// must be its label. That never becomes looser, because MISP keeps deleted values in its history.
func (e *mispEvent) supersede(earlier *mispEvent) {
	for label := hotline.TLPRed; mispTLPTag(label) != e.Tags[0].Name && label < hotline.TLPClear; label++ {
		if name := mispTLPTag(label); hasTag(earlier.Tags, name) {
			e.Tags = slices.DeleteFunc(e.Tags, func(t mispTag) bool { return t.Name == name })
			e.Tags[0].Name = name
			break
		}
	}
	e.Tags = supersedeTags(e.Tags, earlier.Tags)
	e.Attributes = supersedeAttributes(e.Attributes, earlier.Attributes, e.Timestamp)
	place := make(map[string]int, len(e.Objects))
	for i := range e.Objects {
		place[e.Objects[i].UUID] = i
	}
	for _, old := range earlier.Objects {
		i, kept := place[old.UUID]
		if !kept {
			gone := old
			gone.Timestamp, gone.FirstSeen, gone.LastSeen, gone.Attributes, gone.Deleted = e.Timestamp, "", "", nil, new(true)
			i, e.Objects = len(e.Objects), append(e.Objects, gone)
		}
		o := &e.Objects[i]
		o.Attributes = supersedeAttributes(o.Attributes, old.Attributes, e.Timestamp)
		if o.Deleted == nil && old.Deleted != nil {
			o.Deleted = new(false)
		}
	}
}

func supersedeAttributes(list, earlier []mispAttribute, unixSeconds string) []mispAttribute {
	place := make(map[string]int, len(list))
	for i := range list {
		place[list[i].UUID] = i
	}
	for _, old := range earlier {
		i, kept := place[old.UUID]
		if !kept {
			// The value is overwritten, because the feed may no longer show it.
			i, list = len(list), append(list, mispAttribute{UUID: old.UUID, Type: "text", Relation: old.Relation,
				Category: "Other", Distribution: mispInherit, Timestamp: unixSeconds, Value: "withdrawn " + old.UUID,
				Deleted: new(true)})
		}
		a := &list[i]
		a.Tags = supersedeTags(a.Tags, old.Tags)
		if a.Deleted == nil && old.Deleted != nil {
			a.Deleted = new(false)
		}
	}
	return list
}

// supersedeTags withdraws the tags that only the earlier version has. A MISP that does not have the
// event yet ignores deleted and attaches them, and one file must serve both. So they are also
// local, which MISP does not pass on, and are shown as "former".
func supersedeTags(tags, earlier []mispTag) []mispTag {
	tags = slices.Clone(tags) // attributes share their list
	for _, old := range earlier {
		switch i := slices.IndexFunc(tags, func(t mispTag) bool { return t.Name == old.Name }); {
		case i < 0:
			tags = append(tags, mispTag{Name: old.Name, Deleted: true, Local: true, Relationship: new("former")})
		case !tags[i].Deleted && old.Relationship != nil:
			tags[i].Relationship = new("") // in force again
		}
	}
	return tags
}

// reattachReturnedTags puts a deletion before each tag of an event that is in force again. MISP may
// hold that tag as a former one, and an update leaves an attached tag local. It applies an event's
// tags in order, so it now detaches the tag and attaches an ordinary one. Its first fetch takes
// only the first entry of a name, so the deletion must not be local.
//
// Attributes need no such entry, and would lose the tag by it: MISP 2.5 updates their tags, and
// applies deletions last.
func reattachReturnedTags(tags []mispTag) (list []mispTag) {
	for _, t := range tags {
		if !t.Deleted && t.Relationship != nil {
			list = append(list, mispTag{Name: t.Name, Deleted: true})
		}
		list = append(list, t)
	}
	return list
}

func hasTag(tags []mispTag, name string) bool {
	return slices.ContainsFunc(tags, func(t mispTag) bool { return t.Name == name })
}
