package sensor

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline"
)

// maxCached bounds the rules that are kept with their texts from line to line. Beyond the bound all
// are forgotten at once.
const maxCached = 4096

// eve reads EVE lines (Suricata user guide, "EVE JSON Format").
type eve struct {
	opt    *Options
	scan   objects
	line   eveLine
	fields fields  // of line
	nested objects // reads alert
	alert  eveAlert
	inner  fields // of alert
	seen   observation
	rules  map[string]rule
	digest []byte
	pieces []byte // of a line that Docker has split
}

// eveLine are the members of an EVE object that this reader uses, as they are written.
type eveLine struct {
	timestamp, flowID, eventType, host, srcIP, srcPort, destIP, destPort, proto, alert member
	// of an envelope
	event, message, log, journal member
}

// rule holds the conclusions from the texts of one rule.
type rule struct {
	signature, family string
	counts, listed    bool
	reflects, called  bool
}

func newEVE(opt *Options) *eve {
	d := &eve{opt: opt, rules: make(map[string]rule)}
	l := &d.line
	d.fields = fields{"timestamp": &l.timestamp, "flow_id": &l.flowID, "event_type": &l.eventType,
		"host": &l.host, "src_ip": &l.srcIP, "src_port": &l.srcPort,
		"dest_ip": &l.destIP, "dest_port": &l.destPort, "proto": &l.proto, "alert": &l.alert,
		"event": &l.event, "message": &l.message,
		"log": &l.log, "MESSAGE": &l.journal}
	a := &d.alert
	d.inner = fields{"action": &a.action, "gid": &a.gid, "signature_id": &a.id, "signature": &a.signature,
		"category": &a.category, "source": &a.source, "target": &a.target}
	return d
}

var (
	wordEventType = []byte(`"event_type"`)
	wordAlert     = []byte(`"alert"`)
	wordEscape    = []byte(`\u`)
)

// otherEvent reports, without decoding the line, that a line is no alert. Such a line is an object
// that names its event type and lacks the text "alert", plain or with an escape: only \u can stand
// for a letter. The rest of the line may be unsound JSON. Nine lines of ten are records of flows,
// names and files, and are only counted.
func otherEvent(raw []byte) bool {
	return raw[0] == '{' && raw[len(raw)-1] == '}' && bytes.Contains(raw, wordEventType) &&
		!bytes.Contains(raw, wordAlert) && !bytes.Contains(raw, wordEscape)
}

// decode reads one line. It returns errNothing for a line of another event type and for a rule that
// does not count.
func (d *eve) decode(raw []byte) (*observation, error) {
	if otherEvent(raw) {
		return nil, errNothing
	}
	if err := d.fill(raw, maxEnvelopes); err != nil {
		return nil, err
	}
	event, err := d.line.eventType.text()
	switch {
	case err != nil || event == "":
		return nil, errors.New("event_type is missing or no text")
	case event != "alert":
		return nil, errNothing // another event type may use the other members as it likes
	}
	return d.observe()
}

// maxEnvelopes bounds the envelopes around one event.
const maxEnvelopes = 2

// fill reads the members of an event. Other programs put an event into an envelope: AWS Network
// Firewall as the object "event", Logstash as the text "message", Elastic as the text
// "event.original", Docker as the text "log", journalctl as the text "MESSAGE".
func (d *eve) fill(raw []byte, envelopes int) error {
	if err := d.scan.read(raw, d.fields); err != nil {
		return fmt.Errorf("not an EVE object: %w", err)
	}
	if k := d.line.eventType.kind; envelopes == 0 || k != 0 && k != 'n' {
		return nil
	}
	unwrap := d.line.unwrap
	if d.line.log.kind == '"' {
		unwrap = func() ([]byte, error) { return d.output(unquote(d.line.log.raw)) }
	} else if d.line.journal.kind == '"' {
		unwrap = func() ([]byte, error) { return d.output(unquote(d.line.journal.raw) + "\n") }
	}
	inside, err := unwrap()
	if err != nil || inside == nil {
		return err
	}
	return d.fill(inside, envelopes-1)
}

// dockerPiece is the size in bytes at which Docker splits a line. Only the last piece ends in a
// line break.
const dockerPiece = 16 << 10

// output returns the event in a line of Suricata's standard output. It returns errNothing for
// Suricata's messages, which share that stream, and for a piece that more pieces follow.
func (d *eve) output(text string) ([]byte, error) {
	if strings.HasPrefix(text, `{"timestamp"`) {
		d.pieces = nil // a line that lost its end must not cost the next one too
	}
	line := append(d.pieces, text...)
	d.pieces = nil
	switch start := bytes.IndexByte(line, '{'); {
	case len(line) > MaxLine:
		return nil, fmt.Errorf("longer than %d bytes", MaxLine)
	case len(text) >= dockerPiece && !strings.HasSuffix(text, "\n") && !jsontext.Value(line).IsValid():
		d.pieces = line
		return nil, errNothing
	case start == 0, start > 0 && bytes.Contains(line, wordEventType):
		return line[start:], nil
	case bytes.HasSuffix(bytes.TrimSpace(line), []byte("}")):
		return nil, errors.New("the end of an event whose beginning is missing")
	}
	return nil, errNothing
}

// unwrap returns the event in an envelope, or nil.
func (l *eveLine) unwrap() ([]byte, error) {
	holder := l.message
	if l.event.kind == '{' {
		var original member
		if err := l.event.inside(fields{"original": &original}); err != nil || original.kind == 0 {
			return l.event.raw, err
		}
		holder = original
	}
	text, err := holder.text()
	if err != nil || !strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil, err
	}
	return []byte(text), nil
}

