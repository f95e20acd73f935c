package practice

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/form"
)

// A task is the key of its texts.
type task string

const (
	taskAcknowledge task = "acknowledge"
	taskWarn        task = "warn"
	taskCorrect     task = "correct"
	taskStop        task = "stop"
	taskHandOver    task = "hand-over"
)

var tasks = []task{taskAcknowledge, taskWarn, taskCorrect, taskStop, taskHandOver}

// progress is what XA's log shows of the tasks.
type progress struct {
	flash *desk.InboxItem       // XB's warning; nil until it has come
	done  map[task]hotline.Time // when the log first showed a task done

	hasDraft   bool            // a statement of the officer waits for a colleague
	owesAck    bool            // a statement of XB waits for the officer
	reported   hotline.Time    // of our last warning or follow-up, about whatever; 0 if none
	toCorrect  *hotline.CaseID // where a warning of ours lists wrongSource
	asked      *hotline.CaseID // where we have last asked to stop, and not retracted that
	isAnswered bool            // XB has replied to that request
}

func (p *Practice) readProgress(ctx context.Context) (*progress, error) {
	// Drafts are read first. One that is released meanwhile is then seen twice, and not missed.
	reader := p.observer.Reader()
	drafts, err := reader.Drafts(ctx)
	if err != nil {
		return nil, err
	}
	var items []desk.InboxItem
	err = p.observer.Connection().ScanLog(ctx, desk.InboxRequest{NoLineTests: true}, func(it *desk.InboxItem) (bool, error) {
		items = append(items, *it)
		return true, nil
	})
	if err != nil {
		return nil, err
	}

	x := &progress{done: map[task]hotline.Time{}, hasDraft: len(drafts) > 0}
	var cases []hotline.CaseID
	for _, it := range slices.Backward(items) {
		x.addItem(&it)
		if it.Case != nil && !slices.Contains(cases, *it.Case) {
			cases = append(cases, *it.Case)
		}
	}
	for _, id := range cases {
		f, err := reader.FileOfCase(ctx, id)
		if err != nil {
			return nil, err
		}
		x.addWarnings(f, p.xa.Code)
		x.addRequests(f, p.xa.Code)
	}
	return x, nil
}

// finish notes that a task was done at a time. The earliest time counts.
func (x *progress) finish(t task, at hotline.Time) {
	if x.done[t] == 0 || at < x.done[t] {
		x.done[t] = at
	}
}

// addItem takes the statements of the log, the oldest first.
func (x *progress) addItem(it *desk.InboxItem) {
	if it.Direction == desk.Received {
		x.owesAck = x.owesAck || it.Ack != nil && !it.Ack.Acknowledged
		if it.Kind == hotline.KindAlert && x.flash == nil {
			x.flash = it
		}
		return
	}
	switch {
	case it.Kind == hotline.KindHandover:
		x.finish(taskHandOver, it.Time)
	case it.Kind == hotline.KindAcknowledgement && x.flash != nil && *it.Re == x.flash.ID:
		x.finish(taskAcknowledge, it.Time)
	}
}

// addWarnings looks for the warning about the log of the task, and for its correction.
func (x *progress) addWarnings(f *casefile.File, us hotline.Party) {
	var present []string // the desk offers to take back only what our last report lists
	for _, s := range f.Statements {
		isReport := s.Kind == hotline.KindAlert || form.IsFollowUp(s.Kind)
		if s.From != us || !isReport {
			continue
		}
		x.reported = max(x.reported, s.Time)
		listed := casefile.Listed(s.Body)
		if slices.Contains(listed, wrongSource) {
			x.finish(taskWarn, s.Time)
		}
		if !f.Retracted(s) {
			present = listed
		}
	}
	// A correction must leave something. Otherwise the officer begins with a new warning.
	if slices.Contains(present, wrongSource) && len(present) > 1 && !f.TakenBack() {
		x.toCorrect = &f.ID
	}

	for _, c := range f.Corrections() {
		if wrong, _ := c.Wrong(); c.Main.From == us && slices.Contains(wrong, wrongSource) {
			x.finish(taskCorrect, c.Main.Time)
		}
	}
}

// addRequests looks for a request to stop, and for our word after it that the traffic has ended.
func (x *progress) addRequests(f *casefile.File, us hotline.Party) {
	var request *casefile.Statement
	for _, s := range f.Statements {
		switch {
		case s.From != us:
			if request != nil && s.Kind == hotline.KindReply && s.Re == request.ID {
				x.isAnswered = true
			}
		case s.Kind == hotline.KindInquiry && slices.Contains(s.Requests, hotline.RequestStop) && !f.Retracted(s):
			request = s
			x.asked = &f.ID
			x.isAnswered = false
		case request != nil && f.Says(s) == hotline.TrafficEnded:
			x.finish(taskStop, s.Time)
		}
	}
}

// current returns the first task that is not done, or "".
func (x *progress) current() task {
	for _, t := range tasks {
		if x.done[t] == 0 {
			return t
		}
	}
	return ""
}

// began returns when the clock of a finished task started: with the FLASH, or with the end of
// whichever task was finished before it. It returns 0 for a task that was done before the FLASH.
func (x *progress) began(t task) hotline.Time {
	if x.flash == nil || x.done[t] < x.flash.Time {
		return 0
	}
	at := x.flash.Time
	if t == taskAcknowledge {
		return at // Its deadline runs whatever else the officer does.
	}
	for _, other := range x.done {
		if other < x.done[t] {
			at = max(at, other)
		}
	}
	return at
}
