package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/testnet/wan"
)

const (
	clientPort     = 4222
	requestTimeout = 10 * time.Second
	// unreadMessages limits the queued messages of a subscription. Only late answers to abandoned
	// requests are ever left unread.
	unreadMessages = 64
)

// client speaks as much of the text protocol of NATS as the benchmark needs, for one request at a
// time.
type client struct {
	conn           net.Conn
	site, requests int
	answers, heard chan message
	done           chan struct{}
}

type message struct {
	subject string
	data    []byte
	at      time.Time
}

// dial connects to the first server of a site. The client at the second site is the subscriber.
func dial(sites *wan.Net, site int) (*client, error) {
	c := &client{site: site, answers: make(chan message, unreadMessages), heard: make(chan message, unreadMessages),
		done: make(chan struct{})}
	err := sites.Sites[site].Do(func() (err error) {
		c.conn, err = net.Dial("tcp", net.JoinHostPort(wan.Addr(site, 0), strconv.Itoa(clientPort)))
		return err
	})
	if err != nil {
		return nil, err
	}
	hello := fmt.Sprintf("CONNECT {\"verbose\":false}\r\nSUB answer%d.* 1\r\n", site)
	if site == 1 {
		hello += "SUB heard 2\r\n"
	}
	if _, err := io.WriteString(c.conn, hello); err != nil {
		return nil, errors.Join(err, c.conn.Close())
	}
	go c.readLoop()
	return c, nil
}

// readLoop passes messages to their channels until the connection ends.
func (c *client) readLoop() {
	defer close(c.done)
	for r := bufio.NewReader(c.conn); ; {
		line, err := r.ReadString('\n')
		if err != nil {
			return
		}
		words := strings.Fields(line)
		if strings.HasPrefix(line, "PING") {
			_, _ = io.WriteString(c.conn, "PONG\r\n") // after an error the next read fails too
		}
		if len(words) < 4 || words[0] != "MSG" { // MSG subject subscription [reply] size
			continue
		}
		size, _ := strconv.Atoi(words[len(words)-1])
		data := make([]byte, size+len("\r\n"))
		if _, err := io.ReadFull(r, data); err != nil {
			return
		}
		to := c.answers
		if words[2] == "2" {
			to = c.heard
		}
		select {
		case to <- message{words[1], data[:size], time.Now()}:
		default:
		}
	}
}

// request publishes data and waits for JetStream's answer.
func (c *client) request(ctx context.Context, subject string, data []byte) error {
	c.requests++
	reply := fmt.Sprintf("answer%d.%d", c.site, c.requests)
	if _, err := fmt.Fprintf(c.conn, "PUB %s %s %d\r\n%s\r\n", subject, reply, len(data), data); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for {
		select {
		case m := <-c.answers:
			if m.subject != reply {
				continue
			}
			if bytes.Contains(m.data, []byte(`"error"`)) {
				return fmt.Errorf("%s: %s", subject, m.data)
			}
			return nil
		case <-ctx.Done():
			return fmt.Errorf("%s: no answer", subject)
		}
	}
}

func (c *client) close() {
	if c != nil {
		_ = c.conn.Close()
		<-c.done
	}
}
