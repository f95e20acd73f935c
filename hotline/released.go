package hotline

// Limits that the first release exported and that are no longer enforced.
const (
	// MaxRefusals is unused.
	//
	// Deprecated: refusals are not remembered.
	MaxRefusals = 1024
	// MaxCommandBatch is unused.
	//
	// Deprecated: package replica limits its own batches.
	MaxCommandBatch = 256
)
