package write

import (
	"fmt"

	"example.org/hotline/ops/officer/flood"
)

// floodPicture is the data of the part "flood-picture". Its widths are percentages, so that the
// drawing fills any screen while its labels keep their size.
type floodPicture struct {
	Caption, Width string
	Bars           []floodBar
}

type floodBar struct {
	flood.Bar
	X           string
	Top, Height int
	Anchor      string // of its label, which must not leave the drawing
}

const (
	mostBars   = 150
	highestBar = 100 // as in the template
)

// newFloodPicture lays out a picture, which may be nil.
func newFloodPicture(p *flood.Picture) *floodPicture {
	if p == nil {
		return nil
	}
	percent := func(n int) string { return fmt.Sprintf("%.3f%%", 100*float64(n)/float64(len(p.Bars))) }
	d := &floodPicture{Caption: p.Caption, Width: percent(1)}
	for n, bar := range p.Bars {
		height := flood.Scale(bar.Count, p.Most, highestBar)
		x := floodBar{Bar: bar, X: percent(n), Top: highestBar - height, Height: height, Anchor: "middle"}
		switch tenth := 10 * n / len(p.Bars); tenth {
		case 0:
			x.Anchor = "start"
		case 9:
			x.Anchor = "end"
		}
		d.Bars = append(d.Bars, x)
	}
	return d
}
