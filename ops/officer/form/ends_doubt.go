package form

import (
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// The types of incident whose attacker waits to be called, and the one whose caller is complained
// of.
const (
	controlServer  = "c2-server"
	hostOfMalware  = "malware-distribution"
	infectedSystem = "infected-system"
)

var calledTypes = []string{controlServer, hostOfMalware, "malware-configuration"}

const (
	dnsPort = 53
	// firstEphemeralPort is where systems begin to give ports to their clients.
	firstEphemeralPort = 32768
)

var (
	// callWords matches the classes and rules with which sensors report a call of malware, and the
	// names that our screens give a control server. "c2" is also a byte of an IPv6 or a MAC
	// address.
	callWords = lazy.Regexp(`(?i)command.(and|&).control|c&c|\bcnc\b|(^|[^\w:.-])c2($|[\s_"',)\]/]|-[a-z]{3})|` +
		`beacon|calls? home|trojan|malware|botnet|implant|exploit.kit|sinkhol|` +
		`(control|command).server|serveur de (commande|contrôle)|servidor de (mando|control)|` +
		`сервер\S* (управления|контроля)|управляющ\S+ сервер|控制服务器|خادم (قيادة|(ال)?تحكم)`)
	sinkholeWords = lazy.Regexp(`(?i)sinkhol`)
	// passWords matches a connection that a firewall let through or a proxy handled, and
	// attackWords a line that also says what was wrong with it.
	passWords   = lazy.Regexp(`(?i)\b(accept|allow|permitt?|pass)(ed)?\b|built outbound|\btcp_[a-z_]+/\d{3}`)
	attackWords = lazy.Regexp(`(?i)signature|classification|attack|scan|flood|exploit|inject|brute`)
)

// EndsDoubt is the question which end of some rows is the attacker's.
type EndsDoubt struct {
	Callers, Called []string // the sources and the targets of those rows
	// Suggested is set if the facts contradict the rows. A person must then answer. Otherwise a
	// desk only offers the question.
	Suggested bool
	// Harmless is set if the called end looks like a sinkhole or a resolver. That is only a hint:
	// a text may ask to sinkhole a control server, and malware may call home on port 53.
	Harmless bool

	// inbound holds the other rows that attack the callers or their networks, if those are victims.
	inbound []hotline.TrafficRow
	// beside holds the targets of those rows that only the networks show to be victims.
	beside []string
	// onward holds what the called ends connect to in other rows.
	onward []string
	// isPart is set if other rows may have other roles. A type of incident speaks of all rows.
	isPart bool
}

// Doubt returns the question about the first group of rows that the officer has not settled, or
// nil. The rows come from pasted texts, and from a hit that may be nil. The networks decide what is
// asked together and what is proposed, but never whether a row is in doubt.
func (s EndsSaid) Doubt(rows []hotline.TrafficRow, texts []string, h *hotline.Hit, networks Networks) *EndsDoubt {
	if h != nil && h.Source == sensor.SourceInquiry {
		rows, h = seq.Without(rows, RowsOfHit(h)...), nil
	}
	e := s.evidenceIn(rows, texts, h)
	open := e.openRows(rows, networks)
	if len(open) == 0 {
		return nil
	}

	first := slices.MinFunc(open, askedEarlier)
	d := &EndsDoubt{Suggested: first.isDoubted, Harmless: first.isHarmless}
	for _, row := range open {
		if row.group == first.group {
			d.Called = append(d.Called, row.Target)
		}
	}
	// An answer names the called ends, and so settles every row to them.
	isCalled := seq.In(d.Called)
	var others []openRow
	for _, row := range open {
		if isCalled(row.Target) {
			d.Callers = append(d.Callers, row.Source)
		} else {
			others = append(others, row)
		}
	}
	d.Callers, d.Called = seq.Unique(seq.Without(d.Callers, "")), seq.Unique(d.Called)

	d.addInbound(others, first.from)
	d.addOnward(others)
	isServer := seq.In(s.Attackers)
	d.isPart = slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool {
		return row.Source != "" && row.Target != "" && !isCalled(row.Target) && !isCalled(row.Source) && !isServer(row.Source)
	})
	return d
}

// evidence is what says that the target of a row may be no victim.
type evidence struct {
	EndsSaid
	calls, sinkholes, passed mentions
	indicators               map[string]bool // the addresses that the officer names as indicators
	lines                    map[string]bool // of the texts
	victims                  map[string]bool // the targets of the rows whose roles are known
}

