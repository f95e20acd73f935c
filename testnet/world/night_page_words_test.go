package world

import "fmt"

func init() { nightChecks = append(nightChecks, func() nightCheck { return pagesHoldNoWords{} }) }

// pagesHoldNoWords checks that no page has a value from a statement, since outside services read
// pages.
type pagesHoldNoWords struct{}

func (pagesHoldNoWords) step(*night) {}

func (pagesHoldNoWords) judge(n *night) (found []breach) {
	for _, p := range n.Parties {
		for _, x := range p.Pages {
			for _, m := range n.marksIn(x.Body) {
				found = append(found, breach{"a page has words", p, n.Now(), fmt.Sprintf("%s is in %s", m, x.Body)})
			}
		}
	}
	return found
}
