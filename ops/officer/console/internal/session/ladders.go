package session

import (
	"context"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/console/internal/planner"
)

// Planner asks the group for the ladders in force. A seat that follows the party's ladder is left
// out (SPEC §6.15).
func (i *Session) Planner(ctx context.Context) (*planner.Party, error) {
	d, now := &i.Directory().Directory, i.Time()+i.CurrentStatus().Drift
	p := &planner.Party{Now: now - now%rota.Minute, Directory: d, Self: i.Self.Name}
	seated := slices.ContainsFunc(d.Officers, func(o hotline.Officer) bool { return o.Seat != 0 })
	for _, seat := range []hotline.Seats{0, hotline.Diplomatic, hotline.Technical} {
		l, err := i.Connection().LadderOf(ctx, seat)
		if err != nil {
			return nil, err
		}
		// The planner relies on a valid ladder. The default one lacks only a number.
		numbered := *l
		numbered.Number = 1
		if err := numbered.Validate(); err != nil {
			return nil, err
		}
		if seat == 0 || seated && d.VacantSeats(d.Issued)&seat == 0 || !reflect.DeepEqual(l, p.Ladders[0].Ladder) {
			p.Ladders = append(p.Ladders, planner.Ladder{Ladder: l, Seat: seat})
		}
	}
	p.Readiness, _ = i.Client.Ready(ctx) // without it, a review says that no address was checked
	return p, nil
}