func (s EndsSaid) evidenceIn(rows []hotline.TrafficRow, texts []string, h *hotline.Hit) *evidence {
	e := &evidence{EndsSaid: s, indicators: map[string]bool{}, lines: map[string]bool{}, victims: map[string]bool{}}
	for _, text := range texts {
		for _, line := range reading.Lines(text) {
			e.lines[strings.Join(strings.Fields(line), " ")] = true
			e.calls.read(callWords(), line)
			e.sinkholes.read(sinkholeWords(), line)
			if len(s.Ours) > 0 && !attackWords().MatchString(line) {
				e.passed.read(passWords(), line)
			}
		}
	}
	if h != nil {
		line := strings.Join(slices.Concat(h.Signatures, h.To), " ")
		e.calls.read(callWords(), line)
		e.sinkholes.read(sinkholeWords(), line)
		if e.Incident == "" {
			e.Incident, _ = sensor.Classify(h)
		}
	}
	for _, network := range indicators.Networks(s.Indicators) {
		e.indicators[network.Addr().String()] = network.IsSingleIP()
	}
	for _, row := range rows {
		isTurnedByHand := isFromServer(row) && e.isCorrected(row)
		if settled, _ := s.settles(row); settled || isTurnedByHand {
			e.victims[row.Target] = true
		}
	}
	return e
}

func isFromServer(row hotline.TrafficRow) bool {
	return row.SourcePort != 0 && row.SourcePort < min(row.TargetPort, firstEphemeralPort)
}

// isCorrected reports whether a line of the texts gives a row its direction.
func (e *evidence) isCorrected(row hotline.TrafficRow) bool {
	return e.lines[(&reading.Row{TrafficRow: row}).Confirm()]
}

// isOnKnownVictim reports whether a row goes to the victim of another, and nothing says of this
// very row that it is a call.
func (e *evidence) isOnKnownVictim(row hotline.TrafficRow) bool {
	return e.victims[row.Target] && !e.speaksOf(row)
}

// speaksOf reports whether the evidence of a call is about this row, and not about the whole text.
func (e *evidence) speaksOf(row hotline.TrafficRow) bool {
	return e.indicators[row.Target] || e.calls.pairs[[2]string{row.Source, row.Target}]
}

// contradicts reports whether the facts suggest that the source of a row is not the attacker.
func (e *evidence) contradicts(row hotline.TrafficRow) bool {
	// The correction "Keep" confirms who opened a connection. Without ports, it can only mean more.
	corrected := row.TargetPort == 0 && e.isCorrected(row)
	switch {
	case e.Incident == infectedSystem, isFromServer(row), corrected:
		return false
	case e.indicators[row.Source] != e.indicators[row.Target]:
		return e.indicators[row.Target]
	case row.Source == "" && len(e.Bystanders) > 0:
		return false // the answer "neither" has left this victim
	}
	return slices.Contains(calledTypes, e.Incident) || e.calls.about(row) ||
		e.passed.about(row) && slices.Contains(e.Ours, row.Source)
}

// mentions holds the addresses in the lines that have certain words.
type mentions struct {
	addresses map[string]bool
	pairs     map[[2]string]bool // those that share such a line, in both orders
	all       bool               // such a line has no address, as a heading, and so speaks of every row
}

func (m *mentions) read(words *regexp.Regexp, line string) {
	if !words.MatchString(line) {
		return
	}
	if m.addresses == nil {
		m.addresses, m.pairs = map[string]bool{}, map[[2]string]bool{}
	}
	found := ipaddr.In(line)
	for _, addr := range found {
		m.addresses[addr.String()] = true
	}
	const mostPaired = 8 // a longer line is a list
	paired := found[:min(len(found), mostPaired)]
	for _, a := range paired {
		for _, b := range paired {
			m.pairs[[2]string{a.String(), b.String()}] = true
		}
	}
	m.all = m.all || found == nil
}

func (m *mentions) about(row hotline.TrafficRow) bool { return m.all || m.addresses[row.Target] }

// EndFields lists the answers of a form that name ends.
var EndFields = []string{schema.Attacker, schema.Victim, schema.Bystander}

