package hotline

// verifyStackBytes is the approximate stack size, in bytes, needed to decode and verify one
// statement.
const verifyStackBytes = 24 << 10

// Deep grows the calling goroutine's stack in one step to the size needed to decode and verify a
// statement. Otherwise the runtime doubles and copies the stack several times, which costs a busy
// node 3 % of its processor time. Call Deep at the start of a short-lived goroutine, while there is
// little to copy.
//
//go:noinline
func Deep() {
	var buf [verifyStackBytes]byte
	keepBufferOnStack(&buf)
}

// keepBufferOnStack writes to buf so that the compiler does not optimize it away.
//
//go:noinline
func keepBufferOnStack(buf *[verifyStackBytes]byte) { buf[0] = 1 }
