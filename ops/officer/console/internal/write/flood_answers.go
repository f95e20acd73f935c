package write

import (
	"bytes"
	"cmp"
	"compress/flate"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
)

// This file takes the log of a flood, and the answers about it.

// uploadLog reads a posted log while it arrives, and leads to the choices.
func uploadLog(r *request, i *session.Session) (*web.Response, error) {
	if r.ContentLength > flood.MaxBytes+auth.MaxForm {
		return nil, fault.SayWrong("", "flood-too-long")
	}
	// A browser shows no answer until it has sent all.
	defer io.Copy(io.Discard, r.Body)
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, fault.SayWrong("", "needed")
	}
	file, err := parts.NextPart()
	if err != nil || file.FileName() == "" {
		return nil, fault.SayWrong("", "needed")
	}
	x := &floodLog{in: i, answers: form.Answers{}}
	x.packed.Store(new(bytes.Buffer))
	packer, err := flate.NewWriter(x.packed.Load(), flate.BestSpeed)
	if err != nil {
		return nil, err
	}
	logs, upload := &r.signing.floods, io.TeeReader(file, packer)
	x.reading.Progress = func(lines int, _ int64) { logs.lines.Store(int64(lines)) }
	x.reading.Open = func() (io.ReadCloser, error) {
		logs.lines.Store(0)
		if upload != nil {
			return io.NopCloser(upload), nil
		}
		packed := x.packed.Load()
		if packed == nil {
			return nil, fault.Say(hotline.CodeStale, "", "sheet-gone")
		}
		return flate.NewReader(bytes.NewReader(packed.Bytes())), nil
	}
	x.counts, err = flood.Read(r.Context(), i.Session, x.reading)
	if err = cmp.Or(err, packer.Close()); err != nil {
		return nil, err
	}
	upload = nil
	x.continueFlood(i, r.URL.Query().Get("flood"))
	return r.holdLog(i, x), nil
}

// holdLog makes a new log the one that the officer works on, and leads to the choices.
func (r *request) holdLog(i *session.Session, x *floodLog) *web.Response {
	logs := &r.signing.floods
	x.spreadLocked(r, i) // No other request can reach x yet.
	x.expiry = time.AfterFunc(floodLifetime, func() { logs.drop(x) })
	logs.drop(logs.current.Load())
	logs.current.Store(x)
	return web.Redirect(floodPath(i))
}

// continueFlood proposes the answers that we gave for the flood to which a case belongs, if it goes
// on. With another status or target, a fresh log would open a second case with each state. The
// least count is not proposed, because it depends on the log.
func (x *floodLog) continueFlood(i *session.Session, caseKey string) {
	rows := i.CurrentStatus().Attacks
	n := slices.IndexFunc(rows, func(a board.AttackRow) bool { return a.ID.Key() == caseKey })
	if n < 0 || rows[n].Header == nil {
		return
	}
	x.proposeAnswersOf(&rows[n])
}

func (x *floodLog) proposeAnswersOf(request *board.AttackRow) {
	x.answers[schema.Status] = []string{request.Status.String()}
	if title := history.TitleOf(request.Body); title != "" {
		x.answers[schema.Title] = []string{title}
	}
	if !request.Header.TLP.MayPassOn() { // a signed request always has a label
		x.answers[schema.TLP] = []string{strings.TrimPrefix(request.Header.TLP.String(), "TLP:")}
	}
	asked := []board.AttackRow{*request}
	if request.Flood != nil {
		asked = request.Flood.Rows
	}
	for _, a := range asked {
		for _, row := range history.TrafficOf(a.Body).Rows {
			if row.Target != "" && !slices.Contains(x.earlier, row.Target) {
				x.earlier = append(x.earlier, row.Target)
			}
		}
	}
}

// proposeTargetsLocked proposes the targets of the earlier round. Only a log without open questions
// shows how it names them.
func (x *floodLog) proposeTargetsLocked() {
	if x.earlier == nil || len(x.counts.Doubts) > 0 {
		return
	}
	t := x.counts.TargetsLike(x.earlier)
	x.earlier = nil
	x.answers[otherTargetsAnswer] = []string{strings.Join(t.Chosen, ", ")}
	x.answers[flood.FieldServer] = []string{t.Server}
}

// proposeUrgencyLocked proposes IMMEDIATE, or the higher urgency with which we have asked about the
// chosen targets in one of some attacks.
func (x *floodLog) proposeUrgencyLocked(self hotline.Party, attacks []board.AttackRow) {
	t := x.targetsLocked()
	isChosen := func(row hotline.TrafficRow) bool {
		return row.Target != "" && (row.Target == t.Server || slices.Contains(t.Chosen, row.Target))
	}
	status := cmp.Or(x.answers.Text(schema.Status), hotline.Actual.String())
	x.urgency = hotline.Immediate
	for _, a := range attacks {
		isOurs := a.Header != nil && a.Header.From == self && a.Header.Status.String() == status
		if isOurs && slices.ContainsFunc(history.TrafficOf(a.Body).Rows, isChosen) {
			x.urgency = min(x.urgency, a.Header.Precedence)
		}
	}
}

// floodProgress tells the script of a waiting page how far the log has been read.
func floodProgress(r *request) (*web.Response, error) {
	text := r.TranslateFormText("flood-progress", "count", strconv.FormatInt(r.signing.floods.lines.Load(), 10))
	return r.Attachment("progress.txt", []byte(text)), nil
}

// The names of the answers that are no part of an inquiry's form.
const (
	fromAnswer         = flood.FieldFrom
	untilAnswer        = flood.FieldUntil
	otherTargetsAnswer = "other-targets"
	otherLeastAnswer   = "other-min-count"
	newCasesAnswer     = "new-cases"
)

