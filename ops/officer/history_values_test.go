package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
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

// Promise: the check before signing finds a value that no space sets off from the words around it.
func TestValueIsFoundWithoutSpaces(t *testing.T) {
	for _, value := range []string{"pump.example.org", "203.0.113.60", "2001:db8::60", "d41d8cd98f00b204e9800998ecf8427e"} {
		for _, around := range [][2]string{{"请查看", "的日志"}, {"主机是", "。请查看"}, {"راجعوا السجل و", ""}, {"لـ", "،"}, {"«", "»"}, {"l’", ""}} {
			if text := around[0] + value + around[1]; !slices.Contains(history.Values(&hotline.Note{Text: text}), value) {
				t.Errorf("%q is not found", text)
			}
		}
	}
}
