package sensor

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// SourceInquiry is the source of a hit made from another party's inquiry.
const SourceInquiry = "inquiry"

// FromInquiry returns an inquiry of another party as a hit, for a detection of our party. The hit
// holds the addresses among its networks and indicators that are in the territory, or all of them
// if none does, or 0.0.0.0 if there are none. Notes name the wider networks. arrived is the time at
// which our log took the inquiry.
func FromInquiry(from hotline.Party, id hotline.ID, arrived hotline.Time, q *hotline.Inquiry,
	territory *Prefixes) *hotline.Hit {
	key := sha256.Sum256([]byte("hotline/inquiry/1" + id.String()))
	h := &hotline.Hit{Key: hex.EncodeToString(key[:]), Source: SourceInquiry, Sensor: string(from),
		First: int64(arrived), Last: int64(arrived), Count: 1,
		Direction: hotline.HitUnconfirmed, RolesConfirmed: true, To: []string{}, Protocol: "UNKNOWN",
		Evidence: hotline.HitObserved, Nature: hotline.HitAttack,
		Territory: territory.Digest(),
		Notes: []string{fmt.Sprintf("%s reports this in its inquiry %s, which arrived at the given time: no sensor of ours saw it",
			from, id.Short())}}
	traffic := hotline.TrafficOf(q)
	_, texts := hotline.SplitTraffic(q.Indicators)
	for _, text := range texts {
		if text = sanitizeForDisplay(text, hotline.MaxHitText); text != "" {
			h.Signatures = appendUnique(h.Signatures, text, hotline.MaxHitTotal)
		}
	}
	if n := len(h.Signatures); n == 0 {
		h.Signatures = []string{noIndicators}
	} else if n > hotline.MaxHitSignatures {
		h.Signatures = h.Signatures[:hotline.MaxHitSignatures]
		h.Notes = append(h.Notes,
			fmt.Sprintf("only %d of the inquiry's %d indicators are listed", len(h.Signatures), n))
	}
	hosts, wide := inquiryAddresses(q, texts, traffic, territory)
	all := slices.Concat(hosts.own, hosts.other)
	switch {
	case len(all) == 0:
		all = []string{netip.IPv4Unspecified().String()}
		h.Notes = append(h.Notes,
			"no single source was recognised in the inquiry: 0.0.0.0 stands for an unknown address")
	case len(hosts.own) > 0:
		h.Direction, all = hotline.HitOutbound, hosts.own
		if n := len(hosts.other); n > 0 {
			h.Notes = append(h.Notes, fmt.Sprintf("%d more addresses of the inquiry lie outside our territory", n))
		}
	case territory.Len() > 0:
		h.Notes = append(h.Notes, "none of the addresses lies in our territory")
	default:
		h.Notes = append(h.Notes, "no territory is configured: whether the addresses are ours cannot be told")
	}
	if len(wide.own) > 0 {
		h.Notes = append(h.Notes, "the inquiry names networks that reach into our territory: "+abbreviateList(wide.own))
	}
	if len(wide.other) > 0 {
		h.Notes = append(h.Notes, "the inquiry names networks not known as ours: "+abbreviateList(wide.other))
	}
	h.Notes = append(h.Notes, hitNotesFromInquiry(q)...)
	h.From, h.FromTotal = all[:min(len(all), hotline.MaxHitAddresses)], uint(len(all))
	copyInquiryTraffic(h, traffic)
	return h
}

// copyInquiryTraffic copies the observed traffic of an inquiry into a hit, and sets the hit's
// targets and protocol from it.
func copyInquiryTraffic(dst *hotline.Hit, src hotline.Traffic) {
	var targets, protocols []string
	for _, row := range src.Rows {
		if row.Target != "" {
			targets = appendUnique(targets, row.Target, hotline.MaxHitTotal)
		}
		protocols = appendUnique(protocols, row.Protocol, 2)
	}
	dst.To, dst.ToTotal = append(dst.To, targets[:min(len(targets), hotline.MaxHitAddresses)]...), uint(len(targets))
	if len(protocols) == 1 && protocols[0] != "" {
		dst.Protocol = protocols[0]
	}
	addTrafficToNotes(dst, src)
}

// ownAndForeignAddresses holds distinct addresses or networks, split by whether they overlap the
// territory.
type ownAndForeignAddresses struct{ own, other []string }

func (s *ownAndForeignAddresses) add(address string, inOurTerritory bool) {
	list := &s.other
	if inOurTerritory {
		list = &s.own
	}
	*list = appendUnique(*list, address, hotline.MaxHitTotal)
}

// inquiryAddresses returns the single addresses and the wider networks of an inquiry.
func inquiryAddresses(q *hotline.Inquiry, indicatorTexts []string, t hotline.Traffic,
	territory *Prefixes) (singleAddresses, multiAddressNetworks ownAndForeignAddresses) {
	var networks []netip.Prefix
	for _, text := range q.Networks {
		if p, err := netip.ParsePrefix(text); err == nil {
			networks = append(networks, p)
		}
	}
	for _, row := range t.Rows {
		if addr, err := netip.ParseAddr(row.Source); err == nil {
			networks = append(networks, netip.PrefixFrom(addr, addr.BitLen()))
		}
	}
	for _, p := range append(networks, indicators.Networks(indicatorTexts)...) {
		if p.IsSingleIP() {
			singleAddresses.add(p.Addr().Unmap().String(), territory.Contains(p.Addr()))
		} else {
			multiAddressNetworks.add(p.String(), territory.overlaps(p))
		}
	}
	return singleAddresses, multiAddressNetworks
}

// abbreviateList returns as many networks as fit into a note, with the number of the others.
func abbreviateList(networks []string) string {
	const room = hotline.MaxHitText - 80
	n := min(len(networks), room/len("0.0.0.0/0"))
	for len(strings.Join(networks[:n], ", ")) > room {
		n--
	}
	text := strings.Join(networks[:n], ", ")
	if n < len(networks) {
		text += fmt.Sprintf(" and %d more", len(networks)-n)
	}
	return text
}
