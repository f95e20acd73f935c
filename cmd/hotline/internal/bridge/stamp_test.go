package bridge

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/indicators/spared"
)

// openCase hands the feed the alert of case n, without a flush.
func (x *followedFeed) openCase(n byte) (eventFile string) {
	x.Helper()
	it := statementItem(n, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "one.example.com")
	it.event.Case.ID = hotline.ID{n}
	x.must(x.deliver(x.Context(), it))
	return filepath.Join(x.dir, indicators.CaseUUID(it.event.Case.Key())+".json")
}

func (x *followedFeed) countListed() int {
	x.Helper()
	var manifest map[string]json.RawMessage
	x.must(readJSON(filepath.Join(x.dir, manifestFile), &manifest))
	return len(manifest)
}

// Promise: a start reads no record or event if nothing has changed, and follows a changed list.
func TestUnchangedFeedIsNotBuiltAgain(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		x.alert(2, hotline.TLPGreen, "ongoing", greenSource)
		if x.restart(hotline.TLPAmber, false); x.manifest != nil {
			x.Error("the start has read the feed")
		}
		x.expect(greenSource + " ongoing tlp:green")

		list, err := spared.Parse([]byte(greenSource))
		x.must(err)
		x.list.take(list)
		x.restart(hotline.TLPAmber, false)
		x.expect("ongoing tlp:green")
	})
}

// Promise: a start restores any file of the feed, whenever it was lost or damaged.
func TestStartRepairsTheFeed(t *testing.T) {
	empty := func(path string) error { return os.Truncate(path, 0) }
	for _, damage := range []func(string) error{os.Remove, empty} {
		for _, name := range []string{manifestFile, hashesFile, "the event"} {
			for _, when := range []string{"stopped", "started", "working"} {
				followFeed(t, func(x *followedFeed) {
					path := x.openCase(1)
					x.must(flush(x.feed))
					if name != "the event" {
						path = filepath.Join(x.dir, name)
					}
					if when == "started" {
						x.restart(hotline.TLPAmber, false)
					}
					x.must(damage(path))
					if when == "stopped" {
						x.restart(hotline.TLPAmber, false)
					}
					x.openCase(2)
					x.must(flush(x.feed))
					x.restart(hotline.TLPAmber, false)

					got := x.files()
					x.must(os.RemoveAll(x.dir))
					if x.restart(hotline.TLPAmber, false); x.files() != got {
						x.Errorf("%s, damaged while %s: the feed differs from one made anew", name, when)
					}
				})
			}
		}
	}
}

// Promise: a long log does not rewrite the manifest for each batch. Statements count as safe only
// once it lists them, and a crash before that loses and doubles none.
func TestManifestIsWrittenSeldom(t *testing.T) {
	followFeed(t, func(x *followedFeed) {
		const cases = 100
		written, safeCases := 0, 0
		for n := 1; n <= cases; n++ {
			x.openCase(byte(n))
			safe, err := x.flush(true)
			x.must(err)
			if safe {
				written++
				safeCases = n
			}
			if listed := x.countListed(); listed != safeCases {
				x.Fatalf("%d cases are listed, and %d count as safe", listed, safeCases)
			}
		}
		if written > cases/4 || safeCases == cases {
			x.Fatalf("%d manifests; the last has %d cases", written, safeCases)
		}

		x.restart(hotline.TLPAmber, false)
		repaired := x.files()
		for n := safeCases + 1; n <= cases; n++ {
			x.openCase(byte(n))
		}
		x.must(flush(x.feed))
		if x.countListed() != cases || x.files() != repaired {
			x.Errorf("after a crash, %d cases are listed, or repeated statements have changed one", x.countListed())
		}
	})
}
