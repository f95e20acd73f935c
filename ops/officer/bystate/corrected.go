package bystate

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/internal/prose"
)

// AllWrong returns what a correction takes back, with the addresses that were only in a list.
func AllWrong(c *casefile.Correction) []string { return prose.AllWrong(c) }
