package flood

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
)

// AllWrong returns what a correction takes back, with the addresses that were only in a list.
func AllWrong(c *casefile.Correction) []string { return prose.AllWrong(c) }

// WrongInFull says what a correction takes back, however many values those are.
func WrongInFull(b *codebook.Book, c *casefile.Correction) string { return prose.WrongInFull(b, c) }
