package tally

import "example.org/hotline/hotline/audit"

// addWarning counts a finding about a warning, and notes whether that has a receipt.
func (c *conductCounter) addWarning(a *audit.Act, key findingKey) *Finding {
	key.status = a.Status
	f := c.add(a.Party, key, a.To, a.Case)
	if a.Receipts == audit.NoReceipt {
		f.NoReceipt++
		f.NoReceiptFrom = withParty(f.NoReceiptFrom, a.To)
	} else {
		f.ReceiptFrom = withParty(f.ReceiptFrom, a.To)
	}
	return f
}
