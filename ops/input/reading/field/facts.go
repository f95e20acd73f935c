package field

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
)

// Facts holds the values that one record states.
type Facts struct {
	First, Last values.Stamp
	Day         values.Date // a date that stands apart from the time of day
	Zone        values.Zone // a zone that stands apart from it

	Sources, Targets []values.End
	Plain            []values.End // addresses whose role is not stated, in their order
	// The ports that are named apart from an address.
	SourcePort, TargetPort, Port uint16
	PortAfterSource              bool       // port is written where the source's own would be
	lastEnd                      Kind       // the role of the address that was set last
	NATSource, NATTarget         values.End // what fields such as transip= say
	// Forwarded has the public addresses that proxies have passed on, in their order.
	Forwarded []values.End

	Protocol string
	Count    uint64
	Packet   Packet
	Way      Way

	Stamps *values.StampCache // for reading its times; may be nil
}

// Fits reports whether a value can be of a kind. The problem is that of [Facts.Set].
func Fits(f Kind, value string) (bool, *values.Problem) {
	return new(Facts).Set(f, value, new(values.Marks))
}

func (r *Facts) HasAddress() bool { return len(r.Sources)+len(r.Targets)+len(r.Plain) > 0 }

// Ends returns the list for the addresses of a kind.
func (r *Facts) Ends(f Kind) *[]values.End {
	switch f {
	case Source:
		return &r.Sources
	case Target:
		return &r.Targets
	}
	return &r.Plain
}

func (r *Facts) portOf(f Kind) *uint16 {
	switch f {
	case SourcePort:
		return &r.SourcePort
	case TargetPort:
		return &r.TargetPort
	}
	return &r.Port
}

// Has reports whether a field has its value already.
func (r *Facts) Has(f Kind) bool {
	switch {
	case f.IsAddress():
		return len(*r.Ends(f)) > 0
	case f.IsPort():
		return *r.portOf(f) != 0
	}
	return f == First && r.First.HasClock && cmp.Or(r.First.Month, r.Day.Month) != 0 ||
		f == Last && !r.Last.IsZero() || f == Protocol && r.Protocol != "" || f == Count && r.Count != 0
}

// Start returns the first time with the day and the zone that stand apart from it.
func (r *Facts) Start() values.Stamp {
	s := r.First
	s.Date, s.Zone = cmp.Or(s.Date, r.Day), cmp.Or(s.Zone, r.Zone)
	return s
}

// AddStamp adds a date or a time to the start or the end of the record. Of two starts, the one that
// leaves less to guess is kept.
func (r *Facts) AddStamp(f Kind, s values.Stamp) {
	switch {
	case f == Last && !s.HasClock:
		r.Last.Date = s.Date
	case f == Last:
		s.Date = cmp.Or(s.Date, r.Last.Date)
		r.Last = s
	case !s.HasClock:
		r.Day = cmp.Or(r.Day, s.Date)
	case s.Completeness() > r.Start().Completeness():
		r.First = s
	}
}

// addStampsOfCell adds the stamps of one value. A second time of day is the end of a period.
func (r *Facts) addStampsOfCell(f Kind, stamps []values.Stamp) {
	for i, s := range stamps {
		if i > 0 && s.HasClock && stamps[i-1].HasClock {
			f = Last
		}
		r.AddStamp(f, s)
	}
}

var (
	portValue     = lazy.Regexp(`(?i)^(?:(tcp|udp)[/ :-](\d+)|(\d+) ?(?:/ ?(tcp|udp)|\([\w -]+\))|[\w-]+ ?\((\d+)\))$`)
	protocolValue = lazy.Regexp(`^(?:\d+ ?\()?([A-Za-z0-9][A-Za-z0-9-]{0,15})\)?(?: ?\(.*\)|/[\w-]+|\.)?$`)
)

// IsIPProtocol tells TCP and 6 from HTTP and TLS, which logs also call protocols.
func IsIPProtocol(value string) bool {
	m := protocolValue().FindStringSubmatch(value)
	return m != nil && (values.IsProtocol(values.Protocol(m[1])) || 0 < values.Number(m[1]) && values.Number(m[1]) < 255)
}

