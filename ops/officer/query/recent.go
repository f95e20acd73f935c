package query

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// ignoreSkip is the skip function of a caller that does not report skipped statements.
func ignoreSkip(*desk.InboxItem, error) {}

// ForEachRecent calls take for each accepted, verified statement of a kind logged since a time,
// newest first. Once take returns true, statements that the same party signed earlier are skipped.
// Signing time decides, because an envelope can deliver an old statement late. But an ACTUAL
// statement counts as newer than any EXERCISE or TEST (CORE §4.40). It calls skip for each
// statement that was rejected or cannot be read.
func (s *Log) ForEachRecent(ctx context.Context, k hotline.Kind, since hotline.Time,
	skip func(it *desk.InboxItem, why error), take func(it *desk.InboxItem, body hotline.Body) (supersedesOlder bool),
) error {
	return forEachSelected(ctx, s, selection{kind: k, since: since}, skip, take)
}

// selection names statements of one kind.
type selection struct {
	kind   hotline.Kind
	since  hotline.Time
	before uint64          // only those below this index of the log, unless it is 0
	from   []hotline.Party // only those of these parties, unless it is nil
}

// forEachSelected is like [Log.ForEachRecent], for a narrower selection.
func forEachSelected(ctx context.Context, s *Log, only selection,
	skip func(it *desk.InboxItem, why error), take func(it *desk.InboxItem, body hotline.Body) (supersedesOlder bool),
) error {
	k, since := only.kind, only.since
	// For each party, when the newest statement that this scan has accepted was signed.
	signed := map[hotline.Party]hotline.Time{}
	actual := map[hotline.Party]bool{} // whether that statement is ACTUAL
	return s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since, Before: only.before},
		func(it *desk.InboxItem) (bool, error) {
			if it.Time < since {
				return false, nil
			}
			if only.from != nil && !slices.Contains(only.from, it.From) {
				return true, nil
			}
			isActual, newest := it.Status == hotline.Actual, signed[it.From]
			if isActual && !actual[it.From] {
				newest = 0
			}
			if it.Kind != k || it.Time < newest || actual[it.From] && !isActual {
				// Skip other kinds, and statements that were logged before the party's newest
				// accepted one was signed: they cannot be newer.
				return true, nil
			}
			if it.Code != "" {
				skip(it, fmt.Errorf("our group rejected it: %s", it.Code))
				return true, nil
			}
			v, st, body, err := s.Read(ctx, it.ID.String())
			if err == nil {
				err = s.Verify(st)
			}
			unreadable := err == nil && body == nil
			if unreadable {
				err = errors.New(prose.OneLine(v.Unreadable))
			}
			if unreadable || fault.IsSingleStatementError(err) {
				skip(it, err)
				s.Warn(fault.Skipped(it.Kind, it.ID, it.From, err))
				return true, nil
			}
			if err != nil {
				return false, err
			}
			if st.Header.Issued > newest && take(it, body) {
				signed[it.From], actual[it.From] = st.Header.Issued, isActual
			}
			return true, nil
		})
}

// Contacts returns the newest contact points that each other party has sent. It verifies the
// signature of each statement.
func (s *Log) Contacts(ctx context.Context) (map[hotline.Party]*hotline.Contacts, error) {
	found, _, err := s.ContactsByParty(ctx)
	delete(found, s.Party())
	return found, err
}

// ContactsUpTo is like Contacts, for a file with the label ceiling. It leaves out the numbers under
// a stricter one, with a warning.
func (s *Log) ContactsUpTo(ctx context.Context, ceiling hotline.TLP) (map[hotline.Party]*hotline.Contacts, error) {
	found, ids, err := s.ContactsByParty(ctx)
	if err != nil {
		return nil, err
	}
	delete(found, s.Party())
	for p := range found {
		_, st, err := s.Conn.Find(ctx, ids[p].String())
		if err != nil {
			return nil, err
		}
		if hotline.StrictestTLP(ceiling, st.Label()) != ceiling {
			delete(found, p)
			s.Warn(fault.Skipped(hotline.KindContacts, st.ID, p, fmt.Errorf("it is %s, and a card only %s", st.Label(), ceiling)))
		}
	}
	return found, nil
}

// ContactsByParty is like Contacts, but includes our party, and the id of each statement.
func (s *Log) ContactsByParty(ctx context.Context) (map[hotline.Party]*hotline.Contacts, map[hotline.Party]hotline.ID, error) {
	found, ids := map[hotline.Party]*hotline.Contacts{}, map[hotline.Party]hotline.ID{}
	err := s.ForEachRecent(ctx, hotline.KindContacts, 0, ignoreSkip, func(it *desk.InboxItem, body hotline.Body) bool {
		found[it.From], ids[it.From] = body.(*hotline.Contacts), it.ID
		return true
	})
	return found, ids, err
}