// requestAnswers lists the questions of an inquiry that the form asks for all states, the main ones
// first.
var requestAnswers = []string{schema.Precedence, schema.Status, schema.Releaser, schema.Title, schema.Question,
	schema.Request, schema.PassOn, schema.Incident, schema.TLP}

// asked returns requestAnswers, and those that a paste has brought.
func (x *floodLog) asked() []string { return slices.Concat(requestAnswers, x.further) }

func floodFields(asked []string) []form.Field {
	fields := []form.Field{{Name: fromAnswer}, {Name: untilAnswer}, {Name: flood.FieldTargets, Many: true},
		{Name: otherTargetsAnswer}, {Name: flood.FieldServer}, {Name: flood.FieldLeast},
		{Name: otherLeastAnswer}, {Name: flood.FieldIgnore, Many: true}, {Name: newCasesAnswer}}
	for _, x := range form.Of(hotline.KindInquiry).Fields() {
		if slices.Contains(asked, x.Name) {
			fields = append(fields, x)
		}
	}
	return fields
}

// takeLocked takes the posted answers, and reads the log again if they change what counts.
func (x *floodLog) takeLocked(r *request, i *session.Session) {
	x.expiry.Reset(floodLifetime)
	if x.spread != nil {
		x.answers = form.Answers{} // The page had all fields. Otherwise those that it lacked stay.
	} else if len(x.counts.Doubts) == 0 {
		delete(x.answers, flood.FieldTargets) // A browser posts nothing if no box is ticked.
	}
	maps.Copy(x.answers, readAnswers(floodFields(x.asked()), r.PostForm))
	x.spread, x.failure = nil, nil
	if err := x.readAgainLocked(r, i); err != nil {
		x.failure = fault.Explain(err)
		return
	}
	x.spreadLocked(r, i)
}

// spreadLocked counts the sources, once the targets are chosen and no line is in doubt.
func (x *floodLog) spreadLocked(r *request, i *session.Session) {
	x.proposeTargetsLocked()
	targets := x.targetsLocked()
	hasTargets := len(targets.Chosen) > 0 || targets.Server != ""
	if !hasTargets || len(x.counts.Doubts) > 0 {
		return
	}
	choice, _ := x.choiceLocked() // Only the least count can be wrong, and the spread needs none.
	var err error
	if x.spread, err = x.counts.Spread(r.Context(), i.Session, r.Formatter(), choice); err != nil {
		x.failure = fault.Explain(err)
	}
}

func (x *floodLog) readAgainLocked(r *request, i *session.Session) (err error) {
	next := x.reading
	if next.From, err = x.timeLocked(fromAnswer); err != nil {
		return err
	}
	if next.To, err = x.timeLocked(untilAnswer); err != nil {
		return err
	}
	next.Answers = slices.Concat(next.Answers, r.PostForm[flood.FieldLines])
	for n, q := range x.counts.Questions(r.Formatter()) {
		typed := officer.Typed(r.PostForm.Get(questionName(n)))
		if typed == "" || q.Typed == nil || r.isAutosave() { // The officer may still be typing.
			continue
		}
		if q.Typed(typed) == "" {
			return fault.SayWrong("", "unfit")
		}
		next.Answers = append(next.Answers, q.Typed(typed))
	}
	if r.PostForm.Get("do") == "undo" {
		next.Answers = nil
	}
	if next.From == x.reading.From && next.To == x.reading.To && slices.Equal(next.Answers, x.reading.Answers) {
		return nil
	}
	counts, err := flood.Read(r.Context(), i.Session, next)
	if err == nil {
		x.reading, x.counts = next, counts
	}
	return err
}

func questionName(n int) string { return "lines-" + strconv.Itoa(n) }

// timeLocked returns one end of the period, which may be open.
func (x *floodLog) timeLocked(name string) (flood.End, error) {
	text := x.answers.Text(name)
	if text == "" {
		return flood.End{}, nil
	}
	if clock, ok := flood.ParseClock(text); ok {
		return clock, nil
	}
	t, _, err := strict.Time(text)
	if err != nil {
		return flood.End{}, fault.SayWrong(name, "unfit")
	}
	return flood.End{Time: hotline.TimeOf(t)}, nil
}

func (x *floodLog) targetsLocked() flood.Targets {
	typed := strings.FieldsFunc(x.answers.Text(otherTargetsAnswer), func(r rune) bool { return r == ',' || r == ';' })
	return flood.Targets{Chosen: slices.Concat(x.answers[flood.FieldTargets], typed),
		Server: x.answers.Text(flood.FieldServer)}
}

// choiceLocked returns what the officer has chosen. Unless a paste had addressees, all states are
// ticked.
func (x *floodLog) choiceLocked() (flood.Choice, error) {
	c := flood.Choice{Targets: x.targetsLocked(), To: x.to,
		NewCases: x.answers.Text(newCasesAnswer) != "", Answers: form.Answers{}}
	for _, code := range x.answers[flood.FieldIgnore] {
		c.Ignore = append(c.Ignore, hotline.Party(code))
	}
	if x.urgency != 0 {
		c.Answers[schema.Precedence] = []string{x.urgency.String()}
	}
	for _, name := range x.asked() {
		if len(x.answers[name]) > 0 {
			c.Answers[name] = x.answers[name]
		}
	}
	least := cmp.Or(x.answers.Text(otherLeastAnswer), x.answers.Text(flood.FieldLeast), "0")
	var err error
	if c.Least, err = strconv.ParseUint(strict.Plain(least), 10, 64); err != nil {
		return c, fault.SayWrong(flood.FieldLeast, "unfit")
	}
	return c, nil
}
