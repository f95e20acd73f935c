package page

import (
	"encoding/json"
	"reflect"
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