// NetworkList is the newest complete list of networks of a party.
type NetworkList struct {
	Sent     hotline.Time        `json:"sent"` // when we logged the newest part of the list
	Networks hotline.NetworkText `json:"networks"`
}

// Networks returns the newest complete list that each other party has sent. It verifies the
// signature of each statement.
func (s *Log) Networks(ctx context.Context) (map[hotline.Party]*NetworkList, error) {
	found, _, err := s.NetworksByParty(ctx)
	delete(found, s.Party())
	return found, err
}

// NetworksByParty is like Networks, but includes our party. unread holds the other parties that
// have sent lists, of which none can be read.
func (s *Log) NetworksByParty(ctx context.Context) (_ map[hotline.Party]*NetworkList, unread []hotline.Party, _ error) {
	lists, unread, err := networkLists(ctx, s, selection{kind: hotline.KindNetworks})
	if err == nil {
		s.Warn(writeNetworksCopy(s, lists))
	}
	return lists, unread, err
}

func networkLists(ctx context.Context, s *Log, only selection) (_ map[hotline.Party]*NetworkList, unread []hotline.Party, _ error) {
	type list struct {
		from hotline.Party
		id   hotline.ID
	}
	found := map[hotline.Party]*NetworkList{}
	parts, newest := map[list]map[uint64]hotline.NetworkText{}, map[list]hotline.Time{}
	skip := func(it *desk.InboxItem, _ error) { unread = append(unread, it.From) }
	err := forEachSelected(ctx, s, only, skip, func(it *desk.InboxItem, body hotline.Body) bool {
		n := body.(*hotline.Networks)
		of := list{it.From, n.List}
		if parts[of] == nil {
			parts[of], newest[of] = map[uint64]hotline.NetworkText{}, it.Time
		}
		parts[of][n.Part] = n.Networks
		text, whole := assembleNetworkList(parts[of], n)
		if whole {
			found[it.From] = &NetworkList{newest[of], text}
		}
		return whole
	})
	return found, slices.DeleteFunc(unread, func(p hotline.Party) bool { return found[p] != nil || p == s.Party() }), err
}

// assembleNetworkList returns the whole list to which a part belongs; false means parts are
// missing, or do not fit together.
func assembleNetworkList(textByPartNumber map[uint64]hotline.NetworkText, anyPart *hotline.Networks) (list hotline.NetworkText, hashMatches bool) {
	if uint64(len(textByPartNumber)) < anyPart.Parts {
		return "", false
	}
	var text strings.Builder
	for i := range anyPart.Parts {
		text.WriteString(string(textByPartNumber[i+1]))
	}
	return hotline.NetworkText(text.String()), sha256.Sum256([]byte(text.String())) == anyPart.List
}

// ReadAddressOwners returns the owners of addresses by the parties' lists of networks, and ours.
func (s *Log) ReadAddressOwners(ctx context.Context) (*history.Owners, error) {
	if x := snapshotOf(ctx); x != nil {
		return x.Owners.Unsettled(), nil
	}
	lists, unread, err := s.NetworksByParty(ctx)
	if err != nil {
		return nil, err
	}
	delete(lists, s.Party()) // ours come from the settings
	o, err := ownersOf(s, lists, unread)
	if err == nil {
		o.Others = OtherConventions(s.Settings)
	}
	return o, err
}

// OwnersBefore returns the owners of addresses by the lists that our log had before an index, and
// by our settings. If parties are given, it reads only their lists. Unlike [Log.ReadAddressOwners],
// it includes the list that we have sent: the profile of a program may name no networks.
func OwnersBefore(ctx context.Context, s *Log, index uint64, parties ...hotline.Party) (*history.Owners, error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	if parties == nil {
		all := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindNetworks}, Before: index}
		s.Conn.Client.Expect(ctx, GatherRequest(all, desk.OnlyLatest, 0))
	}
	lists, unread, err := networkLists(ctx, s, selection{kind: hotline.KindNetworks, before: index, from: parties})
	if err != nil {
		return nil, err
	}
	return ownersOf(s, lists, unread)
}

// ownersOf returns the owners of addresses by some lists, and by our settings.
func ownersOf(s *Log, lists map[hotline.Party]*NetworkList, unread []hotline.Party) (*history.Owners, error) {
	o := &history.Owners{Unread: unread}
	for party, list := range lists {
		networks, err := list.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		o.AddList(party, networks)
	}
	o.AddList(s.Party(), s.OurNetworks())
	return o, nil
}
