package hotline

// deep is about the stack, in bytes, that decoding and verifying one statement needs.
const deep = 24 << 10

// Deep grows the stack of the calling goroutine for the decoding and verifying of a statement.
// Otherwise the runtime doubles a small stack several times and copies it each time. For goroutines
// that live for one statement this cost 3 % of a busy node's processor time. Call Deep first, while
// the stack holds nothing to copy.
//
//go:noinline
func Deep() {
	var room [deep]byte
	touch(&room)
}

//go:noinline
func touch(room *[deep]byte) { room[0] = 1 } // so that room is not left out
