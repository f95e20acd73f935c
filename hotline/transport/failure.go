package transport

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"

	"github.com/quic-go/quic-go"
)

// Cause says why a path does not work. Desks translate it (SPEC §12).
type Cause string

// The causes of failure.
const (
	NoAnswer         Cause = "no-answer"
	Refused          Cause = "refused"
	NoRoute          Cause = "no-route"
	Cut              Cause = "cut"
	NotNode          Cause = "not-node"
	WrongKey         Cause = "wrong-key"
	ProxyUnreachable Cause = "proxy-unreachable"
	NotProxy         Cause = "not-proxy"
	ProxyLogin       Cause = "proxy-login"
	ProxyNoBasic     Cause = "proxy-no-basic"
	ProxyCut         Cause = "proxy-cut"
	ProxyDenied      Cause = "proxy-denied"
	ProxyFailed      Cause = "proxy-failed"
	Other            Cause = "other"
)

var causeTexts = map[Cause]string{
	NoAnswer:         "no answer",
	Refused:          "the port is closed",
	NoRoute:          "no route, or a firewall forbids it",
	Cut:              "the connection was cut",
	NotNode:          "another program answers on this port",
	WrongKey:         "it shows another key than the directory's",
	ProxyUnreachable: string(TunnelUnreachable),
	NotProxy:         string(TunnelNotProxy),
	ProxyLogin:       string(TunnelLogin),
	ProxyNoBasic:     string(TunnelNoBasic),
	ProxyCut:         "the tunnel breaks before the node answers: the proxy may allow only TLS in it",
	ProxyDenied:      string(TunnelDenied),
	ProxyFailed:      "the proxy cannot reach the node",
	Other:            "failed",
}

// Failure is the error of one path.
type Failure struct {
	Cause  Cause
	Detail string // never holds text from the remote side; often empty
	err    error
}

func (f *Failure) Error() string {
	if f.Detail == "" {
		return causeTexts[f.Cause]
	}
	return causeTexts[f.Cause] + " (" + f.Detail + ")"
}

func (f *Failure) Unwrap() error { return f.err }

// blamesProxy reports whether the proxy is at fault, whatever the state of the node behind it.
func (f *Failure) blamesProxy() bool {
	return slices.Contains([]Cause{ProxyUnreachable, NotProxy, ProxyLogin, ProxyNoBasic, ProxyDenied}, f.Cause)
}

// brokeStream reports whether TCP connected, but then carried no packets of a node.
func (f *Failure) brokeStream() bool { return f != nil && (f.Cause == Cut || f.Cause == NotNode) }

// failureOf explains a failed dial over a path. It names the proxy by host and port alone, because
// its URL holds the password.
func (d *Dialer) failureOf(kind Kind, err error) *Failure {
	f := classifyFailure(err)
	if kind == Proxy {
		if f.brokeStream() {
			f.Cause = ProxyCut
		}
		f.Detail = strings.TrimSuffix(d.proxy.Host+", "+f.Detail, ", ")
	}
	return f
}

// classifyFailure finds the cause of a failed dial.
func classifyFailure(err error) *Failure {
	if f, ok := errors.AsType[*Failure](err); ok {
		return f
	}
	f := &Failure{err: err}
	transport, isTransport := errors.AsType[*quic.TransportError](err)
	_, isStream := errors.AsType[*streamError](err)
	timeout, isNet := errors.AsType[net.Error](err)
	switch {
	case errors.Is(err, errNotPackets):
		f.Cause = NotNode
	case isStream:
		f.Cause = Cut
	case errors.Is(err, errRefused):
		f.Cause = Refused
	case slices.ContainsFunc(noRouteErrors, func(e error) bool { return errors.Is(err, e) }):
		f.Cause = NoRoute
	case isTransport && !transport.Remote && isLocalSendRefusal(transport.ErrorMessage):
		f.Cause = NoRoute
	case errors.Is(err, context.Canceled), errors.Is(err, errEnough), isNet && timeout.Timeout():
		f.Cause = NoAnswer
	case errors.Is(err, errWrongKey):
		f.Cause = WrongKey
	case isTransport && transport.Remote:
		f.Cause, f.Detail = Other, transport.ErrorCode.String()
	default:
		f.Cause, f.Detail = Other, err.Error()
	}
	return f
}

// isLocalSendRefusal reports whether this machine refused to send a packet. QUIC keeps only the
// text of that error.
func isLocalSendRefusal(errText string) bool {
	return slices.ContainsFunc(noRouteErrors, func(e error) bool { return strings.HasSuffix(errText, e.Error()) })
}

// attempt is the outcome of trying one path. A nil failure means that the node proved its key.
type attempt struct {
	kind    Kind
	failure *Failure
}

// dialError lists the failures of all paths to a node.
type dialError []attempt

func (e dialError) Error() string {
	var texts []string
	for _, a := range e {
		texts = append(texts, string(a.kind)+": "+a.failure.Error())
	}
	return strings.Join(texts, "; ")
}

func (e dialError) Unwrap() (errs []error) {
	for _, a := range e {
		errs = append(errs, a.failure)
	}
	return errs
}
