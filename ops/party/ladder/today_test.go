package ladder_test

import (
	"os"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ladder"
)

// Promise: the example ladder can be put in force on any day, even after the leaves in the example
// are over.
func TestExampleCanBePutInForceToday(t *testing.T) {
	text, err := os.ReadFile("../../deploy/ladder.example.toml")
	if err != nil {
		t.Fatal(err)
	}
	in := setting()
	in.Now = hotline.Time(time.Now().UnixMilli())
	third := in.Directory.Officers[0]
	for i := range in.Directory.Officers {
		o := &in.Directory.Officers[i]
		o.From, o.Until, o.Revoked = 1, in.Now+400*24*3600_000, 0
		if o.Name == "XA-L2" {
			third = *o
			third.Name = "XA-L3"
		}
	}
	in.Directory.Officers = append(in.Directory.Officers, third)
	if _, err := ladder.Compile(text, in); err != nil {
		t.Error(err)
	}
}
