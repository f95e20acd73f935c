package indicators

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// mispDocument is a MISP event in the MISP core format.
type mispDocument struct {
	Event mispEvent `json:"Event"`
}

type mispEvent struct {
	UUID         string          `json:"uuid"`
	Info         string          `json:"info"`
	Date         string          `json:"date"`
	Timestamp    string          `json:"timestamp"`
	ThreatLevel  string          `json:"threat_level_id"`
	Analysis     string          `json:"analysis"`
	Distribution string          `json:"distribution"`
	Published    bool            `json:"published"`
	Author       mispTeam        `json:"Orgc"`
	Attributes   []mispAttribute `json:"Attribute"`
	Objects      []mispObject    `json:"Object,omitempty"`
	Tags         []mispTag       `json:"Tag"`
}

type mispTeam struct {
	Name string `json:"name"`
	UUID string `json:"uuid"`
}

type mispAttribute struct {
	UUID         string    `json:"uuid"`
	Type         string    `json:"type"`
	Relation     string    `json:"object_relation,omitempty"`
	Category     string    `json:"category"`
	ToIDS        bool      `json:"to_ids"`
	Distribution string    `json:"distribution"`
	Timestamp    string    `json:"timestamp"`
	Comment      string    `json:"comment"`
	Value        string    `json:"value"`
	Tags         []mispTag `json:"Tag,omitempty"`
	// Deleted is nil unless a feed has once withdrawn the attribute: false would undo an analyst's
	// deletion.
	Deleted *bool `json:"deleted,omitempty"`
}

type mispTag struct {
	Name    string `json:"name"`
	Deleted bool   `json:"deleted,omitempty"`
	// Local and Relationship are set only by supersedeTags.
	Local        bool    `json:"local,omitempty"`
	Relationship *string `json:"relationship_type,omitempty"`
}

// Codes of the MISP core format.
const (
	mispUndefined = "4" // the MISP threat level "undefined"
	mispOngoing   = "1" // the MISP analysis state "ongoing"
	// mispOwnTeam is the MISP distribution "your organisation only". The importer may widen it as
	// far as the TLP label allows.
	mispOwnTeam = "0"
	mispInherit = "5" // the MISP distribution "inherit from the event"
)

// mispThreatLevels maps severities to threat levels, of which MISP has only three.
var mispThreatLevels = map[string]string{"critical": "1", "high": "1", "medium": "2", "low": "3"}

// mispExercise holds the tags of exercises and tests, in the namespace of MISP's taxonomy.
var mispExercise = map[string]string{"exercise": "exercise:generic", "test": `exercise:generic="comcheck"`}

// encodeMISP returns the report as a MISP event. Its Attribute list has every indicator, and the
// author's text as a comment. Each observation is an object.
func (r *Report) encodeMISP() ([]byte, error) {
	modified := time.Unix(max(r.modifiedTime(time.Second).Unix(), r.dropped.ownersChange().Unix()+1), 0)
	at := strconv.FormatInt(modified.Add(sparedStep(*r)).Unix(), 10)
	return marshalIndented(mispDocument{r.mispEvent(at, "text of the alert")})
}

// mispEvent builds the report's MISP event with the timestamp unixSeconds. The first tag is the TLP
// label. textComment becomes the comment on the attribute that holds the author's text.
func (r *Report) mispEvent(unixSeconds, textComment string) mispEvent {
	e := mispEvent{UUID: r.objectUUID("event"), Info: mispText(r.title()), Date: r.Time.UTC().Format("2006-01-02"),
		Timestamp: unixSeconds, ThreatLevel: cmp.Or(mispThreatLevels[r.valueOfLabel("severity")], mispUndefined),
		Analysis: mispOngoing, Distribution: mispOwnTeam, Author: mispTeamForParty(r.Party),
		Attributes: []mispAttribute{}, Tags: []mispTag{{Name: mispTLPTag(r.TLP)}}}
	for _, l := range r.Labels {
		name, word, _ := strings.Cut(l, ":")
		e.Tags = append(e.Tags, mispTag{Name: mispText("hotline:" + name + `="` + word + `"`)})
	}
	if tag := r.incidentTaxonomyTag(); tag != "" {
		e.Tags = append(e.Tags, mispTag{Name: tag})
	}
	// The tags go on each attribute too, because tools often fetch attributes without their event.
	var marks []mispTag
	if word := r.exerciseLabel(); word != "" {
		marks = append(marks, mispTag{Name: mispExercise[word]})
	}
	if !r.Retracted.IsZero() {
		marks = append(marks, mispTag{Name: "hotline:retracted"})
	}
	e.Tags = append(e.Tags, marks...)
	list := append(r.withRest(r.observables()), r.servers()...)
	if r.Ticket != "" {
		list = append(list, observable{value: r.Ticket, kind: "other", category: "Internal reference",
			remark: "ticket number of " + r.Party})
	}
	if text := r.description(); text != "" {
		list = append(list, observable{value: text, kind: "comment", category: "Other", remark: textComment})
	}
	for _, o := range list {
		e.Attributes = append(e.Attributes, mispAttribute{UUID: r.objectUUID(o.kind + ":" + o.value), Type: o.kind,
			Category: o.category, ToIDS: r.blocks(o),
			Distribution: mispInherit, Timestamp: unixSeconds, Comment: mispText(r.remarkOn(o, o.remark)), Value: o.value,
			Tags: r.dropped.mispTags(o.key(), marks)})
	}
	for _, row := range r.distinctRows() {
		e.Objects = append(e.Objects, r.trafficRowToMISP(row, unixSeconds, marks))
	}
	return e
}

// mispText writes each character above U+FFFF as its number. MISP's columns for titles, comments
// and tags hold at most three bytes a character (utf8mb3), and the database refuses the whole row.
// Values stay exact for other readers: MISP replaces such characters there by itself.
func mispText(text string) string {
	var b strings.Builder
	for _, c := range text {
		if c > 0xFFFF {
			fmt.Fprintf(&b, "[%U]", c)
		} else {
			b.WriteRune(c)
		}
	}
	return b.String()
}

func mispTeamForParty(party string) mispTeam {
	return mispTeam{party, uuidFromName("hotline:party:" + party)}
}

// mispTLPTag returns the tag of a label, as in MISP's taxonomy "tlp".
func mispTLPTag(t hotline.TLP) string { return strings.ToLower(t.String()) }
