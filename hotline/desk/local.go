package desk

import (
	"context"
	"fmt"

	"example.org/hotline/hotline"
)

// localTransport answers requests in the officer's own process, for a party without nodes (SPEC
// §5.5).
type localTransport struct {
	who  Officer
	host Host
}

// Local returns a client that calls host in this process. The officer has the same rights as on a
// node. The caller must close the Client.
func Local(who Officer, host Host) *Client { return &Client{&localTransport{who, host}} }

func (c *Client) isLocal() bool {
	_, ok := c.transport.(*localTransport)
	return ok
}

func (*localTransport) nodeName() string   { return "" }
func (*localTransport) use([]Node)         {}
func (*localTransport) nodesInUse() []Node { return nil }
func (*localTransport) leave()             {}
func (*localTransport) close()             {}

// stream passes a request to the host, enforcing the same limits and rights as a node.
func (l *localTransport) stream(ctx context.Context, req *Request, fn func(*Reply) error) error {
	out := *req
	out.Version = hotline.Protocol
	b, err := hotline.Marshal(&out)
	if err != nil {
		return err
	}
	asked, right, err := decodeRequest(b)
	if err != nil {
		return err
	}
	if err := right.checkOfficer(&l.who); err != nil {
		return err
	}
	return l.host.Handle(ctx, l.who, asked, func(r *Reply) error { return fn(redactBodies(&l.who, r)) })
}

func (l *localTransport) do(ctx context.Context, req *Request) (reply *Reply, err error) {
	err = l.stream(ctx, req, func(r *Reply) error {
		reply = r
		return nil
	})
	if err == nil && reply == nil {
		err = fmt.Errorf("%w: none came", ErrAnswer)
	}
	return reply, err
}
