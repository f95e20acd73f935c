package reading

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
)

// record is what one line, or one block of named values, states. The judge makes rows of it.
type record struct {
	line int
	text string
	// ownText is text without what a client has written, if that is known.
	ownText string

	first, last stamp
	day         date // a date that stands apart from the time of day
	zone        zone // a zone that stands apart from it
	daysLater   int  // how often the log has passed midnight since the date above it

	sources, targets []end
	plain            []end // addresses whose role is not stated, in their order
	// The ports that are named apart from an address.
	sourcePort, targetPort, port uint16
	loosePort                    uint16 // a port under a name that is not known
	portAfterSource              bool   // port is written where the source's own would be
	lastEnd                      field  // the role of the address that was set last
	spare                        []end  // addresses that are in no row
	protocol                     string
	count                        uint64

	natSource, natTarget end // what fields such as transip= say

	connection string // the number that a firewall has given it
	guessed    Guess
	packet     packet
	way        way
	wordy      bool // the line has words that mean nothing here
	named      bool // its addresses come from fields such as src=
	logged     bool // it is wordy, and has a time or numbers too
	prose      bool // it is a sentence about the traffic, with a time or ports
	formatted  bool // it is in one of lineFormats
	twoWay     bool // the line says that its order shows no direction
	exact      *hotline.TrafficRow

	byFormat *Ends // the ends, if the format of a sensor has decided them
	// fields is the record as it was split, for a person to give the roles. It is nil for a line
	// without names, whose words are then numbered.
	fields     *fields
	unassigned bool // a person must give the roles
}

func (r *record) hasAddress() bool { return len(r.sources)+len(r.targets)+len(r.plain) > 0 }

func (r *record) ends(f field) *[]end {
	switch f {
	case sourceField:
		return &r.sources
	case targetField:
		return &r.targets
	}
	return &r.plain
}

func (r *record) portOf(f field) *uint16 {
	switch f {
	case sourcePortField:
		return &r.sourcePort
	case targetPortField:
		return &r.targetPort
	}
	return &r.port
}

// has reports whether a field has its value already.
func (r *record) has(f field) bool {
	switch {
	case f.isAddress():
		return len(*r.ends(f)) > 0
	case f.isPort():
		return *r.portOf(f) != 0
	}
	return f == firstField && r.first.hasClock && cmp.Or(r.first.month, r.day.month) != 0 ||
		f == lastField && !r.last.isZero() || f == protocolField && r.protocol != "" || f == countField && r.count != 0
}

// start returns the first time with the day and the zone that stand apart from it.
func (r *record) start() stamp {
	s := r.first
	s.date, s.zone = cmp.Or(s.date, r.day), cmp.Or(s.zone, r.zone)
	return s
}

// addStamp adds a date or a time to the start or the end of the record. Of two starts, the one that
// leaves less to guess is kept.
func (r *record) addStamp(f field, s stamp) {
	switch {
	case f == lastField && !s.hasClock:
		r.last.date = s.date
	case f == lastField:
		s.date = cmp.Or(s.date, r.last.date)
		r.last = s
	case !s.hasClock:
		r.day = cmp.Or(r.day, s.date)
	case s.completeness() > r.start().completeness():
		r.first = s
	}
}

// addStampsOfCell adds the stamps of one value. A second time of day is the end of a period.
func (r *record) addStampsOfCell(f field, stamps []stamp) {
	for i, s := range stamps {
		if i > 0 && s.hasClock && stamps[i-1].hasClock {
			f = lastField
		}
		r.addStamp(f, s)
	}
}

var (
	portValue     = lazy.Regexp(`(?i)^(?:(tcp|udp)[/ :-](\d+)|(\d+) ?(?:/ ?(tcp|udp)|\([\w -]+\))|[\w-]+ ?\((\d+)\))$`)
	protocolValue = lazy.Regexp(`^(?:\d+ ?\()?([A-Za-z0-9][A-Za-z0-9-]{0,15})\)?(?: ?\(.*\)|/[\w-]+|\.)?$`)
)

// isIPProtocol tells TCP and 6 from HTTP and TLS, which logs also call protocols.
func isIPProtocol(value string) bool {
	m := protocolValue().FindStringSubmatch(value)
	return m != nil && (isProtocol(Protocol(m[1])) || 0 < number(m[1]) && number(m[1]) < 255)
}

// set gives a field its value, and reports whether it was of use. A value that is meant for the
// field and cannot be read is a problem.
func (r *record) set(f field, value string, marks *Marks) (used bool, wrong *Problem) {
	switch {
	case f.isAddress():
		return r.setAddresses(f, value)
	case f.isPort():
		if m := portValue().FindStringSubmatch(value); m != nil {
			value, r.protocol = m[2]+m[3]+m[5], cmp.Or(r.protocol, Protocol(m[1]+m[4]))
		}
		port, ok := Port(value)
		if named := services[strings.ToLower(value)]; named != 0 {
			port = named
		} else if !ok {
			return false, problem(Unreadable, value)
		}
		if *r.portOf(f) = port; f == portField {
			r.portAfterSource = r.lastEnd == sourceField
		}
	case f == firstField, f == lastField:
		stamps, wrong := stampsOfCell(value)
		r.addStampsOfCell(f, stamps)
		return wrong == nil, wrong
	case f == zoneField:
		r.zone = cmp.Or(r.zone, zoneOfValue(value))
	case f == protocolField && value == "any": // a sum over all protocols
	case f == protocolField:
		m := protocolValue().FindStringSubmatch(value)
		if m == nil {
			return false, nil
		}
		r.protocol = Protocol(m[1])
	case f == countField:
		if millions, ok := strings.CutSuffix(value, " M"); ok && scaledNumber().MatchString(millions) {
			value = strings.Replace(millions, ".", "", 1) + "00000"
		}
		if r.count, used = parseWholeNumber(value, 53); !used {
			return false, problem(Unreadable, value)
		}
	case f >= natSourceField:
		return r.setTranslated(f, value), nil
	case f >= flagsField:
		return r.packet.set(f, value), nil
	case f == directionField:
		return r.setWay(value), nil
	case f == labelField:
		marks.ReadLabel(value)
	case f == statusField:
		return marks.ReadStatus(value), nil
	default:
		return false, nil
	}
	return true, nil
}

var portInValue = lazy.Regexp(`(?i)^[\x00\s,\]\[]*(?:port:? ?)?(\d{1,5})(?:/(tcp|udp))?$`)

// setAddresses reads a value with one address or a list of them. A name such as "source" is also
// used for other things, so a value without any address is no problem.
func (r *record) setAddresses(f field, value string) (used bool, wrong *Problem) {
	list, rest := findAddresses(value)
	if len(list) == 0 && len(value) > 3 && strings.Trim(value, "0123456789.,E+") == "" {
		return false, problem(Unreadable, value) // A spreadsheet has made a number of it.
	}
	settleSlashes(list)
	if i := slices.IndexFunc(list, func(m mention) bool { return m.broken }); i >= 0 {
		return false, problem(Unreadable, value[list[i].from:list[i].to])
	}
	if m := portInValue().FindStringSubmatch(rest); m != nil && len(list) == 1 && list[0].port == 0 {
		list[0].setPort(m[1])
		r.protocol = cmp.Or(r.protocol, Protocol(m[2]))
	}
	for _, m := range list {
		if m.broken {
			return false, problem(Unreadable, value)
		}
		*r.ends(f), r.lastEnd = append(*r.ends(f), m.end), f
	}
	return len(list) > 0, nil
}
