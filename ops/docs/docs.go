// Package docs holds the manuals, so that a program has them wherever it is installed.
package docs

import "embed"

// Files holds the manuals in Markdown, and their pictures.
//
//go:embed *.md pictures
var Files embed.FS
