package page

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a node logs in to a mail server only in the four ways that ASSURANCE lists, and takes
// the best. Another server gets no login and no mail, and the error names what it offers.
func TestMailUsesNoOtherLogin(t *testing.T) {
	for offered, want := range map[string]string{
		"NTLM":                            "",
		"GSSAPI CRAM-MD5":                 "",
		"XOAUTH2":                         "",
		"NTLM CRAM-MD5 LOGIN":             "LOGIN",
		"login plain":                     "PLAIN",
		"PLAIN SCRAM-SHA-1":               "SCRAM-SHA-1",
		"PLAIN SCRAM-SHA-1 SCRAM-SHA-256": "SCRAM-SHA-256",
	} {
		logins := make(chan string, 1)
		s := newTalk(t, "AUTH "+offered, func(line string) string {
			if !strings.HasPrefix(line, "AUTH ") {
				return ""
			}
			logins <- strings.Fields(line)[1]
			return "535 5.7.8 wrong password"
		})
		c := s.page("duty@xb.test")
		c.User, c.Password = "hotline", "file:"+write(t, "password", []byte("a long word"))

		a := try(t, openOne(t, c), alarm(), hotline.PageRefused)
		s.took(t)
		close(logins)
		if got := <-logins; got != want {
			t.Errorf("of %s the node took %q, want %q", offered, got, want)
		}
		if want == "" && !strings.Contains(a.Err.Error(), offered) {
			t.Errorf("the error does not name %s: %v", offered, a.Err)
		}
	}
}
