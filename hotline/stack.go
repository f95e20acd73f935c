package hotline

// deep is the approximate stack size, in bytes, needed to decode and verify one statement.
const deep = 24 << 10

// Deep grows the calling goroutine's stack in one step to the size needed to decode and verify a
// statement. Otherwise the runtime doubles and copies the stack several times, which costs a busy
// node 3 % of its processor time. Call Deep at the start of a short-lived goroutine, while there is
// little to copy.
//
//go:noinline
func Deep() {
	var room [deep]byte
	touchStackBuffer(&room)
}

//go:noinline
func touchStackBuffer(room *[deep]byte) { room[0] = 1 } // so that room is not optimized away
