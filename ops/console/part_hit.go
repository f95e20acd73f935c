package console

import (
	"cmp"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// hitRow is a hit as cells of text, with the steps that this officer may take.
type hitRow struct {
	*hotline.Hit
	At             hotline.Time
	Source, Target string
	Service        string
	Origin         string   // the sensor or the reporter
	Notes          []string // caveats: weak evidence, or limits on who may learn of the hit
	Steps          []hitStep
}

type hitStep struct {
	Label, Path string
	Main        bool
}

func (r *request) newHitRow(h *hotline.Hit) *hitRow {
	ends := func(list []string, total uint) string {
		if len(list) > 0 && total > 1 {
			return list[0] + " +" + strconv.FormatUint(uint64(total-1), 10)
		}
		return strings.Join(list, " ")
	}
	x := &hitRow{Hit: h, At: hotline.Time(h.Last), Source: ends(h.From, h.FromTotal), Target: ends(h.To, h.ToTotal),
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
	x.Notes = r.capitalizeAndShortenTimes(append(x.Notes, r.formatter().PreSigningCautions(h, nil)...))
	return x
}
