package words

import (
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
)

// Found is one page of the results of a search.
type Found struct {
	Matches []Match `json:"matches"` // the most recently active first
	Total   int     `json:"total"`   // matches on all pages
	// Searched is the number of statements searched, and Since the time of the oldest.
	Searched int          `json:"searched"`
	Since    hotline.Time `json:"since,omitempty"`
	// Complete is false if the log has older statements that were not searched.
	Complete bool `json:"complete"`
	// Unreadable counts the statements whose body did not open. Only their headers were searched.
	Unreadable int `json:"unreadable"`
	// Lists counts the lists of a flood's sources that could not be read, if the query has an
	// address. Only their samples were searched.
	Lists int `json:"lists,omitempty"`
	// NotesUnread is set if the node did not show all internal notes.
	NotesUnread bool `json:"notes_unread,omitempty"`
}

// Match is a case, a flood or a statement outside any case that matches every word of a query.
type Match struct {
	Case       string             `json:"case,omitempty"` // PARTY/ID
	Statement  string             `json:"statement"`      // the id of the first statement
	Kind       hotline.Kind       `json:"kind"`           // the kind of the first statement
	From       hotline.Party      `json:"from"`           // the author of the first statement
	Title      string             `json:"title,omitempty"`
	Precedence hotline.Precedence `json:"precedence"` // the highest of any statement
	Status     hotline.Status     `json:"status"`
	Parties    []hotline.Party    `json:"parties"` // authors and addressees, including our party
	First      hotline.Time       `json:"first"`
	Last       hotline.Time       `json:"last"`
	Statements int                `json:"statements"`
	Retracted  bool               `json:"retracted"`
	Excerpts   []Excerpt          `json:"excerpts,omitempty"`
	Note       string             `json:"note,omitempty"` // a line of an internal note that matches
	// Cases has the matching cases of a flood, if there are several. Case is one of them.
	Cases []string `json:"cases,omitempty"`
	// Opening is the first line of free text, and Event holds the newest coded facts, if any.
	Opening string         `json:"opening,omitempty"`
	Event   *hotline.Facts `json:"-"`
	// TLP is the label of the title, the opening and the heading. Each excerpt has its own.
	TLP hotline.TLP `json:"tlp"`
	// Retracts is the case, if something in it is retracted.
	Retracts *hotline.CaseID `json:"-"`
}

// Excerpt is a line of a body, split at the part that matches.
type Excerpt struct {
	Statement string        `json:"statement"`
	Kind      hotline.Kind  `json:"kind"`
	From      hotline.Party `json:"from"`
	TLP       hotline.TLP   `json:"tlp"`
	Before    string        `json:"before"`
	Match     string        `json:"match"`
	After     string        `json:"after"`
	// Wrong is set if a correction has taken back the matching value, and Retracted if the whole
	// statement no longer stands.
	Wrong     bool `json:"wrong,omitempty"`
	Retracted bool `json:"retracted,omitempty"`
}

// MatchHeading names a match by its title, else by its first words, its coded facts or its kind.
func (p *Formatter) MatchHeading(m *Match) string {
	switch {
	case m.Title != "":
		return m.Title
	case m.Opening != "" && m.Kind != hotline.KindInquiry:
		// An inquiry's first words make a poor heading, because they are the same in every inquiry.
		return prose.AsRead(p.Book, m.Opening)
	case m.Event != nil:
		return codebook.Sentence(p.DescribeIncident(m.Event, false))
	}
	return codebook.Sentence(p.Text("console.from", "kind", p.Kind(m.Kind), "party", p.PartyName(m.From)))
}

// DescribeSearchGaps returns a sentence for each part of the log that a search did not cover.
func (p *Formatter) DescribeSearchGaps(f *Found) (list []string) {
	if !f.Complete {
		list = append(list, p.Say("search-incomplete", "time", p.Clock(f.Since)))
	}
	if f.NotesUnread {
		list = append(list, p.Say("search-no-notes"))
	}
	if f.Lists > 0 {
		list = append(list, p.Say("search-lists", "count", strconv.Itoa(f.Lists)))
	}
	if f.Unreadable > 0 {
		list = append(list, p.Say("search-unreadable", "count", strconv.Itoa(f.Unreadable)))
	}
	return list
}
