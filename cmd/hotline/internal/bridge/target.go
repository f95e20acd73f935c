package bridge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer"
)

// The pause after a failure doubles from minPause to maxPause.
const (
	minPause = time.Second
	maxPause = time.Minute
)

// A sink is where a target's statements go.
type sink interface {
	// initStorage creates the sink's folders and restores its files. It runs before the first
	// delivery, and again after a failure.
	initStorage() error
	// caughtUp follows each initStorage, once the sink has got all that the log held by then.
	caughtUp() error
	// accepts reports whether the sink has a use for the statement of an event.
	accepts(*client.Event) bool
	// deliver returns nil once the statement is safe at the target, except in a feed, which needs a
	// flush after it. It may get a statement twice.
	deliver(context.Context, *outgoingStatement) error
}

// outgoingStatement is a statement to be delivered, whose TLP label the target may get.
type outgoingStatement struct {
	event *client.Event
	// statement is nil if it cannot be verified or opened; then unreadable says why.
	statement  *client.Statement
	unreadable string
}

// target follows the log for one sink. Only one goroutine uses it.
type target struct {
	targetConfig
	client *client.Client
	// session has the directory under which the events of this round are listed.
	session *officer.Session
	// keyCeiling is the strictest label that the key may read under that directory.
	keyCeiling hotline.TLP
	// find looks up a statement in the log by its id.
	find func(context.Context, hotline.ID) (*hotline.Statement, error)
	sink sink
	list sparedList // zero unless the sink is a feed
	dir  string     // directory of the target's stored state
	log  *slog.Logger

	// handled is the cursor up to which the sink has got the events, and stored that in the file.
	handled, stored string

	pause    time.Duration // delay before the next attempt; 0 while the target works
	refused  string        // see progress
	withheld int           // see progress
}

// progress is the stored state of a target.
type progress struct {
	Cursor string `json:"cursor"`
	Error  string `json:"error,omitempty"`
	// Refused says which addresses the last mail has missed.
	Refused string `json:"refused,omitempty"`
	// SparedError says why the feed keeps an earlier list of spared values.
	SparedError string `json:"spared_error,omitempty"`
	// Withheld is Status.Withheld up to the cursor.
	Withheld int `json:"withheld,omitempty"`
}

const progressFile = "cursor.json"

// followLog delivers statements until ctx ends, or until the group denies the key. After a change
// of the list of spared values it begins again, which publishes all events of a feed anew.
func (t *target) followLog(ctx context.Context) error {
	for {
		err := t.list.untilChanged(ctx, t.deliverAndRetry)
		if !errors.Is(err, errListChanged) {
			return err
		}
		t.logList()
	}
}

func (t *target) logList() {
	switch list := t.list.latest; {
	case list == nil:
	case list.Err() != nil:
		t.log.Error("the feed keeps its earlier list of spared values: correct the file", "why", t.list.fault())
	default:
		t.log.Info("the feed follows its list of spared values", "file", list.Path(), "skipped", list.Skipped())
	}
}

// deliverAndRetry is followLog for one version of the list.
func (t *target) deliverAndRetry(ctx context.Context) error {
	for {
		err := t.deliverAll(ctx, true)
		if ctx.Err() != nil {
			return nil
		}
		t.recordFailure(err)
		if f, ok := errors.AsType[*client.Error](err); ok && f.Code == string(hotline.CodeDenied) {
			return err
		}
		t.pause = min(max(2*t.pause, minPause), maxPause)
		t.log.Error("the target fails; its statements wait in the log", "why", err, "retry", t.pause)
		if !timing.Sleep(ctx, t.pause) {
			return nil
		}
	}
}

// wantsEvent reports whether an event has a statement for this target, whatever its label.
func (t *target) wantsEvent(e *client.Event) bool {
	return (e.Type == desk.EventReceived || e.Type == desk.EventAccepted) &&
		!e.Time.Std().Before(t.Since.at) && t.sink.accepts(e)
}

