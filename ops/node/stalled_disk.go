package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"example.org/hotline/ops/node/internal/group"
)

// takeOverTimeout limits the wait for the voters' answers to a node whose disk has stalled.
const takeOverTimeout = 5 * time.Second

// isDispensable reports whether a majority of the voters runs without this node, is fit to lead,
// and has quick disks. Nodes on shared storage stall together, and then none of them must stop.
func (n *Node) isDispensable(ctx context.Context) bool {
	if !n.isStarted() {
		return false
	}
	others := n.group.OtherVoters()
	missing := (len(others)+1)/2 + 1
	if len(others) < missing {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, takeOverTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	agrees := make(chan bool, len(others))
	for _, voter := range others {
		wg.Go(func() {
			agrees <- n.group.AskNode(ctx, voter, &group.Request{TakeOver: true, QuickDisk: true}).Err() == nil
		})
	}

	for range others {
		if <-agrees {
			missing--
		}
		if missing == 0 {
			return true
		}
	}
	return false
}

// StalledWrite returns an error while the node waits for a write that has taken seconds already.
func (n *Node) StalledWrite() error {
	if n.pulse.Disk.Stalled() {
		return errors.New("the node waits for its disk")
	}
	return nil
}
