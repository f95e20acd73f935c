// Package deploy holds the files of an installation: examples, the service's unit, packages. Its
// only Go name is [Config].
package deploy

import _ "embed"

// Config is the commented example file of a node's configuration. It explains each key.
//
//go:embed hotlined.example.toml
var Config []byte
