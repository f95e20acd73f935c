package hotline_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/crypto/tlog"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// TestRefusalsNameTheField: the author of another program learns from a refusal where to look.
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
		{header(to(14), 0), "field 14: it is unknown, or present and empty"},
		{header(to(14), "one"), "field 14: cbor: cannot unmarshal"},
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

// TestMalformedPartsDoNotLookLikeUnknownRequests: a desk advises updating the node if the text of a
// refusal begins with "not strict cbor". Another party's malformed bytes must not cause that.
func TestMalformedPartsDoNotLookLikeUnknownRequests(t *testing.T) {
	x := newExchange(t)
	_, header := Parse(inHeader(x.st.Raw, &mutation{path: to(31), put: 1}))
	_, sender := ParseSenderEntry([]byte{1})
	_, _, entry := DecodeEntry([]byte{1})
	_, receipt := ParseReceipt(must(seal.SignReceipt([]byte{0xa1, 9, 0}, tlog.Hash{}, seal.InclusionProof{Size: 1}, nil, x.a.Log)))
	for _, err := range []error{header, sender, entry, receipt} {
		r, ok := errors.AsType[*Refusal](err)
		if !ok || r.Code != CodeMalformed || strings.Index(r.Text, "not strict cbor") <= 0 {
			t.Errorf("want the name of the part before the cause: %v", err)
		}
	}
}