// EndsAnswer is one answer to a doubt.
type EndsAnswer struct {
	ID   string // "caller", "control", "malware" or "neither"
	Text string
	// Sets holds the answers of a form that say this. A type of incident gives way to the
	// officer's own; addresses join those that are there.
	Sets map[string][]string
}

// AddTo adds the answer to those of a form.
func (x EndsAnswer) AddTo(answers map[string][]string) {
	for _, name := range EndFields {
		if list := x.Sets[name]; list != nil {
			answers[name] = seq.Union(answers[name], list)
		}
	}
	if list := x.Sets[schema.Incident]; list != nil && strings.Join(answers[schema.Incident], "") == "" {
		answers[schema.Incident] = list
	}
}

// Slots returns the values for the placeholders of the texts about a doubt.
func (d *EndsDoubt) Slots() []string { return slotsOf(d.Callers, d.Called) }

func slotsOf(sources, targets []string) []string {
	list := func(addresses []string) string { return strings.Join(seq.Abridge(seq.Unique(addresses), 3), ", ") }
	return []string{"source", list(sources), "target", list(targets)}
}

// Question returns the doubt in words.
func (d *EndsDoubt) Question(b *codebook.Book) string {
	if d.Callers == nil {
		return b.Text("write.ends-ask-alone", d.Slots()...)
	}
	question := b.Text("write.ends-ask", d.Slots()...)
	if d.Harmless {
		return b.Text("say.ends-harmless", d.Slots()...) + " " + question
	}
	return question
}

// Answers returns the possible answers. None is a default, and those that accuse an end which looks
// harmless come last. Before suite 3 no statement has a type of incident.
func (d *EndsDoubt) Answers(b *codebook.Book, suite uint64) []EndsAnswer {
	answer := func(id, name string, addresses []string) EndsAnswer {
		return EndsAnswer{id, b.Text(codebook.Key("write.ends-"+id), d.Slots()...), map[string][]string{name: addresses}}
	}
	accuse := func(id, incident string) EndsAnswer {
		x := answer(id, schema.Attacker, d.Called)
		if !d.isPart && suite >= hotline.Suite3 {
			x.Sets[schema.Incident] = []string{incident}
		}
		if d.beside != nil {
			x.Sets[schema.Victim] = d.beside
		}
		if d.inbound != nil {
			sources := seq.Map(d.inbound, func(row hotline.TrafficRow) string { return row.Source })
			targets := seq.Map(d.inbound, func(row hotline.TrafficRow) string { return row.Target })
			x.Text += " · " + b.Text("write.ends-inbound", slotsOf(sources, targets)...)
		}
		return x
	}

	accusing := []EndsAnswer{accuse("control", controlServer), accuse("malware", hostOfMalware)}
	var sparing []EndsAnswer
	if d.Suggested {
		sparing = append(sparing, answer("caller", schema.Victim, slices.Concat(d.Called, d.onward)))
	}
	sparing = append(sparing, answer("neither", schema.Bystander, d.Called))
	if d.Harmless {
		return slices.Concat(sparing, accusing)
	}
	return slices.Concat(accusing, sparing)
}

// Blamed is what the standing statements of a case say about its attackers.
type Blamed struct {
	Values    []string // sources, indicators and networks
	Rows      []hotline.TrafficRow
	Incidents []string
}

// IsTargetOf reports whether a new row goes to a blamed address, from one that is not blamed.
func (b Blamed) IsTargetOf(row hotline.TrafficRow) bool {
	return slices.Contains(b.Values, row.Target) && !slices.Contains(b.Values, row.Source)
}

// IsCalledIn reports whether a new row is a call to an attacker's server. Other traffic to a blamed
// address may be an attack on a relay, and stays as it is.
func (b Blamed) IsCalledIn(row hotline.TrafficRow) bool {
	if !b.IsTargetOf(row) {
		return false
	}
	attacks := slices.DeleteFunc(slices.Clone(b.Rows), func(x hotline.TrafficRow) bool { return x.Source != row.Target })
	isSameService := func(x hotline.TrafficRow) bool { return x.SourcePort != 0 && x.SourcePort == row.TargetPort }
	isFromVictim := func(x hotline.TrafficRow) bool { return x.Target == row.Source }
	return len(attacks) == 0 || seq.Overlap(b.Incidents, calledTypes) ||
		slices.ContainsFunc(attacks, isSameService) || slices.ContainsFunc(b.Rows, isFromVictim)
}
