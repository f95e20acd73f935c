package technician

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// maxNewWatches limits the listed watches for time that had no plan. Replaced watches are all
// listed, since any of them may be a cover.
const maxNewWatches = 6

// writeLadderChanges prints how a ladder differs from the one before it.
func writeLadderChanges(w io.Writer, before, after *hotline.Ladder, now hotline.Time) {
	if !reflect.DeepEqual(before.Owing, after.Owing) || !reflect.DeepEqual(before.Receiving, after.Receiving) {
		fmt.Fprintln(w, "the rungs change at once")
	}
	if !reflect.DeepEqual(before.Contacts, after.Contacts) {
		fmt.Fprintln(w, "the officers' channels change at once")
	}
	for _, r := range before.Rotas {
		if after.OnCall([]string{r.Name}, now) == nil {
			fmt.Fprintf(w, "rota %s ends at once, with all its watches and covers\n", r.Name)
		}
	}
	if after.Until != 0 && after.Until < before.Until {
		fmt.Fprintf(w, "all watches and covers from %s until %s are dropped\n", prose.Clock(after.Until), prose.Clock(before.Until))
	}
	added := 0
	for _, d := range rota.Compare(before, after, now) {
		change := strings.Join(d.Officers, " ")
		if d.Replaces == nil {
			added++
		} else {
			change += " instead of " + strings.Join(d.Replaces, " ")
		}
		if d.UndoesCover {
			change += "  REPLACES A COVER"
		}
		if d.Replaces != nil || added <= maxNewWatches {
			fmt.Fprintf(w, "rota %s  %s  %s  %s\n", d.Rota, prose.Clock(d.From), prose.Clock(d.Until), change)
		}
	}
	if added > maxNewWatches {
		fmt.Fprintf(w, "further new watches: %d; hotline ladder show FILE --watches lists them\n", added-maxNewWatches)
	}
}

// checkCoversStay refuses a ladder that undoes a cover from the desk. The file's author may not know
// of the cover, and the absent officer would be paged.
func checkCoversStay(before, after *hotline.Ladder, now hotline.Time) error {
	from := now - now%rota.Minute
	rotas := rota.Unpack(after, from)
	for _, old := range rota.Unpack(before, from) {
		next := rota.Find(rotas, old.Name)
		for _, w := range old.Watches {
			isDropped := next == nil || w.Until > after.Until
			if w.Covered && (isDropped || slices.ContainsFunc(next.Between(w.From, w.Until), w.LosesCoverTo)) {
				return fault.Refuse(fault.CodeStopped, "put that watch into the file, or drop it with hotline ladder submit FILE --yes",
					"the file undoes a cover in rota %s: %s from %s until %s", old.Name, strings.Join(w.Officers, " "),
					prose.Clock(w.From), prose.Clock(w.Until))
			}
		}
	}
	return nil
}
