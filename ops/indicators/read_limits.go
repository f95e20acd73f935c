package indicators

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/ops/input/strict"
)

// Limits on the JSON of all files of a report. A value of two bytes takes far more in memory, so
// MaxDocument alone would allow gigabytes.
const (
	maxJSONDepth    = 64
	maxJSONObjects  = 500_000
	maxJSONElements = 1_000_000 // elements of lists, and values outside any
	maxJSONMembers  = 100_000   // members of one object
	maxJSONText     = 8 << 20   // bytes of a value that is decoded, which a file in a report is not
)

// maxHeld limits what reading a report holds at one time, in bytes. It leaves room within 200 MB
// for the program and its garbage. The parts of a report are charged by the sizes below, and not by
// the real heap, so that every machine accepts the same reports.
const (
	maxHeld = 140_000_000
	// A large report may hold more, so that a real one of MaxDocument is read.
	heldPerByte = 12

	sizeOfSTIXObject  = 344
	sizeOfSTIXIndex   = 80 // for each object
	sizeOfSTIXDetails = 360
	sizeOfMISPElement = 536
	sizeOfMISPSet     = 228
	sizeOfRecord      = 224
	sizeOfEndpoint    = 64
	sizeOfAddress     = 60 // in the table of addresses
	sizeOfFinding     = 178
	sizeOfOmission    = 80
	sizeOfText        = 24 // without its bytes
	sizeOfLink        = 32 // between a STIX object and one that contains it
)

var errTooMuchHeld = errors.New("the report has too many objects and addresses for one reading: split it")

// hold charges bytes, or returns them if n is negative. After the first excess the report is
// refused, so readers stop when they see it.
func (c *trafficCollector) hold(n int) {
	if c.held += n; c.held > max(maxHeld, heldPerByte*c.input) && c.excess == nil {
		c.excess = errTooMuchHeld
	}
}

// limitAddresses refuses the report if it has n addresses or pairs, and those are too many.
func (c *trafficCollector) limitAddresses(n int) {
	if n > maxFindings && c.excess == nil {
		c.excess = fmt.Errorf("the report names more than %d addresses or pairs: split it", maxFindings)
	}
}

// sizeOfTexts returns the memory of texts in a list.
func sizeOfTexts[T ~string](texts ...T) (n int) {
	for _, text := range texts {
		if text != "" {
			n += sizeOfText + len(text)
		}
	}
	return n
}

// checkJSONSize refuses files that exceed a limit, before any is decoded. It leaves errors of
// encoding and syntax to splitJSONValues.
func checkJSONSize(files []reportFile) error {
	var c jsonCounter
	for _, f := range files {
		if text, err := strict.Text(f.data); err == nil {
			if err := c.count(text); err != nil {
				return err
			}
		}
	}
	return nil
}

type jsonCounter struct {
	dec               jsontext.Decoder
	objects, elements int
}

func (c *jsonCounter) count(text []byte) error {
	// Finding a repeated name would take memory for each.
	c.dec.Reset(bytes.NewBuffer(text), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	for {
		around, tokens := c.dec.StackIndex(c.dec.StackDepth())
		token, err := c.dec.ReadToken()
		if err != nil {
			return nil
		}
		if token.Kind() == '{' {
			c.objects++
		}
		if around != '{' && token.Kind() != ']' {
			c.elements++
		}
		switch {
		case c.dec.StackDepth() > maxJSONDepth:
			return fmt.Errorf("the report is nested more than %d levels deep: export it again", maxJSONDepth)
		case c.objects > maxJSONObjects:
			return fmt.Errorf("the report has more than %d JSON objects: split it", maxJSONObjects)
		case c.elements > maxJSONElements:
			return fmt.Errorf("the report has more than %d elements in its lists: split it", maxJSONElements)
		case around == '{' && tokens > 2*maxJSONMembers:
			return fmt.Errorf("an object of the report has more than %d members: split it", maxJSONMembers)
		}
	}
}

// rawJSON is a json.RawMessage that shares the bytes given to json.Unmarshal, which nothing here
// changes. Copies would hold a report once for each list and wrapper around its content.
type rawJSON []byte

func (r *rawJSON) UnmarshalJSON(raw []byte) error {
	*r = raw
	return nil
}
