package export

import (
	"errors"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// maxLinks limits the forwarded requests that Trails holds in memory.
const maxLinks = 1 << 16

// Trails holds the forwarded requests of some exports. A party that forwards a request opens a new
// case, whose inquiry refers to the one that it got. [Trails.FindCase] fills it.
type Trails struct {
	dirs   []string
	onward map[hotline.ID][]hotline.CaseID // the new cases, by the forwarded statement
	count  int
}

func (t *Trails) noteIfForwarded(st *hotline.Statement) {
	h := &st.Header
	if h.Kind == hotline.KindInquiry && h.Case == nil && h.Re != nil && t.count <= maxLinks {
		t.onward[*h.Re] = append(t.onward[*h.Re], *st.InCase())
		t.count++
	}
}

// LinkedCases returns the other cases on the trail of a case, the nearest first. It reads the
// exports again if any request was forwarded.
func (t *Trails) LinkedCases(id hotline.CaseID) ([]hotline.CaseID, error) {
	if t.count == 0 {
		return nil, nil
	}
	if t.count > maxLinks {
		return nil, errors.New("the exports hold too many forwarded requests")
	}
	given, err := OpenAll(t.dirs)
	if err != nil {
		return nil, err
	}
	defer given.Close()

	onward := maps.Clone(t.onward)
	links := map[hotline.CaseID][]hotline.CaseID{}
	link := func(st, _ *hotline.Statement) {
		if in := st.InCase(); in != nil {
			for _, further := range onward[st.ID] {
				links[*in] = append(links[*in], further)
				links[further] = append(links[further], *in)
			}
			delete(onward, st.ID) // another export may hold it too
		}
	}
	for _, x := range given {
		if err := (OfficerNames{}).ScanStatements(x, link); err != nil {
			return nil, err
		}
	}

	trail := []hotline.CaseID{id}
	for i := 0; i < len(trail); i++ {
		for _, next := range links[trail[i]] {
			if !slices.Contains(trail, next) {
				trail = append(trail, next)
			}
		}
	}
	return trail[1:], nil
}
