package board

import (
	"reflect"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// shortNotice is the least time that a party needs to prepare for a shorter deadline.
const shortNotice = hotline.Time(7 * 24 * time.Hour / time.Millisecond)

// needsAttentionNow reports whether the authorities of self must not wait for the morning to read
// an amendment that they have not signed (SPEC §6.19).
func needsAttentionNow(before, after *hotline.Convention, self hotline.Party, arrived hotline.Time) bool {
	was, is := before.Member(self), after.Member(self)
	if was == nil || is == nil {
		return was != is
	}
	return was.Root != is.Root || was.Type() != is.Type() || !slices.Equal(was.Reservations, is.Reservations) ||
		before.Amend.Num*after.Amend.Den != after.Amend.Num*before.Amend.Den ||
		before.Terms.Automatic != after.Terms.Automatic || before.Terms.OneOfficer != after.Terms.OneOfficer ||
		after.ValidFrom-arrived < shortNotice && shortensDeadline(before.Terms, after.Terms)
}

// shortensDeadline reports whether any time limit is shorter after an amendment, or is new.
func shortensDeadline(before, after hotline.Terms) bool {
	old := timeLimits(before)
	for i, limit := range timeLimits(after) {
		if limit != 0 && (old[i] == 0 || limit < old[i]) {
			return true
		}
	}
	return false
}

// timeLimits returns every duration in t, in a fixed order. Zero means that there is no limit.
func timeLimits(t hotline.Terms) (list []int64) {
	for _, field := range reflect.ValueOf(t).Fields() {
		switch limit := field.Interface().(type) {
		case int64:
			list = append(list, limit)
		case hotline.Durations:
			list = append(list, limit[:]...)
		}
	}
	return list
}
