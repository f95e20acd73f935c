package board

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// floodListName is the name of the file in the list of a flood's sources. Desks of all versions
// sign it, so it never changes.
const floodListName = "hotline-sources.csv"

// findFloodLists says of each draft whether it is such a list. Only the body tells a list from
// other evidence, so the result of the last call spares opening each body every second.
func (c *cases) findFloodLists(drafts []ledger.DraftItem, last map[hotline.ID]bool) map[hotline.ID]bool {
	lists := map[hotline.ID]bool{}
	for _, d := range drafts {
		isList, known := last[d.ID]
		if !known {
			isList = c.isFloodList(d.Raw)
		}
		lists[d.ID] = isList
	}
	return lists
}

func (c *cases) isFloodList(raw []byte) bool {
	st, err := hotline.Parse(raw)
	if err != nil || st.Header.Kind != hotline.KindEvidence || st.Header.Case == nil || st.Header.Re == nil {
		return false
	}
	e, ok := c.open(st).(*hotline.Evidence)
	return ok && e.File != nil && e.File.Name == floodListName
}
