// Package dossier assembles and checks a self-contained folder of evidence about one case (SPEC
// §7.12). It combines the other packages: export cuts the logs down to the case, audit replays
// them, and render writes the texts.
//
// [Check] rebuilds a dossier from its own exports and bodies and compares the two, so every file
// must be reproducible. builder.writeAllFiles lists the steps; readDisclosures and writeBodyFiles
// decide what is revealed of each body.
package dossier
