package browser_test

import (
	"testing"

	"example.org/hotline/testnet/browser"
)

// effort is what a task costs all its officers together.
type effort struct {
	// An action is a click or its equivalent by keyboard, or filling in one field.
	actions int
	// A screen counts if an officer acts on it.
	screens int
}

// attempt is one run of a task, by mouse or by keyboard alone.
type attempt struct {
	*testing.T
	bed      *bed
	keyboard bool
	spent    effort
	users    []*user
}

// task runs do by mouse, and again by keyboard alone. It fails the test if a run costs more than
// the limit, or if a script fails. Both runs share the network with all other tasks, so do makes
// its own case, and leaves no alarm or draft waiting.
func (b *bed) task(t *testing.T, limit effort, do func(*attempt)) {
	t.Helper()
	for _, way := range []string{"Mouse", "Keyboard"} {
		t.Run(way, func(t *testing.T) {
			a := &attempt{T: t, bed: b, keyboard: way == "Keyboard"}
			do(a)
			t.Logf("actions: %d, screens: %d", a.spent.actions, a.spent.screens)
			if a.spent.actions > limit.actions || a.spent.screens > limit.screens {
				t.Errorf("the task costs %+v, want at most %+v", a.spent, limit)
			}
			for _, u := range a.users {
				u.sound()
			}
		})
	}
}

// user is an officer at a desk. Only activate and fill count as actions; the methods of
// page are for looking and for setting the scene.
type user struct {
	*page
	attempt *attempt
	screen  string // the path of the last action
}

// desk opens the first screen of an officer's console.
func (a *attempt) desk(name string) *user {
	a.Helper()
	u := &user{page: a.bed.enter(a.T, name, a.bed.console(name), browser.Look{}), attempt: a}
	a.users = append(a.users, u)
	return u
}

// act counts an action on an element, does it, and waits for the page that it leads to.
func (u *user) act(selector string, byMouse, byKeyboard func() error) {
	u.t.Helper()
	u.see(selector)
	u.attempt.spent.actions++
	if path := eval[string](u.page, "location.pathname"); path != u.screen {
		u.screen = path
		u.attempt.spent.screens++
	}
	if u.attempt.keyboard {
		u.reach(selector)
		u.must(byKeyboard())
	} else {
		u.must(byMouse())
	}
	u.see("#view:not([aria-busy])")
}

// activate follows a link, presses a button, opens details, or ticks a checkbox or radio button.
func (u *user) activate(selector string) {
	u.t.Helper()
	u.act(selector, func() error { return u.Click(selector) }, func() error {
		if eval[bool](u.page, `document.activeElement.matches('[type=checkbox], [type=radio]')`) {
			return u.Press("Space")
		}
		return u.Press("Enter")
	})
}

// fill types a text into a field.
func (u *user) fill(selector, text string) {
	u.t.Helper()
	u.act(selector, func() error { return u.Click(selector) }, func() error { return nil })
	u.must(u.Type(text))
}
