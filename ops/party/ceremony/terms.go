package ceremony

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// millis is a duration in milliseconds with the text form 1h30m0s.
type millis int64

// missing is the initial value of each duration before parsing. It is invalid, so a draft with a
// deleted line is refused.
const missing millis = -1

// MarshalText returns the text form that UnmarshalText reads.
func (m millis) MarshalText() ([]byte, error) {
	return []byte((time.Duration(m) * time.Millisecond).String()), nil
}

// UnmarshalText reads 15m or 1h30m, in whole milliseconds.
func (m *millis) UnmarshalText(text []byte) error {
	v, err := ParseDuration(string(text))
	*m = millis(v)
	return err
}

// ParseDuration parses a duration such as 20s or 1h30m, and returns it in milliseconds.
func ParseDuration(text string) (int64, error) {
	d, err := strict.Duration(text)
	if err != nil {
		return 0, hotline.Refuse(hotline.CodeDocument, "%v", err)
	}
	if d%time.Millisecond != 0 {
		return 0, hotline.Refuse(hotline.CodeDocument,
			"%q is not a duration in whole milliseconds: write it like 20s or 1h30m", text)
	}
	return d.Milliseconds(), nil
}

// limitsByPrecedence holds one time limit for each of the four precedences.
type limitsByPrecedence struct {
	Flash     millis `toml:"FLASH"`
	Immediate millis `toml:"IMMEDIATE"`
	Priority  millis `toml:"PRIORITY"`
	Routine   millis `toml:"ROUTINE"`
}

// termsText is the table of a convention's terms in a TOML draft.
type termsText struct {
	Profile      string             `toml:"profile" comment:"The shipped profile from which these terms were made; only a name."`
	Assess       millis             `toml:"assess" comment:"Detection to assessment."`
	Alert        limitsByPrecedence `toml:"alert,inline" comment:"Assessment to alert, by precedence."`
	AlertCap     millis             `toml:"alert_cap" comment:"An alert is never later than this after detection."`
	FirstAttempt limitsByPrecedence `toml:"first_attempt,inline" comment:"Committed to first attempt of delivery."`
	NextPath     limitsByPrecedence `toml:"next_path,inline" comment:"No receipt: another path is tried."`
	NonDelivery  limitsByPrecedence `toml:"non_delivery,inline" comment:"No receipt: non-delivery is recorded and the operator told to use the other channel."`
	Acknowledge  limitsByPrecedence `toml:"acknowledge,inline" comment:"Received to acknowledged by a person."`
	Ratify       millis             `toml:"ratify" comment:"A FLASH released by one officer to its ratification."`
	LineTest     millis             `toml:"line_test" comment:"Interval of line tests for each pair; 0s: none."`
	LineReply    millis             `toml:"line_reply" comment:"Line test to reply."`
	OneOfficer   *bool              `toml:"one_officer_flash" comment:"One releaser alone may send an ACTUAL FLASH alert."`
	Automatic    *bool              `toml:"automatic_alert" comment:"The group itself sends an alert when a case was signed NOTIFIABLE and no officer released the alert in time."`
	Supplement   millis             `toml:"supplement" comment:"Alert to supplement; here and below 0s: no such clock."`
	Progress     limitsByPrecedence `toml:"progress,inline" comment:"Alert or report to the next progress report, by precedence of the alert."`
	Final        millis             `toml:"final" comment:"Alert to final report."`
	Reply        limitsByPrecedence `toml:"reply,inline" comment:"Inquiry, or interim reply, to reply."`
	Assist       limitsByPrecedence `toml:"assist,inline" comment:"Assistance request, or PENDING, to response."`
	Consult      millis             `toml:"consult" comment:"Consult, or interim reply, to reply."`
	Threshold    *uint64            `toml:"threshold" comment:"So many answers of yes make a case notifiable; 0: the answers decide nothing."`
	LineAlarm    *uint64            `toml:"line_alarm" comment:"So many line tests in a row that fail wake the desk on either side; 0: none."`
	WatchTest    millis             `toml:"watch_test" comment:"Interval in which a person of each party answers a test by name; 0s: none."`
	Contacts     millis             `toml:"contacts" comment:"Contact data confirmed to confirmed again; 0s: no such clock."`
}

func termsToDraftForm(t hotline.Terms) termsText {
	text := termsText{Profile: t.Profile, OneOfficer: &t.OneOfficer, Automatic: &t.Automatic,
		Threshold: &t.Threshold, LineAlarm: &t.LineAlarm}
	for _, c := range linkTimeLimitFields(&text, &t) {
		for i, d := range c.lanes {
			*c.text[i] = millis(*d)
		}
	}
	return text
}

// termsWithUnsetDurations returns terms to decode TOML into. Every duration is marked as missing,
// so that one which the TOML omits can be detected.
func termsWithUnsetDurations() (text termsText) {
	for _, c := range linkTimeLimitFields(&text, new(hotline.Terms)) {
		for _, m := range c.text {
			*m = missing
		}
	}
	return text
}

func (t termsText) toTerms() (hotline.Terms, error) {
	if t.OneOfficer == nil || t.Automatic == nil {
		return hotline.Terms{}, hotline.Refuse(hotline.CodeDocument,
			"terms: one_officer_flash and automatic_alert must both be there")
	}
	if t.Threshold == nil || t.LineAlarm == nil {
		return hotline.Terms{}, hotline.Refuse(hotline.CodeDocument,
			"terms: threshold and line_alarm must both be there, 0 for none")
	}
	terms := hotline.Terms{Profile: t.Profile, OneOfficer: *t.OneOfficer, Automatic: *t.Automatic,
		Threshold: *t.Threshold, LineAlarm: *t.LineAlarm}
	for _, c := range linkTimeLimitFields(&t, &terms) {
		for i, d := range c.lanes {
			*d = int64(*c.text[i])
		}
	}
	return terms, nil
}

