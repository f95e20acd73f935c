// Package transport fits QUIC to lines that are narrow or lose packets (SPEC §9.10). It measures each
// line from QUIC's own acknowledgements and sends nothing of its own, so the node at the other end
// needs no support for it.
//
// A [Shaper] works above and below QUIC:
//
//   - On a narrow line, [ShapedConn.Write] hands frames to QUIC in small chunks at the line's rate. The
//     queue then forms here, where a FLASH can overtake it, and not in a modem.
//   - On a line with room, the socket sends copies of a FLASH's packets, so that a loss costs
//     milliseconds instead of a round trip. QUIC discards duplicates.
//   - While a connection opens, the socket drops retransmissions that are certainly too early.
//     quic-go starts them after 200 ms, which would fill a narrow line for minutes. While a FLASH
//     crosses a narrow line, it also drops the retransmissions and handshakes of other
//     connections, and otherwise one of the two packets that follow a timeout there.
package transport
