package cases

import (
	"slices"

	"example.org/hotline/hotline"
)

// withListsLast moves evidence behind the other subjects if it refers to one of them, as a list of
// sources does. Retracting a request takes its list back too, so the request is the better offer.
func withListsLast(all []Subject) []Subject {
	var first, last []Subject
	for _, x := range all {
		isReferredTo := func(y Subject) bool { return x.Re != nil && y.ID == *x.Re }
		if x.Kind == hotline.KindEvidence && slices.ContainsFunc(all, isReferredTo) {
			last = append(last, x)
		} else {
			first = append(first, x)
		}
	}
	return append(first, last...)
}
