// Package datadir names the files in a node's data directory that other programs look for.
package datadir

// Addresses holds the officers' addresses that were set with hotlined address. A new node has the
// file once it has the addresses of its group.
const Addresses = "addresses.json"
