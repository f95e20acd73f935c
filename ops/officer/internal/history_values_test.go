package internal_test

import (
	"testing"

	"example.org/hotline/ops/officer/internal/history"
)

// Promise: the check before signing finds an address in the digits of any script.
func TestAddressIsFoundInAnyDigits(t *testing.T) {
	for _, text := range []string{"من ٢٠٣.٠.١١٣.٦٠", "۲۰۳٫۰٫۱۱۳٫۶۰", "２０３．０．１１３．６０", "203.\u200f0.113.60"} {
		if !history.Names(text, "203.0.113.60") {
			t.Errorf("%q is not found", text)
		}
	}
}

// Promise: taking back an IPv6 address leaves another that merely begins like it.
func TestLastGroupOfAnAddressIsNoPort(t *testing.T) {
	if history.Names("2001:db8::1:80", "2001:db8::1") || !history.Names("[2001:db8::1]:80", "2001:db8::1") {
		t.Error("a port and a last group are confused")
	}
}
