package desks

import (
	"context"
	"reflect"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// Promise: a request that is added to the protocol without a case in dispatch fails here, and not
// at an officer's desk.
func TestEveryRequestHasAHandler(t *testing.T) {
	for field := range reflect.TypeFor[desk.Request]().Fields() {
		if field.Type.Kind() != reflect.Pointer {
			continue
		}
		var r desk.Request
		reflect.ValueOf(&r).Elem().FieldByIndex(field.Index).Set(reflect.New(field.Type.Elem()))
		if !reachesHandler(&r) {
			t.Errorf("dispatch has no case for %s", field.Name)
		}
	}
	if reachesHandler(new(desk.Request)) {
		t.Error("an empty request reached a handler")
	}
}

// reachesHandler dispatches r without any handlers, so reaching one usually panics.
func reachesHandler(r *desk.Request) (reached bool) {
	defer func() { reached = recover() != nil || reached }()
	err := new(Dispatcher).dispatch(context.Background(), new(desk.Officer), r, func(*desk.Reply) error { return nil })
	return err == nil || !strings.Contains(err.Error(), "an empty request")
}

// Promise: no suspension is committed while a node of the group is too old to enforce it.
func TestSuspensionNeedsEveryNodeToEnforceIt(t *testing.T) {
	for _, old := range []bool{true, false} {
		committed := false
		a := &Admin{Reports: func() []ready.Node { return []ready.Node{{Name: "XA-2", Unreported: old}} },
			Commit:  func(context.Context, *ledger.Command) error { committed = true; return nil },
			CatchUp: func(context.Context) error { return nil }}
		err := a.suspendOfficer(t.Context(), &desk.Officer{Name: "XA-A1"}, "XA-O1", func(*desk.Reply) error { return nil })
		if committed == old || (hotline.CodeOf(err) == hotline.CodeVersion) != old {
			t.Errorf("old node %t: committed %t, error %v", old, committed, err)
		}
	}
}