// Set gives a field its value, and reports whether it was of use. A value that is meant for the
// field and cannot be read is a problem.
func (r *Facts) Set(f Kind, value string, marks *values.Marks) (used bool, wrong *values.Problem) {
	switch {
	case f.IsAddress():
		return r.setAddresses(f, value)
	case f.IsPort():
		port, ok := values.Port(value)
		if !ok {
			if m := portValue().FindStringSubmatch(value); m != nil {
				value, r.Protocol = m[2]+m[3]+m[5], cmp.Or(r.Protocol, values.Protocol(m[1]+m[4]))
				port, ok = values.Port(value)
			}
		}
		if named := values.Services[strings.ToLower(value)]; named != 0 {
			port = named
		} else if !ok {
			return false, values.NewProblem(values.Unreadable, value)
		}
		if *r.portOf(f) = port; f == Port {
			r.PortAfterSource = r.lastEnd == Source
		}
	case f == First, f == Last:
		stamps, wrong := r.Stamps.OfCell(value)
		r.addStampsOfCell(f, stamps)
		return wrong == nil, wrong
	case f == Zone:
		r.Zone = cmp.Or(r.Zone, values.ZoneOfValue(value))
	case f == Protocol && value == "any": // a sum over all protocols
	case f == Protocol:
		m := protocolValue().FindStringSubmatch(value)
		if m == nil {
			return false, nil
		}
		r.Protocol = values.Protocol(m[1])
	case f == Count:
		if r.Count, used = values.ParseCount(value, 53); !used {
			return false, values.NewProblem(values.Unreadable, value)
		}
	case f == Forwarded:
		found, _ := values.FindAddresses(value)
		for _, m := range found {
			if !m.Broken && ipaddr.IsPublic(m.Addr) {
				r.Forwarded = append(r.Forwarded, m.End)
			}
		}
	case f >= NATSource:
		return r.setTranslated(f, value), nil
	case f >= Flags:
		return r.Packet.Set(f, value), nil
	case f == Direction:
		return r.setWay(value), nil
	case f == Label:
		marks.ReadLabel(value)
	case f == Status:
		return marks.ReadStatus(value), nil
	default:
		return false, nil
	}
	return true, nil
}

var portInValue = lazy.Regexp(`(?i)^[\x00\s,\]\[]*(?:port:? ?)?(\d{1,5})(?:/(tcp|udp))?$`)

// setAddresses reads a value with one address or a list of them. A name such as "source" is also
// used for other things, so a value without any address is no problem.
func (r *Facts) setAddresses(f Kind, value string) (used bool, wrong *values.Problem) {
	if addr, ok := values.PlainAddress(value); ok {
		*r.Ends(f), r.lastEnd = append(*r.Ends(f), values.End{Addr: addr}), f
		return true, nil
	}
	list, rest := values.FindAddresses(value)
	if len(list) == 0 && len(value) > 3 && strings.Trim(value, "0123456789.,E+") == "" {
		return false, values.NewProblem(values.Unreadable, value) // A spreadsheet has made a number of it.
	}
	values.SettleSlashes(list)
	if i := slices.IndexFunc(list, func(m values.Mention) bool { return m.Broken }); i >= 0 {
		return false, values.NewProblem(values.Unreadable, value[list[i].From:list[i].To])
	}
	if m := portInValue().FindStringSubmatch(rest); m != nil && len(list) == 1 && list[0].Port == 0 {
		list[0].SetPort(m[1])
		r.Protocol = cmp.Or(r.Protocol, values.Protocol(m[2]))
	}
	for _, m := range list {
		if m.Broken {
			return false, values.NewProblem(values.Unreadable, value)
		}
		*r.Ends(f), r.lastEnd = append(*r.Ends(f), m.End), f
	}
	return len(list) > 0, nil
}

// AddStamps takes the time or the period of a line from its stamps, and returns those left over.
func (r *Facts) AddStamps(line string, stamps []values.Stamp) (unused []string) {
	for i, s := range stamps {
		if i > 0 && s.HasClock && r.First == stamps[i-1] && r.Last.IsZero() && endsPeriod(r.First, s, line) {
			r.Last = s
			continue
		}
		had := r.First
		if r.AddStamp(First, s); !s.HasClock && r.Day != s.Date || s.HasClock && r.First != s {
			unused = append(unused, line[s.From:s.To])
		} else if r.First != had && had.To > 0 && had.To <= s.From {
			unused = append(unused, line[had.From:had.To])
		}
	}
	return unused
}

var periodGap = lazy.Regexp(`(?i)^\s*(?:[-–—/~]|\.\.|(?:up )?to|until|till|through|and|bis|à|et|до)\s*` +
	`(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?$`)

// JoinsPeriod reports whether the text between two times makes a period of them.
func JoinsPeriod(gap string) bool { return periodGap().MatchString(gap) }

// endsPeriod reports whether the second of two times is the end of the first. Without a word
// between them it may be a duration, or the time of another machine.
func endsPeriod(first, second values.Stamp, line string) bool {
	gap := line[first.To:second.From]
	switch {
	case JoinsPeriod(gap):
		return true
	case strings.Trim(gap, " \t,;|\"") != "":
		return false
	case second.Month == 0:
		return second.Clock > first.Clock && (first.Month == 0 || !strings.Contains(line[second.From:second.To], "."))
	}
	return first.Completeness() == second.Completeness()
}

// setTranslated gives a value to one of the fields for translated ends.
func (r *Facts) setTranslated(f Kind, value string) (used bool) {
	e := &r.NATSource
	if f == NATTarget || f == NATTargetPort {
		e = &r.NATTarget
	}
	if f == NATSourcePort || f == NATTargetPort {
		if port, ok := values.Port(value); ok {
			e.Port, used = port, true
		}
	} else if list, _ := values.FindAddresses(value); len(list) == 1 && !list[0].Broken && !ipaddr.IsPublic(e.Addr) {
		e.Addr, e.Port, used = list[0].Addr, cmp.Or(list[0].Port, e.Port), true
	}
	return used
}
