// Package timing tells a goroutine that there is work, without waiting for it.
package timing

// Wake sends on c, which has a buffer of one, unless a wake-up is pending already.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
