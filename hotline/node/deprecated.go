package node

// TuneMemory is Tune.
//
// Deprecated: call Tune.
func TuneMemory() { Tune() }
