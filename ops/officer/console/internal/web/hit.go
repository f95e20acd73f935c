package web

import (
	"cmp"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/sensor"
)

// HitRow is a hit as cells of text, with the steps that this officer may take.
type HitRow struct {
	*hotline.Hit
	At             hotline.Time
	Source, Target string
	Service        string
	Origin         string   // the sensor or the reporter
	Notes          []string // caveats: weak evidence, or limits on who may learn of the hit
	Steps          []HitStep
	Adopted        *HitStep // leads to the case that has adopted the hit before, or is nil
}

// RuleText names the rules that the hit has matched.
func (x *HitRow) RuleText() string { return sensor.RulesOfHit(x.Hit) }

// HitStep is a button beside a hit.
type HitStep struct {
	Label, Path string
	Main        bool
}

// NewAdoptionLink leads to the case of a detection that has adopted a hit. It returns nil if the id
// is zero.
func (r *Request) NewAdoptionLink(i *session.Session, detection hotline.ID) *HitStep {
	if detection.IsZero() {
		return nil
	}
	return &HitStep{Label: codebook.Sentence(r.Say("hit-adopted", "id", detection.Short())),
		Path: "/statement/" + i.Name + "/" + detection.String()}
}

// NewHitRow lays out a hit. The caller adds the steps.
func (r *Request) NewHitRow(h *hotline.Hit) *HitRow {
	ends := func(list []string, total uint) string {
		if len(list) > 0 && total > 1 {
			return list[0] + " +" + strconv.FormatUint(uint64(total-1), 10)
		}
		return strings.Join(list, " ")
	}
	x := &HitRow{Hit: h, At: hotline.Time(h.Last), Source: ends(h.From, h.FromTotal), Target: ends(h.To, h.ToTotal),
		Service: h.Protocol, Origin: cmp.Or(h.Reporter, h.Sensor, h.Source)}
	if h.Port != 0 {
		x.Service += " " + strconv.Itoa(int(h.Port))
	}
	if !h.RolesConfirmed {
		x.Notes = append(x.Notes, r.Say("hit-unconfirmed"))
	}
	if h.Evidence == hotline.HitListed {
		x.Notes = append(x.Notes, r.Word(codebook.HitEvidence, h.Evidence.String()))
	}
	if h.Nature > hotline.HitAttack {
		x.Notes = append(x.Notes, r.Word(codebook.HitNatures, h.Nature.String()))
	}
	x.Notes = Sentences(append(x.Notes, r.Formatter().PreSigningCautions(h, nil)...))
	return x
}
