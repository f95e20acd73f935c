package page

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"time"
)

const (
	toneLength    = 4 * time.Second
	packetTime    = 20 * time.Millisecond
	packetSamples = 160 // G.711 has 8,000 samples a second, of one byte each
)

// codec is a variant of G.711. The tones are square waves, so three samples are all that they need.
type codec struct{ payloadType, high, low, silence byte }

// codecs holds PCMU and PCMA by their numbers in SDP. The tone has an eighth of the full amplitude.
var codecs = map[string]codec{"0": {0, 0xb0, 0x30, 0xff}, "8": {8, 0x9b, 0x1b, 0xd5}}

// audio is the RTP socket of a call. It is never read.
type audio struct{ conn *net.UDPConn }

func listenAudio(local netip.Addr) (audio, error) {
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(local, 0)))
	return audio{conn}, err
}

func (a audio) close() { _ = a.conn.Close() }

// offer returns the session description of the INVITE. It does not say sendonly, for which
// exchanges would play their music on hold.
func (a audio) offer() []byte {
	local := a.conn.LocalAddr().(*net.UDPAddr)
	address := "IN IP6 " + local.IP.String()
	if local.IP.To4() != nil {
		address = "IN IP4 " + local.IP.String()
	}
	return fmt.Appendf(nil, "v=0\r\no=- %d 1 %s\r\ns=-\r\nc=%[2]s\r\nt=0 0\r\nm=audio %d RTP/AVP 8 0\r\n"+
		"a=rtpmap:8 PCMA/8000\r\na=rtpmap:0 PCMU/8000\r\na=ptime:20\r\na=sendrecv\r\n",
		rand.Uint32(), address, local.Port)
}

// parseAnswer returns where the other side wants audio, and in which codec.
func parseAnswer(sdp []byte) (to netip.AddrPort, c codec, ok bool) {
	var host, port string
	for line := range strings.Lines(string(sdp)) {
		switch f := strings.Fields(line); {
		case len(f) == 3 && f[0] == "c=IN":
			host = f[2]
		case len(f) > 3 && f[0] == "m=audio":
			port = f[1]
			c, ok = codecs[f[3]]
		}
	}
	to, err := netip.ParseAddrPort(net.JoinHostPort(host, port))
	return to, c, ok && err == nil && (to.Addr().IsGlobalUnicast() || to.Addr().IsLoopback())
}

// play sends the tone to the address in an SDP answer, until the tone is over or the call ends.
func (a audio) play(ctx context.Context, ended <-chan struct{}, sdp []byte, alarm bool) {
	to, c, ok := parseAnswer(sdp)
	if !ok {
		return
	}
	tick := time.NewTicker(packetTime)
	defer tick.Stop()
	source := rand.Uint32()
	for i := range int(toneLength / packetTime) {
		packet := []byte{2 << 6, c.payloadType} // RTP version 2 (RFC 3550, section 5.1)
		packet = binary.BigEndian.AppendUint16(packet, uint16(i))
		packet = binary.BigEndian.AppendUint32(packet, uint32(i*packetSamples))
		packet = binary.BigEndian.AppendUint32(packet, source)
		for j := range packetSamples {
			packet = append(packet, c.sample(i*packetSamples+j, alarm))
		}
		if _, err := a.conn.WriteToUDPAddrPort(packet, to); err != nil {
			return
		}
		select {
		case <-tick.C:
		case <-ended:
			return
		case <-ctx.Done():
			return
		}
	}
}

// sample returns sample i of the tone. An alarm alternates between 1,000 and 667 Hz four times a
// second; the other tone is one short beep a second.
func (c codec) sample(i int, alarm bool) byte {
	quarter, halfPeriod := i/2000, 4
	switch {
	case !alarm && quarter%4 != 0:
		return c.silence
	case quarter%2 == 1:
		halfPeriod = 6
	}
	if i/halfPeriod%2 == 0 {
		return c.high
	}
	return c.low
}
