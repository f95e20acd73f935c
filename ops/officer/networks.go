package officer

import (
	"context"
	"crypto/sha256"
	"net/netip"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// SendNetworks tells parties the networks of our party, with as many statements as the list takes.
// to may be Everybody.
func (s *Signer) SendNetworks(ctx context.Context, list []netip.Prefix,
	to []hotline.Party) (all *view.Sent, err error) {
	parts, id := splitNetworkList(sensor.Summarise(list))
	if len(parts) == 0 || len(parts) > hotline.MaxNetworkParts {
		return nil, SayWrong("", "networks-size", "count", len(list), "most", hotline.MaxNetworkParts)
	}
	for i, text := range parts {
		body := &hotline.Networks{List: id, Part: uint64(i + 1), Parts: uint64(len(parts)), Networks: text}
		sent, err := s.Deliver(ctx, s.composer.newRoutinePrecedenceMessage(hotline.KindNetworks, to, body))
		if err != nil {
			return nil, err
		}
		all = mergeSentResults(all, sent)
	}
	return all, nil
}

// splitNetworkList splits a list of networks into texts that each fit in a statement. id is the
// hash of the whole list.
func splitNetworkList(list []netip.Prefix) (parts []hotline.NetworkText, id hotline.ID) {
	var text strings.Builder
	whole := sha256.New()
	for _, p := range list {
		line := p.String() + "\n"
		whole.Write([]byte(line))
		if text.Len()+len(line) > hotline.MaxText {
			parts = append(parts, hotline.NetworkText(text.String()))
			text.Reset()
		}
		text.WriteString(line)
	}
	if text.Len() > 0 {
		parts = append(parts, hotline.NetworkText(text.String()))
	}
	return parts, hotline.ID(whole.Sum(nil))
}

// NetworkList is the newest complete list of networks of a party.
type NetworkList struct {
	Sent     hotline.Time        `json:"sent"` // when we logged the newest part of the list
	Networks hotline.NetworkText `json:"networks"`
}

// Networks returns the newest complete list that each other party has sent. It verifies the
// signature of each statement.
func (s *Reader) Networks(ctx context.Context) (map[hotline.Party]*NetworkList, error) {
	found, err := s.networksByParty(ctx)
	delete(found, s.Party())
	return found, err
}

// networksByParty is like Networks, but includes our party.
func (s *Reader) networksByParty(ctx context.Context) (map[hotline.Party]*NetworkList, error) {
	type list struct {
		from hotline.Party
		id   hotline.ID
	}
	found := map[hotline.Party]*NetworkList{}
	parts, newest := map[list]map[uint64]hotline.NetworkText{}, map[list]hotline.Time{}
	err := s.forEachRecent(ctx, hotline.KindNetworks, 0, ignoreSkip, func(it *desk.InboxItem, body hotline.Body) bool {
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
	return found, err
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
