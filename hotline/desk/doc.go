// Package desk is the conversation between an officer's machine and the nodes of the officer's own
// group (SPEC §12): ALPN hotline-desk/1 over QUIC, with mutual TLS under the officer's own key and
// the node's key from the directory. Start with Client on the officer's side and Serve on the
// node's side.
//
// One stream carries one request and one reply, or a sequence of replies. A message is four bytes
// of length, big endian, and that many bytes of the one CBOR encoding of a Request or Reply.
//
// rights.go holds the rights of each role. A Host answers the requests. An officer's private key
// never crosses the line: statements arrive signed.
package desk