// handleEvent delivers the statement of an event, if the target may have it. The event's label
// already covers that of the statement's subject.
func (t *target) handleEvent(ctx context.Context, e *client.Event, fetched *client.Prefetched) error {
	if e.Type == desk.EventRecovered {
		t.log.Warn("the log was recovered", "consequence", e.Text)
	}
	if !t.wantsEvent(e) {
		return nil
	}
	if !t.TLP.allows(e.TLP) {
		t.log.Info("withheld: the label is above the target's ceiling", "kind", e.Kind, "id",
			e.ID.Short(), "tlp", e.TLP)
		if err := t.announceRetraction(ctx, e); err != nil {
			return err
		}
		if e.TLP >= t.keyCeiling { // events also list a retraction that the key may not read
			t.withheld++
		}
		return nil
	}
	st, err := fetched.Read(ctx, e)
	it := &outgoingStatement{event: e, statement: st}
	switch f, _ := errors.AsType[*client.Error](err); {
	case f != nil && (f.Code == string(hotline.CodeUnreadable) || f.Code == string(hotline.CodeBadSignature)):
		// A retry would not help, and one bad statement must not hold up all later ones.
		t.log.Warn("only the header is delivered", "id", e.ID.Short(), "why", f.Text)
		it.unreadable = f.Text
	case err != nil:
		return err
	case !t.TLP.allows(st.Label()):
		return fmt.Errorf("%w: statement %s is signed as %s, not %s", desk.ErrAnswer, e.ID.Short(), st.Label(), e.TLP)
	}
	if err := t.deliver(ctx, it); err != nil {
		return err
	}
	return t.sendDeferredRetractionNotice(ctx, e)
}

// contentRefusal and partialDelivery are the errors of page.NewForwarder that no retry would cure.
type (
	contentRefusal interface {
		error
		ContentRefused()
	}
	partialDelivery interface {
		error
		PartlyDelivered()
	}
)

func is[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// deliver hands a statement to the sink, so that a final refusal holds up no later one. Refused
// content is left out. If the rest is refused too, the fault is not in the statement, and it waits.
func (t *target) deliver(ctx context.Context, it *outgoingStatement) error {
	err := t.sink.deliver(ctx, it)
	if id := it.event.ID.Short(); is[contentRefusal](err) && it.statement != nil {
		t.log.Warn("the content is refused, so only the header is sent", "id", id, "why", err)
		err = t.sink.deliver(ctx, &outgoingStatement{event: it.event,
			unreadable: "The receiving server has refused the content. Read it with: hotline show " + id})
	}
	switch {
	case is[partialDelivery](err):
		t.log.Error("an address refuses a mail for good; the others have it", "id", it.event.ID.Short(), "why", err)
		t.refused = hotline.Printable(err.Error())
	case err == nil:
		t.refused = ""
	default:
		return err
	}
	return nil
}

func (t *target) loadProgress() (p progress, err error) {
	err = readJSON(filepath.Join(t.dir, progressFile), &p)
	return p, err
}

func (t *target) recordSuccess(cursor string) error {
	p := progress{Cursor: cursor, Refused: t.refused, SparedError: t.list.fault(), Withheld: t.withheld}
	if err := writeJSON(filepath.Join(t.dir, progressFile), p); err != nil {
		return err
	}
	t.stored = cursor
	if t.pause > 0 {
		t.pause = 0
		t.log.Info("the target works again")
	}
	return nil
}

// recordFailure stores the cause of a failure for Status. A cursor file that cannot be read is left
// as it is.
func (t *target) recordFailure(cause error) {
	if p, err := t.loadProgress(); err == nil {
		p.Error = hotline.Printable(cause.Error())
		if err := writeJSON(filepath.Join(t.dir, progressFile), p); err != nil {
			t.log.Error("cannot store the failure", "why", err)
		}
	}
}

// readJSON decodes a state file. A missing file leaves v unchanged.
func readJSON[T any](path string, v *T) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s is damaged: %w; remove the target's directory to deliver everything again", path, err)
	}
	return nil
}

// writeJSON replaces a state file durably.
func writeJSON[T any](path string, v T) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return keys.Replace(path, append(data, '\n'), 0o600)
}

// makeDir makes a directory, and removes the temporary files that a killed bridge left in it.
func makeDir(dir string, mode fs.FileMode) error {
	if err := os.MkdirAll(dir, mode); err != nil {
		return err
	}
	return keys.RemoveUnfinished(dir)
}

// caseFileName returns the name of the file with a sink's state for a case.
func caseFileName(c *hotline.CaseID) string { return string(c.Party) + "-" + c.ID.String() + ".json" }
