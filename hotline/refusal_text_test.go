package hotline_test

import (
	"fmt"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// TestRefusalsNameTheField: the author of another program learns from a refusal where to look, with
// either codec.
func TestRefusalsNameTheField(t *testing.T) {
	x := newExchange(t)
	header := func(path []any, put any) error {
		_, err := Parse(inHeader(x.st.Raw, &mutation{path: path, put: put}))
		return err
	}
	alert := func(path []any, put any) error {
		_, err := DecodeBody(KindAlert, mutated(MustMarshal(body(x.world, KindAlert, true)), &mutation{path: path, put: put}))
		return err
	}
	hello := func(path []any, put any) error {
		q := MustMarshal(&link.Question{Version: 1, Hello: &link.Hello{}})
		return Unmarshal(mutated(q, &mutation{path: path, put: put}), new(link.Question), MaxFrame)
	}
	sender := must(ParseSenderEntry(x.sent.Sender))
	sender.Salt[0]++
	leaf := must(sender.Leaf(x.st.Raw))
	for _, c := range []struct {
		err  error
		want string
	}{
		{header(to(3), nil), "field 3: it is absent"},
		{header(to(14), 0), "field 14: it is present and empty"},
		{header(to(31), 1), "field 31: it is unknown"},
		{header(to(8), make([]byte, 33)), "field 8: "},
		{header(to(15), 0), "issued 0"},
		{alert(to(1, 9), ""), "field 1: field 9: "},
		{alert(to(1, 2), nil), "field 1: field 2: "},
		{alert(to(1, 20), 1), "field 1: field 20: "},
		{hello(to(2, 9), false), "field 2: field 9: "},
		{hello(to(2, 7), []byte{1}), "field 2: field 7: "},
		{VerifyTender(must(ParseReceipt(x.sent.Tender)), x.st, sender, x.conv.ID, x.a.Log.Public()),
			fmt.Sprintf("leaf hash %x", leaf[:8])},
	} {
		if !strings.Contains(link.Sanitize(fmt.Sprint(c.err)), c.want) {
			t.Errorf("want %q in: %v", c.want, c.err)
		}
	}
}
