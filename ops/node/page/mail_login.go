package page

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wneessen/go-mail/smtp"
)

// mailLogin logs in to a mail server for one session. It chooses the way itself, because the
// library would fall back to NTLM or CRAM-MD5, even without TLS.
type mailLogin struct {
	smtp.Auth // the way that Start has chosen

	user, password, host string
}

// Start begins the best login that the server offers. PLAIN and LOGIN show the password to the
// server, so the library refuses them without TLS, except on this machine.
func (l *mailLogin) Start(server *smtp.ServerInfo) (string, []byte, error) {
	const allowUnencrypted = false
	offers := func(name string) bool {
		return slices.ContainsFunc(server.Auth, func(offered string) bool { return strings.EqualFold(offered, name) })
	}

	switch {
	case offers("SCRAM-SHA-256"):
		l.Auth = smtp.ScramSHA256Auth(l.user, l.password)
	case offers("SCRAM-SHA-1"):
		l.Auth = smtp.ScramSHA1Auth(l.user, l.password)
	case offers("PLAIN"):
		l.Auth = smtp.PlainAuth("", l.user, l.password, l.host, allowUnencrypted)
	case offers("LOGIN"):
		l.Auth = smtp.LoginAuth(l.user, l.password, l.host, allowUnencrypted)
	case len(server.Auth) == 0:
		return "", nil, errNoMailLogin
	default:
		return "", nil, fmt.Errorf("the server offers only the logins %.100q: "+
			"let it offer SCRAM-SHA-256, SCRAM-SHA-1, PLAIN or LOGIN", strings.Join(server.Auth, " "))
	}
	return l.Auth.Start(server)
}

var errNoMailLogin = errors.New("the server offers no login: use its port for submission with TLS, " +
	"or remove the channel's user and password")
