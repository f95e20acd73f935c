package hotline

import "fmt"

// Seats is a set of seats: the points of contact of a party for diplomatic and for technical
// matters (CORE §6.15). 0 means the party as a whole.
type Seats uint8

const (
	Diplomatic Seats = 1
	Technical  Seats = 2
	BothSeats        = Diplomatic | Technical
)

func (s Seats) String() string { return enumName(s, "seats(%d)", "diplomatic", "technical", "both") }

// InWords returns the seats for a sentence: "the technical seat".
func (s Seats) InWords() string {
	switch s {
	case 0:
		return "the party as a whole"
	case BothSeats:
		return "both seats"
	}
	return "the " + s.String() + " seat"
}

// SeatsByName returns the seats with this name, or 0.
func SeatsByName(name string) Seats { return enumByName(name, BothSeats) }

// MarshalText returns the name of the seats, for JSON.
func (s Seats) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads the name of seats.
func (s *Seats) UnmarshalText(name []byte) error {
	if *s = SeatsByName(string(name)); *s == 0 {
		return fmt.Errorf("%q is no seat: choose diplomatic, technical or both", name)
	}
	return nil
}

// Each splits the set into single seats. For the party as a whole it returns one zero element.
func (s Seats) Each() []Seats {
	if s == BothSeats {
		return []Seats{Diplomatic, Technical}
	}
	return []Seats{s}
}

// AsOne returns s if it is a single seat, and otherwise 0, the party as a whole. The result is the
// holder of a case that is handed over to s.
func (s Seats) AsOne() Seats {
	if s == BothSeats {
		return 0
	}
	return s
}

// Among returns those of the given seats that the officer belongs to. An officer without a seat
// belongs to both.
func (o *Officer) Among(seats Seats) Seats {
	if o.Seat == 0 {
		return seats
	}
	return seats & o.Seat
}

// Serves reports whether the officer belongs to all of the given seats.
func (o *Officer) Serves(seats Seats) bool { return o.Among(seats) == seats }

// VacantSeats returns the seats without a liaison in force at t. Every officer of the party acts
// for a vacant seat (CORE §6.15). An observer acknowledges nothing and has no vacant seat.
func (d *Directory) VacantSeats(t Time) Seats {
	if d.officerWithNonObserverRole() == nil {
		return 0
	}
	left := BothSeats
	for i := range d.Officers {
		if o := &d.Officers[i]; o.Has(Liaison) && o.InForce(t) {
			left &^= o.Among(BothSeats)
		}
	}
	return left
}

// checkSeats refuses an acknowledgement, ladder or handover for a seat that its last author may not
// act for at t.
func (d *Directory) checkSeats(h *Header, lastSigner *Officer, t Time) error {
	switch {
	case h.Kind.Rules().OpensAck:
		// In a statement that needs an acknowledgement, Seats names the addressees' seats and not
		// the author's.
		return nil
	case h.Kind == KindHandover && h.Seats == BothSeats:
		// This handover returns the case to the whole party, for which any officer may act.
		return nil
	case lastSigner.Serves(h.Seats), lastSigner.Serves(h.Seats &^ d.VacantSeats(t)):
		return nil
	}
	return Refuse(CodeRole, "%s belongs to the %s seat: an officer of the %s seat must sign", lastSigner.Name,
		lastSigner.Seat, BothSeats&^lastSigner.Seat)
}

// ActingOfficer returns o with Seat extended to every seat that o may act for at the given time,
// including vacant ones.
func (d *Directory) ActingOfficer(o *Officer, vacanciesAt Time) *Officer {
	if o == nil || o.Seat == 0 || o.Seat|d.VacantSeats(vacanciesAt) != BothSeats {
		return o
	}
	both := *o
	both.Seat = 0
	return &both
}
