// Package docs holds the manuals, so that a program has them wherever it is installed. Start at
// [Files].
//
// handbook.go makes them into a set of files that needs neither a network nor the source: each
// manual as HTML and as Markdown, the pictures, and a style sheet. The desk serves that set as its
// Help ([ServeHandbook]), and the packages install it ([WriteHandbook]).
package docs

import "embed"

// Files holds the manuals in Markdown, and their pictures.
//
//go:embed *.md pictures
var Files embed.FS
