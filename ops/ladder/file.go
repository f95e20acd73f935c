// Package ladder turns a party's ladder file (TOML) into the signed form and reports each fault
// with its line. Time zones and daylight saving are resolved here, once, before an authority signs:
// the ledger reads only minutes in UTC (SPEC §4.7, §6.5).
//
// Start with Compile, which returns the ladder of a file. Preview lists the pages of a ladder for
// each duty, with officers and times. The files: file.go holds the TOML structure, check.go the
// checks of single parts, rungs.go the rungs, calendar.go the rotas, cover.go their covers.
package ladder

import (
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/ops/strict"
)

// Bounds and defaults of a ladder file.
const (
	MaxFile     = 64 << 10 // bytes
	DefaultDays = 92       // length of the rotas, unless the file gives another
	MaxWeeks    = 16       // longest cycle of a rota
)

// file is the TOML structure of a ladder file.
type file struct {
	Party  string `toml:"party"`
	Number uint64 `toml:"number"` // 0: the number after the ladder in force
	// beginning of the rotas; default: the minute in which the file is read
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
	Channels []string `toml:"channels"` // in the order of use
}

// rotaFile is a cycle of shifts over some weeks.
type rotaFile struct {
	Name string `toml:"name"`
	Zone string `toml:"zone"` // IANA name
	// time that the leaving officers stay beside the next shift
	Overlap string `toml:"overlap"`
	Weeks   int64  `toml:"weeks"` // default 1
	// the Monday of week 1; only for a cycle of several weeks
	Begins toml.LocalDate `toml:"begins"`
	Shifts []shiftFile    `toml:"shift"`
	Covers []coverFile    `toml:"cover"`
}

type shiftFile struct {
	Week     int64    `toml:"week"` // 0: every week
	Days     []string `toml:"days"` // weekdays on which the shift begins
	From     string   `toml:"from"`
	Until    string   `toml:"until"` // not later than from: on the next day
	Officers []string `toml:"officers"`
}

// coverFile replaces one officer by another for a time.
type coverFile struct {
	Absent string    `toml:"absent"`
	By     string    `toml:"by"`
	From   coverTime `toml:"from"`
	Until  coverTime `toml:"until"`

	over bool // ended before the rotas begin
}

// termsFile holds, for each side, the term that its delays divide.
type termsFile struct {
	Owing     *termFile `toml:"owing"`
	Receiving *termFile `toml:"receiving"`
}

type termFile struct {
	Duty       string `toml:"duty"`
	Precedence string `toml:"precedence"`
	Is         string `toml:"is"`
}

type rungFile struct {
	Permille *uint64  `toml:"permille"` // place as a part of the term; or
	Delay    string   `toml:"delay"`    // time after the rung before
	Overdue  bool     `toml:"overdue"`  // this rung stands at the deadline
	Office   string   `toml:"office"`
	Targets  []string `toml:"targets"` // role names of officers, and names of rotas
	Repeat   string   `toml:"repeat"`  // time between pages until the next rung
}

// Faults is the error of a refused file.
type Faults = strict.Faults

// reader is a ladder file with the line of each key and the faults found so far.
type reader struct {
	file
	*strict.File
}

func read(text []byte) (*reader, error) {
	r := new(reader)
	var err error
	r.File, err = strict.Read(text, MaxFile, &r.file)
	r.tidy()
	return r, err
}

// tidy corrects the letter case of names and fixed words.
func (r *reader) tidy() {
	r.Party = strict.Party(r.Party)
	for i := range r.Officers {
		r.role(&r.Officers[i].Name)
	}
	for i := range r.Rotas {
		x := &r.Rotas[i]
		for j := range x.Shifts {
			s := &x.Shifts[j]
			for k := range s.Officers {
				r.role(&s.Officers[k])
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
			r.role(&x.Covers[j].Absent)
			r.role(&x.Covers[j].By)
			x.Covers[j].Until.includeDay()
		}
	}
	for _, side := range [][]rungFile{r.Owing, r.Receiving} {
		for i := range side {
			for k := range side[i].Targets {
				r.role(&side[i].Targets[k])
			}
		}
	}
	for _, t := range []*termFile{r.Term.Owing, r.Term.Receiving} {
		if t != nil {
			t.Precedence = strings.ToUpper(strict.Bare(t.Precedence))
		}
	}
}

// dayNames are the full names of the weekdays.
var dayNames = []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}

// role puts the role name of this party's officer into capital letters. Other names stay as they
// are.
func (r *reader) role(name *string) {
	if up := strict.Party(*name); strings.HasPrefix(up, r.Party+"-") &&
		!slices.ContainsFunc(r.Rotas, func(x rotaFile) bool { return x.Name == *name }) {
		*name = up
	}
}
