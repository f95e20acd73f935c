// Command write writes the manuals into a directory, for ops/deploy/package.
package main

import (
	"log"
	"os"

	"example.org/hotline/ops/docs"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: write DIR")
	}
	if err := docs.WriteHandbook(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}
