package desks

import (
	"bytes"
	"log/slog"
	"reflect"
	"testing"
	"time"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a desk counts as seen each minute while one of its connections is open, and a restart
// loses no visit. Only a node that is not joining assumes earlier visits.
func TestVisitsOutlastARestart(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for joining, assumed := range map[bool]uint64{false: 1, true: 0} {
			dir := t.TempDir()
			var warnings bytes.Buffer
			load := func() *Visitors {
				v := &Visitors{Docs: n.Docs, Now: nodetest.Now, Log: slog.New(slog.NewTextHandler(&warnings, nil)),
					Reports: func() []ready.Node { return nil }}
				v.Load(dir, joining)
				return v
			}
			began := nodetest.Now()
			v := load()
			stop := nodetest.Go(t, v.Run)
			leave := v.enter("XA-L1")
			v.enter("XA-L1")()
			time.Sleep(61 * time.Second)
			leave()
			time.Sleep(2 * time.Minute)
			v.enter("XA-O1")()
			stop()
			want := &ready.Visits{Assumed: assumed, Last: map[string]ready.Visit{
				"XA-L1": {At: began + 60_000, Directory: 1}, "XA-O1": {At: nodetest.Now(), Directory: 1}}}
			if got := load().Report(); !reflect.DeepEqual(got, want) || len(v.open) != 0 || warnings.Len() != 0 {
				t.Errorf("joining %v: %+v, want %+v; open: %v; %s", joining, got, want, v.open, &warnings)
			}
		}
	})
}
