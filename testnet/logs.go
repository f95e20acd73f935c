package testnet

import (
	"example.org/hotline/hotline"
	"example.org/hotline/testnet/invariants"
)

// Exported logs, and the duties in them.
type (
	Logged   = invariants.Logged   // one entry of an exported log
	Logs     = invariants.Logs     // the logs of all parties; its methods check their invariants
	Owed     = invariants.Owed     // one duty, derived without the ledger
	DutyBook = invariants.DutyBook // the duties of one log
)

// ReadLog decodes the entries of one log.
func ReadLog(entries [][]byte) ([]Logged, error) { return invariants.ReadLog(entries) }

// CheckAgreement returns an error unless one of a party's two logs is a prefix of the other.
func CheckAgreement(a, b []Logged) error { return invariants.CheckAgreement(a, b) }

// Duties returns the duties of one log.
func Duties(party hotline.Party, log []Logged) (*DutyBook, error) {
	return invariants.Duties(party, log)
}
