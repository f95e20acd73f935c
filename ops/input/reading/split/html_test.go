package split

import "testing"

// Promise: a merged cell moves no other into the wrong column, and what is struck out is not read.
func TestHTMLReadsAsItLooks(t *testing.T) {
	for source, want := range map[string]string{
		`<table><tr><td rowspan=2>a</td><td>b</td></tr><tr><td>c</td></tr><tr><td>d<td>e</table>`: "a\tb\na\tc\nd\te\n",
		`<table><tr><td>a<td rowspan=2>b<td>c<tr><td>d<td>e</table>`:                              "a\tb\tc\nd\tb\te\n",
		`<table><tr><td>a<td rowspan=9>b<tr><td>c</table><table><tr><td>d<td>e</table>`:           "a\tb\nc\tb\nd\te\n",
		`<table><tr><td colspan=2>a<td>b</table>`:                                                 "a\t\tb\n",
		`<p>From <s>198.51.100.14</s>198.51.100.15`:                                               "From 198.51.100.15",
	} {
		if got, _ := textOfHTML(source); got != want {
			t.Errorf("%s reads %q, want %q", source, got, want)
		}
	}
}
