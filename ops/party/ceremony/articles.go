package ceremony

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Article is one numbered term of a convention, in words.
type Article = codebook.Article

// Articles returns all that a version agrees, in the language of b, except what Heading says.
func Articles(b *codebook.Book, c *hotline.Convention) []Article { return codebook.Articles(b, c) }

// Heading says which version c is, and from when it is in force.
func Heading(b *codebook.Book, c *hotline.Convention) string { return codebook.ConventionHeading(b, c) }
