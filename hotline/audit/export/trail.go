package export

import (
	"errors"
	"slices"

	"example.org/hotline/hotline"
)

// maxLinks limits the forwarded requests that LinkedCases holds in memory.
const maxLinks = 1 << 16

// LinkedCases returns the other cases on the trail of a case, the nearest first. A party that
// forwards a request opens a new case, whose inquiry refers to the one that it got. LinkedCases
// reads each export once, and again if any request was forwarded.
func LinkedCases(dirs []string, id hotline.CaseID) ([]hotline.CaseID, error) {
	given, err := OpenAll(dirs)
	if err != nil {
		return nil, err
	}
	defer given.Close()
	scan := func(visit func(st, _ *hotline.Statement)) error {
		for _, x := range given {
			if err := (OfficerNames{}).ScanStatements(x, visit); err != nil {
				return err
			}
		}
		return nil
	}
	onward, count := map[hotline.ID][]hotline.CaseID{}, 0
	err = scan(func(st, _ *hotline.Statement) {
		h := &st.Header
		if h.Kind == hotline.KindInquiry && h.Case == nil && h.Re != nil && count <= maxLinks {
			onward[*h.Re] = append(onward[*h.Re], *st.InCase())
			count++
		}
	})
	if err != nil || count == 0 {
		return nil, err
	}
	if count > maxLinks {
		return nil, errors.New("the exports hold too many forwarded requests")
	}
	links := map[hotline.CaseID][]hotline.CaseID{}
	err = scan(func(st, _ *hotline.Statement) {
		if in := st.InCase(); in != nil {
			for _, further := range onward[st.ID] {
				links[*in] = append(links[*in], further)
				links[further] = append(links[further], *in)
			}
			delete(onward, st.ID) // another export may hold it too
		}
	})
	trail := []hotline.CaseID{id}
	for i := 0; i < len(trail); i++ {
		for _, next := range links[trail[i]] {
			if !slices.Contains(trail, next) {
				trail = append(trail, next)
			}
		}
	}
	return trail[1:], err
}
