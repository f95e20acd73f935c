package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/enclosed"
	"example.org/hotline/ops/node/internal/confine"
)

// Parser is the name of Parse for confine.Serve.
const Parser = "envelopes"

// quickLimit is how long one file may hold up the others.
const quickLimit = time.Second

// found is an enclosed.Content on its way from the child.
type found struct {
	Envelopes [][]byte
	Faults    []hotline.Refusal
	None      string
}

// Parse searches a file for envelopes. It runs in the child.
func Parse(file []byte) []byte {
	c := enclosed.Find(file)
	f := found{Envelopes: c.Envelopes}
	var r *hotline.Refusal
	for _, err := range c.Faults {
		if !errors.As(err, &r) {
			r = &hotline.Refusal{Text: err.Error()}
		}
		f.Faults = append(f.Faults, *r)
	}
	if errors.As(c.None, &r) {
		f.None = r.Text
	}
	reply, _ := json.Marshal(&f) // bytes and strings always encode
	return reply
}

// contentOf takes nothing on trust: a file may have taken over the child. Envelopes are signed, and
// are verified when they are imported.
func contentOf(reply []byte) (c enclosed.Content) {
	const maxFaults, maxText = 64, 1000
	refusal := func(code hotline.Code, text string) error {
		if code != hotline.CodeTooLarge {
			code = hotline.CodeMalformed // any other might have the file read again for ever
		}
		return hotline.Refuse(code, "%.*s", maxText, hotline.Printable(text))
	}
	var f found
	if err := json.Unmarshal(reply, &f); err != nil {
		return faulty(refusal("", "the parser's reply cannot be read"))
	}
	c.Envelopes = f.Envelopes
	for _, r := range f.Faults[:min(len(f.Faults), maxFaults)] {
		c.Faults = append(c.Faults, refusal(r.Code, r.Text))
	}
	if len(c.Envelopes)+len(c.Faults) == 0 {
		c.None = refusal("", f.None)
	}
	return c
}

func faulty(err error) enclosed.Content { return enclosed.Content{Faults: []error{err}} }

// fileParser searches files in child processes. A file that crashes the first child, or keeps it
// for long, gets a second try in the background, while the other files go on.
type fileParser struct {
	quick, patient *confine.Child
	busy           atomic.Bool // patient is in use
	background     sync.WaitGroup
}

// secondTry is the state of a file that the first child did not finish.
type secondTry struct {
	begun  bool
	result atomic.Pointer[enclosed.Content]
}

var errSecondTry = hotline.Refuse(hotline.CodeBusy, "it is hard to read, and is being tried again")

// newFileParser returns nil if newChild is nil.
func newFileParser(newChild func(parser string) *confine.Child) *fileParser {
	if newChild == nil {
		return nil
	}
	p := &fileParser{quick: newChild(Parser), patient: newChild(Parser)}
	p.quick.Limit = quickLimit
	return p
}

// read returns the content of a file. A nil parser reads it in this process.
func (p *fileParser) read(ctx context.Context, path string, a *fileImport) enclosed.Content {
	if p == nil {
		return enclosed.Read(path)
	}
	if a.second == nil {
		c, crash := parseIn(ctx, p.quick, path)
		if crash == nil {
			return c
		}
		a.second = new(secondTry)
	}
	try := a.second
	if c := try.result.Load(); c != nil {
		if len(c.Envelopes) > 0 || !isPermanentFailure(preferRetryableError(c.Faults, c.None)) {
			a.second = nil // only a refusal is worth its memory
		}
		return *c
	}
	if !try.begun && p.busy.CompareAndSwap(false, true) {
		try.begun = true
		p.background.Go(func() {
			defer p.busy.Store(false)
			defer p.patient.Stop()
			c, crash := parseIn(ctx, p.patient, path)
			if crash != nil {
				c = faulty(hotline.Refuse(hotline.CodeMalformed, "it is set aside, because %v", crash))
			}
			try.result.Store(&c)
		})
	}
	return faulty(errSecondTry)
}

func parseIn(ctx context.Context, child *confine.Child, path string) (_ enclosed.Content, crash error) {
	file, err := chain.ReadFile(path, enclosed.MaxFile)
	if err != nil {
		return faulty(err), nil
	}
	switch reply, err := child.Call(ctx, file); {
	case errors.Is(err, confine.ErrCrashed):
		return enclosed.Content{}, err
	case err != nil:
		return faulty(err), nil
	default:
		return contentOf(reply), nil
	}
}

// rest ends the first child, so that what one batch did to it does not meet the next.
func (p *fileParser) rest() {
	if p != nil {
		p.quick.Stop()
	}
}

// wait waits for the second try, which ends with the context of its poll.
func (p *fileParser) wait() {
	if p != nil {
		p.background.Wait()
	}
}
