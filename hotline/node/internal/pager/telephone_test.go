package pager

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a party is named in one reminder for all its statements, first within the term and then
// ever more rarely. A reminder that reached no one is tried again after a minute.
func TestRemindersAreFew(t *testing.T) {
	const minute = hotline.Time(60_000)
	var given []hotline.Time
	log := reminderLog{}
	for now := hotline.Time(0); now <= 45*minute; now += 1000 {
		var due []phoneReminder
		if n := countDueReminders(now, 10*minute); n > 0 {
			due = []phoneReminder{{peer: "XD", id: hotline.ID{1}, number: n}, {peer: "XD", id: hotline.ID{2}, number: n}}
		}
		log.sendNewReminders(due, now, func(phoneReminder) bool { given = append(given, now/minute); return len(given) > 1 })
	}
	if want := []hotline.Time{5, 6, 10, 20, 40}; !slices.Equal(given, want) {
		t.Errorf("reminders after %d minutes, want %d", given, want)
	}
}
