package page

import (
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// Promise: the short name of a convention is in every text of a page and in a field of its own. It
// changes no key, id or label, so a node with the name and one without it open the same incident.
func TestInstrumentIsOnlyInTextsAndItsField(t *testing.T) {
	for _, event := range []Event{Due, Over, Test, Fault, NotReady, Suspended, SensorHit, Telephone} {
		plain := alarm()
		plain.Event = event
		named := plain
		named.instrument = "nuclear"
		for _, text := range []string{named.Line(), named.formatSentence(recipient{language: codebook.English}),
			named.formatFieldLines(), alertForNotice(&named).Annotations["instrument"]} {
			if !strings.Contains(text, "nuclear") {
				t.Errorf("%s: the name is missing from %q", event, text)
			}
		}
		if !reflect.DeepEqual(alertForNotice(&named).Labels, alertForNotice(&plain).Labels) {
			t.Errorf("%s: the name changes the labels", event)
		}
		var got noticeJSON
		if err := json.Unmarshal(named.JSON(), &got); err != nil {
			t.Fatal(err)
		}
		if got.Instrument != "nuclear" || got.Key != plain.Key || got.ID != plain.ID() {
			t.Errorf("%s: %s", event, named.JSON())
		}
		if strings.Contains(string(plain.JSON())+plain.formatFieldLines(), "instrument") {
			t.Errorf("%s: a page without a name has the field", event)
		}
	}
}

// Promise: under a second convention, each command in a page chooses that convention, in every
// language.
func TestCommandsOfPagesNameTheConvention(t *testing.T) {
	command := regexp.MustCompile(`hotline (--instrument nuclear )?[a-z]+`)
	for event, want := range map[Event]string{NotReady: "ready", Suspended: "ready", "root-key-replaced": "ready",
		"amendment": "documents"} {
		n := alarm()
		n.Event, n.instrument = event, "nuclear"
		texts := []string{n.Line()}
		for _, l := range codebook.Languages {
			texts = append(texts, n.formatSentence(recipient{language: l}))
		}
		for _, text := range texts {
			if got := command.FindAllString(text, -1); !slices.Equal(got, []string{"hotline --instrument nuclear " + want}) {
				t.Errorf("%s: the commands are %q in %q", event, got, text)
			}
		}
	}
}