// timeLimit is one named time limit of the convention: a single duration, or one per precedence.
type timeLimit struct {
	name  string
	lanes []*int64
	text  []*millis // the fields of the TOML draft that hold the same durations
}

func timeLimitFieldsOf(t *hotline.Terms) []timeLimit { return linkTimeLimitFields(new(termsText), t) }

// linkTimeLimitFields links each time limit in t to the field of the same name in the draft, in the
// draft's order.
func linkTimeLimitFields(text *termsText, t *hotline.Terms) (list []timeLimit) {
	drafted, terms := reflect.ValueOf(text).Elem(), reflect.ValueOf(t).Elem()
	for field, value := range drafted.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
		switch m := value.Addr().Interface().(type) {
		case *millis:
			list = append(list, timeLimit{name, []*int64{terms.FieldByName(field.Name).Addr().Interface().(*int64)},
				[]*millis{m}})
		case *limitsByPrecedence:
			d := terms.FieldByName(field.Name).Addr().Interface().(*hotline.Durations)
			list = append(list, timeLimit{name, []*int64{&d[0], &d[1], &d[2], &d[3]},
				[]*millis{&m.Flash, &m.Immediate, &m.Priority, &m.Routine}})
		}
	}
	return list
}

// ScaleTerms multiplies every duration by num/den, for drills and demonstrations. The shortest
// result is one second, and a term that is off stays off. num and den are 1 to 1,000,000.
func ScaleTerms(t *hotline.Terms, num, den int64) error {
	const most = 1_000_000
	if num < 1 || den < 1 || num > most || den > most {
		return hotline.Refuse(hotline.CodeDocument, "scale %d/%d: both numbers are 1 to %d", num, den, most)
	}
	for _, c := range timeLimitFieldsOf(t) {
		for _, d := range c.lanes {
			if *d != 0 {
				*d = max(*d*num/den, 1000)
			}
		}
	}
	return t.Validate()
}

// SetTerm changes one term by its name in the draft: "acknowledge.FLASH=20s", "acknowledge=1h" for
// all four precedences, "line_test=0s", "automatic_alert=false". DraftConvention checks the limits
// with Terms.Validate.
func SetTerm(t *hotline.Terms, setting string) error {
	name, value, ok := strings.Cut(setting, "=")
	if !ok {
		return hotline.Refuse(hotline.CodeDocument,
			"setting %q has no value: write NAME=VALUE, like acknowledge.FLASH=20s", setting)
	}
	if flag := map[string]*bool{"one_officer_flash": &t.OneOfficer,
		"automatic_alert": &t.Automatic}[name]; flag != nil {
		v, err := strconv.ParseBool(value)
		if err != nil {
			return hotline.Refuse(hotline.CodeDocument, "%s is true or false, not %q", name, value)
		}
		*flag = v
		return nil
	}
	if count := map[string]*uint64{"threshold": &t.Threshold, "line_alarm": &t.LineAlarm}[name]; count != nil {
		v, err := strconv.ParseUint(value, 10, 64)
		if err != nil {
			return hotline.Refuse(hotline.CodeDocument, "%s is a number, not %q", name, value)
		}
		*count = v
		return nil
	}
	name, precedence, single := strings.Cut(name, ".")
	all := timeLimitFieldsOf(t)
	i := slices.IndexFunc(all, func(c timeLimit) bool { return c.name == name })
	if i < 0 || single && len(all[i].lanes) == 1 {
		return hotline.Refuse(hotline.CodeDocument,
			"there is no term %q; known are %s, one_officer_flash, automatic_alert, threshold, line_alarm",
			setting, timeLimitNames(all))
	}
	v, err := ParseDuration(value)
	if err != nil {
		return err
	}
	for lane, d := range all[i].lanes {
		if !single || hotline.Precedence(lane+1).String() == precedence {
			*d, ok = v, false
		}
	}
	if ok { // The text after the dot is not the name of a precedence.
		return hotline.Refuse(hotline.CodeDocument, "%q is no precedence: FLASH, IMMEDIATE, PRIORITY or ROUTINE",
			precedence)
	}
	return nil
}

func timeLimitNames(all []timeLimit) string {
	var names []string
	for _, c := range all {
		name := c.name
		if len(c.lanes) > 1 {
			name += "[.PRECEDENCE]"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

// ParseFraction parses a fraction such as "2/3" or "1/60".
func ParseFraction(text string) (num, den uint64, err error) {
	a, b, ok := strings.Cut(text, "/")
	num, err1 := strconv.ParseUint(a, 10, 32)
	den, err2 := strconv.ParseUint(b, 10, 32)
	if !ok || err1 != nil || err2 != nil || den == 0 {
		return 0, 0, hotline.Refuse(hotline.CodeDocument, "%q is no fraction: write it like 2/3", text)
	}
	return num, den, nil
}

// toStdTime returns t in UTC. Zero stays zero.
func toStdTime(t hotline.Time) time.Time {
	if t == 0 {
		return time.Time{}
	}
	return t.Std()
}

// fromStdTime is the inverse of toStdTime. It cuts off fractions of a millisecond.
func fromStdTime(t time.Time) hotline.Time {
	if t.IsZero() {
		return 0
	}
	return hotline.TimeOf(t)
}

// ParseTime reads a time as strict.Time does: 2026-03-01T12:00:00Z, or 2026-03-01 for midnight UTC.
func ParseTime(text string) (hotline.Time, error) {
	t, _, err := strict.Time(text)
	if err != nil {
		return 0, hotline.Refuse(hotline.CodeDocument, "%v", err)
	}
	return fromStdTime(t), nil
}
