// Package config names the files in a node's data directory that other programs look for.
package config

// AddressesFile holds the officers' addresses that were set with hotlined address. A new node has the
// file once it has the addresses of its group.
const AddressesFile = "addresses.json"
