package keyring

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/group"
)

// Promise: a refused change of keys tells the technician what to do on each node.
func TestRefusedKeyChangeNamesTheRemedy(t *testing.T) {
	t.Parallel()
	for code, want := range map[hotline.Code]string{hotline.CodeNotFound: "hotlined keys add",
		hotline.CodeNotLeader: "start it", hotline.CodeMalformed: "upgrade it"} {
		if got := describeKeyReply("XA-2", &group.Reply{Code: code}); !strings.Contains(got, want) {
			t.Errorf("%s: %q does not say %q", code, got, want)
		}
	}
}
