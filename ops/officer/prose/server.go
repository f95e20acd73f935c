package prose

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// ControlServer says that the sources of a statement are control servers, if its facts say so. A
// row reads as if its source had called its target, so the receiver would look the wrong way. It
// returns nil for other statements. f may be nil.
func ControlServer(b *codebook.Book, f *hotline.Facts, t hotline.Traffic) []string {
	if f == nil || int(f.Incident) != slices.Index(hotline.FactCodes["incident"], "c2-server")+1 {
		return nil
	}
	var servers []string
	for _, row := range t.Rows {
		calls := row.TargetPort != 0 && (row.SourcePort == 0 || row.SourcePort > row.TargetPort)
		if row.Source != "" && !calls && !slices.Contains(servers, row.Source) {
			servers = append(servers, row.Source)
		}
	}
	if servers == nil {
		return nil
	}
	return []string{b.Text("attention.control-server", "values", abridge(servers))}
}