// observe checks an alert line and settles its two ends.
func (d *eve) observe() (*observation, error) {
	var r reading
	l := &d.line
	stamp, protocol := r.text(&l.timestamp), r.text(&l.proto)
	from, to := r.text(&l.srcIP), r.text(&l.destIP)
	d.seen = observation{flow: r.number(&l.flowID, math.MaxUint64),
		fromPort: uint16(r.number(&l.srcPort, math.MaxUint16)),
		destPort: uint16(r.number(&l.destPort, math.MaxUint16)), sensor: d.opt.Sensor, nature: hotline.HitAttack}
	if r.err != nil {
		return nil, r.err
	}
	if from == "" && to == "" {
		return nil, errNothing // a decoder's event about a packet without addresses
	}
	o := &d.seen
	o.port = o.destPort
	err := o.takeTime(stamp, d.opt.Zone)
	if err != nil {
		return nil, err
	}
	if o.sender, err = parseEnd("src_ip", from); err != nil {
		return nil, err
	}
	if o.addressee, err = parseEnd("dest_ip", to); err != nil {
		return nil, err
	}
	o.from, o.to = o.sender, o.addressee
	if o.sensor == "" {
		o.sensor = l.sensorName()
	}
	if o.protocol = clean(strings.ToUpper(protocol), hotline.MaxHitName); o.protocol == "" {
		o.protocol = "UNKNOWN"
	}
	return o, d.takeAlert(o)
}

// sensorName returns the text of "host", or its member "name": Filebeat writes an object there.
func (l *eveLine) sensorName() string {
	name := l.host
	if l.host.kind == '{' {
		_ = l.host.inside(fields{"name": &name}) // sound since the line was read
	}
	text, _ := name.text()
	return clean(text, hotline.MaxHitName)
}

// eveAlert holds the members of the object "alert".
type eveAlert struct {
	action, gid, id, signature, category, source, target member
}

// takeAlert sets the rule that matched, attacker and target if the rule names them, and the nature
// of the event.
func (d *eve) takeAlert(o *observation) error {
	a := &d.alert
	if err := d.nested.inside(&d.line.alert, d.inner); err != nil {
		return err
	}
	var r reading
	action := r.text(&a.action)
	matched := d.ruleOf(a, &r)
	if r.err != nil {
		return r.err
	}
	if err := o.takeRoles(a); err != nil {
		return err
	}
	if action == "blocked" {
		o.remarks |= remarkBlocked
	}
	if !matched.counts {
		return errNothing
	}
	o.signature, o.family, o.listed = matched.signature, matched.family, matched.listed
	switch {
	case matched.called:
		o.nature = hotline.HitInfected
	case matched.reflects && !o.named && o.protocol == "UDP" && d.opt.reflects(o.fromPort):
		o.nature = hotline.HitReflector
	}
	o.remarks |= natureRemarks[o.nature]
	return nil
}

// takeRoles takes attacker and target from alert.source and alert.target. They exist only for rules
// with the keyword "target", and can be the reverse of src_ip and dest_ip: a rule can match an
// answer of the victim. One of the two alone is ignored.
func (o *observation) takeRoles(a *eveAlert) error {
	from, _, err := eveEnd(&a.source)
	if err != nil {
		return err
	}
	to, port, err := eveEnd(&a.target)
	if err != nil {
		return err
	}
	if a.source.kind != '{' || a.target.kind != '{' {
		o.remarks |= remarkRoles
		return nil
	}
	if o.from, err = parseEnd("alert.source.ip", from); err != nil {
		return err
	}
	if o.to, err = parseEnd("alert.target.ip", to); err != nil {
		return err
	}
	o.port, o.named = port, true
	return nil
}

// eveEnd is one end as named by a rule with the keyword "target".
func eveEnd(m *member) (addr string, port uint16, err error) {
	var ip, number member
	if err := m.inside(fields{"ip": &ip, "port": &number}); err != nil {
		return "", 0, fmt.Errorf("alert.%w", err)
	}
	var r reading
	return r.text(&ip), uint16(r.number(&number, math.MaxUint16)), r.err
}

// ruleOf returns text, family and kind of evidence of the rule that matched. The same few rules
// match again and again, so their conclusions are kept.
func (d *eve) ruleOf(a *eveAlert, r *reading) rule {
	gid, id := r.number(&a.gid, math.MaxUint64), r.number(&a.id, math.MaxUint64)
	d.digest = append(append(append(d.digest[:0], a.signature.raw...), 0), a.category.raw...)
	if known, ok := d.rules[string(d.digest)]; ok && len(a.signature.raw) > len(`""`) {
		return known
	}
	signature, category := clean(r.text(&a.signature), hotline.MaxHitText),
		clean(r.text(&a.category), hotline.MaxHitText)
	if r.err != nil {
		return rule{}
	}
	nameless := signature == ""
	if nameless {
		signature = fmt.Sprintf("rule %d:%d", gid, id)
	}
	m := rule{signature: signature, family: family(signature, category), counts: d.opt.counts(signature, category),
		listed:   onList(signature, d.opt.Lists) || onList(category, d.opt.Lists),
		reflects: holdsWord(signature, "amplif", "reflect", "monlist"), called: holdsWord(signature, "sinkhole")}
	if !nameless {
		if len(d.rules) == maxCached {
			clear(d.rules)
		}
		d.rules[string(d.digest)] = m
	}
	return m
}

// family returns the common name of rules with one purpose: the first two words in rule sets with
// such a convention ("ET SCAN", "GPL SNMP"), and the category of the rule elsewhere.
func family(signature, category string) string {
	words := strings.Fields(signature)
	if len(words) >= 2 {
		switch words[0] {
		case "ET", "ETPRO", "GPL", "SURICATA":
			return words[0] + " " + words[1]
		}
	}
	if category != "" {
		return category
	}
	return signature
}
