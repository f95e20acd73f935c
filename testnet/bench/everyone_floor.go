package bench

import (
	"context"
	"errors"
	"os"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/network"
)

// warningFloor does only the work that the protocol demands of the sender of a warning to everyone.
// Its packets go to an echo in another process, whose time does not count.
type warningFloor struct {
	*runner
	echo    *helperProcess
	lines   []*quic.Conn // one for each receiver
	key     *keys.SealingPrivate
	readers []seal.Recipient // of a full statement
}

// floorCost is the least processor time of the two officers' acts, in milliseconds.
type floorCost struct{ draft, release float64 }

// senderWork counts the operations of one act, on the officer's machine and on the node together.
type senderWork struct{ signs, verifies, seals, opens, syncs, frames int }

// openWarningFloor connects to a new echo. The caller must close the result.
func (b *runner) openWarningFloor(ctx context.Context) (f *warningFloor, err error) {
	f = &warningFloor{runner: b}
	for i := range 1 + hotline.MaxAddressees {
		if f.key, err = keys.GenerateSealing(); err != nil {
			return nil, err
		}
		f.readers = append(f.readers, seal.Recipient{Party: string(network.PartyCode(i)), Key: f.key.Public()})
	}
	if f.echo, err = b.startHelper(ctx, EchoRole); err != nil {
		return nil, err
	}
	for range b.count.receivers {
		conn, err := dialBenchServer(ctx, f.echo.addr, link.QUICConfig())
		if err != nil {
			return nil, errors.Join(err, f.close())
		}
		f.lines = append(f.lines, conn)
	}
	return f, nil
}

func (f *warningFloor) close() error {
	for _, conn := range f.lines {
		_ = conn.CloseWithError(0, "")
	}
	return f.echo.stop()
}

// measure returns the floor of a warning whose frames are as large as that of delivery.
func (f *warningFloor) measure(ctx context.Context, delivery *link.Question) (c floorCost, err error) {
	frame, err := link.EncodeQuestion(delivery)
	if err != nil {
		return c, err
	}
	parties := len(f.lines)
	n := statementsFor(parties)
	// The operator sends the node a detection, then n assessments, then n drafts.
	c.draft, err = f.perform(ctx, frame, senderWork{signs: 2*n + 1, verifies: 2*n + 1, seals: 2 * n, syncs: 3, frames: 2 * n})
	if err != nil {
		return c, err
	}
	// The node opens each draft. The releaser fetches, verifies, signs and returns it. The node
	// verifies both signatures and signs a tender. One sync holds all statements, one all receipts.
	c.release, err = f.perform(ctx, frame, senderWork{signs: 2 * n, verifies: 3*n + parties, opens: n, syncs: 2, frames: 2*n + parties})
	return c, err
}

// perform returns the processor time of some work, in milliseconds.
func (f *warningFloor) perform(ctx context.Context, frame []byte, work senderWork) (float64, error) {
	body := make([]byte, floorBytes)
	sealed, commitment, err := seal.SealBody(body, nil, f.readers)
	if err != nil {
		return 0, err
	}
	spent, err := processorTimes(func() error {
		_, signing := f.timeSigning(ctx, work.signs)
		_, verifying := f.timeSignatureVerification(ctx, work.verifies)
		_, syncing := f.timeSyncs(ctx, work.syncs)
		_, sealing := timeRuns(ctx, work.seals, 0, func() error {
			_, _, err := seal.SealBody(body, nil, f.readers)
			return err
		})
		_, opening := timeRuns(ctx, work.opens, 0, func() error {
			_, _, err := seal.OpenBody(sealed, nil, commitment, f.key)
			return err
		})
		// More frames at once would overflow the echo's one socket, and be sent twice.
		sending := network.ForEachConcurrently(ctx, work.frames, hotline.MaxAddressees,
			func(ctx context.Context, i int) error {
				return askEcho(ctx, f.lines[i%len(f.lines)], frame)
			})
		return errors.Join(signing, verifying, syncing, sealing, opening, sending)
	}, os.Getpid())
	return spent[0], err
}
