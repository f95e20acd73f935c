// Package ladder compiles a party's escalation ladder from TOML into the form that is signed, and
// reports each error with its line. Time zones and daylight saving are resolved here, before an
// authority signs, so that the ledger sees only minutes in UTC (SPEC §4.7, §6.5).
//
// [Compile] returns the ladder of a file. [Preview] lists whom it pages, and when, for each duty.
package ladder

import (
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/ops/input/strict"
)

// Limits and defaults of a ladder file.
const (
	MaxFile     = 64 << 10 // size limit of a ladder file, in bytes
	DefaultDays = 92       // how many days of the rotas are signed, unless the file sets "days"
	MaxWeeks    = 16       // longest cycle of a rota, in weeks
)

// file is the TOML structure of a ladder file.
type file struct {
	Party  string `toml:"party"`
	Number uint64 `toml:"number"` // the ladder's number; 0 means one more than the ladder in force
	// From is when the rotas begin. The default is the minute in which the file is read.
	From      time.Time              `toml:"from"`
	Days      int64                  `toml:"days"`
	Channels  map[string]channelFile `toml:"channels"`
	Officers  []officerFile          `toml:"officer"`
	Rotas     []rotaFile             `toml:"rota"`
	Term      termsFile              `toml:"term"`
	Owing     []rungFile             `toml:"owing"`
	Receiving []rungFile             `toml:"receiving"`
}

// channelFile is the type of a channel. The daemon's own configuration holds its address and
// secrets.
type channelFile struct {
	Type string `toml:"type"`
}

type officerFile struct {
	Name     string   `toml:"name"`
	Channels []string `toml:"channels"` // paging channels, in the order in which they are tried
}

// rotaFile is a cycle of shifts over some weeks.
type rotaFile struct {
	Name string `toml:"name"`
	Zone string `toml:"zone"` // IANA name of the rota's time zone
	// how long the outgoing shift stays on call after the next one has begun
	Overlap string `toml:"overlap"`
	Weeks   int64  `toml:"weeks"` // length of the rota's cycle in weeks; defaults to 1
	// the Monday of week 1; only for a cycle of several weeks
	Begins toml.LocalDate `toml:"begins"`
	Shifts []shiftFile    `toml:"shift"`
	Covers []standInFile  `toml:"cover"`
}

type shiftFile struct {
	// week of the cycle in which the shift applies; 0 means every week
	Week int64    `toml:"week"`
	Days []string `toml:"days"` // weekdays on which the shift begins
	From string   `toml:"from"`
	// Until is the end of the shift. It falls on the next day unless it is later than From.
	Until    string   `toml:"until"`
	Officers []string `toml:"officers"`
}

// standInFile replaces one officer by another for a time.
type standInFile struct {
	Absent string      `toml:"absent"`
	By     string      `toml:"by"`
	From   standInTime `toml:"from"`
	Until  standInTime `toml:"until"`

	over bool // over is set if the cover ended before the rotas begin.
}

// termsFile gives the time limits against which the delays of the "owing" and the "receiving" rungs
// are measured.
type termsFile struct {
	Owing     *timeLimitTable `toml:"owing"`
	Receiving *timeLimitTable `toml:"receiving"`
}

type timeLimitTable struct {
	Duty       string `toml:"duty"`
	Precedence string `toml:"precedence"`
	Is         string `toml:"is"`
}

type rungFile struct {
	// Permille is when the rung is due, in thousandths of the duty's time limit. It is an
	// alternative to Delay.
	Permille *uint64  `toml:"permille"`
	Delay    string   `toml:"delay"`   // delay after the previous rung
	Overdue  bool     `toml:"overdue"` // this rung is paged at the deadline
	Office   string   `toml:"office"`
	Targets  []string `toml:"targets"` // role names of officers, and names of rotas
	Repeat   string   `toml:"repeat"`  // time between pages until the next rung
}

// ladderReader validates a ladder file, collecting errors with their line numbers.
type ladderReader struct {
	file
	*strict.File
}

func decodeLadderFile(text []byte) (*ladderReader, error) {
	r := new(ladderReader)
	var err error
	r.File, err = strict.Read(text, MaxFile, &r.file)
	r.normalizeLetterCase()
	return r, err
}

// normalizeLetterCase corrects the letter case of names and fixed words.
func (r *ladderReader) normalizeLetterCase() {
	r.Party = strict.Party(r.Party)
	for i := range r.Officers {
		r.normalizeOfficer(&r.Officers[i].Name)
	}
	for i := range r.Rotas {
		x := &r.Rotas[i]
		for j := range x.Shifts {
			s := &x.Shifts[j]
			for k := range s.Officers {
				r.normalizeOfficer(&s.Officers[k])
			}
			for k, day := range s.Days {
				if day = strings.ToLower(strict.Bare(day)); slices.Contains(dayNames, day) {
					day = day[:3]
				}
				s.Days[k] = day
			}
			for _, t := range []*string{&s.From, &s.Until} {
				if *t = strict.Bare(*t); len(*t) == len("7:00") {
					*t = "0" + *t
				}
			}
		}
		for j := range x.Covers {
			r.normalizeOfficer(&x.Covers[j].Absent)
			r.normalizeOfficer(&x.Covers[j].By)
			x.Covers[j].Until.extendToEndOfDay()
		}
	}
	for _, side := range [][]rungFile{r.Owing, r.Receiving} {
		for i := range side {
			for k := range side[i].Targets {
				r.normalizeOfficer(&side[i].Targets[k])
			}
		}
	}
	for _, t := range []*timeLimitTable{r.Term.Owing, r.Term.Receiving} {
		if t != nil {
			t.Precedence = strings.ToUpper(strict.Bare(t.Precedence))
		}
	}
}

// dayNames are the full names of the weekdays.
var dayNames = []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}

// normalizeOfficer converts name to upper case if it names one of this party's officers.
func (r *ladderReader) normalizeOfficer(name *string) {
	if up := strict.Party(*name); strings.HasPrefix(up, r.Party+"-") &&
		!slices.ContainsFunc(r.Rotas, func(x rotaFile) bool { return x.Name == *name }) {
		*name = up
	}
}
