package cli

import (
	"slices"
	"strings"

	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

// DespiteFlag names the option that passes one kind of doubt.
const DespiteFlag = "despite"

// OldAnswer is the doubt that the nodes' answer may be out of date.
const OldAnswer = officer.CodeOldAnswer

// DespiteCodes lists the doubts that DespiteFlag can pass. There is no code for all of them: a
// script would then also pass the doubts that its author has never seen.
var DespiteCodes = append([]string{OldAnswer}, officer.Doubts()...)

// CheckDespite normalises the codes in a.Despite, and refuses those that DespiteCodes lacks.
func (a *App) CheckDespite() error {
	var codes []string
	for _, given := range a.Despite {
		code := strings.ToLower(strings.TrimSpace(given))
		if code == "" || slices.Contains(codes, code) {
			continue
		}
		if !slices.Contains(DespiteCodes, code) {
			return fault.Wrong(DespiteFlag, "%q is not one of %s", given, strings.Join(DespiteCodes, ", "))
		}
		codes = append(codes, code)
	}
	a.Despite = codes
	return nil
}
