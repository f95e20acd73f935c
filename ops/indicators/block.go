package indicators

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// blocks reports whether tools should block one of the report's observables or sources. Every
// format asks here. A value that is never safe to block has no pattern.
func (r *Report) blocks(o observable) bool {
	return o.pattern != "" && r.exerciseLabel() == "" && !r.revokes(o)
}

// revokes reports whether a block of the value has to end.
func (r *Report) revokes(o observable) bool {
	_, targeted := r.targeted[o.row]
	return !r.Retracted.IsZero() || r.dropped.retracted(o.key()) || targeted || r.spares(o)
}

// remarkSource describes the STIX indicator that only repeats the source of a row.
const remarkSource = "source of traffic observed in this report"

// sourceOf returns the source of a row. It is zero if there is none that is safe to block.
func (r *Report) sourceOf(row hotline.TrafficRow) observable {
	addr, err := netip.ParseAddr(row.Source)
	o := newObservable(stixAddressType(addr)+":value", "ip-src", networkActivity, row.Source)
	if err != nil || o.isUnsafeToBlock() || r.wouldBlocklistVictim(o) {
		return observable{}
	}
	o.remark, o.row = remarkSource, row.String()
	return o
}

// sources returns the source of each row that has one to block.
func (r *Report) sources() (list []observable) {
	for _, row := range r.Traffic.Rows {
		if o := r.sourceOf(row); o.pattern != "" {
			list = append(list, o)
		}
	}
	return list
}

// servers returns the sources to block as destinations too: a row does not say who connected, and
// victims call a control server or a host of malware. If an indicator covers a target, the sender
// may have left the server there, as older desks do, and no source is certain.
func (r *Report) servers() []observable {
	incident := r.valueOfLabel("incident")
	if incident != "c2-server" && incident != "malware-distribution" || r.namesTarget() {
		return nil
	}
	list := r.oncePerValue(r.sources())
	for i := range list {
		list[i].kind, list[i].remark = "ip-dst", incident
	}
	return list
}

// oncePerValue keeps the first observable of each value. If several rows or indicators name it, it
// stands as long as any of them does.
func (r *Report) oncePerValue(all []observable) (list []observable) {
	place := map[[2]string]int{}
	for _, o := range all {
		key := [2]string{o.value, o.pattern}
		if i, known := place[key]; !known {
			place[key] = len(list)
			list = append(list, o)
		} else if r.outlasts(o, list[i]) {
			list[i].row = o.row
		}
	}
	return list
}

// outlasts reports whether a stands for longer than b. Of two that were dropped the later counts,
// because tools ignore a version that is not newer.
func (r *Report) outlasts(a, b observable) bool {
	if r.revokes(a) != r.revokes(b) {
		return r.revokes(b)
	}
	x, y := r.dropped[a.key()], r.dropped[b.key()]
	return x == nil || y != nil && x.dropped.After(y.dropped)
}

// targetedRows finds the rows whose source is a target in the last report that repeats them, and
// gives the time of that report.
func targetedRows(reports []Report) map[string]time.Time {
	rows := map[string]time.Time{}
	for _, r := range reports {
		for _, row := range r.Traffic.Rows {
			switch {
			case !r.Retracted.IsZero():
			case r.sourceOf(row).pattern == "":
				rows[row.String()] = r.Time
			default:
				delete(rows, row.String())
			}
		}
	}
	return rows
}

// markRelays gives each report the sources that stay blocked even if it shows traffic to them:
// those of the rows that an earlier report has blocked. Later reports and retractions do not count,
// because a STIX indicator that vanished could not be revoked.
func markRelays(reports []Report) {
	blocked, first := map[hotline.TrafficRow]bool{}, map[hotline.TrafficRow]*Report{}
	for i := range reports {
		r := &reports[i]
		r.relays = map[string]bool{}
		for _, row := range r.Traffic.Rows {
			first[row] = cmp.Or(first[row], r)
			if blocked[row] {
				r.relays[row.Source] = true
			}
		}
		for _, row := range r.Traffic.Rows {
			if r.suggestsVictim(row, first) {
				delete(r.relays, row.Source)
			}
		}
		for _, row := range r.Traffic.Rows {
			blocked[row] = r.sourceOf(row).pattern != ""
		}
	}
}

// suggestsVictim reports whether traffic to the source of a row makes it look like a victim rather
// than a relay. first holds the first report with each row.
func (r *Report) suggestsVictim(row hotline.TrafficRow, first map[hotline.TrafficRow]*Report) bool {
	return slices.ContainsFunc(r.Traffic.Rows, func(in hotline.TrafficRow) bool {
		if in.Target != row.Source {
			return false
		}
		turned := in.Source == row.Target || in.Source == ""
		answered := in.TargetPort != 0 && in.TargetPort == row.SourcePort
		claimed := !first[in].holdsPresentList() && first[in].Party != first[row].Party
		alone := Report{Indicators: slices.Concat(first[row].Indicators, r.Indicators),
			Traffic: hotline.Traffic{Rows: []hotline.TrafficRow{row}}}
		return turned || answered || claimed || alone.namesTarget()
	})
}

// wouldBlocklistVictim reports whether a firewall rule for the indicator o would also block a
// target in the report's observed traffic, other than a relay.
func (r *Report) wouldBlocklistVictim(o observable) bool {
	network := o.network()
	return slices.ContainsFunc(r.Traffic.Rows, func(row hotline.TrafficRow) bool {
		target, err := netip.ParseAddr(row.Target)
		return err == nil && network.Contains(target) && !r.relays[row.Target]
	})
}

// IndicatorsCoveringVictims returns the indicators and networks that an export holds only as text,
// because blocking them would block an observed target.
func (r *Report) IndicatorsCoveringVictims() (list []string) {
	for _, o := range r.observables() {
		if o.remark == remarkTarget {
			list = append(list, o.value)
		}
	}
	return list
}

const remarkTarget = "covers an observed target: do not block"

// namesTarget reports whether an indicator is the very address of an observed target.
func (r *Report) namesTarget() bool {
	return slices.ContainsFunc(Networks(r.Indicators), func(p netip.Prefix) bool {
		return p.IsSingleIP() && r.wouldBlocklistVictim(observable{value: p.String(), category: networkActivity})
	})
}

// values returns the observables of a listing, or its source.
func (l *Listing) values() []observable {
	r, text := l.Report, l.Indicator+l.Network
	if text == "" {
		return []observable{r.sourceOf(l.Row)}
	}
	alone := Report{Traffic: r.Traffic, relays: r.relays, Indicators: []string{text},
		Typed: slices.DeleteFunc(slices.Clone(r.Typed), func(x hotline.Indicator) bool { return x.Value != text })}
	return alone.observables()
}

// blocked returns the values that tools should block for a listing. Its report must come from
// withDropped.
func (l *Listing) blocked() (values []string) {
	for _, o := range l.Report.withRest(l.values()) {
		if l.Report.blocks(o) {
			values = append(values, o.value)
		}
	}
	return values
}
