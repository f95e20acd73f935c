package firstday

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// offerToAnnounce offers to send the lists and TESTs that the party's log lacks.
func (d *Day) offerToAnnounce(ctx context.Context, s *officer.Session) error {
	if s.Profile().Offline() || !officer.MaySend(s, hotline.KindText) {
		return nil
	}
	ctx = desk.TrackStale(ctx)
	s, err := s.Renewed(ctx)
	if err != nil {
		return err
	}
	if s.Documents.ConventionAt(s.Time()).Member(s.Party()) == nil {
		return fault.Refuse(hotline.CodeNeed, "hotline ready shows its first day", "%s does not take part yet, so nothing is sent", s.Party())
	}
	lists, err := d.ownLists(s).Unsent(ctx, s)
	if err != nil {
		return err
	}
	lines, err := d.linesToTest(ctx, s)
	if err := errors.Join(err, query.CheckCurrent(ctx)); err != nil {
		return err
	}
	entries := len(lists.Contacts) + len(lists.Networks)
	if entries+len(lines) == 0 {
		return nil
	}
	if entries > 0 && len(officer.AwaitedParties(s.Documents, s.Party())) > 0 {
		return fault.Refuse(hotline.CodeNeed, "hotline ready names the missing ones",
			"our numbers and networks wait for the directories of all parties")
	}
	for _, p := range lists.Contacts {
		d.say("terminal.first-number", "number", p.Number)
	}
	if len(lists.Networks) > 0 {
		d.say("terminal.first-networks", "count", strconv.Itoa(len(lists.Networks)))
		const most = 8
		for _, network := range lists.Networks[:min(most, len(lists.Networks))] {
			fmt.Fprintln(d.app.Err, " ", network)
		}
		if len(lists.Networks) > most {
			fmt.Fprintln(d.app.Err, "  …")
		}
	}
	if len(lines) > 0 {
		d.say("terminal.first-test", "parties", strings.Join(hotline.Strings(lines), ", "))
	}
	if yes, err := d.agree("terminal.first-send"); !yes {
		return err
	}
	// A colleague may have sent newer lists while the question was open.
	if lists, err = lists.Unsent(ctx, s); err != nil {
		return err
	}
	err = lists.Send(ctx, s)
	for _, p := range lines {
		_, failed := officer.TestLine(ctx, s, p)
		err = errors.Join(err, failed)
	}
	if err == nil {
		d.say("terminal.first-sent")
	}
	return err
}

// ownLists returns the lists in the officer's home. A party need not have both.
func (d *Day) ownLists(s *officer.Session) officer.OwnLists {
	points, err := card.OwnPoints(d.home, s.Party())
	if err != nil && officer.MaySend(s, hotline.KindContacts) {
		d.app.PrintWarning(err)
	}
	return officer.OwnLists{Contacts: points, Networks: officer.OwnNetworks(s.Settings)}
}

// linesToTest returns the untested lines that are up, and names the others. Waiting for each of
// those would keep the desk closed.
func (d *Day) linesToTest(ctx context.Context, s *officer.Session) (up []hotline.Party, err error) {
	untested, err := officer.UntestedLines(ctx, s)
	if err != nil {
		return nil, err
	}
	status, err := s.Connection().Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range status.Peers {
		switch {
		case !slices.Contains(untested, p.Party):
		case p.Link == desk.LinkUp:
			up = append(up, p.Party)
		default:
			d.say("terminal.first-down", "party", string(p.Party))
		}
	}
	return up, nil
}
